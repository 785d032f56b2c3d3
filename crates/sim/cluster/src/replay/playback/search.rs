//! Searches a recording for matching events.

use std::ops::RangeInclusive;

use frames::until::{Until, UntilEvent};

use super::{
    Cursor, Keyframe, MAX_INSTANT, Node, Playback, SeekError, Target, check_engine_version,
};

impl<N: Node> Playback<N> {
    /// Seeks to the next or previous event that matches `until`.
    pub(super) fn search(&mut self, until: Until, is_later: bool) -> Result<(), SeekError> {
        let found = if until.event == UntilEvent::Violation {
            // A replay does not check invariants, so it can never find a violation.
            None
        } else if is_later {
            self.find_next(until)?
        } else {
            self.find_previous(until)?
        };
        let (segment, seq) = found.ok_or(SeekError::NotFound { until, is_later })?;
        self.replay_to(segment, Target::Event(seq, None))
    }

    /// Returns the segment and sequence number of the next event that matches `until`.
    fn find_next(&self, until: Until) -> Result<Option<(usize, u64)>, SeekError> {
        let current = self.cursor();
        let mut first = current.seq + 1;
        for nth in current.segment..self.recording.segments.len() {
            let (cursor, keyframe) = self.nearest_keyframe(nth, Target::Event(first, None));
            let events = first..=self.recording.segments[nth].end.seq;
            if let Some(seq) = self.scan_events(cursor, keyframe, events, until, true)? {
                return Ok(Some((nth, seq)));
            }
            first = 0;
        }
        Ok(None)
    }

    /// Like [`Playback::find_next`], but searches backward. A replay only runs forward, so this
    /// scans one keyframe interval at a time, starting with the latest. The match is usually
    /// nearby.
    fn find_previous(&self, until: Until) -> Result<Option<(usize, u64)>, SeekError> {
        let current = self.cursor();
        for nth in (0..=current.segment).rev() {
            let mut last = if nth == current.segment {
                current.seq.saturating_sub(1)
            } else {
                self.recording.segments[nth].end.seq
            };
            while last > 0 {
                let (cursor, keyframe) = self.nearest_keyframe(nth, Target::Event(last, None));
                let first = cursor.seq;
                if let Some(seq) = self.scan_events(cursor, keyframe, first..=last, until, false)? {
                    return Ok(Some((nth, seq)));
                }
                last = first;
            }
        }
        Ok(None)
    }

    /// Searches the range `events` for events that match `until`. Returns the first match if
    /// `is_first` is set, and the last match otherwise.
    fn scan_events(
        &self,
        mut cursor: Cursor,
        keyframe: Keyframe<N>,
        events: RangeInclusive<u64>,
        until: Until,
        is_first: bool,
    ) -> Result<Option<u64>, SeekError> {
        let segment = &self.recording.segments[cursor.segment];
        check_engine_version(segment)?;
        let mut replayer = keyframe.into_replayer(segment, &self.setup);
        replayer.conductor.set_stop_event(Some(until));
        let mut found = None;
        while replayer.replay_next(segment, &mut cursor, MAX_INSTANT)? {
            drop(replayer.conductor.take_history());
            if replayer.conductor.is_round_open() {
                continue;
            }
            if cursor.seq > *events.end() {
                break;
            }
            if replayer.conductor.take_stop_event_reached() && events.contains(&cursor.seq) {
                found = Some(cursor.seq);
                if is_first {
                    break;
                }
            }
        }
        Ok(found)
    }
}
