//! Answers queries from the page. Queries are read-only and also work while the cluster is paused.

use std::{collections::VecDeque, rc::Rc};

use cluster::{Node as _, Server};
use protocol::{
    Answer, AskId, ClusterName, DiskKind, FromConductor, Hashes, Query, QueryError, StoreHash,
};
use types::{disk::DiskImage, id::StoreId, sort, sorted::SortedMap, view::StoreView};
use wasm_bindgen_futures::spawn_local;

use super::{PAGE, live::Live, open::ClusterHandle};
use crate::{
    disk::{Disk, DiskError, Durability},
    locks,
    stored_clusters::{self, stores_of},
    wire::{Question, ToStore},
};

/// Timeout for a store's state, in real microseconds.
const VIEW_US: u64 = 1_000_000;
/// Timeout for a store's hash, in real microseconds. Virtual time is blocked in the meantime.
const HASH_US: u64 = 100_000;

/// Queries awaiting a response from a store.
#[derive(Debug, Default)]
pub(super) struct PendingQueries {
    last: Question,
    views: SortedMap<Question, PendingView>,
    /// Queued hash queries. Only one runs at a time.
    wanted: VecDeque<AskId>,
    hashes: Option<PendingHash>,
}

#[derive(Debug)]
struct PendingView {
    ask: AskId,
    store: StoreId,
    until_us: u64,
}

#[derive(Debug)]
struct PendingHash {
    ask: AskId,
    open: SortedMap<Question, StoreHash>,
    told: Vec<StoreHash>,
    until_us: u64,
}

fn answer(ask: AskId, result: Result<Answer, QueryError>) {
    PAGE.send(&FromConductor::Answer { ask, result });
}

impl PendingQueries {
    fn next(&mut self) -> Question {
        self.last = self.last.wrapping_add(1);
        self.last
    }

    /// Handles a store's response to a state query.
    pub(super) fn view(&mut self, question: Question, view: Option<Box<StoreView>>) {
        if let Some(PendingView { ask, store, .. }) = self.views.remove(&question) {
            let view = view.map(Answer::Store);
            answer(ask, view.ok_or(QueryError::Silent { store }));
        }
    }

    /// Handles a store's response to a hash query.
    pub(super) fn hash(&mut self, question: Question, hash: Option<u64>) {
        let Some(hashes) = &mut self.hashes else {
            return;
        };
        if let (Some(asked), Some(state)) = (hashes.open.remove(&question), hash) {
            hashes.told.push(StoreHash { state, ..asked });
        }
    }

    /// Fails the pending queries to a terminated store.
    pub(super) fn fail_for_store(&mut self, store: StoreId) {
        let gone = self.views.extract_if(|_, view| view.store == store);
        for (_, PendingView { ask, .. }) in gone {
            answer(ask, Err(QueryError::Silent { store }));
        }
        if let Some(hashes) = &mut self.hashes {
            hashes.open.retain(|_, asked| asked.store != store);
        }
    }

    /// Expires the queries that have timed out.
    pub(super) fn expire(&mut self, real: u64) {
        let late = self.views.extract_if(|_, view| view.until_us <= real);
        for (_, PendingView { ask, store, .. }) in late {
            answer(ask, Err(QueryError::Silent { store }));
        }
        if let Some(hashes) = &mut self.hashes
            && hashes.until_us <= real
        {
            hashes.open.clear();
        }
    }

    /// Returns the earliest query deadline, in real microseconds.
    pub(super) fn deadline(&self) -> Option<u64> {
        let views = self.views.values().map(|view| view.until_us);
        let hashes = self.hashes.iter().map(|hashes| hashes.until_us);
        views.chain(hashes).min()
    }
}

impl Live {
    /// Handles a query from the page.
    pub(super) fn ask(&mut self, ask: AskId, query: Query) {
        match query {
            Query::Store(store) | Query::Rows(store) if !self.has_store(store) => {
                answer(ask, Err(QueryError::NoSuchStore { store }));
            }
            Query::Store(store) => self.ask_view(ask, store),
            Query::Rows(store) => self.ask_rows(ask, store),
            Query::Hashes => self.queries.wanted.push_back(ask),
            Query::Recording => self.ask_recording(ask),
            Query::Disks => self.ask_disks(ask),
        }
    }

