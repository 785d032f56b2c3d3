//! The simulated network between stores. It supports per-link settings (latency, loss, duplication,
//! reordering, bandwidth and clogging), partitions, one-way blocks, and holding individual
//! messages.
//!
//! Like a TCP connection, a link delivers messages in order, except for injected reordering and
//! duplicates. Snapshot chunks use a separate lane, and short messages do not queue behind long
//! ones. Messages are delivered even if the receiver has restarted since they were sent. Client
//! messages use the configured latency and are unaffected by faults; only tests can drop them.

mod link;

use frames::{
    Held, HoldReason, LossReason, MessageDetail, MessageFields, MessageFrame, Significance,
};
use link::{Link, MAX_HELD_MESSAGES, sample_delay, sample_latency};
use serde::Serialize;
use types::{
    event::OutputId,
    id::StoreId,
    link::{LatencyShape, LinkOverride, LinkPlan},
    raft::{AppendResult, LogPosition, MessageBody},
    settings::Settings,
    sorted::{SortedMap, SortedSet},
    store::{PeerMessage, StoreMessage, TransferMessage},
    time::VirtualTime,
};

use crate::{
    queue::{Flight, MessageKey, after_ms},
    rng::Rng,
};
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
    /// Message statistics. They never affect the run.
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
    /// Messages whose loss, latency, duplication or reordering was changed by per-link settings.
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

/// The random decisions for one message: loss, latency, duplication and reordering.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct LinkOutcome {
    lost: bool,
    /// The latency of the message.
    first_ms: u64,
    /// The latency of the duplicate, if there is one.
    second_ms: Option<u64>,
    /// Whether later messages can overtake this message.
    is_reordered: bool,
}

impl LinkOutcome {
    /// Samples the outcome for one message. Always consumes the same number of random values, so
    /// that changing a setting does not affect the values for later messages.
    fn sample(plan: &LinkPlan, rng: &mut Rng) -> Self {
        let lost = rng.chance(plan.loss_permille);
        let is_duplicated = rng.chance(plan.duplicate_permille);
        let first = sample_delay(plan, rng);
        let second = sample_delay(plan, rng);
        Self {
            lost,
            first_ms: first.ms,
            second_ms: is_duplicated.then_some(second.ms),
            is_reordered: first.is_reordered,
        }
    }

    /// Whether two outcomes are equivalent: they are equal, or both drop the message.
    fn is_equivalent(&self, other: &Self) -> bool {
        (self.lost && other.lost) || self == other
    }
}

/// The result of sending a message.
pub(crate) enum Sent {
    /// The message is in flight, possibly with a duplicate.
    InFlight(Box<Flight>, Option<Box<Flight>>),
    /// The message is held by a clogged link.
    Waiting,
    Lost(Box<MessageFrame>, LossReason),
}

impl Network {
    pub(crate) fn new(cut: Vec<Vec<StoreId>>, blocked: &[LinkId], links: &[LinkOverride]) -> Self {
        Self {
            cut,
            blocked: blocked.iter().copied().collect(),
            plans: links.iter().map(|link| ((link.from, link.to), link.plan)).collect(),
            ..Self::default()
        }
    }

    /// The groups of the network partition, or an empty slice if there is no partition.
    pub(crate) fn partition_groups(&self) -> &[Vec<StoreId>] {
        &self.cut
    }

    pub(crate) fn set_partition(&mut self, groups: Vec<Vec<StoreId>>) {
        self.cut = groups;
    }

    pub(crate) fn blocked_links(&self) -> Vec<LinkId> {
        self.blocked.iter().copied().collect()
    }

    pub(crate) fn set_blocked_links(&mut self, link_ids: Vec<LinkId>) {
        self.blocked = link_ids.into_iter().collect();
    }

    /// Returns the links that have their own settings, sorted by sender and receiver.
    pub(crate) fn link_overrides(&self) -> Vec<LinkOverride> {
        self.plans.iter().map(|(&(from, to), &plan)| LinkOverride { from, to, plan }).collect()
    }

    /// Overrides a link's settings, or restores the cluster defaults if `plan` is `None`. If the
    /// link is now clogged, pass its in-flight messages to [`Network::hold_on_link`]. Otherwise,
    /// schedule the messages that [`Network::release_unclogged`] returns.
    pub(crate) fn set_plan(&mut self, link_id: LinkId, plan: Option<LinkPlan>) {
        match plan {
            Some(plan) => self.plans.insert(link_id, plan),
            None => self.plans.remove(&link_id),
        };
    }

    /// The effective settings of a link.
    fn effective_plan(&self, link_id: LinkId, settings: &Settings) -> LinkPlan {
        self.plans.get(&link_id).copied().unwrap_or_else(|| LinkPlan::from_settings(settings))
    }

