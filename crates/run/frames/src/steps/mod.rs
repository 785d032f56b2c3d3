//! The steps that an operation takes through the stores: proposal, `Ready`, write batch, messages,
//! commit, apply and response. A replay of the recording produces them.

mod crash;

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;
use types::{
    admin::AdminState,
    event::EventId,
    id::{PeerId, RegionId, StoreId, WriteSeq},
    raft::{LogIndex, LogPosition, MessageKind, Term},
    store::{CommandResult, Region, ReplyError},
    time::VirtualTime,
    view::{Fact, PeerMemory, ReadyReport, RegionChange, RowView},
};

pub use self::crash::{Branch, CrashPoint, EntryProgress};
use crate::{EntrySummary, Frame, MessageDetail, MessageFrame, OperationState, action::Action};

/// What to step through.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Subject {
    /// The recorded action that equals `action` and is closest in time to `near`.
    Action {
        action: Action,
        near: VirtualTime,
        /// The number of equal actions that follow it at the same instant.
        repeats: usize,
    },
    /// The last recorded action that [has steps](Action::has_steps).
    LatestAction,
    /// A log entry from any source, such as a client or an election.
    Entry {
        at: LogPosition,
        /// A time at which the entry was in a log.
        seen: VirtualTime,
    },
}

impl Subject {
    /// Whether the subject is a client's read or write.
    #[must_use]
    pub const fn is_client_operation(&self) -> bool {
        matches!(self, Self::Action { action: Action::Submit { .. }, .. })
    }
}

/// The steps of one subject, on all stores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Steps {
    /// The subject, with the exact time of its action. Never [`Subject::LatestAction`].
    pub subject: Subject,
    /// The region in which the subject takes place.
    pub region: RegionId,
    /// In the order in which they happened. Never empty.
    pub steps: Vec<Step>,
    /// The number of steps that were left out because there are too many.
    pub omitted: usize,
    /// What became of the subject's log entries, or `None` if it has none.
    pub fate: Option<EntryFate>,
    /// `false` if the recording ends while the stores are still working on the subject.
    pub is_complete: bool,
}

/// What became of a proposed entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum EntryFate {
    /// A store has applied the entry.
    Applied { proposed_at: VirtualTime },
    /// A store has applied the entry, but rejected its request or found another value than it
    /// expected. For example, a split came before it in the log.
    AppliedWithoutEffect,
    /// The entry is in a log, and may still be committed.
    Undecided,
    /// The entry can never be committed.
    Lost,
}

/// One thing that happened to the subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    pub moment: StepMoment,
    /// The store that took the step, or `None` for the user, the client and the scheduler.
    pub store: Option<StoreId>,
    /// The region that the request was addressed to. A retry after a split may go to another one.
    pub region: RegionId,
    pub kind: StepKind,
    /// The store's own report of the step, if it makes one.
    pub fact: Option<Box<Fact>>,
}

/// The position of a step in the recording. A store handles a batch of inputs at once, so the steps
/// that it takes for one batch differ only in [`unsent_by`](Self::unsent_by).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepMoment {
    /// The last event of the step's round.
    pub event: EventId,
    pub at: VirtualTime,
    /// The time up to which the clock runs to show the step, so that its messages are under way.
    /// Nothing else happens until then. `None` shows the end of the round.
    pub shown_at: Option<VirtualTime>,
    /// The step's store, if the messages and responses of this round leave it only in a later step.
    /// They are not shown, and a crash discards them.
    pub unsent_by: Option<StoreId>,
}

impl StepMoment {
    /// A moment at which all messages of the round have left.
    #[must_use]
    pub const fn new(event: EventId, at: VirtualTime, shown_at: Option<VirtualTime>) -> Self {
        Self { event, at, shown_at, unsent_by: None }
    }

    /// Whether this moment comes after the round or the action of `other`.
    #[must_use]
    pub fn is_after(self, other: Self) -> bool {
        (self.event, self.at) > (other.event, other.at)
    }

    /// Removes the messages that have not left their store yet from the frame of this moment.
    pub fn remove_unsent(self, frame: &mut Frame) {
        let Some(store) = self.unsent_by else {
            return;
        };
        let has_left = |message: &MessageFrame| message.from != store || message.sent != self.at;
        frame.messages.retain(has_left);
        frame.lost.retain(|lost| has_left(&lost.message));
        frame.client_messages.retain(|message| {
            !message.is_reply || message.store != store || message.sent != self.at
        });
    }
}

