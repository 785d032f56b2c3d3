//! Tests all features together under random faults: lost, duplicated and reordered messages, slow
//! disks and state machines, crashes, partitions, membership changes, leadership transfers and
//! snapshots.
//!
//! The test checks that each term has at most one leader, that all peers apply the same entries,
//! and that no peer rejects another's message as invalid. A read must see everything committed
//! before it started. Once the faults end, the group must converge and accept commands.

use std::collections::BTreeMap;
use std::ops::Range;

use raft::progress::ProgressState;
use raft::{Bug, CORRECT, Config, Lease, Limits, Restored, Rules};
use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256StarStar;
use types::id::PeerId;
use types::raft::{ConfChange, Preset, ReadId, Role, SingleChange, Transition};

use crate::harness::{Network, conf_change, peer, preset_config};

const PEER_COUNT: u64 = 5;
const STEPS_PER_RUN: u32 = 3_000;
const TICK_US: u64 = 100_000;

/// Sets the clock drift: the fastest clock runs 1/25 (4%) faster than the slowest.
const CLOCK_DRIFT_DIVISOR: u64 = 25;

struct RandomFaults {
    network: Network,
    rng: Xoshiro256StarStar,
    /// For each read, the highest commit index of any peer when the read started.
    min_read_index: BTreeMap<u64, u64>,
    confirmed_reads: usize,
    /// The number of reads already checked, per peer.
    seen: BTreeMap<u64, usize>,
    now_us: u64,
}

impl RandomFaults {
    fn new(
        seed: u64,
        preset: Preset,
        rules: &'static Rules,
        configure: impl Fn(Config) -> Config,
    ) -> Self {
        let start = |id: u64| {
            let limits = Limits {
                in_flight_appends: 3,
                append_entries: 4,
                committed_bytes: 40,
                ..Limits::default()
            };
            let config = Config {
                limits,
                // A removed leader must step down by itself, because this test never destroys
                // peers.
                step_down_on_removal: true,
                seed: seed.wrapping_mul(31) + id,
                ..preset_config(preset, id, 3)
            };
            (configure(config), Restored::default())
        };
        Self {
            network: Network::with_rules((1..=PEER_COUNT).map(start).collect(), rules),
            rng: Xoshiro256StarStar::seed_from_u64(seed),
            min_read_index: BTreeMap::new(),
            confirmed_reads: 0,
            seen: BTreeMap::new(),
            now_us: 0,
        }
    }

    fn random_below(&mut self, bound: u64) -> u64 {
        self.rng.next_u64() % bound
    }

    fn random_peer(&mut self) -> u64 {
        1 + self.random_below(PEER_COUNT)
    }

    /// Returns the ID of a leader, or of a random peer if there is no leader.
    fn pick_leader(&mut self) -> u64 {
        let any = self.random_peer();
        let is_leader = |id: &u64| self.network.node(*id).role() == Role::Leader;
        let after = (any..=PEER_COUNT).chain(1..any).find(is_leader);
        after.unwrap_or(any)
    }

    /// Performs one random event.
    fn run_random_event(&mut self) {
        let (id, leader) = (self.random_peer(), self.pick_leader());
        match self.random_below(1_000) {
            0..=549 => self.deliver_random_message(),
            550..=669 => self.tick(id, 1),
            670..=739 => self.propose(leader),
            740..=759 => self.start_read(id),
            760..=789 => self.start_read(leader),
            790..=819 => self.propose_random_change(leader),
            820..=889 => self.finish_write_and_apply(id),
            890..=899 => self.network.member(id).is_slow ^= true,
            900..=909 => self.network.member(id).defers_apply ^= true,
            910..=919 => self.transfer_to_random_peer(leader),
            920..=924 => self.transfer_to_random_peer(id),
            925..=934 => self.compact_log(leader),
            935..=944 => self.crash_peer(id),
            945..=954 => self.inject_partition(id),
            955..=958 => self.network.heal(),
            959..=969 => self.report_snapshots_lost(leader),
            970..=974 => self.network.node_mut(id).forget_leader(),
            975..=984 => self.network.node_mut(id).campaign(),
            _ => self.suspend_peer(id),
        }
        self.check_reads();
    }

    /// Simulates a process that was suspended for up to 24 ticks.
    fn suspend_peer(&mut self, id: u64) {
        let ticks = u32::try_from(self.random_below(25)).expect("out of range");
        self.tick(id, ticks);
    }

