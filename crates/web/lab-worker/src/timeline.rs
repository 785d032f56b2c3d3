//! Samples cluster snapshots (frames) across a whole run. The page draws the timeline from them.

use std::ops::Range;

use frames::{Frame, MAX_FRAME_ARRIVALS};

use crate::{
    run::{Place, TraceRun},
    world::World,
};

/// Maximum number of timeline frames.
const MAX_FRAMES: usize = 3_000;
/// Number of messages that the timeline includes before and after the focused trace position.
const MESSAGES_BEFORE: usize = 1_000;
const MESSAGES_AFTER: usize = 400;
/// Maximum number of Raft groups that the timeline includes in addition to the selected one.
const MAX_OTHER_GROUPS: usize = 7;

impl TraceRun {
    /// Returns the cluster snapshots from which the page draws the timeline. Those of Raft group
    /// `group` come last, and include messages only near trace position `focus`. Those of the other
    /// groups never include messages. They let the timeline show these groups on demand.
    pub(crate) fn timeline_frames(&self, focus: Place, group: u32) -> Vec<Frame> {
        let groups = self.world_at(self.end_position()).groups;
        let mut frames: Vec<Frame> = groups
            .keys()
            .filter(|other| **other != group)
            .take(MAX_OTHER_GROUPS)
            .flat_map(|other| self.timeline_frames_near(focus, *other, 0..0))
            .collect();
        let middle = self.ends.partition_point(|(place, _)| *place < focus);
        let near = middle.saturating_sub(MESSAGES_BEFORE)..middle + MESSAGES_AFTER;
        frames.extend(self.timeline_frames_near(focus, group, near));
        frames
    }

    fn timeline_frames_near(&self, focus: Place, group: u32, near: Range<usize>) -> Vec<Frame> {
        let places = self.sample_positions(focus, &near);
        let mut world = World::default();
        let mut applied = 0;
        let mut frames = Vec::with_capacity(places.len());
        for place in places {
            for line in applied..place {
                self.apply_line(line, &mut world);
            }
            let at = self.playback_point_at(place);
            let mut frame = self.build_base_frame(&world, at, group);
            let ended = self.ends.partition_point(|(end, _)| *end < place);
            if near.contains(&ended) {
                self.add_messages(&mut frame, &world, at, applied);
            }
            applied = place;
            frames.push(frame);
        }
        frames
    }

    /// Returns the trace positions at which to build a frame: every change that the timeline shows,
    /// plus enough positions in between that no frame exceeds its message limit.
    fn sample_positions(&self, focus: Place, near: &Range<usize>) -> Vec<Place> {
        let start = self.changes.get(self.stores().len() - 1).copied().unwrap_or(0);
        let mut changes: Vec<Place> = self.changes.clone();
        keep_positions_nearest_focus(&mut changes, focus);
        let near = near.start..near.end.min(self.ends.len());
        let ends = self.ends.get(near).unwrap_or_default();
        changes.extend(ends.iter().step_by(MAX_FRAME_ARRIVALS / 2).map(|(place, _)| place + 1));
        changes.extend([start, self.end_position()]);
        changes.retain(|place| *place >= start);
        changes.sort_unstable();
        changes.dedup();
        changes
    }
}

/// Drops the positions farthest from `focus` until at most `MAX_FRAMES` remain.
fn keep_positions_nearest_focus(places: &mut Vec<Place>, focus: Place) {
    let surplus = places.len().saturating_sub(MAX_FRAMES);
    if surplus == 0 {
        return;
    }
    let middle = places.partition_point(|place| *place < focus);
    let first = middle.saturating_sub(MAX_FRAMES * 3 / 4).min(surplus);
    places.truncate(first + MAX_FRAMES);
    places.drain(..first);
}
