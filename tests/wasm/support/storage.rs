//! Uses a worker's databases and locks from outside, as another tab or the user could.

use std::rc::Rc;

use js_sys::{Array, Promise, Reflect};
use types::disk::{DiskImage, Table};
use wasm_bindgen::{JsValue, prelude::wasm_bindgen};
use wasm_bindgen_futures::spawn_local;
use worker::{
    disk::{Database, Disk},
    locks::{self, Lock, LockMode},
};

use super::{poll, wait_until};

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = ["navigator", "locks"], js_name = query)]
    fn query_locks() -> Promise;
}

/// An open transaction. Dropping this value ends it.
pub(crate) struct Blocker {
    _is_held: Rc<()>,
}

/// Holds back every later transaction that uses `table` of the database `name`, because IndexedDB
/// runs overlapping transactions one after the other.
pub(crate) async fn block_table(name: &str, table: &str) -> Blocker {
    let database = Database::open(name).await.expect("open database");
    let transaction = database.begin_write(&[table]).expect("begin transaction");
    let rows = transaction.table(table).expect("open table");
    // A transaction stays open for as long as it has a pending request.
    let request = async move || rows.count(None).expect("queue request").await.expect("count rows");
    request().await;
    let is_held = Rc::new(());
    let blocker = Rc::downgrade(&is_held);
    spawn_local(async move {
        while blocker.strong_count() > 0 {
            request().await;
        }
    });
    Blocker { _is_held: is_held }
}

/// Holds back a store's writes, each of which records its number in the meta table.
pub(crate) async fn block_writes(name: &str) -> Blocker {
    block_table(name, Table::Meta.name()).await
}

pub(crate) async fn load_disk(name: &str) -> DiskImage {
    let disk = Disk::open(name).await.expect("open database");
    disk.load().await.expect("load disk image")
}

/// Reads a raw record, or returns `None` if there is none.
pub(crate) async fn get_record(name: &str, table: &str, key: &str) -> Option<JsValue> {
    let database = Database::open(name).await.expect("open database");
    let transaction = database.begin_read(&[table]).expect("begin transaction");
    let request = transaction.table(table).expect("open table").get(JsValue::from_str(key));
    request.expect("queue get request").await.expect("read record")
}

/// Writes a raw record, bypassing the row encoding.
pub(crate) async fn put_record(name: &str, table: &str, key: &JsValue, value: &JsValue) {
    let database = Database::open(name).await.expect("open database");
    let transaction = database.begin_write(&[table]).expect("begin transaction");
    let rows = transaction.table(table).expect("open table");
    rows.put(value, Some(key)).expect("queue put request");
    transaction.wait_for_commit().await.expect("commit transaction");
}

/// Removes every row of a store's disk, but keeps its database.
pub(crate) async fn clear_disk(name: &str) {
    let database = Database::open(name).await.expect("open database");
    let tables = Table::ALL.map(Table::name);
    let transaction = database.begin_write(&tables).expect("begin transaction");
    for table in tables {
        transaction.table(table).expect("open table").clear().expect("queue clear request");
    }
    transaction.wait_for_commit().await.expect("commit transaction");
}

/// Deletes a database, once its connections are closed.
pub(crate) async fn delete_database(name: &str) {
    Database::delete(name).await.expect("delete database");
}

pub(crate) async fn database_exists(name: &str) -> bool {
    let names = Database::list_names().await.expect("list databases");
    names.iter().any(|existing| existing == name)
}

/// Takes a lock, once its holder has released it.
pub(crate) async fn take_lock(name: &str) -> Lock {
    let try_lock = async || locks::acquire(name, LockMode::IfFree, || {}).await;
    poll("free lock", async || try_lock().await.expect("request lock").ok_or(name)).await
}

/// Whether the lock `name` is among the browser's `held` or `pending` ones.
async fn is_lock_listed(list: &str, name: &str) -> bool {
    let get = |object: &JsValue, key: &str| Reflect::get(object, &key.into()).expect("an object");
    let state = query_locks().await.expect("query locks");
    Array::from(&get(&state, list)).iter().any(|lock| get(&lock, "name") == name)
}

pub(crate) async fn is_locked(name: &str) -> bool {
    is_lock_listed("held", name).await
}

/// Waits until the holder of a lock has exited, or its release has taken effect.
pub(crate) async fn wait_for_release(name: &str) {
    wait_until("release of the lock", async || !is_locked(name).await).await;
}

/// Waits until a worker is waiting for the lock `name`.
pub(crate) async fn wait_for_lock_request(name: &str) {
    wait_until("request for the lock", async || is_lock_listed("pending", name).await).await;
}
