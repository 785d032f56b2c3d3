//! A pool of child workers that run the tests in parallel during a bug search.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use gloo_timers::callback::Interval;
use js_sys::WebAssembly::{self, Module};
use js_sys::{Date, Uint8Array};
use port::Client;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;

use lab::{FromRunner, Program, Refusal, RunResult, Schedule, Search, ToRunner, limit_memory};

const RUNNER_ROLE: &str = "runner";
/// Maximum number of workers. Each one uses up to 150 MB.
const MAX_WORKERS: usize = 8;
/// Interval between checks for unresponsive workers, in wall-clock milliseconds.
const WATCHDOG_INTERVAL_MS: u32 = 1_000;
/// Number of watchdog checks without a message after which a worker is terminated. Counting checks
/// instead of elapsed time avoids false timeouts after the computer sleeps.
const MAX_MISSED_CHECKS: u32 = 30;
/// Wall-clock milliseconds after which a run counts as slow. TinyKV's tests take much longer.
const SLOW_RUN_MS: f64 = 3_000.0;
const SLOW_TINYKV_RUN_MS: f64 = 30_000.0;

#[derive(Debug)]
pub(super) enum Event {
    /// The file is valid. The search starts with [`Pool::select`].
    Opened(Rc<Program>),
    /// The file was rejected.
    Refused(Refusal),
    /// A run or the whole search has finished.
    Progress,
    /// The run that the page requested has finished.
    Shown(Box<RunResult>),
    /// A worker did not start, or a message could not be decoded.
    NoWorker(String),
}

/// Workers that run the tests of one program. They are terminated when the last handle is dropped.
#[derive(Clone)]
pub(super) struct Pool(Rc<Inner>);

struct Inner {
    emit: Box<dyn Fn(Event)>,
    state: RefCell<State>,
}

#[derive(Default)]
struct State {
    module: Option<Module>,
    program: Option<Rc<Program>>,
    search: Option<Search>,
    /// The pool of the previous build. It keeps running until the new program has been validated.
    earlier: Option<Pool>,
    /// Whether a worker has died because the browser ran out of memory.
    is_memory_full: bool,
    is_stopped: bool,
    /// A run that the page wants to show. It takes priority over the runs of the search.
    wanted: Option<Schedule>,
    /// Ordered by ID.
    workers: Vec<Worker>,
    watchdog: Option<Interval>,
}

/// A worker and its current run.
struct Worker {
    client: Client<ToRunner, FromRunner>,
    /// Identifies the worker in callbacks, because its index in `workers` can change.
    id: u32,
    run: Option<Running>,
}

#[derive(Clone, Copy)]
struct Running {
    schedule: Schedule,
    /// Whether the page has requested this run, rather than the search.
    is_shown: bool,
    started_ms: f64,
    /// Number of watchdog checks since the worker's last message.
    missed_checks: u32,
    virtual_ms: u64,
}

impl Pool {
    /// Creates a pool for the WebAssembly program in `file`. Runs that exposed a bug in the
    /// `earlier` pool are scheduled first. The `earlier` pool is closed once `file` has been
    /// validated.
    pub(super) fn open(
        file: &[u8],
        earlier: Option<&Self>,
        emit: impl Fn(Event) + 'static,
    ) -> Self {
        let state = State { earlier: earlier.cloned(), ..State::default() };
        let inner = Rc::new(Inner { emit: Box::new(emit), state: RefCell::new(state) });
        let opening = Rc::clone(&inner);
        let compiled = WebAssembly::compile(&Uint8Array::from(limit_memory(file).as_slice()));
        spawn_local(async move {
            let module = compiled.await;
            match module.and_then(JsCast::dyn_into).ok() {
                Some(module) => {
                    opening.state.borrow_mut().module = Some(module);
                    // The first worker validates the module before the search starts.
                    opening.add_worker();
                }
                None => (opening.emit)(Event::Refused(Refusal::NoModule)),
            }
        });
        Self(inner)
    }

    /// Terminates all workers. Returns the program and its search results, so that the next build
    /// can rerun the failed schedules first.
    fn close(&self) -> Option<(Rc<Program>, Search)> {
        let mut state = self.0.state.borrow_mut();
        state.workers.clear();
        state.watchdog = None;
        state.program.take().zip(state.search.take())
    }

    /// Returns the current status and results of the bug search.
    pub(super) fn search_status(&self) -> crate::Search {
        let state = self.0.state.borrow();
        let progress = state.search.as_ref().map(Search::progress);
        let has_runs = state.workers.iter().any(|worker| worker.run.is_some());
        crate::Search {
            progress: progress.cloned().unwrap_or_default(),
            // A stopped pool still runs the schedules that the page wants to show.
            is_running: has_runs && !state.is_stopped,
            workers: state.workers.len() as u32,
            is_memory_full: state.is_memory_full,
        }
    }

