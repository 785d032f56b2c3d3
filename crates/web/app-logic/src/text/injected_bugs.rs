//! Localized text for injectable bugs. Bug names are stable, and a test checks that each bug has a
//! text.

use i18n::{Key, key};

use crate::text::{Locale, Message};

/// The bugs grouped by chapter. Each item holds the heading's locale key and the bug names.
pub const CHAPTERS: [(Key, &[&str]); 6] = [
    (
        key!("bugs-election"),
        &[
            "stale_requests_ignored",
            "vote_cleared_in_same_term",
            "non_voter_starts_election",
            "election_with_unapplied_conf_change",
            "multiple_votes_per_term",
            "logs_not_compared",
            "longer_log_wins",
            "vote_denied_for_equal_log",
            "any_request_resets_election_timer",
            "election_quorum_too_small",
            "election_by_plurality",
            "election_without_joint_quorum",
            "stale_votes_counted",
            "own_vote_counted_before_persist",
        ],
    ),
    (
        key!("bugs-replication"),
        &[
            "append_after_step_down",
            "next_index_starts_at_zero",
            "prev_log_term_not_checked",
            "conflicting_entries_kept",
            "log_always_truncated",
            "follower_acks_last_index",
            "follower_commits_last_index",
            "snapshot_ignored",
            "snapshot_keeps_stale_log",
            "stale_snapshot_installed",
            "next_index_not_decreased",
            "next_index_below_match_index",
            "commit_quorum_too_small",
            "commit_without_joint_quorum",
            "old_term_entries_committed",
            "commit_index_not_advanced",
            "heartbeat_commit_not_clamped",
            "commit_index_not_resent",
            "transfer_never_aborted",
        ],
    ),
    (
        key!("bugs-membership"),
        &[
            "learners_counted_in_quorum",
            "concurrent_conf_changes",
            "pending_conf_change_ignored",
            "persisted_membership_ignored",
            "snapshot_membership_ignored",
        ],
    ),
    (
        key!("bugs-reads"),
        &[
            "read_before_first_commit",
            "read_confirmed_by_stale_heartbeat",
            "read_without_lease",
            "lease_ignores_clock_drift",
            "vote_during_lease",
        ],
    ),
    (
        key!("bugs-persistence"),
        &[
            "vote_before_persist",
            "request_vote_before_persist",
            "ack_before_persist",
            "own_entries_counted_before_persist",
            "stale_write_completion_accepted",
            "apply_before_persist",
            "committed_entries_skipped",
        ],
    ),
    (
        key!("bugs-merge"),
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
    Message::computed(bug_key(name))
}

/// Describes the effect of an injected bug in one sentence.
#[must_use]
pub fn symptom(locale: &Locale, name: &str) -> String {
    locale.attribute(&bug_key(name), "symptom").unwrap_or_default()
}
