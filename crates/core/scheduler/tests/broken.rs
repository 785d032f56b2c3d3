//! Checks that each injected scheduler bug has an observable effect. Each test also runs the same
//! steps without the bug.

use scheduler::{
    Refused, Scheduler,
    rules::{CORRECT, HeartbeatVerdict, MoveVerdict, RuleRegistry, Rules},
};
use types::{
    disk::DiskImage,
    io::{Delivered, Envelope, Input, Output},
    scheduler::{OperatorEnd, OperatorRequest, SchedulerOptions},
    time::StoreTime,
};

use crate::{
    patrol::{MockLeaders, on_three_stores},
    support::{
        EVENT, Rig, asks_split, config, epoch, first_region, heartbeat, passive, peer, region,
        store,
    },
};

/// Pitfall X21: every heartbeat is accepted.
static ACCEPTS_EVERY_HEARTBEAT: Rules = Rules {
    check_heartbeat: |_| HeartbeatVerdict::Fresh,
    ..CORRECT
};

/// Pitfall X22: any size difference triggers a move.
static NO_MARGIN: Rules = Rules {
    is_worth_moving: |check| {
        if check.source > check.target {
            MoveVerdict::Worth
        } else {
            MoveVerdict::TooClose { difference: 0 }
        }
    },
    ..CORRECT
};

static ANY_LEADER_MOVES: Rules = Rules {
    is_worth_leading: |source, target| source > target,
    ..CORRECT
};

static NEVER_OVERTAKEN: Rules = Rules {
    is_overtaken: |_| false,
    ..CORRECT
};

static HANDS_OUT_ANY_ID: Rules = Rules {
    may_hand_out: |_, _, _| true,
    ..CORRECT
};

/// Splits the region and reports both halves, then has a partitioned leader report the old region.
/// Returns the region that key `z` routes to.
fn after_an_old_leader_spoke(rules: &'static Rules) -> Option<u64> {
    let mut rig = Rig::by(config(passive()), rules);
    let old = heartbeat(&first_region());
    rig.region_heartbeat(&old);
    let peers = [peer(2, 2), peer(3, 3)];
    rig.region_heartbeat(&heartbeat(&region(1, ("", "m"), epoch(2, 2), &peers)));
    let right = region(9, ("m", ""), epoch(2, 2), &[peer(10, 2), peer(11, 3)]);
    rig.region_heartbeat(&heartbeat(&right));
    rig.region_heartbeat(&old);
    let stale = rig.scheduler.refused().get(&Refused::StaleHeartbeat);
    assert_eq!(stale.is_some(), std::ptr::eq(rules, &CORRECT));
    rig.route("z").map(|route| route.region.id.get())
}

#[test]
fn x21_accepting_all_heartbeats_restores_stale_map() {
    assert_eq!(after_an_old_leader_spoke(&CORRECT), Some(9));
    assert_eq!(after_an_old_leader_spoke(&ACCEPTS_EVERY_HEARTBEAT), Some(1));
}

/// Counts the steps sent to a nearly balanced cluster between 100 s and 200 s.
fn steps_of_a_balanced_cluster(rules: &'static Rules, options: SchedulerOptions) -> u64 {
    let rig = Rig::by(config(options), rules);
    let mut cluster = MockLeaders::new(rig, on_three_stores(5));
    for _ in 0..100 {
        cluster.run_second(&[1, 2, 3, 4]);
    }
    let before = cluster.steps;
    for _ in 0..100 {
        cluster.run_second(&[1, 2, 3, 4]);
    }
    cluster.steps - before
}

#[test]
fn x22_replicas_oscillate_without_margin() {
    let options = SchedulerOptions {
        balance_region: true,
        ..passive()
    };
    assert_eq!(steps_of_a_balanced_cluster(&CORRECT, options), 0);
    let steps = steps_of_a_balanced_cluster(&NO_MARGIN, options);
    assert!(steps > 50, "only {steps} steps");
}

#[test]
fn leaders_oscillate_without_margin() {
    let options = SchedulerOptions {
        balance_leader: true,
        ..passive()
    };
    assert_eq!(steps_of_a_balanced_cluster(&CORRECT, options), 0);
    let steps = steps_of_a_balanced_cluster(&ANY_LEADER_MOVES, options);
    assert!(steps > 50, "only {steps} steps");
}

#[test]
fn stale_operator_continues_without_conf_ver_check() {
    let told_after_a_foreign_change = |rules| {
        let mut rig = Rig::by(config(passive()), rules);
        rig.stores_report(&[4]);
        rig.region_heartbeat(&heartbeat(&first_region()));
        let (region, to) = (first_region().id, store(4));
        rig.request_operator(OperatorRequest::MovePeer {
            region,
            from: store(3),
            to,
        });
        let mut message = heartbeat(&first_region());
        message.region.peers.pop();
        message.region.epoch.conf_ver += 1;
        let told = rig.region_heartbeat(&message).len();
        let end = rig
            .scheduler
            .operators()
            .ended()
            .last()
            .and_then(|it| it.end);
        (told, end)
    };
    assert_eq!(
        told_after_a_foreign_change(&CORRECT),
        (0, Some(OperatorEnd::Overtaken))
    );
    assert_eq!(told_after_a_foreign_change(&NEVER_OVERTAKEN), (1, None));
}

#[test]
fn ids_are_reused_if_allocated_before_durable() {
    let named_around_a_crash = |rules| {
        let mut rig = Rig::held(config(passive()), rules);
        let mut words = Vec::new();
        for _ in 0..2 {
            let output = rig.give(vec![asks_split(&first_region(), "m")]);
            words.extend(output.from_scheduler);
            rig.restart().expect("an empty disk is sound");
        }
        words
    };
    assert_eq!(named_around_a_crash(&CORRECT), []);
    let words = named_around_a_crash(&HANDS_OUT_ANY_ID);
    assert_eq!(words.len(), 2);
    assert_eq!(words[0], words[1]);
}

#[test]
fn rules_are_selected_by_name_from_registry() {
    let registry = RuleRegistry::new(|name| {
        (name == "accepts_every_heartbeat").then_some(&ACCEPTS_EVERY_HEARTBEAT)
    });
    assert!(registry.knows("accepts_every_heartbeat") && !registry.knows("other"));
    let (mut output, now) = (Output::default(), StoreTime::ZERO);
    let (config, image) = (config(passive()), DiskImage::default());
    let scheduler = Scheduler::boot_with(&config, registry, &image, now, EVENT, &mut output);
    let mut scheduler = scheduler.expect("an empty disk is sound");
    let mut give = |input: Input| {
        let inputs = vec![Delivered {
            event: EVENT,
            input,
        }];
        scheduler.handle(&Envelope { now, inputs }, &mut output);
        scheduler.view()
    };
    let old = region(1, ("", ""), epoch(0, 0), &[peer(1, 1)]);
    let refused = give(crate::support::says(&heartbeat(&old))).refused;
    assert_eq!(refused, 1);
    let name = Some("accepts_every_heartbeat".to_owned());
    assert_eq!(give(Input::Rules(name.clone())).rules, name);
    let view = give(crate::support::says(&heartbeat(&old)));
    assert_eq!((view.refused, &view.regions[0].region), (1, &old));
    assert_eq!(give(Input::Rules(None)).rules, None);
}
