//! The *Storage* tab: the raw rows on a store's disk.

use protocol::DiskKind;
use types::{
    disk::{Field as RowField, FieldValue, Row, RowKey},
    frame::StoreFrame,
    view::{RowView, RowsView, StoreView},
};
use yew::prelude::*;

use crate::{
    i18n::{
        format::{abbreviated_hex, display_key, hex, truncate},
        report::describe_row_counts,
    },
    state::{
        changes::{RowChange, RowChanges, find_row},
        is_alive,
    },
    view::{
        context::ViewContext,
        inspector::{
            fields::{Field, render_fields, render_heading, render_old_value},
            list::{column_header, render_virtual_list},
            render_loading_skeleton, shown_peer,
        },
    },
};

/// How many deleted, added and changed rows are listed above the other rows, for each of the three.
const MAX_LISTED_CHANGES: usize = 6;

/// Renders the *Storage* tab.
pub fn render_storage_tab(
    cx: ViewContext<'_>,
    store: &StoreFrame,
    view: Option<&StoreView>,
) -> Html {
    let rows = cx.state.inspector.rows.as_ref().filter(|rows| rows.store == store.id);
    let Some(rows) = rows else {
        return render_loading_skeleton();
    };
    let place = match &cx.state.storage.disks {
        Some(DiskKind::Memory { .. }) => cx.t("disks-memory"),
        Some(DiskKind::Simulated) => cx.t("disks-simulated"),
        Some(DiskKind::IndexedDb) | None => "IndexedDB".to_owned(),
    };
    let peer = view.and_then(|view| shown_peer(cx, view));
    let applied = peer.map_or(store.applied, |peer| peer.applied);
    let flushed = peer.map_or(store.flushed, |peer| peer.flushed);
    let mut top = vec![
        Field::plain("field-applied", &applied),
        Field::plain("field-on-disk", &flushed),
        Field { id: "last", ..Field::plain("field-last-on-disk", &store.durable) },
        Field::plain("field-rows", &rows.rows.len()),
    ];
    // Hide the indexes if the store has no peer. Also hide the applied index while the store is
    // down.
    top.retain(|field| match field.id {
        "rows" => true,
        "applied" => store.peer.is_some() && is_alive(&store.status),
        _ => store.peer.is_some(),
    });
    let head = html! {
        <div class="vl-head st-row" role="row">
            { column_header(cx, "column-key", "") }{ column_header(cx, "column-meaning", "") }
            { column_header(cx, "column-bytes", "n") }
        </div>
    };
    let before = cx.state.rows_before_action(store);
    html! {
        <>
            { for before.map(|before| render_changes(cx, &RowChanges::new(before, rows))) }
            { render_heading(cx.t("heading-disk"), place) }
            { render_fields(cx, false, top) }
            { render_region_states(cx, rows) }
            { render_heading(cx.t("heading-rows"), cx.t("rows-note")) }
            { render_virtual_list(cx, "row-list", rows.rows.len(), head,
                |at| render_row(&rows.rows[at], before)) }
        </>
    }
}

/// Lists the rows that have changed since the user's latest action, with their old and new values.
fn render_changes(cx: ViewContext<'_>, changes: &RowChanges<'_>) -> Html {
    let counts = changes.counts();
    if counts == [0; 3] {
        return Html::default();
    }
    let mut items = Vec::new();
    for (rows, (class, key)) in changes.0.iter().zip([
        ("is-deleted", "row-deleted"),
        ("is-added", "row-added"),
        ("is-changed", "row-changed"),
    ]) {
        for (nth, change) in rows.iter().enumerate().take(MAX_LISTED_CHANGES + 1) {
            let content = match nth {
                MAX_LISTED_CHANGES => {
                    cx.tr("rows-more", [("count", (rows.len() - nth).into())]).into()
                }
                _ => render_change(*change),
            };
            items.push(html! {
                <li {class} data-testid={key}><small>{ cx.t(key) }</small>{ content }</li>
            });
        }
    }
    html! {
        <>
            { render_heading(cx.t("heading-changes"), cx.format(&describe_row_counts(counts))) }
            <ul class="changes" data-reveal="changes">{ for items }</ul>
        </>
    }
}

/// Renders all values of a deleted or added row, or the values that differ in a changed row.
fn render_change((old, new): RowChange<'_>) -> Html {
    let Some(RowView { row, fields, .. }) = new.or(old) else {
        return Html::default();
    };
    let line = |name: &str, old: Option<&RowField>, value: &str| {
        let old = old.map(|old| truncate(&format_value(old), 60).into());
        html! { <code>{ name.to_owned() }{ render_old_value(old) }{ truncate(value, 60) }</code> }
    };
    let mut lines = vec![html! { <b>{ describe_row(row, fields) }</b> }];
    match old.filter(|_| new.is_some()) {
        None => lines.push(line("", None, &format_fields(fields))),
        Some(old) => {
            for (old, new) in old.fields.iter().zip(fields).filter(|(old, new)| old != new) {
                lines.push(line(&format!("{} ", new.name), Some(old), &format_value(new)));
            }
        }
    }
    lines.into_iter().collect()
}

