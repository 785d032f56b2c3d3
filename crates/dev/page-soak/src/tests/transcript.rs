//! Writes down what the page displays, so that a reviewer can read an author's text beside it.
//!
//! An entry reads `index@term command`. It is in parentheses unless its store knows that it is
//! committed, as the page draws it dashed. A value ends in `!` if the page marks it as differing.

use std::{io::Write, sync::LazyLock};

use app_logic::{
    Page,
    features::{
        checks::{Severity, Status},
        data::{Contents, DataView},
        inspector::ChangedRow,
        lessons::{FieldRow, RequestRow},
        logs::{LogRow, LogsView, Space},
        map::{CellDetail, ClientRequest, RecordCell, RegionGrid, StageMode},
        stage::{Scene, Shape, StoreScene},
        steps::StepsView,
    },
    text::format::join_stores,
};
use goldenfile::Mint;
use i18n::{Lang, Locale, Message};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../..");

pub(super) static ENGLISH: LazyLock<Locale> =
    LazyLock::new(|| Locale::parse(Lang::En, i18n::include_texts!("en")));

/// Compares `text` with `tests/transcripts/<name>.txt`. `UPDATE_GOLDENFILES=1` rewrites the file.
pub(super) fn assert_golden(name: &str, text: &str) {
    let mut mint = Mint::new(format!("{ROOT}/tests/transcripts"));
    let mut file = mint.new_goldenfile(format!("{name}.txt")).expect("a temporary file");
    file.write_all(text.as_bytes()).expect("a writable file");
}

/// The stage, the logs, the data, the client and the checks, as indented lines.
pub(super) fn describe(page: &Page) -> String {
    let frame = page.session.frame().expect("a cluster is open");
    let scene = Scene::new(page);
    let sections = [
        section("time", &[format!("{} us", frame.now.get())]),
        section("stores", &merge_rows(scene.stores.iter().map(store))),
        section("network", &network(&scene)),
        section("map", &map(page)),
        section("logs", &logs(page)),
        section("data", &DataView::new(frame).as_ref().map(data).unwrap_or_default()),
        section("fields", &fields(page)),
        section("client", &client(page)),
        section("inside", &inside(page)),
        section("checks", &checks(page)),
    ];
    sections.concat()
}

fn section(name: &str, lines: &[String]) -> String {
    let names = std::iter::once(name).chain(std::iter::repeat(""));
    let lines: Vec<_> =
        names.zip(lines).map(|(name, line)| format!("    {name:8}{}\n", line.trim_end())).collect();
    lines.concat()
}

fn join<'a>(messages: impl IntoIterator<Item = &'a Message>) -> String {
    let texts: Vec<_> = messages.into_iter().map(|message| ENGLISH.translate(message)).collect();
    texts.join(", ")
}

struct Row {
    stores: String,
    text: String,
}

/// Lists the stores that display the same thing in one line.
fn merge_rows(rows: impl Iterator<Item = Row>) -> Vec<String> {
    let mut merged: Vec<Row> = Vec::new();
    for row in rows {
        match merged.iter_mut().find(|known| known.text == row.text) {
            Some(known) => known.stores = format!("{} {}", known.stores, row.stores),
            None => merged.push(row),
        }
    }
    merged.iter().map(|row| format!("{}: {}", row.stores, row.text)).collect()
}

fn store(store: &StoreScene) -> Row {
    let mut parts = vec![ENGLISH.t(store.title_key())];
    if !matches!(store.shape, Shape::Down | Shape::Empty) {
        parts.push(format!("term {}", store.term.get()));
    }
    parts.extend(store.notes.iter().map(|note| ENGLISH.translate(&note.text)));
    Row { stores: store.id.to_string(), text: parts.join(", ") }
}

fn network(scene: &Scene) -> Vec<String> {
    let groups = scene.groups.iter().map(|group| {
        format!("{}: {}", join_stores(&group.stores, " "), ENGLISH.translate(&group.label()))
    });
    let links = scene.links.iter().map(|link| {
        let arrow = if link.is_symmetric { "<->" } else { "->" };
        let state = if link.is_blocked { "blocked".to_owned() } else { join(&link.overrides) };
        format!("{} {arrow} {}: {state}", link.from, link.to)
    });
    groups.chain(links).collect()
}

