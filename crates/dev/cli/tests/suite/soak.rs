//! Tests that failures found by a soak can be reproduced and shrunk.

use std::process::{Command, Output};

/// Runs a `cargo xtask` command line at the workspace root.
fn run_xtask(line: &str) -> Output {
    let arguments = line.strip_prefix("cargo xtask").expect("not an xtask command");
    // Call the binary built for this test directly, because `cargo xtask` would rebuild it.
    let mut cli = Command::new(env!("CARGO_BIN_EXE_cli"));
    cli.args(arguments.split_whitespace()).current_dir("../../..");
    cli.output().expect("failed to run the CLI")
}

/// Runs a soak with an injected bug, then runs the reproduction command of the first failure.
fn assert_failure_is_reproducible(profile: &str, seeds: &str, rule: &str) {
    let search = format!("cargo xtask soak --seeds {seeds} --profile {profile} --rule {rule}");
    let found = run_xtask(&search);
    assert!(!found.status.success(), "the injected bug was not found");
    let text = String::from_utf8_lossy(&found.stdout).into_owned();
    let mut lines = text.lines();
    let is_failure = |line: &str| line.starts_with("seed ") && line.contains(" in R");
    let failure = lines.find(|line| is_failure(line));
    let failure = failure.unwrap_or_else(|| panic!("no failure line in the output:\n{text}"));
    let command = lines.next().expect("a command should follow the failure").trim().to_owned();
    assert!(command.starts_with("cargo xtask soak --seeds "), "{command}");
    let rerun = run_xtask(&command);
    assert!(!rerun.status.success());
    let text = String::from_utf8_lossy(&rerun.stdout).into_owned();
    let mut lines = text.lines().skip_while(|line| *line != failure);
    assert_eq!(lines.next(), Some(failure), "{text}");
    assert_eq!(lines.next().map(str::trim), Some(command.as_str()));
    let steps = lines.take_while(|line| line.starts_with("    ")).count();
    assert!(steps > 2, "the trace has only {steps} steps:\n{text}");
}

#[test]
fn printed_command_reproduces_failure_with_trace() {
    assert_failure_is_reproducible("store", "0..1", "entry_reapplied_on_restart");
    assert_failure_is_reproducible("multiraft", "1..2", "duplicates_not_detected");
}

#[test]
fn shrunk_run_violates_the_same_invariant() {
    let seed = "cargo xtask soak --seeds 0..1 --profile store --rule entry_reapplied_on_restart";
    let output = run_xtask(&format!("{seed} --shrink"));
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    let mut lines = text.lines().skip_while(|line| !line.contains("shrunk from"));
    let failure = lines.nth(1).unwrap_or_else(|| panic!("{text}"));
    assert!(failure.trim().starts_with("R8 monotonic: "), "{failure}");
}
