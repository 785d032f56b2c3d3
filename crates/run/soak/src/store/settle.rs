//! The healing phase: faults end for at least a quorum of stores, the *core*. The core must
//! converge and accept new writes.

use std::collections::BTreeSet;

use bytes::Bytes;
use cluster::SavedProcessState;
use frames::{OperationState, action::Action};
use invariants::ConvergenceInput;
use types::{
    id::{MAX_SAFE, OperationId, RegionId, StoreId},
    io::Stop,
    quorum::majority,
    raft::LogIndex,
    store::Command,
    time::{US_PER_MS, VirtualTime},
};

use super::{End, LastingFault, Reason, SoakRun, final_write::FinalWrite};
use crate::{
    expected_unavailable::{Condition, expected_unavailable},
    history::verification_client,
};

/// How long the healed stores may take to converge, in minimum election timeouts. This allows for
/// client timeouts, some failed elections, and resending long logs.
const CONVERGENCE_LIMIT_IN_ELECTION_TIMEOUTS: u64 = 120;
/// Interval at which the cluster is polled.
const POLL_INTERVAL_MS: u64 = 20;
/// Minimum number of polls between retries of the final write.
const POLLS_BETWEEN_WRITE_RETRIES: u64 = 25;

const FINAL_WRITE_KEY: &[u8] = b"fresh";

impl SoakRun {
    /// Reverts all faults on the stores chosen for healing (the core). The other stores get a
    /// permanent fault, so the core must converge without them, even if one of them was the leader.
    pub(super) fn heal(&mut self) {
        let initial = self.plan.config.cluster.settings;
        self.sim.heal(&initial);
        if self.is_multi_region() {
            self.act(Action::Start { store: StoreId::SCHEDULER });
            self.stop_region_changes();
            let replacements =
                self.store_ids().into_iter().filter(|store| store.get() > initial.stores);
            self.plan.core.extend(replacements);
        }
        let others = self.stores_outside_core();
        self.scheduler_changes.on_heal(&others, self.now());
        if !others.is_empty() {
            self.inject_lasting_fault(others);
        }
        for store in self.plan.core.clone() {
            self.act(Action::Start { store });
        }
    }

    /// Makes the stores outside the core unusable for the rest of the run.
    fn inject_lasting_fault(&mut self, others: Vec<StoreId>) {
        match self.plan.lasting_fault {
            LastingFault::Crashed => {
                for store in others {
                    self.act(Action::Crash { store });
                }
            }
            LastingFault::CutOff => {
                self.act(Action::Partition { groups: vec![self.plan.core.clone(), others] });
            }
            LastingFault::DiskFull => {
                for store in others {
                    self.act(Action::FillDisk { store, full: true });
                    self.act(Action::Start { store });
                }
            }
            LastingFault::CannotSend => {
                let links = self
                    .plan
                    .core
                    .iter()
                    .flat_map(|to| others.iter().map(move |from| (*from, *to)))
                    .collect();
                self.act(Action::Block { links });
                for store in others {
                    self.act(Action::Start { store });
                }
            }
        }
    }

    /// Returns the stores that were not chosen for healing, including wiped ones that rejoined with
    /// a new ID.
    fn stores_outside_core(&self) -> Vec<StoreId> {
        self.store_ids().into_iter().filter(|id| !self.plan.core.contains(id)).collect()
    }

    /// Checks that a single region converges: by itself, after a write, and with a bare quorum.
    pub(super) fn wait_for_one_region(&mut self) -> Result<End, Reason> {
        self.wait_for_idle_convergence()?;
        let end = self.wait_for_convergence()?;
        if end != End::Converged {
            return Ok(end);
        }
        self.leave_bare_quorum()?;
        self.wait_for_convergence()
    }

    /// Waits until the core has converged without a new write, which would hide a follower that
    /// lags until the next one.
    fn wait_for_idle_convergence(&mut self) -> Result<(), Reason> {
        // Without a no-op entry, only a write commits the entries of earlier terms. And only a
        // write deposes a leader whose disk is full.
        let has_no_op = self.sim.conductor().settings().dialect().no_op_on_election;
        if !has_no_op || self.plan.lasting_fault == LastingFault::DiskFull {
            return Ok(());
        }
        let end = self.convergence_deadline_from(self.now());
        loop {
            self.advance_one_poll()?;
            match self.check_converged(LogIndex::ZERO) {
                Ok(()) => return Ok(()),
                Err(_) if self.now() < end => {}
                Err(reason) => return self.fail_unless_quorum_lost(reason).map(drop),
            }
        }
    }

