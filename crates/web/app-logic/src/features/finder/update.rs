//! Queries the symptom finder, and opens the runs that its answer offers.

use i18n::Lang;
use protocol::{OtherRun, WorkerError};
use symptoms::{Answer, Course, Question};

use crate::{
    Effect,
    features::{
        bugs::{Guess, ShownBug},
        finder::Finder,
    },
    model::intent::Intent,
};

/// A user action in the finder.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FinderMsg {
    /// Replaces the query text.
    Query(String),
    /// Selects a course.
    Course(Course),
    /// Filters the catalog by a test. An empty name selects all tests.
    Test(String),
    /// Clears the query text, so that all symptoms of the current course are listed.
    Browse,
    /// Expands the symptom at this index. `None` collapses it.
    Symptom(Option<usize>),
    /// Expands the cause at this index to show its fix. `None` collapses it.
    Cause(Option<usize>),
    /// Marks the cause with this id as ruled out, or removes the mark.
    RuleOut(String, bool),
    /// Opens a recorded run that demonstrates the bug of the selected cause.
    Watch,
    /// Opens a run with the bug of a random cause, and asks the user to guess the cause.
    Guess,
}

impl Finder {
    /// `real_ms` is the source of randomness for the quiz.
    pub(crate) fn update(&mut self, msg: FinderMsg, lang: Lang, real_ms: f64) -> Vec<Intent> {
        self.waiting = None;
        match msg {
            FinderMsg::Query(text) => {
                self.text = text;
                return vec![Intent::Effect(self.query(lang))];
            }
            FinderMsg::Course(course) => return self.filter_catalog(Some(course), None, lang),
            FinderMsg::Test(test) => {
                return self.filter_catalog(self.shown_course(), Some(test), lang);
            }
            FinderMsg::Browse => {
                self.text.clear();
                return self.filter_catalog(self.shown_course(), None, lang);
            }
            FinderMsg::RuleOut(id, is_ruled_out) => {
                self.ruled_out.retain(|other| *other != id);
                self.ruled_out.extend(is_ruled_out.then_some(id));
            }
            FinderMsg::Symptom(index) => self.expand(index),
            FinderMsg::Cause(index) => self.cause = index,
            FinderMsg::Watch => {
                if let Some(demo) = self.expanded_demo() {
                    return vec![Intent::OpenRun(OtherRun::Bug { demo, has_bug: true })];
                }
            }
            FinderMsg::Guess => {
                if let Some(bug) = self.quiz(real_ms as usize) {
                    return vec![Intent::OpenBug(bug)];
                }
            }
        }
        Vec::new()
    }

    /// Sends the current text and filters to the symptom finder's worker.
    pub(crate) fn query(&mut self, lang: Lang) -> Effect {
        self.query_number += 1;
        self.failure = None;
        Effect::Finder(Question {
            number: self.query_number,
            lang,
            text: self.text.clone(),
            course: self.course,
            test: self.test.clone(),
        })
    }

    /// Handles the worker's response, or its failure to start.
    pub(crate) fn on_response(&mut self, answer: Result<Answer, WorkerError>) {
        match answer {
            Ok(answer) if answer.number == self.query_number => self.set_answer(answer),
            // Ignore a stale response: the user has changed the query text since it was sent.
            Ok(_) => {}
            Err(error) => self.failure = Some(error.to_string()),
        }
    }

    fn filter_catalog(
        &mut self,
        course: Option<Course>,
        test: Option<String>,
        lang: Lang,
    ) -> Vec<Intent> {
        self.course = course;
        self.test = test;
        vec![Intent::Effect(self.query(lang))]
    }

    /// The bug of a random cause of the expanded symptom, with all causes as possible answers.
    fn quiz(&self, random: usize) -> Option<ShownBug> {
        let causes = self.demonstrable_causes();
        let (_, answer) = causes.get(random.checked_rem(causes.len())?)?;
        let demo = answer.demo.clone()?;
        let guesses = causes
            .iter()
            .map(|(_, cause)| Guess {
                title: cause.title.clone(),
                effect: cause.demo.as_ref().map(|demo| demo.effect.clone()).unwrap_or_default(),
                is_wrong: false,
            })
            .collect();
        Some(ShownBug {
            title: answer.title.clone(),
            effect: demo.effect.clone(),
            demo: Box::new(demo),
            has_bug: true,
            guesses,
            is_guessed: false,
            is_linked: false,
        })
    }
}
