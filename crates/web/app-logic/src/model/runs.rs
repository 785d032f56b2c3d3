//! Opens a recording, scenario, bug demo or course test in place of the live run.

use std::rc::Rc;

use frames::{Frame, TimelineItem};
use protocol::{BUILT_IN_SCENARIOS, Goal, OtherRun, ReplayError, ReplayResult, Run, ToConductor};

use crate::{
    Effect, Model, Overlay,
    features::{
        bugs::{ShownBug, update::start_bug_run},
        challenges::play_correct_run,
        lab::{run::fit_timeline_to_key_moments, update::leave_lab_page},
        side_panel::Tab,
        stage::Tool,
        timeline::viewport::TYPICAL_WIDTH,
    },
    model::{
        navigation::{go_live, go_to, show_moment, toggle_playback},
        reload::update::restore_playback_position,
    },
    session::{
        Phase,
        notices::PageNotice,
        past::{Past, StashedRun},
        requests::Purpose,
    },
};

/// Opens a recording, scenario, bug demo or course test in place of the live run.
pub(crate) fn open_run(model: &mut Model, run: OtherRun) -> Vec<Effect> {
    if model.session.setup.embed {
        // An embed cannot switch to another run.
        model.session.notify(PageNotice::NotAllowed);
        return Vec::new();
    }
    if model.session.phase != Phase::Open || model.session.frame.is_none() {
        return Vec::new();
    }
    let opened_from = match model.session.overlay.take() {
        // Toggling the bug reopens the run, so remember which dialog first opened it.
        None if model.session.shows_recording() => model.bugs.opened_from.take(),
        overlay => overlay.filter(|overlay| *overlay == Overlay::Finder),
    };
    let mut effects = leave_lab_page(model);
    effects.extend(close_shown_run(model));
    model.bugs.opened_from = opened_from;
    model.session.scenario.built_in = match &run {
        OtherRun::BuiltIn(id) => BUILT_IN_SCENARIOS.into_iter().find(|scenario| scenario == id),
        _ => None,
    };
    model.bugs.shown_bug = match &run {
        OtherRun::Bug { demo, has_bug } => model.finder.expanded_cause().map(|cause| ShownBug {
            title: cause.title.clone(),
            effect: demo.effect.clone(),
            demo: demo.clone(),
            has_bug: *has_bug,
            guesses: Vec::new(),
            is_guessed: false,
            is_linked: model.session.setup.bug.take().is_some(),
        }),
        _ => None,
    };
    let id = model.session.new_request(Purpose::OpenRun);
    effects.push(Effect::send(ToConductor::Watch { id, run }));
    effects
}

/// Opens the run that demonstrates `bug`.
pub(crate) fn open_bug_run(model: &mut Model, bug: ShownBug) -> Vec<Effect> {
    let effects = open_run(model, OtherRun::Bug { demo: bug.demo.clone(), has_bug: bug.has_bug });
    if !effects.is_empty() {
        model.bugs.shown_bug = Some(bug);
    }
    effects
}

/// Returns to the present and clears the shown run's metadata before another run opens.
pub(crate) fn close_shown_run(model: &mut Model) -> Vec<Effect> {
    let effects = go_live(model);
    model.session.scenario.built_in = None;
    model.bugs.shown_bug = None;
    model.bugs.opened_from = None;
    model.course.open = None;
    model.session.scenario.file = None;
    model.stage.select_tool(model.session.cluster(), Tool::Select);
    effects
}

