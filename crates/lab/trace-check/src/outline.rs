//! What the kit's type checker has found out about the student's files. All numbers are 1-based
//! lines.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use trace::Code;

/// The outline of each Go file, keyed by the name that the trace uses.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline(pub BTreeMap<String, FileOutline>);

/// The declarations of one file.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FileOutline {
    /// Whether this is the tester's service, which has been next to `raft.go` since 2025.
    #[serde(rename = "tester")]
    pub is_tester: bool,
    pub functions: Vec<FunctionOutline>,
    /// The line of each unexported struct field, by a name such as `Entry.term`.
    pub fields: BTreeMap<String, u32>,
}

/// The statements of a function, including those of its closures.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FunctionOutline {
    pub name: String,
    pub first: u32,
    pub last: u32,
    /// Each `if` and `case`.
    pub conditions: Vec<u32>,
    pub assignments: Vec<u32>,
    /// The statements that assign a parameter unchanged, or pass it as their first argument.
    pub forwards: Vec<u32>,
    /// The uses of a parameter, if the function is short and returns a value.
    pub lookups: Vec<u32>,
    /// The `defer` statements, except those that unlock a mutex.
    pub defers: Vec<u32>,
    /// The `return` statements without a value.
    pub returns: Vec<u32>,
}

impl Outline {
    /// The function that contains the line of `code`.
    #[must_use]
    pub fn function_at(&self, code: &Code) -> Option<&FunctionOutline> {
        let functions = &self.0.get(&code.file)?.functions;
        functions.iter().find(|function| (function.first..=function.last).contains(&code.line))
    }

    /// Sets the function of `code` from its line, if that is known.
    pub fn name_function(&self, code: &mut Code) {
        if let Some(function) = self.function_at(code) {
            code.function.clone_from(&function.name);
        }
    }

    /// Returns the location of a line, with its function if that is known.
    #[must_use]
    pub fn locate_line(&self, file: &str, line: u32) -> Code {
        let mut code = Code::new(file, line);
        self.name_function(&mut code);
        code
    }

    /// Returns the declaration of the unexported `field` in the struct named `owner`.
    #[must_use]
    pub fn locate_field(&self, owner: &str, field: &str) -> Option<Code> {
        let name = format!("{owner}.{field}");
        self.0.iter().find_map(|(file, outline)| Some(Code::new(file, *outline.fields.get(&name)?)))
    }

    /// Iterates over `code` and its callers, innermost first.
    pub fn call_stack(&self, code: &Code) -> impl Iterator<Item = Code> {
        std::iter::successors(Some(code.clone()), |callee| self.caller_of(callee))
    }

    pub(crate) fn caller_of(&self, code: &Code) -> Option<Code> {
        let mut caller = Some(code.clone().into_caller()).filter(|caller| caller != code)?;
        self.name_function(&mut caller);
        Some(caller)
    }
}
