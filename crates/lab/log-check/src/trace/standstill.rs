//! Tracks a group's progress and describes the stall if a test fails without a violation.
//!
//! This module only reports observations. It does not try to determine the root cause.

use std::collections::{BTreeMap, VecDeque};

use trace::{Code, Field, Kind, STORES_MAX};
use types::sorted::SortedSet;

use super::cluster::Cluster;
use super::messages::Message;
use super::outcome::{Event, Moment, Standstill, Still};
use super::server::Server;

/// Microseconds of inactivity that count as a stall. Leaders send about every 100 ms.
const STALL_US: u64 = 1_000_000;
/// Microseconds that the tester may take to stop all servers after a failure. Some testers
/// disconnect them first.
const CLEAN_UP: u64 = 300_000;
/// Maximum number of recent leaders kept.
const LEADERS_MAX: usize = 64;

/// One server's period of leadership.
#[derive(Debug, Clone, Copy)]
struct Leader {
    server: usize,
    term: u64,
    since: u64,
    /// When it stepped down or stopped, or `None` if it is still leader.
    until: Option<u64>,
    step: u32,
}

/// Repeated rejections of the same request.
#[derive(Debug, Clone)]
struct Refusals {
    term: Option<u64>,
    previous: Option<i64>,
    since: u64,
    last: u64,
    count: u64,
    function: Box<str>,
    code: Option<Code>,
}

/// Election activity since the last leader was elected.
#[derive(Debug, Default)]
struct Election {
    /// The terms in which each server campaigned.
    asked: BTreeMap<usize, SortedSet<u64>>,
    /// Rejection counts, keyed by voter and candidate.
    refused: BTreeMap<(usize, usize), u64>,
    /// Voters whose grant arrived in time, keyed by term and candidate.
    granted: BTreeMap<(u64, usize), SortedSet<usize>>,
    /// When each server last requested votes.
    last: BTreeMap<usize, u64>,
    /// The name of the vote request handler.
    function: Box<str>,
}

/// The progress of one group. Times are in microseconds.
#[derive(Debug, Default)]
pub(super) struct Progress {
    /// When the first server started. A split can create a group at any time.
    began: Option<u64>,
    leaders: VecDeque<Leader>,
    election: Election,
    /// Rejected appends, keyed by leader and follower.
    refused: BTreeMap<(usize, usize), Refusals>,
    /// Followers that have accepted a request from the leader since the last commit.
    accepted: SortedSet<usize>,
    /// When the leader last received a response.
    answered: u64,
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
    pub(super) fn state(&mut self, id: usize, server: &Server, us: u64) {
        let Some(now) = server.now() else {
            return;
        };
        if let Some(leader) = self.leaders.back_mut()
            && leader.server == id
            && !(now.is_leader() && now.term == leader.term)
        {
            leader.until.get_or_insert(us);
        }
        if self.newest_leader() == Some(id) {
            self.open_since = (now.last > now.commit).then(|| self.open_since.unwrap_or(us));
        }
        if let Some(commit) = now.commit.filter(|commit| *commit > self.commit.0) {
            self.commit = (commit, us);
            self.accepted = SortedSet::new();
        }
    }

    pub(super) fn leads(&mut self, server: usize, term: u64, step: u32, us: u64) {
        if self.leaders.len() >= LEADERS_MAX {
            self.leaders.pop_front();
        }
        self.leaders.push_back(Leader {
            server,
            term,
            since: us,
            until: None,
            step,
        });
        self.election = Election::default();
        self.refused.clear();
        self.accepted = SortedSet::new();
    }

    /// The highest commit index of any server so far.
    pub(super) const fn highest_commit(&self) -> u64 {
        self.commit.0
    }

    pub(super) fn newest_leader(&self) -> Option<usize> {
        self.leaders.back().map(|leader| leader.server)
    }

    pub(super) fn starts(&mut self, id: usize, us: u64) {
        self.began.get_or_insert(us);
        self.down.remove(&id);
        self.applied.remove(&id);
        self.election.granted.retain(|(_, won), _| *won != id);
    }

