//! Checker results: which invariant was violated, where and when, and the steps leading up to it.

use std::fmt;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use strum::VariantArray;

use crate::{
    event::EventId,
    id::{ClientId, OperationId, PeerId, RegionId, StoreId},
    raft::{LogIndex, LogPosition, MessageKind, ReadId, Role, Term},
    store::{ColumnFamily, Command, CommandResult},
    time::VirtualTime,
};

/// A point in a cluster's history, identified by its virtual time and event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Moment {
    pub at: VirtualTime,
    /// The event that was handled at that time.
    pub event: EventId,
}

impl fmt::Display for Moment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "event {} at {} us", self.event, self.at)
    }
}

/// The checked invariants. R1 to R19 apply to a single Raft group, and M1 to M15 to multi-region
/// clusters.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, VariantArray,
)]
pub enum Invariant {
    /// R1: at most one leader per term, over the whole history (paper, section 5.2).
    ElectionSafety,
    /// R2: a leader never removes or overwrites entries of its own log (paper, section 5.3).
    LeaderAppendOnly,
    /// R3: if two logs have an entry with the same index and term, they are identical up to that
    /// entry (paper, section 5.3).
    LogMatching,
    /// R4: a new leader has all entries that were committed in earlier terms (paper, section 5.4).
    LeaderCompleteness,
    /// R5: replicas with the same applied index have the same state (paper, section 5.4.3).
    StateMachineSafety,
    /// R6: a committed entry is on the disks of a quorum. During joint consensus this means a
    /// majority of the old and of the new voters (etcd TLA+: `CommittedIsDurable`).
    CommittedOnQuorum,
    /// R7: a committed entry never changes, not even after restarts.
    CommittedImmutable,
    /// R8: the term, commit index, applied index, snapshot index and first log index never
    /// decrease. The term and the vote survive restarts.
    Monotonic,
    /// R9: a peer votes for at most one candidate in a term (paper, section 5.2).
    OneVotePerTerm,
    /// R10: a peer's log indexes satisfy `truncated <= snapshot <= applied <= committed <= last`
    /// and `applied <= durable`.
    Order,
    /// R11: a leader commits an entry by counting replicas only if the entry is from its own term
    /// (paper, section 5.4.2).
    CurrentTermCommit,
    /// R12: a peer sends or counts votes and acknowledgments only after persisting them (paper,
    /// figure 2).
    PersistBeforePromise,
    /// R13: at most one membership change is in progress, old and new quorums intersect, and
    /// only voters campaign (thesis, chapter 4).
    Membership,
    /// R14: a read sees everything that was committed when it began (thesis, section 6.4).
    ReadSafety,
    /// R15: a follower's match index is below its next index, the number of in-flight appends is
    /// limited, and no entries are sent to a follower that is waiting for a snapshot.
    Progress,
    /// R16: client histories are linearizable. Checked by the `linearizability` crate.
    Linearizable,
    /// R17: once all faults end, a group converges on one leader and identical logs, and accepts
    /// writes.
    Liveness,
    /// R18: a leader has the votes of a quorum. During joint consensus this means a majority of the
    /// old and of the new voters (paper, sections 5.2 and 6).
    ElectedByQuorum,
    /// R19: peers that have applied the same entries have the same membership, also after a restart
    /// or a snapshot.
    MembershipAgreement,
    /// M2: regions on the same store do not overlap.
    DisjointRanges,
    /// M4: a region's epoch never decreases, and replicas with the same epoch agree on the region's
    /// range and peers.
    EpochConsistency,
    /// M6: the two regions after a split cover exactly the old range.
    SplitCoverage,
    /// M8: a removed peer rejoins its group only through a later membership change, and its ID is
    /// never reused.
    RemovalPermanent,
    /// M1: the newest versions of all regions cover every key exactly once.
    KeyCoverage,
    /// M3: a command is executed only by a region that contains its key.
    ServedInRange,
    /// M5: a command is executed only if the region's version still matches the request's.
    EpochChecked,
    /// M7: a delayed split does not recreate a peer that has since been removed.
    StaleSplit,
    /// M9: a snapshot is installed completely, or not at all.
    AtomicSnapshot,
    /// M10: a disk contains only keys of its store's regions.
    DataInRange,
    /// M12: a peer that was removed from its group is destroyed eventually.
    PeerCleanup,
    /// M13: the scheduler never returns a region version older than one that it has already
    /// returned.
    MonotonicRoutes,
    /// M14: a disk transaction that spans several groups is atomic across all of them.
    AtomicBatch,
    /// M15: a split or a merge keeps all keys and values.
    DataPreserved,
    /// M11: a merge joins a frozen source to an adjacent target on the same stores, and is never
    /// both committed and rolled back.
    MergeSafety,
}

