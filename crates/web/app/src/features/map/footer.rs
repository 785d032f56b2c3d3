//! The line below the map.

use app_logic::{
    features::map::{CellDetail, ReplicaRole},
    text::Arg,
};
use i18n::{key, message};
use types::id::RegionId;
use ui::Icon;
use yew::prelude::*;

use crate::hooks::use_translation;

/// More regions than this are counted instead of named.
const MAX_NAMED_REGIONS: usize = 8;

#[derive(Properties, PartialEq)]
pub(super) struct MapLegendProps {
    pub detail: CellDetail,
    pub regions: usize,
    pub roles: Vec<ReplicaRole>,
    pub without_quorum: Vec<RegionId>,
    /// Whether to say how to move a replica.
    pub can_move: bool,
}

/// Names the regions without a quorum, and explains the marks in cells that have no room for words.
#[component]
pub(super) fn MapLegend(props: &MapLegendProps) -> Html {
    let MapLegendProps { detail, regions, roles, without_quorum, can_move } = props;
    let t = use_translation();
    let outage = if without_quorum.len() > MAX_NAMED_REGIONS {
        t.t(message!("map-outage-count", count = without_quorum.len()))
    } else {
        let names = without_quorum.iter().map(ToString::to_string);
        t.t(message!("map-outage", regions = Arg::join(key!("map-list"), names)))
    };
    html! {
        <ul class="map-legend" aria-label={t.t(key!("legend-title"))}>
            if !without_quorum.is_empty() {
                <li class="map-legend__outage" data-testid="map-outage">
                    <Icon name="warn" />{ outage }
                </li>
            }
            if *detail < CellDetail::Keys {
                <li data-testid="map-count">{ t.t(message!("map-regions", count = *regions)) }</li>
                for role in roles {
                    <li>
                        if *detail == CellDetail::Bar {
                            <span class="map__cell" data-detail="bar"
                                data-role={<&str>::from(*role)} />
                        } else {
                            <Icon name={role.icon()} />
                        }
                        { t.translate(&role.name()) }
                    </li>
                }
            }
            if *detail == CellDetail::Count {
                <li>{ t.t(key!("map-legend-count")) }</li>
            }
            if *can_move {
                <li>{ t.t(key!("map-legend-move")) }</li>
            }
        </ul>
    }
}
