//! The simulated network between stores. It supports per-link settings (latency, loss, duplication,
//! reordering, bandwidth and clogging), partitions, one-way blocks, and holding individual
//! messages.
//!
//! Like a TCP connection, a link delivers messages in order, except for injected reordering and
//! duplicates. Snapshot chunks use a separate lane, and short messages do not queue behind long
//! ones. Messages are delivered even if the receiver has restarted since they were sent. Client
//! messages use the configured latency and are unaffected by faults; only tests can drop them.

mod link;

use serde::Serialize;
use types::{
    event::MadeBy,
    frame::{Held, Holder, LossReason, MessageDetail, MessageFrame},
    id::StoreId,
    link::{LatencyShape, LinkPlan, OwnLink},
    raft::{AppendResult, MessageBody},
    settings::Settings,
    sorted::{SortedMap, SortedSet},
    store::{PeerMessage, StoreMessage, TransferMessage},
    time::VirtualTime,
};

use crate::{
    queue::{Flight, MessageKey, after_ms},
    rng::Rng,
};
use link::{Link, WAITING_MAX, draw_delay, draw_latency};
pub(crate) use link::{is_chunk_response, is_short};

/// A directed link: sender and receiver.
type LinkId = (StoreId, StoreId);

/// The state of all links.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Network {
    cut: Vec<Vec<StoreId>>,
    /// Links that drop every message.
    blocked: SortedSet<LinkId>,
    /// Links with their own settings.
    plans: SortedMap<LinkId, LinkPlan>,
    links: SortedMap<LinkId, Link>,
    /// Messages held by the user.
    held: SortedMap<MessageKey, Flight>,
    /// Statistics, which never affect the run.
    #[serde(skip)]
    pub(crate) counts: NetworkCounts,
}

/// Statistics on messages between stores in the current segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct NetworkCounts {
    /// Messages dropped by random loss.
    pub lost_chance: u64,
    /// Messages dropped because the link's queue was full.
    pub lost_full: u64,
    /// Messages dropped by the user.
    pub lost_hand: u64,
    /// Messages whose outcome was changed by per-link settings.
    pub own_plan: u64,
    /// Messages sent on a link with long-tail latency.
    pub long_tail: u64,
    /// Messages delayed by a bandwidth limit.
    pub queued: u64,
    /// Messages held by a clogged link.
    pub clogged: u64,
    /// Messages held, released, dropped, delayed or duplicated by the user.
    pub by_hand: u64,
}

/// The randomly drawn outcome for a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct LinkOutcome {
    lost: bool,
    /// The latency of the message.
    first_ms: u64,
    /// The latency of the duplicate, if there is one.
    second_ms: Option<u64>,
    /// Whether later messages can overtake it.
    held_back: bool,
}

impl LinkOutcome {
    /// Always consumes the same number of random values, so changing a setting does not shift the
    /// values drawn for later messages.
    fn draw(plan: &LinkPlan, rng: &mut Rng) -> Self {
        let lost = rng.chance(plan.loss_permille);
        let doubled = rng.chance(plan.duplicate_permille);
        let (first_ms, held_back) = draw_delay(plan, rng);
        let (second_ms, _) = draw_delay(plan, rng);
        Self {
            lost,
            first_ms,
            second_ms: doubled.then_some(second_ms),
            held_back,
        }
    }

    /// Whether two outcomes are equivalent: they are equal, or both drop the message.
    fn is_equivalent(&self, other: &Self) -> bool {
        self.lost && other.lost || self == other
    }
}

/// The result of sending a message.
pub(crate) enum Sent {
    /// The message is in flight, possibly with a duplicate.
    Flying(Box<Flight>, Option<Box<Flight>>),
    /// The message is held by a clogged link.
    Waiting,
    Lost(Box<MessageFrame>, LossReason),
}

impl Network {
    pub(crate) fn new(cut: Vec<Vec<StoreId>>, blocked: &[LinkId], links: &[OwnLink]) -> Self {
        let plan = |link: &OwnLink| ((link.from, link.to), link.plan);
        Self {
            cut,
            blocked: blocked.iter().copied().collect(),
            plans: links.iter().map(plan).collect(),
            ..Self::default()
        }
    }

    /// The groups of the partition; empty without one.
    pub(crate) fn groups(&self) -> &[Vec<StoreId>] {
        &self.cut
    }

