//! Simulated clients, and the history of their operations.

mod convert;
mod generator;
mod history;
mod judge;
mod meter;

pub use convert::key_of;
pub use convert::{Converted, HistoryFault};
pub(crate) use generator::{KeyTable, OperationGenerator};
pub use history::{HISTORY_LENGTH_MAX, History, HistoryEvent};
pub use judge::HistoryJudge;
pub(crate) use meter::LoadMeter;

use serde::{Deserialize, Serialize};
use types::time::VirtualTime;

/// The most clients of a workload.
pub const WORKLOAD_CLIENTS_MAX: u32 = 64;
/// The most keys of a workload.
pub const WORKLOAD_KEYS_MAX: u32 = 100_000;
/// The longest pause of a workload's client, in milliseconds.
pub const WORKLOAD_THINK_MS_MAX: u32 = 60_000;
/// The most operations that one open-loop client may have open.
pub const WORKLOAD_OPEN_MAX: u32 = 64;

/// Simulated clients and their operations. Every written value is unique, so that a checker knows
/// which write a read has seen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkloadPlan {
    /// 1 to [`WORKLOAD_CLIENTS_MAX`].
    pub clients: u32,
    /// The number of keys that all clients share, 1 to [`WORKLOAD_KEYS_MAX`].
    pub keys: u32,
    pub key_choice: KeyChoice,
    pub client_loop: ClientLoop,
    /// The longest pause before a client's next operation, in milliseconds; 1 to
    /// [`WORKLOAD_THINK_MS_MAX`]. All pauses from 1 ms on are equally likely.
    pub think_ms_max: u32,
    /// Puts, in thousandths of all operations.
    pub put_permille: u32,
    /// Deletes, in thousandths.
    pub delete_permille: u32,
    /// Appends, in thousandths.
    pub append_permille: u32,
    /// Scans, in thousandths.
    pub scan_permille: u32,
    /// Compare-and-sets, in thousandths.
    pub compare_and_set_permille: u32,
    /// Batches, in thousandths. The remaining operations are gets.
    pub batch_permille: u32,
    /// How often a key is in the column families `lock` or `write`, in thousandths. Appends and
    /// compare-and-sets only use the default one.
    pub family_permille: u32,
    /// From then on, the clients start no new operations. Tests use this because a cluster can only
    /// converge when there are no more writes.
    pub until: Option<VirtualTime>,
}

/// Three clients and four keys. Half of the operations are puts, a tenth are deletes, the others
/// gets.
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
    /// After the last operation has ended, and a pause. So at most one operation is open.
    Closed,
    /// After each pause, even if earlier operations are still open.
    Open {
        /// The most open operations, 1 to [`WORKLOAD_OPEN_MAX`]. An operation beyond this limit
        /// does not start, and [`History::shed`] counts it.
        open_max: u32,
    },
}

impl WorkloadPlan {
    /// The shares of all operations except gets.
    const fn shares(&self) -> [u32; 6] {
        [
            self.put_permille,
            self.delete_permille,
            self.append_permille,
            self.scan_permille,
            self.compare_and_set_permille,
            self.batch_permille,
        ]
    }

    /// Whether every number is in its range.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        let shares = self.shares().map(u64::from);
        let open_is_in_range = match self.client_loop {
            ClientLoop::Closed => true,
            ClientLoop::Open { open_max } => (1..=WORKLOAD_OPEN_MAX).contains(&open_max),
        };
        (1..=WORKLOAD_CLIENTS_MAX).contains(&self.clients)
            && (1..=WORKLOAD_KEYS_MAX).contains(&self.keys)
            && (1..=WORKLOAD_THINK_MS_MAX).contains(&self.think_ms_max)
            && shares.iter().sum::<u64>() <= 1_000
            && self.family_permille <= 1_000
            && open_is_in_range
    }
}

#[cfg(test)]
mod tests;
