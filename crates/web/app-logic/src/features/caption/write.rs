//! Follows a write from the client to the logs of a quorum and back.

use frames::{Frame, OperationFrame, OperationState, StoreFrame};
use i18n::{Key, key, message};
use types::{
    raft::{LogIndex, LogPosition, Role},
    store::{ColumnFamily, Command, CommandResult},
};

use super::{
    Caption,
    leadership::{Leadership, Quorum, find_store, is_running, peers, reaches_quorum},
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

    /// A sentence for a caption that is about something else.
    pub(super) fn describe_waiting(self) -> Option<Message> {
        self.is_open().then(|| self.message(key!("caption-write-waiting")))
    }

    /// Returns `None` while the write only waits for a leader, which is then the bigger news.
    pub(super) fn describe(self, leadership: Leadership<'_>) -> Option<Caption> {
        Some(match &self.operation.state {
            OperationState::Open => self.describe_progress(leadership)?,
            OperationState::Done {
                result: CommandResult::CompareAndSet { swapped: false, .. },
                ..
            } => Caption::new(self.message(key!("caption-write-failed")))
                .detail(message!("caption-write-not-swapped"))
                .warning(),
            OperationState::Done { .. } => self.describe_commit(),
            OperationState::Failed { error, .. } => {
                let reason = describe_reply_error(error);
                Caption::new(self.message(key!("caption-write-failed")))
                    .detail(message!("caption-write-error", reason))
                    .warning()
            }
            OperationState::Unknown { .. } => {
                let cut_off = self
                    .asked()
                    .filter(|store| is_running(store) && !reaches_quorum(self.frame, store));
                Caption::new(self.message(key!("caption-write-unknown")))
                    .details(
                        cut_off.map(|store| {
                            store_message(key!("caption-write-no-majority"), store.id)
                        }),
                    )
                    .detail(message!("caption-write-may-commit"))
                    .warning()
            }
            OperationState::NeverSent { .. } => {
                Caption::new(self.message(key!("caption-write-failed")))
                    .detail(message!("caption-write-gave-up"))
                    .warning()
            }
        })
    }

    fn describe_progress(self, leadership: Leadership<'_>) -> Option<Caption> {
        let Some((entry, proposer)) = self.entry().zip(self.proposer()) else {
            leadership.leader()?;
            let detail = match self.asked().filter(|store| !is_running(store)) {
                Some(store) => store_message(key!("caption-write-to-stopped"), store.id),
                None => message!("caption-write-to-leader"),
            };
            return Some(Caption::new(self.message(key!("caption-write-sending"))).detail(detail));
        };
        let by_proposer = |key| message!(store_message(key, proposer.id), write = self.text());
        if proposer.commit >= entry.index {
            let detail = message!("caption-write-replying");
            return Some(
                Caption::new(by_proposer(key!("caption-write-committed-by"))).detail(detail),
            );
        }

        let caption = if reaches_quorum(self.frame, proposer) {
            Caption::new(by_proposer(key!("caption-write-replicating")))
        } else {
            Caption::new(by_proposer(key!("caption-write-stuck"))).warning()
        };
        Some(caption.details(describe_replication(self.frame, proposer, entry.index)))
    }

    fn describe_commit(self) -> Caption {
        let position =
            self.entry().map(|entry| message!("caption-write-index", index = entry.index.get()));
        let is_correct_raft = self.frame.stores.iter().all(|store| store.rules.is_none());
        Caption::new(self.message(key!("caption-write-committed")))
            .details(is_correct_raft.then(|| message!("caption-write-durable")))
            .details(position)
    }

    /// The position of the write's newest entry, if it is in the log of the shown region.
    fn entry(self) -> Option<LogPosition> {
        let logged =
            self.frame.logged.iter().rfind(|logged| logged.operation == self.operation.id)?;
        (logged.region == self.frame.region.id).then_some(logged.at)
    }

    /// The store to which the client last sent the write.
    fn asked(self) -> Option<&'a StoreFrame> {
        find_store(self.frame, self.operation.asked?)
    }

    /// The store that appended the entry, if it still acts as the leader of that term.
    fn proposer(self) -> Option<&'a StoreFrame> {
        let term = self.entry()?.term;
        peers(self.frame).find(|store| store.role == Role::Leader && store.term == term)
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

/// Says how many voters must save the leader's uncommitted entry at `index`, and how many have.
pub(super) fn describe_replication(
    frame: &Frame,
    leader: &StoreFrame,
    index: LogIndex,
) -> [Message; 2] {
    let quorum = Quorum::new(frame, leader);
    let has_saved =
        |voter| find_store(frame, voter).is_some_and(|store| store.has_persisted(leader, index));
    let count = quorum.count(has_saved);
    let progress = if quorum.is_reached(has_saved) {
        message!("caption-write-acknowledging", store = leader.id.to_string())
    } else {
        message!("caption-write-saved", count)
    };
    [quorum.message(key!("caption-write-needs")), progress]
}
