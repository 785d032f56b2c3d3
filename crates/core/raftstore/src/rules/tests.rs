use types::{
    raft::{LogIndex, LogPosition, Term},
    store::RegionEpoch,
};

use super::*;

const fn position(index: u64, term: u64) -> LogPosition {
    LogPosition { index: LogIndex::new(index), term: Term::new(term) }
}

#[test]
fn reply_requires_matching_index_and_term() {
    let decide = |proposed_at| decide_reply(&ReplyCheck { proposed_at, at: position(7, 3) });
    assert_eq!(decide(position(7, 3)), ReplyVerdict::Result);
    assert_eq!(decide(position(7, 2)), ReplyVerdict::Stale);
    assert_eq!(decide(position(6, 3)), ReplyVerdict::Stale);
    assert_eq!(decide(position(8, 2)), ReplyVerdict::Stale);
    assert_eq!(decide(position(8, 3)), ReplyVerdict::Pending);
}

#[test]
fn session_check_detects_new_repeated_and_older_requests() {
    let classify = |last, seq| check_session(&SessionCheck { last, seq });
    assert_eq!(classify(None, 1), SessionVerdict::New);
    assert_eq!(classify(Some(1), 2), SessionVerdict::New);
    assert_eq!(classify(Some(2), 2), SessionVerdict::Repeated);
    assert_eq!(classify(Some(3), 2), SessionVerdict::Older);
}

#[test]
fn split_key_must_be_inside_region() {
    let can_split = |key: &[u8], end: &[u8]| can_split_at(&SplitCheck { start: b"c", end, key });
    assert!(can_split(b"d", b"f") && can_split(b"z", b""));
    assert!(!can_split(b"c", b"f") && !can_split(b"b", b"f"));
    assert!(!can_split(b"f", b"f") && !can_split(b"c", b""));
}

#[test]
fn compaction_requires_applied_entry_with_matching_term() {
    let can_compact = |to: LogPosition, own_term| {
        can_compact_log(&CompactionCheck {
            to,
            truncated: LogIndex::new(5),
            applied: LogIndex::new(9),
            own_term,
        })
    };
    assert!(can_compact(position(8, 3), Some(Term::new(3))));
    assert!(
        !can_compact(position(5, 3), Some(Term::new(3)))
            && !can_compact(position(9, 3), Some(Term::new(3)))
    );
    assert!(!can_compact(position(8, 3), Some(Term::new(2))) && !can_compact(position(8, 3), None));
}

#[test]
fn tombstone_reports_nonzero_commit() {
    assert_eq!(tombstone_commit_position(LogPosition::default()), None);
    assert_eq!(tombstone_commit_position(position(7, 2)), Some(position(7, 2)));
}

#[test]
fn log_is_too_large_at_its_limit() {
    assert!(is_log_too_large(10, 10) && !is_log_too_large(9, 10));
}

#[test]
fn conf_change_stays_valid_after_split() {
    let epoch = |conf_ver, version| RegionEpoch { conf_ver, version };
    assert!(is_conf_change_current(epoch(3, 1), epoch(3, 2)));
    assert!(!is_conf_change_current(epoch(3, 1), epoch(4, 1)));
    assert!(
        must_transfer_leader_first(2, true)
            && !must_transfer_leader_first(2, false)
            && !must_transfer_leader_first(3, true)
    );
}
