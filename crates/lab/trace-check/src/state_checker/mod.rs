//! Checks the states of a group's servers against each other. Each finding cites two contradictory
//! trace lines, so a missing line can hide a violation but never causes a false positive.

mod logs;

use std::collections::BTreeMap;

use trace::Log;

use self::logs::{CommittedRange, LeaderCommit, TermStart};
use crate::anomaly::Anomaly;

/// Maximum number of terms for which a server's votes are kept.
const MAX_VOTES: usize = 4_096;

/// The part of a server's state that has proved reliable. Unknown values are `None`.
#[derive(Debug, Clone)]
pub(crate) struct Claim {
    pub(crate) server: usize,
    pub(crate) incarnation: u64,
    /// The step that reported the state.
    pub(crate) step: u32,
    pub(crate) term: u64,
    /// Whether the server has acted as leader in `term`.
    pub(crate) is_leader: bool,
    pub(crate) commit: Option<u64>,
    pub(crate) last: Option<u64>,
    pub(crate) log: Log,
}

impl Claim {
    /// Whether the server has no entries yet. The initial term and index are not always 0.
    fn is_initial_state(&self) -> bool {
        let first = Some(self.log.first());
        let has_no_entries = self.log.is_known() && self.last == first && self.commit <= first;
        self.term == 0 || has_no_entries
    }
}

/// A trace line, and the server that wrote it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Witness {
    pub(crate) server: usize,
    pub(crate) step: u32,
    /// How often the server had restarted.
    restarts: u32,
}

/// A violation and the two lines that prove it, in trace order. The lines may be the same.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Finding {
    pub(crate) anomaly: Anomaly,
    pub(crate) first: Witness,
    pub(crate) second: Witness,
}

#[derive(Debug, Clone, Copy)]
struct Vote {
    to: usize,
    witness: Witness,
}

#[derive(Debug, Default)]
struct Server {
    incarnation: Option<u64>,
    restarts: u32,
    /// Whether the server lost all state in its most recent restart. It is not checked until the
    /// next restart.
    is_blank: bool,
    term: u64,
    /// The server's votes, keyed by restart count and term.
    votes: BTreeMap<(u32, u64), Vote>,
    /// The latest state of the current incarnation.
    claim: Option<Claim>,
}

impl Server {
    /// Discards the previous state if `claim` comes from a new incarnation.
    fn enter_incarnation(&mut self, claim: &Claim) {
        let previous = self.incarnation.replace(claim.incarnation);
        if previous.is_some_and(|previous| previous != claim.incarnation) {
            self.is_blank = claim.term < self.term && claim.is_initial_state();
            self.restarts += 1;
            self.term = 0;
            self.claim = None;
        }
    }
}

/// What the servers of one Raft group have claimed so far.
#[derive(Debug, Default)]
pub(crate) struct StateChecker {
    servers: Vec<Server>,
    /// The first known leader of each term.
    leaders: BTreeMap<u64, Witness>,
    term_starts: BTreeMap<u64, TermStart>,
    /// Disjoint ranges in index order.
    committed: Vec<CommittedRange>,
    /// In increasing order of both term and commit index.
    leader_commits: Vec<LeaderCommit>,
    findings: Vec<Finding>,
}

impl StateChecker {
    /// Grows the group to `size` servers.
    pub(crate) fn grow_to(&mut self, size: usize) {
        self.servers.resize_with(size.max(self.servers.len()), Server::default);
    }

    /// Checks the state of a server against all earlier states.
    pub(crate) fn check(&mut self, claim: Claim) {
        self.servers[claim.server].enter_incarnation(&claim);
        if self.servers.iter().all(|server| server.is_blank) {
            // The test has replaced the whole cluster.
            let size = self.servers.len();
            *self = Self::default();
            self.grow_to(size);
            self.servers[claim.server].enter_incarnation(&claim);
        }
        let server = &mut self.servers[claim.server];
        if server.is_blank {
            return;
        }
        let old_term = std::mem::replace(&mut server.term, claim.term);
        let before = server.claim.take();
        if claim.term < old_term {
            let anomaly = Anomaly::TermDecreased { from: old_term, to: claim.term };
            self.report_transition(anomaly, before.as_ref().unwrap_or(&claim), &claim);
        }
        if claim.is_leader {
            self.check_leader(claim.term, self.witness_of(&claim));
        }
        if let Some(before) = &before {
            self.check_commit_index(before, &claim);
        }
        self.check_log(before.as_ref(), &claim);
        let id = claim.server;
        self.servers[id].claim = Some(claim);
    }

