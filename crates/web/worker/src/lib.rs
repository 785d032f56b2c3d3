//! The web workers. There are three wasm modules: one for a live cluster, one for the replay
//! worker, and one for the role `continued`. Browsers fetch the last two when they are needed.
//!
//! * `conductor`, started by the page, owns virtual time and the network ([`conductor`]). It drives
//!   a [`cluster::Conductor`] in real time and starts a worker for each store. It also saves what
//!   it needs to continue after a reload.
//! * `simulated`, started by the page, is a conductor that runs all stores itself, with their disks
//!   in memory. It uses less memory, can run faster than real time, and starts anew after a reload.
//! * `continued`, started by a page inside another one, is a simulated conductor that goes on with
//!   a recorded run.
//! * `store`, started by the conductor, is one store with its disk. It runs a [`raftstore::Store`]
//!   behind the messages of [`wire`], keeps its rows in IndexedDB ([`disk`]), and holds a Web Lock
//!   ([`locks`]).
//! * The replay worker, started by the conductor when there is a job, works in memory only. It
//!   replays, seeks and forks recordings, and checks the clients' history.
//! * `handins`, started by the page *Check hand-ins*, checks links. It shares the module of the
//!   replay worker, and has a script of its own (`www/handins.worker.js`).
//!
//! [`port`] starts the others and carries their messages.
//!
//! Deliberately absent: how stores, networks and clients behave, which is in `raftstore` and
//! `cluster`, and everything about the page.

pub mod conductor;
pub mod disk;
mod handins;
pub mod js;
pub mod locks;
mod replay;
mod store;
mod stored_clusters;
pub mod wire;

/// The version of this engine: a hash over the sources of the crates that decide what a run is.
pub const BUILD: &str = env!("RAFT_PLAYGROUND_ENGINE");

/// After so many messages, a worker lets the browser collect garbage.
const MESSAGES_KEPT: u32 = 600;

/// Runs the role in the worker's name, in the module of the replay worker.
pub fn start_replay() {
    match port::role().as_str() {
        "handins" => handins::run(),
        _ => replay::run(),
    }
}

/// Runs a simulated cluster that goes on with a recorded run.
pub fn start_continued() {
    conductor::run_continued();
}

/// Runs the role in the worker's name, in the module of a live cluster.
pub fn start() {
    match port::role().as_str() {
        "conductor" => conductor::run(false),
        "simulated" => conductor::run(true),
        "store" => store::run(),
        role => port::fail(&format!(
            "unknown role {role:?}: use conductor, simulated or store"
        )),
    }
}
