//! Opens databases and their transactions.

use std::{cell::Cell, rc::Rc};

use idb::{Factory, KeyRange, ObjectStoreParams, Query, Request};
use js_sys::{Array, Promise};
use raftstore::rows::{self, Content};
use types::{
    disk::{DISK_VERSION, DiskImage, DiskWrite, Row, RowKey, RowOp, Table},
    id::Cycle,
    sort,
};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{DomException, IdbDatabase, IdbTransaction};

use super::{DiskError, Durability, HOOK_KEY, key_to_js, row_from_js, value_to_js};
use crate::js::{self, DurableDatabase, ListingFactory};

/// An open connection; dropping it closes it.
#[derive(Debug)]
pub struct Database {
    inner: IdbDatabase,
}

/// The databases that exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Existing {
    /// Their names.
    Names(Vec<String>),
    /// The browser cannot list them.
    Unknown,
}

impl Drop for Database {
    fn drop(&mut self) {
        self.inner.close();
    }
}

impl Database {
    /// Opens the database `name` with schema `version`. It creates the database and the object
    /// stores of `tables` if they are missing.
    ///
    /// # Errors
    ///
    /// [`DiskError::Newer`], or [`DiskError::Refused`].
    pub async fn create(name: &str, version: u32, tables: &[&str]) -> Result<Self, DiskError> {
        Self::at_version(name, version, tables, Some(&[])).await
    }

    /// Like [`Database::create`], but never creates a missing database.
    ///
    /// # Errors
    ///
    /// [`DiskError::NoDatabase`], [`DiskError::Newer`], or [`DiskError::Refused`].
    pub async fn upgrade(name: &str, version: u32, tables: &[&str]) -> Result<Self, DiskError> {
        Self::at_version(name, version, tables, None).await
    }

    /// Opens a database. If it is missing, creates it with the rows `first`, or not at all.
    async fn at_version(
        name: &str,
        version: u32,
        tables: &[&str],
        first: Option<&[Row]>,
    ) -> Result<Self, DiskError> {
        let first = first.map(<[Row]>::to_vec);
        let tables: Vec<String> = tables.iter().map(|&table| table.to_owned()).collect();
        let missing = Rc::new(Cell::new(false));
        let seen = Rc::clone(&missing);
        let mut request = factory()?
            .open(name, Some(version))
            .map_err(|error| refused("open", &error))?;
        request.on_upgrade_needed(move |event| {
            let is_new = event.old_version() == Ok(0);
            if is_new && first.is_none() {
                seen.set(true);
                abort(&event);
                return;
            }
            // An error here aborts the upgrade, and with it the request.
            let Ok(database) = idb::DatabaseEvent::database(&event) else {
                return;
            };
            let there = database.store_names();
            for table in tables.iter().filter(|table| !there.contains(table)) {
                if let Err(error) = database.create_object_store(table, ObjectStoreParams::new()) {
                    port::log(&format!("{table} was not made: {error}"));
                }
            }
            for row in first.iter().flatten().filter(|_| is_new) {
                // Without its first row, a new disk counts as emptied.
                if put_first(&event, row).is_none() {
                    abort(&event);
                }
            }
        });
        match request.await {
            Ok(database) => Ok(Self {
                inner: database.into(),
            }),
            Err(_) if missing.get() => Err(DiskError::NoDatabase),
            Err(error) if is_version_error(&error) => Err(DiskError::Newer {
                found: Self::open(name).await?.version()?,
                known: version,
            }),
            Err(error) => Err(refused("open", &error)),
        }
    }

    /// Opens the database `name` with the schema that it has. It never creates a missing database.
    ///
    /// # Errors
    ///
    /// [`DiskError::NoDatabase`], or [`DiskError::Refused`].
    pub async fn open(name: &str) -> Result<Self, DiskError> {
        let mut request = factory()?
            .open(name, None)
            .map_err(|error| refused("open", &error))?;
        let missing = Rc::new(Cell::new(false));
        let seen = Rc::clone(&missing);
        request.on_upgrade_needed(move |event| {
            seen.set(true);
            abort(&event);
        });
        match request.await {
            Ok(database) => Ok(Self {
                inner: database.into(),
            }),
            Err(_) if missing.get() => Err(DiskError::NoDatabase),
            Err(error) => Err(refused("open", &error)),
        }
    }

