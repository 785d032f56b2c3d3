//! Translated text.
//!
//! Code that has something to report returns a [`Message`]: a key and its arguments. The page or
//! the CLI formats it with the [`Locale`] of the user's [`Lang`], from the Fluent files.
//! [`key!`] and [`message!`] check keys and variables against those files at compile time.

pub mod bidi;
pub mod format;
mod key;
mod lang;
mod locale;
mod message;

#[doc(hidden)]
pub use i18n_macros::check;
pub use i18n_macros::include_texts;

pub use self::{
    key::Key,
    lang::Lang,
    locale::{Locale, group_digits},
    message::{Arg, Message},
};
