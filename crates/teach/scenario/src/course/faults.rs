//! The random faults of course tests: message loss, partitions, crashes and membership changes.

use frames::{ProcessStatus, action::Action};
use types::{
    id::{RegionId, StoreId},
    scheduler::OperatorRequest,
    time::VirtualTime,
};

use super::{
    failure::LineResult,
    runner::{ADMIN_TIMEOUT_MS, ELECTION_TIMEOUT_MS, Runner},
};
use crate::condition::is_leading;

/// The election timeout of TinyKV's tests, in virtual milliseconds.
const TINYKV_ELECTION_TIMEOUT_MS: u64 = 500;
/// Message loss rate of each of TinyKV's drop filters.
const TINYKV_LOSS_PERMILLE: u64 = 101;
/// Message loss rate of the unreliable MIT 6.824 network.
const MIT_LOSS_PERMILLE: u64 = 100;
/// Maximum extra message delay on the unreliable MIT 6.824 network, in virtual milliseconds.
const MAX_DELAY_MS: u64 = 26;
/// The share of its messages that are reordered. Our links otherwise keep their order, whereas the
/// original delays each message independently.
const MIT_REORDER_PERMILLE: u64 = 100;
/// The share of messages that are reordered in the later rounds of `TestFigure8Unreliable2C`.
const LONG_REORDER_PERMILLE: u64 = 667;
/// Interval between the faults of the churn tests, in virtual milliseconds.
const CHURN_INTERVAL_MS: u64 = 700;
/// Interval between checks of a pending membership change, in virtual milliseconds.
const CONF_CHANGE_POLL_MS: u64 = 20;
/// The quorum of the five stores in the Figure 8 tests.
const FIGURE_8_QUORUM: usize = 3;

/// A membership change that has been requested but not applied.
#[derive(Debug, Clone)]
pub(super) struct PendingChange {
    request: OperatorRequest,
    region: RegionId,
    /// The region's `conf_ver` before the change.
    conf_ver: u64,
}

impl Runner {
    /// How long the course's tests allow for an election, in virtual milliseconds.
    pub(super) fn election_timeout_ms(&mut self) -> u64 {
        if self.is_tinykv() { TINYKV_ELECTION_TIMEOUT_MS } else { ELECTION_TIMEOUT_MS }
    }

    /// Loses, delays and reorders messages like the unreliable network of MIT 6.824.
    pub(super) fn make_network_unreliable(&mut self) -> LineResult {
        let settings = self.settings();
        self.change_setting("loss_permille", MIT_LOSS_PERMILLE)?;
        self.change_setting("reorder_permille", MIT_REORDER_PERMILLE)?;
        self.change_setting("latency_ms_max", settings.latency_ms_min + MAX_DELAY_MS)?;
        // The Raft lab has no clients. Its tests call the servers directly.
        if settings.has_sessions() {
            self.sim().conductor_mut().set_client_loss(MIT_LOSS_PERMILLE);
        }
        Ok(())
    }

    /// Heals the network, makes it reliable for the stores, and restarts the crashed ones.
    pub(super) fn clear_faults(&mut self) -> LineResult {
        self.heal_and_restart_all()?;
        self.change_setting("loss_permille", 0)?;
        self.change_setting("reorder_permille", 0)?;
        let latency_ms = self.settings().latency_ms_min;
        self.change_setting("latency_ms_max", latency_ms)
    }

    /// Injects the next of the network `faults` that change during a round. Returns the time at
    /// which to call this again.
    pub(super) fn inject_network_faults(&mut self, faults: &[&str]) -> LineResult<VirtualTime> {
        if faults.contains(&"churn") {
            self.inject_churn()?;
            return Ok(self.deadline_in_ms(CHURN_INTERVAL_MS));
        }
        let has_partitions = faults.contains(&"partitions");
        if has_partitions {
            self.partition_randomly()?;
        }
        if faults.contains(&"unreliable") && self.is_tinykv() {
            // TinyKV adds another drop filter each time. Only a new partition removes the others.
            let lost = if has_partitions { 0 } else { self.settings().loss_permille };
            self.change_setting(
                "loss_permille",
                lost + (1_000 - lost) * TINYKV_LOSS_PERMILLE / 1_000,
            )?;
        }
        let interval_ms = self.election_timeout_ms() + self.rng.below(200);
        Ok(self.deadline_in_ms(interval_ms))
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

    /// Starts adding or removing a random peer, or polls the pending change if there is one.
    /// Returns the time at which to call this again.
    pub(super) fn step_membership_change(&mut self) -> LineResult<VirtualTime> {
        if self.pending_change.is_none() {
            self.pending_change = self.start_random_membership_change()?;
        }
        let is_done = self.poll_membership_change()?;
        let delay_ms = if is_done { self.rng.below(200) } else { CONF_CHANGE_POLL_MS };
        Ok(self.deadline_in_ms(delay_ms))
    }

    /// Waits for the change that was pending at the end of the round, if any.
    pub(super) fn wait_for_membership_change(&mut self) -> LineResult {
        self.wait_until("a membership change", ADMIN_TIMEOUT_MS, Self::poll_membership_change)
    }

    /// Returns whether no change is pending anymore.
    fn poll_membership_change(&mut self) -> LineResult<bool> {
        let Some(PendingChange { request, region, conf_ver }) = self.pending_change.clone() else {
            return Ok(true);
        };
        let frame = self.frame();
        let known = frame.regions.iter().find(|known| known.region.id == region);
        if known.is_none_or(|known| known.region.epoch.conf_ver != conf_ver) {
            self.pending_change = None;
            // The operator may still be waiting for the new peer to catch up.
            self.act(Action::Operator { request: OperatorRequest::Cancel { region } })?;
            return Ok(true);
        }
        // Our scheduler can refuse or cancel a change, whereas TinyKV's keeps trying.
        if frame.admin.iter().all(|admin| !admin.state.is_pending()) {
            self.act(Action::Operator { request })?;
        }
        Ok(false)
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
        self.act(Action::Operator { request: request.clone() })?;
        Ok(Some(PendingChange { request, region: region.id, conf_ver: region.epoch.conf_ver }))
    }

    /// Runs the main loop of the Figure 8 tests. Each round submits a command to every leader, even
    /// a disconnected one, and waits briefly. In `crash` mode, the latest leader then crashes.
    /// Otherwise it is disconnected with 50% probability. If no quorum remains, a random store is
    /// restarted or reconnected.
    pub(super) fn run_figure_8(&mut self, rounds: u64, mode: &str) -> LineResult {
        let crashes = mode == "crash";
        for round in 0..rounds {
            if !crashes && round == 200 {
                self.change_setting("reorder_permille", LONG_REORDER_PERMILLE)?;
            }
            let leader = self.latest_leader();
            let stores = self.frame().stores.into_iter();
            let leaders: Vec<_> = stores.filter(is_leading).map(|store| store.id).collect();
            self.submit_commands(1, &leaders)?;
            let max_pause_ms = if self.rng.chance(100) { ELECTION_TIMEOUT_MS / 2 } else { 13 };
            let pause_ms = self.rng.below(max_pause_ms);
            self.sleep_ms(pause_ms)?;
            if let Some(leader) = leader {
                self.disrupt_leader(leader, crashes)?;
            }
            self.restore_store_if_no_quorum(crashes)?;
        }
        Ok(())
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
