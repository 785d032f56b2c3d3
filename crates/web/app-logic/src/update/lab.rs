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

use super::{Effect, FinderMsg, Msg, PageMsg};
use crate::state::{
    PageNotice, State,
    lab::{BUILD_COMMAND, ClientForm, Verb},
    page::Overlay,
};

/// A user action in *Run your own Raft*.
#[derive(Debug, Clone, PartialEq)]
pub enum LabMsg {
    /// Opens the page, optionally with a program or a saved run.
    Open(Option<Array>),
    /// Opens the page with an encoded run that was reconstructed from the user's log.
    OpenLog(Vec<u8>),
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
    /// Sets the key in the TinyKV client form.
    Key(String),
    Value(String),
    Via(String),
    /// Submits the TinyKV client form.
    Submit(Verb),
}

impl From<Command> for Msg {
    fn from(command: Command) -> Self {
        Self::Lab(LabMsg::Command(command))
    }
}

/// Whether `msg` requires the cluster view, so that the page must leave *Run your own Raft* first.
pub(super) fn requires_cluster_view(msg: &Msg) -> bool {
    match msg {
        Msg::Open(overlay) => matches!(
            overlay,
            Overlay::StoreMenu(..)
                | Overlay::MessageMenu(_)
                | Overlay::RegionMenu
                | Overlay::SchedulerMenu
                | Overlay::ClusterMenu
                | Overlay::UntilMenu
        ),
        Msg::Page(msg) => matches!(msg, PageMsg::ShowVerdict(Some(_)) | PageMsg::Details(true)),
        Msg::Finder(msg) => *msg == FinderMsg::Show,
        // These messages only dispatch other messages, or open and close dialogs.
        Msg::Run(_)
        | Msg::RunOnSelected(_)
        | Msg::Confirm(_)
        | Msg::Close
        | Msg::Search(_)
        | Msg::OwnLog(_)
        | Msg::Lab(_) => false,
        _ => true,
    }
}

impl State {
    pub(super) fn update_lab(&mut self, msg: LabMsg, real_ms: f64) -> Vec<Effect> {
        match msg {
            LabMsg::Open(_) | LabMsg::OpenLog(_) if self.setup.embed => {}
            LabMsg::Open(files) => return self.open_lab_page(files.map(Effect::LabFile)),
            LabMsg::OpenLog(log) => {
                return self.open_lab_page(Some(Effect::Lab(ToLab::OpenLog(log))));
            }
            LabMsg::Leave => return self.leave_lab_page(),
            LabMsg::Command(command) => return vec![Effect::Lab(ToLab::Command(command))],
            LabMsg::Seek(us, server) => {
                let at = VirtualTime::try_from(us).unwrap_or_default();
                return self.seek_watched_run(at, server.map(|server| StoreId::new(server.into())));
            }
            LabMsg::Play => return self.play_key_moments(real_ms),
            LabMsg::CopyCommand => {
                self.lab.has_copied = true;
                return vec![Effect::Copy(BUILD_COMMAND.to_owned())];
            }
            LabMsg::SaveOutput(on) => self.lab.saves_output = on,
            LabMsg::TypeCommand(text) => return self.edit_or_send_command(Some(text)),
            LabMsg::SendCommand => return self.edit_or_send_command(None),
            LabMsg::Key(key) => self.lab.form.key = key,
            LabMsg::Value(value) => self.lab.form.value = value,
            LabMsg::Via(store) => self.lab.form.via = store,
            LabMsg::Submit(verb) if self.can_act_on_own_servers() => {
                return self.act(self.lab.form.action(verb));
            }
            LabMsg::Submit(_) => {}
        }
        Vec::new()
    }

    /// The first request to the lab worker when the URL opens *Run your own Raft* directly.
    pub(super) const fn first_lab_request(&self) -> Effect {
        Effect::Lab(match self.setup.own_raft_lesson {
            true => ToLab::Command(Command::Lesson),
            false => ToLab::Visible(true),
        })
    }

