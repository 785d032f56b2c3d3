//! Handles input in the search dialog.

use crate::{
    Effect, Model, Overlay,
    features::{finder::FinderMsg, search::Search},
};

/// A user action in the search dialog.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SearchMsg {
    /// Sets the search text.
    Type(String),
    /// Opens a symptom, by its position in the finder's answer.
    Symptom(usize),
    /// Opens the symptom finder with this text.
    Lookup(String),
}

/// Minimum query length for the finder. A single letter matches half of all symptoms.
const MIN_QUERY_CHARS: usize = 2;

impl Model {
    pub(crate) fn update_search(&mut self, msg: SearchMsg, real_ms: f64) -> Vec<Effect> {
        match msg {
            SearchMsg::Type(text) => {
                let is_long_enough = text.trim().chars().count() >= MIN_QUERY_CHARS;
                self.dialogs.forms.search = Search { text: text.clone() };
                self.dialogs.finder.text = text;
                if is_long_enough {
                    let mut effects = self.query_finder();
                    effects.extend(self.fetch_lessons());
                    effects.extend(self.fetch_tests());
                    return effects;
                }
            }
            SearchMsg::Lookup(text) => {
                self.dialogs.finder.text = text;
                self.overlay = Some(Overlay::Finder);
                return self.query_finder();
            }
            SearchMsg::Symptom(nth) => {
                self.overlay = Some(Overlay::Finder);
                return self.update_finder(FinderMsg::Symptom(Some(nth)), real_ms);
            }
        }
        Vec::new()
    }
}