    pub(crate) fn cut(&mut self, groups: Vec<Vec<StoreId>>) {
        self.cut = groups;
    }

    pub(crate) fn blocked(&self) -> Vec<LinkId> {
        self.blocked.iter().copied().collect()
    }

    pub(crate) fn block(&mut self, ways: Vec<LinkId>) {
        self.blocked = ways.into_iter().collect();
    }

    /// The links with their own settings, in ascending order.
    pub(crate) fn link_overrides(&self) -> Vec<OwnLink> {
        let saved = |(&(from, to), &plan): (&LinkId, &LinkPlan)| OwnLink { from, to, plan };
        self.plans.iter().map(saved).collect()
    }

    /// Overrides a link's settings, or restores the cluster defaults if `plan` is `None`. If the
    /// link is now clogged, pass its in-flight messages to [`Network::keep`]. Otherwise, schedule
    /// the messages that [`Network::release_unclogged`] returns.
    pub(crate) fn set_plan(&mut self, way: LinkId, plan: Option<LinkPlan>) {
        match plan {
            Some(plan) => self.plans.insert(way, plan),
            None => self.plans.remove(&way),
        };
    }

    /// The effective settings of a link.
    fn plan(&self, way: LinkId, settings: &Settings) -> LinkPlan {
        let own = self.plans.get(&way).copied();
        own.unwrap_or_else(|| LinkPlan::of(settings))
    }

    pub(crate) fn is_clogged(&self, from: StoreId, to: StoreId) -> bool {
        let plan = self.plans.get(&(from, to));
        plan.is_some_and(|plan| plan.clogged)
    }

    /// Ends the partition, and unblocks and unclogs all links. Call [`Network::release_unclogged`]
    /// afterward.
    pub(crate) fn heal(&mut self) {
        self.cut.clear();
        self.blocked.clear();
        for plan in self.plans.values_mut() {
            plan.clogged = false;
        }
    }

    /// Transfers the links and partition group of `old` to `new`. Call
    /// [`Network::release_unclogged`] afterward to release the messages held on the old links.
    pub(crate) fn rename(&mut self, old: StoreId, new: StoreId) {
        let renamed = |store| if store == old { new } else { store };
        for store in self.cut.iter_mut().flatten() {
            *store = renamed(*store);
        }
        let way = |(from, to)| (renamed(from), renamed(to));
        let blocked = std::mem::take(&mut self.blocked);
        self.blocked = blocked.into_iter().map(way).collect();
        let plans = std::mem::take(&mut self.plans);
        self.plans = plans
            .into_iter()
            .map(|(old, plan)| (way(old), plan))
            .collect();
    }

    /// Adds a new store to the first group of the partition, if there is one.
    pub(crate) fn join(&mut self, store: StoreId) {
        if let Some(group) = self.cut.first_mut() {
            group.push(store);
        }
    }

    /// Removes a store and its links, ending the partition if only one group is left. Call
    /// [`Network::release_unclogged`] afterward.
    pub(crate) fn remove_store(&mut self, store: StoreId) {
        for group in &mut self.cut {
            group.retain(|other| *other != store);
        }
        self.cut.retain(|group| !group.is_empty());
        if self.cut.len() < 2 {
            self.cut.clear();
        }
        let stays = |(from, to): &LinkId| *from != store && *to != store;
        self.blocked.retain(stays);
        self.plans.retain(|way, _| stays(way));
    }

    /// Whether `a` and `b` are in different groups of the partition.
    pub(crate) fn is_partitioned(&self, a: StoreId, b: StoreId) -> bool {
        let group = |store| self.cut.iter().position(|group| group.contains(&store));
        !self.cut.is_empty() && group(a) != group(b)
    }

    /// Whether messages from `a` to `b` are dropped by a partition or a blocked link.
    pub(crate) fn is_cut(&self, a: StoreId, b: StoreId) -> bool {
        self.is_partitioned(a, b) || self.blocked.contains(&(a, b))
    }

    /// Whether the link from `a` to `b` is blocked. Ignores partitions.
    pub(crate) fn is_blocked(&self, a: StoreId, b: StoreId) -> bool {
        self.blocked.contains(&(a, b))
    }

