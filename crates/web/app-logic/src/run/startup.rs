//! How the cluster gets to the state that the URL asks for.

use crate::run::{Session, Source, queries::Purpose, setup::Setup, speed::Speed};
use frames::action::Action;
use protocol::{
    OtherRun,
    challenge::ChallengeVerdict,
    scenario::{ScenarioFile, ScenarioScript},
    shared_figure::LinkPayload,
};
use std::rc::Rc;

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Startup {
    /// The custom file that `script` comes from.
    pub file: Option<Rc<ScenarioFile>>,
    /// The scenario named in the URL, or `None` until its file has loaded.
    pub(crate) script: Option<ScenarioScript>,
    /// The run that an embed shows in the player. Its cluster is idle until the reader acts.
    pub(crate) figure: Option<OtherRun>,
    /// Set while a cluster takes over from the figure.
    pub(crate) takeover: Option<Takeover>,
    /// What the user wanted to try in this copy. It is sent once the copy is ready.
    pub(crate) actions: Vec<DeferredAction>,
    /// The recording that this copy continues, if it is not saved in the browser.
    pub(crate) unsaved_copy: Option<Vec<u8>>,
    /// Whether the cluster has reached the initial state given in the URL.
    pub(crate) is_ready: bool,
    /// `None` while the challenge is undecided.
    pub verdict: Option<ChallengeVerdict>,
    /// The number of the user's actions that the cluster has accepted.
    pub(crate) moves: usize,
}

/// What a cluster keeps of the player whose figure it continues.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub(crate) struct Takeover {
    /// `None` for the automatic speed, which follows the figure's stages.
    pub(crate) speed: Option<Speed>,
    pub(crate) was_playing: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct DeferredAction {
    pub(crate) action: Action,
    pub(crate) purpose: Purpose,
}

impl Setup {
    /// Whether an embed shows a run with stages in the player. A goal or a stop condition needs a
    /// running cluster instead.
    pub(crate) const fn plays_figures(&self) -> bool {
        let options = &self.options;
        self.embed && self.lesson.is_none() && options.goal.is_none() && options.until.is_none()
    }
}

impl Startup {
    /// The figure that the URL or its file describes, if any.
    pub(crate) fn find_figure(&self, setup: &Setup) -> Option<OtherRun> {
        if !setup.plays_figures() {
            return None;
        }
        if let Some(OtherRun::Recording(link)) = &setup.run {
            return LinkPayload::decode(link).figure.and(setup.run.clone());
        }
        let Some(file) = &self.file else {
            return setup.options.scenario.map(|id| OtherRun::BuiltIn(id.to_owned()));
        };
        let has_waypoints = file.script.as_ref()?.stages.len() > 1;
        has_waypoints.then(|| OtherRun::Scenario(file.text.clone()))
    }

    /// Whether the embed's figure is loading, so that there is nothing to show yet.
    pub const fn is_loading_figure(&self) -> bool {
        self.figure.is_some() && self.unsaved_copy.is_none() && !self.is_ready
    }
}

impl Session {
    /// Whether the player shows an embed's figure, which has no present to return to.
    pub fn shows_figure(&self) -> bool {
        self.startup.figure.is_some() && matches!(self.source(), Some(Source::Scenario(_)))
    }

    /// Whether the cluster is still being prepared for its scenario. A step or an action now would
    /// change the starting state.
    pub(crate) const fn is_preparing_scenario(&self) -> bool {
        self.startup.script.is_some() && self.setup.lesson.is_none() && !self.startup.is_ready
    }
}
