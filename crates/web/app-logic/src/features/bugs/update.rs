//! Handles runs that demonstrate an injected bug: alternative schedules and the `bug` URL
//! parameter.

use frames::TimelineItem;
use protocol::{Goal, OtherRun, ReplayError, ReplayJob, ReplayResult};
use types::{id::StoreId, time::VirtualTime};

use crate::{
    Effect, Model,
    features::{
        bugs::{Bugs, ShownBug},
        inspector::Section,
        side_panel::Tab,
    },
    model::{
        intent::Intent,
        navigation::{go_live, go_to, toggle_playback},
        runs::{on_run_opened, open_run},
    },
    session::{
        Phase, Session, notices::PageNotice, pending_actions::PendingSpeed, requests::Purpose,
    },
};

/// A user action on the run that demonstrates an injected bug.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BugMsg {
    /// Runs the shown demo again with its bug toggled on or off.
    Switch,
    /// Compares the run of an injected bug with the same run without it.
    Compare,
    /// Seeks both compared runs to this time.
    CompareAt(VirtualTime),
    /// Closes the comparison and returns to the run with the bug.
    EndCompare,
    /// Searches for another schedule on which the bug violates the same invariant.
    OtherSchedule,
    /// Answers the quiz about which bug the shown run has, using the option at this index.
    Guess(usize),
}

impl Bugs {
    pub(crate) fn update(&mut self, msg: BugMsg, session: &mut Session) -> Vec<Intent> {
        match msg {
            BugMsg::Switch => {
                if let Some(bug) = &self.shown_bug {
                    return vec![Intent::OpenBug(ShownBug {
                        has_bug: !bug.has_bug,
                        ..bug.clone()
                    })];
                }
            }
            BugMsg::Compare => return self.request_comparison(session),
            BugMsg::CompareAt(at) => {
                if let Some(comparison) = &mut self.comparison {
                    comparison.seek_to(at);
                }
            }
            BugMsg::EndCompare => self.comparison = None,
            BugMsg::OtherSchedule => return self.request_other_schedule(session),
            BugMsg::Guess(index) => {
                if let Some(bug) = &mut self.shown_bug {
                    bug.guess(index);
                }
            }
        }
        Vec::new()
    }

    fn request_other_schedule(&self, session: &mut Session) -> Vec<Intent> {
        let (Some(violation), Some(bug)) = (&session.violation, &self.shown_bug) else {
            return Vec::new();
        };
        let invariant = violation.invariant;
        let demo = bug.demo.clone();
        if session.past.is_none() || is_searching_schedule(session) {
            return Vec::new();
        }
        let job = ReplayJob::OtherSchedule { demo, invariant };
        vec![Intent::Effect(session.request_job(Purpose::Schedule, job))]
    }

    fn request_comparison(&self, session: &mut Session) -> Vec<Intent> {
        let Some(demo) = self.shown_bug.as_ref().map(|bug| bug.demo.clone()) else {
            return Vec::new();
        };
        // Stop playback, which would otherwise continue behind the comparison.
        if let Some(past) = &mut session.past {
            past.played_ms = None;
        }
        vec![Intent::Effect(session.request_job(Purpose::Compare, ReplayJob::Compare { demo }))]
    }
}

/// Whether a search for another schedule is in progress.
#[must_use]
pub fn is_searching_schedule(session: &Session) -> bool {
    session.requests.is_pending(&Purpose::Schedule)
}

/// Replaces the shown run with the schedule that was found.
pub(crate) fn on_schedule_found(
    model: &mut Model,
    result: Result<ReplayResult, ReplayError>,
    real_ms: f64,
) -> Vec<Effect> {
    // The user may have closed the run in the meantime.
    let shown = model.session.past.as_ref().filter(|past| past.is_recording());
    let (Some(resumes), Some(bug)) = (shown.map(|past| past.resumes), &mut model.bugs.shown_bug)
    else {
        return Vec::new();
    };
    match result {
        Ok(result) => {
            if let Some(demo) = &result.demo {
                bug.demo = demo.clone();
            }
            // Discard the effects: the replay worker already has the new run, and the cluster
            // must stay paused.
            drop(go_live(model));
            model.session.requests.pending_speed = PendingSpeed::default();
            let effects = on_run_opened(model, Ok(result), real_ms);
            if let Some(past) = &mut model.session.past {
                past.resumes = resumes;
            }
            effects
        }
        Err(error) => {
            model.session.notify(PageNotice::NoMoment(error));
            Vec::new()
        }
    }
}

