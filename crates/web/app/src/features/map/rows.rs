//! The row of region headers, and the row of a store.

use std::rc::Rc;

use app_logic::{
    cluster::is_alive,
    commands::DisabledReason,
    features::{
        map::{CellDetail, GridPosition, MapColumn, MapRow},
        regions::RegionStatus,
    },
};
use i18n::{key, message};
use types::id::RegionId;
use ui::Icon;
use yew::prelude::*;

use super::cell::ReplicaCell;
use crate::{
    features::{regions::region_class, stage::store_element_id},
    hooks::use_translation,
};

#[derive(Properties, PartialEq)]
pub(super) struct HeaderRowProps {
    pub columns: Rc<[MapColumn]>,
    pub tab_stop: Option<RegionId>,
}

#[component]
pub(super) fn HeaderRow(HeaderRowProps { columns, tab_stop }: &HeaderRowProps) -> Html {
    let t = use_translation();
    html! {
        <div role="row" class="map__row map__row--header">
            <div role="columnheader" class="map__corner">{ t.t(key!("map-keys")) }</div>
            for column in columns.iter() {
                <RegionHeader key={column.region.get()} column={column.clone()}
                    is_tab_stop={*tab_stop == Some(column.region)} />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct RegionHeaderProps {
    column: MapColumn,
    is_tab_stop: bool,
}

#[component]
fn RegionHeader(RegionHeaderProps { column, is_tab_stop }: &RegionHeaderProps) -> Html {
    let t = use_translation();
    let range = t.translate(&column.range);
    let status = t.translate(&column.status.describe());
    let description = format!("{} · {range} · {status}", column.region);
    let icon = match column.status {
        RegionStatus::Led(_) => None,
        RegionStatus::NoLeader => Some("vote"),
        RegionStatus::NoQuorum => Some("warn"),
        RegionStatus::Frozen => Some("merge"),
    };
    html! {
        <div role="columnheader" class={classes!("map__region", region_class(column.color))}
            tabindex={if *is_tab_stop { "0" } else { "-1" }} title={description.clone()}
            aria-selected={column.is_shown.to_string()} data-testid="map-region"
            data-region={column.region.get().to_string()} data-detail={<&str>::from(column.detail)}
            data-status={<&str>::from(column.status)}>
            <span class="visually-hidden">{ description }</span>
            if column.detail > CellDetail::Bar {
                <span class="map__region-text" aria-hidden="true">
                    <b>
                        if column.detail > CellDetail::Icon {
                            { column.region.to_string() }
                        } else {
                            { column.region.get() }
                        }
                    </b>
                    if let Some(icon) = icon {
                        <span class="map__status"><Icon name={icon} /><span>{ status }</span></span>
                    } else if let Some(version) = column.version {
                        <span class="map__version">{ format!("version {version}") }</span>
                    }
                    <span class="map__range">{ range }</span>
                    if let Some(conf_ver) = column.conf_ver {
                        <span class="map__conf-ver">{ format!("conf_ver {conf_ver}") }</span>
                    }
                </span>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct StoreRowProps {
    pub row: Rc<MapRow>,
    /// Whether a partition separates this store from the one above it.
    pub is_below_cut: bool,
    pub is_selected: bool,
    /// Why the active tool does not apply to this store.
    pub refusal: Option<DisabledReason>,
    /// The grid's tab stop, if it is in this row.
    pub tab_stop: Option<GridPosition>,
}

#[component]
pub(super) fn StoreRow(props: &StoreRowProps) -> Html {
    let StoreRowProps { row, tab_stop, .. } = props;
    let t = use_translation();
    let is_tab_stop = |region| tab_stop.is_some_and(|stop| stop.region == region);
    let is_down = !is_alive(&row.status);
    let class = classes!(
        "map__row",
        is_down.then_some("map__row--down"),
        props.is_below_cut.then_some("map__row--below-cut"),
        props.refusal.map(|_| "map__row--ineligible"),
    );
    html! {
        <div role="row" {class}>
            <div role="rowheader" id={store_element_id(row.store)} class="map__store"
                tabindex={if is_tab_stop(None) { "0" } else { "-1" }}
                aria-selected={props.is_selected.to_string()}
                title={props.refusal.map(|reason| t.t(reason.key()))}
                data-testid="map-store" data-store={row.store.get().to_string()}>
                <span class="map__store-name">
                    <b>{ row.store.to_string() }</b>
                    if let Some(side) = row.side.and_then(|side| ('A'..='Z').nth(side)) {
                        <span class="map__side" data-testid="map-side"
                            title={t.t(message!("map-side", side = side.to_string()))}>
                            { side }
                        </span>
                    }
                    if is_down {
                        <Icon name="power" />
                    }
                </span>
                <span class="map__store-summary">{ t.translate(&row.summary()) }</span>
            </div>
            for cell in &row.cells {
                <ReplicaCell key={cell.region.get()} store={row.store} cell={cell.clone()}
                    is_tab_stop={is_tab_stop(Some(cell.region))} />
            }
        </div>
    }
}
