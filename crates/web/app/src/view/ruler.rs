//! The key space: every region in key order, and the scheduler.

use types::{
    action::Action,
    frame::{Frame, ProcessStatus, RegionFrame, StoreFrame},
    id::{RegionId, StoreId},
    permission::Permission,
    raft::Role,
    store::Region,
};
use yew::prelude::*;

use crate::{
    commands,
    i18n::{
        format::{self, display_bytes, format_size},
        variants,
    },
    state::{
        decimals::{decimals, px},
        embed::Part,
        geometry::COMPACT_LAYOUT_THRESHOLD,
        is_alive,
        page::Overlay,
        split_keys::split_keys,
    },
    update::{Msg, RegionMsg},
    view::{
        command_buttons,
        context::{Ui, ViewContext, bool_attr, join_store_names, store_id_attr},
        icons::{icon, role_icon},
        memo::PureComponent,
        overlay::{menu, region},
    },
};

/// Formats a region's key range for display.
#[must_use]
pub fn format_key_range<'a>(cx: impl Into<Ui<'a>>, region: &Region) -> String {
    let cx = cx.into();
    if region.start.is_empty() && region.end.is_empty() {
        return cx.t("region-all-keys");
    }
    format::format_range(region)
}

/// Renders the key space with its header and the scheduler.
pub fn render_key_space(cx: ViewContext<'_>) -> Html {
    let Some(frame) = &cx.state.frame else {
        return html! { <section class="ruler" aria-label={cx.t("ruler-title")}></section> };
    };
    html! {
        <section class="ruler" data-testid="ruler" aria-label={cx.t("ruler-title")}>
            { render_header(cx, frame) }
            { render_region_list(cx, frame) }
            if cx.state.should_show_scheduler() { { render_scheduler(cx) } }
        </section>
    }
}

/// Renders the key space without its header, for embeds and the presenter view. Renders nothing if
/// there is only one region, unless an embed's reader may split it.
pub fn render_bare_key_space(cx: ViewContext<'_>) -> Html {
    let frame = cx.state.frame.as_ref();
    let options = &cx.state.setup.options;
    let may_split = !cx.state.presenter.on
        && options.shows(Part::Stage)
        && options.allows(Permission::Regions)
        && cx.state.scheduler_status().is_some();
    let Some(frame) = frame.filter(|frame| may_split || frame.regions.len() > 1) else {
        return Html::default();
    };
    html! { <section class="ruler" data-testid="ruler">{ render_region_list(cx, frame) }</section> }
}

fn render_header(cx: ViewContext<'_>, frame: &Frame) -> Html {
    let open = cx.state.overlay == Some(Overlay::RegionMenu);
    let count = frame.regions.len();
    let limit = frame.settings.region_max_bytes;
    html! {
        <div class="ru-head anchor">
            <button type="button" class="ru-menu" data-testid="region-menu"
                aria-haspopup="dialog" aria-expanded={bool_attr(open)}
                title={format!("{} (G)", cx.t("ruler-menu"))}
                onclick={cx.on(Msg::Open(Overlay::RegionMenu))}>
                <b class="ru-title">{ cx.t("ruler-title") }</b>
                <span class={classes!("ru-now", cx.state.region_class(frame.region.id))}>
                    { frame.region.id.to_string() }
                </span>
                { icon("chevron") }
            </button>
            <span class="ru-count">
                { cx.tr("ruler-count", [("count", count.into())]) }
                if limit > 0 {
                    { ", " }{ cx.tr("ruler-limit", [("size", format_size(limit).into())]) }
                }
            </span>
            if open { { region::render_menu(cx) } }
        </div>
    }
}

fn render_region_list(cx: ViewContext<'_>, frame: &Frame) -> Html {
    let send = cx.send.clone();
    let walk = Callback::from(move |event: KeyboardEvent| {
        let is_next = match event.key().as_str() {
            _ if event.alt_key() => return,
            "ArrowRight" | "ArrowDown" => true,
            "ArrowLeft" | "ArrowUp" => false,
            "Enter" => {
                event.prevent_default();
                event.stop_propagation();
                return send.emit(Msg::Run(commands::SPLIT.command()));
            }
            _ => return,
        };
        event.prevent_default();
        send.emit(Msg::Region(RegionMsg::ShowAdjacent { next: is_next }));
    });
    let total_size = frame.regions.iter().filter_map(|item| item.size).sum();
    let segment = |item: &RegionFrame| {
        let segment = RegionSegment::new(cx, frame, item, total_size);
        cx.keyed_memo(item.region.id.get(), segment)
    };
    let tight = (frame.regions.len() > 12).then_some("is-tight");
    html! {
        <div class={classes!("ru-track", tight)} role="listbox" tabindex="0"
            data-testid="region-list"
            aria-label={cx.t("ruler-label")} aria-orientation="horizontal"
            aria-activedescendant={region_element_id(frame.region.id)} onkeydown={walk}>
            { for frame.regions.iter().map(segment) }
        </div>
    }
}

