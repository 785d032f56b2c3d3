//! The healing phase of a trial: ends all faults and checks that the group converges.

use bytes::Bytes;
use frames::action::Action;
use invariants::ConvergenceInput;
use raft::{Instrumented, RawNode};
use types::{
    id::{MAX_SAFE, PeerId, StoreId},
    raft::{ConfChange, EntryKind, LogIndex, Preset},
    store::{AdminCommand, ColumnFamily, Command},
    time::US_PER_MS,
};

use super::{Reason, TrialRun};

/// How long a healed group may take to converge, in minimum election timeouts.
const CONVERGENCE_LIMIT_IN_ELECTION_TIMEOUTS: u64 = 120;
/// How long a group may take to converge with a bare quorum (just enough running voters to form a
/// majority), in minimum election timeouts.
const BARE_QUORUM_LIMIT_IN_ELECTION_TIMEOUTS: u64 = 40;
/// Number of times that a trial checks convergence with only a minimal majority of voters running.
const BARE_QUORUM_ROUNDS: u32 = 3;
/// Interval at which the simulated operator polls the group.
const POLL_INTERVAL_MS: u64 = 20;
/// Number of polls between operator actions.
const POLLS_PER_ACTION: u64 = 10;

const FINAL_WRITE_KEY: Bytes = Bytes::from_static(b"fresh");

impl TrialRun {
    /// Ends all faults and checks that the group converges, both before and after a new write. Then
    /// repeats the check with only a minimal majority running, in which a single store is up to
    /// date.
    pub(super) fn heal_and_converge(&mut self) -> Result<(), Reason> {
        self.heal();
        // MIT 6.824 leaders do not append a no-op entry after an election, so only a write commits
        // entries from earlier terms.
        if self.trial.preset != Preset::Mit6824 {
            self.wait_for_convergence(None, CONVERGENCE_LIMIT_IN_ELECTION_TIMEOUTS)?;
        }
        let value = self.next_unique_value();
        self.wait_for_convergence(Some(&value), CONVERGENCE_LIMIT_IN_ELECTION_TIMEOUTS)?;
        for _ in 0..BARE_QUORUM_ROUNDS {
            self.converge_with_bare_quorum()?;
            let value = self.next_unique_value();
            self.wait_for_convergence(Some(&value), CONVERGENCE_LIMIT_IN_ELECTION_TIMEOUTS)?;
        }
        Ok(())
    }

    /// Waits until the group has converged. If `value` is given, the group must also have applied a
    /// write of that value.
    ///
    /// Some groups apply only a few entries at a time, so the timeout restarts whenever the slowest
    /// member makes progress on the entries that existed when the wait began.
    fn wait_for_convergence(&mut self, value: Option<&Bytes>, timeouts: u64) -> Result<(), Reason> {
        let time_limit = timeouts * self.election_timeout_us();
        let mut end = self.now().plus(time_limit);
        let backlog = self
            .store_ids()
            .into_iter()
            .filter_map(|store| self.sim.node(store))
            .map(|node| node.raft().log().last_index())
            .max();
        let mut applied = self.min_applied_index();
        for poll in 0.. {
            if poll % POLLS_PER_ACTION == 0 {
                self.drive_convergence(value);
            }
            let until = self.now().plus(POLL_INTERVAL_MS * US_PER_MS);
            self.advance_to(until)?;
            let now_applied = self.min_applied_index();
            if now_applied > applied && now_applied < backlog {
                applied = now_applied;
                end = self.now().plus(time_limit);
            }
            match self.try_check_converged(value) {
                Some(Ok(())) => break,
                _ if self.now() < end => {}
                Some(Err(reason)) => return Err(reason),
                None => {
                    return self.check_converged(LogIndex::new(MAX_SAFE), &self.member_stores());
                }
            }
        }
        Ok(())
    }

    /// The applied index of the slowest member.
    fn min_applied_index(&self) -> Option<LogIndex> {
        self.member_stores()
            .into_iter()
            .filter_map(|store| self.sim.node(store))
            .map(|node| node.raft().applied_index())
            .min()
    }

    /// The minimum election timeout, in microseconds.
    fn election_timeout_us(&self) -> u64 {
        let settings = self.sim.conductor().settings();
        settings.election_ticks * settings.tick_ms * US_PER_MS
    }

