//! An open cluster, driven in real time.
//!
//! Each call of [`Live::drive`] does what is possible now and sets one timer for what comes next.
//! It is called after messages from the page, messages from stores, and that timer.

use std::rc::{Rc, Weak};

use cluster::{
    Conductor, HostEffect, MemoryHost, Next, Report, Round, Server, StoreRequest, check_rules,
    report_late,
};
use gloo_timers::callback::Timeout;
use mutants::RULE_REGISTRIES;
use protocol::{DiskKind, FromConductor, Hook, Notice, Run, ToConductor};
use types::{
    action::{Acted, Action, Misuse},
    frame::{ARRIVED_SHOWN, FactFrame, MessageFrame, Owed, Pace},
    id::{Incarnation, StoreId},
    io::Stop,
    sorted::{SortedMap, SortedSet},
    time::VirtualTime,
    view::{Fact, FactBody},
};

use super::{
    ConductorWorker, PAGE,
    autosave::Autosave,
    clock::{Clock, Meter},
    disk_faults::{DiskFault, DiskFaults},
    hook_of, notice,
    open::ClusterHandle,
    queries::PendingQueries,
    replay_worker::ReplayWorker,
    runs,
    script::{Followed, Scripts},
};
use crate::wire::{FromReplay, FromStore, Open, StoreDisk, ToReplay, ToStore};

/// A store or disk that has not answered for this long is late, in real microseconds.
const LATE_US: u64 = 100_000;
/// A cluster that is opening waits longer for its stores' disks. There is nothing to hold up yet,
/// and a late start would change the run of a seed.
const OPENING_LATE_US: u64 = 3_000_000;
/// Real time between two beats, in microseconds. All events of a beat happen together at its end
/// and share one frame. Waking the machine costs more than the events do.
const BEAT_US: u64 = 30_000;
/// How much longer a beat is while the page still plays the last frame, in real microseconds. The
/// page asks for the next one after 145 ms, which is about the length of both together.
const UNSEEN_US: u64 = 120_000;
/// Like [`BEAT_US`], while the page is hidden.
const HIDDEN_BEAT_US: u64 = 1_000_000;
/// After so much virtual time without news, an idle cluster rests while the page is hidden, in
/// microseconds.
const QUIET_US: u64 = 10_000_000;
/// The shortest real time between two frames, in microseconds.
const FRAMES_APART_US: u64 = 15_000;
/// The same while rounds follow each other without a pause. A later frame then shows a quieter
/// moment.
const BUSY_FRAMES_APART_US: u64 = 2 * BEAT_US;
/// The same while the page is hidden: normally, and while so much happens that a frame would soon
/// be full.
const HIDDEN_FRAMES_APART_US: u64 = 5_000_000;
const HIDDEN_BUSY_FRAMES_APART_US: u64 = 1_000_000;
/// The page shows what the clock waits for only after this time, in real microseconds.
const HELD_SHOWN_US: u64 = 10_000;
/// The stores of a simulated cluster answer at once. After this time, in real microseconds, the
/// conductor handles what the page has sent meanwhile.
const SIMULATED_TURNS_US: u64 = 30_000;
const OPENING_SHOWN_US: u64 = 1_000_000;

/// A running cluster.
pub(super) struct Live {
    pub(super) host: Weak<ConductorWorker>,
    pub(super) handle: Rc<ClusterHandle>,
    pub(super) conductor: Conductor,
    pub(super) queries: PendingQueries,
    pub(super) autosave: Autosave,
    pub(super) replay: ReplayWorker,
    /// Whether the page was informed of a violation.
    is_violated: bool,
    /// The stores and disks of a simulated cluster. Otherwise only the disks that are not in
    /// IndexedDB, because they must survive the workers of their stores.
    pub(super) memory: MemoryHost<Server>,
    pub(super) disk_faults: DiskFaults,
    /// The stores for which the browser has no storage left, and the cluster itself (`None`).
    pub(super) starved: SortedSet<Option<StoreId>>,
    pub(super) clock: Clock,
    meter: Meter,
    /// How many single events the page has asked for.
    steps: u32,
    /// What the clock waits for, and since when, in real microseconds.
    waits: SortedMap<Owed, u64>,
    frames: Frames,
    /// When somebody last did something, or a store last reported more than a heartbeat.
    news_at: VirtualTime,
    /// When the next event is due; absent if unknown.
    next_at: Option<VirtualTime>,
    /// The earliest next beat, in real microseconds.
    beat_us: u64,
    /// Whether the stores run in this worker.
    pub(super) is_simulated: bool,
    pub(super) scripts: Scripts,
    /// What happened during a script, and the page does not know yet.
    pub(super) facts: Vec<FactFrame>,
    pub(super) arrived: Vec<MessageFrame>,
    /// Whether there is more to do at once.
    is_busy: bool,
    /// The next timer, with its time in real microseconds.
    timer: Option<(u64, Timeout)>,
}

