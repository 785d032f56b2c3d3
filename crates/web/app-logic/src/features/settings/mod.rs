//! Settings, clusters, the theme and the language.

pub mod appearance;
pub mod commands;
mod fields;
pub mod form;
pub mod labels;
pub mod setting_groups;
mod shortcuts;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod update;

pub use self::{
    fields::{FieldView, GroupView},
    shortcuts::Shortcut,
    update::ClusterMsg,
};
