//! Integration tests for the log and trace checkers.

mod formats;
mod helpers;
mod inconclusive;
mod messages;
mod state_lines;
mod support;
mod trace;
