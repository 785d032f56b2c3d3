//! A lecturer's files: scenes, exercises and playlists.

use std::rc::Rc;

use protocol::scene::ScenarioFile;

use super::{
    State,
    embed::Options,
    setup::{Setup, cluster_named, usual},
};

/// In the place of an address: the file that the user dropped or chose last.
pub const OWN_FILE: &str = "own";
/// The cluster in which a page shows an exercise.
const EXERCISE: &str = "exercise";

/// The files that the page has read.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Files {
    /// Whether the page has asked for what its address names.
    pub(crate) has_asked: bool,
    /// How many files are on their way.
    pub(crate) awaited: usize,
    /// The file that the live cluster began with.
    pub live: Option<Rc<ScenarioFile>>,
    /// The file of the other run that was opened last.
    pub(crate) shown: Option<Rc<ScenarioFile>>,
    /// The chapters of the playlist; empty without one.
    pub chapters: Vec<Chapter>,
    /// The present chapter, counted from 0.
    pub chapter: usize,
}

/// A scene of a playlist.
#[derive(Debug, Clone, PartialEq)]
pub struct Chapter {
    /// The id of one of our scenes, or the address of a file.
    pub name: String,
    /// Absent for our scenes, and until the file has arrived.
    pub file: Option<Rc<ScenarioFile>>,
}

/// Whether the value of a parameter names a lecturer's file, and none of our scenes or lessons.
#[must_use]
pub fn is_file(text: &str) -> bool {
    text == OWN_FILE || text.contains(".toml")
}

/// A parameter of an address, with the `&` before it; empty without a value.
pub(crate) fn parameter(name: &str, value: Option<&str>) -> String {
    let Some(value) = value else {
        return String::new();
    };
    let mut text = format!("&{name}=");
    for byte in value.bytes() {
        match byte.is_ascii_alphanumeric() || b"-./:_".contains(&byte) {
            true => text.push(char::from(byte)),
            false => text.push_str(&format!("%{byte:02x}")),
        }
    }
    text
}

impl Setup {
    /// Whether the page's own cluster begins with the scenario of the address. Otherwise the page
    /// shows it as a film, and keeps its cluster.
    #[must_use]
    pub fn is_scenario_live(&self) -> bool {
        self.embed || self.named.as_str() == EXERCISE
    }

    /// The address of a page with the exercise in `file`.
    #[must_use]
    pub fn exercise_address(&self, file: &str) -> String {
        let setup = Self {
            simulated: Some(true),
            ..self.clone()
        };
        let cluster = cluster_named(EXERCISE).unwrap_or_else(|_| self.named.clone());
        let goal = parameter("goal", self.options.goal.as_deref());
        setup.address(&cluster, usual()) + &parameter("scenario", Some(file)) + &goal
    }

    /// This setup without what belongs to its exercise.
    #[must_use]
    pub fn without_exercise(&self) -> Self {
        match self.named.as_str() == EXERCISE {
            true => Self {
                simulated: None,
                options: Options::default(),
                ..self.clone()
            },
            false => self.clone(),
        }
    }
}

impl State {
    /// The file of the run that is shown; absent if it has none.
    #[must_use]
    pub fn shown_file(&self) -> Option<&ScenarioFile> {
        match self.shows_recording() {
            true => self.files.shown.as_deref(),
            false => self.files.live.as_deref(),
        }
    }

    /// Whether the other run that was opened last is a scene, one of ours or from a file.
    pub(crate) const fn has_scene(&self) -> bool {
        self.scene.is_some() || self.files.shown.is_some()
    }

    /// Whether the link to the shown moment is the solution of an exercise.
    #[must_use]
    pub fn can_hand_in(&self) -> bool {
        self.host.is_reached == Some(true) && self.past.is_none()
    }
}
