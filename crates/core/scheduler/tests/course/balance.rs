//! Ports of the four TinyKV tests for region balancing.

use std::collections::BTreeMap;

use scheduler::{
    balance_region,
    cluster::Cluster,
    operators::Operators,
    region::RegionInfo,
    rng::Rng,
    steps::{self, PlanContext},
    stores::StoreInfo,
};
use types::{
    id::PeerId,
    scheduler::{OperatorStep, SchedulerOptions, StoreState, StoreStatus},
    store::PeerMeta,
    time::StoreTime,
};

use super::variant::Variant;
use crate::support::{epoch, passive_options, peer, region, store};

/// A cluster whose store sizes are set by the test, as in TinyKV's mock cluster.
struct MockCluster {
    variant: Variant,
    cluster: Cluster,
    options: SchedulerOptions,
    sizes: BTreeMap<u64, u64>,
}

const NOW: StoreTime = StoreTime::new(10_000_000_000);

impl MockCluster {
    fn new(variant: Variant, max_replicas: u64, sizes: &[u64]) -> Self {
        let mut mock = Self {
            variant,
            cluster: Cluster::default(),
            options: SchedulerOptions { max_replicas, ..passive_options() },
            sizes: BTreeMap::new(),
        };
        for (id, size) in (1..).zip(sizes) {
            mock.put_store_with_size(id, *size);
        }
        mock
    }

    fn put_store_with_size(&mut self, id: u64, size: u64) {
        self.sizes.insert(id, size);
        let status =
            StoreStatus { region_size: size, regions: size / 10, ..StoreStatus::default() };
        self.cluster.stores_mut().put(StoreInfo { status, ..StoreInfo::new(store(id), NOW) });
    }

    fn update_store(&mut self, id: u64, change: impl Fn(&mut StoreInfo)) {
        let mut info = self.cluster.stores().get(store(id)).expect("store should exist").clone();
        change(&mut info);
        self.cluster.stores_mut().put(info);
    }

    fn set_store_down(&mut self, id: u64) {
        self.update_store(id, |store| store.last_seen_at = StoreTime::ZERO);
    }

    /// Adds a 10-byte region on the given stores, led by the first. Its heartbeat overwrites the
    /// store statistics, so they are restored afterward.
    fn put_region(&mut self, id: u64, stores: &[u64], pending_on: Option<u64>) {
        let range = (id.to_string(), (id + 1).to_string());
        let peers = stores.iter().map(|on| peer(id * 100 + on, *on));
        let peers: Vec<PeerMeta> = peers.collect();
        let info = RegionInfo {
            leader: Some(peers[0]),
            approximate_size: 10,
            pending: pending_on.map(|on| PeerId::new(id * 100 + on)).into_iter().collect(),
            ..RegionInfo::without_heartbeat(region(id, (&range.0, &range.1), epoch(1, 1), &peers))
        };
        let saved: Vec<StoreInfo> = self.cluster.stores().iter().cloned().collect();
        assert_eq!(self.variant.report_region(&mut self.cluster, &info), Ok(()));
        for known in saved {
            self.cluster.stores_mut().put(known);
        }
    }

    /// Runs the region balancer and checks its steps. Returns the region, the source store and the
    /// target store. The result must not depend on the RNG seed.
    fn run_balancer(&self) -> Option<(u64, u64, u64)> {
        let ctx = PlanContext { cluster: &self.cluster, options: &self.options, now: NOW };
        let operators = Operators::default();
        let plan = |seed| {
            let mut rng = Rng::new(seed);
            balance_region::plan_move(&ctx, self.variant.rules, &operators, &mut rng)
        };
        let planned = plan(0);
        assert!((1..20).all(|seed| plan(seed) == planned));
        let planned = planned?;
        let info = self.cluster.map().get(planned.region)?;
        let new = PeerId::new(9_999);
        let steps = steps::plan_move_peer(&ctx, info, planned.from, planned.to, new);
        let steps = steps.expect("move should be valid");
        let added = PeerMeta { id: new, store: planned.to };
        let removed =
            info.region.peer_on(planned.from).expect("source store should have a replica");
        assert_eq!(steps.first(), Some(&OperatorStep::AddPeer { peer: added }));
        assert_eq!(steps.last(), Some(&OperatorStep::RemovePeer { peer: removed }));
        match &steps[1..steps.len() - 1] {
            [] => assert_ne!(info.leader, Some(removed)),
            [OperatorStep::TransferLeader { to }] => {
                assert_eq!(info.leader, Some(removed));
                assert_ne!(*to, removed);
            }
            other => panic!("unexpected intermediate steps: {other:?}"),
        }
        Some((planned.region.get(), planned.from.get(), planned.to.get()))
    }
}

