//! The catalog of injected Raft bugs, each with its own rule table.

use raft::{CORRECT, Rules};
use types::raft::Preset;

use crate::InjectedBug;

mod election;
mod membership;
mod persistence;
mod reads;
mod replication;

macro_rules! bugs {
    ($($name:ident = $module:ident::$function:ident:
        $of:ident, [$($caught:literal)+], $preset:ident;)*) => {
        /// All injected Raft bugs, in the order of the Raft core's modules.
        pub static CATALOG: &[InjectedBug] = &[$(InjectedBug {
            name: stringify!($name),
            caught_by: &[$($caught),+],
            preset: Preset::$preset,
            rules: {
                static RULES: Rules = Rules {
                    $of: $module::$function,
                    ..CORRECT
                };
                &RULES
            },
            store: {
                static STORE: raftstore::Rules = raftstore::Rules {
                    raft: &Rules {
                        $of: $module::$function,
                        ..CORRECT
                    },
                    ..raftstore::CORRECT
                };
                &STORE
            },
        }),*];
    };
}

// Each entry is `name = function: replaced rule, [invariants], preset`. The name must not change,
// because links and recordings contain it.
bugs! {
    stale_requests_ignored = election::ignore_stale_requests:
        should_respond_to_stale_message, ["R17"], Etcd;
    vote_cleared_in_same_term = election::clear_vote_in_same_term:
        vote_after_entering_term, ["R9" "R1"], TinyKv;
    non_voter_starts_election = election::allow_non_voter_campaign:
        may_campaign, ["R13"], TinyKv;
    election_with_unapplied_conf_change = election::campaign_with_unapplied_change:
        may_campaign, ["R13"], TinyKv;
    multiple_votes_per_term = election::grant_multiple_votes:
        decide_vote, ["R9" "R1"], TinyKv;
    logs_not_compared = election::skip_log_comparison:
        decide_vote, ["R4" "R6"], TinyKv;
    longer_log_wins = election::compare_log_length_only:
        decide_vote, ["R4" "R6"], TinyKv;
    vote_denied_for_equal_log = election::reject_equal_log:
        decide_vote, ["R17"], TinyKv;
    any_request_resets_election_timer = election::reset_timer_on_any_request:
        should_reset_election_timer, ["R17"], TinyKv;
    election_quorum_too_small = election::elect_with_half_of_votes:
        vote_result, ["R1"], TinyKv;
    election_by_plurality = election::elect_with_plurality:
        vote_result, ["R1"], TinyKv;
    election_without_joint_quorum = election::elect_without_outgoing_voters:
        joint_vote_result, ["R1" "R4"], TinyKv;
    stale_votes_counted = election::count_stale_votes:
        is_vote_current, ["R1" "R12"], TinyKv;
    own_vote_counted_before_persist = election::count_unpersisted_own_vote:
        is_own_vote_durable, ["R12"], TinyKv;
    append_after_step_down = replication::send_after_step_down:
        may_send_entries, ["R12"], TinyKv;
    next_index_starts_at_zero = replication::start_next_index_at_zero:
        initial_next_index, ["R15"], TinyKv;
    prev_log_term_not_checked = replication::skip_prev_term_check:
        check_log_consistency, ["R3" "R12"], TinyKv;
    conflicting_entries_kept = replication::keep_conflicting_entries:
        decide_log_splice, ["R12" "R10" "R7" "R6" "R3"], TinyKv;
    log_always_truncated = replication::always_truncate:
        decide_log_splice, ["R7" "R6" "R12" "R10"], TinyKv;
    follower_acks_last_index = replication::ack_last_index:
        acked_index, ["R6" "R12"], Mit6824;
    follower_commits_last_index = replication::commit_to_last_index:
        follower_commit_index, ["R7" "R5"], Mit6824;
    snapshot_ignored = replication::ignore_snapshot:
        decide_snapshot_restore, ["R17" "R13"], TinyKv;
    snapshot_keeps_stale_log = replication::keep_log_on_snapshot:
        decide_snapshot_restore, ["R7" "R3" "R12"], TinyKv;
    stale_snapshot_installed = replication::always_restore_snapshot:
        decide_snapshot_restore, ["R12" "R7" "R8" "R10" "R6"], TinyKv;
    next_index_not_decreased = replication::retry_rejected_index:
        next_index_after_rejection, ["R17" "R13"], TinyKv;
    next_index_below_match_index = replication::back_off_below_match_index:
        next_index_after_rejection, ["R15"], TinyKv;
    commit_quorum_too_small = replication::commit_with_half_of_voters:
        quorum_index, ["R6" "R14"], TinyKv;
    commit_without_joint_quorum = replication::commit_without_outgoing_voters:
        joint_quorum_index, ["R6" "R14"], TinyKv;
    old_term_entries_committed = replication::commit_old_term_entries:
        decide_commit, ["R11"], TinyKv;
    commit_index_not_advanced = replication::never_commit:
        decide_commit, ["R17"], TinyKv;
    heartbeat_commit_not_clamped = replication::send_unclamped_commit_index:
        heartbeat_commit_index,
        ["R7" "R17" "R13" "R5" "R3"], TinyKv;
    commit_index_not_resent = replication::never_resend_commit_index:
        needs_retransmission, ["R17" "R13"], TinyKv;
    transfer_never_aborted = replication::never_abort_transfer:
        should_abort_transfer, ["R17" "R13"], TinyKv;
    learners_counted_in_quorum = membership::count_learners:
        counts_toward_quorum, ["R6" "R14" "R13"], TinyKv;
    concurrent_conf_changes = membership::allow_concurrent_changes:
        may_propose_conf_change, ["R13"], TinyKv;
    pending_conf_change_ignored = membership::ignore_inherited_change:
        initial_pending_change_index, ["R13"], TinyKv;
    persisted_membership_ignored = membership::ignore_persisted_membership:
        membership_at_startup, ["R13"], TinyKv;
    snapshot_membership_ignored = membership::ignore_snapshot_membership:
        membership_after_snapshot, ["R13"], TinyKv;
    read_before_first_commit = reads::read_before_first_commit:
        may_serve_reads, ["R14"], Etcd;
    read_confirmed_by_stale_heartbeat = reads::confirm_read_with_old_round:
        required_read_round, ["R14"], TinyKv;
    read_without_lease = reads::read_without_lease:
        holds_lease, ["R14"], Etcd;
    lease_ignores_clock_drift = reads::ignore_drift_margin:
        holds_lease, ["R14"], Etcd;
    vote_during_lease = reads::vote_during_lease:
        in_lease, ["R14"], Etcd;
    vote_before_persist = persistence::vote_before_persist:
        decide_message_release, ["R12"], TinyKv;
    request_vote_before_persist = persistence::request_vote_before_persist:
        decide_message_release, ["R12"], TinyKv;
    ack_before_persist = persistence::ack_before_persist:
        decide_message_release, ["R12" "R6"], TinyKv;
    own_entries_counted_before_persist = persistence::count_unpersisted_own_entries:
        leader_match_index, ["R6" "R12"], TinyKv;
    stale_write_completion_accepted = persistence::trust_stale_write_completion:
        durable_index, ["R6" "R12"], TinyKv;
    apply_before_persist = persistence::apply_before_persist:
        max_apply_index, ["R10"], TinyKv;
    committed_entries_skipped = persistence::skip_newly_committed_entries:
        applying_index, ["R5" "R17"], TinyKv;
}
