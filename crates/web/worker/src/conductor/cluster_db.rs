//! The conductor's own database: the saved cluster and its recording.

use std::{cell::RefCell, collections::VecDeque, rc::Rc};

use bytes::Bytes;
use cluster::{SavedCluster, SavedError};
use idb::{ObjectStore, Query, Request};
use js_sys::{Array, Uint8Array};
use protocol::OpenError;
use types::sorted::SortedMap;
use wasm_bindgen::{JsCast, JsValue};

use crate::{
    disk::{self, Database, DiskError, read_result_array},
    js,
};

/// The version of this database's schema.
const SCHEMA_VERSION: u32 = 1;
const CLUSTER_TABLE: &str = "cluster";
const RECORDING_TABLE: &str = "recording";
const TABLES: [&str; 2] = [CLUSTER_TABLE, RECORDING_TABLE];
/// Key of the saved cluster in [`CLUSTER_TABLE`].
const SAVED_KEY: &str = "saved";
/// Key of a tombstone in [`CLUSTER_TABLE`]. It indicates that the cluster was deleted
/// intentionally, so its stores' disks may be wiped.
const TOMBSTONE_KEY: &str = "forgotten";

/// A chunk of the recording, keyed by segment and sequence number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Chunk {
    pub(super) segment: u32,
    pub(super) n: u32,
    pub(super) bytes: Bytes,
}

impl Chunk {
    /// Creates a single chunk from the encoded earlier segments of a recording. Its key sorts
    /// before the keys of all other chunks.
    pub(crate) fn from_earlier_segments(segments: Vec<u8>) -> Self {
        Self { segment: 0, n: 0, bytes: segments.into() }
    }
}

/// A connection to the cluster's database.
#[derive(Debug)]
pub(crate) struct ClusterDb {
    name: String,
    database: RefCell<Rc<Database>>,
}

impl ClusterDb {
    pub(crate) async fn open(name: &str) -> Result<Self, DiskError> {
        let database = Database::open_or_create(name, SCHEMA_VERSION, &TABLES).await?;
        Ok(Self { name: name.to_owned(), database: RefCell::new(Rc::new(database)) })
    }

    fn database(&self) -> Rc<Database> {
        Rc::clone(&self.database.borrow())
    }

    /// Reconnects to the database. Browsers can close a connection at any time, for example when
    /// the user clears site data.
    async fn reopen(&self) -> Result<(), DiskError> {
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
        let bytes = decode_bytes_field(&row).ok_or_else(|| OpenError::Corrupt {
            reason: "the saved cluster has no data".to_owned(),
        })?;
        match SavedCluster::decode(&bytes) {
            Ok(saved) => Ok(Some(saved)),
            Err(error @ SavedError::OtherVersion { found, known }) => {
                let reason = error.to_string();
                Err(match found > known {
                    true => OpenError::Newer { reason },
                    false => OpenError::Older { reason },
                })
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
    pub(crate) async fn save(
        &self,
        saved: &SavedCluster,
        chunks: &VecDeque<Chunk>,
    ) -> Result<(), DiskError> {
        if self.try_save(saved, chunks).await.is_ok() {
            return Ok(());
        }
        self.reopen().await?;
        self.try_save(saved, chunks).await
    }

    async fn try_save(
        &self,
        saved: &SavedCluster,
        chunks: &VecDeque<Chunk>,
    ) -> Result<(), DiskError> {
        let transaction = self.database().begin_write(&TABLES)?;
        let row = encode_cluster_row(saved);
        let last = transaction
            .table(CLUSTER_TABLE)?
            .get(Query::Key(JsValue::from_str(SAVED_KEY)))
            .map_err(|error| to_save_error(&error))?;
        let last = last.await.map_err(|error| to_save_error(&error))?;
        if last.and_then(|last| decode_segment_number(&last)) > Some(saved.segment) {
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
                let cleared = transaction.table(table)?.clear();
                cleared.map_err(|error| to_save_error(&error))?;
            }
            put_chunks(&transaction.table(RECORDING_TABLE)?, chunks)?;
            let Some((key, value)) = row else {
                return Ok(());
            };
            let put = transaction.table(CLUSTER_TABLE)?.put(value, Some(&JsValue::from_str(key)));
            put.map(drop).map_err(|error| to_save_error(&error))
        })?;
        transaction.wait_for_commit().await
    }

    /// Reads all segments of the recording, merged with the possibly unsaved chunks in `newest`.
    pub(super) async fn load_recording(&self, newest: &[Chunk]) -> Result<Vec<u8>, DiskError> {
        let transaction = self.database().begin_read(&[RECORDING_TABLE])?;
        let table = transaction.table(RECORDING_TABLE)?;
        let keys = table.get_all_keys(None, None);
        let keys = keys.map_err(|error| to_read_error(&error))?;
        let values = table.get_all(None, None);
        let values = values.map_err(|error| to_read_error(&error))?;
        transaction.wait_for_commit().await?;
        let (keys, values) = (read_result_array(&keys)?, read_result_array(&values)?);
        let mut chunks = SortedMap::new();
        for (key, value) in keys.iter().zip(values.iter()) {
            let found = decode_chunk_key(&key).zip(value.dyn_ref::<Uint8Array>());
            let (key, bytes) = found.ok_or_else(|| DiskError::Refused {
                what: "read the recording",
                reason: format!("{key:?} is not a chunk"),
            })?;
            chunks.insert(key, bytes.to_vec());
        }
        for chunk in newest {
            chunks.insert((chunk.segment, chunk.n), chunk.bytes.to_vec());
        }
        Ok(chunks.into_values().flatten().collect())
    }
}

fn put_chunks<'a>(
    recording: &ObjectStore,
    chunks: impl IntoIterator<Item = &'a Chunk>,
) -> Result<(), DiskError> {
    for chunk in chunks {
        let key = Array::of2(&JsValue::from(chunk.segment), &JsValue::from(chunk.n));
        let put = recording.put(&Uint8Array::from(chunk.bytes.as_ref()), Some(&key));
        put.map_err(|error| to_save_error(&error))?;
    }
    Ok(())
}

fn encode_cluster_row(saved: &SavedCluster) -> JsValue {
    let row = js::new_object(&[
        ("segment", JsValue::from(saved.segment)),
        ("now_us", JsValue::from_f64(saved.now.get() as f64)),
        ("bytes", Uint8Array::from(saved.encode().as_slice()).into()),
    ]);
    row.into()
}

fn decode_segment_number(row: &JsValue) -> Option<u32> {
    let segment = js_sys::Reflect::get(row, &JsValue::from_str("segment")).ok()?;
    Some(segment.as_f64()? as u32)
}

fn decode_chunk_key(key: &JsValue) -> Option<(u32, u32)> {
    let parts = key.dyn_ref::<Array>()?;
    let part = |at| Some(parts.get(at).as_f64()? as u32);
    Some((part(0)?, part(1)?))
}

fn decode_bytes_field(row: &JsValue) -> Option<Vec<u8>> {
    let bytes = js_sys::Reflect::get(row, &JsValue::from_str("bytes")).ok()?;
    Some(bytes.dyn_ref::<Uint8Array>()?.to_vec())
}

fn to_read_error(error: &idb::Error) -> DiskError {
    disk::to_disk_error("read the cluster", error)
}

fn to_save_error(error: &idb::Error) -> DiskError {
    disk::to_disk_error("save the cluster", error)
}
