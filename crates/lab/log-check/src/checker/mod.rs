//! Checks the log lines of one Raft group. Each violation cites two contradictory lines.
//!
//! Nothing is inferred from a missing line, so dropping lines can hide a violation but never causes
//! a false positive. The order of lines from different servers is ignored, because they may come
//! from separate files.

mod incarnation;
mod logs;
mod numbers;
mod progress;
mod timeline;
mod traced;

use std::collections::BTreeMap;

use trace::ServerState;

use crate::claim::{Claim, Source};
use crate::finding::{Anomaly, Finding, Grade};
use crate::place::Place;

pub(crate) use self::incarnation::OldIncarnation;
use self::logs::{Committed, LeaderCommit, TermStart};
pub(crate) use self::progress::Progress;
use self::timeline::Timeline;
pub(crate) use self::timeline::{Axis, StateChange};

/// Maximum servers per group. Lines from additional servers are not checked.
const MAX_SERVERS: usize = 64;
/// Maximum number of findings kept per kind of violation. One would not be enough, because
/// unreliable findings are filtered out later.
const MAX_FINDINGS: usize = 16;
/// Maximum number of terms for which a server's votes are kept.
const MAX_VOTES: usize = 4_096;

/// The reason why a group's lines cannot be checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ambiguity {
    /// The term of an etcd or TiKV server decreased. These systems persist the term, so the lines
    /// probably come from different clusters.
    TermDecreased { server: usize, from: u64, to: u64 },
    /// Two servers with the same name are running concurrently.
    SameName { server: usize },
    /// The test has several groups, and the lines do not identify their group.
    SeveralGroups,
    /// Several tests ran at the same time.
    SeveralTests,
}

/// A reference to a log line and the server that wrote it.
#[derive(Debug, Clone, Copy)]
struct LogLine {
    server: usize,
    /// The server's incarnation number.
    incarnation: u32,
    place: Place,
    grade: Grade,
}

#[derive(Debug, Clone, Copy)]
struct Vote {
    term: u64,
    to: usize,
    /// Whether the vote may be left over from an earlier term. Some implementations never clear the
    /// vote and store its term separately.
    is_leftover: bool,
    line: LogLine,
}

/// A server in a group, or a name that has so far only appeared as the target of a vote.
#[derive(Debug, Default)]
struct Server {
    name: Box<[u8]>,
    /// Whether this is a real server rather than a placeholder for "no vote".
    is_known: bool,
    incarnation: Option<Box<[u8]>>,
    old: Vec<OldIncarnation>,
    /// The current incarnation number.
    starts: u32,
    /// Whether the server lost all state in its most recent restart.
    is_blank: bool,
    term: u64,
    /// The server's votes, keyed by incarnation and term.
    votes: BTreeMap<(u32, u64), Vote>,
    /// Bitmask of the servers that this server has voted for.
    voted_for: u64,
    /// The state from the most recent line.
    state: Option<ServerState>,
    /// The line that reported `state`.
    state_line: Option<LogLine>,
}

/// Statistics on what was checked.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Counts {
    /// Number of state lines.
    pub(crate) states: u64,
    /// Number of lines from etcd/raft or raft-rs.
    pub(crate) events: u64,
    pub(crate) votes: u64,
    pub(crate) wins: u64,
    pub(crate) logs: u64,
    pub(crate) commits: u64,
    pub(crate) sums: u64,
}

/// One Raft group in one run.
#[derive(Debug, Default)]
pub(crate) struct Group {
    pub(crate) name: Box<[u8]>,
    servers: Vec<Server>,
    /// Whether all servers are known to belong to the same group.
    is_single_group: bool,
    /// Whether the lines come from a raftkit trace.
    is_traced: bool,
    /// The first known leader of each term.
    wins: BTreeMap<u64, LogLine>,
    term_starts: BTreeMap<u64, TermStart>,
    committed: Vec<Committed>,
    leader_commits: Vec<LeaderCommit>,
    sums: BTreeMap<u64, (u64, LogLine)>,
    findings: Vec<Finding>,
    pub(crate) ambiguity: Option<Ambiguity>,
    /// The first line from a server that restarted with empty state. Later lines may belong to
    /// another cluster.
    state_lost_at: Option<Place>,
    /// Whether the implementation renumbers its log entries after a snapshot. If so, index-based
    /// checks are disabled.
    pub(crate) is_renumbered: bool,
    /// Whether the group exceeded `MAX_SERVERS`.
    pub(crate) has_too_many_servers: bool,
    pub(crate) counts: Counts,
    pub(crate) progress: Progress,
    pub(crate) timeline: Timeline,
}

