//! End-to-end tests of the scheduler with real stores. Messages and disk writes are instantaneous;
//! the simulator covers the same behavior under faults.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use raftstore::{Store, image::MemoryDisk};
use scheduler::{region::RegionInfo, rules::CORRECT};
use types::{
    disk::DiskImage,
    id::{ClientId, StoreId},
    io::{BootConfig, Delivered, Envelope, Input, Output},
    scheduler::{OperatorRequest, SchedulerOptions},
    store::{Command, CommandResult, ReplyError, Request, RequestId},
    time::StoreTime,
};

use crate::support::{EVENT, Harness, SECOND_US, config, passive_options, store};

/// A cluster of real stores and a scheduler that exchange messages in memory.
struct TestCluster {
    rig: Harness,
    stores: BTreeMap<StoreId, (Store, MemoryDisk)>,
    queue: VecDeque<(StoreId, Input)>,
    replies: BTreeMap<u64, Result<CommandResult, ReplyError>>,
    last_seq: u64,
}

impl TestCluster {
    /// Starts stores 1 to `count`. Stores 1 to 3 each have a replica of the first region.
    fn new(count: u64, options: SchedulerOptions) -> Self {
        let mut config = config(options);
        config.options.region_max_bytes = 300;
        config.options.region_split_bytes = 200;
        let mut cluster = Self {
            rig: Harness::with_rules(config, &CORRECT),
            stores: BTreeMap::new(),
            queue: VecDeque::new(),
            replies: BTreeMap::new(),
            last_seq: 0,
        };
        for id in 1..=count {
            cluster.start_store(store(id));
        }
        cluster.run_seconds(3);
        cluster
    }

    fn start_store(&mut self, id: StoreId) {
        let config = BootConfig { store: id, seed: id.get(), ..self.rig.config.clone() };
        let (image, now, mut output) = (DiskImage::default(), self.rig.now, Output::default());
        let booted = Store::boot(&config, &image, now, EVENT, &mut output);
        let booted = booted.expect("empty disk should boot");
        self.stores.insert(id, (booted, MemoryDisk::new()));
        self.handle_output(id, output);
    }

    /// Processes a store's output: writes, messages and replies.
    fn handle_output(&mut self, id: StoreId, output: Output) {
        assert_eq!(output.stop, None, "{id}");
        if let Some(write) = output.write {
            let (_, disk) = self.stores.get_mut(&id).expect("store should exist");
            disk.apply(&write);
            self.queue.push_back((id, Input::Durable(write.seq)));
        }
        for message in output.messages {
            self.queue.push_back((message.to.store, Input::Message(message)));
        }
        for message in output.to_scheduler {
            let input = Input::ToScheduler { from: id, message };
            self.queue.push_back((StoreId::SCHEDULER, input));
        }
        for reply in output.replies {
            self.replies.insert(reply.id.seq, reply.result);
        }
    }

    fn deliver(&mut self, to: StoreId, input: Input) {
        if to == StoreId::SCHEDULER {
            let sent = self.rig.deliver(vec![input]).from_scheduler;
            let sent = sent.into_iter();
            self.queue.extend(sent.map(|(to, message)| (to, Input::FromScheduler(message))));
            return;
        }
        let Some((store, _)) = self.stores.get_mut(&to) else {
            return;
        };
        let (now, mut output) = (self.rig.now, Output::default());
        let inputs = vec![Delivered { event: EVENT, input }];
        store.handle(&Envelope { now, inputs }, &mut output);
        self.handle_output(to, output);
    }

    fn run_seconds(&mut self, seconds: u64) {
        let tick_us = self.rig.config.options.tick_us;
        let end = self.rig.now.plus(seconds * SECOND_US);
        while self.rig.now < end {
            self.rig.now = StoreTime::new(self.rig.now.get() + tick_us);
            self.queue.push_back((StoreId::SCHEDULER, Input::Wake));
            let ids: Vec<StoreId> = self.stores.keys().copied().collect();
            self.queue.extend(ids.into_iter().map(|id| (id, Input::Wake)));
            while let Some((to, input)) = self.queue.pop_front() {
                self.deliver(to, input);
            }
        }
    }

    /// Looks up the leader for a command through the scheduler and sends the command to it,
    /// retrying until it succeeds.
    fn execute_command(&mut self, command: &Command) -> CommandResult {
        for _ in 0..60 {
            let key = String::from_utf8(command.key().to_vec()).expect("key should be UTF-8");
            let route = self.rig.find_route(&key);
            if let Some((region, leader)) =
                route.and_then(|route| Some((route.region, route.leader?)))
            {
                self.last_seq += 1;
                let id = RequestId { client: ClientId::new(1), seq: self.last_seq };
                let request = Request {
                    id,
                    region: region.id,
                    epoch: region.epoch,
                    command: command.clone(),
                    session: None,
                };
                self.queue.push_back((leader.store, Input::Request(request)));
            }
            self.run_seconds(1);
            if let Some(Ok(result)) = self.replies.remove(&self.last_seq) {
                return result;
            }
        }
        panic!("{command:?} did not succeed within 60 s");
    }

