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
    ($($name:ident, $preset:ident => $of:ident: $wrong:expr;)*) => {
        /// All injected Raft bugs, in the order of the Raft core's modules.
        pub static CATALOG: &[InjectedBug] = &[$(InjectedBug {
            name: stringify!($name),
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

// Each entry is `name, preset => field of Rules: value`. The name must not change,
// because links and recordings contain it.
bugs! {
    stale_requests_ignored, Etcd =>
        should_respond_to_stale_message: election::ignore_stale_requests;
    vote_cleared_in_same_term, TinyKv =>
        vote_after_entering_term: election::clear_vote_in_same_term;
    non_voter_starts_election, TinyKv =>
        may_campaign: election::allow_non_voter_campaign;
    election_with_unapplied_conf_change, TinyKv =>
        may_campaign: election::campaign_with_unapplied_change;
    multiple_votes_per_term, TinyKv =>
        decide_vote: election::grant_multiple_votes;
    logs_not_compared, TinyKv =>
        decide_vote: election::skip_log_comparison;
    longer_log_wins, TinyKv =>
        decide_vote: election::compare_log_length_only;
    vote_denied_for_equal_log, TinyKv =>
        decide_vote: election::reject_equal_log;
    any_request_resets_election_timer, TinyKv =>
        should_reset_election_timer: election::reset_timer_on_any_request;
    election_quorum_too_small, TinyKv =>
        vote_result: election::elect_with_half_of_votes;
    election_by_plurality, TinyKv =>
        vote_result: election::elect_with_plurality;
    election_without_joint_quorum, TinyKv =>
        joint_vote_result: election::elect_without_outgoing_voters;
    stale_votes_counted, TinyKv =>
        bugs: &[Bug::StaleVotesCounted];
    own_vote_counted_before_persist, TinyKv =>
        is_own_vote_durable: election::count_unpersisted_own_vote;
    append_after_step_down, TinyKv =>
        bugs: &[Bug::AppendAfterStepDown];
    next_index_starts_at_zero, TinyKv =>
        initial_next_index: replication::start_next_index_at_zero;
    prev_log_term_not_checked, TinyKv =>
        check_log_consistency: replication::skip_prev_term_check;
    conflicting_entries_kept, TinyKv =>
        decide_log_splice: replication::keep_conflicting_entries;
    log_always_truncated, TinyKv =>
        decide_log_splice: replication::always_truncate;
    follower_commits_last_index, Mit6824 =>
        bugs: &[Bug::FollowerCommitsLastIndex];
    snapshot_ignored, TinyKv =>
        decide_snapshot_restore: replication::ignore_snapshot;
    snapshot_keeps_stale_log, TinyKv =>
        decide_snapshot_restore: replication::keep_log_on_snapshot;
    stale_snapshot_installed, TinyKv =>
        decide_snapshot_restore: replication::always_restore_snapshot;
    next_index_not_decreased, TinyKv =>
        next_index_after_rejection: replication::retry_rejected_index;
    next_index_below_match_index, TinyKv =>
        next_index_after_rejection: replication::back_off_below_match_index;
    commit_quorum_too_small, TinyKv =>
        quorum_index: replication::commit_with_half_of_voters;
    commit_without_joint_quorum, TinyKv =>
        joint_quorum_index: replication::commit_without_outgoing_voters;
    old_term_entries_committed, TinyKv =>
        decide_commit: replication::commit_old_term_entries;
    commit_index_not_advanced, TinyKv =>
        decide_commit: replication::never_commit;
    heartbeat_commit_not_clamped, TinyKv =>
        heartbeat_commit_index: replication::send_unclamped_commit_index;
    commit_index_not_resent, TinyKv =>
        needs_retransmission: replication::never_resend_commit_index;
    transfer_never_aborted, TinyKv =>
        bugs: &[Bug::TransferNeverAborted];
    learners_counted_in_quorum, TinyKv =>
        bugs: &[Bug::LearnersCountedInQuorum];
    concurrent_conf_changes, TinyKv =>
        may_propose_conf_change: membership::allow_concurrent_changes;
    persisted_membership_ignored, TinyKv =>
        membership_at_startup: membership::ignore_persisted_membership;
    snapshot_membership_ignored, TinyKv =>
        bugs: &[Bug::SnapshotMembershipIgnored];
    read_before_first_commit, Etcd =>
        may_serve_reads: reads::read_before_first_commit;
    read_confirmed_by_stale_heartbeat, TinyKv =>
        required_read_round: reads::confirm_read_with_old_round;
    read_without_lease, Etcd =>
        holds_lease: reads::read_without_lease;
    lease_ignores_clock_drift, Etcd =>
        bugs: &[Bug::LeaseIgnoresClockDrift];
    vote_during_lease, Etcd =>
        in_lease: reads::vote_during_lease;
    vote_before_persist, TinyKv =>
        decide_message_release: persistence::vote_before_persist;
    request_vote_before_persist, TinyKv =>
        decide_message_release: persistence::request_vote_before_persist;
    ack_before_persist, TinyKv =>
        decide_message_release: persistence::ack_before_persist;
    stale_write_completion_accepted, TinyKv =>
        durable_index: persistence::trust_stale_write_completion;
    apply_before_persist, TinyKv =>
        max_apply_index: persistence::apply_before_persist;
    committed_entries_skipped, TinyKv =>
        bugs: &[Bug::CommittedEntriesSkipped];
}
