//! Transcript tests: each file in `scripts/` drives a group with [`runner::Command`]s, and records
//! every message and decision. CONTRIBUTING.md explains how to add and update them.

mod format;
mod runner;

fn run(name: &str) {
    let path = format!("{}/tests/transcripts/scripts/{name}.txt", env!("CARGO_MANIFEST_DIR"));
    goldenscript::run(&mut runner::Runner::default(), path).expect("the script failed");
}

#[test]
fn election() {
    run("election");
}

#[test]
fn election_split_vote() {
    run("election_split_vote");
}

#[test]
fn election_stale_log() {
    run("election_stale_log");
}

#[test]
fn election_pre_vote() {
    run("election_pre_vote");
}

#[test]
fn leader_transfer() {
    run("leader_transfer");
}

#[test]
fn replication() {
    run("replication");
}

#[test]
fn replication_slow_disk() {
    run("replication_slow_disk");
}

#[test]
fn replication_catch_up() {
    run("replication_catch_up");
}

#[test]
fn replication_conflict() {
    run("replication_conflict");
}

#[test]
fn snapshot() {
    run("snapshot");
}

#[test]
fn membership_learner() {
    run("membership_learner");
}

#[test]
fn membership_joint() {
    run("membership_joint");
}

#[test]
fn membership_removal() {
    run("membership_removal");
}

#[test]
fn read_index() {
    run("read_index");
}

#[test]
fn read_index_deposed_leader() {
    run("read_index_deposed_leader");
}
