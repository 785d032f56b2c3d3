//! Facts: records of what a peer did and why. They feed the invariant checkers and the UI.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::{ConfState, EntryBrief, LogIndex, LogPosition, ReadId, Role, Term};
use crate::id::PeerId;

/// The quorum tallies of the old and the new configuration during joint consensus. Each tally is
/// `(agreeing voters, total voters)`. A voter agrees by granting its vote or by storing an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct JointCount {
    pub old: (u32, u32),
    pub new: (u32, u32),
}

impl JointCount {
    /// Counts the voters for which `agrees` returns `true`. Returns `None` outside joint consensus.
    #[must_use]
    pub fn new(members: &ConfState, agrees: &dyn Fn(PeerId) -> bool) -> Option<Self> {
        let count = |voters: &[PeerId]| {
            let mut agreeing = 0;
            let mut total = 0;
            for voter in voters {
                agreeing += u32::from(agrees(*voter));
                total += 1;
            }
            (agreeing, total)
        };
        members
            .is_joint()
            .then(|| Self { old: count(&members.outgoing), new: count(&members.voters) })
    }
}

/// A change in a peer's Raft state, with the values that the decision was based on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum RaftFact {
    /// The peer entered a higher term, and has not voted in it yet.
    TermChanged {
        from: Term,
        to: Term,
    },
    /// The peer's role or known leader changed.
    RoleChanged {
        role: Role,
        leader: Option<PeerId>,
        term: Term,
        reason: RoleReason,
    },
    /// The peer decided whether to grant a vote request.
    VoteDecided {
        candidate: PeerId,
        term: Term,
        verdict: VoteVerdict,
        /// The candidate's last entry.
        candidate_last: LogPosition,
        /// This peer's last entry.
        own_last: LogPosition,
        pre_vote: bool,
    },
    /// A candidate counted a vote, possibly its own.
    VoteCounted {
        voter: PeerId,
        granted: bool,
        /// The number of granted votes so far.
        yes: u32,
        /// The number of rejections so far.
        no: u32,
        /// The number of votes that form a majority. During joint consensus, this refers to the
        /// larger of the two voter sets.
        needed: u32,
        /// The votes granted by the old and new voters, or `None` outside joint consensus.
        joint: Option<JointCount>,
        pre_vote: bool,
    },
    /// Entries were added to the end of the log.
    Appended {
        /// A leader reports each proposal separately, so one entry needs no allocation.
        entries: SmallVec<EntryBrief, 1>,
        /// The hash of the log up to and including the last appended entry.
        prefix_hash: u64,
    },
    /// The entries starting at `from` were deleted because they conflict with the leader's.
    ConflictsDeleted {
        from: LogIndex,
    },
    /// The log is persisted up to `to`.
    Durable {
        to: LogIndex,
    },
    /// The commit index increased.
    Committed {
        to: LogIndex,
        /// The hash of the log up to `to`.
        prefix_hash: u64,
        evidence: CommitEvidence,
    },
    /// The leader's replication progress for a follower changed.
    Progressed {
        peer: PeerId,
        matched: LogIndex,
        /// The next index to send.
        next: LogIndex,
        kind: ProgressKind,
    },
    /// An applied entry or a snapshot changed the membership.
    ConfChanged {
        conf_state: ConfState,
    },
    /// A leader sent a snapshot that covers the log up to `last`.
    SnapshotSent {
        to: PeerId,
        last: LogPosition,
    },
    /// A snapshot replaced the log up to `last`.
    SnapshotRestored {
        last: LogPosition,
        /// The hash of the leader's log up to `last`.
        prefix_hash: u64,
    },
    /// The log was compacted up to this entry.
    Compacted {
        to: LogPosition,
    },
    /// The leader started a leadership transfer, and rejects proposals until it ends.
    TransferStarted {
        to: PeerId,
        reason: TransferReason,
    },
    TransferEnded {
        to: PeerId,
        end: TransferEnd,
    },
    /// A leader received a read request (thesis, section 6.4).
    ReadAsked {
        /// The origin of the read request: the leader itself, or the follower that forwarded it.
        from: PeerId,
        id: ReadId,
        /// The commit index when the read arrived. The result of the read must include all entries
        /// up to this index.
        commit: LogIndex,
    },
    /// The leader confirmed that it is still the leader, so a read request can be served.
    ReadConfirmed {
        from: PeerId,
        id: ReadId,
        /// The read index. The peer that serves the read must first apply the log up to this index.
        index: LogIndex,
        evidence: ReadEvidence,
    },
    /// A follower rejected an append.
    AppendRefused {
        leader: PeerId,
        reason: AppendRefusal,
    },
}

