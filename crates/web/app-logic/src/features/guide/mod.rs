//! The guide for first-time visitors: a path through all six operations.

mod step;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use frames::Frame;
use i18n::Key;

use crate::{
    Effect, Msg, Page,
    commands::DisabledReason,
    features::request::{Context, Requests},
    run::Displayed,
};

pub use self::step::Step;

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
    /// What to watch for.
    pub hint: Key,
    /// What performs the step, or why it is not possible now.
    pub action: Result<Msg, DisabledReason>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum GuideMsg {
    /// Hides the guide permanently.
    Dismiss,
    /// The cluster has sent a frame after this one.
    Advanced(Rc<Frame>),
}

impl Guide {
    pub(crate) fn update(&mut self, msg: GuideMsg, context: &Context, requests: &mut Requests) {
        match msg {
            GuideMsg::Dismiss => {
                self.is_open = false;
                requests.push(Effect::DismissGuide);
            }
            GuideMsg::Advanced(previous) => {
                if let (Displayed::Live, Some(frame)) =
                    (context.session.displayed(), context.session.frame())
                {
                    self.record(&previous, frame);
                }
            }
        }
    }

    /// Ticks off the steps that have happened, in whichever way the user performed them.
    fn record(&mut self, previous: &Frame, frame: &Frame) {
        for step in Step::ALL {
            if !self.done.contains(&step) && step.has_happened(previous, frame) {
                self.done.push(step);
            }
        }
    }
}

/// Whether the side panel has the *Start* tab.
#[must_use]
pub fn is_shown(page: &Page) -> bool {
    let has_other_purpose = page.session.setup.embed
        || page.session.setup.is_sandbox()
        || page.session.shows_recording();
    page.guide.is_open && !has_other_purpose
}

/// The steps, in order.
#[must_use]
pub fn steps(page: &Page) -> [StepView; Step::ALL.len()] {
    Step::ALL.map(|step| StepView {
        step,
        is_done: page.guide.done.contains(&step),
        hint: step.hint(page),
        action: step.action(page),
    })
}
