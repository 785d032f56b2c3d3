//! Starts, messages and terminates store workers. A simulated cluster has no store workers, because
//! its stores run in a [`cluster::MemoryHost`].

use std::rc::Weak;

use port::Client;
use types::{
    id::{Incarnation, StoreId},
    sorted::SortedMap,
};

use super::ConductorWorker;
use crate::wire::{FromStore, Open, ToStore};

/// A worker ID, unique within this conductor.
pub(super) type WorkerId = u32;

/// The pool of store workers. Worker startup is slow, so spare workers are started in advance.
/// [`WorkerPool::assign`] binds a worker to one store for its lifetime.
pub(super) struct WorkerPool {
    host: Weak<ConductorWorker>,
    is_simulated: bool,
    last: WorkerId,
    spare: SortedMap<WorkerId, PoolWorker>,
    assigned: SortedMap<StoreId, AssignedWorker>,
}

/// A worker that runs one incarnation of a store.
struct AssignedWorker {
    id: WorkerId,
    incarnation: Incarnation,
    client: PoolWorker,
}

type PoolWorker = Client<ToStore, FromStore>;

impl WorkerPool {
    pub(super) fn new(host: Weak<ConductorWorker>, is_simulated: bool) -> Self {
        Self { host, is_simulated, last: 0, spare: SortedMap::new(), assigned: SortedMap::new() }
    }

    /// Returns whether the stores run in the conductor's worker.
    pub(super) const fn is_simulated(&self) -> bool {
        self.is_simulated
    }

    /// Starts workers until there are `count` spares.
    pub(super) fn spawn_spares(&mut self, count: usize) {
        while !self.is_simulated && self.spare.len() < count {
            self.spawn_worker();
        }
    }

    fn spawn_worker(&mut self) -> WorkerId {
        self.last += 1;
        let id = self.last;
        let host = self.host.clone();
        let worker = port::spawn("store");
        let client = Client::new(worker, move |message| {
            if let Some(host) = host.upgrade() {
                host.on_worker_message(id, message);
            }
        });
        self.spare.insert(id, client);
        id
    }

    /// Assigns a worker to a store and has it open the store's disk.
    pub(super) fn assign(&mut self, open: Open) {
        let Open { store, incarnation, .. } = open;
        self.terminate(store);
        let id = match self.spare.keys().next() {
            Some(&id) => id,
            None => self.spawn_worker(),
        };
        let client = self.spare.remove(&id).expect("known spare");
        client.send(&ToStore::Open(open));
        self.assigned.insert(store, AssignedWorker { id, incarnation, client });
    }

    /// Terminates a store's worker. Unhandled messages are lost.
    pub(super) fn terminate(&mut self, store: StoreId) {
        if self.assigned.remove(&store).is_some() {
            // The store will probably restart and need a worker, so start a spare now. Keeping a
            // spare at all times would waste memory.
            self.spawn_spares(1);
        }
    }

    /// Terminates the spare workers to free their memory.
    pub(super) fn terminate_spares(&mut self) {
        self.spare.clear();
    }

    /// Terminates all workers.
    pub(super) fn terminate_all(&mut self) {
        self.assigned.clear();
        self.terminate_spares();
    }

    /// Sends a message to a store's worker. Returns false if the store has none.
    pub(super) fn send(&self, store: StoreId, message: &ToStore) -> bool {
        let Some(worker) = self.assigned.get(&store) else {
            return false;
        };
        worker.client.send(message);
        true
    }

    /// Removes a spare worker.
    pub(super) fn drop_spare(&mut self, id: WorkerId) {
        self.spare.remove(&id);
    }

    /// Returns the store assigned to this worker, or `None` for a spare.
    pub(super) fn store_of(&self, id: WorkerId) -> Option<StoreId> {
        self.assigned.iter().find(|(_, worker)| worker.id == id).map(|(store, _)| *store)
    }

    /// Returns the incarnation of the store's worker, or `None` if it has no worker.
    pub(super) fn incarnation(&self, store: StoreId) -> Option<Incarnation> {
        self.assigned.get(&store).map(|worker| worker.incarnation)
    }
}
