//! Tests that every admin request either completes or fails with a reason.

use cluster::simulator::{Simulation, SimulationConfig};
use frames::action::{Action, ActionError};
use types::{
    admin::{ADMIN_TIMEOUT_MS, AdminError, AdminState},
    id::{PeerId, RegionId, StoreId},
    scheduler::{OperatorRequest, OperatorStep, StoreHealth},
    settings::Settings,
    store::{AdminCommand, AdminRequest, PeerMeta},
    time::ClockRate,
};

use crate::support::{
    act, change_setting, crash, frame, send_admin_command, split_command, start_store, store, write,
};

const R1: RegionId = RegionId::new(1);
const S1: StoreId = store(1);
const SCHEDULER: StoreId = StoreId::SCHEDULER;

/// Creates a five-store cluster in which S1 leads a region replicated on the first three stores.
pub(crate) fn five_store_cluster(scheduler: bool) -> Simulation {
    let mut config = SimulationConfig::without_faults(1);
    config.cluster.settings = Settings { replicas: 3, scheduler, ..Settings::default() };
    let mut sim = Simulation::new(config);
    sim.conductor_mut().enable_invariant_checks();
    sim.run_ms(100);
    send_admin_command(&mut sim, S1, AdminCommand::Campaign);
    sim.run_ms(1_000);
    write(&mut sim, "a", "1");
    sim
}

pub(crate) fn change_voters_command(ids: &[u64]) -> AdminCommand {
    let voters = ids.iter().copied().map(store).collect();
    AdminCommand::ChangeVoters { voters }
}

fn send_operator_request(sim: &mut Simulation, request: OperatorRequest) {
    act(sim, Action::Operator { request });
}

fn split_request(key: &'static str) -> OperatorRequest {
    let (region, key) = (R1, Some(key.into()));
    OperatorRequest::Split { region, key }
}

/// Runs for two seconds and returns the states of the last `N` requests.
fn wait_for_results<const N: usize>(sim: &mut Simulation) -> [AdminState; N] {
    sim.run_ms(2_000);
    assert!(sim.conductor().violation().is_none());
    let admin = frame(sim).admin;
    let last = admin.last_chunk::<N>().expect("too few requests");
    last.each_ref().map(|request| request.state)
}

#[test]
fn compaction_completes_while_its_leader_is_removed() {
    let mut sim = five_store_cluster(false);
    let peer = PeerMeta { id: PeerId::new(1), store: S1 };
    send_admin_command(&mut sim, S1, AdminCommand::Step(OperatorStep::RemovePeer { peer }));
    send_admin_command(&mut sim, S1, AdminCommand::CompactLog { keep: 0 });
    assert_eq!(wait_for_results(&mut sim), [AdminState::Done; 2]);
}

#[test]
fn every_admin_command_reports_completion() {
    let to = PeerId::new(2);
    let peer = PeerMeta { id: to, store: store(2) };
    for scheduler in [false, true] {
        for command in [
            AdminCommand::TransferLeader { to },
            AdminCommand::CompactLog { keep: 0 },
            AdminCommand::SendSnapshot { to },
            AdminCommand::AddVoter { store: store(4) },
            AdminCommand::Step(OperatorStep::RemovePeer { peer }),
            change_voters_command(&[4, 5]),
            change_voters_command(&[1]),
            split_command("m"),
        ] {
            let mut sim = five_store_cluster(scheduler);
            send_admin_command(&mut sim, S1, command.clone());
            assert_eq!(wait_for_results(&mut sim), [AdminState::Done], "{command:?}");
        }
    }
}

#[test]
fn store_rejects_admin_command_with_reason() {
    let (s2, s3, s4) = (store(2), store(3), store(4));
    let compact = |keep| AdminCommand::CompactLog { keep };
    for (target, command, error) in [
        (s3, compact(0), AdminError::StoreDown(s3)),
        (s4, compact(0), AdminError::NoPeer(s4)),
        (s2, compact(0), AdminError::NotLeader(s2)),
        (S1, compact(1_000), AdminError::NothingToCompact),
        (S1, AdminCommand::Campaign, AdminError::NoChange),
        (S1, change_voters_command(&[1, 2, 3]), AdminError::NoChange),
        (S1, change_voters_command(&[1, 3]), AdminError::UnsafeChange),
        (S1, change_voters_command(&[3, 4]), AdminError::UnsafeChange),
        (S1, AdminCommand::AddVoter { store: s2 }, AdminError::HasPeer(s2)),
        (S1, split_command(""), AdminError::BadSplitKey),
    ] {
        let mut sim = five_store_cluster(true);
        crash(&mut sim, s3);
        sim.run_ms(1_000);
        send_admin_command(&mut sim, target, command.clone());
        assert_eq!(wait_for_results(&mut sim), [AdminState::Failed(error)], "{command:?}");
    }
}

