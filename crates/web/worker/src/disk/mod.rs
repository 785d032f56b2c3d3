//! A store's disk in IndexedDB.
//!
//! Each store has one database, with one object store for each [`Table`]. A write is one
//! transaction, and at most one transaction is open. This module converts rows to and from
//! JavaScript values without interpreting them.

mod database;
mod rows;

pub use database::{Database, Disk};
pub(crate) use database::{Transaction, read_result_array, to_disk_error};
pub use rows::{RowError, key_to_js, row_from_js, value_to_js};

use protocol::OpenError;
use types::{
    disk::{DISK_VERSION, Table},
    io::Stop,
    release::OtherRelease,
};

use crate::locks::LockError;

/// An error from a disk operation.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DiskError {
    /// A newer version of the playground created the database.
    #[error(
        "the database is from a newer playground version (format {found}, expected {known}); \
         reload the page to update"
    )]
    Newer {
        /// The schema version of the database.
        found: u32,
        /// The newest supported schema version.
        known: u32,
    },
    /// The database does not exist: the browser or the user removed it.
    #[error("the database no longer exists")]
    NoDatabase,
    /// A table is missing.
    #[error("the table {} is missing", table.name())]
    NoTable {
        /// The missing table.
        table: Table,
    },
    /// A row is invalid.
    #[error("invalid row in {}: {reason}", table.name())]
    BadRow {
        /// The table of the row.
        table: Table,
        /// Why the row is invalid.
        reason: String,
    },
    /// The database was cleared externally: even the initial row is missing.
    #[error("the database is empty")]
    Emptied,
    /// The site's storage quota is exhausted. A later retry may succeed.
    #[error("the browser's storage is full")]
    Full,
    /// The browser rejected the operation. A retry may succeed.
    #[error("cannot {what}: {reason}")]
    Refused {
        /// The operation that failed.
        what: &'static str,
        /// The browser's error.
        reason: String,
    },
}

impl DiskError {
    /// Converts a fatal error to a stop reason. Returns `None` if the operation can be retried.
    #[must_use]
    pub fn into_stop(self) -> Option<Stop> {
        match self {
            Self::Newer { found, .. } => Some(Stop::NewerDisk { found, known: DISK_VERSION }),
            Self::NoDatabase => Some(Stop::CorruptRow {
                table: Table::Meta,
                reason: "the database was deleted".to_owned(),
            }),
            Self::Emptied => Some(Stop::CorruptRow {
                table: Table::Meta,
                reason: "the database is empty".to_owned(),
            }),
            Self::NoTable { table } => {
                Some(Stop::CorruptRow { table, reason: "the table is missing".to_owned() })
            }
            Self::BadRow { table, reason } => Some(Stop::CorruptRow { table, reason }),
            Self::Full | Self::Refused { .. } => None,
        }
    }
}

impl From<DiskError> for OpenError {
    fn from(error: DiskError) -> Self {
        match error {
            DiskError::Newer { .. } => OtherRelease::Newer.into(),
            error => Self::Browser { reason: error.to_string() },
        }
    }
}

impl From<LockError> for DiskError {
    fn from(error: LockError) -> Self {
        Self::Refused { what: "lock a disk", reason: error.to_string() }
    }
}
