//! Tests for replica repair and balancing.

use std::collections::BTreeMap;

use scheduler::{
    operator::Operator,
    rules::{CORRECT, LEADER_COUNT_MARGIN},
};
use types::{
    id::{RegionId, StoreId},
    io::Input,
    scheduler::{
        DownPeer, FromScheduler, OperatorEnd, OperatorReason, OperatorRequest, OperatorStep,
        RegionHeartbeat, SchedulerOptions, StoreState,
    },
    store::Region,
};

use crate::support::{
    Harness, SECOND_US, config, epoch, expect_single_step, first_region, heartbeat,
    heartbeat_input, passive_options, peer, region, store,
};

fn repair_only_options() -> SchedulerOptions {
    SchedulerOptions { repair: true, ..passive_options() }
}

/// Simulated regions whose leaders execute each step immediately.
pub(crate) struct MockLeaders {
    pub(crate) rig: Harness,
    pub(crate) heartbeats: BTreeMap<RegionId, RegionHeartbeat>,
    /// The number of steps that the leaders have executed.
    pub(crate) steps: u64,
    /// Stores that send no heartbeats.
    pub(crate) silent: Vec<StoreId>,
}

impl MockLeaders {
    pub(crate) fn new(rig: Harness, heartbeats: Vec<RegionHeartbeat>) -> Self {
        let heartbeats = heartbeats.into_iter().map(|message| (message.region.id, message));
        Self { rig, heartbeats: heartbeats.collect(), steps: 0, silent: Vec::new() }
    }

    /// Simulates one second: stores and leaders send heartbeats, and leaders execute their steps.
    pub(crate) fn run_one_second(&mut self, stores: &[u64]) {
        self.rig.now = self.rig.now.plus(SECOND_US);
        let silent = &self.silent;
        let is_reporting = |id: &StoreId| !silent.contains(id);
        let stores: Vec<u64> =
            stores.iter().copied().filter(|id| is_reporting(&store(*id))).collect();
        let mut sent = self.rig.send_store_heartbeats(&stores);
        let heartbeats =
            self.heartbeats.values().filter(|message| is_reporting(&message.leader.store));
        let inputs: Vec<Input> = heartbeats.map(heartbeat_input).collect();
        sent.extend(self.rig.deliver(inputs).from_scheduler);
        for (to, message) in sent {
            self.handle_scheduler_message(to, &message);
        }
    }

    fn handle_scheduler_message(&mut self, to: StoreId, message: &FromScheduler) {
        let FromScheduler::Step { region, epoch, step, .. } = message else {
            return;
        };
        let Some(known) = self.heartbeats.get_mut(region) else {
            return;
        };
        if known.leader.store != to || known.region.epoch != *epoch {
            return;
        }
        self.steps += 1;
        match step {
            OperatorStep::AddPeer { peer } => {
                known.region.peers.push(*peer);
                known.region.epoch.conf_ver += 1;
            }
            OperatorStep::RemovePeer { peer } => {
                assert_ne!(known.leader, *peer, "leader must not remove itself");
                known.region.peers.retain(|member| member != peer);
                known.learners.retain(|learner| *learner != peer.id);
                known.region.epoch.conf_ver += 1;
            }
            OperatorStep::TransferLeader { to } => known.leader = *to,
            OperatorStep::PromoteLearner { peer } => {
                known.learners.retain(|learner| *learner != peer.id);
                known.region.epoch.conf_ver += 1;
            }
            OperatorStep::AddLearner { .. }
            | OperatorStep::Split { .. }
            | OperatorStep::Merge { .. } => {}
        }
    }

    /// The stores that have a replica of a region, sorted.
    pub(crate) fn replica_stores(&self, region: u64) -> Vec<u64> {
        let message = &self.heartbeats[&RegionId::new(region)];
        let mut stores: Vec<u64> =
            message.region.peers.iter().map(|peer| peer.store.get()).collect();
        stores.sort_unstable();
        stores
    }

