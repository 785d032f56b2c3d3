//! Looks up a user's query in the symptom catalogs. Each answer lists symptoms from only one
//! course.

use i18n::Lang;

use crate::{
    answer::{Answer, Course, Found, MatchQuality, Question},
    catalog::Catalog,
    data::{DataError, SharedData},
    input::Input,
};

/// Maximum length in bytes of a keyword query.
const MAX_QUERY_BYTES: usize = 200;

/// The catalogs of all courses.
#[derive(Debug)]
pub struct Library {
    catalogs: Vec<Catalog>,
}

/// The result of looking up a text in one catalog.
struct Lookup<'a> {
    catalog: &'a Catalog,
    outcome: MatchQuality,
    found: Vec<Found>,
    /// The name of the test mentioned in the query text, if it belongs to this course.
    test: Option<&'a str>,
}

impl Library {
    /// Parses the data files.
    ///
    /// # Errors
    ///
    /// Returns the first invalid entry.
    pub fn read() -> Result<Self, DataError> {
        let shared = SharedData::read()?;
        let catalogs = Course::ALL
            .into_iter()
            .map(|course| Catalog::read(course, &shared))
            .collect::<Result<_, _>>()?;
        Ok(Self { catalogs })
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

    /// If the question's text is the name of an injected bug (as in `?bug=NAME`), returns an answer
    /// with the cause that the bug simulates.
    fn lookup_bug(&self, question: &Question) -> Option<Answer> {
        let bug = &question.text;
        if bug.is_empty() {
            return None;
        }
        self.catalogs
            .iter()
            .filter(|catalog| question.course.is_none_or(|course| course == catalog.course))
            .find_map(|catalog| {
                let symptom = catalog.symptoms.iter().find(|symptom| symptom.is_caused_by(bug))?;
                let mut found = symptom.to_catalog_entry(question.lang);
                found.causes.retain(|cause| cause.bug == *bug);
                found.causes.truncate(1);
                Some(Answer {
                    course: Some(catalog.course),
                    outcome: MatchQuality::Match,
                    found: vec![found],
                    ..Answer::default()
                })
            })
    }

    fn search(&self, question: &Question) -> Answer {
        let input = Input::new(&question.text);
        let lookups: Vec<Lookup<'_>> = self
            .catalogs
            .iter()
            .map(|catalog| Lookup::new(catalog, &input, question.lang))
            .collect();
        let best_score = lookups.iter().map(Lookup::match_score).max();
        let candidates: Vec<&Lookup<'_>> = lookups
            .iter()
            .filter(|lookup| match question.course {
                Some(course) => lookup.course() == course,
                None => Some(lookup.match_score()) == best_score,
            })
            .collect();
        let [chosen] = candidates[..] else {
            return ambiguous_answer(&candidates);
        };
        let other_courses = lookups
            .iter()
            .filter(|lookup| lookup.outcome > chosen.outcome)
            .map(Lookup::course)
            .collect();
        Answer { other_courses, ..chosen.to_answer(question) }
    }
}

/// Returns an answer that asks the user to select one of several equally good courses.
fn ambiguous_answer(candidates: &[&Lookup<'_>]) -> Answer {
    Answer {
        outcome: candidates.first().map(|lookup| lookup.outcome).unwrap_or_default(),
        other_courses: candidates
            .iter()
            .filter(|lookup| !lookup.found.is_empty())
            .map(|lookup| lookup.course())
            .collect(),
        ..Answer::default()
    }
}

impl<'a> Lookup<'a> {
    fn new(catalog: &'a Catalog, input: &Input, lang: Lang) -> Self {
        let test = catalog.find_test_in(&input.text).map(|test| test.name.as_str());
        if input.text.trim().is_empty() {
            return Self { catalog, outcome: MatchQuality::Empty, found: Vec::new(), test };
        }
        let mut found: Vec<Found> = catalog
            .find_matches(input)
            .iter()
            .map(|line| line.symptom.to_search_result(input, Some(&line.matched), lang))
            .collect();
        if !found.is_empty() {
            return Self { catalog, outcome: MatchQuality::Match, found, test };
        }
        if input.text.len() <= MAX_QUERY_BYTES {
            let symptoms = catalog.search_keywords(input);
            found = symptoms.iter().map(|symptom| symptom.to_catalog_entry(lang)).collect();
        }
        let outcome = if found.is_empty() { MatchQuality::NoMatch } else { MatchQuality::Keywords };
        Self { catalog, outcome, found, test }
    }

    const fn course(&self) -> Course {
        self.catalog.course
    }

    /// Returns the results, or the catalog for the selected test if there are none.
    fn to_answer(&self, question: &Question) -> Answer {
        let answer =
            Answer { course: Some(self.course()), outcome: self.outcome, ..Answer::default() };
        if !self.found.is_empty() {
            return Answer { found: self.found.clone(), ..answer };
        }
        let test =
            question.test.as_deref().or(self.test).and_then(|name| self.catalog.test_by_name(name));
        let found = self
            .catalog
            .symptoms
            .iter()
            .filter(|symptom| test.is_none_or(|test| symptom.applies_to(test)))
            .map(|symptom| symptom.to_catalog_entry(question.lang))
            .collect();
        Answer {
            found,
            tests: self.catalog.test_groups(question.lang),
            test: test.map(|test| test.name.clone()).unwrap_or_default(),
            ..answer
        }
    }

    /// Returns a sort key for how well the query matches this course. A known test name counts
    /// most, because students copy panic messages from etcd into their own code. The number of
    /// matched lines breaks ties, so that a course-specific error wins over a Go panic that matches
    /// every course.
    fn match_score(&self) -> (bool, MatchQuality, usize) {
        let lines = self.found.iter().filter(|found| found.is_pasted).count();
        (self.test.is_some(), self.outcome, lines)
    }
}
