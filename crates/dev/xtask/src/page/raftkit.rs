//! Generates `raftkit.go`, the single Go file that students run. It contains the code of the
//! builder in `crates/lab/raftkit`. The packages that the instrumented student code calls are
//! embedded in it as strings.

use std::collections::BTreeSet;

use anyhow::{Context, Result, ensure};

use crate::{exec, files::Files};

/// The file name under which the bundle is served.
const BUNDLE_FILE: &str = "raftkit.go";
/// The builder's directory, relative to `crates/lab/raftkit`.
const BUILDER_DIR: &str = "builder/";
/// The builder's main file. Its leading comment becomes the bundle's header.
const MAIN_FILE: &str = "builder/main.go";
/// The file that loads raftkit's packages from disk. It is excluded from the bundle, which embeds
/// the packages instead.
const DISK_LOADER_FILE: &str = "builder/kit_files_from_source.go";

/// A parsed source file of the builder.
struct Source<'a> {
    comment: &'a str,
    imports: Vec<&'a str>,
    code: &'a str,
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
        let is_code = |name: &&str| name.ends_with(".go") && !name.ends_with("_test.go");
        let (builder, packages): (Vec<&str>, Vec<&str>) =
            self.names().filter(is_code).partition(|name| name.starts_with(BUILDER_DIR));
        let main =
            Source::parse(self.text(MAIN_FILE)?).context("main.go is not in package main")?;
        let mut imports = BTreeSet::from_iter(main.imports);
        let mut code = main.code.to_owned();
        for name in builder {
            let is_top_level = name.matches('/').count() == 1;
            if is_top_level && ![MAIN_FILE, DISK_LOADER_FILE].contains(&name) {
                let source = Source::parse(self.text(name)?);
                let source = source.with_context(|| format!("{name} is not in package main"))?;
                imports.extend(source.imports);
                code += &format!("\n{}", source.code);
            }
        }
        let mut embedded = String::new();
        for name in packages {
            let text = self.text(name)?;
            ensure!(!text.contains('`'), "{name} must not contain a backquote");
            embedded += &format!("\tkitFiles[\"{name}\"] = `{text}`\n");
        }
        let imports = Vec::from_iter(imports).join("\n\t");
        // The build constraint keeps the file out of any package in the same directory.
        Ok(format!(
            "{}\n//go:build ignore\n\npackage main\n\nimport (\n\t{imports}\n)\n\n{code}\n\
             func init() {{\n{embedded}}}\n",
            main.comment
        ))
    }
}

impl<'a> Source<'a> {
    /// Parses a gofmt-formatted file. Returns `None` if it is not in package `main`.
    fn parse(text: &'a str) -> Option<Self> {
        let (comment, rest) = text.split_once("package main\n\n")?;
        let (imports, code) = match rest.strip_prefix("import (\n") {
            Some(rest) => rest.split_once("\n)\n\n")?,
            None => match rest.strip_prefix("import ") {
                Some(rest) => rest.split_once("\n\n")?,
                None => ("", rest),
            },
        };
        let imports = imports.lines().map(str::trim);
        Some(Self { comment, imports: imports.filter(|line| !line.is_empty()).collect(), code })
    }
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
                "// Usage.\npackage main\n\nimport (\n\t\"fmt\"\n\t\"os\"\n)\n\n\
                 func main() {}\n",
            ),
            ("builder/a.go", "package main\n\nimport \"fmt\"\n\nvar a = fmt.Sprint()\n"),
            ("builder/a_test.go", "package main\n\nimport \"testing\"\n"),
            ("builder/testdata/b.go", "package b\n"),
            (DISK_LOADER_FILE, "package main\n\nimport \"path\"\n\nfunc init() {}\n"),
            ("sync/sync.go", "package sync\n"),
        ] {
            files.add(name, text.into());
        }
        assert_eq!(
            files.bundle_go_sources().expect("failed to bundle raftkit"),
            "// Usage.\n\n//go:build ignore\n\npackage main\n\n\
             import (\n\t\"fmt\"\n\t\"os\"\n)\n\nfunc main() {}\n\nvar a = fmt.Sprint()\n\n\
             func init() {\n\tkitFiles[\"sync/sync.go\"] = `package sync\n`\n}\n"
        );
        files.add("sync/sync.go", "package `sync`\n".into());
        assert!(files.bundle_go_sources().is_err(), "backquotes must be rejected");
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
    fn bundle_has_usage_header_and_packages() {
        let text = std::fs::read_to_string(write_bundle()).expect("failed to read the bundle");
        let (comment, code) = text.split_once("\n\n").expect("missing header comment");
        assert!(comment.lines().all(|line| line.starts_with("//")), "{comment}");
        assert!(
            comment.contains("go run raftkit.go ./raft") && comment.contains("Nothing in your")
        );
        assert!(
            code.contains("kitFiles[\"sync/sync.go\"]") && code.contains("kitFiles[\"line.go\"]")
        );
    }

    #[test]
    #[ignore = "requires Go"]
    fn bundle_is_formatted_and_builds_a_lab() {
        let file = write_bundle();
        let format = exec::capture_stdout("gofmt", &["-l", &file.to_string_lossy()]);
        assert_eq!(format.as_deref(), Some(""), "bundle is not gofmt-formatted");
        let program = file.with_file_name("raft.wasm");
        let lab = Path::new("tests/lab/mutex");
        let mut run = exec::command("go");
        run.arg("run").arg(&file).arg("-o").arg(&program).arg(lab);
        let output = run.output().expect("failed to run Go");
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{stderr}");
        let module = std::fs::read(&program).expect("failed to read the module");
        assert!(module.starts_with(b"\0asm"));
    }
}
