//! Names and values, as the inspector lists them.

use std::fmt::Display;

use i18n::{Key, message};

use crate::text::{Arg, Message, variants};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Field {
    /// The label's key without its prefix.
    pub id: &'static str,
    /// The locale key of the name.
    pub label: Key,
    /// The value in a form that does not depend on the language.
    pub value: String,
    pub text: Arg,
    /// The text before the user's latest action, if the value has changed since.
    pub previous: Option<Arg>,
    /// Whether the field needs a line to itself.
    pub is_wide: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldGroup {
    pub heading: Option<Message>,
    pub fields: Vec<Field>,
}

impl Field {
    pub(crate) fn new(label: Key, value: impl Display) -> Self {
        Self {
            id: variants::strip_key_prefix(label),
            label,
            value: value.to_string(),
            text: value.to_string().into(),
            previous: None,
            is_wide: false,
        }
    }

    /// A field whose value may be missing, which is shown as "none".
    pub(super) fn optional(label: Key, value: Option<impl Display>) -> Self {
        match value {
            Some(value) => Self::new(label, value),
            None => Self::new(label, "").shown_as(message!("nobody")),
        }
    }

    pub(crate) fn shown_as(self, text: impl Into<Arg>) -> Self {
        Self { text: text.into(), ..self }
    }

    pub(super) fn wide(self) -> Self {
        Self { is_wide: true, ..self }
    }
}

/// Marks each of `fields` that has a different value in `before`.
pub(super) fn mark_changes(fields: &mut [Field], before: &[Field]) {
    for field in fields {
        let old = before.iter().find(|old| old.id == field.id && old.value != field.value);
        field.previous = old.map(|old| old.text.clone());
    }
}