    pub(super) fn stops(&mut self, id: usize, us: u64) {
        self.down.entry(id).or_insert(us);
        let leader = self.leaders.back_mut();
        if let Some(leader) = leader.filter(|leader| leader.server == id) {
            leader.until.get_or_insert(us);
        }
    }

    pub(super) fn asks(&mut self, id: usize, term: u64, us: u64) {
        self.election.last.insert(id, us);
        self.election.asked.entry(id).or_default().insert(term);
    }

    pub(super) fn command(&mut self, index: u64, us: u64) {
        if index > self.command.0 {
            self.command = (index, us);
        }
    }

    pub(super) fn applied(&mut self, id: usize, index: u64, us: u64) {
        self.applied.insert(id, (index, us));
    }

    /// Records a response to `message`.
    pub(super) fn answer(&mut self, message: &Message, yes: Option<bool>, us: u64) {
        let (from, to) = (message.from, message.to);
        if message.kind == Kind::Vote {
            if yes == Some(false) {
                *self.election.refused.entry((to, from)).or_default() += 1;
                self.election.function.clone_from(&message.call);
            }
            let asked = self.election.asked.get(&from);
            let newest = asked.and_then(|terms| terms.iter().last().copied());
            let is_vote = yes == Some(true) && !message.has_flag && message.term == newest;
            if let Some(term) = newest.filter(|_| is_vote) {
                let voters = self.election.granted.entry((term, from)).or_default();
                voters.extend([from, to]);
            }
            return;
        }
        let leader = self
            .leaders
            .back()
            .map(|leader| (leader.server, Some(leader.term)));
        if leader != Some((from, message.term)) {
            return;
        }
        self.answered = us;
        if yes != Some(false) {
            self.refused.remove(&(from, to));
            self.accepted.extend(yes.map(|_| to));
            return;
        }
        let refusals = self.refused.entry((from, to)).or_insert(Refusals {
            term: message.term,
            previous: message.previous,
            since: us,
            last: us,
            count: 0,
            function: message.call.clone(),
            code: None,
        });
        if (refusals.term, refusals.previous) != (message.term, message.previous) {
            (refusals.term, refusals.previous) = (message.term, message.previous);
            (refusals.since, refusals.count) = (us, 0);
        }
        refusals.count += 1;
        refusals.last = us;
        refusals.code.clone_from(&message.code);
    }
}

fn ids(servers: impl Iterator<Item = usize>) -> Vec<u32> {
    servers
        .map(|id| u32::try_from(id).unwrap_or(u32::MAX))
        .collect()
}

impl Cluster {
    /// Returns the stall at the end of the trace, if any.
    pub(super) fn standstill(&self) -> Option<Standstill> {
        let leader = self.progress.leaders.back();
        let is_led = |leader: &&Leader| {
            leader
                .until
                .is_none_or(|until| until.saturating_add(CLEAN_UP) >= self.now)
        };
        let reaches = |leader: &&Leader| self.reaches_majority(leader.server);
        match leader.filter(is_led).filter(reaches) {
            Some(leader) => self
                .changing_leaders()
                .or_else(|| self.stuck_leader(leader))
                .or_else(|| self.not_applied()),
            None if self.has_unjudged => None,
            None => {
                let began = self.progress.began.unwrap_or(0);
                self.leaderless(leader.map_or(began, |leader| self.end_of(leader)))
            }
        }
    }

    /// Returns when a leader lost leadership. For a partitioned leader, this is its last response.
    fn end_of(&self, leader: &Leader) -> u64 {
        let answered = self.progress.answered.max(leader.since);
        let state = self.servers[leader.server].state.as_ref();
        if state.is_some_and(|now| now.members.is_some()) {
            // TinyKV traces omit heartbeats, so the leader may have received later responses.
            let cut = self.cut.values().copied().fold(answered, u64::max);
            return leader.until.unwrap_or(cut);
        }
        leader.until.unwrap_or(answered).min(answered)
    }

    /// Whether a server is connected to a majority in both directions.
    fn reaches_majority(&self, id: usize) -> bool {
        let store = |id: usize| id % STORES_MAX as usize;
        let is_cut = |from: usize, to: usize| {
            let since = self.cut.get(&(store(from), store(to)));
            since.is_some_and(|since| since.saturating_add(CLEAN_UP) < self.now)
        };
        let others = (0..self.servers.len()).filter(|other| self.is_member(*other, id));
        let lost =
            others.filter(|other| *other != id && (is_cut(id, *other) || is_cut(*other, id)));
        lost.count() * 2 < self.size_now(id)
    }

