//! Handles input in *Run your own Raft*, and the replies of the lab worker.

use std::rc::Rc;

use frames::action::Action;
use i18n::message;
use js_sys::Object;
use lab_protocol::{
    Command, StageRequest, ToLab,
    view::{FileStatus, Page, View},
};
use protocol::{Goal, ReplayError};
use types::{id::StoreId, time::VirtualTime};

use crate::{
    Effect, Msg,
    features::{
        client::{ClientForm, CommandKind, Field},
        lab::Lab,
        playback::PlayerMsg,
        request::{Context, Request, Requests},
    },
    run::{Session, notices::PageNotice},
};

/// Maximum number of keys that a scan from the TinyKV client form returns.
const SCAN_LIMIT: u32 = 100;

/// The initial text of the command field. It is a number because the course tests use numbers as
/// commands.
const INITIAL_COMMAND_TEXT: &str = "101";

/// A user action in *Run your own Raft*.
#[derive(Debug, Clone, PartialEq)]
pub enum LabMsg {
    /// Opens the page, optionally with a program or a saved run.
    Open(Option<Object>),
    /// Forwards a command to the lab worker.
    Command(Command),
    /// Seeks to a time in microseconds. If a server is given, shows the state right after that
    /// server's step.
    Seek(u64, Option<u32>),
    /// Plays back the events that led to the failure.
    Play,
    /// Sets whether a saved run includes the program's output.
    SaveOutput(bool),
    /// Sets the text of the command to submit to the user's servers.
    TypeCommand(String),
    /// Submits the typed command to the user's servers.
    SendCommand,
    /// Sets a field of the TinyKV client form.
    Edit(Field, String),
    /// Submits the TinyKV client form.
    Submit(CommandKind),
    /// The page has been opened or closed.
    Toggled,
    /// Tells the worker if the user has closed its run or selected another server.
    Sync,
    /// The worker has sent what to display.
    View(Rc<View>),
    /// The worker has put the run with this number on the stage, with this server selected.
    Staged(u32, Option<StoreId>),
    /// The worker has taken its run off the stage.
    Unstaged,
    /// The worker has replied, so it is not hung.
    Replied,
    /// The worker has crashed or could not start, for this reason.
    Failed(String),
    /// The timer of `Effect::StartLabTimer` has expired.
    TimedOut(u32),
}

impl From<Command> for Msg {
    fn from(command: Command) -> Self {
        Self::Lab(LabMsg::Command(command))
    }
}

impl Lab {
    pub(crate) fn update(&mut self, msg: LabMsg, context: &Context, requests: &mut Requests) {
        let session = context.session;
        match msg {
            LabMsg::Open(_) if session.setup.embed => {}
            LabMsg::Open(file) => {
                requests.close_overlay();
                requests.push(Request::EnterLab);
                if let Some(file) = file {
                    self.chosen_file = Some(file.clone());
                    self.has_restarted = false;
                    requests.push(Effect::LabFile(file));
                    self.start_timer(requests);
                }
            }
            LabMsg::Toggled if session.setup.lab_lesson => requests.push(Command::Lesson),
            LabMsg::Toggled => requests.push(Effect::Lab(ToLab::Visible(session.shows_lab()))),
            LabMsg::Command(command) => {
                requests.push(Effect::Lab(ToLab::Command(command)));
                if command == Command::Back {
                    self.start_timer(requests);
                }
            }
            LabMsg::Seek(..) | LabMsg::SendCommand | LabMsg::Submit(_)
                if session.trace().is_none() => {}
            LabMsg::Seek(us, server) => {
                let at = VirtualTime::try_from(us).unwrap_or_default();
                let server = server.map(|server| StoreId::new(server.into()));
                requests.push(Request::StopPlaying);
                requests.push(Request::Select(server.or(session.selected())));
                // The worker needs the selected server to handle the seek.
                requests.push(LabMsg::Sync);
                requests.push(PlayerMsg::GoTo(
                    server.map_or(Goal::Time(at), |server| Goal::AfterStep(at, server)),
                ));
            }
            LabMsg::Play => requests.push(Request::PlayKeyMoments),
            LabMsg::SaveOutput(on) => self.saves_output = on,
            LabMsg::TypeCommand(text) => self.command = text,
            LabMsg::SendCommand => self.send_command(requests),
            LabMsg::Edit(field, text) => self.form.edit(field, text),
            LabMsg::Submit(kind) => requests.push(Request::Act(self.form.action(kind))),
            LabMsg::Sync => self.sync(session, requests),
            LabMsg::View(view) => self.on_view(view),
            LabMsg::Staged(number, server) => {
                self.staged = Some(number);
                self.selected = server;
                self.form = ClientForm { limit: SCAN_LIMIT.to_string(), ..ClientForm::default() };
                INITIAL_COMMAND_TEXT.clone_into(&mut self.command);
            }
            LabMsg::Unstaged => self.unstage(session, requests),
            LabMsg::Replied => self.reply_count = self.reply_count.wrapping_add(1),
            LabMsg::Failed(reason) => self.on_failure(reason, session, requests),
            LabMsg::TimedOut(reply_count) => {
                if reply_count == self.reply_count && self.run().is_some() {
                    requests.push(Effect::StopLabWorker);
                    self.start_over(None, session, requests);
                }
            }
        }
    }

