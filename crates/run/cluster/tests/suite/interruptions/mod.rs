//! A request ends exactly once, promptly and truthfully, whatever interrupts it.

mod cases;
mod deposed;
mod series;

use cluster::simulator::{Simulation, SimulationConfig};
use frames::{
    StoreFrame,
    action::{Action, MessageAction},
};
use soak::RequestOracle;
use types::{
    admin::{AdminError, AdminState},
    id::{PeerId, RegionId, StoreId},
    link::LinkPlan,
    raft::{EntryKind, MessageKind, Preset, Role},
    scheduler::OperatorRequest,
    settings::Settings,
    store::{AdminCommand, AdminRequest},
};

use crate::support::{act, crash, frame, isolate, start_store, store, write};

const R1: RegionId = RegionId::new(1);
const SCHEDULER: StoreId = StoreId::SCHEDULER;

/// Allows for two elections, or for the leader to notice that a peer cannot write.
const MAX_RUNNING_MS: u64 = 3_000;

#[derive(Clone)]
struct Run {
    sim: Simulation,
    oracle: RequestOracle,
}

impl Run {
    /// Five stores, of which S1 leads.
    fn new(replicas: u64) -> Self {
        Self::with_preset(replicas, Preset::Raft)
    }

    fn with_preset(replicas: u64, preset: Preset) -> Self {
        Self::with_settings(
            Settings { preset, replicas, ..Settings::default() },
            RequestOracle::with_deadline(MAX_RUNNING_MS),
        )
    }

    fn with_settings(settings: Settings, oracle: RequestOracle) -> Self {
        let mut config = SimulationConfig::without_faults(1);
        config.cluster.settings = Settings { scheduler: true, ..settings };
        let mut sim = Simulation::new(config);
        sim.conductor_mut().enable_invariant_checks();
        sim.conductor_mut().stop_recording();
        sim.run_ms(20);
        let mut run = Self { sim, oracle };
        run.act(to_s1(AdminCommand::Campaign));
        run.wait(1_000);
        write(&mut run.sim, "a", "1");
        run.wait(50);
        run
    }

    fn act(&mut self, action: Action) {
        act(&mut self.sim, action);
        self.wait(0);
    }

    #[track_caller]
    fn wait(&mut self, ms: u64) {
        if let Err(wrong) = self.oracle.run_ms(&mut self.sim, ms) {
            panic!("{wrong}");
        }
    }

    /// The results of the last `count` requests.
    fn results(&self, count: usize) -> Vec<AdminState> {
        let all: Vec<_> = self.sim.conductor().admin_operations().map(|at| at.state).collect();
        all[all.len() - count..].to_vec()
    }

    /// Cuts off S1, which stays a leader, and lets S2 win an election in R1.
    fn depose_s1(&mut self) {
        isolate(&mut self.sim, &[store(1)]);
        self.act(to_store(2, AdminCommand::Campaign));
        self.wait(1_000);
        let frame = frame(&mut self.sim);
        assert!(frame.stores[..2].iter().all(|store| store.role == Role::Leader));
    }

    fn members(&mut self) -> Vec<u64> {
        let region = frame(&mut self.sim).regions.remove(0).region;
        let mut stores: Vec<_> = region.peers.iter().map(|peer| peer.store.get()).collect();
        stores.sort_unstable();
        stores
    }

    fn snapshot(&mut self, to: u64) -> Action {
        let peer = frame(&mut self.sim).region.peer_on(store(to)).expect("the store has a peer");
        to_s1(AdminCommand::SendSnapshot { to: peer.id })
    }
}

fn to_s1(command: AdminCommand) -> Action {
    to_store(1, command)
}

fn to_store(id: u64, command: AdminCommand) -> Action {
    Action::Admin { store: store(id), request: AdminRequest { region: R1, command } }
}

fn to_scheduler(request: OperatorRequest) -> Action {
    Action::Operator { request }
}

fn remove(id: u64) -> Action {
    to_scheduler(OperatorRequest::RemovePeer { region: R1, store: store(id) })
}

fn move_s3_to_s4() -> Action {
    to_scheduler(OperatorRequest::MovePeer { region: R1, from: store(3), to: store(4) })
}

fn change_voters(ids: &[u64]) -> Action {
    to_s1(AdminCommand::ChangeVoters { voters: ids.iter().copied().map(store).collect() })
}

