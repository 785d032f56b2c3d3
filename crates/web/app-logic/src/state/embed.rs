//! What an embed shows and how it begins: the parameters that a course page chooses.

use protocol::SCENES;
use types::{
    id::RegionId,
    permission::{self, Permission},
    time::VirtualTime,
    until::{Until, UntilEvent},
};

use super::{
    appearance::Theme,
    files::is_file,
    host::Budget,
    past::ScenePart,
    setup::{Setup, SetupError, resembled},
};
use crate::i18n::format::clip;

/// The parameters for embeds. The element `<raft-playground>` has an attribute for each
/// (`www/embed.js`).
pub const PARAMETERS: [&str; 19] = [
    "allow",
    "at",
    "caption",
    "disks",
    "goal",
    "lang",
    "lesson",
    "paused",
    "recording",
    "region",
    "scenario",
    "show",
    "speed",
    "step",
    "symptom",
    "text",
    "theme",
    "title",
    "until",
];

/// A part of the page that an embed can show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Part {
    /// The stores in their ring.
    Stage,
    /// A lane for each store.
    Timeline,
    /// The logs of all stores.
    Log,
    /// The client's form and its operations.
    Client,
    /// The inspector.
    Inspector,
    /// Single steps, speeds and the reset. The play button is always there.
    Controls,
}

const PARTS: [(&str, Part); 6] = [
    ("stage", Part::Stage),
    ("timeline", Part::Timeline),
    ("log", Part::Log),
    ("client", Part::Client),
    ("inspector", Part::Inspector),
    ("controls", Part::Controls),
];

const UNTIL: [(&str, UntilEvent); 6] = [
    ("leader", UntilEvent::Leader),
    ("vote", UntilEvent::Vote),
    ("commit", UntilEvent::Commit),
    ("snapshot", UntilEvent::Snapshot),
    ("members", UntilEvent::Members),
    ("split", UntilEvent::Split),
];

/// The longest title and caption, in characters.
const TEXT_MAX: usize = 300;

/// What the address chooses for an embed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Options {
    /// The scene to bring the cluster to, by its id.
    pub scenario: Option<&'static str>,
    /// The address of a lecturer's scenario, in the place of that scene.
    pub file: Option<String>,
    /// The address of a lecturer's playlist; only pages have one.
    pub playlist: Option<String>,
    /// Another moment of that scene; absent for its own.
    pub at: Option<VirtualTime>,
    /// The address of a recording; absent as soon as a page has fetched it. An embed keeps it.
    pub recording: Option<String>,
    /// The parts to show; empty for the usual ones.
    pub parts: Vec<Part>,
    /// The title; absent for that of the scene, or the page's own name.
    pub title: Option<String>,
    /// A sentence below the title; absent for that of the scene, empty for none.
    pub caption: Option<String>,
    /// Whether virtual time is paused at first.
    pub is_paused: bool,
    /// The speed, in thousandths of real time; absent for the usual one.
    pub speed: Option<u32>,
    /// Virtual time pauses when this happens for the first time.
    pub until: Option<Until>,
    /// The region to show; absent for the first one.
    pub region: Option<RegionId>,
    /// Whether the text is larger.
    pub is_large: bool,
    /// What the reader should reach, as conditions of a scenario.
    pub goal: Option<String>,
    /// What the reader and the page around the embed may do; absent for everything.
    pub allowed: Option<Vec<Permission>>,
}

impl Options {
    /// Whether the embed shows a part.
    #[must_use]
    pub fn shows(&self, part: Part) -> bool {
        match self.parts.is_empty() {
            true => matches!(part, Part::Stage | Part::Controls),
            false => self.parts.contains(&part),
        }
    }

    /// The value of the parameter `show`; absent for the usual parts.
    #[must_use]
    pub fn show(&self) -> Option<String> {
        let names = PARTS.iter().filter(|(_, part)| self.parts.contains(part));
        let names: Vec<&str> = names.map(|(name, _)| *name).collect();
        (!names.is_empty()).then(|| names.join("+"))
    }
}

