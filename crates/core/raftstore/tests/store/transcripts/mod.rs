//! Transcript tests: each file in `scripts/` drives a cluster with [`runner::Command`]s, and
//! records how its regions change. CONTRIBUTING.md explains how to add and update them.

mod format;
mod runner;

fn run(name: &str) {
    let path = format!("{}/tests/store/transcripts/scripts/{name}.txt", env!("CARGO_MANIFEST_DIR"));
    goldenscript::run(&mut runner::Runner::default(), path).expect("the script failed");
}

#[test]
fn membership() {
    run("membership");
}

#[test]
fn snapshot() {
    run("snapshot");
}

#[test]
fn split() {
    run("split");
}

#[test]
fn split_lagging_store() {
    run("split_lagging_store");
}

#[test]
fn merge() {
    run("merge");
}

#[test]
fn merge_lagging_store() {
    run("merge_lagging_store");
}