    fn deliver_random_message(&mut self) {
        let waiting = self.network.in_transit.len() as u64;
        if waiting == 0 {
            return;
        }
        // Deliver the oldest message 75% of the time, and a random one otherwise.
        let at = if self.random_below(4) == 0 { self.random_below(waiting) } else { 0 };
        let at = usize::try_from(at).expect("out of range");
        let message = self.network.in_transit.remove(at).expect("no such message");
        match self.random_below(20) {
            0 => {}
            1 => {
                self.network.in_transit.push_back(message.clone());
                self.network.deliver(message);
            }
            _ => self.network.deliver(message),
        }
    }

    /// Advances all clocks, each at its own speed, and the timers of one peer.
    fn tick(&mut self, id: u64, ticks: u32) {
        self.now_us += u64::from(ticks) * TICK_US / PEER_COUNT;
        for other in 1..=PEER_COUNT {
            let now_us = self.local_clock_us(other);
            self.network.node_mut(other).set_clock(now_us);
        }
        self.network.node_mut(id).advance_ticks(ticks);
        self.network.process_readys(id);
    }

    fn local_clock_us(&self, id: u64) -> u64 {
        self.now_us + self.now_us * (id - 1) / (CLOCK_DRIFT_DIVISOR * (PEER_COUNT - 1))
    }

    fn propose(&mut self, id: u64) {
        // Ignore the error, because a peer that is not the leader rejects the proposal.
        let _ = self.network.node_mut(id).propose("some data".into());
        self.network.process_readys(id);
    }

    fn start_read(&mut self, id: u64) {
        let read = self.min_read_index.len() as u64 + 1;
        let commits = self.network.commit_indexes();
        let floor = commits.into_iter().max().unwrap_or(0);
        self.min_read_index.insert(read, floor);
        let _ = self.network.node_mut(id).read_index(ReadId(read));
        self.network.process_readys(id);
    }

    fn check_reads(&mut self) {
        for (&id, member) in &self.network.members {
            let seen = self.seen.entry(id).or_default();
            for read in &member.reads[(*seen).min(member.reads.len())..] {
                let floor = self.min_read_index[&read.id.0];
                assert!(read.index.get() >= floor, "{read:?} is below {floor}");
                self.confirmed_reads += 1;
            }
            *seen = member.reads.len();
        }
    }

    fn propose_random_change(&mut self, id: u64) {
        let single = |run: &mut Self| {
            let target = PeerId::new(run.random_peer());
            match run.random_below(5) {
                0..=2 => SingleChange::AddVoter(target),
                3 => SingleChange::AddLearner(target),
                _ => SingleChange::Remove(target),
            }
        };
        let first = single(self);
        let second = single(self);
        let proposed = match self.random_below(6) {
            0 | 1 => ConfChange::single(first),
            2 => ConfChange::leave_joint(),
            3 => conf_change(Transition::JointExplicit, &[first, second]),
            _ => conf_change(Transition::Auto, &[first, second]),
        };
        if self.has_voters_after_change(id, &proposed) {
            let _ = self.network.node_mut(id).propose_conf_change(&proposed);
        }
        self.network.process_readys(id);
    }

    /// Whether the group would still have a voter even if every step of `change` removed one.
    /// Removing the last voter would destroy the group.
    fn has_voters_after_change(&self, id: u64, change: &ConfChange) -> bool {
        let voters = self.network.node(id).conf_state().voters.len();
        voters > change.changes.len()
    }

    fn finish_write_and_apply(&mut self, id: u64) {
        self.network.finish_write(id);
        self.network.apply_deferred_entries(id);
        self.network.process_readys(id);
    }

    fn transfer_to_random_peer(&mut self, id: u64) {
        let to = peer(self.random_peer());
        let _ = self.network.node_mut(id).transfer_leader(to);
        self.network.process_readys(id);
    }

    fn compact_log(&mut self, id: u64) {
        let node = self.network.node(id);
        // Skip compaction while a snapshot is being written, because the entries that it covers are
        // no longer in the log.
        if node.applied_index() <= node.log().persisted() {
            self.network.compact(id);
        }
    }

    fn crash_peer(&mut self, id: u64) {
        let clock_us = self.local_clock_us(id);
        self.network.member(id).config.clock_us = clock_us;
        self.network.crash_and_restart(id);
        self.seen.insert(id, 0);
        self.network.process_readys(id);
    }

