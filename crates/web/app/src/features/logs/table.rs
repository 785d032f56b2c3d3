//! The table of logs. It takes plain data, so it can show any run.

use std::rc::Rc;

use app_logic::{
    features::logs::{Columns, Direction, EntryId, LogsView, Space},
    text::format::join_stores,
};
use i18n::{key, message};
use ui::{Button, Variant};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::row::Row;
use crate::{
    features::glossary::Term,
    hooks::{use_element_size, use_translation},
};

/// With more stores than this, the rows are lower.
const MAX_TALL_ROWS: usize = 5;

#[derive(Debug, Properties, PartialEq)]
pub struct LogsTableProps {
    pub logs: Rc<LogsView>,
    /// Shows only the term of each entry.
    #[prop_or_default]
    pub compact: bool,
    #[prop_or(true)]
    pub heading: bool,
    /// Adds a column with the leader's `match` and `next` index for each store.
    #[prop_or_default]
    pub shows_progress: bool,
    /// Called when the user clicks an entry.
    pub onopen: Callback<EntryId>,
    #[prop_or_default]
    pub id: Option<AttrValue>,
    /// Controls at the end of the heading.
    #[prop_or_default]
    pub children: Html,
}

#[component]
pub fn LogsTable(props: &LogsTableProps) -> Html {
    let t = use_translation();
    let LogsTableProps { logs, shows_progress, .. } = props;
    let root = use_node_ref();
    let width = use_element_size(&root).width;
    // The first visible index, or `None` to follow the newest entry.
    let scrolled_to = use_state_eq(|| None::<u64>);
    use_effect_with(logs.region, {
        let scrolled_to = scrolled_to.setter();
        move |_| scrolled_to.set(None)
    });
    let (cursor, focus_entry) = use_cursor(&root);

    let space = Space { width, terms_only: props.compact, has_progress: *shows_progress };
    let columns = logs.columns(space, *scrolled_to);
    let tab_stop = logs.tab_stop(&columns, cursor);
    let onmove = use_callback((logs.clone(), columns), {
        let scrolled_to = scrolled_to.setter();
        move |(from, direction): (EntryId, Direction), (logs, columns)| {
            let target = logs.neighbor(from, direction);
            scrolled_to.set(columns.reveal(target.index));
            focus_entry.emit(target);
        }
    });
    let onscroll = Callback::from(move |first| scrolled_to.set(first));

    let title = match logs.region {
        Some(region) => t.t(message!("log-title-of", region = region.to_string())),
        None => t.t(key!("log-heading")),
    };
    let without_replica = logs.stores_without_replica();
    let rows: Vec<_> =
        logs.rows.iter().filter(|row| !without_replica.contains(&row.store)).collect();
    let class = classes!(
        "logs",
        columns.terms_only.then_some("logs--terms-only"),
        (rows.len() > MAX_TALL_ROWS).then_some("logs--many-stores"),
    );
    html! {
        <section ref={root} id={props.id.clone()} {class} data-testid="logs">
            if props.heading {
                <header class="logs__header">
                    <h2 class="logs__title">{ title.clone() }</h2>
                    <span class="logs__legend">
                        if logs.shows_conflict(&columns) {
                            <span class="logs__legend-conflict">
                                { t.t(key!("log-legend-conflict")) }
                            </span>
                        } else if !columns.is_paged() && !columns.terms_only {
                            <span class="logs__legend-cells">
                                { t.t(key!("log-legend-cells")) }
                            </span>
                        }
                        { t.t(key!("log-legend-dashed")) }
                    </span>
                    <Pager {columns} onscroll={onscroll.clone()} />
                    { props.children.clone() }
                </header>
            }
            <table class="logs__table" aria-label={title}>
                <Head logs={logs.clone()} {columns} {space} />
                <tbody>
                    for row in rows {
                        <Row key={row.store.get()} row={row.clone()} {columns}
                            shows_progress={*shows_progress} onmove={onmove.clone()}
                            tab_stop={tab_stop.filter(|entry| entry.store == row.store)}
                            onopen={props.onopen.clone()} />
                    }
                </tbody>
            </table>
            if !without_replica.is_empty() {
                <p class="logs__others" data-testid="logs-no-replica">
                    { t.t(message!("log-no-replicas",
                        stores = join_stores(&without_replica, ", "))) }
                </p>
            }
            if !props.heading {
                <Pager {columns} {onscroll} />
                <p class="logs__footnote" data-testid="logs-footnote">
                    if logs.shows_uncommitted(&columns) {
                        <span>{ t.t(key!("log-legend-dashed")) }</span>
                    }
                    if logs.shows_conflict(&columns) {
                        <span>{ t.t(key!("log-legend-conflict")) }</span>
                    }
                </p>
            }
        </section>
    }
}

