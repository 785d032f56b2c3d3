//! Parses and builds the page's URL parameters.

mod query;

use i18n::Lang;
pub use protocol::scenario::default_settings;
use protocol::{
    ClusterName, NEW_CLUSTER,
    link::{LinkError, decode_fragment},
};
use types::settings::{SettingError, SettingSpec, Settings, TABLE};

use crate::{
    run::{
        Content, NamedRun, SharedView,
        content::parse_lesson,
        options::{self, Options, lookup_by_name},
        theme::Theme,
        url::url_param,
    },
    text::format::truncate,
};

/// The parsed URL.
///
/// What it asks to open never changes; `opening` tracks the progress. Only the cluster's name,
/// settings and disks, the permissions and the appearance follow the page, for the URLs that it
/// builds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Setup {
    pub content: Content,
    /// What a full page plays on top of its cluster.
    pub run: Option<NamedRun>,
    /// The reader's goal, written as scenario conditions.
    pub(crate) goal: Option<String>,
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
    /// How the content is shown, and its initial state.
    pub options: Options,
    /// Whether the cluster is simulated, if the URL specifies it.
    pub simulated: Option<bool>,
    /// Whether the URL asks for a new cluster. If the name is already taken, the page asks the user
    /// what to do.
    pub is_new: bool,
    /// Whether test hooks are enabled.
    pub hooks: bool,
    /// The language, if the URL specifies it.
    pub lang: Option<Lang>,
    /// The theme, if the URL specifies it.
    pub theme: Option<Theme>,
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

/// The values of the parameter `disks`, and whether they mean simulated ones.
const DISKS: [(&str, bool); 2] = [("real", false), ("simulated", true)];
/// The cluster to open if the URL names none.
pub const DEFAULT_CLUSTER: &str = "default";
/// Parameters that are neither settings nor embed options.
const PAGE_PARAMETERS: [&str; 8] =
    ["bug", "cluster", "embed", "hooks", "new", "take_over", "test", "welcome"];

/// The setup of a URL without parameters.
impl Default for Setup {
    fn default() -> Self {
        let named = known_name(DEFAULT_CLUSTER);
        Self {
            content: Content::Cluster,
            run: None,
            goal: None,
            cluster: named.clone(),
            named,
            settings: default_settings(),
            url_settings: Vec::new(),
            embed: false,
            options: Options::default(),
            simulated: None,
            is_new: false,
            hooks: false,
            lang: None,
            theme: None,
            errors: Vec::new(),
        }
    }
}

impl Setup {
    /// Parses the query of a URL, with or without its `?`.
    pub fn from_query(query: &str) -> Self {
        Self::from_url(query, "")
    }

    /// Parses the query of a URL, and its fragment if that is a share link's.
    pub fn from_url(query: &str, fragment: &str) -> Self {
        let mut setup = Self::default();
        let mut settings = setup.settings;
        let mut names = Vec::new();
        for (name, text) in query::parse(query) {
            names.push(name.clone());
            match name.as_str() {
                "" => {}
                "cluster" => match ClusterName::try_from(text) {
                    Ok(cluster) => setup.named = cluster,
                    Err(error) => setup.errors.push(SetupError::Cluster(error.text)),
                },
                "embed" => setup.embed = setup.parse_flag(&name, &text),
                "disks" => setup.simulated = setup.pick(&name, &text, &DISKS),
                "lesson" => {
                    let lesson = setup.parse(&name, &text, parse_lesson, "majority-quorum, …");
                    setup.content = lesson.unwrap_or(Content::Cluster);
                }
                "view" if text == "submissions" => setup.content = Content::Submissions,
                "new" => setup.is_new = setup.parse_flag(&name, &text),
                "take_over" => setup.options.take_over = setup.parse_flag(&name, &text),
                "welcome" => setup.options.welcome = Some(setup.parse_flag(&name, &text)),
                "hooks" => setup.hooks = setup.parse_flag(&name, &text),
                // Course systems pass on their own language, which the page may not have.
                "lang" => setup.lang = Lang::from_tag(&text).or(setup.lang),
                _ if setup.parse_run(&name, &text) || setup.parse_option(&name, &text) => {}
                _ => setup.parse_setting(&mut settings, &name, &text),
            }
        }
        let link = decode_fragment(fragment).transpose().unwrap_or_else(|error| {
            // The goal is about that run.
            setup.goal = None;
            setup.errors.push(SetupError::Link(error));
            None
        });
        if link.is_some() {
            setup.options.view = SharedView::parse(fragment);
        }
        setup.select_content(link);
        setup.validate_embed_parameters(&names);
        match settings.validate() {
            Ok(settings) => setup.settings = settings,
            Err(error) => setup.errors.push(SetupError::Setting(error)),
        }
        setup.cluster = setup.resolve_cluster();
        setup
    }

