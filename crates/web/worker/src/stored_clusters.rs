//! The clusters in this browser's storage: which databases belong to one, which names are free, and
//! how to save, wipe and delete one.
//!
//! Everything that writes here holds the lock of the cluster, and the lock of the store if the
//! database is one of a store.

use cluster::SavedCluster;
use js_sys::{Promise, Reflect};
use protocol::{ClusterName, StorageUse};
use types::{
    disk::{DiskImage, DiskWrite, RowOp},
    id::{Cycle, StoreId},
    settings, sort,
};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use crate::{
    conductor::{Chunk, ClusterDb},
    disk::{Database, Disk, DiskError, Existing},
    locks::{self, How, Lock},
};

/// Disks of stores without a saved cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Leftovers {
    /// There are none.
    None,
    /// They may be wiped: the cluster was deleted on purpose or never completely saved, or the
    /// browser cannot list its databases.
    Forgotten,
    /// The cluster was not deleted on purpose. The user must decide about its disks.
    Orphans,
}

/// Looks for disks of a cluster that is not saved.
pub(crate) async fn leftovers(
    cluster: &ClusterName,
    db: &ClusterDb,
) -> Result<Leftovers, DiskError> {
    Ok(match Database::existing().await {
        Existing::Unknown => Leftovers::Forgotten,
        Existing::Names(names) if !has_disks(cluster, &names) => Leftovers::None,
        Existing::Names(_) if db.has_forgotten().await? => Leftovers::Forgotten,
        Existing::Names(_) => Leftovers::Orphans,
    })
}

/// The store of `cluster` that the database `name` belongs to; absent if it belongs to none.
fn store_of(cluster: &ClusterName, name: &str) -> Option<StoreId> {
    let id = name.strip_prefix(&locks::cluster_name(cluster))?;
    id.strip_prefix('/')?.parse().ok().map(StoreId::new)
}

fn has_disks(cluster: &ClusterName, names: &[String]) -> bool {
    names.iter().any(|name| store_of(cluster, name).is_some())
}

/// Whether something is saved under this name. Must be called with the cluster's lock.
pub(crate) async fn is_taken(cluster: &ClusterName) -> Result<bool, DiskError> {
    let name = locks::cluster_name(cluster);
    if let Existing::Names(names) = Database::existing().await
        && !names.contains(&name)
    {
        return Ok(has_disks(cluster, &names));
    }
    let db = match ClusterDb::open(&name).await {
        Err(DiskError::Newer { .. }) => return Ok(true),
        db => db?,
    };
    let is_saved = !matches!(db.load().await, Ok(None));
    Ok(is_saved || leftovers(cluster, &db).await? == Leftovers::Orphans)
}

/// Takes the lock of the first cluster `stem-2`, `stem-3`, … that is free: no tab has it open, and
/// nothing is saved under its name.
pub(crate) async fn claim_new<F: FnOnce() + 'static>(
    stem: &str,
    on_stolen: impl Fn() -> F,
) -> Result<(ClusterName, Lock), DiskError> {
    let mut number = 2_u32;
    loop {
        let name = ClusterName::try_from(format!("{stem}-{number}"));
        let cluster = name.map_err(|error| DiskError::Refused {
            what: "name the cluster",
            reason: error.to_string(),
        })?;
        let name = locks::cluster_name(&cluster);
        if let Some(lock) = locks::hold(&name, How::IfFree, on_stolen()).await?
            && !is_taken(&cluster).await?
        {
            return Ok((cluster, lock));
        }
        number += 1;
    }
}

/// A cluster to save.
pub(crate) struct NewCluster {
    /// How its name begins.
    pub(crate) stem: ClusterName,
    pub(crate) saved: SavedCluster,
    pub(crate) disks: Vec<(StoreId, DiskImage)>,
    /// The run so far; present for a branch, which has no disks.
    pub(crate) recording: Option<Vec<u8>>,
}

/// Saves a cluster and its disks under a new name, and returns the name.
///
/// The cluster itself is written last. Until then, its database says that the disks may be wiped.
/// So half a cluster never opens, and the next new cluster takes its place.
pub(crate) async fn save_new(new: NewCluster) -> Result<ClusterName, DiskError> {
    let (cluster, _lock) = claim_new(new.stem.as_str(), || || {}).await?;
    let written = async {
        let db = ClusterDb::open(&locks::cluster_name(&cluster)).await?;
        db.forget().await?;
        wipe_all(&cluster).await?;
        for (store, image) in new.disks {
            let name = locks::store_name(&cluster, store);
            let _lock = lock_disk(&name).await?;
            let ops = image.rows.into_iter().map(RowOp::Put).collect();
            let cycle = Cycle::ZERO;
            let disk = Disk::create(&name).await?;
            disk.write(&DiskWrite { cycle, ops }).await?;
        }
        let chunks: Vec<Chunk> = new.recording.into_iter().map(Chunk::earlier).collect();
        db.create(&new.saved, &chunks).await
    };
    if let Err(error) = written.await {
        // It would only use space. If this fails too, the next new cluster wipes it.
        let _ = delete_databases(&cluster).await;
        return Err(error);
    }
    Ok(cluster)
}

