//! Handles messages from the conductor, the worker that runs the cluster. Each one goes to the
//! session first, and then to the features that follow the cluster.

use std::rc::Rc;

use frames::Frame;
use protocol::{Answer, BUILD, FromConductor, Notice, QueryError, RequestId};
use types::export;

use crate::{
    Effect, Model,
    features::{
        challenges::continue_after_violation,
        checks,
        embed::update::{on_script_finished, respond_to_host},
        finder::demo::{isolate_removed_leader, retry_deferred_demo},
        lessons::course::update::play_test_from_url,
        side_panel::Tab,
        stage::{inspected_message, selected_message},
    },
    model::{
        actions::on_action_result,
        jobs::on_replay_result,
        lifecycle::{on_opened, on_worker_exit, open_cluster, reset_run_state, restart_worker},
        runs::open_run,
    },
    session::{Phase, notices::PageNotice, requests::Purpose},
};

pub(crate) fn on_conductor_message(
    model: &mut Model,
    message: FromConductor,
    real_ms: f64,
) -> Vec<Effect> {
    let answer = respond_to_host(&mut model.session, &message);
    let mut effects = handle_message(model, message, real_ms);
    effects.extend(answer);
    effects
}

fn handle_message(model: &mut Model, message: FromConductor, real_ms: f64) -> Vec<Effect> {
    match message {
        FromConductor::Hello { build } if build == BUILD => {
            // Clear the takeover flag after its first use, so that another tab can reclaim the
            // cluster.
            let take_over = std::mem::take(&mut model.session.setup.take_over);
            open_cluster(model, take_over)
        }
        FromConductor::Hello { .. } | FromConductor::WrongBuild { .. } => {
            model.session.phase = Phase::WrongBuild;
            vec![Effect::StopWorker]
        }
        FromConductor::Opened { cluster, disks, resumed } => {
            on_opened(model, cluster, disks, resumed)
        }
        FromConductor::StorageFull(usage) => {
            model.session.storage.full = usage.map(|usage| (usage, None));
            Vec::new()
        }
        FromConductor::OpenElsewhere => {
            if model.session.setup.advance_embed_slot()
                || model.session.setup.give_up_saved_cluster()
            {
                return restart_worker(model);
            }
            model.session.phase = Phase::Elsewhere;
            Vec::new()
        }
        FromConductor::TakenOver => {
            model.session.phase = Phase::TakenOver;
            vec![Effect::StopWorker]
        }
        FromConductor::Frame(frame) => on_frame(model, *frame, real_ms),
        FromConductor::Acted { id, result } => {
            on_action_result(model, id, result);
            Vec::new()
        }
        FromConductor::Answer { id, result } => on_query_result(model, id, result),
        FromConductor::Replay { id, result } => on_replay_result(model, id, result, real_ms),
        FromConductor::ReplayAt(now) => {
            model.session.requests.job_at = model.session.pending_job().map(|_| now);
            Vec::new()
        }
        FromConductor::Violated(violation) => {
            model.session.violation = Some(Rc::from(violation));
            model.side_panel.open(Tab::Checks);
            continue_after_violation(&mut model.session)
        }
        FromConductor::Fatal { message } => on_worker_exit(model, message),
        FromConductor::Scripted(result) if model.session.setup.lesson.is_none() => {
            on_script_finished(model, result)
        }
        // During a lesson, the lesson worker handles the script's result.
        FromConductor::Scripted(_) => Vec::new(),
        FromConductor::StageReached(at) => {
            model.session.startup.stages.times.push(at);
            Vec::new()
        }
        FromConductor::Notice(Notice::CannotOpen(error)) => {
            model.session.phase = Phase::CannotOpen(error);
            Vec::new()
        }
        FromConductor::Notice(notice) => {
            model.session.notify(PageNotice::Notice(notice));
            Vec::new()
        }
    }
}

/// Drops references to removed stores, and selects the leader if no store is selected.
fn update_selections_for_current_stores(model: &mut Model) {
    let stores = model.cluster().stores();
    model.stage.ring.sync(&stores);
    let tool = &mut model.stage.partition;
    for chosen in [&mut tool.far_side, &mut tool.voters] {
        chosen.retain(|store| stores.contains(store));
    }
    if model.stage.selected.take_if(|store| !stores.contains(store)).is_some() {
        model.inspector.clear();
    }
    model.client.via.take_if(|store| !stores.contains(store));
    model.client.replica.take_if(|(store, _)| !stores.contains(store));
    if model.stage.selected.is_none() {
        model.stage.selected = model.cluster().leader().map(|store| store.id);
    }
}

