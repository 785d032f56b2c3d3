//! The web workers of *Run your own Raft*. `start` selects the one to run.
//!
//! The search worker owns the student's program, the bug search and the open run. Its logic is
//! [`State`]: the `update` module changes it, and the `view` module derives what the page draws.
//! The `findings` module reads the trace of a run, once, for its report.

#![deny(clippy::float_arithmetic)]

mod findings;
#[cfg(target_arch = "wasm32")]
mod roles;
mod source;
mod state;
#[cfg(test)]
mod tests;
mod update;
mod view;

#[cfg(target_arch = "wasm32")]
pub use self::roles::start;
pub use self::state::{File, Kit, Search, State};
pub use self::update::{Effect, Event};
pub use self::view::view;