/// The reason why an append was rejected (paper, figure 2, AppendEntries).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AppendRefusal {
    /// Rule 1: the leader's `term` is lower than the follower's `own` term.
    StaleTerm { term: Term, own: Term },
    /// Rule 2: the follower's log does not contain the entry before the new ones.
    Mismatch {
        /// The position of the entry that precedes the new entries in the leader's log.
        prev: LogPosition,
        /// The position of the follower's entry at `prev.index`, or of its last entry if its log is
        /// shorter.
        own: LogPosition,
    },
}

/// How a leader replicates to a follower (etcd: `ProgressState`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ProgressKind {
    /// The leader sends one append at a time until it finds where the logs match.
    Probe,
    /// The leader pipelines appends without waiting for responses.
    Replicate,
    /// The leader waits for the follower to install a snapshot.
    Snapshot,
}

/// Why a leadership transfer started.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TransferReason {
    Requested,
    /// The leader's disk has not completed a write for an election timeout.
    DiskStalled,
}

/// How a leadership transfer ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum TransferEnd {
    /// The leader that started the transfer stepped down.
    Deposed,
    /// The transfer did not complete within an election timeout.
    TimedOut,
    /// Another transfer was requested.
    Canceled,
    /// The target is no longer a voter.
    Removed,
}

/// How the leader confirmed its leadership for a read request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadEvidence {
    /// A quorum acknowledged a heartbeat round that was sent after the read arrived.
    Round {
        /// The first heartbeat round that was sent after the read arrived.
        needed: u64,
        /// The latest round that each voter acknowledged.
        answered: Vec<(PeerId, u64)>,
    },
    /// The leader's lease was still valid.
    Lease {
        /// The time on the leader's clock, in microseconds.
        now_us: u64,
        /// The lease expiry time on the leader's clock, in microseconds.
        until_us: u64,
    },
}

/// Why a peer changed its role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoleReason {
    /// The peer started.
    Started,
    /// The election timeout of `ticks` ticks expired.
    ElectionTimeout { ticks: u32 },
    /// The user requested an election.
    Requested,
    /// The peer received a message with a higher term.
    HigherTerm,
    /// The peer received a message from the leader of the current term.
    LeaderContact,
    /// The candidate received a majority of votes.
    Won,
    /// Too many voters rejected the candidate for it to win.
    Lost,
    /// The pre-candidate received a majority of pre-votes.
    PreVoteWon,
    /// The leader is transferring leadership to this peer.
    LeaderTransfer,
    /// No quorum responded to the leader within an election timeout.
    QuorumLost,
    /// The leader or candidate stepped down because it is no longer a voter.
    Removed,
    /// The candidate stepped down because it learned of a committed membership change that it has
    /// not applied yet.
    ChangeLearned,
    /// The user reset the peer's known leader to none (etcd: `ForgetLeader`).
    LeaderForgotten,
}

/// The decision on a vote request (paper, sections 5.2 and 5.4.1).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum VoteVerdict {
    Granted,
    /// Rejected: this peer already voted for another candidate in this term.
    AlreadyVoted {
        vote: PeerId,
    },
    /// Rejected: this term already has a leader.
    HasLeader {
        leader: PeerId,
    },
    /// Rejected: the candidate's log is less up to date than this peer's.
    LogBehind,
    /// Rejected: the request's term is lower than this peer's.
    StaleTerm {
        own: Term,
    },
    /// Ignored: the leader contacted this peer within the minimum election timeout, and the request
    /// is not part of a leadership transfer.
    LeaderActive {
        /// The active leader, or `None` if this peer has just started. After a start, a peer
        /// ignores vote requests for the minimum election timeout, because it may have acknowledged
        /// a leader's lease that is still valid.
        leader: Option<PeerId>,
    },
}

/// Why a peer increased its commit index.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CommitEvidence {
    /// A majority stores an entry of the leader's own term (paper, section 5.4.2).
    Quorum {
        /// The match index of each voter. For the leader, this is its persisted index.
        matched: Vec<(PeerId, LogIndex)>,
        /// The term of the entry at the new commit index.
        term: Term,
        /// How many old and new voters have the newly committed entry, or `None` outside joint
        /// consensus.
        joint: Option<JointCount>,
    },
    /// The leader sent its commit index, and the log matches the leader's up to `matched`.
    Leader { leader_commit: LogIndex, matched: LogIndex },
    /// A vote request or response referred to a committed entry that is also in this peer's log.
    Vote { from: PeerId, committed: LogPosition },
    /// The peer restarted and loaded the commit index from its disk.
    Restart,
}
