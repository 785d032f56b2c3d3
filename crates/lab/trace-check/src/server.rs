//! The tracked state of one server.

use std::collections::BTreeMap;
use std::ops::Deref;

use trace::{Disk, ServerState};

use crate::anomaly::Anomaly;

use crate::rollback::Rollback;

/// Maximum number of terms for which voters are kept.
const MAX_VOTED_TERMS: usize = 8;

/// A server state from the trace, with its log normalized so that it can be compared with other
/// logs.
#[derive(Debug, Clone)]
pub(crate) struct Observation {
    pub(crate) state: ServerState,
    /// The step that reported this state.
    pub(crate) step: u32,
    pub(crate) us: u64,
    /// The last log index if the log's terms are out of order, and `None` otherwise.
    pub(crate) unordered_last: Option<u64>,
}

impl Deref for Observation {
    type Target = ServerState;

    fn deref(&self) -> &ServerState {
        &self.state
    }
}

impl Observation {
    pub(crate) fn new(state: &ServerState, step: u32, us: u64) -> Self {
        let mut state = state.clone();
        let terms = &mut state.log.terms;
        // Add a sentinel at index 0 so that entry 1 can be compared with other logs.
        let starts_at_one = terms.first().is_none_or(|(index, _)| *index == 1);
        if starts_at_one && state.last.is_some_and(|last| (last > 0) != terms.is_empty()) {
            terms.insert(0, (0, 0));
        }
        let is_unordered = terms.windows(2).any(|pair| pair[1].1 < pair[0].1);
        state.log.clear_if_invalid();
        Self { unordered_last: state.last.filter(|_| is_unordered), state, step, us }
    }

    /// Returns the term and index of the last entry, if known.
    pub(crate) fn log_end(&self) -> Option<(u64, u64)> {
        let last = self.last?;
        match (last, self.log.is_known()) {
            (0, true) => Some((0, 0)),
            _ => Some((self.log.term(last)?, last)),
        }
    }

    /// Returns the index of the last compacted entry, or 0 if the log has not been compacted.
    pub(crate) fn snapshot_index(&self) -> u64 {
        match self.log.first() {
            0 if self.log.is_known() => 0,
            0 => self.last.unwrap_or(0),
            first => first.saturating_sub(1),
        }
    }

    /// Whether the commit index decreased by exactly the number of compacted entries, which means
    /// that it is relative to the snapshot.
    pub(crate) fn is_commit_relative_to_snapshot(&self, old: &Self) -> bool {
        let removed = self.snapshot_index().saturating_sub(old.snapshot_index());
        let commits = old.commit.zip(self.commit);
        removed > 0 && commits.is_some_and(|(old, new)| old.checked_sub(new) == Some(removed))
    }

    /// Whether the log has an entry with this index and term, or the snapshot covers the index.
    pub(crate) fn has_entry(&self, index: u64, term: u64) -> bool {
        self.log.is_known() && (self.log.first() >= index || self.log.term(index) == Some(term))
    }
}

/// A term that a server has reported in a response.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ReachedTerm {
    pub(crate) term: u64,
    /// The step at which the server entered the term.
    pub(crate) step: u32,
}

/// A vote that a server has granted in a response.
#[derive(Debug, Clone, Copy)]
pub(crate) struct GrantedVote {
    pub(crate) term: u64,
    pub(crate) to: usize,
    /// The step that shows the vote.
    pub(crate) step: u32,
}

/// The last entry that a server stored from an append request.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AcceptedEntry {
    pub(crate) index: u64,
    pub(crate) term: u64,
    /// The step that shows the entry.
    pub(crate) step: u32,
}

/// State that a server has acknowledged and must retain across a restart.
#[derive(Debug, Clone, Default)]
pub(crate) struct Promises {
    pub(crate) term: Option<ReachedTerm>,
    pub(crate) vote: Option<GrantedVote>,
    pub(crate) entry: Option<AcceptedEntry>,
    /// Whether the vote in `vote` was persisted.
    pub(crate) is_vote_saved: bool,
    /// The last persisted term, or 0 if unknown.
    pub(crate) saved_term: u64,
    /// Whether the entry in `entry` was persisted.
    pub(crate) is_entry_saved: bool,
}

