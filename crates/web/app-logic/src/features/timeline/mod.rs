//! The space-time diagram of the displayed run, and the graphs of its workload.

mod diagram;
pub mod message_filter;
pub(crate) mod update;
pub mod viewport;

pub use self::{
    diagram::*,
    update::{TimelineMsg, TimelineView},
};
