//! Moves through the displayed run: seeks, playback, and the return to the present.

use std::rc::Rc;

use frames::{Frame, Pace, until::Until};
use protocol::{Goal, ReplayError, ReplayResult, RequestId, Run, ToConductor};
use types::{id::RegionId, time::VirtualTime};

use crate::{
    Effect, Model,
    features::{
        stage::Tool,
        timeline::{
            update::scale_speed,
            viewport::{TYPICAL_WIDTH, Viewport},
        },
    },
    model::{
        jobs::{cancel_view_jobs, terminate_replay_worker},
        runs::close_external_run,
    },
    session::{Phase, notices::PageNotice, past::Past, speed::Speed},
};

pub(crate) fn go_to(model: &mut Model, goal: Goal) -> Vec<Effect> {
    seek_and_show_region(model, goal, None)
}

/// Seeks to `goal` and shows `region`, or keeps the current region for `None`.
pub(crate) fn seek_and_show_region(
    model: &mut Model,
    goal: Goal,
    region: Option<RegionId>,
) -> Vec<Effect> {
    model.bugs.comparison = None;
    let Some(frame) = model.session.frame.clone().filter(|_| model.session.phase == Phase::Open)
    else {
        return Vec::new();
    };
    let region = region.unwrap_or(frame.region.id);
    if let Some(past) = model.session.past.as_mut().filter(|past| past.pending_seek.is_some()) {
        past.next = Some(goal);
        return Vec::new();
    }
    if model.session.past.is_some() {
        return model.session.request_seek(goal, region).into_iter().collect();
    }
    let resumes = model.session.is_running();
    let pause = if resumes { model.session.run(Run::Pause) } else { Vec::new() };
    model.session.overlay = None;
    model.timeline.viewport.pin_right_edge(frame.now);
    // A step or a search is relative to the present, so the replay must go there first.
    let (first, next) = match goal {
        Goal::Time(_) | Goal::Event(_) | Goal::Moment(_) | Goal::Step(_) => (goal, None),
        _ => (Goal::Event(frame.event), Some(goal)),
    };
    model.session.past = Some(Past {
        begin: VirtualTime::ZERO,
        subject: None,
        played_ms: None,
        speed: None,
        replay_end: None,
        live: frame,
        resumes,
        pending_seek: None,
        next,
        stashed: None,
    });
    let seek = model.session.request_seek(first, region);
    pause.into_iter().chain(seek).collect()
}

pub(crate) fn scrub_to(model: &mut Model, at: VirtualTime) -> Vec<Effect> {
    let is_at_end = model.session.live_frame().is_some_and(|live| at >= live.now);
    if is_at_end && !model.session.shows_recording() {
        go_live(model)
    } else {
        go_to(model, Goal::Time(at))
    }
}

/// Returns to the present.
pub(crate) fn go_live(model: &mut Model) -> Vec<Effect> {
    if model.session.external.is_some() {
        return close_external_run(model);
    }
    model.bugs.comparison = None;
    let mut effects = if model.session.has_pending_view_job() {
        terminate_replay_worker(model)
    } else {
        Vec::new()
    };
    let Some(past) = model.session.past.take() else {
        return effects;
    };
    model.session.frame = Some(past.live);
    model.session.notices.retain(|notice| notice.what != PageNotice::InThePast);
    model.timeline.viewport = Viewport::default();
    model.inspector.clear();
    if let Some(stashed) = past.stashed {
        model.session.violation = stashed.violation;
        model.session.frame = stashed.frame;
        model.session.history.feed = stashed.feed;
        model.session.history.timeline = stashed.timeline;
        model.stage.ring = std::mem::take(&mut model.stage.stashed_ring);
        model.why.query = None;
        model.steps.open = None;
        model.stage.select_tool(model.session.cluster(), Tool::Select);
        model.stage.selected = model.cluster().leader().map(|store| store.id);
        effects.push(Effect::send(ToConductor::EndWatch));
    }
    if past.resumes {
        effects.extend(model.session.run(Run::Play));
    }
    effects
}

/// Returns to the present and runs until the event occurs.
fn run_until(model: &mut Model, until: Until) -> Vec<Effect> {
    let mut effects = go_live(model);
    effects.extend(model.session.run(Run::Until(until)));
    effects
}

/// Starts or pauses playback of the shown recording. If the end has been reached, playback
/// restarts from the beginning.
pub(crate) fn toggle_playback(model: &mut Model, real_ms: f64) -> Vec<Effect> {
    let is_playing = model.session.is_playing_recording();
    let is_live = model.session.is_external_run_live();
    let (Some(past), Some(frame)) = (&mut model.session.past, &model.session.frame) else {
        return Vec::new();
    };
    past.played_ms = (!is_playing).then_some(real_ms);
    let is_at_end = frame.now >= past.live.now && !is_live;
    let begin = past.begin;
    match (is_playing, is_at_end) {
        (true, _) => Vec::new(),
        (false, true) => go_to(model, Goal::Time(begin)),
        (false, false) => vec![Effect::AdvancePlayback],
    }
}

