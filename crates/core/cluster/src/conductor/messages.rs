//! Per-link `LinkPlan` overrides and user actions on individual messages.

use types::{
    action::{DELAY_MS_MAX, MessageAction, Misuse},
    frame::{Holder, LossReason, MessageFrame},
    id::StoreId,
    link::LinkPlan,
};

use super::Conductor;
use crate::queue::{Event, Flight, MessageKey, after_ms, whole_ms};

impl Conductor {
    /// Records a lost message for statistics and display.
    pub(super) fn lose(&mut self, frame: MessageFrame, reason: LossReason) {
        if reason == LossReason::Cut {
            let by_cut = self.network.is_partitioned(frame.from, frame.to);
            self.counter.blocked(by_cut);
        }
        self.network.lost(reason);
        self.projection.lost(frame, self.now, reason);
    }

    pub(super) fn check_link(
        &self,
        from: StoreId,
        to: StoreId,
        plan: Option<&LinkPlan>,
    ) -> Result<(), Misuse> {
        self.existing(from)?;
        self.existing(to)?;
        if from == to {
            return Err(Misuse::NoSuchLink { store: from });
        }
        plan.map_or(Ok(()), LinkPlan::validate)?;
        Ok(())
    }

    pub(super) fn set_link(&mut self, from: StoreId, to: StoreId, plan: Option<LinkPlan>) {
        self.network.set_plan((from, to), plan);
        if self.network.is_clogged(from, to) {
            for flight in self.queue.take_link(from, to) {
                self.network.keep(flight, self.now);
            }
        }
        self.deliver_unclogged();
    }

    /// Delivers the messages of links that are no longer clogged. If a link with limited bandwidth
    /// became faster, its queued messages arrive earlier.
    pub(super) fn deliver_unclogged(&mut self) {
        for flight in self.network.release_unclogged(self.now, &self.settings) {
            self.schedule_message(flight);
        }
        for way in self.network.faster_links(self.now, &self.settings) {
            let mut flights = self.queue.take_link(way.0, way.1);
            let (now, settings) = (self.now, &self.settings);
            self.network.reschedule(way, &mut flights, now, settings);
            for flight in flights {
                self.schedule_message(flight);
            }
        }
    }

    /// Schedules a message for delivery, or holds it if its link is clogged.
    fn schedule_message(&mut self, mut flight: Flight) {
        if self.is_clogged(&flight) {
            self.network.keep(flight, self.now);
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
    fn find_message(&self, name: MessageKey) -> Option<&Flight> {
        let flying = || self.queue.find(name).map(|(_, flight)| flight);
        self.network.find(name).or_else(flying)
    }

    pub(super) fn check_message(
        &self,
        name: MessageKey,
        action: MessageAction,
    ) -> Result<(), Misuse> {
        let (id, duplicate) = name;
        let flight = self.find_message(name);
        let flight = flight.ok_or(Misuse::NoSuchMessage { id })?;
        let held = flight.frame.held;
        let in_hand = held.is_some_and(|held| held.by == Holder::Hand);
        match action {
            MessageAction::Hold | MessageAction::Delay { .. } if in_hand => {
                Err(Misuse::MessageHeld { id })
            }
            MessageAction::Release if !in_hand => Err(Misuse::MessageNotHeld { id }),
            MessageAction::Delay { ms } if !(1..=DELAY_MS_MAX).contains(&ms) => {
                let limit = DELAY_MS_MAX;
                Err(Misuse::BadDelay { ms, limit })
            }
            MessageAction::Double if self.find_message((id, !duplicate)).is_some() => {
                Err(Misuse::MessageDoubled { id })
            }
            _ => Ok(()),
        }
    }

    /// Executes an action that [`Conductor::check_message`] has validated.
    pub(super) fn handle_message(&mut self, name: MessageKey, action: MessageAction) {
        self.network.counts.by_hand += 1;
        if action == MessageAction::Double {
            if let Some(flight) = self.find_message(name) {
                let copy = self.duplicate_of(flight);
                self.counter.handled(copy.name());
                self.schedule_message(copy);
            }
            return;
        }
        let Some(mut flight) = self.take_message(name) else {
            return;
        };
        self.counter.handled(name);
        match action {
            MessageAction::Hold => self.network.hold(flight, self.now),
            MessageAction::Release => {
                if !self.is_clogged(&flight) {
                    flight.frame.due = whole_ms(self.now);
                }
                self.schedule_message(flight);
            }
            MessageAction::Drop => {
                flight.frame.held = None;
                self.lose(flight.frame, LossReason::Hand);
            }
            MessageAction::Delay { ms } => {
                flight.frame.due = after_ms(flight.frame.due, ms);
                self.schedule_message(flight);
            }
            MessageAction::Double => {}
        }
    }

    fn take_message(&mut self, name: MessageKey) -> Option<Flight> {
        if let Some(flight) = self.network.take(name) {
            return Some(flight);
        }
        let (place, _) = self.queue.find(name)?;
        match self.queue.remove(place) {
            Some(Event::Message(flight)) => Some(*flight),
            _ => None,
        }
    }

    /// Creates a duplicate of `flight`, sent now with the same latency.
    fn duplicate_of(&self, flight: &Flight) -> Flight {
        let mut copy = flight.clone();
        let takes = flight.frame.due.since(flight.frame.sent);
        copy.frame.sent = self.now;
        copy.frame.due = whole_ms(self.now.plus(takes));
        copy.frame.duplicate = !flight.frame.duplicate;
        copy.frame.held = None;
        copy
    }
}
