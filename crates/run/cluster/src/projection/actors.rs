//! Tracks the messages of the UI client and the commands of the scheduler.

use std::collections::VecDeque;

use frames::{ClientMessage, SchedulerCommand, SchedulerCommandKind};
use types::{id::StoreId, scheduler::FromScheduler, time::VirtualTime};

const MAX_SCHEDULER_COMMANDS: usize = 16;

/// What the client and the scheduler have sent. The event queue does not record when.
#[derive(Debug, Clone, Default)]
pub(crate) struct Actors {
    client_messages: Vec<ClientMessage>,
    scheduler_commands: VecDeque<SchedulerCommand>,
}

impl Actors {
    /// Replaces the client's messages by `queued`. Those that are known keep their sending time.
    pub(crate) fn set_client_messages(&mut self, mut queued: Vec<ClientMessage>) {
        for message in &mut queued {
            let is_same = |known: &&ClientMessage| {
                known.request == message.request && known.is_reply == message.is_reply
            };
            if let Some(known) = self.client_messages.iter().find(is_same) {
                *message = *known;
            }
        }
        self.client_messages = queued;
    }

    /// The client's messages that are in flight at `now`.
    pub(crate) fn client_messages(&self, now: VirtualTime) -> impl Iterator<Item = ClientMessage> {
        self.client_messages.iter().copied().filter(move |message| message.due > now)
    }

    /// Records a message from the scheduler to `store`, if it is a command.
    pub(crate) fn on_scheduler_message(
        &mut self,
        store: StoreId,
        message: &FromScheduler,
        sent: VirtualTime,
        due: VirtualTime,
    ) {
        let (region, epoch, kind) = match message {
            FromScheduler::Step { region, epoch, step, is_automatic } => {
                let step = step.clone();
                (*region, *epoch, SchedulerCommandKind::Step { step, is_automatic: *is_automatic })
            }
            FromScheduler::Removed { region, .. } => {
                (region.id, region.epoch, SchedulerCommandKind::DestroyReplica)
            }
            _ => return,
        };
        let previous = self
            .scheduler_commands
            .iter_mut()
            .rfind(|command| command.region == region && command.store == store);
        if let Some(repeated) =
            previous.filter(|previous| previous.kind == kind && previous.epoch == epoch)
        {
            repeated.last_sent = sent;
            return;
        }
        if self.scheduler_commands.len() == MAX_SCHEDULER_COMMANDS {
            self.scheduler_commands.pop_front();
        }
        let command = SchedulerCommand { store, region, epoch, kind, sent, due, last_sent: sent };
        self.scheduler_commands.push_back(command);
    }

    pub(crate) fn scheduler_commands(&self) -> impl Iterator<Item = &SchedulerCommand> {
        self.scheduler_commands.iter()
    }
}
