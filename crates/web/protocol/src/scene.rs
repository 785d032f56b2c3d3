//! Scenes as the page knows them: our own, and those of a lecturer.

use serde::{Deserialize, Serialize};
use types::{permission::Permission, settings::Settings};

use crate::lesson::Text;

/// The settings of a cluster without a scene, unless its address names others.
#[must_use]
pub fn usual_settings() -> Settings {
    Settings {
        scheduler: true,
        ..Settings::default()
    }
}

/// A lecturer's scenario, as the lesson worker has read it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScenarioFile {
    /// Where it is from; absent if the user dropped it or chose it.
    pub address: Option<String>,
    /// Its name without folders, for messages.
    pub name: String,
    /// The whole file.
    pub text: String,
    /// By default the name of the file without `.toml`.
    pub title: Text,
    /// What to notice, or the task.
    pub caption: Option<Text>,
    /// What the reader should reach; present only in an exercise.
    pub goal: Option<String>,
    /// What the reader may do; absent for everything.
    pub allowed: Option<Vec<Permission>>,
    /// Absent in a lesson, which prepares its cluster itself.
    pub scene: Option<Scene>,
}

/// What a cluster needs to get into a scene.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scene {
    /// The settings of its cluster.
    pub settings: Settings,
    /// The lines of its script, up to the moment that it is about.
    pub lines: Vec<String>,
    /// How it goes on.
    pub sequel: Vec<String>,
    /// Where each of `lines` and then of `sequel` is in the file, counted from 1. Empty for our
    /// scenes, because tests carry them out.
    pub line_numbers: Vec<u32>,
}

impl Scene {
    /// Reads a file in the form of our scenes: settings on one line, and one line of the script on
    /// each of the others. Returns nothing for other texts.
    ///
    /// A parser for TOML would be larger than all scenes. A test compares the results of both.
    #[must_use]
    pub fn read(text: &str) -> Option<Self> {
        let mut scene = Self {
            settings: Settings::default(),
            lines: Vec::new(),
            sequel: Vec::new(),
            line_numbers: Vec::new(),
        };
        let mut lines = &mut scene.lines;
        for line in text.lines().map(str::trim) {
            if let Some(settings) = line.strip_prefix("settings = {") {
                for setting in settings.strip_suffix('}')?.split(',') {
                    let (name, value) = setting.split_once('=')?;
                    let value = value.trim().trim_matches('"');
                    scene.settings.set(name.trim(), value).ok()?;
                }
            } else if let Some(line) = line.strip_prefix('"') {
                let line = line.trim_end_matches(',').strip_suffix('"')?;
                lines.push(line.to_owned());
            } else if line == "after = [" {
                lines = &mut scene.sequel;
            }
        }
        (!scene.lines.is_empty()).then_some(scene)
    }
}
