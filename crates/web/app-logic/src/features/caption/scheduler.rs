//! The replicas and leaders that the scheduler moves by itself.

use frames::{Frame, RegionFrame, SchedulerCommand, SchedulerCommandKind};
use i18n::{Key, key, message};
use types::{id::StoreId, scheduler::OperatorStep};

use super::{
    Caption, NEWS_US, leadership::find_store, report::Report, result::voters, store_message,
};
use crate::text::Message;

/// Describes the scheduler's latest move, if it has taken a step since the latest action.
pub(super) fn describe(frame: &Frame, report: Option<Report<'_>>) -> Option<Caption> {
    let since = report.and_then(Report::end).unwrap_or_default();
    let recent = frame
        .scheduler_commands
        .iter()
        .filter(|command| command.sent > since && frame.now.since(command.last_sent) < NEWS_US);
    // Several regions can move at once. The shown one wins while its step is outstanding.
    let command =
        recent.filter(|command| automatic_step(command).is_some()).max_by_key(|command| {
            (command.region == frame.region.id && frame.is_outstanding(command), command.sent)
        })?;
    let region = frame.regions.iter().find(|entry| entry.region.id == command.region)?;
    Move { frame, command, region }.describe()
}

/// Says what the scheduler has asked `leader` to do for a request of the user.
pub(super) fn describe_step(step: &OperatorStep, leader: StoreId) -> Message {
    let about = |key, store| message!(store_message(key, store), leader = leader.to_string());
    match step {
        OperatorStep::AddPeer { peer } => about(key!("caption-step-add"), peer.store),
        OperatorStep::AddLearner { peer } => {
            store_message(key!("caption-step-learner"), peer.store)
        }
        OperatorStep::PromoteLearner { peer } => {
            store_message(key!("caption-step-promote"), peer.store)
        }
        OperatorStep::RemovePeer { peer } => about(key!("caption-step-remove"), peer.store),
        OperatorStep::TransferLeader { to } => about(key!("caption-step-transfer"), to.store),
        OperatorStep::Split { .. } => store_message(key!("caption-step-split"), leader),
        OperatorStep::Merge { .. } => store_message(key!("caption-step-merge"), leader),
    }
}

const fn automatic_step(command: &SchedulerCommand) -> Option<&OperatorStep> {
    match &command.kind {
        SchedulerCommandKind::Step { step, is_automatic: true } => Some(step),
        _ => None,
    }
}

/// An operator, as far as its latest command reveals it.
#[derive(Debug, Clone, Copy)]
struct Move<'a> {
    frame: &'a Frame,
    command: &'a SchedulerCommand,
    region: &'a RegionFrame,
}

impl Move<'_> {
    fn describe(self) -> Option<Caption> {
        let step = automatic_step(self.command)?;
        let is_outstanding = self.frame.is_outstanding(self.command);
        let progress = is_outstanding.then(|| describe_step(step, self.command.store));
        let caption = match step {
            OperatorStep::AddPeer { peer }
            | OperatorStep::AddLearner { peer }
            | OperatorStep::PromoteLearner { peer } => self.describe_addition(peer.store)?,
            OperatorStep::RemovePeer { peer } => self.describe_removal(peer.store)?,
            // A leader hands over before its own replica is removed.
            OperatorStep::TransferLeader { .. } if self.has_extra_replica() => {
                Caption::new(self.on(key!("caption-scheduler-moving-to"), self.destination()?))
            }
            OperatorStep::TransferLeader { to } if self.region.leader == Some(to.store) => {
                Caption::new(self.on(key!("caption-scheduler-transferred"), to.store))
            }
            OperatorStep::TransferLeader { to } if is_outstanding => {
                Caption::new(self.on(key!("caption-scheduler-transferring"), to.store))
            }
            _ => return None,
        };
        Some(caption.details(progress).detail(message!("caption-scheduler-role")))
    }

    fn describe_addition(self, store: StoreId) -> Option<Caption> {
        let is_member = self.region.region.peer_on(store).is_some();
        if !is_member && !self.frame.is_outstanding(self.command) {
            return None;
        }
        let replicas = self.region.region.peers.len() as u64 + u64::from(!is_member);
        let is_voter = voters(&self.region.region, &self.region.learners).contains(&store);
        let title = if replicas > self.frame.settings.scheduler_options().max_replicas {
            self.on(key!("caption-scheduler-moving-to"), store)
        } else if is_voter {
            self.on(key!("caption-scheduler-added"), store)
        } else {
            self.on(key!("caption-scheduler-adding"), store)
        };
        let is_catching_up = is_member && !is_voter && !self.frame.is_outstanding(self.command);
        Some(
            Caption::new(title).details(
                is_catching_up.then(|| store_message(key!("caption-step-learner"), store)),
            ),
        )
    }

    fn describe_removal(self, from: StoreId) -> Option<Caption> {
        let is_done = self.region.region.peer_on(from).is_none();
        if !is_done && !self.frame.is_outstanding(self.command) {
            return None;
        }
        let Some(to) = self.destination() else {
            let key = if is_done {
                key!("caption-scheduler-removed")
            } else {
                key!("caption-scheduler-removing")
            };
            return Some(Caption::new(self.on(key, from)));
        };
        let key = if is_done {
            key!("caption-scheduler-moved")
        } else {
            key!("caption-scheduler-moving")
        };
        let count = |store| find_store(self.frame, store).map(|store| store.regions);
        let counts = count(from).zip(count(to)).map(|(from_count, to_count)| {
            message!(
                store_message(key!("caption-replica-counts"), to),
                count = to_count,
                from = from.to_string(),
                others = from_count
            )
        });
        Some(Caption::new(message!(self.on(key, to), from = from.to_string())).details(counts))
    }

    fn has_extra_replica(self) -> bool {
        self.region.region.peers.len() as u64 > self.frame.settings.scheduler_options().max_replicas
    }

    /// The store that has gained a replica earlier in the same operator.
    fn destination(self) -> Option<StoreId> {
        let earlier =
            self.frame.scheduler_commands.iter().rev().filter(|other| {
                other.region == self.command.region && other.sent < self.command.sent
            });
        match earlier
            .filter_map(automatic_step)
            .find(|step| !matches!(step, OperatorStep::TransferLeader { .. }))?
        {
            OperatorStep::AddPeer { peer }
            | OperatorStep::AddLearner { peer }
            | OperatorStep::PromoteLearner { peer } => Some(peer.store),
            _ => None,
        }
    }

    fn on(self, key: Key, store: StoreId) -> Message {
        message!(store_message(key, store), region = self.command.region.to_string())
    }
}
