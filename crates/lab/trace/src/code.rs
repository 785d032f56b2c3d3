//! Locations in the student's code.

use serde::{Deserialize, Serialize};

use crate::{Field, json::Raw};

/// A location in the student's code.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Code {
    /// The file name without directories: "raft.go". Empty if only the function is known.
    pub file: String,
    /// The 1-based line number, or 0 if only the function is known.
    pub line: u32,
    /// The function name, or empty if it is unknown.
    pub function: String,
    /// The function's call sites, such as "raft.go:593", innermost first.
    pub callers: Vec<String>,
}

impl Code {
    /// Creates a location whose function is unknown.
    #[must_use]
    pub fn new(file: &str, line: u32) -> Self {
        Self { file: file.to_owned(), line, ..Self::default() }
    }

    /// Formats the file and the line: `raft.go:187`.
    #[must_use]
    pub fn place(&self) -> String {
        format!("{}:{}", self.file, self.line)
    }

    /// Like [`Self::place`], but returns `None` if only the function is known.
    #[must_use]
    pub fn known_place(&self) -> Option<String> {
        (self.line > 0).then(|| self.place())
    }

    /// Parses `raft.go:187`, optionally followed by a space and a function.
    fn parse(text: &str) -> Option<Self> {
        let (place, function) = text.split_once(' ').unwrap_or((text, ""));
        let (file, line) = place.rsplit_once(':')?;
        Some(Self { function: function.to_owned(), ..Self::new(file, line.parse().ok()?) })
    }

    /// Creates a location that has only a function name, or returns `None` if `name` is empty.
    #[must_use]
    pub fn from_function(name: &str) -> Option<Self> {
        (!name.is_empty()).then(|| Self { function: name.to_owned(), ..Self::default() })
    }

    /// Returns the location of this function's call site, or `self` if no caller is known.
    #[must_use]
    pub fn into_caller(mut self) -> Self {
        match self.callers.first().and_then(|caller| Self::parse(caller)) {
            Some(caller) => Self { callers: self.callers.split_off(1), ..caller },
            None => self,
        }
    }
}

/// The code that caused an event. It is decoded on demand, because it is only needed for a few
/// events.
#[derive(Debug, Clone, Copy, Default)]
pub struct Causes<'a> {
    pub(crate) at: &'a str,
    /// The function that was running, or empty if it is unknown.
    pub function: &'a str,
    pub(crate) by: Option<Raw<'a>>,
    pub(crate) via: Option<Raw<'a>>,
}

impl Causes<'_> {
    /// The source location of the assignment that changed `field`, if the event records it.
    #[must_use]
    pub fn assignment(&self, field: Field) -> Option<Code> {
        let mut code = Code::parse(self.by?.object()?.text(field.name()))?;
        code.callers = self.callers(field.name());
        if code.function.is_empty() && code.callers.is_empty() {
            // If no callers are recorded, the assignment is in the function that the event names.
            self.function.clone_into(&mut code.function);
        }
        Some(code)
    }

    /// The source line that was executing when the event occurred, if the event records it.
    #[must_use]
    pub fn location(&self) -> Option<Code> {
        let mut code = Code::parse(self.at)?;
        self.function.clone_into(&mut code.function);
        code.callers = self.callers("at");
        Some(code)
    }

    fn callers(&self, key: &str) -> Vec<String> {
        let via = self.via.and_then(Raw::object);
        let callers = via.map_or("", |via| via.text(key));
        callers.split_whitespace().map(str::to_owned).collect()
    }
}
