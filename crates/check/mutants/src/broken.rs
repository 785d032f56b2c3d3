//! The catalog of injected Raft bugs, each with its own rule table.

use raft::{CORRECT, Rules};
use types::raft::Preset;

use crate::InjectedBug;

mod election;
mod membership;
mod persistence;
mod reads;
mod replication;

macro_rules! broken {
    ($($module:ident::$name:ident: $of:ident, [$($caught:literal)+], $preset:ident;)*) => {
        /// All injected Raft bugs, in the order of the Raft core's modules.
        pub static CATALOG: &[InjectedBug] = &[$(InjectedBug {
            name: stringify!($name),
            of: stringify!($of),
            caught_by: &[$($caught),+],
            preset: Preset::$preset,
            rules: {
                static RULES: Rules = Rules {
                    $of: $module::$name,
                    ..CORRECT
                };
                &RULES
            },
            store: {
                static STORE: raftstore::Rules = raftstore::Rules {
                    raft: &Rules {
                        $of: $module::$name,
                        ..CORRECT
                    },
                    ..raftstore::CORRECT
                };
                &STORE
            },
        }),*];
    };
}

broken! {
    election::stale_requests_unanswered: answers_stale, ["R17"], Etcd;
    election::vote_cleared_in_the_same_term: vote_in_term, ["R9" "R1"], TinyKv;
    election::outsiders_campaign: may_campaign, ["R13"], TinyKv;
    election::campaigns_with_a_change_unapplied: may_campaign, ["R13"], TinyKv;
    election::votes_for_everybody: decide_vote, ["R9" "R1"], TinyKv;
    election::logs_not_compared: decide_vote, ["R4" "R6"], TinyKv;
    election::longer_log_wins: decide_vote, ["R4" "R6"], TinyKv;
    election::equal_log_loses: decide_vote, ["R17"], TinyKv;
    election::every_request_resets_the_timer: vote_resets_timer, ["R17"], TinyKv;
    election::half_is_a_majority: vote_result, ["R1"], TinyKv;
    election::more_yes_than_no_wins: vote_result, ["R1"], TinyKv;
    election::one_half_of_a_joint_group_elects: joint_vote_result, ["R1" "R4"], TinyKv;
    election::old_votes_count: vote_counts, ["R1" "R12"], TinyKv;
    election::own_vote_counts_before_it_is_durable: own_vote_counts, ["R12"], TinyKv;
    replication::deposed_leader_sends: sends_entries, ["R12"], TinyKv;
    replication::next_starts_at_zero: next_at_election, ["R15"], TinyKv;
    replication::prev_not_checked: check_prev, ["R3" "R12"], TinyKv;
    replication::conflicts_kept: splice, ["R12" "R10" "R7" "R6" "R3"], TinyKv;
    replication::truncates_always: splice, ["R7" "R6" "R12" "R10"], TinyKv;
    replication::acknowledges_its_last_index: acknowledged, ["R6" "R12"], Mit6824;
    replication::commits_to_its_last_index: follower_commit, ["R7" "R5"], Mit6824;
    replication::snapshot_ignored: decide_snapshot, ["R17" "R13"], TinyKv;
    replication::snapshot_keeps_the_old_log: decide_snapshot, ["R7" "R3" "R12"], TinyKv;
    replication::snapshot_always_taken: decide_snapshot, ["R12" "R7" "R8" "R10" "R6"], TinyKv;
    replication::refusal_goes_nowhere: next_after_refusal, ["R17" "R13"], TinyKv;
    replication::refusal_goes_below_the_match: next_after_refusal, ["R15"], TinyKv;
    replication::half_commits: reached, ["R6" "R14"], TinyKv;
    replication::one_half_of_a_joint_group_commits: jointly_reached, ["R6" "R14"], TinyKv;
    replication::old_terms_are_counted: leader_commit, ["R11"], TinyKv;
    replication::nothing_commits: leader_commit, ["R17"], TinyKv;
    replication::heartbeat_tells_the_raw_commit: heartbeat_commit,
        ["R7" "R17" "R13" "R5" "R3"], TinyKv;
    replication::lost_news_not_repaired: needs_repair, ["R17" "R13"], TinyKv;
    replication::transfer_never_ends: ends_transfer, ["R17" "R13"], TinyKv;
    membership::learners_count: is_counted, ["R6" "R14" "R13"], TinyKv;
    membership::changes_overtake_each_other: may_propose_change, ["R13"], TinyKv;
    membership::inherited_change_forgotten: pending_at_election, ["R13"], TinyKv;
    membership::disk_membership_ignored: members_at_start, ["R13"], TinyKv;
    membership::snapshot_membership_ignored: members_after_snapshot, ["R13"], TinyKv;
    reads::reads_without_a_commit_of_its_own: may_answer_reads, ["R14"], Etcd;
    reads::read_trusts_an_old_round: read_waits_for, ["R14"], TinyKv;
    reads::reads_without_a_lease: holds_lease, ["R14"], Etcd;
    reads::lease_without_a_margin: holds_lease, ["R14"], Etcd;
    reads::voters_forget_the_lease: in_lease, ["R14"], Etcd;
    persistence::vote_given_before_it_is_durable: release, ["R12"], TinyKv;
    persistence::vote_asked_before_it_is_durable: release, ["R12"], TinyKv;
    persistence::entries_accepted_before_they_are_durable: release, ["R12" "R6"], TinyKv;
    persistence::own_entries_count_before_they_are_durable: own_match, ["R6" "R12"], TinyKv;
    persistence::late_write_marks_newer_entries: durable, ["R6" "R12"], TinyKv;
    persistence::applied_before_it_is_durable: may_apply, ["R10"], TinyKv;
    persistence::entries_skipped_when_handed_over: handed_over, ["R5" "R17"], TinyKv;
}