#[test]
fn second_request_waits_for_the_first() {
    let pairs = [
        [remove(5), remove(4)],
        [change_voters(&[1, 2, 3, 4]), change_voters(&[1, 2, 3])],
        [remove(5), change_voters(&[1, 2, 3])],
    ];
    for [first, second] in pairs {
        let mut run = Run::new(5);
        run.act(first);
        run.wait(20);
        run.act(second);
        run.wait(2_000);
        assert_eq!(run.results(2), [AdminState::Done; 2]);
        assert_eq!(run.members(), [1, 2, 3]);
    }
}

/// A region whose leader has removed itself reports nothing until the next election.
#[test]
fn outdated_scheduler_causes_no_false_result() {
    let add = to_scheduler(OperatorRequest::AddPeer { region: R1, store: store(1) });
    for (second, result) in
        [(remove(1), AdminState::Failed(AdminError::NoPeer(store(1)))), (add, AdminState::Done)]
    {
        let mut run = Run::new(3);
        run.act(change_voters(&[2, 3, 4]));
        run.act(second);
        run.wait(3_000);
        assert_eq!(run.results(2), [AdminState::Done, result]);
    }
}

#[test]
fn merge_after_the_last_save_is_reported_as_done() {
    let (mut run, mut requests) = sweep_start();
    let (merge, _) = requests.pop().expect("the merge comes last");
    run.act(merge);
    let saved = run.sim.conductor().saved_state();
    run.sim.run_ms(2_000);
    run.sim.reload_from(saved);
    run.sim.run_ms(3_000);
    assert_eq!(run.results(1), [AdminState::Done]);
}

#[test]
fn snapshot_ends_at_once_and_names_the_fault() {
    let s3 = store(3);
    let faults = [
        (Action::Crash { store: s3 }, AdminError::StoreDown(s3)),
        (Action::Crash { store: store(1) }, AdminError::StoreDown(store(1))),
        (Action::FillDisk { store: s3, full: true }, AdminError::DiskFull(s3)),
        (
            Action::Partition { groups: vec![vec![s3], [1, 2, 4, 5].map(store).to_vec()] },
            AdminError::CutOff(s3),
        ),
    ];
    for (fault, cause) in faults {
        let mut run = Run::new(5);
        let snapshot = run.snapshot(3);
        run.act(snapshot);
        run.wait(20);
        run.act(fault);
        assert_eq!(run.results(1), [AdminState::Interrupted(cause)]);
    }
}

#[test]
fn second_snapshot_is_sent_however_far_the_first_has_come() {
    let start = Run::new(3);
    for gap_ms in (0..200).step_by(5) {
        let mut run = start.clone();
        let snapshot = run.snapshot(2);
        run.act(snapshot.clone());
        run.wait(gap_ms);
        run.act(snapshot);
        run.wait(1_000);
        assert_eq!(run.results(2), [AdminState::Done; 2], "{gap_ms} ms");
    }
}

#[test]
fn dropped_snapshot_ends_its_request() {
    let mut run = Run::new(3);
    let snapshot = run.snapshot(2);
    run.act(snapshot);
    let id = loop {
        run.wait(1);
        let messages = frame(&mut run.sim).messages;
        if let Some(message) = messages.iter().find(|at| at.kind == MessageKind::Snapshot) {
            break message.id;
        }
    };
    run.act(Action::Message { id, duplicate: false, action: MessageAction::Drop });
    run.wait(6_000);
    assert_eq!(run.results(1), [AdminState::Failed(AdminError::SnapshotLost(store(2)))]);
}

#[test]
fn result_after_a_reload_refers_to_the_start_of_the_request() {
    let start = Run::new(3);
    for request in [change_voters(&[1, 2, 4]), remove(2), remove(5)] {
        for gap_ms in (0..200).step_by(10) {
            let mut run = start.clone();
            run.act(request.clone());
            run.wait(gap_ms);
            run.sim.reload();
            run.wait(4_000);
        }
    }
}

#[test]
fn forwarded_transfer_stays_open_while_a_link_holds_it() {
    let mut run = Run::new(5);
    let plan =
        LinkPlan { clogged: true, ..LinkPlan::from_settings(run.sim.conductor().settings()) };
    let link = |plan| Action::Link { from: store(2), to: store(1), plan };
    let transfer = to_store(2, AdminCommand::TransferLeader { to: PeerId::new(2) });
    run.play([(link(Some(plan)), 0), (transfer, 200), (link(None), 1_000)]);
    assert_eq!(run.results(1), [AdminState::Done]);
}

