//! Simulated clients, and the history of their operations.

mod checker;
mod convert;
mod generator;
mod history;
mod meter;
mod scan;
mod written_values;

pub use checker::HistoryChecker;
pub use convert::{InvalidHistory, decode_key};
pub(crate) use generator::{KeyTable, OperationGenerator, streams_per_client};
pub use history::{History, HistoryEvent, MAX_HISTORY_LENGTH};
pub(crate) use meter::LoadMeter;

use serde::{Deserialize, Serialize};
use types::time::VirtualTime;

/// The maximum number of clients in a workload.
pub const MAX_WORKLOAD_CLIENTS: u32 = 64;
/// The maximum number of keys in a workload.
pub const MAX_WORKLOAD_KEYS: u32 = 100_000;
/// The maximum think time between a client's operations, in milliseconds.
pub const MAX_WORKLOAD_THINK_MS: u32 = 60_000;
/// The maximum number of concurrent operations per open-loop client.
pub const MAX_OPEN_OPERATIONS: u32 = 64;

/// The configuration of a simulated workload. Every written value is unique, so the checker can
/// determine which write a read observed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkloadPlan {
    /// The number of clients, from 1 to [`MAX_WORKLOAD_CLIENTS`].
    pub clients: u32,
    /// The number of keys that all clients share, 1 to [`MAX_WORKLOAD_KEYS`].
    pub keys: u32,
    pub key_choice: KeyChoice,
    pub client_loop: ClientLoop,
    /// The maximum think time in milliseconds, from 1 to [`MAX_WORKLOAD_THINK_MS`]. Each delay is
    /// drawn uniformly from 1 ms to this value.
    pub think_ms_max: u32,
    /// The share of operations that are puts, in thousandths.
    pub put_permille: u32,
    /// The share of operations that are deletes, in thousandths.
    pub delete_permille: u32,
    /// The share of operations that are appends, in thousandths.
    pub append_permille: u32,
    /// The share of operations that are scans, in thousandths.
    pub scan_permille: u32,
    /// The share of operations that are compare-and-sets, in thousandths.
    pub compare_and_set_permille: u32,
    /// The share of operations that are batches, in thousandths. All operations left over after the
    /// configured shares are gets.
    pub batch_permille: u32,
    /// The share of keys in the `lock` or `write` column family, in thousandths. Appends and
    /// compare-and-sets always use the default column family.
    pub family_permille: u32,
    /// The share of gets and scans that are sent to a random replica, in thousandths. Half of them
    /// are follower reads, and half are stale reads.
    pub replica_read_permille: u32,
    /// The time after which clients start no new operations. Tests need this because a cluster
    /// converges only once writes stop.
    pub until: Option<VirtualTime>,
}

/// The default plan has three clients and four keys, with 50% puts, 10% deletes and 40% gets.
impl Default for WorkloadPlan {
    fn default() -> Self {
        Self {
            clients: 3,
            keys: 4,
            key_choice: KeyChoice::Uniform,
            client_loop: ClientLoop::Closed,
            think_ms_max: 150,
            put_permille: 500,
            delete_permille: 100,
            append_permille: 0,
            scan_permille: 0,
            compare_and_set_permille: 0,
            batch_permille: 0,
            family_permille: 0,
            replica_read_permille: 0,
            until: None,
        }
    }
}

/// How clients choose keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum KeyChoice {
    /// All keys are equally likely.
    Uniform,
    /// The n-th key is chosen 1/n times as often as the first (Zipf's law with exponent 1).
    Zipf,
}

/// When a client starts its next operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClientLoop {
    /// The client waits for the previous operation to finish, and then for a think time. At most
    /// one operation is in flight.
    Closed,
    /// The client starts an operation after each think time, even if earlier ones are still in
    /// flight.
    Open {
        /// The maximum number of in-flight operations, from 1 to [`MAX_OPEN_OPERATIONS`].
        /// Operations beyond this limit are skipped and counted in [`History::shed`].
        open_max: u32,
    },
}

impl WorkloadPlan {
    /// The shares of all operations except gets.
    const fn operation_shares(&self) -> [u32; 6] {
        [
            self.put_permille,
            self.delete_permille,
            self.append_permille,
            self.scan_permille,
            self.compare_and_set_permille,
            self.batch_permille,
        ]
    }

    /// Whether all parameters are within their valid ranges.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        let shares = self.operation_shares().map(u64::from);
        let open_is_in_range = match self.client_loop {
            ClientLoop::Closed => true,
            ClientLoop::Open { open_max } => (1..=MAX_OPEN_OPERATIONS).contains(&open_max),
        };
        let is_size_valid = (1..=MAX_WORKLOAD_CLIENTS).contains(&self.clients)
            && (1..=MAX_WORKLOAD_KEYS).contains(&self.keys);
        let is_pace_valid =
            (1..=MAX_WORKLOAD_THINK_MS).contains(&self.think_ms_max) && open_is_in_range;
        let are_shares_valid = shares.iter().sum::<u64>() <= 1_000
            && self.family_permille <= 1_000
            && self.replica_read_permille <= 1_000;
        is_size_valid && is_pace_valid && are_shares_valid
    }
}

#[cfg(test)]
mod tests;