    fn finished_operator_reasons(&self) -> Vec<OperatorReason> {
        let ended = self.rig.scheduler.operators().ended();
        let finished = ended.filter(|operator| operator.end == Some(OperatorEnd::Finished));
        finished.map(|operator| operator.reason).collect()
    }
}

/// Regions with replicas on stores 1 to 3. Store 1 leads all of them, and each has 100 bytes.
pub(crate) fn regions_on_three_stores(count: u64) -> Vec<RegionHeartbeat> {
    let build = |at: u64| {
        let key = |at: u64| {
            if at == 0 || at == count { String::new() } else { format!("{at:03}") }
        };
        let peers = [peer(at * 10 + 1, 1), peer(at * 10 + 2, 2), peer(at * 10 + 3, 3)];
        RegionHeartbeat {
            approximate_size: Some(100),
            ..heartbeat(&region(at + 1, (&key(at), &key(at + 1)), epoch(1, 2), &peers))
        }
    };
    (0..count).map(build).collect()
}

fn one_region_cluster(options: SchedulerOptions) -> MockLeaders {
    MockLeaders::new(Harness::new(options), vec![heartbeat(&first_region())])
}

#[test]
fn replica_is_replaced_only_after_store_is_down() {
    let mut cluster = one_region_cluster(repair_only_options());
    cluster.run_one_second(&[1, 2, 3, 4]);
    cluster.silent = vec![store(3)];
    for _ in 0..1_799 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    assert_eq!((cluster.replica_stores(1), cluster.steps), (vec![1, 2, 3], 0));
    for _ in 0..5 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    assert_eq!(cluster.replica_stores(1), [1, 2, 4]);
    assert_eq!(cluster.finished_operator_reasons(), [OperatorReason::ReplaceDown]);
    assert_eq!(cluster.steps, 2);
}

#[test]
fn partitioned_scheduler_does_not_mark_stores_down() {
    let mut cluster = one_region_cluster(repair_only_options());
    cluster.run_one_second(&[1, 2, 3, 4]);
    cluster.rig.advance_us(3_600 * SECOND_US);
    // After the partition, only the leader's store and the empty store have sent a heartbeat.
    cluster.run_one_second(&[1, 4]);
    assert_eq!(cluster.steps, 0);
    assert_eq!(cluster.rig.scheduler.operators().running().count(), 0);
    // The other two stores are still marked down after the normal timeout.
    cluster.silent = vec![store(2), store(3)];
    for _ in 0..1_796 {
        cluster.run_one_second(&[1, 4]);
    }
    assert_eq!(cluster.steps, 0);
    for _ in 0..5 {
        cluster.run_one_second(&[1, 4]);
    }
    assert_eq!(cluster.replica_stores(1), [1, 3, 4]);
}

#[test]
fn offline_store_transfers_leader_before_removal() {
    let mut cluster = one_region_cluster(repair_only_options());
    cluster.run_one_second(&[1, 2, 3, 4]);
    cluster.rig.request_operator(OperatorRequest::TakeOffline { store: store(1) });
    for _ in 0..5 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    assert_eq!(cluster.replica_stores(1), [2, 3, 4]);
    assert_eq!(cluster.finished_operator_reasons(), [OperatorReason::ReplaceOffline]);
    assert_eq!(cluster.steps, 3);
    let stores = cluster.rig.scheduler.cluster().stores();
    let emptied = stores.iter().next().expect("no stores are known");
    assert_eq!((emptied.state, emptied.status.regions), (StoreState::Offline, 0));
}

