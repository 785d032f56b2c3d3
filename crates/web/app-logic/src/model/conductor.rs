//! Handles messages from the conductor, the worker that runs the cluster.

use std::rc::Rc;

use frames::{Frame, action::Misuse};
use protocol::{
    Answer, FromConductor, Notice, QueryError, ReplayError, ReplayResult, RequestId, Run,
};
use types::export;

use crate::{
    Effect, Model, Page,
    features::{
        challenges::ChallengeMsg,
        checks,
        client::ClientMsg,
        embed::HostMsg,
        guide::GuideMsg,
        inspector::InspectorMsg,
        presenter::PresenterMsg,
        regions::RegionMsg,
        settings::SettingsMsg,
        share::ShareMsg,
        side_panel::{SidePanelMsg, Tab},
        stage::{InspectedMessage, StageMsg, selected_message},
        steps::StepsMsg,
    },
    run::{Phase, notices::PageNotice, queries::Purpose},
};

impl Model {
    pub(super) fn on_conductor_message(&mut self, message: FromConductor) {
        let session = &mut self.page.session;
        match message {
            FromConductor::Hello => {
                // Take over only once, so that another tab can reclaim the cluster.
                let take_over = std::mem::take(&mut session.setup.take_over);
                self.open_cluster(take_over);
            }
            FromConductor::Opened { cluster, disks, resumed } => {
                self.on_opened(cluster, disks, resumed);
            }
            FromConductor::StorageFull(usage) => {
                session.storage.full = usage.map(|usage| (usage, None));
            }
            FromConductor::OpenElsewhere => {
                if session.setup.advance_embed_slot() || session.setup.give_up_saved_cluster() {
                    session.restart_worker();
                } else {
                    session.phase = Phase::Elsewhere;
                }
            }
            FromConductor::TakenOver => {
                session.phase = Phase::TakenOver;
                session.effects.push(Effect::StopWorker);
            }
            FromConductor::Frame(frame) => self.on_frame(*frame),
            FromConductor::Acted { id, result } => self.on_action_result(id, result.map(drop)),
            FromConductor::Answer { id, result } => self.on_query_result(id, result),
            FromConductor::Replay { id, result } => self.on_job_result(id, result),
            FromConductor::ReplayAt(now) => {
                session.queries.job_at = session.pending_job().map(|_| now);
            }
            FromConductor::Violated(violation) => {
                session.live.violation = Some(Rc::from(violation));
                // The conductor has paused, but a challenge's goal is the damage that follows.
                if !session.is_challenge() {
                    self.reveal_checks();
                } else if session.startup.verdict.is_none() && session.is_running() {
                    session.run(Run::Play);
                }
            }
            FromConductor::Fatal { message } => self.on_worker_exit(message),
            // During a lesson, the lesson worker handles the script's result.
            FromConductor::Scripted(_) if session.setup.lesson.is_some() => {}
            FromConductor::Scripted(result) => self.on_script_finished(result.map(drop)),
            FromConductor::ScriptAt(at) => session.on_script_progress(at),
            FromConductor::Notice(Notice::CannotOpen(error)) => {
                session.phase = Phase::CannotOpen(error);
            }
            FromConductor::Notice(Notice::StorageDeleted) => session.report_deleted_storage(),
            FromConductor::Notice(notice @ Notice::SavedByOtherEngine { .. }) => {
                // That is why the cluster was not found.
                session.withdraw(&Notice::StorageDeleted);
                session.notify(PageNotice::Notice(notice));
            }
            FromConductor::Notice(notice) => session.notify(PageNotice::Notice(notice)),
        }
    }

    /// A lesson explains its own violations, and the report would cover what it points to.
    fn reveal_checks(&mut self) {
        if self.session.setup.lesson.is_none() {
            self.request(SidePanelMsg::Reveal(Tab::Checks));
        }
    }

    fn on_frame(&mut self, frame: Frame) {
        let Page { session, overlay, real_ms, .. } = &mut self.page;
        let previous = session.live.newest.clone();
        let has_finding =
            previous.as_ref().is_some_and(|previous| checks::has_new_finding(previous, &frame));
        session.on_live_frame(frame, *real_ms);
        if !session.is_present() {
            return;
        }
        if selected_message(overlay.as_ref()).is_some_and(|key| {
            session.frame().and_then(|frame| InspectedMessage::new(frame, key)).is_none()
        }) {
            *overlay = None;
        }
        if has_finding {
            self.reveal_checks();
        }
        if let Some(previous) = previous {
            self.request(RegionMsg::Advanced(previous.clone()));
            self.request(GuideMsg::Advanced);
        }
        self.request(SettingsMsg::Advanced);
        self.request(ClientMsg::StoresChanged);
        self.request(StageMsg::StoresChanged);
        self.request(InspectorMsg::Poll);
        self.request(StepsMsg::Advanced);
        self.request(PresenterMsg::Advanced);
        self.request(HostMsg::Advanced);
        self.open_content_from_url();
    }

