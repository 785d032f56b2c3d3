//! Follows a write from the client to the logs of a quorum and back.

use frames::{EntryOutcome, Frame, LoggedOperation, OperationFrame, OperationState, StoreFrame};
use i18n::{Key, key, message};
use types::{
    raft::Role,
    store::{ColumnFamily, Command, CommandResult},
};

use super::{
    Caption,
    leadership::{Leadership, Quorum, find_store, is_running},
    report::Report,
    store_message,
};
use crate::text::{
    Message,
    format::elide_middle,
    variants::{command_text, describe_reply_error},
};

/// The maximum length of a command in a sentence.
const MAX_COMMAND_CHARS: usize = 28;

/// The most recent write of the page's client.
#[derive(Debug, Clone, Copy)]
pub(super) struct Write<'a> {
    pub(super) operation: &'a OperationFrame,
    frame: &'a Frame,
}

impl<'a> Write<'a> {
    /// The newest write. If it is still queued behind another one, that one is the news instead.
    pub(super) fn latest(frame: &'a Frame) -> Option<Self> {
        let writes = || frame.operations.iter().filter(|operation| operation.command.is_write());
        let newest = Self { operation: writes().next_back()?, frame };
        let is_queued = newest.is_open() && newest.operation.sendings == 0;
        let ahead = writes().find(|operation| is_queued && operation.state == OperationState::Open);
        Some(ahead.map_or(newest, |operation| Self { operation, frame }))
    }

    pub(super) fn is_open(self) -> bool {
        self.operation.state == OperationState::Open
    }

    /// Whether the write has committed only after the action of `report`.
    pub(super) fn is_committed_since(self, report: Report<'_>) -> bool {
        if let OperationState::Done { at, .. } = self.operation.state {
            return at > report.at();
        }
        self.entry().is_some_and(|entry| {
            entry.outcome == EntryOutcome::Committed
                && entry.region == report.region_id()
                && report.before().peers.iter().all(|peer| peer.commit < entry.at.index)
        })
    }

    /// A sentence for a caption that is about something else.
    pub(super) fn describe_waiting(self) -> Option<Message> {
        let is_undecided =
            self.entry().is_some_and(|entry| entry.outcome == EntryOutcome::Undecided);
        (self.is_open() || is_undecided).then(|| self.message(key!("caption-write-waiting")))
    }

    /// Returns `None` while the write only waits for a leader, which is then the bigger news.
    pub(super) fn describe(self, leadership: Leadership<'_>) -> Option<Caption> {
        self.describe_outcome(leadership).or_else(|| self.describe_progress(leadership))
    }

    /// Says what the cluster did with the write, and then what the client knows. Returns `None`
    /// while the cluster has not decided.
    pub(super) fn describe_outcome(self, leadership: Leadership<'_>) -> Option<Caption> {
        Some(match &self.operation.state {
            // The proposer's reply is about to say whether the command had an effect.
            OperationState::Open => {
                self.describe_survival(leadership)?.detail(message!("caption-write-no-answer"))
            }
            OperationState::Done {
                result: CommandResult::CompareAndSet { swapped: false, .. },
                ..
            } => Caption::new(self.message(key!("caption-write-failed")))
                .detail(message!("caption-write-not-swapped"))
                .warning(),
            OperationState::Done { .. } => {
                self.describe_survival(leadership).unwrap_or_else(|| self.describe_commit())
            }
            OperationState::Failed { error, .. } => {
                let reason = describe_reply_error(error);
                Caption::new(self.message(key!("caption-write-failed")))
                    .detail(message!("caption-write-error", reason))
                    .warning()
            }
            OperationState::Unknown { .. } => {
                self.describe_unanswered(leadership)?.detail(message!("caption-write-no-answer"))
            }
            OperationState::NeverSent { .. } => {
                Caption::new(self.message(key!("caption-write-failed")))
                    .detail(message!("caption-write-gave-up"))
                    .warning()
            }
        })
    }

