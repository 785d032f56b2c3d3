//! Searches a recording for matching events.

use std::ops::RangeInclusive;

use types::until::{Until, UntilEvent};

use super::{Cursor, INSTANT_MAX, Keyframe, Node, Playback, SeekError, Target, check_engine};

impl<N: Node> Playback<N> {
    /// Seeks to the next or previous event that matches `until`.
    pub(super) fn search(&mut self, until: Until, is_later: bool) -> Result<(), SeekError> {
        let found = match is_later {
            // A replay does not check invariants.
            _ if until.event == UntilEvent::Violation => None,
            true => self.next(until)?,
            false => self.last(until)?,
        };
        let (segment, seq) = found.ok_or(SeekError::NotFound { until, is_later })?;
        self.play(segment, Target::Event(seq, None))
    }

    /// Returns the segment and sequence number of the next event that matches `until`.
    fn next(&self, until: Until) -> Result<Option<(usize, u64)>, SeekError> {
        let here = self.place();
        let mut first = here.seq + 1;
        for nth in here.segment..self.recording.segments.len() {
            let start = self.start(nth, Target::Event(first, None));
            let events = first..=self.recording.segments[nth].end.seq;
            if let Some(seq) = self.scan(start, events, until, true)? {
                return Ok(Some((nth, seq)));
            }
            first = 0;
        }
        Ok(None)
    }

    /// Like [`Playback::next`], but searches backward. A replay only runs forward, so this scans
    /// one keyframe interval at a time, starting with the latest. The match is usually nearby.
    fn last(&self, until: Until) -> Result<Option<(usize, u64)>, SeekError> {
        let here = self.place();
        for nth in (0..=here.segment).rev() {
            let mut last = match nth == here.segment {
                true => here.seq.saturating_sub(1),
                false => self.recording.segments[nth].end.seq,
            };
            while last > 0 {
                let start = self.start(nth, Target::Event(last, None));
                let first = start.0.seq;
                if let Some(seq) = self.scan(start, first..=last, until, false)? {
                    return Ok(Some((nth, seq)));
                }
                last = first;
            }
        }
        Ok(None)
    }

    /// Returns the first or last event in `events` that matches `until`.
    fn scan(
        &self,
        (mut place, keyframe): (Cursor, Keyframe<N>),
        events: RangeInclusive<u64>,
        until: Until,
        is_first: bool,
    ) -> Result<Option<u64>, SeekError> {
        let segment = &self.recording.segments[place.segment];
        check_engine(segment)?;
        let mut replayer = keyframe.replayer(segment, &self.setup);
        replayer.conductor.run_until(Some(until));
        let mut found = None;
        while replayer.replay_next(segment, &mut place, INSTANT_MAX)? {
            drop(replayer.conductor.take_history());
            if replayer.conductor.is_round_open() {
                continue;
            }
            if place.seq > *events.end() {
                break;
            }
            if replayer.conductor.take_reached() && events.contains(&place.seq) {
                found = Some(place.seq);
                if is_first {
                    break;
                }
            }
        }
        Ok(found)
    }
}