    /// The cluster to open. An embed's name includes a hash of the settings, so that it does not
    /// collide with the clusters of full pages or of embeds with other settings.
    fn resolve_cluster(&self) -> ClusterName {
        // The conductor generates `embed-2` and so on. Any other name may be a user's cluster.
        let is_chosen = self.named.as_str().split_once('-').is_some_and(|(prefix, number)| {
            prefix == EMBED_PREFIX && number.parse::<u32>().is_ok()
        });
        if self.embed && !is_chosen {
            hashed_name(EMBED_PREFIX, &url(self.named.as_str(), self.settings))
        } else {
            self.named.clone()
        }
    }

    /// The name prefix for new clusters that are copied from a past state on this page.
    #[must_use]
    pub fn cluster_name_prefix(&self) -> ClusterName {
        known_name(if self.embed { EMBED_PREFIX } else { "cluster" })
    }

    /// Whether the whole cluster runs in one worker with in-memory disks. Prepared content resets
    /// its cluster without asking, so it gets no real disks, whatever the URL asks for.
    #[must_use]
    pub fn is_simulated(&self) -> bool {
        match self.content {
            Content::Copy | Content::Lesson(_) | Content::Scenario(_) | Content::File(_) => true,
            Content::Challenge(ref file) if file.is_some() || self.goal.is_some() => true,
            _ => self.simulated.unwrap_or(self.embed),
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
        choices: &str,
    ) -> Option<T> {
        let value = parse(text);
        if value.is_none() {
            let name = name.to_owned();
            let text = truncate(text, 80);
            self.errors.push(SetupError::Choice { name, text, choices: choices.to_owned() });
        }
        value
    }

    /// Parses a parameter whose value is one of the names in `all`.
    pub(super) fn pick<T: Copy>(&mut self, name: &str, text: &str, all: &[(&str, T)]) -> Option<T> {
        let choices: Vec<_> = all.iter().map(|(choice, _)| *choice).collect();
        self.parse(name, text, |text| lookup_by_name(all, text), &choices.join(", "))
    }

    pub(crate) fn parse_flag(&mut self, name: &str, text: &str) -> bool {
        self.pick(name, text, &[("0", false), ("1", true)]).unwrap_or(false)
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
            ("disks", self.simulated.map(|is_simulated| DISKS[usize::from(is_simulated)].0)),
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
        let cluster = known_name(if lesson.is_some() { "lesson" } else { DEFAULT_CLUSTER });
        self.without_challenge().url(&cluster, default_settings()) + &url_param("lesson", lesson)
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
        ClusterName::try_from(name).unwrap_or_else(|_| hashed_name("cluster", text))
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
        match ClusterName::try_from(format!("{stem}-at-{next}")) {
            Ok(cluster) if next <= MAX_EMBED_SLOTS => self.cluster = cluster,
            _ => return false,
        }
        true
    }
}

/// Maximum number of embeds with the same URL that can be open at once.
const MAX_EMBED_SLOTS: u32 = 16;

/// The name prefix of embed clusters.
const EMBED_PREFIX: &str = "embed";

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
    ClusterName::try_from(text.to_owned()).unwrap_or_else(|error| panic!("{error}"))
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
