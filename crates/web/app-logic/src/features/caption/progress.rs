//! The phases of an administrative request that is in progress.

use frames::{
    EntrySummary, OperationState, ProcessStatus, SchedulerCommandKind, StoreFrame, action::Action,
};
use i18n::{key, message};
use types::{
    id::StoreId,
    raft::LogIndex,
    scheduler::{OperatorRequest, OperatorStep},
    store::AdminCommand,
};

use super::{
    Caption, leadership::Leadership, report::Report, scheduler::describe_step, snapshot,
    store_message, write::describe_replication,
};
use crate::text::{Message, format::join_stores};

impl Report<'_> {
    /// The title says what the request will do, and the details say how far it has come.
    pub(super) fn describe_progress(self, leadership: Leadership<'_>) -> Caption {
        let leader = leadership.leader().filter(|_| self.is_region_shown());
        let caption = self.describe_goal();
        if self.is_waiting() {
            return caption.detail(message!("caption-request-waiting"));
        }
        if let Some(transfer) = snapshot::describe_transfer(self.frame) {
            if self.snapshot_receiver().is_some() {
                return caption.detail(message!("caption-snapshot-under-way"));
            }
            return caption.detail(transfer.title).details(transfer.details);
        }
        if let Some(leader) = leader
            && let Some(index) = self.uncommitted_entry(leader)
        {
            if leader.summaries.contains(&(index, EntrySummary::Probe)) {
                return caption.detail(store_message(key!("caption-probing"), leader.id));
            }
            return caption
                .detail(self.describe_entry(index))
                .details(describe_replication(self.frame, leader, index));
        }
        caption.detail(self.describe_wait())
    }

    fn describe_goal(self) -> Caption {
        let on = |key, store: StoreId| message!(self.message(key), store = store.to_string());
        let merging = |target: String| message!(self.message(key!("caption-merging")), target);
        let title = match self.action() {
            Action::Admin { store, request } => match &request.command {
                AdminCommand::CompactLog { .. } => {
                    store_message(key!("caption-compacting"), *store)
                }
                AdminCommand::SendSnapshot { .. } => {
                    let receiver = self.snapshot_receiver().unwrap_or_default();
                    snapshot::describe_sending(*store, receiver)
                }
                AdminCommand::AddVoter { store } => on(key!("caption-joining"), *store),
                AdminCommand::ChangeVoters { voters } => {
                    message!(
                        self.message(key!("caption-changing-voters")),
                        new = join_stores(voters, " ")
                    )
                }
                AdminCommand::Step(OperatorStep::RemovePeer { peer }) => {
                    on(key!("caption-leaving"), peer.store)
                }
                AdminCommand::Step(OperatorStep::Split { .. }) => {
                    self.message(key!("caption-splitting"))
                }
                AdminCommand::Step(OperatorStep::Merge { target }) => merging(target.to_string()),
                _ => return self.describe_request(),
            },
            Action::Operator { request } => match request {
                OperatorRequest::AddPeer { store, .. } => on(key!("caption-joining"), *store),
                OperatorRequest::RemovePeer { store, .. } => on(key!("caption-leaving"), *store),
                OperatorRequest::MovePeer { from, to, .. } => {
                    message!(on(key!("caption-scheduler-moving"), *to), from = from.to_string())
                }
                OperatorRequest::TransferLeader { to, .. } => {
                    on(key!("caption-scheduler-transferring"), *to)
                }
                OperatorRequest::Split { .. } => self.message(key!("caption-splitting")),
                OperatorRequest::Merge { target, .. } => merging(target.to_string()),
                _ => return self.describe_request(),
            },
            _ => return self.describe_request(),
        };
        Caption::new(title)
    }

    /// The index of the entry that the request is waiting for, if the leader has appended it.
    fn uncommitted_entry(self, leader: &StoreFrame) -> Option<LogIndex> {
        let is_snapshot = self.snapshot_receiver().is_some();
        let (index, _) = leader.summaries.iter().find(|(index, summary)| {
            let is_relevant = match summary {
                EntrySummary::NoOp => is_snapshot,
                EntrySummary::Put { .. }
                | EntrySummary::Delete { .. }
                | EntrySummary::Append { .. }
                | EntrySummary::CompareAndSet { .. }
                | EntrySummary::Get { .. }
                | EntrySummary::Scan { .. }
                | EntrySummary::Batch { .. } => false,
                _ => !is_snapshot,
            };
            is_relevant && *index > leader.commit
        })?;
        Some(*index)
    }

    fn describe_entry(self, index: LogIndex) -> Message {
        match self.snapshot_receiver() {
            Some(receiver) => store_message(key!("caption-snapshot-no-op"), receiver),
            None => message!("caption-request-entry", index = index.get()),
        }
    }

    /// What the request is waiting for while it has no entry in the log.
    fn describe_wait(self) -> Message {
        let step = self.frame.scheduler_commands.iter().rev().find_map(|command| {
            let SchedulerCommandKind::Step { step, is_automatic: false } = &command.kind else {
                return None;
            };
            let is_current =
                command.region == self.region_id() && self.frame.is_outstanding(command);
            is_current.then(|| describe_step(step, command.store))
        });
        if let Some(step) = step {
            return step;
        }
        let has_open_write = self.frame.operations.iter().any(|operation| {
            operation.state == OperationState::Open && operation.command.is_write()
        });

        let has_changed = self.region().map(|entry| &entry.region) != self.before().region.as_ref();
        match self.action() {
            Action::Admin { store, request } => match request.command {
                AdminCommand::CompactLog { .. } if has_open_write => {
                    message!("caption-compact-after-write")
                }
                AdminCommand::SendSnapshot { .. } => message!("caption-snapshot-preparing"),
                AdminCommand::TransferLeader { .. } => message!("caption-transfer-rule"),
                _ if has_changed => message!("caption-request-applying"),
                _ => store_message(key!("caption-request-at-store"), *store),
            },
            _ if self.frame.scheduler == Some(ProcessStatus::Paused) => {
                message!("caption-scheduler-paused")
            }
            _ if has_changed => message!("caption-request-reporting"),
            _ => message!("caption-request-at-scheduler"),
        }
    }
}