impl Group {
    pub(crate) fn new(name: &[u8]) -> Self {
        Self { name: name.into(), is_single_group: !name.is_empty(), ..Self::default() }
    }

    /// Checks the server state that one log line reports. Returns `false` if all servers have
    /// restarted with empty state, in which case the line belongs to a new run.
    pub(crate) fn record_claim(&mut self, claim: &Claim<'_>, place: Place) -> bool {
        let Some(id) = self.find_or_add_server(claim.server) else {
            self.has_too_many_servers = true;
            return true;
        };
        self.servers[id].is_known = true;
        if !self.enter_incarnation(id, claim) {
            if self.servers[id].is_blank {
                self.state_lost_at.get_or_insert(place);
            }
            return !self.are_all_servers_reset();
        }
        let line = self.line_of(id, place);
        self.progress.record_claim(id, claim, place);
        // A raftkit trace can be played back directly, so record state changes only for other logs.
        if !self.is_traced {
            let vote = claim.vote.and_then(|name| self.find_or_add_server(name));
            let has_finding = !self.findings.is_empty();
            self.timeline.record_claim(line, vote, claim, has_finding);
        }
        if let Some(term) = claim.term {
            self.enter_term(term, claim.source, line);
            self.check_claim(term, claim, line);
        }
        true
    }

    /// Refers to the line at `place`, which the current incarnation of `server` wrote.
    fn line_of(&self, server: usize, place: Place) -> LogLine {
        LogLine { server, incarnation: self.servers[server].starts, place, grade: Grade::Definite }
    }

    fn check_claim(&mut self, term: u64, claim: &Claim<'_>, line: LogLine) {
        match claim.source {
            Source::State => self.counts.states += 1,
            Source::Core => self.counts.events += 1,
        }
        if let Some(to) = claim.vote {
            self.check_vote(term, to, claim.source, line);
        }
        if claim.leads == Some(true) {
            self.record_leader(term, line);
        }
        if let Some([own, candidate]) = claim.compared
            && candidate < own
        {
            self.report_single_line(Anomaly::VotedForOlderLog { own, candidate }, line);
        }
        let before = self.servers[line.server].state.take();
        self.check_indexes(before.as_ref(), claim, line);
        self.check_log(term, before.as_ref(), claim, line);
        let mut state = claim.state(term);
        // Reuse the allocation of the previous log.
        state.log = before.map(|before| before.log).unwrap_or_default();
        state.log.terms.clone_from(&claim.log.terms);
        state.log.last = claim.log.last;
        let server = &mut self.servers[line.server];
        (server.state, server.state_line) = (Some(state), Some(line));
    }

    /// Returns the index of a server, adding it if necessary, or `None` if the group is full.
    fn find_or_add_server(&mut self, name: &[u8]) -> Option<usize> {
        let known = self.servers.iter().position(|server| *server.name == *name);
        known.or_else(|| {
            (self.servers.len() < MAX_SERVERS).then(|| {
                self.servers.push(Server { name: name.into(), ..Server::default() });
                self.servers.len() - 1
            })
        })
    }

    /// Records a server's term and checks that it has not decreased.
    fn enter_term(&mut self, to: u64, source: Source, line: LogLine) {
        let server = &mut self.servers[line.server];
        let from = std::mem::replace(&mut server.term, to);
        match source {
            _ if to >= from => {}
            Source::State => self.report_transition(Anomaly::TermDecreased { from, to }, line),
            Source::Core => self.on_term_decrease(line.server, from, to),
        }
    }

