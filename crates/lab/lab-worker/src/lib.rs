//! Shows a run of a student's own servers on the page's stage.
//!
//! The run comes as a trace: lines that tell what happened. [`TraceRun`] makes frames of it, as the
//! conductor makes them of the playground's own cluster. The page draws both in the same way.
//!
//! What a trace does not tell is absent from its frames: disks, timers, data and regions.

#![deny(clippy::float_arithmetic)]

mod actions;
mod film;
mod frame;
mod live;
mod message;
mod player;
#[cfg(target_arch = "wasm32")]
mod roles;
mod run;
mod stores;
mod world;

pub use self::live::UserProgram;
pub use self::player::Player;
#[cfg(target_arch = "wasm32")]
pub use self::roles::start;
pub use self::run::{NoTrace, TraceRun};
