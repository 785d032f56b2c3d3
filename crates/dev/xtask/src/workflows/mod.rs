//! Tests that the workflows in `.github/` match GitHub's schema and only use known commands.

use std::io::Write;
use std::process::Stdio;

use anyhow::{Result, ensure};
use clap::Parser;
use serde::Deserialize;

use crate::files::Files;
use crate::steps::Steps;
use crate::tools::WORKFLOW_PARSER;
use crate::{Options, exec};

/// External commands that workflows may run, limited to setup, downloads and publishing.
const EXTERNAL_COMMANDS: [&str; 10] = [
    "chown root ",
    "gh release download ",
    "gh release list ",
    "gh release upload ",
    "gh release view ",
    "git config ",
    "mkdir ",
    "npm publish ",
    "rustup component add ",
    "rustup default ",
];

#[derive(Deserialize)]
struct Workflow {
    /// Schema violations.
    errors: Vec<String>,
    /// The script of each `run:` step.
    scripts: Vec<String>,
}

fn parse_workflow(workflow: &[u8]) -> Workflow {
    let dir = Steps::new().run("parser", |progress| WORKFLOW_PARSER.ensure_installed(progress));
    let mut node = exec::command("node");
    node.arg("crates/dev/xtask/src/workflows/read.mjs");
    node.arg(dir.expect("failed to install the parser").join(WORKFLOW_PARSER.program));
    let mut child =
        node.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("failed to start Node");
    child
        .stdin
        .take()
        .expect("stdin should be piped")
        .write_all(workflow)
        .expect("failed to write to Node");
    let output = child.wait_with_output().expect("failed to wait for Node");
    serde_json::from_slice(&output.stdout).expect("parser output should be valid JSON")
}

fn read_repo_file(name: &str) -> String {
    std::fs::read_to_string(exec::root().join(name)).expect(name)
}

/// Checks that a script line runs a command from this repository or an allowed external one.
fn check_command(line: &str) -> Result<()> {
    let Some(arguments) = line.strip_prefix("cargo xtask ") else {
        let is_ours = line.starts_with(".ci/") && exec::root().join(line).is_file();
        let is_external = EXTERNAL_COMMANDS.iter().any(|prefix| line.starts_with(prefix));
        ensure!(is_ours || is_external, "unknown command");
        return Ok(());
    };
    let args: Vec<&str> = line.split_whitespace().skip(1).collect();
    Options::try_parse_from(&args)?;
    let ci_command = format!("\ncargo xtask {} ", args[1]);
    let ci_scripts = read_repo_file(".ci/run") + &read_repo_file(".ci/release");
    ensure!(ci_scripts.contains(&ci_command), "no script in .ci has a command like `{arguments}`");
    Ok(())
}

#[test]
fn workflows_match_schema_and_use_known_commands() {
    let dir = exec::root().join(".github/workflows");
    let files = Files::from_dir(&dir).expect("failed to read the workflows");
    let mut lines = Vec::new();
    for (name, text) in files.iter() {
        let Workflow { errors, scripts } = parse_workflow(text);
        assert!(errors.is_empty(), "{name}: {errors:#?}");
        assert!(!scripts.is_empty(), "{name} has no `run:` steps");
        for line in scripts.iter().flat_map(|script| script.lines()) {
            check_command(line).unwrap_or_else(|error| panic!("{name}: {line}: {error}"));
            lines.push(line.to_owned());
        }
    }
    for script in [".ci/run", ".ci/release", ".ci/smoke"] {
        assert!(lines.iter().any(|line| line == script), "no workflow runs {script}");
    }
}

#[test]
fn detects_misspelled_key_or_command() {
    let misspelled = read_repo_file(".github/workflows/pages.yml").replace("runs-on", "run-on");
    let errors = parse_workflow(misspelled.as_bytes()).errors;
    assert!(errors.iter().any(|error| error.contains("run-on")));
    for line in [
        ".ci/test",
        "cargo xtask relase",
        "cargo xtask release --pgae a",
        "cargo xtask shots",
        "cargo test",
    ] {
        assert!(check_command(line).is_err(), "{line}");
    }
}

#[test]
fn workflows_use_workspace_rust_version() {
    let rust = env!("CARGO_PKG_RUST_VERSION");
    assert!(read_repo_file(".github/workflows/test.yml").contains(&format!("rust:{rust}-")));
    for name in [".github/workflows/pages.yml", ".github/workflows/release.yml"] {
        assert!(read_repo_file(name).contains(&format!("default {rust}\n")), "{name}");
    }
}
