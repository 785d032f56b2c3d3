//! What the kit packs into a program besides its code.

use log_check::trace::Code;
use serde::{Deserialize, Serialize};

/// The name of the custom section with the [`Program`], as JSON.
pub const SECTION: &str = "raftkit";
/// The version of the kit that this playground understands.
const KIT: u32 = 1;
/// The test that the kit adds to those of a TinyKV.
const POWER_TEST: &str = "TestPowerFails";
/// Files of the course in the student's folder. A line there is no bug of his.
const OF_COURSE: [&str; 3] = ["config.go", "persister.go", "util.go"];

/// A student's folder, as the kit has packed it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Program {
    /// The version of the kit.
    pub kit: u32,
    /// The version of Go, for example `go1.26.8`.
    pub go: String,
    /// The name of the folder.
    pub folder: String,
    /// The course, if it is not MIT 6.824: `tinykv`.
    #[serde(default)]
    pub course: String,
    /// The names of all tests, in the order of the files.
    pub tests: Vec<String>,
    /// Whether a person can have the servers, see [`Live`](crate::Live).
    #[serde(default)]
    pub hand: bool,
    /// The source, to show lines of it.
    #[serde(with = "files")]
    pub files: Vec<SourceFile>,
}

/// A file of the student's folder.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceFile {
    /// Its name without folders.
    pub name: String,
    /// Its text.
    pub text: String,
}

impl Program {
    /// Whether these are tests of a TinyKV.
    #[must_use]
    pub fn is_tinykv(&self) -> bool {
        self.course == "tinykv"
    }

    /// Reads the section of a module. `None` if it is damaged, or from another version of the kit.
    #[must_use]
    pub fn read(section: &[u8]) -> Option<Self> {
        let program: Self = serde_json::from_slice(section).ok()?;
        let fits = u16::try_from(program.tests.len()).is_ok();
        (program.kit == KIT && fits && !program.tests.is_empty()).then_some(program)
    }

    /// The place of the test that the kit has added.
    #[must_use]
    pub fn added_test(&self) -> Option<u16> {
        let place = self.tests.iter().position(|test| test == POWER_TEST)?;
        u16::try_from(place).ok()
    }

    /// Whether the student wrote this file. The course brings tests and some helpers.
    #[must_use]
    pub fn is_own(&self, file: &str) -> bool {
        let is_there = self.files.iter().any(|own| own.name == file);
        is_there && !file.ends_with("_test.go") && !OF_COURSE.contains(&file)
    }

    /// Whether a function in a stack can be in this file of the student. Go's library has a
    /// `log.go`, too. A file that declares none can still have functions without a name.
    pub(crate) fn has_function(&self, file: &str, function: &str) -> bool {
        let own = self.files.iter().filter(|own| own.name == file);
        let lines = own.flat_map(|own| own.text.lines());
        let mut heads = lines
            .filter(|line| line.trim_start().starts_with("func"))
            .peekable();
        let declares = |head: &str| head.split([' ', '(', ')', '[']).any(|it| it == function);
        self.is_own(file) && (heads.peek().is_none() || heads.any(declares))
    }

    /// The student's newest function in the stack trace of a JavaScript engine. It has the names of
    /// Go in it, such as `raft.__Raft_.persist`.
    #[must_use]
    pub fn function_in(&self, stack: &str) -> Option<Code> {
        stack.lines().find_map(|line| {
            let line = line.trim().trim_start_matches("at ");
            let name = line.split([' ', '@']).next()?.rsplit('.').next()?;
            self.declaration(name)
        })
    }

    /// Where the student declares a function.
    fn declaration(&self, function: &str) -> Option<Code> {
        let begin = format!(" {function}(");
        let own = self.files.iter().filter(|file| self.is_own(&file.name));
        own.into_iter().find_map(|file| {
            let mut lines = (1..).zip(file.text.lines());
            let is_here = |line: &str| line.starts_with("func ") && line.contains(&begin);
            let (line, _) = lines.find(|(_, line)| is_here(line))?;
            Some(Code {
                file: file.name.clone(),
                line,
                function: function.to_owned(),
                callers: Vec::new(),
            })
        })
    }

    /// A line of the source, counted from 1, without the spaces around it.
    #[must_use]
    pub fn line(&self, file: &str, line: u32) -> Option<&str> {
        let file = self.files.iter().find(|own| own.name == file)?;
        let nth = usize::try_from(line).ok()?.checked_sub(1)?;
        file.text.lines().nth(nth).map(str::trim)
    }
}

/// In JSON, the files are an object: names with texts.
mod files {
    use std::collections::BTreeMap;

    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    use super::SourceFile;

    pub(super) fn serialize<S: Serializer>(
        files: &[SourceFile],
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        let pairs = files.iter().map(|file| (&file.name, &file.text));
        pairs.collect::<BTreeMap<_, _>>().serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Vec<SourceFile>, D::Error> {
        let pairs = BTreeMap::<String, String>::deserialize(deserializer)?;
        let file = |(name, text)| SourceFile { name, text };
        Ok(pairs.into_iter().map(file).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECTION: &str = r#"{"kit":1,"go":"go1.26.8","folder":"raft","tests":["TestA3A"],
        "files":{"raft.go":"package raft\n\n\tx := 1\n","test_test.go":"","config.go":""}}"#;

    #[test]
    fn a_section_has_the_source_and_the_tests() {
        let program = Program::read(SECTION.as_bytes()).expect("a good section");
        assert_eq!(program.tests, ["TestA3A"]);
        assert_eq!(program.line("raft.go", 3), Some("x := 1"));
        assert_eq!(program.line("raft.go", 0), None);
        assert_eq!(program.line("log.go", 1), None);
        let is_own = |file| program.is_own(file);
        assert!(is_own("raft.go") && !is_own("test_test.go") && !is_own("config.go"));
    }

    #[test]
    fn a_stack_trace_of_any_browser_names_the_students_function() {
        let file = |name: &str, text: &str| SourceFile {
            name: name.to_owned(),
            text: text.to_owned(),
        };
        let program = Program {
            files: vec![
                file("config.go", "func (c *config) start() {}"),
                file("raft.go", "package raft\n\nfunc (rf *Raft) persist() {}"),
            ],
            ..Program::default()
        };
        for stack in [
            "RangeError: Maximum call stack size exceeded\n    \
             at runtime.mallocgc (wasm://a:1)\n    \
             at 6.5840_raft1.__Raft_.persist (wasm://wasm/a:wasm-function[7]:0x5)",
            "runtime.mallocgc@https://a/b.js:wasm-function[3]:0x2\n\
             raft.__Raft_.persist@https://a/b.js:wasm-function[7]:0x5",
        ] {
            let code = program.function_in(stack).expect("a function");
            assert_eq!((code.line, &*code.function), (3, "persist"));
        }
        assert_eq!(program.function_in("lab.__config_.start@a"), None);
    }

    #[test]
    fn damaged_and_other_sections_are_refused() {
        for text in ["", "{}", "[1]", &SECTION.replace("\"kit\":1", "\"kit\":2")] {
            assert_eq!(Program::read(text.as_bytes()), None, "{text}");
        }
    }
}
