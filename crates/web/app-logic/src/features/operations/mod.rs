//! Operations on the cluster: faults, repairs and changes to regions.

pub mod commands;
pub mod recovery;
pub mod toolbar;
