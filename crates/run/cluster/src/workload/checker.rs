//! Checks the client history for linearizability as it is produced.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use frames::{MAX_FRAME_OPERATIONS, OperationState};
use linearizability::{Action, LiveHistory, LiveVerdict, Unexplained};
use serde::{Deserialize, Serialize};
use types::{
    id::{ClientId, OperationId},
    replica_read::Consistency,
    store::{Command, CommandResult},
    verdict::{Attributed, Cause, HistoryCheck, HistoryOp, HistoryVerdict, NonLinearizable},
};

use super::{
    HistoryEvent, convert,
    scan::{MisplacedKey, ScanRange},
    written_values::WrittenValues,
};

/// The number of completed operations retained for display in a verdict.
const MAX_RETAINED_OPERATIONS: usize = 1_024;

/// An incremental linearizability checker. It checks each key separately, so a batch or a scan has
/// one *part* for each of its keys.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct HistoryChecker {
    live: LiveHistory,
    written: WrittenValues,
    /// Operations that are waiting for a reply.
    open: BTreeMap<(ClientId, OperationId), TrackedOperation>,
    /// Operations that timed out but may still receive a reply.
    abandoned: BTreeMap<(ClientId, OperationId), TrackedOperation>,
    /// The most recently completed operations, in completion order.
    completed: VecDeque<TrackedOperation>,
    /// The next unused ID for a part.
    next_part: u64,
    /// How many of the checked parts belong to a scan that is counted already.
    extra_parts: u64,
    attributed: Option<Box<Attributed>>,
    /// The first scan whose result is not a sorted list of keys from its range.
    malformed_scan: Option<Box<NonLinearizable>>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct TrackedOperation {
    operation: HistoryOp,
    /// The IDs of the operation's parts in `LiveHistory`. For a scan, see `scan`.
    parts: Vec<u64>,
    scan: Option<OpenScan>,
}

/// A scan without a result. It may turn out to read any key in its range.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct OpenScan {
    range: ScanRange,
    /// The part for each key in the range that any operation has accessed.
    reads: BTreeMap<Vec<u8>, u64>,
}

