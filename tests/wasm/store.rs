//! The promises of a store's worker: what it reports as durable, and when; how it retries; and
//! which disks it refuses. No test depends on timing. Each one holds back the worker's
//! transactions, lock or timers until it has made its change.

use std::sync::Arc;

use cluster::{Report, StoreRequest};
use raftstore::{image::MemoryDisk, rows};
use types::{
    disk::{DISK_VERSION, DiskImage, DiskWrite, RowKey, RowOp, Table},
    id::WriteSeq,
    io::{Input, Stop},
    store::{AdminCommand, AdminRequest},
};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::wasm_bindgen_test;
use worker::{
    disk::{Database, Disk},
    wire::{FromStore, StoreDisk, ToStore},
};

use crate::support::{
    controls::{IO_ERROR, QUOTA_ERROR},
    live_cluster::FIRST_REGION,
    storage::{
        block_table, block_writes, clear_disk, database_exists, delete_database, is_locked,
        load_disk, put_record, take_lock, wait_for_lock_request,
    },
    store_worker::{EXISTING_DISK, NEW_DISK, StoreWorker, deliver},
};

/// The request that makes a store vote for itself, once its `previous` write is durable.
fn campaign_after(previous: &DiskWrite) -> StoreRequest {
    let campaign = AdminRequest { region: FIRST_REGION, command: AdminCommand::Campaign };
    deliver([Input::Durable(previous.seq), Input::Admin(campaign)])
}

/// Makes the store begin the write that follows `previous`, and returns it.
async fn next_write(store: &StoreWorker, previous: &DiskWrite) -> Arc<DiskWrite> {
    let output = store.call(&ToStore::Call(campaign_after(previous))).await;
    output.write.expect("a candidate saves its vote")
}

/// The rows of a new disk after `writes`.
fn image_after(writes: &[&DiskWrite]) -> DiskImage {
    let mut disk = MemoryDisk::new();
    for write in writes {
        disk.apply(write);
    }
    disk.image()
}

/// Asserts that the store reports the last of `writes` as durable, and that its disk has them all.
async fn assert_durable(store: &StoreWorker, writes: &[&DiskWrite]) {
    let last = writes.last().expect("at least one write");
    assert_eq!(store.receive().await, FromStore::Durable(last.seq));
    assert_eq!(load_disk(&store.name).await, image_after(writes));
    store.assert_silent().await;
}

/// Asserts that the store reports an error that it will retry.
async fn assert_refused(store: &StoreWorker) {
    let message = store.receive().await;
    assert!(matches!(message, FromStore::DiskRefused { .. }), "{message:?}");
}

/// Starts a store, and waits until its first write is durable.
async fn boot_store(cluster: &str) -> (StoreWorker, Arc<DiskWrite>) {
    let store = StoreWorker::start(cluster).await;
    let write = store.boot().await;
    assert_durable(&store, &[&write]).await;
    (store, write)
}

/// Changes a disk from outside.
async fn apply(name: &str, write: &DiskWrite) {
    let disk = Disk::open_or_create(name).await.expect("open database");
    disk.write(write).await.expect("write rows");
}

/// A write that only sets the number of the disk's last write.
fn empty_write(number: u64) -> DiskWrite {
    let seq = WriteSeq::new(number);
    let row = rows::encode(RowKey::LastWrite, &rows::Content::LastWrite(seq));
    DiskWrite { seq, ops: vec![RowOp::Put(row)] }
}

fn loaded(writes: &[&DiskWrite]) -> Report {
    let last_write = writes.last().map_or(WriteSeq::ZERO, |write| write.seq);
    Report::Loaded { last_write, image: Some(image_after(writes)) }
}

fn corrupt(reason: &str) -> Stop {
    Stop::CorruptRow { table: Table::Meta, reason: reason.to_owned() }
}

mod writes {
    use super::*;

    #[wasm_bindgen_test]
    async fn durable_is_reported_only_after_commit() {
        let store = StoreWorker::start("commit").await;
        let blocker = block_writes(&store.name).await;
        let first = store.boot().await;
        store.assert_silent().await;
        drop(blocker);
        assert_durable(&store, &[&first]).await;

        let blocker = block_writes(&store.name).await;
        let second = next_write(&store, &first).await;
        store.assert_silent().await;
        drop(blocker);
        assert_durable(&store, &[&first, &second]).await;
        store.controls.assert_writes_are_flushed().await;
    }

    #[wasm_bindgen_test]
    async fn write_is_one_transaction() {
        let store = StoreWorker::start("one-transaction").await;
        store.controls.allow_one_write().await;
        let first = store.boot().await;
        assert_durable(&store, &[&first]).await;

        store.controls.allow_one_write().await;
        let second = next_write(&store, &first).await;
        assert_durable(&store, &[&first, &second]).await;
    }

