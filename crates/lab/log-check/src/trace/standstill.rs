//! How far a group came, and what stands still if a test fails although no rule is broken.
//!
//! This tells only what was seen. Why it stands still, the student finds out.

use std::collections::{BTreeMap, VecDeque};

use trace::{Code, Field, Kind, STORES_MAX};
use types::sorted::SortedSet;

use super::cluster::Cluster;
use super::messages::Message;
use super::outcome::{Event, Moment, Standstill, Still};
use super::server::Server;

/// A pause of so many microseconds is no accident: leaders send every 100 ms or so.
const PAUSE: u64 = 1_000_000;
/// After a failure, the tester stops all servers within this time. Some testers cut their links
/// first.
const CLEAN_UP: u64 = 300_000;
/// So many leaders are remembered.
const LEADERS_MAX: usize = 64;

/// A leader, and when it was the last to become one.
#[derive(Debug, Clone, Copy)]
struct Leader {
    server: usize,
    term: u64,
    since: u64,
    /// When it stopped to lead; absent if it still leads.
    until: Option<u64>,
    step: u32,
}

/// The same request, refused again and again.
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

/// What happened since there was a leader.
#[derive(Debug, Default)]
struct Election {
    /// The terms in which each server asked for votes.
    asked: BTreeMap<usize, SortedSet<u64>>,
    /// How often a voter refused a candidate.
    refused: BTreeMap<(usize, usize), u64>,
    /// Who has granted a vote in time, by term and candidate.
    granted: BTreeMap<(u64, usize), SortedSet<usize>>,
    /// When each server last asked.
    last: BTreeMap<usize, u64>,
    /// The function that answers.
    function: Box<str>,
}

/// How far a group came.
#[derive(Debug, Default)]
pub(super) struct Progress {
    /// When its first server started. A split makes a group at any time.
    began: Option<u64>,
    leaders: VecDeque<Leader>,
    election: Election,
    /// Refused entries, by leader and follower.
    refused: BTreeMap<(usize, usize), Refusals>,
    /// Followers that took what the leader sent, since the last commit.
    accepted: SortedSet<usize>,
    /// When the leader last had an answer.
    answered: u64,
    /// The highest commit index, and when it was reached.
    commit: (u64, u64),
    /// The highest index of a command, and when it was given.
    command: (u64, u64),
    /// Since when the newest leader has entries that are not committed.
    open_since: Option<u64>,
    /// The last applied index of each server in its newest life, and when.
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

    /// A server has an answer.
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
    /// What stands still at the end.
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

    /// When a leader stopped to lead. One that was cut off had its last answer before.
    fn end_of(&self, leader: &Leader) -> u64 {
        let answered = self.progress.answered.max(leader.since);
        let state = self.servers[leader.server].state.as_ref();
        if state.is_some_and(|now| now.members.is_some()) {
            // The trace of a TinyKV leaves out heartbeats, so it may have had later answers.
            let cut = self.cut.values().copied().fold(answered, u64::max);
            return leader.until.unwrap_or(cut);
        }
        leader.until.unwrap_or(answered).min(answered)
    }

    /// Whether the links of a server to enough others are whole. Both directions are needed.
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
        self.now.saturating_sub(us) < PAUSE
    }

    /// When the tester stopped a server at the end, or now. Absent if it has been down for longer.
    fn ran_until(&self, id: usize) -> Option<u64> {
        let until = self.progress.down.get(&id).copied().unwrap_or(self.now);
        self.is_recent(until).then_some(until)
    }

    /// Many leaders within a short time.
    fn changing_leaders(&self) -> Option<Standstill> {
        let since = self.now.saturating_sub(5 * PAUSE);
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

    /// A leader that does not commit what it was given.
    fn stuck_leader(&self, leader: &Leader) -> Option<Standstill> {
        let progress = &self.progress;
        let state = self.servers[leader.server].state.as_ref()?;
        // The clients of a TinyKV repeat their commands until they give up.
        let given = state
            .members
            .map_or(progress.command.1, |_| progress.open_since.unwrap_or(0));
        let since = leader.since.max(progress.commit.1).max(given);
        // The commands may have gone to an older leader.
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
            // One sentence has one index and one count.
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
            // The trace of a TinyKV leaves out the answers to heartbeats.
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

    /// A server that does not apply what it has committed.
    fn not_applied(&self) -> Option<Standstill> {
        let servers = self.servers.iter().enumerate();
        servers.into_iter().find_map(|(id, server)| {
            let commit = server.now()?.commit?;
            // A store that does not go on tells it itself.
            server.now().filter(|now| now.members.is_none())?;
            let (applied, since) = self.progress.applied.get(&id).copied().unwrap_or_default();
            // After a restart, the tester reads the snapshot itself.
            let applied = if applied > 0 {
                applied
            } else {
                server.now()?.snapshot()
            };
            let told = server.now()?.us.max(since);
            let waits = self.ran_until(id)?.saturating_sub(told) >= PAUSE;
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

    /// The newest leader has removed itself, and the other one of two members still counts it.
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

    /// The first candidate since the newest leader that got enough votes.
    fn wins_in_vain(&self) -> Option<Still> {
        let mut granted = self.progress.election.granted.iter();
        let wins = |id, votes: usize| votes * 2 > self.size_now(id) && self.ran_until(id).is_some();
        let (&(term, id), _) = granted.find(|((_, id), voters)| wins(*id, voters.len()))?;
        let candidate = u32::try_from(id).ok()?;
        Some(Still::WinsInVain { candidate, term })
    }

    /// Nobody leads since some time.
    fn leaderless(&self, since: u64) -> Option<Standstill> {
        if self.is_recent(since) {
            return None;
        }
        let election = &self.progress.election;
        let terms = |asked: &SortedSet<u64>| asked.len() as u64;
        // Who is cut off asks in vain.
        let asked = election.asked.iter();
        let asked = asked.filter(|(id, _)| self.reaches_majority(**id));
        let many = asked.clone().filter(|(_, asked)| terms(asked) > 1);
        let most = many.max_by_key(|(_, asked)| terms(asked));
        // These answer, and never ask themselves.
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
