//! The real Raft code is safe in every state of the small models, and the search detects bugs.

use model_check::{Bounds, LARGE, Model, SMALL, Violation, search};

/// Every model has more states than this, unless the search ends early.
const MIN_STATES: usize = 10_000;

fn assert_safe(model: Model) {
    let report = search(model, &raft::CORRECT);
    if let Some(counterexample) = report.counterexample {
        panic!("{}: {counterexample}", model.name);
    }
    assert!(report.states >= MIN_STATES, "{} has only {} states", model.name, report.states);
}

#[test]
fn small_models_are_safe() {
    for model in SMALL {
        assert_safe(*model);
    }
}

#[test]
fn pre_vote_and_duplicates_each_add_states() {
    let model = *SMALL.iter().find(|model| model.name == "pre-vote").expect("no such model");
    let count_states = |model| search(model, &raft::CORRECT).states;
    let states = count_states(model);
    assert!(count_states(Model { pre_vote: false, ..model }) < states);
    let bounds = Bounds { duplicates: 0, ..model.bounds };
    assert!(count_states(Model { bounds, ..model }) < states);
}

/// Asserts that a model has a counterexample for an injected bug, and returns its length.
fn count_steps_to(violation: Violation, bug: &str, model: &str) -> usize {
    let rules = mutants::find_raft_bug(bug).expect("no such bug").rules;
    let model = SMALL.iter().find(|small| small.name == model).expect("no such model");
    let counterexample = search(*model, rules).counterexample.expect("the bug was not detected");
    assert_eq!(counterexample.violation, violation, "{bug}: {counterexample}");
    counterexample.steps.len()
}

#[test]
fn election_bugs_have_shortest_counterexamples() {
    assert_eq!(count_steps_to(Violation::ElectionQuorum, "election_by_plurality", "election"), 2);
    assert_eq!(count_steps_to(Violation::OneVotePerTerm, "multiple_votes_per_term", "election"), 4);
    assert_eq!(count_steps_to(Violation::ElectionSafety, "append_after_step_down", "election"), 8);
    assert_eq!(count_steps_to(Violation::LeaderCompleteness, "logs_not_compared", "failover"), 10);
}

#[test]
fn membership_bugs_have_shortest_counterexamples() {
    for (bug, violation, steps) in [
        ("persisted_membership_ignored", Violation::MembershipAgreement, 7),
        ("election_without_joint_quorum", Violation::ElectionQuorum, 11),
        ("commit_without_joint_quorum", Violation::CommittedOnQuorum, 14),
        ("learners_counted_in_quorum", Violation::CommittedOnQuorum, 18),
    ] {
        assert_eq!(count_steps_to(violation, bug, "membership"), steps, "{bug}");
    }
}

#[test]
fn replication_bugs_have_shortest_counterexamples() {
    for (bug, violation, model, steps) in [
        ("next_index_below_match_index", Violation::Progress, "replication", 6),
        ("old_term_entries_committed", Violation::CurrentTermCommit, "membership", 9),
        ("heartbeat_commit_not_clamped", Violation::InvalidMessage, "replication", 7),
        ("log_always_truncated", Violation::CommittedImmutable, "membership", 16),
    ] {
        assert_eq!(count_steps_to(violation, bug, model), steps, "{bug}");
    }
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: a million states"]
    fn failover_with_crash_is_safe() {
        let model = LARGE.iter().find(|model| model.name == "failover");
        assert_safe(*model.expect("no such model"));
    }
}