    #[wasm_bindgen_test]
    async fn queued_writes_commit_in_order() {
        let store = StoreWorker::start("order").await;
        // Only the first write uses this table.
        let blocker = block_table(&store.name, Table::RegionState.name()).await;
        let first = store.boot().await;
        let second = next_write(&store, &first).await;
        let third = next_write(&store, &second).await;
        store.assert_silent().await;
        drop(blocker);
        assert_eq!(store.receive().await, FromStore::Durable(first.seq));
        assert_eq!(store.receive().await, FromStore::Durable(second.seq));
        assert_durable(&store, &[&first, &second, &third]).await;
    }

    #[wasm_bindgen_test]
    async fn full_disk_fault_holds_writes_until_it_ends() {
        let (store, first) = boot_store("fill").await;
        store.send(&ToStore::Fill(true));
        let second = next_write(&store, &first).await;
        store.controls.fire_timers().await;
        store.controls.wait_for_timer().await;
        assert_eq!(load_disk(&store.name).await, image_after(&[&first]));
        store.assert_silent().await;

        store.send(&ToStore::Fill(false));
        store.controls.fire_timers().await;
        assert_durable(&store, &[&first, &second]).await;
    }

    #[wasm_bindgen_test]
    async fn crash_at_vote_happens_before_vote_is_written() {
        let (store, first) = boot_store("crash-at-vote").await;
        store.call(&ToStore::CallAndCrashAtVote(deliver([Input::Wake]))).await;
        let output = store.call(&ToStore::CallAndCrashAtVote(campaign_after(&first))).await;
        assert!(output.write.is_some());
        let _lock = take_lock(&store.name).await;
        assert_eq!(load_disk(&store.name).await, image_after(&[&first]));
    }

    #[wasm_bindgen_test]
    async fn memory_disk_is_left_to_conductor() {
        let store = StoreWorker::spawn("memory").await;
        store.open(StoreDisk::Memory(DiskImage::default()));
        assert_eq!(store.receive_report().await, loaded(&[]));
        store.boot().await;
        store.assert_silent().await;
        assert!(!database_exists(&store.name).await);
    }
}

mod retries {
    use super::*;

    #[wasm_bindgen_test]
    async fn aborted_write_changes_nothing_and_is_repeated() {
        let store = StoreWorker::start("abort").await;
        store.controls.fail_writes(IO_ERROR).await;
        let write = store.boot().await;
        assert_refused(&store).await;
        assert_eq!(load_disk(&store.name).await, DiskImage::default());
        store.assert_silent().await;

        store.controls.allow_one_write().await;
        store.controls.fire_timers().await;
        assert_durable(&store, &[&write]).await;
    }

    #[wasm_bindgen_test]
    async fn closed_connection_is_reopened_under_same_lock() {
        let (store, first) = boot_store("closed").await;
        store.controls.close_connections().await;
        let second = next_write(&store, &first).await;
        assert_refused(&store).await;
        store.controls.fire_timers().await;
        assert_durable(&store, &[&first, &second]).await;

        let third = next_write(&store, &second).await;
        assert_durable(&store, &[&first, &second, &third]).await;
        assert!(is_locked(&store.name).await);
    }

    #[wasm_bindgen_test]
    async fn failed_write_holds_back_later_ones() {
        let (store, first) = boot_store("hold-back").await;
        store.controls.fail_writes(IO_ERROR).await;
        let second = next_write(&store, &first).await;
        assert_refused(&store).await;
        store.controls.stop_failing().await;
        let third = next_write(&store, &second).await;
        store.assert_silent().await;
        assert_eq!(load_disk(&store.name).await, image_after(&[&first]));

        store.controls.fire_timers().await;
        assert_eq!(store.receive().await, FromStore::Durable(second.seq));
        assert_durable(&store, &[&first, &second, &third]).await;
    }

    /// A connection can be lost between a commit and its event.
    #[wasm_bindgen_test]
    async fn write_that_committed_despite_error_is_durable() {
        let (store, first) = boot_store("committed").await;
        store.controls.close_connections().await;
        let second = next_write(&store, &first).await;
        assert_refused(&store).await;
        apply(&store.name, &second).await;
        store.controls.fail_writes(IO_ERROR).await;
        store.controls.fire_timers().await;
        assert_durable(&store, &[&first, &second]).await;
    }

