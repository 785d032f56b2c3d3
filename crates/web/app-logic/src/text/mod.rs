//! Localization of the UI. The Fluent files are in the `app` crate, one per feature.

pub mod decimals;

mod admin;
pub mod facts;
pub mod format;
mod situations;
pub mod variants;

pub use i18n::{Arg, Lang, Locale, Message};

#[cfg(test)]
pub(crate) use self::tests::{english, locale};

#[cfg(test)]
mod tests;
