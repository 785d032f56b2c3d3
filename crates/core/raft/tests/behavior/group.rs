//! Shortcuts that the tests of the basic protocol share.

use raft::{RawNode, Restored, Rules};
use types::raft::{Entry, Message, RaftFact};

use crate::harness::{Network, config, drain_readys, elect, restored_log};

/// Processes all Readys of one peer and returns its messages, committed entries and facts.
pub(crate) fn drain_outputs(node: &mut RawNode) -> (Vec<Message>, Vec<Entry>, Vec<RaftFact>) {
    let taken = drain_readys(node);
    (taken.messages, taken.committed, taken.facts)
}

/// Makes `node` campaign and win the election with the vote of peer 2. The group must have three
/// voters.
pub(crate) fn elect_leader(node: &mut RawNode) {
    elect(node, &[2]);
}

/// Creates a group whose peers follow `rules`, which may contain an injected bug.
pub(crate) fn group_with_rules(peers: u64, rules: &'static Rules) -> Network {
    let starts = (1..=peers).map(|id| (config(id, peers), Restored::default()));
    Network::with_rules(starts.collect(), rules)
}

/// Creates a group with one peer per element of `logs`. Each element lists the terms of that peer's
/// log entries.
pub(crate) fn group_with_logs(logs: &[&[u64]]) -> Network {
    let start = |(id, terms): (u64, &&[u64])| (config(id, logs.len() as u64), restored_log(terms));
    Network::from_initial_states((1..).zip(logs).map(start).collect())
}