/// Shows a recording that was opened, or a notice if that failed.
pub(crate) fn on_run_opened(
    model: &mut Model,
    result: Result<ReplayResult, ReplayError>,
    real_ms: f64,
) -> Vec<Effect> {
    let result = match result {
        Ok(result) => result,
        Err(error) => {
            model.course.open = None;
            model.session.notify(PageNotice::NoRecording(error));
            if model.session.external.is_some() {
                return close_external_run(model);
            }
            return vec![Effect::send(ToConductor::EndWatch)];
        }
    };
    model.session.scenario.stages = *result.stages;
    let mut effects = show_recording(model, result.frames, &result.happenings, real_ms);
    if let Some(moment) = result.frame {
        if let Some(past) = &mut model.session.past {
            past.subject = Some(moment.now);
        }
        show_moment(model, *moment);
        model.stage.selected = model.cluster().leader().map(|store| store.id);
        fit_timeline_to_key_moments(model);
        if let Some(at) = model.session.setup.options.at.take() {
            effects.extend(go_to(model, Goal::Time(at)));
        }
        if model.session.is_log_scenario() {
            model.side_panel.open(Tab::Logs);
        }
    }
    if model.session.past.is_some()
        && let Some(violation) = result.violation
    {
        model.session.violation = Some(Rc::from(violation));
        // A course test has a panel of its own, which shows the failure.
        if result.test.is_none() {
            model.side_panel.open(Tab::Checks);
        }
    }
    if let Some(open) = &mut model.course.open {
        open.run = result.test;
    }
    if let Some(bug) = model.bugs.shown_bug.clone().filter(|_| model.session.past.is_some()) {
        effects.extend(start_bug_run(model, &bug, &result.happenings, real_ms));
    }
    if model.session.past.is_some() && model.course.open.is_some()
        || model.session.is_external_run_live()
    {
        effects.extend(toggle_playback(model, real_ms));
    }
    if let Some(step) = model.course.failed_step_start(&model.session) {
        effects.extend(go_to(model, Goal::Time(step)));
    }
    model.attempt.correct_run = result.correct_run;
    effects.extend(play_correct_run(model, real_ms));
    effects.extend(restore_playback_position(model));
    effects
}

/// Shows the last moment of a recording from a file, with its whole history on the timeline.
/// Users usually save a recording right after the event that matters.
fn show_recording(
    model: &mut Model,
    mut frames: Vec<Frame>,
    actions: &[TimelineItem],
    real_ms: f64,
) -> Vec<Effect> {
    let Some(begin) = frames.first().map(|first| first.now) else {
        return vec![Effect::send(ToConductor::EndWatch)];
    };
    let frame = model.session.frame.clone();
    let mut pace = frame.as_ref().map(|frame| frame.pace.clone()).unwrap_or_default();
    pace.running = false;
    // Scripted runs have long stretches of heartbeats, which the automatic speed does not skip.
    let is_scripted = model.session.has_scenario()
        || model.course.open.is_some()
        || model.bugs.shown_bug.is_some()
        || model.session.external.is_some();
    pace.is_auto = model.session.is_auto_speed() && !is_scripted;
    pace.requested_permille =
        if model.session.has_scenario() { SCENARIO_SPEED } else { DEFAULT_SPEED };
    let resumes = model.session.is_running();
    let stashed = StashedRun {
        frame,
        feed: std::mem::take(&mut model.session.history.feed),
        timeline: std::mem::take(&mut model.session.history.timeline),

        violation: model.session.violation.take(),
    };
    model.stage.stashed_ring = std::mem::take(&mut model.stage.ring);
    model.session.load_history(&frames, actions);
    let mut last = frames.pop().expect("there is a first frame");
    last.pace = pace;
    model.stage.selected = None;
    model.why.query = None;
    model.steps.open = None;
    model.inspector.clear();
    model.timeline.viewport.set_right_edge(last.now);
    let length = last.now.since(begin);
    if model.session.has_scenario() {
        model.timeline.viewport.fit(length, TYPICAL_WIDTH);
    } else {
        model.timeline.viewport.zoom_in_to_fit(length, TYPICAL_WIDTH);
    }
    let last = Rc::new(last);
    model.session.frame = Some(last.clone());
    model.stage.selected = model.cluster().leader().map(|store| store.id);
    model.session.past = Some(Past {
        begin,
        subject: None,
        played_ms: None,
        speed: None,
        replay_end: None,
        live: last,
        resumes,
        pending_seek: None,
        next: None,
        stashed: Some(Box::new(stashed)),
    });
    let pause = resumes.then(|| Effect::send(ToConductor::Run(Run::Pause)));
    pause
        .into_iter()
        .chain(model.inspector.poll(&mut model.session, &model.stage, real_ms))
        .collect()
}

/// Closes the run of the user's servers.
pub(crate) fn close_external_run(model: &mut Model) -> Vec<Effect> {
    let Some(run) = model.session.external.take() else {
        return Vec::new();
    };
    model.session.requests.queries.retain(|id, _| *id < run.request_id);
    model.session.requests.pending_actions.retain(|action| action.request_id < run.request_id);
    model.session.notices.retain(|notice| !matches!(notice.what, PageNotice::Misuse(_)));
    let effects = if model.session.past.is_some() { go_live(model) } else { Vec::new() };
    model.session.phase = run.phase;
    effects
}

/// The initial playback speed, in thousandths of real time. Scenarios use the slower
/// `SCENARIO_SPEED`.
const DEFAULT_SPEED: u32 = 1_000;

const SCENARIO_SPEED: u32 = 100;
