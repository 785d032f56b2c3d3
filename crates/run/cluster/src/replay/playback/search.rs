//! Searches a recording for matching events.

use std::ops::RangeInclusive;

use frames::until::Until;

use super::{Cursor, Keyframe, MAX_INSTANT, Playback, SeekError, Target};

impl Playback {
    /// Moves to the next event that matches `until`.
    pub(super) fn search(&mut self, until: Until) -> Result<(), SeekError> {
        let (segment, seq) = self.find_next(until)?.ok_or(SeekError::NotFound(until))?;
        self.replay_to(segment, Target::Event(seq, None))
    }

    /// Returns the segment and sequence number of the next event that matches `until`.
    fn find_next(&mut self, until: Until) -> Result<Option<(usize, u64)>, SeekError> {
        let current = self.cursor();
        let mut first = current.seq + 1;
        for nth in current.segment..self.recording.segments.len() {
            self.verify(nth)?;
            let (cursor, keyframe) = self.nearest_keyframe(nth, Target::Event(first, None));
            let events = first..=self.recording.segments[nth].end.seq;
            if let Some(seq) = self.scan_events(cursor, keyframe, events, until, true)? {
                return Ok(Some((nth, seq)));
            }
            first = 0;
        }
        Ok(None)
    }

    /// Searches the range `events` for events that match `until`. Returns the first match if
    /// `is_first` is set, and the last match otherwise.
    fn scan_events(
        &self,
        mut cursor: Cursor,
        keyframe: Keyframe,
        events: RangeInclusive<u64>,
        until: Until,
        is_first: bool,
    ) -> Result<Option<u64>, SeekError> {
        let segment = &self.recording.segments[cursor.segment];
        let mut replayer = keyframe.into_replayer(segment, &self.registries);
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
