//! Runs that demonstrate an injected bug.

pub mod comparison;
pub mod injected_bugs;
pub(crate) mod update;

use frames::action::Action;
use symptoms::Demo;
use types::{id::StoreId, view::FactBody};

use crate::{
    Overlay,
    features::bugs::comparison::Comparison,
    session::{Session, history::feed::What},
};

pub use self::update::{BugMsg, affected_store, is_searching_schedule};

/// The bug that the displayed recording demonstrates, if any.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Bugs {
    /// The injected bug that the shown run demonstrates.
    pub shown_bug: Option<ShownBug>,
    /// The dialog that opened the displayed run, which is the symptom finder.
    pub opened_from: Option<Overlay>,
    /// The open side-by-side comparison of a run with and without its bug, if any.
    pub comparison: Option<Box<Comparison>>,
    /// The stores whose state differs from the other run in a comparison.
    pub(crate) different_stores: Vec<StoreId>,
}

/// An injected bug that a run demonstrates.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ShownBug {
    /// The fault in the code.
    pub title: String,
    /// The observable effect of the bug.
    pub effect: String,
    /// The demo that reproduces the bug.
    pub demo: Box<Demo>,
    /// Whether the bug is injected. If `false`, this is the same run without the bug.
    pub has_bug: bool,
    /// The candidate answers for guessing the bug. Empty if the bug is already revealed.
    pub guesses: Vec<Guess>,
    /// Whether the user has guessed the bug correctly.
    pub is_guessed: bool,
    /// Whether the run was opened from the URL. It then starts just before the bug takes effect.
    pub is_linked: bool,
}

impl ShownBug {
    /// Reveals the bug if the guess is right, and marks the guess as wrong otherwise.
    pub(crate) fn guess(&mut self, nth: usize) {
        match self.guesses.get_mut(nth) {
            Some(guess) if guess.title == self.title => {
                self.guesses.clear();
                self.is_guessed = true;
            }
            Some(guess) => guess.is_wrong = true,
            None => {}
        }
    }
}

/// A candidate answer when the user guesses the bug.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Guess {
    /// The fault in the code.
    pub title: String,
    /// The observable effect of this bug.
    pub effect: String,
    /// Whether the user picked this answer and it was wrong.
    pub is_wrong: bool,
}

impl Bugs {
    /// Whether the user is still guessing the bug, in which case the UI must not reveal it.
    #[must_use]
    pub fn is_guessing(&self, session: &Session) -> bool {
        self.shown_bug
            .as_ref()
            .filter(|_| session.past.is_some())
            .is_some_and(|bug| !bug.guesses.is_empty())
    }

    /// Whether the event feed line `what` would reveal the bug that the user is guessing.
    #[must_use]
    pub fn reveals_bug(&self, session: &Session, what: &What) -> bool {
        let names_bug = match what {
            What::Action(action) => matches!(action, Action::Rule { .. }),
            What::Fact(fact) => matches!(fact.fact.body, FactBody::RulesChanged { .. }),
            _ => false,
        };
        names_bug && self.is_guessing(session)
    }
}
