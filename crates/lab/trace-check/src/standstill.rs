//! Tracks a group's progress and describes the stall if a test fails without a violation.
//!
//! This module only reports observations. It does not try to determine the root cause.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use trace::{Code, Field, Kind, MAX_STORES};

use crate::cluster::Cluster;
use crate::messages::Message;
use crate::outcome::{Event, Moment, Stall, StallKind};
use crate::server::Server;

/// Microseconds of inactivity that count as a stall. Leaders send heartbeats about every 100 ms.
const STALL_THRESHOLD_US: u64 = 1_000_000;
/// Microseconds that the tester may take to stop all servers after a failure. Some testers
/// disconnect them first.
const TESTER_CLEANUP_US: u64 = 300_000;
/// Maximum number of recent leaders kept.
const MAX_LEADERS: usize = 64;

/// One server's period of leadership.
#[derive(Debug, Clone, Copy)]
struct Leader {
    server: usize,
    term: u64,
    since: u64,
    /// When the leader stepped down or stopped, or `None` if it is still leader.
    until: Option<u64>,
    step: u32,
}

/// Election activity since the last leader was elected.
#[derive(Debug, Default)]
struct Election {
    /// The terms in which each server campaigned.
    campaigns: BTreeMap<usize, BTreeSet<u64>>,
    /// Rejection counts, keyed by voter and candidate.
    rejected: BTreeMap<(usize, usize), u64>,
    /// The servers that granted a vote, keyed by term and candidate. Votes that arrived after the
    /// candidate started its next campaign are excluded.
    granted: BTreeMap<(u64, usize), BTreeSet<usize>>,
    /// When each server last requested votes.
    last: BTreeMap<usize, u64>,
    /// The name of the vote request handler.
    function: Box<str>,
}

/// The progress of one group. Times are in microseconds.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    /// When the group's first server started. This can be late in a run if a region split created
    /// the group.
    started_us: Option<u64>,
    leaders: VecDeque<Leader>,
    election: Election,
    /// Followers that have accepted a request from the leader since the last commit.
    accepted: BTreeSet<usize>,
    /// When the leader last received a response.
    last_response_us: u64,
    /// The highest commit index, and when it was reached.
    commit: (u64, u64),
    /// The highest index of a proposed command, and when it was proposed.
    command: (u64, u64),
    /// The time since which the latest leader has had uncommitted entries.
    open_since: Option<u64>,
    /// The last applied index of each server's current incarnation, and when it was applied.
    applied: BTreeMap<usize, (u64, u64)>,
    /// Servers that are down, and since when.
    down: BTreeMap<usize, u64>,
}

impl Progress {
    pub(crate) fn on_state(&mut self, id: usize, server: &Server, us: u64) {
        let Some(now) = server.current() else {
            return;
        };
        if let Some(leader) = self.leaders.back_mut()
            && leader.server == id
            && !(now.is_leader() && now.term == leader.term)
        {
            leader.until.get_or_insert(us);
        }
        if self.latest_leader() == Some(id) {
            self.open_since = (now.last > now.commit).then(|| self.open_since.unwrap_or(us));
        }
        if let Some(commit) = now.commit.filter(|commit| *commit > self.commit.0) {
            self.commit = (commit, us);
            self.accepted.clear();
        }
    }

    pub(crate) fn on_leader(&mut self, server: usize, term: u64, step: u32, us: u64) {
        if self.leaders.len() >= MAX_LEADERS {
            self.leaders.pop_front();
        }
        self.leaders.push_back(Leader { server, term, since: us, until: None, step });
        self.election = Election::default();
        self.accepted.clear();
    }

    /// The highest commit index of any server so far.
    pub(crate) const fn highest_commit(&self) -> u64 {
        self.commit.0
    }

    pub(crate) fn latest_leader(&self) -> Option<usize> {
        self.leaders.back().map(|leader| leader.server)
    }

    pub(crate) fn on_start(&mut self, id: usize, us: u64) {
        self.started_us.get_or_insert(us);
        self.down.remove(&id);
        self.applied.remove(&id);
        self.election.granted.retain(|(_, candidate), _| *candidate != id);
    }

