//! Builders for test configurations, entries and messages.

use bytes::Bytes;
use raft::{Config, RawNode, ReadState, Ready, Restored};
use types::id::PeerId;
use types::raft::{
    AppendResult, ConfChange, ConfState, Entry, EntryKind, HardState, LogIndex, LogPosition,
    Message, MessageBody, Preset, RaftFact, ReadId, Role, SingleChange, Snapshot, Term, Transition,
};

use super::apply_entries;

pub(crate) fn peer(id: u64) -> PeerId {
    PeerId::new(id)
}

pub(crate) fn peers(ids: &[u64]) -> Vec<PeerId> {
    ids.iter().copied().map(peer).collect()
}

pub(crate) fn term(term: u64) -> Term {
    Term::new(term)
}

pub(crate) fn index(index: u64) -> LogIndex {
    LogIndex::new(index)
}

pub(crate) fn position(at: u64, term_num: u64) -> LogPosition {
    LogPosition { index: index(at), term: term(term_num) }
}

/// Builds a `HardState`. A `vote` of 0 means that the peer has not voted.
pub(crate) fn hard_state(term_num: u64, vote: u64, commit: u64) -> HardState {
    HardState { term: term(term_num), vote: (vote != 0).then(|| peer(vote)), commit: index(commit) }
}

/// Builds a normal entry whose payload is derived from its term and index.
pub(crate) fn entry(at: u64, term_num: u64) -> Entry {
    command(at, term_num, &format!("{term_num}.{at}"))
}

pub(crate) fn command(at: u64, term_num: u64, data: &str) -> Entry {
    Entry {
        term: term(term_num),
        index: index(at),
        kind: EntryKind::Normal,
        data: Bytes::from(data.to_owned()),
    }
}

pub(crate) fn no_op(at: u64, term_num: u64) -> Entry {
    Entry { term: term(term_num), index: index(at), kind: EntryKind::NoOp, data: Bytes::new() }
}

/// Builds one entry for each term in `terms`, starting at index 1.
pub(crate) fn entries(terms: &[u64]) -> Vec<Entry> {
    (1..).zip(terms).map(|(at, &term_num)| entry(at, term_num)).collect()
}

/// Persisted state with entries of the given terms. The current term is that of the last entry.
pub(crate) fn restored_log(terms: &[u64]) -> Restored {
    let last = terms.last().copied().unwrap_or(0);
    restored_with(hard_state(last, 0, 0), terms)
}

pub(crate) fn restored_with(hard_state: HardState, terms: &[u64]) -> Restored {
    Restored { hard_state, entries: entries(terms), ..Restored::default() }
}

/// Persisted state with an applied snapshot and no entries.
pub(crate) fn restored_snapshot(last: LogPosition, voters: &[u64]) -> Restored {
    Restored {
        hard_state: HardState { term: last.term, vote: None, commit: last.index },
        truncated: last,
        applied: last.index,
        conf_state: Some(ConfState::from_voters(peers(voters))),
        ..Restored::default()
    }
}

/// The configuration of peer `id` in a group of `count` peers, with the TinyKV preset: the shortest
/// election timeout is 10 ticks, and a heartbeat is sent every tick.
pub(crate) fn config(id: u64, count: u64) -> Config {
    preset_config(Preset::TinyKv, id, count)
}

pub(crate) fn preset_config(preset: Preset, id: u64, count: u64) -> Config {
    Config { seed: id, ..Config::from_preset(preset, peer(id), (1..=count).map(peer).collect()) }
}

/// Starts peer `id` on its own, so that the test can send it messages and inspect the responses.
pub(crate) fn new_node(id: u64, count: u64, restored: Restored) -> RawNode {
    start(config(id, count), restored)
}

pub(crate) fn start(config: Config, restored: Restored) -> RawNode {
    RawNode::new(config, restored).expect("failed to start")
}

pub(crate) fn message(from: u64, to: u64, term_num: u64, body: MessageBody) -> Message {
    Message { from: peer(from), to: peer(to), term: term(term_num), body }
}

pub(crate) fn append(prev: LogPosition, entries: Vec<Entry>, commit: u64) -> MessageBody {
    MessageBody::Append { prev, entries: entries.into(), commit: index(commit) }
}

pub(crate) fn append_matched(at: u64) -> MessageBody {
    MessageBody::AppendResponse { result: AppendResult::Matched { index: index(at) } }
}

pub(crate) fn append_rejected(refused: u64, hint: LogPosition) -> MessageBody {
    MessageBody::AppendResponse { result: AppendResult::Rejected { refused: index(refused), hint } }
}

pub(crate) fn request_vote(last: LogPosition) -> MessageBody {
    MessageBody::RequestVote { last, transfer: false, commit: position(0, 0) }
}

pub(crate) fn request_vote_response(granted: bool) -> MessageBody {
    MessageBody::RequestVoteResponse { granted, commit: position(0, 0) }
}

pub(crate) fn pre_vote_response(granted: bool) -> MessageBody {
    MessageBody::PreVoteResponse { granted, commit: position(0, 0) }
}

