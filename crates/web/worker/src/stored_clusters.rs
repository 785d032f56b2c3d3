//! Manages the clusters in browser storage: finds their databases, allocates names, and saves,
//! wipes and deletes clusters.
//!
//! Every write requires the cluster's lock. A write to a store's database also requires that
//! store's lock.

use std::collections::BTreeSet;

use cluster::SavedCluster;
use protocol::{ClusterName, StorageUse, storage};
use types::{
    ENGINE_VERSION,
    disk::{DiskImage, DiskWrite, RowOp},
    id::{StoreId, WriteSeq},
    settings,
};
use wasm_bindgen::JsCast;
use web_sys::StorageEstimate;

use crate::{
    conductor::{Chunk, ClusterDb},
    disk::{Database, Disk, DiskError},
    locks::{self, Lock, LockMode},
};

/// The status of store disks that have no saved cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Leftovers {
    /// No such disks exist.
    None,
    /// The disks may be wiped: the cluster was deleted intentionally or never fully saved, or the
    /// browser cannot list databases.
    Deleted,
    /// The saved cluster is missing, but it was not deleted intentionally. The user must decide
    /// what to do with its disks.
    Orphans,
}

/// Looks for leftover disks of a cluster that has no saved state.
pub(crate) async fn find_leftovers(
    cluster: &ClusterName,
    db: &ClusterDb,
) -> Result<Leftovers, DiskError> {
    Ok(match Database::list_names().await {
        None => Leftovers::Deleted,
        Some(names) if !has_disks(cluster, &names) => Leftovers::None,
        Some(_) if db.has_tombstone().await? => Leftovers::Deleted,
        Some(_) => Leftovers::Orphans,
    })
}

/// Returns the latest other engine version that has saved a cluster with this name.
pub(crate) async fn find_other_engine(cluster: &ClusterName) -> Option<u32> {
    latest_other_engine(cluster, &Database::list_names().await?)
}

fn latest_other_engine(cluster: &ClusterName, databases: &[String]) -> Option<u32> {
    databases
        .iter()
        .filter_map(|name| storage::engine_of_database(cluster, name))
        .filter(|engine| *engine != ENGINE_VERSION)
        .max()
}

/// Returns the store of `cluster` that owns the database `name`, if any.
fn database_owner(cluster: &ClusterName, name: &str) -> Option<StoreId> {
    let id = name.strip_prefix(&storage::cluster_storage_name(cluster))?;
    id.strip_prefix('/')?.parse().ok().map(StoreId::new)
}

fn has_disks(cluster: &ClusterName, names: &[String]) -> bool {
    names.iter().any(|name| database_owner(cluster, name).is_some())
}

/// Returns whether any data is saved under this name. The caller must hold the cluster's lock.
async fn is_name_taken(cluster: &ClusterName) -> Result<bool, DiskError> {
    let name = storage::cluster_storage_name(cluster);
    if let Some(names) = Database::list_names().await
        && !names.contains(&name)
    {
        return Ok(has_disks(cluster, &names));
    }
    let db = match ClusterDb::open(&name).await {
        Err(DiskError::Newer { .. }) => return Ok(true),
        db => db?,
    };
    let is_saved = !matches!(db.load().await, Ok(None));
    Ok(is_saved || find_leftovers(cluster, &db).await? == Leftovers::Orphans)
}

/// Locks the first unused name among `stem-2`, `stem-3`, and so on. A name is unused if no tab has
/// it open and no data is saved under it.
pub(crate) async fn claim_unused_name<F: FnOnce() + 'static>(
    stem: &str,
    on_stolen: impl Fn() -> F,
) -> Result<(ClusterName, Lock), DiskError> {
    let mut number = 2_u32;
    loop {
        let cluster = ClusterName::try_from(format!("{stem}-{number}")).map_err(|error| {
            DiskError::Refused { what: "name the cluster", reason: error.to_string() }
        })?;
        let name = storage::cluster_storage_name(&cluster);
        if let Some(lock) = locks::acquire(&name, LockMode::IfFree, on_stolen()).await?
            && !is_name_taken(&cluster).await?
        {
            return Ok((cluster, lock));
        }
        number += 1;
    }
}

/// A cluster to save.
pub(crate) struct NewCluster {
    /// Prefix for the cluster's name.
    pub(crate) stem: ClusterName,
    pub(crate) saved: SavedCluster,
    pub(crate) disks: Vec<(StoreId, DiskImage)>,
    /// The recording so far. Set only for a copy, which has no disks.
    pub(crate) recording: Option<Vec<u8>>,
}

/// Saves a cluster and its disks under a new name, and returns the name.
///
/// The cluster row is written last, and until then a tombstone allows the disks to be wiped. A
/// partially saved cluster is therefore never opened, and its name can be reused.
pub(crate) async fn save_new_cluster(new: NewCluster) -> Result<ClusterName, DiskError> {
    let (cluster, _lock) = claim_unused_name(new.stem.as_str(), || || {}).await?;
    if let Err(error) = write_new_cluster(&cluster, new).await {
        // Best-effort cleanup. If it fails, the next new cluster wipes the leftovers.
        let _ = delete_databases(&cluster).await;
        return Err(error);
    }
    Ok(cluster)
}