    /// Shows `view`. If the worker has just opened the chosen file as a program, keeps that file.
    fn on_view(&mut self, view: Rc<View>) {
        let is_opening = |view: &View| matches!(view.file, Some(FileStatus::Opening(_)));
        if is_opening(&self.view)
            && !is_opening(&view)
            && let Some(file) = self.chosen_file.take()
            && view.file.is_none()
            && matches!(view.page, Page::Tests(_))
        {
            self.program_file = Some(file);
        }
        self.view = view;
    }

    /// Starts the hang timer when the user tries to leave a run. The user's servers run in the lab
    /// worker, so an infinite loop in their code blocks it. Other requests have no timeout, because
    /// taking over a long test can legitimately be slow.
    fn start_timer(&self, requests: &mut Requests) {
        if self.run().is_some() {
            requests.push(Effect::StartLabTimer(self.reply_count));
        }
    }

    fn sync(&mut self, session: &Session, requests: &mut Requests) {
        let Some(number) = self.staged else {
            return;
        };
        if session.trace().is_none() {
            self.staged = None;
            requests.push(Effect::Lab(ToLab::Stage(number, StageRequest::Close)));
        } else if self.selected != session.selected() {
            self.selected = session.selected();
            requests.push(Effect::Lab(ToLab::Stage(number, StageRequest::Select(self.selected))));
        }
    }

    fn unstage(&mut self, session: &Session, requests: &mut Requests) {
        self.staged = None;
        if session.trace().is_some() {
            requests.push(PlayerMsg::GoLive);
        }
    }

    /// Submits the typed command to the latest leader. A numeric command is then incremented.
    fn send_command(&mut self, requests: &mut Requests) {
        if self.command.is_empty() {
            return;
        }
        let command = types::store::Command::put(self.command.clone(), "");
        if let Ok(number) = self.command.parse::<u32>() {
            self.command = number.saturating_add(1).to_string();
        }
        requests.push(Request::Act(Action::Submit { command, via: None }));
    }

    fn on_failure(&mut self, reason: String, session: &Session, requests: &mut Requests) {
        let advice = message!("no-worker-more", reason = reason.as_str());
        let failure = FileStatus::Failed(message!("no-worker").into(), advice.into());
        let has_started = !matches!(self.view.page, Page::Start | Page::FirstBuild);
        if has_started {
            requests.push(Request::Notify(PageNotice::NoRecording(ReplayError::Ended { reason })));
        }
        // Reopen the program only if a run was open, because a crash that is caused by the program
        // or its search would repeat forever.
        self.chosen_file = None;
        if self.run().is_none() {
            self.program_file = None;
        }
        self.start_over((!has_started).then_some(failure), session, requests);
    }

