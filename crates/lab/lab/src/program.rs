//! Metadata that raftkit embeds in a compiled program.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use trace_check::{Code, FunctionOutline, Outline};

/// The name of the custom section with the [`Program`], as JSON.
pub const SECTION_NAME: &str = "raftkit";
/// The supported raftkit version.
const KIT_VERSION: u32 = 1;
/// The test that raftkit adds to TinyKV's tests.
const POWER_FAILURE_TEST: &str = "TestPowerFails";
/// Course-provided files in the student's directory. Bugs are never attributed to them.
const COURSE_FILES: [&str; 3] = ["config.go", "persister.go", "util.go"];

/// The contents of Go files, keyed by the name that the trace uses.
pub type SourceFiles = BTreeMap<String, String>;

/// A student's directory, as packaged by raftkit.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Program {
    /// The version of raftkit that built the program.
    pub kit: u32,
    /// The version of Go, for example `go1.26.8`.
    pub go: String,
    /// The directory name.
    #[serde(rename = "folder")]
    pub dir: String,
    /// The course name, such as `tinykv`. Empty for MIT 6.824.
    #[serde(default)]
    pub course: String,
    /// The names of all tests, in the order of the files, followed by the generated tests.
    pub tests: Vec<String>,
    /// Whether the program can follow a generated [`Plan`](crate::Plan).
    #[serde(default, rename = "faults")]
    pub can_generate: bool,
    /// Suffixes of the names of the lab parts that are still the course's skeleton: `3B` or `C`.
    #[serde(default)]
    pub skeleton: Vec<String>,
    /// The source files, used to quote lines.
    pub files: SourceFiles,
    /// The functions and fields of `files`.
    #[serde(default)]
    pub outline: Outline,
}

impl Program {
    /// Whether this is a TinyKV program.
    #[must_use]
    pub fn is_tinykv(&self) -> bool {
        self.course == "tinykv"
    }

    /// Whether the tests are those of TinyKV's `raft` package, which start no servers.
    pub(crate) fn has_unit_tests(&self) -> bool {
        self.is_tinykv() && self.files.contains_key("raft_test.go")
    }

    /// Parses the custom section. Returns `None` if it is corrupt or from another raftkit version.
    #[must_use]
    pub fn read(section: &[u8]) -> Option<Self> {
        let mut program: Self = serde_json::from_slice(section).ok()?;
        program.add_generated_tests();
        let fits = u16::try_from(program.tests.len()).is_ok();
        (program.kit == KIT_VERSION && fits && !program.tests.is_empty()).then_some(program)
    }

    /// Returns the index of the extra test that raftkit adds to the course's tests, if any.
    #[must_use]
    pub fn kit_test_index(&self) -> Option<u16> {
        self.test_index(POWER_FAILURE_TEST)
    }

    /// The index of the test with this name.
    #[must_use]
    pub fn test_index(&self, name: &str) -> Option<u16> {
        u16::try_from(self.tests.iter().position(|test| test == name)?).ok()
    }

    /// The name of the test with this index.
    #[must_use]
    pub fn test_name(&self, test: u16) -> Option<&str> {
        self.tests.get(usize::from(test)).map(String::as_str)
    }

    /// Whether the student wrote this file, as opposed to the course's tests and helpers.
    #[must_use]
    pub fn is_student_file(&self, file: &str) -> bool {
        self.files.contains_key(file)
            && !file.ends_with("_test.go")
            && !COURSE_FILES.contains(&file)
            && !self.outline.0.get(file).is_some_and(|outline| outline.is_tester)
    }

    /// Whether `file` is one of the student's files and may define `function`. The file name alone
    /// is ambiguous: for example, Go's standard library also has a `log.go`. A file without
    /// function declarations matches any name, because it can still contain anonymous functions.
    pub(crate) fn may_define_function(&self, file: &str, function: &str) -> bool {
        let functions = self.functions(file);
        self.is_student_file(file)
            && (functions.is_empty() || functions.iter().any(|other| other.name == function))
    }

