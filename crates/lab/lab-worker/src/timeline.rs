//! Frames spanning a whole run, from which the page draws the timeline.

use std::ops::Range;

use types::frame::{ARRIVED_SHOWN, Frame};

use crate::{
    run::{Place, TraceRun},
    world::World,
};

/// Maximum number of timeline frames.
const FRAMES_MAX: usize = 3_000;
/// Number of messages kept before and after the run's key moment.
const MESSAGES_BEFORE: usize = 1_000;
const MESSAGES_AFTER: usize = 400;
/// Maximum number of other Raft groups included.
const OTHERS_MAX: usize = 7;

impl TraceRun {
    /// Returns the timeline frames of `group`, with the messages near `about`. They begin once all
    /// servers have started. Frames of the other groups come first, without messages, so that the
    /// timeline can show them on demand.
    pub(crate) fn timeline_frames(&self, about: Place, group: u32) -> Vec<Frame> {
        let groups = self.world(self.end()).groups;
        let others = groups.keys().filter(|other| **other != group);
        let mut film: Vec<Frame> = others
            .take(OTHERS_MAX)
            .flat_map(|other| self.timeline_frames_near(about, *other, 0..0))
            .collect();
        let middle = self.ends.partition_point(|(place, _)| *place < about);
        let near = middle.saturating_sub(MESSAGES_BEFORE)..middle + MESSAGES_AFTER;
        film.extend(self.timeline_frames_near(about, group, near));
        film
    }

    fn timeline_frames_near(&self, about: Place, group: u32, near: Range<usize>) -> Vec<Frame> {
        let places = self.places(about, &near);
        let mut world = World::default();
        let (mut carried, mut since) = (0, 0);
        let mut film = Vec::with_capacity(places.len());
        for place in places {
            for line in carried..place {
                self.apply_line(line, &mut world);
            }
            carried = place;
            let mut frame = self.draw(&world, self.moment(place), group);
            let ended = self.ends.partition_point(|(end, _)| *end < place);
            if near.contains(&ended) {
                self.draw_messages(&mut frame, &world, self.moment(place), since);
            }
            since = place;
            film.push(frame);
        }
        film
    }

    /// The positions to sample: every change that the timeline shows, plus enough positions in
    /// between that no frame exceeds its message limit.
    fn places(&self, about: Place, near: &Range<usize>) -> Vec<Place> {
        let begin = self
            .changes
            .get(self.stores().len() - 1)
            .copied()
            .unwrap_or(0);
        let mut changes: Vec<Place> = self.changes.clone();
        thin(&mut changes, about);
        let near = near.start..near.end.min(self.ends.len());
        let ends = self.ends.get(near).unwrap_or_default();
        let crowded = ends.iter().step_by(ARRIVED_SHOWN / 2);
        changes.extend(crowded.map(|(place, _)| place + 1));
        changes.extend([begin, self.end()]);
        changes.retain(|place| *place >= begin);
        changes.sort_unstable();
        changes.dedup();
        changes
    }
}

/// Drops the positions farthest from `about` until at most `FRAMES_MAX` remain.
fn thin(places: &mut Vec<Place>, about: Place) {
    let surplus = places.len().saturating_sub(FRAMES_MAX);
    if surplus == 0 {
        return;
    }
    let middle = places.partition_point(|place| *place < about);
    let first = middle.saturating_sub(FRAMES_MAX * 3 / 4).min(surplus);
    places.truncate(first + FRAMES_MAX);
    places.drain(..first);
}