    /// Checks convergence with a bare quorum in which only one store has the newest write. The
    /// write first reaches only some followers. Then the leader and all but one of those followers
    /// crash. The surviving follower must win the election.
    fn converge_with_bare_quorum(&mut self) -> Result<(), Reason> {
        let Some((leader, raft)) = self.leader() else {
            return Ok(());
        };
        let mut others: Vec<StoreId> =
            raft.conf_state().voters.iter().map(|peer| StoreId::new(peer.get())).collect();
        let spare = others.len().div_ceil(2) - 1;
        others.retain(|store| *store != leader);
        if spare == 0 || others.len() <= spare {
            return Ok(());
        }
        let behind = others.split_off(spare);
        let ahead = self.store_ids().into_iter().filter(|store| !behind.contains(store));
        let ways = ahead.flat_map(|from| behind.iter().map(move |other| (from, *other))).collect();
        self.act(Action::Block { ways });
        let value = self.next_unique_value();
        self.drive_convergence(Some(&value));
        self.wait_ms(self.election_timeout_us() / 2 / US_PER_MS)?;
        others.pop();
        others.push(leader);
        for store in &others {
            self.act(Action::Crash { store: *store });
        }
        self.act(Action::Block { ways: Vec::new() });
        self.kept_down = others;
        let value = self.next_unique_value();
        self.wait_for_convergence(Some(&value), BARE_QUORUM_LIMIT_IN_ELECTION_TIMEOUTS)?;
        self.kept_down.clear();
        Ok(())
    }

    fn heal(&mut self) {
        let initial = self.plan.config.cluster.settings;
        self.sim.heal(&initial);
        self.start_all_stores();
    }

    fn start_all_stores(&mut self) {
        for store in self.store_ids() {
            if self.kept_down.contains(&store) {
                continue;
            }
            self.act(Action::Start { store });
        }
    }

    /// Drives the group toward convergence: leaves an explicit joint configuration, stops removed
    /// peers (which TinyKV would destroy), starts all members, and writes `value`.
    fn drive_convergence(&mut self, value: Option<&Bytes>) {
        // Repeat the write, because a new leader that does not append a no-op entry needs a write
        // to commit entries from earlier terms.
        if let Some(value) = value.cloned() {
            let command = Command::put(FINAL_WRITE_KEY, value);
            self.act(Action::Submit { command, via: None });
        }
        let Some((leader, raft)) = self.leader() else {
            return self.start_all_stores();
        };
        let conf_state = raft.conf_state().clone();
        let has_committed = raft.log().term(raft.applied_index()) == Some(raft.term());
        let is_settled = !conf_state.is_joint() && !has_unapplied_change(raft);
        if conf_state.is_joint() && !conf_state.auto_leave {
            let change = ConfChange::leave_joint();
            self.send_admin_command(leader, AdminCommand::ChangePeers { change });
        }
        for store in self.store_ids() {
            if self.kept_down.contains(&store) {
                continue;
            }
            if conf_state.contains(PeerId::new(store.get())) {
                self.act(Action::Start { store });
            } else if is_settled && (has_committed || !self.is_in_any_configuration(store)) {
                self.act(Action::Crash { store });
            }
        }
    }

    /// Whether any member still has the store `removed` in its configuration. If none does, the
    /// store can only disrupt the group, by starting elections before the leader can commit.
    fn is_in_any_configuration(&self, removed: StoreId) -> bool {
        let peer = PeerId::new(removed.get());
        self.member_stores()
            .into_iter()
            .filter_map(|store| self.sim.node(store))
            .any(|member| member.raft().conf_state().contains(peer))
    }

    /// Returns the leader's applied index if it has applied `value`.
    fn leader_applied_index_after_write(&self, value: &Bytes) -> Option<LogIndex> {
        let (store, raft) = self.leader()?;
        let data = self.sim.node(store)?.data();
        let found = data.get(&(ColumnFamily::Default, FINAL_WRITE_KEY)) == Some(value);
        found.then(|| raft.applied_index())
    }

    /// Checks convergence. Returns `None` if there is no leader or it has not applied `value` yet.
    fn try_check_converged(&mut self, value: Option<&Bytes>) -> Option<Result<(), Reason>> {
        let written = match value {
            Some(value) => self.leader_applied_index_after_write(value)?,
            None => self.leader()?.1.commit(),
        };
        Some(self.check_converged(written, &self.member_stores()))
    }

    /// Returns the stores in the leader's configuration, or all stores if there is no leader.
    /// Stores that are kept down are excluded.
    fn member_stores(&self) -> Vec<StoreId> {
        let mut stores = self.store_ids();
        stores.retain(|store| !self.kept_down.contains(store));
        if let Some((_, raft)) = self.leader() {
            let conf_state = raft.conf_state();
            stores.retain(|store| conf_state.contains(PeerId::new(store.get())));
        }
        stores
    }

    fn check_converged(&self, written: LogIndex, stores: &[StoreId]) -> Result<(), Reason> {
        let input = ConvergenceInput { region: self.sim.conductor().region().id, stores, written };
        self.checker
            .check_converged(self.sim.conductor().moment(), &input)
            .map_err(Reason::Violation)
    }
}

fn has_unapplied_change(raft: &RawNode<Instrumented>) -> bool {
    let log = raft.log();
    log.entries(raft.applied_index().next(), log.last_index())
        .any(|entry| entry.kind == EntryKind::ConfChange)
}