    fn ask_view(&mut self, ask: AskId, store: StoreId) {
        let running = self.conductor.running();
        let question = self.queries.next();
        let here = running.iter().any(|(running, _)| *running == store);
        let simulated = self.memory.node(store).and_then(Server::store);
        if let Some(simulated) = simulated.filter(|_| here) {
            return answer(ask, Ok(Answer::Store(Box::new(simulated.view()))));
        }
        if !here || !self.send(store, &ToStore::View(question)) {
            return answer(ask, Err(QueryError::Silent { store }));
        }
        let until_us = port::real_us() + VIEW_US;
        let view = PendingView {
            ask,
            store,
            until_us,
        };
        self.queries.views.insert(question, view);
    }

    /// Reads the rows directly instead of asking the store, so that the query also works when the
    /// store is down or busy.
    fn ask_rows(&mut self, ask: AskId, store: StoreId) {
        let show = move |image: DiskImage| Answer::Rows(scheduler::rows_view(store, image));
        match self.handle.disks {
            DiskKind::Memory { .. } | DiskKind::Simulated => {
                answer(ask, Ok(show(self.memory.open_disk(store).image())));
            }
            DiskKind::IndexedDb => {
                let handle = self.handle();
                spawn_local(async move {
                    let image = image_of(&handle, store).await;
                    answer(ask, image.map(show).map_err(|error| unreadable(&error)));
                });
            }
        }
    }

    fn ask_disks(&mut self, ask: AskId) {
        let stores: Vec<StoreId> = self.conductor.stores().collect();
        match self.handle.disks {
            DiskKind::Memory { .. } | DiskKind::Simulated => {
                let disks = stores.into_iter();
                let disks = disks.map(|store| (store, self.memory.open_disk(store).image()));
                answer(ask, Ok(Answer::Disks(disks.collect())));
            }
            DiskKind::IndexedDb => {
                let handle = self.handle();
                spawn_local(async move {
                    let disks = disks_of(&handle, &stores).await.map(Answer::Disks);
                    answer(ask, disks.map_err(|error| unreadable(&error)));
                });
            }
        }
    }

    /// Records whether a store, or the cluster itself (`None`), is out of browser storage. Notifies
    /// the page when the first writer runs out and when the last one recovers.
    pub(super) fn note_storage(&mut self, writer: Option<StoreId>, is_full: bool) {
        let was_full = !self.starved.is_empty();
        match is_full {
            true => drop(self.starved.insert(writer)),
            false => drop(self.starved.remove(&writer)),
        }
        if was_full == self.starved.is_empty() {
            self.show_storage(None);
        }
    }

    /// Deletes the cluster `delete`, if given, and reports storage usage to the page.
    pub(super) fn show_storage(&self, delete: Option<ClusterName>) {
        let host = self.host.clone();
        spawn_local(async move {
            if let Some(cluster) = delete
                && let Err(error) = stored_clusters::delete(&cluster).await
            {
                port::log(&format!("{cluster:?} was not deleted: {error}"));
            }
            let used = stored_clusters::storage_use().await;
            let Some(host) = host.upgrade() else { return };
            host.with_live(|live| {
                let used = (!live.starved.is_empty()).then_some(used);
                PAGE.send(&FromConductor::StorageFull(used));
            });
        });
    }

    fn ask_recording(&mut self, ask: AskId) {
        let recording = self.read_recording();
        spawn_local(async move {
            let recording = recording.await.map(Answer::Recording);
            answer(ask, recording.map_err(|error| unreadable(&error)));
        });
    }

