//! The log matrix: one row per store, showing which Raft log entries match, are missing or
//! conflict.

use types::{
    frame::{Frame, LoggedOperation, StoreFrame, WhyTopic},
    id::StoreId,
    raft::{EntryBrief, EntryKind, LogIndex, LogPosition, Role},
    store::Command,
    verdict::Invariant,
};
use yew::prelude::*;

use crate::{
    commands,
    platform::explain,
    state::{
        admin_entries::AdminEntry,
        decimals::px,
        explanation::Topic,
        is_alive,
        log::{Slot, slot},
        store_state::without_timestamps,
    },
    update::PastMsg,
    view::{
        context::{Ui, ViewContext, bool_attr, term_class},
        explanation,
        icons::{icon, role_icon},
        memo::PureComponent,
        stage::joint,
    },
};

/// The normal column width and the width when values are shown, in pixels.
const CELL_WIDTH: f64 = 26.0;
const WIDE_CELL_WIDTH: f64 = 60.0;
/// The width available for an entry's value in a wide column, in pixels.
const VALUE_WIDTH: u32 = 33;
const LEFT_MARGIN: f64 = 75.0;
const HEADER_HEIGHT: f64 = 36.0;

/// The visible columns, and the data shared by all rows.
#[derive(PartialEq)]
struct Window {
    first: u64,
    last: u64,
    /// The width of a column, in pixels.
    column: f64,
    /// The values written through the client form, with the positions of their log entries.
    values: Vec<(LogPosition, String)>,
    lane: f64,
    /// The distance of a cell from the top of its row, and its height, in pixels.
    cell: (f64, f64),
    leader_entries: Vec<EntryBrief>,
    /// The store that violated an invariant and the index of the offending entry, if any.
    broken: Option<(Option<StoreId>, u64)>,
}

impl Window {
    fn new(cx: ViewContext<'_>, columns: u64) -> Option<Self> {
        let frame = cx.state.frame.as_ref()?;
        let end = frame.stores.iter().map(|store| store.last.index.get()).max()?;
        let first = (end + 1).saturating_sub(columns).max(1);
        let entry = cx.state.key_moment_log_index();
        let first = entry.map_or(first, |it| first.min(it.get().saturating_sub(columns / 2)));
        // Skip indexes that no store has in its log. For example, a TinyKV log starts at index 6.
        let least = frame
            .stores
            .iter()
            .filter(|store| store.peer.is_some())
            .map(|store| store.truncated.index.get() + 1)
            .min()
            .unwrap_or(1);
        let first = first.max(least);
        let values = client_values(frame);
        let wide_columns = (columns as f64 * CELL_WIDTH / WIDE_CELL_WIDTH) as u64;
        let is_wide = !values.is_empty() && end < first + wide_columns;
        let (column, columns) = match is_wide {
            true => (WIDE_CELL_WIDTH, wide_columns),
            false => (CELL_WIDTH, columns),
        };
        let leader = cx.state.leader();
        let leader_entries = leader.map_or_else(Vec::new, |leader| leader.entries.clone());
        let lane = row_height(cx);
        let cell = if lane < 32.0 { (1.5, 15.0) } else { (4.5, 17.0) };
        Some(Self {
            first,
            last: first + columns - 1,
            column,
            values,
            lane,
            cell,
            broken: violation_cell(cx, &leader_entries).or(entry.map(|index| (None, index.get()))),
            leader_entries,
        })
    }

    fn x(&self, index: u64) -> f64 {
        LEFT_MARGIN + index.saturating_sub(self.first) as f64 * self.column
    }

    /// The width of a cell without its margin, formatted for an SVG attribute.
    fn cell_width(&self) -> String {
        px(self.column - 3.0)
    }

    /// The y coordinate of the text baseline in a cell, formatted for an SVG attribute.
    fn baseline(&self) -> String {
        px(self.cell.0 + self.cell.1 - 4.5)
    }

