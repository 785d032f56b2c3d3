//! One real store worker. The test takes the place of its conductor.

use std::{cell::RefCell, collections::VecDeque, rc::Rc, sync::Arc};

use cluster::{Report, StoreRequest};
use port::Client;
use protocol::{ClusterName, storage};
use types::{
    disk::DiskWrite,
    event::EventId,
    id::{Incarnation, StoreId},
    io::{Delivered, Envelope, Input, Output},
    time::StoreTime,
};
use worker::wire::{FromStore, Open, StoreDisk, ToStore};

use super::{controls::Controls, poll, spawn::spawn_worker};

const STORE: StoreId = StoreId::new(1);
/// The disk of a store that starts for the first time.
pub(crate) const NEW_DISK: StoreDisk = StoreDisk::IndexedDb { may_create: true };
/// The disk of a store that has run before.
pub(crate) const EXISTING_DISK: StoreDisk = StoreDisk::IndexedDb { may_create: false };

/// Dropping this value terminates the worker, as a crash does.
pub(crate) struct StoreWorker {
    /// The name of the store's database and lock.
    pub(crate) name: String,
    pub(crate) controls: Controls,
    cluster: ClusterName,
    client: Client<ToStore, FromStore>,
    inbox: Rc<RefCell<VecDeque<Result<FromStore, port::Error>>>>,
}

impl StoreWorker {
    /// Starts a worker for the only store of `cluster`, with its timers held.
    pub(crate) async fn spawn(cluster: &str) -> Self {
        let cluster = ClusterName::try_from(cluster.to_owned()).expect("the name is valid");
        let worker = spawn_worker("store");
        let controls = Controls::new(&worker);
        let inbox = Rc::new(RefCell::new(VecDeque::new()));
        let receiver = Rc::clone(&inbox);
        let client = Client::new(worker, move |message| receiver.borrow_mut().push_back(message));
        controls.hold_timers().await;
        let name = storage::store_storage_name(&cluster, STORE);
        Self { name, controls, cluster, client, inbox }
    }

    /// Starts a worker that has loaded a new disk.
    pub(crate) async fn start(cluster: &str) -> Self {
        let store = Self::spawn(cluster).await;
        store.open(NEW_DISK);
        let report = store.receive_report().await;
        assert!(matches!(report, Report::Loaded { .. }), "{report:?}");
        store
    }

    /// Asks the worker to load `disk`, and to report its image.
    pub(crate) fn open(&self, disk: StoreDisk) {
        self.send(&ToStore::Open(Open {
            cluster: self.cluster.clone(),
            store: STORE,
            incarnation: Incarnation::new(1),
            wants_image: true,
            disk,
        }));
    }

    pub(crate) fn send(&self, message: &ToStore) {
        self.client.send(message);
    }

    /// Waits for the worker's next message.
    pub(crate) async fn receive(&self) -> FromStore {
        let next = async || self.inbox.borrow_mut().pop_front().ok_or(());
        poll("message from the store", next).await.expect("the worker runs")
    }

    pub(crate) async fn receive_report(&self) -> Report {
        match self.receive().await {
            FromStore::Report(report) => report,
            other => panic!("expected a report, got {other:?}"),
        }
    }

    /// Asserts that the worker has sent nothing more. It handles messages in order, so anything
    /// that it has sent arrives before the answer to a new question.
    pub(crate) async fn assert_silent(&self) {
        self.send(&ToStore::Hash(0));
        let message = self.receive().await;
        assert!(matches!(message, FromStore::Hash(..)), "the store sent {message:?}");
    }

    /// Sends a call, and returns the store's output.
    pub(crate) async fn call(&self, call: &ToStore) -> Output {
        self.send(call);
        match self.receive_report().await {
            Report::Output(output) => *output,
            other => panic!("expected an output, got {other:?}"),
        }
    }

    /// Boots the store as one of three voters, and returns its first write.
    pub(crate) async fn boot(&self) -> Arc<DiskWrite> {
        let config = Box::new(harness::store::config(STORE.get(), 3, 1));
        let boot = StoreRequest::Boot { config, now: StoreTime::ZERO, event: EventId::default() };
        self.call(&ToStore::Call(boot)).await.write.expect("a new store saves its region")
    }
}

/// Returns the request that delivers `inputs` to a store.
pub(crate) fn deliver(inputs: impl IntoIterator<Item = Input>) -> StoreRequest {
    let inputs = inputs.into_iter().map(|input| Delivered { event: EventId::default(), input });
    StoreRequest::Handle(Envelope { now: StoreTime::ZERO, inputs: inputs.collect() })
}
