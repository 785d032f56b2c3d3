//! Safety assertions over the facts, histories and disks of a run.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use cluster::{
    History, HistoryEvent,
    checker_adapter::{check_events, new_checker},
    simulator::Simulation,
};
use frames::OperationState;
use invariants::Counts;
use raftstore::rows::{self, Content};
use types::{
    codec,
    id::{ClientId, OperationId, StoreId},
    store::{Command, Proposal},
};

use super::store_ids;

/// Checks the invariants of Raft during a run.
pub(crate) struct Invariants {
    checker: invariants::Checker,
}

impl Invariants {
    /// Creates a checker for a run whose first region has a peer on every store.
    pub(crate) fn new(sim: &Simulation) -> Self {
        let region = sim.conductor().region();
        let checker = new_checker(region);
        Self { checker }
    }

    /// Checks the events since the last call. Panics if an invariant is violated.
    pub(crate) fn check_invariants(&mut self, sim: &mut Simulation) {
        let seed = sim.conductor().settings().seed;
        if let Err(violation) = check_events(&mut self.checker, &sim.take_observed()) {
            panic!("seed {seed}: {violation}");
        }
    }

    pub(crate) fn counts(&self) -> Counts {
        self.checker.counts()
    }
}

/// The commands of all acknowledged writes.
pub(crate) fn acknowledged_writes(history: &History) -> Vec<Command> {
    let mut invoked: BTreeMap<(ClientId, OperationId), Command> = BTreeMap::new();
    let mut done = Vec::new();
    for event in &history.events {
        match event {
            HistoryEvent::Invoked { client, operation, command, .. } => {
                invoked.insert((*client, *operation), command.clone());
            }
            HistoryEvent::Returned {
                client,
                operation,
                state: OperationState::Done { .. },
                ..
            } => done.extend(invoked.remove(&(*client, *operation))),
            HistoryEvent::Returned { .. } => {}
        }
    }
    done.retain(Command::is_write);
    done
}

/// Asserts that every acknowledged put is in the log on every disk. The stores must already have
/// converged, so that their logs hold only committed entries.
pub(crate) fn assert_writes_persisted(sim: &Simulation, acknowledged: &[Command]) {
    for store in store_ids(sim) {
        let logged = values_in_log(sim, store);
        for command in acknowledged {
            if let Command::Put { value, .. } = command {
                assert!(logged.contains(value), "{store} lost {command:?}");
            }
        }
    }
}

fn values_in_log(sim: &Simulation, store: StoreId) -> BTreeSet<Bytes> {
    let image = sim.disk(store).expect("store has no disk").image();
    let mut values = BTreeSet::new();
    for row in &image.rows {
        let Ok(Content::RaftLog(run)) = rows::decode(row) else {
            continue;
        };
        for entry in run.entries {
            if let Ok(Proposal::Request(request)) = codec::decode(&entry.data)
                && let Command::Put { value, .. } = request.command
            {
                values.insert(value);
            }
        }
    }
    values
}
