//! The history of a run, and the space-time diagram that shows it.

mod diagram;
mod flight;
mod history;
pub mod message_filter;
pub(crate) mod update;
pub mod viewport;

pub use self::{
    diagram::*,
    flight::Flight,
    history::{Leadership, ProcessState, RegionRole, Timeline, Trace, Track},
    update::{TimelineMsg, TimelineView},
};
