//! Starts the workers of stores, sends them messages, and ends them. A simulated cluster has none:
//! its stores run in a [`cluster::MemoryHost`].

use std::rc::Weak;

use port::Client;
use types::{
    id::{Incarnation, StoreId},
    sorted::SortedMap,
};

use super::ConductorWorker;
use crate::wire::{FromStore, Open, ToStore};

/// The id of a worker, unique in this conductor.
pub(super) type WorkerId = u32;

/// All store workers. Starting a worker takes the longest, so workers start before they have a
/// store. [`WorkerPool::assign`] gives a worker its store, which never changes.
pub(super) struct WorkerPool {
    host: Weak<ConductorWorker>,
    is_simulated: bool,
    last: WorkerId,
    spare: SortedMap<WorkerId, PoolWorker>,
    assigned: SortedMap<StoreId, (Incarnation, WorkerId, PoolWorker)>,
}

type PoolWorker = Client<ToStore, FromStore>;

impl WorkerPool {
    pub(super) fn new(host: Weak<ConductorWorker>, is_simulated: bool) -> Self {
        Self {
            host,
            is_simulated,
            last: 0,
            spare: SortedMap::new(),
            assigned: SortedMap::new(),
        }
    }

    /// Whether the stores run in this worker.
    pub(super) const fn is_simulated(&self) -> bool {
        self.is_simulated
    }

    /// Starts workers until `count` have no store yet.
    pub(super) fn warm_up(&mut self, count: usize) {
        while !self.is_simulated && self.spare.len() < count {
            if let Err(error) = self.start() {
                // `assign` reports the error later.
                port::log(&format!("a worker did not start: {error}"));
                return;
            }
        }
    }

    fn start(&mut self) -> Result<WorkerId, port::Error> {
        self.last += 1;
        let (id, host) = (self.last, self.host.clone());
        let worker = port::spawn_child("store", &wasm_bindgen::module())?;
        let member = Client::new(worker, move |message| {
            if let Some(host) = host.upgrade() {
                host.on_worker_message(id, message);
            }
        });
        self.spare.insert(id, member);
        Ok(id)
    }

    /// Starts the process of a store on its disk.
    ///
    /// # Errors
    ///
    /// The browser's error if it could not start a worker.
    pub(super) fn assign(&mut self, open: Open) -> Result<(), port::Error> {
        let (store, incarnation) = (open.store, open.incarnation);
        self.terminate(store);
        let id = match self.spare.keys().next() {
            Some(&id) => id,
            None => self.start()?,
        };
        let member = self.spare.remove(&id).expect("it is spare");
        member.send(&ToStore::Open(open));
        self.assigned.insert(store, (incarnation, id, member));
        Ok(())
    }

    /// Ends a store's worker. Messages that have not been handled yet are lost.
    pub(super) fn terminate(&mut self, store: StoreId) {
        if self.assigned.remove(&store).is_some() {
            // The store will probably start again and need a worker. Starting one earlier would
            // only use memory.
            self.warm_up(1);
        }
    }

    /// Ends the workers without a store, because each uses memory.
    pub(super) fn terminate_spares(&mut self) {
        self.spare = SortedMap::new();
    }

    /// Ends every worker.
    pub(super) fn terminate_all(&mut self) {
        self.assigned = SortedMap::new();
        self.terminate_spares();
    }

    /// Sends a message to a store's worker. Returns false if the store has none.
    pub(super) fn send(&self, store: StoreId, message: &ToStore) -> bool {
        let assigned = self.assigned.get(&store);
        assigned
            .inspect(|(.., member)| member.send(message))
            .is_some()
    }

    /// Removes a worker that never got a store.
    pub(super) fn drop_spare(&mut self, id: WorkerId) {
        self.spare.remove(&id);
    }

    /// The store of this worker; `None` for a spare one.
    pub(super) fn store_of(&self, id: WorkerId) -> Option<StoreId> {
        let found = self
            .assigned
            .iter()
            .find(|(_, (_, worker, _))| *worker == id);
        found.map(|(store, _)| *store)
    }

    /// The incarnation of a store's process; `None` if the store has none.
    pub(super) fn incarnation(&self, store: StoreId) -> Option<Incarnation> {
        let assigned = self.assigned.get(&store);
        assigned.map(|(incarnation, ..)| *incarnation)
    }
}
