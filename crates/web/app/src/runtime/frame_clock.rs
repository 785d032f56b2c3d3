//! Decides how often the conductor sends frames.
//!
//! The conductor sends one frame for each credit. A frame holds everything that happened since the
//! previous one, and the stage animates between two frames.

use app_logic::Event;
use frames::Frame;
use gloo_timers::callback::Timeout;
use yew::Callback;

use super::Input;

/// The time between two frames, in milliseconds.
const FRAME_INTERVAL_MS: u32 = 100;

/// The interval during a workload, whose messages are not drawn one by one.
const WORKLOAD_INTERVAL_MS: u32 = 200;

/// The interval after a frame that could not hold all events.
const CATCH_UP_INTERVAL_MS: u32 = 30;

/// When to refresh the inspector after the last frame of a paused cluster, in milliseconds. A disk
/// write may still complete.
const REFRESH_DELAYS_MS: [u32; 3] = [200, 1_200, 2_200];

pub(super) struct FrameClock {
    inputs: Callback<Input>,
    /// Whether the conductor is waiting for a credit.
    owes_credit: bool,
    /// The timers that the latest frame has started.
    timers: Vec<Timeout>,
}

impl FrameClock {
    pub(super) const fn new(inputs: Callback<Input>) -> Self {
        Self { inputs, owes_credit: false, timers: Vec::new() }
    }

    pub(super) fn on_frame(&mut self, frame: &Frame) {
        self.owes_credit = true;
        if frame.pace.running {
            self.timers = vec![self.after(interval_ms(frame), Input::FrameDue)];
        } else {
            // A paused conductor sends a frame only when something changes.
            self.inputs.emit(Input::FrameDue);
            self.timers =
                REFRESH_DELAYS_MS.map(|ms| self.after(ms, Input::Event(Event::Refresh))).into();
        }
    }

    /// Returns whether a credit must be sent.
    pub(super) fn take_credit(&mut self) -> bool {
        std::mem::take(&mut self.owes_credit)
    }

    fn after(&self, delay_ms: u32, input: Input) -> Timeout {
        let inputs = self.inputs.clone();
        Timeout::new(delay_ms, move || inputs.emit(input))
    }
}

const fn interval_ms(frame: &Frame) -> u32 {
    if frame.load.running.is_some() {
        WORKLOAD_INTERVAL_MS
    } else if frame.facts_skipped > 0 {
        CATCH_UP_INTERVAL_MS
    } else {
        FRAME_INTERVAL_MS
    }
}
