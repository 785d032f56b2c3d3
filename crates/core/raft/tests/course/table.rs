//! Accounts for each of the course's 75 tests. `cargo xtask course --list` prints these tables.

/// Formats a table row for each course test, from its name, its ports and how they differ from the
/// original. A row that names a missing port fails to compile.
macro_rules! rows {
    ($($course:literal = $($module:ident::$port:ident)+: $difference:literal,)*) => {
        [$({
            $(const _: fn() = super::$module::$port;)+
            let ports = [$(
                concat!("`course::", stringify!($module), "::", stringify!($port), "`")
            ),+];
            format!("| {} | {} | {} |", $course, ports.join("<br>"), $difference)
        }),*]
    };
}

fn print_project(project: &str, rows: &[String], count: usize) {
    let columns = ["Course test", "Ported tests", "Differences"];
    doc_table::print_course_tests(&format!("TinyKV project {project}"), &columns, rows, count);
}

#[test]
fn project_2aa_lists_every_course_test() {
    let rows = rows! {
        "FollowerUpdateTermFromMessage" =
            tinykv_2aa::follower_update_term_from_message_adopts_term: "",
        "CandidateUpdateTermFromMessage" =
            tinykv_2aa::candidate_update_term_from_message_steps_down: "",
        "LeaderUpdateTermFromMessage" = tinykv_2aa::leader_update_term_from_message_steps_down: "",
        "StartAsFollower" = tinykv_2aa::start_as_follower_in_term_zero: "",
        "LeaderBcastBeat" =
            tinykv_2aa::leader_bcast_beat_once_per_follower:
            "checks the exact messages; the heartbeat carries `min(match, commit)`, which is \
             zero here",
        "FollowerStartElection" = tinykv_2aa::follower_start_election_requests_votes: "",
        "CandidateStartNewElection" = tinykv_2aa::candidate_start_new_election_requests_votes: "",
        "LeaderElectionInOneRoundRPC" =
            tinykv_2aa::leader_election_in_one_round_rpc_wins_with_majority
            tinykv_2aa::leader_election_in_one_round_rpc_without_majority: "",
        "FollowerVote" =
            tinykv_2aa::follower_vote_once_per_term:
            "peer 3 is the voter, because a peer never sends itself a vote request",
        "CandidateFallback" = tinykv_2aa::candidate_fallback_on_append: "",
        "FollowerElectionTimeoutRandomized" =
            tinykv_2aa::follower_election_timeout_randomized_covers_range: "",
        "CandidateElectionTimeoutRandomized" =
            tinykv_2aa::candidate_election_timeout_randomized_covers_range: "",
        "FollowersElectionTimeoutNonconflict" =
            tinykv_2aa::followers_election_timeout_nonconflict_in_most_rounds: "",
        "CandidatesElectionTimeoutNonconflict" =
            tinykv_2aa::candidates_election_timeout_nonconflict_in_most_rounds: "",
        "LeaderElection" = tinykv_2aa::leader_election_requires_majority: "",
        "LeaderCycle" = tinykv_2aa::leader_cycle_elects_each_peer: "",
        "VoteFromAnyState" = tinykv_2aa::vote_from_any_state_in_higher_term: "",
        "SingleNodeCandidate" = tinykv_2aa::single_node_candidate_becomes_leader: "",
        "CandidateResetTermMsgHeartbeat" =
            tinykv_2aa::candidate_reset_term_msg_heartbeat_adopts_term: "",
        "CandidateResetTermMsgAppend" = tinykv_2aa::candidate_reset_term_msg_append_adopts_term: "",
        "DisruptiveFollower" =
            tinykv_2aa::disruptive_follower_deposes_leader:
            "the vote requests are dropped, so only the heartbeat response reveals the higher \
             term",
        "RecvMsgBeat" = tinykv_2aa::recv_msg_beat_only_on_leader: "",
        "CampaignWhileLeader" = tinykv_2aa::campaign_while_leader_is_ignored: "",
        "SplitVote" = tinykv_2aa::split_vote_resolves_in_next_campaign: "",
    };
    print_project("2AA", &rows, 24);
}

