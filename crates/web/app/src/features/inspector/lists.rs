//! The tables of the *Store* tab: log entries, keys and values, and regions.

use app_logic::features::{
    inspector::{DataTable, LogTable, RegionTable, Replication},
    regions::RegionMsg,
    why::WhyMsg,
};
use frames::WhyTopic;
use i18n::{Key, key, message};
use ui::{ArrowKeyGroup, Icon, ShowMore, use_list_limit};
use yew::prelude::*;

use super::section::Unavailable;
use crate::{
    features::glossary::Term,
    hooks::{use_dispatch, use_selector, use_translation},
};

/// The locale keys of the headings in the table of regions.
const REGION_COLUMNS: [Key; 5] = [
    key!("column-region"),
    key!("field-range"),
    key!("field-role"),
    key!("field-term"),
    key!("column-applied"),
];

/// The entries of the log with their commands, newest first.
#[function_component]
pub(super) fn LogList() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let limit = use_list_limit();
    let count = limit.get();
    let log = use_selector(move |page| LogTable::new(page, count));
    let Some(log) = &*log else {
        return html! { <Unavailable /> };
    };
    html! {
        <>
            <ArrowKeyGroup>
                <table class="inspector__table" data-testid="log-list"
                    data-count={log.total.to_string()}>
                    <thead><tr>
                        <th scope="col"><Term name={key!("column-index")} /></th>
                        <th scope="col"><Term name={key!("column-term")} /></th>
                        <th scope="col"><Term name={key!("column-entry")} /></th>
                        <th scope="col"><Term name={key!("column-held")} /></th>
                    </tr></thead>
                    <tbody>
                        for entry in &log.entries {
                            <tr key={entry.index.get()} data-testid="entry">
                                <th scope="row">{ entry.index.get() }</th>
                                <td>{ entry.term.get() }</td>
                                <td class="inspector__text mono">{ t.format_arg(&entry.text) }</td>
                                <td>
                                    <button type="button" class="inspector__link"
                                        data-testid="why-entry" data-about="entry"
                                        data-store={log.store.get().to_string()}
                                        data-index={entry.index.to_string()}
                                        title={t.t(key!("why-ask"))}
                                        onclick={dispatch.on(WhyMsg::Ask(
                                            WhyTopic::Entry(log.store, entry.index)))}>
                                        <Copies replication={entry.replication} />
                                    </button>
                                </td>
                            </tr>
                        }
                    </tbody>
                </table>
            </ArrowKeyGroup>
            <ShowMore {limit} total={log.total} />
            if log.truncated.index.get() > 0 {
                <p class="muted" data-testid="log-truncated"
                    data-index={log.truncated.index.to_string()}>
                    { t.t(message!("log-truncated", index = log.truncated.index.to_string(),
                        term = log.truncated.term.get().to_string())) }
                </p>
            }
        </>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct CopiesProps {
    replication: Replication,
}

#[function_component]
fn Copies(props: &CopiesProps) -> Html {
    let t = use_translation();
    match props.replication {
        Replication::Committed => html! {
            <><Icon name="check" /><span
                class="visually-hidden">{ t.t(key!("log-committed")) }</span></>
        },
        Replication::Counted { copies, voters } => format!("{copies}/{voters}").into(),
        Replication::Unknown => t.t(key!("log-not-committed")).into(),
    }
}

/// The keys and values in the store's state machine.
#[function_component]
pub(super) fn DataList() -> Html {
    let t = use_translation();
    let limit = use_list_limit();
    let count = limit.get();
    let data = use_selector(move |page| DataTable::new(page, count));
    let Some(data) = &*data else {
        return html! { <Unavailable /> };
    };
    html! {
        <>
            if !data.pairs.is_empty() {
                <table class="inspector__table" data-testid="pair-list"
                    data-count={data.total.to_string()}>
                    <thead><tr>
                        <th scope="col"><Term name={key!("column-key")} /></th>
                        <th scope="col"><Term name={key!("column-value")} /></th>
                    </tr></thead>
                    <tbody>
                        for pair in &data.pairs {
                            <tr data-testid="pair">
                                <th scope="row" class="inspector__text mono">{ &pair.key }</th>
                                <td class="inspector__text mono">{ &pair.value }</td>
                            </tr>
                        }
                    </tbody>
                </table>
            }
            <ShowMore {limit} total={data.total} />
            <p class="muted">{ t.translate(&data.note) }</p>
        </>
    }
}

/// The store's replicas. A click on one shows its region.
#[function_component]
pub(super) fn RegionList() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let regions = use_selector(RegionTable::new);
    let Some(regions) = &*regions else {
        return html! { <Unavailable /> };
    };
    html! {
        <ArrowKeyGroup>
            <table class="inspector__table">
                <caption>{ t.translate(&regions.counts) }</caption>
                <thead><tr>
                    for column in REGION_COLUMNS {
                        <th scope="col">{ t.t(column) }</th>
                    }
                </tr></thead>
                <tbody>
                    for replica in &regions.replicas {
                        <tr key={replica.region.get()} data-testid="store-region"
                            data-region={replica.region.get().to_string()}>
                            <th scope="row">
                                <button type="button" class="inspector__link"
                                    onclick={dispatch.on(RegionMsg::Show(replica.region))}>
                                    { replica.region.to_string() }
                                </button>
                            </th>
                            <td class="inspector__text mono">{ t.format_arg(&replica.range) }</td>
                            <td>{ t.t(replica.role) }</td>
                            <td>{ replica.term.get() }</td>
                            <td>{ replica.applied.get() }</td>
                        </tr>
                    }
                </tbody>
            </table>
        </ArrowKeyGroup>
    }
}
