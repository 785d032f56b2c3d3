//! The file format for exported disks, which `cargo xtask check-disk` reads.
//!
//! A file consists of magic bytes, a version and the postcard-encoded disks. Each row has its own
//! checksum.

use crate::{
    codec::{self, DecodeError},
    disk::DiskImage,
    id::StoreId,
    release::OtherRelease,
};

/// The first bytes of the file.
pub const MAGIC: [u8; 8] = *b"RPDISKS\0";

/// The file format version. Rows are versioned separately by [`crate::disk::DISK_VERSION`].
pub const VERSION: u32 = 4;

const VERSION_BYTES: usize = size_of::<u32>();

/// An error reading an export file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ExportError {
    /// The bytes do not start with [`MAGIC`].
    #[error("this is not a disk export file")]
    NotAnExport,
    #[error(transparent)]
    OtherRelease(#[from] OtherRelease),
    /// The file is corrupt or truncated.
    #[error(transparent)]
    Damaged(#[from] DecodeError),
}

/// Encodes `disks` as an export file.
#[must_use]
pub fn encode(disks: &[(StoreId, DiskImage)]) -> Vec<u8> {
    let mut bytes = MAGIC.to_vec();
    bytes.extend(VERSION.to_le_bytes());
    bytes.extend(codec::encode(disks));
    bytes
}

/// Decodes an export file.
///
/// # Errors
///
/// Returns [`ExportError`] if `bytes` was not produced by this version's [`encode`].
pub fn decode(bytes: &[u8]) -> Result<Vec<(StoreId, DiskImage)>, ExportError> {
    let rest = bytes.strip_prefix(&MAGIC).ok_or(ExportError::NotAnExport)?;
    let Some((version, disks)) = rest.split_first_chunk::<VERSION_BYTES>() else {
        return Err(ExportError::NotAnExport);
    };
    OtherRelease::check(u32::from_le_bytes(*version), VERSION..=VERSION)?;
    Ok(codec::decode(disks)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn single_empty_disk_fixture() -> Vec<(StoreId, DiskImage)> {
        vec![(StoreId::new(3), DiskImage::default())]
    }

    #[test]
    fn export_round_trips() {
        assert_eq!(decode(&encode(&single_empty_disk_fixture())), Ok(single_empty_disk_fixture()));
        assert_eq!(decode(&encode(&[])), Ok(Vec::new()));
    }

    #[test]
    fn invalid_export_is_rejected() {
        assert_eq!(decode(b"RPDISK"), Err(ExportError::NotAnExport));
        assert_eq!(decode(&MAGIC), Err(ExportError::NotAnExport));
        let mut newer = encode(&single_empty_disk_fixture());
        newer[MAGIC.len()] += 1;
        assert_eq!(decode(&newer), Err(OtherRelease::Newer.into()));
        newer[MAGIC.len()] -= 2;
        assert_eq!(decode(&newer), Err(OtherRelease::Older.into()));
        let encoded = encode(&single_empty_disk_fixture());
        let truncated = &encoded[..encoded.len() - 1];
        assert!(matches!(decode(truncated), Err(ExportError::Damaged(_))));
    }
}
