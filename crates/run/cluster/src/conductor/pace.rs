//! The automatic speed: slow while there is something to follow, and fast while the cluster waits.
//!
//! The speed depends only on the cluster's state, and can change only at an event. A host that asks
//! again after every round therefore never skips the start of a message.

use frames::{
    MessageDetail, MessageFrame, OperationState, RegionFrame, Significance, action::Action,
};
use types::{
    id::{OperationId, RegionId, StoreId},
    raft::MessageKind,
    settings::Settings,
    store::{PeerMessage, RequestId, TransferMessage},
    time::US_PER_MS,
};

use super::{Conductor, UI_CLIENT};
use crate::queue::{Event, Flight};

/// The shortest real time that a message travels.
const TRAVEL_MS: u64 = 500;
/// The real time that the minimum election timeout takes.
const ELECTION_TIMEOUT_MS: u64 = 1_250;
/// The real time that a heartbeat interval takes while nothing is in flight.
const HEARTBEAT_INTERVAL_MS: u64 = 1_000;

const REAL_TIME_PERMILLE: u64 = 1_000;
const TIMEOUT_PERMILLE: u64 = 2_000;
const MAX_PERMILLE: u64 = 10_000;

/// How many times slower a snapshot travels and is installed, and how many times faster the
/// messages travel with which the leader finds out that it is needed.
const SNAPSHOT_SLOWDOWN: u64 = 3;
const SNAPSHOT_WAIT_SPEEDUP: u64 = 4;

/// For how many election timeouts after a fault the user is watching its effects.
const ATTENTION_TIMEOUTS: u64 = 4;

/// More regions than this, or more messages in flight, are too many to follow. Only the region that
/// the user is acting on then sets the pace.
const MAX_REGIONS: usize = 6;
const MAX_MESSAGES: usize = 64;
/// A snapshot's later chunks, and an operation's later attempts, repeat the first ones.
const MAX_REPETITIONS: u32 = 3;
/// The scheduler's longer timeouts are not worth waiting for.
const MAX_SCHEDULER_WAIT_MS: u64 = 60_000;

/// What the cluster is doing, as far as its speed is concerned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Activity {
    /// There is more traffic than a viewer can follow.
    Dense,
    /// Messages are in flight, the fastest of them with this latency.
    Messages {
        latency_us: u64,
    },
    ElectionTimer,
    /// A request or the scheduler waits for something that takes no message between stores.
    Timeout,
    BetweenHeartbeats,
}

/// How much a message deserves to be watched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Interest {
    /// The message changes nothing, and is skipped while the cluster waits.
    Routine,
    Notable,
    Bulk,
}

impl Activity {
    fn speed_permille(self, settings: &Settings) -> u64 {
        let ticks_in = |ticks: u64, real_ms: u64| ticks * settings.tick_ms * 1_000 / real_ms;
        let speed = match self {
            Self::Dense => REAL_TIME_PERMILLE,
            Self::Messages { latency_us } => {
                // Rounding keeps the speed from changing with every arrival.
                let shortest_us = settings.latency_ms_min * US_PER_MS;
                let mut rounded_us = shortest_us.min(latency_us.max(1));
                while 4 * rounded_us <= latency_us {
                    rounded_us *= 4;
                }
                (rounded_us / TRAVEL_MS).min(REAL_TIME_PERMILLE)
            }
            Self::ElectionTimer => ticks_in(settings.election_ticks, ELECTION_TIMEOUT_MS),
            Self::Timeout => TIMEOUT_PERMILLE,
            Self::BetweenHeartbeats => ticks_in(settings.heartbeat_ticks, HEARTBEAT_INTERVAL_MS),
        };
        speed.clamp(1, MAX_PERMILLE)
    }
}

impl Conductor {
    /// The speed at which a viewer can follow the cluster until its next event, in thousandths of
    /// real time.
    #[must_use]
    pub fn auto_speed_permille(&self) -> u32 {
        let activity = self.activity();
        let usual = activity.speed_permille(&self.settings);
        let is_watched =
            matches!(activity, Activity::Messages { .. } | Activity::BetweenHeartbeats);
        let speed = match self.acted_on_region().filter(|_| is_watched) {
            Some(region) if self.is_delivering_snapshot(region) => usual / SNAPSHOT_SLOWDOWN,
            Some(region) if self.will_send_snapshot(region) => usual * SNAPSHOT_WAIT_SPEEDUP,
            _ => usual,
        };
        u32::try_from(speed.clamp(1, MAX_PERMILLE)).unwrap_or(u32::MAX)
    }