#[test]
fn transfer_to_crashed_store_is_corrected_to_failed() {
    let mut run = Run::new(3);
    let to = frame(&mut run.sim).region.peer_on(store(3)).expect("S3 has a peer").id;
    crash(&mut run.sim, store(3));
    run.act(to_s1(AdminCommand::TransferLeader { to }));
    run.wait(50);
    let cause = AdminError::StoreDown(store(3));
    assert_eq!(run.results(1), [AdminState::Interrupted(cause)]);
    run.wait(3_000);
    assert_eq!(run.results(1), [AdminState::Failed(cause)]);
}

#[test]
fn removal_relies_only_on_evidence_from_after_the_request() {
    let groups = vec![[1, 2, 3].map(store).to_vec(), [4, 5].map(store).to_vec()];
    let fill = |id| Action::FillDisk { store: store(id), full: true };
    for faults in [vec![Action::Partition { groups }], vec![fill(4), fill(5)]] {
        for gap_ms in [0, 100, 300] {
            let mut run = Run::new(5);
            faults.iter().for_each(|fault| run.act(fault.clone()));
            run.wait(gap_ms);
            run.act(remove(2));
            run.wait(2_000);
            assert_eq!(run.results(1), [AdminState::Failed(AdminError::UnsafeChange)]);
            write(&mut run.sim, "b", "2");
        }
    }
}

/// The scheduler gives up a removal when a heartbeat reports that too many peers are down. They may
/// be back by the time its last step arrives.
#[test]
fn refused_removal_does_not_happen_when_peers_return() {
    // With pre-vote, the returning peers do not depose the leader.
    let mut start = Run::with_preset(5, Preset::Etcd);
    let paused = [4, 5].map(store);
    paused.into_iter().for_each(|store| start.act(Action::Pause { store }));
    start.act(remove(2));
    while start.results(1) == [AdminState::Pending] {
        let mut run = start.clone();
        paused.into_iter().for_each(|store| run.act(Action::Resume { store }));
        run.wait(500);
        start.wait(2);
    }
    assert_eq!(start.results(1), [AdminState::Failed(AdminError::UnsafeChange)]);
}

#[test]
fn removal_that_is_in_the_log_is_not_reported_as_refused() {
    let mut run = Run::new(5);
    run.act(remove(2));
    let has_change = |leader: &StoreFrame| {
        leader.entries.last().is_some_and(|entry| entry.kind == EntryKind::ConfChange)
    };
    while !has_change(&frame(&mut run.sim).stores[0]) {
        run.wait(1);
    }
    // A store with a full disk still responds, so the leader reports only S4 and S5 as down.
    run.act(Action::FillDisk { store: store(3), full: true });
    isolate(&mut run.sim, &[store(4), store(5)]);
    run.wait(1_500);
    assert_eq!(run.results(1), [AdminState::Interrupted(AdminError::UnsafeChange)]);
    run.act(Action::FillDisk { store: store(3), full: false });
    run.act(Action::Heal);
    run.wait(3_000);
    assert_eq!(run.results(1), [AdminState::Done]);
}

#[test]
fn move_that_the_membership_has_overtaken_is_dropped() {
    let mut run = Run::new(3);
    run.act(move_s3_to_s4());
    while run.members().len() < 4 {
        run.wait(1);
    }
    crash(&mut run.sim, SCHEDULER);
    run.wait(500);
    run.act(change_voters(&[1, 3, 4]));
    run.wait(500);
    start_store(&mut run.sim, SCHEDULER);
    run.wait(5_000);
    assert_eq!(run.members(), [1, 3, 4]);
    let dropped = AdminState::Failed(AdminError::HalfMoved(store(4)));
    assert_eq!(run.results(2), [dropped, AdminState::Done]);
}

#[test]
fn change_that_needs_an_empty_voter_says_so() {
    let mut run = Run::new(3);
    crash(&mut run.sim, store(3));
    run.wait(2_000);
    run.act(change_voters(&[1, 3, 4]));
    run.wait(1_000);
    assert_eq!(run.results(1), [AdminState::Failed(AdminError::EmptyVoter(store(4)))]);
}

#[derive(Debug, Clone)]
enum Interruption {
    Request(Action),
    Crash(StoreId),
    Isolate(StoreId),
    FillDisk(StoreId),
    Reload,
}