    fn is_visible(&self, index: u64) -> bool {
        (self.first..=self.last).contains(&index)
    }
}

/// The values written through the client form in the shown region, truncated to fit a cell.
fn client_values(frame: &Frame) -> Vec<(LogPosition, String)> {
    let value_of = |logged: &LoggedOperation| {
        let mut operations = frame.operations.iter();
        let operation = operations.find(|operation| operation.id == logged.operation)?;
        let (Command::Put { value, .. } | Command::Append { value, .. }) = &operation.command
        else {
            return None;
        };
        Some((logged.at, truncate_value(&String::from_utf8_lossy(value))))
    };
    let logged = { frame.logged.iter() }.filter(|logged| logged.region == frame.region.id);
    logged.filter_map(value_of).collect()
}

/// Truncates a value to [`VALUE_WIDTH`]. SVG text has no `text-overflow`.
fn truncate_value(value: &str) -> String {
    let fitting = |mut width: u32| {
        value.chars().take_while(move |c| {
            width += char_width(*c);
            width <= VALUE_WIDTH
        })
    };
    if fitting(0).eq(value.chars()) {
        return value.to_owned();
    }
    fitting(char_width('…')).chain(['…']).collect()
}

/// The approximate width of a character in a 12 px sans-serif font, in pixels.
const fn char_width(c: char) -> u32 {
    match c {
        'f' | 'i' | 'j' | 'l' | 'r' | 't' | ' ' | '.' | ',' | ':' | '-' => 4,
        'm' | 'w' | 'M' | 'W' | '@' | '%' => 11,
        'A'..='Z' => 9,
        _ if c.is_ascii() => 7,
        _ => 12,
    }
}

/// Whether `log` has an entry from another term at the index of `entry`.
fn conflicts(log: &[EntryBrief], entry: &EntryBrief) -> bool {
    log.iter().any(|other| other.index == entry.index && other.term != entry.term)
}

fn violation_cell(
    cx: ViewContext<'_>,
    leader_entries: &[EntryBrief],
) -> Option<(Option<StoreId>, u64)> {
    let (index, violation) = (cx.state.violated_index()?, cx.state.visible_violation()?);
    if violation.invariant != Invariant::LogMatching {
        return Some((Some(violation.store), index.get()));
    }
    // Log Matching violations are detected at an entry that both logs share. Highlight the last
    // entry up to that index at which the logs differ.
    let differs = |entry: &&EntryBrief| entry.index <= index && conflicts(leader_entries, entry);
    let store = cx.state.store(violation.store)?;
    let last = store.entries.iter().rev().find(differs);
    let index = last.map_or(index, |entry| entry.index);
    Some((Some(violation.store), index.get()))
}

/// The height of a row, in pixels.
#[must_use]
pub fn row_height(cx: ViewContext<'_>) -> f64 {
    let has_graphs = !cx.state.history.timeline.load_samples().is_empty();
    match cx.state.stores().len() {
        _ if has_graphs && cx.state.window.small => 20.0,
        0..=5 if !cx.state.presenter.on => 32.0,
        _ => 24.0,
    }
}

/// The panel's header with the legend, for a matrix of `columns` columns.
pub fn render_header(cx: ViewContext<'_>, columns: u64) -> Html {
    let region = cx.state.frame.as_ref().map(|frame| {
        let has_values = Window::new(cx, columns).is_some_and(|window| window.column > CELL_WIDTH);
        cx.tr(
            if has_values { "log-values" } else { "log-terms" },
            [("region", frame.region.id.to_string().into())],
        )
    });
    cx.memo(Header(region.unwrap_or_default()))
}

/// The panel's header, with its subtitle.
#[derive(PartialEq)]
struct Header(String);

