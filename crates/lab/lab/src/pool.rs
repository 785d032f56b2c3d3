//! The workers that carry out a search, for a page.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Interval;
use js_sys::WebAssembly::{self, Module};
use js_sys::{Date, Uint8Array};
use port::Client;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::Blob;

use crate::{
    FromRunner, Program, Progress, Refusal, RunResult, Schedule, Search, ToRunner, limit_memory,
};

/// The role of the workers, which is also the name of their program.
const ROLE: &str = "runner";
/// At most so many workers, because each one takes up to 150 MB.
const WORKERS_MAX: usize = 8;
/// How often the pool looks for silent workers, in real milliseconds.
const LOOK_MS: u32 = 1_000;
/// A worker that says nothing between so many looks is ended. A clock would blame the worker when a
/// laptop has slept.
const LOOKS_MAX: u32 = 30;

/// What the page learns. Everything else is asked for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// The file is good, and the search runs.
    Opened,
    /// The file is not run.
    Refused(Refusal),
    /// A run has ended, or the search has.
    Progress,
    /// The run that the page wanted to see.
    Shown(Box<RunResult>),
    /// A worker did not start, or a message could not be decoded.
    NoWorker(String),
}

/// Workers that run the tests of one program. They end with the last handle.
#[derive(Clone)]
pub struct Pool(Rc<Inner>);

struct Inner {
    /// The address of `worker.js`.
    script: String,
    tell: Box<dyn Fn(Event)>,
    state: RefCell<State>,
}

#[derive(Default)]
struct State {
    module: Option<Module>,
    program: Option<Rc<Program>>,
    search: Option<Search>,
    /// The pool of the build before this one. It goes on until this one is opened.
    earlier: Option<Pool>,
    /// Whether a worker has ended by itself: the browser had no memory for it.
    is_memory_full: bool,
    is_stopped: bool,
    /// A run that the page wants to see, and which comes next.
    wanted: Option<Schedule>,
    workers: Vec<Worker>,
    watch: Option<Interval>,
}

/// A worker, and what it does.
struct Worker {
    client: Client<ToRunner, FromRunner>,
    /// Distinguishes workers that had the same place.
    id: u32,
    run: Option<Running>,
}

#[derive(Clone, Copy)]
struct Running {
    order: ToRunner,
    began_ms: f64,
    /// How often the pool has looked since the worker's last word.
    looks: u32,
    virtual_ms: u64,
}

impl Pool {
    /// Opens a file. With an `earlier` pool, the runs that showed a bug come first. That pool ends
    /// when this file turns out to be good.
    #[must_use]
    pub fn open(
        file: Blob,
        script: String,
        earlier: Option<&Self>,
        tell: impl Fn(Event) + 'static,
    ) -> Self {
        let state = State {
            earlier: earlier.cloned(),
            ..State::default()
        };
        let inner = Rc::new(Inner {
            script,
            tell: Box::new(tell),
            state: RefCell::new(state),
        });
        let opening = Rc::clone(&inner);
        spawn_local(async move {
            match compile(&file).await {
                Some(module) => {
                    opening.state.borrow_mut().module = Some(module);
                    // The first worker checks the module.
                    opening.add_worker();
                }
                None => (opening.tell)(Event::Refused(Refusal::NoModule)),
            }
        });
        Self(inner)
    }

    /// Ends all workers. Returns what the next build needs of this one.
    fn close(&self) -> Option<(Rc<Program>, Search)> {
        let mut state = self.0.state.borrow_mut();
        state.workers.clear();
        state.watch = None;
        state.program.take().zip(state.search.take())
    }

    /// The student's folder; absent until the file is opened.
    #[must_use]
    pub fn program(&self) -> Option<Rc<Program>> {
        self.0.state.borrow().program.clone()
    }

    /// The compiled program; absent until it is known.
    #[must_use]
    pub fn module(&self) -> Option<Module> {
        self.0.state.borrow().module.clone()
    }

    /// What is known so far.
    #[must_use]
    pub fn progress(&self) -> Progress {
        let state = self.0.state.borrow();
        let search = state.search.as_ref();
        search
            .map(|search| search.progress().clone())
            .unwrap_or_default()
    }

    /// Whether runs are under way.
    #[must_use]
    pub fn is_running(&self) -> bool {
        self.0
            .state
            .borrow()
            .workers
            .iter()
            .any(|worker| worker.run.is_some())
    }

    /// Whether the browser had no memory for all workers.
    #[must_use]
    pub fn is_memory_full(&self) -> bool {
        self.0.state.borrow().is_memory_full
    }