/// Which frames the page has received.
#[derive(Debug)]
struct Frames {
    /// Whether the page is visible.
    seen: bool,
    /// Whether the page has processed the last frame.
    credit: bool,
    /// Whether anything has changed since the last frame.
    stale: bool,
    /// When the last frame was sent, in real microseconds.
    left_us: Option<u64>,
}

impl Live {
    pub(super) fn new(
        host: Weak<ConductorWorker>,
        handle: Rc<ClusterHandle>,
        conductor: Conductor,
    ) -> Self {
        let is_simulated = host
            .upgrade()
            .is_some_and(|it| it.pool.borrow().is_simulated());
        let clock = Clock::new(conductor.now(), port::real_us(), is_simulated);
        let segment = conductor.event().segment;
        let autosave = Autosave::new(segment);
        let replay = ReplayWorker::new(host.clone(), segment == 1, is_simulated);
        Self {
            host,
            handle,
            conductor,
            queries: PendingQueries::default(),
            autosave,
            replay,
            is_violated: false,
            memory: MemoryHost::new(RULE_REGISTRIES),
            disk_faults: DiskFaults::default(),
            starved: SortedSet::new(),
            clock,
            meter: Meter::default(),
            steps: 0,
            waits: SortedMap::new(),
            frames: Frames {
                seen: true,
                credit: true,
                stale: true,
                left_us: None,
            },
            news_at: VirtualTime::ZERO,
            next_at: None,
            beat_us: 0,
            is_simulated,
            scripts: Scripts::default(),
            facts: Vec::new(),
            arrived: Vec::new(),
            is_busy: false,
            timer: None,
        }
    }

    pub(super) fn handle(&self) -> Rc<ClusterHandle> {
        Rc::clone(&self.handle)
    }

    /// Starts the stores that should be up. Nothing happens before [`Live::drive`].
    pub(super) fn begin(&mut self) {
        let effects = self.conductor.begin();
        self.carry_out(effects);
        if let Some(host) = self.host.upgrade() {
            host.pool.borrow_mut().terminate_spares();
        }
    }

    /// Handles a message from the page.
    pub(super) fn on_message(&mut self, message: ToConductor) {
        match message {
            ToConductor::Act { ask, action } => self.act(ask, action),
            ToConductor::Run(run) => self.run(run),
            ToConductor::Query { ask, query } => self.ask(ask, query),
            ToConductor::Replay { ask, job } => self.replay.want(ask, job),
            ToConductor::EndReplay => self.replay.end("it was ended"),
            ToConductor::Watch { ask, run } => self.replay.open(ask, run),
            ToConductor::EndWatch => self.replay.end_watch(),
            ToConductor::Delete(cluster) => self.show_storage(Some(cluster)),
            ToConductor::Hook(Hook::BusyReplay { ms }) => {
                self.replay.send(&ToReplay::BusyLoop { ms });
            }
            ToConductor::Hook(Hook::PanicReplay) => self.replay.send(&ToReplay::Panic),
            ToConductor::Credit => self.frames.credit = true,
            ToConductor::Seen(seen) => self.see(seen),
            ToConductor::Script {
                lines,
                sequel,
                line_numbers,
                at,
            } => self.begin_script(lines, sequel, &line_numbers, at),
            ToConductor::Show(region) => {
                self.conductor.show(region);
                self.frames.stale = true;
            }
            ToConductor::Hook(hook) => {
                if let Some((store, message)) = hook_of(hook) {
                    self.send(store, &message);
                }
            }
            // The page has opened the cluster already.
            ToConductor::Open { .. } => notice(Notice::Refused {
                reason: "a cluster is open already".to_owned(),
            }),
            ToConductor::Renew { .. } => unreachable!("renewing ends this cluster first"),
        }
        self.drive();
    }

    fn act(&mut self, ask: protocol::AskId, action: Action) {
        // From here on, it is the reader's run.
        self.leave_script();
        let result = self.carry_out_action(action);
        self.autosave.want();
        self.frames.stale = true;
        // The action takes effect now, not at the end of this beat.
        self.beat_us = 0;
        PAGE.send(&FromConductor::Acted { ask, result });
    }

