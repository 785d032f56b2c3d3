//! The guide for first-time visitors: write a value, crash the leader, and cut the network.

#[cfg(test)]
mod tests;

use frames::{Frame, OperationState, ProcessStatus, action::Action};
use serde::{Deserialize, Serialize};
use types::{id::StoreId, raft::Role};

use crate::{
    Effect, Model, Msg,
    commands::{CRASH, DisabledReason, PARTITION, WRITE},
};

/// A step of the guide.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Step {
    Write,
    Crash,
    Partition,
}

/// The user's progress through the guide.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Guide {
    /// Whether the user has yet to dismiss the guide.
    pub is_open: bool,
    pub(crate) done: Vec<Step>,
}

/// A step as the guide shows it.
#[derive(Debug, Clone, PartialEq)]
pub struct StepView {
    pub step: Step,
    pub is_done: bool,
    /// What performs the step, or why it is not possible now.
    pub action: Result<Msg, DisabledReason>,
}

impl Step {
    const ALL: [Self; 3] = [Self::Write, Self::Crash, Self::Partition];

    /// The locale key of the instruction.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::Write => "guide-write",
            Self::Crash => "guide-crash",
            Self::Partition => "guide-partition",
        }
    }

    /// The locale key of what to watch for.
    #[must_use]
    pub const fn hint(self) -> &'static str {
        match self {
            Self::Write => "guide-write-hint",
            Self::Crash => "guide-crash-hint",
            Self::Partition => "guide-partition-hint",
        }
    }

    /// Whether the step has happened by the time of `frame`, which follows `previous`.
    fn has_happened(self, previous: &Frame, frame: &Frame) -> bool {
        match self {
            Self::Write => frame.operations.iter().any(|operation| {
                operation.command.is_write()
                    && matches!(operation.state, OperationState::Done { .. })
            }),
            Self::Crash => previous.stores.iter().zip(&frame.stores).any(|(before, now)| {
                let was_leader = before.role == Role::Leader && before.status != now.status;
                was_leader && before.id == now.id && now.status == ProcessStatus::Crashed
            }),
            Self::Partition => frame.cut.len() > 1,
        }
    }

    fn action(self, model: &Model) -> Result<Msg, DisabledReason> {
        match self {
            Self::Write => WRITE.command().availability(model),
            Self::Crash => CRASH.on(model.cluster().region_leader()?).availability(model),
            Self::Partition => {
                PARTITION.command().availability(model)?;
                Ok(Msg::Act(cut_off_leader(model)?))
            }
        }
    }
}

impl Guide {
    /// Ticks off the steps that have happened, in whichever way the user performed them.
    pub(crate) fn record(&mut self, previous: &Frame, frame: &Frame) {
        for step in Step::ALL {
            if !self.done.contains(&step) && step.has_happened(previous, frame) {
                self.done.push(step);
            }
        }
    }

    pub(crate) fn dismiss(&mut self) -> Vec<Effect> {
        self.is_open = false;
        vec![Effect::DismissGuide]
    }
}

/// Whether the side panel has the *Start* tab.
#[must_use]
pub fn is_shown(model: &Model) -> bool {
    let has_other_purpose = model.session.setup.embed
        || model.session.setup.lesson.is_some()
        || model.session.setup.is_scenario_live()
        || model.session.shows_recording();
    model.guide.is_open && !has_other_purpose
}

/// The steps, in order.
#[must_use]
pub fn steps(model: &Model) -> [StepView; 3] {
    Step::ALL.map(|step| StepView {
        step,
        is_done: model.guide.done.contains(&step),
        action: step.action(model),
    })
}

/// Puts the leader into a minority, together with as many of the next stores on the ring as the
/// other side can spare. One line then separates the sides.
fn cut_off_leader(model: &Model) -> Result<Action, DisabledReason> {
    let cluster = model.cluster();
    let leader = cluster.region_leader()?;
    let mut stores = cluster.stores();
    if stores.len() < 2 {
        return Err(DisabledReason::LastStore);
    }
    stores.sort_by_key(|store| *store < leader);
    let size = (1..stores.len().div_ceil(2)).rfind(|size| cluster.has_quorum(&stores[*size..]));
    let (minority, majority) = stores.split_at(size.unwrap_or(1));
    let sorted = |side: &[StoreId]| {
        let mut side = side.to_vec();
        side.sort();
        side
    };
    Ok(Action::Partition { groups: vec![sorted(majority), sorted(minority)] })
}