    /// Whether messages pass in both directions. A partition does not separate the scheduler.
    pub(crate) fn are_connected(&self, first: StoreId, second: StoreId) -> bool {
        if first == StoreId::SCHEDULER || second == StoreId::SCHEDULER {
            return !self.is_blocked(first, second) && !self.is_blocked(second, first);
        }
        let passes = |from, to| !self.is_cut(from, to) && !self.is_clogged(from, to);
        passes(first, second) && passes(second, first)
    }

    pub(crate) fn is_clogged(&self, from: StoreId, to: StoreId) -> bool {
        self.plans.get(&(from, to)).is_some_and(|plan| plan.clogged)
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
    pub(crate) fn rename_store(&mut self, old: StoreId, new: StoreId) {
        let renamed = |store| if store == old { new } else { store };
        for store in self.cut.iter_mut().flatten() {
            *store = renamed(*store);
        }
        let link_id = |(from, to)| (renamed(from), renamed(to));
        let blocked = std::mem::take(&mut self.blocked);
        self.blocked = blocked.into_iter().map(link_id).collect();
        let plans = std::mem::take(&mut self.plans);
        self.plans = plans.into_iter().map(|(old, plan)| (link_id(old), plan)).collect();
    }

    /// Adds a new store to the first group of the partition, if there is one.
    pub(crate) fn add_store(&mut self, store: StoreId) {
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
        let is_unrelated = |(from, to): &LinkId| *from != store && *to != store;
        self.blocked.retain(is_unrelated);
        self.plans.retain(|link_id, _| is_unrelated(link_id));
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
        id: OutputId,
        significance: Significance,
        now: VirtualTime,
        settings: &Settings,
        rng: &mut Rng,
    ) -> Sent {
        let link_id = (message.from.store, message.to.store);
        let plan = self.effective_plan(link_id, settings);
        let is_cut = self.is_cut(message.from.store, message.to.store);
        let default_outcome = self
            .plans
            .contains_key(&link_id)
            .then(|| LinkOutcome::sample(&LinkPlan::from_settings(settings), &mut rng.clone()));
        let outcome = LinkOutcome::sample(&plan, rng);
        let differs =
            default_outcome.is_some_and(|default_outcome| !outcome.is_equivalent(&default_outcome));
        self.counts.own_plan += u64::from(differs && !is_cut);
        let LinkOutcome { lost, first_ms, second_ms, is_reordered } = outcome;
        let mut frame =
            build_message_frame(&message, id, significance, now, after_ms(now, first_ms));
        let loss = if is_cut { Some(LossReason::Cut) } else { lost.then_some(LossReason::Random) };
        if let Some(reason) = loss {
            return Sent::Lost(Box::new(frame), reason);
        }
        let link = self.links.entry(link_id).or_default();
        let lane = link.select_lane(frame.kind, now);
        let sent_at = link.reserve_bandwidth(&message, &plan, settings, now);
        let has_room = !plan.clogged || link.waiting.len() < MAX_HELD_MESSAGES;
        let Some(sent_at) = sent_at.filter(|_| has_room) else {
            return Sent::Lost(Box::new(frame), LossReason::Full);
        };
        frame.due = after_ms(sent_at, first_ms);
        if !is_reordered {
            frame.due = link.reserve_arrival_time(lane, frame.kind, frame.due);
        }
        let copy = second_ms.map(|second_ms| {
            let frame = MessageFrame {
                due: after_ms(sent_at, second_ms),
                duplicate: true,
                ..frame.clone()
            };
            Box::new(Flight { frame, message: message.clone() })
        });
        self.counts.queued += u64::from(sent_at > now);
        self.counts.long_tail += u64::from(plan.latency_shape == LatencyShape::LongTail);
        let first = Box::new(Flight { frame, message });
        if plan.clogged {
            for flight in std::iter::once(first).chain(copy) {
                self.hold_on_link(*flight, now);
            }
            return Sent::Waiting;
        }
        Sent::InFlight(first, copy)
    }

    pub(crate) fn count_loss(&mut self, reason: LossReason) {
        match reason {
            LossReason::Random => self.counts.lost_chance += 1,
            LossReason::Full => self.counts.lost_full += 1,
            LossReason::User => self.counts.lost_hand += 1,
            LossReason::Cut | LossReason::Down => {}
        }
    }

    /// Holds a message on its clogged link.
    pub(crate) fn hold_on_link(&mut self, flight: Flight, now: VirtualTime) {
        self.counts.clogged += u64::from(flight.frame.held.is_none());
        let link_id = (flight.frame.from, flight.frame.to);
        self.links.entry(link_id).or_default().hold_on_link(flight, now);
    }

    /// Removes and returns the messages held on links that are no longer clogged, with updated
    /// arrival times.
    pub(crate) fn release_unclogged(
        &mut self,
        now: VirtualTime,
        settings: &Settings,
    ) -> Vec<Flight> {
        let link_ids: Vec<LinkId> = self
            .links
            .iter()
            .filter(|(_, link)| !link.waiting.is_empty())
            .map(|(link_id, _)| *link_id)
            .collect();
        let mut released = Vec::new();
        for link_id in link_ids {
            if self.is_clogged(link_id.0, link_id.1) {
                continue;
            }
            let plan = self.effective_plan(link_id, settings);
            if let Some(link) = self.links.get_mut(&link_id) {
                released.append(&mut link.release_all(&plan, now));
            }
        }
        released
    }

    /// The links whose bandwidth has increased since their queued messages were scheduled. The
    /// caller passes those messages to [`Network::reschedule`].
    pub(crate) fn links_with_increased_bandwidth(
        &self,
        now: VirtualTime,
        settings: &Settings,
    ) -> Vec<LinkId> {
        self.links
            .iter()
            .filter(|&(&(from, to), link)| {
                let plan = self.effective_plan((from, to), settings);
                !self.is_clogged(from, to) && link.has_bandwidth_increased(&plan, now)
            })
            .map(|(link_id, _)| *link_id)
            .collect()
    }

    /// Makes queued messages arrive earlier after a link's bandwidth increases. `flights` must
    /// contain all of the link's messages, in order.
    pub(crate) fn reschedule(
        &mut self,
        link_id: LinkId,
        flights: &mut [Flight],
        now: VirtualTime,
        settings: &Settings,
    ) {
        let plan = self.effective_plan(link_id, settings);
        if let Some(link) = self.links.get_mut(&link_id) {
            link.reschedule(flights, &plan, now);
        }
    }

    /// Finds a message held by the user or by a clogged link.
    pub(crate) fn find_held(&self, key: MessageKey) -> Option<&Flight> {
        self.held.get(&key).or_else(|| {
            self.links
                .values()
                .flat_map(|link| &link.waiting)
                .find(|flight| flight.message_key() == key)
        })
    }

    /// Removes and returns a message held by the user or by a clogged link.
    pub(crate) fn take_held(&mut self, key: MessageKey) -> Option<Flight> {
        if let Some(flight) = self.held.remove(&key) {
            return Some(flight);
        }
        self.links.values_mut().find_map(|link| {
            let position = link.waiting.iter().position(|flight| flight.message_key() == key)?;
            Some(link.waiting.remove(position))
        })
    }

    /// Holds a message until the user releases it.
    pub(crate) fn hold_message(&mut self, mut flight: Flight, now: VirtualTime) {
        let since = flight.frame.held.map_or(now, |held| held.since);
        flight.frame.held = Some(Held { since, by: HoldReason::User });
        self.held.insert(flight.message_key(), flight);
    }

    /// The messages held by the user or by clogged links.
    pub(crate) fn held_messages(&self) -> impl Iterator<Item = &Flight> {
        let waiting = self.links.values().flat_map(|link| &link.waiting);
        self.held.values().chain(waiting)
    }
}

/// Returns a random latency between a client and a store, in milliseconds.
pub(crate) fn sample_client_latency(settings: &Settings, rng: &mut Rng) -> u64 {
    sample_latency(settings.latency_ms_min, settings.latency_ms_max, settings.latency_shape, rng)
}

fn build_message_frame(
    message: &StoreMessage,
    id: OutputId,
    significance: Significance,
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
        detail: message_detail(&message.body),
        fields: message.body.raft().map(|raft| message_fields(&raft.body)).unwrap_or_default(),
        significance,
        sent,
        due,
        duplicate: false,
        held: None,
    }
}