    fn put_keys(&mut self, count: u64) {
        for at in 0..count {
            let (key, value) = key_value_pair(at);
            assert_eq!(self.execute_command(&Command::put(key, value)), CommandResult::Put);
        }
    }

    fn assert_keys_readable(&mut self, count: u64) {
        for at in 0..count {
            let (key, value) = key_value_pair(at);
            let value = Some(value);
            assert_eq!(self.execute_command(&Command::get(key)), CommandResult::Get { value });
        }
    }

    /// Returns the stores of each region, in key order. Also checks that the regions cover all keys
    /// and that peer IDs are unique.
    fn region_stores(&self) -> Vec<BTreeSet<u64>> {
        let map = self.rig.scheduler.cluster().map();
        let regions: Vec<&RegionInfo> = map.iter_in_key_order().collect();
        assert!(regions.first().is_some_and(|info| info.region.start.is_empty()));
        assert!(regions.last().is_some_and(|info| info.region.end.is_empty()));
        for pair in regions.windows(2) {
            assert_eq!(pair[0].region.end, pair[1].region.start);
        }
        let peers = regions.iter().flat_map(|info| &info.region.peers);
        let ids: Vec<u64> = peers.map(|peer| peer.id.get()).collect();
        assert_eq!(ids.iter().collect::<BTreeSet<_>>().len(), ids.len(), "{ids:?}");
        let region_stores = regions.iter().map(|info| info.region.peers.iter());
        region_stores.map(|peers| peers.map(|peer| peer.store.get()).collect()).collect()
    }
}

fn key_value_pair(at: u64) -> (bytes::Bytes, bytes::Bytes) {
    (format!("k{at:03}").into(), format!("value {at:014}").into())
}

#[test]
fn large_regions_split_using_scheduler_allocated_ids() {
    let mut cluster = TestCluster::new(3, passive_options());
    cluster.put_keys(60);
    cluster.run_seconds(3);
    let region_stores = cluster.region_stores();
    assert!(region_stores.len() >= 5, "{} regions", region_stores.len());
    assert!(region_stores.iter().all(|stores| stores.iter().eq(&[1, 2, 3])));
    cluster.assert_keys_readable(60);
}

#[test]
fn manual_move_preserves_data() {
    for via_learner in [false, true] {
        let mut cluster =
            TestCluster::new(4, SchedulerOptions { via_learner, ..passive_options() });
        cluster.put_keys(30);
        let route = cluster.rig.find_route("k020").expect("region should be known");
        let from = route.leader.expect("region should have a leader").store;
        let (region, to) = (route.region.id, store(4));
        cluster.rig.request_operator(OperatorRequest::MovePeer { region, from, to });
        cluster.run_seconds(10);
        let moved =
            cluster.rig.scheduler.cluster().map().get(region).expect("region should be known");
        let stores: Vec<StoreId> = moved.region.peers.iter().map(|peer| peer.store).collect();
        assert!(stores.len() == 3 && stores.contains(&to), "{stores:?}");
        assert!(!stores.contains(&from) && moved.learners.is_empty(), "{stores:?}");
        let others = cluster.region_stores().iter().filter(|stores| stores.contains(&4)).count();
        assert_eq!(others, 1);
        cluster.assert_keys_readable(30);
    }
}

#[test]
fn down_store_replicas_are_replaced_without_data_loss() {
    let mut cluster = TestCluster::new(
        4,
        SchedulerOptions {
            repair: true,
            disconnected_us: 2 * SECOND_US,
            store_down_us: 5 * SECOND_US,
            ..passive_options()
        },
    );
    cluster.put_keys(40);
    cluster.stores.remove(&store(2));
    cluster.run_seconds(2);
    // The scheduler also crashes and restarts while store 2 is down.
    cluster.rig.restart().expect("restart should succeed");
    cluster.run_seconds(40);
    let region_stores = cluster.region_stores();
    assert!(region_stores.len() >= 3, "{} regions", region_stores.len());
    assert!(region_stores.iter().all(|stores| stores.iter().eq(&[1, 3, 4])), "{region_stores:?}");
    cluster.assert_keys_readable(40);
}

#[test]
fn regions_are_rebalanced_onto_new_store() {
    let mut cluster =
        TestCluster::new(3, SchedulerOptions { balance_region: true, ..passive_options() });
    cluster.put_keys(80);
    cluster.start_store(store(4));
    cluster.run_seconds(60);
    let region_stores = cluster.region_stores();
    let share = region_stores.iter().filter(|stores| stores.contains(&4)).count();
    assert!(share * 4 >= region_stores.len() * 2, "{share} of {}", region_stores.len());
    assert!(region_stores.iter().all(|stores| stores.len() == 3), "{region_stores:?}");
    let moved = cluster.rig.scheduler.operators().running().count();
    assert_eq!(moved, 0, "balancing did not converge");
    cluster.assert_keys_readable(80);
}
