//! Errors for rejected calls and messages. An error leaves the peer's state unchanged.

use types::id::PeerId;
use types::raft::{LogIndex, LogPosition, MessageKind, Term};

use crate::config::Lease;

/// The configuration or the state from disk is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConfigError {
    /// ID 0 is reserved to mean "no peer".
    #[error("0 is not a valid peer ID; IDs start at 1")]
    ZeroPeer,
    #[error("{voter} is listed twice as a voter")]
    RepeatedVoter { voter: PeerId },
    /// A peer is both a learner and a voter, or is in `learners_next` without being an outgoing
    /// voter.
    #[error("{peer} cannot be both a learner and a voter")]
    VotingLearner { peer: PeerId },
    /// `auto_leave` is set, but the membership is not joint.
    #[error("auto_leave requires a joint configuration")]
    AutoLeaveWithoutJoint,
    /// An append limit is zero, so the leader could never send entries.
    #[error("the limits must allow at least one append and one entry in flight")]
    ZeroAppendLimit,
    /// The lease would outlast the period in which followers withhold their votes.
    #[error(
        "a lease of {} us outlasts the {} us during which votes are rejected; shorten it by the \
         drift bound",
        lease.duration_us,
        lease.refusal_us
    )]
    LeaseTooLong { lease: Lease },
    /// The timeouts cannot change while leases are enabled, because the leases of other peers
    /// depend on them.
    #[error("the timeouts cannot change while leases are enabled")]
    LeaseHeld,
    #[error(
        "invalid ticks (election {election_ticks}, heartbeat {heartbeat_ticks}); \
         expected 1 <= heartbeat < election <= 2^31 - 1"
    )]
    Ticks { election_ticks: u32, heartbeat_ticks: u32 },
    /// The log has a gap, or its terms decrease.
    #[error("invalid restored log: {after} cannot follow {before}")]
    BrokenLog { before: LogPosition, after: LogPosition },
    /// The invariant `truncated <= applied <= commit <= last` is violated.
    #[error(
        "{}; a write was lost, reordered or not loaded",
        describe_misordered_indexes([
            ("truncated", truncated),
            ("applied", applied),
            ("commit", commit),
            ("last", last),
        ])
    )]
    IndexesOutOfOrder { truncated: LogIndex, applied: LogIndex, commit: LogIndex, last: LogIndex },
    /// The last entry's term is greater than the persisted current term. A term must be persisted
    /// before any of its entries.
    #[error("the restored term {term} is older than the last entry, {last}; a write was lost")]
    TermBehindLog { term: Term, last: LogPosition },
    /// The term or index exceeds 2^52, which no real group reaches.
    #[error("term {term} or index {index} exceeds 2^52; the disk is corrupt")]
    TooLarge { term: Term, index: LogIndex },
}

/// Describes the first pair of indexes that is out of order.
fn describe_misordered_indexes(indexes: [(&str, &LogIndex); 4]) -> String {
    let later = |nth| indexes.iter().skip(nth + 1);
    let pairs = indexes.iter().enumerate();
    let mut pairs = pairs.flat_map(|(nth, one)| later(nth).map(move |other| (one, other)));
    let found = pairs.find(|(one, other)| one.1 > other.1);
    found.map_or_else(String::new, |((name, index), (other, before))| {
        format!("{other} {before} is below {name} {index}")
    })
}

/// An invalid message that no correct peer would send.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StepError {
    /// The message is addressed to another peer, or comes from this peer itself.
    #[error("message from {from} to {to} was delivered to {id}")]
    Misaddressed { id: PeerId, from: PeerId, to: PeerId },
    /// A response from a peer that is not a member (TinyKV: `ErrStepPeerNotFound`).
    #[error("dropped {kind:?} from non-member {from}")]
    UnknownPeer { from: PeerId, kind: MessageKind },
    /// The term is zero, or a term, index or round exceeds 2^52.
    #[error("{kind:?} from {from} has term 0 or a number above 2^52")]
    OutOfRange { from: PeerId, kind: MessageKind },
    /// The entries of an append have a gap, or terms that decrease or exceed the message's term.
    #[error("invalid append from {from} in {term}: {after} follows {before}")]
    BrokenEntries { from: PeerId, term: Term, before: LogPosition, after: LogPosition },
    /// The message conflicts with a locally committed entry. This indicates a bug or data loss on
    /// one of the peers.
    #[error(
        "{from} sent {theirs} for index {index}, which is committed with {ours} \
         (commit {commit}); one of the two disks lost data"
    )]
    CommittedOverwritten {
        from: PeerId,
        /// The index of the conflicting entry.
        index: LogIndex,
        /// The entry's term according to the message.
        theirs: Term,
        /// The entry's term in the local log.
        ours: Term,
        commit: LogIndex,
    },
    /// The heartbeat's commit index is past the end of the local log. A leader never sends a commit
    /// index beyond what the follower has acknowledged, so the local disk has lost entries.
    #[error(
        "{from} sent commit index {commit}, but this peer's log ends at {last}; \
         this disk lost acknowledged entries"
    )]
    CommitBeyondLog {
        from: PeerId,
        /// The commit index in the heartbeat.
        commit: LogIndex,
        last: LogIndex,
    },
    /// Another peer claims to be leader in this leader's term, which means that a voter voted
    /// twice.
    #[error("{from} and this peer are both leaders in {term}; a voter voted twice")]
    RivalLeader { from: PeerId, term: Term },
    /// The snapshot's membership does not contain this peer.
    #[error("snapshot {last} from {from} does not include this peer")]
    NotInSnapshot { from: PeerId, last: LogPosition },
    /// The snapshot ends at index 0, at term 0, or in a later term than the message's.
    #[error("snapshot from {from} ends at {last}, which is invalid in {term}")]
    ImpossibleSnapshot { from: PeerId, term: Term, last: LogPosition },
    #[error("snapshot from {from} has an invalid membership: {error}")]
    BadSnapshot { from: PeerId, error: ConfigError },
    /// A follower acknowledged entries past the end of the leader's log.
    #[error("{from} claims to match up to {index}, but the leader's log ends at {last}")]
    MatchBeyondLog {
        from: PeerId,
        /// The match index that the follower reports.
        index: LogIndex,
        /// The leader's last index.
        last: LogIndex,
    },
    /// An injected bug simulates a panic, because a real one would abort every store that shares a
    /// WebAssembly instance. The host must stop the peer.
    #[error("panic: {message}")]
    Panic { message: &'static str },
}

