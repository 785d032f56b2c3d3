//! The state of the symptom finder: the pasted text, the answer, and the injected bug that is
//! demonstrated.

use symptoms::{Answer, Cause, Demo, Found};
use types::id::StoreId;

/// The state of the finder.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Finder {
    /// The text that the user pasted or typed.
    pub text: String,
    /// The newest answer; absent until the worker has answered once.
    pub answer: Option<Answer>,
    /// The browser's error if the worker could not start.
    pub failure: Option<String>,
    /// The selected symptom, by its position in the answer.
    pub symptom: usize,
    /// The selected cause, by its position in the symptom.
    pub cause: usize,
    /// The demonstration that runs now.
    pub guide: Option<Guide>,
    /// The title and the steps of the demonstration that begins as soon as there is a leader.
    pub waiting: Option<(String, Demo)>,
    /// The number of the newest question.
    pub(crate) asked: u32,
}

/// An injected bug and the steps that show it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Guide {
    /// The title: what is wrong in the code.
    pub title: String,
    /// The bug and its steps.
    pub demo: Demo,
    /// The store that the steps are about.
    pub store: StoreId,
    /// The stores that have the bug.
    pub stores: Vec<StoreId>,
    /// How many steps are done.
    pub done: usize,
    /// How many keys the demonstration has written.
    pub(crate) written: u64,
    /// The leader that removes itself. The demonstration drops its last messages.
    pub(crate) leaving: Option<StoreId>,
}

impl Finder {
    /// The selected symptom.
    #[must_use]
    pub fn found(&self) -> Option<&Found> {
        self.answer.as_ref()?.found.get(self.symptom)
    }

    /// The selected cause.
    #[must_use]
    pub fn cause(&self) -> Option<&Cause> {
        self.found()?.causes.get(self.cause)
    }

    /// The text with the reply to a question, as a sentence of its own.
    #[must_use]
    pub fn with_reply(&self, reply: &str) -> String {
        format!("{}\n{reply}", self.text.trim_end())
    }

    /// The causes of the selected symptom that a run can show, each with its position.
    #[must_use]
    pub fn demonstrable(&self) -> Vec<(usize, &Cause)> {
        let causes = self.found().into_iter().flat_map(|found| &found.causes);
        let numbered = causes.enumerate();
        let can_replay = |demo: &Demo| !demo.is_fatal;
        let can_replay = |cause: &Cause| cause.demo.as_ref().is_some_and(can_replay);
        numbered.filter(|(_, cause)| can_replay(cause)).collect()
    }

    /// Whether only a course test can show one of the causes.
    pub(crate) fn needs_tests(&self) -> bool {
        let found = self.answer.iter().flat_map(|answer| &answer.found);
        let mut causes = found.flat_map(|found| &found.causes);
        causes.any(|cause| cause.demo.is_none() && !cause.bug.is_empty())
    }

    /// Whether the newest question has no answer yet.
    #[must_use]
    pub fn is_waiting(&self) -> bool {
        let answered = self.answer.as_ref().map(|answer| answer.number);
        self.failure.is_none() && answered != Some(self.asked)
    }
}

#[cfg(test)]
mod tests {
    use symptoms::Library;

    use crate::i18n::Locale;

    #[test]
    fn what_a_cause_refers_to_exists() {
        let library = Library::read().expect("it is complete");
        let lessons = include_str!("../../../../../www/scenarios/index.toml");
        for lesson in library.values("lesson") {
            assert!(lessons.contains(&format!("id = \"{lesson}\"")), "{lesson}");
        }
        for scene in library.values("scene") {
            assert!(protocol::SCENES.contains(&scene), "{scene}");
        }
        let english = Locale::english();
        for bug in library.values("bug") {
            assert!(!english.symptom(bug).is_empty(), "no text for {bug}");
        }
    }
}
