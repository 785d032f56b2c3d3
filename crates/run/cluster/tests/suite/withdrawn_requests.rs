//! A request that is reported as failed never takes effect.

use cluster::simulator::Simulation;
use frames::action::Action;
use types::{
    admin::{ADMIN_TIMEOUT_MS, AdminState},
    id::{RegionId, StoreId},
    scheduler::OperatorRequest,
    store::AdminCommand,
};

use crate::{
    outages::cluster,
    support::{act, frame, send_admin_command, split_command},
};

const R1: RegionId = RegionId::new(1);

fn last_state(sim: &mut Simulation) -> AdminState {
    frame(sim).admin.last().expect("no request").state
}

fn assert_failed_for_good(sim: &mut Simulation) {
    let state = last_state(sim);
    assert!(matches!(state, AdminState::Failed(_)), "{state:?}");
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
