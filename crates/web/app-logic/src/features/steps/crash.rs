//! *Crash here*: what survives if the store crashes after the current step.

use frames::{
    action::Action,
    permission::Permission,
    steps::{Branch, EntryFate, Step, StepKind, Steps, Subject},
};
use types::id::StoreId;

use super::{
    Crash, OpenSubject, StepDetails,
    text::{describe_step, title},
};
use crate::{Model, features::lessons::shows_lesson, text::Message};

#[derive(Debug, Clone, PartialEq)]
pub struct CrashView {
    pub store: StoreId,
    pub is_pending: bool,
    pub branch: Option<BranchView>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct BranchView {
    /// The fate of the entry, and the result of the request.
    pub verdict: Vec<Message>,
    /// The titles and details of the crash and the restart.
    pub steps: Vec<(Message, StepDetails)>,
    pub can_watch: bool,
}

impl CrashView {
    pub(super) fn new(model: &Model, open: &OpenSubject) -> Option<Self> {
        let steps = open.steps.as_deref()?;
        let point = steps.crash_point(open.position)?;
        // The branch could give away the solution of an exercise that forbids crashes.
        if !model.session.setup.options.allows(Permission::Crash) {
            return None;
        }
        let branch = match &open.crash {
            Some(Crash::Done(branch)) => Some(BranchView {
                verdict: verdict(steps, open.current()?, branch),
                steps: branch.steps.iter().map(|step| (title(step), describe_step(step))).collect(),
                can_watch: !model.session.setup.embed && !shows_lesson(model),
            }),
            _ => None,
        };
        let is_pending = matches!(open.crash, Some(Crash::Pending(_)));
        Some(Self { store: point.store, is_pending, branch })
    }
}

fn verdict(steps: &Steps, crashed_after: &Step, branch: &Branch) -> Vec<Message> {
    let is_write = matches!(
        &steps.subject,
        Subject::Action { action: Action::Submit { command, .. }, .. } if command.is_write()
    );
    let fate = match branch.fate {
        EntryFate::Applied { proposed_at } if proposed_at > crashed_after.moment.at => {
            "steps-fate-later"
        }
        EntryFate::Applied { .. } => "steps-fate-applied",
        EntryFate::AppliedWithoutEffect => "steps-fate-no-effect",
        EntryFate::Undecided => "steps-fate-undecided",
        EntryFate::Lost => "steps-fate-lost",
    };
    let what = if is_write { "steps-the-write" } else { "steps-the-entry" };
    let fate = steps.fate.map(|_| Message::new(fate).with("what", Message::new(what)));
    let ending = branch.ending.as_ref().map(|ending| {
        let is_operation = matches!(ending.kind, StepKind::OperationEnded(_));
        let reason = describe_step(ending).note.filter(|_| !is_operation);
        [Message::new("steps-sentence").with("text", title(ending))].into_iter().chain(reason)
    });
    fate.into_iter().chain(ending.into_iter().flatten()).collect()
}
