//! The panel that shows the database rows of the selected TinyKV store.

use i18n::{format::format_seconds, message};
use lab::DiskRow;
use lab_protocol::view::{self, Disk, MAX_DISK_ROWS, Panel};

use super::{server_name, t};
use crate::{
    rows::{RowKind, decode},
    state::ShownRun,
};

/// A row, and whether it is in `raftdb`.
type Row<'a> = (&'a DiskRow, bool);

pub(super) fn disk_panel(shown: &ShownRun) -> Option<Panel> {
    let (store, now) = shown.server.zip(shown.stage_us)?;
    let rows = shown.disks.rows_at(store, now)?;
    let first = (shown.first_row as usize).min(rows.len().saturating_sub(MAX_DISK_ROWS));
    Some(Panel::Disk(Disk {
        store,
        title: t(message!("stores-disk", store = server_name(store), time = format_seconds(now))),
        states: state_rows(&rows),
        count: rows.len() as u32,
        first: first as u32,
        rows: rows[first..].iter().take(MAX_DISK_ROWS).map(row_view).collect(),
    }))
}

/// Decodes the Raft state, apply state and region state rows, ordered by region ID. Each result is
/// a description of the row and its `(field, value)` pairs.
fn state_rows(rows: &[Row<'_>]) -> Vec<(String, Vec<(String, String)>)> {
    let mut found: Vec<_> = rows
        .iter()
        .filter_map(|(row, _): &Row<'_>| {
            Some((RowKind::from_key(&row.key).state_region_id()?, decode(row)))
        })
        .collect();
    found.sort_by_key(|(region, _)| *region);
    let field = |(name, value): (&str, String)| (name.to_owned(), value);
    found
        .into_iter()
        .map(|(_, state)| state)
        .map(|state| (state.meaning, state.fields.into_iter().map(field).collect()))
        .collect()
}

fn row_view(&(row, is_raft): &Row<'_>) -> view::DiskRow {
    let decoded = decode(row);
    let field = |(name, value): &(&str, String)| format!("{name} {value}").trim().to_owned();
    let values: Vec<String> = decoded.fields.iter().map(field).collect();
    view::DiskRow {
        is_raft,
        key: row.key.to_vec(),
        meaning: decoded.meaning,
        values: values.join(" · "),
        size: row.size,
    }
}