#[test]
fn project_2ab_lists_every_course_test() {
    let rows = rows! {
        "LeaderStartReplication" =
            tinykv_2ab::leader_start_replication_sends_appends: "checks the exact messages",
        "LeaderCommitEntry" =
            tinykv_2ab::leader_commit_entry_applies_and_broadcasts: "checks the exact messages",
        "LeaderAcknowledgeCommit" = tinykv_2ab::leader_acknowledge_commit_requires_majority: "",
        "LeaderCommitPrecedingEntries" =
            tinykv_2ab::leader_commit_preceding_entries_with_own_entry: "",
        "FollowerCommitEntry" = tinykv_2ab::follower_commit_entry_up_to_leader_commit: "",
        "FollowerCheckMsgAppend" = tinykv_2ab::follower_check_msg_append_requires_matching_prev: "",
        "FollowerAppendEntries" =
            tinykv_2ab::follower_append_entries_replaces_only_conflicts:
            "the message has term 4, because entries with a higher term than their message are \
             rejected",
        "LeaderSyncFollowerLog" = tinykv_2ab_network::leader_sync_follower_log_after_election: "",
        "VoteRequest" = tinykv_2ab::vote_request_carries_last_log_position: "",
        "Voter" = tinykv_2ab::voter_rejects_outdated_log: "",
        "LeaderOnlyCommitsLogFromCurrentTerm" =
            tinykv_2ab::leader_only_commits_log_from_current_term_by_counting: "",
        "ProgressLeader" =
            tinykv_2ab::progress_leader_matches_persisted_index:
            "the leader's own match index is its last persisted index",
        "LeaderElectionOverwriteNewerLogs" =
            tinykv_2ab_network::leader_election_overwrite_newer_logs_if_uncommitted: "",
        "LogReplication" =
            tinykv_2ab_network::log_replication_reaches_every_peer
            tinykv_2ab_network::log_replication_continues_under_next_leader: "",
        "SingleNodeCommit" = tinykv_2ab_network::single_node_commit_needs_no_other_peer: "",
        "CommitWithoutNewTermEntry" =
            tinykv_2ab_network::commit_without_new_term_entry_uses_no_op: "",
        "CommitWithHeartbeat" = tinykv_2ab_network::commit_with_heartbeat_catches_up_follower: "",
        "DuelingCandidates" = tinykv_2ab_network::dueling_candidates_both_step_down: "",
        "CandidateConcede" = tinykv_2ab_network::candidate_concede_to_same_term_leader: "",
        "OldMessages" =
            tinykv_2ab_network::old_messages_are_ignored:
            "the old append follows entry 2, because one with a gap is rejected as malformed",
        "Proposal" = tinykv_2ab_network::proposal_requires_majority: "",
        "HandleMsgAppend" =
            tinykv_2ab::handle_msg_append_rejects_mismatch
            tinykv_2ab::handle_msg_append_resolves_conflicts_and_commits:
            "cases with term 1 use term 2, because a stale term is rejected first",
        "RecvMsgRequestVote" =
            tinykv_2ab::recv_msg_request_vote_requires_up_to_date_log
            tinykv_2ab::recv_msg_request_vote_grants_only_same_candidate
            tinykv_2ab::recv_msg_request_vote_rejected_by_candidate_and_leader: "",
        "AllServerStepdown" = tinykv_2ab::all_server_stepdown_on_higher_term: "",
        "HeartbeatUpdateCommit" =
            tinykv_2ab_network::heartbeat_update_commit_skips_conflicting_entries: "",
        "LeaderIncreaseNext" = tinykv_2ab::leader_increase_next_after_ack: "",
    };
    print_project("2AB", &rows, 26);
}

