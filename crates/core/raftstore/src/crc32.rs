//! CRC-32 (IEEE), the checksum of rows and snapshots.

use std::{fmt, sync::LazyLock};

use crc::{CRC_32_ISO_HDLC, Crc, Digest, Table};

/// The lookup tables are computed on first use, which takes microseconds. As a constant, they would
/// add 16 KB of incompressible data to the download.
static TABLES: LazyLock<Crc<u32, Table<16>>> =
    LazyLock::new(|| Crc::<u32, Table<16>>::new(&CRC_32_ISO_HDLC));

/// Returns the checksum of `bytes`.
pub(crate) fn hash(bytes: &[u8]) -> u32 {
    TABLES.checksum(bytes)
}

/// Computes a checksum incrementally.
#[derive(Clone)]
pub(crate) struct Hasher(Digest<'static, u32, Table<16>>);

impl Hasher {
    pub(crate) fn update(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    /// The checksum of all bytes so far.
    pub(crate) fn value(&self) -> u32 {
        self.0.clone().finalize()
    }
}

impl Default for Hasher {
    fn default() -> Self {
        Self(TABLES.digest())
    }
}

impl fmt::Debug for Hasher {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Hasher").field(&self.value()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checksums_match_crc32fast() {
        let bytes: Vec<u8> = (0..=u8::MAX).collect();
        for len in 0..=bytes.len() {
            let expected = crc32fast::hash(&bytes[..len]);
            assert_eq!(hash(&bytes[..len]), expected);
            let mut hasher = Hasher::default();
            bytes[..len].chunks(37).for_each(|part| hasher.update(part));
            assert_eq!(hasher.value(), expected);
        }
    }
}
