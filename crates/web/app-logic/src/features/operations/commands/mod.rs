//! The commands that change the cluster.

pub mod link;
pub mod menus;
pub mod merge;
pub mod network;
pub mod quorum_warning;
pub mod region;
#[cfg(test)]
pub(crate) mod region_tests;
pub mod scheduler;
pub mod store;
pub mod voters;
pub mod write;