    /// Deletes the database `name` if it exists. Waits until all connections to it are closed.
    ///
    /// # Errors
    ///
    /// [`DiskError::Refused`].
    pub async fn delete(name: &str) -> Result<(), DiskError> {
        let request = factory()?.delete(name);
        let request = request.map_err(|error| refused("delete", &error))?;
        request.await.map_err(|error| refused("delete", &error))
    }

    /// The databases that exist.
    pub async fn existing() -> Existing {
        let listing = async {
            let factory: JsValue = factory().ok()?.into();
            let list = factory
                .unchecked_into::<ListingFactory>()
                .databases()
                .ok()?;
            let list: Array = JsFuture::from(list).await.ok()?.dyn_into().ok()?;
            let name = |entry| js_sys::Reflect::get(&entry, &JsValue::from_str("name"));
            let names = list
                .iter()
                .filter_map(|entry| name(entry).ok()?.as_string());
            Some(names.collect())
        };
        listing.await.map_or(Existing::Unknown, Existing::Names)
    }

    fn version(&self) -> Result<u32, DiskError> {
        let version = self.inner.version();
        if version.fract() == 0.0 && (1.0..=f64::from(u32::MAX)).contains(&version) {
            Ok(version as u32)
        } else {
            Ok(u32::MAX)
        }
    }

    fn table_names(&self) -> Vec<String> {
        let names = self.inner.object_store_names();
        (0..names.length()).filter_map(|at| names.get(at)).collect()
    }

    /// Opens a read-write transaction over `tables`.
    ///
    /// # Errors
    ///
    /// [`DiskError::Refused`].
    pub fn write(&self, tables: &[&str], durability: Durability) -> Result<Transaction, DiskError> {
        let options = js::object(&[("durability", JsValue::from_str(durability.name()))]);
        self.begin(tables, "readwrite", &options)
    }

    /// Opens a read-only transaction over `tables`.
    ///
    /// # Errors
    ///
    /// [`DiskError::Refused`].
    pub fn read(&self, tables: &[&str]) -> Result<Transaction, DiskError> {
        self.begin(tables, "readonly", &js::object(&[]))
    }

    fn begin(
        &self,
        tables: &[&str],
        mode: &str,
        options: &js_sys::Object,
    ) -> Result<Transaction, DiskError> {
        let names: Array = tables
            .iter()
            .map(|table| JsValue::from_str(table))
            .collect();
        let inner = self
            .inner
            .unchecked_ref::<DurableDatabase>()
            .transaction(&names, mode, options)
            .map_err(|error| DiskError::Refused {
                what: "begin a transaction",
                reason: js::reason(&error),
            })?;
        Ok(Transaction { inner })
    }
}

/// An open transaction. It commits as soon as no request is pending. So issue all requests first,
/// and then await only [`Transaction::end`].
#[derive(Debug)]
pub struct Transaction {
    inner: IdbTransaction,
}

impl Transaction {
    /// One of the transaction's object stores.
    ///
    /// # Errors
    ///
    /// [`DiskError::Refused`].
    pub fn table(&self, name: &str) -> Result<idb::ObjectStore, DiskError> {
        idb::Transaction::from(self.inner.clone())
            .object_store(name)
            .map_err(|error| refused("find a table", &error))
    }

    /// Issues requests. If one of them fails, the transaction is aborted.
    pub(crate) fn issue(
        &self,
        requests: impl FnOnce() -> Result<(), DiskError>,
    ) -> Result<(), DiskError> {
        requests().inspect_err(|_| {
            // This fails only if the transaction has ended already.
            let _ = self.inner.abort();
        })
    }

    /// Says that no more requests follow. Otherwise the browser first reports the result of each.
    fn commit(&self) {
        // If this fails, the transaction has ended already, or commits by itself.
        drop(idb::Transaction::from(self.inner.clone()).commit());
    }

    /// Aborts the transaction and undoes its changes.
    pub fn abort(&self) {
        let _ = self.inner.abort();
    }

    /// Waits until the transaction is committed.
    ///
    /// # Errors
    ///
    /// [`DiskError::Refused`] if it was aborted. Nothing was changed then.
    pub async fn end(self) -> Result<(), DiskError> {
        // The promise's own functions are the handlers, so the browser can never call a dropped
        // closure of ours.
        let ended = Promise::new(&mut |resolve, reject| {
            self.inner.set_oncomplete(Some(&resolve));
            self.inner.set_onabort(Some(&reject));
        });
        JsFuture::from(ended).await.map_err(|_| {
            let error = self.inner.error();
            if error.as_ref().is_some_and(is_quota_error) {
                return DiskError::Full;
            }
            DiskError::Refused {
                what: "commit",
                reason: error.map_or_else(
                    || "AbortError: the transaction was aborted".to_owned(),
                    |error| js::reason(&error),
                ),
            }
        })?;
        Ok(())
    }
}