#[test]
fn missing_replicas_go_to_emptiest_stores() {
    let mut rig = Harness::new(repair_only_options());
    rig.send_store_heartbeats(&[1, 2, 3]);
    let full = RegionHeartbeat {
        approximate_size: Some(1_000),
        ..heartbeat(&region(2, ("m", ""), epoch(1, 2), &[peer(21, 3), peer(22, 2), peer(23, 1)]))
    };
    let lone = heartbeat(&region(1, ("", "m"), epoch(1, 2), &[peer(1, 1)]));
    let mut cluster = MockLeaders::new(rig, vec![lone, full]);
    for _ in 0..6 {
        cluster.run_one_second(&[1, 2, 3, 4, 5]);
    }
    assert_eq!(cluster.replica_stores(1), [1, 4, 5]);
    assert_eq!(cluster.replica_stores(2), [1, 2, 3]);
    assert_eq!(cluster.finished_operator_reasons(), [OperatorReason::AddMissing; 2]);
}

#[test]
fn extra_follower_is_removed_from_fullest_store() {
    let four = [peer(1, 1), peer(2, 2), peer(3, 3), peer(4, 4)];
    let crowded = heartbeat(&region(1, ("", "m"), epoch(4, 2), &four));
    let other = [peer(21, 1), peer(22, 2), peer(23, 4)];
    let other = heartbeat(&region(2, ("m", ""), epoch(4, 2), &other));
    let mut cluster = MockLeaders::new(Harness::new(repair_only_options()), vec![crowded, other]);
    for _ in 0..5 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    // Stores 1, 2 and 4 are the same size. Store 1 is skipped because it has the leader. Of the
    // other two, the store with the higher ID loses its replica.
    assert_eq!(cluster.replica_stores(1), [1, 2, 3]);
    assert_eq!(cluster.finished_operator_reasons(), [OperatorReason::RemoveExtra]);
}

/// Gives region 1 four replicas, applies `change` to the cluster, and runs repair. Returns the
/// planned removal step and the operator's reason.
fn planned_removal(change: impl Fn(&mut MockLeaders)) -> (OperatorStep, OperatorReason) {
    let four = [peer(1, 1), peer(2, 2), peer(3, 3), peer(4, 4)];
    let crowded = heartbeat(&region(1, ("", "m"), epoch(4, 2), &four));
    let other = [peer(21, 1), peer(22, 2), peer(23, 4)];
    let other = heartbeat(&region(2, ("m", ""), epoch(4, 2), &other));
    let mut cluster = MockLeaders::new(Harness::new(passive_options()), vec![crowded, other]);
    change(&mut cluster);
    cluster.run_one_second(&[1, 2, 3, 4, 5]);
    let switch = Input::SchedulerOptions(repair_only_options());
    cluster.rig.deliver(vec![switch]);
    let running = cluster.rig.scheduler.operators().get(RegionId::new(1));
    let operator = running.expect("an operator should be running");
    assert_eq!(operator.steps().len(), 1);
    (operator.steps()[0].clone(), operator.reason())
}

#[test]
fn removal_prefers_unreachable_then_pending_replica() {
    let remove = |id, on| OperatorStep::RemovePeer { peer: peer(id, on) };
    let extra = OperatorReason::RemoveExtra;
    let led_by_4 = |cluster: &mut MockLeaders| {
        for message in cluster.heartbeats.values_mut() {
            message.leader = *message.region.peers.last().expect("region has no peers");
        }
    };
    assert_eq!(planned_removal(led_by_4), (remove(2, 2), extra));
    let pending = |cluster: &mut MockLeaders| {
        for message in cluster.heartbeats.values_mut() {
            message.pending =
                message.region.peer(peer(3, 3).id).iter().map(|peer| peer.id).collect();
        }
    };
    assert_eq!(planned_removal(pending), (remove(3, 3), extra));
    let silent_for = |seconds: u64| {
        move |cluster: &mut MockLeaders| {
            pending(cluster);
            cluster.silent = vec![store(2)];
            for _ in 0..seconds {
                cluster.run_one_second(&[1, 3, 4, 5]);
            }
        }
    };
    assert_eq!(planned_removal(silent_for(21)), (remove(2, 2), extra));
    // A replica on a down store is also removed. It is not replaced, because enough replicas
    // remain.
    let down = OperatorReason::ReplaceDown;
    assert_eq!(planned_removal(silent_for(1_801)), (remove(2, 2), down));
}

