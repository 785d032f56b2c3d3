//! The catalog of injected Raft bugs, each with its own rule table.

use raft::{Bug, CORRECT, Rules};
use types::raft::Preset;

use crate::InjectedBug;

mod election;
mod membership;
mod persistence;
mod reads;
mod replication;

macro_rules! bugs {
    ($($name:ident, [$($caught:literal)+], $preset:ident => $of:ident: $wrong:expr;)*) => {
        /// All injected Raft bugs, in the order of the Raft core's modules.
        pub static CATALOG: &[InjectedBug] = &[$(InjectedBug {
            name: stringify!($name),
            caught_by: &[$($caught),+],
            preset: Preset::$preset,
            rules: {
                static RULES: Rules = Rules {
                    $of: $wrong,
                    ..CORRECT
                };
                &RULES
            },
            store: {
                static STORE: raftstore::Rules = raftstore::Rules {
                    raft: &Rules {
                        $of: $wrong,
                        ..CORRECT
                    },
                    ..raftstore::CORRECT
                };
                &STORE
            },
        }),*];
    };
}

// Each entry is `name, [invariants], preset => field of Rules: value`. The name must not change,
// because links and recordings contain it.
bugs! {
    stale_requests_ignored, ["R17"], Etcd =>
        should_respond_to_stale_message: election::ignore_stale_requests;
    vote_cleared_in_same_term, ["R9" "R1"], TinyKv =>
        vote_after_entering_term: election::clear_vote_in_same_term;
    non_voter_starts_election, ["R13"], TinyKv =>
        may_campaign: election::allow_non_voter_campaign;
    election_with_unapplied_conf_change, ["R13"], TinyKv =>
        may_campaign: election::campaign_with_unapplied_change;
    multiple_votes_per_term, ["R9" "R1"], TinyKv =>
        decide_vote: election::grant_multiple_votes;
    logs_not_compared, ["R4" "R6"], TinyKv =>
        decide_vote: election::skip_log_comparison;
    longer_log_wins, ["R4" "R6"], TinyKv =>
        decide_vote: election::compare_log_length_only;
    vote_denied_for_equal_log, ["R17"], TinyKv =>
        decide_vote: election::reject_equal_log;
    any_request_resets_election_timer, ["R17"], TinyKv =>
        should_reset_election_timer: election::reset_timer_on_any_request;
    election_quorum_too_small, ["R1"], TinyKv =>
        vote_result: election::elect_with_half_of_votes;
    election_by_plurality, ["R1"], TinyKv =>
        vote_result: election::elect_with_plurality;
    election_without_joint_quorum, ["R1" "R4"], TinyKv =>
        joint_vote_result: election::elect_without_outgoing_voters;
    stale_votes_counted, ["R1" "R12"], TinyKv =>
        is_vote_current: election::count_stale_votes;
    own_vote_counted_before_persist, ["R12"], TinyKv =>
        is_own_vote_durable: election::count_unpersisted_own_vote;
    append_after_step_down, ["R12"], TinyKv =>
        may_send_entries: replication::send_after_step_down;
    next_index_starts_at_zero, ["R15"], TinyKv =>
        initial_next_index: replication::start_next_index_at_zero;
    prev_log_term_not_checked, ["R3" "R12"], TinyKv =>
        check_log_consistency: replication::skip_prev_term_check;
    conflicting_entries_kept, ["R12" "R10" "R7" "R6" "R3"], TinyKv =>
        decide_log_splice: replication::keep_conflicting_entries;
    log_always_truncated, ["R7" "R6" "R12" "R10"], TinyKv =>
        decide_log_splice: replication::always_truncate;
    follower_acks_last_index, ["R6" "R12"], Mit6824 =>
        bugs: &[Bug::FollowerAcksLastIndex];
    follower_commits_last_index, ["R7" "R5"], Mit6824 =>
        follower_commit_index: replication::commit_to_last_index;
    snapshot_ignored, ["R17" "R13"], TinyKv =>
        decide_snapshot_restore: replication::ignore_snapshot;
    snapshot_keeps_stale_log, ["R7" "R3" "R12"], TinyKv =>
        decide_snapshot_restore: replication::keep_log_on_snapshot;
    stale_snapshot_installed, ["R12" "R7" "R8" "R10" "R6"], TinyKv =>
        decide_snapshot_restore: replication::always_restore_snapshot;
    next_index_not_decreased, ["R17" "R13"], TinyKv =>
        next_index_after_rejection: replication::retry_rejected_index;
    next_index_below_match_index, ["R15"], TinyKv =>
        next_index_after_rejection: replication::back_off_below_match_index;
    commit_quorum_too_small, ["R6" "R14"], TinyKv =>
        quorum_index: replication::commit_with_half_of_voters;
    commit_without_joint_quorum, ["R6" "R14"], TinyKv =>
        joint_quorum_index: replication::commit_without_outgoing_voters;
    old_term_entries_committed, ["R11"], TinyKv =>
        decide_commit: replication::commit_old_term_entries;
    commit_index_not_advanced, ["R17"], TinyKv =>
        decide_commit: replication::never_commit;
    heartbeat_commit_not_clamped, ["R7" "R17" "R13" "R5" "R3"], TinyKv =>
        heartbeat_commit_index: replication::send_unclamped_commit_index;
    commit_index_not_resent, ["R17" "R13"], TinyKv =>
        needs_retransmission: replication::never_resend_commit_index;
    transfer_never_aborted, ["R17" "R13"], TinyKv =>
        bugs: &[Bug::TransferNeverAborted];
    learners_counted_in_quorum, ["R6" "R14" "R13"], TinyKv =>
        counts_toward_quorum: membership::count_learners;
    concurrent_conf_changes, ["R13"], TinyKv =>
        may_propose_conf_change: membership::allow_concurrent_changes;
    pending_conf_change_ignored, ["R13"], TinyKv =>
        bugs: &[Bug::PendingConfChangeIgnored];
    persisted_membership_ignored, ["R13"], TinyKv =>
        membership_at_startup: membership::ignore_persisted_membership;
    snapshot_membership_ignored, ["R13"], TinyKv =>
        bugs: &[Bug::SnapshotMembershipIgnored];
    read_before_first_commit, ["R14"], Etcd =>
        may_serve_reads: reads::read_before_first_commit;
    read_confirmed_by_stale_heartbeat, ["R14"], TinyKv =>
        required_read_round: reads::confirm_read_with_old_round;
    read_without_lease, ["R14"], Etcd =>
        holds_lease: reads::read_without_lease;
    lease_ignores_clock_drift, ["R14"], Etcd =>
        holds_lease: reads::ignore_drift_margin;
    vote_during_lease, ["R14"], Etcd =>
        in_lease: reads::vote_during_lease;
    vote_before_persist, ["R12"], TinyKv =>
        decide_message_release: persistence::vote_before_persist;
    request_vote_before_persist, ["R12"], TinyKv =>
        decide_message_release: persistence::request_vote_before_persist;
    ack_before_persist, ["R12" "R6"], TinyKv =>
        decide_message_release: persistence::ack_before_persist;
    own_entries_counted_before_persist, ["R6" "R12"], TinyKv =>
        bugs: &[Bug::OwnEntriesCountedBeforePersist];
    stale_write_completion_accepted, ["R6" "R12"], TinyKv =>
        durable_index: persistence::trust_stale_write_completion;
    apply_before_persist, ["R10"], TinyKv =>
        max_apply_index: persistence::apply_before_persist;
    committed_entries_skipped, ["R5" "R17"], TinyKv =>
        bugs: &[Bug::CommittedEntriesSkipped];
}
