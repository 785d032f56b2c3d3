//! Converts rows to JavaScript values that are readable in the browser's developer tools, and
//! checks them when they are read.
//!
//! Most keys are arrays of numbers: `[region]`, `[region, first]`, `[region, client]` or `[region,
//! part]`. Keys of user data are `[cf, key]`, keys of the scheduler are `[kind, id]`, and keys of
//! the meta table are names. IndexedDB sorts them in the order of [`RowKey`].

use bytes::Bytes;
use js_sys::{Array, Reflect, Uint8Array};
use serde::{Deserialize, Serialize, Serializer, de::DeserializeOwned, ser::SerializeMap};
use types::{
    disk::{FieldValue, Row, RowKey, RowValue, SchedulerKey, Table},
    id::{RegionId, StoreId},
    store::ColumnFamily,
};
use wasm_bindgen::{JsCast, JsValue};

const IDENT_KEY: &str = "ident";
const LAST_WRITE_KEY: &str = "last_write";
/// Engine 25's name for [`LAST_WRITE_KEY`]. Its disks are only read, to import them.
const LAST_CYCLE_KEY: &str = "last_cycle";
const BYTES_FIELD: &str = "bytes";
const CRC_FIELD: &str = "crc";

/// Why an IndexedDB record is not a row.
#[derive(Debug, thiserror::Error)]
pub enum RowError {
    /// The key does not have the shape of the table's keys.
    #[error("{key:?} is not a key of this table")]
    Key {
        /// The IndexedDB key.
        key: JsValue,
    },
    /// The value lacks the row's bytes or their checksum.
    #[error("the value of {key:?} is not an object with `bytes` and `crc`: {source}")]
    Value {
        /// The key of the row.
        key: RowKey,
        /// What is wrong with the value.
        source: serde_wasm_bindgen::Error,
    },
}

/// The fields of a stored value that define the row. The others are only for human readers.
#[derive(Deserialize)]
struct StoredValue {
    bytes: Bytes,
    crc: u32,
}

/// Encodes a row key as an IndexedDB key.
#[must_use]
pub fn key_to_js(key: &RowKey) -> JsValue {
    let region_key = |region: &RegionId| Array::of1(&to_js_number(region.get())).into();
    match key {
        RowKey::StoreIdent => JsValue::from_str(IDENT_KEY),
        RowKey::LastWrite => JsValue::from_str(LAST_WRITE_KEY),
        RowKey::RaftLog { region, first } => {
            Array::of2(&to_js_number(region.get()), &to_js_number(first.get())).into()
        }
        RowKey::RaftState { region }
        | RowKey::ApplyState { region }
        | RowKey::RegionState { region } => region_key(region),
        RowKey::Session { region, client } => {
            Array::of2(&to_js_number(region.get()), &to_js_number(client.get())).into()
        }
        RowKey::Snapshot { region, part } => {
            Array::of2(&to_js_number(region.get()), &to_js_number(u64::from(*part))).into()
        }
        RowKey::Scheduler(key) => {
            let (kind, id) = match key {
                SchedulerKey::Ids => (0, 0),
                SchedulerKey::Store { store } => (1, store.get()),
                SchedulerKey::Region { region } => (2, region.get()),
                SchedulerKey::RegionIds => (3, 0),
            };
            Array::of2(&to_js_number(kind), &to_js_number(id)).into()
        }
        RowKey::Data { cf, key } => {
            let key = Uint8Array::from(key.as_ref());
            Array::of2(&JsValue::from_str(cf.name()), &key).into()
        }
    }
}

