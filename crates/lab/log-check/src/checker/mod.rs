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

use trace::ServerState;
use types::sorted::SortedMap;

use crate::claim::{Claim, Source};
use crate::finding::{Broken, Finding, Grade};
use crate::place::Place;

pub(crate) use self::incarnation::OldIncarnation;
use self::logs::{Committed, LeaderCommit, TermBegin};
pub(crate) use self::progress::Progress;
use self::timeline::{Author, Timeline};
pub(crate) use self::timeline::{Axis, StateChange};

/// Maximum servers per group. Lines from additional servers are not checked.
const SERVERS_MAX: usize = 64;
/// Maximum findings kept per kind. Some may be discarded later.
const FINDINGS_MAX: usize = 16;
/// Maximum number of terms for which a server's votes are kept.
const VOTES_MAX: usize = 4_096;

/// The reason why a group's lines cannot be checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ambiguity {
    /// The term of an etcd or TiKV server decreased even though it is persisted.
    TermFell { server: usize, from: u64, to: u64 },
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
    is_kept: bool,
    seen: LogLine,
}

/// A server in a group, or a name that has only appeared as a vote.
#[derive(Debug, Default)]
struct Server {
    name: Box<[u8]>,
    /// Whether this is a real server rather than a placeholder for "no vote".
    is_known: bool,
    incarnation: Option<Box<[u8]>>,
    old: Vec<OldIncarnation>,
    /// The current incarnation number.
    starts: u32,
    /// Whether it lost all state in its most recent restart.
    is_blank: bool,
    term: u64,
    /// Keyed by incarnation and term.
    votes: SortedMap<(u32, u64), Vote>,
    /// Bitmask of the servers that it has voted for.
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
    is_one: bool,
    /// Whether the lines come from a raftkit trace.
    is_traced: bool,
    /// The first known leader of each term.
    wins: SortedMap<u64, LogLine>,
    begins: SortedMap<u64, TermBegin>,
    committed: Vec<Committed>,
    leader_commits: Vec<LeaderCommit>,
    sums: SortedMap<u64, (u64, LogLine)>,
    findings: Vec<Finding>,
    pub(crate) doubt: Option<Ambiguity>,
    /// The first line from a server that lost its term. Later lines may belong to another cluster.
    forgot: Option<Place>,
    /// Whether log indexes restart after a snapshot, which disables index-based checks.
    pub(crate) is_renumbered: bool,
    /// Whether the group exceeded `SERVERS_MAX`.
    pub(crate) is_crowded: bool,
    pub(crate) counts: Counts,
    pub(crate) progress: Progress,
    pub(crate) timeline: Timeline,
}

impl Group {
    pub(crate) fn new(name: &[u8]) -> Self {
        Self {
            name: name.into(),
            is_one: !name.is_empty(),
            ..Self::default()
        }
    }

    /// Processes a claim. Returns `false` if all servers have restarted with empty state, in which
    /// case the line belongs to a new run.
    pub(crate) fn take(&mut self, claim: &Claim<'_>, place: Place) -> bool {
        let Some(id) = self.find(claim.server) else {
            self.is_crowded = true;
            return true;
        };
        self.servers[id].is_known = true;
        if !self.enter_incarnation(id, claim) {
            if self.servers[id].is_blank {
                self.forgot.get_or_insert(place);
            }
            return !self.are_all_blank();
        }
        let seen = LogLine {
            server: id,
            incarnation: self.servers[id].starts,
            place,
            grade: Grade::Broken,
        };
        self.progress.take(id, claim, place);
        // A trace can be played back directly and needs no timeline.
        if !self.is_traced {
            let author = Author {
                server: id,
                incarnation: seen.incarnation,
                vote: claim.vote.and_then(|name| self.find(name)),
            };
            let has_finding = !self.findings.is_empty();
            self.timeline.take(author, claim, place, has_finding);
        }
        if let Some(term) = claim.term {
            self.enter_term(term, claim.source, seen);
            self.check_claim(term, claim, seen);
        }
        true
    }

    fn check_claim(&mut self, term: u64, claim: &Claim<'_>, seen: LogLine) {
        match claim.source {
            Source::State => self.counts.states += 1,
            Source::Core => self.counts.events += 1,
        }
        if let Some(to) = claim.vote {
            self.votes(term, to, claim.source, seen);
        }
        if claim.leads == Some(true) {
            self.leads(term, seen);
        }
        if let Some([own, candidate]) = claim.compared
            && candidate < own
        {
            self.report_single(Broken::VotedForOlderLog { own, candidate }, seen);
        }
        let before = self.servers[seen.server].state.take();
        self.numbers(before.as_ref(), claim, seen);
        self.logs(term, before.as_ref(), claim, seen);
        let mut state = claim.state(term);
        // Reuse the allocation of the previous log.
        state.log = before.map(|before| before.log).unwrap_or_default();
        state.log.terms.clone_from(&claim.log.terms);
        state.log.last = claim.log.last;
        let server = &mut self.servers[seen.server];
        (server.state, server.state_line) = (Some(state), Some(seen));
    }

