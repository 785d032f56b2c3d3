//! Localization of the UI. The Fluent files are in the `app` crate, one per feature.

pub mod citations;
pub mod data;
pub mod decimals;

pub(crate) mod admin;
pub mod facts;
pub mod format;
pub mod injected_bugs;
pub(crate) mod refusal;
pub mod settings;
pub mod variants;

pub use i18n::{Arg, Lang, Locale, Message};
use protocol::lesson::Text;

/// Returns the version of an authored text, such as a lesson's, in the language of `locale`.
#[must_use]
pub fn localize(locale: &Locale, text: &Text) -> String {
    locale.lang.pick(&text.en, &text.zh).clone()
}

#[cfg(test)]
pub(crate) use self::tests::{english, locale};

#[cfg(test)]
mod tests;