/// Advances playback according to the real time that has elapsed since the previous call.
pub(crate) fn advance_playback(model: &mut Model, real_ms: f64) -> Vec<Effect> {
    let speed = f64::from(model.session.speed());
    let is_live = model.session.is_external_run_live();
    let is_auto = model.session.is_auto_speed();
    let (Some(past), Some(frame)) = (&mut model.session.past, &model.session.frame) else {
        return Vec::new();
    };
    let Some(last_ms) = past.played_ms.filter(|_| past.pending_seek.is_none()) else {
        return Vec::new();
    };
    past.played_ms = Some(real_ms);
    // Clamp the step so that a busy computer slows playback down instead of skipping ahead.
    let elapsed_us = (real_ms - last_ms).clamp(16.0, 300.0) * speed;
    let next = frame.now.plus(elapsed_us as u64);
    let end = model
        .session
        .external
        .as_ref()
        .and_then(|run| run.until)
        .or(past.replay_end)
        .unwrap_or(if is_live { next } else { past.live.now });
    // The automatic speed holds only until the next event, which may send a message.
    let next_event = frame.pace.next_event.filter(|at| is_auto && *at > frame.now);
    let next = next.min(end).min(next_event.unwrap_or(end));
    // Step through the individual messages of an external run only below real-time speed.
    let is_stepwise = model.session.external.is_some() && speed < 1_000.0;
    go_to(model, if is_stepwise { Goal::Toward(next) } else { Goal::Time(next) })
}

/// Plays the period from `start` to `end` slowly, and shows `region` during it.
pub(crate) fn replay_slowly(
    model: &mut Model,
    region: RegionId,
    start: VirtualTime,
    end: VirtualTime,
    real_ms: f64,
) -> Vec<Effect> {
    let mut effects = cancel_view_jobs(model);
    effects.extend(seek_and_show_region(model, Goal::Time(start), Some(region)));
    if let Some(past) = &mut model.session.past {
        past.replay_end = Some(end.min(past.live.now));
        past.speed = Some(Speed::Fixed(REPLAY_SPEED));
        past.played_ms = Some(real_ms);
    }
    effects
}

/// Shows the requested moment, and requests the next one if another seek is queued.
pub(crate) fn on_seek_result(
    model: &mut Model,
    id: RequestId,
    result: Result<ReplayResult, ReplayError>,
    real_ms: f64,
) -> Vec<Effect> {
    let Some(past) = model.session.past.as_mut().filter(|past| past.pending_seek == Some(id))
    else {
        return Vec::new();
    };
    past.pending_seek = None;
    let next = past.next.take();
    match result {
        Ok(result) => {
            if let Some(frame) = result.frame {
                model.session.on_external_frame(&frame, result.violation);
                show_moment(model, *frame);
                model.session.pause_after_key_moments();
            }
            let mut effects = Vec::new();
            if let (Some(goal), Some(region)) = (next, model.cluster().region()) {
                let region = region.id;
                effects.extend(model.session.request_seek(goal, region));
            } else if model.session.is_playing_recording() {
                effects.push(Effect::AdvancePlayback);
            }
            effects.extend(model.inspector.poll(&mut model.session, &model.stage, real_ms));
            effects
        }
        Err(error) => on_seek_failed(model, error, next),
    }
}

/// Handles a failed seek. `next` is the seek that was queued in the meantime.
pub(crate) fn on_seek_failed(
    model: &mut Model,
    error: ReplayError,
    next: Option<Goal>,
) -> Vec<Effect> {
    let is_recording = model.session.shows_recording();
    let mut keep_view = false;
    if let ReplayError::NotFound { until, is_later } = error {
        if let Some(next) = next {
            return go_to(model, next);
        }
        // The event may still occur in the live run.
        if is_later && !is_recording {
            return run_until(model, until);
        }
        let shown = model.session.frame.as_ref().map(|frame| frame.now);
        keep_view = is_recording || shown < model.session.live_frame().map(|frame| frame.now);
    }
    model.session.notify(PageNotice::NoMoment(error));
    if keep_view { Vec::new() } else { go_live(model) }
}

pub(crate) fn show_moment(model: &mut Model, mut frame: Frame) {
    let is_live = model.session.is_external_run_live();
    let Some(past) = &mut model.session.past else {
        return;
    };
    let chosen = past.speed.unwrap_or(Speed::of(&past.live.pace));
    let speed = chosen.permille(&frame.pace);
    frame.pace = Pace {
        is_auto: chosen == Speed::Auto,
        requested_permille: speed,
        auto_permille: frame.pace.auto_permille,
        next_event: frame.pace.next_event,
        ..past.live.pace
    };
    if frame.now >= past.replay_end.unwrap_or(past.live.now) && !is_live {
        past.played_ms = None;
    }
    frame.pace.running = past.played_ms.is_some();
    frame.checks = past.live.checks.clone();
    let end = past.live.now;
    let scale_speed = scale_speed(&model.session);
    model.timeline.viewport.scroll_into_view(frame.now, end, scale_speed, TYPICAL_WIDTH);
    model.session.frame = Some(Rc::new(frame));
}

/// The speed of a slow replay, in thousandths of real time.
const REPLAY_SPEED: u32 = 100;