    /// Marks the group as ambiguous. Raft libraries persist the term across restarts, so a lower
    /// term suggests a server from another cluster.
    fn on_term_decrease(&mut self, server: usize, from: u64, to: u64) {
        let ambiguity = Ambiguity::TermDecreased { server, from, to };
        self.ambiguity.get_or_insert(ambiguity);
    }

    /// Records that a server is leader in `term`.
    fn record_leader(&mut self, term: u64, line: LogLine) {
        match self.wins.get(&term).copied() {
            None => {
                self.wins.insert(term, line);
                self.counts.wins += 1;
            }
            Some(first) if first.server != line.server => {
                self.report_line_pair(Anomaly::TwoLeaders { term }, first, line);
            }
            Some(_) => {}
        }
        let vote = self.vote_in_term(term, line);
        if let Some(Vote { to, line: voted, .. }) = vote.filter(|vote| !vote.is_leftover)
            && to != line.server
            && self.servers[to].is_known
        {
            self.report_line_pair(Anomaly::LeadsOnOthersVotes { term, to }, voted, line);
        }
    }

    /// Returns the server's vote in `term`, in the same incarnation as `line`.
    fn vote_in_term(&self, term: u64, line: LogLine) -> Option<Vote> {
        let votes = &self.servers[line.server].votes;
        votes.get(&(line.incarnation, term)).copied()
    }

    /// Records a server's vote, and reports a violation if it conflicts with an earlier vote in the
    /// same term. `to` may be a placeholder for "no vote".
    fn check_vote(&mut self, term: u64, to: &[u8], source: Source, line: LogLine) {
        let Some(to) = self.find_or_add_server(to) else {
            return;
        };
        let name = &self.servers[to].name;
        let is_named = match source {
            // In a JSON state line, any number may stand for "no vote", so the vote does not prove
            // that such a server exists.
            Source::State => false,
            // Raft libraries log 0 for "no vote". Some tools truncate long names with dots.
            Source::Core => **name != *b"0" && !name.contains(&b'.'),
        };
        self.servers[to].is_known |= is_named;
        self.servers[line.server].voted_for |= 1 << to;
        let before = self.vote_in_term(term, line);
        if before.is_some_and(|vote| vote.to == to) {
            return;
        }
        let is_leftover = source == Source::State && before.is_none() && {
            let last = self.servers[line.server].votes.last_key_value();
            last.is_some_and(|(_, vote)| vote.to == to && vote.line.incarnation == line.incarnation)
        };
        let is_granted = |vote: &Vote| self.servers[vote.to].is_known && !vote.is_leftover;
        let Some(before) = before.filter(is_granted) else {
            self.record_first_vote(Vote { term, to, is_leftover, line });
            return;
        };
        if !self.servers[to].is_known {
            let to = before.to;
            // Clearing a vote is only a possible violation. It becomes a definite one if the server
            // then votes for another candidate.
            let line = LogLine { grade: Grade::Possible, ..line };
            self.report_line_pair(Anomaly::VoteForgotten { term, to }, before.line, line);
            return;
        }
        let anomaly = Anomaly::VotedTwice { term, to: before.to, then: to };
        self.report_line_pair(anomaly, before.line, line);
    }

    fn record_first_vote(&mut self, vote: Vote) {
        let (term, line) = (vote.term, vote.line);
        let is_real_server = self.servers[vote.to].is_known;
        self.counts.votes += u64::from(is_real_server);
        let votes = &mut self.servers[line.server].votes;
        if votes.len() >= MAX_VOTES {
            for _ in 0..MAX_VOTES / 2 {
                votes.pop_first();
            }
        }
        votes.insert((line.incarnation, term), vote);
        let win = self.wins.get(&term).copied();
        if let Some(win) =
            win.filter(|win| (win.server, win.incarnation) == (line.server, line.incarnation))
            && is_real_server
            && !vote.is_leftover
            && vote.to != line.server
        {
            let to = vote.to;
            self.report_line_pair(Anomaly::LeadsOnOthersVotes { term, to }, win, line);
        }
    }