impl HistoryChecker {
    /// Creates a checker. If `is_fresh` is set, no keys exist initially; otherwise, their initial
    /// values are unknown.
    #[must_use]
    pub const fn new(is_fresh: bool) -> Self {
        Self {
            live: LiveHistory::new(is_fresh),
            written: WrittenValues::new(is_fresh),
            open: BTreeMap::new(),
            abandoned: BTreeMap::new(),
            completed: VecDeque::new(),
            next_part: 0,
            extra_parts: 0,
            attributed: None,
            malformed_scan: None,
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
        let mut parts = Vec::new();
        for (key, action) in convert::key_actions(command, None).unwrap_or_default() {
            self.add_key(&key);
            self.written.add_write(&key, &action);
            parts.push(self.invoke_part(&key, action));
        }
        let scan = ScanRange::of(command).map(|range| self.open_scan(range));
        self.evict_abandoned_operations(client, operation);
        let shown = HistoryOp { client, operation, command: command.clone(), result: None };
        self.open.insert((client, operation), TrackedOperation { operation: shown, parts, scan });
    }

    fn invoke_part(&mut self, key: &[u8], action: Action) -> u64 {
        let part = self.next_part;
        self.next_part += 1;
        self.live.invoke(part, key, action);
        part
    }

    fn invoke_read(&mut self, key: &[u8]) -> u64 {
        self.invoke_part(key, Action::Get { value: None })
    }

    fn open_scan(&mut self, range: ScanRange) -> OpenScan {
        let keys: Vec<Vec<u8>> = self.written.keys_in(&range).cloned().collect();
        let mut reads = BTreeMap::new();
        for key in keys {
            let part = self.invoke_read(&key);
            reads.insert(key, part);
        }
        OpenScan { range, reads }
    }

    /// Records that an operation is about to access `key`. If it is the first, the open scans whose
    /// ranges contain the key start to read it.
    fn add_key(&mut self, key: &[u8]) {
        if !self.written.add_key(key) {
            return;
        }
        let mut open = std::mem::take(&mut self.open);
        for scan in open.values_mut().filter_map(|tracked| tracked.scan.as_mut()) {
            if scan.range.contains(key) {
                scan.reads.insert(key.to_vec(), self.invoke_read(key));
            }
        }
        self.open = open;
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
        match state {
            OperationState::Open => {}
            OperationState::Unknown { .. } => {
                if let Some(mut tracked) = self.open.remove(&id) {
                    self.drop_scan(&mut tracked);
                    tracked.parts.iter().for_each(|part| self.live.abandon(*part));
                    self.abandoned.insert(id, tracked);
                }
            }
            OperationState::Failed { .. } | OperationState::NeverSent { .. } => {
                if let Some(mut tracked) = self.take_operation(id) {
                    self.drop_scan(&mut tracked);
                    self.forget_writes(&tracked.operation.command);
                    tracked.parts.iter().for_each(|part| self.live.cancel(*part));
                }
            }
            OperationState::Done { result, .. } => {
                if let Some(tracked) = self.take_operation(id) {
                    self.on_complete(tracked, result);
                }
            }
        }
    }

    fn take_operation(&mut self, id: (ClientId, OperationId)) -> Option<TrackedOperation> {
        self.open.remove(&id).or_else(|| self.abandoned.remove(&id))
    }

    /// Stops checking a scan. As with a get, a reply after its timeout is ignored.
    fn drop_scan(&mut self, tracked: &mut TrackedOperation) {
        if let Some(scan) = tracked.scan.take() {
            scan.reads.values().for_each(|part| self.live.abandon(*part));
        }
    }

    fn forget_writes(&mut self, command: &Command) {
        for (key, action) in convert::key_actions(command, None).unwrap_or_default() {
            self.written.remove_write(&key, &action);
        }
    }

    fn on_complete(&mut self, mut tracked: TrackedOperation, result: &CommandResult) {
        tracked.operation.result = Some(result.clone());
        let command = &tracked.operation.command;
        let is_stale = command.consistency() == Some(Consistency::Stale);
        if let CommandResult::CompareAndSet { swapped: false, .. } = result {
            self.forget_writes(command);
        }
        let is_scan = tracked.scan.is_some();
        let responses = match result {
            CommandResult::Scan { pairs } => self.split_scan(&mut tracked, pairs),
            _ => convert::key_actions(command, Some(result)).unwrap_or_default(),
        };
        self.drop_scan(&mut tracked);
        let checked_before = self.live.checked_count();
        let mut stale = None;
        for (part, (key, response)) in tracked.parts.iter().zip(responses) {
            match &response {
                Action::Get { value } if is_stale && self.may_have_held(&key, value.as_deref()) => {
                    stale = self.live.complete_stale_read(*part, value.as_deref()).or(stale);
                }
                _ => self.live.complete(*part, &response),
            }
        }
        if is_scan {
            self.extra_parts += (self.live.checked_count() - checked_before).saturating_sub(1);
        }
        self.completed.push_back(tracked);
        if self.completed.len() > MAX_RETAINED_OPERATIONS {
            self.completed.pop_front();
        }
        if let Some(unexplained) = stale {
            self.attribute(&unexplained, Cause::StaleRead);
        }
    }

    /// Whether staleness can explain that a read of `key` has returned `value`.
    fn may_have_held(&self, key: &[u8], value: Option<&[u8]>) -> bool {
        value.is_none_or(|value| self.written.may_have_held(key, value))
    }

    /// Returns the reads of a scan that has returned `pairs`, and moves their parts from
    /// `tracked.scan` to `tracked.parts`.
    fn split_scan(
        &mut self,
        tracked: &mut TrackedOperation,
        pairs: &[(Bytes, Bytes)],
    ) -> Vec<convert::KeyAction> {
        let Some(scan) = &mut tracked.scan else {
            return Vec::new();
        };
        let reads = match scan.range.reads(pairs, scan.reads.keys()) {
            Ok(reads) => reads,
            Err(MisplacedKey(key)) => {
                let (cf, key) = convert::decode_key(&key);
                let operation = tracked.operation.clone();
                let witness =
                    NonLinearizable { cf, key, operation, prefix: Vec::new(), earlier: 0 };
                self.malformed_scan.get_or_insert(Box::new(witness));
                return Vec::new();
            }
        };
        for key in reads.keys() {
            self.add_key(key);
            let part = scan.reads.remove(key).unwrap_or_else(|| self.invoke_read(key));
            tracked.parts.push(part);
        }
        reads.into_iter().map(|(key, value)| (key, Action::Get { value })).collect()
    }

    /// Reports a violation as the consequence of a user action instead of as the verdict.
    fn attribute(&mut self, unexplained: &Unexplained, cause: Cause) {
        if let HistoryVerdict::Broken(witness) = self.violation_verdict(unexplained) {
            self.attributed = Some(Box::new(Attributed { cause, witness: *witness }));
        }
    }

    /// Returns the linearizability verdict for the history observed so far.
    #[must_use]
    pub fn check(&self) -> HistoryCheck {
        let verdict = match (&self.malformed_scan, self.live.verdict()) {
            (Some(witness), _) => HistoryVerdict::Broken(witness.clone()),
            (None, LiveVerdict::Linearizable) => HistoryVerdict::Linearizable,
            (None, LiveVerdict::Undecided { key }) => {
                let (cf, key) = convert::decode_key(key);
                HistoryVerdict::Undecided { cf, key }
            }
            (None, LiveVerdict::Broken(unexplained)) => self.violation_verdict(unexplained),
        };
        HistoryCheck {
            checked: self.live.checked_count() - self.extra_parts,
            behind: 0,
            verdict,
            attributed: self.attributed.clone(),
        }
    }

    fn operation_of_part(&self, part: u64) -> Option<HistoryOp> {
        self.open
            .values()
            .chain(self.abandoned.values())
            .chain(&self.completed)
            .find(|tracked| tracked.parts.contains(&part))
            .map(|tracked| tracked.operation.clone())
    }

    fn violation_verdict(&self, unexplained: &Unexplained) -> HistoryVerdict {
        let Some(operation) = self.operation_of_part(unexplained.operation) else {
            return HistoryVerdict::Unchecked;
        };
        let prefix: Vec<HistoryOp> =
            unexplained.order.iter().filter_map(|part| self.operation_of_part(*part)).collect();
        let evicted = unexplained.order.len() - prefix.len();
        let earlier = unexplained.earlier + evicted as u64;
        let (cf, key) = convert::decode_key(&unexplained.key);
        HistoryVerdict::Broken(Box::new(NonLinearizable { cf, key, operation, prefix, earlier }))
    }
}
