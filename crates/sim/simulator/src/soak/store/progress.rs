//! Checks the replication progress that leaders track for their followers (invariant R15).

use invariants::Observation;
use types::id::StoreId;

use super::{Reason, SoakRun};
use cluster::Node;

impl SoakRun {
    /// Checks the progress that leaders on this store record for their followers.
    pub(super) fn check_follower_progress(&mut self, store: StoreId) -> Result<(), Reason> {
        let moment = self.moment();
        let mut result = Ok(());
        if let Some(node) = self.sim.node(store) {
            node.probe_progress(&mut |progress| {
                if result.is_ok() {
                    result = self.checker.observe(moment, store, Observation::Progress(progress));
                }
            });
        }
        result.map_err(Reason::Violation)
    }
}