    /// Returns the index of a server, adding it if necessary, or `None` if the group is full.
    fn find(&mut self, name: &[u8]) -> Option<usize> {
        let known = self.servers.iter().position(|server| *server.name == *name);
        known.or_else(|| {
            (self.servers.len() < SERVERS_MAX).then(|| {
                self.servers.push(Server {
                    name: name.into(),
                    ..Server::default()
                });
                self.servers.len() - 1
            })
        })
    }

    /// Records a server's term and checks that it has not decreased.
    fn enter_term(&mut self, to: u64, source: Source, seen: LogLine) {
        let server = &mut self.servers[seen.server];
        let from = std::mem::replace(&mut server.term, to);
        match source {
            _ if to >= from => {}
            Source::State => self.transition(Broken::TermFell { from, to }, seen),
            Source::Core => self.term_fell(seen.server, from, to),
        }
    }

    /// Raft libraries persist the term across restarts, so this server may be from another cluster.
    fn term_fell(&mut self, server: usize, from: u64, to: u64) {
        let doubt = Ambiguity::TermFell { server, from, to };
        self.doubt.get_or_insert(doubt);
    }

    /// Records that a server is leader in `term`.
    fn leads(&mut self, term: u64, seen: LogLine) {
        match self.wins.get(&term).copied() {
            None => {
                self.wins.insert(term, seen);
                self.counts.wins += 1;
            }
            Some(first) if first.server != seen.server => {
                self.report_pair(Broken::TwoLeaders { term }, first, seen);
            }
            Some(_) => {}
        }
        let vote = self.vote(term, seen);
        if let Some(Vote {
            to, seen: voted, ..
        }) = vote.filter(|vote| !vote.is_kept)
            && to != seen.server
            && self.servers[to].is_known
        {
            self.report_pair(Broken::LeadsOnOthersVotes { term, to }, voted, seen);
        }
    }

    /// Returns the server's vote in `term`, in the same incarnation as the line `seen`.
    fn vote(&self, term: u64, seen: LogLine) -> Option<Vote> {
        let votes = &self.servers[seen.server].votes;
        votes.get(&(seen.incarnation, term)).copied()
    }

    /// Records a server's vote. `to` may be a placeholder for "no vote".
    fn votes(&mut self, term: u64, to: &[u8], source: Source, seen: LogLine) {
        let Some(to) = self.find(to) else {
            return;
        };
        let name = &self.servers[to].name;
        let is_named = match source {
            // A state line may use any number for "no vote".
            Source::State => false,
            // Raft libraries log 0 for "no vote". Some tools truncate long names with dots.
            Source::Core => **name != *b"0" && !name.contains(&b'.'),
        };
        self.servers[to].is_known |= is_named;
        self.servers[seen.server].voted_for |= 1 << to;
        let before = self.vote(term, seen);
        if before.is_some_and(|vote| vote.to == to) {
            return;
        }
        let is_kept = source == Source::State && before.is_none() && {
            let last = self.servers[seen.server].votes.last_key_value();
            last.is_some_and(|(_, vote)| vote.to == to && vote.seen.incarnation == seen.incarnation)
        };
        let is_given = |vote: &Vote| self.servers[vote.to].is_known && !vote.is_kept;
        let Some(before) = before.filter(is_given) else {
            self.first_vote(Vote {
                term,
                to,
                is_kept,
                seen,
            });
            return;
        };
        if !self.servers[to].is_known {
            let to = before.to;
            // This only causes harm if the server votes again.
            let seen = LogLine {
                grade: Grade::LooksBroken,
                ..seen
            };
            self.report_pair(Broken::VoteForgotten { term, to }, before.seen, seen);
            return;
        }
        let broken = Broken::VotedTwice {
            term,
            to: before.to,
            then: to,
        };
        self.report_pair(broken, before.seen, seen);
    }

    fn first_vote(&mut self, vote: Vote) {
        let (term, seen) = (vote.term, vote.seen);
        let is_somebody = self.servers[vote.to].is_known;
        self.counts.votes += u64::from(is_somebody);
        let votes = &mut self.servers[seen.server].votes;
        if votes.len() >= VOTES_MAX {
            let older = votes.extract_if(|_, _| true).take(VOTES_MAX / 2);
            older.for_each(drop);
        }
        votes.insert((seen.incarnation, term), vote);
        let win = self.wins.get(&term).copied();
        if let Some(win) =
            win.filter(|win| (win.server, win.incarnation) == (seen.server, seen.incarnation))
            && is_somebody
            && !vote.is_kept
            && vote.to != seen.server
        {
            let to = vote.to;
            self.report_pair(Broken::LeadsOnOthersVotes { term, to }, win, seen);
        }
    }