impl Invariant {
    pub const ALL: [Self; Self::VARIANTS.len()] =
        *Self::VARIANTS.first_chunk().expect("same length");

    /// The number in a multi-region invariant's label, such as 4 for M4, or `None` for a
    /// single-group invariant.
    const fn multi_region_number(self) -> Option<u8> {
        match self {
            Self::KeyCoverage => Some(1),
            Self::DisjointRanges => Some(2),
            Self::ServedInRange => Some(3),
            Self::EpochConsistency => Some(4),
            Self::EpochChecked => Some(5),
            Self::SplitCoverage => Some(6),
            Self::StaleSplit => Some(7),
            Self::RemovalPermanent => Some(8),
            Self::AtomicSnapshot => Some(9),
            Self::DataInRange => Some(10),
            Self::MergeSafety => Some(11),
            Self::PeerCleanup => Some(12),
            Self::MonotonicRoutes => Some(13),
            Self::AtomicBatch => Some(14),
            Self::DataPreserved => Some(15),
            _ => None,
        }
    }

    /// The number in the invariant's label, such as 3 for R3.
    #[must_use]
    pub const fn number(self) -> u8 {
        match self.multi_region_number() {
            Some(number) => number,
            None => self as u8 + 1,
        }
    }

    /// The label by which the page and the docs refer to the invariant, such as `R7`.
    #[must_use]
    pub fn label(self) -> String {
        format!("{}{}", self.label_prefix(), self.number())
    }

    /// `R` for a single-group invariant, `M` for a multi-region one.
    const fn label_prefix(self) -> char {
        if self.multi_region_number().is_some() { 'M' } else { 'R' }
    }

    /// The human-readable name of the invariant, such as "log matching" for R3.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::ElectionSafety => "election safety",
            Self::LeaderAppendOnly => "leader append-only",
            Self::LogMatching => "log matching",
            Self::LeaderCompleteness => "leader completeness",
            Self::StateMachineSafety => "state machine safety",
            Self::CommittedOnQuorum => "committed on quorum",
            Self::CommittedImmutable => "committed immutable",
            Self::Monotonic => "monotonic",
            Self::OneVotePerTerm => "one vote per term",
            Self::Order => "order",
            Self::CurrentTermCommit => "current-term commit",
            Self::PersistBeforePromise => "persist before promise",
            Self::Membership => "membership",
            Self::ReadSafety => "read safety",
            Self::Progress => "progress",
            Self::Linearizable => "linearizable history",
            Self::Liveness => "liveness",
            Self::ElectedByQuorum => "elected by quorum",
            Self::MembershipAgreement => "membership agreement",
            Self::DisjointRanges => "disjoint ranges",
            Self::EpochConsistency => "epoch consistency",
            Self::SplitCoverage => "split coverage",
            Self::RemovalPermanent => "permanent removal",
            Self::KeyCoverage => "key coverage",
            Self::ServedInRange => "served in range",
            Self::EpochChecked => "epoch checked",
            Self::StaleSplit => "stale split",
            Self::AtomicSnapshot => "atomic snapshot",
            Self::DataInRange => "data in range",
            Self::PeerCleanup => "peer cleanup",
            Self::MonotonicRoutes => "monotonic routes",
            Self::AtomicBatch => "atomic batch",
            Self::DataPreserved => "data preserved",
            Self::MergeSafety => "merge safety",
        }
    }
}