fn message_fields(body: &MessageBody) -> MessageFields {
    let about = |entry: LogPosition| MessageFields {
        log_index: Some(entry.index),
        log_term: Some(entry.term),
        ..MessageFields::default()
    };
    let reply = |success| MessageFields { success: Some(success), ..MessageFields::default() };
    match *body {
        MessageBody::Append { prev, commit, ref entries } => MessageFields {
            entry_term: entries.first().map(|entry| entry.term),
            leader_commit: Some(commit),
            ..about(prev)
        },
        MessageBody::Heartbeat { commit, .. } => {
            MessageFields { leader_commit: Some(commit), ..MessageFields::default() }
        }
        MessageBody::RequestVote { last, .. } | MessageBody::PreVote { last, .. } => about(last),
        MessageBody::Snapshot { ref snapshot } => about(snapshot.last),
        MessageBody::AppendResponse { result } => {
            reply(matches!(result, AppendResult::Matched { .. }))
        }
        MessageBody::RequestVoteResponse { granted, .. }
        | MessageBody::PreVoteResponse { granted, .. } => reply(granted),
        _ => MessageFields::default(),
    }
}

pub(crate) fn message_detail(body: &PeerMessage) -> MessageDetail {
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
        MessageBody::Append { entries, commit, .. } => match (entries.first(), entries.last()) {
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
