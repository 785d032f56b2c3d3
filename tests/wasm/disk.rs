//! Tests for the IndexedDB disk. They run in a dedicated worker in a real browser.

use std::{cell::Cell, rc::Rc};

use bytes::Bytes;
use futures_util::future::join;
use js_sys::{Function, Reflect, Uint8Array};
use raftstore::{image::MemoryDisk, rows};
use types::{
    disk::{DISK_VERSION, DiskImage, DiskWrite, Row, RowKey, RowOp, SchedulerKey, Table},
    id::{ClientId, RegionId, StoreId, WriteSeq},
    io::Stop,
    raft::LogIndex,
    store::ColumnFamily,
};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::wasm_bindgen_test;
use worker::{
    disk::{Database, Disk, DiskError, key_to_js, row_from_js, value_to_js},
    locks::{self, LockMode},
};

use crate::support::{
    storage::{load_disk, put_record},
    wait_until,
};

fn data_key(key: &[u8]) -> RowKey {
    RowKey::Data { cf: ColumnFamily::Default, key: Bytes::copy_from_slice(key) }
}

fn put_op(key: &[u8], value: &[u8]) -> RowOp {
    let content = rows::Content::Data(Bytes::copy_from_slice(value));
    RowOp::Put(rows::encode(data_key(key), &content))
}

fn build_disk_write(seq: u64, mut ops: Vec<RowOp>) -> DiskWrite {
    let seq = WriteSeq::new(seq);
    ops.push(RowOp::Put(rows::encode(RowKey::LastWrite, &rows::Content::LastWrite(seq))));
    DiskWrite { seq, ops }
}

/// Opens the database `name` and wipes it.
async fn create_empty_disk(name: &str) -> Disk {
    let disk = Disk::open_or_create(name).await.expect("create database");
    disk.wipe().await.expect("wipe database");
    disk
}

/// The garbage collector would keep a copy of every loaded disk for many seconds.
#[wasm_bindgen_test]
fn decoding_a_row_frees_its_buffer() {
    let row = rows::encode(data_key(b"k"), &rows::Content::Data(vec![7; 4_096].into()));
    let value = value_to_js(&row);
    let bytes = Uint8Array::from(Reflect::get(&value, &"bytes".into()).expect("get bytes"));
    assert_eq!(bytes.length(), 4_096);
    assert_eq!(row_from_js(Table::Data, &key_to_js(&row.key), &value).expect("decode row"), row);
    assert_eq!(bytes.length(), 0);
}

#[wasm_bindgen_test]
async fn writes_survive_reopen() {
    let disk = create_empty_disk("rp/test/reopen").await;
    let mut model = MemoryDisk::new();
    let writes = [
        build_disk_write(1, vec![put_op(b"a", b"1"), put_op(b"b", b"\0\xff")]),
        build_disk_write(
            2,
            vec![put_op(b"a", b"2"), RowOp::Delete(data_key(b"b")), put_op(b"", b"")],
        ),
    ];
    for write in &writes {
        disk.write(write).await.expect("write rows");
        model.apply(write);
        assert_eq!(disk.load().await, Ok(model.image()));
    }
    drop(disk);
    assert_eq!(load_disk("rp/test/reopen").await, model.image());
}

#[wasm_bindgen_test]
async fn aborted_transaction_changes_nothing() {
    let name = "rp/test/atomic";
    let disk = create_empty_disk(name).await;
    disk.write(&build_disk_write(1, vec![put_op(b"a", b"old")])).await.expect("write rows");
    let before = disk.load().await;
    let database = Database::open(name).await.expect("open database");
    let tables = [Table::Data.name(), Table::Meta.name()];
    let transaction = database.begin_write(&tables).expect("begin transaction");
    for (table, key) in [(Table::Data, data_key(b"a")), (Table::Meta, RowKey::LastWrite)] {
        let table = transaction.table(table.name()).expect("open table");
        table.put(&JsValue::from_str("torn"), Some(&key_to_js(&key))).expect("queue put request");
    }
    transaction.abort();
    let result = transaction.wait_for_commit().await;
    assert!(matches!(result, Err(DiskError::Refused { .. })), "{result:?}");
    assert_eq!(disk.load().await, before);
}

