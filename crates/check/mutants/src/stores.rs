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
    keys_not_checked_again { enforce_apply_time_check: |_| Ok(()) }
    every_operation_is_new { check_session: |_| SessionVerdict::New }
    operations_forgotten { should_record_result: |_| false }
    snapshot_without_sessions { should_copy_sessions: |by| by != CopyReason::Snapshot }
    snapshot_without_data { should_install_snapshot_data: |_| false }
    split_without_sessions { should_copy_sessions: |by| by != CopyReason::Split }
    applies_out_of_order { next_apply_offset: |nth, count| (nth ^ 1).min(count - 1) }
    answers_by_index_alone { decide_reply: match_by_index_only }
    answers_whoever_is_first { decide_reply: reply_to_oldest_waiter }
    results_not_told { decide_reply: drop_result_replies }
    losses_not_told { decide_reply: drop_stale_command_replies }
    leaves_without_a_word { unknown_result_reply: |_| None }
    leader_not_named { leader_hint: |_| None }
    follower_read_skips_apply_wait { is_read_index_applied: |_, _| true }
    vote_requests_not_sent { should_send_message: |kind| kind != MessageKind::RequestVote }
    changes_counted_twice {
        needs_proposal: |_| true,
        is_conf_change_current: |_, _| true,
        should_increment_conf_ver: |_| true,
    }
    changes_replayed {
        should_write_applied_index: |by| by != Flush::Barrier,
        is_conf_change_current: |_, _| true,
        should_increment_conf_ver: |_| true,
    }
    only_leaders_change { should_apply_conf_change: |leads| leads }
    leaves_the_other_alone {
        must_transfer_leader_first: |_, _| false,
        tombstone_commit_position: |_| None,
    }
    splits_at_the_start { can_split_at: |check| check.end.is_empty() || check.key < check.end }
    peers_in_the_order_of_a_map {
        peers_of_new_region: |own, peers, ids| {
            let by = usize::try_from(own.get()).unwrap_or_default();
            let mut ids = ids.to_vec();
            let count = ids.len().max(1);
            ids.rotate_left(by % count);
            raftstore::rules::peers_of_new_region(own, peers, &ids)
        },
    }
    merge_source_keeps_serving { should_serve_request: |_| true }
    merge_without_catching_up { should_catch_up_source: || false }
    merge_without_epoch_check { is_merge_target_current: |_, _| true }
    merge_rolled_back_without_proof { should_roll_back_merge: |check| !check.is_leader }
    merge_without_sessions { should_copy_sessions: |by| by != CopyReason::Merge }
    range_not_claimed { should_update_range_map: |is_first| !is_first }
    clears_every_key {
        data_to_clear: |is_initialized| {
            if is_initialized { ClearScope::OwnPairs } else { ClearScope::WholeRange }
        },
    }
    apply_state_outlives_its_peer { is_deleted_with_peer: |row| row != PeerRow::ApplyState }
    compaction_not_carried_out { can_compact_log: |_| false }
    length_not_checked { is_log_too_large: |_, _| false }
    no_limit_is_a_limit { is_log_too_large: |bytes, limit| bytes >= limit }
    data_without_its_index { should_write_applied_index: |by| by != Flush::Data }
    old_tail_stays { first_index_to_delete: |_, last| last.next() }
    last_term_stays { last_position_after_append: |old, new| LogPosition { term: old.term, ..new } }
    log_emptied_at_start { last_index_on_restart: |truncated, _| truncated }
    applies_once_more {
        applied_index_on_restart: |truncated, applied| applied.prev().max(truncated),
    }
    indexes_behind_its_log { raft: &crashes::INDEX_INTO_COMPACTED_LOG }
    subtracts_below_its_base { raft: &crashes::PREV_OFFSET_UNDERFLOW }
    missing_term_is_fatal { raft: &crashes::MISSING_TERM_IS_FATAL }
    members_not_read { raft: &crashes::MEMBERSHIP_NOT_LOADED }
    next_below_its_base { raft: &crashes::NEXT_OFFSET_UNDERFLOW }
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
