//! What is known of one server.

use std::collections::BTreeMap;

use trace::{Disk, Log, Members, State};

use crate::finding::Broken;

/// The voters of so many terms are remembered.
const VOTED_TERMS_MAX: usize = 8;

/// The newest state of a server.
#[derive(Debug, Clone, Default)]
pub(super) struct Now {
    /// The line that told it.
    pub(super) step: u32,
    pub(super) us: u64,
    pub(super) term: u64,
    pub(super) vote: Option<i64>,
    pub(super) leads: Option<bool>,
    pub(super) commit: Option<u64>,
    pub(super) last: Option<u64>,
    pub(super) log: Log,
    /// The last index, if older terms follow newer ones.
    pub(super) unordered_last: Option<u64>,
    pub(super) members: Option<Members>,
}

impl Now {
    pub(super) fn of(state: &State<'_>, step: u32, us: u64) -> Self {
        let Log { mut terms, last } = state.log.clone().unwrap_or_default();
        // Nothing is before entry 1, so it can be compared.
        let is_from_begin = terms.first().is_none_or(|(index, _)| *index == 1);
        if state.log.is_some() && is_from_begin && (last > 0) != terms.is_empty() {
            terms.insert(0, (0, 0));
        }
        let falls = terms.windows(2).any(|pair| pair[1].1 < pair[0].1);
        let mut log = Log { terms, last };
        log.check();
        Self {
            step,
            us,
            term: state.term,
            vote: state.vote,
            leads: state.leads,
            commit: state.commit,
            last: state.last(),
            log,
            unordered_last: state.last().filter(|_| falls),
            members: state.members,
        }
    }

    /// The log is unknown.
    pub(super) fn forget_log(&mut self) {
        (self.last, self.log) = (None, Log::default());
    }

    pub(super) fn is_leader(&self) -> bool {
        self.leads == Some(true)
    }

    /// Term and index of the last entry. Absent if the log does not tell it.
    pub(super) fn log_end(&self) -> Option<(u64, u64)> {
        let last = self.last?;
        match (last, self.log.is_told()) {
            (0, true) => Some((0, 0)),
            _ => Some((self.log.term(last)?, last)),
        }
    }

    /// The last index that only a snapshot has; 0 if there is none.
    pub(super) fn snapshot(&self) -> u64 {
        match self.log.first() {
            0 if self.log.is_told() => 0,
            0 => self.last.unwrap_or(0),
            first => first.saturating_sub(1),
        }
    }

    /// Whether the commit index fell by as many entries as a new snapshot has. Then it counts from
    /// the snapshot.
    pub(super) fn fell_with_snapshot(&self, old: &Self) -> bool {
        let removed = self.snapshot().saturating_sub(old.snapshot());
        let fell = old.commit.zip(self.commit);
        removed > 0 && fell.is_some_and(|(old, new)| old.checked_sub(new) == Some(removed))
    }

    /// Whether it has an entry of this term at an index, or a snapshot with it.
    pub(super) fn has_entry(&self, index: u64, term: u64) -> bool {
        self.log.is_told() && (self.log.first() >= index || self.log.term(index) == Some(term))
    }
}

/// What a server told others, and so must know after a restart. Each has the line that told it.
#[derive(Debug, Clone, Default)]
pub(super) struct Promises {
    pub(super) term: Option<(u64, u32)>,
    /// A term, and the server that got its vote.
    pub(super) vote: Option<(u64, usize, u32)>,
    /// The index and term of the last entry that it accepted.
    pub(super) entry: Option<(u64, u64, u32)>,
    /// Whether it saved its state with this vote.
    pub(super) is_vote_saved: bool,
    /// The term in which it last saved its state; 0 if that is unknown.
    pub(super) saved_term: u64,
}

impl Promises {
    pub(super) fn is_empty(&self) -> bool {
        self.term.is_none() && self.vote.is_none() && self.entry.is_none()
    }

    /// Forgets what a state still knows. `voted` is whom it voted for.
    pub(super) fn settle(&mut self, now: &Now, voted: Option<usize>) {
        self.term.take_if(|(term, _)| now.term >= *term);
        self.vote.take_if(|(term, to, _)| {
            now.term > *term || now.term == *term && (voted == Some(*to) || now.vote.is_none())
        });
        self.entry
            .take_if(|(index, term, _)| !now.log.is_told() || now.has_entry(*index, *term));
    }
}

/// A follower's yes to a request of an earlier term.
#[derive(Debug, Clone, Copy)]
pub(super) struct LateAnswer {
    pub(super) from: usize,
    /// The term of the request.
    pub(super) of: u64,
    /// The last index in the request; absent if it is not certain.
    pub(super) last: Option<u64>,
    pub(super) step: u32,
}

/// Where the service of a server is.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Service {
    /// The last applied entry in this life; absent if it is unknown.
    pub(super) last: Option<u64>,
    /// The last index of a newer snapshot. Editions of 2021 let the service refuse it, and then it
    /// goes on with the next entry.
    pub(super) jump: Option<u64>,
    /// The line that told it.
    pub(super) step: u32,
    /// The last index of any snapshot that it may have.
    pub(super) snapshot: u64,
    /// The last index of any snapshot that it got or made in this life.
    pub(super) newest_snapshot: u64,
    /// The last index of the server's own snapshot when it applied the last entry.
    pub(super) snapshot_then: u64,
    /// Whether this life began with an applied index. Then the service may have kept its state.
    pub(super) is_restored: bool,
    /// Whether it got a message of another kind after its last command. Until 2020, each student
    /// made up his own message for snapshots.
    pub(super) has_unknown: bool,
    /// Its newest snapshot and an entry came in the wrong order, in these lines. Some services
    /// refuse such a snapshot, so it counts if the tester says so, too.
    pub(super) overtaken: Option<(Broken, (u32, u32))>,
}

