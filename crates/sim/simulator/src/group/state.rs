//! The state machine of a raw group: a key-value map and the applied membership.

use std::collections::BTreeMap;

use bytes::Bytes;
use raft::log::extend_prefix_hash;
use raftstore::append_value;
use serde::{Deserialize, Serialize};
use types::{
    codec,
    raft::{ConfState, Entry, LogIndex, LogPosition, Snapshot},
    store::{Change, ColumnFamily, Command, CommandResult, ReplyError},
};

/// The state machine at one applied index. It is stored as a single row and sent in snapshots.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct State {
    /// The last applied entry.
    pub(super) applied: LogPosition,
    /// The chained hash of the log up to `applied`.
    pub(super) log_hash: u64,
    /// The membership as of `applied`.
    pub(super) conf_state: ConfState,
    pub(super) data: BTreeMap<(ColumnFamily, Bytes), Bytes>,
}

impl State {
    /// Decodes a snapshot. Returns `None` if its data is invalid.
    pub(super) fn from_snapshot(snapshot: &Snapshot) -> Option<Self> {
        Some(Self {
            applied: snapshot.last,
            log_hash: snapshot.prefix_hash,
            conf_state: snapshot.conf_state.clone(),
            data: codec::decode(&snapshot.data).ok()?,
        })
    }

    pub(super) fn snapshot(&self) -> Snapshot {
        Snapshot {
            last: self.applied,
            conf_state: self.conf_state.clone(),
            prefix_hash: self.log_hash,
            data: codec::encode(&self.data).into(),
        }
    }

    /// Hashes the key-value data. Peers with equal data have equal hashes, even if one of them
    /// received the data in a snapshot.
    pub(super) fn data_hash(&self) -> u64 {
        codec::hash_of(&self.data)
    }

    pub(super) fn index(&self) -> LogIndex {
        self.applied.index
    }

    /// Marks `entry` as applied. The caller executes its command. This deliberately does not check
    /// that entries arrive in order, so that tests can verify that the invariant checker detects
    /// such bugs on its own.
    pub(super) fn mark_applied(&mut self, entry: &Entry) {
        self.applied = entry.position();
        self.log_hash = extend_prefix_hash(self.log_hash, entry);
    }

    /// Executes a command with the same semantics as a store.
    pub(super) fn execute(&mut self, command: Command) -> Result<CommandResult, ReplyError> {
        Ok(match command {
            Command::Put { cf, key, value } => {
                self.data.insert((cf, key), value);
                CommandResult::Put
            }
            Command::Delete { cf, key } => {
                self.data.remove(&(cf, key));
                CommandResult::Delete
            }
            Command::Get { cf, key } => self.get(cf, key),
            Command::ReplicaRead { .. } => self.execute(command.plain().into_owned())?,
            Command::Scan { cf, start, end, limit } => {
                let is_in_range = |key: &Bytes| end.is_empty() || *key < end;
                let limit = usize::try_from(limit).unwrap_or(usize::MAX);
                let pairs = self
                    .data
                    .range((cf, start)..)
                    .take_while(|((family, key), _)| *family == cf && is_in_range(key))
                    .take(limit)
                    .map(|((_, key), value)| (key.clone(), value.clone()))
                    .collect();
                CommandResult::Scan { pairs }
            }
            Command::Append { key, value } => {
                let key = (ColumnFamily::Default, key);
                let appended = append_value(self.data.get(&key), &value)?;
                self.data.insert(key, appended);
                CommandResult::Append
            }
            Command::CompareAndSet { key, expected, new } => {
                let key = (ColumnFamily::Default, key);
                let found = self.data.get(&key).cloned();
                let swapped = found == expected;
                if swapped {
                    self.data.insert(key, new);
                }
                CommandResult::CompareAndSet { swapped, found }
            }
            Command::Batch { changes } => {
                for Change { cf, key, value } in changes {
                    match value {
                        Some(value) => self.data.insert((cf, key), value),
                        None => self.data.remove(&(cf, key)),
                    };
                }
                CommandResult::Batch
            }
        })
    }

    pub(super) fn get(&self, cf: ColumnFamily, key: Bytes) -> CommandResult {
        CommandResult::Get { value: self.data.get(&(cf, key)).cloned() }
    }
}
