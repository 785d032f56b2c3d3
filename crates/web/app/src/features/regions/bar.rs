//! Every region, in key order.

use app_logic::{
    Msg,
    features::{
        map::StageMode,
        regions::{RegionMsg, RegionSummary},
    },
};
use i18n::key;
use yew::prelude::*;

use super::segment::{RegionSegment, element_id};
use crate::{
    features::map::{MapBar, StageSwitch},
    hooks::{use_dispatch, use_selector, use_translation},
};

/// Above this number of regions, the gaps between them shrink.
const MAX_SPACED_REGIONS: usize = 12;

/// The row above the stage.
#[component]
pub fn RegionBar() -> Html {
    let mode = *use_selector(StageMode::shown);
    html! {
        <div class="region-bar" translate="no" data-testid="region-bar">
            if mode == StageMode::Map {
                <MapBar />
            } else {
                <RegionList />
            }
            <StageSwitch />
        </div>
    }
}

/// Renders nothing until there is a second region, or the user starts a split.
#[component]
fn RegionList() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let regions = use_selector(RegionSummary::for_bar);
    if regions.is_empty() {
        return Html::default();
    }

    let onkeydown = {
        let dispatch = dispatch.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(msg) = msg_for_key(&event) {
                event.prevent_default();
                event.stop_propagation();
                dispatch.send(msg);
            }
        })
    };
    let shown = regions.iter().find(|summary| summary.is_shown);
    let is_crowded = regions.len() > MAX_SPACED_REGIONS;
    let segments = regions.iter().map(|summary| {
        html! { <RegionSegment key={summary.region.id.get()} summary={summary.clone()} /> }
    });

    html! {
        <div
            class={classes!("region-bar__list", is_crowded.then_some("region-bar__list--crowded"))}
            role="listbox"
            tabindex="0"
            aria-label={t.t(key!("regions-label"))}
            aria-orientation="horizontal"
            aria-activedescendant={shown.map(|summary| element_id(summary.region.id))}
            data-testid="region-list"
            {onkeydown}
        >
            { for segments }
        </div>
    }
}

fn msg_for_key(event: &KeyboardEvent) -> Option<Msg> {
    match event.key().as_str() {
        // With Alt, the arrow keys are global shortcuts that do the same.
        _ if event.alt_key() => None,
        "ArrowRight" | "ArrowDown" => Some(RegionMsg::ShowAdjacent { next: true }.into()),
        "ArrowLeft" | "ArrowUp" => Some(RegionMsg::ShowAdjacent { next: false }.into()),
        _ => None,
    }
}