impl PureComponent for Header {
    fn render(&self, cx: Ui<'_>) -> Html {
        let mark = |class: &'static str, key: &'static str| {
            html! {
                <span class="lg">
                    <i class={classes!("sw", class)}></i>{ explanation::glossary_term(cx, key) }
                </span>
            }
        };
        html! {
            <>
                <h2>{ cx.t("log-title") }</h2>
                <span class="dk-sub grow">{ self.0.clone() }</span>
                { mark("com", "log-committed") }
                { mark("unc", "log-not-committed") }
                { mark("dot", "log-match") }
                { mark("nxt", "log-next") }
            </>
        }
    }
}

/// Renders the logs as a matrix with one row per store and `columns` entries per row.
pub fn render_matrix(cx: ViewContext<'_>, columns: u64) -> Html {
    let (Some(frame), Some(window)) = (&cx.state.frame, Window::new(cx, columns)) else {
        return html! { <p class="empty">{ cx.t("log-empty") }</p> };
    };
    let lacks = |index| {
        let lacks = cx.state.missing_majorities(LogIndex::new(index));
        lacks.filter(|(old, new)| *old || *new)
    };
    let row = |store: &StoreFrame| Row {
        store: without_timestamps(store),
        progress: known_progress(cx, store.id),
    };
    let admin_entries = &cx.state.history.timeline.admin_entries;
    let admin_entry = |index| admin_entries.get(frame.region.id, LogIndex::new(index));
    cx.memo(Matrix {
        columns,
        rows: frame.stores.iter().map(row).collect(),
        selected: cx.state.stage.selected,
        is_joint: cx.state.joint().is_some(),
        missing_majorities: (window.first..=window.last).map(lacks).collect(),
        admin_entries: (window.first..=window.last).map(admin_entry).collect(),
        window,
    })
}

#[derive(PartialEq)]
struct Matrix {
    /// The width, in columns of normal width.
    columns: u64,
    window: Window,
    rows: Vec<Row>,
    selected: Option<StoreId>,
    is_joint: bool,
    /// The result of [`Self::lacks`] for each visible column.
    missing_majorities: Vec<Option<(bool, bool)>>,
    /// The administrative command in each visible column, if any.
    admin_entries: Vec<Option<AdminEntry>>,
}

#[derive(PartialEq)]
struct Row {
    store: StoreFrame,
    /// The leader's `match` and `next` indexes for this store.
    progress: Option<(LogIndex, LogIndex)>,
}

impl Matrix {
    /// During joint consensus, returns `(old, new)`: whether the visible entry at `index` still
    /// lacks a majority of the old voters, and of the new voters. `None` if it lacks neither.
    fn lacks(&self, index: u64) -> Option<(bool, bool)> {
        self.missing_majorities[(index - self.window.first) as usize]
    }
}

impl PureComponent for Matrix {
    fn render(&self, cx: Ui<'_>) -> Html {
        render_rows(cx, self)
    }
}

fn render_rows(cx: Ui<'_>, matrix: &Matrix) -> Html {
    let (window, columns) = (&matrix.window, matrix.columns);
    let rows = matrix.rows.len() as f64;
    let width = LEFT_MARGIN + (columns as f64 + 1.0) * CELL_WIDTH;
    let height = HEADER_HEIGHT + rows * window.lane + 4.0;
    html! {
        <div class="lm-scroll" role="group" aria-label={cx.t("log-title")} tabindex="0"
            style={format!("--lane:{}px", px(window.lane))}>
            <div class="lm-labels">
                { for matrix.rows.iter().map(|row| render_label(&row.store, matrix.selected)) }
            </div>
            <svg class="lm" width={px(width)} height={px(height)} role="img"
                onclick={on_entry_click(cx)}
                aria-label={cx.tr("log-aria", [
                    ("first", window.first.to_string().into()),
                    ("last", window.last.to_string().into()),
                ])}>
                if let Some((_, index)) = window.broken
                    .filter(|(_, index)| window.is_visible(*index)) {
                    <rect class="lm-broken" x={px(window.x(index))} y="1" rx="3"
                        width={px(window.column)} height={px(height - 2.0)} />
                }
                { render_axis(cx, matrix) }
                { for matrix.rows.iter().enumerate().map(|(at, row)| {
                    let y = HEADER_HEIGHT + at as f64 * window.lane;
                    html! {
                        <g transform={format!("translate(0 {})", px(y))}>
                            { render_row(cx, window, row) }
                        </g>
                    }
                }) }
            </svg>
        </div>
    }
}