impl Promises {
    pub(crate) fn is_empty(&self) -> bool {
        self.term.is_none() && self.vote.is_none() && self.entry.is_none()
    }

    /// Clears each acknowledged term, vote or entry that is still present in the state `now`.
    /// `voted` is the decoded vote of `now`.
    pub(crate) fn clear_verified(&mut self, now: &Observation, voted: Option<usize>) {
        self.term.take_if(|reached| now.term >= reached.term);
        self.vote.take_if(|vote| {
            let may_have_vote = voted == Some(vote.to) || now.vote.is_none();
            now.term > vote.term || now.term == vote.term && may_have_vote
        });
        self.entry.take_if(|entry| !now.log.is_known() || now.has_entry(entry.index, entry.term));
    }

    /// Returns the violation of a server that restarted in `new_term` without this state, and the
    /// step at which it still had the state.
    pub(crate) fn describe_loss(&self, new_term: u64) -> Option<(Anomaly, u32)> {
        if let Some(reached) = self.term.filter(|reached| self.saved_term >= reached.term) {
            return Some((
                Anomaly::TermNotRestored { from: reached.term, to: new_term },
                reached.step,
            ));
        }
        if let Some(GrantedVote { term, to, step }) = self.vote {
            let anomaly = if self.is_vote_saved {
                Anomaly::VoteNotRestored { term, to }
            } else {
                Anomaly::VoteNotSaved { term, to }
            };
            return Some((anomaly, step));
        }
        if let Some(reached) = self.term {
            return Some((
                Anomaly::TermNotSaved { from: reached.term, to: new_term },
                reached.step,
            ));
        }
        let AcceptedEntry { index, term, step } = self.entry?;
        let anomaly = if self.is_entry_saved {
            Anomaly::EntryNotRestored { index, term }
        } else {
            Anomaly::EntryNotSaved { index, term }
        };
        Some((anomaly, step))
    }
}

/// A follower's successful response to a request from an earlier term.
#[derive(Debug, Clone, Copy)]
pub(crate) struct StaleResponse {
    pub(crate) from: usize,
    /// The term of the request.
    pub(crate) of: u64,
    /// The last index in the request, if known.
    pub(crate) last: Option<u64>,
    pub(crate) step: u32,
}

/// Tracks the entries and snapshots that a server has delivered to its service (the state machine).
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Service {
    /// The last index applied in this incarnation, if known.
    pub(crate) last: Option<u64>,
    /// The last index of a newly delivered snapshot. In the 2021 labs, the service may reject the
    /// snapshot and continue with the next entry.
    pub(crate) delivered_snapshot: Option<u64>,
    /// The step of the last delivery.
    pub(crate) step: u32,
    /// The highest snapshot index that the service may have.
    pub(crate) snapshot: u64,
    /// The highest snapshot index received or created in this incarnation.
    pub(crate) newest_snapshot: u64,
    /// The server's own snapshot index when it applied the last entry.
    pub(crate) snapshot_at_apply: u64,
    /// Whether this incarnation started with a nonzero applied index. If so, the service may have
    /// retained its state.
    pub(crate) is_restored: bool,
    /// Whether an unrecognized message arrived after the last command. Until 2020, students defined
    /// their own snapshot messages.
    pub(crate) has_unknown: bool,
    /// Some services reject an out-of-order snapshot, so this is only reported if the tester
    /// confirms it.
    pub(crate) reordered: Option<Reordering>,
}

/// A snapshot and an entry that were delivered out of order.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Reordering {
    pub(crate) anomaly: Anomaly,
    pub(crate) steps: (u32, u32),
}

impl Service {
    /// Handles the delivery of a snapshot at `step`. `index` is its last index, if known.
    pub(crate) fn on_snapshot(&mut self, index: Option<u64>, step: u32) {
        self.reordered = index.and_then(|index| self.find_reordering(index, step));
        self.delivered_snapshot = index;
        self.step = step;
        match index {
            Some(index) => {
                self.snapshot = self.snapshot.max(index);
                self.newest_snapshot = self.newest_snapshot.max(index);
            }
            None => self.last = None,
        }
    }

