//! The buttons for the tasks of a lesson's step.

use i18n::{key, message};
use protocol::lesson::{LessonView, StepState, Task};
use types::{id::StoreId, store::Command};

use crate::text::{Message, format::join_stores, variants::command_text};

/// The button for one task.
#[derive(Debug, Clone, PartialEq)]
pub struct TaskButton {
    pub icon: &'static str,
    pub label: Message,
    pub state: TaskState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TaskState {
    Done,
    Running,
    /// The reader can perform this task now.
    Ready,
    /// The task comes later.
    Waiting,
}

impl TaskButton {
    /// The buttons of the current step, in order.
    #[must_use]
    pub fn all(view: &LessonView) -> Vec<Self> {
        view.tasks
            .iter()
            .enumerate()
            .map(|(position, task)| {
                let label = label(task);
                if position < view.tasks_done {
                    Self { icon: "check", label, state: TaskState::Done }
                } else if position > view.tasks_done {
                    Self { icon: icon(task), label, state: TaskState::Waiting }
                } else if view.state == StepState::Playing {
                    Self { icon: "hourglass", label, state: TaskState::Running }
                } else {
                    Self { icon: icon(task), label, state: TaskState::Ready }
                }
            })
            .collect()
    }
}

const fn icon(task: &Task) -> &'static str {
    match task {
        Task::Crash(_) => "power",
        Task::Restart(_) => "restart",
        Task::Campaign(_) => "vote",
        Task::Partition(_) => "partition",
        Task::Heal => "heal",
        Task::FreeDisk(_) => "disk",
        Task::Submit { .. } | Task::ChangeVoters(_) => "client",
        Task::AddPeer(_) | Task::AddStore => "plus",
        Task::Balance => "balance",
        Task::RemovePeer(_) | Task::Drop { .. } => "minus",
        Task::Merge => "merge",
        Task::InjectBug(_) => "bolt",
        Task::Release { .. } => "deliver",
        Task::Split => "split",
        Task::Wait | Task::Other(_) => "play",
    }
}

fn label(task: &Task) -> Message {
    let about = |key, stores: &[StoreId]| message!(key, stores = join_stores(stores, ", "));
    let link = |key, from: &StoreId, to: &StoreId| {
        message!(key, from = from.to_string(), to = to.to_string())
    };
    match task {
        Task::Crash(stores) => about(key!("task-crash"), stores),
        Task::Restart(stores) => about(key!("task-restart"), stores),
        Task::Campaign(store) => about(key!("task-campaign"), &[*store]),
        Task::Partition(groups) => {
            let groups: Vec<_> = groups.iter().map(|group| join_stores(group, " ")).collect();
            message!("task-partition", groups = groups.join(" | "))
        }
        Task::Wait => message!("task-wait"),
        Task::Split => message!("task-split"),
        Task::Heal => message!("task-heal"),
        Task::FreeDisk(store) => about(key!("task-free-disk"), &[*store]),
        Task::Submit { command, via } => request_label(command, via),
        Task::AddPeer(store) => about(key!("task-add-peer"), &[*store]),
        Task::RemovePeer(store) => about(key!("task-remove-peer"), &[*store]),
        Task::ChangeVoters(stores) => about(key!("task-change-voters"), stores),
        Task::AddStore => message!("task-add-store"),
        Task::Balance => message!("task-balance"),
        Task::Merge => message!("task-merge"),
        Task::InjectBug(store) => about(key!("task-inject-bug"), &[*store]),
        Task::Drop { from, to } => link(key!("task-drop"), from, to),
        Task::Release { from, to } => link(key!("task-release"), from, to),
        Task::Other(line) => message!("task-other", line = line.clone()),
    }
}

fn request_label(command: &Command, via: &[StoreId]) -> Message {
    let message = match via {
        [] => message!("task-send"),
        [store] => message!("task-send-to", store = store.to_string()),
        _ => message!("task-send-to-leader"),
    };
    message!(message, request = command_text(command))
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;
    use crate::features::lessons::tests::with_lesson_step;

    #[test]
    fn only_the_next_task_is_ready() {
        let model = with_lesson_step(StepState::Open);
        let mut view = Rc::unwrap_or_clone(model.lessons.open.clone().expect("a lesson is open"));
        view.tasks = vec![Task::Heal, Task::Merge, Task::Split];
        view.tasks_done = 1;
        let states: Vec<_> = TaskButton::all(&view).iter().map(|task| task.state).collect();
        assert_eq!(states, [TaskState::Done, TaskState::Ready, TaskState::Waiting]);
    }
}