    fn inject_partition(&mut self, id: u64) {
        let (other, leader) = (self.random_peer(), self.pick_leader());
        match self.random_below(4) {
            0 => self.network.isolate(id),
            1 => self.network.isolate(leader),
            2 => self.partition_randomly(),
            _ => self.network.cut_link_one_way(id, other),
        }
    }

    /// Partitions the peers into two random groups.
    fn partition_randomly(&mut self) {
        let sides = self.random_below(1 << PEER_COUNT);
        let side = |id: u64| sides >> (id - 1) & 1;
        for a in 1..=PEER_COUNT {
            for b in (a + 1..=PEER_COUNT).filter(|&b| side(a) != side(b)) {
                self.network.cut_link(a, b);
            }
        }
    }

    /// Reports all of the peer's in-flight snapshots as lost, even if they will still be delivered.
    fn report_snapshots_lost(&mut self, id: u64) {
        let node = self.network.node_mut(id);
        let sent: Vec<PeerId> = node
            .progress()
            .filter(|follower| {
                matches!(follower.state(), ProgressState::Snapshot { last: Some(_) })
            })
            .map(raft::progress::Progress::id)
            .collect();
        for to in sent {
            node.report_snapshot(to, false);
        }
        self.network.process_readys(id);
    }

    /// Ends all faults and checks that the group converges on one leader's log and accepts a
    /// command.
    fn heal_and_assert_convergence(&mut self) {
        self.network.heal();
        for id in 1..=PEER_COUNT {
            self.network.member(id).is_slow = false;
            self.network.member(id).defers_apply = false;
            while !self.network.member(id).writing.is_empty() {
                self.network.finish_write(id);
            }
            self.network.apply_deferred_entries(id);
        }
        self.network.settle();
        for round in 0..2_000 {
            for id in 1..=PEER_COUNT {
                self.tick(id, 1);
            }
            if round % 30 == 0 {
                (1..=PEER_COUNT).for_each(|id| self.report_snapshots_lost(id));
            }
            self.network.settle();
            if round % 10 == 9 && self.has_converged() {
                return;
            }
        }
        let states: Vec<_> = self.network.members.values().map(describe_member).collect();
        panic!("no agreement: {states:#?}");
    }

    fn has_converged(&mut self) -> bool {
        let is_leader = |id: &u64| self.network.node(*id).role() == Role::Leader;
        let leaders: Vec<u64> = (1..=PEER_COUNT).filter(is_leader).collect();
        let [leader] = leaders[..] else {
            return false;
        };
        let node = self.network.node_mut(leader);
        if node.conf_state().is_joint() {
            let _ = node.propose_conf_change(&ConfChange::leave_joint());
        }
        if node.propose("fresh".into()).is_err() {
            return false;
        }
        self.network.settle();
        let node = self.network.node(leader);
        let last = node.log().last_index();
        let members = node.conf_state();
        let has_all = |id: u64| self.network.node(id).applied_index() == last;
        !members.is_joint() && (1..=PEER_COUNT).all(|id| !members.contains(peer(id)) || has_all(id))
    }
}

fn describe_member(member: &crate::harness::Member) -> String {
    let node = &member.node;
    format!(
        "{:?} {:?} {:?} leader {:?} last {} applied {} {:?} {:?}",
        node.id(),
        node.role(),
        node.hard_state(),
        node.leader(),
        node.log().last(),
        node.applied_index(),
        node.conf_state(),
        node.progress().map(|p| (p.id(), p.state())).collect::<Vec<_>>(),
    )
}

/// Totals across several runs, used to check that the runs made progress.
#[derive(Debug, Default)]
struct Totals {
    commits: u64,
    reads: usize,
    snapshots: usize,
    terms: u64,
}

fn run_seeds(seeds: Range<u64>, preset: Preset, configure: impl Fn(Config) -> Config) -> Totals {
    run_seeds_with_rules(seeds, preset, &CORRECT, configure)
}

fn run_seeds_with_rules(
    seeds: Range<u64>,
    preset: Preset,
    rules: &'static Rules,
    configure: impl Fn(Config) -> Config,
) -> Totals {
    let mut totals = Totals::default();
    for seed in seeds {
        let mut run = RandomFaults::new(seed, preset, rules, &configure);
        for _ in 0..STEPS_PER_RUN {
            run.run_random_event();
        }
        run.heal_and_assert_convergence();
        totals.commits += run.network.commit_indexes().into_iter().max().unwrap_or(0);
        totals.terms += run.network.terms().into_iter().max().unwrap_or(0);
        totals.reads += run.confirmed_reads;
        let kind = types::raft::MessageKind::Snapshot;
        totals.snapshots += run.network.count_sent_messages(kind);
    }
    totals
}

