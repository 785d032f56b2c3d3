//! Tests that invalid messages are rejected and counted, and never cause a panic.

use scheduler::{Refused, heartbeat::MAX_PEERS, region::RegionInfo, rng::Rng};
use types::{
    id::{MAX_SAFE, PeerId, RegionId, StoreId, WriteSeq},
    io::Input,
    raft::Term,
    scheduler::{
        FromScheduler, OperatorRequest, OperatorStep, RegionHeartbeat, SchedulerOptions,
        StoreHeartbeat, ToScheduler,
    },
    store::{PeerMeta, Region},
};

use crate::support::{
    Harness, ask_split_input, epoch, first_region, heartbeat, heartbeat_input, options,
    passive_options, peer, region, store,
};

fn assert_rejected(rig: &mut Harness, input: &Input, reason: Refused) {
    let before = rig.scheduler.refusal_counts().get(&reason).copied();
    let cluster = rig.scheduler.cluster().map().clone();
    let output = rig.deliver(vec![input.clone()]);
    assert_eq!(output.from_scheduler, [], "{input:?}");
    let after = rig.scheduler.refusal_counts().get(&reason).copied();
    assert_eq!(after, Some(before.unwrap_or(0) + 1), "{input:?}");
    assert_eq!(*rig.scheduler.cluster().map(), cluster);
}

type Change = fn(&mut RegionHeartbeat);

/// For each entry of `changes`, sends a heartbeat for region 1 with that change applied, and checks
/// that it is rejected for the given reason.
fn assert_each_rejected(changes: &[(Change, Refused)]) {
    let mut rig = Harness::new(passive_options());
    rig.send_heartbeat(&heartbeat(&first_region()));
    for (change, reason) in changes {
        let mut message = heartbeat(&first_region());
        change(&mut message);
        assert_rejected(&mut rig, &heartbeat_input(&message), *reason);
    }
}

#[test]
fn malformed_heartbeats_are_rejected() {
    use Refused::{BadLeader, DuplicatePeer, EmptyRange, NoPeers, TooManyPeers, UnknownMember};
    assert_each_rejected(&[
        (|heartbeat| heartbeat.region.peers.clear(), NoPeers),
        (|heartbeat| heartbeat.region.peers = oversized_peer_list(), TooManyPeers),
        (|heartbeat| heartbeat.region.peers[1] = peer(1, 2), DuplicatePeer),
        (|heartbeat| heartbeat.region.peers[1] = peer(2, 1), DuplicatePeer),
        (|heartbeat| heartbeat.leader = peer(9, 1), BadLeader),
        (|heartbeat| heartbeat.learners = vec![PeerId::new(1)], BadLeader),
        (|heartbeat| heartbeat.pending = vec![PeerId::new(9)], UnknownMember),
        (|heartbeat| heartbeat.learners = vec![PeerId::new(9)], UnknownMember),
        (|heartbeat| set_range(heartbeat, b"m"), EmptyRange),
        (|heartbeat| set_range(heartbeat, b"z"), EmptyRange),
    ]);
    let mut rig = Harness::new(passive_options());
    let message = ToScheduler::Region(heartbeat(&first_region()));
    let from = store(2);
    assert_rejected(&mut rig, &Input::ToScheduler { from, message }, BadLeader);
}

/// Sets the key range to start at `start` and end at `m`.
fn set_range(message: &mut RegionHeartbeat, start: &[u8]) {
    message.region.start = start.to_vec().into();
    message.region.end = b"m".to_vec().into();
}

fn oversized_peer_list() -> Vec<PeerMeta> {
    (1..=MAX_PEERS as u64 + 1).map(|id| peer(id, id)).collect()
}

#[test]
fn invalid_ids_and_stale_epochs_are_rejected() {
    use Refused::{OutOfRange, StaleHeartbeat};
    assert_each_rejected(&[
        (|heartbeat| heartbeat.region.id = RegionId::ZERO, OutOfRange),
        (|heartbeat| heartbeat.region.peers[1] = peer(0, 2), OutOfRange),
        (|heartbeat| heartbeat.region.peers[1] = peer(2, 0), OutOfRange),
        (|heartbeat| heartbeat.region.peers[1] = peer(MAX_SAFE, 2), OutOfRange),
        (|heartbeat| heartbeat.region.peers[1] = peer(2, MAX_SAFE), OutOfRange),
        (|heartbeat| heartbeat.region.epoch.conf_ver = u64::MAX, OutOfRange),
        (|heartbeat| heartbeat.region.epoch.version = MAX_SAFE + 1, OutOfRange),
        (|heartbeat| heartbeat.region.epoch = epoch(0, 1), StaleHeartbeat),
        (|heartbeat| heartbeat.region.epoch = epoch(9, 0), StaleHeartbeat),
    ]);
}

#[test]
fn invalid_split_requests_are_rejected() {
    let mut rig = Harness::new(passive_options());
    let mut current = first_region();
    current.epoch = epoch(2, 2);
    rig.send_heartbeat(&heartbeat(&current));
    let mut unknown = current.clone();
    unknown.id = RegionId::new(9);
    assert_rejected(&mut rig, &ask_split_input(&unknown, "m"), Refused::UnknownRegion);
    for old in [epoch(1, 2), epoch(2, 1)] {
        let mut stale = current.clone();
        stale.epoch = old;
        assert_rejected(&mut rig, &ask_split_input(&stale, "m"), Refused::StaleEpoch);
    }
    assert_rejected(&mut rig, &ask_split_input(&current, ""), Refused::BadSplitKey);
    let mut part = current.clone();
    part.end = b"m".to_vec().into();
    assert_rejected(&mut rig, &ask_split_input(&part, "m"), Refused::BadSplitKey);
    let mut empty = current.clone();
    let message = ToScheduler::AskSplit {
        region: {
            empty.peers.clear();
            empty
        },
        key: b"m".to_vec().into(),
    };
    let from = store(1);
    assert_rejected(&mut rig, &Input::ToScheduler { from, message }, Refused::NoPeers);
    assert!(rig.request_split(&current, "m").is_some());
}

