//! Frames from the whole length of a run, from which the page draws the timeline.

use std::ops::Range;

use types::frame::{ARRIVED_SHOWN, Frame};

use crate::{
    run::{Place, TraceRun},
    world::World,
};

/// A film has at most so many frames.
const FRAMES_MAX: usize = 3_000;
/// The timeline keeps so many messages. These are the ones around the moment that the run is about.
const MESSAGES_BEFORE: usize = 1_000;
const MESSAGES_AFTER: usize = 400;
/// So many other groups can be shown.
const OTHERS_MAX: usize = 7;

impl TraceRun {
    /// The film, with the messages around a moment of a group. It begins when all servers have
    /// started. Before it come the other groups, without their messages: the timeline shows each of
    /// them on request.
    pub(crate) fn film(&self, about: Place, group: u32) -> Vec<Frame> {
        let groups = self.world(self.end()).groups;
        let others = groups.keys().filter(|other| **other != group);
        let mut film: Vec<Frame> = others
            .take(OTHERS_MAX)
            .flat_map(|other| self.film_of(about, *other, 0..0))
            .collect();
        let middle = self.ends.partition_point(|(place, _)| *place < about);
        let near = middle.saturating_sub(MESSAGES_BEFORE)..middle + MESSAGES_AFTER;
        film.extend(self.film_of(about, group, near));
        film
    }

    fn film_of(&self, about: Place, group: u32, near: Range<usize>) -> Vec<Frame> {
        let places = self.places(about, &near);
        let mut world = World::default();
        let (mut carried, mut since) = (0, 0);
        let mut film = Vec::with_capacity(places.len());
        for place in places {
            for line in carried..place {
                self.carry_out(line, &mut world);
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

    /// The moments of the film: each change that the timeline shows, and often enough in between
    /// that no frame has more messages than it can hold.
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

/// Leaves out moments far from `about` until they are few enough.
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
