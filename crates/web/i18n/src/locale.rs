//! Formats messages in one language.

use std::borrow::Cow;

use crate::{
    Arg, Lang, Message,
    catalog::{Catalog, Value},
};

/// The loaded Fluent files of one language.
pub struct Locale {
    /// The language of the files.
    pub lang: Lang,
    catalog: Catalog,
}

impl Locale {
    /// Parses the content of a Fluent file.
    #[must_use]
    pub fn parse(lang: Lang, source: &str) -> Self {
        Self {
            lang,
            catalog: Catalog::parse(lang, source),
        }
    }

    /// Adds the content of another Fluent file in the same language.
    pub fn add_source(&mut self, source: &str) {
        self.catalog.add_source(source);
    }

    /// Formats the message `key`, which has no variables.
    #[must_use]
    pub fn t(&self, key: &str) -> String {
        self.format_message(key, &[])
    }

    /// Formats the message `key` with `args`.
    #[must_use]
    pub fn tr<const N: usize>(&self, key: &str, args: [(&'static str, Arg); N]) -> String {
        let args = args.map(|(name, arg)| (name.into(), arg));
        self.format_message(key, &args)
    }

    /// Formats a message.
    #[must_use]
    pub fn translate(&self, message: &Message) -> String {
        self.format_message(&message.key, &message.args)
    }

    /// Formats a single argument, outside of any message.
    #[must_use]
    pub fn format_arg(&self, arg: &Arg) -> String {
        match arg {
            Arg::Text(text) => text.clone(),
            Arg::Count(count) => group_digits(*count),
            Arg::Number(number) => number.to_string(),
            Arg::Message(message) => self.translate(message),
        }
    }

    /// Whether a loaded file defines `key`.
    #[must_use]
    pub fn has_message(&self, key: &str) -> bool {
        self.catalog.has_message(key)
    }

    /// The attribute `name` of the message `key`, if it has one.
    #[must_use]
    pub fn attribute(&self, key: &str, name: &str) -> Option<String> {
        self.catalog.attribute(key, name)
    }

    fn format_message(&self, key: &str, args: &[(Cow<'static, str>, Arg)]) -> String {
        let value = |arg: &Arg| match arg {
            Arg::Count(number) | Arg::Number(number) => {
                Value::Number(*number, self.format_arg(arg))
            }
            Arg::Text(_) | Arg::Message(_) => Value::Text(self.format_arg(arg)),
        };
        let values: Vec<_> = args
            .iter()
            .map(|(name, arg)| (&**name, value(arg)))
            .collect();
        // In the browser, the locale file may still be loading, so show nothing. In native builds a
        // missing key is a bug, so show the key itself.
        let missing = if cfg!(target_arch = "wasm32") {
            ""
        } else {
            key
        };
        let text = self.catalog.format_message(key, &values);
        text.unwrap_or_else(|| missing.to_owned())
    }
}

/// Formats a number with a thin space between thousands.
#[must_use]
pub fn group_digits(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push('\u{2009}');
        }
        text.push(digit);
    }
    text
}