/// Transactions on one connection run in the order in which they begin.
#[wasm_bindgen_test]
async fn concurrent_reader_never_sees_partial_write() {
    let disk = create_empty_disk("rp/test/between").await;
    let put_all = |seq: u8| {
        let ops = (0..2_000_u32).map(|key| put_op(&key.to_be_bytes(), &[seq]));
        build_disk_write(seq.into(), ops.collect())
    };
    let mut model = MemoryDisk::new();
    model.apply(&put_all(1));
    let (written, seen_after) = join(disk.write(&put_all(1)), disk.load()).await;
    assert_eq!(written, Ok(()));
    assert!(seen_after == Ok(model.image()), "the reader missed part of an earlier write");

    let (seen_before, written) = join(disk.load(), disk.write(&put_all(2))).await;
    assert_eq!(written, Ok(()));
    assert!(seen_before == Ok(model.image()), "the reader saw part of a later write");
}

#[wasm_bindgen_test]
async fn rejected_request_undoes_earlier_ones() {
    let disk = create_empty_disk("rp/test/rejected").await;
    // These keys are of different tables, and IndexedDB rejects their order.
    let from = RowKey::RaftLog { region: RegionId::new(2), first: LogIndex::new(1) };
    let to = RowKey::RaftState { region: RegionId::new(1) };
    let write = build_disk_write(1, vec![put_op(b"a", b"1"), RowOp::DeleteRange { from, to }]);
    assert!(matches!(disk.write(&write).await, Err(DiskError::Refused { .. })));
    assert_eq!(disk.load().await, Ok(DiskImage::default()));
}

#[wasm_bindgen_test]
async fn write_succeeds_after_aborted_transaction() {
    let name = "rp/test/again";
    let disk = create_empty_disk(name).await;
    let database = Database::open(name).await.expect("open database");
    // The key already exists, so `add` fails and aborts the transaction.
    disk.write(&build_disk_write(1, vec![put_op(b"a", b"1")])).await.expect("write rows");
    let transaction = database.begin_write(&[Table::Data.name()]).expect("begin transaction");
    let table = transaction.table(Table::Data.name()).expect("open table");
    let added = table.add(&JsValue::NULL, Some(&key_to_js(&data_key(b"a"))));
    added.expect("queue add request");
    let result = transaction.wait_for_commit().await;
    let Err(DiskError::Refused { reason, .. }) = result else {
        panic!("expected the transaction to abort, got {result:?}");
    };
    assert!(reason.contains("ConstraintError"), "{reason}");
    let retry = build_disk_write(2, vec![put_op(b"a", b"2")]);
    assert_eq!(disk.write(&retry).await, Ok(()));
    let image = disk.load().await.expect("load disk image");
    assert_eq!(rows::last_write(&image), Ok(WriteSeq::new(2)));
}

#[wasm_bindgen_test]
async fn newer_schema_version_is_rejected() {
    let name = "rp/test/newer";
    // Create the database with a schema version that this build does not support.
    let newer = DISK_VERSION + 1;
    drop(
        Database::open_or_create(name, newer, &["meta", "of_the_future"])
            .await
            .expect("create database"),
    );
    let expected = DiskError::Newer { found: newer, known: DISK_VERSION };
    let opened = Disk::open(name).await;
    assert_eq!(opened.err(), Some(expected.clone()));
    assert_eq!(Disk::open_or_create(name).await.err(), Some(expected.clone()));
    let stop = Stop::NewerDisk { found: newer, known: DISK_VERSION };
    assert_eq!(expected.into_stop(), Some(stop));
}

#[wasm_bindgen_test]
async fn open_does_not_create_missing_database() {
    let name = "rp/test/absent";
    for _ in 0..2 {
        let opened = Disk::open(name).await;
        assert_eq!(opened.err(), Some(DiskError::NoDatabase));
    }
    let names = Database::list_names().await.expect("list databases");
    assert!(!names.iter().any(|existing| existing == name), "{names:?}");
}