    #[wasm_bindgen_test]
    async fn failed_reopening_is_retried() {
        let (store, first) = boot_store("reopen-fails").await;
        store.controls.close_connections().await;
        store.controls.fail_reads().await;
        let second = next_write(&store, &first).await;
        assert_refused(&store).await;
        store.controls.fire_timers().await;
        assert_refused(&store).await;

        store.controls.stop_failing().await;
        store.controls.fire_timers().await;
        // The store still has only the closed connection.
        assert_refused(&store).await;
        store.controls.fire_timers().await;
        assert_durable(&store, &[&first, &second]).await;
    }

    #[wasm_bindgen_test]
    async fn full_storage_is_reported_once_and_retried_with_backoff() {
        let (store, first) = boot_store("backoff").await;
        store.controls.fail_writes(QUOTA_ERROR).await;
        let second = next_write(&store, &first).await;
        assert_eq!(store.receive().await, FromStore::StorageFull);
        for delay_ms in [50.0, 100.0, 200.0, 400.0, 800.0, 1_600.0, 2_000.0, 2_000.0] {
            assert_eq!(store.controls.wait_for_timer().await, delay_ms);
            store.controls.fire_timers().await;
        }
        store.controls.wait_for_timer().await;
        store.assert_silent().await;

        store.controls.stop_failing().await;
        store.controls.fire_timers().await;
        assert_durable(&store, &[&first, &second]).await;
    }

    #[wasm_bindgen_test]
    async fn failed_load_is_retried() {
        let (crashed, write) = boot_store("load-fails").await;
        drop(crashed);
        let store = StoreWorker::spawn("load-fails").await;
        store.controls.fail_reads().await;
        // Even a store that may create its disk must not take a failed read for an empty disk.
        store.open(NEW_DISK);
        assert_refused(&store).await;
        store.controls.stop_failing().await;
        store.controls.fire_timers().await;
        assert_eq!(store.receive_report().await, loaded(&[&write]));
    }
}

/// A disk is changed from outside while its store is running.
mod changed_disks {
    use super::*;

    /// Closes the connection of a store that has written twice, lets `change` modify its disk, and
    /// returns why the store stops at its next write.
    async fn stop_after(cluster: &str, change: impl AsyncFn(&str)) -> (StoreWorker, Stop) {
        let (store, first) = boot_store(cluster).await;
        let second = next_write(&store, &first).await;
        assert_durable(&store, &[&first, &second]).await;
        store.controls.close_connections().await;
        change(&store.name).await;
        let third = next_write(&store, &second).await;
        assert_refused(&store).await;
        next_write(&store, &third).await;
        store.controls.fire_timers().await;
        let stop = match store.receive().await {
            FromStore::Ended(stop) => stop,
            other => panic!("expected the store to stop, got {other:?}"),
        };
        // The store is gone, and the worker has not begun the write that was queued.
        store.send(&ToStore::Hash(0));
        assert_eq!(store.receive().await, FromStore::Hash(0, None));
        (store, stop)
    }

    #[wasm_bindgen_test]
    async fn deleted_disk_stops_store() {
        let (store, stop) = stop_after("deleted", delete_database).await;
        assert_eq!(stop, corrupt("the database was deleted"));
        assert!(!database_exists(&store.name).await);
    }

    #[wasm_bindgen_test]
    async fn cleared_disk_stops_store() {
        let (_, stop) = stop_after("cleared", clear_disk).await;
        assert_eq!(stop, corrupt("the database is empty"));
    }

    #[wasm_bindgen_test]
    async fn disk_with_missing_write_stops_store() {
        let roll_back = async |name: &str| apply(name, &empty_write(1)).await;
        let (store, stop) = stop_after("rolled-back", roll_back).await;
        assert_eq!(stop, corrupt("write 3 cannot follow write 1"));
        assert_eq!(rows::last_write(&load_disk(&store.name).await), Ok(WriteSeq::new(1)));
    }

    #[wasm_bindgen_test]
    async fn disk_with_later_write_stops_store() {
        let overtake = async |name: &str| apply(name, &empty_write(4)).await;
        let (_, stop) = stop_after("overtaken", overtake).await;
        assert_eq!(stop, corrupt("write 3 cannot follow write 4"));
    }

    #[wasm_bindgen_test]
    async fn disk_without_write_number_stops_store() {
        let delete = DiskWrite { seq: WriteSeq::ZERO, ops: vec![RowOp::Delete(RowKey::LastWrite)] };
        let (_, stop) = stop_after("unnumbered", async |name| apply(name, &delete).await).await;
        assert!(stop.to_string().contains("row is missing"), "{stop}");
    }