fn map(page: &Page) -> Vec<String> {
    let (StageMode::Map, Some(frame)) = (StageMode::shown(page), page.session.frame()) else {
        return Vec::new();
    };
    let grid = RegionGrid::new(frame, CellDetail::Keys);
    let headers = grid.columns.iter().map(|column| {
        let (range, version) = (ENGLISH.translate(&column.range), column.version.unwrap_or(0));
        let conf_ver = column.conf_ver.map(|number| format!(" · conf_ver {number}"));
        format!("{range}, version {version}{}", conf_ver.unwrap_or_default())
    });
    let mut lines = vec![headers.collect::<Vec<_>>().join(" | "), records("client", &grid.client)];
    lines.extend(ClientRequest::new(page).map(|request| {
        format!("{}: {}", request.command, join(request.refusal.iter().chain([&request.status])))
    }));
    let rows = grid.rows.iter().map(|row| {
        let cells = row.cells.iter().map(|cell| ENGLISH.translate(&cell.description(row.store)));
        cells.collect::<Vec<_>>().join(" | ")
    });
    lines.extend(rows);
    let scheduler = grid.scheduler.as_ref().filter(|cells| !cells.is_empty());
    lines.extend(scheduler.map(|cells| records("scheduler", cells)));
    lines
}

pub(super) fn records(party: &str, cells: &[RecordCell]) -> String {
    let describe = |cell: &RecordCell| {
        let epoch = cell.epoch.as_ref().map(|epoch| format!(", {epoch}!")).unwrap_or_default();
        ENGLISH.format_arg(&cell.text) + &epoch
    };
    format!("{party}: {}", cells.iter().map(describe).collect::<Vec<_>>().join(" | "))
}

fn logs(page: &Page) -> Vec<String> {
    let logs = LogsView::new(page);
    let columns =
        logs.columns(Space { width: 4_000.0, terms_only: false, has_progress: false }, None);
    merge_rows(logs.rows.iter().map(|row| {
        let mut cells = log_cells(row);
        cells.extend(row.note(&columns).map(|note| ENGLISH.translate(&note)));
        for index in columns.indexes() {
            if let Some(label) = row.overwritten_label(index, &columns) {
                cells.push(format!("{index} was {}", ENGLISH.format_arg(&label)));
            }
        }
        Row { stores: row.store.to_string(), text: cells.join(" | ") }
    }))
}

fn log_cells(row: &LogRow) -> Vec<String> {
    let mut cells = Vec::new();
    if row.compacted > 0 {
        cells.push(ENGLISH.translate(&row.prefix_text().long));
    }
    for entry in &row.entries {
        let label = entry.label().map(|label| ENGLISH.format_arg(&label)).unwrap_or_default();
        let unsaved = if entry.is_durable { "" } else { ", unsaved" };
        let cell = format!("{}@{} {label}{unsaved}", entry.index, entry.term.get());
        cells.push(if entry.is_committed { cell } else { format!("({cell})") });
    }
    cells
}

fn data(view: &DataView) -> Vec<String> {
    if view.columns.is_empty() {
        return Vec::new();
    }
    merge_rows(view.rows.iter().map(|row| {
        let mut parts = match &row.contents {
            Contents::Note(note) => vec![ENGLISH.translate(note)],
            Contents::Cells(cells) => std::iter::zip(&view.columns, cells)
                .map(|(column, cell)| {
                    let mark = if cell.differs { "!" } else { "" };
                    format!("{}={}{mark}", column.key, cell.value.as_deref().unwrap_or("-"))
                })
                .collect(),
        };
        parts.extend(row.applied.map(|applied| format!("applied {applied}")));
        Row { stores: row.store.to_string(), text: parts.join(", ") }
    }))
}

fn fields(page: &Page) -> Vec<String> {
    let rows = FieldRow::all(page);
    rows.iter().map(|row| format!("{}: {}", ENGLISH.t(row.label), join(&row.values))).collect()
}

fn client(page: &Page) -> Vec<String> {
    let requests = RequestRow::latest(page);
    requests.iter().map(|row| format!("{}: {}", row.command, join(&row.status))).collect()
}

/// The current step of an operation, or what a crash after it leaves.
fn inside(page: &Page) -> Vec<String> {
    let Some(view) = StepsView::new(page, &ENGLISH) else {
        return Vec::new();
    };
    let mut lines = vec![join(view.current.map(|index| &view.items[index].title))];
    if let Some(result) = view.crash.and_then(|crash| crash.branch) {
        lines.extend(result.contents.iter().flat_map(|contents| &contents.disk).map(disk_row));
        lines.extend(result.outcomes.iter().map(|outcome| ENGLISH.translate(&outcome.verdict)));
        return lines;
    }
    for (name, value) in &view.details.fields {
        lines.push(format!("{name}: {}", ENGLISH.format_arg(value)));
    }
    lines.extend(view.details.rows.iter().map(disk_row));
    lines
}

fn disk_row(row: &ChangedRow) -> String {
    let kind = row.kind.map_or_else(|| "on disk".to_owned(), |kind| ENGLISH.t(kind.label()));
    let values: Vec<_> =
        row.values.iter().map(|value| format!("{} {}", value.name, value.value)).collect();
    format!("{kind}: {} {}", ENGLISH.format_arg(&row.meaning), values.join(", "))
}

fn checks(page: &Page) -> Vec<String> {
    let status = Status::new(page).filter(|status| status.severity != Severity::Pass);
    status.iter().map(|status| ENGLISH.translate(&status.label)).collect()
}
