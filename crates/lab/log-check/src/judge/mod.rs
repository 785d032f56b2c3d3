//! Judges what the lines of one Raft group say. Each rule names two lines that cannot both be true.
//!
//! A missing line proves nothing. So leaving out lines can lose a finding, and never makes one.
//! Lines of different servers are never compared by their order, because files may be read one
//! after the other.

mod life;
mod logs;
mod numbers;
mod progress;
mod timeline;
mod traced;

use trace::Log;
use types::sorted::SortedMap;

use crate::claim::{Claim, Source};
use crate::finding::{Broken, Finding, Grade};
use crate::place::Place;

pub(crate) use self::life::OldLife;
use self::logs::{Committed, LeaderCommit, TermBegin};
pub(crate) use self::progress::Progress;
use self::timeline::{Author, Timeline};
pub(crate) use self::timeline::{Axis, StateChange};

/// A group has at most this many servers. Lines of others are not judged.
const SERVERS_MAX: usize = 64;
/// So many findings of each kind are kept. Some may turn out not to count.
const FINDINGS_MAX: usize = 16;
/// A server remembers its votes of so many terms.
const VOTES_MAX: usize = 4_096;

/// Why nothing is judged, although there are lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// The term of a server of etcd or TiKV fell, although it is on disk.
    TermFell { server: usize, from: u64, to: u64 },
    /// Two servers of one name live at the same time.
    SameName { server: usize },
    /// The test has several groups, and their lines do not tell which is which.
    SeveralGroups,
    /// Several tests ran at the same time.
    SeveralTests,
}

/// The line of a log that says something, and whose it is.
#[derive(Debug, Clone, Copy)]
struct LogLine {
    server: usize,
    /// How often the server had started.
    life: u32,
    place: Place,
    grade: Grade,
}

/// A vote of a server.
#[derive(Debug, Clone, Copy)]
struct Vote {
    term: u64,
    to: usize,
    /// Whether it may be the vote of an earlier term. Some keep it, and remember its term apart.
    is_kept: bool,
    seen: LogLine,
}

/// What the newest state line of a server said.
#[derive(Debug, Clone)]
struct State {
    seen: LogLine,
    term: u64,
    leads: bool,
    commit: Option<u64>,
    last: Option<u64>,
    applied: Option<u64>,
    log: Log,
}

/// A server of a group, or a name that got a vote.
#[derive(Debug, Default)]
struct Server {
    name: Box<[u8]>,
    /// Whether it is a server, and not a word for "nobody".
    is_known: bool,
    life: Option<Box<[u8]>>,
    old: Vec<OldLife>,
    /// How often it has started.
    starts: u32,
    /// Whether it lost everything at its newest start.
    is_blank: bool,
    term: u64,
    /// By the server's life and the term.
    votes: SortedMap<(u32, u64), Vote>,
    /// The servers that it voted for, one bit each.
    voted_for: u64,
    state: Option<State>,
}

