//! Localizable messages: a key and arguments, to be formatted later in the user's language.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use crate::Key;

/// The key of a Fluent message, and the values of its variables.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// The key in the Fluent files.
    pub key: Cow<'static, str>,
    /// Variable names and their values.
    pub args: Vec<(Cow<'static, str>, Arg)>,
}

impl Message {
    /// A message without arguments.
    #[must_use]
    pub fn new(key: Key) -> Self {
        Self { key: key.as_str().into(), args: Vec::new() }
    }

    /// A message whose key is derived from a name, such as a setting's. The compiler cannot check
    /// such a key, so a test should go through all names.
    #[must_use]
    pub fn computed(key: String) -> Self {
        Self { key: key.into(), args: Vec::new() }
    }

    /// Sets the variable `name`. Prefer [`message!`](crate::message!), which checks the name.
    #[must_use]
    pub fn with(mut self, name: &'static str, value: impl Into<Arg>) -> Self {
        self.args.push((name.into(), value.into()));
        self
    }
}

impl From<Key> for Message {
    fn from(key: Key) -> Self {
        Self::new(key)
    }
}

/// The value of a variable.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Arg {
    /// Text that is inserted verbatim.
    Text(String),
    /// A quantity. It selects plural forms, and is shown with thousands separators.
    Count(u64),
    /// A number such as a term or an index. It selects plural forms, and has no thousands
    /// separators.
    Number(u64),
    /// A nested message.
    Message(Message),
}

impl Arg {
    /// Joins `items` into a localized list. The message `key` defines how to join two items, for
    /// example `{ $head }, { $tail }`.
    pub fn join<T: Into<Self>>(key: Key, items: impl IntoIterator<Item = T>) -> Self {
        items
            .into_iter()
            .map(Into::into)
            .reduce(|head: Self, tail: Self| {
                Message::new(key).with("head", head).with("tail", tail).into()
            })
            .unwrap_or_else(|| "".into())
    }
}

impl From<&str> for Arg {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

impl From<String> for Arg {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl From<usize> for Arg {
    fn from(count: usize) -> Self {
        Self::Count(count as u64)
    }
}

impl From<u64> for Arg {
    fn from(number: u64) -> Self {
        Self::Number(number)
    }
}

impl From<Message> for Arg {
    fn from(message: Message) -> Self {
        Self::Message(message)
    }
}
