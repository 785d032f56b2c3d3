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
    patrol::{MockLeaders, regions_on_three_stores},
    support::{
        EVENT, Harness, ask_split_input, config, epoch, first_region, heartbeat, passive_options,
        peer, region, store,
    },
};

/// An injected bug that accepts every heartbeat.
static ACCEPTS_EVERY_HEARTBEAT: Rules =
    Rules { check_heartbeat: |_| HeartbeatVerdict::Fresh, ..CORRECT };

/// An injected bug in which any size difference triggers a replica move.
static NO_MARGIN: Rules = Rules {
    check_replica_move: |check| {
        if check.source > check.target {
            MoveVerdict::Worth
        } else {
            MoveVerdict::TooClose { difference: 0 }
        }
    },
    ..CORRECT
};

static NO_LEADER_MARGIN: Rules =
    Rules { should_transfer_leader: |source, target| source > target, ..CORRECT };

static NO_CONF_VER_CHECK: Rules = Rules { is_operator_superseded: |_| false, ..CORRECT };

static ALLOCATES_UNRESERVED_IDS: Rules = Rules { can_allocate_ids: |_, _, _| true, ..CORRECT };

/// Sends heartbeats for both halves of a split, and then a stale heartbeat from before the split.
/// Returns the region that key `z` routes to.
fn route_after_stale_heartbeat(rules: &'static Rules) -> Option<u64> {
    let mut rig = Harness::with_rules(config(passive_options()), rules);
    let old = heartbeat(&first_region());
    rig.send_heartbeat(&old);
    let peers = [peer(2, 2), peer(3, 3)];
    rig.send_heartbeat(&heartbeat(&region(1, ("", "m"), epoch(2, 2), &peers)));
    let right = region(9, ("m", ""), epoch(2, 2), &[peer(10, 2), peer(11, 3)]);
    rig.send_heartbeat(&heartbeat(&right));
    rig.send_heartbeat(&old);
    let stale = rig.scheduler.refusal_counts().get(&Refused::StaleHeartbeat);
    assert_eq!(stale.is_some(), std::ptr::eq(rules, &CORRECT));
    rig.find_route("z").map(|route| route.region.id.get())
}

#[test]
fn stale_heartbeat_overwrites_map_without_epoch_check() {
    assert_eq!(route_after_stale_heartbeat(&CORRECT), Some(9));
    assert_eq!(route_after_stale_heartbeat(&ACCEPTS_EVERY_HEARTBEAT), Some(1));
}

/// Runs a nearly balanced cluster, and counts the operator steps sent between 100 s and 200 s.
fn count_steady_state_steps(rules: &'static Rules, options: SchedulerOptions) -> u64 {
    let rig = Harness::with_rules(config(options), rules);
    let mut cluster = MockLeaders::new(rig, regions_on_three_stores(5));
    for _ in 0..100 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    let before = cluster.steps;
    for _ in 0..100 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    cluster.steps - before
}

#[test]
fn replicas_oscillate_without_size_margin() {
    let options = SchedulerOptions { balance_region: true, ..passive_options() };
    assert_eq!(count_steady_state_steps(&CORRECT, options), 0);
    let steps = count_steady_state_steps(&NO_MARGIN, options);
    assert!(steps > 50, "only {steps} steps");
}

#[test]
fn leaders_oscillate_without_leader_count_margin() {
    let options = SchedulerOptions { balance_leader: true, ..passive_options() };
    assert_eq!(count_steady_state_steps(&CORRECT, options), 0);
    let steps = count_steady_state_steps(&NO_LEADER_MARGIN, options);
    assert!(steps > 50, "only {steps} steps");
}

#[test]
fn stale_operator_continues_without_conf_ver_check() {
    let run_with_concurrent_change = |rules| {
        let mut rig = Harness::with_rules(config(passive_options()), rules);
        rig.send_store_heartbeats(&[4]);
        rig.send_heartbeat(&heartbeat(&first_region()));
        let (region, to) = (first_region().id, store(4));
        rig.request_operator(OperatorRequest::MovePeer { region, from: store(3), to });
        let mut message = heartbeat(&first_region());
        message.region.peers.pop();
        message.region.epoch.conf_ver += 1;
        let sent = rig.send_heartbeat(&message).len();
        let end = rig.scheduler.operators().ended().last().and_then(|operator| operator.end);
        (sent, end)
    };
    assert_eq!(run_with_concurrent_change(&CORRECT), (0, Some(OperatorEnd::Superseded)));
    assert_eq!(run_with_concurrent_change(&NO_CONF_VER_CHECK), (1, None));
}

#[test]
fn ids_are_reused_if_allocated_before_durable() {
    let allocate_across_crash = |rules| {
        let mut rig = Harness::with_manual_disk(config(passive_options()), rules);
        let mut responses = Vec::new();
        for _ in 0..2 {
            let output = rig.deliver(vec![ask_split_input(&first_region(), "m")]);
            responses.extend(output.from_scheduler);
            rig.restart().expect("empty disk should boot");
        }
        responses
    };
    assert_eq!(allocate_across_crash(&CORRECT), []);
    let responses = allocate_across_crash(&ALLOCATES_UNRESERVED_IDS);
    assert_eq!(responses.len(), 2);
    assert_eq!(responses[0], responses[1]);
}

#[test]
fn rules_are_selected_by_name_from_registry() {
    let registry = RuleRegistry::new(|name| {
        (name == "accepts_every_heartbeat").then_some(&ACCEPTS_EVERY_HEARTBEAT)
    });
    assert!(registry.contains("accepts_every_heartbeat") && !registry.contains("other"));
    let (mut output, now) = (Output::default(), StoreTime::ZERO);
    let (config, image) = (config(passive_options()), DiskImage::default());
    let scheduler =
        Scheduler::boot_with_registry(&config, registry, &image, now, EVENT, &mut output);
    let mut scheduler = scheduler.expect("empty disk should boot");
    let mut deliver = |input: Input| {
        let inputs = vec![Delivered { event: EVENT, input }];
        scheduler.handle(&Envelope { now, inputs }, &mut output);
        scheduler.clone()
    };
    let old = region(1, ("", ""), epoch(0, 0), &[peer(1, 1)]);
    let refused = |scheduler: &Scheduler| scheduler.refusal_counts().values().sum::<u64>();
    let report = crate::support::heartbeat_input(&heartbeat(&old));
    assert_eq!(refused(&deliver(report.clone())), 1);
    let name = "accepts_every_heartbeat";
    let broken = deliver(Input::Rules(Some(name.to_owned())));
    assert_eq!(broken.injected_bug(), Some(name));
    let broken = deliver(report);
    assert_eq!(refused(&broken), 1);
    let known = broken.cluster().map().get(old.id);
    assert_eq!(known.map(|info| &info.region), Some(&old));
    assert_eq!(deliver(Input::Rules(None)).injected_bug(), None);
}
