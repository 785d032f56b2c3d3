//! Tells the features what has happened to the session.

use crate::{
    Model, Overlay,
    features::{
        bugs::BugMsg,
        challenges::ChallengeMsg,
        client::ClientMsg,
        embed::HostMsg,
        inspector::InspectorMsg,
        lessons::{LessonMsg, course::CourseMsg},
        share::ShareMsg,
        side_panel::{SidePanelMsg, Tab},
        stage::StageMsg,
        steps::StepsMsg,
        timeline::TimelineMsg,
    },
    model::Reload,
    run::SessionChange,
};

impl Model {
    pub(super) fn on_change(&mut self, change: SessionChange) {
        match change {
            SessionChange::Cluster => {
                self.reload = Reload::default();
                self.awaits_file = false;
                self.page.overlay = None;
                self.request(SidePanelMsg::Close);
                self.request(LessonMsg::Reset);
                self.request(ChallengeMsg::Reset);
                self.request(CourseMsg::Interrupted);
                self.request(ClientMsg::StoresChanged);
            }
            SessionChange::Run => {
                self.request(BugMsg::RunChanged);
                self.request(ShareMsg::RunChanged);
                self.request(StageMsg::Reset);
                self.on_change(SessionChange::Live);
            }
            SessionChange::Live => {
                self.page.overlay.take_if(|overlay| matches!(overlay, Overlay::InThePast(_)));
                self.request(StepsMsg::Reset);
                self.request(TimelineMsg::Reset);
                self.request(InspectorMsg::Invalidate);
            }
            SessionChange::Opened => {
                self.request(TimelineMsg::FitRun);
                self.apply_shared_view();
                self.restore_playback_position();
            }
            SessionChange::Rewound => self.request(TimelineMsg::Pin),
            SessionChange::Position => {
                self.request(TimelineMsg::Follow);
                self.request(InspectorMsg::Poll);
                self.request(HostMsg::Advanced);
            }
            SessionChange::Panel(panel) => self
                .requests
                .extend(Tab::of_panel(panel).map(|tab| SidePanelMsg::Reveal(tab).into())),
            SessionChange::JobsCanceled => {
                self.finish_loading_figure();
                self.request(ChallengeMsg::JobsCanceled);
                self.request(ShareMsg::JobsCanceled);
                self.request(StepsMsg::JobsCanceled);
            }
        }
    }
}
