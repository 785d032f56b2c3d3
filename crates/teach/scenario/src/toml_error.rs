//! Recovers the cause of a TOML error, of which serde keeps only a string.

use std::cell::Cell;

use i18n::{Message, message};

use crate::FileProblem;

/// The message of an error whose cause is in [`REJECTED`].
const MARKER: &str = "rejected by the scenario parser";

thread_local! {
    /// The argument of the latest call to [`reject`].
    static REJECTED: Cell<Option<FileProblem>> = const { Cell::new(None) };
}

/// Fails a deserialization, so that the library locates the value and [`cause`] returns `problem`.
pub(crate) fn reject<E: serde::de::Error>(problem: impl Into<FileProblem>) -> E {
    REJECTED.set(Some(problem.into()));
    E::custom(MARKER)
}

/// `error` must be from this thread's latest deserialization.
pub(crate) fn cause(error: toml::de::Error) -> FileProblem {
    REJECTED.take().filter(|_| error.message() == MARKER).unwrap_or(FileProblem::Toml(error))
}

/// The beginnings of the messages of serde and the TOML parser, and their variants in Fluent.
const CLASSES: [(&str, &str); 11] = [
    ("unknown field", "unknown-key"),
    ("unknown variant", "unknown-value"),
    ("missing field", "missing-key"),
    ("duplicate key", "duplicate-key"),
    ("invalid basic string", "string"),
    ("invalid literal string", "string"),
    ("invalid multi-line", "string"),
    ("string values must be quoted", "unquoted"),
    ("missing opening quote", "unquoted"),
    ("missing comma", "comma"),
    ("unclosed array,", "array"),
];

/// Likewise, for the type that serde has expected instead of a value.
const TYPES: [(&str, &str); 11] = [
    ("a string or", "not-text"),
    ("a string", "not-string"),
    ("a quoted line", "not-string"),
    ("a sequence", "not-array"),
    ("struct ", "not-table"),
    ("settings", "not-table"),
    ("u32", "not-number"),
    ("u64", "not-number"),
    ("usize", "not-number"),
    ("a boolean", "not-boolean"),
    ("a whole number or", "not-setting"),
];

/// Translations quote a message of an unknown class, so new wording in a library loses nothing.
pub(crate) fn describe(error: &toml::de::Error) -> Message {
    let text = error.message();
    let is_mismatch = text.starts_with("invalid type") || text.starts_with("invalid value");
    let (classes, subject) = match text.rsplit_once(", expected ") {
        Some((_, expected)) if is_mismatch => (&TYPES, expected),
        _ => (&CLASSES, text),
    };
    let class = classes.iter().find(|(start, _)| subject.starts_with(start));
    let mut words = text.split('`').skip(1).step_by(2).map(|word| format!("`{word}`"));
    message!("script-error-toml", text)
        .with("class", class.map_or("other", |(_, class)| class))
        .with("name", words.next().unwrap_or_default())
        .with("choices", words.collect::<Vec<_>>().join(", "))
}
