//! The update function, which applies an event to the state and returns the side effects to
//! perform. Each group of messages has its own module.

mod admin;
mod bug;
mod client;
mod cluster;
mod conductor;
mod course;
mod dock;
mod embed;
mod files;
mod finder;
mod job;
mod lab;
mod lab_run;
mod lesson;
mod message;
mod network;
mod page;
mod past;
mod place;
mod presenter;
mod region;
mod report;
mod search;
#[cfg(test)]
mod settings_tests;
mod share;
mod store;
#[cfg(test)]
pub(crate) mod tests;
mod time;
mod welcome;

use js_sys::Array;
use lab_protocol::{FromLab, ToLab};
use protocol::{
    FromConductor, RequestId, ToConductor,
    lesson::{FromLesson, ToLesson},
};
use symptoms::{Answer, Question};
use types::action::Action;

use self::lab::requires_cluster_view;
pub use self::{
    client::ClientMsg,
    cluster::ClusterMsg,
    course::{FILES as COURSE_FILES, PlayTest},
    dock::DockMsg,
    finder::FinderMsg,
    lab::LabMsg,
    lesson::LessonMsg,
    message::MessageMsg,
    network::NetworkMsg,
    page::PageMsg,
    past::{PastMsg, Picture},
    region::RegionMsg,
    report::ReportMsg,
    search::SearchMsg,
    store::StoreMsg,
    time::TimeMsg,
};
use crate::{
    commands::Command,
    state::{
        PageNotice, Phase, State,
        appearance::{Lang, Theme},
        layer::Layer,
        page::{Overlay, Tool},
        presenter::Present,
    },
};

/// An input to the update function.
#[derive(Debug, Clone, PartialEq)]
pub enum Event {
    /// A user action.
    Msg(Msg),
    /// A message from the conductor.
    Conductor(Box<FromConductor>),
    /// The conductor terminated with this error.
    Died(String),
    /// No worker could be started.
    NoWorker(String),
    /// A message from the conductor could not be decoded, for this reason.
    Unreadable(String),
    /// A periodic real-time tick, which also fires while virtual time is paused.
    Tick,
    /// The next playback frame is due.
    AdvancePlayback,
    /// The symptom finder's answer, or why it could not be loaded.
    Finder(Result<Answer, String>),
    /// Replies of the lab worker, or why it failed.
    Lab(Result<Vec<FromLab>, String>),
    /// The timer of [`Effect::StartLabTimer`] has expired.
    LabTimeout(u32),
    /// A message from the lesson worker.
    Lesson(FromLesson),
    /// The content of a scenario file. Empty if loading failed.
    Scenario(String),
    /// The recording named in the URL, or why it could not be fetched.
    Recording(Result<Vec<u8>, String>),
    /// A message from the host page, or from the embed itself.
    Host(String),
    /// The browser is moving the page into its back/forward cache.
    Hidden,
    /// The browser restored the page from its back/forward cache.
    Restored,
}

/// A user action.
#[derive(Debug, Clone, PartialEq)]
pub enum Msg {
    /// Runs a command, if it is still available.
    Run(Command),
    /// Runs a command on the currently selected store.
    RunOnSelected(Command),
    /// Runs a command that the user has confirmed.
    Confirm(Command),
    /// Sends an action to the cluster.
    Act(Action),
    /// Opens a dialog or menu, or closes it if it is open.
    Open(Overlay),
    /// Closes the topmost open [`Layer`].
    Close,
    /// Controls virtual time: play, pause, step and speed.
    Time(TimeMsg),
    /// Seeks to a past moment or opens another run.
    Past(PastMsg),
    /// Selects and inspects stores.
    Store(StoreMsg),
    /// Shows or splits regions.
    Region(RegionMsg),
    /// An action in the report on the user's latest action.
    Report(ReportMsg),
    /// Changes network partitions and links.
    Network(NetworkMsg),
    /// Selects or manipulates an in-flight message.
    Message(MessageMsg),
    /// Edits or submits the client form.
    Client(ClientMsg),
    /// Changes settings, and starts clusters.
    Cluster(ClusterMsg),
    /// An action in the dock.
    Dock(DockMsg),
    /// Changes the page's layout or appearance.
    Page(PageMsg),
    /// An action in the symptom finder.
    Finder(FinderMsg),
    /// An action in the lesson list or the open lesson.
    Lesson(LessonMsg),
    /// Plays a course test.
    CourseTest(PlayTest),
    /// An action in *Run your own Raft*.
    Lab(LabMsg),
    /// An action in the search dialog.
    Search(SearchMsg),
    /// An action in the presenter view.
    Presenter(Present),
}

