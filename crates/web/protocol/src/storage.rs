//! The names of the IndexedDB databases, which are also the names of their Web Locks.

use types::{ENGINE_VERSION, id::StoreId};

use crate::ClusterName;

/// The start of all lock and database names. The engine version follows, because releases that
/// share an origin must not touch each other's clusters.
const NAME_START: &str = "rp-e";

/// Returns the prefix of the lock and database names of this engine version.
#[must_use]
pub fn name_prefix() -> String {
    format!("{NAME_START}{ENGINE_VERSION}/")
}

/// Returns the engine version in `name`, if `name` is the database of `cluster` in any version.
#[must_use]
pub fn engine_of_database(cluster: &ClusterName, name: &str) -> Option<u32> {
    let (engine, rest) = name.strip_prefix(NAME_START)?.split_once('/')?;
    if rest == cluster.as_str() { engine.parse().ok() } else { None }
}

/// Returns the name of a cluster's lock and database. The conductor holds this lock.
#[must_use]
pub fn cluster_storage_name(cluster: &ClusterName) -> String {
    name_prefix() + cluster.as_str()
}

/// Returns the name of a store's lock and database. The store's worker holds this lock.
#[must_use]
pub fn store_storage_name(cluster: &ClusterName, store: StoreId) -> String {
    format!("{}/{}", cluster_storage_name(cluster), store.get())
}
