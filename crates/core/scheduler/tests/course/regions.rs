//! Ports of the 18 TinyKV tests for region heartbeats.

use std::collections::{BTreeMap, BTreeSet};

use scheduler::{
    cluster::{Cluster, Stale},
    region::RegionInfo,
    stores::StoreInfo,
};
use types::{
    id::{RegionId, StoreId},
    scheduler::{OperatorStep, StoreStatus},
    store::{PeerMeta, Region, RegionEpoch},
};

use super::variant::Variant;
use crate::support::{
    Harness, config, epoch, expect_single_step, heartbeat, heartbeat_input, options, peer, region,
    store,
};

/// Three regions with three peers each. Each region is led by a different store.
fn three_regions() -> Vec<RegionInfo> {
    let build = |i: u64| {
        let peers: Vec<PeerMeta> = (0..3).map(|j| peer(i * 3 + j + 1, (i + j) % 3 + 1)).collect();
        let (start, end) = (i.to_string(), (i + 1).to_string());
        RegionInfo {
            leader: Some(peers[0]),
            ..RegionInfo::without_heartbeat(region(i + 1, (&start, &end), epoch(2, 2), &peers))
        }
    };
    (0..3).map(build).collect()
}

/// The expected statistics of a store, recomputed from the list of regions.
#[derive(Debug, Default, PartialEq, Eq)]
struct StoreTotals {
    leaders: BTreeSet<RegionId>,
    followers: BTreeSet<RegionId>,
    pending: BTreeSet<RegionId>,
    status: StoreStatus,
}

fn totals_by_store(regions: &[RegionInfo]) -> BTreeMap<StoreId, StoreTotals> {
    let mut totals: BTreeMap<StoreId, StoreTotals> = BTreeMap::new();
    for info in regions {
        for peer in &info.region.peers {
            let counts = totals.entry(peer.store).or_default();
            let size = info.approximate_size.max(1);
            counts.status.regions += 1;
            counts.status.region_size += size;
            if info.leader == Some(*peer) {
                counts.leaders.insert(info.id());
                counts.status.leaders += 1;
                counts.status.leader_size += size;
            } else {
                counts.followers.insert(info.id());
            }
            if info.pending.contains(&peer.id) {
                counts.pending.insert(info.id());
                counts.status.pending += 1;
            }
        }
    }
    totals
}

/// Checks that the cluster contains exactly these regions and that all store statistics match.
fn assert_cluster_matches(cluster: &Cluster, regions: &[RegionInfo]) {
    assert_eq!(cluster.map().len(), regions.len());
    for info in regions {
        assert_eq!(cluster.map().get(info.id()), Some(info));
        assert_eq!(cluster.map().find(&info.region.start), Some(info));
    }
    let mut totals = totals_by_store(regions);
    for known in cluster.stores().iter() {
        let expected = totals.remove(&known.id).unwrap_or_default();
        let store_regions = cluster.map().regions_on(known.id);
        let found = store_regions.map_or_else(StoreTotals::default, |regions| StoreTotals {
            leaders: regions.leaders().collect(),
            followers: regions.followers().collect(),
            pending: regions.pending_regions().collect(),
            status: known.status,
        });
        assert_eq!(found, expected, "{}", known.id);
        assert_eq!(known.status, cluster.map().store_status(known.id));
    }
    assert!(totals.is_empty(), "unknown stores: {totals:?}");
}

/// Returns a cluster that has received a heartbeat from each of the three regions.
fn cluster_with_regions(variant: Variant) -> (Cluster, Vec<RegionInfo>) {
    let (mut cluster, regions) = (Cluster::default(), three_regions());
    for count in 1..=regions.len() {
        assert_eq!(variant.report_region(&mut cluster, &regions[count - 1]), Ok(()));
        assert_cluster_matches(&cluster, &regions[..count]);
    }
    (cluster, regions)
}

/// Applies `change` to each region and checks that its heartbeat is accepted.
fn assert_each_accepted(
    variant: Variant,
    change: impl Fn(&mut RegionInfo),
) -> (Cluster, Vec<RegionInfo>) {
    let (mut cluster, mut regions) = cluster_with_regions(variant);
    change_and_report_regions(variant, &mut cluster, &mut regions, change);
    (cluster, regions)
}

fn change_and_report_regions(
    variant: Variant,
    cluster: &mut Cluster,
    regions: &mut [RegionInfo],
    change: impl Fn(&mut RegionInfo),
) {
    for at in 0..regions.len() {
        change(&mut regions[at]);
        assert_eq!(variant.report_region(cluster, &regions[at]), Ok(()));
        assert_cluster_matches(cluster, regions);
    }
}