impl fmt::Display for Invariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.label(), self.name())
    }
}

/// An invariant violation. `Display` prints one line; `Debug` adds one line per trace step.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{invariant}: {store} in {region}, {term}, index {index}, {moment}: {message}")]
pub struct Violation {
    pub invariant: Invariant,
    /// The store that violated the invariant.
    pub store: StoreId,
    pub region: RegionId,
    /// The term that the violation concerns; by default the store's own term.
    pub term: Term,
    /// The log index that the violation concerns, or zero if there is none.
    pub index: LogIndex,
    pub moment: Moment,
    /// What happened and what was expected, in one line.
    pub message: String,
    /// The Raft group's most recent steps, oldest first. The last one violated the invariant.
    pub trace: Vec<TraceStep>,
}

impl fmt::Debug for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")?;
        self.trace.iter().try_for_each(|step| write!(f, "\n  {step}"))
    }
}

/// One step in the trace leading up to a violation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct TraceStep {
    pub moment: Moment,
    pub store: StoreId,
    pub seen: TraceEvent,
}

impl fmt::Display for TraceStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.moment, self.store, self.seen)
    }
}

/// What a store did in a [`TraceStep`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TraceEvent {
    /// The store started with this term and this last entry.
    Started(Term, LogPosition),
    /// The store's process exited.
    Down,
    /// The peer advanced to this term.
    Term(Term),
    /// The peer changed to this role in this term.
    Role(Role, Term),
    /// The peer voted for a candidate in a term.
    Voted(PeerId, Term),
    /// The peer rejected a candidate in a term.
    Refused(PeerId, Term),
    /// The candidate counted a peer's vote: granted (`true`) or rejected.
    Counted(PeerId, bool),
    /// The peer appended entries up to this position.
    Appended(LogPosition),
    /// The peer deleted the entries starting at this index.
    ConflictsDeleted(LogIndex),
    /// The log is persisted up to this index.
    Durable(LogIndex),
    /// The commit index advanced to this index.
    Committed(LogIndex),
    /// The applied index advanced to this index.
    Applied(LogIndex),
    /// Applied data was flushed to disk up to this index.
    Flushed(LogIndex),
    /// The leader updated a follower's match index and next index.
    Progressed(PeerId, LogIndex, LogIndex),
    /// The peer applied a new configuration. The fields are the number of voters and whether the
    /// configuration is joint.
    Membership(u32, bool),
    /// The leader generated a snapshot for a follower.
    SnapshotMade(PeerId, LogPosition),
    /// A snapshot replaced the log.
    SnapshotRestored(LogPosition),
    /// The log was compacted up to this entry.
    Compacted(LogPosition),
    /// The leader started a leadership transfer.
    TransferStarted(PeerId),
    /// The leadership transfer ended.
    TransferEnded(PeerId),
    /// The leader received a read request.
    ReadAsked(PeerId, ReadId),
    /// The leader confirmed the read index of a read request.
    ReadConfirmed(PeerId, ReadId, LogIndex),
    /// The peer persisted a term, a vote and the log up to this index.
    Disk(Option<Term>, Option<PeerId>, Option<LogIndex>),
    /// The peer sent a message: kind, receiver, term and index.
    Sent(MessageKind, PeerId, Term, LogIndex),
}

