//! Generates random operations for one simulated client.

use std::sync::Arc;

use bytes::Bytes;
use frames::workload::Workload;
use serde::Serialize;
use types::{
    event::EventId,
    id::{ClientId, StoreId},
    replica_read::Consistency,
    settings::Settings,
    sorted::SortedMap,
    store::{Change, ColumnFamily, Command, CommandResult, PeerMeta},
    time::VirtualTime,
};

use super::{ClientLoop, KeyChoice, WorkloadPlan};
use crate::rng::Rng;

/// The highest rate of one stream of the user's workload, in operations per second.
const MAX_STREAM_RATE: u32 = 10;
/// The maximum number of open operations per stream. At [`MAX_STREAM_RATE`], it sustains the rate
/// as long as the latency is well below 300 ms.
const MAX_OPEN_PER_STREAM: u32 = 3;
/// The maximum number of key-value pairs that a generated scan requests.
const MAX_SCAN_PAIRS: u64 = 8;
/// The maximum number of changes in a batch.
const MAX_BATCH_CHANGES: u64 = 4;
/// The maximum number of keys whose values a client caches.
const MAX_CACHED_KEYS: usize = 64;
/// The maximum size of a cached value, in bytes.
const MAX_CACHED_VALUE_BYTES: usize = 1_024;
/// The weight of the first key in the Zipf distribution. The n-th key has this weight divided by n.
const ZIPF_FIRST_KEY_WEIGHT: u64 = 1_000_000;

/// The number of independent streams of operations that each client of the user's workload runs.
/// Streams let a client start more than one operation per millisecond.
pub(crate) const fn streams_per_client(workload: Workload) -> u32 {
    let rate_per_client = workload.per_second.div_ceil(workload.clients);
    rate_per_client.div_ceil(MAX_STREAM_RATE)
}

/// The key distribution, shared by all clients of a workload.
#[derive(Debug, Clone)]
pub(crate) enum KeyTable {
    /// A uniform distribution over this number of keys.
    Uniform(u64),
    /// The cumulative weight of each key.
    Weights(Arc<[u64]>),
}

impl KeyTable {
    pub(crate) fn new(plan: &WorkloadPlan) -> Self {
        let keys = u64::from(plan.keys);
        match plan.key_choice {
            KeyChoice::Uniform => Self::Uniform(keys),
            KeyChoice::Zipf => {
                let weights = (1..=keys).scan(0, |sum, nth| {
                    *sum += ZIPF_FIRST_KEY_WEIGHT / nth;
                    Some(*sum)
                });
                Self::Weights(weights.collect())
            }
        }
    }

    fn sample(&self, rng: &mut Rng) -> u64 {
        match self {
            Self::Uniform(keys) => rng.below(*keys),
            Self::Weights(sums) => {
                let at = rng.below(*sums.last().expect("workload has no keys"));
                sums.partition_point(|sum| *sum <= at) as u64
            }
        }
    }
}

/// Generates one client's operations, using its own RNG.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct OperationGenerator {
    plan: WorkloadPlan,
    rng: Rng,
    /// The last known values of keys in the default column family. The client uses them as the
    /// expected values of compare-and-sets.
    seen: SortedMap<Bytes, Option<Bytes>>,
    /// The size to which put values are padded. Set only for the user's workload.
    #[serde(skip_serializing_if = "Option::is_none")]
    value_bytes: Option<u32>,
    /// The key distribution. It is excluded from the state hash, because it is derived from the
    /// plan.
    #[serde(skip)]
    keys: KeyTable,
}

impl OperationGenerator {
    pub(crate) fn new(
        plan: WorkloadPlan,
        keys: KeyTable,
        seed: u64,
        segment: u32,
        client: ClientId,
    ) -> Self {
        Self {
            plan,
            rng: Rng::new(&("workload", seed, segment, client)),
            seen: SortedMap::new(),
            value_bytes: None,
            keys,
        }
    }

    /// Creates the generator for one client of the user's workload. `workload` must be valid.
    pub(crate) fn for_user_workload(
        workload: Workload,
        settings: &Settings,
        segment: u32,
        id: ClientId,
    ) -> Self {
        let streams = streams_per_client(workload);
        // A session runs one operation at a time, so more open operations would only wait longer.
        let concurrent_streams = if settings.has_sessions() { 1 } else { streams };
        let plan = WorkloadPlan {
            clients: workload.clients,
            keys: workload.keys,
            client_loop: ClientLoop::Open { open_max: MAX_OPEN_PER_STREAM * concurrent_streams },
            // Think times are uniformly distributed between 1 ms and this maximum, so that all
            // streams together average `per_second` operations per second.
            think_ms_max: 2_000 * workload.clients * streams / workload.per_second - 1,
            put_permille: 10 * workload.write_percent,
            delete_permille: 0,
            ..WorkloadPlan::default()
        };
        Self {
            value_bytes: Some(workload.value_bytes),
            ..Self::new(plan, KeyTable::new(&plan), settings.seed, segment, id)
        }
    }

    pub(crate) const fn is_user_workload(&self) -> bool {
        self.value_bytes.is_some()
    }

    pub(crate) const fn stop(&mut self) {
        self.plan.until = Some(VirtualTime::ZERO);
    }

    /// Picks a random delay before the next operation, in milliseconds.
    pub(crate) fn next_think_time_ms(&mut self) -> u64 {
        self.rng.between(1, u64::from(self.plan.think_ms_max))
    }

