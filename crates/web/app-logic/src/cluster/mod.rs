//! Queries on the displayed frame: its leader, voters, regions, links and messages.

pub mod links;
pub mod messages;
pub mod region;
pub mod split_keys;
pub mod stalls;
pub mod store_state;
pub mod voters;

use types::frame::ProcessStatus;

/// Whether `votes` of `voters` are a majority.
#[must_use]
pub const fn is_majority(votes: usize, voters: usize) -> bool {
    votes > voters / 2
}

/// Whether the store's process is alive, even if paused.
#[must_use]
pub fn is_alive(status: &ProcessStatus) -> bool {
    match status {
        ProcessStatus::Up | ProcessStatus::Late | ProcessStatus::Paused => true,
        ProcessStatus::Starting | ProcessStatus::Crashed | ProcessStatus::Stopped(_) => false,
    }
}
