//! What a URL asks the page to open. It is decided once, when the URL is parsed.

use protocol::{
    BUILT_IN_SCENARIOS, OtherRun, challenge::address_of_name, link::encode_fragment,
    shared_figure::SCRIPT_MAGIC,
};

use crate::{
    run::{setup::Setup, url::is_custom_file},
    text::format::truncate,
};

/// The figures that are downloaded from `www/examples/figures` instead of being built in.
const GALLERY_FIGURES: [&str; 8] = [
    "compaction",
    "deposed-leader-read",
    "figure-8e",
    "first-election",
    "follower-crash",
    "install-snapshot",
    "replace-member",
    "terms",
];

/// The name of the cluster that a full page uses for challenges.
pub(super) const CHALLENGE_CLUSTER: &str = "challenge";

/// What the page's cluster is for.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub enum Content {
    /// The user's own cluster, or an embed without prepared content.
    #[default]
    Cluster,
    /// A copy of another run, which the browser has saved under the cluster's name.
    Copy,
    /// The lesson with this ID or URL.
    Lesson(String),
    /// A challenge on a full page, with the URL of its file. Without one, it has only a goal.
    Challenge(Option<String>),
    /// An embed of the built-in scenario with this ID.
    Scenario(String),
    /// An embed of the scenario, challenge or lesson in the file at this URL.
    File(String),
    /// An embed of the share link with this payload.
    Link(Vec<u8>),
    /// An embed of the recording at this URL.
    Recording(String),
    /// The submission checker, which runs no cluster.
    Submissions,
}

/// A run that a URL names. A full page plays it on top of its cluster, which stays as it is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NamedRun {
    /// A share link or a built-in scenario.
    Run(OtherRun),
    /// The course test with this name.
    Test(String),
    /// The demo of the injected bug with this name.
    Bug(String),
    /// The file at this URL, or [in this fragment](crate::run::url::is_script_link). It may turn
    /// out to be a lesson or a challenge.
    File(String),
    /// The recording at this URL.
    Recording(String),
}

impl Setup {
    /// Parses a parameter that names a run. Returns `false` if `name` is not one.
    pub(super) fn parse_run(&mut self, name: &str, text: &str) -> bool {
        let run = match name {
            "scenario" if is_custom_file(text) => Some(NamedRun::File(text.to_owned())),
            "scenario" if text.starts_with("challenge-") => {
                let choices = "challenge-second-vote, challenge-figure-8, …";
                self.parse(name, text, address_of_name, choices).map(NamedRun::File)
            }
            "scenario" if GALLERY_FIGURES.contains(&text) => {
                Some(NamedRun::File(format!("examples/figures/{text}.toml")))
            }
            "scenario" => {
                let choices = "election, split-vote, minority, longest-log, figure-7, figure-8, \
                    joint, snapshot, region-split, stale-epoch, batching, cloudflare, \
                    cloudflare-pre-vote, NAME.toml";
                let parse = |id: &str| BUILT_IN_SCENARIOS.contains(&id).then(|| id.to_owned());
                self.parse(name, text, parse, choices).map(OtherRun::BuiltIn).map(NamedRun::Run)
            }
            "recording" => Some(NamedRun::Recording(text.to_owned())),
            "test" => Some(NamedRun::Test(truncate(text, 80))),
            // The symptom finder reports unknown names.
            "bug" => {
                let parse = |text: &str| is_name(text, '_').then(|| NamedRun::Bug(text.to_owned()));
                self.parse(name, text, parse, "commit_quorum_too_small, …")
            }
            _ => return false,
        };
        let replaces_earlier = match name {
            "scenario" => true,
            // Other sites add `test` to links.
            "test" => self.run.is_none(),
            _ => !matches!(self.run, Some(NamedRun::Run(_) | NamedRun::File(_))),
        };
        if replaces_earlier {
            self.run = run;
        }
        true
    }

    /// Decides on the content once all parameters are known. `link` is from the URL's fragment.
    pub(super) fn select_content(&mut self, link: Option<Vec<u8>>) {
        let is_challenge = !self.embed && self.address.named.as_str() == CHALLENGE_CLUSTER;
        if let Some(script) = link.as_ref().filter(|payload| payload.starts_with(SCRIPT_MAGIC)) {
            self.run = Some(NamedRun::File(encode_fragment(script)));
        } else if !is_challenge && let Some(payload) = link {
            self.run = Some(NamedRun::Run(OtherRun::Recording(payload)));
        }
        // An embed or a challenge has exactly one run, so that run is its content.
        self.content = match self.run.take_if(|_| self.embed || is_challenge) {
            // A parameter has named a lesson or the submission checker.
            _ if self.content != Content::Cluster => return,
            Some(NamedRun::File(url)) if is_challenge => Content::Challenge(Some(url)),
            _ if is_challenge => Content::Challenge(None),
            Some(NamedRun::File(url)) => Content::File(url),
            Some(NamedRun::Recording(url)) => Content::Recording(url),
            Some(NamedRun::Run(OtherRun::Recording(payload))) => Content::Link(payload),
            Some(NamedRun::Run(OtherRun::BuiltIn(id))) => Content::Scenario(id),
            _ if !self.embed && self.address.named.is_copy() => Content::Copy,
            _ => Content::Cluster,
        };
        // Prepared content gets no real disks, so its links must not ask for them either.
        if matches!(self.content, Content::Scenario(_) | Content::File(_)) {
            self.address.simulated = self.address.simulated.map(|_| true);
        }
    }
}

/// Accepts the URL or the ID of a lesson.
pub(super) fn parse_lesson(text: &str) -> Option<Content> {
    (is_name(text, '-') || is_custom_file(text)).then(|| Content::Lesson(text.to_owned()))
}

/// Names are restricted to lowercase words, because they become part of a URL.
fn is_name(text: &str, separator: char) -> bool {
    !text.is_empty() && text.chars().all(|ch| ch.is_ascii_lowercase() || ch == separator)
}
