//! Shared test helpers: region builders and a scheduler harness with a disk and a clock.

#![allow(dead_code, reason = "each test target uses only some helpers")]

use std::sync::Arc;

use raftstore::image::MemoryDisk;
use scheduler::{
    Scheduler,
    rules::{CORRECT, Rules},
};
use types::{
    disk::{DiskImage, DiskWrite},
    event::EventId,
    id::{ClientId, Incarnation, PeerId, RegionId, StoreId},
    io::{BootConfig, Delivered, Envelope, Input, Output, Stop},
    raft::Term,
    scheduler::{
        FromScheduler, OperatorRequest, OperatorStep, RegionHeartbeat, Route, RouteRequest,
        SchedulerOptions, StoreHeartbeat, ToScheduler,
    },
    settings::Settings,
    store::{PeerMeta, Region, RegionEpoch, RequestId},
    time::StoreTime,
};

pub(crate) const SECOND_US: u64 = 1_000_000;

pub(crate) const fn store(id: u64) -> StoreId {
    StoreId::new(id)
}

pub(crate) const fn peer(id: u64, on: u64) -> PeerMeta {
    PeerMeta { id: PeerId::new(id), store: store(on) }
}

pub(crate) const fn epoch(conf_ver: u64, version: u64) -> RegionEpoch {
    RegionEpoch { conf_ver, version }
}

pub(crate) fn region(id: u64, range: (&str, &str), at: RegionEpoch, peers: &[PeerMeta]) -> Region {
    Region {
        id: RegionId::new(id),
        start: range.0.as_bytes().to_vec().into(),
        end: range.1.as_bytes().to_vec().into(),
        epoch: at,
        peers: peers.to_vec(),
    }
}

/// Returns a heartbeat with the region's first peer as leader.
pub(crate) fn heartbeat(region: &Region) -> RegionHeartbeat {
    RegionHeartbeat {
        region: region.clone(),
        leader: region.peers[0],
        term: Term::new(5),
        pending: Vec::new(),
        down: Vec::new(),
        learners: Vec::new(),
        approximate_size: Some(10),
    }
}

pub(crate) fn options() -> SchedulerOptions {
    SchedulerOptions::default()
}

/// Returns options that disable repair and balancing.
pub(crate) fn passive_options() -> SchedulerOptions {
    SchedulerOptions { balance_region: false, balance_leader: false, repair: false, ..options() }
}

/// The bootstrap region for all tests. It covers all keys, with peers 1 to 3 on stores 1 to 3.
pub(crate) fn first_region() -> Region {
    region(1, ("", ""), epoch(1, 1), &[peer(1, 1), peer(2, 2), peer(3, 3)])
}

pub(crate) fn config(scheduler: SchedulerOptions) -> BootConfig {
    let settings = Settings { scheduler: true, ..Settings::default() };
    BootConfig {
        store: StoreId::SCHEDULER,
        incarnation: Incarnation::new(1),
        seed: 7,
        first_region: first_region(),
        options: settings.store_options(),
        scheduler,
        has_consecutive_region_ids: false,
        rules: None,
    }
}

/// A test harness that runs a scheduler with an in-memory disk and a manual clock.
pub(crate) struct Harness {
    pub(crate) config: BootConfig,
    pub(crate) rules: &'static Rules,
    pub(crate) scheduler: Scheduler,
    pub(crate) disk: MemoryDisk,
    pub(crate) now: StoreTime,
    /// The pending write, if `is_disk_manual` is set.
    pub(crate) pending_write: Option<Arc<DiskWrite>>,
    /// Whether writes stay pending until the test completes them.
    pub(crate) is_disk_manual: bool,
    pub(crate) wake_at: Option<StoreTime>,
}

impl Harness {
    /// Starts a scheduler on an empty disk and completes its first write.
    pub(crate) fn new(options: SchedulerOptions) -> Self {
        Self::with_rules(config(options), &CORRECT)
    }

    pub(crate) fn with_rules(config: BootConfig, rules: &'static Rules) -> Self {
        let mut rig = Self::with_manual_disk(config, rules);
        rig.is_disk_manual = false;
        rig.complete_write();
        rig
    }

    /// Starts a scheduler on an empty disk whose writes must be completed manually.
    pub(crate) fn with_manual_disk(config: BootConfig, rules: &'static Rules) -> Self {
        let mut output = Output::default();
        let (now, disk) = (StoreTime::ZERO, MemoryDisk::new());
        let image = DiskImage::default();
        let scheduler = Scheduler::boot_with_rules(&config, rules, &image, now, EVENT, &mut output);
        Self {
            config,
            rules,
            scheduler: scheduler.expect("empty disk should boot"),
            disk,
            now,
            pending_write: output.write.take(),
            is_disk_manual: true,
            wake_at: output.wake_at,
        }
    }

