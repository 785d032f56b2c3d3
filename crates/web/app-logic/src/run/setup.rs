//! Parses and builds the page's URL parameters.

mod query;

use i18n::Lang;
pub use protocol::scenario::default_settings;
use protocol::{
    ClusterName, InvalidClusterName, NEW_CLUSTER, OtherRun,
    link::{LinkError, decode_fragment},
};
use types::settings::{SettingError, SettingSpec, Settings, TABLE};

use crate::{
    run::{
        SharedView,
        options::{self, Options},
        theme::Theme,
        url::{is_custom_file, url_param},
    },
    text::format::truncate,
};

/// The parsed URL parameters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Setup {
    /// The cluster to open.
    pub cluster: ClusterName,
    /// The cluster named in the URL. An embed opens its own cluster, with a name derived from this
    /// one.
    pub named: ClusterName,
    /// The settings for a new cluster.
    pub settings: Settings,
    /// The names of the settings given in the URL.
    pub url_settings: Vec<&'static str>,
    /// Whether the page is embedded in another one. An embed has a reduced layout and its own
    /// cluster.
    pub embed: bool,
    /// The content and initial state of an embed.
    pub options: Options,
    /// Whether the cluster is simulated, if the URL specifies it.
    pub simulated: Option<bool>,
    /// Whether the URL asks for a new cluster. If the name is already taken, the page asks the user
    /// what to do.
    pub is_new: bool,
    /// Whether the page takes the cluster over from another tab. Set by the link that opens an
    /// embed in its own tab.
    pub take_over: bool,
    /// Whether test hooks are enabled.
    pub hooks: bool,
    /// The language, if the URL specifies it.
    pub lang: Option<Lang>,
    /// The theme, if the URL specifies it.
    pub theme: Option<Theme>,
    /// Whether to show the guide, if the URL specifies it.
    pub welcome: Option<bool>,
    /// The scenario or recording to open.
    pub run: Option<OtherRun>,
    /// What to select in the run of a share link. Cleared once the run opens.
    pub shared_view: SharedView,
    /// The id or URL of the lesson to open.
    pub lesson: Option<String>,
    /// The step of the lesson , counted from 0.
    pub step: usize,
    /// The learning path that the lesson belongs to, counted from 0.
    pub path: Option<usize>,
    /// The name of the course test to play. Cleared once it starts.
    pub test: Option<String>,
    /// If set, the symptom finder opens with this text.
    pub symptom: Option<String>,
    /// The name of the injected bug to demonstrate. Cleared once its run opens.
    pub bug: Option<String>,
    /// Whether to show the submission checker, which runs no cluster.
    pub submissions: bool,
    /// Errors found in the URL.
    pub errors: Vec<SetupError>,
}

/// An invalid URL parameter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SetupError {
    /// An invalid cluster name.
    Cluster(String),
    /// A setting has an invalid value.
    Setting(SettingError),
    /// The parameter is unknown, but resembles a known one.
    Misspelled {
        name: String,
        /// The known parameter that it resembles.
        meant: &'static str,
    },
    /// A page parameter has a value that is not one of the allowed choices.
    Choice {
        name: String,
        /// The value given in the URL.
        text: String,
        /// The allowed values, formatted for display.
        choices: String,
    },
    /// A duplicate parameter.
    Duplicate(String),
    /// The first parameter has no effect without the second one.
    Requires(&'static str, &'static str),
    /// The parameter is not supported in embeds, because it would open a second run.
    NotEmbedded(&'static str),
    /// The run in the fragment cannot be read.
    Link(LinkError),
}

/// Parameters whose names other sites use too, and that the page can do without.
const COMMON_PARAMETERS: [&str; 10] =
    ["at", "lang", "new", "path", "region", "step", "text", "theme", "title", "welcome"];

impl SetupError {
    /// Whether the page would open the wrong cluster if it ignored the error. Course systems add
    /// parameters of their own to links, which must not block the page.
    pub fn is_fatal(&self) -> bool {
        match self {
            Self::Misspelled { .. } | Self::Link(_) => false,
            Self::Choice { name, .. } | Self::Duplicate(name) => {
                !COMMON_PARAMETERS.contains(&name.as_str())
            }
            Self::Requires(name, _) => !COMMON_PARAMETERS.contains(name),
            Self::Cluster(_) | Self::Setting(_) | Self::NotEmbedded(_) => true,
        }
    }
}

impl Default for Setup {
    fn default() -> Self {
        Self::from_pairs([])
    }
}

