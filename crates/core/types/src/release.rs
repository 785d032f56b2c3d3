//! Which releases' data this one reads. See `docs/reference/compatibility.md`.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

/// The first engine whose data opens in every later release.
pub const OLDEST_ENGINE: u32 = 25;

/// Data that this release cannot read, although it is intact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum OtherRelease {
    #[error("it was saved by an older version of the playground, which only that version can open")]
    Older,
    #[error("it was saved by a newer version of the playground; update to open it")]
    Newer,
}

impl OtherRelease {
    /// Checks that `version` is one of those that this release reads.
    ///
    /// # Errors
    ///
    /// Returns on which side of `readable` the version is.
    pub fn check<V: Ord + Copy>(version: V, readable: RangeInclusive<V>) -> Result<(), Self> {
        let (oldest, newest) = readable.into_inner();
        if version < oldest {
            Err(Self::Older)
        } else if version > newest {
            Err(Self::Newer)
        } else {
            Ok(())
        }
    }
}
