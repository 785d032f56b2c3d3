//! Measures how fast a follower catches up over slow links while clients keep writing.

use std::fmt;

use cluster::simulator::Simulation;
use frames::{
    OperationState,
    action::{Action, ActionOutcome},
};
use types::{
    id::{RegionId, StoreId},
    link::LinkPlan,
    raft::{LogIndex, Role, Term},
    scheduler::OperatorRequest,
    settings::Settings,
    store::Command,
    time::ClockRate,
    view::PeerView,
};

use super::{
    random_below,
    scenarios::{act, new_cluster, wait_for_leader},
};

/// Number and size of the values that the follower misses.
const VALUE_COUNT: usize = 60;
const VALUE_BYTES: usize = 3_000;
/// Size of each value written during the transfer, in bytes.
const WRITE_BYTES: usize = 400;
/// Size of the log entry for such a write on the network, in bytes.
const ENTRY_WIRE_BYTES: u64 = 520;
/// The timeout of a run, as a multiple of the time that the transfer needs.
const TIMEOUT_FACTOR: u64 = 12;
/// Maximum replication lag at which a follower counts as caught up.
const MAX_LAG_MS: u64 = 500;

/// The parameters of one catch-up measurement.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Transfer {
    pub(crate) seed: u64,
    pub(crate) preset: &'static str,
    pub(crate) regions: usize,
    /// The log compaction threshold. If zero, the follower receives entries instead of snapshots.
    pub(crate) log_gc_entries: u64,
    /// The bandwidth of each link of the follower.
    pub(crate) bytes_per_ms: u64,
    /// Percentage of the bandwidth used by client writes.
    pub(crate) written_percent: u64,
    /// The clock rates of the follower and of the other stores during the transfer.
    pub(crate) clocks: (ClockRate, ClockRate),
}

/// The result of one catch-up measurement.
#[derive(Debug, Clone, Copy)]
pub(crate) struct TransferResult {
    /// Minimum time to transfer the missing data at the link's bandwidth.
    pub(crate) needed_ms: u64,
    /// Time until the follower applied the missing data, or `None` on timeout.
    pub(crate) took_ms: Option<u64>,
    /// Time until the follower also applied the writes made during the transfer.
    pub(crate) caught_up_ms: Option<u64>,
    /// Number of new terms during the transfer.
    pub(crate) terms: u64,
}

impl fmt::Display for Transfer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { seed, preset, regions, log_gc_entries, bytes_per_ms, written_percent, .. } =
            self;
        write!(
            f,
            "seed {seed:2}, {preset:7}, {regions:2} regions, gc {log_gc_entries:2}, \
             {bytes_per_ms:3} bytes/ms, {written_percent:2} % written"
        )
    }
}

impl fmt::Display for TransferResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let times = |ms: Option<u64>| {
            ms.map_or("never".to_owned(), |ms| {
                let tenths = ms * 10 / self.needed_ms;
                format!("{ms} ms ({}.{} times)", tenths / 10, tenths % 10)
            })
        };
        let (took, caught_up) = (times(self.took_ms), times(self.caught_up_ms));
        let Self { needed_ms, terms, .. } = self;
        write!(f, "needs {needed_ms} ms, took {took}, caught up after {caught_up}, {terms} terms")
    }
}

/// The peers of a running store.
fn peers(sim: &Simulation, id: StoreId) -> Vec<PeerView> {
    let store = sim.server(id).and_then(|server| server.store());
    store.map_or_else(Vec::new, |store| store.view().peers)
}

/// Returns the commit index of each region led by `leader`.
fn commit_indexes(sim: &Simulation, leader: StoreId) -> Vec<(RegionId, LogIndex)> {
    let peers = peers(sim, leader).into_iter();
    let led = peers.filter(|peer| peer.role == Role::Leader);
    led.map(|peer| (peer.region.id, peer.hard_state.commit)).collect()
}

/// Whether `store` has reached the applied index that `goals` lists for each region.
fn has_applied(sim: &Simulation, store: StoreId, goals: &[(RegionId, LogIndex)]) -> bool {
    let peers = peers(sim, store);
    let has = |(region, goal): &(RegionId, LogIndex)| {
        let mut peers = peers.iter();
        peers.any(|peer| peer.region.id == *region && peer.applied >= *goal)
    };
    goals.iter().all(has)
}

fn sum_of_terms(sim: &Simulation, store: StoreId) -> u64 {
    let terms = peers(sim, store).into_iter();
    terms.map(|peer| peer.hard_state.term).map(Term::get).sum()
}

fn submit_put(sim: &mut Simulation, nth: usize, bytes: usize) -> types::id::OperationId {
    let command = Command::put(format!("k{nth:03}"), vec![b'x'; bytes]);
    match sim.act(Action::Submit { command, via: None }) {
        Ok(ActionOutcome::Submitted(id)) => id,
        other => panic!("command was rejected: {other:?}"),
    }
}

