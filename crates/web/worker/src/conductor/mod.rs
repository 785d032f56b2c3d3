//! The role of the conductor's worker.
//!
//! * [`run`] greets the page and receives its messages.
//! * `open` finds out where disks can be stored, takes the cluster's lock, and resumes or creates
//!   the cluster.
//! * `live` drives the open cluster in real time: rounds, answers, the clock and frames.
//! * `worker_pool` holds the store workers. `cluster_db` holds what survives a reload.
//! * `continued` opens a cluster that goes on with a recorded run.
//! * `queries` answers queries. `clock` relates virtual to real time. `disk_faults` corrupts and
//!   wipes disks.
//!
//! Deliberately absent: every rule of the run itself, which is in [`cluster::Conductor`].

mod autosave;
mod clock;
mod cluster_db;
mod continued;
mod disk_faults;
mod live;
mod open;
mod queries;
mod replay_worker;
mod script;
mod worker_pool;

pub(crate) use cluster_db::{Chunk, ClusterDb};

use std::{cell::RefCell, rc::Rc};

use protocol::{FromConductor, Hook, Notice, OpenError, Run, ToConductor};
use types::{io::Stop, settings::Settings};
use wasm_bindgen_futures::spawn_local;

use crate::wire::{FromReplay, FromStore, ToStore};
use live::Live;
use open::ClusterHandle;
use worker_pool::{WorkerId, WorkerPool};

const PAGE: port::Server<ToConductor, FromConductor> = port::Server::NEW;

/// How many machines the page's default cluster has: five stores and a scheduler.
const USUAL_MACHINES: usize = 6;

/// Starts the role. `is_simulated` says whether the stores run in this worker, with their disks in
/// memory.
pub fn run(is_simulated: bool) {
    start(is_simulated, None);
}

/// Like [`run`] with simulated stores. It can also go on with a recorded run.
pub fn run_continued() {
    start(true, Some(continued::open));
}

fn start(is_simulated: bool, go_on: Option<GoOn>) {
    port::on_panic(|message| {
        let message = message.to_owned();
        PAGE.send(&FromConductor::Fatal { message });
    });
    port::memory::collect_garbage_every(crate::MESSAGES_KEPT);
    let host = Rc::new_cyclic(|weak| ConductorWorker {
        pool: RefCell::new(WorkerPool::new(weak.clone(), is_simulated)),
        phase: RefCell::new(Phase::Waiting),
        go_on,
        recording: RefCell::default(),
    });
    // Starting workers takes the longest, so this does not wait until the page names a cluster.
    host.pool.borrow_mut().warm_up(USUAL_MACHINES);
    port::listen(move |data| {
        match PAGE.decode(data) {
            Ok(message) => host.on_page_message(message),
            // An invalid request is no reason to stop the cluster.
            Err(error) => notice(Notice::Refused {
                reason: error.to_string(),
            }),
        }
        Ok(())
    });
    PAGE.send(&FromConductor::Hello {
        build: protocol::BUILD.to_owned(),
    });
}

fn notice(notice: Notice) {
    PAGE.send(&FromConductor::Notice(notice));
}

/// Opens a cluster that goes on with a recording. The module of a live cluster has no such code.
type GoOn = fn(Rc<ConductorWorker>, Rc<ClusterHandle>, Rc<[u8]>, Settings);

/// The state that all callbacks of this worker share.
struct ConductorWorker {
    pool: RefCell<WorkerPool>,
    phase: RefCell<Phase>,
    go_on: Option<GoOn>,
    /// The run with which the cluster begins; absent if it begins empty.
    recording: RefCell<Option<Rc<[u8]>>>,
}

enum Phase {
    /// Waits until the page opens a cluster.
    Waiting,
    /// A cluster is being opened. Messages from the page are kept until then.
    Opening(Vec<ToConductor>),
    /// We hold the cluster's lock, but the cluster cannot be opened. The page can create a new one.
    Shut(Rc<ClusterHandle>),
    /// The cluster runs.
    Live(Box<Live>),
    /// Another tab has the cluster.
    Over,
}

impl Phase {
    /// A cluster that begins paused hears that before anything happens in it.
    fn opening(is_paused: bool) -> Self {
        Self::Opening(match is_paused {
            true => vec![ToConductor::Run(Run::Pause)],
            false => Vec::new(),
        })
    }
}

