//! How the cluster gets to the state that the URL asks for.

use crate::run::Session;
use frames::action::Action;
use protocol::{
    challenge::ChallengeVerdict,
    figure::FigureStages,
    scenario::{ScenarioFile, ScenarioScript},
};
use std::rc::Rc;

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Startup {
    /// The custom file that `script` comes from.
    pub file: Option<Rc<ScenarioFile>>,
    /// The scenario named in the URL, or `None` until its file has loaded.
    pub(crate) script: Option<ScenarioScript>,
    /// Whether the cluster is still following `script`. An action of the user cancels it.
    pub(crate) follows_script: bool,
    /// The stages of `script`. A challenge has none.
    pub(crate) stages: FigureStages,
    /// What the user wanted to try in this copy. It is sent once the copy is ready.
    pub(crate) actions: Vec<Action>,
    /// The recording that this copy continues, if the browser could not save it.
    pub(crate) unsaved_copy: Option<Vec<u8>>,
    /// Whether the cluster has reached the initial state given in the URL.
    pub(crate) is_ready: bool,
    /// `None` while the challenge is undecided.
    pub verdict: Option<ChallengeVerdict>,
    /// The number of the user's actions that the cluster has accepted.
    pub(crate) moves: usize,
}

impl Session {
    /// Whether the cluster is still being prepared for its scenario. A step or an action now would
    /// change the starting state.
    pub(crate) const fn is_preparing_scenario(&self) -> bool {
        self.startup.script.is_some() && self.setup.lesson.is_none() && !self.startup.is_ready
    }
}
