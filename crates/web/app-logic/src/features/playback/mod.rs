//! Controls virtual time, and shows past moments and recordings.

pub mod commands;
mod heading;
mod player;
mod scrubber;
pub(crate) mod time;
pub mod until;
mod view;

use frames::until::Until;

pub use self::{
    heading::{Heading, RunKind},
    player::PlayerMsg,
    scrubber::{Scrubber, Segment},
    time::{PlaybackMsg, SPEEDS},
    view::{PastKind, PastView, RunStatus},
};

/// The user's choices in the playback bar. The position of the playback is part of the session.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Playback {
    /// The stop condition that the user has built in the *Run until…* menu.
    until: Option<Until>,
}