/// A membership change that is invalid for the current membership.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ConfChangeError {
    /// The group must leave its joint configuration before it accepts another change.
    #[error("leave the joint configuration first")]
    StillJoint,
    /// The change requests leaving a joint configuration, but the group is not in one.
    #[error("cannot leave a configuration that is not joint")]
    NotJoint,
    /// The change is obsolete: the peer received a snapshot that includes the change before the
    /// host applied its entry.
    #[error("the change is superseded by a newer snapshot")]
    BehindSnapshot,
    #[error("cannot remove all voters")]
    NoVoters,
}

/// The reason why a leadership transfer cannot start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TransferError {
    #[error("cannot transfer leadership to non-voter {to}")]
    NotAVoter { to: PeerId },
    #[error("no known leader; retry after the next election")]
    NoLeader,
}

/// The reason why a read cannot start. The caller may retry later.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    #[error("no known leader; retry after the next election")]
    NoLeader,
    #[error("too many pending reads (limit {limit}); retry later")]
    TooMany { limit: usize },
}

/// The reason why the log cannot be compacted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CompactError {
    /// Entries can be dropped only after the state machine has applied them.
    #[error("cannot compact to {to}: the applied index is {applied}")]
    NotApplied { to: LogIndex, applied: LogIndex },
}

/// The reason why a snapshot provided by the host cannot be sent to the follower.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SnapshotError {
    /// The follower no longer needs a snapshot, or this peer is no longer the leader.
    #[error("{to} no longer needs a snapshot")]
    NotWanted { to: PeerId },
    /// Entries between the snapshot's end and the log's first entry are missing, so the follower
    /// could not continue with appends.
    #[error("the snapshot ends at {last}, but the log starts after {truncated}; take a newer one")]
    TooOld { last: LogPosition, truncated: LogPosition },
    /// The snapshot ends past the applied index, or its term does not match the log.
    #[error("the snapshot ends at {last}, which is not an applied entry of this log")]
    NotInLog { last: LogPosition },
}

/// The reason why a proposal was rejected. Nothing was appended to the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    #[error("not the leader; propose to {}", match leader {
        Some(leader) => leader.to_string(),
        None => "the next leader".to_owned(),
    })]
    NotLeader { leader: Option<PeerId> },
    /// The leader rejects proposals during a leadership transfer (thesis, section 3.10).
    #[error("leadership is being transferred to {to}; retry later")]
    Transferring { to: PeerId },
    /// The leader is no longer a member of the group.
    #[error("this leader was removed from the group; retry on the new leader")]
    Removed,
    /// The proposal would exceed [`crate::Limits::uncommitted_bytes`].
    #[error("{bytes} uncommitted bytes would exceed the limit of {limit}; retry later")]
    TooMuchUncommitted {
        /// The total uncommitted bytes, including this proposal.
        bytes: usize,
        limit: usize,
    },
    #[error("the membership change at {index} is not applied yet; retry later")]
    ChangePending {
        /// The log index of the pending change.
        index: LogIndex,
    },
    #[error(transparent)]
    BadChange(#[from] ConfChangeError),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn error_message_includes_misordered_indexes() {
        for ([truncated, applied, commit, last], expected) in [
            ([3, 4, 4, 3], "last 3 is below applied 4"),
            ([3, 4, 5, 4], "last 4 is below commit 5"),
            ([5, 4, 5, 6], "applied 4 is below truncated 5"),
        ] {
            let [truncated, applied, commit, last] =
                [truncated, applied, commit, last].map(LogIndex::new);
            let error = ConfigError::IndexesOutOfOrder { truncated, applied, commit, last };
            let message = error.to_string();
            assert!(message.starts_with(expected), "{message}");
        }
    }
}
