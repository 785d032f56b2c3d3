//! Logs and traces, and what is said about them.

mod formats;
mod helpers;
mod messages;
mod state_lines;
mod support;
mod trace;
mod unclear;