#[test]
fn extra_learner_is_removed() {
    let mut message = heartbeat(&first_region());
    message.region.peers.push(peer(4, 4));
    message.learners = vec![peer(4, 4).id];
    let mut cluster = MockLeaders::new(Harness::new(repair_only_options()), vec![message]);
    for _ in 0..3 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    assert_eq!((cluster.steps, cluster.replica_stores(1)), (1, vec![1, 2, 3]));
}

#[test]
fn leftover_learner_is_promoted() {
    let mut message = heartbeat(&first_region());
    message.learners = vec![first_region().peers[2].id];
    let mut cluster = MockLeaders::new(Harness::new(repair_only_options()), vec![message]);
    for _ in 0..3 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    assert!(cluster.heartbeats.values().all(|message| message.learners.is_empty()));
    assert_eq!(cluster.finished_operator_reasons(), [OperatorReason::PromoteLearner]);
}

#[test]
fn only_enabled_patrol_tasks_run() {
    let mut heartbeats = regions_on_three_stores(40);
    heartbeats[0].region.peers.truncate(1);
    let mut cluster = MockLeaders::new(Harness::new(passive_options()), heartbeats);
    for _ in 0..60 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    assert_eq!((cluster.steps, cluster.rig.wake_at), (0, None));
    for (on, reason) in [
        (repair_only_options(), OperatorReason::AddMissing),
        (
            SchedulerOptions { balance_leader: true, ..passive_options() },
            OperatorReason::BalanceLeader,
        ),
        (
            SchedulerOptions { balance_region: true, ..passive_options() },
            OperatorReason::BalanceRegion,
        ),
    ] {
        cluster.rig.deliver(vec![Input::SchedulerOptions(on)]);
        cluster.run_one_second(&[1, 2, 3, 4]);
        let running = cluster.rig.scheduler.operators().running();
        let reasons: Vec<OperatorReason> = running.map(Operator::reason).collect();
        assert!(reasons.contains(&reason), "{reason:?}: {reasons:?}");
        assert!(reasons.iter().all(|found| *found == reason), "{reason:?}: {reasons:?}");
        cluster.rig.deliver(vec![Input::SchedulerOptions(passive_options())]);
        for id in 1..=40 {
            let region = RegionId::new(id);
            cluster.rig.request_operator(OperatorRequest::Cancel { region });
        }
    }
}

fn leader_counts(cluster: &MockLeaders) -> [u64; 3] {
    let count = |id| {
        let led = cluster.heartbeats.values().filter(|message| message.leader.store == store(id));
        led.count() as u64
    };
    [count(1), count(2), count(3)]
}

#[test]
fn leader_balancing_stops_once_counts_are_within_margin() {
    let balance_leader = SchedulerOptions { balance_leader: true, ..passive_options() };
    let mut cluster = MockLeaders::new(
        Harness::new(balance_leader),
        regions_on_three_stores(LEADER_COUNT_MARGIN - 1),
    );
    for _ in 0..60 {
        cluster.run_one_second(&[1, 2, 3]);
    }
    assert_eq!((leader_counts(&cluster), cluster.steps), ([1, 0, 0], 0));
    let mut cluster = MockLeaders::new(
        Harness::new(balance_leader),
        regions_on_three_stores(LEADER_COUNT_MARGIN),
    );
    for _ in 0..60 {
        cluster.run_one_second(&[1, 2, 3]);
    }
    assert!(cluster.steps > 0);
    let mut cluster = MockLeaders::new(Harness::new(balance_leader), regions_on_three_stores(40));
    for _ in 0..100 {
        cluster.run_one_second(&[1, 2, 3]);
    }
    let counts = leader_counts(&cluster);
    let (most, fewest) = (counts.iter().max(), counts.iter().min());
    let difference = most.expect("no stores") - fewest.expect("no stores");
    assert!(difference < LEADER_COUNT_MARGIN, "{counts:?}");
    let steps = cluster.steps;
    for _ in 0..100 {
        cluster.run_one_second(&[1, 2, 3]);
    }
    assert_eq!(cluster.steps, steps, "leader balancing did not converge");
}

