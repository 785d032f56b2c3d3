//! Tests that exporting a recording as a scenario and running it reproduces the same run.

use frames::action::Action;
use mutants::RULE_REGISTRIES;
use proptest::prelude::*;
use scenario::{Line, Run, Scenario, export_recording, run};
use types::{id::StoreId, settings::Settings};

/// Instructions for the property test to choose from.
const INSTRUCTIONS: [&str; 49] = [
    "crash S1",
    "crash S2 S3",
    "restart S1",
    "restart S2",
    "pause S4",
    "resume S4",
    "campaign S2",
    "transfer S3 via S1",
    "transfer S3 via scheduler",
    "partition S1 S2 | S3 S4 S5",
    "heal",
    "put colour = \"red\" \\ blue",
    "put pear = 2 via S1",
    "append 列表 = 一",
    "get colour",
    "follower-get colour via S2",
    "stale-get colour via S3",
    "delete colour",
    "set loss_permille = 100",
    "inject longer_log_wins into S4 S5",
    "correct S4",
    "compact S1",
    "split",
    "split m",
    "split f via S1",
    "add S5 via scheduler",
    "remove S5 via scheduler",
    "drop S1 -> S2",
    "hold S1 -> S2",
    "release S1 -> S2",
    "block S1 -> S2, S1 -> scheduler",
    "fill S3",
    "stall S2",
    "slow-clock S2",
    "fast-clock S3",
    "reset-clock S2",
    "change R1 to S3 S4 S5",
    "change R1 to S1 S2 S3 via S1",
    "link S1 S2: latency_ms_min = 50, latency_ms_max = 60",
    "link S1 -> S2",
    "clog S1 -> S4",
    "clear-route-cache",
    "recover R1",
    "crash-before-vote S2",
    "crash-after-append S3",
    "crash-in-snapshot S4",
    "cancel-crash S2",
    "workload per_second = 10, keys = 1",
    "workload off",
];

fn settings_with_seed(seed: u64) -> Settings {
    Settings { seed, scheduler: true, latency_ms_min: 1, latency_ms_max: 5, ..Settings::default() }
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        ..ProptestConfig::with_cases(48)
    })]

    #[test]
    fn exported_scenario_reproduces_run(
        script in prop::collection::vec(
            (prop::sample::select(&INSTRUCTIONS[..]), 0..900_000_u64),
            1..16,
        ),
        seed in 1..1_000_u64,
    ) {
        let mut author = Run::new(settings_with_seed(seed), RULE_REGISTRIES);
        author.execute(&Line::Run(1_500_000)).expect("failed to advance time");
        for (line, us) in script {
            let line = Line::try_from(line.to_owned()).expect("invalid line");
            // Ignore instructions that are invalid in the current state.
            drop(author.execute(&line));
            author.execute(&Line::Run(us)).expect("failed to advance time");
        }
        let recording = author.recording().expect("failed to record");
        let text = export_recording(&recording, RULE_REGISTRIES);
        let (_, after_head) = text.split_once("\nsettings").expect("missing settings");
        prop_assert!(!after_head.contains('#'), "{text}");
        let scenario = Scenario::read("written", &text);
        let scenario = scenario.unwrap_or_else(|error| panic!("{error}\n{text}"));
        let again = run(&scenario, RULE_REGISTRIES, |_| ());
        let again = again.unwrap_or_else(|error| panic!("{error}\n{text}")).recording;
        prop_assert_eq!(again.segments[0].end, recording.segments[0].end, "{}", text);
    }
}

#[test]
fn export_of_resumed_run_has_warning_and_relative_times() {
    let mut author = Run::new(settings_with_seed(1), RULE_REGISTRIES);
    author.execute(&Line::Run(5_000_000)).expect("failed to advance time");
    author.sim_mut().reload();
    author.execute(&Line::Run(250_000)).expect("failed to advance time");
    let recording = author.recording().expect("failed to record");
    let text = export_recording(&recording, RULE_REGISTRIES);
    assert!(text.contains("# A scenario starts with a new cluster"), "{text}");
    assert!(text.contains("\"run 250 ms\""), "{text}");
}

#[test]
fn unsupported_action_is_exported_as_comment() {
    let mut author = Run::new(settings_with_seed(1), RULE_REGISTRIES);
    let removed = author.sim_mut().act(Action::RemoveStore { store: StoreId::new(5) });
    removed.expect("failed to remove a store");
    let recording = author.recording().expect("failed to record");
    let text = export_recording(&recording, RULE_REGISTRIES);
    assert!(text.contains("# Not supported in scenarios: a store was removed"), "{text}");
    assert!(Scenario::read("written", &text).is_ok(), "{text}");
}

#[test]
fn split_via_store_requires_key() {
    assert!(Line::try_from("split via S1".to_owned()).is_err());
}

#[test]
fn clog_and_unclog_keep_other_overrides() {
    let mut author = Run::new(settings_with_seed(1), RULE_REGISTRIES);
    let mut links_after = |line: &str| {
        let line = Line::try_from(line.to_owned()).expect("invalid line");
        author.execute(&line).expect("failed to execute");
        author.frame().links
    };
    let lossy = links_after("link S1 -> S2: loss_permille = 300");
    let clogged = links_after("clog S1 -> S2")[0].plan;
    assert!(clogged.clogged);
    assert_eq!(clogged.loss_permille, 300);
    assert_eq!(links_after("unclog S1 -> S2"), lossy);

    links_after("clog S2 -> S1");
    assert_eq!(links_after("unclog S2 -> S1"), lossy);
}
