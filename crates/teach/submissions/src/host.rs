//! Runs a cluster as the worker of an embed does (`worker/src/conductor/live.rs`): each store
//! answers at once, and its write is on disk with its answer.
//!
//! So a run follows from its actions alone. The simulator would lose writes by chance, and a replay
//! would believe a recording about disks and late answers.

use std::{collections::BTreeMap, sync::Arc};

use cluster::{
    Conductor, HistoryJudge, HostEffect, Next, Node, Round, Server, StoreRequest, check_rules,
    has_voted,
    replay::{Continued, ContinuedProcess},
};
use mutants::RULE_REGISTRIES;
use raftstore::{image::MemoryDisk, rows};
use types::{
    action::{Action, Misuse},
    disk::DiskWrite,
    frame::{Frame, Owed},
    id::StoreId,
    io::Output,
    time::VirtualTime,
};

/// A cluster with its stores and disks.
#[derive(Debug, Clone)]
pub(crate) struct Host {
    pub(crate) conductor: Conductor,
    machines: BTreeMap<StoreId, Machine>,
    /// The answers of the open round that the conductor does not have yet, in the order of stores.
    answers: Vec<(StoreId, Box<Output>)>,
    judge: HistoryJudge,
}

#[derive(Debug, Clone, Default)]
struct Machine {
    /// Absent while the store is down.
    server: Option<Server>,
    disk: MemoryDisk,
    /// The write that a full disk has refused.
    refused: Option<Arc<DiskWrite>>,
}

impl Host {
    /// Starts the stores of a conductor that has not run yet.
    pub(crate) fn start(mut conductor: Conductor) -> Self {
        conductor.watch();
        conductor.record_page_client();
        let mut host = Self::without_machines(conductor);
        host.carry_out();
        host
    }

    /// Goes on with the lecturer's own recorded run.
    pub(crate) fn take_over(run: Continued<Server>) -> Self {
        let mut host = Self::without_machines(run.conductor);
        for machine in run.machines {
            let store = machine.store;
            host.machine(store).disk = machine.disk;
            match machine.process {
                ContinuedProcess::Up(server) => host.machine(store).server = Some(server),
                ContinuedProcess::Starts { wants_image } => host.load(store, wants_image),
                ContinuedProcess::Loaded | ContinuedProcess::Down => {}
            }
            for write in &machine.writes {
                if host.write(store, write) {
                    host.conductor.disk_done(store, write.cycle);
                }
            }
            host.answers.extend(machine.late.map(|late| (store, late)));
        }
        host.close_round();
        host
    }

    fn without_machines(conductor: Conductor) -> Self {
        Self {
            judge: HistoryJudge::new(conductor.event().segment == 1),
            conductor,
            machines: BTreeMap::new(),
            answers: Vec::new(),
        }
    }

    /// What the embed would show now.
    pub(crate) fn frame(&mut self) -> Frame {
        for event in self.conductor.take_history().events {
            self.judge.take(&event);
        }
        let mut frame = self.conductor.frame();
        frame.checks.history = self.judge.check();
        frame
    }

    pub(crate) fn act(&mut self, action: Action) -> Result<(), Misuse> {
        check_rules::<Server>(&RULE_REGISTRIES, &action)?;
        self.conductor.act(action)?;
        self.carry_out();
        Ok(())
    }

    /// Opens the next round up to `until`. Returns false if there is none. Then the clock shows
    /// `until`.
    pub(crate) fn open_round(&mut self, until: VirtualTime) -> bool {
        self.open(|conductor| conductor.next(until))
    }

    /// Opens a round with a single event. Returns false if there is none.
    pub(crate) fn step(&mut self) -> bool {
        self.open(Conductor::step_one)
    }

    fn open(&mut self, next: impl Fn(&mut Conductor) -> Next) -> bool {
        loop {
            match next(&mut self.conductor) {
                Next::Round(round) => {
                    self.hand_out(round);
                    return true;
                }
                Next::Held(owed) => self.give_up(owed),
                Next::Idle { .. } => return false,
            }
        }
    }