    pub(crate) fn on_stop(&mut self, id: usize, us: u64) {
        self.down.entry(id).or_insert(us);
        let leader = self.leaders.back_mut();
        if let Some(leader) = leader.filter(|leader| leader.server == id) {
            leader.until.get_or_insert(us);
        }
    }

    pub(crate) fn on_campaign(&mut self, id: usize, term: u64, us: u64) {
        self.election.last.insert(id, us);
        self.election.campaigns.entry(id).or_default().insert(term);
    }

    pub(crate) fn on_proposal(&mut self, index: u64, us: u64) {
        if index > self.command.0 {
            self.command = (index, us);
        }
    }

    pub(crate) fn on_applied(&mut self, id: usize, index: u64, us: u64) {
        self.applied.insert(id, (index, us));
    }

    /// Records a response to `message`.
    pub(crate) fn on_response(&mut self, message: &Message, success: Option<bool>, us: u64) {
        let (from, to) = (message.from, message.to);
        if message.kind == Kind::Vote {
            if success == Some(false) {
                *self.election.rejected.entry((to, from)).or_default() += 1;
                self.election.function.clone_from(&message.call);
            }
            let campaigns = self.election.campaigns.get(&from);
            let newest = campaigns.and_then(|terms| terms.last().copied());
            let is_vote =
                success == Some(true) && !message.has_boolean_field && message.term == newest;
            if let Some(term) = newest.filter(|_| is_vote) {
                let voters = self.election.granted.entry((term, from)).or_default();
                voters.extend([from, to]);
            }
            return;
        }
        let is_sender = |it: &Leader| it.server == from && Some(it.term) == message.term;
        if self.leaders.back().is_some_and(is_sender) {
            self.last_response_us = us;
            self.accepted.extend((success == Some(true)).then_some(to));
        }
    }
}

fn to_server_ids(servers: impl Iterator<Item = usize>) -> Vec<u32> {
    servers.map(|id| id as u32).collect()
}

impl Cluster {
    /// Returns the stall at the end of the trace, if any.
    pub(crate) fn find_stall(&self) -> Option<Stall> {
        let leader = self.progress.leaders.back();
        let is_led = |leader: &&Leader| {
            leader.until.is_none_or(|until| until.saturating_add(TESTER_CLEANUP_US) >= self.now)
        };
        let reaches = |leader: &&Leader| self.can_reach_majority(leader.server);
        match leader.filter(is_led).filter(reaches) {
            Some(leader) => self
                .detect_leader_churn()
                .or_else(|| self.detect_stuck_leader(leader))
                .or_else(|| self.detect_apply_stall()),
            None if self.has_unchecked => None,
            None => {
                let started_us = self.progress.started_us.unwrap_or(0);
                self.detect_no_leader(
                    leader.map_or(started_us, |leader| self.leadership_end_us(leader)),
                )
            }
        }
    }

    /// Returns the time at which a leader lost leadership. For a partitioned leader, this is when
    /// it last received a response.
    fn leadership_end_us(&self, leader: &Leader) -> u64 {
        let last_response_us = self.progress.last_response_us.max(leader.since);
        let state = self.servers[leader.server].state.as_ref();
        if state.is_some_and(|now| now.members.is_some()) {
            // TinyKV traces omit heartbeats, so the leader may have received later responses.
            let cut = self.cut.values().copied().fold(last_response_us, u64::max);
            return leader.until.unwrap_or(cut);
        }
        leader.until.unwrap_or(last_response_us).min(last_response_us)
    }

    /// Whether a server is connected to a majority in both directions.
    fn can_reach_majority(&self, id: usize) -> bool {
        let store = |id: usize| id % MAX_STORES as usize;
        let is_cut = |from: usize, to: usize| {
            let since = self.cut.get(&(store(from), store(to)));
            since.is_some_and(|since| since.saturating_add(TESTER_CLEANUP_US) < self.now)
        };
        let others = (0..self.servers.len()).filter(|other| self.is_member(*other, id));
        let lost =
            others.filter(|other| *other != id && (is_cut(id, *other) || is_cut(*other, id)));
        lost.count() * 2 < self.group_size(id)
    }

    fn is_recent(&self, us: u64) -> bool {
        self.now.saturating_sub(us) < STALL_THRESHOLD_US
    }