fn region_element_id(region: RegionId) -> String {
    format!("region-{}", region.get())
}

#[derive(PartialEq)]
struct RegionSegment {
    region: Region,
    is_selected: bool,
    /// Whether a click splits the region instead of selecting it.
    can_split: bool,
    leader: Option<StoreId>,
    /// The names of the stores that have a learner.
    learners: String,
    color: &'static str,
    size: Option<u64>,
    /// The size at which a region splits, or 0 if regions do not split.
    max_size: u64,
    /// The relative width. It is rounded, so that the growth of one region rarely affects others.
    flex_grow: String,
    /// The action that merges the region with its left neighbor, if a button offers it.
    merge: Option<Action>,
}

impl RegionSegment {
    fn new(cx: ViewContext<'_>, frame: &Frame, item: &RegionFrame, total_size: u64) -> Self {
        let region = &item.region;
        let learners = item.learners.iter().filter_map(|peer| region.peer(*peer));
        let share = item.size.unwrap_or(0) as f64 / total_size.max(1) as f64;
        Self {
            region: region.clone(),
            is_selected: region.id == frame.region.id,
            can_split: region.id == frame.region.id
                && !cx.state.presenter.on
                && cx.state.availability(commands::SPLIT.command()).is_ok(),
            leader: item.leader.filter(|leader| is_leader_alive(cx, *leader)),
            learners: join_store_names(learners.map(|peer| peer.store)),
            color: cx.state.region_class(region.id),
            size: item.size,
            max_size: frame.settings.region_max_bytes,
            merge: merge_button_action(cx, frame, region),
            // Add a minimum width for small regions.
            flex_grow: decimals(1.0 + share * frame.regions.len() as f64, 2),
        }
    }
}

impl PureComponent for RegionSegment {
    fn render(&self, cx: Ui<'_>) -> Html {
        render_region_segment(cx, self)
    }
}

fn render_region_segment(cx: Ui<'_>, item: &RegionSegment) -> Html {
    let (region, learners) = (&item.region, &item.learners);
    let (selected, leader) = (item.is_selected, item.leader);
    let (start, end) = format::truncated_bounds(region);
    let led = leader.map_or_else(|| cx.t("nobody"), |leader| leader.to_string());
    let name = cx.tr(
        "ruler-region",
        [
            ("region", region.id.to_string().into()),
            ("start", start.clone().into()),
            ("end", end.into()),
            ("leader", led.into()),
            ("epoch", region.epoch.to_string().into()),
        ],
    );
    html! {
        <div class={classes!("ru-seg", item.color, selected.then_some("is-sel"))}
            style={format!("flex-grow:{}", item.flex_grow)} id={region_element_id(region.id)}
            role="option" data-testid="region"
            aria-selected={bool_attr(selected)} title={name.clone()}
            data-region={region.id.get().to_string()} data-start={display_bytes(&region.start)}
            data-end={display_bytes(&region.end)} data-epoch={region.epoch.to_string()}
            data-size={item.size.map(|size| size.to_string())}
            data-learners={learners.clone()}
            data-leader={store_id_attr(leader)}
            onclick={cx.on(RegionMsg::Show(region.id))}>
            <span class="heard">{ name }</span>
            <div class="ru-in" aria-hidden="true">
                <div class="ru-l1">
                    <b>{ region.id.to_string() }</b>
                    <span class="ru-range">{ format_key_range(cx, region) }</span>
                    if item.can_split { <span class="ru-hint">{ cx.t("ruler-split") }</span> }
                </div>
                <div class="ru-l2">
                    if let Some(leader) = leader {
                        <span class="ru-lead">
                            { role_icon(Role::Leader) }{ leader.to_string() }
                        </span>
                    } else {
                        <span class="ru-none">{ cx.t("ruler-no-leader") }</span>
                    }
                    if let Some(bytes) = item.size {
                        <span class="ru-size">{ format_size(bytes) }</span>
                    }
                    if !learners.is_empty() {
                        <span class="ru-learn" title={cx.t("role-learner")}>
                            { icon("r-learner") }{ learners.clone() }
                        </span>
                    }
                    <span class="ru-ep">{ format!("epoch {}", region.epoch) }</span>
                </div>
            </div>
            { render_merge_button(cx, item) }
            { render_size_bar(item) }
            if item.can_split { { render_split_points(cx, region) } }
            if !region.start.is_empty() {
                <span class="ru-key" aria-hidden="true">{ start }</span>
            }
        </div>
    }
}

