//! The content of the *Disk* tab.

use frames::{StoreFrame, steps};
use i18n::{Key, key, message};
use protocol::{DiskKind, storage};
use types::{
    disk::{Field as RowField, RowKey},
    id::RegionId,
    raft::LogIndex,
    view::{RowView, RowsView},
};

use super::{
    Field,
    changes::{RowChange, RowChanges, find_row},
    row_text::{describe_row, format_fields, format_value, is_listed},
    selected_store,
};
use crate::{
    Page,
    cluster::is_alive,
    features::{
        inspector::changes::rows_before_action,
        steps::{StepDetails, describe_step},
    },
    text::{
        Arg, Message,
        format::{abbreviated_hex, hex, truncate},
    },
};

/// How many deleted, added and changed rows are listed, for each of the three.
const MAX_LISTED_CHANGES: usize = 6;

/// How many log rows are listed below the state records.
const MAX_LOG_ROWS: usize = 5;

/// Longer values are truncated to this many characters.
const MAX_VALUE_CHARS: usize = 160;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DiskView {
    pub region: RegionId,
    pub fields: Vec<Field>,
    /// While stepping: the rows of the transaction in progress, which are not on disk yet.
    pub pending: Option<StepDetails>,
    pub changes: Option<DiskChanges>,
    /// The Raft state, apply state and region state of the displayed region.
    pub states: Vec<SavedState>,
    /// The newest log rows of the displayed region.
    pub log: Vec<DiskRow>,
    /// The name of the IndexedDB database, unless the disk is in memory.
    pub database: Option<String>,
    pub rows: Vec<DiskRow>,
    pub total: usize,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DiskRow {
    pub table: &'static str,
    /// The key in hexadecimal.
    pub key: String,
    pub short_key: String,
    pub meaning: String,
    pub values: String,
    pub size: usize,
    pub crc: u32,
    pub change: Option<ChangeKind>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SavedState {
    /// TinyKV's name of the record.
    pub name: &'static str,
    pub table: &'static str,
    pub fields: Vec<SavedValue>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SavedValue {
    pub name: String,
    pub value: String,
    pub previous: Option<String>,
}

/// The rows that have changed since the user's latest action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DiskChanges {
    pub counts: Message,
    pub rows: Vec<ChangedRow>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChangedRow {
    /// `None` for a row that is only listed.
    pub kind: Option<ChangeKind>,
    pub meaning: Arg,
    pub values: Vec<SavedValue>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChangeKind {
    Deleted,
    Added,
    Changed,
}

impl ChangeKind {
    /// The locale key of the name.
    #[must_use]
    pub const fn label(self) -> Key {
        match self {
            Self::Deleted => key!("row-deleted"),
            Self::Added => key!("row-added"),
            Self::Changed => key!("row-changed"),
        }
    }
}

impl DiskView {
    /// The selected store's disk with its first `limit` rows, once they have been read.
    #[must_use]
    pub fn new(page: &Page, limit: usize) -> Option<Self> {
        let store = selected_store(page)?;
        let disk = page.inspector.rows.as_ref().filter(|disk| disk.store == store.id)?;
        let region = page.cluster().region()?.id;
        let before = rows_before_action(page, store);
        Some(Self {
            region,
            fields: disk_fields(store, disk),
            pending: page.steps.pending_write(&page.session, store).map(describe_step),
            changes: before.and_then(|before| DiskChanges::new(&RowChanges::new(before, disk))),
            states: disk
                .rows
                .iter()
                .filter_map(|row| SavedState::new(row, before, region))
                .collect(),
            log: newest_log_rows(disk, region)
                .iter()
                .map(|row| DiskRow::new(row, before))
                .collect(),
            database: database_name(page, store),
            rows: listed_rows(disk).take(limit).map(|row| DiskRow::new(row, before)).collect(),
            total: listed_rows(disk).count(),
        })
    }
}

fn listed_rows(disk: &RowsView) -> impl Iterator<Item = &RowView> {
    disk.rows.iter().filter(is_listed)
}

fn newest_log_rows(disk: &RowsView, shown: RegionId) -> &[RowView] {
    let start_of = |region| {
        let first = RowKey::RaftLog { region, first: LogIndex::ZERO };
        disk.rows.partition_point(|view| view.row.key < first)
    };
    let log = &disk.rows[start_of(shown)..start_of(shown.next())];
    &log[log.len().saturating_sub(MAX_LOG_ROWS)..]
}

fn database_name(page: &Page, store: &StoreFrame) -> Option<String> {
    let session = &page.session;
    let is_real = session.storage.disks == Some(DiskKind::IndexedDb) && !session.shows_recording();
    is_real.then(|| storage::store_storage_name(&session.address.cluster, store.id))
}

fn disk_fields(store: &StoreFrame, disk: &RowsView) -> Vec<Field> {
    let mut fields = Vec::new();
    if store.peer.is_some() {
        fields.push(Field { id: "last", ..Field::new(key!("field-last-on-disk"), store.durable) });
        fields.push(Field::new(key!("field-flushed"), store.flushed));
    }
    fields.push(Field::new(key!("field-rows"), listed_rows(disk).count()));
    if is_alive(&store.status) {
        fields.push(Field::new(key!("field-transactions"), store.writes_per_second));
    }
    fields
}

impl DiskRow {
    fn new(view: &RowView, before: Option<&RowsView>) -> Self {
        let RowView { row, size, key, fields } = view;
        Self {
            table: row.key.table().name(),
            key: hex(key),
            short_key: abbreviated_hex(key),
            meaning: truncate(&describe_row(row, fields), MAX_VALUE_CHARS),
            values: truncate(&format_fields(fields), MAX_VALUE_CHARS),
            size: *size,
            crc: row.value.crc,
            change: before.and_then(|before| match find_row(before, &row.key) {
                None => Some(ChangeKind::Added),
                Some(old) => (old.row.value != row.value).then_some(ChangeKind::Changed),
            }),
        }
    }
}

impl SavedState {
    fn new(view: &RowView, before: Option<&RowsView>, shown: RegionId) -> Option<Self> {
        let name = match view.row.key {
            RowKey::RaftState { region } if region == shown => "RaftLocalState",
            RowKey::ApplyState { region } if region == shown => "RaftApplyState",
            RowKey::RegionState { region } if region == shown => "RegionLocalState",
            RowKey::Snapshot { region, part: 0 } if region == shown => "SnapshotMetadata",
            _ => return None,
        };
        let old = before.and_then(|before| find_row(before, &view.row.key));
        let fields = view.fields.iter().enumerate().map(|(nth, field)| SavedValue {
            name: field.name.to_string(),
            value: format_value(field),
            previous: old
                .and_then(|old| old.fields.get(nth))
                .filter(|old| *old != field)
                .map(format_value),
        });
        Some(Self { name, table: view.row.key.table().name(), fields: fields.collect() })
    }
}

impl DiskChanges {
    fn new(changes: &RowChanges<'_>) -> Option<Self> {
        let kinds = [ChangeKind::Deleted, ChangeKind::Added, ChangeKind::Changed];
        let mut rows = Vec::new();
        for (kind, changes) in kinds.into_iter().zip(&changes.0) {
            let listed = changes.iter().take(MAX_LISTED_CHANGES);
            rows.extend(listed.filter_map(|change| ChangedRow::new(kind, *change)));
            if changes.len() > MAX_LISTED_CHANGES {
                let more = message!("rows-more", count = changes.len() - MAX_LISTED_CHANGES);
                rows.push(ChangedRow {
                    kind: Some(kind),
                    meaning: more.into(),
                    values: Vec::new(),
                });
            }
        }
        let [deleted, added, changed] = changes.counts();
        let counts = message!("rows-counts", deleted, added, changed);
        (!rows.is_empty()).then_some(Self { counts, rows })
    }
}

impl ChangedRow {
    pub(crate) fn from_change(change: &steps::RowChange) -> Option<Self> {
        match change {
            steps::RowChange::Added(row) => Self::new(ChangeKind::Added, (None, Some(row))),
            steps::RowChange::Deleted(row) => Self::new(ChangeKind::Deleted, (Some(row), None)),
            steps::RowChange::Changed { before, after } => {
                Self::new(ChangeKind::Changed, (Some(before), Some(after)))
            }
        }
    }

    pub(crate) fn unchanged(RowView { row, fields, .. }: &RowView) -> Self {
        Self { kind: None, meaning: describe_row(row, fields).into(), values: all_values(fields) }
    }

    /// Lists all values of a deleted or added row, or the values that differ in a changed row.
    fn new(kind: ChangeKind, change: RowChange<'_>) -> Option<Self> {
        let (old, new) = change;
        let RowView { row, fields, .. } = new.or(old)?;
        let values = match old.filter(|_| kind == ChangeKind::Changed) {
            Some(old) => old
                .fields
                .iter()
                .zip(fields)
                .filter(|(old, new)| old != new)
                .map(|(old, new)| SavedValue {
                    name: new.name.to_string(),
                    value: truncate(&format_value(new), MAX_VALUE_CHARS),
                    previous: Some(truncate(&format_value(old), MAX_VALUE_CHARS)),
                })
                .collect(),
            None => all_values(fields),
        };
        Some(Self { kind: Some(kind), meaning: describe_row(row, fields).into(), values })
    }
}

fn all_values(fields: &[RowField]) -> Vec<SavedValue> {
    let value = truncate(&format_fields(fields), MAX_VALUE_CHARS);
    vec![SavedValue { name: String::new(), value, previous: None }]
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use types::{
        disk::{Row, RowValue},
        id::StoreId,
    };

    use super::*;

    fn disk(crc: u32) -> RowsView {
        let rows = [RowKey::LastWrite, RowKey::RaftState { region: RegionId::new(1) }].map(|key| {
            let row = Row { key, value: RowValue { bytes: Bytes::new(), crc } };
            RowView { row, size: 0, key: Bytes::new(), fields: Vec::new() }
        });
        RowsView { store: StoreId::new(1), rows: rows.into() }
    }

    #[test]
    fn transaction_counter_is_neither_listed_nor_a_change() {
        let (before, after) = (disk(1), disk(2));
        assert_eq!(listed_rows(&after).count(), 1);
        let changes = DiskChanges::new(&RowChanges::new(&before, &after)).expect("a row changed");
        let meanings: Vec<Arg> = changes.rows.into_iter().map(|row| row.meaning).collect();
        assert_eq!(meanings, ["R1 RaftLocalState".into()]);
    }
}
