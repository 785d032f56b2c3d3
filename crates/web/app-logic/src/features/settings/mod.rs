//! Settings, clusters, the theme and the language.

pub mod appearance;
pub mod commands;
pub mod form;
pub mod labels;
pub mod setting_groups;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod update;

pub use self::update::ClusterMsg;