    /// Cancels the search's active runs and starts no new ones.
    pub(super) fn stop(&self) {
        {
            let mut state = self.0.state.borrow_mut();
            state.is_stopped = true;
            state.workers.retain(|worker| worker.run.is_some());
            state.cancel_runs(|_| true);
        }
        (self.0.emit)(Event::Progress);
    }

    /// Starts or resumes the search with all tests except `skipped`.
    pub(super) fn select(&self, skipped: BTreeSet<u16>) {
        {
            let mut state = self.0.state.borrow_mut();
            state.cancel_runs(|schedule| skipped.contains(&schedule.test));
            if let Some(search) = &mut state.search {
                search.skip_tests(skipped);
            }
        }
        self.resume(0);
    }

    /// Resumes the search and plans `more` additional runs.
    pub(super) fn resume(&self, more: u32) {
        {
            let mut state = self.0.state.borrow_mut();
            state.is_stopped = false;
            if let Some(search) = &mut state.search {
                search.extend(more);
            }
        }
        self.0.dispatch_runs();
        (self.0.emit)(Event::Progress);
    }

    /// Reruns a schedule for display. The result arrives as [`Event::Shown`].
    pub(super) fn rerun_schedule(&self, schedule: Schedule) {
        self.0.state.borrow_mut().wanted = Some(schedule);
        self.0.dispatch_runs();
    }
}

impl State {
    /// One worker per core, leaving one core free, and replacements for workers with slow runs.
    fn worker_limit(&self) -> usize {
        let cores = port::global_scope().navigator().hardware_concurrency();
        let extra = self.search.as_ref().map_or(0, Search::extra_workers);
        (cores as usize).saturating_sub(1).clamp(1, MAX_WORKERS) + extra
    }

    /// Terminates and requeues the search's matching runs. A run that the page requested continues,
    /// because the page is still waiting for it.
    fn cancel_runs(&mut self, matches: impl Fn(Schedule) -> bool) {
        let is_canceled = |worker: &mut Worker| {
            worker.run.is_some_and(|run| !run.is_shown && matches(run.schedule))
        };
        for worker in self.workers.extract_if(.., is_canceled) {
            if let (Some(run), Some(search)) = (worker.run, &mut self.search) {
                search.requeue(run.schedule);
            }
        }
    }

    /// Records the result of a run of the search. Returns the event that announces the result.
    fn finish_run(&mut self, run: Running, result: RunResult) -> Event {
        if run.is_shown {
            return Event::Shown(Box::new(result));
        }
        if let Some(search) = &mut self.search {
            search.record(result, (Date::now() - run.started_ms).max(0.0) as u64);
        }
        Event::Progress
    }

    /// Reports slow runs to the search, and returns whether to add workers for them.
    fn mark_slow_runs(&mut self) -> bool {
        let (Some(search), Some(program)) = (&mut self.search, &self.program) else {
            return false;
        };
        let slow_ms = if program.is_tinykv() { SLOW_TINYKV_RUN_MS } else { SLOW_RUN_MS };
        let before = search.extra_workers();
        for run in self.workers.iter().filter_map(|worker| worker.run) {
            if !run.is_shown && Date::now() - run.started_ms > slow_ms {
                search.mark_slow(run.schedule);
            }
        }
        search.extra_workers() > before && !self.is_memory_full
    }
}

impl Inner {
    /// Starts workers up to the limit, and assigns work to idle workers.
    fn dispatch_runs(self: &Rc<Self>) {
        let wanted = self.state.borrow().worker_limit();
        while self.state.borrow().workers.len() < wanted && self.add_worker() {}
        self.assign_runs();
    }

    /// Assigns work to all idle workers.
    fn assign_runs(&self) {
        let ids: Vec<u32> = self.state.borrow().workers.iter().map(|worker| worker.id).collect();
        for id in ids {
            self.assign_run(id);
        }
    }

    /// Spawns a worker and returns whether that succeeded.
    fn add_worker(self: &Rc<Self>) -> bool {
        let Some(module) = self.state.borrow().module.clone() else {
            return false;
        };
        let worker = port::spawn(RUNNER_ROLE);
        let mut state = self.state.borrow_mut();
        let id = state.workers.last().map_or(0, |worker| worker.id + 1);
        let inner = Rc::downgrade(self);
        let client = Client::new(worker, move |message| {
            if let Some(inner) = inner.upgrade() {
                inner.on_message(id, message);
            }
        });
        client.send_value(&module);
        state.workers.push(Worker { client, id, run: None });
        if state.watchdog.is_none() {
            state.watchdog = Some(self.start_watchdog());
        }
        true
    }

    /// Starts the periodic check for hung workers and slow runs.
    fn start_watchdog(self: &Rc<Self>) -> Interval {
        let inner = Rc::downgrade(self);
        Interval::new(WATCHDOG_INTERVAL_MS, move || {
            let Some(inner) = inner.upgrade() else {
                return;
            };
            inner.terminate_hung_workers();
            let needs_workers = inner.state.borrow_mut().mark_slow_runs();
            if needs_workers {
                inner.dispatch_runs();
            }
        })
    }