    /// Adapts the automatic speed to the region map, which draws no message but a snapshot. The
    /// others go by at the speed of an idle cluster, which still shows one change after the other.
    #[must_use]
    pub fn map_speed_permille(&self, auto_permille: u32) -> u32 {
        if self.snapshots_in_flight().next().is_some() {
            return auto_permille;
        }
        let idle = Activity::BetweenHeartbeats.speed_permille(&self.settings);
        auto_permille.max(u32::try_from(idle).unwrap_or(u32::MAX))
    }

    /// The region of the user's latest action, while its effects are unfolding.
    fn acted_on_region(&self) -> Option<RegionId> {
        let (action, at) = self.projection.latest_action()?;
        let timeout_us = self.settings.election_ticks * self.settings.tick_ms * US_PER_MS;
        let is_recent = self.now.since(at) < ATTENTION_TIMEOUTS * timeout_us;
        let is_watched = is_recent && !matches!(action, Action::Set { .. } | Action::AddStore);
        if !is_watched && !self.has_open_request() {
            return None;
        }
        action.region().or(self.projection.shown_region().map(|region| region.id))
    }

    /// The region of each snapshot that is on its way to a running store.
    fn snapshots_in_flight(&self) -> impl Iterator<Item = RegionId> {
        let messages = self.queue.events().filter_map(|event| match event {
            Event::Message(flight) => Some(&flight.frame),
            _ => None,
        });
        messages
            .filter(|message| message.kind == MessageKind::Snapshot && !self.is_routine(message))
            .map(|message| message.region)
    }

    /// Whether a snapshot of `region` is in flight, or a running store is installing one.
    fn is_delivering_snapshot(&self, region: RegionId) -> bool {
        self.snapshots_in_flight().any(|sent| sent == region)
            || self.stores().filter(|store| self.is_responsive(*store)).any(|store| {
                let replica = self.projection.replica_on(region, store);
                replica.is_some_and(|replica| replica.applied < replica.truncated.index)
            })
    }

    /// Whether a restarted store lacks entries that the leader has compacted, and is not fetching
    /// a snapshot yet.
    fn will_send_snapshot(&self, region: RegionId) -> bool {
        let Some((Action::Start { store }, _)) = self.projection.latest_action() else {
            return false;
        };
        let (Some(leader), Some(replica)) =
            (self.projection.leader_of(region), self.projection.replica_on(region, *store))
        else {
            return false;
        };
        let is_fetching = self.queue.events().any(|event| {
            matches!(event, Event::Message(flight)
                if matches!(flight.message.body, PeerMessage::Transfer { .. }))
        });
        replica.last.index < leader.truncated.index && !is_fetching
    }

    fn activity(&self) -> Activity {
        let is_crowded = self.projection.region_count() > MAX_REGIONS;
        let only = self.acted_on_region().filter(|_| is_crowded);
        if self.has_workload() || is_crowded && only.is_none() {
            return Activity::Dense;
        }
        let traffic = self.traffic(only);
        let has = |wanted| traffic.iter().any(|(interest, _)| *interest == wanted);
        if traffic.len() > MAX_MESSAGES || has(Interest::Bulk) {
            return Activity::Dense;
        }
        let reaches = |from, to| self.reaches(from, to);
        if !has(Interest::Notable) {
            if self.projection.is_election_due(&reaches) {
                return Activity::ElectionTimer;
            }
            if self.has_open_request() || self.is_scheduler_waiting() {
                return Activity::Timeout;
            }
        }
        match traffic.iter().map(|(_, latency_us)| *latency_us).min() {
            Some(latency_us) => Activity::Messages { latency_us },
            None if self.projection.has_running_leader(&reaches) => Activity::BetweenHeartbeats,
            None => Activity::ElectionTimer,
        }
    }

    /// Everything that is in flight, with its latency. Ignores the messages of regions other than
    /// `only`.
    fn traffic(&self, only: Option<RegionId>) -> Vec<(Interest, u64)> {
        let shortest_us = self.settings.latency_ms_min * US_PER_MS;
        let longest_us = self.settings.latency_ms_max * US_PER_MS;
        let queued = self.queue.schedule().filter_map(|(due, event)| match event {
            Event::Message(flight) if only.is_none_or(|only| only == flight.frame.region) => {
                Some((self.interest_in(flight), due.since(flight.frame.sent)))
            }
            // A disk write is a step between two messages, unless the disk is slow.
            Event::Durable { store, .. } => {
                let is_step = *store != StoreId::SCHEDULER && due.since(self.now) <= longest_us;
                is_step.then_some((Interest::Notable, shortest_us))
            }
            _ => None,
        });
        let client = self.actors.client_messages(self.now).map(|message| {
            // A message without an operation is a leader lookup, or the answer to one.
            let is_routine = message
                .operation
                .is_none_or(|id| self.is_retried(id) && !self.is_served(message.request));
            let interest = if is_routine { Interest::Routine } else { Interest::Notable };
            (interest, message.due.since(message.sent))
        });
        let scheduler = self
            .actors
            .scheduler_commands()
            .filter(|command| command.due > self.now)
            .map(|command| (Interest::Notable, command.due.since(command.sent)));
        queued.chain(client).chain(scheduler).collect()
    }

