//! Built-in and instructor-provided scenarios, as used by the page.

use serde::{Deserialize, Serialize};
use types::{permission::Permission, settings::Settings};

use crate::lesson::Text;

/// Default settings for a cluster without a scenario. URL parameters can override them.
#[must_use]
pub fn default_settings() -> Settings {
    Settings { scheduler: true, ..Settings::default() }
}

/// An instructor's scenario, as parsed by the lesson worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScenarioFile {
    /// The file's URL, or `None` for a local file.
    pub address: Option<String>,
    /// The base name of the file, for messages.
    pub name: String,
    /// The content of the file.
    pub text: String,
    /// The scenario's title. Defaults to the file name without `.toml`.
    pub title: Text,
    /// Text that tells the reader what to watch for or, in an exercise, what to do.
    pub caption: Option<Text>,
    /// The goal that the reader should reach. Only exercises have one.
    pub goal: Option<String>,
    /// The actions that the reader may perform. `None` allows all of them.
    pub allowed: Option<Vec<Permission>>,
    /// The script that sets up the cluster, or `None` for a lesson, which sets up its own cluster.
    pub script: Option<ScenarioScript>,
}

/// The settings and script that set up a scenario.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScenarioScript {
    /// The cluster settings.
    pub settings: Settings,
    /// The script lines that lead up to the scenario's key moment, where the cluster pauses.
    pub lines: Vec<String>,
    /// The script lines that run when the cluster resumes after the key moment.
    pub sequel: Vec<String>,
    /// The 1-based line number in the file of each item of `lines`, then of `sequel`. Empty for
    /// built-in scenarios, which are covered by tests.
    pub line_numbers: Vec<u32>,
}

impl ScenarioScript {
    /// Parses the TOML subset used by built-in scenarios: all settings on one line, then each
    /// script command on its own line. Returns `None` for other input.
    ///
    /// A full TOML parser would be larger than all scenarios combined. A test checks that both
    /// parsers agree.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut script = Self {
            settings: Settings::default(),
            lines: Vec::new(),
            sequel: Vec::new(),
            line_numbers: Vec::new(),
        };
        let mut lines = &mut script.lines;
        for line in text.lines().map(str::trim) {
            if let Some(settings) = line.strip_prefix("settings = {") {
                for setting in settings.strip_suffix('}')?.split(',') {
                    let (name, value) = setting.split_once('=')?;
                    let value = value.trim().trim_matches('"');
                    script.settings.set(name.trim(), value).ok()?;
                }
            } else if let Some(line) = line.strip_prefix('"') {
                let line = line.trim_end_matches(',').strip_suffix('"')?;
                lines.push(line.to_owned());
            } else if line == "after = [" {
                lines = &mut script.sequel;
            }
        }
        (!script.lines.is_empty()).then_some(script)
    }
}
