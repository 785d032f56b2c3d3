//! A leader that is cut off keeps its role after S2 has replaced it. It settles no request.

use frames::action::Action;
use types::{
    admin::{
        AdminError,
        AdminState::{Done, Failed},
    },
    id::PeerId,
    scheduler::OperatorStep,
    store::{AdminCommand, PeerMeta},
};

use super::{
    Run,
    cases::{crash, restart, split, transfer},
    remove, to_s1, to_store,
};
use crate::support::{isolate, store};

fn start() -> Run {
    let mut run = Run::new(5);
    run.depose_s1();
    run
}

fn transfer_to(id: u64) -> AdminCommand {
    AdminCommand::TransferLeader { to: PeerId::new(id) }
}

fn change_voters(ids: [u64; 4]) -> AdminCommand {
    AdminCommand::ChangeVoters { voters: ids.map(store).to_vec() }
}

/// A command of each kind that either leader accepts.
fn commands() -> [AdminCommand; 6] {
    let peer = PeerMeta { id: PeerId::new(5), store: store(5) };
    [
        change_voters([1, 3, 4, 5]),
        AdminCommand::Step(OperatorStep::RemovePeer { peer }),
        AdminCommand::Step(OperatorStep::Split { key: Some("m".into()) }),
        transfer_to(3),
        AdminCommand::CompactLog { keep: 0 },
        AdminCommand::SendSnapshot { to: PeerId::new(3) },
    ]
}

fn requests_for_s2() -> impl Iterator<Item = Action> {
    let direct = commands().map(|command| to_store(2, command));
    direct.into_iter().chain([remove(2), transfer(3), split("m")])
}

#[test]
fn each_request_to_the_new_leader_is_done() {
    let start = start();
    for request in requests_for_s2() {
        let mut run = start.clone();
        run.play([(request.clone(), 3_000)]);
        assert_eq!(run.results(1), [Done], "{request:?}");
    }
}

/// The oracle checks the results.
#[test]
fn each_request_survives_a_restart_of_the_new_leader() {
    let start = start();
    for request in requests_for_s2() {
        for gap_ms in (10..=90).step_by(10) {
            let mut run = start.clone();
            run.play([(request.clone(), gap_ms), (crash(2), 0), (restart(2), 3_000)]);
            assert!(run.results(1)[0].is_final(), "{request:?} after {gap_ms} ms");
        }
    }
}

#[test]
fn each_request_to_the_old_leader_fails_at_once() {
    let mut start = Run::new(5);
    isolate(&mut start.sim, &[store(1)]);
    // S1 has not found its followers to be down yet, and so accepts each command.
    start.play([(to_store(2, AdminCommand::Campaign), 100)]);
    for command in commands() {
        let mut run = start.clone();
        run.play([(to_s1(command.clone()), 100)]);
        let [Failed(cause)] = run.results(1)[..] else {
            panic!("{command:?} is {:?}", run.results(1));
        };
        assert_ne!(cause, AdminError::Busy, "{command:?}");
        run.play([(Action::Heal, 2_000)]);
    }
}

#[test]
fn transfer_to_the_old_leader_is_not_done() {
    let mut run = start();
    run.play([(to_store(2, transfer_to(1)), 50), (crash(2), 0), (restart(2), 3_000)]);
    assert!(matches!(run.results(1)[..], [Failed(_)]), "{:?}", run.results(1));
}

#[test]
fn old_leader_does_not_transfer_to_its_successor() {
    let mut run = start();
    run.play([(to_s1(transfer_to(2)), 100)]);
    assert_eq!(run.results(1), [Failed(AdminError::NoChange)]);
}

#[test]
fn old_leader_gets_no_credit_for_another_compaction() {
    let mut run = start();
    let compact = || AdminCommand::CompactLog { keep: 0 };
    run.play([(to_store(2, compact()), 5), (to_s1(compact()), 500)]);
    assert_eq!(run.results(2), [Done, Failed(AdminError::CutOff(store(1)))]);
}

#[test]
fn old_leader_gets_no_credit_for_another_snapshot() {
    let mut run = start();
    let snapshot = || AdminCommand::SendSnapshot { to: PeerId::new(3) };
    run.play([(to_store(2, snapshot()), 5), (to_s1(snapshot()), 1_000)]);
    assert!(matches!(run.results(2)[..], [Done, Failed(_)]), "{:?}", run.results(2));
}

#[test]
fn transfer_from_the_old_leader_to_a_removed_peer_ends() {
    let mut run = start();
    run.play([(remove(5), 1_000), (to_s1(transfer_to(5)), 100)]);
    assert_eq!(run.results(1), [Failed(AdminError::RegionChanged)]);
}