    /// The number of workers.
    #[must_use]
    pub fn workers(&self) -> usize {
        self.0.state.borrow().workers.len()
    }

    /// Ends the runs of the search that are under way, and begins no more.
    pub fn stop(&self) {
        {
            let mut state = self.0.state.borrow_mut();
            state.is_stopped = true;
            // The page still waits for the run that it wanted to see.
            let is_wanted = |worker: &Worker| worker.run.is_some_and(|run| run.order.wants_lines);
            let workers = std::mem::take(&mut state.workers);
            let (wanted, ended): (Vec<Worker>, Vec<Worker>) =
                workers.into_iter().partition(is_wanted);
            state.workers = wanted;
            let given_up = ended.iter().filter_map(|worker| worker.run);
            if let Some(search) = &mut state.search {
                given_up.for_each(|run| search.give_back(run.order.schedule));
            }
        }
        (self.0.tell)(Event::Progress);
    }

    /// Goes on, with so many more runs than were planned.
    pub fn go_on(&self, more: u32) {
        {
            let mut state = self.0.state.borrow_mut();
            state.is_stopped = false;
            if let Some(search) = &mut state.search {
                search.extend(more);
            }
        }
        self.0.fill();
    }

    /// Runs a schedule again, to show it. The result comes as [`Event::Shown`].
    pub fn show(&self, schedule: Schedule) {
        self.0.state.borrow_mut().wanted = Some(schedule);
        self.0.fill();
    }
}

/// The module in a file; absent if there is none.
async fn compile(file: &Blob) -> Option<Module> {
    let bytes = JsFuture::from(file.array_buffer()).await.ok()?;
    let bytes = limit_memory(&Uint8Array::new(&bytes).to_vec());
    let bytes = Uint8Array::from(bytes.as_slice());
    let module = JsFuture::from(WebAssembly::compile(&bytes)).await.ok()?;
    module.dyn_into().ok()
}

impl Inner {
    /// Starts workers up to the number of cores but one, and gives work to all that have none.
    fn fill(self: &Rc<Self>) {
        let cores =
            web_sys::window().map_or(2.0, |window| window.navigator().hardware_concurrency());
        let wanted = (cores as usize).saturating_sub(1).clamp(1, WORKERS_MAX);
        while self.state.borrow().workers.len() < wanted && self.add_worker() {}
        let idle: Vec<u32> = {
            let state = self.state.borrow();
            let idle = state.workers.iter().filter(|worker| worker.run.is_none());
            idle.map(|worker| worker.id).collect()
        };
        idle.into_iter().for_each(|id| self.give_work(id));
    }

    /// Returns whether the browser started it.
    fn add_worker(self: &Rc<Self>) -> bool {
        let Some(module) = self.state.borrow().module.clone() else {
            return false;
        };
        let worker = match port::spawn(ROLE, &self.script) {
            Ok(worker) => worker,
            Err(error) => {
                (self.tell)(Event::NoWorker(error.to_string()));
                return false;
            }
        };
        let mut state = self.state.borrow_mut();
        let id = state
            .workers
            .iter()
            .map(|worker| worker.id + 1)
            .max()
            .unwrap_or(0);
        let inner = Rc::downgrade(self);
        let client = Client::new(worker, move |message| {
            if let Some(inner) = inner.upgrade() {
                inner.on_message(id, message);
            }
        });
        client.send_value(&module);
        state.workers.push(Worker {
            client,
            id,
            run: None,
        });
        if state.watch.is_none() {
            let inner = Rc::downgrade(self);
            state.watch = Some(Interval::new(LOOK_MS, move || {
                if let Some(inner) = inner.upgrade() {
                    inner.end_silent_workers();
                }
            }));
        }
        true
    }

    fn on_message(self: &Rc<Self>, id: u32, message: Result<FromRunner, port::Error>) {
        match message {
            Ok(FromRunner::Opened(Ok(program))) => self.opened(id, program),
            Ok(FromRunner::Opened(Err(refusal))) => {
                self.state.borrow_mut().workers.clear();
                (self.tell)(Event::Refused(refusal));
            }
            Ok(FromRunner::Alive(virtual_ms)) => {
                let mut state = self.state.borrow_mut();
                let worker = state.workers.iter_mut().find(|worker| worker.id == id);
                if let Some(run) = worker.and_then(|worker| worker.run.as_mut()) {
                    (run.looks, run.virtual_ms) = (0, virtual_ms);
                }
            }
            Ok(FromRunner::Done(result)) => self.done(id, *result),
            Err(port::Error::Crashed(_)) => self.lose(id),
            Err(error) => (self.tell)(Event::NoWorker(error.to_string())),
        }
    }

