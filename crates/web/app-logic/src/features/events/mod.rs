//! The list of recent events.

pub mod feed;
