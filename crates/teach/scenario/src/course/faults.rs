//! The random faults of course tests: message loss, partitions, crashes and membership changes.

use frames::{ProcessStatus, action::Action};
use types::{
    id::{RegionId, StoreId},
    raft::Preset,
    scheduler::OperatorRequest,
    time::VirtualTime,
};

use super::{
    failure::LineResult,
    runner::{ELECTION_TIMEOUT_MS, Runner},
};

/// Message loss rate of TinyKV's drop filter.
const TINYKV_LOSS_PERMILLE: u64 = 101;
/// Message loss rate of the unreliable MIT 6.824 network.
const MIT_LOSS_PERMILLE: u64 = 100;
/// Maximum extra message delay on the unreliable MIT 6.824 network, in virtual milliseconds.
const MAX_DELAY_MS: u64 = 26;
/// Interval between checks of a pending membership change, in virtual milliseconds.
const CONF_CHANGE_POLL_MS: u64 = 20;
/// The quorum of the five stores in the Figure 8 tests.
const FIGURE_8_QUORUM: usize = 3;

/// A membership change that has been requested but not applied.
#[derive(Debug, Clone, Copy)]
pub(super) struct PendingChange {
    region: RegionId,
    /// The region's `conf_ver` before the change.
    conf_ver: u64,
}

impl Runner {
    /// Makes the network unreliable, with the message loss and delay of the course (TinyKV or MIT
    /// 6.824) that the test belongs to.
    pub(super) fn make_network_unreliable(&mut self) -> LineResult {
        let settings = self.settings();
        if settings.preset == Preset::TinyKv {
            return self.change_setting("loss_permille", TINYKV_LOSS_PERMILLE);
        }
        self.change_setting("loss_permille", MIT_LOSS_PERMILLE)?;
        self.change_setting("latency_ms_max", settings.latency_ms_min + MAX_DELAY_MS)?;
        self.sim().conductor_mut().set_client_loss(MIT_LOSS_PERMILLE);
        Ok(())
    }

    /// Injects a random partition or churn, if `faults` enables them. Returns the time at which to
    /// call this again.
    pub(super) fn inject_network_faults(&mut self, faults: &[&str]) -> LineResult<VirtualTime> {
        if faults.contains(&"partitions") {
            self.partition_randomly()?;
        }
        if faults.contains(&"churn") {
            self.inject_churn()?;
        }
        let interval_ms = if self.settings().has_sessions() { 1_000 } else { 500 };
        let jitter_ms = self.rng.below(200);
        Ok(self.deadline_in_ms(interval_ms + jitter_ms))
    }

    fn partition_randomly(&mut self) -> LineResult {
        let (first, second): (Vec<_>, Vec<_>) =
            self.stores().into_iter().partition(|_| self.rng.chance(500));
        let action = if first.is_empty() || second.is_empty() {
            Action::Heal
        } else {
            Action::Partition { groups: vec![first, second] }
        };
        self.act(action).map(drop)
    }

    /// Randomly disconnects one store, reconnects one and crashes one. Each of the three happens
    /// with its own probability.
    fn inject_churn(&mut self) -> LineResult {
        let to_disconnect = self.random_store();
        let to_reconnect = self.random_store();
        let to_crash = self.random_store();
        let mut isolated = self.disconnected_stores();
        if self.rng.chance(200) {
            isolated.push(to_disconnect);
        }
        if self.rng.chance(500) {
            isolated.retain(|id| *id != to_reconnect);
            self.start_if_crashed(to_reconnect)?;
        }
        self.set_disconnected_stores(isolated)?;
        if self.rng.chance(200) && !self.is_crashed(to_crash) {
            self.act(Action::Crash { store: to_crash })?;
        }
        Ok(())
    }

    fn is_crashed(&mut self, id: StoreId) -> bool {
        self.frame()
            .stores
            .iter()
            .any(|store| store.id == id && store.status == ProcessStatus::Crashed)
    }