/// One server of a group, with all its lives.
#[derive(Debug, Default)]
pub(super) struct Server {
    /// The life that may speak; 0 before the first.
    pub(super) life: u64,
    pub(super) is_alive: bool,
    /// The newest state, also of a life that has ended.
    pub(super) state: Option<Now>,
    /// Whether the newest life has told a state.
    pub(super) has_spoken: bool,
    /// Whether this life began without members, as a new peer of a TinyKV does.
    pub(super) began_outside: bool,
    /// Whether it has saved that it left its region.
    pub(super) is_removed: bool,
    /// Requests that it is handling.
    pub(super) open: Vec<u64>,
    /// Whether each state of its current term says that it does not lead.
    pub(super) never_led: bool,
    /// The term that it leads, as its messages show.
    pub(super) leads: Option<u64>,
    /// The newest term that it has led in any life; 0 if there is none.
    pub(super) newest_led: u64,
    /// Whether an append has cut its log below its commit index, and the log is still too short.
    pub(super) has_cut_committed: bool,
    /// The function that handled the newest snapshot from a leader; empty if it got none.
    pub(super) snapshot_handler: Box<str>,
    /// The term that it led when it entered the current one, if it did not step down.
    pub(super) led_before: Option<u64>,
    /// The lines that told its term and its vote.
    pub(super) term_step: u32,
    pub(super) vote_step: u32,
    /// Whether it wrote its vote by itself, and not because somebody asked.
    pub(super) chose_vote: bool,
    /// The fewest members that it has known since it entered its term; absent if it does not tell
    /// them.
    pub(super) fewest_members: Option<usize>,
    /// The best end of its log in the current term.
    pub(super) log_end: Option<(u64, u64)>,
    /// Servers that may have voted for it in each of the newest terms, one bit each. A voter can
    /// enter a newer term, and keep the vote in its field, before this server leads the older one.
    voters: BTreeMap<u64, u64>,
    /// Servers whose request for its vote in a term has arrived, one bit each.
    pub(super) asked_by: (u64, u64),
    /// The newest answer to a request for votes.
    pub(super) vote_answer: u32,
    /// Late answers in its current term, from followers that have not answered to newer requests.
    pub(super) late_answers: Vec<LateAnswer>,
    /// Whether its log was seen to grow while it handled a request.
    pub(super) is_prompt: bool,
    pub(super) promises: Promises,
    /// What it saved last; absent if it never did, or if the trace does not tell it.
    pub(super) disk: Option<Disk>,
    /// What the newest life has not shown yet.
    pub(super) owed: Promises,
    /// It sent entries in its term, without leading it so far: the term, and the line.
    pub(super) pretends: Option<(u64, u32)>,
    /// It applied an entry that it had not committed: the index, and the line.
    pub(super) early: Option<(u64, u32)>,
    pub(super) service: Service,
}

impl Server {
    /// Whether a life may still speak. Begins it, if its start was not told.
    pub(super) fn hears(&mut self, life: u64) -> bool {
        if life > self.life {
            self.begin(life);
            (self.promises, self.owed) = (Promises::default(), Promises::default());
        }
        life == self.life && self.is_alive
    }

    /// Begins a life. What the server promised before still holds.
    pub(super) fn begin(&mut self, life: u64) {
        let old = std::mem::take(self);
        let was_stopped = old.life > 0 && !old.is_alive;
        let saved = old.disk.map(|disk| (disk.term, disk.vote));
        let now = old.state.as_ref().map(|now| (now.term, now.vote));
        let is_vote_saved = saved.is_some() && saved == now;
        let promises = if was_stopped {
            old.promises
        } else {
            Promises::default()
        };
        *self = Self {
            life,
            is_alive: true,
            state: old.state,
            disk: old.disk,
            is_prompt: old.is_prompt,
            newest_led: old.newest_led,
            // Some save that they lead, and go on after a restart.
            voters: old.voters,
            owed: Promises {
                is_vote_saved,
                saved_term: saved.map_or(0, |(term, _)| term),
                ..promises.clone()
            },
            promises,
            service: Service {
                snapshot: old.service.snapshot,
                ..Service::default()
            },
            ..Self::default()
        };
    }

    /// The state of the newest life.
    pub(super) fn now(&self) -> Option<&Now> {
        self.state.as_ref().filter(|_| self.has_spoken)
    }

    /// A server may have voted for this one.
    pub(super) fn add_voter(&mut self, term: u64, voter: usize) {
        *self.voters.entry(term).or_default() |= 1 << voter;
        if self.voters.len() > VOTED_TERMS_MAX {
            self.voters.pop_first();
        }
    }

    /// Those who may have voted for this server in a term, one bit each.
    pub(super) fn voters(&self, term: u64) -> u64 {
        self.voters.get(&term).copied().unwrap_or(0)
    }

    /// A candidate asked for the vote of this server.
    pub(super) fn add_request(&mut self, term: u64, candidate: usize) {
        if term > self.asked_by.0 {
            self.asked_by = (term, 0);
        }
        if term == self.asked_by.0 {
            self.asked_by.1 |= 1 << candidate;
        }
    }

    /// It has refused a candidate. If that one gets into its field later, it is as the leader.
    pub(super) const fn refuses(&mut self, candidate: usize, term: u64) {
        if term == self.asked_by.0 {
            self.asked_by.1 &= !(1 << candidate);
        }
    }

    pub(super) const fn was_asked_by(&self, candidate: usize, term: u64) -> bool {
        self.asked_by.0 == term && self.asked_by.1 & 1 << candidate != 0
    }
}
