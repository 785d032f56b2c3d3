//! The texts in the user's language.

use std::{ops::Deref, rc::Rc};

use i18n::{Lang, Locale};
use yew::prelude::*;

/// A shared [`Locale`] with all texts of the page.
#[derive(Clone)]
pub struct Translator(Rc<Locale>);

impl Translator {
    /// Parses `texts`, the page's Fluent files in the language `lang`.
    #[must_use]
    pub fn new(lang: Lang, texts: &str) -> Self {
        Self(Rc::new(Locale::parse(lang, texts)))
    }
}

impl Deref for Translator {
    type Target = Locale;

    fn deref(&self) -> &Locale {
        &self.0
    }
}

impl PartialEq for Translator {
    fn eq(&self, other: &Self) -> bool {
        self.lang == other.lang
    }
}

/// Returns the texts, and renders the component again when the language changes.
#[hook]
pub fn use_translation() -> Translator {
    use_context().expect("the page provides a `Translator`")
}
