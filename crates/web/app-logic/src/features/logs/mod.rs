//! The logs of a region's peers, side by side.

pub mod log;
