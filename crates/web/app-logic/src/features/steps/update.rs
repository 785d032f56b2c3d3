//! Requests the steps, and moves through them.

use std::rc::Rc;

use frames::{
    action::Action,
    steps::{StepKind, Steps, Subject},
};
use protocol::{
    Goal, OtherRun, ReplayError, ReplayJob, ReplayResult, RequestId, Run, ToConductor,
    lesson::Inside,
};
use types::{id::StoreId, store::AdminCommand};

use super::{Crash, OpenSubject, Stepper};
use crate::{
    Effect,
    features::side_panel::{SidePanelMsg, Tab},
    model::intent::Intent,
    session::{Session, notices::PageNotice, requests::Purpose},
};

/// How often the steps of an unfinished operation are requested again, in real milliseconds.
const REFRESH_INTERVAL_MS: f64 = 400.0;

#[derive(Debug, Clone, PartialEq)]
pub enum StepsMsg {
    Open(Subject),
    /// Shows the step with this index among all steps.
    Go(usize),
    Back,
    Next,
    /// Lists the steps of one store, or of all.
    Side(Option<StoreId>),
    /// Crashes the current step's store in a branch.
    CrashHere,
    /// Opens that branch as a recording.
    WatchBranch,
    /// Runs the live cluster, so that an unfinished operation takes more steps.
    RunFurther,
    Close,
}

impl Stepper {
    pub(crate) fn update(&mut self, msg: StepsMsg, session: &mut Session) -> Vec<Intent> {
        match (msg, &mut self.open) {
            (StepsMsg::Open(subject), _) => self.open(session, subject, None),
            (StepsMsg::Close, _) => self.close(session),
            (_, None) => Vec::new(),
            (StepsMsg::Go(nth), Some(open)) => open.go(Some(nth)),
            (StepsMsg::Back, Some(open)) => open.go(open.previous()),
            (StepsMsg::Next, Some(open)) => open.go(open.next()),
            (StepsMsg::Side(side), Some(open)) => {
                open.side = side;
                let first = open.listed().find(|(_, step)| side.is_none() || step.store == side);
                open.go(first.map(|(nth, _)| nth))
            }
            (StepsMsg::CrashHere, Some(open)) => open.crash(session).into_iter().collect(),
            (StepsMsg::WatchBranch, Some(open)) => match &open.crash {
                Some(Crash::Done(branch)) => {
                    vec![Intent::OpenRun(OtherRun::Recording(branch.recording.clone()))]
                }
                _ => Vec::new(),
            },
            (StepsMsg::RunFurther, Some(open)) => {
                open.refresh_ms = Some(0.0);
                vec![Intent::GoLive, Intent::Run(Run::Play)]
            }
        }
    }

    fn open(
        &mut self,
        session: &mut Session,
        subject: Subject,
        focus: Option<Inside>,
    ) -> Vec<Intent> {
        let Some(region) = session.cluster().region().map(|region| region.id) else {
            return Vec::new();
        };
        let open = self.open.insert(OpenSubject {
            subject,
            region,
            request: None,
            steps: None,
            side: None,
            position: 0,
            focus,
            crash: None,
            refresh_ms: None,
        });
        vec![
            Intent::Effect(open.request(session)),
            Intent::Msg(SidePanelMsg::Open(Tab::Steps).into()),
        ]
    }

    /// Closes the tab, and returns to the present unless a recording is shown.
    fn close(&mut self, session: &Session) -> Vec<Intent> {
        let leaves_past = self.open.take().is_some() && !session.shows_recording();
        leaves_past.then_some(Intent::GoLive).into_iter().collect()
    }

    /// Shows the step that a lesson's text is about, or closes the tab for `None`.
    pub(crate) fn follow_lesson(
        &mut self,
        session: &mut Session,
        focus: Option<Inside>,
    ) -> Vec<Intent> {
        // The lesson decides when the cluster runs.
        if let Some(past) = &mut session.past {
            past.resumes = false;
        }
        match focus {
            Some(focus) => self.open(session, Subject::LatestAction, Some(focus)),
            None => self.close(session),
        }
    }

    /// Requests the steps again while the live run is adding to them.
    pub(crate) fn refresh(&mut self, session: &mut Session, real_ms: f64) -> Option<Effect> {
        let open = self.open.as_mut().filter(|open| open.request.is_none())?;
        open.refresh_ms.filter(|due| *due <= real_ms && session.is_running())?;
        open.refresh_ms = Some(real_ms + REFRESH_INTERVAL_MS);
        Some(open.request(session))
    }

