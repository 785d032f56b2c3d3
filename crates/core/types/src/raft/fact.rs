//! Facts: a peer reports what it did and why, for checkers, the page and *Why?*.

use serde::{Deserialize, Serialize};

use super::{ConfState, EntryBrief, LogIndex, LogPosition, ReadId, Role, Term};
use crate::id::PeerId;

/// During joint consensus: (voters that agreed, all voters) for the old and the new configuration.
/// A voter agrees by granting its vote or by storing an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct JointCount {
    pub old: (u32, u32),
    pub new: (u32, u32),
}

impl JointCount {
    /// Counts the voters for which `did` is true; absent outside joint consensus.
    #[must_use]
    pub fn of(members: &ConfState, did: &dyn Fn(PeerId) -> bool) -> Option<Self> {
        let count = |voters: &[PeerId]| {
            let add = |(some, all), voter: &PeerId| (some + u32::from(did(*voter)), all + 1);
            voters.iter().fold((0, 0), add)
        };
        members.is_joint().then(|| Self {
            old: count(&members.outgoing),
            new: count(&members.voters),
        })
    }
}

/// Something that happened in a peer's Raft state, with the values that the decision depended on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum RaftFact {
    /// The peer entered a higher term, and has not voted in it yet.
    TermChanged {
        from: Term,
        to: Term,
    },
    /// The peer changed its role, or follows another leader.
    RoleChanged {
        role: Role,
        leader: Option<PeerId>,
        term: Term,
        reason: RoleReason,
    },
    /// A vote request was answered.
    VoteDecided {
        candidate: PeerId,
        term: Term,
        verdict: VoteVerdict,
        /// The last entry of the candidate.
        candidate_last: LogPosition,
        /// The last entry of this peer.
        own_last: LogPosition,
        pre_vote: bool,
    },
    /// A candidate counted a vote. Its own vote counts, too.
    VoteCounted {
        voter: PeerId,
        granted: bool,
        /// The number of granted votes so far.
        yes: u32,
        /// The number of refused votes so far.
        no: u32,
        /// The size of a majority. During joint consensus, the majority of the larger voter set.
        needed: u32,
        /// The granted votes among the old and the new voters; absent outside joint consensus.
        joint: Option<JointCount>,
        pre_vote: bool,
    },
    /// Entries were added to the end of the log.
    Appended {
        entries: Vec<EntryBrief>,
        /// The hash of the whole log up to the last of them.
        prefix_hash: u64,
    },
    /// The entries from this index on were removed, because they conflict with the leader's.
    ConflictsDeleted {
        from: LogIndex,
    },
    /// The log is on the disk up to this index.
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
    /// A leader learned the match index of a follower.
    Progressed {
        peer: PeerId,
        matched: LogIndex,
        /// The next index to send.
        next: LogIndex,
        kind: ProgressKind,
    },
    /// The membership changed, by an applied entry or a snapshot.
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
        /// The hash of the leader's log up to there.
        prefix_hash: u64,
    },
    /// The log was compacted up to this entry.
    Compacted {
        to: LogPosition,
    },
    /// A leader started a leadership transfer. It accepts no proposals until that ends.
    TransferStarted {
        to: PeerId,
    },
    TransferEnded {
        to: PeerId,
        end: TransferEnd,
    },
    /// A leader received a read (thesis, section 6.4).
    ReadAsked {
        /// This peer, or the follower that forwarded the read.
        from: PeerId,
        id: ReadId,
        /// The commit index at that time. The read must see at least the state up to here.
        commit: LogIndex,
    },
    /// A leader answered a read.
    ReadConfirmed {
        from: PeerId,
        id: ReadId,
        /// The reader must apply this index first.
        index: LogIndex,
        evidence: ReadEvidence,
    },
    /// A follower refused a leader's entries.
    AppendRefused {
        leader: PeerId,
        reason: AppendRefusal,
    },
}

