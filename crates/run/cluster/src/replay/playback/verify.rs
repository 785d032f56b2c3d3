//! Makes sure that a segment is shown only if it replays, and otherwise repeats it.

use super::{Playback, SeekError, Target, insert_keyframe};
use crate::replay::repeat;

impl Playback {
    /// Replays the segment `nth` to its end once, and repeats it if the hash differs.
    ///
    /// The last segment is exempt. It is either the live run, or its reader replays all of it
    /// anyway, and calls [`Playback::repeat_last_segment`] if that fails.
    pub(in crate::replay) fn verify(&mut self, nth: usize) -> Result<(), SeekError> {
        if nth + 1 == self.recording.segments.len() || self.verified.contains_key(&nth) {
            return Ok(());
        }
        let recorded = self.recording.segments[nth].end.run_hash;
        match self.replay(nth, Target::End) {
            Ok((cursor, end)) if end.conductor.run_hash() == recorded => {
                insert_keyframe(&mut self.keyframes, cursor, end);
                self.verified.insert(nth, None);
                Ok(())
            }
            _ => self.repeat_segment(nth),
        }
    }

    /// Replaces the last segment by a repetition of its actions, and clears the current position.
    pub fn repeat_last_segment(&mut self) -> Result<(), SeekError> {
        self.current = None;
        self.repeat_segment(self.recording.segments.len() - 1)
    }

    fn repeat_segment(&mut self, nth: usize) -> Result<(), SeekError> {
        self.keyframes.retain(|cursor, _| cursor.segment != nth);
        let repetition = repeat(&mut self.recording.segments[nth], self.registries)?;
        self.verified.insert(nth, Some(repetition));
        Ok(())
    }
}
