//! Builds frames, the snapshots of a run that the page draws.

use std::collections::BTreeSet;

use bytes::Bytes;
use frames::{
    Frame, LOST_RETENTION_US, LostMessage, MAX_FRAME_ARRIVALS, MAX_FRAME_ENTRIES, MessageFrame,
    Pace, ProcessStatus, RegionFrame, ReplicaFrame, Standing, StoreFrame, workload::LoadFrame,
};
use trace::from_hex;
use types::{
    id::{Incarnation, PeerId, RegionId},
    raft::{EntryBrief, EntryKind, LogPosition, Preset, Role, Term},
    settings::Settings,
    store::{PeerMeta, Region, RegionEpoch},
    time::VirtualTime,
    verdict::Checks,
};

use crate::{
    message::{INSTANT_LATENCY_US, clamp_for_js, event_id, log_index, store_id},
    run::{MessageRecord, Place, TraceRun},
    world::{Group, Server, World},
};

/// Number of log entries to include before and after the entry that the run focuses on.
const CONTEXT_ENTRIES: u64 = 9;

/// A point in the playback of a run: a trace position and a time. Both are needed, because time can
/// advance without new trace lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct PlaybackPoint {
    pub(crate) place: Place,
    pub(crate) now: VirtualTime,
}

impl TraceRun {
    /// Returns the playback point at trace position `place`. Its time is that of the preceding
    /// line.
    pub(crate) fn playback_point_at(&self, place: Place) -> PlaybackPoint {
        PlaybackPoint { place, now: VirtualTime::new(clamp_for_js(self.time_us_at(place))) }
    }

    /// Builds the snapshot of Raft group `group` that the page draws at `at`. It includes the
    /// messages that arrived after trace position `since`.
    pub(crate) fn build_frame(&self, at: PlaybackPoint, since: Place, group: u32) -> Frame {
        let world = self.world_at(at.place);
        let mut frame = self.build_base_frame(&world, at, group);
        self.add_messages(&mut frame, &world, at, since);
        for (id, store) in self.stores().iter().zip(&mut frame.stores) {
            if let Some(server) = world.server(group, *id) {
                store.entries = summarize_entries(server, self.entry);
            }
        }
        // The page interpolates a message's position between its send and arrival times, so a
        // message with almost no latency needs an artificial duration.
        for message in &mut frame.messages {
            if message.due.since(message.sent) < INSTANT_LATENCY_US {
                let half = INSTANT_LATENCY_US / 2;
                message.sent = VirtualTime::new(at.now.get().saturating_sub(half));
                message.due = at.now.plus(half);
            }
        }
        frame
    }

    /// Adds to `frame` the messages in flight, the recently lost messages, and the messages that
    /// arrived after trace position `since`.
    pub(crate) fn add_messages(
        &self,
        frame: &mut Frame,
        world: &World,
        at: PlaybackPoint,
        since: Place,
    ) {
        frame.messages = world
            .in_flight
            .iter()
            .map(|record| &self.records[*record])
            .filter_map(|record| self.in_flight_frame(record, at))
            .collect();
        frame.lost = self.recent_losses(at);
        frame.arrived = self.arrivals_between(since, at.place);
    }