/// A click listener for the whole matrix that sends a *Why?* query for the clicked entry. The
/// inspector has a button for each entry.
fn on_entry_click(cx: Ui<'_>) -> Callback<MouseEvent> {
    let send = cx.send.clone();
    Callback::from(move |event: MouseEvent| {
        if let Some(Topic::Entry(store, index)) = explain::clicked_topic(&event) {
            send.emit(PastMsg::WhyTopic(WhyTopic::Entry(store, index)).into());
        }
    })
}

/// Renders a row's label: the store's name and an icon for its role or status.
pub fn render_row_label(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    render_label(store, cx.state.stage.selected)
}

fn render_label(store: &StoreFrame, selected: Option<StoreId>) -> Html {
    let alive = is_alive(&store.status);
    let selected = (selected == Some(store.id)).then_some("is-sel");
    let symbol = if alive && store.peer.is_none() {
        html! { <span class="st is-none">{ icon("r-none") }</span> }
    } else if alive {
        role_icon(store.role)
    } else {
        html! { <span class="st">{ icon("power") }</span> }
    };
    html! {
        <div class={classes!("lane-l", selected, (!alive).then_some("is-dead"))}>
            <b>{ store.id.to_string() }</b>{ symbol }
        </div>
    }
}

fn render_axis(cx: Ui<'_>, matrix: &Matrix) -> Html {
    let window = &matrix.window;
    let entries = || matrix.rows.iter().flat_map(|row| &row.store.entries);
    // Label only every other column once indexes have four digits, which do not fit a column.
    let every = if window.last > 999 { 2 } else { 1 };
    let tick = |index: u64| {
        let x = window.x(index) + window.column / 2.0;
        let entry = entries().rfind(|entry| entry.index.get() == index);
        let symbol = match entry.map(|entry| entry.kind) {
            _ if matrix.lacks(index).is_some() => {
                render_missing_majority_bracket(cx, matrix, index)
            }
            Some(EntryKind::NoOp) => html! {
                <g class="lm-kind" transform={format!("translate({} 25)", px(x))}>
                    <title>{ cx.t("entry-no-op") }</title>
                    <circle r="3.4" /><path d="M-4 4l8 -8" />
                </g>
            },
            Some(EntryKind::ConfChange) => html! {
                <g class="lm-kind" transform={format!("translate({} 25)", px(x))}>
                    <title>{ cx.t("entry-conf-change") }</title>
                    <circle r="2" /><circle r="4.6" stroke-dasharray="2 1.6" />
                </g>
            },
            Some(EntryKind::Normal) => {
                let admin = matrix.admin_entries[(index - window.first) as usize];
                admin.map_or_else(Html::default, |admin| render_admin_icon(cx, admin, x))
            }
            None => Html::default(),
        };
        html! {
            <>
                if index.is_multiple_of(every) {
                    <text class="lm-idx" x={px(x)} y="13">{ index }</text>
                }
                { symbol }
            </>
        }
    };
    html! {
        <>
            <text class="lm-idx l" x="2" y="13">{ cx.t("log-before") }</text>
            if matrix.is_joint {
                <text class="lm-idx l" x="2" y="27">{ cx.t("joint-lacks") }</text>
            }
            { for (window.first..=window.last).map(tick) }
        </>
    }
}

fn render_admin_icon(cx: Ui<'_>, entry: AdminEntry, x: f64) -> Html {
    let command = match entry {
        AdminEntry::Split => &commands::SPLIT,
        AdminEntry::Compact => &commands::COMPACT,
    };
    html! {
        <use class="lm-kind" href={format!("#i-{}", command.icon)} x={px(x - 7.0)} y="18" width="14"
            height="14">
            <title>{ cx.t(command.label) }</title>
        </use>
    }
}

