//! The ways in which a run can fail.

/// A violated invariant, with its ID from `docs/internals/checking.md`, or a peer that failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, thiserror::Error)]
pub enum Violation {
    #[error("R1: two peers acted as the leader of one term")]
    ElectionSafety,
    #[error("R3: two logs share an entry but differ before it")]
    LogMatching,
    #[error("R4: a leader lacks an entry that was committed in an earlier term")]
    LeaderCompleteness,
    #[error("R5: a peer skipped or repeated an entry when it applied its log")]
    StateMachineSafety,
    #[error("R6: an entry was committed before a quorum had persisted it")]
    CommittedOnQuorum,
    #[error("R7: a committed entry was replaced or deleted")]
    CommittedImmutable,
    #[error("R9: a peer changed its vote within a term")]
    OneVotePerTerm,
    #[error("R10: a peer applied an entry before persisting it")]
    IndexOrder,
    #[error("R11: a leader committed an entry of an earlier term by counting replicas")]
    CurrentTermCommit,
    #[error("R12: a peer relied on a vote or an entry that it had not persisted")]
    PersistBeforeResponding,
    #[error("R13: a peer campaigned as a non-voter")]
    Membership,
    #[error("R14: a read missed an entry that was committed when it was issued")]
    ReadSafety,
    #[error("R15: a follower's next index is not above its match index")]
    Progress,
    #[error("R18: a peer became leader without the persisted votes of a quorum")]
    ElectionQuorum,
    #[error("R19: a peer restarted with a membership other than the one on its disk")]
    MembershipAgreement,
    #[error("a peer rejected another peer's message as invalid")]
    InvalidMessage,
    #[error("a peer could not restart from its disk")]
    InvalidDisk,
    #[error("a peer panicked")]
    Panic,
}

/// Returns `violation` as an error unless `holds` is true.
pub(crate) fn require(holds: bool, violation: Violation) -> Result<(), Violation> {
    if holds { Ok(()) } else { Err(violation) }
}