    fn is_recent(&self, us: u64) -> bool {
        self.now.saturating_sub(us) < STALL_US
    }

    /// Returns when the tester's cleanup stopped a server, or the current time if it is running.
    /// Returns `None` if it has been down for longer.
    fn ran_until(&self, id: usize) -> Option<u64> {
        let until = self.progress.down.get(&id).copied().unwrap_or(self.now);
        self.is_recent(until).then_some(until)
    }

    /// Detects frequent leader changes.
    fn changing_leaders(&self) -> Option<Standstill> {
        let since = self.now.saturating_sub(5 * STALL_US);
        let late = self
            .progress
            .leaders
            .iter()
            .filter(|leader| leader.since >= since);
        let count = late.clone().count() as u64;
        if count < 8 {
            return None;
        }
        let moments = late.take(3).map(|leader| self.lead(leader)).collect();
        Some(Standstill {
            since_us: since,
            still: Still::LeadersChange { count },
            moments,
            code: None,
        })
    }

    fn lead(&self, leader: &Leader) -> Moment {
        let event = Event::Leads { term: leader.term };
        self.moment(leader.step, event, Field::Leads, false)
    }

    /// Detects a leader that does not commit proposed commands.
    fn stuck_leader(&self, leader: &Leader) -> Option<Standstill> {
        let progress = &self.progress;
        let state = self.servers[leader.server].state.as_ref()?;
        // TinyKV clients retry until they time out, so the latest proposal is always recent.
        let given = state
            .members
            .map_or(progress.command.1, |_| progress.open_since.unwrap_or(0));
        let since = leader.since.max(progress.commit.1).max(given);
        // The commands may have been proposed to an earlier leader.
        let is_stuck = progress.command.0.min(state.last.unwrap_or(u64::MAX)) > progress.commit.0;
        if !is_stuck || self.is_recent(since) {
            return None;
        }
        let id = u32::try_from(leader.server).ok()?;
        let refused = progress
            .refused
            .iter()
            .filter(|(_, refusals)| refusals.count > 2 && self.is_recent(refusals.last));
        let most = refused.clone().max_by_key(|(_, refusals)| refusals.count);
        let mut moments = vec![self.lead(leader)];
        let (still, code) = if let Some((_, most)) = most {
            // The description has room for only one index and one count.
            let refused = refused.filter(|(_, refusals)| refusals.previous == most.previous);
            let times = refused.clone().map(|(_, refusals)| refusals.count).min()?;
            let by = ids(refused.clone().map(|((_, follower), _)| *follower));
            for ((_, follower), refusals) in refused {
                moments.push(Moment {
                    us: refusals.since,
                    server: u32::try_from(*follower).unwrap_or(u32::MAX),
                    is_proof: false,
                    code: Code::of_function(&refusals.function),
                    event: Event::Refuses {
                        from: id,
                        previous: refusals.previous,
                    },
                });
            }
            let still = Still::LeaderRefused {
                leader: id,
                by,
                previous: most.previous,
                times,
            };
            (still, most.code.clone())
        } else if let Some(lagging) = self.lagging(leader.server) {
            (Still::Lagging(lagging), None)
        } else if state.members.is_none() && !self.is_recent(progress.answered) {
            // TinyKV traces omit heartbeat responses.
            (Still::LeaderUnheard { leader: id }, None)
        } else {
            let by = ids(progress.accepted.iter().copied());
            let still = Still::NothingCommitted {
                leader: id,
                by,
                commit: state.commit.unwrap_or(progress.commit.0),
            };
            (still, None)
        };
        Some(Standstill {
            since_us: since,
            still,
            moments,
            code,
        })
    }