    /// Decides whether a message is lost, held or duplicated, and when it arrives.
    pub(crate) fn send(
        &mut self,
        message: StoreMessage,
        id: MadeBy,
        now: VirtualTime,
        settings: &Settings,
        rng: &mut Rng,
    ) -> Sent {
        let way = (message.from.store, message.to.store);
        let plan = self.plan(way, settings);
        let is_cut = self.is_cut(way.0, way.1);
        let draw_elsewhere = || LinkOutcome::draw(&LinkPlan::of(settings), &mut rng.clone());
        let elsewhere = self.plans.contains_key(&way).then(draw_elsewhere);
        let fate = LinkOutcome::draw(&plan, rng);
        let is_other = elsewhere.is_some_and(|elsewhere| !fate.is_equivalent(&elsewhere));
        self.counts.own_plan += u64::from(is_other && !is_cut);
        let LinkOutcome {
            lost,
            first_ms,
            second_ms,
            held_back,
        } = fate;
        let mut frame = frame_of(&message, id, now, after_ms(now, first_ms));
        let loss = if is_cut {
            Some(LossReason::Cut)
        } else {
            lost.then_some(LossReason::Chance)
        };
        if let Some(reason) = loss {
            return Sent::Lost(Box::new(frame), reason);
        }
        let link = self.links.entry(way).or_default();
        let lane = link.lane_of(frame.kind, now);
        let left = link.send_at(&message, (&plan, settings), now);
        let left = left.filter(|_| !plan.clogged || link.waiting.len() < WAITING_MAX);
        let Some(left) = left else {
            return Sent::Lost(Box::new(frame), LossReason::Full);
        };
        frame.due = after_ms(left, first_ms);
        if !held_back {
            frame.due = link.due_in_order(lane, frame.kind, frame.due);
        }
        let copy = second_ms.map(|second_ms| {
            let frame = MessageFrame {
                due: after_ms(left, second_ms),
                duplicate: true,
                ..frame.clone()
            };
            let message = message.clone();
            Box::new(Flight { frame, message })
        });
        self.counts.queued += u64::from(left > now);
        self.counts.long_tail += u64::from(plan.latency_shape == LatencyShape::LongTail);
        let first = Box::new(Flight { frame, message });
        if plan.clogged {
            for flight in std::iter::once(first).chain(copy) {
                self.keep(*flight, now);
            }
            return Sent::Waiting;
        }
        Sent::Flying(first, copy)
    }

    pub(crate) fn lost(&mut self, reason: LossReason) {
        match reason {
            LossReason::Chance => self.counts.lost_chance += 1,
            LossReason::Full => self.counts.lost_full += 1,
            LossReason::Hand => self.counts.lost_hand += 1,
            LossReason::Cut | LossReason::Down => {}
        }
    }

    /// Holds a message on its clogged link.
    pub(crate) fn keep(&mut self, flight: Flight, now: VirtualTime) {
        self.counts.clogged += u64::from(flight.frame.held.is_none());
        let way = (flight.frame.from, flight.frame.to);
        self.links.entry(way).or_default().keep(flight, now);
    }

    /// Removes and returns the messages held on links that are no longer clogged, with updated
    /// arrival times.
    pub(crate) fn release_unclogged(
        &mut self,
        now: VirtualTime,
        settings: &Settings,
    ) -> Vec<Flight> {
        let waiting = self
            .links
            .iter()
            .filter(|(_, link)| !link.waiting.is_empty());
        let ways: Vec<LinkId> = waiting.map(|(way, _)| *way).collect();
        let mut freed = Vec::new();
        for way in ways {
            if self.is_clogged(way.0, way.1) {
                continue;
            }
            let plan = self.plan(way, settings);
            if let Some(link) = self.links.get_mut(&way) {
                freed.append(&mut link.release_all(&plan, now));
            }
        }
        freed
    }

    /// The links whose bandwidth has increased since their queued messages were scheduled. The
    /// caller passes those messages to [`Network::reschedule`].
    pub(crate) fn faster_links(&self, now: VirtualTime, settings: &Settings) -> Vec<LinkId> {
        let is_faster = |(way, link): &(&LinkId, &Link)| {
            !self.is_clogged(way.0, way.1) && link.is_faster(&self.plan(**way, settings), now)
        };
        let quicker = self.links.iter().filter(is_faster);
        quicker.map(|(way, _)| *way).collect()
    }

