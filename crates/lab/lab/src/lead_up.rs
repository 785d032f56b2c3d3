//! The restarts, snapshots and injected delays that precede a failure. They are observations, and
//! need not be its cause.

use std::collections::{BTreeMap, BTreeSet};

use i18n::{Message, format::format_seconds, key, message};
use serde::{Deserialize, Serialize};
use trace::{Applied, DelayKind, Line, ShardEvent, Timed, store_of};
use trace_check::{Moment, TraceViolation, group_name};

use crate::Cause;

/// Something that happened before the failure of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PrecedingEvent {
    pub(crate) kind: EventKind,
    /// Virtual microseconds since the start of the run.
    pub(crate) us: u64,
    /// Virtual microseconds until the failure.
    lead_us: u64,
    pub(crate) text: Message,
}

/// Only the latest event of each kind is reported.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum EventKind {
    Restart,
    Snapshot,
    StaleSnapshot,
    Rollback,
    ApplyDelay,
    ReplyDelay,
    RequestDelay,
}

impl PrecedingEvent {
    /// Describes the event, and how long before the failure it happened.
    #[must_use]
    pub fn describe(&self) -> Message {
        message!("before-failure", time = format_seconds(self.lead_us), event = self.text.clone())
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Peer {
    group: u32,
    server: u32,
}

#[derive(Debug)]
struct RecordedEvent {
    kind: EventKind,
    us: u64,
    peer: Peer,
    text: Message,
}

/// Collects the events of a run that may precede its failure.
#[derive(Debug, Default)]
pub(crate) struct LeadUp {
    /// Whether groups are TinyKV regions, whose servers are named after their stores alone.
    is_tinykv: bool,
    events: Vec<RecordedEvent>,
    /// The peers whose next start is a restart.
    restartable: BTreeSet<Peer>,
    /// The last entry that each service has received since its server started.
    applied: BTreeMap<Peer, u64>,
    /// The last term in which each peer led. It is `None` once the peer has stepped down.
    leaders: BTreeMap<Peer, Option<u64>>,
}

impl LeadUp {
    pub(crate) fn new(is_tinykv: bool) -> Self {
        Self { is_tinykv, ..Self::default() }
    }

    pub(crate) fn record(&mut self, timed: &Timed<'_>) {
        let peer = |server| Peer { group: timed.group, server };
        match timed.line {
            Line::State(ref state) => {
                self.leaders.insert(peer(state.server), state.is_leader().then_some(state.term));
            }
            // A test can reuse the ID of a group for new servers.
            Line::Shard(ShardEvent::GroupStarted) => {
                self.restartable.retain(|peer| peer.group != timed.group);
            }
            Line::Start { server, .. } => {
                self.applied.remove(&peer(server));
                if self.restartable.remove(&peer(server)) {
                    self.add(timed, server, EventKind::Restart, message!("story-restart"));
                }
                // A running TinyKV store can create the same peer again, for example in a split.
                if !self.is_tinykv {
                    self.restartable.insert(peer(server));
                }
            }
            Line::Crash { server, .. } if self.is_tinykv => {
                self.restartable.insert(peer(server));
            }
            Line::Snapshot { server, index } => {
                let text = message!("before-snapshot-taken", index);
                self.add(timed, server, EventKind::Snapshot, text);
            }
            Line::Applied { server, message: Applied::Command { index, .. }, .. } => {
                self.applied.insert(peer(server), index);
            }
            Line::Applied { server, message: Applied::Snapshot { index }, .. } => {
                if let Some(index) = index
                    && let Some(applied) = self.applied.insert(peer(server), index)
                    && index < applied
                {
                    let text = message!("before-stale-snapshot", index, applied);
                    self.add(timed, server, EventKind::StaleSnapshot, text);
                } else {
                    let text = message!("before-snapshot-delivered");
                    self.add(timed, server, EventKind::Snapshot, text);
                }
            }
            Line::Request(ref request) if request.call == "MsgSnapshot" => {
                let text = message!("before-snapshot-sent");
                self.add(timed, request.to, EventKind::Snapshot, text);
            }
            Line::Delay { server, kind } => {
                let (kind, key) = match kind {
                    DelayKind::Apply => (EventKind::ApplyDelay, key!("before-apply-delay")),
                    DelayKind::Reply => (EventKind::ReplyDelay, key!("before-reply-delay")),
                    DelayKind::Request => (EventKind::RequestDelay, key!("before-request-delay")),
                };
                self.add(timed, server, kind, Message::new(key));
            }
            _ => {}
        }
    }

    fn add(&mut self, timed: &Timed<'_>, server: u32, kind: EventKind, text: Message) {
        let Timed { us, group, .. } = *timed;
        let mut text = message!(text, server = format!("S{}", store_of(server)));
        if group > 0 && !self.is_tinykv {
            text = message!("rule-in-group", group = group_name(group), title = text);
        }
        self.events.push(RecordedEvent { kind, us, peer: Peer { group, server }, text });
    }

    /// Says who was the last leader, or returns `None` if no server has run. The tester stops all
    /// servers at the end, so a leader that has crashed counts too.
    pub(crate) fn describe_leaders(&self) -> Option<Message> {
        let (peer, term) = self.leaders.iter().max_by_key(|(_, term)| **term)?;
        let Some(term) = *term else {
            return Some(message!("end-no-leader"));
        };
        let server = format!("S{}", store_of(peer.server));
        Some(match peer.group {
            0 => message!("end-leader", server, term),
            group => message!(
                "end-group-leader",
                server,
                term,
                group = raft_group_name(group, self.is_tinykv)
            ),
        })
    }

    /// Returns the latest event of each kind before `cause`, oldest first. If `cause` is a
    /// violation by certain servers, only their events count. `rollback` is a lowered applied index
    /// that was still in effect when the run ended at `end_us`.
    pub(crate) fn finish(
        self,
        cause: &Cause,
        rollback: Option<&TraceViolation>,
        end_us: u64,
    ) -> Vec<PrecedingEvent> {
        let violation = match cause {
            Cause::Rule(violation) => Some(violation),
            _ => None,
        };
        // `end_us` is rounded down to a millisecond, so it can be earlier than the last event.
        let last_us = self.events.last().map_or(0, |event| event.us);
        let failure_us = violation.map_or(end_us.max(last_us), |violation| violation.end_us());
        let group = violation.and_then(|violation| violation.group());
        let stores: BTreeSet<u32> = violation
            .iter()
            .flat_map(|violation| &violation.moments)
            .filter_map(Moment::store)
            .collect();
        let is_involved = |peer: Peer| {
            (stores.is_empty() || stores.contains(&store_of(peer.server)))
                && group.is_none_or(|group| group == peer.group)
        };

        let mut latest = BTreeMap::new();
        let mut keep = |kind, us, text| {
            let lead_us = failure_us.saturating_sub(us);
            latest.insert(kind, PrecedingEvent { kind, us, lead_us, text });
        };
        for event in self.events {
            if event.us <= failure_us && is_involved(event.peer) {
                keep(event.kind, event.us, event.text);
            }
        }
        if let (Some(rollback), Cause::Crash(_)) = (rollback, cause) {
            let text = message!("before-rollback", title = rollback.title());
            keep(EventKind::Rollback, rollback.end_us(), text);
        }
        let mut events: Vec<PrecedingEvent> = latest.into_values().collect();
        events.sort_by_key(|event| event.us);
        events
    }
}

/// Names a TinyKV region, or a group of the sharding labs.
#[must_use]
pub fn raft_group_name(group: u32, is_tinykv: bool) -> Message {
    if is_tinykv { message!("text-region", region = group.to_string()) } else { group_name(group) }
}