    /// Gives the conductor all answers of the open round.
    pub(crate) fn close_round(&mut self) {
        while let Some((store, _)) = self.answers.first() {
            self.answer(*store);
        }
    }

    /// Gives the conductor the answer of one store, if the open round waits for it.
    pub(crate) fn answer(&mut self, store: StoreId) {
        let Some(nth) = self.answers.iter().position(|(from, _)| *from == store) else {
            return;
        };
        let (_, output) = self.answers.remove(nth);
        let is_lost = self.conductor.crashes_at_vote(store) && has_voted(&output);
        let write = output.write.as_ref();
        let durable = write.filter(|write| !is_lost && self.write(store, write));
        let (durable, stops) = (durable.map(|write| write.cycle), output.stop.is_some());
        self.conductor.answer(store, output);
        self.carry_out();
        if let Some(cycle) = durable {
            self.conductor.disk_done(store, cycle);
        }
        if stops {
            self.end_process(store);
        }
    }

    fn hand_out(&mut self, round: Round) {
        // An event of this round may have ended a store.
        self.carry_out();
        for delivery in &round.deliveries {
            let mut output = self.conductor.take_spare();
            let machine = self.machine(delivery.store);
            machine.call(&delivery.request, &mut output);
            self.answers.push((delivery.store, output));
        }
        self.conductor.reuse(round);
    }

    /// Nothing that is missing now will come by itself.
    fn give_up(&mut self, owed: Vec<Owed>) {
        for owed in owed {
            match owed {
                Owed::Answer { store } => self.conductor.store_late(store),
                Owed::Disk { store, cycle } => self.conductor.disk_late(store, cycle),
                Owed::Load { store } => self.conductor.load_late(store),
            }
        }
        self.carry_out();
    }

    fn carry_out(&mut self) {
        for effect in self.conductor.take_effects() {
            match effect {
                HostEffect::Crash { store } => self.end_process(store),
                HostEffect::Load { store, image, .. } => self.load(store, image),
                HostEffect::Fill { full: true, .. } => {}
                HostEffect::Fill { store, full: false } => {
                    let machine = self.machine(store);
                    if let Some(write) = machine.refused.take() {
                        machine.disk.apply(&write);
                        self.conductor.disk_done(store, write.cycle);
                    }
                }
                HostEffect::Corrupt { store, nth } => {
                    self.machine(store).disk.corrupt_row(nth);
                }
                HostEffect::Wipe { store, .. } => drop(self.machines.remove(&store)),
            }
        }
    }

    fn load(&mut self, store: StoreId, wants_image: bool) {
        let image = self.machine(store).disk.image();
        match rows::last_cycle(&image) {
            Ok(cycle) => {
                let image = wants_image.then_some(image);
                self.conductor.loaded(store, cycle, image);
            }
            Err(stop) => {
                self.conductor.load_failed(store, stop);
                self.carry_out();
            }
        }
    }

    /// Returns whether the write is durable.
    fn write(&mut self, store: StoreId, write: &Arc<DiskWrite>) -> bool {
        let is_full = self.conductor.is_disk_full(store);
        match is_full {
            true => self.machine(store).refused = Some(Arc::clone(write)),
            false => self.machine(store).disk.apply(write),
        }
        !is_full
    }

    fn end_process(&mut self, store: StoreId) {
        self.answers.retain(|(from, _)| *from != store);
        let machine = self.machine(store);
        (machine.server, machine.refused) = (None, None);
    }

    fn machine(&mut self, store: StoreId) -> &mut Machine {
        self.machines.entry(store).or_default()
    }
}

impl Machine {
    fn call(&mut self, request: &StoreRequest, output: &mut Output) {
        match request {
            StoreRequest::Boot { config, now, event } => {
                let image = self.disk.image();
                match Server::boot(config, &RULE_REGISTRIES, &image, *now, *event, output) {
                    Ok(server) => self.server = Some(server),
                    Err(stop) => {
                        output.clear();
                        output.stop = Some(stop);
                    }
                }
            }
            StoreRequest::Handle(envelope) => {
                let server = self.server.as_mut().expect("a store boots first");
                server.handle(envelope, output);
            }
        }
    }
}
