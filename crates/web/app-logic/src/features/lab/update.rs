//! Handles entering and leaving the *Run your own Raft* page, and communication with the lab
//! worker.

use std::rc::Rc;

use i18n::Message;
use js_sys::Object;
use lab_protocol::{
    Command, FromLab, StageRequest, ToLab,
    view::{FileStatus, Page, View},
};
use protocol::{ReplayError, Run, WorkerError};
use types::{id::StoreId, time::VirtualTime};

use crate::{
    Effect, Model, Msg, Overlay,
    features::{
        client::{ClientForm, ClientMsg, CommandKind, Field},
        finder::DemoMsg,
        inspector::StoreMsg,
        lab::{
            Lab,
            run::{
                on_lab_run_response, open_lab_run, play_key_moments, seek_lab_run, send_command,
            },
        },
        lessons::LessonMsg,
        playback::PastMsg,
        presenter::PresenterMsg,
        settings::{AppearanceMsg, ClusterMsg},
        share::ShareMsg,
        side_panel::SidePanelMsg,
        stage::{NetworkMsg, Stage},
        steps::StepsMsg,
        why::WhyMsg,
    },
    model::{actions::act, runs::close_external_run},
    session::{Session, notices::PageNotice},
};

/// Maximum number of keys that a scan from the TinyKV client form returns.
const SCAN_LIMIT: u32 = 100;

/// A user action in *Run your own Raft*.
#[derive(Debug, Clone, PartialEq)]
pub enum LabMsg {
    /// Opens the page, optionally with a program or a saved run.
    Open(Option<Object>),
    /// Returns to the cluster.
    Leave,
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
}

impl From<Command> for Msg {
    fn from(command: Command) -> Self {
        Self::Lab(LabMsg::Command(command))
    }
}

/// Whether `msg` requires the cluster view, so that the page must leave *Run your own Raft* first.
///
/// Only the user's requests are listed. Components also send messages when they are unmounted or
/// resized, which opening the lab causes.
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
        Msg::Appearance(msg) => *msg == AppearanceMsg::Details(true),
        Msg::Act(_)
        | Msg::ApplyTool
        | Msg::Client(ClientMsg::Submit(_))
        | Msg::Cluster(
            ClusterMsg::ApplySetting(..)
            | ClusterMsg::Set(_)
            | ClusterMsg::Start
            | ClusterMsg::Reset { .. }
            | ClusterMsg::SaveRecording
            | ClusterMsg::SaveDisks,
        )
        | Msg::CourseTest(_)
        | Msg::Demo(DemoMsg::Start)
        | Msg::Lesson(LessonMsg::Open(_))
        | Msg::Message(_)
        | Msg::Network(
            NetworkMsg::Isolate(_)
            | NetworkMsg::Heal
            | NetworkMsg::SelectTool(_)
            | NetworkMsg::Partition { .. }
            | NetworkMsg::ChangeLinks(..),
        )
        | Msg::Past(
            PastMsg::GoTo(_)
            | PastMsg::GoLive
            | PastMsg::Branch
            | PastMsg::OnRealDisks
            | PastMsg::Open(_)
            | PastMsg::OpenScenario(_),
        )
        | Msg::Presenter(PresenterMsg::Enter)
        | Msg::Region(_)
        | Msg::Share(ShareMsg::CreateLink | ShareMsg::SaveScenario)
        | Msg::SidePanel(SidePanelMsg::Open(_))
        | Msg::Steps(StepsMsg::Open(_))
        | Msg::Store(
            StoreMsg::Select(Some(_))
            | StoreMsg::CrashOrStart(_)
            | StoreMsg::InjectBugHere(_)
            | StoreMsg::Inspect(..)
            | StoreMsg::ShowSection(..),
        )
        | Msg::Time(_)
        | Msg::Why(WhyMsg::Ask(_) | WhyMsg::AskAboutSelected) => true,
        _ => false,
    }
}

impl Lab {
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
    fn start_timer(&self) -> Option<Effect> {
        let timer = Effect::StartLabTimer(self.reply_count);
        self.run().map(|_| timer)
    }

    /// Notifies the lab worker if the user has closed its run or selected another server.
    pub(crate) fn sync_lab_worker(&mut self, session: &Session, stage: &Stage) -> Option<Effect> {
        let request = if !self.is_staged {
            return None;
        } else if !session.shows_external_run() {
            self.is_staged = false;
            StageRequest::Close
        } else if self.selected != stage.selected {
            self.selected = stage.selected;
            StageRequest::Select(stage.selected)
        } else {
            return None;
        };
        Some(Effect::Lab(ToLab::Stage(self.run_number, request)))
    }