    /// Returns to the start page after the worker's state was lost. Sends a new worker the file
    /// that the user has just chosen, or else the previous program.
    fn start_over(&mut self, file: Option<FileStatus>, session: &Session, requests: &mut Requests) {
        let had_run = self.run().is_some();
        self.view = Rc::new(View { file, page: Page::Start });
        self.has_restarted = self.chosen_file.is_none();
        self.chosen_file = self.chosen_file.take().or(self.program_file.take());
        self.unstage(session, requests);
        // Even without a file, a new worker gets the program from `raftkit.go -watch`.
        if had_run || self.chosen_file.is_some() {
            requests.push(Effect::Lab(ToLab::Visible(session.shows_lab())));
        }
        if let Some(file) = self.chosen_file.clone() {
            requests.push(Effect::LabFile(file));
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::Run;

    use super::*;
    use crate::{
        Event, Model, Overlay,
        commands::{
            self,
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::open_page,
        },
        features::{
            inspector::InspectorMsg, settings::AppearanceMsg, side_panel::SidePanelMsg,
            steps::StepsMsg,
        },
        fixtures::frame,
        testing::sent_runs,
    };

    fn dispatch(model: &mut Model, msg: Msg) -> Vec<Run> {
        sent_runs(&model.update(Event::Msg(msg), 0.0))
    }

    fn key_press(key: &str, modified: bool) -> KeyPress {
        KeyPress { key: key.to_owned(), modified, alt: false, held: false, focus: Focus::Page }
    }

    #[test]
    fn cluster_pauses_in_lab_and_resumes_after() {
        let open = || Msg::Run(commands::LAB.command());
        let mut model = open_page(frame(1_000));
        assert_eq!(dispatch(&mut model, open()), [Run::Pause]);
        assert!(model.session.shows_lab() && !model.session.is_running());
        assert_eq!(dispatch(&mut model, open()), []);
        assert_eq!(dispatch(&mut model, PlayerMsg::GoHome.into()), [Run::Play]);
        // The cluster stays paused if the user had paused it.
        dispatch(&mut model, Msg::Player(PlayerMsg::PlayOrPause));
        assert_eq!(dispatch(&mut model, open()), []);
        assert_eq!(dispatch(&mut model, PlayerMsg::GoHome.into()), []);
    }

    #[test]
    fn lab_ignores_shortcuts_and_exits_on_cluster_command() {
        let mut model = open_page(frame(1_000));
        dispatch(&mut model, Msg::Lab(LabMsg::Open(None)));
        for key in [" ", "f", "c", "Enter", "Escape"] {
            assert_eq!(msg_for_key(&key_press(key, false), &model), None, "{key}");
        }
        let search = msg_for_key(&key_press("k", true), &model);
        assert_eq!(search, Some(Msg::Open(Overlay::Search)));
        for msg in
            [Msg::Open(Overlay::Search), Msg::Close, Msg::Appearance(AppearanceMsg::NextTheme)]
        {
            dispatch(&mut model, msg);
            assert!(model.session.shows_lab());
        }
        dispatch(&mut model, Msg::Run(commands::REGION_MENU.command()));
        assert!(!model.session.shows_lab());
    }

    #[test]
    fn cleanup_of_the_cluster_view_stays_in_the_lab() {
        let mut model = open_page(frame(1_000));
        dispatch(&mut model, Msg::Lab(LabMsg::Open(None)));
        for msg in [
            Msg::Inspector(InspectorMsg::Watch(None)),
            Msg::Inspector(InspectorMsg::Select(None)),
            Msg::SidePanel(SidePanelMsg::Close),
            Msg::Steps(StepsMsg::Close),
        ] {
            dispatch(&mut model, msg.clone());
            assert!(model.session.shows_lab(), "{msg:?}");
        }
    }
}
