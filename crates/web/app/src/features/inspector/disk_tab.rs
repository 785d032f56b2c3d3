//! The *Disk* tab: the rows that the selected store has saved.

use app_logic::features::{
    inspector::{DiskChanges, DiskRow, DiskView, SavedState},
    side_panel::Tab,
};
use i18n::{key, message};
use ui::{RichText, ShowMore, use_list_limit};
use yew::prelude::*;

use super::{
    changed_rows::{ChangedRows, change_class},
    fields::Fields,
    header::Inspector,
};
use crate::{
    features::glossary::Term,
    hooks::{use_selector, use_translation},
};

#[component]
pub fn DiskTab() -> Html {
    html! { <Inspector tab={Tab::Disk}><Disk /></Inspector> }
}

#[component]
fn Disk() -> Html {
    let t = use_translation();
    let limit = use_list_limit();
    let count = limit.get();
    let disk = use_selector(move |page| DiskView::new(page, count));
    let Some(disk) = &*disk else {
        return html! { <p class="muted">{ t.t(key!("inspector-loading")) }</p> };
    };
    html! {
        <>
            if let Some(pending) = &disk.pending {
                <h3 class="inspector__heading" data-testid="pending-write">
                    { t.t(key!("heading-pending")) }<small>{ t.t(key!("pending-note")) }</small>
                </h3>
                <ChangedRows rows={pending.rows.clone()} />
                if pending.omitted_rows > 0 {
                    <p>{ t.t(message!("steps-more-rows", count = pending.omitted_rows)) }</p>
                }
            }
            for state in &disk.states {
                <State state={state.clone()} />
            }
            if !disk.log.is_empty() {
                <h3 class="inspector__heading">
                    { t.t(key!("heading-log-rows")) }<small class="mono">{ "raft_log" }</small>
                </h3>
                <ul class="disk-changes" data-testid="log-rows">
                    for row in &disk.log {
                        <li class={row.change.map(change_class)}>
                            <b>{ &row.meaning }</b>
                            <span class="disk-row__values mono">{ &row.values }</span>
                        </li>
                    }
                </ul>
            }
            if let Some(changes) = &disk.changes {
                <Changes changes={changes.clone()} />
            }
            <h3 class="inspector__heading">{ t.t(key!("heading-database")) }</h3>
            <p class="muted" data-testid="database">
                if let Some(name) = &disk.database {
                    <RichText text={t.t(message!("disk-database", name = name.as_str()))} />
                } else {
                    { t.t(key!("disk-no-database")) }
                }
            </p>
            <Fields fields={disk.fields.clone()} />
            <h3 class="inspector__heading">
                { t.t(key!("heading-rows")) }<small>{ t.t(key!("rows-note")) }</small>
            </h3>
            <table class="inspector__table" data-testid="row-list"
                data-count={disk.total.to_string()}>
                <thead><tr>
                    <th scope="col"><Term name={key!("column-meaning")} /></th>
                    <th scope="col"><Term name={key!("column-key")} /></th>
                    <th scope="col"><Term name={key!("column-bytes")} /></th>
                </tr></thead>
                <tbody>
                    for row in &disk.rows {
                        <Row row={row.clone()} />
                    }
                </tbody>
            </table>
            <ShowMore {limit} total={disk.total} />
        </>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct ChangesProps {
    changes: DiskChanges,
}

/// The rows that have changed since the user's latest action.
#[component]
fn Changes(ChangesProps { changes }: &ChangesProps) -> Html {
    let t = use_translation();
    html! {
        <>
            <h3 class="inspector__heading">
                { t.t(key!("heading-changes")) }<small>{ t.translate(&changes.counts) }</small>
            </h3>
            <ChangedRows rows={changes.rows.clone()} />
        </>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct RowProps {
    row: DiskRow,
}

#[component]
fn Row(RowProps { row }: &RowProps) -> Html {
    html! {
        <tr class={row.change.map(change_class)} data-testid="row" data-table={row.table}
            data-row-key={row.key.clone()} data-crc={row.crc.to_string()}>
            <th scope="row" class="inspector__text" title={row.table}>
                <b>{ &row.meaning }</b>
                <span class="disk-row__values mono">{ &row.values }</span>
            </th>
            <td class="mono muted" title={row.key.clone()}>{ &row.short_key }</td>
            <td>{ row.size }</td>
        </tr>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct StateProps {
    state: SavedState,
}

#[component]
fn State(StateProps { state }: &StateProps) -> Html {
    html! {
        <>
            <h3 class="inspector__heading">
                { state.name }<small class="mono">{ state.table }</small>
            </h3>
            <dl class="fields">
                for field in &state.fields {
                    <div class={classes!("fields__item", "fields__item--wide",
                            field.previous.is_some().then_some("disk-row--changed"))}
                        data-testid="state-field"
                        data-table={state.table} data-field={field.name.clone()}
                        data-value={field.value.clone()}>
                        <dt>{ &field.name }</dt>
                        <dd class="mono">
                            if let Some(previous) = &field.previous {
                                <del>{ previous }</del>{ " → " }
                            }
                            { &field.value }
                        </dd>
                    </div>
                }
            </dl>
        </>
    }
}
