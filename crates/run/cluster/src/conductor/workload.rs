//! Starts and stops the user's workload, and batches the stores' inputs while it is heavy.

use frames::workload::Workload;
use types::{id::ClientId, time::US_PER_MS};

use super::{Conductor, UI_CLIENT};
use crate::{
    client::Client,
    workload::{OperationGenerator, streams_per_client},
};

/// The highest rate at which operations are few enough to follow one by one, per second.
const MAX_UNBATCHED_RATE: u32 = 20;
/// How often stores receive inputs at higher rates, in milliseconds. It limits each store to 40
/// calls and 40 disk writes per second, however many operations they contain.
const BATCH_INTERVAL_MS: u64 = 25;

impl Conductor {
    /// Enables or disables batching. The interval is at most half a tick, so that it cannot delay a
    /// heartbeat long enough to cause an election.
    pub(super) fn set_batching(&mut self, is_enabled: bool) {
        let interval_ms = self.settings.tick_ms.div_ceil(2).min(BATCH_INTERVAL_MS);
        self.queue.batch_interval_us = is_enabled.then_some(interval_ms * US_PER_MS);
    }

    /// Whether the user's workload or a test's is running.
    pub(crate) const fn has_workload(&self) -> bool {
        self.meter.is_running() || self.workload.is_some()
    }

    /// Replaces the workload. The old clients start no new operations but still wait for their
    /// replies.
    pub(super) fn switch_workload(&mut self, workload: Option<Workload>) {
        self.meter.set_workload(self.now, workload);
        self.set_batching(
            workload.is_some_and(|workload| workload.per_second > MAX_UNBATCHED_RATE),
        );
        self.clients.values_mut().for_each(Client::stop_workload);
        let Some(workload) = workload else {
            return;
        };
        // Use new client IDs, because timers and replies for the old clients may still arrive.
        let last = self.clients.keys().copied().max().unwrap_or(UI_CLIENT);
        self.clients.retain(|_, client| !client.is_finished());
        for nth in 1..=u64::from(workload.clients) {
            let id: ClientId = last.plus(nth);
            let generator = OperationGenerator::for_user_workload(
                workload,
                &self.settings,
                self.event.segment,
                id,
            );
            let client = self.clients[&UI_CLIENT].for_workload(id, generator);
            self.clients.insert(id, client);
            for _ in 0..streams_per_client(workload) {
                self.with_client(id, Client::schedule_next_operation);
            }
        }
    }
}
