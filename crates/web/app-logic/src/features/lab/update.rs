//! Handles entering and leaving the *Run your own Raft* page, and communication with the lab
//! worker.

use std::rc::Rc;

use i18n::Message;
use js_sys::Array;
use lab_protocol::{
    Command, FromLab, StageRequest, ToLab,
    view::{FileStatus, Page, View},
};
use protocol::{ReplayError, Run};
use types::{id::StoreId, time::VirtualTime};

use crate::{
    Effect, Model, Msg, Overlay,
    features::{
        client::{ClientForm, CommandKind, Field},
        finder::FinderMsg,
        lab::BUILD_COMMAND,
    },
    model::page::PageMsg,
    session::notices::PageNotice,
};

/// Maximum number of keys that a scan from the TinyKV client form returns.
const SCAN_LIMIT: u32 = 100;

/// A user action in *Run your own Raft*.
#[derive(Debug, Clone, PartialEq)]
pub enum LabMsg {
    /// Opens the page, optionally with a program or a saved run.
    Open(Option<Array>),
    /// Returns to the cluster.
    Leave,
    /// Forwards a command to the lab worker.
    Command(Command),
    /// Seeks to a time in microseconds. If a server is given, shows the state right after that
    /// server's step.
    Seek(u64, Option<u32>),
    /// Plays back the events that led to the failure.
    Play,
    /// Copies [`BUILD_COMMAND`].
    CopyCommand,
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
}

impl From<Command> for Msg {
    fn from(command: Command) -> Self {
        Self::Lab(LabMsg::Command(command))
    }
}

/// Whether `msg` requires the cluster view, so that the page must leave *Run your own Raft* first.
pub(crate) fn requires_cluster_view(msg: &Msg) -> bool {
    match msg {
        Msg::Open(overlay) => matches!(
            overlay,
            Overlay::StoreMenu(..)
                | Overlay::MessageMenu(_)
                | Overlay::RegionMenu
                | Overlay::MembershipMenu
                | Overlay::SchedulerMenu
                | Overlay::ClusterMenu
                | Overlay::UntilMenu
        ),
        Msg::Page(msg) => *msg == PageMsg::Details(true),
        Msg::Finder(msg) => *msg == FinderMsg::Show,
        // These messages only dispatch other messages, or open and close dialogs.
        Msg::Run(_)
        | Msg::RunOnSelected(_)
        | Msg::Confirm(_)
        | Msg::Close
        | Msg::Search(_)
        | Msg::Why(_)
        | Msg::Lab(_) => false,
        _ => true,
    }
}

impl Model {
    pub(crate) fn update_lab(&mut self, msg: LabMsg, real_ms: f64) -> Vec<Effect> {
        match msg {
            LabMsg::Open(_) if self.session.setup.embed => {}
            LabMsg::Open(Some(files)) => return self.open_lab_file(files),
            LabMsg::Open(None) => return self.open_lab_page(None),
            LabMsg::Leave => return self.leave_lab_page(),
            LabMsg::Command(command) => {
                let mut effects = vec![Effect::Lab(ToLab::Command(command))];
                if command == Command::Back {
                    effects.extend(self.start_lab_timer());
                }
                return effects;
            }
            LabMsg::Seek(us, server) => {
                let at = VirtualTime::try_from(us).unwrap_or_default();
                return self.seek_lab_run(at, server.map(|server| StoreId::new(server.into())));
            }
            LabMsg::Play => return self.play_key_moments(real_ms),
            LabMsg::CopyCommand => {
                self.lab.has_copied = true;
                return vec![Effect::Copy(BUILD_COMMAND.to_owned())];
            }
            LabMsg::SaveOutput(on) => self.lab.saves_output = on,
            LabMsg::TypeCommand(text) => {
                if let Some(run) = &mut self.session.external {
                    run.command = text;
                }
            }
            LabMsg::SendCommand => return self.send_command(),
            LabMsg::Edit(field, text) => self.lab.form.edit(field, text),
            LabMsg::Submit(kind) if self.session.can_act_on_external_run() => {
                return self.act(self.lab.form.action(kind));
            }
            LabMsg::Submit(_) => {}
        }
        Vec::new()
    }

    /// The first request to the lab worker when the URL opens *Run your own Raft* directly.
    pub(crate) const fn first_lab_request(&self) -> Effect {
        Effect::Lab(match self.session.setup.lab_lesson {
            true => ToLab::Command(Command::Lesson),
            false => ToLab::Visible(true),
        })
    }