/// Renders a bracket over consecutive entries that are waiting for the same joint consensus
/// majorities. Renders nothing unless `index` is the first of those entries.
///
/// A label can be wider than a column. Entries that lack one majority always precede those that
/// lack both, so the two labels extend away from the boundary between them.
fn render_missing_majority_bracket(cx: Ui<'_>, matrix: &Matrix, index: u64) -> Html {
    let window = &matrix.window;
    let lacks = matrix.lacks(index);
    if index > window.first && matrix.lacks(index - 1) == lacks {
        return Html::default();
    }
    let entries = (index..=window.last).take_while(|next| matrix.lacks(*next) == lacks);
    let left = window.x(index) + 2.0;
    let right = window.x(index + entries.count() as u64) - 2.0;
    let (x, anchor) = match lacks {
        Some((true, true)) => (left, "start"),
        _ => (right, "end"),
    };
    html! {
        <g class="lm-lacks">
            <text x={px(x)} y="27" text-anchor={anchor}>
                { lacks.and_then(|lacks| joint::missing_majority_label(cx, lacks)) }
            </text>
            <path d={format!("M{} 35v-4H{}v4", px(left), px(right))} />
        </g>
    }
}

fn render_row(cx: Ui<'_>, window: &Window, row: &Row) -> Html {
    let store = &row.store;
    let column = |index: u64| match slot(store, LogIndex::new(index)) {
        Slot::Entry(entry) => render_cell(window, store, &entry),
        Slot::Compacted => Html::default(),
        Slot::Missing => html! {
            <rect class="lm-slot" x={px(window.x(index) + 1.5)}
                y={px(window.cell.0)} width={window.cell_width()}
                height={px(window.cell.1)} rx="3" />
        },
    };
    let dead = (!is_alive(&store.status)).then_some("is-dead");
    html! {
        <g class={classes!("lm-row", dead)} data-testid="log-row"
            data-store={store.id.get().to_string()} data-commit={store.commit.to_string()}>
            { render_earlier_entries(cx, window, store) }
            { for (window.first..=window.last).map(column) }
            { render_commit_line(window, store) }
            { row.progress.map(|progress| render_progress(window, progress)) }
        </g>
    }
}

/// Renders the entries before the first column. Compacted entries are hatched, even inside the
/// visible columns, because a snapshot replaced them.
fn render_earlier_entries(cx: Ui<'_>, window: &Window, store: &StoreFrame) -> Html {
    let compacted = store.truncated.index.get().min(window.last);
    let earlier = (window.first - 1).min(store.last.index.get());
    let last = compacted.max(earlier);
    if last == 0 || store.peer.is_none() {
        return Html::default();
    }
    let width = if last < window.first { LEFT_MARGIN - 7.0 } else { window.x(last + 1) - 3.0 };
    let (class, key) = if compacted < earlier {
        ("lm-before is-held", "log-earlier")
    } else {
        ("lm-before", "log-compacted")
    };
    html! {
        <g class={class} data-testid="log-before" data-last={last.to_string()}>
            <title>{ cx.tr(key, [("index", last.to_string().into())]) }</title>
            <rect x="1.5" y={px(window.cell.0)} width={px(width)}
                height={px(window.cell.1)} rx="3" />
            <text x={px(1.5 + width / 2.0)} y={window.baseline()}>
                { format!("… {last}") }
            </text>
        </g>
    }
}