#[wasm_bindgen_test]
async fn database_with_missing_table_is_rejected() {
    let name = "rp/test/foreign";
    drop(
        Database::open_or_create(name, DISK_VERSION, &["meta", "something"])
            .await
            .expect("create database"),
    );
    let opened = Disk::open(name).await;
    let table = Table::RaftLog;
    assert_eq!(opened.err(), Some(DiskError::NoTable { table }));
}

#[wasm_bindgen_test]
async fn malformed_rows_return_errors() {
    let name = "rp/test/hostile";
    let valid = js_object(&[("bytes", js_bytes(b"x")), ("crc", JsValue::from(1))]);
    let region = js_sys::Array::of1(&JsValue::from(1)).into();
    let cases: Vec<(Table, JsValue, JsValue)> = vec![
        (Table::Meta, JsValue::from_str("stranger"), valid.clone()),
        (Table::Meta, JsValue::from(7), valid.clone()),
        (Table::RaftState, JsValue::from_str("x"), valid.clone()),
        (Table::RaftState, js_sys::Array::of1(&JsValue::from(-1)).into(), valid.clone()),
        (Table::RaftState, js_sys::Array::of1(&JsValue::from(0.5)).into(), valid.clone()),
        (Table::RaftState, js_sys::Array::of1(&JsValue::from(1e300)).into(), valid.clone()),
        (Table::RaftState, js_sys::Array::of2(&1.into(), &2.into()).into(), valid.clone()),
        (Table::RaftLog, region, valid.clone()),
        (
            Table::Data,
            js_sys::Array::of2(&"nonsense".into(), &js_bytes(b"k")).into(),
            valid.clone(),
        ),
        (Table::Data, js_sys::Array::of2(&"default".into(), &"text".into()).into(), valid.clone()),
        (Table::Meta, JsValue::from_str("ident"), JsValue::from_str("text")),
        (Table::Meta, JsValue::from_str("ident"), JsValue::NULL),
        (Table::Meta, JsValue::from_str("ident"), js_object(&[])),
        (Table::Meta, JsValue::from_str("ident"), js_object(&[("bytes", JsValue::from(1))])),
        (Table::Meta, JsValue::from_str("ident"), js_object(&[("bytes", js_bytes(b"x"))])),
        (
            Table::Meta,
            JsValue::from_str("ident"),
            js_object(&[("bytes", js_bytes(b"x")), ("crc", JsValue::from(1e12))]),
        ),
    ];
    for (table, key, value) in cases {
        let disk = create_empty_disk(name).await;
        put_record(name, table.name(), &key, &value).await;
        let loaded = disk.load().await;
        let Err(error @ DiskError::BadRow { .. }) = loaded else {
            panic!("expected BadRow for {key:?} {value:?}, got {loaded:?}");
        };
        let stop = error.into_stop();
        assert!(matches!(stop, Some(Stop::CorruptRow { table: t, .. }) if t == table));
    }
}

fn js_object(properties: &[(&str, JsValue)]) -> JsValue {
    worker::js::new_object(properties).into()
}

fn js_bytes(bytes: &[u8]) -> JsValue {
    js_sys::Uint8Array::from(bytes).into()
}

#[wasm_bindgen_test]
async fn delete_range_is_half_open() {
    let name = "rp/test/range";
    let disk = create_empty_disk(name).await;
    let mut model = MemoryDisk::new();
    let log = |region, first| RowKey::RaftLog {
        region: RegionId::new(region),
        first: LogIndex::new(first),
    };
    // The content of the rows does not matter here.
    let row = |key: RowKey| {
        let mut row = rows::encode(data_key(b""), &rows::Content::Data(Bytes::new()));
        row.value.crc = rows::checksum(&key, b"");
        RowOp::Put(Row { key, ..row })
    };
    let keys = [(1, 1), (1, 5), (1, 9), (1, 300), (2, 1)];
    let mut ops: Vec<RowOp> = keys.iter().map(|&(r, first)| row(log(r, first))).collect();
    ops.extend([put_op(b"a", b""), put_op(b"b", b""), put_op(b"b\0", b""), put_op(b"c", b"")]);
    let range = |from: RowKey, to: RowKey| RowOp::DeleteRange { from, to };
    let writes = [
        build_disk_write(1, ops),
        build_disk_write(2, vec![range(log(1, 5), log(1, 300))]),
        build_disk_write(3, vec![range(data_key(b"b"), data_key(b"c"))]),
        build_disk_write(4, vec![range(log(1, 300), log(1, 300)), range(log(2, 1), log(1, 1))]),
        build_disk_write(5, vec![range(log(1, 0), log(2, 0)), row(log(1, 7))]),
    ];
    for write in &writes {
        disk.write(write).await.expect("write rows");
        model.apply(write);
        assert_eq!(disk.load().await, Ok(model.image()), "write {}", write.seq);
    }
}

