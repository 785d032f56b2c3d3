//! The parser for the files in `data/`.

use crate::answer::Course;

/// An error in a data file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DataError {
    /// A line is not an entry header, a field or a comment.
    #[error("cannot parse line: {0}")]
    Syntax(&'static str),
    /// A field has an invalid value, or refers to an entry that does not exist.
    #[error("[{entry}]: invalid `{field}`: {value}")]
    Value {
        /// The name of the entry.
        entry: &'static str,
        /// The name of the field.
        field: &'static str,
        /// The invalid part of the field's value.
        value: &'static str,
    },
}

/// A `[name]` header and the `field: value` lines below it.
#[derive(Debug, Clone)]
pub(crate) struct Entry {
    pub(crate) name: &'static str,
    fields: Vec<(&'static str, &'static str)>,
}

impl Entry {
    pub(crate) fn values(&self, field: &str) -> impl Iterator<Item = &'static str> {
        let named = self.fields.iter().filter(move |(name, _)| *name == field);
        named.map(|(_, value)| *value)
    }

    /// The first value of a field, or an empty string.
    pub(crate) fn get(&self, field: &str) -> &'static str {
        self.values(field).next().unwrap_or_default()
    }

    pub(crate) fn words(&self, field: &str) -> impl Iterator<Item = &'static str> {
        self.values(field).flat_map(str::split_whitespace)
    }

    pub(crate) const fn value_error(&self, field: &'static str, value: &'static str) -> DataError {
        let entry = self.name;
        DataError::Value { entry, field, value }
    }
}

/// Parses a file for one course. A field written as `field@course` is dropped for other courses.
pub(crate) fn parse_entries(
    file: &'static str,
    course: Option<Course>,
) -> Result<Vec<Entry>, DataError> {
    let mut entries: Vec<Entry> = Vec::new();
    for line in file.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if let Some(name) = line.strip_prefix('[').and_then(|line| line.strip_suffix(']')) {
            let fields = Vec::new();
            entries.push(Entry { name, fields });
            continue;
        }
        let (entry, (mut field, value)) =
            entries.last_mut().zip(line.split_once(':')).ok_or(DataError::Syntax(line))?;
        if let Some((name, id)) = field.split_once('@') {
            let owner = Course::ALL.into_iter().find(|course| course.id() == id);
            if Some(owner.ok_or(DataError::Syntax(line))?) != course {
                continue;
            }
            field = name;
        }
        // Strip only one space, because code keeps its indentation.
        entry.fields.push((field, value.strip_prefix(' ').unwrap_or(value)));
    }
    Ok(entries)
}
