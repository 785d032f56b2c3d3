//! The update function, which applies an event to the state and returns the side effects to
//! perform. Each group of messages has its own module.

use crate::{
    Effect, Event, Model, Msg,
    features::{
        lab::update::requires_cluster_view, presenter::Present, side_panel, stage::Tool, why,
    },
    model::layer::Layer,
    session::{Phase, notices::PageNotice},
};

impl Model {
    /// Handles an event at real time `real_ms`, in milliseconds, and returns the effects to
    /// perform.
    pub fn update(&mut self, event: Event, real_ms: f64) -> Vec<Effect> {
        let mut effects = self.handle_event(event, real_ms);
        // Send this first, because the lab worker needs the selected server to handle a seek.
        if let Some(change) = self.sync_lab_worker() {
            effects.insert(0, change);
        }
        effects.extend(self.finish_restore());
        effects.extend(self.autosave_exercise(real_ms));
        effects
    }

    pub(crate) fn handle_event(&mut self, event: Event, real_ms: f64) -> Vec<Effect> {
        match event {
            Event::Msg(msg) => self.dispatch(msg, real_ms),
            Event::Conductor(message) => {
                self.with_cluster_phase(|state| state.on_conductor_message(*message, real_ms))
            }
            Event::Lab(replies) => self.on_lab_replies(replies, real_ms),
            Event::LabTimeout(reply_count) => self.on_lab_timeout(reply_count),
            Event::Died(error) => self.with_cluster_phase(|state| state.on_worker_exit(error)),
            Event::NoWorker(error) => {
                self.with_cluster_phase(|state| state.session.phase = Phase::NoWorker(error));
                Vec::new()
            }
            Event::Unreadable(reason) => {
                self.session.notify(PageNotice::Unreadable(reason));
                Vec::new()
            }
            Event::Finder(answer) => {
                self.on_finder_response(answer);
                let mut effects = self.open_bug_from_url();
                if self.dialogs.finder.needs_course_tests() {
                    effects.extend(self.fetch_tests());
                }
                effects
            }
            Event::AdvancePlayback => self.advance_playback(real_ms),
            Event::Lesson(message) => self.on_lesson_message(message),
            Event::Scenario(text) => self.on_scenario_loaded(&text),
            // Ignore the downloaded recording, because the user has canceled loading it.
            Event::Recording(_) if !self.session.is_opening_run() => Vec::new(),
            Event::Recording(result) => self.on_recording_loaded(result),
            Event::Host(message) => self.on_host_message(&message, real_ms),
            Event::Tick => {
                self.session.expire_pending_speed();
                self.poll_inspector(real_ms)
            }
            Event::Hidden => vec![Effect::StopWorker],
            Event::Restored if self.session.phase == Phase::BadUrl => Vec::new(),
            Event::Restored => {
                if let Some(place) = self.view_state() {
                    self.restore(place);
                }
                self.restart_worker()
            }
        }
    }

    pub(crate) fn dispatch(&mut self, msg: Msg, real_ms: f64) -> Vec<Effect> {
        if requires_cluster_view(&msg) && !self.session.shows_external_run() {
            let mut effects = self.leave_lab_page();
            effects.extend(self.handle_msg(msg, real_ms));
            return effects;
        }
        self.handle_msg(msg, real_ms)
    }

    pub(crate) fn handle_msg(&mut self, msg: Msg, real_ms: f64) -> Vec<Effect> {
        match msg {
            Msg::Run(command) => match self.availability(command) {
                Ok(msg) => self.dispatch(msg, real_ms),
                Err(_) => Vec::new(),
            },
            Msg::RunOnSelected(command) => match self.stage.selected {
                Some(store) => self.dispatch(Msg::Run(command.on(store)), real_ms),
                None => Vec::new(),
            },
            Msg::Confirm(command) => {
                self.overlay = None;
                match self.msg_after_confirmation(command) {
                    Ok(msg) => self.dispatch(msg, real_ms),
                    Err(_) => Vec::new(),
                }
            }
            Msg::Act(action) => self.act(action),
            Msg::Open(overlay) => self.open_overlay(overlay),
            Msg::DismissGuide => self.guide.dismiss(),
            Msg::Close => self.close_top_layer(),
            Msg::Time(msg) => self.update_time(msg, real_ms),
            Msg::Past(msg) => self.update_past(msg),
            Msg::Timeline(msg) => self.update_timeline(msg),
            Msg::Store(msg) => self.update_store(msg, real_ms),
            Msg::Region(msg) => self.update_region(msg),
            Msg::Report(msg) => self.update_report(msg, real_ms),
            Msg::Network(msg) => self.update_network(msg, real_ms),
            Msg::Message(msg) => self.update_message(msg),
            Msg::Client(msg) => self.update_client(msg),
            Msg::Cluster(msg) => self.update_cluster(msg),
            Msg::Why(msg) => why::update(self, msg),
            Msg::SidePanel(msg) => side_panel::update(self, msg),
            Msg::Events(msg) => {
                self.event_filter.update(msg);
                Vec::new()
            }
            Msg::Page(msg) => self.update_page(msg),
            Msg::Finder(msg) => self.update_finder(msg, real_ms),
            Msg::Lesson(msg) => self.update_lesson(msg),
            Msg::CourseTest(test) => self.play_test(test),
            Msg::Lab(msg) => self.update_lab(msg, real_ms),
            Msg::Search(msg) => self.update_search(msg, real_ms),
            Msg::Presenter(msg) => self.update_presenter(msg),
        }
    }

    pub(crate) fn close_top_layer(&mut self) -> Vec<Effect> {
        match self.top_layer() {
            Some(Layer::Overlay) => self.overlay = None,
            Some(Layer::Tool) => self.select_tool(Tool::Select),
            Some(Layer::Comparison) => self.demo.comparison = None,
            Some(Layer::Why) => self.findings.why = None,
            Some(Layer::Presentation) => return self.update_presenter(Present::Leave),
            Some(Layer::Job) => return self.cancel_jobs(),
            Some(Layer::Past) => return self.go_live(),
            None => {}
        }
        Vec::new()
    }
}
