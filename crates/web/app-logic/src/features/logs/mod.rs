//! The logs of a region's peers, side by side.

pub mod admin_entries;
pub mod log;