impl ConductorWorker {
    fn on_page_message(self: &Rc<Self>, message: ToConductor) {
        if matches!(message, ToConductor::Hook(Hook::PanicConductor)) {
            panic!("a test asked the conductor to panic");
        }
        let mut phase = self.phase.borrow_mut();
        match (&mut *phase, message) {
            (Phase::Opening(backlog), message) => backlog.push(message),
            (
                Phase::Live(live),
                ToConductor::Renew {
                    settings,
                    is_paused,
                },
            ) => {
                let handle = live.handle();
                *phase = Phase::opening(is_paused);
                drop(phase);
                self.renew(handle, settings);
            }
            (Phase::Live(live), message) => live.on_message(message),
            (
                Phase::Shut(handle),
                ToConductor::Renew {
                    settings,
                    is_paused,
                },
            ) => {
                let handle = Rc::clone(handle);
                *phase = Phase::opening(is_paused);
                drop(phase);
                self.renew(handle, settings);
            }
            (
                Phase::Waiting,
                ToConductor::Open {
                    build,
                    cluster,
                    settings,
                    take_over,
                    is_paused,
                    recording,
                },
            ) => {
                if build != protocol::BUILD {
                    let build = protocol::BUILD.to_owned();
                    PAGE.send(&FromConductor::WrongBuild { build });
                    return;
                }
                *phase = Phase::opening(is_paused);
                self.recording.replace(recording.map(Rc::from));
                let host = Rc::clone(self);
                spawn_local(async move { host.open(cluster, settings, take_over).await });
            }
            (Phase::Shut(handle), ToConductor::Query { ask, query }) => {
                spawn_local(queries::read_closed(Rc::clone(handle), ask, query));
            }
            (_, ToConductor::Credit) | (Phase::Over, _) => {}
            (Phase::Waiting | Phase::Shut(_), _) => notice(Notice::Refused {
                reason: "no cluster is open".to_owned(),
            }),
        }
    }

    fn renew(self: &Rc<Self>, handle: Rc<ClusterHandle>, settings: Settings) {
        self.pool.borrow_mut().terminate_all();
        let host = Rc::clone(self);
        spawn_local(async move { host.create_anew(handle, settings).await });
    }

    /// The cluster is open. Handles the messages that the page sent meanwhile.
    fn go_live(self: &Rc<Self>, live: Live) {
        let before = self.phase.replace(Phase::Live(Box::new(live)));
        self.with_live(Live::begin);
        if let Phase::Opening(backlog) = before {
            for message in backlog {
                self.on_page_message(message);
            }
        }
        self.with_live(Live::drive_soon);
    }

    /// We hold the cluster's lock, but the cluster cannot be opened.
    fn shut(&self, handle: Rc<ClusterHandle>, error: OpenError) {
        if self.is_over() {
            return;
        }
        self.phase.replace(Phase::Shut(handle));
        notice(Notice::CannotOpen(error));
    }

    fn is_over(&self) -> bool {
        matches!(&*self.phase.borrow(), Phase::Over)
    }

    fn with_live<T>(&self, act: impl FnOnce(&mut Live) -> T) -> Option<T> {
        match &mut *self.phase.borrow_mut() {
            Phase::Live(live) => Some(act(live)),
            Phase::Waiting | Phase::Opening(_) | Phase::Shut(_) | Phase::Over => None,
        }
    }

    fn on_worker_message(&self, id: WorkerId, message: Result<FromStore, port::Error>) {
        let store = self.pool.borrow().store_of(id);
        match store {
            Some(store) => {
                let message = message.unwrap_or_else(|error| {
                    let message = error.to_string();
                    FromStore::Ended(Stop::Panic { message })
                });
                self.with_live(|live| live.on_store_message(store, message));
            }
            None if message.is_err() => self.pool.borrow_mut().drop_spare(id),
            None => {}
        }
    }

    fn on_replay_message(&self, message: Result<FromReplay, port::Error>) {
        match message {
            Ok(FromReplay::Announce { build }) if build != crate::BUILD => {
                PAGE.send(&FromConductor::WrongBuild { build });
            }
            message => drop(self.with_live(|live| live.on_replay_message(message))),
        }
    }
}

/// The message for a store's worker that carries out a hook of a test; absent if the hook is not
/// about a store.
fn hook_of(hook: Hook) -> Option<(types::id::StoreId, ToStore)> {
    match hook {
        Hook::BusyLoop {
            store,
            ms,
            then_write,
        } => Some((store, ToStore::BusyLoop { ms, then_write })),
        Hook::PanicStore { store } => Some((store, ToStore::Panic)),
        Hook::BusyReplay { .. } | Hook::PanicReplay | Hook::PanicConductor => None,
    }
}

/// Whether virtual time passes after this; absent if it does not change that.
const fn runs(run: Run) -> Option<bool> {
    match run {
        Run::Play | Run::Until(_) => Some(true),
        Run::Pause => Some(false),
        Run::Step | Run::Speed(_) => None,
    }
}
