//! Tests that invalid messages are rejected with an error and change no state.

use bytes::Bytes;
use proptest::prelude::*;
use raft::{MAX_TERM_OR_INDEX, RawNode, Restored, StepError};
use types::codec;
use types::id::{MAX_SAFE, PeerId};
use types::raft::{
    AppendResult, ConfState, Entry, EntryKind, LogIndex, LogPosition, Message, MessageBody, ReadId,
    Role, Snapshot, Term,
};

use super::group::elect_leader;
use crate::harness::{
    append, append_matched, drain_messages, entry, hard_state, heartbeat, heartbeat_response,
    heartbeat_with_round, index, message, new_node, position, request_vote, request_vote_response,
    restored_log, snapshot_body,
};

/// A follower in term 3 with entries of terms 1, 1 and 3. The first two are committed.
fn follower_in_term_3() -> RawNode {
    let state = Restored { hard_state: hard_state(3, 0, 2), ..restored_log(&[1, 1, 3]) };
    let mut node = new_node(1, 3, state);
    drain_messages(&mut node);
    node
}

fn elected_leader() -> RawNode {
    let mut node = follower_in_term_3();
    elect_leader(&mut node);
    drain_messages(&mut node);
    node
}

/// Delivers a message that must be rejected, and checks that the peer is unchanged.
fn expect_step_error(node: &mut RawNode, message: Message) -> StepError {
    let before = codec::encode(node);
    let error = node.step(message).expect_err("invalid message was accepted");
    assert_eq!(codec::encode(node), before, "a rejected message changed the state");
    assert!(!node.has_ready());
    error
}

#[test]
fn append_conflicting_with_commit_is_rejected() {
    for body in [
        append(position(1, 1), vec![entry(2, 2)], 0),
        append(position(2, 2), vec![], 0),
        append(position(0, 0), vec![entry(1, 2), entry(2, 2), entry(3, 3)], 0),
    ] {
        let error = expect_step_error(&mut follower_in_term_3(), message(2, 1, 4, body));
        assert!(matches!(error, StepError::CommittedOverwritten { .. }), "{error}");
    }
}

#[test]
fn vote_or_snapshot_conflicting_with_commit_is_rejected() {
    let (last, commit, granted) = (position(3, 3), position(2, 2), false);
    for body in [
        MessageBody::PreVote { last, commit },
        MessageBody::PreVoteResponse { granted, commit },
        MessageBody::RequestVote { last, transfer: false, commit },
        MessageBody::RequestVoteResponse { granted, commit },
        snapshot_body(commit, &[1, 2, 3]),
    ] {
        let error = expect_step_error(&mut follower_in_term_3(), message(2, 1, 4, body));
        assert!(matches!(error, StepError::CommittedOverwritten { .. }), "{error}");
    }
}

#[test]
fn snapshot_at_impossible_position_is_rejected() {
    for last in [position(9, 5), position(9, 0), position(0, 1)] {
        let body = snapshot_body(last, &[1, 2, 3]);
        let error = expect_step_error(&mut follower_in_term_3(), message(2, 1, 4, body));
        assert!(matches!(error, StepError::ImpossibleSnapshot { .. }), "{error}");
    }
}

#[test]
fn append_may_overwrite_uncommitted_entries() {
    let mut node = follower_in_term_3();
    let body = append(position(2, 1), vec![entry(3, 4)], 0);
    node.step(message(2, 1, 4, body)).expect("step failed");
}

#[test]
fn heartbeat_commit_beyond_log_is_rejected() {
    let error = expect_step_error(&mut follower_in_term_3(), message(2, 1, 3, heartbeat(4)));
    assert!(matches!(error, StepError::CommitBeyondLog { .. }));
}

#[test]
fn second_leader_in_same_term_is_rejected() {
    for body in [append(position(0, 0), vec![], 0), heartbeat(0)] {
        let mut node = elected_leader();
        let error = expect_step_error(&mut node, message(2, 1, 4, body));
        assert!(matches!(error, StepError::RivalLeader { .. }));
        assert_eq!(node.role(), Role::Leader);
    }
}

#[test]
fn ack_beyond_leader_log_is_rejected() {
    let error = expect_step_error(&mut elected_leader(), message(2, 1, 4, append_matched(5)));
    assert!(matches!(error, StepError::MatchBeyondLog { .. }));
}

#[test]
fn non_contiguous_entries_are_rejected() {
    for body in [
        append(position(3, 3), vec![entry(5, 3)], 0),
        append(position(3, 3), vec![entry(4, 3), entry(4, 3)], 0),
        append(position(3, 3), vec![entry(4, 2)], 0),
        append(position(3, 3), vec![entry(4, 4), entry(5, 3)], 0),
        append(position(3, 3), vec![entry(4, 9)], 0),
    ] {
        let error = expect_step_error(&mut follower_in_term_3(), message(2, 1, 8, body));
        assert!(matches!(error, StepError::BrokenEntries { .. }), "{error}");
    }
}