/// The cluster to open if the URL names none.
pub const DEFAULT_CLUSTER: &str = "default";
/// Parameters that are neither settings nor embed options.
const PAGE_PARAMETERS: [&str; 8] =
    ["bug", "cluster", "embed", "hooks", "new", "take_over", "test", "welcome"];

/// What the error for an invalid `bug` parameter suggests.
const BUG_EXAMPLE: &str = "commit_quorum_too_small, …";

impl Setup {
    /// The setup of a URL without parameters.
    fn without_parameters() -> Self {
        let named = known_name(DEFAULT_CLUSTER);
        Self {
            cluster: named.clone(),
            named,
            settings: default_settings(),
            url_settings: Vec::new(),
            embed: false,
            options: Options::default(),
            simulated: None,
            is_new: false,
            take_over: false,
            hooks: false,
            lang: None,
            theme: None,
            welcome: None,
            run: None,
            shared_view: SharedView::default(),
            lesson: None,
            step: 0,
            path: None,
            test: None,
            symptom: None,
            bug: None,
            submissions: false,
            errors: Vec::new(),
        }
    }

    /// Parses the query of a URL, with or without its `?`.
    pub fn from_query(query: &str) -> Self {
        Self::from_pairs(query::parse(query))
    }

    /// Takes the run from the URL's fragment, if it is that of a share link.
    pub fn read_fragment(&mut self, fragment: &str) {
        match decode_fragment(fragment) {
            Some(Ok(run)) => {
                self.run = Some(OtherRun::Recording(run));
                self.shared_view = SharedView::parse(fragment);
            }
            Some(Err(error)) => {
                // The goal is about that run.
                self.options.goal = None;
                self.errors.push(SetupError::Link(error));
            }
            None => {}
        }
    }

    /// Parses the URL's query parameters.
    pub fn from_pairs(pairs: impl IntoIterator<Item = (String, String)>) -> Self {
        let mut setup = Self::without_parameters();
        let mut settings = setup.settings;
        let mut names = Vec::new();
        for (name, text) in pairs {
            names.push(name.clone());
            match name.as_str() {
                "" => {}
                "cluster" => match parse_cluster_name(&text) {
                    Ok(cluster) => setup.named = cluster,
                    Err(error) => setup.errors.push(SetupError::Cluster(error.text)),
                },
                "embed" => setup.embed = setup.parse_flag(&name, &text),
                "disks" => {
                    setup.simulated = setup.parse(&name, &text, parse_disks, "real, simulated");
                }
                "lesson" => {
                    setup.lesson = setup.parse(&name, &text, parse_lesson_id, "majority-quorum, …");
                }
                "step" => {
                    setup.step = setup.parse(&name, &text, parse_position, "1, 2, …").unwrap_or(0);
                }
                "path" => setup.path = setup.parse(&name, &text, parse_position, "1, 2, …"),
                "test" => setup.test = Some(truncate(&text, 80)),
                "bug" => setup.bug = setup.parse(&name, &text, parse_bug_name, BUG_EXAMPLE),
                "view" if text == "submissions" => setup.submissions = true,
                "new" => setup.is_new = setup.parse_flag(&name, &text),
                "take_over" => setup.take_over = setup.parse_flag(&name, &text),
                "welcome" => setup.welcome = Some(setup.parse_flag(&name, &text)),
                "hooks" => setup.hooks = setup.parse_flag(&name, &text),
                // Course systems pass on their own language, which the page may not have.
                "lang" => setup.lang = Lang::from_tag(&text).or(setup.lang),
                _ if setup.parse_option(&name, &text) => {}
                _ => setup.parse_setting(&mut settings, &name, &text),
            }
        }
        setup.validate_embed_parameters(&names);
        setup.play_scenario_as_recording();
        setup.isolate_prepared_content();
        match settings.validate() {
            Ok(settings) => setup.settings = settings,
            Err(error) => setup.errors.push(SetupError::Setting(error)),
        }
        setup.cluster = setup.resolve_cluster(&setup.named, setup.settings);
        setup
    }

    /// Maps the cluster name in the URL to the cluster to open. Embeds use a derived name.
    fn resolve_cluster(&self, cluster: &ClusterName, settings: Settings) -> ClusterName {
        // The conductor generates `embed-2` and so on. Any other name may be a user's cluster.
        let is_chosen = cluster.as_str().split_once('-').is_some_and(|(prefix, number)| {
            prefix == EMBED_PREFIX && number.parse::<u32>().is_ok()
        });
        if self.embed && !is_chosen {
            embed_cluster_name(cluster.as_str(), settings)
        } else {
            cluster.clone()
        }
    }