/// A store's disk.
#[derive(Debug)]
pub struct Disk {
    database: Database,
    durability: Durability,
}

const TABLES: [&str; Table::ALL.len()] = {
    let mut names = [""; Table::ALL.len()];
    let mut at = 0;
    while at < names.len() {
        names[at] = Table::ALL[at].name();
        at += 1;
    }
    names
};

/// The row of a new disk. A disk without it was emptied by somebody else. Its store must not start
/// anew, because it could vote twice.
fn first_row() -> Row {
    rows::encode(RowKey::LastCycle, &Content::LastCycle(Cycle::ZERO))
}

impl Disk {
    /// Creates the database, or upgrades it to the schema of this version.
    ///
    /// # Errors
    ///
    /// [`DiskError::Newer`], or [`DiskError::Refused`].
    pub async fn create(name: &str) -> Result<Self, DiskError> {
        let first = [first_row()];
        let database = Database::at_version(name, DISK_VERSION, &TABLES, Some(&first)).await?;
        Self::over(database, Durability::default())
    }

    /// Like [`Disk::create`], but never creates a missing database.
    ///
    /// # Errors
    ///
    /// Every kind of [`DiskError`] except [`DiskError::BadRow`].
    pub async fn upgrade(name: &str) -> Result<Self, DiskError> {
        let database = Database::upgrade(name, DISK_VERSION, &TABLES).await?;
        Self::over(database, Durability::default())
    }

    /// Opens the database as it is.
    ///
    /// # Errors
    ///
    /// Every kind of [`DiskError`] except [`DiskError::BadRow`].
    pub async fn open(name: &str, durability: Durability) -> Result<Self, DiskError> {
        Self::over(Database::open(name).await?, durability)
    }

    fn over(database: Database, durability: Durability) -> Result<Self, DiskError> {
        let found = database.version()?;
        if found > DISK_VERSION {
            let known = DISK_VERSION;
            return Err(DiskError::Newer { found, known });
        }
        let there = database.table_names();
        let missing = |table: &Table| !there.iter().any(|name| name == table.name());
        if let Some(table) = Table::ALL.into_iter().find(missing) {
            return Err(DiskError::NoTable { table });
        }
        Ok(Self {
            database,
            durability,
        })
    }

    /// All rows, read in one transaction; none for a new disk.
    ///
    /// # Errors
    ///
    /// [`DiskError::BadRow`] for an invalid row, [`DiskError::Emptied`], or
    /// [`DiskError::Refused`].
    pub async fn load(&self) -> Result<DiskImage, DiskError> {
        let transaction = self.database.read(&TABLES)?;
        let mut requests = Vec::new();
        for table in Table::ALL {
            let rows = transaction.table(table.name())?;
            let keys = rows
                .get_all_keys(None, None)
                .map_err(|error| refused("read", &error))?;
            let values = rows
                .get_all(None, None)
                .map_err(|error| refused("read", &error))?;
            requests.push((table, keys, values));
        }
        transaction.end().await?;
        let mut image = DiskImage::default();
        for (table, keys, values) in &requests {
            let keys = results(keys)?;
            let values = results(values)?;
            for (key, value) in keys.iter().zip(values.iter()) {
                let row = row_from_js(*table, &key, &value).map_err(|reason| {
                    let table = *table;
                    DiskError::BadRow { table, reason }
                })?;
                image.rows.extend(row);
            }
        }
        match &image.rows[..] {
            [] => Err(DiskError::Emptied),
            [only] if *only == first_row() => Ok(DiskImage::default()),
            _ => Ok(image),
        }
    }

    /// Carries out a write atomically.
    ///
    /// # Errors
    ///
    /// [`DiskError::Refused`]: nothing was written.
    pub async fn write(&self, write: &DiskWrite) -> Result<(), DiskError> {
        let mut tables: Vec<&str> = write.ops.iter().map(|op| table_of(op).name()).collect();
        sort::ascending(&mut tables);
        tables.dedup();
        let transaction = self.database.write(&tables, self.durability)?;
        transaction.issue(|| {
            let mut ops = write.ops.iter();
            ops.try_for_each(|op| issue(&transaction, op))
        })?;
        transaction.commit();
        transaction.end().await
    }

