//! Replays a recording to its end so that another host can continue the run live, with the same
//! leader, timers, logs and in-flight messages.
//!
//! The conductor re-records the run during the replay, so the continued run's recording starts at
//! the same point as the original and can be replayed in full.

use frames::{Frame, action::Action, steps::CrashPoint};
use types::time::VirtualTime;

use super::{
    Divergence,
    playback::{Cursor, Keyframe},
};
use crate::{
    conductor::Conductor,
    memory_host::MemoryHost,
    recording::{ExternalInput, MAX_INSTANT, Position, RecordedInput, Recording, Segment},
    server::RuleRegistries,
};

/// A run that is being replayed to the end of its recording.
pub struct Continuation {
    /// The segments before the last one.
    earlier: Recording,
    segment: Segment,
    registries: RuleRegistries,
    cursor: Cursor,
    current: Keyframe,
}

/// A run that is ready to continue on a live host.
pub struct Continued {
    /// The conductor. No round is open.
    pub conductor: Conductor,
    /// The stores and disks. Late outputs and pending loads are queued as reports.
    pub host: MemoryHost,
    /// The encoded chunks of all earlier segments. The conductor has the rest of the recording.
    pub earlier: Vec<u8>,
}

impl Continuation {
    /// Starts at the beginning of the recording's last segment. `registries` must match the
    /// recorded run.
    ///
    /// # Panics
    ///
    /// Panics if the recording has no segments. A decoded recording always has at least one.
    #[must_use]
    pub fn new(mut recording: Recording, registries: RuleRegistries) -> Self {
        let mut segment = recording.segments.pop().expect("a decoded recording has a segment");
        // Verify only the final run hash. Comparing output hashes would drain the recorder, whose
        // records the continued run needs.
        segment.truncate_output_hashes(0);
        let mut conductor = Conductor::resume_with_hash(segment.start_hash, segment.saved.clone());
        conductor.enable_invariant_checks();
        conductor.enable_ui_client_history();
        conductor.take_effects();
        Self {
            earlier: recording,
            cursor: Cursor::beginning(0),
            current: Keyframe::new(conductor),
            segment,
            registries,
        }
    }

    /// Replays up to `until`, or to the end.
    pub fn advance(mut self, until: VirtualTime) -> Result<Self, Divergence> {
        let end = self.segment.end;
        let is_last = until >= end.now;
        let limit = if is_last { MAX_INSTANT } else { until };
        let mut replayer = self.current.into_replayer(&self.segment, &self.registries);
        while replayer.replay_next(&self.segment, &mut self.cursor, limit)? {}
        replayer.conductor.advance_to(until.min(end.now));
        self.current = replayer.into_keyframe(&self.segment);
        let found = self.current.conductor.run_hash();
        if is_last && found != end.run_hash {
            return Err(Divergence::RunHash {
                event: self.current.conductor.event(),
                found,
                recorded: end.run_hash,
            });
        }
        Ok(self)
    }

    /// Replays up to `point` and crashes its store there, instead of following the recording. A
    /// transaction in progress is lost.
    pub(super) fn crash_at(mut self, point: CrashPoint) -> Result<Continued, Divergence> {
        let CrashPoint { store, moment, .. } = point;
        let has_sent = moment.unsent_by != Some(store);
        let mut replayer = self.current.into_replayer(&self.segment, &self.registries);
        while replayer.event() < moment.event
            && replayer.replay_next(&self.segment, &mut self.cursor, MAX_INSTANT)?
        {}
        if has_sent {
            replayer.close_round()?;
            // Crash in the very picture that the step shows, with its messages under way.
            let shown_at = moment.shown_at.unwrap_or(moment.at);
            let next_event = replayer.conductor.next_event_time().unwrap_or(shown_at);
            replayer.conductor.advance_to(shown_at.min(next_event));
        }
        let now = replayer.conductor.now();
        let at = Position { seq: moment.event.seq, closed: has_sent, now };
        let input = ExternalInput::Act(Action::Crash { store });
        replayer.apply_input(&RecordedInput { at, input })?;
        replayer.close_round()?;
        replayer.machine_mut(store).crash(0, |_| {});
        self.current = replayer.into_keyframe(&self.segment);
        Ok(self.finish())
    }

    /// The time that the replay has reached, and the time at which the recording ends.
    #[must_use]
    pub fn progress(&self) -> (VirtualTime, VirtualTime) {
        (self.current.conductor.now(), self.segment.end.now)
    }

    /// The time of the next recorded user action, ignoring key-value operations.
    #[must_use]
    pub fn next_action_at(&self) -> Option<VirtualTime> {
        self.segment.inputs[self.cursor.inputs..]
            .iter()
            .find(|recorded| match &recorded.input {
                ExternalInput::Act(action) => !matches!(action, Action::Submit { .. }),
                _ => false,
            })
            .map(|recorded| recorded.at.now)
    }

    /// Returns the UI state at the current time, including the facts and messages since the
    /// previous call.
    pub fn frame(&mut self) -> Frame {
        self.current.conductor.frame()
    }

    /// Returns the state that a live host needs to continue the run. Call this when the replay has
    /// reached the end of the recording.
    #[must_use]
    pub fn finish(self) -> Continued {
        let Keyframe { mut conductor, machines, late, .. } = self.current;
        Continued {
            host: MemoryHost::take_over(self.registries, &mut conductor, machines, late),
            earlier: self.earlier.encode(),
            conductor,
        }
    }
}