    /// The name prefix for new clusters that are copied from a past state on this page.
    #[must_use]
    pub fn cluster_name_prefix(&self) -> ClusterName {
        known_name(if self.embed { EMBED_PREFIX } else { "cluster" })
    }

    /// Makes a full page play the URL's scenario as a recording, so that its own cluster is
    /// unaffected. Does nothing in an embed, which runs the scenario live.
    fn play_scenario_as_recording(&mut self) {
        if !self.embed {
            let scenario = self.options.scenario.take();
            self.run = scenario.map(|scenario| OtherRun::BuiltIn(scenario.to_owned()));
        }
    }

    /// Keeps a scenario, a lesson file or a challenge off real disks, whatever the URL asks for.
    /// Each of them resets its cluster without asking.
    fn isolate_prepared_content(&mut self) {
        let options = &self.options;
        let has_script = options.scenario.is_some() || options.file.is_some();
        let is_challenge = options.goal.is_some() && !self.embed;
        if self.is_scenario_live() && (has_script || is_challenge) && !self.is_simulated() {
            self.simulated = Some(true);
        }
    }

    /// Whether the whole cluster runs in one worker with in-memory disks. This applies to lessons,
    /// copies, and embeds that do not request real disks.
    #[must_use]
    pub fn is_simulated(&self) -> bool {
        self.lesson.is_some() || self.cluster.is_copy() || self.simulated.unwrap_or(self.embed)
    }

    /// Whether the live cluster resumes from the recording in the URL instead of playing it back.
    /// Only embeds do this, because they have no other cluster to return to.
    #[must_use]
    pub fn continues_recording(&self) -> bool {
        let is_recorded = matches!(self.run, Some(OtherRun::Recording(_)));
        let is_named = is_recorded || self.options.recording.is_some();
        self.embed && self.lesson.is_none() && is_named
    }