    /// Crashes all stores but a bare quorum of followers, of which only one has the newest entry.
    /// The others must not keep that one from winning the election. Does nothing if the core has
    /// too few followers.
    fn leave_bare_quorum(&mut self) -> Result<(), Reason> {
        let region = self.sim.conductor().region().id;
        let quorum = majority(self.sim.conductor().region().peers.len());
        let Some((leader, _)) = self.leader_of(region) else {
            return Ok(());
        };
        let followers = self.plan.core.iter().copied().filter(|store| *store != leader);
        let survivors: Vec<StoreId> = followers.take(quorum).collect();
        if survivors.len() < quorum {
            return Ok(());
        }
        let links = survivors[1..].iter().map(|behind| (leader, *behind)).collect();
        self.act(Action::Block { links });
        self.submit_unique_put(region, Bytes::from_static(FINAL_WRITE_KEY));
        self.advance_to(self.now().plus(self.election_timeout_us() / 2))?;
        self.plan.core = survivors;
        self.has_bare_quorum = true;
        for store in self.stores_outside_core() {
            self.act(Action::Crash { store });
        }
        Ok(())
    }

    /// Waits until the core has converged and accepted a final write, then reads every key. Failing
    /// to converge is a violation unless faults destroyed the quorum.
    pub(super) fn wait_for_convergence(&mut self) -> Result<End, Reason> {
        let end = self.convergence_deadline_from(self.now());
        let region = self.sim.conductor().region().id;
        let mut final_write = FinalWrite::default();
        for poll in 0.. {
            if self.should_retry_write(region, &final_write, poll) {
                let key = Bytes::from_static(FINAL_WRITE_KEY);
                final_write.tried.insert(self.submit_unique_put(region, key));
            }
            self.advance_one_poll()?;
            self.update_final_write(region, &mut final_write);
            // Until the write is acknowledged, wait for an index that no log can reach.
            let written = final_write.acked_commit_index();
            match self.check_converged(written.unwrap_or(LogIndex::new(MAX_SAFE))) {
                Ok(()) => break,
                Err(_) if self.now() < end => {}
                Err(reason) => return self.fail_unless_quorum_lost(reason),
            }
        }
        self.read_all_keys(end)
    }

    /// Reads every key once more, so that the linearizability check (R16) detects lost writes.
    fn read_all_keys(&mut self, end: VirtualTime) -> Result<End, Reason> {
        let end = self.convergence_deadline_from(end);
        let region = self.sim.conductor().region().id;
        for key in self.client_keys() {
            if !self.read_key(region, &key, end)? {
                let reason = self
                    .check_converged(LogIndex::new(MAX_SAFE))
                    .expect_err("no log reaches the maximum index");
                return self.fail_unless_quorum_lost(reason);
            }
        }
        Ok(End::Converged)
    }

    /// Retries a read of `key` until it succeeds. Returns `false` if it has not succeeded by `end`.
    pub(super) fn read_key(
        &mut self,
        region: RegionId,
        key: &Bytes,
        end: VirtualTime,
    ) -> Result<bool, Reason> {
        let mut tried = BTreeSet::new();
        while !self.has_completed_operation(region, &tried) {
            if self.now() >= end {
                return Ok(false);
            }
            if !self.has_pending_operation(region, &tried) {
                tried.insert(self.submit_as_verifier(region, Command::get(key.clone())));
            }
            self.advance_one_poll()?;
        }
        Ok(true)
    }

    /// The keys that clients use.
    pub(super) fn client_keys(&self) -> Vec<Bytes> {
        (0..self.plan.clients.keys).map(|key| Bytes::from(format!("k{key:03}"))).collect()
    }

    pub(super) fn advance_one_poll(&mut self) -> Result<(), Reason> {
        self.advance_to(self.now().plus(POLL_INTERVAL_MS * US_PER_MS))
    }

    /// Returns the convergence deadline for a phase that starts at `from`.
    fn convergence_deadline_from(&self, from: VirtualTime) -> VirtualTime {
        from.plus(CONVERGENCE_LIMIT_IN_ELECTION_TIMEOUTS * self.election_timeout_us())
    }