    pub(super) fn carry_out_action(&mut self, action: Action) -> Result<Acted, Misuse> {
        let known = check_rules::<Server>(&RULE_REGISTRIES, &action);
        let result = known.and_then(|()| self.conductor.act(action));
        // Its consequences may come later.
        self.news_at = self.conductor.now();
        let effects = self.conductor.take_effects();
        self.carry_out(effects);
        result
    }

    /// Notes whether the page is visible.
    fn see(&mut self, seen: bool) {
        let real = port::real_us();
        self.frames.seen = seen;
        if self.clock.is_running() {
            // Events that waited while the page was hidden happen now, and the page gets a frame of
            // the result.
            self.begin_beat(real);
            self.frames.left_us = Some(real);
        }
        self.clock.set_hidden(!seen);
        if !seen {
            // A hidden page may soon be closed.
            self.autosave.want();
        }
    }

    pub(super) fn run(&mut self, run: Run) {
        let (now, real) = (self.conductor.now(), port::real_us());
        match run {
            Run::Speed(permille) => self.clock.set_speed(permille, now, real),
            Run::Step => self.steps += u32::from(!self.clock.is_running()),
            Run::Play | Run::Pause | Run::Until(_) => {}
        }
        if let Some(running) = runs(run) {
            self.conductor.run_until(match run {
                Run::Until(until) => Some(until),
                Run::Play | Run::Pause | Run::Step | Run::Speed(_) => None,
            });
            self.clock.set_running(running, now, real);
            self.meter.clear();
            self.steps = 0;
            // While virtual time is paused, the clock waits for nothing.
            self.waits.clear();
            self.autosave.want();
        }
        self.frames.stale = true;
    }

    pub(super) fn send(&self, store: StoreId, message: &ToStore) -> bool {
        let host = self.host.upgrade();
        host.is_some_and(|host| host.pool.borrow().send(store, message))
    }

    /// The incarnation of a store's worker; `None` if the store has no worker.
    pub(super) fn incarnation(&self, store: StoreId) -> Option<Incarnation> {
        let host = self.host.upgrade()?;
        let pool = host.pool.borrow();
        pool.incarnation(store)
    }

    fn terminate(&mut self, store: StoreId) {
        if let Some(host) = self.host.upgrade() {
            host.pool.borrow_mut().terminate(store);
        }
        self.queries.silence(store);
        self.memory.crash(store);
        self.disk_faults.cancel_start(store);
        self.note_storage(Some(store), false);
    }

    /// Handles a message from a store's worker.
    pub(super) fn on_store_message(&mut self, store: StoreId, message: FromStore) {
        match message {
            FromStore::Report(report) => self.deliver(store, report),
            FromStore::Durable(cycle) => {
                self.conductor.disk_done(store, cycle);
                self.note_storage(Some(store), false);
            }
            FromStore::StorageFull => self.note_storage(Some(store), true),
            FromStore::DiskRefused { reason } => notice(Notice::DiskRefused { store, reason }),
            FromStore::Ended(stop) => self.die(store, stop),
            FromStore::View(question, view) => self.queries.view(question, view),
            FromStore::Hash(question, hash) => self.queries.hash(question, hash),
        }
        self.drive();
    }

    fn deliver(&mut self, store: StoreId, report: Report) {
        // Each heartbeat resets timers.
        let is_news = |fact: &Fact| !matches!(fact.body, FactBody::TimerReset { .. });
        if matches!(&report, Report::Answer(output) if output.facts.iter().any(is_news)) {
            self.news_at = self.conductor.now();
        }
        let stop = self.memory.deliver(&mut self.conductor, store, report);
        let effects = self.conductor.take_effects();
        self.carry_out(effects);
        if let Some(stop) = stop {
            self.on_store_stopped(store, stop);
        }
        self.frames.stale = true;
    }

    fn die(&mut self, store: StoreId, stop: Stop) {
        self.conductor.died(store, stop.clone());
        self.on_store_stopped(store, stop);
    }

    /// Handles a store that stopped itself.
    fn on_store_stopped(&mut self, store: StoreId, stop: Stop) {
        self.terminate(store);
        let effects = self.conductor.take_effects();
        self.carry_out(effects);
        self.autosave.want();
        self.frames.stale = true;
        notice(Notice::StoreStopped { store, stop });
    }