    /// The role that the conductor's web worker starts in: `continued`, `simulated` or
    /// `conductor`.
    #[must_use]
    pub fn worker_role(&self) -> &'static str {
        let is_copy = self.cluster.is_copy() && self.lesson.is_none();
        // The replay worker's program can be the conductor too, which saves a figure one download.
        let is_figure = self.plays_figures() && self.options.scenario.is_some();
        match (self.continues_recording() || is_copy || is_figure, self.is_simulated()) {
            (true, _) => "continued",
            (false, true) => "simulated",
            (false, false) => "conductor",
        }
    }

    /// Returns a copy of this setup that uses real disks instead of simulated ones.
    #[must_use]
    pub fn with_real_disks(&self) -> Self {
        Self { simulated: self.embed.then_some(false), ..self.clone() }
    }

    fn parse_setting(&mut self, settings: &mut Settings, name: &str, text: &str) {
        match (SettingSpec::by_name(name), closest_parameter(name)) {
            (Ok(spec), _) => {
                if !self.url_settings.contains(&spec.name) {
                    self.url_settings.push(spec.name);
                }
                if let Err(error) = set_setting(settings, name, text) {
                    self.errors.push(SetupError::Setting(error));
                }
            }
            (Err(_), Some(meant)) => {
                let name = truncate(name, 80);
                self.errors.push(SetupError::Misspelled { name, meant });
            }
            // Ignores parameters that other sites and their trackers add to links.
            (Err(_), None) => {}
        }
    }

    /// Parses the value `text` of the URL parameter `name`. If the value is invalid, records an
    /// error that lists the valid `choices` and returns `None`.
    pub(crate) fn parse<T>(
        &mut self,
        name: &str,
        text: &str,
        parse: impl Fn(&str) -> Option<T>,
        choices: &'static str,
    ) -> Option<T> {
        let value = parse(text);
        if value.is_none() {
            let name = name.to_owned();
            let text = truncate(text, 80);
            self.errors.push(SetupError::Choice { name, text, choices: choices.to_owned() });
        }
        value
    }

    pub(crate) fn parse_flag(&mut self, name: &str, text: &str) -> bool {
        let parse = |text: &str| match text {
            "0" => Some(false),
            "1" => Some(true),
            _ => None,
        };
        self.parse(name, text, parse, "0, 1").unwrap_or(false)
    }

    /// The URL that opens `cluster` with `settings` and keeps the page's other options, such as the
    /// language and theme. Omits invalid parameters.
    #[must_use]
    pub fn url(&self, cluster: &ClusterName, settings: Settings) -> String {
        let mut text = url(cluster.as_str(), settings);
        let allow = self.options.allow_parameter();
        let show = self.options.show_parameter();
        let parameters = [
            ("embed", self.embed.then_some("1")),
            ("disks", self.simulated.map(disks_value)),
            ("lang", self.lang.map(Lang::tag)),
            ("theme", self.theme.map(Theme::name)),
            ("hooks", self.hooks.then_some("1")),
            ("allow", allow.as_deref()),
            ("show", show.as_deref()),
        ];
        for (name, value) in parameters {
            if let Some(value) = value {
                text.push_str(&format!("&{name}={value}"));
            }
        }
        text
    }

    /// The URL of a lesson, or of the default cluster for `None`. Lessons restart their cluster, so
    /// they use a separate one.
    #[must_use]
    pub fn lesson_url(&self, lesson: Option<&str>) -> String {
        match lesson {
            Some(_) => self.lesson_cluster_url() + &url_param("lesson", lesson),
            None => self.url_with_default_settings(DEFAULT_CLUSTER),
        }
    }

    /// The URL of the lesson cluster, with no lesson open.
    #[must_use]
    pub fn lesson_cluster_url(&self) -> String {
        self.url_with_default_settings("lesson")
    }

    fn url_with_default_settings(&self, name: &str) -> String {
        let cluster = parse_cluster_name(name).unwrap_or_else(|_| self.named.clone());
        self.without_challenge().url(&cluster, default_settings())
    }

    /// The settings in the URL that differ from `in_force`, with their values from the URL.
    #[must_use]
    pub fn ignored_settings(&self, in_force: Settings) -> Vec<(&'static SettingSpec, u64)> {
        self.url_settings
            .iter()
            .filter_map(|name| {
                let spec = SettingSpec::by_name(name).ok()?;
                let value = self.settings.get(name)?;
                (in_force.get(name) != Some(value)).then_some((spec, value))
            })
            .collect()
    }

    /// The cluster name to use if the named cluster cannot be opened with the URL's settings. The
    /// same URL always yields the same name.
    #[must_use]
    pub fn alternate_cluster_name(&self) -> ClusterName {
        if self.is_new {
            return placeholder_cluster_name();
        }
        let text = url(self.named.as_str(), self.settings);
        let text = text.trim_start_matches("?cluster=");
        let name = text.replace(|ch: char| !ch.is_ascii_alphanumeric(), "-");
        parse_cluster_name(&name).unwrap_or_else(|_| hashed_name("cluster", text))
    }

    /// Switches to a cluster in memory if the URL opens another run, such as a share link, so that
    /// the saved cluster can stay open in another tab. Returns whether it has switched.
    pub fn give_up_saved_cluster(&mut self) -> bool {
        let options = &self.options;
        let plays_file = options.file.is_some() && !self.is_scenario_live();
        let opens_other_run = self.run.is_some()
            || plays_file
            || options.recording.is_some()
            || self.test.is_some()
            || self.bug.is_some();
        let is_saved = !self.is_simulated() || self.cluster.is_copy();
        if !opens_other_run || !is_saved {
            return false;
        }
        self.simulated = Some(true);
        if self.cluster.is_copy() {
            self.cluster = Self::default().cluster;
        }
        true
    }

    /// Switches an embed to the next numbered cluster name, for use when the current cluster is
    /// already open elsewhere. Returns `false` if no name is left.
    pub fn advance_embed_slot(&mut self) -> bool {
        if !self.embed {
            return false;
        }
        let name = self.cluster.as_str();
        let (stem, slot) = match name.rsplit_once("-at-") {
            Some((stem, slot)) => (stem, slot.parse().unwrap_or(1)),
            None => (name, 1),
        };
        let next: u32 = slot + 1;
        let found = ClusterName::try_from(format!("{stem}-at-{next}")).ok();
        match found.filter(|_| next <= MAX_EMBED_SLOTS) {
            Some(cluster) => {
                self.cluster = cluster;
                true
            }
            None => false,
        }
    }
}

/// Converts a number that counts from 1 to an index.
fn parse_position(text: &str) -> Option<usize> {
    text.parse::<usize>().ok()?.checked_sub(1)
}

/// Parses the `disks` parameter: `true` for simulated, `None` for an unknown value.
fn parse_disks(text: &str) -> Option<bool> {
    match text {
        "simulated" => Some(true),
        "real" => Some(false),
        _ => None,
    }
}

/// The value of the parameter `disks`.
const fn disks_value(is_simulated: bool) -> &'static str {
    if is_simulated { "simulated" } else { "real" }
}

/// Accepts a lesson URL or a lesson id. Ids are restricted to lowercase letters and hyphens,
/// because they become part of a URL.
fn parse_lesson_id(text: &str) -> Option<String> {
    let is_plain = |ch: char| ch.is_ascii_lowercase() || ch == '-';
    let is_id = !text.is_empty() && text.chars().all(is_plain);
    (is_id || is_custom_file(text)).then(|| text.to_owned())
}