    /// The minimum election timeout, in microseconds.
    pub(super) fn election_timeout_us(&self) -> u64 {
        let settings = self.sim.conductor().settings();
        settings.election_ticks * settings.tick_ms * US_PER_MS
    }

    pub(super) fn update_final_write(&self, region: RegionId, write: &mut FinalWrite) {
        let is_acked = write.acked_commit_index().is_none()
            && self.has_completed_operation(region, &write.tried);
        write.update(self.leader_of(region).map(|(_, leader)| leader), is_acked);
    }

    /// Whether to retry a group's final write. Only one attempt is pending at a time, because a
    /// session runs operations sequentially and further attempts would queue up.
    pub(super) fn should_retry_write(
        &self,
        region: RegionId,
        final_write: &FinalWrite,
        poll: u64,
    ) -> bool {
        let is_due = poll.is_multiple_of(POLLS_BETWEEN_WRITE_RETRIES);
        is_due
            && final_write.acked_commit_index().is_none()
            && !self.has_pending_operation(region, &final_write.tried)
    }

    /// Submits a put with a unique value.
    pub(super) fn submit_unique_put(&mut self, region: RegionId, key: Bytes) -> OperationId {
        self.written_values += 1;
        let value = Bytes::from(format!("fresh {}", self.written_values));
        self.submit_as_verifier(region, Command::put(key, value))
    }

    fn submit_as_verifier(&mut self, region: RegionId, command: Command) -> OperationId {
        self.sim.conductor_mut().submit_as_client(verification_client(region), command)
    }

    fn has_operation_in_state(
        &self,
        region: RegionId,
        ids: &BTreeSet<OperationId>,
        is_wanted: impl Fn(&OperationState) -> bool,
    ) -> bool {
        let conductor = self.sim.conductor();
        ids.iter()
            .filter_map(|id| conductor.operation_state(verification_client(region), *id))
            .any(is_wanted)
    }

    fn has_completed_operation(&self, region: RegionId, ids: &BTreeSet<OperationId>) -> bool {
        self.has_operation_in_state(region, ids, |state| {
            matches!(state, OperationState::Done { .. })
        })
    }

    fn has_pending_operation(&self, region: RegionId, ids: &BTreeSet<OperationId>) -> bool {
        self.has_operation_in_state(region, ids, |state| *state == OperationState::Open)
    }

    fn check_converged(&self, written: LogIndex) -> Result<(), Reason> {
        let conductor = self.sim.conductor();
        let input =
            ConvergenceInput { region: conductor.region().id, stores: &self.plan.core, written };
        self.checker.check_converged(self.moment(), &input).map_err(Reason::Violation)
    }

    /// Ends the run as [`End::Unavailable`] if faults destroyed the quorum, and fails with `reason`
    /// otherwise.
    fn fail_unless_quorum_lost(&self, reason: Reason) -> Result<End, Reason> {
        expected_unavailable(&self.voter_conditions()).map(End::Unavailable).ok_or(reason)
    }

    /// Returns the condition of each voter in a single-region cluster.
    pub(super) fn voter_conditions(&self) -> Vec<Condition> {
        let stores = (1..=self.sim.conductor().settings().stores).map(StoreId::new);
        stores.map(|store| self.store_condition(store)).collect()
    }

    /// Returns a store's condition after the fault phase. A healed store that stopped for a reason
    /// other than an injected fault counts as available, so that an outage caused by a bug is
    /// reported as a failure.
    pub(super) fn store_condition(&self, id: StoreId) -> Condition {
        let saved = self.sim.conductor().saved_state().stores;
        let Some(store) = saved.iter().find(|store| store.id == id) else {
            let is_wiped = self.plan.lost_disks.contains(&id);
            return if is_wiped { Condition::DiskWiped } else { Condition::Available };
        };
        match &store.state {
            SavedProcessState::Stopped(Stop::CorruptRow { .. }) => Condition::DiskCorrupt,
            SavedProcessState::Crashed => Condition::Unreachable,
            _ if !self.plan.core.contains(&id) => Condition::Unreachable,
            _ if store.is_full => Condition::DiskFull,
            _ => Condition::Available,
        }
    }
}
