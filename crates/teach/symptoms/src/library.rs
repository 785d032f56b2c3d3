//! Looks up a user's query in the symptom catalogs. Each answer lists symptoms from only one
//! course.

use std::collections::BTreeMap;

use i18n::Lang;

use crate::{
    answer::{Answer, Course, Found, Outcome, Question},
    catalog::{Catalog, Symptom},
    data::{DataError, parse_entries},
    demo::{DEMOS, Demo},
    input::Input,
};

/// Maximum length in bytes of a keyword query.
const MAX_QUERY_BYTES: usize = 200;

/// The catalogs of all courses, and all demos.
#[derive(Debug)]
pub struct Library {
    catalogs: Vec<Catalog>,
    demos: BTreeMap<&'static str, Demo>,
}

/// The result of looking up a text in one catalog.
struct Lookup<'a> {
    catalog: &'a Catalog,
    outcome: Outcome,
    found: Vec<Found>,
    /// The name of the test mentioned in the query text, if it belongs to this course.
    test: Option<&'a str>,
}

impl Library {
    /// Parses the data files.
    ///
    /// # Errors
    ///
    /// Returns the first invalid line or field.
    pub fn read() -> Result<Self, DataError> {
        let demos = parse_entries(DEMOS, None)?;
        let catalogs = Course::ALL.map(|course| Catalog::read(course, &demos));
        let demos = demos.iter().map(|entry| Ok((entry.name, Demo::read(entry, Lang::En)?)));
        Ok(Self {
            catalogs: catalogs.into_iter().collect::<Result<_, _>>()?,
            demos: demos.collect::<Result<_, DataError>>()?,
        })
    }

    /// Looks up the question's text in the catalog of the selected course. If no course is
    /// selected, infers it from the text. If the course is ambiguous, the answer only lists the
    /// candidate courses.
    #[must_use]
    pub fn answer(&self, question: &Question) -> Answer {
        let mut answer = self.lookup_bug(question).unwrap_or_else(|| self.search(question));
        answer.number = question.number;
        answer
    }

    /// The names of all injected bugs that have a demo.
    pub fn bugs_with_demo(&self) -> impl Iterator<Item = &'static str> {
        self.demos.keys().copied()
    }

    /// Returns the demo of an injected bug, with its text in English, or `None` if the bug has no
    /// demo.
    #[must_use]
    pub fn demo(&self, bug: &str) -> Option<&Demo> {
        self.demos.get(bug)
    }

    /// If the question's text is the name of an injected bug (as in `?bug=NAME`), returns an answer
    /// with the cause that the bug's demo reproduces.
    fn lookup_bug(&self, question: &Question) -> Option<Answer> {
        let bug = &self.demo(&question.text)?.bug;
        let is_selected = |course| question.course.is_none_or(|selected| selected == course);
        let mut catalogs = self.catalogs.iter().filter(|item| is_selected(item.course));
        catalogs.find_map(|catalog| {
            let mut symptoms = catalog.symptoms.iter();
            let symptom = symptoms
                .find(|symptom| symptom.links.iter().any(|link| link.cause.get("demo") == bug))?;
            let mut found = symptom.to_catalog_entry(question.lang);
            found.causes.retain(|cause| cause.demo.is_some() && cause.bug == *bug);
            found.causes.truncate(1);
            Some(Answer {
                course: Some(catalog.course),
                outcome: Outcome::Match,
                found: vec![found],
                ..Answer::default()
            })
        })
    }

    fn search(&self, question: &Question) -> Answer {
        let (input, lang) = (Input::new(&question.text), question.lang);
        let lookup = |catalog| Lookup::new(catalog, &input, lang);
        let lookups: Vec<Lookup<'_>> = self.catalogs.iter().map(lookup).collect();
        let best = lookups.iter().map(Lookup::match_score).max();
        let candidates = lookups.iter().filter(|lookup| match question.course {
            Some(course) => lookup.catalog.course == course,
            None => Some(lookup.match_score()) == best,
        });
        let candidates: Vec<&Lookup<'_>> = candidates.collect();
        let has_results = |lookup: &&Lookup<'_>| !lookup.found.is_empty();
        let course = |lookup: &Lookup<'_>| lookup.catalog.course;
        let [chosen] = candidates[..] else {
            return Answer {
                outcome: candidates.first().map(|item| item.outcome).unwrap_or_default(),
                other_courses: candidates.into_iter().filter(has_results).map(course).collect(),
                ..Answer::default()
            };
        };
        let better = lookups.iter().filter(|lookup| lookup.outcome > chosen.outcome);
        let mut answer = Answer {
            course: Some(course(chosen)),
            other_courses: better.map(course).collect(),
            outcome: chosen.outcome,
            found: chosen.found.clone(),
            ..Answer::default()
        };
        if answer.found.is_empty() {
            let catalog = chosen.catalog;
            let test = question.test.as_deref().or(chosen.test);
            let test = test.and_then(|name| catalog.test_by_name(name));
            let is_listed = |symptom: &&Symptom| test.is_none_or(|test| symptom.applies_to(test));
            let listed = catalog.symptoms.iter().filter(is_listed);
            answer.found = listed.map(|symptom| symptom.to_catalog_entry(lang)).collect();
            answer.tests = catalog.test_groups(lang);
            answer.test = test.map(|test| test.name.clone()).unwrap_or_default();
        }
        answer
    }
}

impl<'a> Lookup<'a> {
    fn new(catalog: &'a Catalog, input: &Input, lang: Lang) -> Self {
        let matches = catalog.find_matches(input).into_iter();
        let mut found: Vec<Found> = matches
            .map(|(symptom, matched)| symptom.to_search_result(input, Some(&matched), lang))
            .collect();
        let outcome = if input.text.trim().is_empty() {
            Outcome::Empty
        } else if !found.is_empty() {
            Outcome::Match
        } else {
            if input.text.len() <= MAX_QUERY_BYTES {
                let symptoms = catalog.search_keywords(input).into_iter();
                found.extend(symptoms.map(|symptom| symptom.to_catalog_entry(lang)));
            }
            if found.is_empty() { Outcome::NoMatch } else { Outcome::Keywords }
        };
        let test = catalog.find_test_in(&input.text).map(|test| test.name.as_str());
        Self { catalog, outcome, found, test }
    }

    /// Returns a sort key for how well the query matches this course. A known test name counts
    /// most, because students copy panic messages from etcd into their own code. The number of
    /// matched lines breaks ties, so that a course-specific error wins over a Go panic that matches
    /// every course.
    fn match_score(&self) -> (bool, Outcome, usize) {
        let lines = self.found.iter().filter(|found| found.is_pasted).count();
        (self.test.is_some(), self.outcome, lines)
    }
}