/// Checks the syntax of a bug name. The symptom finder reports unknown names.
fn parse_bug_name(text: &str) -> Option<String> {
    let is_plain = |ch: char| ch.is_ascii_lowercase() || ch == '_';
    let is_name = !text.is_empty() && text.chars().all(is_plain);
    is_name.then(|| text.to_owned())
}

/// Maximum number of embeds with the same URL that can be open at once.
const MAX_EMBED_SLOTS: u32 = 16;

/// The name prefix of embed clusters.
const EMBED_PREFIX: &str = "embed";

/// The cluster name for an embed. It includes a hash of the settings, so that it does not collide
/// with the clusters of full pages or of embeds with other settings.
fn embed_cluster_name(cluster: &str, settings: Settings) -> ClusterName {
    hashed_name(EMBED_PREFIX, &url(cluster, settings))
}

/// Builds a cluster name from `stem` and the hash of `text`.
fn hashed_name(stem: &str, text: &str) -> ClusterName {
    // FNV-1a is short and gives the same hash in every build.
    let hash = text
        .bytes()
        .fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
    known_name(&format!("{stem}-{hash:08x}"))
}

/// The parameter that `name` probably misspells.
pub(crate) fn closest_parameter(name: &str) -> Option<&'static str> {
    // Known names are short, so truncate long input to bound the cost.
    let plain = truncate(name, 100).to_ascii_lowercase().replace('-', "_");
    let known =
        TABLE.iter().map(|spec| spec.name).chain(PAGE_PARAMETERS).chain(options::PARAMETERS);
    let distances = known.map(|known| (strsim::osa_distance(&plain, known), known));
    let (count, known) = distances.min_by_key(|(count, _)| *count)?;
    // Other sites' parameters often resemble a short name, such as `sessionid` and `sessions`.
    let tolerance = match known.len() {
        0..4 => 0,
        4..12 => 1,
        length => length / 3,
    };
    (count <= tolerance).then_some(known)
}

/// The name of the setting for the number of replicas per region.
pub(crate) const REPLICAS: &str = "replicas";

/// A placeholder cluster name that asks the conductor to generate the real name.
#[must_use]
pub fn placeholder_cluster_name() -> ClusterName {
    known_name(NEW_CLUSTER)
}

/// A cluster name that the page itself has chosen, and that is therefore valid.
pub(crate) fn known_name(text: &str) -> ClusterName {
    parse_cluster_name(text).unwrap_or_else(|error| panic!("{error}"))
}

pub(crate) fn parse_cluster_name(text: &str) -> Result<ClusterName, InvalidClusterName> {
    ClusterName::try_from(text.to_owned())
}

/// Changes one setting without validating it against the others.
///
/// # Errors
///
/// Returns [`SettingError`] if the setting is unknown or the value is invalid.
pub fn set_setting(settings: &mut Settings, name: &str, text: &str) -> Result<(), SettingError> {
    let spec = SettingSpec::by_name(name)?;
    spec.set(settings, spec.parse(text)?)
}

/// The individual setting changes that turn `from` into `to`. They are ordered so that every
/// intermediate state is valid: for example, a maximum is raised before its minimum.
#[must_use]
pub fn ordered_setting_changes(mut from: Settings, to: Settings) -> Vec<(&'static str, u64)> {
    let mut remaining: Vec<_> = TABLE
        .iter()
        .filter(|spec| spec.get(&from) != spec.get(&to))
        .map(|spec| (spec, spec.get(&to)))
        .collect();
    let mut changes = Vec::new();
    while !remaining.is_empty() {
        let apply = |(spec, value): &(&SettingSpec, u64)| {
            let mut next = from;
            // `to` is valid, so the value is in range and this cannot fail.
            let _ = spec.set(&mut next, *value);
            next
        };
        let valid = remaining.iter().position(|change| apply(change).validate().is_ok());
        let change = remaining.remove(valid.unwrap_or(0));
        from = apply(&change);
        changes.push((change.0.name, change.1));
    }
    changes
}

/// The query string that opens `cluster` with `settings`. Only includes settings that differ from
/// [`default_settings`].
#[must_use]
pub fn url(cluster: &str, settings: Settings) -> String {
    let mut text = format!("?cluster={cluster}");
    for spec in TABLE {
        let value = spec.get(&settings);
        if value != spec.get(&default_settings()) {
            text.push_str(&format!("&{}={}", spec.name, spec.format(value)));
        }
    }
    text
}

#[cfg(test)]
mod tests;
