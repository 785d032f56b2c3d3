//! Logs the state of each peer in the format described in `docs/reference/log-formats.md`.

use std::{collections::BTreeMap, fmt::Write as _};

use raft::{Instrumented, log::Log};
use types::{
    id::{Incarnation, StoreId},
    raft::{LogPosition, Role, Term},
    time::VirtualTime,
    view::FactBody,
};

use super::GroupNode;
use cluster::{HostEvent, Observed, sim::Simulation};

/// A log with one line per peer state change.
#[derive(Debug, Default)]
pub(super) struct StateLines {
    incarnations: BTreeMap<StoreId, Incarnation>,
    /// The latest line of each peer, without its timestamp.
    newest: BTreeMap<StoreId, String>,
    pub(super) text: String,
}

impl StateLines {
    /// Adds a line for each peer that was observed and has changed.
    pub(super) fn take(&mut self, sim: &Simulation<GroupNode>, observed: &[Observed]) {
        let mut last = None;
        for seen in observed {
            if let HostEvent::Fact(fact) = &seen.host_event
                && let FactBody::Started { incarnation, .. } = fact.body
            {
                self.incarnations.insert(seen.store, incarnation);
            }
            if last != Some(seen.store)
                && let Some(node) = sim.node(seen.store)
            {
                self.add(seen.store, node, sim.conductor().now());
            }
            last = Some(seen.store);
        }
    }

    fn add(&mut self, store: StoreId, node: &GroupNode, now: VirtualTime) {
        let incarnation = self.incarnations.get(&store).map_or(0, |it| it.get());
        let state = state(node, incarnation);
        if self.newest.get(&store) != Some(&state) {
            // Writing to a string cannot fail.
            let _ = writeln!(self.text, "{{\"us\":{},{state}", now.get());
            self.newest.insert(store, state);
        }
    }
}

/// Formats a state line, omitting the opening brace and the timestamp.
fn state(node: &GroupNode, incarnation: u64) -> String {
    let raft = node.raft();
    let hard_state = raft.hard_state();
    let vote = hard_state
        .vote
        .map_or("null".to_owned(), |vote| vote.get().to_string());
    let terms = terms(raft.log()).into_iter().rev();
    let terms: Vec<String> = terms
        .map(|begin| format!("[{},{}]", begin.index.get(), begin.term.get()))
        .collect();
    format!(
        "\"id\":{},\"life\":{incarnation},\"term\":{},\"vote\":{vote},\"leads\":{},\"commit\":{},\
         \"last\":{},\"log\":[{}],\"applied\":{},\"sum\":{}}}",
        raft.id().get(),
        hard_state.term.get(),
        raft.role() == Role::Leader,
        hard_state.commit.get(),
        raft.log().last_index().get(),
        terms.join(","),
        node.state.index().get(),
        node.state.data_hash(),
    )
}

/// Returns the first position of each term in the log, newest first, ending with the truncated
/// position.
fn terms(log: &Log<Instrumented>) -> Vec<LogPosition> {
    let (truncated, mut last) = (log.truncated(), log.last());
    let mut begins = Vec::new();
    while last.index > truncated.index {
        let before = match last.term {
            Term::ZERO => truncated,
            term => log.find_conflict_by_term(last.index, Term::new(term.get() - 1)),
        };
        begins.push(LogPosition {
            index: before.index.next(),
            term: last.term,
        });
        last = before;
    }
    if begins
        .last()
        .is_some_and(|begin| begin.term == truncated.term)
    {
        begins.pop();
    }
    begins.push(truncated);
    begins
}
