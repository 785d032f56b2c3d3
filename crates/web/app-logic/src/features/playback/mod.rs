//! Controls virtual time, and shows past moments and recordings.

pub mod commands;
mod heading;
mod player;
mod scrubber;
pub(crate) mod time;
mod view;

pub use self::{
    heading::{Heading, RunKind},
    player::PlayerMsg,
    scrubber::{Scrubber, Segment},
    time::{PlaybackMsg, SPEEDS},
    view::{PastKind, PastView, RunStatus},
};
