//! The invariants of a single Raft group, one per module. Each check is a small function that
//! compares an observation with the state recorded before it. Any state that an invariant needs is
//! defined in its module.

pub(crate) mod append_only;
pub(crate) mod batch_whole;
pub(crate) mod committed_immutable;
pub(crate) mod current_term;
pub(crate) mod election_safety;
pub(crate) mod follower_reads;
pub(crate) mod leader_completeness;
pub(crate) mod liveness;
pub(crate) mod log_matching;
pub(crate) mod membership;
pub(crate) mod monotonic;
pub(crate) mod one_vote;
pub(crate) mod order;
pub(crate) mod persist_first;
pub(crate) mod progress;
pub(crate) mod quorum_commit;
pub(crate) mod reads;
pub(crate) mod state_machine;
