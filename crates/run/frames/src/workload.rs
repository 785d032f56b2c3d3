//! Generated client workloads and their throughput and latency statistics.

use serde::{Deserialize, Serialize};

/// An open-loop workload: clients read and write at a fixed rate, even if responses are slow.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Workload {
    pub clients: u32,
    /// The average number of operations per virtual second, across all clients.
    pub per_second: u32,
    /// The percentage of operations that are puts. The rest are gets.
    pub write_percent: u32,
    /// The number of keys, named `k000`, `k001` and so on. Keys are chosen uniformly at random.
    pub keys: u32,
    /// The size in bytes that values are padded to. Each value starts with a unique tag, which
    /// is never truncated, so a value can exceed this size.
    pub value_bytes: u32,
}

/// A field of [`Workload`], with its valid values.
#[derive(Debug, Clone, Copy)]
pub struct WorkloadParameter {
    /// The name used in scenarios.
    pub name: &'static str,
    pub place: fn(&mut Workload) -> &mut u32,
    /// The values offered in the UI, in ascending order. Any value between the first and the last
    /// is valid.
    pub choices: &'static [u32],
}

/// One entry for each field of [`Workload`].
pub static WORKLOAD_PARAMETERS: [WorkloadParameter; 5] = [
    WorkloadParameter {
        name: "per_second",
        place: |workload| &mut workload.per_second,
        choices: &[1, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000],
    },
    WorkloadParameter {
        name: "write_percent",
        place: |workload| &mut workload.write_percent,
        choices: &[0, 10, 50, 90, 100],
    },
    WorkloadParameter {
        name: "keys",
        place: |workload| &mut workload.keys,
        choices: &[1, 8, 1_000],
    },
    WorkloadParameter {
        name: "value_bytes",
        place: |workload| &mut workload.value_bytes,
        choices: &[16, 256, 4_096],
    },
    WorkloadParameter {
        name: "clients",
        place: |workload| &mut workload.clients,
        choices: &[1, 2, 4, 8, 16, 128, 1_024],
    },
];

impl Default for Workload {
    fn default() -> Self {
        Self { clients: 4, per_second: 20, write_percent: 50, keys: 8, value_bytes: 16 }
    }
}

impl WorkloadParameter {
    #[must_use]
    pub fn get(&self, mut workload: Workload) -> u32 {
        *(self.place)(&mut workload)
    }

    /// The minimum and maximum valid values.
    #[must_use]
    pub const fn range(&self) -> (u32, u32) {
        (self.choices[0], self.choices[self.choices.len() - 1])
    }
}

impl Workload {
    /// Returns the first parameter that is out of range, if any.
    #[must_use]
    pub fn invalid_parameter(self) -> Option<&'static WorkloadParameter> {
        WORKLOAD_PARAMETERS.iter().find(|parameter| {
            let (min, max) = parameter.range();
            !(min..=max).contains(&parameter.get(self))
        })
    }
}

/// The duration of a [`LoadSample`], in virtual microseconds.
pub const SAMPLE_INTERVAL_US: u64 = 500_000;
/// The maximum length of [`LoadFrame::samples`]. This many samples cover 16 s, so the UI misses
/// none even at a low frame rate.
pub const MAX_FRAME_SAMPLES: usize = 32;

/// The throughput, latency and batch size of a workload over one sampling interval.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadSample {
    /// The sample begins at virtual time `number` * [`SAMPLE_INTERVAL_US`].
    pub number: u64,
    /// The number of operations acknowledged during the sample.
    pub done: u32,
    /// The number of operations that clients did not send because too many were in flight.
    pub shed: u64,
    /// The median latency of the acknowledged operations in microseconds, or 0 if there were none.
    pub p50_us: u64,
    /// The 99th percentile of the same latencies.
    pub p99_us: u64,
    /// The number of log entries appended, summed over all stores.
    pub entries: u64,
    /// The number of disk writes that contained log entries, summed over all stores.
    pub log_writes: u64,
}

impl LoadSample {
    /// The mean number of log entries per disk write, rounded, or `None` if no store wrote entries.
    #[must_use]
    pub const fn batch_size(&self) -> Option<u64> {
        (self.entries + self.log_writes / 2).checked_div(self.log_writes)
    }

    /// Whether clients shed more than a fifth of the operations. A few are shed whenever the random
    /// arrivals come in a burst, which is not worth reporting.
    #[must_use]
    pub const fn has_backpressure(&self) -> bool {
        self.shed * 4 > self.done as u64
    }
}

/// The workload's state and statistics, as part of a [`Frame`](crate::Frame).
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadFrame {
    /// The running workload, if any.
    pub running: Option<Workload>,
    /// The total number of acknowledged operations across all workloads since the cluster was
    /// opened.
    pub done: u64,
    /// The most recent complete samples, oldest first. No samples are taken while no workload runs.
    pub samples: Vec<LoadSample>,
}