/// A heartbeat without a round number. A leader omits the round number unless a read or a lease
/// needs it.
pub(crate) fn heartbeat(commit: u64) -> MessageBody {
    heartbeat_with_round(commit, 0)
}

pub(crate) fn heartbeat_with_round(commit: u64, round: u64) -> MessageBody {
    MessageBody::Heartbeat { commit: index(commit), round }
}

pub(crate) fn heartbeat_response(commit: u64, last: u64, round: u64) -> MessageBody {
    MessageBody::HeartbeatResponse { commit: index(commit), last: index(last), round }
}

pub(crate) fn snapshot(last: LogPosition, voters: &[u64]) -> Snapshot {
    Snapshot { last, conf_state: ConfState::from_voters(peers(voters)), ..Snapshot::default() }
}

pub(crate) fn snapshot_body(last: LogPosition, voters: &[u64]) -> MessageBody {
    MessageBody::Snapshot { snapshot: Box::new(snapshot(last, voters)) }
}

pub(crate) fn read_state(id: u64, at: u64) -> ReadState {
    ReadState { id: ReadId(id), index: index(at) }
}

pub(crate) fn add_voter(id: u64) -> ConfChange {
    ConfChange::single(SingleChange::AddVoter(peer(id)))
}

pub(crate) fn add_learner(id: u64) -> ConfChange {
    ConfChange::single(SingleChange::AddLearner(peer(id)))
}

pub(crate) fn remove_member(id: u64) -> ConfChange {
    ConfChange::single(SingleChange::Remove(peer(id)))
}

pub(crate) fn conf_change(transition: Transition, changes: &[SingleChange]) -> ConfChange {
    ConfChange { transition, changes: changes.to_vec(), context: Bytes::new() }
}

/// The combined contents of all Readys processed by [`drain_readys`].
#[derive(Debug, Default)]
pub(crate) struct Drained {
    pub(crate) messages: Vec<Message>,
    pub(crate) entries: Vec<Entry>,
    pub(crate) committed: Vec<Entry>,
    pub(crate) snapshots_wanted: Vec<PeerId>,
    pub(crate) reads: Vec<ReadState>,
    pub(crate) facts: Vec<RaftFact>,
}

/// Processes all Readys of one peer, persisting and applying them immediately.
pub(crate) fn drain_readys(node: &mut RawNode) -> Drained {
    let mut taken = Drained::default();
    while let Some(ready) = node.ready() {
        node.persisted(ready.number);
        if let Some(snapshot) = &ready.snapshot {
            node.applied(snapshot.last.index);
        }
        apply_entries(node, &ready.committed);
        taken.messages.extend(ready.messages);
        taken.messages.extend(ready.messages_after_persist);
        taken.entries.extend(ready.entries);
        taken.committed.extend(ready.committed);
        taken.snapshots_wanted.extend(ready.snapshots_wanted);
        taken.reads.extend(ready.reads);
        taken.facts.extend(ready.facts);
    }
    taken
}

/// Like [`drain_readys`], but returns only the messages.
pub(crate) fn drain_messages(node: &mut RawNode) -> Vec<Message> {
    drain_readys(node).messages
}

/// Delivers a message to the peer. Panics if the peer rejects it.
pub(crate) fn step(node: &mut RawNode, from: u64, term_num: u64, body: MessageBody) {
    let to = node.id().get();
    node.step(message(from, to, term_num, body)).expect("step failed");
}

/// Elects a standalone peer as leader of its next term, with the votes of `voters`. Its first
/// messages as leader are left in its next Ready.
pub(crate) fn elect(node: &mut RawNode, voters: &[u64]) {
    node.campaign();
    drain_messages(node);
    let term_num = node.term().get();
    for &voter in voters {
        step(node, voter, term_num, request_vote_response(true));
    }
    assert_eq!(node.role(), Role::Leader);
}

/// Like [`elect`], but `voters` also acknowledge the leader's log, which commits it.
pub(crate) fn elect_and_commit(node: &mut RawNode, voters: &[u64]) {
    elect(node, voters);
    drain_messages(node);
    acknowledge_log(node, voters);
    drain_messages(node);
}

/// Delivers an acknowledgment of the leader's whole log from each of `followers`.
pub(crate) fn acknowledge_log(node: &mut RawNode, followers: &[u64]) {
    let (term_num, last) = (node.term().get(), node.log().last_index().get());
    for &follower in followers {
        step(node, follower, term_num, append_matched(last));
    }
}

/// The term of each entry in a peer's log.
pub(crate) fn log_terms(node: &RawNode) -> Vec<u64> {
    let log = node.log();
    log.entries(log.first_index(), log.last_index()).map(|entry| entry.term.get()).collect()
}

pub(crate) fn log_entries(node: &RawNode) -> Vec<Entry> {
    let log = node.log();
    log.entries(log.first_index(), log.last_index()).cloned().collect()
}

/// Builds the expected first Ready of a peer that has committed entries to apply and nothing to
/// persist or send.
pub(crate) fn apply_only_ready(committed: Vec<Entry>) -> Ready {
    let mut ready = Ready::default();
    ready.number = 1;
    ready.committed = committed.into();
    ready
}
