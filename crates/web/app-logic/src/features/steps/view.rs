//! The content of the *Steps* tab.

use frames::{
    action::Action,
    permission::Permission,
    steps::{StepKind, Steps, Subject},
};
use types::id::StoreId;

use super::{
    Counterpart, Crash, CrashView, OpenSubject, StepDetails, list::listed_steps,
    text::describe_step,
};
use crate::{
    Model,
    features::{
        glossary::{describe_entry, explain_entry},
        lessons::shows_lesson,
    },
    text::{Arg, Locale, Message, format::truncate, variants},
};

const MAX_COMMAND_CHARS: usize = 40;

#[derive(Debug, Clone, PartialEq)]
pub struct StepsView {
    pub heading: Arg,
    /// The stores that take steps.
    pub sides: Vec<StoreId>,
    pub side: Option<StoreId>,
    pub items: Vec<StepItem>,
    /// The index of the current step among all steps.
    pub position: usize,
    pub details: StepDetails,
    pub counterpart: Option<Counterpart>,
    /// `None` if the step's store cannot be crashed.
    pub crash: Option<CrashView>,
    /// `None` in a lesson, which has its own *Back* and *Next*.
    pub navigation: Option<Navigation>,
    /// Remarks on the operation as a whole.
    pub remarks: Vec<String>,
    /// Whether the live cluster is paused before the operation's last step.
    pub can_run_further: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Navigation {
    pub can_go_back: bool,
    pub can_go_on: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StepItem {
    /// The index among all steps.
    pub position: usize,
    /// See [`StepKind::name`].
    pub name: String,
    pub title: Message,
}

impl StepsView {
    /// Returns `None` until the steps have arrived.
    #[must_use]
    pub fn new(model: &Model, locale: &Locale) -> Option<Self> {
        let open = model.steps.open.as_ref()?;
        let steps = open.steps.as_deref()?;
        let step = open.current()?;
        let mut sides: Vec<StoreId> = steps.steps.iter().filter_map(|step| step.store).collect();
        sides.sort();
        sides.dedup();
        let items = listed_steps(steps, open.side, true)
            .into_iter()
            .map(|step| StepItem { position: step.position, name: step.name, title: step.title })
            .collect();
        let is_live = !model.session.shows_recording() && !shows_lesson(model);
        let is_following = open.refresh_ms.is_some() && model.session.is_running();
        Some(Self {
            heading: heading(&steps.subject),
            sides,
            side: open.side,
            items,
            position: open.position,
            details: describe_step(step),
            counterpart: Counterpart::of(step, steps, model.cluster().settings().preset),
            crash: crash_view(model, open, steps),
            navigation: (!shows_lesson(model)).then(|| Navigation {
                can_go_back: open.previous().is_some(),
                can_go_on: open.next().is_some(),
            }),
            remarks: remarks(model, locale, open, steps),
            can_run_further: !steps.is_complete && is_live && !is_following,
        })
    }
}

fn crash_view(model: &Model, open: &OpenSubject, steps: &Steps) -> Option<CrashView> {
    // The branch could give away the solution of an exercise that forbids crashes.
    if !model.session.setup.options.allows(Permission::Crash) {
        return None;
    }
    let branch = match &open.crash {
        Some(Crash::Done(branch)) => Some(&**branch),
        _ => None,
    };
    Some(CrashView {
        is_pending: matches!(open.crash, Some(Crash::Pending(_))),
        can_watch: !model.session.setup.embed && !shows_lesson(model),
        ..CrashView::new(steps, open.position, branch)?
    })
}

fn heading(subject: &Subject) -> Arg {
    match subject {
        Subject::Action { action: Action::Submit { command, .. }, .. } => {
            truncate(&variants::command_text(command), MAX_COMMAND_CHARS).into()
        }
        Subject::Entry { at, .. } => Message::new("steps-entry")
            .with("index", at.index.get())
            .with("term", at.term.get())
            .into(),
        Subject::Action { .. } | Subject::LatestAction => Message::new("steps-title").into(),
    }
}

fn remarks(model: &Model, locale: &Locale, open: &OpenSubject, steps: &Steps) -> Vec<String> {
    let mut remarks = Vec::new();
    if steps.omitted > 0 {
        remarks.push(locale.tr("steps-omitted", [("count", steps.omitted.into())]));
    }
    let cluster = model.cluster();
    let mut stores = cluster.frame.iter().flat_map(|frame| &frame.stores);
    if stores.any(|store| cluster.injected_bug(store).is_some()) {
        remarks.push(locale.t("steps-injected-bug"));
    }
    if is_lost_in_recovery(model, steps) {
        remarks.push(locale.t("why-lost"));
    }
    if !steps.is_complete {
        remarks.push(locale.t("steps-incomplete"));
    }
    // Say what an unfinished entry is waiting for.
    let proposal = steps.steps.iter().rev().find_map(|step| match step.kind {
        StepKind::Proposed { at, .. } => Some((step.store?, at)),
        _ => None,
    });
    if let Some((store, at)) = proposal.filter(|_| !steps.is_complete && open.next().is_none())
        && let Some(entry) = explain_entry(model.cluster(), store, at.index)
        && entry.entry.term == at.term
    {
        remarks.push(describe_entry(model, locale, &entry));
    }
    remarks
}

fn is_lost_in_recovery(model: &Model, steps: &Steps) -> bool {
    let Some(frame) = model.session.live_frame() else {
        return false;
    };
    frame.operations.iter().any(|operation| {
        frame.is_lost(operation.id) && frame.subject_of(operation) == steps.subject
    })
}
