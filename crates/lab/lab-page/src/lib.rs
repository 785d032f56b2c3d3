//! The page *Run your own Raft*: how to build the program, its bugs, and what led to each of them.
//!
//! It is a program of its own, which the playground fetches when somebody opens it. `own_raft` runs
//! the user's code.
//!
//! * [`state`]: all of the page's state, and what is derived from it. [`update`] changes it.
//! * [`steps`]: what led to a failure.
//! * [`lesson`]: a recorded run in which the reader finds the wrong line.
//! * [`stores`] and [`rows`]: the client of a TinyKV, and what its databases hold.
//! * [`view`]: functions from the state to HTML.
//! * `page`: the component, which connects both with the browser.

pub mod lesson;
#[cfg(target_arch = "wasm32")]
pub mod page;
pub mod rows;
pub mod source;
pub mod state;
pub mod steps;
pub mod stores;
#[cfg(test)]
mod tests;
pub mod update;
pub mod view;
