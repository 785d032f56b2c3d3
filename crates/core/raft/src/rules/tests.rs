use types::raft::LogPosition;

use super::*;

fn log_index(index: u64) -> LogIndex {
    LogIndex::new(index)
}

fn hard_state(term: u64, vote: u64, commit: u64) -> HardState {
    HardState { term: Term::new(term), vote: Some(PeerId::new(vote)), commit: log_index(commit) }
}

fn position(index: u64, term: u64) -> LogPosition {
    LogPosition { index: log_index(index), term: Term::new(term) }
}

#[test]
fn higher_last_term_beats_longer_log() {
    assert!(is_up_to_date(position(1, 3), position(9, 2)));
    assert!(!is_up_to_date(position(9, 2), position(1, 3)));
    assert!(is_up_to_date(position(4, 2), position(4, 2)));
    assert!(!is_up_to_date(position(3, 2), position(4, 2)));
}

#[test]
fn vote_is_cleared_only_by_a_new_term() {
    let own = hard_state(4, 2, 0);
    assert_eq!(vote_after_entering_term(own, Term::new(4)), Some(PeerId::new(2)));
    assert_eq!(vote_after_entering_term(own, Term::new(5)), None);
}

#[test]
fn own_vote_counts_only_after_hard_state_is_persisted() {
    let current = hard_state(4, 1, 9);
    assert!(is_own_vote_durable(current, hard_state(4, 1, 0)));
    assert!(!is_own_vote_durable(current, hard_state(3, 1, 0)));
    assert!(!is_own_vote_durable(current, hard_state(4, 2, 0)));
}

#[test]
fn only_current_term_entries_commit_by_replica_count() {
    let check = |reached, term| {
        decide_commit(&CommitCheck {
            reached: log_index(reached),
            reached_term: Some(Term::new(term)),
            term: Term::new(3),
            commit: log_index(2),
        })
    };
    assert_eq!(check(5, 3), CommitVerdict::Advance { to: log_index(5) });
    let term = Term::new(2);
    assert_eq!(check(5, 2), CommitVerdict::OldTerm { term });
    assert_eq!(check(2, 3), CommitVerdict::Unchanged);
    assert_eq!(check(1, 3), CommitVerdict::Unchanged);
}

#[test]
fn next_index_after_rejection_stays_in_bounds() {
    for matched in 0..6 {
        for refused in 0..9 {
            for possible_match in 0..9 {
                let next = next_index_after_rejection(&Rejection {
                    matched: log_index(matched),
                    refused: log_index(refused),
                    possible_match: log_index(possible_match),
                });
                assert!(next > log_index(matched));
                assert!(next <= log_index(refused.max(matched + 1)));
                if matched < possible_match && possible_match < refused {
                    assert_eq!(next, log_index(possible_match + 1));
                }
            }
        }
    }
}

#[test]
fn log_is_truncated_only_from_first_conflict() {
    let check = |first, end, conflict: Option<u64>| {
        decide_log_splice(&SpliceCheck {
            first: log_index(first),
            end: log_index(end),
            conflict: conflict.map(log_index),
            own_last: log_index(5),
        })
    };
    assert_eq!(check(3, 4, None), Splice::Keep);
    assert_eq!(check(6, 5, None), Splice::Keep);
    assert_eq!(check(3, 8, None), Splice::Append { from: log_index(6) });
    assert_eq!(check(6, 8, None), Splice::Append { from: log_index(6) });
    assert_eq!(check(3, 8, Some(4)), Splice::Replace { from: log_index(4) });
}

#[test]
fn messages_that_depend_on_disk_state_are_delayed() {
    use MessageKind::{
        Append, AppendResponse, Heartbeat, HeartbeatResponse, RequestVote, RequestVoteResponse,
    };
    // Columns: kind, `accepts`, whether the term and vote are persisted, whether the message is
    // sent immediately.
    for (kind, accepts, is_durable, at_once) in [
        (Append, false, false, true),
        (Heartbeat, false, false, true),
        (HeartbeatResponse, false, false, true),
        (RequestVote, false, true, false),
        (RequestVoteResponse, true, true, false),
        (RequestVoteResponse, false, true, true),
        (RequestVoteResponse, false, false, false),
        (AppendResponse, true, true, false),
        (AppendResponse, false, true, true),
        (AppendResponse, false, false, false),
    ] {
        let current = hard_state(4, 1, 0);
        let durable = if is_durable { current } else { hard_state(3, 1, 0) };
        let verdict = decide_message_release(&PersistCheck { kind, accepts, current, durable });
        assert_eq!(verdict == Release::Immediate, at_once, "{kind:?} {accepts} {is_durable}");
    }
}

#[test]
fn only_stale_requests_get_a_response() {
    let responds = should_respond_to_stale_message;
    assert!(responds(MessageKind::Append) && !responds(MessageKind::AppendResponse));
}

#[test]
fn transfer_blocks_proposals() {
    assert!(may_propose(None) && !may_propose(Some(PeerId::new(2))));
}