    /// Replaces every row by that of a new disk.
    ///
    /// # Errors
    ///
    /// [`DiskError::Refused`]: nothing was removed.
    pub async fn wipe(&self) -> Result<(), DiskError> {
        match self.replace_all(Some(&first_row())).await {
            // Removing rows needs no space.
            Err(DiskError::Full) => self.replace_all(None).await,
            ended => ended,
        }
    }

    async fn replace_all(&self, row: Option<&Row>) -> Result<(), DiskError> {
        let transaction = self.database.write(&TABLES, self.durability)?;
        transaction.issue(|| {
            for table in TABLES {
                let cleared = transaction.table(table)?.clear();
                cleared.map_err(|error| refused("clear", &error))?;
            }
            row.map_or(Ok(()), |row| issue(&transaction, &RowOp::Put(row.clone())))
        })?;
        transaction.end().await
    }

    /// For tests: writes `count` into the row of the hook.
    ///
    /// # Errors
    ///
    /// [`DiskError::Refused`].
    pub async fn mark(&self, count: u32) -> Result<(), DiskError> {
        let transaction = self
            .database
            .write(&[Table::Meta.name()], self.durability)?;
        let value = js::object(&[("count", JsValue::from(count))]);
        let key = JsValue::from_str(HOOK_KEY);
        transaction.issue(|| {
            let put = transaction
                .table(Table::Meta.name())?
                .put(&value, Some(&key));
            put.map(drop).map_err(|error| refused("put", &error))
        })?;
        transaction.end().await
    }
}

const fn table_of(op: &RowOp) -> Table {
    match op {
        RowOp::Put(Row { key, .. }) | RowOp::Delete(key) | RowOp::DeleteRange { from: key, .. } => {
            key.table()
        }
    }
}

fn issue(transaction: &Transaction, op: &RowOp) -> Result<(), DiskError> {
    let table = transaction.table(table_of(op).name())?;
    match op {
        RowOp::Put(row) => table
            .put(&value_to_js(row), Some(&key_to_js(&row.key)))
            .map(drop)
            .map_err(|error| refused("put", &error)),
        RowOp::Delete(key) => table
            .delete(Query::Key(key_to_js(key)))
            .map(drop)
            .map_err(|error| refused("delete", &error)),
        // IndexedDB has no empty ranges.
        RowOp::DeleteRange { from, to } if from >= to => Ok(()),
        RowOp::DeleteRange { from, to } => {
            let (from, to) = (key_to_js(from), key_to_js(to));
            KeyRange::bound(&from, &to, Some(false), Some(true))
                .and_then(|range| table.delete(Query::KeyRange(range)))
                .map(drop)
                .map_err(|error| refused("delete a range", &error))
        }
    }
}

/// Puts a row into a database that is being created; `None` if the browser refuses.
fn put_first(event: &idb::event::VersionChangeEvent, row: &Row) -> Option<()> {
    let transaction = idb::Event::target(event).ok()?.transaction()?;
    let table = transaction.object_store(row.key.table().name()).ok()?;
    let put = table.put(&value_to_js(row), Some(&key_to_js(&row.key)));
    put.ok().map(drop)
}

/// Aborts the creation of a database, so that it does not exist afterwards.
fn abort(event: &idb::event::VersionChangeEvent) {
    let request = idb::Event::target(event).ok();
    if let Some(transaction) = request.and_then(|request| request.transaction()) {
        let _ = transaction.abort();
    }
}

/// The result of a read, after its transaction has ended.
fn results(request: &impl Request) -> Result<Array, DiskError> {
    let result = request.result().map_err(|error| refused("read", &error))?;
    result.dyn_into().map_err(|odd| DiskError::Refused {
        what: "read",
        reason: format!("{odd:?} is not an array"),
    })
}

fn factory() -> Result<Factory, DiskError> {
    Factory::new().map_err(|error| refused("find IndexedDB", &error))
}

pub(crate) fn refused(what: &'static str, error: &idb::Error) -> DiskError {
    if matches!(error, idb::Error::DomException(exception) if is_quota_error(exception)) {
        return DiskError::Full;
    }
    DiskError::Refused {
        what,
        reason: error.to_string(),
    }
}

fn is_quota_error(error: &DomException) -> bool {
    error.name() == "QuotaExceededError"
}

fn is_version_error(error: &idb::Error) -> bool {
    matches!(error, idb::Error::DomException(exception) if exception.name() == "VersionError")
}
