//! Generates `raftkit.go`, the single Go file that students run.
//!
//! `go run` compiles only one package from a file, so the packages of the builder in
//! `crates/lab/raftkit` are merged into `main`: `source.File` becomes `File`. Their top-level names
//! must therefore be unique. The packages that the instrumented student code calls are embedded as
//! strings.

use std::collections::BTreeSet;
use std::fmt::Write;

use anyhow::{Context, Result, ensure};

use crate::{exec, files::Files};

/// The file name under which the bundle is served.
const BUNDLE_FILE: &str = "raftkit.go";
/// The builder's directory, relative to `crates/lab/raftkit`.
const BUILDER_DIR: &str = "builder/";
/// The builder's main file. Its leading comment becomes the bundle's header.
const MAIN_FILE: &str = "builder/main.go";
/// The directory with the builder's other packages.
const PACKAGES_DIR: &str = "builder/internal/";
/// The helpers of the builder's tests.
const TEST_HELPERS_DIR: &str = "builder/internal/labtest/";
/// The file that loads raftkit's packages from disk. It is excluded from the bundle, which embeds
/// the packages instead.
const DISK_LOADER_FILE: &str = "builder/internal/kitfiles/from_source.go";

/// A source file of the builder, ready to be merged into package `main`.
struct Source<'a> {
    /// The comment before the package clause.
    comment: &'a str,
    /// The quoted import paths, except those of the builder's packages.
    imports: Vec<&'a str>,
    /// The declarations, without the names of the builder's packages.
    code: String,
}

impl Files {
    /// Adds the program that builds a student's Raft for the page.
    pub(super) fn add_raftkit(&mut self) -> Result<()> {
        let sources = Self::from_dir(&exec::root().join("crates/lab/raftkit"))?;
        self.add(BUNDLE_FILE, sources.bundle_go_sources()?.into_bytes());
        Ok(())
    }

    /// Merges the Go files of `crates/lab/raftkit` into a single source file.
    fn bundle_go_sources(&self) -> Result<String> {
        let Source { comment, imports, mut code } = self.parse_go_source(MAIN_FILE)?;
        let mut imports = BTreeSet::from_iter(imports);
        let mut embedded = String::new();
        for name in self.names().filter(|name| is_go_code(name)) {
            if is_merged(name) {
                let source = self.parse_go_source(name)?;
                imports.extend(source.imports);
                write!(code, "\n// From {name}\n\n{}", source.code)?;
            } else if !name.starts_with(BUILDER_DIR) {
                let text = self.text(name)?;
                ensure!(!text.contains('`'), "{name} must not contain a backquote");
                writeln!(embedded, "\tSources[\"{name}\"] = `{text}`")?;
            }
        }
        let imports = Vec::from_iter(imports).join("\n\t");
        // The build constraint keeps the file out of any package in the same directory.
        Ok(format!(
            "{comment}\n//go:build ignore\n\npackage main\n\nimport (\n\t{imports}\n)\n\n{code}\n\
             func init() {{\n{embedded}}}\n"
        ))
    }

    fn parse_go_source(&self, name: &str) -> Result<Source<'_>> {
        Source::parse(self.text(name)?)
            .with_context(|| format!("cannot find the package clause and imports of {name}"))
    }
}

fn is_go_code(name: &str) -> bool {
    name.strip_suffix(".go").is_some_and(|stem| !stem.ends_with("_test"))
}

/// Whether a Go file is merged with the builder's main file.
fn is_merged(name: &str) -> bool {
    name.starts_with(PACKAGES_DIR)
        && !name.starts_with(TEST_HELPERS_DIR)
        && name != DISK_LOADER_FILE
}

impl<'a> Source<'a> {
    /// Parses a gofmt-formatted file.
    fn parse(text: &'a str) -> Option<Self> {
        let clause = if text.starts_with("package ") { 0 } else { text.find("\npackage ")? + 1 };
        let (comment, rest) = text.split_at(clause);
        let body = rest.split_once('\n')?.1.trim_start();
        let (import_lines, code) = if let Some(group) = body.strip_prefix("import (\n") {
            group.split_once("\n)\n\n")?
        } else if let Some(single) = body.strip_prefix("import ") {
            single.split_once("\n\n")?
        } else {
            ("", body)
        };
        let mut imports = Vec::new();
        let mut packages = Vec::new();
        for import in import_lines.lines().map(str::trim).filter(|line| !line.is_empty()) {
            match builder_package(import) {
                Some(package) => packages.push(package),
                None => imports.push(import),
            }
        }
        Some(Self { comment, imports, code: remove_qualifiers(code, &packages) })
    }
}

/// Returns the name of the builder's package that a quoted import path refers to, if any.
fn builder_package(import: &str) -> Option<&str> {
    import.strip_prefix("\"raftkit/")?.strip_prefix(PACKAGES_DIR)?.strip_suffix('"')
}

/// Removes the given package names from qualified identifiers. Comments, literals and fields with
/// the same name are left alone.
fn remove_qualifiers(code: &str, packages: &[&str]) -> String {
    let mut result = String::new();
    let mut rest = code;
    while !rest.is_empty() {
        let (token, after) = rest.split_at(token_length(rest));
        let is_field = result.ends_with('.') && !result.ends_with("...");
        match after.strip_prefix('.') {
            Some(member) if !is_field && packages.contains(&token) => rest = member,
            _ => {
                result.push_str(token);
                rest = after;
            }
        }
    }
    result
}