fn render_cell(window: &Window, store: &StoreFrame, entry: &EntryBrief) -> Html {
    let index = entry.index.get();
    let committed = entry.index <= store.commit;
    let contradicts = conflicts(&window.leader_entries, entry);
    let on_disk = entry.index <= store.durable;
    let class = classes!(
        "lm-c",
        term_class(entry.term),
        if committed { "com" } else { "unc" },
        (contradicts || window.broken == Some((Some(store.id), index))).then_some("bad"),
        (!on_disk).then_some("wet"),
    );
    let position = LogPosition { index: entry.index, term: entry.term };
    let value = window.values.iter().find(|(at, _)| *at == position);
    html! {
        <g class={class} data-testid="cell" data-about="entry"
            data-store={store.id.get().to_string()} data-index={index.to_string()}
            data-term={entry.term.get().to_string()} data-committed={bool_attr(committed)}>
            <rect x={px(window.x(index) + 1.5)} y={px(window.cell.0)}
                width={window.cell_width()} height={px(window.cell.1)} rx="3" />
            <text x={px(window.x(index) + 13.0)} y={window.baseline()}>
                // Prefix the term with "T" next to a value, so that it is not mistaken for an
                // index. A three-digit term leaves no room for the prefix.
                if window.column > CELL_WIDTH && entry.term.get() < 100 {
                    <tspan class="lm-t">{ "T" }</tspan>
                }
                { entry.term.get() }
            </text>
            if let Some((_, value)) = value.filter(|_| window.column > CELL_WIDTH) {
                <text class="lm-value" x={px(window.x(index) + 26.0)}
                    y={window.baseline()}>{ value.clone() }</text>
            }
        </g>
    }
}

/// Renders the commit index as a vertical line after the last committed entry.
fn render_commit_line(window: &Window, store: &StoreFrame) -> Html {
    let commit = store.commit.get();
    if commit + 1 < window.first || commit > window.last {
        return Html::default();
    }
    let x = LEFT_MARGIN + (commit + 1 - window.first) as f64 * window.column;
    let (top, height) = window.cell;
    let (from, to) = (top - 1.5, top + height + 2.0);
    html! { <path class="lm-commit" d={format!("M{} {}V{}", px(x), px(from), px(to))} /> }
}

/// The leader's `match` and `next` indexes for `store`, if it knows them.
fn known_progress(cx: ViewContext<'_>, store: StoreId) -> Option<(LogIndex, LogIndex)> {
    let known = cx
        .state
        .leader()
        .filter(|leader| leader.id != store && leader.role == Role::Leader)
        // The leader stops tracking a removed member, but emits no event when it does.
        .filter(|_| cx.state.is_member(store))
        .and_then(|leader| leader.progress.iter().find(|(id, ..)| *id == store));
    // A `match` index of 0 means that a new leader does not know the follower's progress yet.
    let known = known.filter(|(_, matched, _)| *matched > LogIndex::ZERO);
    known.map(|(_, matched, next)| (*matched, *next))
}

/// Renders the leader's progress for a store: `match` as a dot and `next` as a chevron.
fn render_progress(window: &Window, (matched, next): (LogIndex, LogIndex)) -> Html {
    let y = window.lane - 4.0;
    let middle = |index: LogIndex| {
        let column = index.get() as f64 - window.first as f64;
        (LEFT_MARGIN + (column + 0.5) * window.column).max(LEFT_MARGIN - 6.0)
    };
    let (from, to) = (middle(matched), middle(next));
    let dot = window.is_visible(matched.get()).then(|| {
        html! { <circle class="lm-match" cx={px(from)} cy={px(y)} r="2.8" /> }
    });
    html! {
        <>
            <path class="lm-win" d={format!("M{} {}H{}", px(from), px(y), px(to))} />
            { dot }
            <path class="lm-next" d={format!("M{} {}l3.6 3l-3.6 3", px(to - 2.0), px(y - 3.0))} />
        </>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_truncated_by_width() {
        let values = ["juice", "apple", "果汁", "yellow", "WWWWW", "冰镇绿豆汤"];
        let expected = ["juice", "apple", "果汁", "yel…", "W…", "冰…"];
        assert_eq!(values.map(truncate_value), expected);
    }
}