/// Writes the `nth` value and waits for the acknowledgment.
fn write_and_wait(sim: &mut Simulation, nth: usize, bytes: usize) {
    let id = submit_put(sim, nth, bytes);
    let settled = |sim: &mut Simulation| {
        let operations = sim.conductor_mut().frame().operations;
        let mut own = operations.into_iter().filter(|operation| operation.id == id);
        own.any(|own| matches!(own.state, OperationState::Done { .. }))
    };
    assert!(sim.run_until_condition(10_000, settled), "write timed out");
}

/// Creates three stores with `transfer.regions` regions, all led by the same store.
fn cluster_with_regions(transfer: &Transfer) -> (Simulation, StoreId) {
    let scheduler = if transfer.regions > 1 { "on" } else { "off" };
    let log_gc_entries = transfer.log_gc_entries.to_string();
    let overrides = [
        ("stores", "3"),
        ("replicas", "3"),
        ("preset", transfer.preset),
        ("log_gc_entries", &log_gc_entries),
        ("scheduler", scheduler),
    ];
    let mut sim = new_cluster(transfer.seed, &overrides);
    let leader = wait_for_leader(&mut sim);
    write_and_wait(&mut sim, 0, 10);
    let region = sim.conductor().region().id;
    for nth in (1..transfer.regions).rev() {
        let key = Some(format!("k{:03}", nth * VALUE_COUNT / transfer.regions).into());
        let request = OperatorRequest::Split { region, key };
        act(&mut sim, Action::Operator { request });
        let wanted = transfer.regions - nth + 1;
        let is_split = |sim: &mut Simulation| commit_indexes(sim, leader).len() == wanted;
        assert!(sim.run_until_condition(20_000, is_split), "{transfer}: {wanted}");
    }
    (sim, leader)
}

/// Crashes a follower, writes values, and restarts the follower behind slow links. Measures how
/// long it takes to catch up while clients keep writing.
pub(crate) fn measure_catch_up(transfer: &Transfer) -> TransferResult {
    let (mut sim, leader) = cluster_with_regions(transfer);
    let follower = (1..=3).map(StoreId::new).find(|id| *id != leader);
    let follower = follower.expect("no follower");
    act(&mut sim, Action::Crash { store: follower });
    for nth in 0..VALUE_COUNT {
        write_and_wait(&mut sim, nth, VALUE_BYTES);
    }
    sim.run_ms(1_000);
    for other in (1..=3).map(StoreId::new).filter(|id| *id != follower) {
        for (from, to) in [(other, follower), (follower, other)] {
            let plan = Some(LinkPlan {
                bytes_per_ms: transfer.bytes_per_ms,
                ..LinkPlan::from_settings(&Settings::default())
            });
            act(&mut sim, Action::Link { from, to, plan });
        }
    }
    for store in (1..=3).map(StoreId::new) {
        let rate = if store == follower { transfer.clocks.0 } else { transfer.clocks.1 };
        act(&mut sim, Action::Drift { store, rate });
    }
    act(&mut sim, Action::Start { store: follower });
    let (start, goals) = (sim.conductor().now(), commit_indexes(&sim, leader));
    assert_eq!(goals.len(), transfer.regions, "{transfer}");
    let terms = sum_of_terms(&sim, leader);
    let needed_ms = (VALUE_COUNT * VALUE_BYTES) as u64 / transfer.bytes_per_ms;
    let (mut took_ms, mut caught_up_ms) = (None, None);
    let (mut state, mut written) = (transfer.seed, 0);
    // Compare against earlier commit indexes, since the latest entries may be in flight.
    let mut older = (0, goals.clone());
    while caught_up_ms.is_none() {
        sim.run_ms(20);
        let elapsed_ms = sim.conductor().now().since(start) / 1_000;
        if elapsed_ms > TIMEOUT_FACTOR * needed_ms {
            break;
        }
        let share = transfer.bytes_per_ms * transfer.written_percent;
        while written * ENTRY_WIRE_BYTES * 100 < elapsed_ms * share {
            written += 1;
            let nth =
                usize::try_from(random_below(&mut state, VALUE_COUNT as u64)).expect("value fits");
            submit_put(&mut sim, nth, WRITE_BYTES);
        }
        if took_ms.is_none() && has_applied(&sim, follower, &goals) {
            took_ms = Some(elapsed_ms);
        }
        if elapsed_ms >= older.0 + MAX_LAG_MS {
            if has_applied(&sim, follower, &older.1) {
                caught_up_ms = Some(elapsed_ms);
            }
            older = (elapsed_ms, commit_indexes(&sim, leader));
        }
    }
    TransferResult { needed_ms, took_ms, caught_up_ms, terms: sum_of_terms(&sim, leader) - terms }
}