impl Setup {
    /// Takes a parameter for embeds. Returns false if this is none.
    pub(super) fn take_option(&mut self, name: &str, text: &str) -> bool {
        let words = || Some(clip(text, TEXT_MAX)).filter(|text| !text.is_empty());
        match name {
            "scenario" if is_file(text) => self.options.file = Some(text.to_owned()),
            "playlist" => self.options.playlist = Some(text.to_owned()),
            // Older links have `scene`.
            "scenario" | "scene" => {
                let read = |text: &str| SCENES.into_iter().find(|scene| *scene == text);
                let choices = "election, split-vote, minority, longest-log, figure-7, figure-8, \
                    joint, snapshot, region-split, NAME.toml";
                self.options.scenario = self.choice(name, text, read, choices);
            }
            "at" => {
                let read = |text: &str| decimal(text, 6).map(VirtualTime::new);
                self.options.at = self.choice(name, text, read, "0.5, 12, …");
            }
            "show" => {
                let all = "stage, timeline, log, client, inspector, controls";
                let parts = self.choice(name, text, |text| words_of(&PARTS, text), all);
                self.options.parts = parts.unwrap_or_default();
            }
            "allow" => {
                let allowed = self.choice(name, text, Permission::read_all, permission::WORDS);
                self.options.allowed = Some(allowed.unwrap_or_default());
            }
            "symptom" => self.symptom = Some(text.to_owned()),
            "theme" => self.theme = self.choice(name, text, Theme::named, "auto, light, dark"),
            "recording" => self.options.recording = Some(text.to_owned()),
            "title" => self.options.title = words(),
            "caption" => self.options.caption = Some(clip(text, TEXT_MAX)),
            // A part of a goal would be another goal.
            "goal" => self.options.goal = Some(text.to_owned()),
            "paused" => self.options.is_paused = self.switch(name, text),
            "speed" => self.options.speed = self.choice(name, text, permille, "0.01 to 10"),
            "until" => {
                let all = "leader, vote, commit, snapshot, members, split";
                self.options.until = self.choice(name, text, until, all);
            }
            // `embed.js` passes on a link that is none.
            "link" => {
                self.choice(name, text, |_| None::<()>, "https://…#run=…");
            }
            "region" => {
                let read = |text: &str| text.parse().ok().map(RegionId::new);
                self.options.region = self.choice(name, text, read, "1, 2, …");
            }
            "text" => {
                let read = |text: &str| find(&[("normal", false), ("large", true)], text);
                let is_large = self.choice(name, text, read, "normal, large");
                self.options.is_large = is_large == Some(true);
            }
            _ => return false,
        }
        true
    }
}

impl Setup {
    /// Checks the parameters of an embed together. In other pages the last of two values counts,
    /// because links grow at their end.
    pub(super) fn check_embed(&mut self, names: &[String]) {
        if !self.embed {
            return;
        }
        let known = names.iter().enumerate().filter(|(nth, name)| {
            names[..*nth].contains(name) && resembled(name) == Some(name.as_str())
        });
        let twice = known.map(|(_, name)| SetupError::Twice(name.clone()));
        self.errors.extend(twice);
        let has_scenario = self.options.scenario.is_some() || self.options.file.is_some();
        let may_have_steps = self.lesson.is_some() || self.options.file.is_some();
        for (is_alone, name, needed) in [
            (self.step > 0 && !may_have_steps, "step", "lesson"),
            (self.options.at.is_some() && !has_scenario, "at", "scenario"),
        ] {
            if is_alone {
                self.errors.push(SetupError::Without(name, needed));
            }
        }
        let others = ["bug", "own_raft", "playlist", "test"].into_iter();
        let others = others.filter(|other| names.iter().any(|name| name == other));
        self.errors.extend(others.map(SetupError::NotEmbedded));
    }
}

fn find<T: Copy>(all: &[(&str, T)], name: &str) -> Option<T> {
    let found = all.iter().find(|(known, _)| *known == name);
    found.map(|(_, value)| *value)
}

/// The values of several names with spaces between them; at least one.
fn words_of<T: Copy>(all: &[(&str, T)], names: &str) -> Option<Vec<T>> {
    let names = names.split_whitespace().map(|name| find(all, name));
    let values: Option<Vec<T>> = names.collect();
    values.filter(|values| !values.is_empty())
}

/// The event with this name at which virtual time can pause.
pub(super) fn until(name: &str) -> Option<Until> {
    find(&UNTIL, name).map(UntilEvent::anywhere)
}

/// A speed as a factor of real time, in thousandths.
pub(super) fn permille(text: &str) -> Option<u32> {
    let permille = u32::try_from(decimal(text, 3)?).ok()?;
    (10..=10_000).contains(&permille).then_some(permille)
}

/// A decimal number without a sign, in units of its last digit. More digits are cut off. The parser
/// for floats would be larger than everything else here.
pub(super) fn decimal(text: &str, digits: usize) -> Option<u64> {
    let (whole, part) = text.split_once('.').unwrap_or((text, "0"));
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|one| one.is_ascii_digit());
    if !is_number(whole) || !is_number(part) || whole.len() > 9 {
        return None;
    }
    let part: String = part.chars().chain("000000".chars()).take(digits).collect();
    format!("{whole}{part}").parse().ok()
}