/// Renders evenly spaced areas over a region, each of which splits it at one key. Keyboard users
/// press Enter instead, which opens the split form.
fn render_split_points(cx: Ui<'_>, region: &Region) -> Html {
    let point = |key: String| {
        let (send, at) = (cx.send.clone(), key.clone());
        let onclick = Callback::from(move |event: MouseEvent| {
            // The first click of a double click may have selected or already split the region.
            if event.detail() < 2 {
                send.emit(RegionMsg::SplitAt(at.clone()).into());
            }
        });
        html! { <i data-key={key} {onclick}></i> }
    };
    html! {
        <div class="ru-points" aria-hidden="true">
            { for split_keys(region).into_iter().map(point) }
        </div>
    }
}

/// Renders a bar that shows a region's size relative to the split threshold.
fn render_size_bar(item: &RegionSegment) -> Html {
    let limit = item.max_size;
    let Some(bytes) = item.size.filter(|_| limit > 0) else {
        return Html::default();
    };
    let share = (bytes as f64 / limit as f64).min(1.0) * 100.0;
    html! { <i class="ru-bar" style={format!("width:{}%", px(share))}></i> }
}

/// The action of the merge button at the start of `region`. Only the boundaries of the selected
/// region have a button.
fn merge_button_action(cx: ViewContext<'_>, frame: &Frame, region: &Region) -> Option<Action> {
    let is_offered = (region.id == frame.region.id || frame.region.is_left_neighbor_of(region))
        && cx.state.availability(commands::MERGE.command()).is_ok();
    is_offered.then(|| cx.state.merge_action(&region.start).ok())?
}

/// Renders the merge button on a region's left boundary. A list option cannot contain a focusable
/// element, so keyboard users run the command instead.
fn render_merge_button(cx: Ui<'_>, item: &RegionSegment) -> Html {
    let Some(action) = item.merge.clone() else {
        return Html::default();
    };
    let send = cx.send.clone();
    let onclick = Callback::from(move |event: MouseEvent| {
        event.stop_propagation();
        send.emit(Msg::Act(action.clone()));
    });
    html! {
        <span class="ru-merge" data-testid="merge-boundary" aria-hidden="true"
            title={cx.t("ruler-merge")} {onclick}>{ icon("merge") }</span>
    }
}

/// Whether the store that hosts a region's last known leader is still running.
pub(super) fn is_leader_alive(cx: ViewContext<'_>, leader: StoreId) -> bool {
    let store = cx.state.store(leader);
    store.is_some_and(|store| is_alive(&store.status))
}

/// Renders the scheduler and its current status.
fn render_scheduler(cx: ViewContext<'_>) -> Html {
    let Some(life) = cx.state.scheduler_status() else {
        return html! {
            <div class="ru-sched is-none" data-testid="scheduler" data-life="none">
                <b>{ cx.t("scheduler-title") }</b>
                <span class="mut">{ cx.t("scheduler-none") }</span>
            </div>
        };
    };
    let dead = matches!(life, ProcessStatus::Crashed | ProcessStatus::Stopped(_));
    let open = cx.state.overlay == Some(Overlay::SchedulerMenu);
    let settings = cx.state.settings();
    let balances = settings.balance_region || settings.balance_leader;
    let cut = cx.state.is_scheduler_isolated();
    html! {
        <div class={classes!(
                "ru-sched", "anchor", dead.then_some("is-dead"), cut.then_some("is-cut")
            )}
            data-testid="scheduler" data-life={variants::process_state_name(life)}
            data-balance={bool_attr(balances)} data-cut={bool_attr(cut)}>
            <button type="button" class="ru-sname" data-testid="scheduler-menu"
                aria-haspopup="dialog" aria-expanded={bool_attr(open)}
                title={cx.t("scheduler-menu")}
                onclick={cx.on(Msg::Open(Overlay::SchedulerMenu))}>
                <b>{ cx.t("scheduler-title") }{ icon("chevron") }</b>
                <span class={if dead { "bad-t" } else { "mut" }}>
                    { cx.t(match (dead, cut, balances) {
                        (false, true, _) => "scheduler-cut",
                        (false, false, true) => "scheduler-balances",
                        _ => variants::process_state_key(life),
                    }) }
                </span>
            </button>
            { command_buttons::tool_button(cx, commands::BALANCE.command(), balances && !dead) }
            { command_buttons::tool_button(cx, commands::ISOLATE_SCHEDULER.command(), cut) }
            { command_buttons::tool_button(cx, commands::TOGGLE_SCHEDULER.command(), false) }
            if open { { menu::render_scheduler_menu(cx) } }
        </div>
    }
}