macro_rules! msg_from {
    ($($family:ident: $type:ty;)*) => {
        $(impl From<$type> for Msg {
            fn from(msg: $type) -> Self {
                Self::$family(msg)
            }
        })*
    };
}

msg_from! {
    Time: TimeMsg;
    Past: PastMsg;
    Store: StoreMsg;
    Region: RegionMsg;
    Report: ReportMsg;
    Network: NetworkMsg;
    Message: MessageMsg;
    Client: ClientMsg;
    Cluster: ClusterMsg;
    Dock: DockMsg;
    Page: PageMsg;
    Finder: FinderMsg;
    Lab: LabMsg;
    Search: SearchMsg;
}

/// A side effect for the page to perform.
#[derive(Debug, Clone, PartialEq)]
pub enum Effect {
    /// Send a message to the conductor.
    Send(Box<ToConductor>),
    /// Start the conductor's worker, terminating any previous one.
    StartWorker,
    /// Terminate the conductor's worker.
    StopWorker,
    /// Send a query to the symptom finder.
    Finder(Question),
    /// Send a request to the lab worker.
    Lab(ToLab),
    /// Pass the first of these files to the lab worker.
    LabFile(Array),
    /// Schedule an [`Event::LabTimeout`] with this reply count, for when the lab worker's reply is
    /// overdue.
    StartLabTimer(u32),
    /// Terminate the lab worker. The next request starts a new one.
    StopLabWorker,
    /// Export a part of the page as an image.
    Picture(Picture),
    /// Schedule an [`Event::AdvancePlayback`] for the next playback step.
    AdvancePlayback,
    /// Send a message to the lesson worker.
    Lesson(Box<ToLesson>),
    /// Fetch the list of lessons.
    FetchLessons,
    /// Fetch the course tests.
    FetchTests,
    /// Fetch the lesson with this id or URL, and start it at this step.
    FetchLesson(String, usize),
    /// Fetch the scenario with this id.
    FetchScenario(&'static str),
    /// Fetch a custom file from this URL for the lesson worker.
    FetchFile(String),
    /// Fetch the recording from this URL.
    FetchRecording(String),
    /// Send this message to the host page.
    PostToHost(String),
    /// Reject a request from the host page.
    RejectHostRequest(RequestId, PageNotice),
    /// Respond to the host page with a link that has this URL fragment.
    SendLinkToHost(RequestId, String),
    /// Reload the page.
    Reload,
    /// Navigate to a URL.
    Navigate(String),
    /// Navigate to a URL, replacing the current history entry.
    Redirect(String),
    /// Save the text of a file in local storage, to be loaded as
    /// [`LOCAL_FILE_URL`](crate::state::files::LOCAL_FILE_URL).
    StoreFile(String),
    /// Store the choice of tests in *Run your own Raft*.
    StoreLabChoices(String),
    /// Copy this text to the clipboard.
    Copy(String),
    /// Replace the page's URL without reloading.
    ReplaceUrl(String),
    /// Save a file.
    Save {
        /// The suggested file name.
        name: String,
        /// The file's content.
        bytes: Vec<u8>,
    },
    /// Apply and persist the theme.
    Theme(Theme),
    /// Apply and persist the language.
    Lang(Lang),
    /// Persist whether single-character shortcuts are enabled.
    Letters(bool),
    /// Apply and persist projector mode.
    Projector(bool),
    /// Persist that the welcome card was dismissed.
    DismissWelcome,
}

impl Effect {
    /// An effect that sends a message to the conductor.
    #[must_use]
    pub fn send(message: ToConductor) -> Self {
        Self::Send(Box::new(message))
    }
}

impl State {
    /// Handles an event at real time `real_ms`, in milliseconds, and returns the effects to
    /// perform.
    pub fn update(&mut self, event: Event, real_ms: f64) -> Vec<Effect> {
        let was_inspector_hidden = !self.shows_inspector();
        let mut effects = self.handle_event(event, real_ms);
        if was_inspector_hidden {
            // Refresh an inspector that has just appeared. A paused cluster sends no frame for it.
            effects.extend(self.poll_inspector(real_ms));
        }
        // Send this first, because the lab worker needs the selected server to handle a seek.
        if let Some(change) = self.sync_lab_worker() {
            effects.insert(0, change);
        }
        effects.extend(self.finish_restore());
        effects.extend(self.autosave_exercise(real_ms));
        effects
    }