/// Checks that a stale heartbeat is rejected and leaves the cluster unchanged.
fn assert_stale(variant: Variant, cluster: &mut Cluster, old: &RegionInfo, regions: &[RegionInfo]) {
    let before = cluster.clone();
    let Err(Stale::Epoch { region, found, .. }) = variant.report_region(cluster, old) else {
        panic!("expected a stale epoch error");
    };
    assert_eq!((region, found), (old.id(), old.epoch()));
    assert_eq!(*cluster, before);
    assert_cluster_matches(cluster, regions);
}

pub(crate) fn region_not_update(variant: Variant) {
    assert_each_accepted(variant, |_| {});
}

pub(crate) fn region_update_version(variant: Variant) {
    let (cluster, _) = assert_each_accepted(variant, |info| info.region.epoch.version += 1);
    assert!(cluster.map().iter().all(|info| info.epoch() == epoch(2, 3)));
}

pub(crate) fn region_with_stale_version(variant: Variant) {
    let (mut cluster, regions) =
        assert_each_accepted(variant, |info| info.region.epoch.version += 1);
    for info in &regions {
        let mut old = info.clone();
        old.region.epoch = epoch(3, 2);
        assert_stale(variant, &mut cluster, &old, &regions);
    }
}

pub(crate) fn region_update_version_and_confver(variant: Variant) {
    let (cluster, _) = assert_each_accepted(variant, |info| info.region.epoch = epoch(3, 3));
    assert!(cluster.map().iter().all(|info| info.epoch() == epoch(3, 3)));
}

pub(crate) fn region_with_stale_conf_ver(variant: Variant) {
    let (mut cluster, regions) =
        assert_each_accepted(variant, |info| info.region.epoch.conf_ver += 1);
    for info in &regions {
        let mut old = info.clone();
        old.region.epoch = epoch(2, 2);
        assert_stale(variant, &mut cluster, &old, &regions);
        old.region.epoch = epoch(2, 3);
        assert_stale(variant, &mut cluster, &old, &regions);
    }
}

fn mark_last_peer_pending(info: &mut RegionInfo) {
    info.pending = vec![info.region.peers[2].id];
}

pub(crate) fn region_add_pending_peer(variant: Variant) {
    let (cluster, _) = assert_each_accepted(variant, mark_last_peer_pending);
    let pending = |info: &RegionInfo| info.pending.len() == 1;
    assert!(cluster.map().iter().all(pending));
    assert!(cluster.stores().iter().all(|store| store.status.pending == 1));
}

pub(crate) fn region_remove_pending_peer(variant: Variant) {
    let (mut cluster, mut regions) = assert_each_accepted(variant, mark_last_peer_pending);
    change_and_report_regions(variant, &mut cluster, &mut regions, |info| {
        info.pending.clear();
    });
    assert!(cluster.stores().iter().all(|store| store.status.pending == 0));
}

pub(crate) fn region_remove_peers(variant: Variant) {
    let (cluster, _) = assert_each_accepted(variant, |info| info.region.peers.truncate(1));
    assert!(cluster.map().iter().all(|info| info.region.peers.len() == 1));
    assert!(cluster.stores().iter().all(|store| store.status.regions == 1));
}

pub(crate) fn region_add_back_peers(variant: Variant) {
    let (mut cluster, mut regions) = cluster_with_regions(variant);
    for at in 0..regions.len() {
        let all = regions[at].region.peers.clone();
        for peers in [&all[..1], &all] {
            regions[at].region.peers = peers.to_vec();
            assert_eq!(variant.report_region(&mut cluster, &regions[at]), Ok(()));
            assert_cluster_matches(&cluster, &regions);
        }
    }
    assert!(cluster.stores().iter().all(|store| store.status.regions == 3));
}

pub(crate) fn region_change_leader(variant: Variant) {
    let (cluster, _) =
        assert_each_accepted(variant, |info| info.leader = Some(info.region.peers[1]));
    let changed = |info: &RegionInfo| info.leader == Some(info.region.peers[1]);
    assert!(cluster.map().iter().all(changed));
}

pub(crate) fn region_change_approximate_size(variant: Variant) {
    let (cluster, _) = assert_each_accepted(variant, |info| info.approximate_size = 144);
    assert!(cluster.map().iter().all(|info| info.approximate_size == 144));
    let full =
        |store: &StoreInfo| (store.status.region_size, store.status.leader_size) == (432, 144);
    assert!(cluster.stores().iter().all(full));
}

pub(crate) fn region_counts(variant: Variant) {
    let (cluster, _) = assert_each_accepted(variant, |_| {});
    assert_eq!(cluster.map().len(), 3);
    for id in 1..=3 {
        let status = cluster.map().store_status(store(id));
        assert_eq!((status.regions, status.leaders, status.pending), (3, 1, 0));
    }
    assert_eq!(cluster.map().store_status(store(4)), StoreStatus::default());
}

