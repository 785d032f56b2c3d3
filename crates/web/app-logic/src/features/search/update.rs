//! Handles input in the search dialog.

use crate::{
    Overlay,
    features::{
        finder::{Finder, FinderMsg},
        search::Search,
    },
    model::intent::Intent,
    session::Session,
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

impl Search {
    pub(crate) fn update(
        &mut self,
        msg: SearchMsg,
        session: &mut Session,
        finder: &mut Finder,
    ) -> Vec<Intent> {
        match msg {
            SearchMsg::Type(text) => {
                self.text.clone_from(&text);
                if text.trim().chars().count() < MIN_QUERY_CHARS {
                    finder.text = text;
                    return Vec::new();
                }
                vec![Intent::Msg(FinderMsg::Query(text).into()), Intent::FetchCatalog]
            }
            SearchMsg::Lookup(text) => {
                session.overlay = Some(Overlay::Finder);
                vec![Intent::Msg(FinderMsg::Query(text).into())]
            }
            SearchMsg::Symptom(index) => {
                session.overlay = Some(Overlay::Finder);
                vec![Intent::Msg(FinderMsg::Symptom(Some(index)).into())]
            }
        }
    }
}