/// Returns the entry that the arrow keys reached last, and a callback that focuses an entry once it
/// is rendered.
#[hook]
fn use_cursor(root: &NodeRef) -> (Option<EntryId>, Callback<EntryId>) {
    let cursor = use_state(|| None);
    let pending = use_mut_ref(|| None);
    use_effect({
        let root = root.clone();
        let pending = pending.clone();
        move || {
            if let Some(button) = pending.take().and_then(|entry| find_button(&root, entry)) {
                button.focus().ok();
            }
        }
    });
    let setter = cursor.setter();
    let focus_entry = Callback::from(move |entry: EntryId| {
        pending.replace(Some(entry));
        setter.set(Some(entry));
    });
    (*cursor, focus_entry)
}

fn find_button(root: &NodeRef, entry: EntryId) -> Option<HtmlElement> {
    let selector = format!("[data-store='{}'][data-index='{}']", entry.store.get(), entry.index);
    root.cast::<Element>()?.query_selector(&selector).ok()??.dyn_into().ok()
}

#[derive(Debug, Properties, PartialEq)]
struct HeadProps {
    logs: Rc<LogsView>,
    columns: Columns,
    space: Space,
}

#[component]
fn Head(HeadProps { logs, columns, space }: &HeadProps) -> Html {
    let t = use_translation();
    let is_waiting = columns.indexes().any(|index| logs.missing_majority(index).is_some());
    let style =
        |index| logs.extended_width(index, columns, *space).map(|px| format!("width: {px}px"));
    html! {
        <thead>
            <tr>
                <th scope="col" class="logs__corner">{ t.t(key!("column-index")) }</th>
                for index in columns.indexes() {
                    <th scope="col" style={style(index)} class={classes!(
                        "logs__index",
                        (logs.highlighted == Some(index)).then_some("logs__index--highlighted"),
                    )}>
                        { index }
                    </th>
                }
                if space.has_progress {
                    <th scope="col" class="logs__progress-heading">
                        <Term name={key!("log-match")} />{ " / " }<Term name={key!("log-next")} />
                    </th>
                }
            </tr>
            if is_waiting {
                <tr class="logs__majorities" data-testid="log-lacks">
                    <th scope="row">{ t.t(key!("log-needs")) }</th>
                    for index in columns.indexes() {
                        <td>{ logs.missing_majority(index).map(|key| t.t(key)) }</td>
                    }
                </tr>
            }
        </thead>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct PagerProps {
    columns: Columns,
    onscroll: Callback<Option<u64>>,
}

/// Buttons for the entries that do not fit. They are no tab stops, because the arrow keys reach
/// every entry.
#[component]
fn Pager(PagerProps { columns, onscroll }: &PagerProps) -> Html {
    let t = use_translation();
    let columns = *columns;
    html! {
        if columns.is_paged() {
            <span class="logs__pager">
                <Button icon="earlier" label={t.t(key!("log-show-earlier"))} test_id="logs-earlier"
                    title={t.t(key!("log-show-earlier"))} class="button--icon" small=true
                    variant={Variant::Quiet} tabindex="-1" disabled={!columns.has_earlier()}
                    onclick={onscroll.reform(move |_| columns.earlier_page())} />
                <Button icon="earlier" label={t.t(key!("log-show-later"))} test_id="logs-later"
                    title={t.t(key!("log-show-later"))} class="button--icon logs__later" small=true
                    variant={Variant::Quiet} tabindex="-1" disabled={!columns.has_later()}
                    onclick={onscroll.reform(move |_| columns.later_page())} />
            </span>
        }
    }
}