impl fmt::Display for TraceEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Started(term, last) => write!(f, "started in {term} with a log up to {last}"),
            Self::Down => f.write_str("went down"),
            Self::Term(term) => write!(f, "entered {term}"),
            Self::Role(role, term) => write!(f, "became {role:?} in {term}"),
            Self::Voted(peer, term) => write!(f, "voted for {peer} in {term}"),
            Self::Refused(peer, term) => write!(f, "refused to vote for {peer} in {term}"),
            Self::Counted(peer, true) => write!(f, "got a vote from {peer}"),
            Self::Counted(peer, false) => write!(f, "was rejected by {peer}"),
            Self::Appended(last) => write!(f, "appended up to {last}"),
            Self::ConflictsDeleted(from) => write!(f, "truncated its log at {from}"),
            Self::Durable(to) => write!(f, "persisted its log up to {to}"),
            Self::Committed(to) => write!(f, "committed up to {to}"),
            Self::Applied(to) => write!(f, "applied up to {to}"),
            Self::Flushed(to) => write!(f, "flushed up to {to}"),
            Self::Progressed(peer, matched, next) => {
                write!(f, "updated {peer} to match {matched}, next {next}")
            }
            Self::Membership(voters, false) => write!(f, "has {voters} voters"),
            Self::Membership(voters, true) => write!(f, "has {voters} voters (joint)"),
            Self::SnapshotMade(peer, last) => write!(f, "created snapshot {last} for {peer}"),
            Self::SnapshotRestored(last) => write!(f, "restored snapshot {last}"),
            Self::Compacted(to) => write!(f, "compacted its log up to {to}"),
            Self::TransferStarted(to) => write!(f, "started a transfer to {to}"),
            Self::TransferEnded(to) => write!(f, "ended the transfer to {to}"),
            Self::ReadAsked(from, id) => write!(f, "received read {} from {from}", id.0),
            Self::ReadConfirmed(from, id, index) => {
                write!(f, "confirmed read {} from {from} at {index}", id.0)
            }
            Self::Disk(term, vote, last) => fmt_disk_write(f, *term, *vote, *last),
            Self::Sent(kind, to, term, index) => {
                write!(f, "sent {kind:?} to {to} in {term}, index {index}")
            }
        }
    }
}

fn fmt_disk_write(
    f: &mut fmt::Formatter<'_>,
    term: Option<Term>,
    vote: Option<PeerId>,
    last: Option<LogIndex>,
) -> fmt::Result {
    f.write_str("wrote to its disk:")?;
    if let Some(term) = term {
        write!(f, " {term}")?;
    }
    if let Some(vote) = vote {
        write!(f, " vote {vote}")?;
    }
    match last {
        Some(last) => write!(f, " log up to {last}"),
        None => Ok(()),
    }
}

/// The results of the correctness checks on a running cluster so far.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Checks {
    /// The number of facts, messages and disk changes that were checked since the cluster was
    /// opened.
    pub checked: u64,
    /// The first violation. The invariant checks stop once a violation is found.
    pub broken: Option<Broken>,
    /// Whether the clients' history is linearizable.
    pub history: HistoryCheck,
}

/// A summary of a [`Violation`], without its message and trace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Broken {
    pub invariant: Invariant,
    pub store: StoreId,
    pub moment: Moment,
}

impl Violation {
    /// Returns the invariant, store and time, without the message and the trace.
    #[must_use]
    pub const fn summary(&self) -> Broken {
        Broken { invariant: self.invariant, store: self.store, moment: self.moment }
    }
}

/// Whether the clients' history so far is linearizable (R16).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct HistoryCheck {
    /// The number of operations checked.
    pub checked: u64,
    /// The number of history events waiting to be checked.
    pub behind: u64,
    pub verdict: HistoryVerdict,
    /// The latest violation that the user asked for. It does not affect `verdict`, and checking
    /// continues.
    pub attributed: Option<Box<Attributed>>,
}