/// Renders the fields of the shown region's persisted Raft state, apply state and region state.
fn render_region_states(cx: ViewContext<'_>, rows: &RowsView) -> Html {
    let Some(shown) = cx.state.region().map(|region| region.id) else {
        return Html::default();
    };
    let is_state = |view: &&RowView| match view.row.key {
        RowKey::RegionState { region }
        | RowKey::ApplyState { region }
        | RowKey::RaftState { region }
        | RowKey::Snapshot { region, part: 0 } => region == shown,
        _ => false,
    };
    let found = rows.rows.iter().filter(is_state);
    let field = |table: &'static str, field: &RowField| {
        let name = field.name.rsplit_once("region.");
        let name = name.map_or(&*field.name, |(_, name)| name);
        let value = format_value(field);
        html! {
            <div data-testid="state-field" data-table={table} data-field={field.name.to_string()}
                data-value={value.clone()} title={value.clone()}>
                <dt>{ name.to_owned() }</dt><dd>{ value }</dd>
            </div>
        }
    };
    let state = |view: &RowView| {
        let table = view.row.key.table().name();
        html! {
            <>
                <h4><code>{ table }</code></h4>
                <dl class="kv states">
                    { for view.fields.iter().map(|one| field(table, one)) }
                </dl>
            </>
        }
    };
    html! {
        <>
            { render_heading(cx.t("heading-states"), shown.to_string()) }
            <div class="st-states" tabindex="0">{ for found.map(state) }</div>
        </>
    }
}

/// Renders a row, highlighted if it differs from the disk `before` the user's latest action.
fn render_row(view: &RowView, before: Option<&RowsView>) -> Html {
    let RowView { row, key, fields } = view;
    let change = before.and_then(|before| match find_row(before, &row.key) {
        None => Some("is-added"),
        Some(old) => (old.row.value != row.value).then_some("is-changed"),
    });
    let table = row.key.table();
    let meaning = describe_row(row, fields);
    let values = format_fields(fields);
    let title = format!("{}\n{}\n{values}", table.name(), hex(key));
    html! {
        <div class={classes!("vl-row", "st-row", change)} role="row" data-testid="row"
            data-table={table.name()} data-row-key={hex(key)} data-crc={row.value.crc.to_string()}
            data-bytes={hex(&row.value.bytes)} title={title}>
            <code role="cell">{ abbreviated_hex(key) }</code>
            <span class="st-mean" role="cell">
                <b>{ meaning }</b><small>{ truncate(&values, 60) }</small>
            </span>
            <span class="n" role="cell">{ row.value.bytes.len() }</span>
        </div>
    }
}

/// The meaning of a row, in TiKV's terms.
fn describe_row(row: &Row, fields: &[RowField]) -> String {
    match &row.key {
        RowKey::StoreIdent => "store ident".to_owned(),
        RowKey::LastCycle => "last cycle".to_owned(),
        RowKey::RaftLog { region, first } => match last_index(fields) {
            Some(last) if last > first.get() => format!("{region} raft log {first}–{last}"),
            _ => format!("{region} raft log {first}"),
        },
        RowKey::RaftState { region } => format!("{region} raft state"),
        RowKey::ApplyState { region } => format!("{region} apply state"),
        RowKey::RegionState { region } if is_tombstone(fields) => {
            format!("{region} tombstone")
        }
        RowKey::RegionState { region } => format!("{region} region state"),
        RowKey::Session { region, client } => format!("{region} session {client}"),
        RowKey::Data { cf, key } => format!("data {}", display_key(*cf, key)),
        RowKey::Scheduler(key) => format!("scheduler {key:?}"),
        RowKey::Snapshot { region, part: 0 } => format!("{region} snapshot"),
        RowKey::Snapshot { region, part } => format!("{region} snapshot chunk {part}"),
    }
}

/// Whether the row is the tombstone of a removed peer.
fn is_tombstone(fields: &[RowField]) -> bool {
    let is_state = |field: &&RowField| field.name == "state";
    let tombstone = FieldValue::Text("Tombstone".to_owned());
    let state = fields.iter().find(is_state);
    state.is_some_and(|field| field.value == tombstone)
}

/// The last index of a row that represents consecutive log entries.
fn last_index(fields: &[RowField]) -> Option<u64> {
    fields.iter().find(|field| field.name == "last_index").and_then(|field| match &field.value {
        FieldValue::Number(number) => Some(*number),
        FieldValue::Text(_) => None,
    })
}

fn format_fields(fields: &[RowField]) -> String {
    let value = |field: &RowField| format!("{} {}", field.name, format_value(field));
    // For a range of entries, omit the indexes, which the row's description already shows.
    let is_extra = |field: &&RowField| !matches!(field.name.as_ref(), "first_index" | "last_index");
    let run = fields.iter().any(|field| field.name == "first_index");
    fields.iter().filter(|field| !run || is_extra(field)).map(value).collect::<Vec<_>>().join(" · ")
}

fn format_value(field: &RowField) -> String {
    match &field.value {
        FieldValue::Number(number) => number.to_string(),
        FieldValue::Text(text) => text.clone(),
    }
}