#[test]
fn out_of_range_terms_and_indexes_are_rejected() {
    let huge = MAX_TERM_OR_INDEX + 1;
    for (term_num, body) in [
        (huge, request_vote_response(true)),
        (MAX_SAFE, request_vote(position(0, 0))),
        (4, request_vote(position(huge, 1))),
        (4, request_vote(position(1, huge))),
        (4, append(position(huge, 1), vec![], 0)),
        (4, append(position(MAX_SAFE, 1), vec![entry(1, 1)], 0)),
        (4, append(position(0, 0), vec![], huge)),
        (4, append_matched(huge)),
        (4, heartbeat(huge)),
        (4, heartbeat_with_round(0, huge)),
        (4, heartbeat_response(0, 0, u64::MAX)),
        (0, heartbeat(0)),
    ] {
        let error = expect_step_error(&mut follower_in_term_3(), message(2, 1, term_num, body));
        assert!(matches!(error, StepError::OutOfRange { .. }), "{error}");
    }
}

#[test]
fn misaddressed_messages_are_rejected() {
    for (from, to) in [(2, 3), (1, 1), (0, 1)] {
        let error =
            expect_step_error(&mut follower_in_term_3(), message(from, to, 4, heartbeat(0)));
        assert!(matches!(error, StepError::Misaddressed { .. }));
    }
}

#[test]
fn non_member_can_send_requests_but_not_responses() {
    let error =
        expect_step_error(&mut follower_in_term_3(), message(9, 1, 4, request_vote_response(true)));
    assert!(matches!(error, StepError::UnknownPeer { .. }));
    let mut node = follower_in_term_3();
    node.step(message(9, 1, 4, heartbeat(0))).expect("step failed");
    assert_eq!(drain_messages(&mut node).len(), 1);
}

#[test]
fn campaign_at_max_accepted_term_does_not_overflow() {
    let mut node = follower_in_term_3();
    node.step(message(2, 1, MAX_TERM_OR_INDEX, heartbeat(0))).expect("step failed");
    for _ in 0..3 {
        node.campaign();
    }
    assert_eq!(node.term(), Term::new(MAX_TERM_OR_INDEX + 3));
}

// Proptest strategies that generate arbitrary messages.

fn any_number() -> impl Strategy<Value = u64> {
    prop_oneof![8 => 0_u64..8, 1 => Just(MAX_TERM_OR_INDEX), 1 => Just(MAX_SAFE), 1 => 0..=MAX_SAFE]
}

fn any_position() -> impl Strategy<Value = LogPosition> {
    (any_number(), any_number()).prop_map(|(at, term_num)| position(at, term_num))
}

fn any_entries() -> impl Strategy<Value = Vec<Entry>> {
    let arbitrary =
        prop::collection::vec((any_number(), any_number()), 0..4).prop_map(|positions| {
            positions.into_iter().map(|(at, term_num)| empty_entry(at, term_num)).collect()
        });
    let valid = (1_u64..8, prop::collection::vec(0_u64..2, 0..5)).prop_map(|(first, steps)| {
        let terms = steps.iter().scan(1, |term_num, step| {
            *term_num += step;
            Some(*term_num)
        });
        (first..).zip(terms).map(|(at, term_num)| empty_entry(at, term_num)).collect()
    });
    prop_oneof![1 => arbitrary, 3 => valid]
}

fn empty_entry(at: u64, term_num: u64) -> Entry {
    Entry {
        term: Term::new(term_num),
        index: LogIndex::new(at),
        kind: EntryKind::Normal,
        data: Bytes::new(),
    }
}

fn any_append() -> impl Strategy<Value = MessageBody> {
    (any_entries(), any_position(), any_number(), any::<bool>()).prop_map(
        |(entries, arbitrary, commit, is_valid)| {
            let before = entries.first().map_or(0, |first| first.index.get().saturating_sub(1));
            let term_num = entries.first().map_or(0, |first| first.term.get().min(1));
            let prev = if is_valid { position(before, term_num) } else { arbitrary };
            append(prev, entries, commit)
        },
    )
}