    pub(crate) fn on_lab_replies(
        &mut self,
        replies: Result<Vec<FromLab>, String>,
        real_ms: f64,
    ) -> Vec<Effect> {
        let replies = match replies {
            Ok(replies) => replies,
            Err(reason) => return self.on_lab_failure(reason),
        };
        self.lab.reply_count = self.lab.reply_count.wrapping_add(1);
        let mut effects = Vec::new();
        for reply in replies {
            match reply {
                FromLab::View(view) => self.on_lab_view(Rc::from(view)),
                FromLab::Watch(watch, result) => {
                    (self.lab.run_number, self.lab.is_staged) = (watch.run, true);
                    self.lab.selected = watch.server;
                    self.lab.form = ClientForm::default();
                    self.lab.form.limit = SCAN_LIMIT.to_string();
                    effects.extend(self.open_lab_run(watch, *result, real_ms));
                }
                FromLab::Conductor(answer) => {
                    effects.extend(self.on_lab_run_response(*answer, real_ms));
                }
                FromLab::Close => {
                    self.lab.is_staged = false;
                    effects.extend(self.close_lab_run());
                }
                FromLab::Save { name, bytes } => effects.push(Effect::Save { name, bytes }),
                FromLab::Remember(choices) => effects.push(Effect::StoreLabChoices(choices)),
            }
        }
        effects
    }

    /// Shows `view`. If the worker has just opened the chosen file as a program, keeps that file.
    fn on_lab_view(&mut self, view: Rc<View>) {
        let is_opening = |view: &View| matches!(view.file, Some(FileStatus::Opening(_)));
        if is_opening(&self.lab.view)
            && !is_opening(&view)
            && let Some(file) = self.lab.chosen_file.take()
            && view.file.is_none()
            && matches!(view.page, Page::Tests(_))
        {
            self.lab.program_file = Some(file);
        }
        self.lab.view = view;
    }

    /// Handles a crash of the lab worker, or its failure to start.
    fn on_lab_failure(&mut self, reason: String) -> Vec<Effect> {
        let advice = Message::new("no-worker-more").with("reason", reason.as_str());
        let failure = FileStatus::Failed(Message::new("no-worker").into(), advice.into());
        let has_started = !matches!(self.lab.view.page, Page::Start);
        if has_started {
            self.session.notify(PageNotice::NoRecording(ReplayError::Ended { reason }));
        }
        // Reopen the program only if a run was open, because a crash that is caused by the program
        // or its search would repeat forever.
        self.lab.chosen_file = None;
        if self.lab.run().is_none() {
            self.lab.program_file = None;
        }
        self.reset_lab((!has_started).then_some(failure))
    }

    /// Starts the hang timer when the user tries to leave a run. The user's servers run in the lab
    /// worker, so an infinite loop in their code blocks it. Other requests have no timeout, because
    /// taking over a long test can legitimately be slow.
    fn start_lab_timer(&self) -> Option<Effect> {
        let timer = Effect::StartLabTimer(self.lab.reply_count);
        self.lab.run().map(|_| timer)
    }

    /// Replaces the lab worker if it has not replied since the timer was started.
    pub(crate) fn on_lab_timeout(&mut self, reply_count: u32) -> Vec<Effect> {
        if reply_count != self.lab.reply_count || self.lab.run().is_none() {
            return Vec::new();
        }
        let mut effects = vec![Effect::StopLabWorker];
        effects.extend(self.reset_lab(None));
        effects
    }

    /// Returns to the start page after the worker's state was lost. Sends a new worker the file
    /// that the user has just chosen, or else the previous program.
    fn reset_lab(&mut self, file: Option<FileStatus>) -> Vec<Effect> {
        let lab = &mut self.lab;
        let (page, had_run) = (Page::Start, lab.run().is_some());
        (lab.view, lab.is_staged) = (Rc::new(View { file, page }), false);
        lab.has_restarted = lab.chosen_file.is_none();
        lab.chosen_file = lab.chosen_file.take().or(lab.program_file.take());
        let mut effects = self.close_lab_run();
        // Even without a file, a new worker gets the program from `raftkit.go -watch`.
        if had_run || self.lab.chosen_file.is_some() {
            effects.push(Effect::Lab(ToLab::Visible(self.session.setup.lab)));
        }
        if let Some(files) = self.lab.chosen_file.clone() {
            effects.push(Effect::LabFile(files));
        }
        effects
    }

    /// Notifies the lab worker if the user has closed its run or selected another server.
    pub(crate) fn sync_lab_worker(&mut self) -> Option<Effect> {
        let request = if !self.lab.is_staged {
            return None;
        } else if !self.session.shows_external_run() {
            self.lab.is_staged = false;
            StageRequest::Close
        } else if self.lab.selected != self.stage.selected {
            self.lab.selected = self.stage.selected;
            StageRequest::Select(self.stage.selected)
        } else {
            return None;
        };
        Some(Effect::Lab(ToLab::Stage(self.lab.run_number, request)))
    }

