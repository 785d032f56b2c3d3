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
    stale_requests_unanswered = election::ignore_stale_requests:
        should_respond_to_stale_message, ["R17"], Etcd;
    vote_cleared_in_the_same_term = election::clear_vote_in_same_term:
        vote_after_entering_term, ["R9" "R1"], TinyKv;
    outsiders_campaign = election::allow_non_voter_campaign:
        may_campaign, ["R13"], TinyKv;
    campaigns_with_a_change_unapplied = election::campaign_with_unapplied_change:
        may_campaign, ["R13"], TinyKv;
    votes_for_everybody = election::grant_multiple_votes:
        decide_vote, ["R9" "R1"], TinyKv;
    logs_not_compared = election::skip_log_comparison:
        decide_vote, ["R4" "R6"], TinyKv;
    longer_log_wins = election::compare_log_length_only:
        decide_vote, ["R4" "R6"], TinyKv;
    equal_log_loses = election::reject_equal_log:
        decide_vote, ["R17"], TinyKv;
    every_request_resets_the_timer = election::reset_timer_on_any_request:
        should_reset_election_timer, ["R17"], TinyKv;
    half_is_a_majority = election::elect_with_half_of_votes:
        vote_result, ["R1"], TinyKv;
    more_yes_than_no_wins = election::elect_with_plurality:
        vote_result, ["R1"], TinyKv;
    one_half_of_a_joint_group_elects = election::elect_without_outgoing_voters:
        joint_vote_result, ["R1" "R4"], TinyKv;
    old_votes_count = election::count_stale_votes:
        is_vote_current, ["R1" "R12"], TinyKv;
    own_vote_counts_before_it_is_durable = election::count_unpersisted_own_vote:
        is_own_vote_durable, ["R12"], TinyKv;
    deposed_leader_sends = replication::send_after_step_down:
        may_send_entries, ["R12"], TinyKv;
    next_starts_at_zero = replication::start_next_index_at_zero:
        initial_next_index, ["R15"], TinyKv;
    prev_not_checked = replication::skip_prev_term_check:
        check_log_consistency, ["R3" "R12"], TinyKv;
    conflicts_kept = replication::keep_conflicting_entries:
        decide_log_splice, ["R12" "R10" "R7" "R6" "R3"], TinyKv;
    truncates_always = replication::always_truncate:
        decide_log_splice, ["R7" "R6" "R12" "R10"], TinyKv;
    acknowledges_its_last_index = replication::ack_last_index:
        acked_index, ["R6" "R12"], Mit6824;
    commits_to_its_last_index = replication::commit_to_last_index:
        follower_commit_index, ["R7" "R5"], Mit6824;
    snapshot_ignored = replication::ignore_snapshot:
        decide_snapshot_restore, ["R17" "R13"], TinyKv;
    snapshot_keeps_the_old_log = replication::keep_log_on_snapshot:
        decide_snapshot_restore, ["R7" "R3" "R12"], TinyKv;
    snapshot_always_taken = replication::always_restore_snapshot:
        decide_snapshot_restore, ["R12" "R7" "R8" "R10" "R6"], TinyKv;
    refusal_goes_nowhere = replication::retry_rejected_index:
        next_index_after_rejection, ["R17" "R13"], TinyKv;
    refusal_goes_below_the_match = replication::back_off_below_match_index:
        next_index_after_rejection, ["R15"], TinyKv;
    half_commits = replication::commit_with_half_of_voters:
        quorum_index, ["R6" "R14"], TinyKv;
    one_half_of_a_joint_group_commits = replication::commit_without_outgoing_voters:
        joint_quorum_index, ["R6" "R14"], TinyKv;
    old_terms_are_counted = replication::commit_old_term_entries:
        decide_commit, ["R11"], TinyKv;
    nothing_commits = replication::never_commit:
        decide_commit, ["R17"], TinyKv;
    heartbeat_tells_the_raw_commit = replication::send_unclamped_commit_index:
        heartbeat_commit_index,
        ["R7" "R17" "R13" "R5" "R3"], TinyKv;
    lost_news_not_repaired = replication::never_resend_commit_index:
        needs_retransmission, ["R17" "R13"], TinyKv;
    transfer_never_ends = replication::never_abort_transfer:
        should_abort_transfer, ["R17" "R13"], TinyKv;
    learners_count = membership::count_learners:
        counts_toward_quorum, ["R6" "R14" "R13"], TinyKv;
    changes_overtake_each_other = membership::allow_concurrent_changes:
        may_propose_conf_change, ["R13"], TinyKv;
    inherited_change_forgotten = membership::ignore_inherited_change:
        initial_pending_change_index, ["R13"], TinyKv;
    disk_membership_ignored = membership::ignore_persisted_membership:
        membership_at_startup, ["R13"], TinyKv;
    snapshot_membership_ignored = membership::ignore_snapshot_membership:
        membership_after_snapshot, ["R13"], TinyKv;
    reads_without_a_commit_of_its_own = reads::read_before_first_commit:
        may_serve_reads, ["R14"], Etcd;
    read_trusts_an_old_round = reads::confirm_read_with_old_round:
        required_read_round, ["R14"], TinyKv;
    reads_without_a_lease = reads::read_without_lease:
        holds_lease, ["R14"], Etcd;
    lease_without_a_margin = reads::ignore_drift_margin:
        holds_lease, ["R14"], Etcd;
    voters_forget_the_lease = reads::vote_during_lease:
        in_lease, ["R14"], Etcd;
    vote_given_before_it_is_durable = persistence::vote_before_persist:
        decide_message_release, ["R12"], TinyKv;
    vote_asked_before_it_is_durable = persistence::request_vote_before_persist:
        decide_message_release, ["R12"], TinyKv;
    entries_accepted_before_they_are_durable = persistence::ack_before_persist:
        decide_message_release, ["R12" "R6"], TinyKv;
    own_entries_count_before_they_are_durable = persistence::count_unpersisted_own_entries:
        leader_match_index, ["R6" "R12"], TinyKv;
    late_write_marks_newer_entries = persistence::trust_stale_write_completion:
        durable_index, ["R6" "R12"], TinyKv;
    applied_before_it_is_durable = persistence::apply_before_persist:
        max_apply_index, ["R10"], TinyKv;
    entries_skipped_when_handed_over = persistence::skip_newly_committed_entries:
        applying_index, ["R5" "R17"], TinyKv;
}