fn any_message_body() -> impl Strategy<Value = MessageBody> {
    let result = prop_oneof![
        any_number().prop_map(|at| AppendResult::Matched { index: index(at) }),
        (any_number(), any_position())
            .prop_map(|(refused, hint)| AppendResult::Rejected { refused: index(refused), hint }),
        Just(AppendResult::Stale),
    ];
    prop_oneof![
        any_position().prop_map(request_vote),
        any::<bool>().prop_map(request_vote_response),
        any_append(),
        any_append(),
        result.prop_map(|result| MessageBody::AppendResponse { result }),
        any_number().prop_map(heartbeat),
        (any_number(), any_number())
            .prop_map(|(commit, round)| MessageBody::Heartbeat { commit: index(commit), round }),
        (any_number(), any_number(), any_number()).prop_map(|(commit, last, round)| {
            MessageBody::HeartbeatResponse { commit: index(commit), last: index(last), round }
        }),
        (any_position(), any_position())
            .prop_map(|(last, commit)| MessageBody::PreVote { last, commit }),
        (any::<bool>(), any_position())
            .prop_map(|(granted, commit)| MessageBody::PreVoteResponse { granted, commit }),
        (any_position(), any_position()).prop_map(|(last, commit)| MessageBody::RequestVote {
            last,
            transfer: true,
            commit,
        }),
        (any_position(), any_conf_state()).prop_map(|(last, conf_state)| MessageBody::Snapshot {
            snapshot: Box::new(Snapshot { last, conf_state, ..Snapshot::default() }),
        }),
        Just(MessageBody::TimeoutNow),
        (0_u64..6).prop_map(|to| MessageBody::TransferLeader { transferee: PeerId::new(to) }),
        any::<u64>().prop_map(|id| MessageBody::ReadIndex { id: ReadId(id) }),
        (any::<u64>(), any_number()).prop_map(|(id, at)| MessageBody::ReadIndexResponse {
            id: ReadId(id),
            index: index(at),
        }),
    ]
}

fn any_peers() -> impl Strategy<Value = Vec<PeerId>> {
    prop::collection::vec((0_u64..6).prop_map(PeerId::new), 0..4)
}

fn any_conf_state() -> impl Strategy<Value = ConfState> {
    let valid = Just(ConfState::from_voters([1, 2, 3].map(PeerId::new).to_vec()));
    let arbitrary = (any_peers(), any_peers(), any_peers(), any_peers(), any::<bool>()).prop_map(
        |(voters, learners, outgoing, learners_next, auto_leave)| ConfState {
            voters,
            learners,
            outgoing,
            learners_next,
            auto_leave,
        },
    );
    prop_oneof![valid, arbitrary]
}

fn any_message() -> impl Strategy<Value = Message> {
    (0_u64..6, any_number(), any_message_body()).prop_map(|(from, term_num, body)| Message {
        from: PeerId::new(from),
        to: PeerId::new(1),
        term: Term::new(term_num),
        body,
    })
}

#[derive(Debug, Clone)]
enum Input {
    Step(Message),
    Tick(u32),
    Campaign,
    Propose,
    Take,
    Persist,
}

fn any_input() -> impl Strategy<Value = Input> {
    prop_oneof![
        12 => any_message().prop_map(Input::Step),
        1 => prop_oneof![0_u32..30, Just(u32::MAX)].prop_map(Input::Tick),
        1 => Just(Input::Campaign),
        2 => Just(Input::Propose),
        3 => Just(Input::Take),
        2 => Just(Input::Persist),
    ]
}

fn has_ordered_indexes(node: &RawNode) -> bool {
    let log = node.log();
    log.truncated().index <= node.commit()
        && node.applied_index() <= node.commit()
        && node.applied_index() <= log.persisted()
        && node.commit() <= log.last_index()
        && node.progress().all(|p| p.matched() < p.next() && p.next() <= log.last_index().next())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 400, ..ProptestConfig::default() })]

    #[test]
    fn peer_preserves_invariants_on_arbitrary_messages(
        inputs in prop::collection::vec(any_input(), 1..200),
    ) {
        let mut node = follower_in_term_3();
        let mut taken = 0;
        let mut pending_snapshot = None;
        for input in inputs {
            match input {
                Input::Step(message) => {
                    let before = codec::encode(&node);
                    if node.step(message).is_err() {
                        prop_assert_eq!(codec::encode(&node), before);
                    }
                }
                Input::Tick(ticks) => node.advance_ticks(ticks),
                Input::Campaign => node.campaign(),
                Input::Propose => {
                    let _ = node.propose(Bytes::new());
                }
                Input::Take => {
                    if let Some(ready) = node.ready() {
                        taken = ready.number;
                        let snapshot = ready.snapshot.map(|snapshot| snapshot.last.index);
                        pending_snapshot = snapshot.or(pending_snapshot);
                        if let Some(last) = ready.committed.last() {
                            pending_snapshot = None;
                            node.applied(last.index);
                        }
                    }
                }
                Input::Persist => {
                    node.persisted(taken);
                    if let Some(to) = pending_snapshot.take() {
                        node.applied(to);
                    }
                }
            }
            prop_assert!(node.ticks_to_deadline() >= 1);
            prop_assert!(has_ordered_indexes(&node), "{node:?}");
        }
    }
}
