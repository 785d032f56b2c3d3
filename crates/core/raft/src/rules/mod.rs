//! Raft's decisions as small pure functions. Each cites the section of the paper or thesis that it
//! implements.
//!
//! A peer calls them through a [`Rules`] table, in which the `mutants` crate replaces one to inject
//! a bug. A mistake that involves no decision is a [`Bug`].
//!
//! "Paper" is the extended version of "In Search of an Understandable Consensus Algorithm".
//! "Thesis" is "Consensus: Bridging Theory and Practice".

use types::id::PeerId;
use types::raft::{ConfState, HardState, LogIndex, MessageKind, Term, VoteVerdict};

use crate::Bug;
use crate::quorum::{self, VoteResult};

mod election;
mod follow;
mod lead;
mod membership;
mod persist;
mod read;

pub use election::*;
pub use follow::*;
pub use lead::*;
pub use membership::*;
pub use persist::*;
pub use read::*;

/// A table with one function per rule. [`CORRECT`] holds the correct implementations. For the
/// meaning of a field, see the function of the same name.
#[derive(Debug, Clone, Copy)]
pub struct Rules {
    /// The fail points that are active.
    pub bugs: &'static [Bug],
    pub should_respond_to_stale_message: fn(MessageKind) -> bool,
    pub vote_after_entering_term: fn(HardState, Term) -> Option<PeerId>,
    pub may_campaign: fn(&CampaignCheck) -> bool,
    pub in_lease: fn(&VoteLeaseCheck) -> bool,
    pub decide_pre_vote: fn(&PreVoteRequest) -> VoteVerdict,
    pub decide_vote: fn(&VoteRequest) -> VoteVerdict,
    pub should_reset_election_timer: fn(VoteVerdict) -> bool,
    pub vote_result: fn(usize, usize, usize) -> VoteResult,
    pub joint_vote_result: fn(VoteResult, VoteResult) -> VoteResult,
    pub is_own_vote_durable: fn(HardState, HardState) -> bool,
    pub passes_quorum_check: fn(VoteResult) -> bool,
    pub initial_next_index: fn(LogIndex) -> LogIndex,
    pub check_log_consistency: fn(&PrevCheck) -> PrevVerdict,
    pub decide_log_splice: fn(&SpliceCheck) -> Splice,
    pub follower_commit_index: fn(LogIndex, LogIndex) -> LogIndex,
    pub decide_snapshot_restore: fn(&SnapshotCheck) -> SnapshotVerdict,
    pub next_index_after_rejection: fn(&Rejection) -> LogIndex,
    pub quorum_index: fn(&mut [LogIndex]) -> LogIndex,
    pub joint_quorum_index: fn(LogIndex, LogIndex) -> LogIndex,
    pub decide_commit: fn(&CommitCheck) -> CommitVerdict,
    pub heartbeat_commit_index: fn(LogIndex, LogIndex) -> LogIndex,
    pub needs_retransmission: fn(&RepairCheck) -> bool,
    pub may_propose: fn(Option<PeerId>) -> bool,
    pub may_send_timeout_now: fn(LogIndex, LogIndex) -> bool,
    pub may_propose_conf_change: fn(&ChangeCheck) -> bool,
    pub membership_at_startup: fn(Option<ConfState>, Vec<PeerId>) -> ConfState,
    pub may_serve_reads: fn(Option<Term>, Term) -> bool,
    pub required_read_round: fn(u64) -> u64,
    pub holds_lease: fn(&LeaseCheck) -> bool,
    pub decide_message_release: fn(&PersistCheck) -> Release,
    pub durable_index: fn(LogIndex, LogIndex) -> LogIndex,
    pub max_apply_index: fn(LogIndex, LogIndex) -> LogIndex,
}

impl Rules {
    /// Whether the fail point `bug` is active. Never true in a correct peer.
    #[must_use]
    pub fn injects(&self, bug: Bug) -> bool {
        self.bugs.contains(&bug)
    }
}

/// The correct rules, as specified in the Raft paper and thesis, with no injected bug.
pub static CORRECT: Rules = Rules {
    bugs: &[],
    should_respond_to_stale_message,
    vote_after_entering_term,
    may_campaign,
    in_lease,
    decide_pre_vote,
    decide_vote,
    should_reset_election_timer,
    vote_result: quorum::vote_result,
    joint_vote_result: quorum::joint_vote_result,
    is_own_vote_durable,
    passes_quorum_check,
    initial_next_index,
    check_log_consistency,
    decide_log_splice,
    follower_commit_index,
    decide_snapshot_restore,
    next_index_after_rejection,
    quorum_index: quorum::quorum_index,
    joint_quorum_index: quorum::joint_quorum_index,
    decide_commit,
    heartbeat_commit_index,
    needs_retransmission,
    may_propose,
    may_send_timeout_now,
    may_propose_conf_change,
    membership_at_startup,
    may_serve_reads,
    required_read_round,
    holds_lease,
    decide_message_release,
    durable_index,
    max_apply_index,
};

#[cfg(test)]
mod tests;