    pub(super) fn carry_out(&mut self, effects: Vec<HostEffect>) {
        for effect in effects {
            match effect {
                HostEffect::Crash { store } => self.terminate(store),
                HostEffect::Load {
                    store,
                    incarnation,
                    image,
                } if !self.is_simulated => {
                    self.load(store, incarnation, image);
                    continue;
                }
                HostEffect::Load { .. } => {}
                HostEffect::Fill { store, full } => {
                    self.send(store, &ToStore::Fill(full));
                }
                HostEffect::Corrupt { store, nth } => {
                    self.inject_disk_fault(store, store, DiskFault::Spoil(nth));
                }
                HostEffect::Wipe { store, replacement } => {
                    self.inject_disk_fault(store, replacement, DiskFault::Wipe);
                }
            }
            self.memory.carry_out(&mut self.conductor, effect);
        }
    }

    /// Starts a store's worker on its disk.
    pub(super) fn load(&mut self, store: StoreId, incarnation: Incarnation, wants_image: bool) {
        if self
            .disk_faults
            .delays_start(store, incarnation, wants_image)
        {
            return;
        }
        let disk = match self.handle.disks {
            DiskKind::IndexedDb => StoreDisk::IndexedDb {
                may_create: self.conductor.now() == VirtualTime::ZERO,
            },
            DiskKind::Memory { .. } | DiskKind::Simulated => {
                StoreDisk::Memory(self.memory.open_disk(store).image())
            }
        };
        let open = Open {
            cluster: self.handle.cluster.clone(),
            store,
            incarnation,
            wants_image,
            disk,
        };
        let Some(host) = self.host.upgrade() else {
            return;
        };
        let assigned = match self.disk_faults.unreadable.get(&store) {
            Some(stop) => Err(stop.clone()),
            None => {
                let assigned = host.pool.borrow_mut().assign(open);
                assigned.map_err(|error| Stop::Panic {
                    message: error.to_string(),
                })
            }
        };
        if self.conductor.is_disk_full(store) {
            self.send(store, &ToStore::Fill(true));
        }
        if let Err(stop) = assigned {
            self.deliver(store, Report::LoadFailed(stop));
        }
    }

    /// Does everything that is possible now, and sets the timer for what comes next.
    pub(super) fn drive(&mut self) {
        let real = port::real_us();
        self.queries.give_up(real);
        if self.passes() && real >= self.beat_us {
            self.begin_beat(real);
        }
        self.is_busy = false;
        while !self.is_busy && self.turn(real) {
            // Yield only between rounds. An action between two answers would make the run depend on
            // real time in a way that the recording does not capture.
            let can_yield = self.is_simulated && !self.conductor.is_round_open();
            self.is_busy = can_yield && port::real_us() >= real + SIMULATED_TURNS_US;
        }
        self.show(real, FRAMES_APART_US);
        self.set_timer(real);
    }

    /// Lets the messages come first that have arrived already.
    pub(super) fn drive_soon(&mut self) {
        self.is_busy = true;
        self.set_timer(port::real_us());
    }

    fn begin_beat(&mut self, real: u64) {
        let now = self.conductor.now();
        self.clock.read(now, real);
        self.meter.note(now, real);
        let beat = if self.frames.seen {
            BEAT_US
        } else {
            HIDDEN_BEAT_US
        };
        self.beat_us = real + beat;
        self.frames.stale = true;
    }

    /// Does one thing. Returns whether there may be more to do at once.
    fn turn(&mut self, real: u64) -> bool {
        if let Some((store, report)) = self.memory.next_report() {
            self.deliver(store, report);
            return true;
        }
        if self.conductor.is_round_open() {
            let owed = self.conductor.owed_answers();
            return self.wait_for(owed, real);
        }
        self.judge();
        if self.clock.is_running() && self.frames.seen {
            self.replay.follow(real);
        }
        self.serve_replay();
        // Under load, there is almost no other moment without an open round.
        self.save(real);
        self.show(real, BUSY_FRAMES_APART_US);
        // Hashes must belong to one moment, so nothing starts until all of them have arrived.
        if self.ask_for_hashes(real) {
            return false;
        }
        let next = match self.follow_script() {
            Followed::Acted => return true,
            Followed::Until(until) => self.conductor.next(until),
            Followed::None if self.clock.is_running() => self.conductor.next(self.clock.target()),
            Followed::None if self.steps > 0 => self.conductor.step_one(),
            // A resumed cluster starts its stores even while paused, so that they can be inspected.
            Followed::None if self.conductor.is_restarting() => self
                .conductor
                .next(self.conductor.next_at().unwrap_or_default()),
            Followed::None => {
                // The last round before a pause may have left entries here.
                self.waits.clear();
                self.next_at = None;
                return false;
            }
        };
        match next {
            Next::Round(round) => {
                self.hand_out(round);
                true
            }
            Next::Held(owed) => self.wait_for(owed, real),
            Next::Idle { next_at } => {
                self.next_at = next_at;
                self.steps = 0;
                self.waits.clear();
                self.scripts.is_preparing || self.conductor.now() < self.clock.target()
            }
        }
    }