    /// Reads the recording up to the last completed round.
    fn read_recording(&mut self) -> impl Future<Output = Result<Vec<u8>, DiskError>> + use<> {
        self.flush_chunk();
        let mine: Vec<_> = self.autosave.chunks.iter().cloned().collect();
        let handle = self.handle();
        async move {
            match &handle.db {
                Some(db) => db.recording(&mine).await,
                None => Ok(mine.iter().flat_map(|chunk| chunk.bytes.clone()).collect()),
            }
        }
    }

    /// Dispatches queued jobs to the replay worker. Must be called between rounds.
    pub(super) fn serve_replay(&mut self) {
        while let Some((ask, job)) = self.replay.next_job() {
            self.flush_chunk();
            if self.replay.has_recording() {
                self.replay.begin_job(ask, job);
                continue;
            }
            let recording = self.read_recording();
            self.replay.read_recording(self.autosave.next_chunk());
            let host = self.host.clone();
            spawn_local(async move {
                let recording = recording.await;
                let Some(host) = host.upgrade() else { return };
                host.with_live(|live| {
                    match recording {
                        Ok(recording) => live.replay.begin_own(ask, job, recording),
                        Err(error) => live.replay.refuse(ask, error.to_string()),
                    }
                    live.drive();
                });
            });
        }
    }

    /// Advances hash collection and returns whether any hashes are outstanding. Must be called
    /// between rounds.
    pub(super) fn ask_for_hashes(&mut self, real: u64) -> bool {
        loop {
            if let Some(hashes) = &self.queries.hashes {
                if !hashes.open.is_empty() {
                    return true;
                }
                let hashes = self.queries.hashes.take().expect("an asking goes on");
                self.send_hashes(hashes);
            }
            let Some(ask) = self.queries.wanted.pop_front() else {
                return false;
            };
            let (mut open, mut told) = (SortedMap::new(), Vec::new());
            for (store, incarnation) in self.conductor.running() {
                let question = self.queries.next();
                let asked = StoreHash {
                    store,
                    incarnation,
                    state: 0,
                };
                if let Some(simulated) = self.memory.node(store) {
                    let state = simulated.state_hash();
                    told.push(StoreHash { state, ..asked });
                } else if self.send(store, &ToStore::Hash(question)) {
                    open.insert(question, asked);
                }
            }
            self.queries.hashes = Some(PendingHash {
                ask,
                open,
                told,
                until_us: real + HASH_US,
            });
        }
    }

    fn send_hashes(&self, hashes: PendingHash) {
        let mut stores = hashes.told;
        sort::by_key(&mut stores, |hash| hash.store);
        let told = Hashes {
            event: self.conductor.event(),
            now: self.conductor.now(),
            run: self.conductor.run_hash(),
            conductor: self.conductor.state_hash(),
            stores,
        };
        answer(hashes.ask, Ok(Answer::Hashes(told)));
    }
}

/// Answers a query from the saved data of a cluster that failed to open.
pub(super) async fn read_closed(handle: Rc<ClusterHandle>, ask: AskId, query: Query) {
    let result = match (query, &handle.db) {
        (Query::Recording, Some(db)) => db.recording(&[]).await.map(Answer::Recording),
        (Query::Disks, Some(_)) => {
            let disks = disks_of(&handle, &stores_of(&handle.cluster).await).await;
            disks.map(Answer::Disks)
        }
        _ => Err(DiskError::NoDatabase),
    };
    answer(ask, result.map_err(|error| unreadable(&error)));
}

async fn disks_of(
    handle: &Rc<ClusterHandle>,
    stores: &[StoreId],
) -> Result<Vec<(StoreId, DiskImage)>, DiskError> {
    let mut disks = Vec::new();
    for &store in stores {
        disks.push((store, image_of(handle, store).await?));
    }
    Ok(disks)
}

async fn image_of(handle: &Rc<ClusterHandle>, store: StoreId) -> Result<DiskImage, DiskError> {
    let name = locks::store_name(&handle.cluster, store);
    let disk = Disk::open(&name, Durability::Relaxed).await?;
    disk.load().await
}

fn unreadable(error: &DiskError) -> QueryError {
    QueryError::Disk {
        reason: error.to_string(),
    }
}
