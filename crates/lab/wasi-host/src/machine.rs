//! The interface through which a run is driven.

use crate::{End, Settings};

/// Executes a program. Implemented by `lab-worker` and by test doubles.
pub trait Machine: std::fmt::Debug {
    /// Starts a new run, discarding the previous one.
    fn start(&mut self, settings: &Settings);

    /// Runs the program for at least `us` virtual microseconds. Returns how it ended, or `None` if
    /// it is still running.
    fn step(&mut self, us: u32) -> Option<End>;

    /// Sends control commands (orders) to the kit, which executes them at the start of the next
    /// step. Returns how the program ended, if it did.
    fn send_orders(&mut self, lines: &str) -> Option<End>;

    /// Virtual time since the start, in microseconds.
    fn now_us(&self) -> u64;

    /// Returns the output lines that the program has written since the last call.
    fn take_output(&mut self) -> Vec<u8>;
}