    /// Opens the page with the first of `files`, which is a program or a saved run.
    pub(crate) fn open_lab_file(&mut self, files: Array) -> Vec<Effect> {
        (self.lab.chosen_file, self.lab.has_restarted) = (Some(files.clone()), false);
        let mut effects = self.open_lab_page(Some(Effect::LabFile(files)));
        effects.extend(self.start_lab_timer());
        effects
    }

    fn open_lab_page(&mut self, open: Option<Effect>) -> Vec<Effect> {
        self.overlay = None;
        (self.session.setup.lab, self.session.setup.lab_lesson) = (true, false);
        let mut effects = self.pause_for_lab();
        effects.extend(self.session.update_url());
        effects.push(Effect::Lab(ToLab::Visible(true)));
        effects.extend(open);
        effects
    }

    /// Pauses virtual time while *Run your own Raft* is open, to free the CPU for the user's
    /// program.
    pub(crate) fn pause_for_lab(&mut self) -> Vec<Effect> {
        if !self.session.setup.lab || !self.session.is_running() {
            return Vec::new();
        }
        match &mut self.session.past {
            Some(past) if past.is_recording() => {
                past.played_ms = None;
                Vec::new()
            }
            _ => {
                self.lab.resumes_cluster = true;
                self.session.run(Run::Pause)
            }
        }
    }

    /// Leaves *Run your own Raft*, and resumes the cluster if it was running before.
    pub(crate) fn leave_lab_page(&mut self) -> Vec<Effect> {
        if !std::mem::take(&mut self.session.setup.lab) {
            return Vec::new();
        }
        self.session.setup.lab_lesson = false;
        let mut effects = self.close_lab_run();
        effects.push(Effect::Lab(ToLab::Visible(false)));
        if std::mem::take(&mut self.lab.resumes_cluster) {
            effects.extend(self.session.run(Run::Play));
        }
        effects.extend(self.session.update_url());
        effects
    }
}

#[cfg(test)]
mod tests {
    use protocol::ToConductor;

    use super::*;
    use crate::{
        Event,
        commands::{
            self,
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::open_page,
        },
        features::playback::TimeMsg,
        fixtures::frame,
    };

    fn dispatch(state: &mut Model, msg: Msg) -> Vec<Run> {
        let effects = state.update(Event::Msg(msg), 0.0).into_iter();
        let run = |effect| match effect {
            Effect::Send(message) => match *message {
                ToConductor::Run(run) => Some(run),
                _ => None,
            },
            _ => None,
        };
        effects.filter_map(run).collect()
    }

    fn key_press(key: &str, modified: bool) -> KeyPress {
        KeyPress { key: key.to_owned(), modified, alt: false, held: false, focus: Focus::Page }
    }

    #[test]
    fn cluster_pauses_in_lab_and_resumes_after() {
        let open = || Msg::Run(commands::LAB.command());
        let mut state = open_page(frame(1_000));
        assert_eq!(dispatch(&mut state, open()), [Run::Pause]);
        assert!(state.session.setup.lab && !state.session.is_running());
        assert_eq!(dispatch(&mut state, open()), []);
        assert_eq!(dispatch(&mut state, Msg::Lab(LabMsg::Leave)), [Run::Play]);
        // The cluster stays paused if the user had paused it.
        dispatch(&mut state, Msg::Time(TimeMsg::PlayOrPause));
        assert_eq!(dispatch(&mut state, open()), []);
        assert_eq!(dispatch(&mut state, Msg::Lab(LabMsg::Leave)), []);
    }

    #[test]
    fn lab_ignores_shortcuts_and_exits_on_cluster_command() {
        let mut state = open_page(frame(1_000));
        dispatch(&mut state, Msg::Lab(LabMsg::Open(None)));
        for key in [" ", "f", "c", "Enter", "Escape"] {
            assert_eq!(msg_for_key(&key_press(key, false), &state), None, "{key}");
        }
        let search = msg_for_key(&key_press("k", true), &state);
        assert_eq!(search, Some(Msg::Open(Overlay::Search)));
        for msg in [Msg::Open(Overlay::Search), Msg::Close, Msg::Page(PageMsg::NextTheme)] {
            dispatch(&mut state, msg);
            assert!(state.session.setup.lab);
        }
        dispatch(&mut state, Msg::Run(commands::REGION_MENU.command()));
        assert!(!state.session.setup.lab);
    }
}
