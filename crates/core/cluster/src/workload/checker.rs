//! Checks the client history for linearizability as it is produced.

use std::{
    collections::{BTreeMap, VecDeque},
    ops::Range,
};

use linearizability::{LiveHistory, LiveVerdict, Unexplained};
use serde::{Deserialize, Serialize};
use types::{
    action::OperationId,
    frame::{MAX_FRAME_OPERATIONS, OperationState},
    id::ClientId,
    replica_read::Consistency,
    store::{Command, CommandResult},
    verdict::{Attributed, Cause, HistoryCheck, HistoryOp, HistoryVerdict, NonLinearizable},
};

use super::{HistoryEvent, convert};

/// The number of completed operations retained for display in a verdict.
const MAX_RETAINED_OPERATIONS: usize = 1_024;

/// An incremental linearizability checker. Scans are ignored, because the checker handles each key
/// separately.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct HistoryChecker {
    live: LiveHistory,
    /// Operations that are waiting for a reply.
    open: BTreeMap<(ClientId, OperationId), OpenOperation>,
    /// Operations that timed out but may still receive a reply.
    abandoned: BTreeMap<(ClientId, OperationId), OpenOperation>,
    /// The most recently completed operations, in completion order, each with its
    /// [`OpenOperation::numbers`].
    completed: VecDeque<(Range<u64>, HistoryOp)>,
    /// The next unused operation ID in the linearizability checker.
    next: u64,
    attributed: Option<Box<Attributed>>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct OpenOperation {
    /// The IDs of this operation in the linearizability checker, one for each key that it accesses.
    numbers: Range<u64>,
    placed: HistoryOp,
}

impl HistoryChecker {
    /// Creates a checker. If `is_fresh` is set, no keys exist initially; otherwise, their initial
    /// values are unknown.
    #[must_use]
    pub fn new(is_fresh: bool) -> Self {
        Self {
            live: LiveHistory::new(is_fresh),
            open: BTreeMap::new(),
            abandoned: BTreeMap::new(),
            completed: VecDeque::new(),
            next: 0,
            attributed: None,
        }
    }

    /// Processes the next history event.
    pub fn observe(&mut self, event: &HistoryEvent) {
        match event {
            HistoryEvent::Invoked { client, operation, command, .. } => {
                self.on_invoke(*client, *operation, command);
            }
            HistoryEvent::Returned { client, operation, state, .. } => {
                self.on_return((*client, *operation), state);
            }
        }
    }

    fn on_invoke(&mut self, client: ClientId, operation: OperationId, command: &Command) {
        let actions = convert::key_actions(command, None).unwrap_or_default();
        let first = self.next;
        for (register, action) in actions {
            self.live.invoke(self.next, &register, action);
            self.next += 1;
        }
        if self.next == first {
            return;
        }
        self.evict_abandoned_operations(client, operation);
        let placed = HistoryOp { client, operation, command: command.clone(), result: None };
        let open = OpenOperation { numbers: first..self.next, placed };
        self.open.insert((client, operation), open);
    }

    /// Drops timed-out operations that are far older than `newest`. A late reply to one of them is
    /// ignored, and the linearizability checker still treats them as pending.
    fn evict_abandoned_operations(&mut self, client: ClientId, newest: OperationId) {
        let shown = MAX_FRAME_OPERATIONS as u64;
        let oldest = OperationId::new(newest.get().saturating_sub(shown));
        let old = (client, OperationId::ZERO)..=(client, oldest);
        self.abandoned.extract_if(old, |_, _| true).for_each(drop);
    }

    fn on_return(&mut self, id: (ClientId, OperationId), state: &OperationState) {
        let result = match state {
            OperationState::Open => return,
            OperationState::Unknown { .. } => {
                if let Some(open) = self.open.remove(&id) {
                    let numbers = open.numbers.clone();
                    numbers.for_each(|number| self.live.abandon(number));
                    self.abandoned.insert(id, open);
                }
                return;
            }
            OperationState::Failed { .. } | OperationState::NeverSent { .. } => None,
            OperationState::Done { result, .. } => Some(result),
        };
        let Some(open) = self.open.remove(&id).or_else(|| self.abandoned.remove(&id)) else {
            return;
        };
        match result {
            Some(result) => self.on_complete(open, result),
            None => open.numbers.for_each(|number| self.live.cancel(number)),
        }
    }

    fn on_complete(&mut self, open: OpenOperation, result: &CommandResult) {
        let (numbers, mut placed) = (open.numbers, open.placed);
        let mut stale = None;
        if let (Some(Consistency::Stale), CommandResult::Get { value }) =
            (placed.command.consistency(), result)
        {
            stale = self.live.complete_stale_read(numbers.start, value.as_deref());
        } else {
            let actions = convert::key_actions(&placed.command, Some(result)).unwrap_or_default();
            for (number, (_, completed)) in numbers.clone().zip(actions) {
                self.live.complete(number, &completed);
            }
        }
        placed.result = Some(result.clone());
        self.completed.push_back((numbers, placed));
        if self.completed.len() > MAX_RETAINED_OPERATIONS {
            self.completed.pop_front();
        }
        if let Some(unexplained) = stale {
            self.attribute(&unexplained, Cause::StaleRead);
        }
    }

    /// Reports a violation as the consequence of a user action instead of as the verdict.
    fn attribute(&mut self, unexplained: &Unexplained, cause: Cause) {
        if let HistoryVerdict::Broken(witness) = self.violation_verdict(unexplained) {
            let witness = *witness;
            self.attributed = Some(Box::new(Attributed { cause, witness }));
        }
    }

    /// Returns the linearizability verdict for the history observed so far.
    #[must_use]
    pub fn check(&self) -> HistoryCheck {
        let verdict = match self.live.verdict() {
            LiveVerdict::Linearizable => HistoryVerdict::Linearizable,
            LiveVerdict::Undecided { key } => {
                let (cf, key) = convert::decode_key(key);
                HistoryVerdict::Undecided { cf, key }
            }
            LiveVerdict::Broken(unexplained) => self.violation_verdict(unexplained),
        };
        HistoryCheck {
            checked: self.live.checked_count(),
            behind: 0,
            verdict,
            attributed: self.attributed.clone(),
        }
    }

    fn violation_verdict(&self, unexplained: &Unexplained) -> HistoryVerdict {
        let find_operation = |number: &u64| {
            let open = self.open.values().chain(self.abandoned.values());
            let open = open.map(|open| (&open.numbers, &open.placed));
            let completed = self.completed.iter();
            let completed = completed.map(|(numbers, placed)| (numbers, placed));
            let mut all = open.chain(completed);
            let found = all.find(|(numbers, _)| numbers.contains(number));
            found.map(|(_, placed)| placed.clone())
        };
        let prefix: Vec<HistoryOp> = unexplained.order.iter().filter_map(find_operation).collect();
        let evicted = unexplained.order.len() - prefix.len();
        let (cf, key) = convert::decode_key(&unexplained.key);
        match find_operation(&unexplained.operation) {
            Some(operation) => HistoryVerdict::Broken(Box::new(NonLinearizable {
                cf,
                key,
                operation,
                prefix,
                earlier: unexplained.earlier + evicted as u64,
            })),
            None => HistoryVerdict::Unchecked,
        }
    }
}