impl HistoryCheck {
    /// The violation to show, with its cause if the user asked for it. An unexpected violation
    /// takes precedence.
    #[must_use]
    pub fn witness(&self) -> Option<(&NonLinearizable, Option<Cause>)> {
        match (&self.verdict, &self.attributed) {
            (HistoryVerdict::Broken(witness), _) => Some((witness, None)),
            (_, Some(attributed)) => Some((&attributed.witness, Some(attributed.cause))),
            (_, None) => None,
        }
    }
}

/// A user action that knowingly gives up linearizability.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cause {
    StaleRead,
}

/// A linearizability violation that a user action explains, so it does not indicate a bug.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attributed {
    pub cause: Cause,
    pub witness: NonLinearizable,
}

/// The result of a linearizability check.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum HistoryVerdict {
    /// Some sequential order of the operations is consistent with all responses so far.
    #[default]
    Linearizable,
    /// The check was inconclusive for a response on this key, because the search took too long or a
    /// timed-out write was dropped. No violation has been found.
    Undecided {
        /// The key's column family.
        cf: ColumnFamily,
        key: Bytes,
    },
    /// No sequential order is consistent with all responses. This verdict is final.
    Broken(Box<NonLinearizable>),
    /// The history is not checked, because the replay worker cannot run or part of the history was
    /// lost.
    Unchecked,
}

/// An operation whose response is inconsistent with every sequential order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NonLinearizable {
    /// The key's column family.
    pub cf: ColumnFamily,
    pub key: Bytes,
    pub operation: HistoryOp,
    /// The last few operations of a sequential order that is consistent with all earlier responses.
    pub prefix: Vec<HistoryOp>,
    /// The number of operations that precede `prefix` in the sequential order.
    pub earlier: u64,
}

/// An operation in a history, with its response.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryOp {
    pub client: ClientId,
    pub operation: OperationId,
    pub command: Command,
    /// The operation's result, or `None` if it is unknown.
    pub result: Option<CommandResult>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invariant_numbers_match_specification() {
        let single_group =
            Invariant::ALL.into_iter().filter(|invariant| invariant.label_prefix() == 'R');
        let numbers: Vec<u8> = single_group.map(Invariant::number).collect();
        assert_eq!(numbers, (1..=19).collect::<Vec<u8>>());
        let multi_region =
            Invariant::ALL.into_iter().filter(|invariant| invariant.label_prefix() == 'M');
        let mut numbers: Vec<u8> = multi_region.map(Invariant::number).collect();
        numbers.sort_unstable();
        assert_eq!(numbers, (1..=15).collect::<Vec<u8>>());
        assert_eq!(Invariant::SplitCoverage.to_string(), "M6 split coverage");
        assert_eq!(Invariant::CommittedOnQuorum.to_string(), "R6 committed on quorum");
    }

    #[test]
    fn violation_displays_as_one_line() {
        let violation = Violation {
            invariant: Invariant::ElectionSafety,
            store: StoreId::new(2),
            region: RegionId::new(1),
            term: Term::new(5),
            index: LogIndex::new(17),
            moment: Moment { at: VirtualTime::new(3_000), event: EventId { segment: 1, seq: 42 } },
            message: "two leaders".to_owned(),
            trace: vec![TraceStep {
                moment: Moment::default(),
                store: StoreId::new(2),
                seen: TraceEvent::Down,
            }],
        };
        let line = "R1 election safety: S2 in R1, T5, index 17, event 1.42 at 3000 us: two leaders";
        assert_eq!(violation.to_string(), line);
        assert_eq!(format!("{violation:?}"), format!("{line}\n  event 0.0 at 0 us S2 went down"));
    }

    #[test]
    fn trace_step_displays_as_one_line() {
        let step = TraceStep {
            moment: Moment::default(),
            store: StoreId::new(3),
            seen: TraceEvent::Disk(Some(Term::new(2)), Some(PeerId::new(1)), None),
        };
        assert_eq!(step.to_string(), "event 0.0 at 0 us S3 wrote to its disk: T2 vote P1");
    }
}
