//! Converts the client history into the linearizability checker's input.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use frames::OperationState;
use linearizability::{Action, Operation};
use types::{
    id::{ClientId, OperationId},
    replica_read::Consistency,
    store::{Change, ColumnFamily, Command, CommandResult},
    time::VirtualTime,
};

use super::{History, HistoryEvent, scan::ScanRange};

/// Why a history cannot be checked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidHistory {
    /// Events are missing, possibly including a write that a read observed.
    #[error("{events} events did not fit in the history")]
    Incomplete { events: u64 },
    /// An operation was invoked twice.
    #[error("{operation} of {client} was invoked twice")]
    InvokedTwice { client: ClientId, operation: OperationId },
    /// An operation returned, but was never invoked.
    #[error("{operation} of {client} returned but was never invoked")]
    NeverInvoked { client: ClientId, operation: OperationId },
    /// The result type does not match the command.
    #[error("{operation} of {client} got the wrong type of result")]
    Mismatch { client: ClientId, operation: OperationId },
    /// A scan returned keys that are out of range or out of order, or more than its limit.
    #[error("the scan {operation} of {client} returned a misplaced key")]
    MalformedScan { client: ClientId, operation: OperationId },
}

/// An operation and its last known state.
struct KnownOperation<'a> {
    client: ClientId,
    operation: OperationId,
    invoked: VirtualTime,
    command: &'a Command,
    state: Option<&'a OperationState>,
}

impl History {
    /// Converts this history for the checker.
    ///
    /// * An operation is invoked at its first attempt and returns when its reply arrives, even if
    ///   the client has already timed out. Without a reply, it stays open until the end.
    /// * The checker allows one open operation per client, so a client with three concurrent
    ///   operations becomes three clients.
    /// * A batch becomes one operation for each key, all at the same time. If the whole history is
    ///   linearizable, the history of each key is, too.
    /// * A scan becomes one read of each key that it has returned or skipped.
    /// * A stale read counts as invoked at time zero. It may then return any value that the key has
    ///   ever had, but no other.
    ///
    /// The operations are ordered by first attempt, and times are in microseconds. Operations
    /// that are known to have had no effect are omitted.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidHistory`] if the history is incomplete or inconsistent.
    pub fn convert(&self) -> Result<Vec<Operation>, InvalidHistory> {
        if self.skipped > 0 {
            return Err(InvalidHistory::Incomplete { events: self.skipped });
        }
        let mut operations = Vec::new();
        let mut clients = CheckerClients::default();
        let all = self.operations()?;
        let keys: BTreeSet<Vec<u8>> = all
            .iter()
            .filter(|known| known.command.is_write())
            .flat_map(|known| known.command.keys())
            .map(|(cf, key)| encode_key(cf, key))
            .collect();
        for known in all {
            let done = match known.state {
                Some(OperationState::Failed { .. } | OperationState::NeverSent { .. }) => {
                    continue;
                }
                Some(OperationState::Done { at, result }) => Some((*at, result)),
                Some(OperationState::Open | OperationState::Unknown { .. }) | None => None,
            };
            let response = done.map(|(_, result)| result);
            let actions = known.to_key_actions(response, &keys)?;
            let returned = done.map(|(at, _)| at.get());
            let invoked = match known.command.consistency() {
                Some(Consistency::Stale) => 0,
                Some(Consistency::Linearizable) | None => known.invoked.get(),
            };
            for (register, action) in actions {
                operations.push(Operation {
                    client: clients.assign(known.client, invoked, returned),
                    key: register,
                    action,
                    invoked,
                    returned,
                });
            }
        }
        Ok(operations)
    }

    /// The operations in the order of their first attempts, each with its last known state.
    fn operations(&self) -> Result<Vec<KnownOperation<'_>>, InvalidHistory> {
        let mut positions: BTreeMap<(ClientId, OperationId), usize> = BTreeMap::new();
        let mut all: Vec<KnownOperation<'_>> = Vec::new();
        for event in &self.events {
            match *event {
                HistoryEvent::Invoked { client, operation, at, ref command } => {
                    if positions.insert((client, operation), all.len()).is_some() {
                        return Err(InvalidHistory::InvokedTwice { client, operation });
                    }
                    all.push(KnownOperation {
                        client,
                        operation,
                        invoked: at,
                        command,
                        state: None,
                    });
                }
                HistoryEvent::Returned { client, operation, ref state, .. } => {
                    let stray = InvalidHistory::NeverInvoked { client, operation };
                    let position = positions.get(&(client, operation)).ok_or(stray)?;
                    all[*position].state = Some(state);
                }
            }
        }
        Ok(all)
    }
}

impl KnownOperation<'_> {
    /// Returns the operation's action on each of its keys. `written` are the keys of all writes.
    fn to_key_actions(
        &self,
        response: Option<&CommandResult>,
        written: &BTreeSet<Vec<u8>>,
    ) -> Result<Vec<KeyAction>, InvalidHistory> {
        let Self { client, operation, command, .. } = *self;
        if let Some(range) = ScanRange::of(command)
            && let Some(CommandResult::Scan { pairs }) = response
        {
            let reads = range
                .reads(pairs, written.range::<[u8], _>(range.bounds()))
                .map_err(|_| InvalidHistory::MalformedScan { client, operation })?;
            return Ok(reads
                .into_iter()
                .map(|(key, value)| (key, Action::Get { value }))
                .collect());
        }
        key_actions(command, response)
            .map_err(|Mismatch| InvalidHistory::Mismatch { client, operation })
    }
}