    /// Builds a frame from the cluster state `world`, without messages or log entries.
    pub(crate) fn build_base_frame(&self, world: &World, at: PlaybackPoint, group: u32) -> Frame {
        let regions: Vec<RegionFrame> = world
            .groups
            .iter()
            .filter(|(_, group)| group.servers.iter().any(|server| server.starts > 0))
            .map(|(id, group)| region_frame(*id, group))
            .collect();
        let shown = regions.iter().find(|frame| frame.region.id == region_id(group));
        let region = shown.map_or_else(|| placeholder_region(group), |frame| frame.region.clone());
        let mut frame = Frame {
            event: event_id(at.place),
            now: at.now,
            run_hash: 0,
            pace: Pace::default(),
            settings: Settings {
                preset: Preset::Mit6824,
                stores: self.stores().len() as u64,
                ..Settings::default()
            },
            region,
            regions,
            scheduler: None,
            stores: self.stores().iter().map(|id| store_frame(world, group, *id)).collect(),
            data: None,
            snapshots: Vec::new(),
            messages: Vec::new(),
            lost: Vec::new(),
            cut: Vec::new(),
            links: Vec::new(),
            blocked: world
                .blocked
                .iter()
                .map(|(from, to)| (store_id(*from), store_id(*to)))
                .collect(),
            operations: Vec::new(),
            logged: Vec::new(),
            costs: Vec::new(),
            load: LoadFrame::default(),
            facts: Vec::new(),
            facts_skipped: 0,
            checks: Checks::default(),
            outages: Vec::new(),
            client_messages: Vec::new(),
            scheduler_commands: Vec::new(),
            incidents: Vec::new(),
            admin: Vec::new(),
            latest_action: None,
            region_events: Vec::new(),
            arrived: Vec::new(),
            delivered: Vec::new(),
        };
        self.add_tinykv_state(&mut frame, world);
        frame
    }

    /// Returns the messages that arrived or were lost between two trace positions, in trace order.
    fn messages_ended_between(
        &self,
        from: Place,
        to: Place,
    ) -> impl DoubleEndedIterator<Item = &MessageRecord> {
        let first = self.ends.partition_point(|(place, _)| *place < from);
        let last = self.ends.partition_point(|(place, _)| *place < to);
        self.ends[first..last.max(first)].iter().map(|(_, record)| &self.records[*record])
    }

    fn arrivals_between(&self, from: Place, to: Place) -> Vec<MessageFrame> {
        let mut newest: Vec<_> = self
            .messages_ended_between(from, to)
            .filter(|record| record.loss.is_none())
            .rev()
            .take(MAX_FRAME_ARRIVALS)
            .filter_map(|record| self.message_frame(record))
            .collect();
        newest.reverse();
        newest
    }

    fn recent_losses(&self, at: PlaybackPoint) -> Vec<LostMessage> {
        let first = at.now.get().saturating_sub(LOST_RETENTION_US);
        let mut links = BTreeSet::new();
        let mut lost: Vec<_> = self
            .messages_ended_between(0, at.place)
            .rev()
            // The trace is in chronological order, so stop at the first message that is too old.
            .take_while(|record| record.end.is_some_and(|end| end.us >= first))
            // Keep only the latest loss per link, because several would overlap on screen.
            .filter(|record| record.loss.is_some() && links.insert((record.from, record.to)))
            .filter_map(|record| self.lost_message_frame(record))
            .collect();
        lost.reverse();
        lost
    }
}

/// Maps a Raft group to a region ID. The single Raft group of a 6.824 lab is shown as region 1.
pub(crate) fn region_id(group: u32) -> RegionId {
    RegionId::new(u64::from(group.max(1)))
}

/// A placeholder region for a group without metadata.
fn placeholder_region(group: u32) -> Region {
    Region {
        id: region_id(group),
        start: Bytes::new(),
        end: Bytes::new(),
        epoch: RegionEpoch::default(),
        peers: Vec::new(),
    }
}

fn region_frame(id: u32, group: &Group) -> RegionFrame {
    let servers = || (0..).zip(&group.servers);
    let leader = servers()
        .filter(|(_, server)| server.is_up && server.state.is_leader())
        .max_by_key(|(_, server)| server.state.term);
    let peers = || servers().filter(|(_, server)| server.starts > 0);
    let (conf_ver, version) = group.epoch;
    RegionFrame {
        region: Region {
            start: from_hex(&group.keys.0).into(),
            end: from_hex(&group.keys.1).into(),
            epoch: RegionEpoch { conf_ver: clamp_for_js(conf_ver), version: clamp_for_js(version) },
            peers: peers().map(|(id, _)| peer_meta(id)).collect(),
            ..placeholder_region(id)
        },
        leader: leader.map(|(id, _)| store_id(id)),
        term: Term::new(clamp_for_js(leader.map_or(0, |(_, server)| server.state.term))),
        size: None,
        learners: Vec::new(),
        joint: None,
        is_frozen: false,
        replicas: peers().map(|(id, server)| replica_frame(id, server)).collect(),
    }
}