/// Store 1 leads two regions and store 3 none, but no region has a replica on both.
#[test]
fn leaders_even_out_through_store_in_between() {
    let mut heartbeats = regions_on_three_stores(3);
    heartbeats[0].region.peers.pop();
    heartbeats[1].region.peers.pop();
    heartbeats[2].region.peers.remove(0);
    heartbeats[2].leader = heartbeats[2].region.peers[0];
    let balance_leader = SchedulerOptions { balance_leader: true, ..passive_options() };
    let mut cluster = MockLeaders::new(Harness::new(balance_leader), heartbeats);
    for _ in 0..20 {
        cluster.run_one_second(&[1, 2, 3]);
    }
    assert_eq!(leader_counts(&cluster), [1, 1, 1]);
}

#[test]
fn leaders_move_to_reachable_store_with_fewest_leaders() {
    let balance_leader = SchedulerOptions { balance_leader: true, ..passive_options() };
    let mut heartbeats = regions_on_three_stores(45);
    for message in &mut heartbeats[30..] {
        message.leader = message.region.peers[1];
    }
    let first = |cluster: &mut MockLeaders| {
        cluster.rig.send_store_heartbeats(&[1, 2, 3]);
        let inputs: Vec<Input> = cluster.heartbeats.values().map(heartbeat_input).collect();
        let sent = cluster.rig.deliver(inputs).from_scheduler;
        expect_single_step(&sent)
    };
    let mut cluster = MockLeaders::new(Harness::new(balance_leader), heartbeats.clone());
    let (from, step) = first(&mut cluster);
    let to = |step: OperatorStep| match step {
        OperatorStep::TransferLeader { to } => to.store,
        other => panic!("unexpected step: {other:?}"),
    };
    assert_eq!((from, to(step)), (store(1), store(3)));
    let mut cluster = MockLeaders::new(Harness::new(passive_options()), heartbeats);
    cluster.silent = vec![store(3)];
    for _ in 0..21 {
        cluster.run_one_second(&[1, 2]);
    }
    cluster.rig.deliver(vec![Input::SchedulerOptions(balance_leader)]);
    let running: Vec<&Operator> = cluster.rig.scheduler.operators().running().collect();
    let targets: Vec<StoreId> =
        running.iter().map(|operator| to(operator.steps()[0].clone())).collect();
    assert_eq!(targets, [store(2)]);
}

#[test]
fn balancer_accounts_for_running_moves() {
    let balance_region = SchedulerOptions { balance_region: true, ..passive_options() };
    let mut rig = Harness::new(balance_region);
    rig.deliver(regions_on_three_stores(20).iter().map(heartbeat_input).collect());
    rig.send_store_heartbeats(&[1, 2, 3, 4]);
    // The leaders never execute any steps.
    for _ in 0..300 {
        rig.advance_us(100_000);
        rig.send_store_heartbeats(&[1, 2, 3, 4]);
    }
    let mut lost = BTreeMap::new();
    for operator in rig.scheduler.operators().running() {
        for step in operator.steps() {
            if let OperatorStep::RemovePeer { peer } = step {
                *lost.entry(peer.store.get()).or_insert(0) += 1;
            }
        }
    }
    // There are 60 replicas for 4 stores, so each should get about 15.
    let moves: i32 = lost.values().sum();
    assert!((12..=15).contains(&moves), "{lost:?}");
    assert!((1..=3).all(|id| (4..=6).contains(&lost[&id])), "{lost:?}");
}

