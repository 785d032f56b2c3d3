//! Starts and stops the user's workload.

use types::{id::ClientId, workload::Workload};

use super::{Conductor, UI_CLIENT};
use crate::{client::Client, workload::OperationGenerator};

impl Conductor {
    /// Replaces the workload. The old clients start no new operations but still wait for their
    /// replies.
    pub(super) fn switch_workload(&mut self, workload: Option<Workload>) {
        self.meter.set_workload(self.now, workload);
        self.clients.values_mut().for_each(Client::stop_workload);
        let Some(workload) = workload else {
            return;
        };
        // Use new client IDs, because timers and replies for the old clients may still arrive.
        let last = self.clients.keys().copied().max().unwrap_or(UI_CLIENT);
        self.clients.retain(|_, client| !client.is_finished());
        for nth in 1..=u64::from(workload.clients) {
            let id: ClientId = last.plus(nth);
            let (seed, segment) = (self.settings.seed, self.event.segment);
            let generator = OperationGenerator::for_user_workload(workload, seed, segment, id);
            let client = self.clients[&UI_CLIENT].for_workload(id, generator);
            self.clients.insert(id, client);
            self.with_client(id, Client::schedule_next_operation);
        }
    }
}
