//! Routes each event and message to the feature or flow that handles it.

use crate::{
    Effect, Event, Model, Msg,
    features::{
        bugs::update::open_bug_from_url,
        embed::update::{on_host_message, on_recording_loaded, on_scenario_loaded},
        finder::demo::update_demo,
        inspector::update::update_store,
        lab::{
            run::with_cluster_phase,
            update::{
                leave_lab_page, on_lab_replies, on_lab_timeout, requires_cluster_view, update_lab,
            },
        },
        lessons::{course::update::play_test, update::on_lesson_message},
        playback::past::update_past,
        presenter::PresenterMsg,
        stage::{message::update_message, tool::apply_tool},
    },
    model::{
        conductor::on_conductor_message,
        intent::{Intent, carry_out},
        jobs::cancel_view_jobs,
        layer::{close_top_layer, open_overlay},
        lifecycle::{on_worker_exit, restart_worker},
        navigation::advance_playback,
        reload::{restore_view_state, view_state},
    },
    session::{Phase, notices::PageNotice},
};

pub(crate) fn handle_event(model: &mut Model, event: Event, real_ms: f64) -> Vec<Effect> {
    match event {
        Event::Msg(msg) => dispatch(model, msg, real_ms),
        Event::Conductor(message) => {
            with_cluster_phase(model, |model| on_conductor_message(model, *message, real_ms))
        }
        Event::Lab(replies) => on_lab_replies(model, replies, real_ms),
        Event::LabTimeout(reply_count) => on_lab_timeout(model, reply_count),
        Event::ConductorExited(error) => {
            with_cluster_phase(model, |model| on_worker_exit(model, error))
        }
        Event::NoWorker(error) => {
            with_cluster_phase(model, |model| model.session.phase = Phase::NoWorker(error));
            Vec::new()
        }
        Event::Unreadable(reason) => {
            model.session.notify(PageNotice::Unreadable(reason));
            Vec::new()
        }
        Event::Finder(answer) => {
            model.finder.on_response(answer);
            let mut effects = open_bug_from_url(model);
            if model.finder.needs_course_tests() {
                effects.extend(model.course.fetch_tests());
            }
            effects
        }
        Event::AdvancePlayback => advance_playback(model, real_ms),
        Event::Lesson(message) => on_lesson_message(model, message, real_ms),
        Event::Scenario(text) => on_scenario_loaded(model, &text),
        // Ignore the downloaded recording, because the user has canceled loading it.
        Event::Recording(_) if !model.session.is_opening_run() => Vec::new(),
        Event::Recording(result) => on_recording_loaded(model, result),
        Event::Host(message) => on_host_message(model, &message, real_ms),
        Event::Refresh => {
            model.session.expire_pending_speed();
            model.inspector.poll(&mut model.session, &model.stage, real_ms)
        }
        Event::PageHide => vec![Effect::StopWorker],
        Event::PageRestored if model.session.phase == Phase::BadUrl => Vec::new(),
        Event::PageRestored => {
            if let Some(saved) = view_state(model) {
                restore_view_state(model, saved);
            }
            restart_worker(model)
        }
    }
}

/// Handles a message, after leaving whatever would hide or replace its result.
pub(crate) fn dispatch(model: &mut Model, msg: Msg, real_ms: f64) -> Vec<Effect> {
    let mut effects = Vec::new();
    if requires_cluster_view(&msg) && !model.session.shows_external_run() {
        effects.extend(leave_lab_page(model));
    }
    if msg.cancels_view_jobs() {
        effects.extend(cancel_view_jobs(model));
    }
    effects.extend(handle_msg(model, msg, real_ms));
    effects
}

fn handle_msg(model: &mut Model, msg: Msg, real_ms: f64) -> Vec<Effect> {
    let intents = match msg {
        Msg::Run(command) => command.availability(model).into_iter().map(Intent::Msg).collect(),
        Msg::RunOnSelected(command) => match model.stage.selected {
            Some(store) => vec![Intent::Msg(Msg::Run(command.on(store)))],
            None => Vec::new(),
        },
        Msg::Confirm(command) => {
            model.session.overlay = None;
            command.msg_after_confirmation(model).into_iter().map(Intent::Msg).collect()
        }
        Msg::Act(action) => vec![Intent::Act(action)],
        Msg::DismissNotice(number) => {
            model.session.notices.retain(|notice| notice.number != number);
            Vec::new()
        }

        // Messages for one feature.
        Msg::Appearance(msg) => return model.appearance.update(msg, &mut model.session),
        Msg::Bug(msg) => model.bugs.update(msg, &mut model.session),
        Msg::Client(msg) => model.client.update(msg, &mut model.session),
        Msg::Cluster(msg) => model.settings.update(msg, &mut model.session),
        Msg::DismissGuide => return model.guide.dismiss(),
        Msg::Events(msg) => {
            model.events.update(msg);
            Vec::new()
        }
        Msg::Finder(msg) => model.finder.update(msg, model.appearance.lang, real_ms),
        Msg::Lesson(msg) => return model.lessons.update(msg, &model.session),
        Msg::Challenge(msg) => return model.attempt.update(msg, &mut model.session),
        Msg::Message(msg) => update_message(msg, &mut model.session),
        Msg::Network(msg) => model.stage.update(msg, &mut model.session),
        Msg::Presenter(msg) => {
            if msg != PresenterMsg::Leave {
                model.why.query = None;
            }
            model.presenter.update(msg, &mut model.session, &model.files)
        }
        Msg::Region(msg) => {
            model.regions.update(msg, &mut model.session, &mut model.inspector, &mut model.stage)
        }
        Msg::Search(msg) => model.search.update(msg, &mut model.session, &mut model.finder),
        Msg::Share(msg) => return model.share.update(msg, &mut model.session),
        Msg::SidePanel(msg) => {
            model.side_panel.update(msg, &mut model.session);
            Vec::new()
        }
        Msg::Stage(mode) => {
            model.stage.mode = Some(mode);
            Vec::new()
        }
        Msg::Steps(msg) => {
            model.why.query = None;
            model.steps.update(msg, &mut model.session)
        }
        Msg::Time(msg) => model.playback.update(msg, &mut model.session),
        Msg::Timeline(msg) => model.timeline.update(msg, &model.session),
        Msg::Why(msg) => return model.why.update(msg, &mut model.session, &model.stage),

        // Flows that involve several features.
        Msg::ApplyTool => return apply_tool(model, real_ms),
        Msg::Close => return close_top_layer(model),
        Msg::CourseTest(test) => return play_test(model, test),
        Msg::Demo(msg) => return update_demo(model, msg, real_ms),
        Msg::Lab(msg) => return update_lab(model, msg, real_ms),
        Msg::Open(overlay) => return open_overlay(model, overlay),
        Msg::Past(msg) => return update_past(model, msg),
        Msg::Store(msg) => return update_store(model, msg, real_ms),
    };
    carry_out(model, intents, real_ms)
}