    /// Opens the page with `file`, which is a program or a saved run.
    fn open_lab_file(&mut self, session: &mut Session, file: Object) -> Vec<Effect> {
        self.chosen_file = Some(file.clone());
        self.has_restarted = false;
        let mut effects = self.open_lab_page(session, Some(Effect::LabFile(file)));
        effects.extend(self.start_timer());
        effects
    }

    fn open_lab_page(&mut self, session: &mut Session, open: Option<Effect>) -> Vec<Effect> {
        session.overlay = None;
        session.setup.lab = true;
        session.setup.lab_lesson = false;
        let mut effects = self.pause_for_lab(session);
        effects.extend(session.update_url());
        effects.push(Effect::Lab(ToLab::Visible(true)));
        effects.extend(open);
        effects
    }

    /// Pauses virtual time while *Run your own Raft* is open, to free the CPU for the user's
    /// program.
    pub(crate) fn pause_for_lab(&mut self, session: &mut Session) -> Vec<Effect> {
        if !session.setup.lab || !session.is_running() {
            return Vec::new();
        }
        match &mut session.past {
            Some(past) if past.is_recording() => {
                past.played_ms = None;
                Vec::new()
            }
            _ => {
                self.resumes_cluster = true;
                session.run(Run::Pause)
            }
        }
    }
}

pub(crate) fn update_lab(model: &mut Model, msg: LabMsg, real_ms: f64) -> Vec<Effect> {
    match msg {
        LabMsg::Open(_) if model.session.setup.embed => {}
        LabMsg::Open(Some(file)) => return model.lab.open_lab_file(&mut model.session, file),
        LabMsg::Open(None) => return model.lab.open_lab_page(&mut model.session, None),
        LabMsg::Leave => return leave_lab_page(model),
        LabMsg::Command(command) => {
            let mut effects = vec![Effect::Lab(ToLab::Command(command))];
            if command == Command::Back {
                effects.extend(model.lab.start_timer());
            }
            return effects;
        }
        LabMsg::Seek(us, server) => {
            let at = VirtualTime::try_from(us).unwrap_or_default();
            return seek_lab_run(model, at, server.map(|server| StoreId::new(server.into())));
        }
        LabMsg::Play => return play_key_moments(model, real_ms),
        LabMsg::SaveOutput(on) => model.lab.saves_output = on,
        LabMsg::TypeCommand(text) => model.lab.command = text,
        LabMsg::SendCommand => return send_command(model),
        LabMsg::Edit(field, text) => model.lab.form.edit(field, text),
        LabMsg::Submit(kind) if model.session.can_act_on_external_run() => {
            return act(model, model.lab.form.action(kind));
        }
        LabMsg::Submit(_) => {}
    }
    Vec::new()
}

/// The first request to the lab worker when the URL opens *Run your own Raft* directly.
pub(crate) const fn first_lab_request(session: &Session) -> Effect {
    Effect::Lab(if session.setup.lab_lesson {
        ToLab::Command(Command::Lesson)
    } else {
        ToLab::Visible(true)
    })
}

pub(crate) fn on_lab_replies(
    model: &mut Model,
    replies: Result<Vec<FromLab>, WorkerError>,
    real_ms: f64,
) -> Vec<Effect> {
    let replies = match replies {
        Ok(replies) => replies,
        Err(error) => return on_lab_failure(model, error.to_string()),
    };
    model.lab.reply_count = model.lab.reply_count.wrapping_add(1);
    let mut effects = Vec::new();
    for reply in replies {
        match reply {
            FromLab::View(view) => model.lab.on_view(Rc::from(view)),
            FromLab::Watch(watch, result) => {
                model.lab.run_number = watch.run;
                model.lab.is_staged = true;
                model.lab.selected = watch.server;
                model.lab.form = ClientForm::default();
                model.lab.form.limit = SCAN_LIMIT.to_string();
                effects.extend(open_lab_run(model, watch, *result, real_ms));
            }
            FromLab::Conductor(answer) => {
                effects.extend(on_lab_run_response(model, *answer, real_ms));
            }
            FromLab::Close => {
                model.lab.is_staged = false;
                effects.extend(close_external_run(model));
            }
            FromLab::Save { name, bytes } => effects.push(Effect::Save { name, bytes }),
            FromLab::Remember(choices) => effects.push(Effect::StoreLabChoices(choices)),
        }
    }
    effects
}

