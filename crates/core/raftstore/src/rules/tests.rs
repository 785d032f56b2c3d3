use types::{
    id::{PeerId, StoreId},
    raft::{LogIndex, LogPosition, Term},
    store::{PeerMeta, RegionEpoch},
};

use super::*;

const fn at(index: u64, term: u64) -> LogPosition {
    LogPosition {
        index: LogIndex::new(index),
        term: Term::new(term),
    }
}

#[test]
fn reply_requires_matching_index_and_term() {
    let answer = |place| {
        decide_answer(&AnswerCheck {
            place,
            at: at(7, 3),
        })
    };
    assert_eq!(answer(at(7, 3)), AnswerVerdict::Result);
    assert_eq!(answer(at(7, 2)), AnswerVerdict::Stale);
    assert_eq!(answer(at(6, 3)), AnswerVerdict::Stale);
    assert_eq!(answer(at(8, 2)), AnswerVerdict::Stale);
    assert_eq!(answer(at(8, 3)), AnswerVerdict::Waits);
}

#[test]
fn session_check_classifies_sequence_numbers() {
    let judge = |last, seq| judge_session(&SessionCheck { last, seq });
    assert_eq!(judge(None, 1), SessionVerdict::New);
    assert_eq!(judge(Some(1), 2), SessionVerdict::New);
    assert_eq!(judge(Some(2), 2), SessionVerdict::Repeated);
    assert_eq!(judge(Some(3), 2), SessionVerdict::Older);
}

#[test]
fn split_key_must_be_inside_region() {
    let can = |key: &[u8], end: &[u8]| {
        can_split_at(&SplitCheck {
            start: b"c",
            end,
            key,
        })
    };
    assert!(can(b"d", b"f") && can(b"z", b""));
    assert!(!can(b"c", b"f") && !can(b"b", b"f") && !can(b"f", b"f") && !can(b"c", b""));
}

#[test]
fn split_peers_are_same_on_every_store() {
    let peer = |id, store| PeerMeta {
        id: PeerId::new(id),
        store: StoreId::new(store),
    };
    let (old, ids) = ([peer(1, 4), peer(2, 9)], [PeerId::new(11), PeerId::new(10)]);
    for own in [4, 9] {
        let right = peers_of_new_region(StoreId::new(own), &old, &ids);
        assert_eq!(right, [peer(11, 4), peer(10, 9)]);
    }
}

#[test]
fn compaction_requires_applied_matching_entry() {
    let may = |to: LogPosition, own_term| {
        may_compact(&CompactionCheck {
            to,
            truncated: LogIndex::new(5),
            applied: LogIndex::new(9),
            own_term,
        })
    };
    assert!(may(at(8, 3), Some(Term::new(3))));
    assert!(!may(at(5, 3), Some(Term::new(3))) && !may(at(9, 3), Some(Term::new(3))));
    assert!(!may(at(8, 3), Some(Term::new(2))) && !may(at(8, 3), None));
}

#[test]
fn tombstone_reports_nonzero_commit() {
    assert_eq!(tombstone_commit(LogPosition::default()), None);
    assert_eq!(tombstone_commit(at(7, 2)), Some(at(7, 2)));
}

#[test]
fn zero_log_size_limit_is_unlimited() {
    assert!(is_too_long(10, 10) && !is_too_long(9, 10) && !is_too_long(u64::MAX, 0));
}

#[test]
fn conf_change_stays_valid_after_split() {
    let epoch = |conf_ver, version| RegionEpoch { conf_ver, version };
    assert!(is_current(epoch(3, 1), epoch(3, 2)));
    assert!(!is_current(epoch(3, 1), epoch(4, 1)));
    assert!(needs_proposal(false) && !needs_proposal(true));
    assert!(
        transfers_before_removal(2, true)
            && !transfers_before_removal(2, false)
            && !transfers_before_removal(3, true)
    );
}