#[test]
fn balancer_leaves_regions_with_a_silent_peer_alone() {
    let mut cluster =
        MockLeaders::new(Harness::new(passive_options()), regions_on_three_stores(20));
    cluster.silent = vec![store(3)];
    for heartbeat in cluster.heartbeats.values_mut() {
        let id = heartbeat.region.peer_on(store(3)).expect("S3 is a member").id;
        heartbeat.down = vec![DownPeer { id, down_us: 10 * SECOND_US }];
    }
    for _ in 0..1_801 {
        cluster.run_one_second(&[1, 2, 4]);
    }
    let balance_region = SchedulerOptions { balance_region: true, ..passive_options() };
    cluster.rig.deliver(vec![Input::SchedulerOptions(balance_region)]);
    for _ in 0..50 {
        cluster.run_one_second(&[1, 2, 4]);
    }
    assert_eq!(store_sizes(&cluster, 4), [2_000, 2_000, 2_000, 0]);
}

fn store_sizes(cluster: &MockLeaders, stores: u64) -> Vec<u64> {
    let size = |id| {
        let heartbeats = cluster.heartbeats.values();
        let here = heartbeats.filter(|message| message.region.peer_on(store(id)).is_some());
        here.map(|message| message.approximate_size.unwrap_or(0)).sum()
    };
    (1..=stores).map(size).collect()
}

#[test]
fn region_balancing_converges() {
    let balance_region = SchedulerOptions { balance_region: true, ..passive_options() };
    let mut cluster = MockLeaders::new(Harness::new(balance_region), regions_on_three_stores(20));
    for _ in 0..200 {
        cluster.run_one_second(&[1, 2, 3, 4, 5]);
    }
    let even = store_sizes(&cluster, 5);
    let (most, least) = (even.iter().max(), even.iter().min());
    let difference = most.expect("no stores") - least.expect("no stores");
    assert!(difference <= 200, "{even:?}");
    // 24 of 60 replicas must move. Running moves are taken into account, so none moves twice.
    let moved =
        cluster.heartbeats.values().map(|message| message.region.epoch.conf_ver - 1).sum::<u64>()
            / 2;
    assert!((20..=26).contains(&moved), "{moved} moves");
    let steps = cluster.steps;
    for _ in 0..200 {
        cluster.run_one_second(&[1, 2, 3, 4, 5]);
    }
    assert_eq!(cluster.steps, steps, "region balancing did not converge");
    assert!(cluster.heartbeats.keys().all(|id| cluster.replica_stores(id.get()).len() == 3));
}

#[test]
fn unreachable_store_receives_no_replicas() {
    let options =
        SchedulerOptions { balance_region: true, balance_leader: true, ..repair_only_options() };
    let mut cluster = MockLeaders::new(Harness::new(options), regions_on_three_stores(20));
    cluster.rig.send_store_heartbeats(&[4]);
    cluster.silent = vec![store(4)];
    let held_back = SchedulerOptions { balance_region: false, ..options };
    cluster.rig.deliver(vec![Input::SchedulerOptions(held_back)]);
    for _ in 0..21 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    cluster.rig.deliver(vec![Input::SchedulerOptions(options)]);
    for _ in 0..100 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    assert_eq!(store_sizes(&cluster, 4), [2_000, 2_000, 2_000, 0]);
    cluster.silent.clear();
    for _ in 0..100 {
        cluster.run_one_second(&[1, 2, 3, 4]);
    }
    assert!(store_sizes(&cluster, 4)[3] > 0);
}

