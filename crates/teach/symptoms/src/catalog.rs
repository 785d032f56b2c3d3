//! The symptoms and tests of one course. Each course is parsed separately, so a catalog cannot
//! contain entries, advice or code that the data files mark as belonging to another course.

use std::collections::BTreeMap;

use i18n::Lang;

use crate::{
    answer::{Course, TestGroup},
    data::{DataError, Entry, parse_entries},
    input::Input,
    template::{Match, Template},
};

const TINYKV_RAFT_ERRORS: &str = include_str!("../data/errors-raft.txt");
const TINYKV_STORE_ERRORS: &str = include_str!("../data/errors-tinykv.txt");
const MIT_ERRORS: &str = include_str!("../data/errors-mit.txt");
const ETCD_ERRORS: &str = include_str!("../data/errors-etcd.txt");
const GO_ERRORS: &str = include_str!("../data/errors-go.txt");
const BEHAVIORS: &str = include_str!("../data/behaviors.txt");
const TESTS: &str = include_str!("../data/tests.txt");
const CAUSES: [&str; 6] = [
    include_str!("../data/causes-go.txt"),
    include_str!("../data/causes-raft.txt"),
    include_str!("../data/causes-store.txt"),
    include_str!("../data/causes-service.txt"),
    include_str!("../data/causes-etcd.txt"),
    include_str!("../data/causes-normal.txt"),
];

/// Substrings that identify an output line as a fatal error or test failure. Other lines may be
/// harmless log output.
const FATAL_MARKERS: [&str; 3] = ["panic", "fatal", "_test.go:"];

#[derive(Debug)]
pub(crate) struct Catalog {
    pub(crate) course: Course,
    pub(crate) symptoms: Vec<Symptom>,
    groups: Vec<Entry>,
    /// All tests, keyed by name. A test appears once for each name that it has had in an edition of
    /// the course.
    tests: BTreeMap<String, Test>,
}

#[derive(Debug)]
pub(crate) struct Test {
    group: &'static str,
    /// The test's name in the oldest edition of the course.
    pub(crate) name: String,
}

#[derive(Debug)]
pub(crate) struct Symptom {
    pub(crate) entry: Entry,
    rank: Rank,
    templates: Vec<Template>,
    pub(crate) links: Vec<Link>,
}

/// The sort priority of a symptom when the output contains several error lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// A root cause of other failures, which is listed first.
    First,
    Normal,
    /// A line that is often harmless, which is listed last.
    Last,
}

/// One possible cause of a symptom.
#[derive(Debug)]
pub(crate) struct Link {
    pub(crate) cause: Entry,
    /// What distinguishes this cause from the symptom's other causes, in English and Chinese.
    pub(crate) sign: [&'static str; 2],
    pub(crate) demo: Option<Entry>,
}

impl Catalog {
    pub(crate) fn read(course: Course, demos: &[Entry]) -> Result<Self, DataError> {
        let read = |files: &[&'static str]| {
            let files = files.iter().map(|file| parse_entries(file, Some(course)));
            Ok(files.collect::<Result<Vec<_>, DataError>>()?.concat())
        };
        let causes = read(&CAUSES)?;
        let mut symptoms = read(match course {
            Course::TinyKv => &[TINYKV_STORE_ERRORS, TINYKV_RAFT_ERRORS, GO_ERRORS, BEHAVIORS],
            Course::Mit => &[MIT_ERRORS, GO_ERRORS, BEHAVIORS],
            Course::Etcd => &[ETCD_ERRORS],
        })?;
        // Drop symptoms from shared files whose causes all belong to other courses.
        symptoms.retain(|entry| !entry.get("cause").is_empty());
        let symptoms = symptoms.into_iter().map(|entry| Symptom::read(entry, &causes, demos));
        let mut groups = read(&[TESTS])?;
        groups.retain(|group| !group.get("labs").is_empty());
        let mut tests = BTreeMap::new();
        for group in &groups {
            for (stem, name) in group.words("test").zip(test_names_in_group(group)) {
                for lab in group.words("labs") {
                    let (group, name) = (group.name, name.clone());
                    tests.insert(format!("{stem}{lab}"), Test { group, name });
                }
            }
        }
        Ok(Self { course, symptoms: symptoms.collect::<Result<_, _>>()?, groups, tests })
    }

    /// Finds the symptoms whose error line appears in `input`, at most one per line. They are
    /// sorted by rank. Within a rank, fatal lines come first, and ties keep their order in the
    /// input.
    pub(crate) fn find_matches(&self, input: &Input) -> Vec<(&Symptom, Match)> {
        let mut by_line = BTreeMap::new();
        for symptom in &self.symptoms {
            if let Some(matched) = symptom.find(input) {
                by_line.entry(input.line_bounds(matched.all.start)).or_insert((symptom, matched));
            }
        }
        let mut matches: Vec<_> = by_line.into_iter().collect();
        matches.sort_by_key(|((start, end), (symptom, _))| {
            let line = &input.lower[*start..*end];
            (symptom.rank, !FATAL_MARKERS.iter().any(|word| line.contains(word)))
        });
        matches.into_iter().map(|(_, found)| found).collect()
    }

