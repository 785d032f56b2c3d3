//! The stage: the stores in their ring, the links between them, and the messages in flight.

pub mod dial;
pub mod gauge;
pub mod header;
pub mod joint;
pub mod links;
pub mod partition;
pub mod past;
pub mod store_card;

use web_sys::Element;
use yew::prelude::*;

use crate::{
    platform::measure,
    state::{
        geometry::{COMPACT_LAYOUT_THRESHOLD, Point},
        is_alive,
        message::{name, parse_name},
        page::Tool,
    },
    update::{MessageMsg, Msg, NetworkMsg, StoreMsg},
    view::context::ViewContext,
};

/// Renders the stage.
pub fn render_stage(cx: ViewContext<'_>) -> Html {
    let geometry = cx.state.geometry();
    let is_split = !geometry.islands.is_empty();
    let tool = cx.state.stage.partition.tool;
    let (is_partitioning, is_choosing) = (tool == Tool::Partition, tool == Tool::Voters);
    let crowded = geometry.places.len() > COMPACT_LAYOUT_THRESHOLD;
    let has_gauge = !is_split && !is_partitioning;
    let is_drawing = cx.state.stage.partition.line.is_some();
    // Runs of the user's servers are always replays, so do not apply the style for past states.
    let is_past = cx.state.past.is_some() && cx.state.lab_run.is_none();
    html! {
        <main id="stage" class={classes!(
            "stage", cx.state.is_opening_run().then_some("is-opening"),
            is_split.then_some("is-torn"), is_partitioning.then_some("is-partitioning"),
            is_choosing.then_some("is-choosing"),
            crowded.then_some("is-crowded"), is_past.then_some("is-past")
        )} aria-label={cx.t("stage-label")} onclick={cx.on(StoreMsg::Select(None))}
            onpointerdown={pointer_listener(cx, |at, _|
                Some(Msg::Network(NetworkMsg::StartLine(at))))}
            onpointermove={pointer_listener(cx, move |at, event| match event.buttons() {
                // The mouse button was released outside the stage, so cancel the partition line.
                0 => is_drawing.then_some(Msg::Network(NetworkMsg::CancelLine)),
                _ => Some(Msg::Network(NetworkMsg::MoveLine(at))),
            })}
            onpointerup={pointer_listener(cx, |_, event| {
                let one_way = event.shift_key();
                Some(Msg::Network(NetworkMsg::EndLine { one_way }))
            })}
            onpointercancel={pointer_listener(cx, |_, _|
                Some(Msg::Network(NetworkMsg::CancelLine)))}>
            <h1 class="heard">{ cx.t("brand-name") }</h1>
            <svg class="stage-svg" role="img" aria-label={describe_stage(cx)}>
                { partition::render_side_shading(cx, &geometry) }
                { joint::render_voter_set_bands(cx, &geometry) }
                { links::render_background(&geometry) }
                { links::render_links(cx, &geometry) }
                if has_gauge { { gauge::render_background(cx, &geometry) } }
                // The painter draws the messages in flight into this group.
                <g id="messages" data-picked={cx.state.selected_message().map(name)}
                    onclick={(!is_partitioning).then(|| on_message_click(cx))}></g>
                if has_gauge { { gauge::render_gauge(cx, &geometry) } }
                { partition::render_line(cx) }
            </svg>
            { for geometry.places.iter()
                .map(|place| store_card::render_store(cx, &geometry, *place)) }
            { header::render_wiped_voters(cx, &geometry) }
            { header::render_island_labels(cx, &geometry) }
            if !cx.state.setup.embed { { header::render_title(cx) } }
            if is_partitioning { { partition::render_preview(cx, &geometry) } }
            if is_choosing { { joint::render_preview(cx) } }
            if !cx.state.window.small && !cx.state.setup.embed && cx.state.lab_run.is_none() {
                { header::render_legend(cx) }
            }
            { past::render_time_travel_bar(cx) }
        </main>
    }
}

/// Renders the non-interactive stage for one of two compared runs.
pub fn render_compared_stage(cx: ViewContext<'_>) -> Html {
    let geometry = cx.state.geometry();
    html! {
        <div class="stage cp-stage" inert=true>
            <svg class="stage-svg" role="img" aria-label={describe_stage(cx)}>
                { links::render_background(&geometry) }{ links::render_links(cx, &geometry) }
            </svg>
            { for geometry.places.iter()
                .map(|place| store_card::render_store(cx, &geometry, *place)) }
        </div>
    }
}

/// A click listener that selects the clicked message.
fn on_message_click(cx: ViewContext<'_>) -> Callback<MouseEvent> {
    let send = cx.send.clone();
    Callback::from(move |event: MouseEvent| {
        let target = event.target_dyn_into::<Element>();
        let message = target.and_then(|part| part.closest("[data-testid=message]").ok().flatten());
        let name = message.and_then(|message| message.get_attribute("data-name"));
        if let Some(picked) = name.and_then(|name| parse_name(&name)) {
            event.stop_propagation();
            send.emit(Msg::Message(MessageMsg::Select(picked)));
        }
    })
}

/// A pointer listener for drawing the partition line. It calls `msg` with the pointer's position on
/// the stage. It does not check the selected tool, which may have changed since the last render.
fn pointer_listener(
    cx: ViewContext<'_>,
    msg: impl Fn(Point, &PointerEvent) -> Option<Msg> + 'static,
) -> Callback<PointerEvent> {
    let send = cx.send.clone();
    Callback::from(move |event: PointerEvent| {
        let Some(stage) = measure::area_by_id("stage") else {
            return;
        };
        let (at, edge) = (measure::pointer_position(&event), stage.corner);
        let at = Point::new(at.x - edge.x, at.y - edge.y);
        if let Some(msg) = msg(at, &event) {
            send.emit(msg);
        }
    })
}

/// Describes the state of the cluster on the stage in one sentence.
#[must_use]
pub fn describe_stage(cx: ViewContext<'_>) -> String {
    let state = cx.state;
    let stores = state.stores().len();
    let all = state.frame.iter().flat_map(|frame| &frame.stores);
    let down = all.filter(|store| !is_alive(&store.status)).count();
    let leader = describe_leader(cx);
    let cut = if state.active_partition().len() > 1 {
        cx.tr("stage-cut", [("groups", state.active_partition().len().into())])
    } else {
        String::new()
    };
    let summary = cx.tr("stage-summary", [("stores", stores.into()), ("down", down.into())]);
    format!("{summary} {leader} {cut}").trim_end().to_owned()
}

/// Describes the current leader in one sentence, for screen readers.
#[must_use]
pub fn describe_leader(cx: ViewContext<'_>) -> String {
    match cx.state.leader() {
        Some(leader) => cx.tr(
            "stage-leader",
            [
                ("store", leader.id.to_string().into()),
                ("term", leader.term.get().to_string().into()),
            ],
        ),
        None => cx.t("stage-no-leader"),
    }
}