    /// Moves up arrival times after a link's bandwidth increases. `flights` must contain all of the
    /// link's messages, in order.
    pub(crate) fn reschedule(
        &mut self,
        way: LinkId,
        flights: &mut [Flight],
        now: VirtualTime,
        settings: &Settings,
    ) {
        let plan = self.plan(way, settings);
        if let Some(link) = self.links.get_mut(&way) {
            link.reschedule(flights, &plan, now);
        }
    }

    /// Finds a message held by the user or by a clogged link.
    pub(crate) fn find(&self, name: MessageKey) -> Option<&Flight> {
        let mut waiting = self.links.values().flat_map(|link| &link.waiting);
        let kept = || waiting.find(|flight| flight.name() == name);
        self.held.get(&name).or_else(kept)
    }

    /// Removes and returns a message held by the user or by a clogged link.
    pub(crate) fn take(&mut self, name: MessageKey) -> Option<Flight> {
        if let Some(flight) = self.held.remove(&name) {
            return Some(flight);
        }
        self.links.values_mut().find_map(|link| {
            let mut waiting = link.waiting.iter();
            let place = waiting.position(|flight| flight.name() == name)?;
            Some(link.waiting.remove(place))
        })
    }

    /// Holds a message until the user releases it.
    pub(crate) fn hold(&mut self, mut flight: Flight, now: VirtualTime) {
        let since = flight.frame.held.map_or(now, |held| held.since);
        let by = Holder::Hand;
        flight.frame.held = Some(Held { since, by });
        self.held.insert(flight.name(), flight);
    }

    /// The messages held by the user or by clogged links.
    pub(crate) fn held_messages(&self) -> impl Iterator<Item = &Flight> {
        let waiting = self.links.values().flat_map(|link| &link.waiting);
        self.held.values().chain(waiting)
    }
}

/// Draws a random latency between a client and a store, in milliseconds.
pub(crate) fn draw_client_latency(settings: &Settings, rng: &mut Rng) -> u64 {
    let (min, max) = (settings.latency_ms_min, settings.latency_ms_max);
    draw_latency(min, max, settings.latency_shape, rng)
}

fn frame_of(
    message: &StoreMessage,
    id: MadeBy,
    sent: VirtualTime,
    due: VirtualTime,
) -> MessageFrame {
    MessageFrame {
        id,
        from: message.from.store,
        to: message.to.store,
        region: message.region,
        kind: message.body.kind(),
        term: message.body.term(),
        detail: detail_of(&message.body),
        sent,
        due,
        duplicate: false,
        held: None,
    }
}

fn detail_of(body: &PeerMessage) -> MessageDetail {
    if let PeerMessage::Transfer { message, .. } = body {
        return match message {
            TransferMessage::Want { nth, .. }
            | TransferMessage::Chunk { nth, .. }
            | TransferMessage::Sent { nth, .. } => MessageDetail::Chunk(nth.saturating_add(1)),
            TransferMessage::Gone => MessageDetail::Plain,
        };
    }
    let Some(message) = body.raft() else {
        return MessageDetail::Plain;
    };
    match &message.body {
        MessageBody::RequestVoteResponse { granted, .. }
        | MessageBody::PreVoteResponse { granted, .. } => MessageDetail::Vote(*granted),
        MessageBody::Append {
            entries, commit, ..
        } => match (entries.first(), entries.last()) {
            (Some(first), Some(last)) => MessageDetail::Entries(first.index, last.index),
            _ => MessageDetail::Commit(*commit),
        },
        MessageBody::AppendResponse { result } => match result {
            AppendResult::Matched { index } => MessageDetail::Matched(*index),
            AppendResult::Rejected { .. } => MessageDetail::Rejected,
            AppendResult::Stale => MessageDetail::Plain,
        },
        MessageBody::Heartbeat { commit, .. } | MessageBody::HeartbeatResponse { commit, .. } => {
            MessageDetail::Commit(*commit)
        }
        MessageBody::Snapshot { snapshot } => MessageDetail::Commit(snapshot.last.index),
        MessageBody::ReadIndexResponse { index, .. } => MessageDetail::Commit(*index),
        MessageBody::RequestVote { .. }
        | MessageBody::PreVote { .. }
        | MessageBody::TimeoutNow
        | MessageBody::TransferLeader { .. }
        | MessageBody::ReadIndex { .. } => MessageDetail::Plain,
    }
}

#[cfg(test)]
mod tests;
