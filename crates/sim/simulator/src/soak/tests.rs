use strum::VariantArray;

use super::*;

#[test]
fn run_is_deterministic() {
    for profile in [Profile::Store, Profile::MultiRaft, Profile::Raft] {
        assert_eq!(run(0, profile, None), run(0, profile, None), "{profile}");
    }
}

#[test]
fn combined_profile_sums_individual_profiles() {
    let parts = [Profile::Store, Profile::MultiRaft, Profile::Raft];
    let parts = parts.map(|profile| run(10, profile, None));
    let all = run(10, Profile::All, None);
    let sum = |field: fn(&SeedReport) -> u64| parts.iter().map(field).sum::<u64>();
    assert_eq!(all.events, sum(|part| part.events));
    let activity = parts.iter().flat_map(|part| part.activity.clone());
    assert_eq!(all.activity, activity.collect());
    let crashes = |report: &SeedReport| report.faults[&crate::FaultKind::Crash];
    assert_eq!(crashes(&all), parts.iter().map(crashes).sum::<u64>());
}

#[test]
fn injected_raft_bug_reports_failure_and_trace() {
    let rules: &'static Rules = {
        static RULES: Rules =
            Rules { decide_commit: |_| raft::rules::CommitVerdict::Unchanged, ..raft::CORRECT };
        &RULES
    };
    let bug = InjectedBug {
        name: "commit_index_not_advanced",
        raft: Some(InjectedRaftBug { preset: Preset::TinyKv, rules }),
        rule_registries: RuleRegistries::default(),
    };
    let report = run(1, Profile::All, Some(bug));
    assert_eq!(report.failures.len(), 1);
    let failure = &report.failures[0];
    assert_eq!(failure.profile, Profile::Raft);
    assert_eq!(failure.to_string().lines().count(), 1, "{failure}");
    assert!(!failure.trace.is_empty());
    assert_eq!(
        failure.repro_command(Some(bug.name)),
        "cargo xtask soak --seeds 1..2 --profile raft --trace --rule commit_index_not_advanced"
    );
}

static DROPS_VOTE_REQUESTS: raftstore::Rules =
    raftstore::Rules { bugs: &[raftstore::Bug::VoteRequestsNotSent], ..raftstore::CORRECT };
static ADDS_VOTERS_DIRECTLY: raftstore::Rules =
    raftstore::Rules { bugs: &[raftstore::Bug::VoterAddedWithoutCatchingUp], ..raftstore::CORRECT };
static ACCEPTS_STALE_HEARTBEATS: scheduler::rules::Rules = scheduler::rules::Rules {
    check_heartbeat: |_| scheduler::rules::HeartbeatVerdict::Fresh,
    ..scheduler::rules::CORRECT
};
pub(super) const REGISTRIES: RuleRegistries = RuleRegistries {
    stores: raftstore::RuleRegistry::new(|name| match name {
        "drops_votes" => Some(&DROPS_VOTE_REQUESTS),
        "adds_voters_directly" => Some(&ADDS_VOTERS_DIRECTLY),
        _ => None,
    }),
    scheduler: raftstore::RuleRegistry::new(|name| {
        (name == "accepts_stale").then_some(&ACCEPTS_STALE_HEARTBEATS)
    }),
};

pub(super) fn bug_from_test_registry(name: &'static str) -> InjectedBug {
    InjectedBug { name, raft: None, rule_registries: REGISTRIES }
}

#[test]
fn store_bug_fails_clusters_and_skips_raw_groups() {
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
    assert_eq!(run(3, Profile::Raft, Some(bug)).events, 0);
    assert_eq!(run(3, Profile::All, Some(bug)).failures.len(), 2);
}

#[test]
fn scheduler_bug_runs_only_in_multiraft() {
    let bug = bug_from_test_registry("accepts_stale");
    assert_ne!(run(0, Profile::MultiRaft, Some(bug)).events, 0);
    assert_eq!(run(0, Profile::Store, Some(bug)).events, 0);
    assert_eq!(run(0, Profile::Raft, Some(bug)).events, 0);
}

#[test]
fn bug_runs_only_in_profiles_that_use_its_rule() {
    use Profile::{All, MultiRaft, Raft, Store};
    let runs_in = |bug: InjectedBug| {
        Vec::from_iter(Profile::VARIANTS.iter().copied().filter(|profile| bug.can_run_in(*profile)))
    };
    assert_eq!(runs_in(bug_from_test_registry("drops_votes")), [Store, MultiRaft, All]);
    assert_eq!(runs_in(bug_from_test_registry("accepts_stale")), [MultiRaft, All]);
    assert_eq!(runs_in(bug_from_test_registry("unknown")), []);
    let raft_bug = InjectedBug {
        raft: Some(InjectedRaftBug { preset: Preset::Etcd, rules: &raft::CORRECT }),
        ..bug_from_test_registry("unknown")
    };
    assert_eq!(runs_in(raft_bug), [Raft, All]);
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