#[wasm_bindgen_test]
async fn rows_load_in_row_key_order() {
    let name = "rp/test/order";
    let disk = create_empty_disk(name).await;
    let region = RegionId::new;
    let mut keys = vec![
        RowKey::StoreIdent,
        RowKey::LastWrite,
        RowKey::Scheduler(SchedulerKey::Ids),
        RowKey::Scheduler(SchedulerKey::RegionIds),
    ];
    for id in [1, 2, 10, 255, 256, 1 << 40] {
        let region = region(id);
        keys.extend([
            RowKey::RaftState { region },
            RowKey::ApplyState { region },
            RowKey::RegionState { region },
            RowKey::Session { region, client: ClientId::new(7) },
            RowKey::Snapshot { region, part: 3 },
            RowKey::Scheduler(SchedulerKey::Region { region }),
            RowKey::Scheduler(SchedulerKey::Store { store: StoreId::new(id) }),
        ]);
        for first in [0, 6, 10, 255, 256, 1 << 33, types::id::MAX_SAFE] {
            let first = LogIndex::new(first);
            keys.push(RowKey::RaftLog { region, first });
        }
    }
    for cf in [ColumnFamily::Default, ColumnFamily::Lock, ColumnFamily::Write] {
        for key in [&b""[..], b"\0", b"a", b"a\0", b"a\xff", b"b", b"\x80", b"\xff\xff"] {
            let key = Bytes::copy_from_slice(key);
            keys.push(RowKey::Data { cf, key });
        }
    }
    let row_value = rows::encode(data_key(b""), &rows::Content::Data(Bytes::new())).value;
    // Write the rows in reverse to show that insertion order does not matter.
    let puts = keys.iter().rev().map(|key| {
        let (key, value) = (key.clone(), row_value.clone());
        RowOp::Put(Row { key, value })
    });
    let ops = puts.collect();
    let seq = WriteSeq::new(1);
    disk.write(&DiskWrite { seq, ops }).await.expect("write rows");
    keys.sort();
    let image = disk.load().await.expect("load disk image");
    let found: Vec<RowKey> = image.rows.into_iter().map(|row| row.key).collect();
    assert_eq!(found, keys);
}

#[wasm_bindgen_test]
async fn externally_cleared_disk_is_not_treated_as_new() {
    let name = "rp/test/emptied";
    let disk = create_empty_disk(name).await;
    assert_eq!(disk.load().await, Ok(DiskImage::default()));
    let database = Database::open(name).await.expect("open database");
    let meta = [Table::Meta.name()];
    let transaction = database.begin_write(&meta);
    let transaction = transaction.expect("begin transaction");
    let table = transaction.table(meta[0]).expect("open table");
    table.clear().expect("queue clear request");
    transaction.wait_for_commit().await.expect("commit transaction");
    for disk in [Disk::open(name).await, Disk::open_or_create(name).await] {
        let loaded = disk.expect("open database").load().await;
        assert_eq!(loaded, Err(DiskError::Emptied));
    }
    disk.wipe().await.expect("wipe database");
    assert_eq!(disk.load().await, Ok(DiskImage::default()));
}

#[wasm_bindgen_test]
async fn deleted_database_is_recreated_empty() {
    let name = "rp/test/deleted";
    let disk = create_empty_disk(name).await;
    disk.write(&build_disk_write(1, vec![put_op(b"a", b"1")])).await.expect("write rows");
    drop(disk);
    Database::delete(name).await.expect("delete database");
    assert_eq!(Disk::upgrade(name).await.err(), Some(DiskError::NoDatabase));
    let disk = Disk::open_or_create(name).await.expect("create database");
    assert_eq!(disk.load().await, Ok(DiskImage::default()));
}

