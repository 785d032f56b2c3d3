//! Reported scripts in which a fault and a second request meet, under the request oracle.

use frames::Frame;
use mutants::RULE_REGISTRIES;
use scenario::{Changes, Line, Run, Scenario};
use soak::RequestOracle;
use types::{admin::AdminState, time::US_PER_MS};

/// Runs the comma-separated lines of `script` on five stores, of which S1 leads.
fn play(replicas: u64, script: &str) {
    play_with(&format!("replicas = {replicas}"), script);
}

fn play_with(settings: &str, script: &str) {
    play_exactly(
        &format!(r#"preset = "raft", scheduler = "on", {settings}"#),
        &format!("campaign S1, leads(S1), run 1 s, {script}"),
    );
}

fn play_mit6824(seed: u64, script: &str) -> Frame {
    play_exactly(
        &format!(r#"preset = "mit6824", scheduler = "on", seed = {seed}"#),
        &format!("campaign S1, leads(S1), put a = 1, run 1 s, {script}"),
    )
}

/// Returns the last frame.
fn play_exactly(settings: &str, script: &str) -> Frame {
    let lines: Vec<&str> = script.split(", ").collect();
    let file = format!("settings = {{ {settings} }}\nbefore = {lines:?}");
    let scenario = Scenario::read("case", &file).expect("invalid script");

    let settings = scenario.settings(&Changes::new()).expect("invalid settings");
    let mut run = Run::new(settings, RULE_REGISTRIES);
    let mut oracle = RequestOracle::default();
    for line in &scenario.before {
        let ms = match line {
            Line::Run(us) => us / US_PER_MS,
            line => run.execute(line).map(|()| 0).expect("the line failed"),
        };
        assert_eq!(oracle.run_ms(run.sim_mut(), ms), Ok(()));
    }
    run.frame()
}

#[test]
fn added_store_that_crashed_stays_after_a_transfer() {
    play(
        3,
        "add S4 via scheduler, run 50 ms, crash S4, run 20 ms, restart S4, \
         transfer S2 via scheduler, run 20 s, leads(S2), members(R1) = S1 S2 S3 S4",
    );
}

#[test]
fn splits_without_a_majority_both_happen() {
    play(
        5,
        "crash S1 S2 S3, split m, run 300 ms, split e, run 300 ms, restart S1 S2 S3, run 8 s, \
         regions = 3",
    );
}

#[test]
fn voters_change_while_an_old_leader_is_cut_off() {
    play(
        5,
        "partition S1 | S2 S3 S4 S5, campaign S2, leads(S2), run 1 s, \
         change R1 to S1 S3 S4 S5, run 3 s, members(R1) = S1 S3 S4 S5",
    );
}

#[test]
fn new_leader_is_removed() {
    play(
        5,
        "put a = 1, run 1 s, compact S1, run 1 s, transfer S2, leads(S2), \
         remove S2 via scheduler, run 3 s, members(R1) = S1 S3 S4 S5",
    );
}

#[test]
fn split_does_not_wait_for_a_paused_leader() {
    play(
        5,
        "put a = 1, run 1 s, compact S1, pause S1, run 2 s, split m, run 2 s, \
         regions = 2 within 1 ms",
    );
}

#[test]
fn region_of_a_new_leader_is_merged() {
    play(
        5,
        "split m, run 1 s, change R2 to S2 S3 S4 S5, run 3 s, compact S1, run 1 s, transfer S2, \
         leads(S2), run 1 s, transfer S1, merge R1 into R2, run 5 s, regions = 1",
    );
}

#[test]
fn dead_region_does_not_delay_repair_after_a_scheduler_restart() {
    play_with(
        r#"replicas = 3, repair = "on", store_down_ms = 10000"#,
        "split m, run 1 s, change R2 to S3 S4 S5, run 3 s, crash S3 S4, run 1 s, \
         crash scheduler, restart scheduler, members(R1) = S1 S2 S5 within 15 s",
    );
}

/// The outgoing voter is still a member, but cannot take over.
#[test]
fn only_incoming_voter_is_not_removed() {
    play(
        3,
        "change R1 to S1, run 3 s, change R1 to S2, run 80 ms, \
         remove S2 via S1, run 3 s, members(R1) = S2",
    );
}

/// Asserts that the request at `index` has ended, and is done if and only if it `took_effect`.
#[track_caller]
fn assert_result(frame: &Frame, index: usize, took_effect: bool) {
    let state = frame.admin[index].state;
    assert!(state.is_final(), "{state:?}");
    assert_eq!(state == AdminState::Done, took_effect, "{state:?}");
}

/// The store saves a compaction after 50 ms. The crash comes before, during and after that write.
#[test]
fn own_compaction_is_done_only_if_it_was_saved() {
    let mut outcomes = Vec::new();
    for ms in [20].into_iter().chain(48..60) {
        let script = format!(
            "put a = 2, run 1 s, compact S3, truncated(S3) >= 1, run {ms} ms, crash S3, \
             restart S3, run 1 s"
        );
        let frame = play_mit6824(1, &script);
        let is_compacted = frame.stores[2].truncated.index.get() > 0;
        assert_result(&frame, 1, is_compacted);
        outcomes.push(is_compacted);
    }
    assert!(outcomes.contains(&true) && outcomes.contains(&false), "{outcomes:?}");
}

#[test]
fn own_compaction_needs_no_quorum() {
    let frame = play_mit6824(1, "put a = 2, run 1 s, crash S1 S2 S4, compact S3, run 200 ms");
    assert_result(&frame, 1, true);
}

/// S2 appends nothing, so the split in the log of S1 is not overwritten, and S1 can win again.
#[test]
fn split_in_an_old_leaders_log_has_not_failed() {
    let script = "partition S1 | S2 S3 S4 S5, split m via S1, run 200 ms, campaign S2, leads(S2), \
                  run 1 s, crash S1 S2, heal, restart S1, run 50 ms, campaign S1, run 2 s, \
                  put a = 2, run 4 s";
    let mut outcomes = Vec::new();
    for seed in 1..=10 {
        let frame = play_mit6824(seed, script);
        let is_split = frame.regions.len() == 2;
        assert_result(&frame, 1, is_split);
        outcomes.push(is_split);
    }
    assert!(outcomes.contains(&true) && outcomes.contains(&false), "{outcomes:?}");
}

#[test]
fn split_in_an_old_leaders_log_holds_up_no_other() {
    let script = "partition S1 | S2 S3 S4 S5, split m via S1, run 200 ms, campaign S2, leads(S2), \
                  run 1 s, heal, run 1 s, split e, run 2 s";
    let frame = play_mit6824(1, script);
    assert_result(&frame, 1, false);
    assert_result(&frame, 3, true);
}