#[test]
fn scheduling_waits_for_heartbeats_or_timeout() {
    // Each region is missing one replica.
    let heartbeats = regions_on_three_stores(10);
    let mut rig = Harness::new(SchedulerOptions { max_replicas: 4, ..repair_only_options() });
    rig.deliver(heartbeats.iter().map(heartbeat_input).collect());
    for reported in [7_usize, 8] {
        rig.restart().expect("restart should succeed");
        rig.send_store_heartbeats(&[1, 2, 3, 4]);
        rig.deliver(heartbeats[..reported].iter().map(heartbeat_input).collect());
        let running = rig.scheduler.operators().running().count();
        let (is_prepared, operator_count) = if reported == 8 { (true, 8) } else { (false, 0) };
        assert_eq!((rig.scheduler.is_prepared(), running), (is_prepared, operator_count));
        assert_eq!(rig.scheduler.cluster().map().len(), 10);
    }
    rig.restart().expect("restart should succeed");
    let until = rig.wake_at.expect("prepare timeout should be scheduled");
    assert_eq!(until, rig.now.plus(5 * SECOND_US));
    rig.advance_us(5 * SECOND_US - 1);
    assert!(!rig.scheduler.is_prepared());
    rig.advance_us(1);
    assert!(rig.scheduler.is_prepared());
}

#[test]
fn repair_skips_region_without_heartbeat() {
    let mut lone = regions_on_three_stores(10);
    lone[9].region.peers.truncate(1);
    let mut rig = Harness::new(repair_only_options());
    rig.deliver(lone.iter().map(heartbeat_input).collect());
    rig.restart().expect("restart should succeed");
    rig.send_store_heartbeats(&[1, 2, 3]);
    rig.deliver(lone[..9].iter().map(heartbeat_input).collect());
    assert!(rig.scheduler.is_prepared());
    assert_eq!(rig.advance_us(SECOND_US), []);
    let sent = rig.send_heartbeat(&lone[9]);
    let sent = if sent.is_empty() { rig.advance_us(SECOND_US) } else { sent };
    assert!(matches!(expect_single_step(&sent).1, OperatorStep::AddPeer { .. }));
}

#[test]
fn repair_scans_all_regions_in_batches() {
    // There are more regions than one patrol checks, and the last one lacks a replica.
    let mut heartbeats = regions_on_three_stores(300);
    heartbeats[299].region.peers.truncate(2);
    let mut rig = Harness::new(passive_options());
    rig.send_store_heartbeats(&[1, 2, 3]);
    rig.deliver(heartbeats.iter().map(heartbeat_input).collect());
    rig.deliver(vec![Input::SchedulerOptions(repair_only_options())]);
    let mut sent = Vec::new();
    for _ in 0..3 {
        sent.extend(rig.advance_us(100_000));
    }
    let (_, step) = expect_single_step(&sent);
    assert!(matches!(step, OperatorStep::AddPeer { peer } if peer.store == store(3)));
}

#[test]
fn scheduling_is_deterministic() {
    let run = || {
        let options = SchedulerOptions::default();
        let mut cluster = MockLeaders::new(
            Harness::with_rules(config(options), &CORRECT),
            regions_on_three_stores(30),
        );
        for _ in 0..50 {
            cluster.run_one_second(&[1, 2, 3, 4]);
        }
        let regions: Vec<Region> =
            cluster.heartbeats.into_values().map(|message| message.region).collect();
        (cluster.rig.scheduler.state_hash(), cluster.steps, regions)
    };
    let first = run();
    assert_eq!(first, run());
    assert!(first.1 > 10);
}

#[test]
fn idle_balancer_backs_off() {
    let balance_region = SchedulerOptions { balance_region: true, ..passive_options() };
    let mut rig = Harness::new(balance_region);
    rig.send_heartbeat(&heartbeat(&first_region()));
    let mut waits = Vec::new();
    for _ in 0..40 {
        let at = rig.wake_at.expect("next balancer run should be scheduled");
        waits.push(at.since(rig.now));
        rig.advance_us(at.since(rig.now));
    }
    assert_eq!(waits[..3], [13_000, 16_900, 21_970]);
    assert_eq!(waits.last(), Some(&5_000_000));
    assert!(waits.is_sorted());
}
