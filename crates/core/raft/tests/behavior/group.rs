//! Wrappers around the test harness that enable tracing.

use raft::{Config, Instrumentation, Instrumented, Restored, Rules};
use types::raft::{Entry, Message, RaftFact};

use crate::harness::{Network, drain_readys, elect};
pub(crate) use crate::harness::{
    append, append_matched, config, drain_messages, entries, entry, hard_state, heartbeat, index,
    log_terms, message, peer, position, request_vote, request_vote_response, restored_log, term,
};

pub(crate) type RawNode = raft::RawNode<Instrumented>;
pub(crate) type Group = Network<Instrumented>;

/// Starts peer `id` of a group with `peers` members, without starting the other members.
pub(crate) fn new_node(id: u64, peers: u64, restored: Restored) -> RawNode {
    start(config(id, peers), restored)
}

pub(crate) fn start(config: Config, restored: Restored) -> RawNode {
    start_instrumented(config, restored, Instrumented::TRACED)
}

pub(crate) fn start_instrumented<O: Instrumentation>(
    config: Config,
    restored: Restored,
    instrumentation: O,
) -> raft::RawNode<O> {
    raft::RawNode::with_instrumentation(config, restored, instrumentation).expect("failed to start")
}

/// Processes all Readys of one peer and returns its messages, committed entries and facts.
pub(crate) fn drain_outputs<O: Instrumentation>(
    node: &mut raft::RawNode<O>,
) -> (Vec<Message>, Vec<Entry>, Vec<RaftFact>) {
    let taken = drain_readys(node);
    (taken.messages, taken.committed, taken.facts)
}

/// Makes `node` campaign and win the election with the vote of peer 2. The group must have three
/// voters.
pub(crate) fn elect_leader<O: Instrumentation>(node: &mut raft::RawNode<O>) {
    elect(node, &[2]);
}

impl Group {
    pub(crate) fn traced(peers: u64) -> Self {
        Self::with_rules(peers, &raft::CORRECT)
    }

    /// Creates a group whose peers use the given Raft rules, which may include an injected bug.
    pub(crate) fn with_rules(peers: u64, rules: &'static Rules) -> Self {
        let starts = (1..=peers).map(|id| (config(id, peers), Restored::default()));
        Self::with_instrumentation(starts.collect(), Instrumented { rules, trace: true })
    }

    /// Creates a group with one peer per element of `logs`. Each element lists the terms of that
    /// peer's log entries.
    pub(crate) fn with_logs(logs: &[&[u64]]) -> Self {
        let starts = (1..).zip(logs);
        let start =
            |(id, terms): (u64, &&[u64])| (config(id, logs.len() as u64), restored_log(terms));
        Self::from_configs(starts.map(start).collect())
    }

    pub(crate) fn from_configs(starts: Vec<(Config, Restored)>) -> Self {
        Self::with_instrumentation(starts, Instrumented::TRACED)
    }
}
