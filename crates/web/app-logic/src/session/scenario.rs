//! The scenario that the live cluster starts from, and the one that a recording shows.

use std::{cmp::Ordering, rc::Rc};

use protocol::{figure::FigureStages, scenario::ScenarioFile};

use crate::session::{Session, past::ScenarioPart};

/// How the live cluster gets to the state that the URL asks for.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Startup {
    /// The custom file that `script` comes from.
    pub file: Option<Rc<ScenarioFile>>,
    /// The scenario named in the URL, or `None` until its file has loaded.
    pub(crate) script: Option<protocol::scenario::ScenarioScript>,
    /// Whether the live cluster is before, at or after the key moment of `script`.
    pub(crate) part: Option<ScenarioPart>,
    /// The stages of `script`.
    pub(crate) stages: FigureStages,
    /// Whether the cluster has reached the initial state given in the URL.
    pub(crate) is_ready: bool,
    /// `Some(true)` if the goal was reached, `Some(false)` if it was missed, or `None` while
    /// undecided.
    pub is_reached: Option<bool>,
}

/// The scenario that a recording shows. It is empty for any other recording.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Scenario {
    /// The id of a built-in scenario.
    pub built_in: Option<&'static str>,
    /// The file of a custom scenario.
    pub file: Option<Rc<ScenarioFile>>,
    pub(crate) stages: FigureStages,
}

impl Session {
    /// Whether the displayed time is before, at or after the scenario's key moment. Returns `None`
    /// if no scenario is open.
    #[must_use]
    pub fn scenario_part(&self) -> Option<ScenarioPart> {
        if self.startup.part.is_some() && !self.shows_recording() {
            // The time of a live scenario's key moment is unknown, so its past has no part.
            return self.startup.part.filter(|_| self.past.is_none());
        }
        let past = self.past.as_ref()?;
        let frame = self.frame.as_ref()?;
        let subject = past.subject.filter(|_| self.has_scenario())?;
        Some(match frame.now.cmp(&subject) {
            Ordering::Less => ScenarioPart::Before,
            Ordering::Equal => ScenarioPart::Subject,
            Ordering::Greater => ScenarioPart::After,
        })
    }

    /// The id of the displayed scenario, and the displayed time formatted in seconds. The time is
    /// `None` at the scenario's key moment, where it opens by default.
    #[must_use]
    pub fn scenario_and_time(&self) -> Option<(&'static str, Option<String>)> {
        let scenario = self.scenario.built_in?;
        let part = self.scenario_part()?;
        let now = self.frame.as_ref()?.now.get();
        let at = || format!("{}.{:06}", now / 1_000_000, now % 1_000_000);
        Some((scenario, (part != ScenarioPart::Subject).then(at)))
    }

    /// Whether the shown scenario is one that compares the logs of the stores.
    #[must_use]
    pub fn is_log_scenario(&self) -> bool {
        let compares_logs = |scenario| ["longest-log", "figure-7", "figure-8"].contains(&scenario);
        self.shows_recording() && self.scenario.built_in.is_some_and(compares_logs)
    }

    /// Whether the shown scenario is about the workload graphs below the timeline.
    #[must_use]
    pub fn is_workload_scenario(&self) -> bool {
        self.shows_recording() && self.scenario.built_in == Some("batching")
    }

    /// The scenario file that the displayed run was started from, if any.
    #[must_use]
    pub fn shown_file(&self) -> Option<&ScenarioFile> {
        if self.shows_recording() {
            self.scenario.file.as_deref()
        } else {
            self.startup.file.as_deref()
        }
    }

    /// Whether the most recently opened run is a built-in or custom scenario.
    pub(crate) const fn has_scenario(&self) -> bool {
        self.scenario.built_in.is_some() || self.scenario.file.is_some()
    }

    /// Whether the exercise's goal is reached and the present is shown, so that a share link is a
    /// valid submission.
    #[must_use]
    pub fn can_submit(&self) -> bool {
        self.startup.is_reached == Some(true) && self.past.is_none()
    }

    /// Whether the cluster is still being prepared for its scenario. A step or an action now would
    /// change the starting state of the exercise.
    pub(crate) const fn is_preparing_scenario(&self) -> bool {
        self.startup.script.is_some() && self.setup.lesson.is_none() && !self.startup.is_ready
    }
}
