//! Starts the conductor, and opens and resets its cluster.

use protocol::{BUILD, ClusterName, DiskKind, OtherRun, ToConductor};
use types::settings::Settings;

use crate::{
    Effect, Model, Overlay,
    cluster::stalls::Stalls,
    features::{
        embed::update::{abandon_recording, fetch_required_file, mark_run_loading, starts_paused},
        lab::update::first_lab_request,
        lessons::update::start_lesson,
        stage::{Tool, ring::Ring},
        timeline::viewport::Viewport,
    },
    model::reload::update::abandon_exercise,
    session::{Phase, requests::Purpose},
};

/// The effects to perform when the page has just loaded.
pub fn initial_effects(model: &mut Model) -> Vec<Effect> {
    match model.session.phase {
        _ if model.session.setup.submissions => Vec::new(),
        // The worker may have started before the URL was parsed.
        Phase::BadUrl => vec![Effect::StopWorker],
        _ if model.session.overlay == Some(Overlay::Finder) => {
            vec![Effect::StartWorker, model.finder.query(model.appearance.lang)]
        }
        _ if model.session.setup.lab => {
            vec![Effect::StartWorker, first_lab_request(&model.session)]
        }
        _ => vec![Effect::StartWorker],
    }
}

pub(crate) fn restart_worker(model: &mut Model) -> Vec<Effect> {
    model.session.phase = Phase::Booting;
    model.session.requests.queries.clear();
    model.session.requests.pending_actions.clear();
    model.session.past = None;
    if model.reload.pending.is_some() {
        // Drop the old frame, so that the view state is restored only once the new worker sends
        // a frame.
        model.session.frame = None;
    }
    model.inspector.clear();
    vec![Effect::StartWorker]
}

pub(crate) fn on_worker_exit(model: &mut Model, error: String) -> Vec<Effect> {
    if model.reload.is_replaying_exercise(&model.session) {
        return abandon_exercise(model, error);
    }
    if model.session.setup.continues_recording() && !model.session.startup.is_ready {
        // A store in the recorded run may have crashed the worker.
        abandon_recording(&mut model.session, error);
        return restart_worker(model);
    }
    match model.session.phase {
        Phase::Elsewhere
        | Phase::TakenOver
        | Phase::WrongBuild
        | Phase::CannotOpen(_)
        | Phase::Died(_) => {}
        Phase::Booting => model.session.phase = Phase::NoWorker(error),
        _ => model.session.phase = Phase::Died(error),
    }
    vec![Effect::StopWorker]
}

pub(crate) fn open_cluster(model: &mut Model, take_over: bool) -> Vec<Effect> {
    model.session.phase = Phase::Opening;
    mark_run_loading(&mut model.session, &model.reload);
    if let Some(fetch) = fetch_required_file(&model.session, &mut model.files) {
        return vec![fetch];
    }
    let recording = match &model.session.setup.run {
        Some(OtherRun::Recording(run)) if model.session.setup.continues_recording() => {
            Some(run.clone())
        }
        _ if model.reload.replays_exercise => {
            model.reload.exercise.clone().map(|run| run.recording)
        }
        _ => None,
    };
    vec![Effect::send(ToConductor::Open {
        build: BUILD.to_owned(),
        cluster: model.session.setup.cluster.clone(),
        settings: model.session.setup.settings,
        take_over,
        is_paused: starts_paused(&model.session, &model.reload),
        recording,
    })]
}

pub(crate) fn on_opened(
    model: &mut Model,
    cluster: ClusterName,
    disks: DiskKind,
    resumed: bool,
) -> Vec<Effect> {
    model.session.phase = Phase::Open;
    model.session.storage.disks = Some(disks);
    model.session.storage.full = None;
    model.session.storage.resumed = resumed;
    reset_run_state(model);
    model.attempt.met_conditions.clear();
    let mut effects = match model.session.setup.lesson {
        Some(_) if model.session.setup.test.is_none() => start_lesson(model),
        _ => model.host.start_embed(&mut model.session, &model.reload),
    };
    if model.session.setup.test.is_some() {
        effects.extend(model.course.fetch_tests());
    }
    effects.extend(model.session.set_cluster_name(cluster));
    effects
}

/// Wipes every disk and restarts the cluster with `settings`.
pub(crate) fn reset_cluster(model: &mut Model, settings: Settings) -> Vec<Effect> {
    model.session.overlay = None;
    model.inspector.clear();
    reset_run_state(model);
    model.stage.selected = None;
    model.stage.select_tool(model.session.cluster(), Tool::Select);
    model.stage.ring = Ring::default();
    model.session.storage.resumed = false;
    model.session.setup.settings = settings;
    let url_has_settings = !model.session.setup.url_settings.is_empty()
        || std::mem::take(&mut model.session.setup.is_new);
    model.session.startup.is_ready = false;
    model.session.requests.discard(&Purpose::Exercise);
    if std::mem::take(&mut model.reload).replays_exercise {
        // Restart the worker, because the current one would replay the saved run again.
        return restart_worker(model);
    }
    let is_paused = starts_paused(&model.session, &model.reload);
    let reset = Effect::send(ToConductor::Reset { settings, is_paused });
    let url_update = url_has_settings.then(|| model.session.update_url()).flatten();
    std::iter::once(reset).chain(url_update).collect()
}

/// Clears the state of the previous run.
pub(crate) fn reset_run_state(model: &mut Model) {
    model.session.history.feed.reset();
    model.session.history.timeline.reset();
    model.session.history.stalls = Stalls::default();
    model.timeline.viewport = Viewport::default();
    model.session.requests.draining.clear();
    model.session.requests.pending_actions.clear();
    model.session.violation = None;
    model.why.query = None;
    model.steps.open = None;
    model.finder.guide = None;
}