    fn on_message(self: &Rc<Self>, id: u32, message: Result<FromRunner, port::Error>) {
        match message {
            Ok(FromRunner::Opened(Ok(program))) => self.on_program_opened(id, program),
            Ok(FromRunner::Opened(Err(refusal))) => {
                self.state.borrow_mut().workers.clear();
                (self.emit)(Event::Refused(refusal));
            }
            Ok(FromRunner::Alive(virtual_ms)) => {
                let mut state = self.state.borrow_mut();
                let worker = state.workers.iter_mut().find(|worker| worker.id == id);
                if let Some(run) = worker.and_then(|worker| worker.run.as_mut()) {
                    run.missed_checks = 0;
                    run.virtual_ms = virtual_ms;
                }
            }
            Ok(FromRunner::Done(result)) => self.on_run_finished(id, *result),
            Err(port::Error::Crashed(_)) => self.on_worker_crashed(id),
            Err(error) => (self.emit)(Event::NoWorker(error.to_string())),
        }
    }

    fn on_program_opened(self: &Rc<Self>, id: u32, program: Program) {
        let mut state = self.state.borrow_mut();
        if state.program.is_some() {
            drop(state);
            return self.assign_run(id);
        }
        let earlier = state.earlier.take().and_then(|pool| pool.close());
        let earlier = earlier.as_ref().map(|(program, search)| (&**program, search));
        state.search = Some(Search::new(&program, earlier));
        let program = Rc::clone(state.program.insert(Rc::new(program)));
        drop(state);
        (self.emit)(Event::Opened(program));
    }

    /// Assigns the next run to an idle worker, or terminates the worker if there are too many.
    fn assign_run(&self, id: u32) {
        let state = &mut *self.state.borrow_mut();
        if state.wanted.is_none() && state.workers.len() > state.worker_limit() {
            return state.workers.retain(|worker| worker.id != id || worker.run.is_some());
        }
        let Some(search) = state.search.as_mut() else {
            return;
        };
        let worker = state.workers.iter_mut().find(|worker| worker.id == id);
        let Some(worker) = worker.filter(|worker| worker.run.is_none()) else {
            return;
        };
        let wanted = state.wanted.take();
        let is_shown = wanted.is_some();
        if !is_shown && state.is_stopped {
            return;
        }
        let Some(schedule) = wanted.or_else(|| search.next_run()) else {
            return;
        };
        worker.client.send(&search.request(schedule, is_shown));
        worker.run = Some(Running {
            schedule,
            is_shown,
            started_ms: Date::now(),
            missed_checks: 0,
            virtual_ms: 0,
        });
    }

    fn on_run_finished(self: &Rc<Self>, id: u32, result: RunResult) {
        let mut state = self.state.borrow_mut();
        let worker = state.workers.iter_mut().find(|worker| worker.id == id);
        let Some(run) = worker.and_then(|worker| worker.run.take()) else {
            return;
        };
        let event = state.finish_run(run, result);
        let has_more_runs = state.search.as_mut().is_some_and(Search::plan_shorter_runs);
        drop(state);
        if has_more_runs {
            self.dispatch_runs();
        } else {
            self.assign_run(id);
        }
        (self.emit)(event);
    }

    /// Removes a crashed worker and requeues its run. The crash is assumed to mean that the browser
    /// ran out of memory.
    fn on_worker_crashed(self: &Rc<Self>, id: u32) {
        let mut state = self.state.borrow_mut();
        let Some(index) = state.workers.iter().position(|worker| worker.id == id) else {
            return;
        };
        state.is_memory_full = true;
        match (state.workers.remove(index).run, &mut state.search) {
            (Some(run), _) if run.is_shown => state.wanted = Some(run.schedule),
            (Some(run), Some(search)) => search.requeue(run.schedule),
            _ => {}
        }
        let is_page_waiting = state.wanted.is_some() || state.search.is_none();
        let is_stuck = state.workers.is_empty() && is_page_waiting;
        drop(state);
        // A replacement would probably crash too, so only the remaining workers continue.
        self.assign_runs();
        (self.emit)(Event::Progress);
        if is_stuck {
            (self.emit)(Event::NoWorker("out of memory".to_owned()));
        }
    }

    /// Terminates workers whose program never yields, and records those runs as hangs.
    fn terminate_hung_workers(self: &Rc<Self>) {
        let silent: Vec<Running> = {
            let state = &mut *self.state.borrow_mut();
            let silent = state.workers.extract_if(.., |worker| {
                worker.run.as_mut().is_some_and(|run| {
                    run.missed_checks += 1;
                    run.missed_checks > MAX_MISSED_CHECKS
                })
            });
            silent.filter_map(|worker| worker.run).collect()
        };
        if silent.is_empty() {
            return;
        }
        for run in silent {
            let result = RunResult::hung(run.schedule, run.virtual_ms);
            let event = self.state.borrow_mut().finish_run(run, result);
            (self.emit)(event);
        }
        (self.emit)(Event::Progress);
        self.dispatch_runs();
    }
}