pub(crate) fn region_get_regions(variant: Variant) {
    let (cluster, regions) = assert_each_accepted(variant, |_| {});
    assert!(cluster.map().iter().eq(&regions));
    assert!(cluster.map().iter_in_key_order().eq(&regions));
    assert_eq!(cluster.map().find(b"15").map(RegionInfo::id), Some(regions[1].id()));
    assert_eq!(cluster.map().find(b"3"), None);
}

pub(crate) fn region_get_stores(variant: Variant) {
    let (cluster, regions) = assert_each_accepted(variant, |_| {});
    for info in &regions {
        let leader = info.leader.expect("region should have a leader");
        for peer in &info.region.peers {
            let store_regions = cluster.map().regions_on(peer.store).expect("empty store");
            let leads = store_regions.leaders().any(|id| id == info.id());
            let follows = store_regions.followers().any(|id| id == info.id());
            assert_eq!((leads, follows), (*peer == leader, *peer != leader));
        }
        assert_eq!(info.followers().count(), 2);
        assert!(info.followers().all(|follower| follower != leader));
    }
}

pub(crate) fn region_get_stores_info(variant: Variant) {
    let (cluster, _) = assert_each_accepted(variant, |info| {
        info.approximate_size = 10;
        mark_last_peer_pending(info);
    });
    assert_eq!(cluster.stores().iter().count(), 3);
    for known in cluster.stores().iter() {
        let expected =
            StoreStatus { regions: 3, leaders: 1, pending: 1, region_size: 30, leader_size: 10 };
        assert_eq!(known.status, expected);
    }
}

fn region_info(id: u64, range: (&str, &str), at: RegionEpoch) -> RegionInfo {
    RegionInfo {
        leader: Some(peer(id, 1)),
        ..RegionInfo::without_heartbeat(region(id, range, at, &[peer(id, 1)]))
    }
}

pub(crate) fn heartbeat_split(variant: Variant) {
    let mut cluster = Cluster::default();
    let at = |cluster: &Cluster, key: &str| {
        let info = cluster.map().find(key.as_bytes());
        info.map(|info| info.id().get())
    };
    let whole = region_info(1, ("", ""), epoch(1, 1));
    assert_eq!(variant.report_region(&mut cluster, &whole), Ok(()));
    assert_eq!(at(&cluster, "foo"), Some(1));
    // The new region sends its heartbeat first, with the epoch from before the split.
    let left = region_info(2, ("", "m"), epoch(1, 1));
    assert_eq!(variant.report_region(&mut cluster, &left), Ok(()));
    assert_eq!((at(&cluster, "a"), at(&cluster, "z")), (Some(2), None));
    let right = region_info(1, ("m", ""), epoch(1, 2));
    assert_eq!(variant.report_region(&mut cluster, &right), Ok(()));
    assert_eq!((at(&cluster, "a"), at(&cluster, "z")), (Some(2), Some(1)));
    // In the second split, the original region sends its heartbeat first.
    let right = region_info(1, ("q", ""), epoch(1, 3));
    assert_eq!(variant.report_region(&mut cluster, &right), Ok(()));
    assert_eq!((at(&cluster, "z"), at(&cluster, "n")), (Some(1), None));
    let middle = region_info(3, ("m", "q"), epoch(1, 3));
    assert_eq!(variant.report_region(&mut cluster, &middle), Ok(()));
    let found = ["a", "m", "n", "q"].map(|key| at(&cluster, key));
    assert_eq!(found, [Some(2), Some(3), Some(3), Some(1)]);
    assert_stale(variant, &mut cluster, &whole, &[right, left, middle]);
}

/// Splits each region in the middle. Both halves get new IDs.
fn split_regions(regions: &[Region], next: &mut u64) -> Vec<Region> {
    let middle = |region: &Region| {
        let start = region.start.first().copied().map_or(0, u16::from);
        let end = region.end.first().copied().map_or(256, u16::from);
        u8::try_from(start.midpoint(end)).expect("midpoint should fit in a byte")
    };
    let mut halves = Vec::new();
    for region in regions {
        let key = bytes::Bytes::from(vec![middle(region)]);
        for (start, end) in [(&region.start, &key), (&key, &region.end)] {
            *next += 1;
            halves.push(Region {
                id: RegionId::new(*next),
                start: start.clone(),
                end: end.clone(),
                epoch: epoch(region.epoch.conf_ver, region.epoch.version + 1),
                peers: Vec::new(),
            });
        }
    }
    halves
}

