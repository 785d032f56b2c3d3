//! One region in the bar.

use app_logic::{
    Msg,
    features::regions::{RegionMsg, RegionSummary, describe_range},
    text::format::{format_size, join_stores},
};
use i18n::{format::display_bytes, key, message};
use types::id::RegionId;
use ui::Icon;
use yew::prelude::*;

use super::region_class;
use crate::hooks::{use_dispatch, use_translation};

pub(super) fn element_id(region: RegionId) -> String {
    format!("region-{}", region.get())
}

#[derive(Properties, PartialEq)]
pub(super) struct RegionSegmentProps {
    pub(super) summary: RegionSummary,
}

/// An option of a list box cannot contain controls, so splitting and merging are for pointers
/// here. The toolbar offers both to the keyboard.
#[function_component]
pub(super) fn RegionSegment(RegionSegmentProps { summary }: &RegionSegmentProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();

    let region = &summary.region;
    let range = t.translate(&describe_range(region));
    let status = t.translate(&summary.status.describe());
    let learners = join_stores(&summary.learners, " ");
    let description = t.t(message!(
        "regions-description",
        region = region.id.to_string(),
        range = range.clone(),
        status = status.clone(),
        epoch = region.epoch.to_string()
    ));
    let merge = summary.merge.clone().map(|action| {
        dispatch.callback(move |event: MouseEvent| {
            event.stop_propagation();
            Msg::Act(action.clone())
        })
    });

    html! {
        <div
            id={element_id(region.id)}
            class={classes!("region", region_class(summary.color))}
            role="option"
            aria-selected={summary.is_shown.to_string()}
            title={description}
            data-testid="region"
            data-region={region.id.get().to_string()}
            data-start={display_bytes(&region.start)}
            data-end={display_bytes(&region.end)}
            data-epoch={region.epoch.to_string()}
            data-size={summary.size.map(|size| size.to_string())}
            data-learners={learners.clone()}
            data-leader={summary.leader.map(|store| store.get().to_string()).unwrap_or_default()}
            data-status={<&str>::from(summary.status)}
            onclick={(!summary.is_shown).then(|| dispatch.on(RegionMsg::Show(region.id)))}
        >
            <div class="region__text">
                <b>{ region.id.to_string() }</b>
                <span class="region__range">{ range }</span>
                <span class="region__facts">
                    { t.t(message!("regions-epoch", epoch = region.epoch.to_string())) }
                    if let Some(size) = summary.size.filter(|size| *size > 0) {
                        { " · " }{ format_size(size) }
                    }
                    if !learners.is_empty() {
                        { " · " }{ t.t(message!("regions-learners", stores = learners)) }
                    }
                </span>
                <span class="region__status">{ status }</span>
            </div>
            if !summary.split_keys.is_empty() {
                <SplitPoints keys={summary.split_keys.clone()} />
            }
            if let Some(onclick) = merge {
                <span
                    class="region__merge"
                    title={t.t(key!("regions-merge"))}
                    data-testid="merge-boundary"
                    {onclick}
                >
                    <Icon name="merge" />
                </span>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct SplitPointsProps {
    keys: Vec<String>,
}

/// Evenly spaced areas over a region, each of which splits it at one key.
#[function_component]
fn SplitPoints(SplitPointsProps { keys }: &SplitPointsProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();

    let points = keys.iter().map(|key| {
        let split: Callback<()> = dispatch.on(RegionMsg::SplitAt(key.clone()));
        // The first click of a double click may have selected or already split the region.
        let onclick = split.filter_reform(|event: MouseEvent| (event.detail() < 2).then_some(()));
        html! {
            <span
                class="region__split-point"
                data-key={key.clone()}
                data-label={t.t(message!("regions-split-at", key = key.clone()))}
                onclick={move |event| _ = onclick.emit(event)}
            />
        }
    });

    html! { <div class="region__split-points" title="">{ for points }</div> }
}
