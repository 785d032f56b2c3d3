//! Injected bugs in stores.

use raftstore::{
    CORRECT, Rules,
    rules::{
        ClearScope, CopyReason, Flush, PeerRow, ReplyCheck, ReplyVerdict, SessionVerdict,
        decide_reply,
    },
};
use types::raft::{LogPosition, MessageKind};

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
    key_range_not_checked_on_apply { enforce_apply_time_check: |_| Ok(()) }
    duplicates_not_detected { check_session: |_| SessionVerdict::New }
    session_results_not_recorded { should_record_result: |_| false }
    snapshot_without_sessions { should_copy_sessions: |by| by != CopyReason::Snapshot }
    snapshot_without_data { should_install_snapshot_data: |_| false }
    split_without_sessions { should_copy_sessions: |by| by != CopyReason::Split }
    applies_out_of_order { next_apply_offset: |nth, count| (nth ^ 1).min(count - 1) }
    proposal_matched_by_index_only { decide_reply: match_by_index_only }
    result_sent_to_oldest_proposal { decide_reply: reply_to_oldest_waiter }
    results_not_sent { decide_reply: drop_result_replies }
    stale_command_not_reported { decide_reply: drop_stale_command_replies }
    proposals_dropped_on_destroy { unknown_result_reply: |_| None }
    leader_hint_missing { leader_hint: |_| None }
    follower_read_skips_apply_wait { is_read_index_applied: |_, _| true }
    vote_requests_not_sent { should_send_message: |kind| kind != MessageKind::RequestVote }
    conf_ver_incremented_twice {
        needs_proposal: |_| true,
        is_conf_change_current: |_, _| true,
        should_increment_conf_ver: |_| true,
    }
    conf_change_reapplied {
        should_write_applied_index: |by| by != Flush::Barrier,
        is_conf_change_current: |_, _| true,
        should_increment_conf_ver: |_| true,
    }
    conf_change_applied_only_on_leader { should_apply_conf_change: |leads| leads }
    leader_removed_without_transfer {
        must_transfer_leader_first: |_, _| false,
        tombstone_commit_position: |_| None,
    }
    split_at_start_key { can_split_at: |check| check.end.is_empty() || check.key < check.end }
    split_peer_order_inconsistent {
        peers_of_new_region: |own, peers, ids| {
            let by = usize::try_from(own.get()).unwrap_or_default();
            let mut ids = ids.to_vec();
            let count = ids.len().max(1);
            ids.rotate_left(by % count);
            raftstore::rules::peers_of_new_region(own, peers, &ids)
        },
    }
    scan_skips_start_key { is_in_scan: |check| check.key > check.start }
    scan_only_in_first_region { is_in_scan: |check| check.region_start.is_empty() }
    merge_source_keeps_serving { should_serve_request: |_| true }
    merge_without_catching_up { should_catch_up_source: || false }
    merge_without_epoch_check { is_merge_target_current: |_, _| true }
    merge_rolled_back_without_proof { should_roll_back_merge: |check| !check.is_leader }
    merge_without_sessions { should_copy_sessions: |by| by != CopyReason::Merge }
    region_range_not_registered { should_update_range_map: |is_first| !is_first }
    uninitialized_peer_clears_range {
        data_to_clear: |is_initialized| {
            if is_initialized { ClearScope::OwnPairs } else { ClearScope::WholeRange }
        },
    }
    apply_state_not_deleted { is_deleted_with_peer: |row| row != PeerRow::ApplyState }
    log_not_compacted { can_compact_log: |_| false }
    log_size_not_checked { is_log_too_large: |_, _| false }
    unlimited_log_compacted { is_log_too_large: |bytes, limit| bytes >= limit }
    applied_index_not_persisted { should_write_applied_index: |by| by != Flush::Data }
    stale_entries_not_deleted { first_index_to_delete: |_, last| last.next() }
    last_term_not_updated {
        last_position_after_append: |old, new| LogPosition { term: old.term, ..new },
    }
    log_lost_on_restart { last_index_on_restart: |truncated, _| truncated }
    entry_reapplied_on_restart {
        applied_index_on_restart: |truncated, applied| applied.prev().max(truncated),
    }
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

fn drop_result_replies(check: &ReplyCheck) -> ReplyVerdict {
    match decide_reply(check) {
        ReplyVerdict::Result => ReplyVerdict::NoReply,
        verdict => verdict,
    }
}

fn drop_stale_command_replies(check: &ReplyCheck) -> ReplyVerdict {
    match decide_reply(check) {
        ReplyVerdict::Stale => ReplyVerdict::NoReply,
        verdict => verdict,
    }
}
