//! The on-disk row format: keys, checksummed values, and readable fields for developer tools.
//!
//! A value is the postcard encoding of one of this module's types, except that client values are
//! stored verbatim. The checksum also covers the key, so a value stored under the wrong key is
//! detected as corrupt.

mod text;
mod values;

use bytes::{BufMut, Bytes, BytesMut};
use serde::Serialize;
use types::{
    codec,
    disk::{DISK_VERSION, DiskImage, Field, Row, RowKey, RowValue},
    id::{RegionId, WriteSeq},
    io::Stop,
};

pub use text::escape_bytes;
pub use values::{
    ApplyState, LogRun, PeerState, RaftState, RegionState, Session, SnapshotOrigin, StoreIdent,
};

/// The decoded value of a row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Content {
    /// The value of [`RowKey::StoreIdent`].
    StoreIdent(StoreIdent),
    /// The value of [`RowKey::LastWrite`].
    LastWrite(WriteSeq),
    /// The value of [`RowKey::RaftLog`].
    RaftLog(LogRun),
    /// The value of [`RowKey::RaftState`].
    RaftState(RaftState),
    /// The value of [`RowKey::ApplyState`].
    ApplyState(ApplyState),
    /// The value of [`RowKey::RegionState`].
    RegionState(Box<RegionState>),
    /// The value of [`RowKey::Session`].
    Session(Session),
    /// The client's value for a [`RowKey::Data`] key.
    Data(Bytes),
    /// The value of [`RowKey::Scheduler`], encoded by the scheduler.
    Scheduler(Bytes),
    /// The snapshot metadata, stored in part 0 of [`RowKey::Snapshot`].
    SnapshotOrigin(Box<SnapshotOrigin>),
    /// A received chunk, stored in part 1 or later of [`RowKey::Snapshot`].
    SnapshotChunk(Bytes),
}

/// Encodes a row key in TinyKV's format, with big-endian numbers. A log row uses the key of its
/// first entry. Rows with no TinyKV equivalent use otherwise unused keys:
///
/// * the last write: `01 04`
/// * a session: `01 03 region 02 client`
/// * a part of a snapshot: `01 03 region 03 part`
/// * a row of the scheduler: `01 05` and its encoded key
#[must_use]
pub fn tinykv_key(key: &RowKey) -> Bytes {
    const LOCAL_PREFIX: u8 = 1;
    const REGION_RAFT_PREFIX: u8 = 2;
    const REGION_META_PREFIX: u8 = 3;
    let region_key = |kind: u8, region: RegionId, suffix: u8| {
        let mut out = BytesMut::with_capacity(19);
        out.put_slice(&[LOCAL_PREFIX, kind]);
        out.put_u64(region.get());
        out.put_u8(suffix);
        out
    };
    match key {
        RowKey::StoreIdent => Bytes::from_static(&[LOCAL_PREFIX, 2]),
        RowKey::LastWrite => Bytes::from_static(&[LOCAL_PREFIX, 4]),
        RowKey::RaftLog { region, first } => {
            let mut out = region_key(REGION_RAFT_PREFIX, *region, 1);
            out.put_u64(first.get());
            out.freeze()
        }
        RowKey::RaftState { region } => region_key(REGION_RAFT_PREFIX, *region, 2).freeze(),
        RowKey::ApplyState { region } => region_key(REGION_RAFT_PREFIX, *region, 3).freeze(),
        RowKey::RegionState { region } => region_key(REGION_META_PREFIX, *region, 1).freeze(),
        RowKey::Session { region, client } => {
            let mut out = region_key(REGION_META_PREFIX, *region, 2);
            out.put_u64(client.get());
            out.freeze()
        }
        RowKey::Snapshot { region, part } => {
            let mut out = region_key(REGION_META_PREFIX, *region, 3);
            out.put_u32(*part);
            out.freeze()
        }
        RowKey::Scheduler(key) => {
            let mut out = BytesMut::from(&[LOCAL_PREFIX, 5][..]);
            out.put_slice(&codec::encode(key));
            out.freeze()
        }
        RowKey::Data { cf, key } => {
            let mut out = BytesMut::with_capacity(cf.name().len() + 1 + key.len());
            out.put_slice(cf.name().as_bytes());
            out.put_u8(b'_');
            out.put_slice(key);
            out.freeze()
        }
    }
}

/// The checksum of a row: CRC-32 (IEEE) over the postcard encoding of `key`, then `bytes`.
#[must_use]
pub fn checksum(key: &RowKey, bytes: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    codec::with_encoded(key, |key| hasher.update(key));
    hasher.update(bytes);
    hasher.finalize()
}

/// Encodes a row.
///
/// # Panics
///
/// Panics if `key` and `content` are of different kinds, or if a log row's first entry does not
/// match its key.
#[must_use]
pub fn encode(key: RowKey, content: &Content) -> Row {
    assert!(is_valid_content_for_key(&key, content), "{key:?} does not match its content");
    let bytes = match content {
        Content::StoreIdent(value) => encode_small_value(value),
        Content::LastWrite(value) => encode_small_value(value),
        Content::RaftLog(value) => codec::encode(value).into(),
        Content::RaftState(value) => encode_small_value(value),
        Content::ApplyState(value) => encode_small_value(value),
        Content::RegionState(value) => encode_small_value(value),
        Content::Session(value) => encode_small_value(value),
        Content::SnapshotOrigin(value) => encode_small_value(value),
        Content::Data(value) | Content::Scheduler(value) | Content::SnapshotChunk(value) => {
            value.clone()
        }
    };
    let value = RowValue { crc: checksum(&key, &bytes), bytes };
    Row { key, value }
}

