//! The conductor's own database: the saved cluster and its recording.

use std::{
    cell::RefCell,
    collections::{BTreeMap, VecDeque},
    rc::Rc,
};

use bytes::Bytes;
use cluster::{SavedCluster, SavedError};
use futures_util::lock::Mutex;
use idb::{ObjectStore, Query, Request};
use js_sys::{Array, Uint8Array};
use protocol::OpenError;
use serde::{Deserialize, Serialize};
use wasm_bindgen::{JsCast, JsValue};

use crate::disk::{self, Database, DiskError, read_result_array};

/// The version of this database's schema.
const SCHEMA_VERSION: u32 = 1;
const CLUSTER_TABLE: &str = "cluster";
const RECORDING_TABLE: &str = "recording";
const TABLES: [&str; 2] = [CLUSTER_TABLE, RECORDING_TABLE];
/// Key of the saved cluster in [`CLUSTER_TABLE`].
const SAVED_KEY: &str = "saved";
/// Key of a tombstone in [`CLUSTER_TABLE`]. It indicates that the cluster was deleted
/// intentionally, so its stores' disks may be wiped.
const TOMBSTONE_KEY: &str = "deleted";

/// A chunk of the recording, keyed by segment and sequence number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Chunk {
    pub(super) segment: u32,
    pub(super) seq: u32,
    pub(super) bytes: Bytes,
}

impl Chunk {
    /// Creates a single chunk from the encoded earlier segments of a recording. Its key sorts
    /// before the keys of all other chunks.
    pub(crate) fn from_earlier_segments(segments: Vec<u8>) -> Self {
        Self { segment: 0, seq: 0, bytes: segments.into() }
    }
}

/// The row under [`SAVED_KEY`].
#[derive(Serialize, Deserialize)]
struct ClusterRow {
    segment: u32,
    /// The virtual time, for readers of the browser's developer tools.
    now_us: u64,
    /// The encoded [`SavedCluster`].
    #[serde(with = "serde_bytes")]
    bytes: Vec<u8>,
}

/// The part of a [`ClusterRow`] that shows whether another tab has taken over.
#[derive(Deserialize)]
struct SavedSegment {
    segment: u32,
}

/// A connection to the cluster's database.
#[derive(Debug)]
pub(crate) struct ClusterDb {
    name: String,
    database: RefCell<Rc<Database>>,
    /// Held for a write and its retry. Otherwise, a retried save could undo a reset, or complete
    /// after the next cluster has started.
    writing: Mutex<()>,
}

impl ClusterDb {
    pub(crate) async fn open(name: &str) -> Result<Self, DiskError> {
        let database = Database::open_or_create(name, SCHEMA_VERSION, &TABLES).await?;
        Ok(Self {
            name: name.to_owned(),
            database: RefCell::new(Rc::new(database)),
            writing: Mutex::new(()),
        })
    }

    fn database(&self) -> Rc<Database> {
        Rc::clone(&self.database.borrow())
    }

    /// Reconnects to the database. Browsers can close a connection at any time, for example when
    /// the user clears site data.
    pub(super) async fn reopen(&self) -> Result<(), DiskError> {
        let database = Database::open_or_create(&self.name, SCHEMA_VERSION, &TABLES).await?;
        self.database.replace(Rc::new(database));
        Ok(())
    }

    /// Loads the saved cluster, or returns `None` if there is none.
    pub(crate) async fn load(&self) -> Result<Option<SavedCluster>, OpenError> {
        let row = self.get_row(SAVED_KEY).await?;
        if row.is_undefined() {
            return Ok(None);
        }
        let row: ClusterRow = serde_wasm_bindgen::from_value(row).map_err(|_| {
            OpenError::Corrupt { reason: "the saved cluster has no data".to_owned() }
        })?;
        match SavedCluster::decode(&row.bytes) {
            Ok(saved) => Ok(Some(saved)),
            Err(error @ SavedError::OtherVersion { found, known }) => {
                let reason = error.to_string();
                if found > known {
                    Err(OpenError::Newer { reason })
                } else {
                    Err(OpenError::Older { reason })
                }
            }
            Err(error) => Err(OpenError::Corrupt { reason: error.to_string() }),
        }
    }

    /// Returns whether the cluster has a tombstone. Its disks may not have been wiped yet.
    pub(crate) async fn has_tombstone(&self) -> Result<bool, DiskError> {
        Ok(!self.get_row(TOMBSTONE_KEY).await?.is_undefined())
    }

    async fn get_row(&self, key: &str) -> Result<JsValue, DiskError> {
        let transaction = self.database().begin_read(&[CLUSTER_TABLE])?;
        let request = transaction
            .table(CLUSTER_TABLE)?
            .get(Query::Key(JsValue::from_str(key)))
            .map_err(|error| to_read_error(&error))?;
        transaction.wait_for_commit().await?;
        request.result().map_err(|error| to_read_error(&error))
    }

    /// Saves the cluster and appends chunks to the recording in one transaction. Fails if a later
    /// segment is already saved, which means that another tab took over while this one was stalled.
    /// Returns [`DiskError::NoDatabase`] if the database has been deleted.
    pub(crate) async fn save(
        &self,
        saved: &SavedCluster,
        chunks: &VecDeque<Chunk>,
    ) -> Result<(), DiskError> {
        let _writing = self.writing.lock().await;
        if self.try_save(saved, chunks).await.is_ok() {
            return Ok(());
        }
        // Never create the database here, because it would describe disks that no longer exist.
        let database = Database::open(&self.name).await?;
        self.database.replace(Rc::new(database));
        self.try_save(saved, chunks).await
    }