    pub(super) fn on_lab_replies(
        &mut self,
        replies: Result<Vec<FromLab>, String>,
        real_ms: f64,
    ) -> Vec<Effect> {
        let replies = match replies {
            Ok(replies) => replies,
            Err(reason) => return self.on_lab_failure(reason),
        };
        let mut effects = Vec::new();
        for reply in replies {
            match reply {
                FromLab::View(view) => self.lab.view = Rc::from(view),
                FromLab::Watch(watch, result) => {
                    (self.lab.run_number, self.lab.is_staged) = (watch.run, true);
                    (self.lab.selected, self.lab.form) = (watch.server, ClientForm::default());
                    effects.extend(self.open_watched_run(watch, *result, real_ms));
                }
                FromLab::Conductor(answer) => {
                    effects.extend(self.on_watched_response(*answer, real_ms));
                }
                FromLab::Close => {
                    self.lab.is_staged = false;
                    effects.extend(self.close_watched_run());
                }
                FromLab::BackToLog => {
                    effects.extend(self.leave_lab_page());
                    self.overlay = Some(Overlay::OwnLog);
                }
                FromLab::Save { name, bytes } => effects.push(Effect::Save { name, bytes }),
            }
        }
        effects
    }

    /// Handles a failure of the lab worker. Its state is lost, so the lab returns to its start
    /// page.
    fn on_lab_failure(&mut self, reason: String) -> Vec<Effect> {
        let advice = Message::new("no-worker-more").with("reason", reason.as_str());
        let failure = FileStatus::Failed(Message::new("no-worker").into(), advice.into());
        let has_started = !matches!(self.lab.view.page, Page::Start);
        if has_started {
            self.notify(PageNotice::NoRecording(ReplayError::Ended { reason }));
        }
        self.lab.view = Rc::new(View {
            file: (!has_started).then_some(failure),
            page: Page::Start,
        });
        self.lab.is_staged = false;
        self.close_watched_run()
    }

    /// Notifies the lab worker if the user has closed its run or selected another server.
    pub(super) fn sync_lab_worker(&mut self) -> Option<Effect> {
        let request = if !self.lab.is_staged {
            return None;
        } else if !self.shows_watched_run() {
            self.lab.is_staged = false;
            StageRequest::Close
        } else if self.lab.selected != self.selected {
            self.lab.selected = self.selected;
            StageRequest::Select(self.selected)
        } else {
            return None;
        };
        Some(Effect::Lab(ToLab::Stage(self.lab.run_number, request)))
    }

    pub(super) fn open_lab_page(&mut self, open: Option<Effect>) -> Vec<Effect> {
        self.overlay = None;
        (self.setup.own_raft, self.setup.own_raft_lesson) = (true, false);
        let mut effects = self.pause_for_lab();
        effects.extend(self.update_url());
        effects.push(Effect::Lab(ToLab::Visible(true)));
        effects.extend(open);
        effects
    }

    /// Pauses virtual time while *Run your own Raft* is open, to free the CPU for the user's
    /// program.
    pub(super) fn pause_for_lab(&mut self) -> Vec<Effect> {
        if !self.setup.own_raft || !self.is_running() {
            return Vec::new();
        }
        match &mut self.past {
            Some(past) if past.is_recording() => {
                past.played_ms = None;
                Vec::new()
            }
            _ => {
                self.resumes_after_own_raft = true;
                self.run(Run::Pause)
            }
        }
    }

    /// Leaves *Run your own Raft*, and resumes the cluster if it was running before.
    pub(super) fn leave_lab_page(&mut self) -> Vec<Effect> {
        if !std::mem::take(&mut self.setup.own_raft) {
            return Vec::new();
        }
        self.setup.own_raft_lesson = false;
        let mut effects = self.close_watched_run();
        effects.push(Effect::Lab(ToLab::Visible(false)));
        if std::mem::take(&mut self.resumes_after_own_raft) {
            effects.extend(self.run(Run::Play));
        }
        effects.extend(self.update_url());
        effects
    }
}

#[cfg(test)]
mod tests {
    use protocol::ToConductor;

    use super::*;
    use crate::{
        commands::{
            self,
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::open_page,
        },
        state::tests::frame,
        update::{Event, TimeMsg},
    };

    fn dispatch(state: &mut State, msg: Msg) -> Vec<Run> {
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
        KeyPress {
            key: key.to_owned(),
            modified,
            alt: false,
            held: false,
            focus: Focus::Page,
        }
    }

    #[test]
    fn cluster_pauses_in_lab_and_resumes_after() {
        let open = || Msg::Run(commands::OWN_RAFT.command());
        let mut state = open_page(frame(1_000));
        assert_eq!(dispatch(&mut state, open()), [Run::Pause]);
        assert!(state.setup.own_raft && !state.is_running());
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
        for msg in [
            Msg::Open(Overlay::Search),
            Msg::Close,
            Msg::Page(PageMsg::NextTheme),
        ] {
            dispatch(&mut state, msg);
            assert!(state.setup.own_raft);
        }
        dispatch(&mut state, Msg::Run(commands::REGION_MENU.command()));
        assert!(!state.setup.own_raft);
    }
}
