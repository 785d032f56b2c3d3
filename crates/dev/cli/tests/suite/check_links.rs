//! Integration tests for `cargo xtask check-links`.

use std::process::Command;

use mutants::RULE_REGISTRIES;
use scenario::Scenario;

const CHALLENGE_SETUP: &str =
    "settings = { stores = 3 }\nallow = 'crash'\nbefore = ['campaign S1', 'leads(S1)'";

/// Returns the share link of a submission that runs `lines` after the challenge's setup.
fn share_link(lines: &str) -> String {
    let scenario = Scenario::read("file", &format!("{CHALLENGE_SETUP}, {lines}]"))
        .expect("scenario should parse");
    let run = scenario::run(&scenario, RULE_REGISTRIES, |_| ()).expect("scenario should run");
    let fragment = protocol::link::encode_fragment(&run.recording.encode_link());
    format!("https://course.example/{fragment}")
}

#[test]
fn prints_verdicts_in_input_order_and_sets_exit_code() {
    let dir = tempfile::tempdir().expect("failed to create temp dir");
    let write =
        |name, text| std::fs::write(dir.path().join(name), text).expect("failed to write file");
    let solved = format!("Ada,{}\n", share_link("'crash S1', 'leads(S2|S3)', 'run 20 s'"));
    let (idle, cheated) =
        (share_link("'run 1 s'"), share_link("'run 100 ms', 'transfer S2', 'leads(S2)'"));
    write("week5.toml", format!("{CHALLENGE_SETUP}]"));
    write("all.csv", format!("{solved}Bob,{idle}\nEve,{cheated}\n"));
    write("cut.csv", format!("{solved}Bob,{}\n", &idle[..60]));
    write("one.csv", format!("Name,Link\n{solved}\nIda,\n"));
    for (list, goal, code, verdicts) in [
        ("all.csv", "leads(S2|S3)", 1, "Reached,Not reached,Does not count"),
        ("one.csv", "leads(S2|S3)", 0, "No link,Reached,No link,No link"),
        ("cut.csv", "leads(S2|S3)", 2, "Reached,Not checked"),
        ("one.csv", "leads(", 2, ""),
        ("week5.toml", "whole", 2, ""),
    ] {
        let output = Command::new(env!("CARGO_BIN_EXE_cli"))
            .current_dir(dir.path())
            .args(["check-links", list, "--scenario", "week5.toml", "--goal", goal])
            .output()
            .expect("failed to run the CLI");
        let table = String::from_utf8_lossy(&output.stdout);
        let found = table.lines().filter_map(|line| line.split('\t').nth(1));
        assert_eq!(found.collect::<Vec<_>>().join(","), verdicts, "{table}");
        assert_eq!(output.status.code(), Some(code), "{output:?}");
    }
}