    /// Records a violation proved by two contradictory lines.
    fn report_pair(&mut self, broken: Broken, one: LogLine, other: LogLine) {
        let kind = std::mem::discriminant(&broken);
        let same = |finding: &&Finding| std::mem::discriminant(&finding.broken) == kind;
        if self.findings.iter().filter(same).count() >= FINDINGS_MAX {
            return;
        }
        let (first, second) = match one.place <= other.place {
            true => (one, other),
            false => (other, one),
        };
        self.findings.push(Finding {
            broken,
            grade: one.grade.max(other.grade),
            servers: (first.server, second.server),
            places: (first.place, second.place),
        });
    }

    /// Records a violation proved by a line and the previous state of the same server.
    fn transition(&mut self, broken: Broken, seen: LogLine) {
        let previous = self.servers[seen.server].state_line;
        self.report_pair(broken, previous.unwrap_or(seen), seen);
    }

    /// Records a violation proved by a single line.
    fn report_single(&mut self, broken: Broken, seen: LogLine) {
        self.report_pair(broken, seen, seen);
    }

    /// Returns the proven violations, ordered by their second line. `is_one` is true if the test is
    /// known to have a single group.
    pub(crate) fn findings(&self, is_one: bool) -> Vec<Finding> {
        self.contradictions(|finding| is_one || self.is_certain(finding))
    }

    /// The first contradiction between lines that may belong to two groups.
    pub(crate) fn open_finding(&self, is_one: bool) -> Option<Finding> {
        let open = self.contradictions(|finding| !is_one && !self.is_certain(finding));
        open.first().copied()
    }

    /// Returns the contradictions that match the predicate `counts`.
    fn contradictions(&self, counts: impl Fn(&Finding) -> bool) -> Vec<Finding> {
        let counts = |finding: &&Finding| {
            let rests = finding.broken.depends_on_indexes();
            self.doubt.is_none() && !(rests && self.is_renumbered) && counts(finding)
        };
        let mut findings: Vec<Finding> = self.findings.iter().filter(counts).copied().collect();
        findings.sort_by_key(|finding| finding.places.1);
        findings
    }

    /// Whether both lines are known to belong to the same group.
    fn is_certain(&self, finding: &Finding) -> bool {
        let (one, other) = finding.servers;
        let is_before = self.forgot.is_none_or(|place| finding.places.1 < place);
        is_before && self.belong_together(one, other)
    }

    /// Whether two servers are known to belong to the same group.
    fn belong_together(&self, one: usize, other: usize) -> bool {
        one == other || self.is_one || self.are_connected(one, other)
    }

    /// Whether a chain of votes connects two servers. Peers of other regions log to the same file,
    /// and their terms are unrelated.
    fn are_connected(&self, one: usize, other: usize) -> bool {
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

    pub(crate) fn server(&self, id: usize) -> &[u8] {
        &self.servers[id].name
    }

    /// Returns the real servers, excluding placeholders for "no vote".
    pub(crate) fn known_servers(&self) -> impl Iterator<Item = usize> {
        (0..self.servers.len()).filter(|id| self.servers[*id].is_known)
    }

    /// Frees the state that is only needed to check further lines.
    pub(crate) fn finish(&mut self) {
        self.wins.clear();
        self.begins.clear();
        self.sums.clear();
        (self.committed, self.leader_commits) = (Vec::new(), Vec::new());
        for server in &mut self.servers {
            (server.votes, server.old) = (SortedMap::new(), Vec::new());
            server.forget_state();
        }
    }

    /// Returns the number of real servers.
    pub(crate) fn size(&self) -> usize {
        let known = self.servers.iter().filter(|server| server.is_known);
        known.count()
    }

    /// Takes all observed incarnations, each with its server's name.
    pub(crate) fn take_incarnations(&mut self) -> Vec<(Box<[u8]>, OldIncarnation)> {
        let mut incarnations = Vec::new();
        for id in 0..self.servers.len() {
            // An incarnation that started empty may belong to the next run.
            let name = self.servers[id].incarnation.clone();
            let name = name.filter(|_| !self.servers[id].is_blank);
            let newest = name.map(|name| self.old_incarnation(id, name));
            let server = &mut self.servers[id];
            let all = std::mem::take(&mut server.old).into_iter().chain(newest);
            incarnations.extend(all.map(|incarnation| (server.name.clone(), incarnation)));
        }
        incarnations
    }
}
