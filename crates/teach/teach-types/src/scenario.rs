//! Built-in and instructor-provided scenarios, as used by the page.

use std::collections::BTreeMap;

use frames::permission::Permission;
use serde::{Deserialize, Serialize};
use types::{
    raft::Preset,
    settings::{SettingSpec, Settings},
};

use crate::{
    challenge::Challenge,
    figure::{FigureStage, STAGE_SEPARATOR, ensure_first_stage, join_scripts},
    lesson::Text,
    script::ScriptSource,
};

/// Maximum size of a scenario, challenge or lesson file, in bytes.
pub const MAX_FILE_BYTES: usize = 256 * 1_024;

include!(concat!(env!("OUT_DIR"), "/built_in.rs"));

/// Default settings for a cluster without a scenario. URL parameters can override them.
#[must_use]
pub fn default_settings() -> Settings {
    Settings { preset: Preset::Raft, scheduler: true, ..Settings::default() }
}

/// Whether a URL or a file name is that of a scenario file.
#[must_use]
pub fn is_toml(name: &str) -> bool {
    name.to_ascii_lowercase().contains(".toml")
}

/// An instructor's scenario, as parsed by the lesson worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScenarioFile {
    /// The file's URL, the URL fragment that contains it, or `None` for a local file.
    pub address: Option<String>,
    /// The base name of the file, for messages.
    pub name: String,
    /// The content of the file.
    pub text: String,
    /// The scenario's title. Defaults to the file name without `.toml`.
    pub title: Text,
    /// Text that tells the reader what to watch for or, in a challenge, what to do.
    pub caption: Option<Text>,
    /// The goal that the reader should reach. Only challenges have one.
    pub goal: Option<String>,
    /// The rule, the hints and the other texts of a challenge. `Some` exactly if `goal` is.
    pub challenge: Option<Challenge>,
    /// The actions that the reader may perform. `None` allows all of them.
    pub allowed: Option<Vec<Permission>>,
    /// The script that sets up the cluster, or `None` for a lesson, which sets up its own cluster.
    pub script: Option<ScenarioScript>,
    /// Identifies what the script does to the cluster. A recording does not tell that from the
    /// student's moves, so a submission has this hash too.
    pub instructions_hash: u64,
    /// `None` for a lesson.
    pub source: Option<ScriptSource>,
}

/// The settings and script that set up a scenario.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScenarioScript {
    /// The cluster settings.
    pub settings: Settings,
    /// The script lines that lead up to the first stage, where the cluster pauses.
    pub lines: Vec<String>,
    /// The scripts of the later stages, joined.
    pub sequel: Vec<String>,
    /// The 1-based line number in the file of each item of `lines`, then of `sequel`. Empty for
    /// built-in scenarios, which are covered by tests.
    pub line_numbers: Vec<u32>,
    /// The stages. Empty only for the setup of a lesson.
    pub stages: Vec<FigureStage>,
}

impl ScenarioScript {
    /// Reads the settings and scripts of a built-in scenario, or returns `None` if `text` is not
    /// one. The script lines are not validated, because that needs the engine.
    ///
    /// Unlike those of an instructor's file, the lines stay as they are written. Readers' moves are
    /// saved under their hash.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        #[derive(Deserialize)]
        struct File {
            #[serde(default)]
            settings: BTreeMap<String, toml::Value>,
            caption: Option<Text>,
            before: Vec<String>,
            #[serde(default)]
            stages: Vec<FigureStage>,
        }
        let file: File = toml::from_str(text).ok()?;
        let mut settings = Settings::default();
        for (name, value) in file.settings {
            let value = match value {
                toml::Value::Integer(number) => number.to_string(),
                toml::Value::String(choice) => choice,
                _ => return None,
            };
            let spec = SettingSpec::by_name(&name).ok()?;
            spec.set(&mut settings, spec.parse(&value).ok()?).ok()?;
        }
        let settings = settings.validate().ok()?;
        let mut stages = file.stages;
        ensure_first_stage(&mut stages, file.caption.as_ref());
        let sequel = join_scripts(&stages, &STAGE_SEPARATOR.to_owned());
        Some(Self { settings, lines: file.before, sequel, line_numbers: Vec::new(), stages })
    }
}
