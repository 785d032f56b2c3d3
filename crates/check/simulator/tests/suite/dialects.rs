//! The dialects, their differences as settings, and timers that change while a cluster runs.

use cluster::sim::SimulationConfig;
use types::{
    action::{Acted, Action, Misuse},
    id::{RegionId, StoreId},
    raft::Preset,
    scheduler::OperatorRequest,
    settings::Settings,
    store::{AdminCommand, AdminRequest, ReadMode},
};

use crate::support::{Sim, check_replay, peer, set, wait_for_leader, write};

fn led_with(settings: Settings) -> Sim {
    let mut config = SimulationConfig::without_faults(settings.seed);
    config.cluster.settings = settings;
    let mut sim = Sim::new(config);
    wait_for_leader(&mut sim, &[]);
    sim
}

fn change(name: &str, value: u64) -> Action {
    let name = name.to_owned();
    Action::Set { name, value }
}

#[test]
fn timers_change_while_a_cluster_runs_and_a_replay_changes_them_too() {
    for seed in 0..5 {
        let mut sim = led_with(Settings {
            seed,
            ..Settings::default()
        });
        write(&mut sim, "a", "1");
        for (name, value) in [
            ("election_ticks", 30),
            ("heartbeat_ticks", 5),
            ("tick_ms", 11),
        ] {
            set(&mut sim, name, value);
            write(&mut sim, "a", name);
        }
        sim.run_ms(5_000);
        let options = sim.conductor().settings().store_options();
        assert_eq!(
            (
                options.election_ticks,
                options.heartbeat_ticks,
                options.tick_us
            ),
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
fn timers_cannot_change_while_leases_confirm_reads() {
    let mut sim = led_with(Settings {
        read_mode: ReadMode::Lease,
        ..Settings::default()
    });
    for name in ["election_ticks", "heartbeat_ticks", "tick_ms"] {
        let name = name.to_owned();
        let refused = sim.act(change(&name, 7));
        assert_eq!(refused, Err(Misuse::UnderLease { name }));
    }
    assert_eq!(sim.act(change("loss_permille", 7)), Ok(Acted::Done));
}

#[test]
fn a_dialect_with_fixed_members_refuses_a_change_of_them() {
    let mut config = SimulationConfig::without_faults(1);
    config.cluster.settings = Settings {
        preset: Preset::Mit6824,
        scheduler: true,
        replicas: 3,
        ..Settings::default()
    };
    let mut sim = Sim::new(config);
    sim.run_ms(5_000);
    let (region, store) = (RegionId::new(1), StoreId::new(4));
    let by_hand = Action::Admin {
        store: StoreId::new(1),
        request: AdminRequest {
            region,
            command: AdminCommand::AddVoter { store },
        },
    };
    let by_operator = Action::Operator {
        request: OperatorRequest::AddPeer { region, store },
    };
    for action in [by_hand, by_operator] {
        assert_eq!(sim.act(action), Err(Misuse::FixedMembership));
    }
    let transfer = Action::Operator {
        request: OperatorRequest::TransferLeader {
            region,
            to: StoreId::new(2),
        },
    };
    assert_eq!(sim.act(transfer), Ok(Acted::Done));
}
