//! Custom scenario, exercise and playlist files.

pub(crate) mod update;

use std::rc::Rc;

use protocol::scenario::ScenarioFile;

use crate::session::{
    options::Options,
    setup::{Setup, default_settings, parse_cluster_name},
};

/// Placeholder URL for the file that the user last dropped or selected.
pub const LOCAL_FILE_URL: &str = "own";
/// The name of the cluster that a full page uses for exercises.
const EXERCISE_CLUSTER: &str = "exercise";

/// The files that the page has read.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Files {
    /// Whether the files named in the URL have been requested.
    pub(crate) is_requested: bool,
    /// The number of pending downloads.
    pub(crate) awaited: usize,
    /// The chapters of the playlist; empty without one.
    pub chapters: Vec<Chapter>,
    /// The zero-based index of the current chapter.
    pub chapter: usize,
}

/// A scenario of a playlist.
#[derive(Debug, Clone, PartialEq)]
pub struct Chapter {
    /// The id of a built-in scenario, or the URL of a file.
    pub name: String,
    /// The parsed scenario file. `None` for a built-in scenario, or until the file has loaded.
    pub file: Option<Rc<ScenarioFile>>,
}

/// Whether a parameter value refers to a custom file rather than a built-in scenario or lesson.
#[must_use]
pub fn is_custom_file(text: &str) -> bool {
    text == LOCAL_FILE_URL || text.contains(".toml")
}

/// Formats `&name=value` with percent-encoding. Returns an empty string for `None`.
pub(crate) fn url_param(name: &str, value: Option<&str>) -> String {
    let Some(value) = value else {
        return String::new();
    };
    let mut text = format!("&{name}=");
    for byte in value.bytes() {
        if byte.is_ascii_alphanumeric() || b"-./:_".contains(&byte) {
            text.push(char::from(byte))
        } else {
            text.push_str(&format!("%{byte:02x}"))
        }
    }
    text
}

impl Setup {
    /// Whether the URL's scenario initializes the page's own cluster. Otherwise it is played as a
    /// recording and the cluster is unchanged.
    #[must_use]
    pub fn is_scenario_live(&self) -> bool {
        self.embed || self.named.as_str() == EXERCISE_CLUSTER
    }

    /// The URL that opens the exercise in `file`.
    #[must_use]
    pub fn exercise_url(&self, file: &str) -> String {
        let setup = Self { simulated: Some(true), ..self.clone() };
        let cluster = parse_cluster_name(EXERCISE_CLUSTER).unwrap_or_else(|_| self.named.clone());
        let goal = url_param("goal", self.options.goal.as_deref());
        setup.url(&cluster, default_settings()) + &url_param("scenario", Some(file)) + &goal
    }

    /// Returns a copy of this setup without the options that belong to an exercise.
    #[must_use]
    pub fn without_exercise(&self) -> Self {
        if self.named.as_str() == EXERCISE_CLUSTER {
            Self { simulated: None, options: Options::default(), ..self.clone() }
        } else {
            self.clone()
        }
    }
}
