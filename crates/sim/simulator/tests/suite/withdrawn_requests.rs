//! A request that is reported as failed never takes effect, unless its error says that it may.

use frames::action::Action;
use types::{
    admin::{ADMIN_TIMEOUT_MS, AdminState},
    id::{RegionId, StoreId},
    scheduler::OperatorRequest,
    store::AdminCommand,
};

use crate::{
    recovery::{assert_checks_pass, cluster, crash_all},
    support::{Sim, act, frame, read, send_admin_command, split_command, start_store, write},
};

const R1: RegionId = RegionId::new(1);

fn last_state(sim: &mut Sim) -> AdminState {
    frame(sim).admin.last().expect("no request").state
}

fn assert_failed_for_good(sim: &mut Sim) {
    let state = last_state(sim);
    assert!(matches!(state, AdminState::Failed(error) if !error.may_take_effect()), "{state:?}");
}

#[test]
fn delayed_recovery_spares_a_region_with_a_quorum() {
    for delay_ms in [3_000, ADMIN_TIMEOUT_MS + 1_000] {
        let (mut sim, stores) = cluster(4, false);
        act(&mut sim, Action::Pause { store: stores[0] });
        crash_all(&mut sim, &stores[1..]);
        act(&mut sim, Action::Recover { region: R1 });
        sim.run_ms(100);
        stores[1..].iter().for_each(|store| start_store(&mut sim, *store));
        sim.run_ms(delay_ms);
        write(&mut sim, "a", "2");
        act(&mut sim, Action::Resume { store: stores[0] });
        sim.run_ms(3_000);
        assert_eq!(frame(&mut sim).recovery.reports, []);
        assert_failed_for_good(&mut sim);
        assert_eq!(read(&mut sim, "a").as_deref(), Some("2"));
        assert_checks_pass(&mut sim);
    }
}

#[test]
fn recovery_that_is_requested_twice_runs_once() {
    let (mut sim, stores) = cluster(3, false);
    crash_all(&mut sim, &stores[1..]);
    act(&mut sim, Action::Recover { region: R1 });
    act(&mut sim, Action::Recover { region: R1 });
    sim.run_ms(1_000);
    assert_eq!(frame(&mut sim).recovery.reports.len(), 1);
    assert_checks_pass(&mut sim);
}

#[test]
fn expired_command_does_not_run() {
    let commands = [
        split_command("m"),
        AdminCommand::ChangeVoters { voters: vec![StoreId::new(2)] },
        AdminCommand::CompactLog { keep: 0 },
    ];
    for command in commands {
        let (mut sim, stores) = cluster(3, false);
        // Without the others, the paused store stays the leader.
        stores.iter().for_each(|store| act(&mut sim, Action::Pause { store: *store }));
        let before = frame(&mut sim);
        send_admin_command(&mut sim, stores[0], command.clone());
        sim.run_ms(ADMIN_TIMEOUT_MS + 1_000);
        assert_failed_for_good(&mut sim);
        act(&mut sim, Action::Resume { store: stores[0] });
        sim.run_ms(100);
        stores[1..].iter().for_each(|store| act(&mut sim, Action::Resume { store: *store }));
        sim.run_ms(5_000);
        let after = frame(&mut sim);
        assert_eq!(after.region, before.region, "{command:?}");
        assert_eq!(after.stores[0].truncated, before.stores[0].truncated, "{command:?}");
    }
}

#[test]
fn expired_operator_request_does_not_run() {
    let (mut sim, _) = cluster(3, true);
    act(&mut sim, Action::Pause { store: StoreId::SCHEDULER });
    let request = OperatorRequest::Split { region: R1, key: Some("m".into()) };
    act(&mut sim, Action::Operator { request });
    sim.run_ms(ADMIN_TIMEOUT_MS + 1_000);
    act(&mut sim, Action::Resume { store: StoreId::SCHEDULER });
    sim.run_ms(5_000);
    assert_eq!(frame(&mut sim).regions.len(), 1);
    assert_failed_for_good(&mut sim);
}
