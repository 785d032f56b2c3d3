//! One region in the bar.

use app_logic::{
    features::regions::{RegionMsg, RegionSummary, SplitPhase, describe_range},
    text::format::{format_epoch, format_size, join_stores},
};
use i18n::{format::display_bytes, message};
use types::id::RegionId;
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

#[component]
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
        epoch = format_epoch(region.epoch)
    ));
    let split_class = summary.split.as_ref().map(|phase| match phase {
        SplitPhase::Pending(_) => "region--splitting",
        SplitPhase::Parted => "region--parted",
    });

    html! {
        <div
            id={element_id(region.id)}
            class={classes!("region", region_class(summary.color), split_class)}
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
                    { format_epoch(region.epoch) }
                    if let Some(size) = summary.size.filter(|size| *size > 0) {
                        { " · " }{ format_size(size) }
                    }
                    if !learners.is_empty() {
                        { " · " }{ t.t(message!("regions-learners", stores = learners)) }
                    }
                </span>
                <span class="region__status">{ status }</span>
            </div>
            if let Some(SplitPhase::Pending(key)) = &summary.split {
                <span class="region__cut" data-testid="split-mark">
                    { t.t(match key {
                        Some(key) => message!("cell-split", key = key.as_str()),
                        None => message!("region-split"),
                    }) }
                </span>
            }
        </div>
    }
}