/// Merges adjacent pairs of regions. The merged regions get new IDs.
fn merge_regions(regions: &[Region], next: &mut u64) -> Vec<Region> {
    let joined = regions.chunks(2).map(|pair| {
        *next += 1;
        let last = pair.last().unwrap_or(&pair[0]);
        let version = pair.iter().map(|region| region.epoch.version).max();
        Region {
            id: RegionId::new(*next),
            start: pair[0].start.clone(),
            end: last.end.clone(),
            epoch: epoch(1, version.unwrap_or(0) + 1),
            peers: Vec::new(),
        }
    });
    joined.collect()
}

fn report_and_check_regions(variant: Variant, cluster: &mut Cluster, regions: &[Region]) {
    let assert_found = |cluster: &Cluster, region: &Region| {
        let found = |key: &[u8]| cluster.map().find(key).map(RegionInfo::id);
        assert_eq!(cluster.map().get(region.id).map(|info| &info.region), Some(region));
        assert_eq!(found(&region.start), Some(region.id));
        if let Some(&end) = region.end.first() {
            assert_eq!(found(&[end - 1]), Some(region.id));
            assert_ne!(found(&[end]), Some(region.id));
            assert_ne!(found(&[end + 1]), Some(region.id));
        }
    };
    for (at, region) in regions.iter().enumerate() {
        let info = RegionInfo::without_heartbeat(region.clone());
        assert_eq!(variant.report_region(cluster, &info), Ok(()));
        for earlier in &regions[..=at] {
            assert_found(cluster, earlier);
        }
    }
    assert_eq!(cluster.map().len(), regions.len());
}

pub(crate) fn region_split_and_merge(variant: Variant) {
    let mut cluster = Cluster::default();
    let mut next = 1;
    let mut regions = vec![region(1, ("", ""), epoch(1, 1), &[])];
    report_and_check_regions(variant, &mut cluster, &regions);
    for _ in 0..7 {
        regions = split_regions(&regions, &mut next);
        report_and_check_regions(variant, &mut cluster, &regions);
    }
    assert_eq!(regions.len(), 128);
    for _ in 0..7 {
        regions = merge_regions(&regions, &mut next);
        report_and_check_regions(variant, &mut cluster, &regions);
    }
    assert_eq!(regions.len(), 1);
    for round in 1..=14 {
        let transform = if round % 3 == 0 { merge_regions } else { split_regions };
        regions = transform(&regions, &mut next);
        report_and_check_regions(variant, &mut cluster, &regions);
    }
    assert_eq!(regions.len(), 64);
}

pub(crate) fn concurrent_handle_region(variant: Variant) {
    const COUNT: u64 = 2_000;
    let mut config = config(options());
    // The first heartbeats have a zero epoch, so the bootstrap region needs one too.
    config.first_region.epoch = RegionEpoch::default();
    let mut rig = Harness::with_rules(config, variant.rules);
    rig.send_store_heartbeats(&[1, 2, 3]);
    let mut responses = Vec::new();
    for id in 1..=3 {
        let peers = [peer(10 + id, id)];
        let zero_epoch = region(20 + id, ("", ""), RegionEpoch::default(), &peers);
        responses.push(rig.send_heartbeat(&heartbeat(&zero_epoch)));
    }
    // This region has one replica instead of three, so the scheduler adds one.
    let (to, step) = expect_single_step(&responses[0]);
    assert_eq!(to, store(1));
    assert!(matches!(step, OperatorStep::AddPeer { .. }), "{step:?}");
    let key = |at: u64| match at {
        0 | COUNT => String::new(),
        _ => format!("{at:04}"),
    };
    let build = |at: u64| {
        let range = (key(at), key(at + 1));
        let peers = [peer(1_000 + at, at % 3 + 1)];
        heartbeat(&region(10_000 + at, (&range.0, &range.1), epoch(1, 1), &peers))
    };
    // Send the heartbeats in shuffled order and in batches of varying size.
    let mut order: Vec<u64> = (0..COUNT).map(|at| at * 1_013 % COUNT).collect();
    let mut size = 1;
    while !order.is_empty() {
        let batch = order.split_off(order.len().saturating_sub(size));
        rig.deliver(batch.into_iter().map(|at| heartbeat_input(&build(at))).collect());
        size = size % 97 + 1;
    }
    assert!(rig.scheduler.refusal_counts().is_empty(), "{:?}", rig.scheduler.refusal_counts());
    let map = rig.scheduler.cluster().map();
    assert_eq!(map.len() as u64, COUNT);
    let ids: Vec<u64> = map.iter_in_key_order().map(|info| info.id().get()).collect();
    assert!(ids.into_iter().eq(10_000..10_000 + COUNT));
    let regions = |id| map.store_status(store(id)).regions;
    assert_eq!(regions(1) + regions(2) + regions(3), COUNT);
}
