//! The crashes, restarts and link cuts of a run, which are marked on the timeline.

use std::collections::BTreeSet;

use frames::{TimelineItem, action::Action};
use trace::Line;
use types::time::VirtualTime;

use crate::{
    message::{event_id, store_id},
    run::{Place, TraceRun},
};

/// Maximum number of actions marked on the timeline. The most recent ones are kept.
const MAX_ACTIONS: usize = 400;

impl TraceRun {
    /// Returns the crashes, restarts and network changes to mark on the timeline, oldest first. The
    /// initial start of a server is omitted.
    pub(crate) fn timeline_actions(&self) -> Vec<TimelineItem> {
        let mut actions: Vec<(VirtualTime, Place, Action)> = Vec::new();
        let mut blocked = BTreeSet::new();
        let mut started = BTreeSet::new();
        for place in 0..self.end_position() {
            let at = self.playback_point_at(place + 1).now;
            let action = match self.line_at(place) {
                // In TinyKV, these trace lines refer to individual peers. Crashes and restarts of
                // whole stores come from `store_actions` instead.
                Some(Line::Crash { .. } | Line::Start { .. }) if self.is_tinykv() => continue,
                Some(Line::Crash { server, .. }) => Action::Crash { store: store_id(server) },
                Some(Line::Start { server, .. }) if !started.insert(server) => {
                    Action::Start { store: store_id(server) }
                }
                Some(Line::Link { from, to, is_up, .. }) if from != to => {
                    let link = (store_id(from), store_id(to));
                    let is_new = if is_up { blocked.remove(&link) } else { blocked.insert(link) };
                    if !is_new {
                        continue;
                    }
                    // A test disconnects a server by cutting all of its network links at once, so
                    // merge these cuts into one action.
                    actions.pop_if(|(last_at, _, last)| {
                        *last_at == at && matches!(last, Action::Block { .. })
                    });
                    Action::Block { ways: blocked.iter().copied().collect() }
                }
                _ => continue,
            };
            actions.push((at, place, action));
        }
        actions.extend(self.store_actions());
        actions.sort_by_key(|(at, ..)| *at);
        let surplus = actions.len().saturating_sub(MAX_ACTIONS);
        actions
            .into_iter()
            .skip(surplus)
            .map(|(at, place, action)| TimelineItem::Act { at, event: event_id(place), action })
            .collect()
    }
}