    /// Handles a message from the replay worker.
    pub(super) fn on_replay_message(&mut self, message: Result<FromReplay, port::Error>) {
        match message {
            Ok(message) => self.replay.on_message(message),
            Err(error) => self.replay.fail(&error.to_string()),
        }
        self.frames.stale = true;
        self.drive();
    }

    /// Passes the clients' history to the replay worker. After an invariant violation, it pauses
    /// virtual time and informs the page.
    fn judge(&mut self) {
        self.replay.watch(self.conductor.take_history());
        if self.conductor.take_reached() {
            self.run(Run::Pause);
        }
        let Some(violation) = self.conductor.violation().filter(|_| !self.is_violated) else {
            return;
        };
        let violation = Box::new(violation.clone());
        self.is_violated = true;
        self.run(Run::Pause);
        PAGE.send(&FromConductor::Violated(violation));
    }

    fn hand_out(&mut self, round: Round) {
        self.steps = self.steps.saturating_sub(1);
        self.waits.clear();
        self.frames.stale = true;
        let effects = self.conductor.take_effects();
        self.carry_out(effects);
        let boots = |request: &StoreRequest| matches!(request, StoreRequest::Boot { .. });
        // The user waits for a booting store, so the page gets a frame as soon as it is up.
        self.frames.credit |= round.deliveries.iter().any(|it| boots(&it.request));
        if self.is_simulated {
            return self.memory.hand_out(&mut self.conductor, round);
        }
        for delivery in round.deliveries {
            let store = delivery.store;
            assert_eq!(
                self.incarnation(store),
                Some(delivery.incarnation),
                "the worker of {store} is of another life"
            );
            let call = match self.conductor.crashes_at_vote(store) {
                true => ToStore::CallAndCrashAtVote,
                false => ToStore::Call,
            };
            self.send(store, &call(delivery.request));
        }
    }

    /// Notes what the clock waits for, and marks as late whatever took too long. Returns whether
    /// anything became late.
    fn wait_for(&mut self, owed: Vec<Owed>, real: u64) -> bool {
        let owed: SortedSet<Owed> = owed.into_iter().collect();
        self.waits.retain(|wait, _| owed.contains(wait));
        for wait in owed {
            self.waits.entry(wait).or_insert(real);
        }
        let patience = self.patience_us();
        let due = |since: &u64| real.saturating_sub(*since) >= patience;
        let late = self.waits.iter().filter(|(_, since)| due(since));
        let late: Vec<Owed> = late.map(|(owed, _)| *owed).collect();
        for owed in &late {
            self.waits.remove(owed);
            report_late(&mut self.conductor, *owed);
            self.frames.stale = true;
        }
        let effects = self.conductor.take_effects();
        self.carry_out(effects);
        !late.is_empty()
    }

    /// How long the clock waits for a store or a disk, in real microseconds.
    const fn patience_us(&self) -> u64 {
        if self.is_simulated {
            // All answers have been handled, so what is still missing will not come by itself.
            0
        } else if self.conductor.event().seq == 0 {
            OPENING_LATE_US
        } else {
            LATE_US
        }
    }

    /// Sends a frame if there is something new and `apart_us` have passed since the last one.
    fn show(&mut self, real: u64, apart_us: u64) {
        if self.show_at(apart_us).is_none_or(|at| real < at) {
            return;
        }
        self.frames.credit = false;
        self.frames.stale = false;
        self.frames.left_us = Some(real);
        let mut frame = self.conductor.frame();
        frame.facts.splice(..0, self.facts.drain(..));
        frame.arrived.splice(..0, self.arrived.drain(..));
        let too_many = frame.arrived.len().saturating_sub(ARRIVED_SHOWN);
        frame.arrived.drain(..too_many);
        frame.pace = self.pace(real);
        frame.checks.history = self.replay.check();
        PAGE.send(&FromConductor::Frame(Box::new(frame)));
    }