    /// Checks the vote that `server` granted to `to` in `term`, which the line `step` shows.
    pub(crate) fn check_vote(&mut self, server: usize, term: u64, to: usize, step: u32) {
        let witness = self.witness(server, step);
        match self.vote_in_term(term, witness) {
            None => self.record_first_vote(term, Vote { to, witness }),
            Some(known) if known.to != to => {
                // Votes are recorded when the response arrives, and responses can be reordered.
                let anomaly = if known.witness.step <= step {
                    Anomaly::VotedTwice { term, to: known.to, then: to }
                } else {
                    Anomaly::VotedTwice { term, to, then: known.to }
                };
                self.report(anomaly, known.witness, witness);
            }
            Some(_) => {}
        }
    }

    /// Removes and returns the findings, in detection order.
    pub(crate) fn take_findings(&mut self) -> Vec<Finding> {
        std::mem::take(&mut self.findings)
    }

    /// Discards all state that depends on log indexes, because the traced indexes were wrong.
    pub(crate) fn reset_indexes(&mut self) {
        self.term_starts.clear();
        self.committed.clear();
        self.leader_commits.clear();
        for server in &mut self.servers {
            server.claim = None;
        }
    }

    /// Checks that a term has only one leader, which has not voted for another server.
    fn check_leader(&mut self, term: u64, leader: Witness) {
        let first = *self.leaders.entry(term).or_insert(leader);
        if first.server != leader.server {
            self.report(Anomaly::TwoLeaders { term }, first, leader);
        }
        if let Some(vote) = self.vote_in_term(term, leader)
            && vote.to != leader.server
        {
            self.report(Anomaly::LeadsOnOthersVotes { term, to: vote.to }, vote.witness, leader);
        }
    }

    /// Checks that the commit index neither decreases nor passes the end of the log.
    fn check_commit_index(&mut self, before: &Claim, claim: &Claim) {
        let Some(commit) = claim.commit else {
            return;
        };
        if let Some(from) = before.commit.filter(|from| *from > commit) {
            self.report_transition(Anomaly::CommitDecreased { from, to: commit }, before, claim);
        }
        // If the log became shorter, another check reports the lost entries.
        if let Some(last) = claim.last.filter(|last| *last < commit)
            && before.commit <= before.last
            && before.last <= claim.last
        {
            self.report_transition(Anomaly::CommitBeyondLog { commit, last }, before, claim);
        }
    }

    /// Returns the vote in `term` of the incarnation that wrote `witness`.
    fn vote_in_term(&self, term: u64, witness: Witness) -> Option<Vote> {
        self.servers[witness.server].votes.get(&(witness.restarts, term)).copied()
    }

    fn record_first_vote(&mut self, term: u64, vote: Vote) {
        let voter = vote.witness;
        let votes = &mut self.servers[voter.server].votes;
        if votes.len() >= MAX_VOTES {
            for _ in 0..MAX_VOTES / 2 {
                votes.pop_first();
            }
        }
        votes.insert((voter.restarts, term), vote);
        let Some(&leader) = self.leaders.get(&term) else {
            return;
        };
        let is_leader = leader.server == voter.server && leader.restarts == voter.restarts;
        if is_leader && vote.to != voter.server {
            self.report(Anomaly::LeadsOnOthersVotes { term, to: vote.to }, leader, voter);
        }
    }

    fn witness(&self, server: usize, step: u32) -> Witness {
        Witness { server, step, restarts: self.servers[server].restarts }
    }

    fn witness_of(&self, claim: &Claim) -> Witness {
        self.witness(claim.server, claim.step)
    }

    /// Records a violation that two contradictory lines prove.
    fn report(&mut self, anomaly: Anomaly, one: Witness, other: Witness) {
        let (first, second) = if one.step <= other.step { (one, other) } else { (other, one) };
        self.findings.push(Finding { anomaly, first, second });
    }

    /// Records a violation that two consecutive states of one server prove.
    fn report_transition(&mut self, anomaly: Anomaly, before: &Claim, claim: &Claim) {
        self.report(anomaly, self.witness_of(before), self.witness_of(claim));
    }
}