    /// Whether the workload has ended for this client, so that it starts no new operations.
    pub(crate) fn is_done(&self, now: VirtualTime) -> bool {
        self.plan.until.is_some_and(|until| now >= until)
    }

    /// The maximum number of open operations, or `None` for a closed-loop client.
    pub(crate) const fn max_open_operations(&self) -> Option<u32> {
        match self.plan.client_loop {
            ClientLoop::Closed => None,
            ClientLoop::Open { open_max } => Some(open_max),
        }
    }

    /// Generates a random command. Written values include the event ID, so they are
    /// unique.
    pub(crate) fn generate_command(&mut self, client: ClientId, event: EventId) -> Command {
        let key = self.random_key();
        let mut left = self.rng.below(1_000);
        // Pick a command type by subtracting each share from the random number in turn.
        let mut picks = |permille: u32| {
            let share = u64::from(permille);
            let hit = left < share;
            left = left.saturating_sub(share);
            hit
        };
        // The user's values must fit in a table cell. An event starts at most one operation.
        let name = match (self.value_bytes, event.segment) {
            (None, _) => format!("{client}@{event}"),
            (Some(_), 1) => format!("v{}", event.seq),
            (Some(_), segment) => format!("v{}-{segment}", event.seq),
        };
        if picks(self.plan.put_permille) {
            let size = self.value_bytes.unwrap_or(0) as usize;
            let value = Bytes::from(format!("{name:.<size$}"));
            let cf = self.random_column_family();
            Command::Put { cf, key, value }
        } else if picks(self.plan.delete_permille) {
            let cf = self.random_column_family();
            Command::Delete { cf, key }
        } else if picks(self.plan.append_permille) {
            let value = Bytes::from(format!("+{name}"));
            Command::Append { key, value }
        } else if picks(self.plan.scan_permille) {
            let limit = self.rng.between(1, MAX_SCAN_PAIRS);
            Command::Scan {
                cf: self.random_column_family(),
                start: key,
                end: Bytes::new(),
                limit: u32::try_from(limit).expect("limit fits"),
            }
        } else if picks(self.plan.compare_and_set_permille) {
            Command::CompareAndSet {
                expected: self.seen.get(&key).cloned().flatten(),
                new: Bytes::from(name),
                key,
            }
        } else if picks(self.plan.batch_permille) {
            self.generate_batch(key, &name)
        } else {
            let cf = self.random_column_family();
            Command::Get { cf, key }
        }
    }

    /// Decides whether `command` becomes a replica read, and if so, where and of which kind.
    pub(crate) fn choose_replica<'a>(
        &mut self,
        command: &Command,
        find_peers: impl FnOnce() -> Option<&'a [PeerMeta]>,
    ) -> Option<(StoreId, Consistency)> {
        let permille = u64::from(self.plan.replica_read_permille);
        if permille == 0 || command.is_write() || !self.rng.chance(permille) {
            return None;
        }
        let peer = self.rng.pick(find_peers()?)?;
        Some((peer.store, self.rng.pick(&Consistency::ALL)?))
    }

    fn random_key(&mut self) -> Bytes {
        let key = self.keys.sample(&mut self.rng);
        Bytes::from(format!("k{key:03}"))
    }

    fn random_column_family(&mut self) -> ColumnFamily {
        let permille = u64::from(self.plan.family_permille);
        if permille == 0 || !self.rng.chance(permille) {
            ColumnFamily::Default
        } else if self.rng.chance(500) {
            ColumnFamily::Lock
        } else {
            ColumnFamily::Write
        }
    }

    /// Generates a random batch. Each change reuses the previous key half of the time, so some
    /// batches stay within one region and others do not.
    fn generate_batch(&mut self, mut key: Bytes, name: &str) -> Command {
        let mut changes = Vec::new();
        for nth in 0..self.rng.between(1, MAX_BATCH_CHANGES) {
            if nth > 0 && self.rng.chance(500) {
                key = self.random_key();
            }
            let is_put = !self.rng.chance(250);
            changes.push(Change {
                cf: self.random_column_family(),
                key: key.clone(),
                value: is_put.then(|| format!("{name}.{nth}").into()),
            });
        }
        Command::Batch { changes }
    }

    /// Caches the value of a key as revealed by a command's result.
    pub(crate) fn cache_result(&mut self, command: &Command, result: &CommandResult) {
        let is_default_cf = command.keys().all(|(cf, _)| cf == ColumnFamily::Default);
        if self.plan.compare_and_set_permille == 0 || !is_default_cf {
            return;
        }
        let current = match (command, result) {
            (Command::Put { value, .. }, CommandResult::Put) => Some(value),
            (Command::Delete { .. }, CommandResult::Delete) => None,
            (Command::Get { .. }, CommandResult::Get { value }) => value.as_ref(),
            (
                Command::CompareAndSet { new, .. },
                CommandResult::CompareAndSet { swapped, found },
            ) => {
                if *swapped {
                    Some(new)
                } else {
                    found.as_ref()
                }
            }
            _ => return,
        };
        if current.is_some_and(|value| value.len() > MAX_CACHED_VALUE_BYTES) {
            return;
        }
        self.seen.insert(command.key().clone(), current.cloned());
        if self.seen.len() > MAX_CACHED_KEYS {
            self.seen.pop_first();
        }
    }
}