    /// Sends a frame now, even if the page has not processed the last one.
    pub(super) fn show_at_once(&mut self) {
        (self.frames.credit, self.frames.stale) = (true, true);
        self.frames.left_us = None;
        self.show(port::real_us(), 0);
    }

    /// When the next frame may be sent, in real microseconds. Absent if nothing changed or the page
    /// has not processed the last frame. It waits for a round that is about to close.
    fn show_at(&self, apart_us: u64) -> Option<u64> {
        let frames = &self.frames;
        let round = self.conductor.is_round_open();
        // A round of simulated stores closes soon. During the first one they are still starting.
        if !(frames.credit && frames.stale) || self.is_simulated && round {
            return None;
        }
        let apart_us = if frames.seen {
            apart_us
        } else if self.conductor.has_much_to_show() {
            HIDDEN_BUSY_FRAMES_APART_US
        } else {
            HIDDEN_FRAMES_APART_US
        };
        let next = frames.left_us.map_or(0, |left| left + apart_us);
        let since = self.waits.values().min().filter(|_| round);
        Some(since.map_or(next, |since| next.max(since + HELD_SHOWN_US)))
    }

    fn pace(&self, real: u64) -> Pace {
        let running = self.clock.is_running();
        let held = self.waits.iter().min_by_key(|(_, since)| **since);
        // While a cluster opens, loading disks is normal and not shown as a delay.
        let is_opening = self.conductor.event().seq == 0;
        let shown_us = if is_opening {
            OPENING_SHOWN_US
        } else {
            HELD_SHOWN_US
        };
        let held = held.filter(|(_, since)| real.saturating_sub(**since) >= shown_us);
        let reached = self.meter.permille(self.conductor.now(), real);
        Pace {
            running,
            asked_permille: self.clock.permille(),
            reached_permille: if running { reached } else { 0 },
            real_ms: real / 1_000,
            held_by: held.map(|(owed, _)| *owed),
        }
    }

    /// Sets the timer for what comes next. An earlier timer stays: waking once for nothing costs
    /// less than setting a new timer after each answer.
    fn set_timer(&mut self, real: u64) {
        let Some(wake) = self.next_wake() else {
            self.timer = None;
            return;
        };
        if self.timer.as_ref().is_some_and(|(at, _)| *at <= wake) {
            return;
        }
        let us = wake.saturating_sub(real);
        let ms = u32::try_from(us.div_ceil(1_000)).unwrap_or(u32::MAX);
        let host = self.host.clone();
        let timeout = Timeout::new(ms, move || {
            if let Some(host) = host.upgrade() {
                host.with_live(|live| {
                    live.timer = None;
                    live.drive();
                });
            }
        });
        self.timer = Some((wake, timeout));
    }

    /// When there is something to do, in real microseconds. Absent while virtual time is paused and
    /// everything is shown and saved.
    fn next_wake(&self) -> Option<u64> {
        if self.is_busy {
            return Some(0);
        }
        let patience = self.patience_us();
        let late = self.waits.values().min().map(|since| since + patience);
        let between = !self.conductor.is_round_open();
        let saving = self.autosave.deadline(self.passes(), self.is_seen());
        let next = self.next_at.map(|at| self.clock.due_us(at));
        let shown = self.frames.seen && self.frames.credit;
        let beat = if shown {
            Some(self.beat_us)
        } else {
            next.map(|at| at.max(self.beat_us + UNSEEN_US))
        };
        let passes = self.passes() && self.waits.is_empty();
        let wakes = [
            self.queries.deadline(),
            late,
            saving.filter(|_| between),
            beat.filter(|_| passes),
            self.show_at(FRAMES_APART_US),
        ];
        wakes.into_iter().flatten().min()
    }

    /// Whether virtual time passes. It rests while nobody looks and only heartbeats have happened
    /// for a while, so nobody misses anything.
    pub(super) fn passes(&self) -> bool {
        let is_quiet = self.conductor.now().since(self.news_at) >= QUIET_US;
        let rests = !self.frames.seen && is_quiet && self.conductor.is_idle();
        self.clock.is_running() && (!rests || self.scripts.is_preparing)
    }

    pub(super) const fn is_seen(&self) -> bool {
        self.frames.seen
    }

    pub(super) fn has_store(&self, store: StoreId) -> bool {
        self.conductor.stores().any(|known| known == store)
    }
}