/// Maximum number of bars below a store card on a crowded stage.
const MAX_REGION_BARS: usize = 16;

/// Renders a chip for each region that has a peer on `store`, or nothing if there is only one
/// region. A crowded stage uses bars instead, which are taller for regions that the store leads.
pub fn render_region_chips(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let frame = cx.state.frame.as_ref();
    let Some(frame) = frame.filter(|frame| frame.regions.len() > 1) else {
        return Html::default();
    };
    let here = cx.state.regions_on(store);
    let is_crowded = frame.stores.len() > COMPACT_LAYOUT_THRESHOLD;
    let digits = |id: RegionId| id.get().checked_ilog10().unwrap_or(0) as usize + 1;
    let shown = match is_crowded {
        true => MAX_REGION_BARS,
        false => count_fitting_chips(here.iter().map(|(id, leads)| (digits(*id), *leads))),
    };
    let chip = |&(id, leads): &(RegionId, bool)| (id, leads, cx.state.region_class(id));
    cx.memo(RegionChips {
        chips: here.iter().take(shown).map(chip).collect(),
        hidden: here.len().saturating_sub(shown),
        selected: frame.region.id,
        is_crowded,
    })
}

#[derive(PartialEq)]
struct RegionChips {
    /// Each region, whether the store is its leader, and the CSS class of its color.
    chips: Vec<(RegionId, bool, &'static str)>,
    /// The number of regions that do not fit.
    hidden: usize,
    selected: RegionId,
    is_crowded: bool,
}

impl PureComponent for RegionChips {
    fn render(&self, _: Ui<'_>) -> Html {
        let chip = |&(id, leads, color): &(RegionId, bool, &'static str)| {
            let selected = (id == self.selected).then_some("is-sel");
            if self.is_crowded {
                let leads = leads.then_some("is-led");
                return html! { <i class={classes!("bit", color, selected, leads)}></i> };
            }
            html! {
                <span class={classes!("chip", color, selected)} data-testid="chip">
                    if leads { { role_icon(Role::Leader) } }
                    { id.get() }
                </span>
            }
        };
        html! {
            <span class="chips" aria-hidden="true">
                { for self.chips.iter().map(chip) }
                if self.hidden > 0 { <span class="mut">{ format!("+{}", self.hidden) }</span> }
            </span>
        }
    }
}

/// Counts the region chips that fit below a store card. Each item holds the number of digits in the
/// region id and whether the store is the region's leader.
fn count_fitting_chips(chips: impl Iterator<Item = (usize, bool)>) -> usize {
    /// The width of a store card without the counter for hidden chips, in pixels.
    const AVAILABLE_WIDTH: usize = 156;
    let wide = |used: &mut usize, (digits, leads): (usize, bool)| {
        *used += 15 + 7 * digits + if leads { 10 } else { 0 };
        Some(*used)
    };
    chips.scan(0, wide).take_while(|used| *used <= AVAILABLE_WIDTH).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fewer_chips_fit_when_chips_are_wider() {
        let count = |chip| count_fitting_chips(std::iter::repeat_n(chip, 30));
        assert_eq!((count((1, false)), count((2, false))), (7, 5));
        assert_eq!((count((2, true)), count((4, true))), (4, 2));
        assert_eq!(count_fitting_chips(std::iter::once((2, true))), 1);
    }
}
