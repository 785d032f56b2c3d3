//! Reads a store's IndexedDB database with an injected script, independently of the playground
//! code.

use anyhow::Result;
use serde::Deserialize;
use serde_json::{Value, json};
use types::id::StoreId;

use super::page::Page;

/// A handle to the IndexedDB database of one store.
#[derive(Debug, Clone)]
pub struct Database {
    name: String,
}

/// A record in IndexedDB.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct StoredRow {
    /// The name of the IndexedDB object store that contains the record.
    pub table: String,
    /// The key as JSON. Binary keys are arrays of bytes.
    pub key: Value,
    /// The encoded row, or `None` if the record is not a row.
    pub bytes: Option<Vec<u8>>,
    /// The row's checksum.
    pub crc: Option<u32>,
    /// The human-readable fields, as name-value pairs.
    pub fields: Vec<(String, String)>,
}

/// Script that reads all object stores of the database named `a[0]` in one transaction.
const READ_ALL: &str = r"
    const database = await new Promise((resolve, reject) => {
        const request = indexedDB.open(a[0]);
        request.onupgradeneeded = () => request.transaction.abort();
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
    });
    const plain = (value) => {
        // `instanceof` fails for a buffer from another realm.
        const tag = Object.prototype.toString.call(value);
        if (tag === '[object ArrayBuffer]') return Array.from(new Uint8Array(value));
        if (ArrayBuffer.isView(value)) {
            return Array.from(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
        }
        return Array.isArray(value) ? value.map(plain) : value;
    };
    const rows = [];
    const tables = Array.from(database.objectStoreNames);
    const transaction = database.transaction(tables, 'readonly');
    await Promise.all(tables.map((table) => new Promise((resolve, reject) => {
        const cursor = transaction.objectStore(table).openCursor();
        cursor.onerror = () => reject(cursor.error);
        cursor.onsuccess = () => {
            const at = cursor.result;
            if (!at) return resolve();
            const value = at.value;
            const isRow = value !== null && typeof value === 'object';
            rows.push({
                table,
                key: plain(at.key),
                bytes: isRow && value.bytes !== undefined ? plain(value.bytes) : null,
                crc: isRow && value.crc !== undefined ? value.crc : null,
                fields: isRow ? Object.keys(value)
                    .filter((name) => name !== 'bytes' && name !== 'crc')
                    .map((name) => [name, String(value[name])]) : [],
            });
            at.continue();
        };
    })));
    database.close();
    return rows;
";

impl Database {
    /// Returns a handle to the database of `store` in `cluster`.
    #[must_use]
    pub fn new(cluster: &str, store: StoreId) -> Self {
        Self { name: format!("{}/{}", storage_name(cluster), store.get()) }
    }

    /// Returns the database name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Reads all records, grouped by table and sorted by key.
    ///
    /// # Errors
    ///
    /// Fails if the database does not exist or cannot be read.
    pub async fn rows(&self, page: &Page) -> Result<Vec<StoredRow>> {
        page.eval_async(READ_ALL, &[json!(self.name)]).await
    }
}

/// Returns the name of a cluster's database and Web Lock. The database names of the cluster's
/// stores start with this name.
#[must_use]
pub fn storage_name(cluster: &str) -> String {
    format!("rp-cluster/{cluster}")
}