    /// Checks whether the service has already passed the `snapshot` that it receives at `step`.
    fn find_reordering(&self, snapshot: u64, step: u32) -> Option<Reordering> {
        let last = self.last.max(self.delivered_snapshot)?;
        if last <= snapshot || self.step == 0 {
            return None;
        }
        // The snapshot is stale rather than reordered if the service already had it, or if the
        // server received it after applying the entry.
        let is_stale = self.newest_snapshot >= snapshot || self.snapshot_at_apply < snapshot;
        Some(if is_stale {
            let anomaly = Anomaly::OldSnapshot { index: snapshot, commit: last };
            Reordering { anomaly, steps: (self.step, step) }
        } else {
            let anomaly = Anomaly::AppliedBeforeSnapshot { index: last, snapshot };
            Reordering { anomaly, steps: (self.step, self.step) }
        })
    }
}

/// One server of a group, across all its incarnations.
#[derive(Debug, Default)]
pub(crate) struct Server {
    /// The current incarnation, or 0 before the first start.
    pub(crate) incarnation: u64,
    pub(crate) is_up: bool,
    /// The latest state, possibly from a previous incarnation.
    pub(crate) state: Option<Observation>,
    /// Whether the current incarnation has reported a state.
    pub(crate) has_reported: bool,
    /// Whether this incarnation started without members, like a new TinyKV peer.
    pub(crate) is_uninitialized: bool,
    /// Whether the peer has persisted its removal from the region.
    pub(crate) is_removed: bool,
    /// Requests that the server is currently handling.
    pub(crate) open: Vec<u64>,
    /// The term of the latest state line that did not rule out that the server is leader. A server
    /// whose term has decreased can enter that term again.
    pub(crate) may_have_led: Option<u64>,
    /// The term in which this server has acted as leader, or `None` if it is not a confirmed
    /// leader.
    pub(crate) leads: Option<u64>,
    /// The latest term in which any incarnation was leader, or 0 if none.
    pub(crate) last_led_term: u64,
    /// Whether an append request truncated the log below the commit index, and the log has not
    /// grown back since.
    pub(crate) has_lost_committed: bool,
    /// Whether a leader has sent the server a snapshot.
    pub(crate) has_received_snapshot: bool,
    /// The earlier term in which the server was leader. Set only if the server entered its current
    /// term without stepping down.
    pub(crate) led_before: Option<u64>,
    /// The steps at which the term and the vote last changed.
    pub(crate) term_step: u32,
    pub(crate) vote_step: u32,
    /// Whether the vote was set outside a request handler.
    pub(crate) chose_vote: bool,
    /// The smallest group size seen in the current term, or `None` if membership is not reported.
    pub(crate) min_members: Option<usize>,
    /// The highest `(term, index)` that this server's last log entry has had in the current term.
    pub(crate) log_end: Option<(u64, u64)>,
    /// For each recent term, a bitmask of the servers that may have voted for this server. Several
    /// terms are kept because a voter can enter a newer term, without clearing its vote, before
    /// this server wins the earlier one.
    voters: BTreeMap<u64, u64>,
    /// The latest term for which a vote request has arrived.
    requested_term: u64,
    /// A bitmask of the candidates whose vote requests for `requested_term` have arrived.
    requested_by: u64,
    /// The step of the latest vote response.
    pub(crate) vote_response: u32,
    /// Stale responses received in this term from followers that have not accepted a newer request.
    pub(crate) stale_responses: Vec<StaleResponse>,
    /// Whether the log was seen to change during a request handler, which shows that this server's
    /// state lines do not lag behind.
    pub(crate) is_prompt: bool,
    pub(crate) promises: Promises,
    /// The last persisted state, or `None` if the trace has not reported one.
    pub(crate) disk: Option<Disk>,
    /// State acknowledged before the last restart that has not yet appeared in a state line since.
    pub(crate) unverified: Promises,
    /// The term and step of an append or snapshot request that the server sent while it did not
    /// appear to be leader.
    pub(crate) suspect_send: Option<(u64, u32)>,
    /// The index and step of an entry that the server applied before the trace showed it as
    /// committed.
    pub(crate) early: Option<(u64, u32)>,
    pub(crate) service: Service,
    /// The applied index that a TinyKV peer last persisted, or 0 if there is none.
    pub(crate) saved_applied: u64,
    pub(crate) rollback: Option<Rollback>,
}

