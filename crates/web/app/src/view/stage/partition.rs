//! The preview of a partition: which stores it separates, and what each side can still do.

use types::id::StoreId;
use yew::prelude::*;

use crate::{
    state::{
        decimals::px,
        geometry::{Geometry, Point},
        page::Tool,
        spots::PartitionLine,
    },
    update::{Msg, NetworkMsg},
    view::{
        context::{ViewContext, bool_attr, join_store_names},
        stage::{
            dial::is_partitioned,
            header::{on_click, quorum_status},
        },
    },
};

/// The partition line that the user is drawing, or `None` if it does not separate any stores yet.
fn separating_line(cx: ViewContext<'_>) -> Option<PartitionLine> {
    let line = cx.state.drawn_line();
    line.filter(|_| cx.state.partition_groups().is_some())
}

/// Shades the area on the far side of the partition line being drawn.
pub fn render_side_shading(cx: ViewContext<'_>, geometry: &Geometry) -> Html {
    let Some(line) = separating_line(cx) else {
        return Html::default();
    };
    let far: Vec<StoreId> = cx.state.stage.partition.far_side.iter().copied().collect();
    let corner = |at: &Point| format!("{},{}", px(at.x), px(at.y));
    let corners: Vec<String> = geometry.side_polygon(line, &far).iter().map(corner).collect();
    html! { <polygon class="far-side" points={corners.join(" ")} /> }
}

/// Renders the partition line being drawn.
pub fn render_line(cx: ViewContext<'_>) -> Html {
    let Some((from, to)) = cx.state.drawn_line() else {
        return Html::default();
    };
    let path = format!("M{} {}L{} {}", px(from.x), px(from.y), px(to.x), px(to.y));
    let end = |class: &'static str, at: Point, radius: &'static str| {
        html! { <circle {class} cx={px(at.x)} cy={px(at.y)} r={radius} /> }
    };
    html! {
        <g class="cutting">
            <path data-testid="cutting" d={path} />
            { end("is-end", from, "4.5") }{ end("is-hand", to, "10") }{ end("is-end", to, "3") }
        </g>
    }
}

/// Renders a preview of the partition's effect: beside the line, or below the stores while the user
/// is selecting them.
pub fn render_preview(cx: ViewContext<'_>, geometry: &Geometry) -> Html {
    match separating_line(cx).filter(|_| !cx.state.window.small) {
        Some(line) => render_side_labels(cx, geometry, line),
        None => render_selection_preview(cx),
    }
}

/// Renders one side of the partition: its stores, its vote count and whether it has a quorum.
fn render_side_summary(cx: ViewContext<'_>, stores: &[StoreId], style: Option<String>) -> Html {
    let quorum = cx.state.has_quorum(stores);
    let leader = cx.state.leader().filter(|_| cx.state.joint().is_none());
    let leader = leader.map(|leader| leader.id);
    let text = match leader.filter(|leader| quorum && stores.contains(leader)) {
        Some(leader) => cx.tr(
            "fate-keeps-leader",
            [
                ("votes", cx.state.count_running_voters(stores).to_string().into()),
                ("voters", cx.state.voter_count().to_string().into()),
                ("store", leader.to_string().into()),
            ],
        ),
        None => quorum_status(cx, stores),
    };
    let class = if quorum { "good" } else { "bad" };
    html! {
        <span class={classes!("wp-side", class)} data-testid="partition-side" {style}>
            <b>{ join_store_names(stores.iter().copied()) }</b><span>{ text }</span>
        </span>
    }
}

fn render_side_labels(cx: ViewContext<'_>, geometry: &Geometry, line: PartitionLine) -> Html {
    let groups = cx.state.partition_groups();
    let label = |stores: &Vec<StoreId>| {
        let spot = geometry.label_position(line, stores)?;
        let (x, y) = (spot.x.round(), spot.y.round());
        let place = format!("transform:translate({}px,{}px)", px(x), px(y));
        Some(render_side_summary(cx, stores, Some(place)))
    };
    let labels = groups.iter().flatten().filter_map(label);
    html! {
        <>
            <div class="partition-sides">{ for labels }</div>
            <p class="partition-release" role="status">
                { cx.tr("partition-release", [("links", count_cut_links(cx).into())]) }
                <kbd>{ "Shift" }</kbd>{ cx.t("partition-release-one-way") }
                <kbd>{ "Esc" }</kbd>{ cx.t("partition-release-cancel") }
            </p>
        </>
    }
}

/// How many working links the partition would block.
fn count_cut_links(cx: ViewContext<'_>) -> usize {
    let is_far = |store: &StoreId| cx.state.stage.partition.far_side.contains(store);
    let (far, near): (Vec<_>, Vec<_>) = cx.state.stores().into_iter().partition(is_far);
    let whole = |a: StoreId| near.iter().filter(move |b| !is_partitioned(cx, a, **b)).count();
    far.into_iter().map(whole).sum()
}

fn render_selection_preview(cx: ViewContext<'_>) -> Html {
    let groups = cx.state.partition_groups();
    let is_empty = cx.state.stage.partition.far_side.is_empty();
    let isolated = cx.state.default_isolated_store().filter(|_| is_empty);
    let is_disabled = groups.is_none() && isolated.is_none();
    let apply = match isolated {
        Some(store) => format!("{} {store}", cx.t("action-isolate")),
        None => cx.t("partition-apply"),
    };
    html! {
        <div class="partition-preview" role="status">
            if let Some(groups) = &groups {
                { for groups.iter().map(|stores| render_side_summary(cx, stores, None)) }
            } else {
                <span class="wp-hint">{ cx.t("partition-hint") }</span>
            }
            <button type="button" class="btn primary sm" data-testid="partition-apply"
                aria-disabled={bool_attr(is_disabled)}
                onclick={on_click(cx, NetworkMsg::Partition { one_way: false })}>
                { apply }<kbd>{ "Enter" }</kbd>
            </button>
            <button type="button" class="btn sm" data-testid="partition-one-way"
                aria-disabled={bool_attr(is_disabled)} title={cx.t("partition-one-way-explained")}
                onclick={on_click(cx, NetworkMsg::Partition { one_way: true })}>
                { cx.t("partition-one-way") }
            </button>
            <button type="button" class="btn sm" data-testid="partition-cancel"
                onclick={on_click(cx, Msg::Network(NetworkMsg::SelectTool(Tool::Select)))}>
                { cx.t("partition-cancel") }<kbd>{ "Esc" }</kbd>
            </button>
        </div>
    }
}