/// What an embed knows of the page around it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Host {
    /// Counts its requests.
    pub(crate) budget: Budget,
    /// Whether the embed is out of view, or its tab is hidden.
    pub(crate) is_away: bool,
    /// The scene that the address names; absent until its file has arrived.
    pub(crate) scene: Option<protocol::scene::Scene>,
    /// How far the live cluster is in that scene.
    pub(crate) part: Option<ScenePart>,
    /// How virtual time continues when the embed is in view again; absent if it stays paused.
    pub(crate) resumes: Option<protocol::Run>,
    /// The event at which virtual time pauses next.
    pub(crate) awaited: Option<Until>,
    /// The last report of the cluster's state.
    pub(crate) told: String,
    /// The last step of the lesson that was reported.
    pub(crate) step: Option<usize>,
    /// Whether the cluster is in the situation that the address names, so that requests and
    /// reports make sense.
    pub(crate) is_ready: bool,
    /// Whether the page around the embed is still to hear that. It does with the first frame.
    pub(crate) owes_ready: bool,
    /// Whether the goal was reached, or missed; absent before that.
    pub is_reached: Option<bool>,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(pairs: &[(&str, &str)]) -> Setup {
        let pairs = pairs.iter();
        Setup::from_pairs(pairs.map(|(name, text)| ((*name).to_owned(), (*text).to_owned())))
    }

    /// The names in the list that starts with `begin`.
    fn names<'a>(text: &'a str, begin: &str) -> Vec<&'a str> {
        let (_, rest) = text.split_once(begin).expect("it has a list");
        let (list, _) = rest.split_once(']').expect("the list ends");
        list.split('"').skip(1).step_by(2).collect()
    }

    #[test]
    fn the_element_and_its_documentation_name_the_same_parameters() {
        let element = include_str!("../../../../../www/embed.js");
        assert_eq!(names(element, "PARAMETERS = ["), PARAMETERS);
        let types = include_str!("../../../../../www/embed.d.ts");
        let page = include_str!("../../../../../docs/reference/embed-api.md");
        for name in PARAMETERS {
            assert!(types.contains(&format!("\n  {name}?: ")), "{name}");
            assert!(page.contains(&format!("| `{name}` ")), "{name}");
        }
    }

    #[test]
    fn every_parameter_of_the_list_is_known_and_no_other() {
        let setup = parse(&PARAMETERS.map(|name| (name, "?")));
        assert_eq!(setup.ignored, Vec::<String>::new());
        let is_unknown = |error: &&SetupError| !matches!(error, SetupError::Choice { .. });
        assert_eq!(setup.errors.iter().find(is_unknown), None);
    }

    #[test]
    fn an_embed_shows_what_the_address_names() {
        let usual = parse(&[("embed", "1")]).options;
        assert!(usual.shows(Part::Stage) && usual.shows(Part::Controls));
        assert!(!usual.shows(Part::Log));
        let chosen = parse(&[("embed", "1"), ("show", "log  timeline")]).options;
        assert_eq!(chosen.parts, [Part::Log, Part::Timeline]);
        assert!(!chosen.shows(Part::Stage));
        assert_eq!(parse(&[("show", "log stag")]).errors.len(), 1);
    }

    #[test]
    fn an_empty_caption_hides_that_of_the_scene_and_an_empty_title_is_none() {
        let options = parse(&[("caption", ""), ("title", "")]).options;
        assert_eq!(
            (options.caption.as_deref(), options.title),
            (Some(""), None)
        );
        assert_eq!(parse(&[]).options.caption, None);
    }

    #[test]
    fn each_wrong_value_of_an_embed_is_named_also_an_empty_one_and_one_of_two() {
        let address = |text: &str| {
            let pairs = text.split('&').filter_map(|pair| pair.split_once('='));
            let pairs: Vec<(&str, &str)> = [("embed", "1")].into_iter().chain(pairs).collect();
            parse(&pairs)
        };
        for text in [
            "show=",
            "show=stage logs",
            "allow=",
            "region=x",
            "step=0&lesson=partition",
            "step=&lesson=partition",
            "step=2",
            "at=2",
            "lesson=Three",
            "link=https://your.host/",
            "stores=",
            "stores=3&stores=5",
            "speed=1&speed=1",
            "paused=yes",
            "bug=half_commits",
            "test=TestReElection2A",
        ] {
            let errors = address(text).errors;
            assert_eq!(errors.len(), 1, "{text}: {errors:?}");
        }
        // An attribute without a value.
        assert!(address("pre_vote=").settings.pre_vote.or(false));
        assert_eq!(address("utm_source=a&utm_source=b").errors, []);
    }

    #[test]
    fn speeds_are_factors_within_the_range_of_the_page() {
        assert_eq!(permille("0.1"), Some(100));
        assert_eq!(permille("10"), Some(10_000));
        assert_eq!(permille("0.0123"), Some(12));
        for text in [
            "", "0", "0.001", "-1", "11", "NaN", "inf", "1e99", "fast", "1.", ".5",
        ] {
            assert_eq!(permille(text), None, "{text}");
        }
    }

    #[test]
    fn a_scenario_is_live_in_an_embed_and_a_film_elsewhere() {
        for name in ["scenario", "scene"] {
            let page = parse(&[(name, "figure-8")]);
            assert!(page.run.is_some() && page.options.scenario.is_none());
            let embed = parse(&[(name, "figure-8"), ("embed", "1"), ("at", "0.5")]);
            assert!(embed.run.is_none() && embed.options.scenario == Some("figure-8"));
        }
        assert_eq!(parse(&[("scenario", "figure-9")]).errors.len(), 1);
    }
}