/// Why entries are refused (paper, figure 2, AppendEntries).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AppendRefusal {
    /// Rule 1: the leader's `term` is lower than the follower's `own` term.
    StaleTerm { term: Term, own: Term },
    /// Rule 2: the follower's log does not contain the entry before the new ones.
    Mismatch {
        /// The entry before the new ones.
        prev: LogPosition,
        /// The follower's entry at that index, or its last one if the log is shorter.
        own: LogPosition,
    },
}

/// How a leader replicates to a follower (etcd: `ProgressState`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ProgressKind {
    /// It sends one append at a time until it knows where the logs agree.
    Probe,
    /// It sends appends without waiting for the answers.
    Replicate,
    /// It waits until the follower has a snapshot.
    Snapshot,
}

/// How a leadership transfer ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum TransferEnd {
    /// A higher term began, so this peer is no longer the leader.
    Deposed,
    /// After an election timeout this peer was still the leader.
    TimedOut,
    /// Another transfer was requested.
    Cancelled,
    /// The target is no longer a voter.
    Removed,
}

/// Why a leader could answer a read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadEvidence {
    /// A quorum answered a round of heartbeats that was sent after the read had arrived.
    Round {
        /// The number of the first such round.
        needed: u64,
        /// The newest round that each voter answered.
        answered: Vec<(PeerId, u64)>,
    },
    /// Its lease was still valid.
    Lease {
        /// The time on its own clock, in microseconds.
        now_us: u64,
        /// The end of the lease on its own clock, in microseconds.
        until_us: u64,
    },
}

/// Why a peer changed its role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoleReason {
    /// Its store started.
    Started,
    /// It heard from no leader during the whole election timeout of this many ticks.
    ElectionTimeout { ticks: u32 },
    /// A person asked it to campaign.
    Asked,
    /// It received a message with a higher term.
    HigherTerm,
    /// It received a message from the leader of its term.
    LeaderHeard,
    /// A majority granted its vote.
    Won,
    /// A majority refused its vote.
    Lost,
    /// A majority would grant its vote.
    PreVoteWon,
    /// The leader transferred its leadership to it.
    TransferAsked,
    /// A leader did not hear from a quorum for an election timeout.
    QuorumLost,
    /// A leader or candidate is no longer a voter.
    Removed,
    /// A candidate learned that a committed entry, which it has not applied yet, changes the
    /// membership.
    ChangeLearned,
    /// A person asked it to forget its leader.
    LeaderForgotten,
}

/// The answer to a vote request (paper, sections 5.2 and 5.4.1).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum VoteVerdict {
    Granted,
    /// Refused: this peer already voted for another candidate in this term.
    AlreadyVoted {
        vote: PeerId,
    },
    /// Refused: this term has a leader.
    HasLeader {
        leader: PeerId,
    },
    /// Refused: the candidate's log is less up to date than that of this peer.
    LogBehind,
    /// Refused: the request has a lower term than this peer.
    StaleTerm {
        own: Term,
    },
    /// Not answered: this peer heard from its leader within the shortest election timeout, and the
    /// request is not part of a leadership transfer.
    LeaderLives {
        /// Absent if this peer has just started. It then refuses votes for the shortest election
        /// timeout, because a leader's lease may still rely on it.
        leader: Option<PeerId>,
    },
}

/// Why a peer increased its commit index.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CommitEvidence {
    /// A majority stores an entry of the leader's own term (paper, section 5.4.2).
    Quorum {
        /// The match index of each voter. That of the leader is its own durable index.
        matched: Vec<(PeerId, LogIndex)>,
        /// The term of the entry.
        term: Term,
        /// How many old and new voters store the entry; absent outside joint consensus.
        joint: Option<JointCount>,
    },
    /// The leader sent its commit index, and the log matches the leader's up to `matched`.
    Leader {
        leader_commit: LogIndex,
        matched: LogIndex,
    },
    /// A vote request or its answer named a committed entry that is also in this peer's log.
    Vote {
        from: PeerId,
        committed: LogPosition,
    },
    /// The peer restarted and loaded the commit index from its disk.
    Restart,
}