/// What happened in a [`Step`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum StepKind {
    /// The user sent the request.
    Requested(Action),
    /// The store or the scheduler accepted the request without appending an entry yet.
    Accepted,
    /// The leader asked the scheduler for the IDs of new peers.
    AskedForIds,
    /// The leader appended an entry to its log in memory.
    Proposed {
        at: LogPosition,
        command: Option<EntrySummary>,
        /// Whether the leader keeps a callback, with which it responds to a client.
        has_callback: bool,
    },
    /// A follower appended the entry to its log in memory.
    Appended {
        at: LogPosition,
    },
    /// The part of a `Ready` that concerns the subject.
    Ready(Box<ReadyReport>),
    Sent {
        messages: Vec<SentMessage>,
        /// Whether the messages had to wait for a transaction.
        waited_for_disk: bool,
    },
    /// The store began a transaction.
    Write(Box<WriteBatch>),
    /// A transaction completed.
    Durable {
        purpose: WritePurpose,
    },
    /// A follower's acknowledgment reached the leader.
    Acknowledged {
        by: StoreId,
        index: LogIndex,
    },
    Committed {
        at: LogPosition,
        /// The voters that the leader counted. Empty on a follower.
        quorum: Vec<StoreId>,
    },
    /// The store applied the entry in memory.
    Applied {
        at: LogPosition,
    },
    /// The store deleted the entry, because it conflicts with a later leader's log.
    Overwritten {
        at: LogPosition,
    },
    /// The leader confirmed its leadership for a read that bypasses the log.
    ReadConfirmed {
        index: LogIndex,
    },
    Responded(Result<CommandResult, ReplyError>),
    /// The leader generated a snapshot and offered it to a follower.
    SnapshotGenerated {
        to: StoreId,
        last: LogPosition,
        voters: Vec<PeerId>,
        chunks: u32,
        bytes: u64,
    },
    /// The store dropped the log up to `to` from memory.
    Compacted {
        to: LogPosition,
    },
    RegionChanged {
        region: Box<Region>,
        by: RegionChange,
    },
    PeerCreated {
        region: RegionId,
        /// The message that has created the peer, or `None` if a split has.
        by: Option<MessageKind>,
    },
    PeerDestroyed {
        region: RegionId,
    },
    Elected {
        region: RegionId,
        term: Term,
    },
    Crashed(Box<CrashLoss>),
    /// The store started, and read the region's state records and log from its disk.
    Started(SavedRows),
    /// The state of a client operation in the end. Always the last step.
    OperationEnded(OperationState),
    /// The state of an administrative request in the end. Always the last step.
    RequestEnded(AdminState),
}

impl StepKind {
    /// The name by which a lesson refers to the step, such as `ready` or `write-log`.
    #[must_use]
    pub fn name(&self) -> String {
        let name: &str = self.into();
        match self.write_purpose() {
            Some(purpose) => format!("{name}-{}", <&str>::from(purpose)),
            None => name.to_owned(),
        }
    }

    /// The purpose of the transaction that the step begins or completes.
    #[must_use]
    pub fn write_purpose(&self) -> Option<WritePurpose> {
        match self {
            Self::Write(batch) => Some(batch.purpose),
            Self::Durable { purpose } => Some(*purpose),
            _ => None,
        }
    }

    /// Whether the store sends a message or a response in this step.
    #[must_use]
    pub const fn sends(&self) -> bool {
        matches!(
            self,
            Self::Sent { .. }
                | Self::Responded(_)
                | Self::AskedForIds
                | Self::SnapshotGenerated { .. }
        )
    }

    /// Whether the step is the same for every log entry, whatever the entry contains.
    #[must_use]
    pub fn is_replication(&self) -> bool {
        match self {
            Self::Appended { .. } | Self::Acknowledged { .. } | Self::Committed { .. } => true,
            Self::Ready(ready) => ready.snapshot.is_none(),
            Self::Sent { messages, .. } => messages.iter().all(|message| {
                matches!(message.kind, MessageKind::Append | MessageKind::AppendResponse)
            }),
            _ => matches!(
                self.write_purpose(),
                Some(WritePurpose::Log | WritePurpose::Vote | WritePurpose::Apply)
            ),
        }
    }
}

/// A message to another store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SentMessage {
    pub to: StoreId,
    pub kind: MessageKind,
    pub detail: MessageDetail,
}

/// The rows that one transaction changes for the subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WriteBatch {
    pub seq: WriteSeq,
    pub purpose: WritePurpose,
    /// In key order.
    pub rows: Vec<RowChange>,
    /// The number of changed rows that were left out because their table has too many.
    pub omitted: usize,
}

/// What a transaction does for the subject.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum WritePurpose {
    /// Persists new entries.
    Log,
    /// Persists a term or a vote.
    Vote,
    /// Persists applied data with the applied index.
    Apply,
    /// Deletes compacted entries.
    Compaction,
    /// Persists the range or the peers of a region, or creates a peer.
    Region,
    /// Deletes a peer's rows and leaves a tombstone.
    Destroy,
    /// Saves received chunks of a snapshot.
    Chunks,
    /// Deletes the state that a snapshot replaces.
    Clear,
    /// Writes the data of a snapshot.
    Install,
}

/// A row that a transaction changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RowChange {
    Added(RowView),
    Changed { before: Box<RowView>, after: RowView },
    Deleted(RowView),
}

impl RowChange {
    /// The row after the change, or the deleted row.
    #[must_use]
    pub const fn row(&self) -> &RowView {
        match self {
            Self::Added(row) | Self::Changed { after: row, .. } | Self::Deleted(row) => row,
        }
    }
}

/// The state records of a region on one disk, and its newest log rows.
pub type SavedRows = Vec<RowView>;

/// What a store had in memory when it crashed, and what it had on disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CrashLoss {
    /// `None` if the store had no peer of the region.
    pub memory: Option<PeerMemory>,
    pub saved: SavedRows,
    /// Whether a transaction was in progress. It either completes as a whole or has no effect.
    pub was_writing: bool,
}