/// Encodes a key for the checker, prefixed with one byte for its column family.
pub(super) fn encode_key(cf: ColumnFamily, key: &[u8]) -> Vec<u8> {
    [&[cf as u8], key].concat()
}

/// Decodes a checker key into its column family and key. The inverse of `encode_key`.
pub fn decode_key(register: &[u8]) -> (ColumnFamily, Bytes) {
    let (cf, key) = register.split_first().expect("key has a cf prefix");
    let cf = ColumnFamily::ALL[usize::from(*cf)];
    (cf, Bytes::copy_from_slice(key))
}

/// A key encoded by [`encode_key`], and the checker's action on that key.
pub(super) type KeyAction = (Vec<u8>, Action);

/// The result type does not match the command.
#[derive(Debug)]
pub(super) struct Mismatch;

/// Converts a command and its result into one action per key, or none for a scan, whose keys depend
/// on the history. The keys and their order are the same with or without a result.
pub(super) fn key_actions(
    command: &Command,
    response: Option<&CommandResult>,
) -> Result<Vec<KeyAction>, Mismatch> {
    let command = &*command.plain();
    match (command, response) {
        (Command::Scan { .. }, None | Some(CommandResult::Scan { .. })) => Ok(Vec::new()),
        (Command::Batch { changes }, None | Some(CommandResult::Batch)) => {
            // If a batch changes a key more than once, the last change wins.
            let actions: BTreeMap<Vec<u8>, Action> =
                changes.iter().map(batch_change_to_key_action).collect();
            Ok(actions.into_iter().collect())
        }
        _ => {
            let action = single_key_action(command, response)?;
            let keys = command.keys().map(|(cf, key)| encode_key(cf, key));
            Ok(keys.map(|key| (key, action.clone())).collect())
        }
    }
}

fn batch_change_to_key_action(change: &Change) -> KeyAction {
    let action = match &change.value {
        Some(value) => Action::Put { value: value.to_vec() },
        None => Action::Delete,
    };
    (encode_key(change.cf, &change.key), action)
}

/// Converts a single-key command and its result into the checker's action.
fn single_key_action(
    command: &Command,
    response: Option<&CommandResult>,
) -> Result<Action, Mismatch> {
    let bytes = |value: &Option<Bytes>| value.as_ref().map(|value| value.to_vec());
    Ok(match (command, response) {
        (Command::Put { value, .. }, None | Some(CommandResult::Put)) => {
            Action::Put { value: value.to_vec() }
        }
        (Command::Append { value, .. }, None | Some(CommandResult::Append)) => {
            Action::Append { value: value.to_vec() }
        }
        (Command::Delete { .. }, None | Some(CommandResult::Delete)) => Action::Delete,
        (Command::Get { .. }, None) => Action::Get { value: None },
        (Command::Get { .. }, Some(CommandResult::Get { value })) => {
            Action::Get { value: bytes(value) }
        }
        // A failed compare-and-set returns the value that it found. Treating it as a get lets the
        // checker verify that value, too.
        (
            Command::CompareAndSet { expected, .. },
            Some(CommandResult::CompareAndSet { swapped: false, found }),
        ) if found != expected => Action::Get { value: bytes(found) },
        (Command::CompareAndSet { expected, new, .. }, None) => {
            Action::CompareAndSet { expected: bytes(expected), value: new.to_vec(), ok: true }
        }
        (
            Command::CompareAndSet { expected, new, .. },
            Some(CommandResult::CompareAndSet { swapped, .. }),
        ) => Action::CompareAndSet { expected: bytes(expected), value: new.to_vec(), ok: *swapped },
        _ => return Err(Mismatch),
    })
}

/// Assigns operations to checker clients so that each has at most one open operation.
#[derive(Default)]
struct CheckerClients {
    by_client: BTreeMap<ClientId, Vec<CheckerClient>>,
    count: u64,
}

#[derive(Debug)]
struct CheckerClient {
    id: u64,
    /// When its last operation returned, in microseconds.
    busy_until: u64,
}

impl CheckerClients {
    /// Assigns an operation to a checker client that was idle before `invoked`, and returns that
    /// client. A client that became idle exactly at `invoked` counts as busy, because the order of
    /// the two events is unknown.
    fn assign(&mut self, client: ClientId, invoked: u64, returned: Option<u64>) -> u64 {
        let clients = self.by_client.entry(client).or_default();
        // An operation with an unknown result is open until the end.
        let until = returned.unwrap_or(u64::MAX);
        match clients.iter_mut().find(|client| client.busy_until < invoked) {
            Some(idle) => {
                idle.busy_until = until;
                idle.id
            }
            None => {
                self.count += 1;
                clients.push(CheckerClient { id: self.count, busy_until: until });
                self.count
            }
        }
    }
}

#[cfg(test)]
mod tests;
