//! What the user can ask for.

use frames::action::Action;

use crate::{
    Overlay,
    commands::Command,
    features::{
        bugs::BugMsg,
        challenges::ChallengeMsg,
        client::ClientMsg,
        events::EventsMsg,
        finder::{DemoMsg, FinderMsg},
        inspector::StoreMsg,
        lab::LabMsg,
        lessons::{LessonMsg, course::PlayTest},
        map::StageMode,
        playback::{PastMsg, TimeMsg},
        presenter::PresenterMsg,
        regions::RegionMsg,
        search::SearchMsg,
        settings::{AppearanceMsg, ClusterMsg},
        share::ShareMsg,
        side_panel::SidePanelMsg,
        stage::{MessageMsg, NetworkMsg},
        steps::StepsMsg,
        timeline::TimelineMsg,
        why::WhyMsg,
    },
};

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
    /// Closes the topmost open [`Layer`](crate::model::layer::Layer).
    Close,
    /// Hides the guide for first-time visitors permanently.
    DismissGuide,
    /// Closes the notice with this number.
    DismissNotice(u64),
    /// Applies the tool that is active on the stage to the chosen stores.
    ApplyTool,
    /// Controls virtual time: play, pause, step and speed.
    Time(TimeMsg),
    /// Seeks to a past moment or opens another run.
    Past(PastMsg),
    /// Zooms, scrolls or filters the space-time diagram.
    Timeline(TimelineMsg),
    /// Selects and inspects stores.
    Store(StoreMsg),
    /// Shows or splits regions.
    Region(RegionMsg),
    /// Switches between the ring and the region map.
    Stage(StageMode),
    /// Changes network partitions and links.
    Network(NetworkMsg),
    /// Selects or manipulates an in-flight message.
    Message(MessageMsg),
    /// Edits or submits the client form.
    Client(ClientMsg),
    /// Changes settings, and starts clusters.
    Cluster(ClusterMsg),
    /// Opens or closes a tab of the side panel.
    SidePanel(SidePanelMsg),
    /// Asks a *Why?* question, or closes its answer.
    Why(WhyMsg),
    /// Steps through an operation inside the stores.
    Steps(StepsMsg),
    /// Filters the list of events.
    Events(EventsMsg),
    /// Changes the theme, the language or the level of detail.
    Appearance(AppearanceMsg),
    /// Varies or compares the run that demonstrates an injected bug.
    Bug(BugMsg),
    /// Injects a bug into the live cluster, and performs the steps that show it.
    Demo(DemoMsg),
    /// Shares or exports the displayed run.
    Share(ShareMsg),
    /// An action in the symptom finder.
    Finder(FinderMsg),
    /// An action in the lesson list or the open lesson.
    Lesson(LessonMsg),
    /// An action in the panel of a challenge.
    Challenge(ChallengeMsg),
    /// Plays a course test.
    CourseTest(PlayTest),
    /// An action in *Run your own Raft*.
    Lab(LabMsg),
    /// An action in the search dialog.
    Search(SearchMsg),
    /// An action in the presenter view.
    Presenter(PresenterMsg),
}

impl Msg {
    /// Whether a run that is still loading must not replace the view after this message.
    pub(crate) const fn cancels_view_jobs(&self) -> bool {
        matches!(
            self,
            Self::Past(
                PastMsg::GoTo(_) | PastMsg::Scrub(_) | PastMsg::Branch | PastMsg::OnRealDisks
            ) | Self::Bug(BugMsg::Compare)
                | Self::Why(WhyMsg::Ask(_) | WhyMsg::AskAboutSelected)
                | Self::Steps(StepsMsg::Open(_))
                | Self::Share(ShareMsg::CreateLink | ShareMsg::SaveScenario)
        )
    }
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
    Timeline: TimelineMsg;
    Store: StoreMsg;
    Region: RegionMsg;
    Network: NetworkMsg;
    Message: MessageMsg;
    Client: ClientMsg;
    Cluster: ClusterMsg;
    SidePanel: SidePanelMsg;
    Why: WhyMsg;
    Steps: StepsMsg;
    Events: EventsMsg;
    Appearance: AppearanceMsg;
    Bug: BugMsg;
    Demo: DemoMsg;
    Share: ShareMsg;
    Presenter: PresenterMsg;
    Finder: FinderMsg;
    Lesson: LessonMsg;
    Challenge: ChallengeMsg;
    CourseTest: PlayTest;
    Lab: LabMsg;
    Search: SearchMsg;
}