    /// Delivers `inputs`. Also completes any resulting writes, unless `is_disk_manual` is set.
    pub(crate) fn deliver(&mut self, inputs: Vec<Input>) -> Output {
        let inputs = inputs.into_iter();
        let inputs = inputs.map(|input| Delivered { event: EVENT, input });
        let envelope = Envelope { now: self.now, inputs: inputs.collect() };
        let mut output = Output::default();
        self.scheduler.handle(&envelope, &mut output);
        self.wake_at = output.wake_at;
        if let Some(write) = output.write.take() {
            assert!(self.pending_write.is_none(), "two writes in flight");
            self.pending_write = Some(write);
        }
        if !self.is_disk_manual && self.pending_write.is_some() {
            let more = self.complete_write();
            output.from_scheduler.extend(more.from_scheduler);
        }
        output
    }

    /// Completes the pending write.
    pub(crate) fn complete_write(&mut self) -> Output {
        let Some(write) = self.pending_write.take() else {
            return Output::default();
        };
        self.disk.apply(&write);
        self.deliver(vec![Input::Durable(write.seq)])
    }

    /// Crashes the scheduler, losing any pending write, and restarts it from its disk.
    pub(crate) fn restart(&mut self) -> Result<(), Stop> {
        self.pending_write = None;
        let image = self.disk.image();
        let mut output = Output::default();
        self.scheduler = Scheduler::boot_with_rules(
            &self.config,
            self.rules,
            &image,
            self.now,
            EVENT,
            &mut output,
        )?;
        self.wake_at = output.wake_at;
        self.pending_write = output.write.take();
        if !self.is_disk_manual {
            self.complete_write();
        }
        Ok(())
    }

    pub(crate) fn advance_us(&mut self, us: u64) -> Vec<(StoreId, FromScheduler)> {
        self.now = self.now.plus(us);
        self.deliver(vec![Input::Wake]).from_scheduler
    }

    pub(crate) fn send_heartbeat(
        &mut self,
        message: &RegionHeartbeat,
    ) -> Vec<(StoreId, FromScheduler)> {
        self.deliver(vec![heartbeat_input(message)]).from_scheduler
    }

    pub(crate) fn send_store_heartbeats(
        &mut self,
        stores: &[u64],
    ) -> Vec<(StoreId, FromScheduler)> {
        let messages = stores.iter().map(|id| Input::ToScheduler {
            from: store(*id),
            message: ToScheduler::Store(StoreHeartbeat { regions: 0, leaders: 0, size: 0 }),
        });
        self.deliver(messages.collect()).from_scheduler
    }

    pub(crate) fn request_operator(
        &mut self,
        request: OperatorRequest,
    ) -> Vec<(StoreId, FromScheduler)> {
        self.deliver(vec![Input::Operator(request)]).from_scheduler
    }

    pub(crate) fn request_split(&mut self, region: &Region, key: &str) -> Option<FromScheduler> {
        let output = self.deliver(vec![ask_split_input(region, key)]);
        output.from_scheduler.into_iter().next().map(|(_, message)| message)
    }

    pub(crate) fn find_route(&mut self, key: &str) -> Option<Route> {
        let id = RequestId { client: ClientId::new(1), seq: 1 };
        let key = key.as_bytes().to_vec().into();
        let output = self.deliver(vec![Input::FindRoute(RouteRequest { id, key })]);
        let reply = output.routes.into_iter().next();
        reply.expect("expected a route reply").route
    }
}

pub(crate) const EVENT: EventId = EventId { segment: 1, seq: 1 };

pub(crate) fn heartbeat_input(message: &RegionHeartbeat) -> Input {
    Input::ToScheduler { from: message.leader.store, message: ToScheduler::Region(message.clone()) }
}

pub(crate) fn ask_split_input(region: &Region, key: &str) -> Input {
    Input::ToScheduler {
        from: region.peers[0].store,
        message: ToScheduler::AskSplit {
            region: region.clone(),
            key: key.as_bytes().to_vec().into(),
        },
    }
}

/// Asserts that there is exactly one message, a step, and returns it with its destination store.
pub(crate) fn expect_single_step(messages: &[(StoreId, FromScheduler)]) -> (StoreId, OperatorStep) {
    match messages {
        [(store, FromScheduler::Step { step, .. })] => (*store, step.clone()),
        other => panic!("expected exactly one step: {other:?}"),
    }
}