    async fn try_save(
        &self,
        saved: &SavedCluster,
        chunks: &VecDeque<Chunk>,
    ) -> Result<(), DiskError> {
        let transaction = self.database().begin_write(&TABLES)?;
        let row = encode_cluster_row(saved);
        let last_row = transaction
            .table(CLUSTER_TABLE)?
            .get(Query::Key(JsValue::from_str(SAVED_KEY)))
            .map_err(|error| to_save_error(&error))?
            .await
            .map_err(|error| to_save_error(&error))?;
        if last_row.and_then(decode_segment_number) > Some(saved.segment) {
            transaction.abort();
            return Err(DiskError::Refused {
                what: "save the cluster",
                reason: "another tab took it over".to_owned(),
            });
        }
        transaction.issue_requests(|| {
            transaction
                .table(CLUSTER_TABLE)?
                .put(&row, Some(&JsValue::from_str(SAVED_KEY)))
                .map_err(|error| to_save_error(&error))?;
            put_chunks(&transaction.table(RECORDING_TABLE)?, chunks)
        })?;
        transaction.wait_for_commit().await
    }

    /// Saves a new cluster and its recording, replacing any existing data.
    pub(crate) async fn create(
        &self,
        saved: &SavedCluster,
        run: &[Chunk],
    ) -> Result<(), DiskError> {
        self.replace_all(Some((SAVED_KEY, &encode_cluster_row(saved))), run).await
    }

    /// Replaces the saved cluster and its recording with a tombstone.
    pub(crate) async fn mark_deleted(&self) -> Result<(), DiskError> {
        match self.replace_all(Some((TOMBSTONE_KEY, &JsValue::TRUE)), &[]).await {
            // There is no space for the tombstone, so only clear the tables. If the disks are not
            // wiped now, the page later asks the user what to do with them.
            Err(DiskError::Full) => self.replace_all(None, &[]).await,
            result => result,
        }
    }

    /// Clears both tables, then writes `chunks` and an optional row of [`CLUSTER_TABLE`].
    async fn replace_all(
        &self,
        row: Option<(&str, &JsValue)>,
        chunks: &[Chunk],
    ) -> Result<(), DiskError> {
        let _writing = self.writing.lock().await;
        if self.try_replace_all(row, chunks).await.is_ok() {
            return Ok(());
        }
        self.reopen().await?;
        self.try_replace_all(row, chunks).await
    }

    async fn try_replace_all(
        &self,
        row: Option<(&str, &JsValue)>,
        chunks: &[Chunk],
    ) -> Result<(), DiskError> {
        let transaction = self.database().begin_write(&TABLES)?;
        transaction.issue_requests(|| {
            for table in TABLES {
                transaction.table(table)?.clear().map_err(|error| to_save_error(&error))?;
            }
            put_chunks(&transaction.table(RECORDING_TABLE)?, chunks)?;
            if let Some((key, value)) = row {
                transaction
                    .table(CLUSTER_TABLE)?
                    .put(value, Some(&JsValue::from_str(key)))
                    .map_err(|error| to_save_error(&error))?;
            }
            Ok(())
        })?;
        transaction.wait_for_commit().await
    }

    /// Reads all segments of the recording, merged with the possibly unsaved chunks in `newest`.
    pub(super) async fn load_recording(&self, newest: &[Chunk]) -> Result<Vec<u8>, DiskError> {
        let transaction = self.database().begin_read(&[RECORDING_TABLE])?;
        let table = transaction.table(RECORDING_TABLE)?;
        let key_request = table.get_all_keys(None, None).map_err(|error| to_read_error(&error))?;
        let value_request = table.get_all(None, None).map_err(|error| to_read_error(&error))?;
        transaction.wait_for_commit().await?;
        let keys = read_result_array(&key_request)?;
        let values = read_result_array(&value_request)?;
        let mut chunks = BTreeMap::new();
        for (key, value) in keys.iter().zip(values.iter()) {
            let not_a_chunk = || DiskError::Refused {
                what: "read the recording",
                reason: format!("{key:?} is not a chunk"),
            };
            let position: (u32, u32) =
                serde_wasm_bindgen::from_value(key.clone()).map_err(|_| not_a_chunk())?;
            let bytes: &Uint8Array = value.dyn_ref().ok_or_else(not_a_chunk)?;
            chunks.insert(position, bytes.to_vec());
        }
        for chunk in newest {
            chunks.insert((chunk.segment, chunk.seq), chunk.bytes.to_vec());
        }
        Ok(chunks.into_values().flatten().collect())
    }
}

fn put_chunks<'a>(
    recording: &ObjectStore,
    chunks: impl IntoIterator<Item = &'a Chunk>,
) -> Result<(), DiskError> {
    for chunk in chunks {
        let key = Array::of2(&JsValue::from(chunk.segment), &JsValue::from(chunk.seq));
        recording
            .put(&Uint8Array::from(chunk.bytes.as_ref()), Some(&key))
            .map_err(|error| to_save_error(&error))?;
    }
    Ok(())
}

fn encode_cluster_row(saved: &SavedCluster) -> JsValue {
    let row = ClusterRow { segment: saved.segment, now_us: saved.now.get(), bytes: saved.encode() };
    serde_wasm_bindgen::to_value(&row).expect("virtual time stays below 2^53 microseconds")
}

fn decode_segment_number(row: JsValue) -> Option<u32> {
    let saved: SavedSegment = serde_wasm_bindgen::from_value(row).ok()?;
    Some(saved.segment)
}

fn to_read_error(error: &idb::Error) -> DiskError {
    disk::to_disk_error("read the cluster", error)
}

fn to_save_error(error: &idb::Error) -> DiskError {
    disk::to_disk_error("save the cluster", error)
}