const SEED_COUNT: u64 = 100;

/// Checks that the runs exercised commits, reads, snapshots and elections.
fn assert_runs_made_progress(totals: &Totals) {
    let runs = usize::try_from(SEED_COUNT).expect("out of range");
    assert!(totals.commits > SEED_COUNT * 10, "{totals:?}");
    assert!(totals.reads > runs && totals.snapshots > runs, "{totals:?}");
    assert!(totals.terms > SEED_COUNT * 3, "{totals:?}");
}

#[test]
fn tinykv_preset_is_safe_and_converges() {
    assert_runs_made_progress(&run_seeds(0..SEED_COUNT, Preset::TinyKv, |config| config));
}

#[test]
fn etcd_preset_is_safe_and_converges() {
    assert_runs_made_progress(&run_seeds(0..SEED_COUNT, Preset::Etcd, |config| config));
}

#[test]
fn mit6824_preset_is_safe_and_converges() {
    assert_runs_made_progress(&run_seeds(0..SEED_COUNT, Preset::Mit6824, |config| config));
}

#[test]
fn lease_reads_are_never_stale() {
    let with_lease = |config| Config {
        lease: Some(Lease { duration_us: 900_000, refusal_us: 1_000_000 }),
        ..config
    };
    assert_runs_made_progress(&run_seeds(0..SEED_COUNT, Preset::TinyKv, with_lease));
    assert_runs_made_progress(&run_seeds(SEED_COUNT..2 * SEED_COUNT, Preset::Etcd, with_lease));
}

/// Checks that the random fault tests fail when a bug is injected, which shows that they can detect
/// such bugs.
mod injected_bugs {
    use raft::rules::{PersistCheck, Release};

    use super::*;

    /// Runs the random fault test with the buggy `rules`, starting at seed `first`, which is known
    /// to expose the bug. Later seeds are tried in case that one no longer does.
    fn search_from_seed(
        first: u64,
        rules: &'static Rules,
        preset: Preset,
        configure: impl Fn(Config) -> Config,
    ) {
        run_seeds_with_rules(first..first + 100 * SEED_COUNT, preset, rules, configure);
    }

    #[test]
    #[should_panic(expected = "is below")]
    fn detects_read_confirmed_by_old_round() {
        static RULES: Rules = Rules { required_read_round: |round| round, ..CORRECT };
        search_from_seed(31, &RULES, Preset::TinyKv, |config| config);
    }

    #[test]
    #[should_panic(expected = "is below")]
    fn detects_lease_that_never_expires() {
        static RULES: Rules = Rules { holds_lease: |check| check.until_us.is_some(), ..CORRECT };
        search_from_seed(73, &RULES, Preset::TinyKv, |config| Config {
            lease: Some(Lease { duration_us: 900_000, refusal_us: 1_000_000 }),
            ..config
        });
    }

    #[test]
    #[should_panic]
    fn detects_messages_sent_before_persisting() {
        static RULES: Rules =
            Rules { decide_message_release: |_: &PersistCheck| Release::Immediate, ..CORRECT };
        search_from_seed(0, &RULES, Preset::TinyKv, |config| config);
    }

    #[test]
    #[should_panic]
    fn detects_learner_counted_in_quorum() {
        static RULES: Rules = Rules { bugs: &[Bug::LearnersCountedInQuorum], ..CORRECT };
        search_from_seed(105, &RULES, Preset::TinyKv, |config| config);
    }

    #[test]
    #[should_panic]
    fn detects_joint_quorum_ignoring_outgoing_voters() {
        static RULES: Rules = Rules { joint_quorum_index: |incoming, _| incoming, ..CORRECT };
        search_from_seed(3_462, &RULES, Preset::Etcd, |config| config);
    }

    #[test]
    #[should_panic(expected = "no agreement")]
    fn detects_transfer_that_never_times_out() {
        static RULES: Rules = Rules { bugs: &[raft::Bug::TransferNeverAborted], ..CORRECT };
        search_from_seed(2_275, &RULES, Preset::TinyKv, |config| config);
    }
}
