use strum::VariantArray;

use super::*;

#[test]
fn run_is_deterministic() {
    for profile in [Profile::Store, Profile::MultiRaft] {
        assert_eq!(run(0, profile, None), run(0, profile, None), "{profile}");
    }
}

#[test]
fn combined_profile_sums_individual_profiles() {
    let parts = [Profile::Store, Profile::MultiRaft];
    let parts = parts.map(|profile| run(10, profile, None));
    let all = run(10, Profile::All, None);
    let sum = |field: fn(&SeedReport) -> u64| parts.iter().map(field).sum::<u64>();
    assert_eq!(all.events, sum(|part| part.events));
    let activity = parts.iter().flat_map(|part| part.activity.clone());
    assert_eq!(all.activity, activity.collect());
    let crashes = |report: &SeedReport| report.faults[&faults::FaultKind::Crash];
    assert_eq!(crashes(&all), parts.iter().map(crashes).sum::<u64>());
}

static DROPS_VOTE_REQUESTS: raftstore::Rules =
    raftstore::Rules { bugs: &[raftstore::Bug::VoteRequestsNotSent], ..raftstore::CORRECT };
static ACCEPTS_STALE_HEARTBEATS: scheduler::rules::Rules = scheduler::rules::Rules {
    check_heartbeat: |_| scheduler::rules::HeartbeatVerdict::Fresh,
    ..scheduler::rules::CORRECT
};
pub(crate) const REGISTRIES: RuleRegistries = RuleRegistries {
    stores: raftstore::RuleRegistry::new(|name| {
        (name == "drops_votes").then_some(&DROPS_VOTE_REQUESTS)
    }),
    scheduler: raftstore::RuleRegistry::new(|name| {
        (name == "accepts_stale").then_some(&ACCEPTS_STALE_HEARTBEATS)
    }),
};

pub(crate) fn bug_from_test_registry(name: &'static str) -> InjectedBug {
    InjectedBug { name, preset: None, rule_registries: REGISTRIES }
}

#[test]
fn store_bug_is_reported_with_its_command() {
    let bug = bug_from_test_registry("drops_votes");
    for profile in [Profile::Store, Profile::MultiRaft] {
        assert_eq!(run(3, profile, None).failures, []);
        let report = run(3, profile, Some(bug));
        assert_eq!(report.failures.len(), 1);
        let failure = &report.failures[0];
        // Without RequestVote messages there is no leader, and the cluster cannot converge.
        assert!(failure.what.starts_with("R17"), "{failure}");
        assert_eq!(
            failure.repro_command(Some(bug.name)),
            format!("cargo xtask soak --seeds 3..4 --profile {profile} --trace --rule drops_votes")
        );
    }
    assert_eq!(run(3, Profile::All, Some(bug)).failures.len(), 2);
}

#[test]
fn scheduler_bug_runs_only_in_multiraft() {
    let bug = bug_from_test_registry("accepts_stale");
    assert_ne!(run(0, Profile::MultiRaft, Some(bug)).events, 0);
    assert_eq!(run(0, Profile::Store, Some(bug)).events, 0);
}

#[test]
fn bug_runs_only_in_profiles_that_use_its_rule() {
    use Profile::{All, MultiRaft, Store};
    let runs_in = |bug: InjectedBug| {
        Vec::from_iter(Profile::VARIANTS.iter().copied().filter(|profile| bug.can_run_in(*profile)))
    };
    assert_eq!(runs_in(bug_from_test_registry("drops_votes")), [Store, MultiRaft, All]);
    assert_eq!(runs_in(bug_from_test_registry("accepts_stale")), [MultiRaft, All]);
    assert_eq!(runs_in(bug_from_test_registry("unknown")), []);
}

fn assert_liveness_runs_pass(seeds: std::ops::Range<u64>) {
    for seed in seeds {
        assert_eq!(run(seed, Profile::Liveness, None).failures, []);
    }
}

#[test]
fn liveness_runs_pass() {
    assert_liveness_runs_pass(0..12);
}

#[test]
#[ignore = "slow: more seeds"]
fn many_liveness_runs_pass() {
    assert_liveness_runs_pass(12..150);
}
