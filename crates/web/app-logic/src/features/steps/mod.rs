//! *Step by step*: follows one operation through the stores, with the stage following along.

mod course;
mod crash;
mod list;
#[cfg(test)]
mod samples;
#[cfg(test)]
mod tests;
mod text;
mod update;
mod view;

use std::rc::Rc;

use frames::{
    StoreFrame,
    steps::{Branch, Step, StepKind, Steps, Subject},
};
use protocol::{RequestId, lesson::Inside};
use types::id::{RegionId, StoreId};

pub(crate) use self::text::{describe_step, title};
pub use self::{
    course::Counterpart,
    crash::{BranchView, CrashView, Outcome},
    list::ListedStep,
    text::{StepDetails, StoreContents},
    update::StepsMsg,
    view::{Navigation, StepItem, StepsView},
};
use crate::session::Session;

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Stepper {
    /// `None` while the *Steps* tab is closed.
    pub(crate) open: Option<OpenSubject>,
}

/// The subject that the user is stepping through.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct OpenSubject {
    subject: Subject,
    region: RegionId,
    /// The pending request for the steps.
    request: Option<RequestId>,
    /// `None` until the replay worker responds.
    steps: Option<Rc<Steps>>,
    /// The store whose steps are listed, or `None` for all stores.
    side: Option<StoreId>,
    /// The index of the current step among all steps.
    position: usize,
    /// The step to start at, if a lesson has opened the subject.
    focus: Option<Inside>,
    crash: Option<Crash>,
    /// While the live run is adding steps: the real time of the next request, in milliseconds.
    refresh_ms: Option<f64>,
}

/// *Crash here*, for the current step.
#[derive(Debug, Clone, PartialEq)]
enum Crash {
    Pending(RequestId),
    Done(Rc<Branch>),
}

impl Stepper {
    #[must_use]
    pub const fn is_open(&self) -> bool {
        self.open.is_some()
    }

    /// The current step, if the stage shows it.
    pub(crate) fn shown_step(&self, session: &Session) -> Option<&Step> {
        let step = self.open.as_ref()?.current()?;
        let is_at_step = session.frame.as_ref()?.event == step.moment.event;
        (session.past.is_some() && (is_at_step || session.is_seeking())).then_some(step)
    }

    /// The step that began the transaction which `store` has in progress at the shown step.
    pub(crate) fn pending_write(&self, session: &Session, store: &StoreFrame) -> Option<&Step> {
        self.shown_step(session)?;
        let open = self.open.as_ref()?;
        let until_now = open.steps.as_ref()?.steps.get(..=open.position)?;
        until_now.iter().rfind(|step| match &step.kind {
            StepKind::Write(batch) => {
                step.store == Some(store.id) && store.writing == Some(batch.cycle)
            }
            _ => false,
        })
    }
}

impl OpenSubject {
    fn current(&self) -> Option<&Step> {
        self.steps.as_ref()?.steps.get(self.position)
    }

    /// The steps of the chosen side, with their indexes among all steps.
    fn listed(&self) -> impl DoubleEndedIterator<Item = (usize, &Step)> {
        self.steps
            .iter()
            .flat_map(|steps| steps.steps.iter().enumerate())
            .filter(|(_, step)| list::is_on_side(step, self.side))
    }

    fn previous(&self) -> Option<usize> {
        self.listed().map(|(nth, _)| nth).rfind(|nth| *nth < self.position)
    }

    fn next(&self) -> Option<usize> {
        self.listed().map(|(nth, _)| nth).find(|nth| *nth > self.position)
    }
}