    /// Finds the symptoms whose name, samples or description contain every word of `input`.
    pub(crate) fn search_keywords(&self, input: &Input) -> Vec<&Symptom> {
        let has_words = |symptom: &&Symptom| {
            let entry = &symptom.entry;
            let texts = ["sample", "en", "zh"].into_iter().flat_map(|field| entry.values(field));
            let text = texts.chain([entry.name]).collect::<Vec<_>>().join("\n");
            let text = text.to_ascii_lowercase();
            input.lower.split_whitespace().all(|word| text.contains(word))
        };
        self.symptoms.iter().filter(has_words).collect()
    }

    pub(crate) fn test_by_name(&self, name: &str) -> Option<&Test> {
        self.tests.get(name)
    }

    /// Finds the first test that the `go test` output in `text` reports as failed. After a panic
    /// there may be no such report, so this falls back to the last test name in `text`.
    pub(crate) fn find_test_in(&self, text: &str) -> Option<&Test> {
        let is_separator = |char: char| !char.is_ascii_alphanumeric() && char != '_';
        match text.split_once("--- FAIL: ") {
            Some((_, rest)) => self.test_by_name(rest.split(is_separator).next()?),
            None => text.rsplit(is_separator).find_map(|word| self.test_by_name(word)),
        }
    }

    pub(crate) fn test_groups(&self, lang: Lang) -> Vec<TestGroup> {
        let group = |group: &Entry| {
            let labs = group.get("labs").replace(' ', " / ");
            TestGroup {
                title: format!("{labs}: {}", group.get(lang.pick("en", "zh"))),
                tests: test_names_in_group(group).collect(),
            }
        };
        self.groups.iter().map(group).collect()
    }
}

fn test_names_in_group(group: &Entry) -> impl Iterator<Item = String> {
    let lab = group.words("labs").next().unwrap_or_default();
    group.words("test").map(move |stem| format!("{stem}{lab}"))
}

impl Symptom {
    fn read(entry: Entry, causes: &[Entry], demos: &[Entry]) -> Result<Self, DataError> {
        let rank = match entry.get("rank") {
            "first" => Rank::First,
            "" => Rank::Normal,
            "last" => Rank::Last,
            other => return Err(entry.value_error("rank", other)),
        };
        let template = |text| Template::read(text).ok_or_else(|| entry.value_error("match", text));
        let named = |all: &[Entry], field, name: &'static str| {
            let found = all.iter().find(|entry| entry.name == name);
            found.cloned().ok_or_else(|| entry.value_error(field, name))
        };
        let link = |line: &'static str| {
            let mut parts = line.split('|').map(str::trim);
            let [name, en, zh] = [(); 3].map(|()| parts.next().unwrap_or_default());
            let cause = named(causes, "cause", name)?;
            let demo = cause.values("demo").next().map(|name| named(demos, "demo", name));
            Ok(Link { demo: demo.transpose()?, cause, sign: [en, zh] })
        };
        Ok(Self {
            rank,
            templates: entry.values("match").map(template).collect::<Result<_, _>>()?,
            links: entry.values("cause").map(link).collect::<Result<_, _>>()?,
            entry,
        })
    }

    /// Finds the first occurrence of this symptom's error line in `input`.
    pub(crate) fn find(&self, input: &Input) -> Option<Match> {
        let matches = self.templates.iter().filter_map(|template| template.find(&input.lower));
        matches.min_by_key(|matched| matched.all.start)
    }

    /// Returns whether this symptom can occur in `test`. A symptom without a `tests` field applies
    /// to all tests.
    pub(crate) fn applies_to(&self, test: &Test) -> bool {
        let path = format!("{}/{}", test.group, test.name);
        self.entry.get("tests").is_empty()
            || self.entry.words("tests").any(|part| path.contains(part))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::demo::DEMOS;

    fn load_catalogs() -> [Catalog; 3] {
        let demos = parse_entries(DEMOS, None).expect("valid demos");
        Course::ALL.map(|course| Catalog::read(course, &demos).expect("valid data"))
    }

    #[test]
    fn every_sample_matches_only_its_symptom() {
        for catalog in load_catalogs() {
            for symptom in &catalog.symptoms {
                let name = symptom.entry.name;
                let has_sample = !symptom.entry.get("sample").is_empty();
                assert_eq!(has_sample, !symptom.templates.is_empty(), "{name}");
                for sample in symptom.entry.values("sample") {
                    let matches = catalog.find_matches(&Input::new(sample));
                    let names: Vec<_> = matches.iter().map(|(item, _)| item.entry.name).collect();
                    assert_eq!(names, [name], "{sample}");
                }
            }
        }
    }

    #[test]
    fn every_cause_belongs_to_a_symptom() {
        let catalogs = load_catalogs();
        let symptoms = catalogs.iter().flat_map(|catalog| &catalog.symptoms);
        let links = symptoms.flat_map(|symptom| &symptom.links);
        let linked: Vec<&str> = links.map(|link| link.cause.name).collect();
        for cause in CAUSES.iter().flat_map(|file| parse_entries(file, None).expect("valid causes"))
        {
            assert!(linked.contains(&cause.name), "{}", cause.name);
        }
    }

    #[test]
    fn every_symptom_is_listed_for_some_test() {
        for catalog in load_catalogs().iter().filter(|catalog| !catalog.tests.is_empty()) {
            for symptom in &catalog.symptoms {
                let is_listed = catalog.tests.values().any(|test| symptom.applies_to(test));
                assert!(is_listed, "{:?}: {}", catalog.course, symptom.entry.name);
            }
        }
    }
}