    /// Finds the innermost student function in a JavaScript stack trace, which contains mangled Go
    /// names such as `raft.__Raft_.persist`.
    #[must_use]
    pub fn innermost_function(&self, stack: &str) -> Option<Code> {
        stack.lines().find_map(|line| {
            let line = line.trim().trim_start_matches("at ");
            let name = line.split([' ', '@']).next()?.rsplit('.').next()?;
            let is_declared = self.files.keys().any(|file| {
                self.is_student_file(file)
                    && self.functions(file).iter().any(|function| function.name == name)
            });
            Code::from_function(name).filter(|_| is_declared)
        })
    }

    fn functions(&self, file: &str) -> &[FunctionOutline] {
        self.outline.0.get(file).map_or(&[], |outline| &outline.functions)
    }

    /// Returns a source line (1-based) with surrounding whitespace trimmed.
    #[must_use]
    pub fn line(&self, file: &str, line: u32) -> Option<&str> {
        let nth = usize::try_from(line).ok()?.checked_sub(1)?;
        self.files.get(file)?.lines().nth(nth).map(str::trim)
    }
}

#[cfg(test)]
impl Program {
    /// A program with these file names and texts. Each function extends to the next one.
    pub(crate) fn with_files(files: &[(&str, &str)]) -> Self {
        let mut program = Self::default();
        for &(file, text) in files {
            program.files.insert(file.to_owned(), text.to_owned());
            let functions = &mut program.outline.0.entry(file.to_owned()).or_default().functions;
            for (line, text) in (1..).zip(text.lines()) {
                if let Some((header, _)) =
                    text.rsplit_once('(').filter(|_| text.starts_with("func"))
                {
                    let name = header.rsplit(' ').next().unwrap_or_default().to_owned();
                    functions.push(FunctionOutline { name, first: line, ..Default::default() });
                }
                if let Some(function) = functions.last_mut() {
                    function.last = line;
                }
            }
        }
        program
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECTION_JSON: &str = r#"{"kit":1,"go":"go1.26.8","folder":"raft","tests":["TestA3A"],
        "files":{"raft.go":"package raft\n\n\tx := 1\n","test_test.go":"","config.go":""}}"#;

    #[test]
    fn section_contains_sources_and_tests() {
        let program = Program::read(SECTION_JSON.as_bytes()).expect("section should parse");
        assert_eq!(program.tests, ["TestA3A"]);
        assert_eq!(program.line("raft.go", 3), Some("x := 1"));
        assert_eq!(program.line("raft.go", 0), None);
        assert_eq!(program.line("log.go", 1), None);
        let is_student_file = |file| program.is_student_file(file);
        assert!(
            is_student_file("raft.go")
                && !is_student_file("test_test.go")
                && !is_student_file("config.go")
        );
    }

    #[test]
    fn finds_student_function_in_browser_stack_traces() {
        let program = Program::with_files(&[
            ("config.go", "func (c *config) start() {}"),
            ("raft.go", "package raft\n\nfunc (rf *Raft) persist() {}"),
        ]);
        for stack in [
            "RangeError: Maximum call stack size exceeded\n    \
             at runtime.mallocgc (wasm://a:1)\n    \
             at 6.5840_raft1.__Raft_.persist (wasm://wasm/a:wasm-function[7]:0x5)",
            "runtime.mallocgc@https://a/b.js:wasm-function[3]:0x2\n\
             raft.__Raft_.persist@https://a/b.js:wasm-function[7]:0x5",
        ] {
            let code =
                program.innermost_function(stack).expect("stack should contain a student function");
            assert_eq!((code.line, &*code.function), (0, "persist"));
        }
        assert_eq!(program.innermost_function("lab.__config_.start@a"), None);
    }

    #[test]
    fn corrupt_or_incompatible_section_is_rejected() {
        for text in ["", "{}", "[1]", &SECTION_JSON.replace("\"kit\":1", "\"kit\":2")] {
            assert_eq!(Program::read(text.as_bytes()), None, "{text}");
        }
    }
}