#[test]
fn unexpected_inputs_are_rejected() {
    let mut rig = Harness::new(passive_options());
    let message = ToScheduler::Store(StoreHeartbeat { regions: 0, leaders: 0, size: 0 });
    for from in [StoreId::SCHEDULER, store(MAX_SAFE)] {
        let input = Input::ToScheduler { from, message: message.clone() };
        assert_rejected(&mut rig, &input, Refused::OutOfRange);
    }
    let step = FromScheduler::Step {
        is_automatic: false,
        region: first_region().id,
        epoch: epoch(1, 1),
        step: OperatorStep::Split { key: None },
    };
    assert_rejected(&mut rig, &Input::FromScheduler(step), Refused::StoreInput);
    assert_rejected(&mut rig, &Input::Durable(WriteSeq::new(77)), Refused::UnknownWrite);
    assert_rejected(&mut rig, &Input::Durable(WriteSeq::new(1)), Refused::UnknownWrite);
    let rules = Input::Rules(Some("no such rules".to_owned()));
    assert_rejected(&mut rig, &rules, Refused::UnknownRules);
}

#[test]
fn out_of_range_options_are_clamped() {
    let mut rig = Harness::new(SchedulerOptions {
        max_replicas: 0,
        patrol_us: 0,
        region_operator_us: 0,
        ..options()
    });
    rig.send_heartbeat(&heartbeat(&first_region()));
    let clamped = rig.scheduler.plan_context().options;
    assert_eq!((clamped.max_replicas, clamped.patrol_us), (1, 1_000));
    assert!(rig.wake_at.is_some_and(|at| at > rig.now));
}

/// Generates a random input. IDs are small, so inputs often refer to the same regions and stores.
fn random_input(rng: &mut Rng) -> Input {
    let number = |rng: &mut Rng| rng.pick(&[0, 1, 2, 3, 4, 5, 6, 7]).unwrap_or(0);
    let key = |rng: &mut Rng| rng.pick(&["", "a", "c", "m", "z"]).unwrap_or("");
    let (start, end) = (key(rng), key(rng));
    let at = epoch(number(rng), number(rng));
    let count = number(rng) % 5;
    let peers: Vec<PeerMeta> = (0..count).map(|_| peer(number(rng), number(rng))).collect();
    let region: Region = region(number(rng), (start, end), at, &peers);
    let from = store(number(rng));
    let id = region.id;
    match number(rng) {
        0 => Input::ToScheduler {
            from,
            message: ToScheduler::AskSplit { region, key: key(rng).as_bytes().to_vec().into() },
        },
        1 => Input::Operator(match number(rng) % 4 {
            0 => OperatorRequest::AddPeer { region: id, store: from },
            1 => OperatorRequest::MovePeer { region: id, from, to: store(number(rng)) },
            2 => OperatorRequest::RemovePeer { region: id, store: from },
            _ => OperatorRequest::TakeOffline { store: from },
        }),
        _ => {
            let leader = rng.pick(&peers).unwrap_or(peer(1, 1));
            let random_peer = |rng: &mut Rng| rng.pick(&peers).map(|peer| peer.id);
            let message = RegionHeartbeat {
                region,
                leader,
                term: Term::new(number(rng)),
                pending: random_peer(rng).filter(|id| id.get() % 2 == 0).into_iter().collect(),
                down: Vec::from_iter(
                    random_peer(rng)
                        .filter(|id| id.get() % 5 == 0)
                        .map(|id| types::scheduler::DownPeer { id, down_us: u64::MAX }),
                ),
                learners: random_peer(rng).filter(|id| id.get() % 3 == 0).into_iter().collect(),
                approximate_size: Some(number(rng) * 100),
            };
            heartbeat_input(&message)
        }
    }
}

#[test]
fn random_inputs_preserve_region_map_invariants() {
    let mut max_regions = 0;
    for seed in 0..40 {
        let mut rig = Harness::new(options());
        let mut rng = Rng::new(seed);
        for round in 0..300 {
            let message = random_input(&mut rng);
            let ids = rig.scheduler.ids().next_id();
            rig.deliver(vec![message]);
            assert!(rig.scheduler.ids().next_id() >= ids);
            let map = rig.scheduler.cluster().map();
            let regions: Vec<&RegionInfo> = map.iter_in_key_order().collect();
            assert_eq!(regions.len(), map.len());
            for pair in regions.windows(2) {
                let (before, after) = (&pair[0].region, &pair[1].region);
                assert!(!before.end.is_empty() && before.end <= after.start);
            }
            for known in rig.scheduler.cluster().stores().iter() {
                assert_eq!(known.status, map.store_status(known.id));
            }
            max_regions = max_regions.max(regions.len());
            if round % 7 == 0 {
                rig.advance_us(11_000_000);
            }
            if round % 50 == 49 {
                rig.restart().expect("restart should succeed");
            }
        }
    }
    assert!(max_regions >= 3, "too few heartbeats were accepted");
}