/// Two regions on S1 to S3, and a request of each kind for R1, with the store that it is about.
fn sweep_start() -> (Run, Vec<(Action, StoreId)>) {
    let mut run = Run::new(3);
    let split = |key: &'static str| OperatorRequest::Split { region: R1, key: Some(key.into()) };
    run.act(to_scheduler(split("x")));
    run.wait(2_000);
    let target = frame(&mut run.sim).regions[1].region.id;
    let requests = vec![
        (run.snapshot(2), store(2)),
        (to_s1(AdminCommand::CompactLog { keep: 0 }), store(2)),
        (to_scheduler(OperatorRequest::AddPeer { region: R1, store: store(5) }), store(5)),
        (remove(2), store(2)),
        (move_s3_to_s4(), store(4)),
        (change_voters(&[1, 2, 5]), store(5)),
        (to_scheduler(OperatorRequest::TransferLeader { region: R1, to: store(2) }), store(2)),
        (to_scheduler(split("m")), store(2)),
        (to_scheduler(OperatorRequest::Merge { region: R1, target }), store(2)),
    ];
    (run, requests)
}

fn check_pair(
    mut run: Run,
    first: &Action,
    gap_ms: u64,
    second: &Interruption,
) -> Result<(), String> {
    let wait = |run: &mut Run, ms| run.oracle.run_ms(&mut run.sim, ms).map_err(|at| at.to_string());
    run.act(first.clone());
    wait(&mut run, gap_ms)?;
    match second.clone() {
        Interruption::Request(action) => run.act(action),
        Interruption::Crash(id) => crash(&mut run.sim, id),
        Interruption::Isolate(SCHEDULER) => {
            let links = (1..=5).map(store).flat_map(|id| [(id, SCHEDULER), (SCHEDULER, id)]);
            run.act(Action::Block { links: links.collect() });
        }
        Interruption::Isolate(id) => isolate(&mut run.sim, &[id]),
        Interruption::FillDisk(store) => run.act(Action::FillDisk { store, full: true }),
        Interruption::Reload => run.sim.reload(),
    }
    wait(&mut run, MAX_RUNNING_MS + 100)?;
    let settings = *run.sim.conductor().settings();
    run.sim.heal(&settings);
    if let Interruption::Crash(id) = *second {
        start_store(&mut run.sim, id);
    }
    wait(&mut run, 5_000)?;

    let is_pair = matches!(second, Interruption::Request(_));
    let results: Vec<_> = run.sim.conductor().admin_operations().map(|at| at.state).collect();
    if !results.iter().all(|state| state.is_final()) {
        return Err(format!("an outcome is still open: {results:?}"));
    }
    if is_pair && run.results(2)[0] != AdminState::Done {
        return Err(format!("the second request has disturbed the first: {results:?}"));
    }
    if !is_pair && *first == move_s3_to_s4() && run.members().len() != 3 {
        return Err(format!("the move has left the members {:?}", run.members()));
    }
    run.sim.conductor().violation().map_or(Ok(()), |violation| Err(violation.to_string()))
}

/// Returns a description of each pair that fails.
fn sweep(gaps_ms: &[u64]) -> Vec<String> {
    let (start, requests) = sweep_start();
    let mut failures = Vec::new();
    for (first, target) in &requests {
        let others = requests.iter().map(|(action, _)| Interruption::Request(action.clone()));
        let faults = [
            Interruption::Crash(store(1)),
            Interruption::Crash(*target),
            Interruption::Crash(SCHEDULER),
            Interruption::Isolate(store(1)),
            Interruption::Isolate(*target),
            Interruption::Isolate(SCHEDULER),
            Interruption::FillDisk(*target),
            Interruption::Reload,
        ];
        for second in others.chain(faults) {
            for gap_ms in gaps_ms {
                if let Err(problem) = check_pair(start.clone(), first, *gap_ms, &second) {
                    failures.push(format!("{first:?}, {gap_ms} ms, {second:?}: {problem}"));
                }
            }
        }
    }
    failures
}

#[test]
fn each_request_survives_each_interruption() {
    assert_eq!(sweep(&[30]), [""; 0]);
}

#[test]
#[ignore = "slow: runs 1,400 clusters"]
fn each_request_survives_each_interruption_at_any_gap() {
    assert_eq!(sweep(&[0, 10, 20, 45, 60, 90, 130, 250, 500]), [""; 0]);
}
