//! Per-link `LinkPlan` overrides and user actions on individual messages.

use frames::{
    HoldReason, LossReason, MessageFrame,
    action::{ActionError, MAX_DELAY_MS, MessageAction},
};
use types::{id::StoreId, link::LinkPlan};

use super::Conductor;
use crate::queue::{Event, Flight, MessageKey, after_ms, ceil_ms};

impl Conductor {
    /// Records that a message was dropped, for the statistics and the UI.
    pub(super) fn drop_message(&mut self, frame: MessageFrame, reason: LossReason) {
        if reason == LossReason::Cut {
            let by_cut = self.network.is_partitioned(frame.from, frame.to);
            self.counter.on_blocked(by_cut);
        }
        self.network.count_loss(reason);
        self.projection.on_lost(frame, self.now, reason);
    }

    pub(super) fn check_link_override(
        &self,
        from: StoreId,
        to: StoreId,
        plan: Option<&LinkPlan>,
    ) -> Result<(), ActionError> {
        self.require_slot(from)?;
        self.require_slot(to)?;
        if from == to {
            return Err(ActionError::NoSuchLink { store: from });
        }
        plan.map_or(Ok(()), LinkPlan::validate)?;
        Ok(())
    }

    pub(super) fn set_link(&mut self, from: StoreId, to: StoreId, plan: Option<LinkPlan>) {
        self.network.set_plan((from, to), plan);
        if self.network.is_clogged(from, to) {
            for flight in self.queue.take_link_messages(from, to) {
                self.network.hold_on_link(flight, self.now);
            }
        }
        self.reschedule_link_messages();
    }

    /// Updates delivery times after link settings change. Messages held on links that are no longer
    /// clogged are scheduled for delivery. If a link's bandwidth increased, its queued messages
    /// arrive earlier.
    pub(super) fn reschedule_link_messages(&mut self) {
        for flight in self.network.release_unclogged(self.now, &self.settings) {
            self.schedule_message(flight);
        }
        for (from, to) in self.network.links_with_increased_bandwidth(self.now, &self.settings) {
            let mut flights = self.queue.take_link_messages(from, to);
            self.network.reschedule((from, to), &mut flights, self.now, &self.settings);
            for flight in flights {
                self.schedule_message(flight);
            }
        }
    }

    /// Schedules a message for delivery, or holds it if its link is clogged.
    fn schedule_message(&mut self, mut flight: Flight) {
        if self.is_clogged(&flight) {
            self.network.hold_on_link(flight, self.now);
        } else {
            flight.frame.held = None;
            let due = flight.frame.due;
            self.queue.push(due, Event::Message(Box::new(flight)));
        }
    }

    fn is_clogged(&self, flight: &Flight) -> bool {
        let frame = &flight.frame;
        self.network.is_clogged(frame.from, frame.to)
    }

    /// Finds an undelivered message, whether held or in flight.
    fn find_message(&self, key: MessageKey) -> Option<&Flight> {
        self.network
            .find_held(key)
            .or_else(|| self.queue.find_message(key).map(|(_, flight)| flight))
    }

    pub(super) fn check_message_action(
        &self,
        key: MessageKey,
        action: MessageAction,
    ) -> Result<(), ActionError> {
        let (id, duplicate) = key;
        let flight = self.find_message(key).ok_or(ActionError::NoSuchMessage { id })?;
        let is_held_by_user = flight.frame.held.is_some_and(|held| held.by == HoldReason::User);
        match action {
            MessageAction::Hold | MessageAction::Delay { .. } if is_held_by_user => {
                Err(ActionError::MessageHeld { id })
            }
            MessageAction::Release if !is_held_by_user => Err(ActionError::MessageNotHeld { id }),
            MessageAction::Delay { ms } if !(1..=MAX_DELAY_MS).contains(&ms) => {
                Err(ActionError::BadDelay { ms, limit: MAX_DELAY_MS })
            }
            MessageAction::Double if self.find_message((id, !duplicate)).is_some() => {
                Err(ActionError::MessageDoubled { id })
            }
            _ => Ok(()),
        }
    }

    /// Executes an action that [`Conductor::check_message_action`] has validated.
    pub(super) fn apply_message_action(&mut self, key: MessageKey, action: MessageAction) {
        self.network.counts.by_hand += 1;
        if action == MessageAction::Double {
            if let Some(flight) = self.find_message(key) {
                let copy = self.duplicate_of(flight);
                self.counter.exclude(copy.message_key());
                self.schedule_message(copy);
            }
            return;
        }
        let Some(mut flight) = self.take_message(key) else {
            return;
        };
        self.counter.exclude(key);
        match action {
            MessageAction::Hold => self.network.hold_message(flight, self.now),
            MessageAction::Release => {
                if !self.is_clogged(&flight) {
                    flight.frame.due = ceil_ms(self.now);
                }
                self.schedule_message(flight);
            }
            MessageAction::Drop => {
                flight.frame.held = None;
                self.drop_message(flight.frame, LossReason::User);
            }
            MessageAction::Delay { ms } => {
                flight.frame.due = after_ms(flight.frame.due, ms);
                self.schedule_message(flight);
            }
            MessageAction::Double => {}
        }
    }

    fn take_message(&mut self, key: MessageKey) -> Option<Flight> {
        if let Some(flight) = self.network.take_held(key) {
            return Some(flight);
        }
        let (position, _) = self.queue.find_message(key)?;
        match self.queue.remove(position) {
            Some(Event::Message(flight)) => Some(*flight),
            _ => None,
        }
    }

    /// Creates a duplicate of `flight`, sent now with the same latency.
    fn duplicate_of(&self, flight: &Flight) -> Flight {
        let mut copy = flight.clone();
        let latency_us = flight.frame.due.since(flight.frame.sent);
        copy.frame.sent = self.now;
        copy.frame.due = ceil_ms(self.now.plus(latency_us));
        copy.frame.duplicate = !flight.frame.duplicate;
        copy.frame.held = None;
        copy
    }
}