/// Opens the run for the bug named in the URL, once the symptom finder has provided its steps.
pub(crate) fn open_bug_from_url(model: &mut Model) -> Vec<Effect> {
    let demo = model.finder.expanded_demo();
    let Some(demo) = demo.filter(|demo| model.session.setup.bug.as_ref() == Some(&demo.bug)) else {
        return Vec::new();
    };
    let has_bug = true;
    let run = OtherRun::Bug { demo, has_bug };
    if model.session.phase == Phase::Open && model.session.frame.is_some() {
        return open_run(model, run);
    }
    model.session.setup.run = Some(run);
    Vec::new()
}

/// Starts playing the run that demonstrates `bug`. If the run was opened from a link, seeks to
/// just before the last action instead, so that the user can watch its consequences.
pub(crate) fn start_bug_run(
    model: &mut Model,
    bug: &ShownBug,
    actions: &[TimelineItem],
    real_ms: f64,
) -> Vec<Effect> {
    select_affected_store_and_panel(model, bug);
    let last = actions.iter().rev().find_map(|action| match action {
        TimelineItem::Act { at, .. } => Some(at.prev()),
        TimelineItem::Fact(_) => None,
    });
    match last.filter(|_| bug.is_linked) {
        Some(before) => go_to(model, Goal::Time(before)),
        None => toggle_playback(model, real_ms),
    }
}

/// Selects the store on which the effect of the bug will be visible, and opens the panel that
/// shows it.
fn select_affected_store_and_panel(model: &mut Model, bug: &ShownBug) {
    let Some(store) = affected_store(&model.session, bug) else {
        return;
    };
    model.stage.selected = Some(store);
    let (tab, section) = match bug.demo.panel.as_str() {
        "client" => (Tab::Client, None),
        "storage" => (Tab::Disk, None),
        "log" => (Tab::Logs, None),
        "raft" => (Tab::Store, Some(Section::Raft)),
        "store" => (Tab::Store, Some(Section::Regions)),
        _ => return,
    };
    model.side_panel.open(tab);
    model.inspector.sections.extend(section);
    model.inspector.refresh();
}

/// The store on which the effect of `bug` is visible: the one that violated an invariant, or
/// else the one that the demo specifies.
#[must_use]
pub fn affected_store(session: &Session, bug: &ShownBug) -> Option<StoreId> {
    let store = match &session.violation {
        Some(violation) => violation.store,
        None => StoreId::new(bug.demo.store),
    };
    session.cluster().store(store).map(|store| store.id)
}

#[cfg(test)]
mod tests {
    use frames::action::Action;
    use protocol::{FromConductor, Run, ToConductor};
    use symptoms::{Demo, Library};
    use types::{
        id::{RegionId, StoreId},
        raft::{LogIndex, Term},
        time::VirtualTime,
        verdict::{Invariant, Moment, Violation},
    };

    use super::*;
    use crate::{
        Event, Msg,
        features::{
            bugs::BugMsg,
            playback::PastMsg,
            settings::appearance::{Lang, Theme},
        },
        fixtures::frame,
        model::lifecycle::initial_effects,
        session::setup::Setup,
    };

    const BUG_NAME: &str = "snapshot_keeps_stale_log";

    fn receive(model: &mut Model, message: FromConductor) -> Vec<ToConductor> {
        sent_messages(model.update(Event::Conductor(Box::new(message)), 0.0))
    }

    fn sent_messages(effects: Vec<Effect>) -> Vec<ToConductor> {
        let sent = effects.into_iter().filter_map(|effect| match effect {
            Effect::Send(message) => Some(*message),
            _ => None,
        });
        sent.collect()
    }

    /// A run from 1,000 to 901,000 µs that has one action at 500,000 µs and violates an invariant.
    fn bug_run_result(demo: Demo) -> ReplayResult {
        let frames = vec![frame(1_000), frame(901_000)];
        let (event, at) = (frames[1].event, frames[1].now);
        ReplayResult {
            violation: Some(Box::new(Violation {
                invariant: Invariant::LogMatching,
                store: StoreId::new(1),
                region: RegionId::new(1),
                term: Term::new(6),
                index: LogIndex::new(7),
                moment: Moment { event, at },
                message: String::new(),
                trace: Vec::new(),
            })),
            demo: Some(Box::new(demo)),
            frames,
            happenings: vec![TimelineItem::Act {
                at: VirtualTime::new(500_000),
                event,
                action: Action::Heal,
            }],
            ..ReplayResult::default()
        }
    }