async fn write_new_cluster(cluster: &ClusterName, new: NewCluster) -> Result<(), DiskError> {
    let db = ClusterDb::open(&storage::cluster_storage_name(cluster)).await?;
    db.mark_deleted().await?;
    wipe_all_disks(cluster).await?;
    for (store, image) in new.disks {
        let name = storage::store_storage_name(cluster, store);
        let _lock = lock_disk(&name).await?;
        let ops = image.rows.into_iter().map(RowOp::Put).collect();
        let disk = Disk::open_or_create(&name).await?;
        disk.write(&DiskWrite { seq: WriteSeq::ZERO, ops }).await?;
    }
    let chunks: Vec<Chunk> = new.recording.into_iter().map(Chunk::from_earlier_segments).collect();
    db.create(&new.saved, &chunks).await
}

/// Acquires a store's lock, waiting for its previous worker to exit.
pub(crate) async fn lock_disk(name: &str) -> Result<Lock, DiskError> {
    let lock = locks::acquire(name, LockMode::Wait, || {}).await?;
    Ok(lock.expect("an unbounded wait cannot time out"))
}

/// Wipes the disks of all stores that the cluster ever had.
pub(crate) async fn wipe_all_disks(cluster: &ClusterName) -> Result<(), DiskError> {
    for store in list_stores(cluster).await {
        let name = storage::store_storage_name(cluster, store);
        let _lock = lock_disk(&name).await?;
        match Disk::open_or_create(&name).await {
            Ok(disk) => disk.wipe().await?,
            // Do not wipe a disk with a newer or incomplete schema. The store reports the error
            // when it opens its disk.
            Err(DiskError::Newer { .. } | DiskError::NoTable { .. }) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Returns the cluster's stores that have a database, or all possible store IDs if the browser
/// cannot list databases.
pub(crate) async fn list_stores(cluster: &ClusterName) -> Vec<StoreId> {
    match Database::list_names().await {
        Some(names) => {
            let mut stores: Vec<StoreId> =
                names.iter().filter_map(|name| database_owner(cluster, name)).collect();
            stores.sort();
            stores
        }
        None => {
            let stores = settings::TABLE.iter().find(|spec| spec.name == "stores");
            let max = stores.map_or(0, settings::SettingSpec::max);
            // The scheduler has ID 0.
            (0..=max).map(StoreId::new).collect()
        }
    }
}

/// Deletes a cluster, unless it is open.
pub(crate) async fn delete_cluster(cluster: &ClusterName) -> Result<(), DiskError> {
    let name = storage::cluster_storage_name(cluster);
    match locks::acquire(&name, LockMode::IfFree, || {}).await? {
        Some(_lock) => delete_databases(cluster).await,
        None => Ok(()),
    }
}

/// Deletes a cluster's databases. The cluster's own database is deleted last, because it holds the
/// tombstone that allows the disks to be wiped.
async fn delete_databases(cluster: &ClusterName) -> Result<(), DiskError> {
    let name = storage::cluster_storage_name(cluster);
    // Best effort: without a tombstone, an interruption only leaves orphaned disks for the user.
    if let Ok(db) = ClusterDb::open(&name).await {
        let _ = db.mark_deleted().await;
    }
    for store in list_stores(cluster).await {
        let name = storage::store_storage_name(cluster, store);
        let _lock = lock_disk(&name).await?;
        Database::delete(&name).await?;
    }
    Database::delete(&name).await
}

/// Returns the browser's storage usage estimate and the clusters that are not open in any tab.
pub(crate) async fn query_storage_usage() -> StorageUse {
    let names = Database::list_names().await.unwrap_or_default();
    let clusters: BTreeSet<ClusterName> =
        names.iter().filter_map(|name| database_cluster(name)).collect();
    let mut others = Vec::new();
    for other in clusters {
        let name = storage::cluster_storage_name(&other);
        let lock = locks::acquire(&name, LockMode::IfFree, || {}).await;
        if matches!(lock, Ok(Some(_))) {
            others.push(other);
        }
    }
    let bytes = estimate_used_bytes().await;
    StorageUse { bytes, others }
}

/// Returns the cluster that owns the database `name`, if it belongs to this engine version.
fn database_cluster(name: &str) -> Option<ClusterName> {
    let cluster = name.strip_prefix(&storage::name_prefix())?.split('/').next()?;
    ClusterName::try_from(cluster.to_owned()).ok()
}

async fn estimate_used_bytes() -> Option<u64> {
    let estimate = port::global_scope().navigator().storage().estimate().ok()?.await.ok()?;
    estimate.unchecked_into::<StorageEstimate>().get_usage().map(|bytes| bytes as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn week() -> ClusterName {
        ClusterName::try_from("week".to_owned()).expect("a valid name")
    }

    #[test]
    fn finds_latest_other_engine_with_same_cluster() {
        let own = [storage::cluster_storage_name(&week())];
        assert_eq!(latest_other_engine(&week(), &own), None);
        let others = ["rp-e2/week", "rp-e3/week", "rp-e4/weekend", "week"].map(str::to_owned);
        assert_eq!(latest_other_engine(&week(), &others), Some(3));
    }

    #[test]
    fn databases_of_other_engines_are_never_selected_for_deletion() {
        let own = storage::store_storage_name(&week(), StoreId::new(1));
        assert_eq!(database_cluster(&own), Some(week()));
        assert_eq!(database_owner(&week(), &own), Some(StoreId::new(1)));
        assert_eq!(database_cluster("rp-e3/week"), None);
        assert_eq!(database_owner(&week(), "rp-e3/week/1"), None);
    }
}
