//! The analysis of a log that the user opened.

use i18n::Locale;
use log_check::Answer;

use super::{ShownBug, State, page::Overlay};

/// The state of the dialog that analyzes a log file from the user.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct OwnLog {
    /// Whether a log was opened and has no final verdict yet.
    pub is_reading: bool,
    /// The worker's latest result, if any.
    pub answer: Option<Box<Answer>>,
    /// The browser's error if the worker could not start.
    pub failure: Option<String>,
}

impl State {
    /// Whether the page shows the log dialog or a demo that was opened from it. Both need the log
    /// checker's translations.
    #[must_use]
    pub fn needs_checker_texts(&self) -> bool {
        let bug = self.demo.shown_bug.as_ref();
        self.overlay == Some(Overlay::OwnLog) || bug.is_some_and(|bug| bug.proof.is_some())
    }
}

impl ShownBug {
    /// The bug's title and effect. If the run was opened from a log, they come from the log's
    /// violation, in the language of `locale`.
    #[must_use]
    pub fn texts(&self, locale: &Locale) -> (String, &str) {
        let Some(proof) = &self.proof else {
            return (self.title.clone(), &self.effect);
        };
        let title = first_sentence(&locale.translate(&proof.cause)).to_owned();
        let demo = proof.demos.get(locale.lang as usize);
        (title, demo.map_or("", |demo| demo.effect.as_str()))
    }
}

/// The first sentence of a cause's description. Later sentences are omitted because they may
/// mention a different cause.
fn first_sentence(text: &str) -> &str {
    let ends = [". ", "。"].into_iter();
    let end = ends.filter_map(|end| Some(text.find(end)? + end.trim_end().len()));
    &text[..end.min().unwrap_or(text.len())]
}
