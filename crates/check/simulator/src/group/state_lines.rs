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
    latest: BTreeMap<StoreId, String>,
    pub(super) text: String,
}

impl StateLines {
    /// Adds a line for each peer that has an event in `observed` and whose state has changed.
    pub(super) fn record(&mut self, sim: &Simulation<GroupNode>, observed: &[Observed]) {
        let mut last = None;
        for event in observed {
            if let HostEvent::Fact(fact) = &event.host_event
                && let FactBody::Started { incarnation, .. } = fact.body
            {
                self.incarnations.insert(event.store, incarnation);
            }
            if last != Some(event.store)
                && let Some(node) = sim.node(event.store)
            {
                self.add_line(event.store, node, sim.conductor().now());
            }
            last = Some(event.store);
        }
    }

    fn add_line(&mut self, store: StoreId, node: &GroupNode, now: VirtualTime) {
        let incarnation = self.incarnations.get(&store).map_or(0, |it| it.get());
        let state = format_state(node, incarnation);
        if self.latest.get(&store) != Some(&state) {
            // Writing to a string cannot fail.
            let _ = writeln!(self.text, "{{\"us\":{},{state}", now.get());
            self.latest.insert(store, state);
        }
    }
}

/// Formats a state line, omitting the opening brace and the timestamp.
fn format_state(node: &GroupNode, incarnation: u64) -> String {
    let raft = node.raft();
    let hard_state = raft.hard_state();
    let vote = hard_state.vote.map_or("null".to_owned(), |vote| vote.get().to_string());
    let terms = term_start_positions(raft.log()).into_iter().rev();
    let terms: Vec<String> =
        terms.map(|start| format!("[{},{}]", start.index.get(), start.term.get())).collect();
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
fn term_start_positions(log: &Log<Instrumented>) -> Vec<LogPosition> {
    let (truncated, mut last) = (log.truncated(), log.last());
    let mut starts = Vec::new();
    while last.index > truncated.index {
        let before = match last.term {
            Term::ZERO => truncated,
            term => log.find_conflict_by_term(last.index, Term::new(term.get() - 1)),
        };
        starts.push(LogPosition { index: before.index.next(), term: last.term });
        last = before;
    }
    if starts.last().is_some_and(|start| start.term == truncated.term) {
        starts.pop();
    }
    starts.push(truncated);
    starts
}
