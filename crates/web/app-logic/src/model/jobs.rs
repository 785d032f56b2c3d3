//! Routes the results of the replay worker's jobs, and cancels them. A job must not change the view
//! after the user has navigated away.

use protocol::{Goal, ReplayError, ReplayResult, RequestId, ToConductor};

use crate::{
    Effect, Model, Overlay,
    features::{
        bugs::{comparison::Comparison, update::on_schedule_found},
        challenges::on_moves_recorded,
        lab::run::on_frames_reloaded,
        playback::past::on_branch_created,
    },
    model::{
        conductor::on_query_result,
        intent::carry_out,
        navigation::{go_live, on_seek_result},
        runs::on_run_opened,
    },
    session::{notices::PageNotice, requests::Purpose},
};

/// Handles the result of a replay job.
pub(crate) fn on_replay_result(
    model: &mut Model,
    id: RequestId,
    result: Result<ReplayResult, ReplayError>,
    real_ms: f64,
) -> Vec<Effect> {
    model.session.requests.job_at = None;
    if let Ok(ReplayResult { answer: Some(answer), .. }) = result {
        return on_query_result(model, id, *answer);
    }
    match (model.session.requests.queries.remove(&id), result) {
        (
            Some(Purpose::Compare | Purpose::Branch | Purpose::Scenario | Purpose::Moves),
            Err(error),
        ) => {
            model.session.notify(PageNotice::NoMoment(error));
        }
        (Some(Purpose::Share), result) => model.share.on_link_created(&mut model.session, result),
        (Some(Purpose::Exercise), Ok(result)) => {
            model.reload.on_exercise_saved(&model.session, result.link);
        }
        (Some(Purpose::Compare), Ok(result)) if model.bugs.shown_bug.is_some() => {
            let comparison = result.compared.map(|runs| Comparison::new(*runs, model));
            model.bugs.comparison = comparison.map(Box::new);
        }
        (Some(Purpose::Moves), Ok(result)) => return on_moves_recorded(model, result.link),
        (Some(Purpose::Branch), Ok(result)) => return on_branch_created(model, result),
        (Some(Purpose::OpenRun), result) => return on_run_opened(model, result, real_ms),
        (Some(Purpose::ReloadFrames), Ok(result)) => on_frames_reloaded(model, result),
        (Some(Purpose::Schedule), result) => return on_schedule_found(model, result, real_ms),
        (Some(Purpose::Scenario), Ok(ReplayResult { link: bytes, .. })) => {
            let name = format!("{}.toml", model.session.setup.cluster.as_str());
            return vec![Effect::Save { name, bytes }];
        }
        (Some(Purpose::Why), result) => {
            model.why.on_result(&mut model.session, id, result.map(|result| result.happenings));
        }
        (Some(Purpose::Steps), result) => {
            let intents = model.steps.on_result(&mut model.session, id, result);
            return carry_out(model, intents, real_ms);
        }
        (Some(Purpose::Moment), result) => return on_seek_result(model, id, result, real_ms),
        _ => {}
    }
    Vec::new()
}

/// Cancels jobs that would replace the view, because the user is navigating away.
pub(crate) fn cancel_view_jobs(model: &mut Model) -> Vec<Effect> {
    if model.session.has_pending_view_job() { cancel_jobs(model) } else { Vec::new() }
}

/// Cancels all jobs. If a seek was pending, the page returns to the present.
pub(crate) fn cancel_jobs(model: &mut Model) -> Vec<Effect> {
    let mut effects = terminate_replay_worker(model);
    let shown = model
        .session
        .frame
        .as_ref()
        .filter(|_| model.session.past.is_some())
        .map(|frame| (Goal::Time(frame.now), frame.region.id));
    if model.session.is_seeking() {
        effects.extend(go_live(model));
    } else if let Some((moment, region)) = shown {
        // The new replay worker has no position yet, so seek it to the shown moment.
        effects.extend(model.session.request_seek(moment, region));
    }
    effects
}

/// Terminates the replay worker and drops the pending jobs.
pub(crate) fn terminate_replay_worker(model: &mut Model) -> Vec<Effect> {
    let opens_run = model.session.is_opening_run();
    let is_sharing = model.session.requests.is_pending(&Purpose::Share);
    if is_sharing && model.session.overlay == Some(Overlay::Share) {
        model.session.overlay = None;
    }
    model.session.requests.queries.retain(|_, purpose| !purpose.is_job());
    model.session.requests.job_at = None;
    model.course.open.take_if(|open| open.run.is_none());
    model.why.query.take_if(|why| why.reasons.is_none());
    model.steps.drop_pending_requests();
    let ends = [Some(ToConductor::EndReplay), opens_run.then_some(ToConductor::EndWatch)];
    ends.into_iter().flatten().map(Effect::send).collect()
}