#[test]
fn scheduler_reports_result_of_each_operator_request() {
    let (region, s2, s4) = (R1, store(2), store(4));
    for (request, expected) in [
        (OperatorRequest::AddPeer { region, store: s4 }, Ok(())),
        (OperatorRequest::MovePeer { region, from: S1, to: s4 }, Ok(())),
        (OperatorRequest::TransferLeader { region, to: s2 }, Ok(())),
        (split_request("m"), Ok(())),
        (split_request(""), Err(AdminError::BadSplitKey)),
        (OperatorRequest::AddPeer { region, store: s2 }, Err(AdminError::HasPeer(s2))),
        (OperatorRequest::RemovePeer { region, store: s4 }, Err(AdminError::NoPeer(s4))),
        (OperatorRequest::Cancel { region }, Err(AdminError::NoChange)),
    ] {
        let mut sim = five_store_cluster(true);
        send_operator_request(&mut sim, request.clone());
        let expected = expected.map_or_else(AdminState::Failed, |()| AdminState::Done);
        assert_eq!(wait_for_results(&mut sim), [expected], "{request:?}");
    }
}

#[test]
fn requests_that_need_scheduler_fail_while_it_is_down() {
    let mut sim = five_store_cluster(true);
    crash(&mut sim, SCHEDULER);
    send_operator_request(&mut sim, split_request("m"));
    send_admin_command(&mut sim, S1, change_voters_command(&[1, 4]));
    let unavailable = AdminState::Failed(AdminError::SchedulerUnavailable);
    assert_eq!(wait_for_results(&mut sim), [unavailable; 2]);
}

/// The first split increments the region's version. That must not be mistaken for the completion of
/// the second split request.
#[test]
fn first_split_does_not_complete_second_split_request() {
    for delay_ms in (0..200).step_by(20) {
        let mut sim = five_store_cluster(true);
        send_operator_request(&mut sim, split_request("m"));
        sim.run_ms(delay_ms);
        send_operator_request(&mut sim, split_request("f"));
        let [result] = wait_for_results(&mut sim);
        let regions = frame(&mut sim).regions;
        let is_split = regions.iter().any(|shown| shown.region.start == "f");
        assert_eq!(result == AdminState::Done, is_split, "after {delay_ms} ms");
    }
}

#[test]
fn interrupted_membership_change_can_still_complete() {
    let mut sim = five_store_cluster(true);
    crash(&mut sim, store(4));
    send_admin_command(&mut sim, S1, change_voters_command(&[1, 4]));
    assert_eq!(wait_for_results(&mut sim), [AdminState::Interrupted(AdminError::NoQuorum)]);
    sim.run_ms(ADMIN_TIMEOUT_MS);
    start_store(&mut sim, store(4));
    assert_eq!(wait_for_results(&mut sim), [AdminState::Done]);
}

#[test]
fn restart_interrupts_pending_admin_request() {
    let reload: fn(&mut Simulation) = Simulation::reload;
    let crash_scheduler: fn(&mut Simulation) = |sim| crash(sim, SCHEDULER);
    for (restart, cause) in
        [(reload, AdminError::Reloaded), (crash_scheduler, AdminError::SchedulerUnavailable)]
    {
        let mut sim = five_store_cluster(true);
        act(&mut sim, Action::Pause { store: store(4) });
        send_operator_request(&mut sim, OperatorRequest::AddPeer { region: R1, store: store(4) });
        let paused = AdminState::Interrupted(AdminError::Paused(store(4)));
        assert_eq!(wait_for_results(&mut sim), [paused]);
        restart(&mut sim);
        let state = sim.conductor().admin_operations().last().map(|request| request.state);
        assert_eq!(state, Some(AdminState::Interrupted(cause)));
    }
}

#[test]
fn explicit_peer_ids_and_invalid_voters_are_rejected() {
    let peer = PeerMeta { id: PeerId::new(99), store: store(4) };
    let mut sim = five_store_cluster(true);
    for (command, error) in [
        (AdminCommand::Step(OperatorStep::AddPeer { peer }), ActionError::NamesNewIds),
        (change_voters_command(&[]), ActionError::BadVoters),
        (change_voters_command(&[4, 4]), ActionError::BadVoters),
        (change_voters_command(&[0]), ActionError::NoSuchStore { store: SCHEDULER }),
        (change_voters_command(&[6]), ActionError::NoSuchStore { store: store(6) }),
    ] {
        let request = AdminRequest { region: R1, command };
        assert_eq!(sim.act(Action::Admin { store: S1, request }), Err(error));
    }
}

#[test]
fn store_with_slow_clock_is_not_considered_down() {
    let mut sim = five_store_cluster(true);
    change_setting(&mut sim, "store_down_ms", 1_000);
    for (store, rate) in [(SCHEDULER, ClockRate::DOUBLE), (store(5), ClockRate::HALF)] {
        act(&mut sim, Action::Drift { store, rate });
    }
    for _ in 0..100 {
        sim.run_ms(50);
        let scheduler = sim.server(SCHEDULER).and_then(|server| server.scheduler());
        let ctx = scheduler.expect("no scheduler").plan_context();
        for known in ctx.cluster.stores().iter() {
            assert_eq!(known.health(ctx.options, ctx.now), StoreHealth::Connected);
        }
    }
}
