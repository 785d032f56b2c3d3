//! Controls virtual time, and shows past moments and recordings.

pub mod commands;
mod heading;
pub(crate) mod past;
mod scrubber;
pub(crate) mod time;
pub mod until;
mod view;

pub use self::{
    heading::{Heading, RunTitle},
    past::{PastMsg, Picture},
    scrubber::{Scrubber, Segment},
    time::{SPEEDS, TimeMsg},
    view::{PastKind, PastView, RunStatus},
};
