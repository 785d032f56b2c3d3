//! Starts the workers of stores, sends them messages, and ends them. A simulated cluster has none:
//! its stores run in a [`cluster::MemoryHost`].

use std::rc::Weak;

use protocol::start;
use types::id::{Incarnation, StoreId};
use types::sorted::SortedMap;
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use web_sys::{ErrorEvent, Event, MessageEvent, Worker};

use super::ConductorWorker;
use crate::{
    js, port,
    wire::{Open, ToStore},
};

/// The id of a worker, unique in this conductor.
pub(super) type WorkerId = u32;

/// All store workers. Starting a worker takes the longest, so workers start before they have a
/// store. [`WorkerPool::assign`] gives a worker its store, which never changes.
pub(super) struct WorkerPool {
    script: Option<String>,
    host: Weak<ConductorWorker>,
    is_simulated: bool,
    last: WorkerId,
    spare: SortedMap<WorkerId, PoolWorker>,
    assigned: SortedMap<StoreId, (Incarnation, WorkerId, PoolWorker)>,
    /// The error handler for workers that have ended. It ignores their late errors.
    deaf: Closure<dyn FnMut(Event)>,
}

struct PoolWorker {
    worker: Worker,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(Event)>,
}

impl WorkerPool {
    pub(super) fn new(
        script: Option<String>,
        host: Weak<ConductorWorker>,
        is_simulated: bool,
    ) -> Self {
        Self {
            script,
            host,
            is_simulated,
            last: 0,
            spare: SortedMap::new(),
            assigned: SortedMap::new(),
            deaf: Closure::new(|event: Event| event.prevent_default()),
        }
    }

    /// The URL of the worker's script if this worker runs from a blob.
    pub(super) fn script(&self) -> Option<String> {
        self.script.clone()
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
                port::log(&format!("a worker did not start: {}", js::reason(&error)));
                return;
            }
        }
    }

    fn start(&mut self) -> Result<WorkerId, JsValue> {
        self.last += 1;
        let id = self.last;
        let worker = new_worker("store", self.script.as_deref(), &wasm_bindgen::module())?;
        let host = self.host.clone();
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            if let Some(host) = host.upgrade() {
                host.on_worker_message(id, &event);
            }
        });
        let host = self.host.clone();
        let on_error = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
            // Otherwise the browser would also report it to the page, as an error of the conductor.
            event.prevent_default();
            if let Some(host) = host.upgrade() {
                host.worker_failed(id, error_message(&event));
            }
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        let member = PoolWorker {
            worker,
            _on_message: on_message,
            _on_error: on_error,
        };
        self.spare.insert(id, member);
        Ok(id)
    }

    /// Starts the process of a store on its disk.
    ///
    /// # Errors
    ///
    /// The browser's error if it could not start a worker.
    pub(super) fn assign(&mut self, open: Open) -> Result<(), String> {
        let (store, incarnation) = (open.store, open.incarnation);
        self.terminate(store);
        let id = match self.spare.keys().next() {
            Some(&id) => id,
            None => self.start().map_err(|error| js::reason(&error))?,
        };
        let member = self.spare.remove(&id).expect("it is spare");
        port::post_to_worker(&member.worker, &ToStore::Open(open));
        self.assigned.insert(store, (incarnation, id, member));
        Ok(())
    }

    /// Ends a store's worker. Messages that have not been handled yet are lost.
    pub(super) fn terminate(&mut self, store: StoreId) {
        if let Some((.., member)) = self.assigned.remove(&store) {
            self.end(&member);
            // The store will probably start again and need a worker. Starting one earlier would
            // only use memory.
            self.warm_up(1);
        }
    }

    /// Ends the workers without a store, because each uses memory.
    pub(super) fn terminate_spares(&mut self) {
        for member in std::mem::take(&mut self.spare).into_values() {
            self.end(&member);
        }
    }

    /// Ends every process.
    pub(super) fn terminate_all(&mut self) {
        for (.., member) in std::mem::take(&mut self.assigned).into_values() {
            self.end(&member);
        }
        self.terminate_spares();
    }

    fn end(&self, member: &PoolWorker) {
        self.terminate_worker(&member.worker);
    }

    /// Ends a worker and ignores its late errors.
    pub(super) fn terminate_worker(&self, worker: &Worker) {
        worker.terminate();
        worker.set_onmessage(None);
        worker.set_onerror(Some(self.deaf.as_ref().unchecked_ref()));
    }

    /// Sends a message to a store's worker. Returns false if the store has none.
    pub(super) fn send(&self, store: StoreId, message: &ToStore) -> bool {
        let assigned = self.assigned.get(&store);
        assigned
            .inspect(|(.., member)| port::post_to_worker(&member.worker, message))
            .is_some()
    }

    /// Removes a worker that never got a store.
    pub(super) fn drop_spare(&mut self, id: WorkerId) {
        if let Some(member) = self.spare.remove(&id) {
            self.end(&member);
        }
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

/// Starts a worker for a role from our own script, or from a blob if this worker runs from one. The
/// worker keeps its messages until it can handle them. `module` is the compiled wasm module, or
/// null if this is the first worker that needs it. Compiling takes a part of a second.
pub(super) fn new_worker(
    role: &str,
    script: Option<&str>,
    module: &JsValue,
) -> Result<Worker, JsValue> {
    let worker = match script {
        None => start::by_address(role, &port::scope().location().href())?,
        Some(script) => start::by_import(role, script)?,
    };
    worker.post_message(module)?;
    Ok(worker)
}

pub(super) fn error_message(event: &Event) -> String {
    let message = event.dyn_ref::<ErrorEvent>().map(ErrorEvent::message);
    let message = message.filter(|message| !message.is_empty());
    message.unwrap_or_else(|| "the worker's script did not load".to_owned())
}