    pub(super) fn on_action_result(&mut self, id: RequestId, result: Result<(), Misuse>) {
        let session = &mut self.page.session;
        session.pending.acknowledge(id, result.is_ok());
        session.startup.moves += usize::from(result.is_ok());
        self.reload.on_action();
        let purpose = session.queries.pending.remove(&id);
        if let Err(misuse) = &result
            && purpose != Some(Purpose::Submit)
        {
            session.notify(PageNotice::Misuse(misuse.clone()));
        }
        match (purpose, result) {
            (Some(Purpose::HostAct(request)), result) => {
                self.request(HostMsg::Acted(request, result));
            }
            (Some(Purpose::Submit), Err(misuse)) => self.request(ClientMsg::Rejected(misuse)),
            (Some(Purpose::Setting(name)), Err(_)) => self.request(SettingsMsg::Rejected(name)),
            _ => {}
        }
    }

    fn on_query_result(&mut self, id: RequestId, result: Result<Answer, QueryError>) {
        let session = &mut self.page.session;
        match (session.queries.pending.remove(&id), result) {
            (Some(Purpose::Inspect), result) => {
                self.request(InspectorMsg::Answered(Box::new(result)));
            }
            (Some(Purpose::RowsBefore), Ok(Answer::Rows(rows))) => {
                self.request(InspectorMsg::RowsBefore(rows));
            }
            (Some(Purpose::Recording), Ok(Answer::Recording(bytes))) => self.save("raftrec", bytes),
            (Some(Purpose::Disks), Ok(Answer::Disks(disks))) => {
                self.save("raftdisks", export::encode(&disks));
            }
            (Some(Purpose::Recording | Purpose::Disks), Err(error)) => {
                session.notify(PageNotice::NoFile(error));
            }
            _ => {}
        }
    }

    pub(super) fn on_job_result(
        &mut self,
        id: RequestId,
        result: Result<ReplayResult, ReplayError>,
    ) {
        let session = &mut self.page.session;
        session.queries.job_at = None;
        if let Ok(ReplayResult { answer: Some(answer), .. }) = result {
            return self.on_query_result(id, *answer);
        }
        let Some(purpose) = session.queries.pending.remove(&id) else {
            return;
        };
        match (purpose, result) {
            (Purpose::Moment, result) => {
                session.on_seek_result(id, result);
                self.finish_loading_figure();
            }
            (Purpose::OpenRun, result) => {
                session.on_run_opened(result);
                self.finish_loading_figure();
            }
            (Purpose::Share, result) => {
                self.request(ShareMsg::Encoded(result.map(|result| result.link)));
            }
            (Purpose::HostLink(request), result) => {
                self.request(HostMsg::Encoded(request, result.map(|result| result.link)));
            }
            (Purpose::Steps | Purpose::Crash, result) => {
                self.request(StepsMsg::Answered(Box::new(result)));
            }
            (Purpose::Copy(_) | Purpose::Figure | Purpose::Moves | Purpose::Undo, Err(error)) => {
                session.notify(PageNotice::NoMoment(error));
            }
            (Purpose::Copy(actions), Ok(result)) => self.open_copy(result, actions),
            (Purpose::Figure, Ok(result)) => self.request(ShareMsg::Drafted(Box::new(result))),
            (Purpose::Judge, Ok(ReplayResult { judgment: Some(judgment), .. })) => {
                self.request(ChallengeMsg::Judged(*judgment));
            }
            (Purpose::Judge, Err(error)) => {
                session.notify(PageNotice::NoMoment(error));
                self.request(ChallengeMsg::JudgingFailed);
            }
            (Purpose::Undo, Ok(result)) => self.on_move_undone(result.link),
            (Purpose::Moves, Ok(result)) => {
                // They are about the run with the bug, and would seem to be about the replay.
                session.notices.clear();
                self.request(ChallengeMsg::Recorded(result.link));
            }
            (Purpose::Autosave, Ok(result)) => self.on_challenge_saved(result.link),
            _ => {}
        }
    }

    /// Downloads a file that is named after the cluster.
    fn save(&mut self, extension: &str, bytes: Vec<u8>) {
        let name = format!("{}.{extension}", self.session.setup.cluster.as_str());
        self.request(Effect::Save { name, bytes });
    }
}
