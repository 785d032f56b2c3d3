//! Operations on the cluster: faults, repairs and changes to regions.

pub mod commands;
mod members;

pub(crate) mod targets;
mod toolbar;

pub use self::{
    members::{Member, Membership},
    targets::main_commands,
    toolbar::Operation,
};