#[wasm_bindgen_test]
async fn wiped_disk_is_empty_and_writable() {
    let name = "rp/test/wipe";
    let disk = create_empty_disk(name).await;
    disk.write(&build_disk_write(1, vec![put_op(b"a", b"1")])).await.expect("write rows");
    for table in Table::ALL {
        put_record(name, table.name(), &"stranger".into(), &JsValue::NULL).await;
    }
    // The read directly follows the wipe's first transaction, which must be its only one.
    let (wiped, loaded) = join(disk.wipe(), disk.load()).await;
    assert_eq!(wiped, Ok(()));
    assert_eq!(loaded, Ok(DiskImage::default()));
    disk.write(&build_disk_write(1, vec![put_op(b"b", b"2")])).await.expect("write rows");
    assert_eq!(load_disk(name).await.rows.len(), 2);
}

#[wasm_bindgen_test]
async fn lock_is_exclusive_and_released_on_drop() {
    let name = "rp/test/lock";
    let first = locks::acquire(name, LockMode::Wait, || {}).await;
    let first = first.expect("request lock").expect("lock should be free");
    let second = locks::acquire(name, LockMode::IfFree, || {}).await;
    assert!(second.expect("request lock").is_none(), "lock was granted twice");
    let third = locks::acquire(name, LockMode::WaitFor(50), || {}).await;
    assert!(third.expect("request lock").is_none(), "lock was granted twice");
    drop(first);
    let fourth = locks::acquire(name, LockMode::Wait, || {}).await;
    assert!(fourth.expect("request lock").is_some(), "lock was not released");
}

/// Some browsers report a timeout with the same error as a theft.
#[wasm_bindgen_test]
async fn aborted_lock_request_is_not_a_theft() {
    let signal = Reflect::get(&js_sys::global(), &"AbortSignal".into()).expect("read global");
    let timeout = Reflect::get(&signal, &"timeout".into()).expect("read function");
    let abort = Function::new_no_args("return AbortSignal.abort()");
    Reflect::set(&signal, &"timeout".into(), &abort).expect("replace function");

    let stolen = Rc::new(Cell::new(false));
    let flag = Rc::clone(&stolen);
    let lock = locks::acquire("rp/test/abort", LockMode::WaitFor(50), move || flag.set(true)).await;
    Reflect::set(&signal, &"timeout".into(), &timeout).expect("restore function");
    assert!(lock.expect("request lock").is_none());
    assert!(!stolen.get());
}

/// Safari has this function only since 17.4.
#[wasm_bindgen_test]
async fn lock_needs_no_promise_with_resolvers() {
    let promise = Reflect::get(&js_sys::global(), &"Promise".into()).expect("read global");
    let name = "withResolvers".into();
    let original = Reflect::get(&promise, &name).expect("read function");
    Reflect::set(&promise, &name, &JsValue::UNDEFINED).expect("remove function");
    let lock = locks::acquire("rp/test/old-browser", LockMode::Wait, || {}).await;
    Reflect::set(&promise, &name, &original).expect("restore function");
    assert!(lock.expect("request lock").is_some());
}

#[wasm_bindgen_test]
async fn stolen_lock_notifies_holder() {
    let name = "rp/test/theft";
    let stolen = Rc::new(Cell::new(false));
    let flag = Rc::clone(&stolen);
    let first = locks::acquire(name, LockMode::Wait, move || flag.set(true)).await;
    let first = first.expect("request lock").expect("lock should be free");
    let thief = locks::acquire(name, LockMode::Steal, || {}).await;
    let thief = thief.expect("request lock").expect("steal should succeed");
    wait_until("notification", async || stolen.get()).await;
    drop(first);
    let free = locks::acquire(name, LockMode::IfFree, || {}).await;
    assert!(
        free.expect("request lock").is_none(),
        "dropping the old guard released the stolen lock"
    );
    drop(thief);
}