    fn opened(self: &Rc<Self>, id: u32, program: Program) {
        let is_first = {
            let mut state = self.state.borrow_mut();
            let is_first = state.program.is_none();
            if is_first {
                let earlier = state.earlier.take().and_then(|pool| pool.close());
                let earlier = earlier
                    .as_ref()
                    .map(|(program, search)| (&**program, search));
                state.search = Some(Search::new(&program, earlier));
                state.program = Some(Rc::new(program));
            }
            is_first
        };
        if is_first {
            (self.tell)(Event::Opened);
            self.fill();
        } else {
            self.give_work(id);
        }
    }

    /// Gives the next run to a worker that has none.
    fn give_work(&self, id: u32) {
        let state = &mut *self.state.borrow_mut();
        let Some(search) = state.search.as_mut() else {
            return;
        };
        let worker = state.workers.iter_mut().find(|worker| worker.id == id);
        let Some(worker) = worker.filter(|worker| worker.run.is_none()) else {
            return;
        };
        let wanted = state.wanted.take().map(|schedule| ToRunner {
            schedule,
            wants_lines: true,
        });
        let is_stopped = state.is_stopped;
        let next = || {
            let schedule = if is_stopped { None } else { search.next_run() };
            schedule.map(|schedule| ToRunner {
                schedule,
                wants_lines: false,
            })
        };
        let Some(order) = wanted.or_else(next) else {
            return;
        };
        worker.client.send(&order);
        worker.run = Some(Running {
            order,
            began_ms: Date::now(),
            looks: 0,
            virtual_ms: 0,
        });
    }

    fn done(self: &Rc<Self>, id: u32, result: RunResult) {
        let event = {
            let state = &mut *self.state.borrow_mut();
            let worker = state.workers.iter_mut().find(|worker| worker.id == id);
            let Some(run) = worker.and_then(|worker| worker.run.take()) else {
                return;
            };
            if run.order.wants_lines {
                Event::Shown(Box::new(result))
            } else {
                let real_ms = (Date::now() - run.began_ms).max(0.0) as u64;
                if let Some(search) = &mut state.search {
                    search.take(result, real_ms);
                }
                Event::Progress
            }
        };
        let search = self
            .state
            .borrow_mut()
            .search
            .as_mut()
            .map(Search::plan_shorter);
        match search {
            Some(true) => self.fill(),
            _ => self.give_work(id),
        }
        (self.tell)(event);
    }

    /// A worker has ended by itself: the browser had no memory for it. Its run comes again.
    fn lose(self: &Rc<Self>, id: u32) {
        let state = &mut *self.state.borrow_mut();
        let lost = state.workers.iter().position(|worker| worker.id == id);
        if let Some(nth) = lost {
            state.is_memory_full = true;
            let worker = state.workers.remove(nth);
            match (worker.run, &mut state.search) {
                (Some(run), _) if run.order.wants_lines => {
                    state.wanted = Some(run.order.schedule);
                }
                (Some(run), Some(search)) => search.give_back(run.order.schedule),
                _ => {}
            }
        }
    }

    /// Ends workers whose program never lets go. That is a result, too.
    fn end_silent_workers(self: &Rc<Self>) {
        let now = Date::now();
        let silent: Vec<Running> = {
            let state = &mut *self.state.borrow_mut();
            for worker in &mut state.workers {
                worker.run.iter_mut().for_each(|run| run.looks += 1);
            }
            let is_silent = |worker: &Worker| worker.run.is_some_and(|run| run.looks > LOOKS_MAX);
            let (silent, good) = std::mem::take(&mut state.workers)
                .into_iter()
                .partition(is_silent);
            state.workers = good;
            let silent: Vec<Worker> = silent;
            silent.iter().filter_map(|worker| worker.run).collect()
        };
        if silent.is_empty() {
            return;
        }
        for run in silent {
            let result = RunResult::of_hanging(run.order.schedule, run.virtual_ms);
            if run.order.wants_lines {
                (self.tell)(Event::Shown(Box::new(result)));
            } else if let Some(search) = &mut self.state.borrow_mut().search {
                search.take(result, (now - run.began_ms).max(0.0) as u64);
            }
        }
        (self.tell)(Event::Progress);
        self.fill();
    }
}