fn on_frame(model: &mut Model, frame: Frame, real_ms: f64) -> Vec<Effect> {
    let Some(frame) = model.session.stash_live_frame(frame) else {
        return Vec::new();
    };
    let frame = Rc::new(frame);
    record_live_frame(model, &frame, real_ms);
    let mut effects = Vec::new();
    if let Some(past) = &mut model.session.past {
        past.live = frame;
        return effects;
    }

    show_live_frame(model, frame);
    effects.extend(model.host.report_ready(&model.session));
    if !model.session.setup.continues_recording()
        && let Some(run) = model.session.setup.run.take()
    {
        effects.extend(open_run(model, run));
        return effects;
    }
    effects.extend(model.lab.pause_for_lab(&mut model.session));
    effects.extend(open_content_from_url(model));
    effects.extend(isolate_removed_leader(model, real_ms));
    effects.extend(retry_deferred_demo(model, real_ms));
    effects.extend(model.inspector.poll(&mut model.session, &model.stage, real_ms));
    effects.extend(model.steps.refresh(&mut model.session, real_ms));
    effects.extend(model.presenter.pause_at_new_headline(&mut model.session));
    effects.extend(model.host.report_state_to_host(&model.session));
    effects
}

/// Passes a frame of the live run to everything that follows the run even while its past is shown.
fn record_live_frame(model: &mut Model, frame: &Rc<Frame>, real_ms: f64) {
    model.session.drop_applied_actions();
    model.session.track_late_stores(frame, real_ms);
    model.session.monitor_speed(frame, real_ms);
    if let Some(previous) = model.session.live_frame() {
        let is_other_run =
            previous.event.segment != frame.event.segment || previous.now > frame.now;
        if is_other_run {
            model.session.past = None;
            reset_run_state(model);
        } else if checks::has_new_finding(previous, frame) {
            model.side_panel.open(Tab::Checks);
        }
    }

    model.session.record_frame(frame);
    if let Some(previous) = model.session.live_frame() {
        model.guide.record(previous, frame);
    }
    model.settings.form.drop_unchanged(frame.settings);
}

/// Displays `frame`, and drops the selections and notices that it makes obsolete.
fn show_live_frame(model: &mut Model, frame: Rc<Frame>) {
    model.session.frame = Some(frame);
    if model.session.phase == Phase::Opening {
        model.session.phase = Phase::Open;
    }
    if selected_message(&model.session).is_some() && inspected_message(&model.session).is_none() {
        model.session.overlay = None;
    }
    model.session.clear_blocked_operator_notices();
    update_selections_for_current_stores(model);
}

/// Opens the course test, file or recording that the URL names, unless that has already happened.
fn open_content_from_url(model: &mut Model) -> Vec<Effect> {
    let mut effects = play_test_from_url(model);
    effects.extend(model.files.fetch_file_from_url(&model.session));
    if !model.session.setup.continues_recording()
        && let Some(url) = model.session.setup.options.recording.take()
    {
        model.session.new_request(Purpose::OpenRun);
        effects.push(Effect::FetchRecording(url));
    }
    effects
}

pub(crate) fn on_query_result(
    model: &mut Model,
    id: RequestId,
    result: Result<Answer, QueryError>,
) -> Vec<Effect> {
    let cluster = model.session.setup.cluster.as_str();
    let file =
        |extension: &str, bytes| Effect::Save { name: format!("{cluster}.{extension}"), bytes };
    match (model.session.requests.queries.remove(&id), result) {
        (Some(Purpose::Recording), Ok(Answer::Recording(bytes))) => {
            vec![file("raftrec", bytes)]
        }
        (Some(Purpose::Disks), Ok(Answer::Disks(disks))) => {
            vec![file("raftdisks", export::encode(&disks))]
        }
        (Some(Purpose::Recording | Purpose::Disks), Err(error)) => {
            model.session.notify(PageNotice::NoFile(error));
            Vec::new()
        }
        (_, result) => {
            let is_transient = match &result {
                Err(QueryError::Unresponsive { store }) => model.cluster().is_up(*store),
                _ => false,
            };
            let is_down = result.is_err() && !is_transient;
            if model.inspector.on_response(id, result, is_transient)
                && is_down
                && model.session.past.is_some()
            {
                // Clear the inspector, because its data may be from after the shown moment.
                model.inspector.view = None;
            }
            Vec::new()
        }
    }
}