    #[wasm_bindgen_test]
    async fn upgraded_disk_stops_store() {
        let found = DISK_VERSION + 1;
        let upgrade = async |name: &str| {
            Database::open_or_create(name, found, &[]).await.expect("upgrade database");
        };
        let (_, stop) = stop_after("upgraded", upgrade).await;
        assert_eq!(stop, Stop::NewerDisk { found, known: DISK_VERSION });
    }
}

mod starting {
    use super::*;

    #[wasm_bindgen_test]
    async fn disk_is_read_only_after_lock_is_acquired() {
        let store = StoreWorker::spawn("lock").await;
        let first = empty_write(1);
        apply(&store.name, &first).await;
        let lock = take_lock(&store.name).await;
        store.open(EXISTING_DISK);
        wait_for_lock_request(&store.name).await;
        store.assert_silent().await;
        store.controls.fire_timers().await;
        assert_eq!(store.receive().await, FromStore::DiskLocked);

        // A terminated worker can still complete its last write.
        let last = empty_write(2);
        apply(&store.name, &last).await;
        drop(lock);
        assert_eq!(store.receive_report().await, loaded(&[&first, &last]));
    }

    #[wasm_bindgen_test]
    async fn lock_is_held_until_worker_exits() {
        let (old, first) = boot_store("successor").await;
        let new = StoreWorker::spawn("successor").await;
        new.open(EXISTING_DISK);
        wait_for_lock_request(&new.name).await;
        let second = next_write(&old, &first).await;
        assert_durable(&old, &[&first, &second]).await;
        new.assert_silent().await;

        drop(old);
        assert_eq!(new.receive_report().await, loaded(&[&first, &second]));
        assert!(
            new.controls.held_timers().await.is_empty(),
            "the notice about the lock is still due"
        );
    }

    #[wasm_bindgen_test]
    async fn crash_leaves_all_of_open_write_or_nothing() {
        let old = StoreWorker::start("torn").await;
        let blocker = block_writes(&old.name).await;
        let write = old.boot().await;
        old.assert_silent().await;
        drop(old);
        drop(blocker);

        let new = StoreWorker::spawn("torn").await;
        new.open(EXISTING_DISK);
        let report = new.receive_report().await;
        assert!([loaded(&[]), loaded(&[&write])].contains(&report), "{report:?}");
    }

    /// With an empty disk, the store could vote twice in a term.
    #[wasm_bindgen_test]
    async fn restarted_store_refuses_deleted_disk() {
        let store = StoreWorker::spawn("missing").await;
        store.open(EXISTING_DISK);
        let stop = corrupt("the database was deleted");
        assert_eq!(store.receive_report().await, Report::LoadFailed(stop));
        assert!(!database_exists(&store.name).await);
    }

    #[wasm_bindgen_test]
    async fn only_new_store_accepts_cleared_disk() {
        let restarted = StoreWorker::spawn("empty").await;
        apply(&restarted.name, &empty_write(1)).await;
        clear_disk(&restarted.name).await;
        restarted.open(EXISTING_DISK);
        let stop = corrupt("the database is empty");
        assert_eq!(restarted.receive_report().await, Report::LoadFailed(stop));

        let new = StoreWorker::start("empty").await;
        assert_eq!(load_disk(&new.name).await, DiskImage::default());
    }

    #[wasm_bindgen_test]
    async fn invalid_row_is_reported_and_kept() {
        for (cluster, disk) in [("invalid-new", NEW_DISK), ("invalid-existing", EXISTING_DISK)] {
            let store = StoreWorker::spawn(cluster).await;
            apply(&store.name, &empty_write(1)).await;
            put_record(&store.name, Table::Data.name(), &"stranger".into(), &JsValue::NULL).await;
            store.open(disk);
            let report = store.receive_report().await;
            let Report::LoadFailed(Stop::CorruptRow { table: Table::Data, .. }) = report else {
                panic!("expected a corrupt row, got {report:?}");
            };
            let disk = Disk::open(&store.name).await.expect("open database");
            assert!(disk.load().await.is_err(), "the disk was wiped");
        }
    }

    #[wasm_bindgen_test]
    async fn older_schema_gets_missing_tables_and_keeps_rows() {
        let store = StoreWorker::spawn("older").await;
        let tables = [Table::Meta.name()];
        let older = Database::open_or_create(&store.name, DISK_VERSION - 1, &tables).await;
        drop(older.expect("create database"));
        let write = empty_write(1);
        let RowOp::Put(row) = &write.ops[0] else { unreachable!() };
        let key = worker::disk::key_to_js(&row.key);
        put_record(&store.name, tables[0], &key, &worker::disk::value_to_js(row)).await;
        store.open(EXISTING_DISK);
        assert_eq!(store.receive_report().await, loaded(&[&write]));
    }
}
