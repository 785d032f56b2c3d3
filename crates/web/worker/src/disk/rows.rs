//! Converts rows to JavaScript values that are readable in the browser's developer tools, and
//! checks them when they are read.
//!
//! Most keys are arrays of numbers: `[region]`, `[region, first]`, `[region, client]` or `[region,
//! part]`. Keys of user data are `[cf, key]`, keys of the scheduler are `[kind, id]`, and keys of
//! the meta table are names. IndexedDB sorts them in the order of [`RowKey`].

use bytes::Bytes;
use js_sys::{Array, ArrayBuffer, Object, Reflect, Uint8Array};
use serde::{Serialize, Serializer, ser::SerializeMap};
use types::{
    disk::{FieldValue, Row, RowKey, RowValue, SchedulerKey, Table},
    id::{ClientId, MAX_SAFE, RegionId, StoreId},
    raft::LogIndex,
    store::ColumnFamily,
};
use wasm_bindgen::{JsCast, JsValue};

/// Key of the test hook's marker row in the meta table. The row is not part of the disk image.
pub const MARKER_ROW_KEY: &str = "hook";

const IDENT_KEY: &str = "ident";
const LAST_CYCLE_KEY: &str = "last_cycle";
const BYTES_FIELD: &str = "bytes";
const CRC_FIELD: &str = "crc";

/// Encodes a row key as an IndexedDB key.
#[must_use]
pub fn key_to_js(key: &RowKey) -> JsValue {
    let region_key = |region: &RegionId| Array::of1(&to_js_number(region.get())).into();
    match key {
        RowKey::StoreIdent => JsValue::from_str(IDENT_KEY),
        RowKey::LastCycle => JsValue::from_str(LAST_CYCLE_KEY),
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
            };
            Array::of2(&to_js_number(kind), &to_js_number(id)).into()
        }
        RowKey::Data { cf, key } => {
            let key = Uint8Array::from(key.as_ref());
            Array::of2(&JsValue::from_str(cf.name()), &key).into()
        }
    }
}

/// Decodes an IndexedDB key. Returns `None` for the test hook's marker row.
///
/// # Errors
///
/// Returns a message if the key is invalid for `table`.
fn key_from_js(table: Table, key: &JsValue) -> Result<Option<RowKey>, String> {
    let found = match table {
        Table::Meta => match key.as_string().as_deref() {
            Some(IDENT_KEY) => RowKey::StoreIdent,
            Some(LAST_CYCLE_KEY) => RowKey::LastCycle,
            Some(MARKER_ROW_KEY) => return Ok(None),
            _ => return Err(format!("{key:?} is not a key of this table")),
        },
        Table::RaftLog => {
            let [region, first] = parse_key_parts(key)?;
            RowKey::RaftLog {
                region: parse_region_id(&region)?,
                first: LogIndex::try_from(parse_u64(&first)?).map_err(|error| error.to_string())?,
            }
        }
        Table::RaftState => RowKey::RaftState { region: parse_region_key(key)? },
        Table::ApplyState => RowKey::ApplyState { region: parse_region_key(key)? },
        Table::RegionState => RowKey::RegionState { region: parse_region_key(key)? },
        Table::Sessions => {
            let [region, client] = parse_key_parts(key)?;
            RowKey::Session {
                region: parse_region_id(&region)?,
                client: ClientId::try_from(parse_u64(&client)?)
                    .map_err(|error| error.to_string())?,
            }
        }
        Table::Scheduler => RowKey::Scheduler(parse_scheduler_key(key)?),
        Table::Snapshots => {
            let [region, part] = parse_key_parts(key)?;
            RowKey::Snapshot {
                region: parse_region_id(&region)?,
                part: u32::try_from(parse_u64(&part)?).map_err(|error| error.to_string())?,
            }
        }
        Table::Data => {
            let [cf, user_key] = parse_key_parts(key)?;
            RowKey::Data { cf: parse_column_family(&cf)?, key: parse_bytes(&user_key)? }
        }
    };
    Ok(Some(found))
}

