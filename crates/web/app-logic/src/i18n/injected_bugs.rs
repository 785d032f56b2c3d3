//! Localized text for injectable bugs. Bug names are stable, and a test checks that each bug has a
//! text.

use super::{Locale, Message};

/// The bugs grouped by chapter. Each item holds the heading's locale key and the bug names.
pub const CHAPTERS: [(&str, &[&str]); 6] = [
    (
        "bugs-election",
        &[
            "stale_requests_unanswered",
            "vote_cleared_in_the_same_term",
            "outsiders_campaign",
            "campaigns_with_a_change_unapplied",
            "votes_for_everybody",
            "logs_not_compared",
            "longer_log_wins",
            "equal_log_loses",
            "every_request_resets_the_timer",
            "half_is_a_majority",
            "more_yes_than_no_wins",
            "one_half_of_a_joint_group_elects",
            "old_votes_count",
            "own_vote_counts_before_it_is_durable",
        ],
    ),
    (
        "bugs-replication",
        &[
            "deposed_leader_sends",
            "next_starts_at_zero",
            "prev_not_checked",
            "conflicts_kept",
            "truncates_always",
            "acknowledges_its_last_index",
            "commits_to_its_last_index",
            "snapshot_ignored",
            "snapshot_keeps_the_old_log",
            "snapshot_always_taken",
            "refusal_goes_nowhere",
            "refusal_goes_below_the_match",
            "half_commits",
            "one_half_of_a_joint_group_commits",
            "old_terms_are_counted",
            "nothing_commits",
            "heartbeat_tells_the_raw_commit",
            "lost_news_not_repaired",
            "transfer_never_ends",
        ],
    ),
    (
        "bugs-membership",
        &[
            "learners_count",
            "changes_overtake_each_other",
            "inherited_change_forgotten",
            "disk_membership_ignored",
            "snapshot_membership_ignored",
        ],
    ),
    (
        "bugs-reads",
        &[
            "reads_without_a_commit_of_its_own",
            "read_trusts_an_old_round",
            "reads_without_a_lease",
            "lease_without_a_margin",
            "voters_forget_the_lease",
        ],
    ),
    (
        "bugs-persistence",
        &[
            "vote_given_before_it_is_durable",
            "vote_asked_before_it_is_durable",
            "entries_accepted_before_they_are_durable",
            "own_entries_count_before_they_are_durable",
            "late_write_marks_newer_entries",
            "applied_before_it_is_durable",
            "entries_skipped_when_handed_over",
        ],
    ),
    (
        "bugs-merge",
        &[
            "merge_source_keeps_serving",
            "merge_without_catching_up",
            "merge_without_epoch_check",
            "merge_rolled_back_without_proof",
            "merge_without_sessions",
        ],
    ),
];

/// Whether the UI offers the bug `name` for injection into a store.
#[must_use]
pub fn is_injectable(name: &str) -> bool {
    CHAPTERS.iter().any(|(_, bugs)| bugs.contains(&name))
}

fn bug_key(name: &str) -> String {
    format!("bug-{}", name.replace('_', "-"))
}

/// The title of an injected bug.
#[must_use]
pub fn title(name: &str) -> Message {
    Message::new(bug_key(name))
}

/// Describes the effect of an injected bug in one sentence.
#[must_use]
pub fn symptom(locale: &Locale, name: &str) -> String {
    locale.attribute(&bug_key(name), "symptom").unwrap_or_default()
}