pub(crate) fn replicas1(variant: Variant) {
    let mut mock = MockCluster::new(variant, 1, &[60, 80, 80, 160]);
    mock.put_region(1, &[4], None);
    assert_eq!(mock.run_balancer(), Some((1, 4, 1)));
    // An offline store receives no replicas.
    mock.update_store(1, |store| store.state = StoreState::Offline);
    mock.put_store_with_size(2, 60);
    assert_eq!(mock.run_balancer(), Some((1, 4, 2)));
    // The balancer skips under-replicated regions, because replica repair handles them.
    mock.options.max_replicas = 3;
    assert_eq!(mock.run_balancer(), None);
    mock.options.max_replicas = 1;
    assert!(mock.run_balancer().is_some());
}

pub(crate) fn replicas3(variant: Variant) {
    let mut mock = MockCluster::new(variant, 3, &[160, 150, 140]);
    mock.put_region(1, &[1, 2, 3], None);
    assert_eq!(mock.run_balancer(), None);
    mock.put_store_with_size(4, 20);
    assert_eq!(mock.run_balancer(), Some((1, 1, 4)));
    mock.put_store_with_size(5, 10);
    assert_eq!(mock.run_balancer(), Some((1, 1, 5)));
    mock.put_store_with_size(6, 0);
    assert_eq!(mock.run_balancer(), Some((1, 1, 6)));
    mock.set_store_down(6);
    assert_eq!(mock.run_balancer(), Some((1, 1, 5)));
    mock.set_store_down(4);
    mock.set_store_down(5);
    mock.put_store_with_size(7, 200);
    assert_eq!(mock.run_balancer(), None);
}

pub(crate) fn replicas5(variant: Variant) {
    let mut mock = MockCluster::new(variant, 5, &[40, 50, 60, 70, 280]);
    mock.put_region(1, &[1, 2, 3, 4, 5], None);
    mock.put_store_with_size(6, 10);
    assert_eq!(mock.run_balancer(), Some((1, 5, 6)));
    mock.put_store_with_size(7, 50);
    assert_eq!(mock.run_balancer(), Some((1, 5, 6)));
    mock.put_region(1, &[2, 3, 4, 5, 6], None);
    assert_eq!(mock.run_balancer(), Some((1, 5, 1)));
    mock.put_store_with_size(11, 290);
    mock.put_store_with_size(12, 80);
    mock.put_store_with_size(13, 70);
    mock.put_region(1, &[2, 3, 11, 12, 13], None);
    assert_eq!(mock.run_balancer(), Some((1, 11, 6)));
}

pub(crate) fn replace_pending_region(variant: Variant) {
    let mut mock = MockCluster::new(variant, 3, &[160, 70, 150, 100]);
    mock.put_region(1, &[1, 2, 3], None);
    mock.put_region(2, &[1, 2, 3], None);
    mock.put_region(3, &[2, 1, 3], Some(1));
    assert_eq!(mock.run_balancer(), Some((3, 1, 4)));
    // The original ends here, but region 3 would also win as the only follower on store 1.
    mock.put_region(2, &[2, 1, 3], None);
    assert_eq!(mock.run_balancer(), Some((3, 1, 4)));
}
