//! Injected bugs in stores.

use raftstore::{
    Bug, CORRECT, Rules,
    rules::{ReplyCheck, ReplyVerdict, SessionVerdict, decide_reply},
};

use crate::StoreBug;

mod crashes;

macro_rules! bugs {
    ($($name:ident { $($rule:ident: $wrong:expr),+ $(,)? })*) => {
        pub static STORES: &[StoreBug] = &[$(StoreBug {
            name: stringify!($name),
            rules: {
                static RULES: Rules = Rules {
                    $($rule: $wrong,)+
                    ..CORRECT
                };
                &RULES
            },
        }),*];
    };
}

bugs! {
    key_range_not_checked_on_apply { bugs: &[Bug::KeyRangeNotCheckedOnApply] }
    duplicates_not_detected { check_session: |_| SessionVerdict::New }
    session_results_not_recorded { bugs: &[Bug::SessionResultsNotRecorded] }
    snapshot_without_data { bugs: &[Bug::SnapshotWithoutData] }
    applies_out_of_order { bugs: &[Bug::AppliesOutOfOrder] }
    proposal_matched_by_index_only { decide_reply: match_by_index_only }
    result_sent_to_oldest_proposal { decide_reply: reply_to_oldest_waiter }
    results_not_sent { bugs: &[Bug::ResultsNotSent] }
    stale_command_not_reported { bugs: &[Bug::StaleCommandNotReported] }
    follower_read_skips_apply_wait { is_read_index_applied: |_, _| true }
    vote_requests_not_sent { bugs: &[Bug::VoteRequestsNotSent] }
    conf_ver_incremented_twice {
        bugs: &[Bug::ConfChangeProposedAgain, Bug::ConfVerAlwaysIncremented],
        is_conf_change_current: |_, _| true,
    }
    conf_change_reapplied {
        bugs: &[Bug::RegionChangeWithoutAppliedIndex, Bug::ConfVerAlwaysIncremented],
        is_conf_change_current: |_, _| true,
    }
    conf_change_applied_only_on_leader { bugs: &[Bug::ConfChangeAppliedOnlyOnLeader] }
    leader_removed_without_transfer {
        must_transfer_leader_first: |_, _| false,
        tombstone_commit_position: |_| None,
    }
    split_at_start_key { can_split_at: |check| check.end.is_empty() || check.key < check.end }
    split_peer_order_inconsistent { bugs: &[Bug::SplitPeerOrderInconsistent] }
    scan_skips_start_key { bugs: &[Bug::ScanSkipsStartKey] }
    scan_only_in_first_region { bugs: &[Bug::ScanOnlyInFirstRegion] }
    merge_without_epoch_check { is_merge_target_current: |_, _| true }
    merge_rolled_back_without_proof { bugs: &[Bug::MergeRolledBackWithoutProof] }
    region_range_not_registered { bugs: &[Bug::RegionRangeNotRegistered] }
    apply_state_not_deleted { bugs: &[Bug::ApplyStateNotDeleted] }
    log_not_compacted { can_compact_log: |_| false }
    log_size_not_checked { is_log_too_large: |_, _| false }
    unlimited_log_compacted { bugs: &[Bug::UnlimitedLogCompacted] }
    stale_entries_not_deleted { bugs: &[Bug::StaleEntriesNotDeleted] }
    last_term_not_updated { bugs: &[Bug::LastTermNotUpdated] }
    log_lost_on_restart { bugs: &[Bug::LogLostOnRestart] }
    entry_reapplied_on_restart { bugs: &[Bug::EntryReappliedOnRestart] }
    compacted_entry_accessed { raft: &crashes::INDEX_INTO_COMPACTED_LOG }
    prev_index_underflow { raft: &crashes::PREV_OFFSET_UNDERFLOW }
    panic_on_missing_entry { raft: &crashes::MISSING_TERM_IS_FATAL }
    membership_not_loaded { raft: &crashes::MEMBERSHIP_NOT_LOADED }
    next_index_underflow { raft: &crashes::NEXT_OFFSET_UNDERFLOW }
}

/// Proposals are matched by index but not by term, so a client can receive the result of the entry
/// that overwrote its proposal.
fn match_by_index_only(check: &ReplyCheck) -> ReplyVerdict {
    if check.proposed_at.index == check.at.index {
        ReplyVerdict::Result
    } else {
        decide_reply(check)
    }
}

/// An entry's result goes to the oldest waiting client, even if that client proposed a different
/// entry.
fn reply_to_oldest_waiter(check: &ReplyCheck) -> ReplyVerdict {
    if check.proposed_at.index <= check.at.index {
        ReplyVerdict::Result
    } else {
        decide_reply(check)
    }
}
