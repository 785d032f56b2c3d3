//! Builds the frames that the UI renders.

use types::{
    action::OperationId,
    frame::{
        FactFrame, Frame, Life, MessageFrame, OPERATIONS_SHOWN, OperationFrame, Pace, StoreFrame,
    },
    id::{RegionId, StoreId},
    sort,
    store::RequestId,
    verdict::{Checks, Violation},
};

use super::{Conductor, UI_CLIENT};
use crate::{
    queue::Event,
    slot::{Slot, SlotLife},
};

impl Conductor {
    /// Returns the current cluster state and the facts since the previous frame. The driver fills
    /// in the pace, which depends on real time.
    pub fn frame(&mut self) -> Frame {
        let (facts, facts_skipped) = self.projection.take_facts();
        let ids = self.slots.keys().copied();
        let ids: Vec<StoreId> = ids.filter(|id| *id != StoreId::SCHEDULER).collect();
        Frame {
            event: self.event,
            now: self.now,
            run_hash: self.run_hash,
            pace: Pace::default(),
            settings: self.settings,
            region: self.projection.region().unwrap_or(&self.region).clone(),
            regions: self.projection.region_frames(),
            scheduler: self.scheduler_life(),
            stores: ids.into_iter().map(|id| self.store_frame(id)).collect(),
            messages: self.messages(),
            lost: self.projection.recently_lost(self.now),
            cut: self.network.groups().to_vec(),
            blocked: self.network.blocked(),
            links: self.network.link_overrides(),
            operations: self.newest_operations(),
            logged: self.projection.newest_logged(),
            admin: self.admin.operations(self.now).collect(),
            load: self.meter.frame(self.now),
            facts,
            facts_skipped,
            checks: Checks {
                judged: self.watched().observations,
                broken: self.violation().map(Violation::brief),
                ..Checks::default()
            },
            arrived: self.projection.take_arrived(),
        }
    }

    /// Finds the UI client's operation that an unanswered request belongs to.
    pub(crate) fn ui_operation(&self, request: RequestId) -> Option<OperationId> {
        let page = self.clients.get(&request.client);
        let page = page.filter(|_| request.client == UI_CLIENT);
        page?.unanswered.get(&request).copied()
    }

    /// Takes the facts since the last call, oldest first. Used by replay.
    pub(crate) fn take_facts(&mut self) -> Vec<FactFrame> {
        self.projection.take_facts().0
    }

    /// Whether the facts or message arrivals since the last frame already fill half of the next
    /// one.
    #[must_use]
    pub fn is_frame_half_full(&self) -> bool {
        self.projection.is_half_full()
    }

    /// Selects the region shown in frames. Falls back to the first region if it does not exist.
    pub fn show(&mut self, region: RegionId) {
        self.projection.show(region);
    }

    fn scheduler_life(&self) -> Option<Life> {
        self.slots.get(&StoreId::SCHEDULER).map(life)
    }

    fn store_frame(&mut self, id: StoreId) -> StoreFrame {
        let known = self.projection.store(id, self.now);
        let slot = &self.slots[&id];
        StoreFrame {
            life: life(slot),
            incarnation: slot.incarnation,
            disk_full: slot.is_full,
            clock_rate: slot.clock.rate(),
            crashes_at: slot.planned_crash.map(|planned| planned.moment),
            rules: slot.rules.clone(),
            writing: if slot.is_alive() {
                slot.write.map(|write| write.cycle)
            } else {
                known.writing
            },
            ..known
        }
    }

    /// The messages in flight, sorted by ID.
    fn messages(&self) -> Vec<MessageFrame> {
        let in_flight = |event: &Event| match event {
            Event::Message(flight) => Some(flight.frame.clone()),
            _ => None,
        };
        let held = self
            .network
            .held_messages()
            .map(|flight| flight.frame.clone());
        let moving = self.queue.events().filter_map(in_flight);
        let mut messages: Vec<MessageFrame> = moving.chain(held).collect();
        sort::by_key(&mut messages, |message| (message.id, message.duplicate));
        messages
    }

    fn newest_operations(&self) -> Vec<OperationFrame> {
        let page = &self.clients[&UI_CLIENT];
        let mut newest: Vec<OperationFrame> = page
            .operations()
            .rev()
            .take(OPERATIONS_SHOWN)
            .cloned()
            .collect();
        newest.reverse();
        newest
    }
}

fn life(slot: &Slot) -> Life {
    match &slot.life {
        SlotLife::Starting(_) => Life::Starting,
        SlotLife::Up if slot.pause.is_some() => Life::Paused,
        SlotLife::Up if slot.late.is_some() => Life::Late,
        SlotLife::Up => Life::Up,
        SlotLife::Crashed => Life::Crashed,
        SlotLife::Stopped(stop) => Life::Stopped(stop.clone()),
    }
}