    fn handle_event(&mut self, event: Event, real_ms: f64) -> Vec<Effect> {
        match event {
            Event::Msg(msg) => {
                let welcomed = self.dismiss_welcome(&msg);
                let mut effects = self.dispatch(msg, real_ms);
                effects.extend(welcomed);
                effects
            }
            Event::Conductor(message) => {
                self.with_cluster_phase(|state| state.on_conductor_message(*message, real_ms))
            }
            Event::Lab(replies) => self.on_lab_replies(replies, real_ms),
            Event::LabTimeout(reply_count) => self.on_lab_timeout(reply_count),
            Event::Died(error) => self.with_cluster_phase(|state| state.on_worker_exit(error)),
            Event::NoWorker(error) => {
                self.with_cluster_phase(|state| state.phase = Phase::NoWorker(error));
                Vec::new()
            }
            Event::Unreadable(reason) => {
                self.notify(PageNotice::Unreadable(reason));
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
            Event::Lesson(message) => self.on_lesson_message(message, real_ms),
            Event::Scenario(text) => self.on_scenario_loaded(&text),
            // Ignore the downloaded recording, because the user has canceled loading it.
            Event::Recording(_) if !self.is_opening_run() => Vec::new(),
            Event::Recording(result) => self.on_recording_loaded(result),
            Event::Host(message) => self.on_host_message(&message, real_ms),
            Event::Tick => {
                self.expire_pending_speed();
                self.poll_inspector(real_ms)
            }
            Event::Hidden => vec![Effect::StopWorker],
            Event::Restored if self.phase == Phase::BadUrl => Vec::new(),
            Event::Restored => {
                if let Some(place) = self.view_state() {
                    self.restore(place);
                }
                self.restart_worker()
            }
        }
    }

    fn dispatch(&mut self, msg: Msg, real_ms: f64) -> Vec<Effect> {
        if requires_cluster_view(&msg) && !self.shows_lab_run() {
            let mut effects = self.leave_lab_page();
            effects.extend(self.handle_msg(msg, real_ms));
            return effects;
        }
        self.handle_msg(msg, real_ms)
    }

    fn handle_msg(&mut self, msg: Msg, real_ms: f64) -> Vec<Effect> {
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
            Msg::Close => self.close_top_layer(real_ms),
            Msg::Time(msg) => self.update_time(msg, real_ms),
            Msg::Past(msg) => self.update_past(msg),
            Msg::Store(msg) => self.update_store(msg, real_ms),
            Msg::Region(msg) => self.update_region(msg),
            Msg::Report(msg) => self.update_report(msg, real_ms),
            Msg::Network(msg) => self.update_network(msg),
            Msg::Message(msg) => self.update_message(msg),
            Msg::Client(msg) => self.update_client(msg),
            Msg::Cluster(msg) => self.update_cluster(msg),
            Msg::Dock(msg) => self.update_dock(msg, real_ms),
            Msg::Page(msg) => self.update_page(msg, real_ms),
            Msg::Finder(msg) => self.update_finder(msg, real_ms),
            Msg::Lesson(msg) => self.update_lesson(msg),
            Msg::CourseTest(test) => self.play_test(test),
            Msg::Lab(msg) => self.update_lab(msg, real_ms),
            Msg::Search(msg) => self.update_search(msg, real_ms),
            Msg::Presenter(msg) => self.update_presenter(msg),
        }
    }

    fn close_top_layer(&mut self, real_ms: f64) -> Vec<Effect> {
        match self.top_layer() {
            Some(Layer::Overlay) => self.overlay = None,
            Some(Layer::Tool) => self.select_tool(Tool::Select),
            Some(Layer::Comparison) => self.demo.comparison = None,
            Some(Layer::Card) => return self.update_page(PageMsg::ShowVerdict(None), real_ms),
            Some(Layer::Presentation) => return self.update_presenter(Present::Leave),
            Some(Layer::Explanation) => self.explanation = None,
            Some(Layer::Job) => return self.cancel_jobs(),
            Some(Layer::Past) => return self.go_live(),
            // The welcome card is closed by `dismiss_welcome`.
            Some(Layer::Welcome) | None => {}
        }
        Vec::new()
    }
}
