//! IDs and indexes. All are integers below 2^53, so JavaScript can represent them exactly.

use std::fmt;

use serde::Deserialize;

/// The maximum value of any ID, index or timestamp: 2^53 - 1 (`Number.MAX_SAFE_INTEGER`).
pub const MAX_SAFE: u64 = (1 << 53) - 1;

/// The error returned when a number exceeds `MAX_SAFE`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{value} exceeds the maximum of {MAX_SAFE}")]
pub struct OutOfRange {
    /// The rejected value.
    pub value: u64,
}

macro_rules! number {
    ($(#[$doc:meta])* $name:ident, $prefix:literal) => {
        $(#[$doc])*
        #[derive(
            Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Deserialize,
        )]
        #[serde(try_from = "u64")]
        pub struct $name(u64);

        impl serde::Serialize for $name {
            // Most encoded values are IDs or indexes, so this is a hot path.
            #[inline]
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_u64(self.0)
            }
        }

        impl $name {
            pub const ZERO: Self = Self(0);

            /// Wraps a value that is known to be in range.
            ///
            /// # Panics
            ///
            /// Panics if `value` exceeds [`MAX_SAFE`](crate::id::MAX_SAFE). Use `try_from` for
            /// untrusted input.
            #[must_use]
            pub const fn new(value: u64) -> Self {
                assert!(value <= $crate::id::MAX_SAFE, "number above 2^53 - 1");
                Self(value)
            }

            /// Returns the underlying integer.
            #[must_use]
            pub const fn get(self) -> u64 {
                self.0
            }

            /// Returns `self + 1`. Panics if that exceeds [`MAX_SAFE`](crate::id::MAX_SAFE).
            #[must_use]
            pub const fn next(self) -> Self {
                Self::new(self.0 + 1)
            }

            /// Returns `self - 1`, saturating at zero.
            #[must_use]
            pub const fn prev(self) -> Self {
                Self(self.0.saturating_sub(1))
            }

            /// Returns `self + more`. Panics if the sum exceeds [`MAX_SAFE`](crate::id::MAX_SAFE).
            #[must_use]
            pub const fn plus(self, more: u64) -> Self {
                Self::new(self.0 + more)
            }

            /// Returns `self - other`, saturating at zero.
            #[must_use]
            pub const fn since(self, other: Self) -> u64 {
                self.0.saturating_sub(other.0)
            }
        }

        impl TryFrom<u64> for $name {
            type Error = $crate::id::OutOfRange;

            fn try_from(value: u64) -> Result<Self, Self::Error> {
                if value <= $crate::id::MAX_SAFE {
                    Ok(Self(value))
                } else {
                    Err($crate::id::OutOfRange { value })
                }
            }
        }

        impl From<$name> for u64 {
            fn from(value: $name) -> Self {
                value.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!($prefix, "{}"), self.0)
            }
        }
    };
}
pub(crate) use number;

number! {
    /// Identifies a store: a cluster node with its own disk. IDs start at 1 and are never reused.
    StoreId, "S"
}
impl StoreId {
    /// The ID reserved for the scheduler, which is not a store but also has a disk and a clock.
    pub const SCHEDULER: Self = Self::ZERO;
}
number! {
    /// Identifies a region: a key range and its Raft group. IDs start at 1 and are never reused.
    RegionId, "R"
}
number! {
    /// Identifies a peer: one replica of a region. IDs start at 1 and are never reused.
    PeerId, "P"
}
number! {
    /// Identifies a client of the key-value service.
    ClientId, "C"
}
number! {
    /// The number of times a store has started, beginning at 1.
    Incarnation, ""
}
number! {
    /// The sequence number of a store's disk transaction, starting at 1. Zero means that nothing
    /// has been written yet.
    WriteSeq, ""
}

number! {
    /// Identifies an operation of the UI's key-value client: one command, including all its
    /// retries.
    OperationId, "op "
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_above_max_safe_are_rejected() {
        assert_eq!(StoreId::try_from(MAX_SAFE).map(StoreId::get), Ok(MAX_SAFE));
        assert_eq!(StoreId::try_from(MAX_SAFE + 1), Err(OutOfRange { value: MAX_SAFE + 1 }));
    }

    #[test]
    fn ids_display_with_prefix() {
        assert_eq!(StoreId::new(2).to_string(), "S2");
        assert_eq!(RegionId::new(7).to_string(), "R7");
    }
}