#[test]
fn project_2ac_lists_every_course_test() {
    let rows = rows! {
        "RawNodeStart" =
            tinykv_2ac::raw_node_start_persists_then_applies:
            "takes two Readys, because entries are persisted before they are applied",
        "RawNodeRestart" = tinykv_2ac::raw_node_restart_returns_unapplied_entries: "",
    };
    print_project("2AC", &rows, 2);
}

#[test]
fn project_2c_lists_every_course_test() {
    let rows = rows! {
        "RestoreSnapshot" =
            tinykv_2c::restore_snapshot_replaces_log_and_membership:
            "the snapshot counts as applied when the host confirms it",
        "RestoreIgnoreSnapshot" = tinykv_2c::restore_ignore_snapshot_below_commit_index: "",
        "ProvideSnap" =
            tinykv_2c::provide_snap_sends_one_snapshot
            tinykv_2c::provide_snap_resumes_appends_after_ack:
            "the host provides the snapshot asynchronously",
        "RestoreFromSnapMsg" =
            tinykv_2c::restore_from_snap_msg_sets_leader:
            "the snapshot has term 1, because one with a higher term than its message is rejected",
        "RestoreFromSnapWithOverlapingPeersMsg" =
            tinykv_2c::restore_from_snap_with_overlaping_peers_msg_follows_non_member:
            "the snapshot has term 1, as in the previous test",
        "SlowNodeRestore" =
            tinykv_2c::slow_node_restore_catches_up_by_snapshot:
            "the host creates the snapshot on request",
        "RawNodeRestartFromSnapshot" =
            tinykv_2c::raw_node_restart_from_snapshot_returns_later_entries: "",
    };
    print_project("2C", &rows, 7);
}

#[test]
fn project_3a_lists_every_course_test() {
    let rows = rows! {
        "RawNodeProposeAndConfChange" =
            tinykv_3a::raw_node_propose_and_conf_change_appends_both:
            "the peer's own vote counts only after it is persisted",
        "RawNodeProposeAddDuplicateNode" =
            tinykv_3a::raw_node_propose_add_duplicate_node_appends_each_change: "",
        "AddNode" = tinykv_3a::add_node_adds_voter: "",
        "RemoveNode" = tinykv_3a::remove_node_including_last_voter: "",
        "CommitAfterRemoveNode" = tinykv_3a::commit_after_remove_node_uses_smaller_quorum: "",
        "LeaderTransferToUpToDateNode" = tinykv_3a::leader_transfer_to_up_to_date_node_and_back: "",
        "LeaderTransferToUpToDateNodeFromFollower" =
            tinykv_3a::leader_transfer_to_up_to_date_node_from_follower_forwards: "",
        "LeaderTransferToSlowFollower" =
            tinykv_3a::leader_transfer_to_slow_follower_waits_for_catch_up: "",
        "LeaderTransferAfterSnapshot" = tinykv_3a::leader_transfer_after_snapshot_succeeds: "",
        "LeaderTransferToSelf" = tinykv_3a::leader_transfer_to_self_is_ignored: "",
        "LeaderTransferToNonExistingNode" =
            tinykv_3a::leader_transfer_to_non_existing_node_is_rejected:
            "a local request returns an error",
        "LeaderTransferReceiveHigherTermVote" =
            tinykv_3a::leader_transfer_receive_higher_term_vote_aborts: "",
        "LeaderTransferRemoveNode" =
            tinykv_3a::leader_transfer_remove_node_rejects_removed_target
            tinykv_3a::leader_transfer_remove_node_aborts_transfer:
            "also removes the target during the transfer",
        "LeaderTransferBack" = tinykv_3a::leader_transfer_back_cancels_transfer: "",
        "LeaderTransferSecondTransferToAnotherNode" =
            tinykv_3a::leader_transfer_second_transfer_to_another_node_wins: "",
        "TransferNonMember" =
            tinykv_3a::transfer_non_member_never_becomes_leader
            tinykv_3a::transfer_non_member_still_accepts_appends: "",
    };
    print_project("3A", &rows, 16);
}
