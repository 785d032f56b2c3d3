//! The table with a row for each store and a column for each key.

use std::rc::Rc;

use app_logic::{
    features::{
        data::{Cell, Column, Contents, DataView, Neighbor, Row},
        regions::RegionMsg,
    },
    text::{Message, format::join_stores},
};
use i18n::{key, message};
use types::id::RegionId;
use ui::Icon;
use yew::prelude::*;

use crate::{
    features::regions::region_class,
    hooks::{use_dispatch, use_selector, use_translation},
};

/// With more stores than this, the rows are lower, as in the table of logs.
const MAX_TALL_ROWS: usize = 5;

/// The data of the displayed region. Renders nothing if the run does not report its data.
#[component]
pub fn DataTable() -> Html {
    let t = use_translation();
    let view = use_selector(|page| DataView::new(page.cluster().frame?).map(Rc::new));
    let Some(view) = &*view else {
        return Html::default();
    };
    let without_replica = view.stores_without_replica();
    let rows: Vec<_> =
        view.rows.iter().filter(|row| !without_replica.contains(&row.store)).collect();
    let class = classes!(
        "data",
        (rows.len() > MAX_TALL_ROWS).then_some("data--many-stores"),
        view.is_busy.then_some("data--busy"),
    );
    html! {
        <table {class} data-testid="data" aria-label={t.t(key!("data-label"))}>
            if let Some(window) = &view.window {
                <caption data-testid="data-window">{ t.translate(window) }</caption>
            }
            <Head {view} />
            <tbody>
                for row in rows {
                    <StoreRow key={row.store.get()} {view} row={row.clone()} />
                }
                if !without_replica.is_empty() {
                    <tr data-testid="data-no-replica">
                        <td class="data__others" colspan={(view.column_count() + 2).to_string()}>
                            { t.t(message!("log-no-replicas",
                                stores = join_stores(&without_replica, ", "))) }
                        </td>
                    </tr>
                }
            </tbody>
        </table>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct HeadProps {
    view: Rc<DataView>,
}

/// The keys and, if they belong to several regions, a colored bar over those of each.
#[component]
fn Head(HeadProps { view }: &HeadProps) -> Html {
    let t = use_translation();
    let has_neighbors = view.neighbors().next().is_some();
    let heading = |other: &Neighbor| {
        html! {
            <RegionHeading region={other.region} color={other.color} keys={other.columns.len()} />
        }
    };
    html! {
        <thead>
            if let Some(region) = view.region.filter(|_| has_neighbors) {
                <tr>
                    <td class="data__store" />
                    { for view.before.iter().map(heading) }
                    <RegionHeading {region} color={view.color} keys={view.columns.len()}
                        is_shown=true />
                    { for view.after.iter().map(heading) }
                    <td class="data__applied" />
                </tr>
            }
            <tr>
                <th scope="col" class="data__corner">
                    if let Some(region) = view.region.filter(|_| !has_neighbors) {
                        { region.to_string() }
                    } else {
                        { t.t(key!("column-key")) }
                    }
                </th>
                { for view.before.iter().map(|other| keys(&other.columns, "data-other-key")) }
                { keys(&view.columns, "data-key") }
                { for view.after.iter().map(|other| keys(&other.columns, "data-other-key")) }
                <th scope="col" class="data__applied">{ t.t(key!("column-applied")) }</th>
            </tr>
        </thead>
    }
}

fn keys(columns: &[Column], test_id: &'static str) -> Html {
    html! {
        <>
            for column in columns {
                <th scope="col" class="data__key mono" data-testid={test_id}
                    title={format!("{}{}", column.prefix, column.key)}>
                    if !column.prefix.is_empty() {
                        <span class="data__family">{ &column.prefix }</span>
                    }
                    { &column.key }
                </th>
            }
            if columns.is_empty() {
                <td />
            }
        </>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct RegionHeadingProps {
    region: RegionId,
    color: usize,
    keys: usize,
    #[prop_or_default]
    is_shown: bool,
}

#[component]
fn RegionHeading(
    &RegionHeadingProps { region, color, keys, is_shown }: &RegionHeadingProps,
) -> Html {
    let dispatch = use_dispatch();
    html! {
        <th scope="colgroup" colspan={keys.max(1).to_string()}>
            <button type="button" class={classes!("data__region", region_class(color))}
                data-testid="data-region" aria-pressed={is_shown.to_string()}
                onclick={dispatch.on(RegionMsg::Show(region))}>
                { region.to_string() }
            </button>
        </th>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct StoreRowProps {
    view: Rc<DataView>,
    row: Row,
}

#[component]
fn StoreRow(StoreRowProps { view, row }: &StoreRowProps) -> Html {
    let t = use_translation();
    let class = classes!(
        row.is_down.then_some("data__row--down"),
        (row.behind > 0).then_some("data__row--behind"),
    );
    let has_neighbors = view.neighbors().next().is_some();
    let words = |note: &Message, columns: usize| {
        html! {
            <td colspan={columns.to_string()}>
                <span class="data__cell data__cell--note" title={t.translate(note)}>
                    { t.translate(note) }
                </span>
            </td>
        }
    };
    let cells = |contents: &Contents, keys: usize, is_other: bool| match contents {
        Contents::Cells(cells) => html! {
            for cell in cells {
                <Value cell={cell.clone()} {is_other} />
            }
        },
        // One column among several has no room for words, and a missing replica looks the same
        // under every region.
        Contents::Note(note) if has_neighbors && (keys <= 1 || contents.is_no_replica()) => html! {
            <td colspan={keys.max(1).to_string()}>
                <span class="data__cell data__cell--missing" title={t.translate(note)}>
                    <span aria-hidden="true">{ "–" }</span>
                    <span class="visually-hidden">{ t.translate(note) }</span>
                </span>
            </td>
        },
        Contents::Note(note) => words(note, keys.max(1)),
    };
    let other = |other: &Neighbor| cells(&other.contents(row.store), other.columns.len(), true);
    html! {
        <tr {class} data-testid="data-row" data-store={row.store.get().to_string()}
            data-behind={row.behind.to_string()}>
            <th scope="row" class="data__store">
                { row.store.to_string() }
                if row.is_down {
                    <Icon name="power" />
                    <span class="visually-hidden">{ t.t(key!("data-from-disk")) }</span>
                } else if let Some(missed) = row.missed {
                    <Icon name="hourglass" />
                    <span class="visually-hidden">{ t.translate(&missed.name()) }</span>
                }
            </th>
            if view.has_no_replica(row) {
                { words(&message!("log-no-replica"), view.column_count()) }
            } else {
                { for view.before.iter().map(other) }
                { cells(&row.contents, view.columns.len(), false) }
                { for view.after.iter().map(other) }
            }
            <td class="data__applied">
                if row.behind > 0 {
                    <span class="visually-hidden">{ t.t(key!("data-is-behind")) }</span>
                }
                { row.applied }
            </td>
        </tr>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct ValueProps {
    cell: Cell,
    /// Whether the key belongs to another region than the displayed one.
    is_other: bool,
}

#[component]
fn Value(ValueProps { cell, is_other }: &ValueProps) -> Html {
    let t = use_translation();
    let class = classes!(
        "data__cell",
        if cell.value.is_some() { "data__cell--value mono" } else { "data__cell--missing" },
        is_other.then_some("data__cell--other"),
        cell.differs.then_some("data__cell--differs"),
    );
    let text = cell.value.clone().unwrap_or_else(|| t.t(key!("data-missing")));
    // A new value has a new key, which replaces the element and so restarts its highlight.
    html! {
        <td>
            <span key={text.clone()} {class} title={cell.value.clone()}
                data-testid={if *is_other { "data-other-cell" } else { "data-cell" }}>
                { &text }
            </span>
        </td>
    }
}
