//! Describes instructions to the reader of a lesson.

use frames::action::{Action, MessageAction};
use teach_types::lesson::Task;
use types::{
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, AdminRequest},
};

use super::{Instruction, Verb};

impl Instruction {
    /// The instruction as a task for the reader.
    #[must_use]
    pub fn task(&self) -> Task {
        self.verb.task().unwrap_or_else(|| Task::Other(self.text.clone()))
    }
}

impl Verb {
    fn task(&self) -> Option<Task> {
        let task = match *self {
            Self::Act(ref actions) => match actions.as_slice() {
                [Action::Crash { .. }, ..] => Task::Crash(self.stores()),
                [Action::Start { .. }, ..] => Task::Restart(self.stores()),
                [action] => task_for_action(action)?,
                _ => return None,
            },
            Self::Admin { store, command: AdminCommand::Campaign }
            | Self::CampaignFor { store, .. } => Task::Campaign(store),
            Self::Submit { ref command, ref via } => {
                Task::Submit { command: command.clone(), via: via.clone() }
            }
            Self::Split { .. }
            | Self::Admin { command: AdminCommand::Step(OperatorStep::Split { .. }), .. } => {
                Task::Split
            }
            Self::AddPeer { store, .. } => Task::AddPeer(store),
            Self::RemovePeer { store, .. } => Task::RemovePeer(store),
            Self::ChangeVoters { ref voters, .. } => Task::ChangeVoters(voters.clone()),
            Self::Messages { action: MessageAction::Drop, from, to } => Task::Drop { from, to },
            Self::Messages { action: MessageAction::Release, from, to } => {
                Task::Release { from, to }
            }
            _ => return None,
        };
        Some(task)
    }
}

fn task_for_action(action: &Action) -> Option<Task> {
    match action {
        Action::Partition { groups } => Some(Task::Partition(groups.clone())),
        Action::Heal => Some(Task::Heal),
        Action::FillDisk { store, full: false } => Some(Task::FreeDisk(*store)),
        Action::Rule { store, name: Some(_) } => Some(Task::InjectBug(*store)),
        Action::AddStore => Some(Task::AddStore),
        Action::Set { name, value: 1 } if name == "balance_region" => Some(Task::Balance),
        Action::Operator { request: OperatorRequest::Merge { .. } }
        | Action::Admin {
            request: AdminRequest { command: AdminCommand::Step(OperatorStep::Merge { .. }), .. },
            ..
        } => Some(Task::Merge),
        _ => None,
    }
}
