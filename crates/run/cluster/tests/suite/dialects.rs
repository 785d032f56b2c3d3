//! Tests of dialect settings and of changing timers at runtime.

use cluster::simulator::{Simulation, SimulationConfig};
use frames::action::{Action, ActionError, ActionOutcome};
use types::{
    id::{RegionId, StoreId},
    raft::Preset,
    scheduler::OperatorRequest,
    settings::Settings,
    store::{AdminCommand, AdminRequest, ReadMode},
};

use crate::support::{change_setting, check_replay, peer, wait_for_leader, write};

fn cluster_with_settings(settings: Settings) -> Simulation {
    let mut config = SimulationConfig::without_faults(settings.seed);
    config.cluster.settings = settings;
    let mut sim = Simulation::new(config);
    wait_for_leader(&mut sim, &[]);
    sim
}

fn change_setting_action(name: &str, value: u64) -> Action {
    let name = name.to_owned();
    Action::Set { name, value }
}

#[test]
fn runtime_timer_changes_take_effect_and_are_replayable() {
    for seed in 0..5 {
        let mut sim = cluster_with_settings(Settings { seed, ..Settings::default() });
        write(&mut sim, "a", "1");
        for (name, value) in [("election_ticks", 30), ("heartbeat_ticks", 5), ("tick_ms", 11)] {
            change_setting(&mut sim, name, value);
            write(&mut sim, "a", name);
        }
        sim.run_ms(5_000);
        let options = sim.conductor().settings().store_options();
        assert_eq!(
            (options.election_ticks, options.heartbeat_ticks, options.tick_us),
            (30, 5, 11_000)
        );
        for store in 1..=5 {
            let view = peer(&sim, StoreId::new(store));
            assert_eq!(view.heartbeat.1, 5, "seed {seed}, {store}");
            assert!((30..60).contains(&view.election.1), "{view:?}");
        }
        check_replay(&mut sim);
    }
}

#[test]
fn timer_changes_are_rejected_with_lease_reads() {
    let mut sim =
        cluster_with_settings(Settings { read_mode: ReadMode::Lease, ..Settings::default() });
    for name in ["election_ticks", "heartbeat_ticks", "tick_ms"] {
        let name = name.to_owned();
        let refused = sim.act(change_setting_action(&name, 7));
        assert_eq!(refused, Err(ActionError::UnderLease { name }));
    }
    assert_eq!(sim.act(change_setting_action("loss_permille", 7)), Ok(ActionOutcome::Done));
}

#[test]
fn fixed_membership_dialect_rejects_conf_change() {
    let mut config = SimulationConfig::without_faults(1);
    config.cluster.settings =
        Settings { preset: Preset::Mit6824, scheduler: true, replicas: 3, ..Settings::default() };
    let mut sim = Simulation::new(config);
    sim.run_ms(5_000);
    let (region, store) = (RegionId::new(1), StoreId::new(4));
    let by_admin = Action::Admin {
        store: StoreId::new(1),
        request: AdminRequest { region, command: AdminCommand::AddVoter { store } },
    };
    let by_operator = Action::Operator { request: OperatorRequest::AddPeer { region, store } };
    for action in [by_admin, by_operator] {
        assert_eq!(sim.act(action), Err(ActionError::FixedMembership));
    }
    let transfer = Action::Operator {
        request: OperatorRequest::TransferLeader { region, to: StoreId::new(2) },
    };
    assert_eq!(sim.act(transfer), Ok(ActionOutcome::Done));
}