/// A trace reports neither a server's data nor its place in the membership.
fn replica_frame(id: u32, server: &Server) -> ReplicaFrame {
    ReplicaFrame {
        store: store_id(id),
        role: server.is_up.then(|| raft_role(server)),
        standing: Standing::Voter,
        applied: log_index(server.state.applied.unwrap_or(0)),
        data: None,
    }
}

fn peer_meta(id: u32) -> PeerMeta {
    PeerMeta { id: PeerId::new(u64::from(id)), store: store_id(id) }
}

fn raft_role(server: &Server) -> Role {
    if server.state.is_leader() {
        Role::Leader
    } else if server.is_candidate() {
        Role::Candidate
    } else {
        Role::Follower
    }
}

/// Describes store `id` and its peer of `group`.
fn store_frame(world: &World, group: u32, id: u32) -> StoreFrame {
    let absent = Server::default();
    let server = world.server(group, id).unwrap_or(&absent);
    let roles: Vec<_> =
        world.peers_on(id).map(|(group, peer)| (region_id(group), raft_role(peer))).collect();
    let has_only_other_peers = server.starts == 0 && !roles.is_empty();
    let status = if roles.is_empty() {
        ProcessStatus::Starting
    } else if server.is_up || (has_only_other_peers && world.runs_peer_on(id)) {
        ProcessStatus::Up
    } else {
        ProcessStatus::Crashed
    };
    let last_term = server.state.log.reported_term(server.state.log.last);
    let first = server.first_index();
    StoreFrame {
        id: store_id(id),
        status,
        incarnation: Incarnation::new(server.starts),
        peer: (!has_only_other_peers).then_some(peer_meta(id).id),
        regions: roles.len() as u64,
        roles,
        role: raft_role(server),
        term: Term::new(clamp_for_js(server.state.term)),
        vote: server.voted_for.map(store_id),
        leader: server.leader().map(store_id),
        truncated: LogPosition { index: log_index(first - 1), term: Term::ZERO },
        last: LogPosition {
            index: log_index(server.state.log.last),
            term: Term::new(clamp_for_js(last_term.unwrap_or(0))),
        },
        durable: log_index(server.saved.unwrap_or(server.state.log.last)),
        commit: log_index(server.state.commit.unwrap_or(0)),
        applied: log_index(server.state.applied.unwrap_or(0)),
        votes: server.votes.iter().map(|(from, granted)| (store_id(*from), *granted)).collect(),
        ..StoreFrame::default()
    }
}

/// Returns summaries of the server's latest log entries. If `focus` is not 0, the entries around
/// that index are included too.
fn summarize_entries(server: &Server, focus: u64) -> Vec<EntryBrief> {
    let log = &server.state.log;
    let newest = log.last.saturating_sub(MAX_FRAME_ENTRIES as u64 - 1);
    let first = newest.max(server.first_index());
    let around_focus = if focus == 0 {
        0..0
    } else {
        focus.saturating_sub(CONTEXT_ENTRIES)..focus.saturating_add(CONTEXT_ENTRIES).min(first)
    };
    let entry = |at: u64| {
        Some(EntryBrief {
            index: log_index(at),
            term: Term::new(clamp_for_js(log.reported_term(at)?)),
            kind: EntryKind::Normal,
        })
    };
    // The log indexes come from an untrusted trace file, so cap the number of entries.
    let latest = (first..=log.last).take(MAX_FRAME_ENTRIES);
    around_focus.chain(latest).filter_map(entry).collect()
}