    fn start_if_crashed(&mut self, store: StoreId) -> LineResult {
        if self.is_crashed(store) {
            self.act(Action::Start { store })?;
        }
        Ok(())
    }

    /// Starts adding or removing a random peer, or polls the `pending` change if there is one.
    /// Returns the time at which to call this again.
    pub(super) fn step_membership_change(
        &mut self,
        pending: &mut Option<PendingChange>,
    ) -> LineResult<VirtualTime> {
        let delay_ms = match *pending {
            Some(change) if self.is_in_progress(change) => CONF_CHANGE_POLL_MS,
            Some(change) => {
                *pending = None;
                // The operator may still be waiting for the new peer to catch up.
                let request = OperatorRequest::Cancel { region: change.region };
                self.act(Action::Operator { request })?;
                1 + self.rng.below(200)
            }
            None => {
                *pending = self.start_random_membership_change()?;
                if pending.is_some() { CONF_CHANGE_POLL_MS } else { 100 }
            }
        };
        Ok(self.deadline_in_ms(delay_ms))
    }

    fn is_in_progress(&mut self, change: PendingChange) -> bool {
        let frame = self.frame();
        let region = frame.regions.iter().find(|known| known.region.id == change.region);
        region.is_some_and(|known| known.region.epoch.conf_ver == change.conf_ver)
    }

    /// Returns `None` if the random change would remove a region's last peer.
    fn start_random_membership_change(&mut self) -> LineResult<Option<PendingChange>> {
        let regions = self.frame().regions;
        let index = self.rng.below(regions.len() as u64) as usize;
        let region = &regions[index].region;
        let store = self.random_store();
        let request = match region.peer_on(store) {
            Some(_) if region.peers.len() == 1 => return Ok(None),
            Some(_) => OperatorRequest::RemovePeer { region: region.id, store },
            None => OperatorRequest::AddPeer { region: region.id, store },
        };
        self.act(Action::Operator { request })?;
        Ok(Some(PendingChange { region: region.id, conf_ver: region.epoch.conf_ver }))
    }

    /// Runs the main loop of the Figure 8 tests. Each round submits a command to the leader and
    /// waits briefly. In `crash` mode, the leader then crashes. Otherwise it is disconnected with
    /// 50% probability. If no quorum remains, a random store is restarted or reconnected.
    pub(super) fn run_figure_8(&mut self, rounds: u64, mode: &str) -> LineResult {
        let crashes = mode == "crash";
        for round in 0..rounds {
            if !crashes && round == 200 {
                self.change_setting("reorder_permille", 600)?;
            }
            let leader = self.latest_leader();
            if leader.is_some() {
                self.submit_commands(1, leader)?;
            }
            let max_pause_ms = if self.rng.chance(100) { ELECTION_TIMEOUT_MS / 2 } else { 13 };
            let pause_ms = self.rng.below(max_pause_ms);
            self.sleep_ms(pause_ms)?;
            if let Some(leader) = leader {
                self.disrupt_leader(leader, crashes)?;
            }
            self.restore_store_if_no_quorum(crashes)?;
        }
        self.change_setting("reorder_permille", 0)
    }

    fn disrupt_leader(&mut self, leader: StoreId, crashes: bool) -> LineResult {
        if crashes {
            self.act(Action::Crash { store: leader })?;
        } else if self.rng.chance(500) {
            let mut isolated = self.disconnected_stores();
            isolated.push(leader);
            self.set_disconnected_stores(isolated)?;
        }
        Ok(())
    }

    fn restore_store_if_no_quorum(&mut self, crashes: bool) -> LineResult {
        let mut isolated = self.disconnected_stores();
        let available = self
            .frame()
            .stores
            .iter()
            .filter(|store| store.status != ProcessStatus::Crashed && !isolated.contains(&store.id))
            .count();
        let store = self.random_store();
        if available >= FIGURE_8_QUORUM {
            return Ok(());
        }
        if crashes {
            return self.start_if_crashed(store);
        }
        isolated.retain(|id| *id != store);
        self.set_disconnected_stores(isolated)
    }
}