/// Decodes an IndexedDB key. Returns `None` if it is not a key of `table`.
fn key_from_js(table: Table, key: &JsValue) -> Option<RowKey> {
    match table {
        Table::Meta => match key.as_string()?.as_str() {
            IDENT_KEY => Some(RowKey::StoreIdent),
            LAST_WRITE_KEY | LAST_CYCLE_KEY => Some(RowKey::LastWrite),
            _ => None,
        },
        Table::RaftLog => parse_pair(key).map(|(region, first)| RowKey::RaftLog { region, first }),
        Table::RaftState => parse_region_key(key).map(|region| RowKey::RaftState { region }),
        Table::ApplyState => parse_region_key(key).map(|region| RowKey::ApplyState { region }),
        Table::RegionState => parse_region_key(key).map(|region| RowKey::RegionState { region }),
        Table::Sessions => {
            parse_pair(key).map(|(region, client)| RowKey::Session { region, client })
        }
        Table::Snapshots => parse_pair(key).map(|(region, part)| RowKey::Snapshot { region, part }),
        Table::Scheduler => parse_scheduler_key(key).map(RowKey::Scheduler),
        Table::Data => {
            let (cf_name, user_key): (String, Bytes) = parse_pair(key)?;
            let cf = ColumnFamily::ALL.into_iter().find(|cf| cf.name() == cf_name)?;
            Some(RowKey::Data { cf, key: user_key })
        }
    }
}

fn parse_scheduler_key(key: &JsValue) -> Option<SchedulerKey> {
    match parse_pair::<u8, u64>(key)? {
        (0, 0) => Some(SchedulerKey::Ids),
        (1, id) => Some(SchedulerKey::Store { store: StoreId::try_from(id).ok()? }),
        (2, id) => Some(SchedulerKey::Region { region: RegionId::try_from(id).ok()? }),
        (3, 0) => Some(SchedulerKey::RegionIds),
        _ => None,
    }
}

/// Decodes an array key that has exactly two parts.
fn parse_pair<A: DeserializeOwned, B: DeserializeOwned>(key: &JsValue) -> Option<(A, B)> {
    parse_array(key, 2)
}

fn parse_region_key(key: &JsValue) -> Option<RegionId> {
    parse_array(key, 1).map(|[region]: [RegionId; 1]| region)
}

fn parse_array<T: DeserializeOwned>(key: &JsValue, length: u32) -> Option<T> {
    // Deserializing would ignore surplus parts, and so give two records the same row key.
    if key.dyn_ref::<Array>()?.length() != length {
        return None;
    }
    serde_wasm_bindgen::from_value(key.clone()).ok()
}

/// Encodes a row's value as an object with human-readable fields, the raw bytes and their checksum.
#[must_use]
pub fn value_to_js(row: &Row) -> JsValue {
    let serializer = serde_wasm_bindgen::Serializer::new().serialize_maps_as_objects(true);
    Readable(row).serialize(&serializer).expect("row fields are always serializable")
}

/// Serializes a row as a plain object.
struct Readable<'a>(&'a Row);

impl Serialize for Readable<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self(row) = self;
        let fields = scheduler::fields(row);
        let mut map = serializer.serialize_map(Some(fields.len() + 2))?;
        for field in &fields {
            match &field.value {
                FieldValue::Number(value) => map.serialize_entry(&field.name, value)?,
                FieldValue::Text(text) => map.serialize_entry(&field.name, text)?,
            }
        }
        map.serialize_entry(BYTES_FIELD, serde_bytes::Bytes::new(&row.value.bytes))?;
        map.serialize_entry(CRC_FIELD, &row.value.crc)?;
        map.end()
    }
}

/// Decodes a row from an IndexedDB key and value, and frees the bytes of the value.
///
/// # Errors
///
/// Returns an error if the key or the value is invalid.
pub fn row_from_js(table: Table, key: &JsValue, value: &JsValue) -> Result<Row, RowError> {
    let key = key_from_js(table, key).ok_or_else(|| RowError::Key { key: key.clone() })?;
    let StoredValue { bytes, crc } = serde_wasm_bindgen::from_value(value.clone())
        .map_err(|source| RowError::Value { key: key.clone(), source })?;
    let original = Reflect::get(value, &BYTES_FIELD.into()).unwrap_or_default();
    if let Some(original) = original.dyn_ref::<Uint8Array>() {
        port::memory::free_buffer(&original.buffer());
    }
    Ok(Row { key, value: RowValue { bytes, crc } })
}

/// Converts `value` to a JavaScript number. This is exact because all stored numbers are below
/// 2^53.
fn to_js_number(value: u64) -> JsValue {
    JsValue::from_f64(value as f64)
}