    fn interest_in(&self, flight: &Flight) -> Interest {
        if let PeerMessage::Transfer {
            message: TransferMessage::Want { nth, .. } | TransferMessage::Chunk { nth, .. },
            ..
        } = flight.message.body
            && nth >= MAX_REPETITIONS
        {
            return Interest::Bulk;
        }
        if self.is_routine(&flight.frame) { Interest::Routine } else { Interest::Notable }
    }

    fn is_routine(&self, message: &MessageFrame) -> bool {
        if !self.is_responsive(message.to) || self.network.is_cut(message.from, message.to) {
            return true;
        }
        let reaches = |from, to| self.reaches(from, to);
        let has_quorum = |store| self.projection.can_reach_quorum(message.region, store, &reaches);
        match (message.kind, message.detail) {
            _ if message.significance == Significance::Routine => true,
            (MessageKind::Merge, _) => true,
            // Without a quorum, heartbeats repeat for as long as a read waits for them.
            (MessageKind::Heartbeat | MessageKind::HeartbeatResponse, _)
            | (MessageKind::Append, MessageDetail::Commit(_)) => {
                !has_quorum(message.from) || !has_quorum(message.to)
            }
            (
                MessageKind::PreVote
                | MessageKind::PreVoteResponse
                | MessageKind::RequestVote
                | MessageKind::RequestVoteResponse,
                _,
            ) => !has_quorum(message.to),
            _ => false,
        }
    }

    /// Whether the UI client has already sent the operation several times.
    fn is_retried(&self, id: OperationId) -> bool {
        let mut operations = self.clients[&UI_CLIENT].operations();
        operations.any(|operation| operation.id == id && operation.sendings >= MAX_REPETITIONS)
    }

    /// Whether `id` is on its way to a leader, or its result is on the way back.
    fn is_served(&self, id: RequestId) -> bool {
        self.queue.events().any(|event| match event {
            Event::Request { store, request } if request.id == id => {
                self.is_responsive(*store) && self.projection.is_leader(request.region, *store)
            }
            Event::Reply { reply, .. } => reply.id == id && reply.result.is_ok(),
            _ => false,
        })
    }

    fn has_open_request(&self) -> bool {
        let mut operations = self.clients[&UI_CLIENT].operations();
        operations.any(|operation| operation.state == OperationState::Open)
            || self.admin.operations().any(|request| request.state.is_pending())
    }

    /// Whether the scheduler will replace a replica or merge two regions once a timeout expires.
    fn is_scheduler_waiting(&self) -> bool {
        let settings = &self.settings;
        let repairs = settings.repair && settings.store_down_ms <= MAX_SCHEDULER_WAIT_MS;
        let merge_max_bytes = settings.scheduler_options().merge_max_bytes;
        let merges =
            merge_max_bytes > 0 && settings.split_merge_interval_ms <= MAX_SCHEDULER_WAIT_MS;
        if !(repairs || merges) || !self.is_responsive(StoreId::SCHEDULER) {
            return false;
        }
        let regions = self.projection.region_frames();
        let can_merge = |pair: &[RegionFrame]| {
            let size: Option<u64> = pair.iter().map(|region| region.size).sum();
            size.is_some_and(|size| size <= merge_max_bytes)
        };
        (repairs && regions.iter().any(|region| self.can_repair(region)))
            || (merges && regions.windows(2).any(can_merge))
    }

    fn can_repair(&self, RegionFrame { region, leader, .. }: &RegionFrame) -> bool {
        let is_spare =
            |store: &StoreId| self.is_responsive(*store) && region.peer_on(*store).is_none();
        let reaches = |from, to| self.reaches(from, to);
        region.peers.iter().any(|peer| !self.is_responsive(peer.store))
            && self.store_ids().iter().any(is_spare)
            && leader
                .is_some_and(|store| self.projection.can_reach_quorum(region.id, store, &reaches))
    }

    pub(super) fn is_responsive(&self, store: StoreId) -> bool {
        self.is_up(store) && self.slots[&store].pause.is_none()
    }

    pub(super) fn reaches(&self, from: StoreId, to: StoreId) -> bool {
        self.is_responsive(from) && self.is_responsive(to) && !self.network.is_cut(from, to)
    }
}
