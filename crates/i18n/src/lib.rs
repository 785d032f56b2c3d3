//! Translated text.
//!
//! Code that has something to report returns a [`Message`]: a key and its arguments. The page or
//! the CLI formats it with the [`Locale`] of the user's [`Lang`], from the Fluent files in
//! `www/locales`.

pub mod format;
mod lang;
mod locale;
mod message;

pub use self::{
    lang::Lang,
    locale::{Locale, group_digits},
    message::{Arg, Message},
};
