//! The route *Run your own Raft*: entering and leaving it, and the exchange with the lab worker.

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
    /// Enters the route, optionally with a program or a saved run.
    Open(Option<Array>),
    /// Enters the route with the encoded run from the user's log.
    OpenLog(Vec<u8>),
    /// Returns to the cluster.
    Leave,
    /// An action that the worker handles.
    Command(Command),
    /// Seeks to a time in microseconds, right after the step of this server.
    Seek(u64, Option<u32>),
    /// Plays the steps that led to the bug.
    Play,
    /// Copies [`BUILD_COMMAND`].
    CopyCommand,
    /// Sets whether a saved run includes the program's output.
    SaveOutput(bool),
    /// Types a command for the user's servers.
    TypeCommand(String),
    /// Sends that command.
    SendCommand,
    /// Edits the form of the TinyKV client.
    Key(String),
    Value(String),
    Via(String),
    /// Submits that form.
    Submit(Verb),
}

impl From<Command> for Msg {
    fn from(command: Command) -> Self {
        Self::Lab(LabMsg::Command(command))
    }
}

/// Whether the user can see the effect of `msg` only together with the cluster.
pub(super) fn needs_cluster(msg: &Msg) -> bool {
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
        // These lead to other messages, or open and close dialogs.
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
            LabMsg::Open(files) => return self.open_own_raft(files.map(Effect::LabFile)),
            LabMsg::OpenLog(log) => {
                return self.open_own_raft(Some(Effect::Lab(ToLab::OpenLog(log))));
            }
            LabMsg::Leave => return self.leave_own_raft(),
            LabMsg::Command(command) => return vec![Effect::Lab(ToLab::Command(command))],
            LabMsg::Seek(us, server) => {
                let at = VirtualTime::try_from(us).unwrap_or_default();
                return self.seek_watched(at, server.map(|server| StoreId::new(server.into())));
            }
            LabMsg::Play => return self.play_watched(real_ms),
            LabMsg::CopyCommand => {
                self.lab.has_copied = true;
                return vec![Effect::Copy(BUILD_COMMAND.to_owned())];
            }
            LabMsg::SaveOutput(on) => self.lab.saves_output = on,
            LabMsg::TypeCommand(text) => return self.update_command(Some(text)),
            LabMsg::SendCommand => return self.update_command(None),
            LabMsg::Key(key) => self.lab.form.key = key,
            LabMsg::Value(value) => self.lab.form.value = value,
            LabMsg::Via(store) => self.lab.form.via = store,
            LabMsg::Submit(verb) if self.acts_on_own_servers() => {
                return self.act(self.lab.form.action(verb));
            }
            LabMsg::Submit(_) => {}
        }
        Vec::new()
    }

    /// The request that starts the worker when the page loads on this route.
    pub(super) const fn first_lab_request(&self) -> Effect {
        Effect::Lab(match self.setup.own_raft_lesson {
            true => ToLab::Command(Command::Lesson),
            false => ToLab::Visible(true),
        })
    }

    pub(super) fn on_lab(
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
                    effects.extend(self.watch(watch, *result, real_ms));
                }
                FromLab::Conductor(answer) => {
                    effects.extend(self.on_watched_response(*answer, real_ms));
                }
                FromLab::Close => {
                    self.lab.is_staged = false;
                    effects.extend(self.close_watched());
                }
                FromLab::BackToLog => {
                    effects.extend(self.leave_own_raft());
                    self.overlay = Some(Overlay::OwnLog);
                }
                FromLab::Save { name, bytes } => effects.push(Effect::Save { name, bytes }),
            }
        }
        effects
    }

    /// The worker's state is lost, so the route returns to its start page.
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
        self.close_watched()
    }

    /// Reports to the worker that the stage has closed, or that another server is selected.
    pub(super) fn sync_lab(&mut self) -> Option<Effect> {
        let request = if !self.lab.is_staged {
            return None;
        } else if !self.shows_watched() {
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

    pub(super) fn open_own_raft(&mut self, open: Option<Effect>) -> Vec<Effect> {
        self.overlay = None;
        (self.setup.own_raft, self.setup.own_raft_lesson) = (true, false);
        let mut effects = self.pause_for_lab();
        effects.extend(self.update_url());
        effects.push(Effect::Lab(ToLab::Visible(true)));
        effects.extend(open);
        effects
    }

    /// Pauses virtual time while the cluster is not shown, because the user's program needs the
    /// processor.
    pub(super) fn pause_for_lab(&mut self) -> Vec<Effect> {
        if !self.setup.own_raft || !self.running() {
            return Vec::new();
        }
        match &mut self.past {
            Some(past) if past.is_file() => {
                past.played_ms = None;
                Vec::new()
            }
            _ => {
                self.resumes_after_own_raft = true;
                self.run(Run::Pause)
            }
        }
    }

    /// Shows the cluster again, as it was.
    pub(super) fn leave_own_raft(&mut self) -> Vec<Effect> {
        if !std::mem::take(&mut self.setup.own_raft) {
            return Vec::new();
        }
        self.setup.own_raft_lesson = false;
        let mut effects = self.close_watched();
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

    fn press(key: &str, modified: bool) -> KeyPress {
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
        assert!(state.setup.own_raft && !state.running());
        assert_eq!(dispatch(&mut state, open()), []);
        assert_eq!(dispatch(&mut state, Msg::Lab(LabMsg::Leave)), [Run::Play]);
        // It stays paused if the user had paused it.
        dispatch(&mut state, Msg::Time(TimeMsg::PlayOrPause));
        assert_eq!(dispatch(&mut state, open()), []);
        assert_eq!(dispatch(&mut state, Msg::Lab(LabMsg::Leave)), []);
    }

    #[test]
    fn lab_ignores_shortcuts_and_exits_on_cluster_command() {
        let mut state = open_page(frame(1_000));
        dispatch(&mut state, Msg::Lab(LabMsg::Open(None)));
        for key in [" ", "f", "c", "Enter", "Escape"] {
            assert_eq!(msg_for_key(&press(key, false), &state), None, "{key}");
        }
        let search = msg_for_key(&press("k", true), &state);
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
