//! The web workers of *Run your own Raft*. `start` selects the one to run.
//!
//! The lab worker owns the student's program, the bug search and the open trace. Its entry point is
//! [`Controller`]. The `update` module changes the state, and the `view` module derives what the
//! page draws. [`Player`] turns the trace into frames for playback, as the conductor does for the
//! simulated cluster.

#![deny(clippy::float_arithmetic)]

mod actions;
mod controller;
mod frame;
mod groups;
mod lesson;
mod live;
mod message;
mod player;
#[cfg(target_arch = "wasm32")]
mod roles;
mod rows;
mod run;
mod source;
mod state;
mod steps;
mod stores;
#[cfg(test)]
mod tests;
mod timeline;
mod update;
mod view;
mod world;

pub use self::controller::Controller;
pub use self::live::UserProgram;
pub use self::player::Player;
#[cfg(target_arch = "wasm32")]
pub use self::roles::start;
pub use self::state::{File, Kit, Search};
pub use self::update::{Event, Task};