fn parse_scheduler_key(key: &JsValue) -> Result<SchedulerKey, String> {
    let [kind, id] = parse_key_parts(key)?;
    let (kind, id) = (parse_u64(&kind)?, parse_u64(&id)?);
    let found = match kind {
        0 if id == 0 => Ok(SchedulerKey::Ids),
        1 => StoreId::try_from(id).map(|store| SchedulerKey::Store { store }),
        2 => RegionId::try_from(id).map(|region| SchedulerKey::Region { region }),
        _ => return Err(format!("{key:?} is not a key of this table")),
    };
    found.map_err(|error| error.to_string())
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

/// Decodes a row from an IndexedDB key and value. Returns `None` for the test hook's marker row.
///
/// # Errors
///
/// Returns a message if the key or the value is invalid.
pub fn row_from_js(table: Table, key: &JsValue, value: &JsValue) -> Result<Option<Row>, String> {
    let Some(row_key) = key_from_js(table, key)? else {
        return Ok(None);
    };
    let object: &Object =
        value.dyn_ref().ok_or_else(|| format!("the value of {row_key:?} is not an object"))?;
    let named = |error: String| format!("{row_key:?}: {error}");
    let bytes = parse_bytes(&get_property(object, BYTES_FIELD)?).map_err(named)?;
    let crc = parse_u64(&get_property(object, CRC_FIELD)?).map_err(named)?;
    let crc = u32::try_from(crc).map_err(|_| named(format!("{crc} is not a checksum")))?;
    Ok(Some(Row { key: row_key, value: RowValue { bytes, crc } }))
}

/// Converts `value` to a JavaScript number. This is exact because all stored numbers are below
/// 2^53.
fn to_js_number(value: u64) -> JsValue {
    JsValue::from_f64(value as f64)
}

fn parse_u64(value: &JsValue) -> Result<u64, String> {
    let is_whole = |number: &f64| number.fract() == 0.0 && (0.0..=MAX_SAFE as f64).contains(number);
    let found = value.as_f64().filter(is_whole);
    found
        .map(|number| number as u64)
        .ok_or_else(|| format!("{value:?} is not a whole number below 2^53"))
}

fn parse_region_id(value: &JsValue) -> Result<RegionId, String> {
    RegionId::try_from(parse_u64(value)?).map_err(|error| error.to_string())
}

fn parse_region_key(key: &JsValue) -> Result<RegionId, String> {
    let [region] = parse_key_parts(key)?;
    parse_region_id(&region)
}

fn parse_key_parts<const N: usize>(key: &JsValue) -> Result<[JsValue; N], String> {
    let invalid = || format!("{key:?} is not a {N}-part key");
    let array: &Array = key.dyn_ref().ok_or_else(invalid)?;
    array.to_vec().try_into().map_err(|_| invalid())
}

fn parse_column_family(value: &JsValue) -> Result<ColumnFamily, String> {
    let name = value.as_string();
    ColumnFamily::ALL
        .into_iter()
        .find(|cf| name.as_deref() == Some(cf.name()))
        .ok_or_else(|| format!("{value:?} is not a column family"))
}

fn parse_bytes(value: &JsValue) -> Result<Bytes, String> {
    if let Some(bytes) = value.dyn_ref::<Uint8Array>() {
        Ok(bytes.to_vec().into())
    } else if let Some(buffer) = value.dyn_ref::<ArrayBuffer>() {
        Ok(Uint8Array::new(buffer).to_vec().into())
    } else {
        Err(format!("{value:?} is not a byte array"))
    }
}

fn get_property(object: &Object, name: &str) -> Result<JsValue, String> {
    Reflect::get(object, &JsValue::from_str(name)).map_err(|error| crate::js::error_message(&error))
}