impl Server {
    /// Handles a trace line from `incarnation`, switching to that incarnation if the trace omitted
    /// its start event. Returns whether `incarnation` is the current one and is running.
    pub(crate) fn observe_incarnation(&mut self, incarnation: u64) -> bool {
        if incarnation > self.incarnation {
            self.start(incarnation);
            self.promises = Promises::default();
            self.unverified = Promises::default();
        }
        incarnation == self.incarnation && self.is_up
    }

    /// Resets the tracked state for a new incarnation. Keeps the state that the previous
    /// incarnation acknowledged, to check later that it survived the restart.
    pub(crate) fn start(&mut self, incarnation: u64) {
        let old = std::mem::take(self);
        let was_stopped = old.incarnation > 0 && !old.is_up;
        let saved = old.disk.map(|disk| (disk.term, disk.vote));
        let now = old.state.as_ref().map(|now| (now.term, now.vote));
        let is_vote_saved = saved.is_some() && saved == now;
        let promises = if was_stopped { old.promises } else { Promises::default() };
        let saved_end = old.disk.and_then(|disk| disk.last).zip(promises.entry);
        // TinyKV traces report no term for the last persisted entry.
        let is_entry_saved = saved_end.is_some_and(|((last, term), entry)| {
            last >= entry.index && (term == 0 || term >= entry.term)
        });
        *self = Self {
            incarnation,
            is_up: true,
            state: old.state,
            disk: old.disk,
            saved_applied: old.saved_applied,
            is_prompt: old.is_prompt,
            last_led_term: old.last_led_term,
            // Keep the voters, because some implementations persist their role and remain leader
            // after a restart.
            voters: old.voters,
            unverified: Promises {
                is_vote_saved,
                is_entry_saved,
                saved_term: saved.map_or(0, |(term, _)| term),
                ..promises.clone()
            },
            promises,
            service: Service { snapshot: old.service.snapshot, ..Service::default() },
            ..Self::default()
        };
    }

    /// Returns the state of the current incarnation.
    pub(crate) fn current(&self) -> Option<&Observation> {
        self.state.as_ref().filter(|_| self.has_reported)
    }

    /// Returns the current incarnation's snapshot index, or 0 if it has not reported a state.
    pub(crate) fn snapshot_index(&self) -> u64 {
        self.current().map_or(0, Observation::snapshot_index)
    }

    /// Records that `voter` may have voted for this server.
    pub(crate) fn add_voter(&mut self, term: u64, voter: usize) {
        *self.voters.entry(term).or_default() |= 1 << voter;
        if self.voters.len() > MAX_VOTED_TERMS {
            self.voters.pop_first();
        }
    }

    /// Returns a bitmask of the servers that may have voted for this server in `term`.
    pub(crate) fn voters(&self, term: u64) -> u64 {
        self.voters.get(&term).copied().unwrap_or(0)
    }

    /// Records a vote request from `candidate`.
    pub(crate) fn add_vote_request(&mut self, term: u64, candidate: usize) {
        if term > self.requested_term {
            self.requested_term = term;
            self.requested_by = 0;
        }
        if term == self.requested_term {
            self.requested_by |= 1 << candidate;
        }
    }

    /// Removes a rejected vote request. The server may later store that candidate in its vote field
    /// to track the leader, which must not count as a vote.
    pub(crate) const fn remove_vote_request(&mut self, candidate: usize, term: u64) {
        if term == self.requested_term {
            self.requested_by &= !(1 << candidate);
        }
    }

    pub(crate) const fn has_vote_request_from(&self, candidate: usize, term: u64) -> bool {
        self.requested_term == term && self.requested_by & 1 << candidate != 0
    }
}