    /// Forgets the requests that a terminated replay worker will not answer.
    pub(crate) fn drop_pending_requests(&mut self) {
        self.open.take_if(|open| open.steps.is_none());
        if let Some(open) = &mut self.open {
            open.request = None;
            open.refresh_ms = None;
            open.crash.take_if(|crash| matches!(crash, Crash::Pending(_)));
        }
    }

    pub(crate) fn on_result(
        &mut self,
        session: &mut Session,
        id: RequestId,
        result: Result<ReplayResult, ReplayError>,
    ) -> Vec<Intent> {
        let is_awaited = |open: &&mut OpenSubject| {
            open.request == Some(id) || open.crash == Some(Crash::Pending(id))
        };
        let Some(open) = self.open.as_mut().filter(is_awaited) else {
            return Vec::new();
        };
        match result {
            Ok(ReplayResult { steps: Some(steps), .. }) => return open.on_steps(session, *steps),
            Ok(result) => open.crash = result.branch.map(|branch| Crash::Done(Rc::from(branch))),
            Err(error) => {
                self.drop_pending_requests();
                session.notify(PageNotice::NoMoment(error));
            }
        }
        Vec::new()
    }
}

impl OpenSubject {
    fn request(&mut self, session: &mut Session) -> Effect {
        let id = session.new_request(Purpose::Steps);
        self.request = Some(id);
        let subject = self.subject.clone();
        let job =
            ReplayJob::Steps { subject, region: self.region, is_live: session.past.is_none() };
        Effect::send(ToConductor::Replay { id, job })
    }

    fn on_steps(&mut self, session: &mut Session, steps: Steps) -> Vec<Intent> {
        self.request = None;
        self.subject = steps.subject.clone();
        let is_first_result = self.steps.is_none();
        let is_growing = !steps.is_complete && session.past.is_none() && session.is_running();
        if self.side.is_none() && self.steps.as_deref().and_then(main_store).is_none() {
            self.side = main_store(&steps);
        }
        let focus = self.focus.as_ref().and_then(|focus| focus.find(&steps.steps));
        self.steps = Some(Rc::new(steps));

        if let Some((nth, inside)) = focus.zip(self.focus.take()) {
            self.side = inside.store.or(self.side);
            let mut intents = self.go(Some(nth));
            if inside.crash {
                intents.extend(self.crash(session));
            }
            intents
        } else if is_growing {
            self.refresh_ms.get_or_insert(0.0);
            Vec::new()
        } else {
            // Stop at the current step once the operation that the user is watching has finished.
            let was_following = self.refresh_ms.take().is_some();
            self.go(Some(self.position).filter(|_| is_first_result || was_following))
        }
    }

    fn go(&mut self, nth: Option<usize>) -> Vec<Intent> {
        let (Some(nth), Some(steps)) = (nth, &self.steps) else {
            return Vec::new();
        };
        let Some(step) = steps.steps.get(nth) else {
            return Vec::new();
        };
        self.position = nth;
        self.crash = None;
        self.refresh_ms = None;

        let seek = Intent::SeekInRegion(Goal::Step(step.moment), steps.region);
        step.store.map(Intent::Select).into_iter().chain([seek]).collect()
    }

    fn crash(&mut self, session: &mut Session) -> Option<Intent> {
        let steps = self.steps.as_ref()?;
        let point = steps.crash_point(self.position)?;
        let id = session.new_request(Purpose::Steps);
        self.crash = Some(Crash::Pending(id));
        let job =
            ReplayJob::CrashAt { point, subject: steps.subject.clone(), region: steps.region };
        Some(Intent::Effect(Effect::send(ToConductor::Replay { id, job })))
    }
}

/// The store whose steps are listed at first: the receiver of a requested snapshot, or else the
/// store that proposed the last entry.
fn main_store(steps: &Steps) -> Option<StoreId> {
    if let Subject::Action { action: Action::Admin { request, .. }, .. } = &steps.subject
        && let AdminCommand::SendSnapshot { .. } = request.command
    {
        return steps.steps.iter().find_map(|step| match step.kind {
            StepKind::SnapshotGenerated { to, .. } => Some(to),
            _ => None,
        });
    }
    steps.steps.iter().rfind(|step| matches!(step.kind, StepKind::Proposed { .. }))?.store
}