    /// A timeout is not a failure: a copy of the request may still wait in the network or in a
    /// paused store. So this only says what has happened so far.
    fn describe_unanswered(self, leadership: Leadership<'_>) -> Option<Caption> {
        let warning = |title, reason| Caption::new(self.message(title)).detail(reason).warning();
        match self.entry().map(|entry| entry.outcome) {
            Some(EntryOutcome::Committed) => self
                .describe_survival(leadership)
                .or_else(|| Some(Caption::new(self.message(key!("caption-write-committed"))))),
            Some(EntryOutcome::Undecided) => None,
            Some(EntryOutcome::Lost) => {
                Some(warning(key!("caption-write-entry-lost"), message!("caption-write-lost")))
            }
            None => Some(warning(
                key!("caption-write-not-appended"),
                message!("caption-write-may-arrive"),
            )),
        }
    }

    /// Returns `None` unless the entry is committed, and has outlived the term of its leader.
    fn describe_survival(self, leadership: Leadership<'_>) -> Option<Caption> {
        let (entry, leader) = (self.entry()?, leadership.leader()?);
        let is_inherited = entry.region == self.frame.region.id && entry.at.term < leader.term;
        if entry.outcome != EntryOutcome::Committed || !is_inherited {
            return None;
        }
        let reason = store_message(key!("caption-write-inherited"), leader.id);
        Some(Caption::new(self.message(key!("caption-write-survived"))).detail(reason))
    }

    fn describe_progress(self, leadership: Leadership<'_>) -> Option<Caption> {
        let leader = self.proposer().or(leadership.leader())?;
        let caption = if self.frame.reaches_quorum(leader.id) {
            Caption::new(self.message(key!("caption-writing")))
        } else {
            let stuck = store_message(key!("caption-write-stuck"), leader.id);
            Caption::new(message!(stuck, write = self.text())).warning()
        };

        let client = if self.is_open() {
            let stopped = self.asked().filter(|store| !is_running(store));
            stopped.map(|store| store_message(key!("caption-write-to-stopped"), store.id))
        } else {
            Some(message!("caption-write-may-commit"))
        };
        Some(
            caption
                .detail(Quorum::new(self.frame, leader).message(key!("caption-write-needs")))
                .details(client),
        )
    }

    fn describe_commit(self) -> Caption {
        let position =
            self.entry().map(|entry| message!("caption-write-index", index = entry.at.index.get()));
        let is_correct_raft = self.frame.stores.iter().all(|store| store.rules.is_none());
        Caption::new(self.message(key!("caption-write-committed")))
            .details(is_correct_raft.then(|| message!("caption-write-durable")))
            .details(position)
    }

    /// The write's committed entry, or else its newest one.
    fn entry(self) -> Option<&'a LoggedOperation> {
        self.frame
            .logged
            .iter()
            .filter(|logged| logged.operation == self.operation.id)
            .max_by_key(|logged| logged.outcome == EntryOutcome::Committed)
    }

    /// The store to which the client last sent the write.
    fn asked(self) -> Option<&'a StoreFrame> {
        find_store(self.frame, self.operation.asked?)
    }

    /// The store that has the request, if it acts as a leader.
    fn proposer(self) -> Option<&'a StoreFrame> {
        self.asked().filter(|store| is_running(store) && store.role == Role::Leader)
    }

    fn message(self, key: Key) -> Message {
        message!(key, write = self.text())
    }

    /// The command, without the name of a plain put or a compare-and-set: `x = 1`, `x = 1 → 2`.
    fn text(self) -> String {
        let command = &self.operation.command;
        let text = command_text(command);
        let short = match command {
            Command::Put { cf: ColumnFamily::Default, .. } => text.trim_start_matches("put "),
            Command::CompareAndSet { .. } => text.trim_start_matches("compare-and-set "),
            _ => &text,
        };
        elide_middle(short, MAX_COMMAND_CHARS)
    }
}