    /// Returns the last time at which server `id` was running, or `None` if it has been down for at
    /// least `STALL_THRESHOLD_US`. A recent stop is tolerated because the tester stops all servers
    /// after a failure.
    fn last_running_us(&self, id: usize) -> Option<u64> {
        let until = self.progress.down.get(&id).copied().unwrap_or(self.now);
        self.is_recent(until).then_some(until)
    }

    /// Reports a stall if at least eight leaders were elected in the last five seconds.
    fn detect_leader_churn(&self) -> Option<Stall> {
        let since = self.now.saturating_sub(5 * STALL_THRESHOLD_US);
        let late = self.progress.leaders.iter().filter(|leader| leader.since >= since);
        let count = late.clone().count() as u64;
        if count < 8 {
            return None;
        }
        let moments = late.take(3).map(|leader| self.build_leader_moment(leader));
        Some(Stall {
            moments: moments.collect(),
            ..Stall::new(since, StallKind::LeadersChange { count })
        })
    }

    fn build_leader_moment(&self, leader: &Leader) -> Moment {
        let event = Event::Leads { term: leader.term };
        self.build_moment(leader.step, event, Field::Leads).into_context()
    }

    /// Detects a leader that does not commit proposed commands.
    fn detect_stuck_leader(&self, leader: &Leader) -> Option<Stall> {
        let progress = &self.progress;
        let state = self.servers[leader.server].state.as_ref()?;
        // TinyKV clients retry until they time out, so the latest proposal is always recent. Use
        // the time since which the leader has had uncommitted entries instead.
        let proposed_us =
            state.members.map_or(progress.command.1, |_| progress.open_since.unwrap_or(0));
        let since = leader.since.max(progress.commit.1).max(proposed_us);
        // Only count commands in this leader's log, because others may have been proposed to an
        // earlier leader.
        let is_stuck = progress.command.0.min(state.last.unwrap_or(u64::MAX)) > progress.commit.0;
        if !is_stuck || self.is_recent(since) {
            return None;
        }
        let id = u32::try_from(leader.server).ok()?;
        let rejected = self.conformance.rejections(leader.term);
        let rejected = rejected.filter(|(_, it)| it.count > 2 && self.is_recent(it.last_us));
        let most = rejected.clone().max_by_key(|(_, it)| it.count);
        let mut moments = vec![self.build_leader_moment(leader)];
        let (kind, code) = if let Some((_, most)) = most {
            // The stall report shows a single index and count, so keep only the followers that
            // reject the same index.
            let previous = most.previous;
            let rejected = rejected.filter(|(_, it)| it.previous == previous);
            let times = rejected.clone().map(|(_, it)| it.count).min()?;
            let by = to_server_ids(rejected.clone().map(|(follower, _)| follower));
            moments.extend(rejected.map(|(follower, it)| Moment {
                us: it.since_us,
                server: follower as u32,
                is_proof: false,
                code: Code::from_function(&it.call),
                event: Event::Refuses { from: id, previous },
            }));
            let kind = StallKind::LeaderRefused { leader: id, by, previous, times };
            (kind, most.code.clone())
        } else if let Some(lagging) = self.lagging_followers(leader.server) {
            (StallKind::Lagging(lagging), None)
        } else if state.members.is_none() && !self.is_recent(progress.last_response_us) {
            // This kind of stall is never reported for TinyKV, whose traces omit heartbeat
            // responses.
            (StallKind::NoResponses { leader: id }, None)
        } else {
            let by = to_server_ids(progress.accepted.iter().copied());
            let kind = StallKind::NothingCommitted {
                leader: id,
                by,
                commit: state.commit.unwrap_or(progress.commit.0),
            };
            (kind, None)
        };
        Some(Stall { since_us: since, kind, moments, code })
    }

