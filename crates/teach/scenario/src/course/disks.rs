//! Assertions on what the stores have saved. The originals read a server's database or persister.

use raftstore::rows::{self, Content};
use types::{
    disk::{Row, RowKey, Table},
    id::StoreId,
    raft::LogIndex,
};

use super::{
    failure::{Failure, LineResult},
    runner::{LogUnit, Runner},
};

impl Runner {
    fn disk_rows(&mut self, store: StoreId) -> Vec<Row> {
        self.sim().disk(store).map_or_else(Vec::new, |disk| disk.image().rows)
    }

    fn disk_contents(&mut self, store: StoreId) -> Vec<Content> {
        self.disk_rows(store).iter().filter_map(|row| rows::decode(row).ok()).collect()
    }

    /// Returns whether the store has `value` at `key`, both in memory and on its disk. `None` means
    /// that the key is absent.
    pub(super) fn has_value(&mut self, store: StoreId, key: &str, value: Option<&str>) -> bool {
        let mut pairs = self.peers(store).into_iter().flat_map(|peer| peer.data);
        let in_memory = pairs.find(|(_, held, _)| held == key).map(|(_, _, value)| value);
        let has_key = |row: &Row| matches!(&row.key, RowKey::Data { key: held, .. } if held == key);
        let row = self.disk_rows(store).into_iter().find(has_key);
        let on_disk = row.and_then(|row| rows::decode(&row).ok());
        in_memory.as_deref() == value.map(str::as_bytes) && on_disk == in_memory.map(Content::Data)
    }

    /// Checks that no saved log exceeds `max` applied entries or payload bytes.
    pub(super) fn check_log_sizes(&mut self, max: u64, unit: LogUnit) -> LineResult {
        for store in self.stores() {
            let mut size = 0;
            for content in self.disk_contents(store) {
                match (unit, content) {
                    (LogUnit::Entries, Content::ApplyState(state)) => {
                        size = size.max(state.applied.since(state.truncated.index));
                    }
                    // Only MIT's tests count bytes, and they have a single region.
                    (LogUnit::Bytes, Content::RaftLog(run)) => {
                        size +=
                            run.entries.iter().map(|entry| entry.data.len() as u64).sum::<u64>();
                    }
                    _ => {}
                }
            }
            if size > max {
                return Err(Failure::LogTooLarge { store, size, unit });
            }
        }
        Ok(())
    }

    /// Checks that every saved log is truncated at `index`.
    pub(super) fn check_logs_start_after(&mut self, index: LogIndex) -> LineResult {
        for store in self.stores() {
            for content in self.disk_contents(store) {
                if let Content::ApplyState(state) = content
                    && state.truncated.index != index
                {
                    let found = state.truncated.index;
                    return Err(Failure::UnexpectedCompaction { store, found, expected: index });
                }
            }
        }
        Ok(())
    }

    /// Checks that no log was compacted, unless logs have a size limit.
    pub(super) fn check_snapshots_enabled(&mut self) -> LineResult {
        if self.settings().max_raft_state_bytes > 0 {
            return Ok(());
        }
        self.check_logs_start_after(LogIndex::ZERO)
    }

    /// Checks that no store uses more than `max` bytes for data and sessions.
    pub(super) fn check_state_sizes(&mut self, max: u64) -> LineResult {
        for store in self.stores() {
            let bytes: u64 = self
                .disk_rows(store)
                .iter()
                .filter(|row| matches!(row.key.table(), Table::Data | Table::Sessions))
                .map(|row| row.value.bytes.len() as u64)
                .sum();
            if bytes > max {
                return Err(Failure::StateTooLarge { store, bytes });
            }
        }
        Ok(())
    }
}