/// Waits until the last worker of a store has ended, and keeps others out.
pub(crate) async fn lock_disk(name: &str) -> Result<Lock, DiskError> {
    let lock = locks::hold(name, How::Wait, || {}).await?;
    Ok(lock.expect("who waits for a lock without end gets it"))
}

/// Wipes the disks of all stores that the cluster ever had.
pub(crate) async fn wipe_all(cluster: &ClusterName) -> Result<(), DiskError> {
    for store in stores_of(cluster).await {
        let name = locks::store_name(cluster, store);
        let _lock = lock_disk(&name).await?;
        match Disk::create(&name).await {
            Ok(disk) => disk.wipe().await?,
            // We must not wipe these. The store reports the error when it opens its disk.
            Err(DiskError::Newer { .. } | DiskError::NoTable { .. }) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// The stores of the cluster that have a database. If the browser cannot list them, these are all
/// possible stores.
pub(crate) async fn stores_of(cluster: &ClusterName) -> Vec<StoreId> {
    match Database::existing().await {
        Existing::Names(names) => {
            let mut stores: Vec<StoreId> = names
                .iter()
                .filter_map(|name| store_of(cluster, name))
                .collect();
            sort::ascending(&mut stores);
            stores
        }
        Existing::Unknown => {
            let stores = settings::TABLE.iter().find(|spec| spec.name == "stores");
            let most = stores.map_or(0, settings::SettingSpec::max);
            // The scheduler has id 0.
            (0..=most).map(StoreId::new).collect()
        }
    }
}

/// Deletes a cluster, unless it is open.
pub(crate) async fn delete(cluster: &ClusterName) -> Result<(), DiskError> {
    match locks::hold(&locks::cluster_name(cluster), How::IfFree, || {}).await? {
        Some(_lock) => delete_databases(cluster).await,
        None => Ok(()),
    }
}

/// Deletes the databases of a cluster. That of the cluster itself goes last. Until then it says
/// that the disks may be wiped.
async fn delete_databases(cluster: &ClusterName) -> Result<(), DiskError> {
    let name = locks::cluster_name(cluster);
    // Without the mark, an interruption only leaves disks that the user must decide about.
    if let Ok(db) = ClusterDb::open(&name).await {
        let _ = db.forget().await;
    }
    for store in stores_of(cluster).await {
        let name = locks::store_name(cluster, store);
        let _lock = lock_disk(&name).await?;
        Database::delete(&name).await?;
    }
    Database::delete(&name).await
}

/// How much storage the browser says is used, and the clusters that no tab has open.
pub(crate) async fn storage_use() -> StorageUse {
    let names = match Database::existing().await {
        Existing::Names(names) => names,
        Existing::Unknown => Vec::new(),
    };
    let of = |name: &String| {
        let name = name.strip_prefix(&locks::prefix())?.split('/').next()?;
        ClusterName::try_from(name.to_owned()).ok()
    };
    let mut clusters: Vec<ClusterName> = names.iter().filter_map(of).collect();
    sort::ascending(&mut clusters);
    clusters.dedup();
    let mut others = Vec::new();
    for other in clusters {
        let lock = locks::hold(&locks::cluster_name(&other), How::IfFree, || {}).await;
        if matches!(lock, Ok(Some(_))) {
            others.push(other);
        }
    }
    let bytes = used_bytes().await;
    StorageUse { bytes, others }
}

async fn used_bytes() -> Option<u64> {
    let get = |target: &JsValue, name: &str| Reflect::get(target, &JsValue::from_str(name)).ok();
    let storage = get(&get(&js_sys::global(), "navigator")?, "storage")?;
    let estimate = get(&storage, "estimate")?.dyn_into::<js_sys::Function>();
    let asked: Promise = estimate.ok()?.call0(&storage).ok()?.dyn_into().ok()?;
    let estimate = JsFuture::from(asked).await.ok()?;
    get(&estimate, "usage")?.as_f64().map(|bytes| bytes as u64)
}