    /// Records a violation proved by two contradictory lines.
    fn report_line_pair(&mut self, anomaly: Anomaly, one: LogLine, other: LogLine) {
        let kind = std::mem::discriminant(&anomaly);
        let same = |finding: &&Finding| std::mem::discriminant(&finding.anomaly) == kind;
        if self.findings.iter().filter(same).count() >= MAX_FINDINGS {
            return;
        }
        let (first, second) = match one.place <= other.place {
            true => (one, other),
            false => (other, one),
        };
        self.findings.push(Finding {
            anomaly,
            grade: one.grade.max(other.grade),
            servers: (first.server, second.server),
            places: (first.place, second.place),
        });
    }

    /// Records a violation proved by a line and the previous state of the same server.
    fn report_transition(&mut self, anomaly: Anomaly, line: LogLine) {
        let previous = self.servers[line.server].state_line;
        self.report_line_pair(anomaly, previous.unwrap_or(line), line);
    }

    /// Records a violation proved by a single line.
    fn report_single_line(&mut self, anomaly: Anomaly, line: LogLine) {
        self.report_line_pair(anomaly, line, line);
    }

    /// Returns the contradictions, except those that are unreliable because the implementation
    /// renumbers its entries.
    pub(crate) fn reliable_findings(&self) -> impl Iterator<Item = Finding> {
        let findings = self.findings.iter().copied();
        findings.filter(|it| !(self.is_renumbered && it.anomaly.depends_on_indexes()))
    }

    /// Whether both lines of `finding` are known to come from the same Raft group.
    pub(crate) fn is_within_one_group(&self, finding: &Finding) -> bool {
        let (one, other) = finding.servers;
        let is_before = self.state_lost_at.is_none_or(|place| finding.places.1 < place);
        is_before && self.are_in_same_group(one, other)
    }

    /// Whether two servers are known to belong to the same group.
    fn are_in_same_group(&self, one: usize, other: usize) -> bool {
        one == other || self.is_single_group || self.are_connected_by_votes(one, other)
    }

    /// Whether a chain of votes connects two servers, which proves that they are in the same group.
    /// This is needed because peers of unrelated regions may log to the same file.
    fn are_connected_by_votes(&self, one: usize, other: usize) -> bool {
        let known = |(id, server): (usize, &Server)| u64::from(server.is_known) << id;
        let known = self.servers.iter().enumerate().map(known).sum::<u64>();
        let mut reached = 1_u64 << one;
        loop {
            let before = reached;
            for (id, server) in self.servers.iter().enumerate() {
                let voters = (1 << id | server.voted_for) & known;
                if server.is_known && voters & reached != 0 {
                    reached |= voters;
                }
            }
            if reached == before {
                return reached & 1 << other != 0;
            }
        }
    }

    pub(crate) fn server_name(&self, id: usize) -> &[u8] {
        &self.servers[id].name
    }

    /// Returns the real servers, excluding placeholders for "no vote".
    pub(crate) fn known_servers(&self) -> impl Iterator<Item = usize> {
        (0..self.servers.len()).filter(|id| self.servers[*id].is_known)
    }

    /// Frees the state that is only needed to check further lines.
    pub(crate) fn finish(&mut self) {
        self.wins.clear();
        self.term_starts.clear();
        self.sums.clear();
        (self.committed, self.leader_commits) = (Vec::new(), Vec::new());
        for server in &mut self.servers {
            (server.votes, server.old) = (BTreeMap::new(), Vec::new());
            server.clear_state();
        }
    }

    /// Returns the number of real servers.
    pub(crate) fn size(&self) -> usize {
        self.known_servers().count()
    }

    /// Removes and returns all observed incarnations, each with its server's name.
    pub(crate) fn take_incarnations(&mut self) -> Vec<(Box<[u8]>, OldIncarnation)> {
        let mut incarnations = Vec::new();
        for id in 0..self.servers.len() {
            // An incarnation that started empty may belong to the next run.
            let name = self.servers[id].incarnation.clone();
            let name = name.filter(|_| !self.servers[id].is_blank);
            let newest = name.map(|name| self.capture_incarnation(id, name));
            let server = &mut self.servers[id];
            let all = std::mem::take(&mut server.old).into_iter().chain(newest);
            incarnations.extend(all.map(|incarnation| (server.name.clone(), incarnation)));
        }
        incarnations
    }
}