/// Handles a crash of the lab worker, or its failure to start.
fn on_lab_failure(model: &mut Model, reason: String) -> Vec<Effect> {
    let advice = Message::new("no-worker-more").with("reason", reason.as_str());
    let failure = FileStatus::Failed(Message::new("no-worker").into(), advice.into());
    let has_started = !matches!(model.lab.view.page, Page::Start);
    if has_started {
        model.session.notify(PageNotice::NoRecording(ReplayError::Ended { reason }));
    }
    // Reopen the program only if a run was open, because a crash that is caused by the program
    // or its search would repeat forever.
    model.lab.chosen_file = None;
    if model.lab.run().is_none() {
        model.lab.program_file = None;
    }
    reset_lab(model, (!has_started).then_some(failure))
}

/// Replaces the lab worker if it has not replied since the timer was started.
pub(crate) fn on_lab_timeout(model: &mut Model, reply_count: u32) -> Vec<Effect> {
    if reply_count != model.lab.reply_count || model.lab.run().is_none() {
        return Vec::new();
    }
    let mut effects = vec![Effect::StopLabWorker];
    effects.extend(reset_lab(model, None));
    effects
}

/// Returns to the start page after the worker's state was lost. Sends a new worker the file
/// that the user has just chosen, or else the previous program.
fn reset_lab(model: &mut Model, file: Option<FileStatus>) -> Vec<Effect> {
    let lab = &mut model.lab;
    let page = Page::Start;
    let had_run = lab.run().is_some();
    lab.view = Rc::new(View { file, page });
    lab.is_staged = false;
    lab.has_restarted = lab.chosen_file.is_none();
    lab.chosen_file = lab.chosen_file.take().or(lab.program_file.take());
    let mut effects = close_external_run(model);
    // Even without a file, a new worker gets the program from `raftkit.go -watch`.
    if had_run || model.lab.chosen_file.is_some() {
        effects.push(Effect::Lab(ToLab::Visible(model.session.setup.lab)));
    }
    if let Some(file) = model.lab.chosen_file.clone() {
        effects.push(Effect::LabFile(file));
    }
    effects
}

/// Leaves *Run your own Raft*, and resumes the cluster if it was running before.
pub(crate) fn leave_lab_page(model: &mut Model) -> Vec<Effect> {
    if !std::mem::take(&mut model.session.setup.lab) {
        return Vec::new();
    }
    model.session.setup.lab_lesson = false;
    let mut effects = close_external_run(model);
    effects.push(Effect::Lab(ToLab::Visible(false)));
    if std::mem::take(&mut model.lab.resumes_cluster) {
        effects.extend(model.session.run(Run::Play));
    }
    effects.extend(model.session.update_url());
    effects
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

    fn dispatch(model: &mut Model, msg: Msg) -> Vec<Run> {
        let effects = model.update(Event::Msg(msg), 0.0).into_iter();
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
        let mut model = open_page(frame(1_000));
        assert_eq!(dispatch(&mut model, open()), [Run::Pause]);
        assert!(model.session.setup.lab && !model.session.is_running());
        assert_eq!(dispatch(&mut model, open()), []);
        assert_eq!(dispatch(&mut model, Msg::Lab(LabMsg::Leave)), [Run::Play]);
        // The cluster stays paused if the user had paused it.
        dispatch(&mut model, Msg::Time(TimeMsg::PlayOrPause));
        assert_eq!(dispatch(&mut model, open()), []);
        assert_eq!(dispatch(&mut model, Msg::Lab(LabMsg::Leave)), []);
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
            assert!(model.session.setup.lab);
        }
        dispatch(&mut model, Msg::Run(commands::REGION_MENU.command()));
        assert!(!model.session.setup.lab);
    }

    #[test]
    fn cleanup_of_the_cluster_view_stays_in_the_lab() {
        let mut model = open_page(frame(1_000));
        dispatch(&mut model, Msg::Lab(LabMsg::Open(None)));
        for msg in [
            Msg::Store(StoreMsg::Watch(None)),
            Msg::Store(StoreMsg::Select(None)),
            Msg::SidePanel(SidePanelMsg::Close),
            Msg::Steps(StepsMsg::Close),
        ] {
            dispatch(&mut model, msg.clone());
            assert!(model.session.setup.lab, "{msg:?}");
        }
    }
}