    /// Opens a page whose URL names a bug. Returns the page, the id of the request for the bug's
    /// run, and the demo.
    fn page_with_bug_link() -> (Model, protocol::RequestId, Demo) {
        let setup = Setup::from_pairs([("bug".to_owned(), BUG_NAME.to_owned())]);
        let mut model = Model::new(setup, Theme::Auto, Lang::En);
        let effects = initial_effects(&mut model);
        let question = effects.iter().find_map(|effect| match effect {
            Effect::Finder(question) => Some(question),
            _ => None,
        });
        let library = Library::read().expect("valid library");
        let answer = library.answer(question.expect("finder should be queried"));
        // The cluster is not open yet.
        assert_eq!(model.update(Event::Finder(Ok(answer)), 0.0), []);
        model.session.phase = Phase::Open;
        let frame = FromConductor::Frame(Box::new(frame(9_000)));
        match &receive(&mut model, frame)[..] {
            [ToConductor::Watch { id, run: OtherRun::Bug { demo, has_bug: true } }] => {
                assert_eq!(demo.bug, BUG_NAME);
                (model, *id, (**demo).clone())
            }
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn bug_link_opens_just_before_last_action() {
        let (mut model, id, demo) = page_with_bug_link();
        let result = Ok(bug_run_result(demo));
        let sent = receive(&mut model, FromConductor::Replay { id, result });
        let seeks = sent.iter().any(|message| match message {
            ToConductor::Replay { job: ReplayJob::Go { to, .. }, .. } => {
                *to == Goal::Time(VirtualTime::new(499_999))
            }
            _ => false,
        });
        assert!(seeks, "{sent:?}");
        assert!(!model.session.is_playing_recording());
    }

    #[test]
    fn bug_run_selects_affected_store_and_panel() {
        let (mut model, id, demo) = page_with_bug_link();
        let bug = model.bugs.shown_bug.as_mut().expect("a run was opened");
        (bug.demo.store, bug.demo.panel) = (2, "client".to_owned());
        let violation = None;
        let result = Ok(ReplayResult { violation, ..bug_run_result(demo) });
        receive(&mut model, FromConductor::Replay { id, result });
        assert_eq!(model.stage.selected, Some(StoreId::new(2)));
        assert_eq!(model.side_panel.tab, Some(Tab::Client));
    }

    #[test]
    fn found_schedule_replaces_shown_bug_run() {
        let (mut model, id, demo) = page_with_bug_link();
        let result = Ok(bug_run_result(demo.clone()));
        receive(&mut model, FromConductor::Replay { id, result });
        let search = Event::Msg(Msg::Bug(BugMsg::OtherSchedule));
        let requests = sent_messages(model.update(search.clone(), 0.0));
        let [ToConductor::Replay { id, .. }] = requests[..] else {
            panic!("{requests:?}");
        };
        assert_eq!(model.update(search.clone(), 0.0), [], "one search at a time");
        let result = Ok(bug_run_result(Demo { seed: 7, ..demo }));
        let sent = receive(&mut model, FromConductor::Replay { id, result });
        assert!(!sent.contains(&ToConductor::EndWatch), "{sent:?}");
        assert_eq!(model.bugs.shown_bug.as_ref().map(|bug| bug.demo.seed), Some(7));
        assert!(!model.session.is_running());
        let closed = self::sent_messages(model.update(Event::Msg(Msg::Past(PastMsg::GoLive)), 0.0));
        let expected = [ToConductor::EndWatch, ToConductor::Run(Run::Play)];
        assert_eq!(closed, expected);
        let now = model.session.frame.as_ref().map(|frame| frame.now.get());
        assert_eq!(now, Some(9_000));
        assert_eq!(model.update(search, 0.0), [], "no run is open");
    }

    #[test]
    fn failed_schedule_search_keeps_run_and_notifies() {
        let (mut model, id, demo) = page_with_bug_link();
        receive(&mut model, FromConductor::Replay { id, result: Ok(bug_run_result(demo)) });
        let search = Event::Msg(Msg::Bug(BugMsg::OtherSchedule));
        let requests = sent_messages(model.update(search, 0.0));
        let [ToConductor::Replay { id, .. }] = requests[..] else {
            panic!("{requests:?}");
        };
        let result = Err(ReplayError::NoSchedule);
        receive(&mut model, FromConductor::Replay { id, result });
        assert!(model.session.past.is_some());
        assert_eq!(model.session.notices.len(), 1);
    }
}