    /// Detects a server that does not apply its committed entries.
    fn not_applied(&self) -> Option<Standstill> {
        let servers = self.servers.iter().enumerate();
        servers.into_iter().find_map(|(id, server)| {
            let commit = server.now()?.commit?;
            // Blocked TinyKV stores are reported separately.
            server.now().filter(|now| now.members.is_none())?;
            let (applied, since) = self.progress.applied.get(&id).copied().unwrap_or_default();
            // After a restart, the tester reads the snapshot itself.
            let applied = if applied > 0 {
                applied
            } else {
                server.now()?.snapshot()
            };
            let told = server.now()?.us.max(since);
            let waits = self.ran_until(id)?.saturating_sub(told) >= STALL_US;
            let is_stuck = waits && applied < commit && !server.service.has_unknown;
            is_stuck.then(|| Standstill {
                since_us: told,
                still: Still::NotApplied {
                    server: u32::try_from(id).unwrap_or(u32::MAX),
                    applied,
                    commit,
                },
                moments: Vec::new(),
                code: None,
            })
        })
    }

    /// Detects a leader that removed itself from a two-member group whose other member still needs
    /// its vote.
    fn needs_removed_leader(&self) -> Option<Still> {
        let leader = self.progress.newest_leader();
        let leader = leader.filter(|leader| self.servers[*leader].is_removed)?;
        let candidate = (0..self.servers.len()).find(|id| {
            let server = &self.servers[*id];
            let is_left = !server.is_removed && server.now().is_some();
            let count_each_other = self.is_member(*id, leader) && self.is_member(leader, *id);
            is_left && count_each_other && self.size_now(*id) == 2
        })?;
        Some(Still::NeedsRemoved {
            candidate: u32::try_from(candidate).ok()?,
            removed: u32::try_from(leader).ok()?,
        })
    }

    /// Finds the first candidate since the last leader that won a majority.
    fn wins_in_vain(&self) -> Option<Still> {
        let mut granted = self.progress.election.granted.iter();
        let wins = |id, votes: usize| votes * 2 > self.size_now(id) && self.ran_until(id).is_some();
        let (&(term, id), _) = granted.find(|((_, id), voters)| wins(*id, voters.len()))?;
        let candidate = u32::try_from(id).ok()?;
        Some(Still::WinsInVain { candidate, term })
    }

    /// Describes a group that has had no leader since time `since`.
    fn leaderless(&self, since: u64) -> Option<Standstill> {
        if self.is_recent(since) {
            return None;
        }
        let election = &self.progress.election;
        let terms = |asked: &SortedSet<u64>| asked.len() as u64;
        // Ignore partitioned candidates, which cannot win.
        let asked = election.asked.iter();
        let asked = asked.filter(|(id, _)| self.reaches_majority(**id));
        let many = asked.clone().filter(|(_, asked)| terms(asked) > 1);
        let most = many.max_by_key(|(_, asked)| terms(asked));
        // Servers that reject the candidate but never campaign themselves.
        let refuses = |candidate: usize| {
            let by = election.refused.iter();
            let by = by.filter(move |((_, of), count)| *of == candidate && **count > 1);
            let by = by.map(|((voter, _), _)| *voter);
            ids(by.filter(|voter| !election.asked.contains_key(voter)))
        };
        let mut last = election.last.iter();
        let is_asked = last.any(|(id, us)| self.reaches_majority(*id) && self.is_recent(*us));
        let (still, code) = match most {
            _ if let Some(still) = self.needs_removed_leader() => (still, None),
            _ if let Some(still) = self.wins_in_vain() => (still, None),
            _ if !is_asked => (Still::NobodyAsks, None),
            Some((candidate, terms_asked)) if !refuses(*candidate).is_empty() => {
                let still = Still::VotersNeverAsk {
                    candidate: u32::try_from(*candidate).unwrap_or(u32::MAX),
                    times: terms(terms_asked),
                    voters: refuses(*candidate),
                };
                (still, Code::of_function(&election.function))
            }
            _ => {
                let all = asked.clone().flat_map(|(_, terms)| terms.iter());
                let all: SortedSet<u64> = all.copied().collect();
                let by = ids(asked.map(|(id, _)| *id));
                let terms = all.len() as u64;
                (Still::NobodyWins { by, terms }, None)
            }
        };
        Some(Standstill {
            since_us: since,
            still,
            moments: Vec::new(),
            code,
        })
    }
}
