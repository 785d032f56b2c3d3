//! Builds the URLs of files and challenges, keeps the page's URL in step with the cluster, and
//! reports parameters that do not fit it.

use std::fmt::Display;

use frames::Frame;
use protocol::ClusterName;
use types::{id::RegionId, settings::SettingSpec};

use crate::{
    Effect,
    features::settings::appearance::{Lang, Theme},
    run::{
        Content, Origin, Phase, Session,
        content::CHALLENGE_CLUSTER,
        notices::PageNotice,
        options::Options,
        setup::{Setup, SetupError, default_settings, known_name},
    },
};

impl Session {
    /// Updates the URL so that a reload keeps the user's choices. An embed's URL is left unchanged
    /// because it identifies the embed's cluster.
    pub(crate) fn update_url(&mut self) {
        let setup = &self.setup;
        if setup.embed {
            return;
        }
        let cluster = setup.url(&setup.named, setup.settings);
        let url = match (&setup.content, &self.origin) {
            (_, Origin::Lesson { id, step }) => {
                cluster + &url_param("lesson", Some(id)) + &setup.lesson_position(*step)
            }
            (Content::Challenge(Some(file)), Origin::Script(_)) => {
                setup.challenge_url(file, self.goal.as_deref())
            }
            _ => cluster,
        };
        self.effects.push(Effect::ReplaceUrl(url));
    }

    /// Updates a setting in the URL after the user changed it, if the URL names that setting.
    pub(crate) fn update_url_setting(&mut self, name: &str, value: u64) {
        if self.setup.url_settings.contains(&name)
            && let Ok(spec) = SettingSpec::by_name(name)
            && spec.set(&mut self.setup.settings, value).is_ok()
        {
            self.update_url();
        }
    }

    /// Updates the language and the theme in the URL, if it names them.
    pub(crate) fn update_url_appearance(&mut self, lang: Lang, theme: Theme) {
        let setup = &mut self.setup;
        let named = (setup.lang.and(Some(lang)), setup.theme.and(Some(theme)));
        if named != (setup.lang, setup.theme) {
            (setup.lang, setup.theme) = named;
            self.update_url();
        }
    }

    /// Writes the name that the conductor chose for a new cluster to the URL, so that a reload
    /// opens the same cluster.
    pub(crate) fn set_cluster_name(&mut self, cluster: ClusterName) {
        let is_chosen = self.setup.cluster != cluster;
        if is_chosen {
            self.setup.named = cluster.clone();
            self.setup.cluster = cluster;
        }
        let is_created = self.setup.is_new && !self.storage.resumed;
        self.setup.is_new &= !is_created;
        if is_chosen || is_created {
            self.update_url();
        }
    }

    /// The settings in the URL that were not applied because the cluster already existed.
    #[must_use]
    pub fn ignored_settings(&self) -> Vec<(&'static SettingSpec, u64)> {
        match &self.live.newest {
            // An embed's cluster is named after its settings, so they always match.
            Some(frame)
                if self.storage.resumed && self.phase == Phase::Open && !self.setup.embed =>
            {
                self.setup.ignored_settings(frame.settings)
            }
            _ => Vec::new(),
        }
    }

    /// Shows an error if the region named in the URL does not exist in the cluster.
    pub(crate) fn validate_url_region(&mut self, frame: &Frame) {
        let is_known = self.opening.is_ready() && !frame.regions.is_empty();
        let requested = self.deferred.region.filter(|_| is_known);
        let regions: Vec<RegionId> = frame.regions.iter().map(|entry| entry.region.id).collect();
        if let Some(region) = requested.filter(|region| !regions.contains(region)) {
            self.deferred.region = None;
            let choices: Vec<String> = regions.iter().map(|id| id.get().to_string()).collect();
            self.report_invalid_parameter("region", region.get(), choices.join(", "));
        }
    }

    /// Shows an error for a URL parameter whose number, such as a region id or a lesson step, is
    /// not among the valid `choices`.
    pub(crate) fn report_invalid_parameter(
        &mut self,
        name: &str,
        number: impl Display,
        choices: String,
    ) {
        self.notify(PageNotice::Value(SetupError::Choice {
            name: name.to_owned(),
            text: number.to_string(),
            choices,
        }));
    }
}

/// Placeholder URL for the file that the user last dropped or selected.
pub const LOCAL_FILE_URL: &str = "own";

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
            text.push(char::from(byte));
        } else {
            text.push_str(&format!("%{byte:02x}"));
        }
    }
    text
}

/// Formats an index as a parameter that counts from 1.
fn position_parameter(name: &str, index: Option<usize>) -> String {
    url_param(name, index.map(|index| index.saturating_add(1).to_string()).as_deref())
}

impl Setup {
    /// The URL of a lesson as part of the learning path with the 0-based index `path`.
    #[must_use]
    pub fn lesson_url_on_path(&self, lesson: &str, path: Option<usize>) -> String {
        self.lesson_url(Some(lesson)) + &position_parameter("path", path)
    }

    /// The parameters that open a lesson at `step`, on the URL's learning path.
    pub(crate) fn lesson_position(&self, step: usize) -> String {
        position_parameter("step", Some(step).filter(|step| *step > 0))
            + &position_parameter("path", self.options.path)
    }

    /// The URL of *Run your own Raft*. That page reads the saved language and theme itself, so only
    /// those that this page's URL names are passed on.
    #[must_use]
    pub fn lab_url(&self) -> String {
        let parameters = url_param("lang", self.lang.map(Lang::tag))
            + &url_param("theme", self.theme.map(Theme::name));
        format!("lab/{}", parameters.replacen('&', "?", 1))
    }

    /// The URL that opens the challenge in `file`. A `goal` replaces that of the file.
    #[must_use]
    pub fn challenge_url(&self, file: &str, goal: Option<&str>) -> String {
        let setup = Self { simulated: Some(true), ..self.clone() };
        let url = setup.url(&known_name(CHALLENGE_CLUSTER), default_settings());
        url + &url_param("scenario", Some(file)) + &url_param("goal", goal)
    }

    /// Returns a copy of this setup without the options that belong to a challenge.
    #[must_use]
    pub fn without_challenge(&self) -> Self {
        if self.named.as_str() == CHALLENGE_CLUSTER {
            Self { simulated: None, options: Options::default(), ..self.clone() }
        } else {
            self.clone()
        }
    }
}