    /// Detects a server that does not apply its committed entries.
    fn detect_apply_stall(&self) -> Option<Stall> {
        self.servers.iter().enumerate().find_map(|(id, server)| {
            // Blocked TinyKV stores are reported separately.
            let now = server.current().filter(|now| now.members.is_none())?;
            let commit = now.commit?;
            let (applied, since) = self.progress.applied.get(&id).copied().unwrap_or_default();
            // Count the snapshot as applied, because after a restart the tester loads it directly,
            // without an apply message.
            let applied = if applied > 0 { applied } else { now.snapshot_index() };
            let updated_us = now.us.max(since);
            let waits = self.last_running_us(id)?.saturating_sub(updated_us) >= STALL_THRESHOLD_US;
            let is_stuck = waits && applied < commit && !server.service.has_unknown;
            let kind = StallKind::NotApplied { server: id as u32, applied, commit };
            is_stuck.then(|| Stall::new(updated_us, kind))
        })
    }

    /// Detects that the leader of a two-member group removed itself, while the remaining member
    /// still needs its vote to be elected.
    fn detect_removed_voter(&self) -> Option<StallKind> {
        let leader = self.progress.latest_leader();
        let leader = leader.filter(|leader| self.servers[*leader].is_removed)?;
        let candidate = (0..self.servers.len()).find(|id| {
            let server = &self.servers[*id];
            let remains = !server.is_removed && server.current().is_some();
            let count_each_other = self.is_member(*id, leader) && self.is_member(leader, *id);
            remains && count_each_other && self.group_size(*id) == 2
        })?;
        Some(StallKind::NeedsRemoved {
            candidate: u32::try_from(candidate).ok()?,
            removed: u32::try_from(leader).ok()?,
        })
    }

    /// Detects a candidate that won a majority after the last known leader but never acted as
    /// leader.
    fn detect_inactive_winner(&self) -> Option<StallKind> {
        let mut granted = self.progress.election.granted.iter();
        let wins = |id, votes: usize| {
            votes * 2 > self.group_size(id) && self.last_running_us(id).is_some()
        };
        let (&(term, id), _) = granted.find(|((_, id), voters)| wins(*id, voters.len()))?;
        let candidate = u32::try_from(id).ok()?;
        Some(StallKind::WinnerInactive { candidate, term })
    }

    /// Returns the stall for a group that has had no leader since the time `since`, or `None` if
    /// that is too recent to count as a stall.
    fn detect_no_leader(&self, since: u64) -> Option<Stall> {
        if self.is_recent(since) {
            return None;
        }
        let election = &self.progress.election;
        let terms = |campaigns: &BTreeSet<u64>| campaigns.len() as u64;
        // Ignore partitioned candidates, which cannot win.
        let campaigns = election.campaigns.iter();
        let campaigns = campaigns.filter(|(id, _)| self.can_reach_majority(**id));
        let many = campaigns.clone().filter(|(_, campaigns)| terms(campaigns) > 1);
        let most = many.max_by_key(|(_, campaigns)| terms(campaigns));
        // Servers that reject the candidate but never campaign themselves.
        let passive_voters = |candidate: usize| {
            let by = election.rejected.iter();
            let by = by.filter(move |((_, of), count)| *of == candidate && **count > 1);
            let by = by.map(|((voter, _), _)| *voter);
            to_server_ids(by.filter(|voter| !election.campaigns.contains_key(voter)))
        };
        let mut last = election.last.iter();
        let has_candidate =
            last.any(|(id, us)| self.can_reach_majority(*id) && self.is_recent(*us));
        let (kind, code) = match most {
            _ if let Some(kind) = self.detect_removed_voter() => (kind, None),
            _ if let Some(kind) = self.detect_inactive_winner() => (kind, None),
            _ if !has_candidate => (StallKind::NoCandidate, None),
            Some((candidate, campaign_terms)) if !passive_voters(*candidate).is_empty() => {
                let kind = StallKind::VotersNeverCampaign {
                    candidate: *candidate as u32,
                    times: terms(campaign_terms),
                    voters: passive_voters(*candidate),
                };
                (kind, Code::from_function(&election.function))
            }
            _ => {
                let all = campaigns.clone().flat_map(|(_, terms)| terms.iter());
                let all: BTreeSet<u64> = all.copied().collect();
                let by = to_server_ids(campaigns.map(|(id, _)| *id));
                let terms = all.len() as u64;
                (StallKind::NoWinner { by, terms }, None)
            }
        };
        Some(Stall { code, ..Stall::new(since, kind) })
    }
}