/// How much was judged.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Counts {
    /// Lines with the whole state of a server.
    pub(crate) states: u64,
    /// Lines of the core of etcd or TiKV.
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
    /// Whether it is certain that all servers belong to one group.
    is_one: bool,
    /// Whether the lines are those of the kit.
    is_traced: bool,
    /// The first known leader of each term.
    wins: SortedMap<u64, LogLine>,
    begins: SortedMap<u64, TermBegin>,
    committed: Vec<Committed>,
    leader_commits: Vec<LeaderCommit>,
    sums: SortedMap<u64, (u64, LogLine)>,
    findings: Vec<Finding>,
    pub(crate) doubt: Option<Doubt>,
    /// The first line of a server that forgot its term. From there on, the lines may be those of
    /// another cluster.
    forgot: Option<Place>,
    /// Whether the indexes of entries begin anew after a snapshot. Then they prove nothing.
    pub(crate) is_renumbered: bool,
    /// Whether there were more servers than are judged.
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

    /// Takes in what a line says. Returns `false` if all servers have started again with nothing:
    /// then the line belongs to a new run.
    pub(crate) fn take(&mut self, claim: &Claim<'_>, place: Place) -> bool {
        let Some(id) = self.find(claim.server) else {
            self.is_crowded = true;
            return true;
        };
        self.servers[id].is_known = true;
        if !self.enter_life(id, claim) {
            if self.servers[id].is_blank {
                self.forgot.get_or_insert(place);
            }
            return !self.are_all_blank();
        }
        let seen = LogLine {
            server: id,
            life: self.servers[id].starts,
            place,
            grade: Grade::Broken,
        };
        self.progress.take(id, claim, place);
        // The stage plays a trace as it is.
        if !self.is_traced {
            let author = Author {
                server: id,
                starts: seen.life,
                vote: claim.vote.and_then(|name| self.find(name)),
            };
            let has_finding = !self.findings.is_empty();
            self.timeline.take(author, claim, place, has_finding);
        }
        if let Some(term) = claim.term {
            self.enter_term(term, claim.source, seen);
            self.judge(term, claim, seen);
        }
        true
    }

    fn judge(&mut self, term: u64, claim: &Claim<'_>, seen: LogLine) {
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
            self.alone(Broken::VotedForOlderLog { own, candidate }, seen);
        }
        let before = self.servers[seen.server].state.take();
        self.numbers(before.as_ref(), claim, seen);
        self.logs(term, before.as_ref(), claim, seen);
        self.remember(before, term, claim, seen);
    }

    fn remember(&mut self, before: Option<State>, term: u64, claim: &Claim<'_>, seen: LogLine) {
        let mut log = before.map(|state| state.log).unwrap_or_default();
        log.clone_from(&claim.log);
        self.servers[seen.server].state = Some(State {
            seen,
            term,
            leads: claim.leads == Some(true),
            commit: claim.commit,
            last: claim.last,
            applied: claim.applied,
            log,
        });
    }

    /// The number of a server. Absent if there are too many.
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

    /// A server is in a term, which never falls.
    fn enter_term(&mut self, to: u64, source: Source, seen: LogLine) {
        let server = &mut self.servers[seen.server];
        let from = std::mem::replace(&mut server.term, to);
        match source {
            _ if to >= from => {}
            Source::State => {
                let first = server.state.as_ref().map_or(seen, |state| state.seen);
                self.together(Broken::TermFell { from, to }, first, seen);
            }
            Source::Core => self.term_fell(seen.server, from, to),
        }
    }

    /// A core keeps its term on disk, also in a restart. So this may be another cluster's server.
    fn term_fell(&mut self, server: usize, from: u64, to: u64) {
        let doubt = Doubt::TermFell { server, from, to };
        self.doubt.get_or_insert(doubt);
    }

    /// A server leads a term.
    fn leads(&mut self, term: u64, seen: LogLine) {
        match self.wins.get(&term).copied() {
            None => {
                self.wins.insert(term, seen);
                self.counts.wins += 1;
            }
            Some(first) if first.server != seen.server => {
                self.together(Broken::TwoLeaders { term }, first, seen);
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
            self.together(Broken::LeadsOnOthersVotes { term, to }, voted, seen);
        }
    }

    /// The vote of a server in a term, given in the life of the line.
    fn vote(&self, term: u64, seen: LogLine) -> Option<Vote> {
        let votes = &self.servers[seen.server].votes;
        votes.get(&(seen.life, term)).copied()
    }

    /// A server has voted, or has no vote.
    fn votes(&mut self, term: u64, to: &[u8], source: Source, seen: LogLine) {
        let Some(to) = self.find(to) else {
            return;
        };
        let name = &self.servers[to].name;
        let is_named = match source {
            // A state line may use any number for "no vote".
            Source::State => false,
            // The core writes 0 for "no vote". Some tools cut long names and end them with dots.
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
            last.is_some_and(|(_, vote)| vote.to == to && vote.seen.life == seen.life)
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
            // It does harm only with the next vote.
            let seen = LogLine {
                grade: Grade::LooksBroken,
                ..seen
            };
            self.together(Broken::VoteForgotten { term, to }, before.seen, seen);
            return;
        }
        let broken = Broken::VotedTwice {
            term,
            to: before.to,
            then: to,
        };
        self.together(broken, before.seen, seen);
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
        votes.insert((seen.life, term), vote);
        let win = self.wins.get(&term).copied();
        if let Some(win) = win.filter(|win| (win.server, win.life) == (seen.server, seen.life))
            && is_somebody
            && !vote.is_kept
            && vote.to != seen.server
        {
            let to = vote.to;
            self.together(Broken::LeadsOnOthersVotes { term, to }, win, seen);
        }
    }

    /// Two lines cannot both be true.
    fn together(&mut self, broken: Broken, one: LogLine, other: LogLine) {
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

    /// A line cannot be true by itself.
    fn alone(&mut self, broken: Broken, seen: LogLine) {
        self.together(broken, seen, seen);
    }

    /// What is proved, in the order in which it could be known. `is_one` says that the test has
    /// only one group.
    pub(crate) fn findings(&self, is_one: bool) -> Vec<Finding> {
        self.contradictions(|finding| is_one || self.is_certain(finding))
    }

    /// The first contradiction between lines that may belong to two groups.
    pub(crate) fn open_finding(&self, is_one: bool) -> Option<Finding> {
        let open = self.contradictions(|finding| !is_one && !self.is_certain(finding));
        open.first().copied()
    }

    /// The contradictions for which `counts` is true.
    fn contradictions(&self, counts: impl Fn(&Finding) -> bool) -> Vec<Finding> {
        let counts = |finding: &&Finding| {
            let rests = finding.broken.rests_on_indexes();
            self.doubt.is_none() && !(rests && self.is_renumbered) && counts(finding)
        };
        let mut findings: Vec<Finding> = self.findings.iter().filter(counts).copied().collect();
        findings.sort_by_key(|finding| finding.places.1);
        findings
    }

    /// Whether both lines certainly belong to one group.
    fn is_certain(&self, finding: &Finding) -> bool {
        let (one, other) = finding.servers;
        let is_before = self.forgot.is_none_or(|place| finding.places.1 < place);
        is_before && self.belong_together(one, other)
    }

    /// Whether two servers certainly belong to one group.
    fn belong_together(&self, one: usize, other: usize) -> bool {
        one == other || self.is_one || self.are_connected(one, other)
    }

    /// Whether votes connect two servers. Peers of other regions write into the same file, and
    /// their terms mean something else.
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

    /// The name of a server.
    pub(crate) fn server(&self, id: usize) -> &[u8] {
        &self.servers[id].name
    }

    /// The servers, without the words for "nobody".
    pub(crate) fn known_servers(&self) -> impl Iterator<Item = usize> {
        (0..self.servers.len()).filter(|id| self.servers[*id].is_known)
    }

    /// Nothing more will come: forgets what only later lines would be compared with.
    pub(crate) fn finish(&mut self) {
        self.wins.clear();
        self.begins.clear();
        self.sums.clear();
        (self.committed, self.leader_commits) = (Vec::new(), Vec::new());
        for server in &mut self.servers {
            (server.votes, server.state, server.old) = (SortedMap::new(), None, Vec::new());
        }
    }

    /// How many servers wrote lines.
    pub(crate) fn size(&self) -> usize {
        let known = self.servers.iter().filter(|server| server.is_known);
        known.count()
    }

    /// Every start of a server that was seen, with the server's name.
    pub(crate) fn take_lives(&mut self) -> Vec<(Box<[u8]>, OldLife)> {
        let mut lives = Vec::new();
        for id in 0..self.servers.len() {
            // One that started with nothing may be the first of the next run.
            let life = self.servers[id].life.clone();
            let life = life.filter(|_| !self.servers[id].is_blank);
            let newest = life.map(|life| self.old_life(id, life));
            let server = &mut self.servers[id];
            let all = std::mem::take(&mut server.old).into_iter().chain(newest);
            lives.extend(all.map(|life| (server.name.clone(), life)));
        }
        lives
    }
}
