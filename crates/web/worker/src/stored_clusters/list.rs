//! Lists the clusters in browser storage, without changing any.

use protocol::{
    ClusterName, OpenError,
    storage::{self, ClusterSummary, StoredCluster},
};
use types::{
    id::StoreId,
    release::{OLDEST_ENGINE, OtherRelease},
    sorted::{SortedMap, SortedSet},
};

use super::{is_name_taken, list_databases, lock_if_closed};
use crate::{
    conductor::{ClusterDb, Loaded},
    disk::DiskError,
};

/// The last engine that had clusters of its own.
const NEWEST_ORIGINAL: u32 = 26;

/// A cluster that has any data.
pub(super) struct Stored {
    pub(super) name: ClusterName,
    pub(super) contents: Result<Loaded, OpenError>,
    /// The cluster that this original has become, unless its own release has run it since.
    pub(super) imported_as: Option<ClusterName>,
}

/// Returns the list for the user. An original is part of the cluster that it has become.
pub(crate) async fn list_clusters() -> Result<Vec<StoredCluster>, DiskError> {
    let mut list = Vec::new();
    for Stored { name, contents, imported_as } in read_all().await? {
        if imported_as.is_some() {
            continue;
        }
        let contents = contents.map(|Loaded { saved, .. }| ClusterSummary {
            preset: saved.settings.preset,
            stores: saved.stores.iter().filter(|store| store.id != StoreId::SCHEDULER).count(),
            operations: saved.last_operation,
        });
        let is_open = lock_if_closed(&name).await?.is_none();
        list.push(StoredCluster { name, is_open, contents });
    }
    Ok(list)
}

/// Reads the saved state of all clusters, in the order of their names.
pub(super) async fn read_all() -> Result<Vec<Stored>, DiskError> {
    let names: SortedSet<ClusterName> =
        list_databases().await?.into_iter().map(|(cluster, _)| cluster).collect();
    let mut all = Vec::new();
    let mut imports = SortedMap::new();
    for name in names {
        let contents = match read(&name).await {
            Ok(Some(loaded)) => {
                imports.extend(loaded.origin.clone().map(|origin| (origin, name.clone())));
                Ok(loaded)
            }
            Ok(None) if is_name_taken(&name).await? => Err(orphans_error()),
            Ok(None) => continue,
            Err(error) => Err(error),
        };
        all.push(Stored { name, contents, imported_as: None });
    }
    for stored in &mut all {
        if let Ok(loaded) = &stored.contents {
            stored.imported_as = imports.remove(&loaded.fingerprint);
        }
    }
    Ok(all)
}

/// Reads the saved state of one cluster.
pub(super) async fn read(cluster: &ClusterName) -> Result<Option<Loaded>, OpenError> {
    if let Some(engine) = cluster.engine() {
        OtherRelease::check(engine, OLDEST_ENGINE..=NEWEST_ORIGINAL)?;
    }
    match ClusterDb::open_unchanged(&storage::cluster_storage_name(cluster)).await {
        Err(DiskError::NoDatabase) => Ok(None),
        db => db?.load().await,
    }
}

/// The error for [`Leftovers::Orphans`](super::Leftovers::Orphans).
pub(crate) fn orphans_error() -> OpenError {
    let reason = "its metadata is missing, but its stores' disks still exist".to_owned();
    OpenError::Corrupt { reason }
}
