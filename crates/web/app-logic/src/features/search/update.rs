//! Handles input in the search dialog.

use crate::{
    Overlay,
    features::{
        finder::FinderMsg,
        lessons::{LessonMsg, course::CourseMsg},
        request::{Context, Request, Requests},
        search::{MAX_QUERY_CHARS, Search, searches_texts},
    },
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
    /// The dialog has been opened.
    Reset,
}

/// Minimum query length for the finder. A single letter matches half of all symptoms.
pub(super) const MIN_QUERY_CHARS: usize = 2;

impl Search {
    pub(crate) fn update(&mut self, msg: SearchMsg, _: &Context, requests: &mut Requests) {
        match msg {
            SearchMsg::Type(text) => {
                let text: String = text.chars().take(MAX_QUERY_CHARS).collect();
                self.text.clone_from(&text);
                if searches_texts(text.trim()) {
                    requests.push(LessonMsg::FetchPassages);
                }
                if text.trim().chars().count() >= MIN_QUERY_CHARS {
                    requests.push(FinderMsg::Suggest(text));
                    requests.push(CourseMsg::Fetch);
                }
            }
            SearchMsg::Lookup(text) => {
                requests.push(Request::Overlay(Some(Overlay::Finder)));
                requests.push(FinderMsg::Lookup(text));
            }
            SearchMsg::Symptom(index) => {
                requests.push(Request::Overlay(Some(Overlay::Finder)));
                requests
                    .push(FinderMsg::OpenSuggestion { text: self.text.clone(), position: index });
            }
            SearchMsg::Reset => self.text.clear(),
        }
    }
}