/// Returns the length in bytes of the comment, literal, word or other character that starts `code`.
fn token_length(code: &str) -> usize {
    let is_word = |character: char| character.is_alphanumeric() || character == '_';
    let length = match code.chars().next() {
        Some('/') if code.starts_with("//") => code.find('\n'),
        Some('/') if code.starts_with("/*") => code.find("*/").map(|end| end + "*/".len()),
        Some(quote @ ('"' | '\'' | '`')) => literal_length(code, quote),
        Some(first) if is_word(first) => code.find(|character| !is_word(character)),
        first => first.map(char::len_utf8),
    };
    length.unwrap_or(code.len())
}

/// Returns the length of the literal that starts `code`, or `None` if it is not terminated.
fn literal_length(code: &str, quote: char) -> Option<usize> {
    let has_escapes = quote != '`';
    let mut characters = code.char_indices().skip(1);
    while let Some((offset, character)) = characters.next() {
        if character == quote {
            return Some(offset + 1);
        }
        if character == '\\' && has_escapes {
            characters.next();
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use std::path::{Path, PathBuf};

    use super::*;

    #[test]
    fn bundles_files_into_one_program() {
        let mut files = Files::default();
        for (name, text) in [
            (
                MAIN_FILE,
                "// Usage.\npackage main\n\nimport (\n\t\"os\"\n\n\
                 \t\"raftkit/builder/internal/a\"\n)\n\nfunc main() { a.A() }\n",
            ),
            ("builder/internal/a/a.go", "package a\n\nimport \"fmt\"\n\nvar A = fmt.Sprint\n"),
            ("builder/internal/a/a_test.go", "package a\n\nimport \"testing\"\n"),
            ("builder/internal/labtest/labtest.go", "package labtest\n"),
            ("builder/testdata/b.go", "package b\n"),
            (DISK_LOADER_FILE, "package kitfiles\n\nimport \"path\"\n\nfunc init() {}\n"),
            ("sync/sync.go", "package sync\n"),
        ] {
            files.add(name, text.into());
        }
        assert_eq!(
            files.bundle_go_sources().expect("failed to bundle raftkit"),
            "// Usage.\n\n//go:build ignore\n\npackage main\n\n\
             import (\n\t\"fmt\"\n\t\"os\"\n)\n\nfunc main() { A() }\n\n\
             // From builder/internal/a/a.go\n\nvar A = fmt.Sprint\n\n\
             func init() {\n\tSources[\"sync/sync.go\"] = `package sync\n`\n}\n"
        );
        files.add("sync/sync.go", "package `sync`\n".into());
        assert!(files.bundle_go_sources().is_err(), "backquotes must be rejected");
    }

    #[test]
    fn removes_only_package_qualifiers() {
        let remove = |code| remove_qualifiers(code, &["a"]);
        assert_eq!(remove("func(x *a.B, y ...a.C)"), "func(x *B, y ...C)");
        assert_eq!(remove(r#"f('"', `\`, a.B) // it's"#), r#"f('"', `\`, B) // it's"#);
        for code in ["h.a.B", "data.B", "b.A", r#""\" a.B""#, "`\na.B`", "// a.B", "/* a.B */"] {
            assert_eq!(remove(code), code);
        }
    }

    /// Writes the bundle for this working tree and returns its path.
    fn write_bundle() -> PathBuf {
        let mut files = Files::default();
        files.add_raftkit().expect("failed to bundle raftkit");
        let dir = exec::report_dir("raftkit").expect("failed to create directory");
        files.write(&dir).expect("failed to write the bundle");
        dir.join(BUNDLE_FILE)
    }

    #[test]
    #[ignore = "needs the lab"]
    fn bundle_has_usage_header_and_packages() {
        let text = std::fs::read_to_string(write_bundle()).expect("failed to read the bundle");
        let (comment, code) = text.split_once("\n\n").expect("missing header comment");
        assert!(comment.lines().all(|line| line.starts_with("//")), "{comment}");
        assert!(
            comment.contains("go run raftkit.go -watch") && comment.contains("Nothing in your")
        );
        assert!(code.contains("Sources[\"sync/sync.go\"]"));
        assert!(code.contains("Sources[\"internal/trace/line.go\"]"));
    }

    #[test]
    #[ignore = "requires Go"]
    fn bundle_passes_vet_and_builds_a_lab() {
        let file = write_bundle();
        exec::run(exec::command("go").arg("vet").arg(&file)).expect("the bundle must pass go vet");
        let program = file.with_file_name("raft.wasm");
        let lab = Path::new("crates/lab/fixtures/lab/mutex");
        let mut run = exec::command("go");
        run.arg("run").arg(&file).arg("-o").arg(&program).arg(lab);
        let output = run.output().expect("failed to run Go");
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{stderr}");
        let module = std::fs::read(&program).expect("failed to read the module");
        assert!(module.starts_with(b"\0asm"));
    }
}
