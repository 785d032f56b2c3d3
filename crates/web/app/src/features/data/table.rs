//! The table with a row for each store and a column for each key.

use app_logic::features::data::{Cell, Contents, DataView, Row};
use i18n::key;
use yew::prelude::*;

use crate::{
    hooks::{use_selector, use_translation},
    ui::Icon,
};

/// With more stores than this, the rows are lower, as in the table of logs.
const MAX_TALL_ROWS: usize = 5;

/// The data of the displayed region. Renders nothing if the run does not report its data.
#[function_component]
pub fn DataTable() -> Html {
    let t = use_translation();
    let view = use_selector(|page| DataView::new(page.cluster().frame?));
    let Some(view) = &*view else {
        return Html::default();
    };
    let class = classes!(
        "data",
        (view.rows.len() > MAX_TALL_ROWS).then_some("data--many-stores"),
        view.is_busy.then_some("data--busy"),
    );
    html! {
        <table {class} data-testid="data" aria-label={t.t(key!("data-label"))}>
            if let Some(window) = &view.window {
                <caption data-testid="data-window">{ t.translate(window) }</caption>
            }
            <thead>
                <tr>
                    <th scope="col" class="data__corner">
                        if let Some(region) = view.region {
                            { region.to_string() }
                        } else {
                            { t.t(key!("column-key")) }
                        }
                    </th>
                    for column in &view.columns {
                        <th scope="col" class="data__key mono" data-testid="data-key"
                            title={format!("{}{}", column.prefix, column.key)}>
                            if !column.prefix.is_empty() {
                                <span class="data__family">{ &column.prefix }</span>
                            }
                            { &column.key }
                        </th>
                    }
                    if view.columns.is_empty() {
                        <td />
                    }
                    <th scope="col" class="data__applied">{ t.t(key!("column-applied")) }</th>
                </tr>
            </thead>
            <tbody>
                for row in &view.rows {
                    <StoreRow key={row.store.get()} row={row.clone()}
                        columns={view.columns.len().max(1)} />
                }
            </tbody>
        </table>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct StoreRowProps {
    row: Row,
    columns: usize,
}

#[function_component]
fn StoreRow(StoreRowProps { row, columns }: &StoreRowProps) -> Html {
    let t = use_translation();
    let class = classes!(
        row.is_down.then_some("data__row--down"),
        (row.behind > 0).then_some("data__row--behind"),
    );
    let contents = match &row.contents {
        Contents::Cells(cells) => html! {
            for cell in cells {
                <Value cell={cell.clone()} />
            }
        },
        Contents::Note(note) => html! {
            <td colspan={columns.to_string()}>
                <span class="data__cell data__cell--note">{ t.translate(note) }</span>
            </td>
        },
    };
    html! {
        <tr {class} data-testid="data-row" data-store={row.store.get().to_string()}
            data-behind={row.behind.to_string()}>
            <th scope="row" class="data__store">
                { row.store.to_string() }
                if row.is_down {
                    <Icon name="power" />
                    <span class="visually-hidden">{ t.t(key!("data-from-disk")) }</span>
                }
            </th>
            { contents }
            <td class="data__applied">
                if row.behind > 0 {
                    <Icon name="hourglass" />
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
}

#[function_component]
fn Value(ValueProps { cell }: &ValueProps) -> Html {
    let t = use_translation();
    let class = classes!(
        "data__cell",
        if cell.value.is_some() { "data__cell--value mono" } else { "data__cell--missing" },
        cell.differs.then_some("data__cell--differs"),
    );
    let text = cell.value.clone().unwrap_or_else(|| t.t(key!("data-missing")));
    // A new value has a new key, which replaces the element and so restarts its highlight.
    html! {
        <td>
            <span key={text.clone()} {class} title={cell.value.clone()} data-testid="data-cell">
                { &text }
            </span>
        </td>
    }
}