/// Encodes a small value into an exactly sized allocation.
fn encode_small_value<T: Serialize>(value: &T) -> Bytes {
    codec::with_encoded(value, Bytes::copy_from_slice)
}

fn is_valid_content_for_key(key: &RowKey, content: &Content) -> bool {
    match (key, content) {
        (RowKey::StoreIdent, Content::StoreIdent(_))
        | (RowKey::LastWrite, Content::LastWrite(_))
        | (RowKey::RaftState { .. }, Content::RaftState(_))
        | (RowKey::ApplyState { .. }, Content::ApplyState(_))
        | (RowKey::Session { .. }, Content::Session(_))
        | (RowKey::Scheduler(_), Content::Scheduler(_))
        | (RowKey::Data { .. }, Content::Data(_)) => true,
        (RowKey::Snapshot { part, .. }, Content::SnapshotOrigin(_)) => *part == 0,
        (RowKey::Snapshot { part, .. }, Content::SnapshotChunk(_)) => *part > 0,
        (RowKey::RegionState { region }, Content::RegionState(value)) => *region == value.region.id,
        (RowKey::RaftLog { first, .. }, Content::RaftLog(run)) => run.first() == Some(*first),
        _ => false,
    }
}

/// Returns a row's fields for developer tools, using TinyKV's field names. Empty if the row is
/// corrupt.
#[must_use]
pub fn fields(row: &Row) -> Vec<Field> {
    decode(row).map_or_else(|_| Vec::new(), |content| text::fields(&row.key, &content))
}

/// Verifies a row's checksum and decodes its value.
///
/// # Errors
///
/// Returns [`Stop::CorruptRow`] if the checksum or content is invalid, or [`Stop::NewerDisk`] if
/// the store identity has a newer format version.
pub fn decode(row: &Row) -> Result<Content, Stop> {
    let bytes = &row.value.bytes;
    let found = checksum(&row.key, bytes);
    if found != row.value.crc {
        return Err(corrupt_row_error(
            row,
            &format!("checksum {found:08x}, expected {:08x}", row.value.crc),
        ));
    }
    let content = match &row.key {
        RowKey::StoreIdent => {
            check_format_version(row)?;
            codec::decode(bytes).map(Content::StoreIdent)
        }
        RowKey::LastWrite => codec::decode(bytes).map(Content::LastWrite),
        RowKey::RaftLog { .. } => codec::decode(bytes).map(Content::RaftLog),
        RowKey::RaftState { .. } => codec::decode(bytes).map(Content::RaftState),
        RowKey::ApplyState { .. } => codec::decode(bytes).map(Content::ApplyState),
        RowKey::RegionState { .. } => {
            codec::decode(bytes).map(|state| Content::RegionState(Box::new(state)))
        }
        RowKey::Session { .. } => codec::decode(bytes).map(Content::Session),
        RowKey::Data { .. } => Ok(Content::Data(bytes.clone())),
        RowKey::Scheduler(_) => Ok(Content::Scheduler(bytes.clone())),
        RowKey::Snapshot { part: 0, .. } => {
            codec::decode(bytes).map(|origin| Content::SnapshotOrigin(Box::new(origin)))
        }
        RowKey::Snapshot { .. } => Ok(Content::SnapshotChunk(bytes.clone())),
    }
    .map_err(|error| corrupt_row_error(row, &error.to_string()))?;
    if let Content::RaftLog(run) = &content {
        run.check().map_err(|error| corrupt_row_error(row, &error.to_string()))?;
    }
    if !is_valid_content_for_key(&row.key, &content) {
        return Err(corrupt_row_error(row, "the value does not match the key"));
    }
    Ok(content)
}

/// Checks the disk format version, which is the first field of the store identity in every version.
fn check_format_version(row: &Row) -> Result<(), Stop> {
    let (found, _) = postcard::take_from_bytes::<u32>(&row.value.bytes)
        .map_err(|_| corrupt_row_error(row, "no version"))?;
    if found > DISK_VERSION {
        return Err(Stop::NewerDisk { found, known: DISK_VERSION });
    }
    if found == 0 {
        return Err(corrupt_row_error(row, "invalid version 0"));
    }
    Ok(())
}

fn corrupt_row_error(row: &Row, reason: &str) -> Stop {
    Stop::CorruptRow {
        table: row.key.table(),
        reason: format!("{}: {reason}", text::format_key(&row.key)),
    }
}

/// The sequence number of the last write, or zero for an empty disk.
///
/// # Errors
///
/// Returns [`Stop::CorruptRow`] if the row is corrupt or is missing from a non-empty disk.
pub fn last_write(image: &DiskImage) -> Result<WriteSeq, Stop> {
    if image.rows.is_empty() {
        return Ok(WriteSeq::ZERO);
    }
    let row = image.rows.iter().find(|row| row.key == RowKey::LastWrite);
    match row.map(decode).transpose()? {
        Some(Content::LastWrite(seq)) => Ok(seq),
        _ => Err(Stop::CorruptRow {
            table: RowKey::LastWrite.table(),
            reason: "the last-write row is missing".to_owned(),
        }),
    }
}

#[cfg(test)]
mod tests;
