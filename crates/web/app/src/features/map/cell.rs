//! One store's replica of one region.

use app_logic::features::map::{CellDetail, MapCell, MapReplica, Transfer, describe_contents};
use types::id::StoreId;
use ui::Icon;
use yew::prelude::*;

use crate::{features::regions::region_class, hooks::use_translation};

/// The ID of a store's cell in the displayed region, to which a menu is anchored.
pub(super) fn element_id(store: StoreId) -> String {
    format!("map-cell-{}", store.get())
}

pub(super) fn span_style(span: usize) -> Option<String> {
    (span > 1).then(|| format!("grid-column:span {span}"))
}

#[derive(Properties, PartialEq)]
pub(super) struct ReplicaCellProps {
    pub store: StoreId,
    pub cell: MapCell,
    pub is_tab_stop: bool,
}

/// Has no listeners, because there can be hundreds of cells. The grid handles their events.
#[component]
pub(super) fn ReplicaCell(props: &ReplicaCellProps) -> Html {
    let ReplicaCellProps { store, cell, .. } = props;
    let t = use_translation();
    let replica = cell.replica.as_ref();
    let class = classes!(
        "map__cell",
        region_class(cell.color),
        cell.is_shown.then_some("map__cell--shown"),
        cell.replicas().any(|replica| replica.epoch.is_some()).then_some("map__cell--differs"),
        (!cell.has_quorum).then_some("map__cell--no-quorum"),
        (cell.transfer == Some(Transfer::Passing)).then_some("map__cell--passing"),
    );
    let description = t.translate(&cell.description(*store));
    html! {
        <div role="gridcell" {class} id={cell.is_shown.then(|| element_id(*store))}
            tabindex={if props.is_tab_stop { "0" } else { "-1" }}
            style={span_style(cell.span)}
            aria-colspan={(cell.span > 1).then(|| cell.span.to_string())}
            title={description} data-testid="map-cell"
            data-store={store.get().to_string()} data-region={cell.region.get().to_string()}
            data-detail={<&str>::from(cell.detail)}
            data-role={replica.map_or("none", |replica| replica.role.into())}
            data-note={replica.and_then(|replica| replica.note).map(<&str>::from)}>
            if !cell.unmerged.is_empty() && cell.detail == CellDetail::Keys {
                <span class="map__unmerged">
                    for replica in cell.replicas() {
                        <Contents replica={replica.clone()} detail={cell.detail} />
                    }
                </span>
            } else if let Some(replica) = replica.filter(|_| cell.detail > CellDetail::Bar) {
                <Contents replica={replica.clone()} detail={cell.detail} />
            }
            if let Some(Transfer::Receiving { rows, contents, .. }) = &cell.transfer {
                <span class="map__snapshot" style={format!("--rows:{rows}")}
                    data-from={if *rows < 0 { "above" } else { "below" }}>
                    <span class="map__parcel" data-testid="map-snapshot">
                        <Icon name="snapshot" />
                        if cell.detail == CellDetail::Keys {
                            <span>{ t.format_arg(&describe_contents(contents)) }</span>
                        }
                    </span>
                </span>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ContentsProps {
    replica: MapReplica,
    detail: CellDetail,
}

#[component]
fn Contents(ContentsProps { replica, detail }: &ContentsProps) -> Html {
    let t = use_translation();
    let has_words = *detail == CellDetail::Keys;
    let data = replica.data.as_ref().map(|data| {
        if has_words { t.format_arg(&describe_contents(data)) } else { data.keys.to_string() }
    });
    html! {
        <span class="map__replica">
            <span class="map__role">
                <Icon name={replica.role.icon()} />
                if has_words {
                    <span class="map__role-name">{ t.translate(&replica.role.name()) }</span>
                    if let Some(range) = &replica.range {
                        <span class="map__own-range">{ t.translate(range) }</span>
                    }
                    if let Some(epoch) = &replica.epoch {
                        <OwnEpoch epoch={epoch.clone()} />
                    } else if let Some(note) = replica.note {
                        <span class="map__note">{ t.translate(&note.name()) }</span>
                    }
                }
            </span>
            if let Some(data) = data {
                <span class="map__data" data-testid="map-data">{ data }</span>
            }
        </span>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct OwnEpochProps {
    pub epoch: AttrValue,
}

/// The part of a party's epoch that differs from the column's.
#[component]
pub(super) fn OwnEpoch(OwnEpochProps { epoch }: &OwnEpochProps) -> Html {
    html! {
        <span class="map__own-epoch" data-testid="map-own-epoch">
            <Icon name="warn" /><span>{ epoch }</span>
        </span>
    }
}
