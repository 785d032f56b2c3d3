//! The background of the stage: the ring, the islands, the partition lines and the links.

use types::{
    frame::ProcessStatus, id::StoreId, link::LinkPlan, permission::Permission, raft::Role,
};
use yew::prelude::*;

use crate::{
    platform::measure,
    state::{
        decimals::px,
        geometry::{Geometry, LANE_OFFSET, Point},
        links::Links,
        page::{Overlay, Tool},
    },
    update::Msg,
    view::{
        context::{Ui, ViewContext, bool_attr},
        memo::PureComponent,
        overlay::link,
        stage::dial::is_partitioned,
    },
};

/// Renders the ring of stores or, during a partition, the separated groups and the lines between
/// them.
pub fn render_background(geometry: &Geometry) -> Html {
    if geometry.islands.is_empty() {
        let reach = |radius: f64| px(radius + 14.0);
        return html! {
            <ellipse class="orbit" cx={px(geometry.center.x)}
                cy={px(geometry.center.y)}
                rx={reach(geometry.radius.x)} ry={reach(geometry.radius.y)} />
        };
    }
    let round = if geometry.room.small { "24" } else { "56" };
    let island = |island: &crate::state::geometry::Island| {
        html! {
            <rect class="island" x={px(island.x)} y={px(island.y)}
                width={px(island.width)} height={px(island.height)}
                rx={round} />
        }
    };
    let top = geometry.islands.first().map_or(0.0, |island| island.y);
    let height = geometry.islands.first().map_or(0.0, |island| island.height);
    let partition = |x: &f64| {
        html! {
            <g class="partition" data-testid="partition">
                <rect x={px(x - 7.0)} y={px(top - 8.0)} width="14"
                    height={px(height + 16.0)} rx="4" />
            </g>
        }
    };
    html! {
        <>
            { for geometry.islands.iter().map(island) }
            { for geometry.partitions.iter().map(partition) }
        </>
    }
}

/// Renders one link for each pair of stores.
pub fn render_links(cx: ViewContext<'_>, geometry: &Geometry) -> Html {
    let stores = cx.state.stores();
    let (mut lines, mut labels) = (Vec::new(), Vec::new());
    for (at, a) in stores.iter().enumerate() {
        for b in &stores[at + 1..] {
            lines.extend(Link::new(cx, geometry, *a, *b).map(|link| cx.memo(link)));
            labels.extend(render_override_labels(cx, geometry, *a, *b));
        }
    }
    html! { <><g class="links">{ for lines }</g>{ for labels }</> }
}

/// The distance from a link to its label, in pixels. It keeps the label clear of moving messages.
const LABEL_OFFSET: f64 = 4.0 * LANE_OFFSET;

/// Renders labels for the overridden properties of the link between `a` and `b`. Each direction's
/// label is near its sender. If both directions are the same, they share one label.
fn render_override_labels(
    cx: ViewContext<'_>,
    geometry: &Geometry,
    a: StoreId,
    b: StoreId,
) -> Vec<Html> {
    let [there, back] = [(a, b), (b, a)].map(|way| cx.state.link_override(way));
    let is_same = there == back;
    let label = |from: StoreId, to: StoreId, plan: Option<LinkPlan>| {
        let mut text = link::describe_overrides(cx, plan?);
        let (begin, end) = geometry.link_ends(from, to, LABEL_OFFSET)?;
        // A small stage has no gauge in its center, so the label can go in the middle of the link.
        // It has room for only one property.
        let share = if geometry.room.small { 0.5 } else { 0.3 };
        text.truncate(if geometry.room.small { 1 } else { text.len() });
        let at = begin.lerp(end, share);
        let text = text.join(" · ");
        let text = match end.x < begin.x {
            _ if is_same => text,
            true => format!("← {text}"),
            false => format!("{text} →"),
        };
        Some(html! {
            <text class="link-own" data-testid="link-own" data-from={from.get().to_string()}
                data-to={to.get().to_string()} x={px(at.x)} y={px(at.y + 4.0)}>{ text }</text>
        })
    };
    let back = back.filter(|_| !is_same);
    [label(a, b, there), label(b, a, back)].into_iter().flatten().collect()
}

#[derive(PartialEq)]
struct Link {
    stores: (StoreId, StoreId),
    ends: (Point, Point),
    class: &'static str,
    /// The blocked directions, as an attribute value.
    lost: &'static str,
    is_cut: bool,
    can_change: bool,
}

impl Link {
    fn new(cx: ViewContext<'_>, geometry: &Geometry, a: StoreId, b: StoreId) -> Option<Self> {
        let ends = geometry.link_ends(a, b, 0.0)?;
        let cut = is_partitioned(cx, a, b);
        let to_cut = cx.state.stage.partition.tool == Tool::Partition
            && cx.state.stage.partition.far_side.contains(&a)
                != cx.state.stage.partition.far_side.contains(&b);
        let leads = [(a, b), (b, a)].into_iter().any(|(id, other)| {
            cx.state.store(id).is_some_and(|store| {
                store.peer.is_some()
                    && store.role == Role::Leader
                    && matches!(store.status, ProcessStatus::Up | ProcessStatus::Late)
                    && cx.state.voters_seen_by(store).contains(&other)
            })
        });
        let down = [a, b].into_iter().any(|id| {
            cx.state.store(id).is_none_or(|store| {
                !matches!(store.status, ProcessStatus::Up | ProcessStatus::Late)
            })
        });
        let blocked = cx.state.blocked_links();
        let there = blocked.contains(&(a, b));
        let back = blocked.contains(&(b, a));
        let class = match (cut, to_cut, down, leads) {
            (true, ..) => "link is-cut",
            _ if there || back => "link is-blocked",
            (_, true, ..) => "link to-cut",
            (_, _, true, _) => "link is-off",
            (_, _, _, true) => "link is-lead",
            _ => "link",
        };
        let lost = match (there, back) {
            (true, true) => "both",
            (true, false) => "there",
            (false, true) => "back",
            (false, false) => "",
        };
        let can_change = cx.state.stage.partition.tool == Tool::Select
            && cx.state.lab_run.is_none()
            && cx.state.setup.options.allows(Permission::Messages);
        Some(Self { stores: (a, b), ends, class, lost, is_cut: cut, can_change })
    }
}

impl PureComponent for Link {
    fn render(&self, cx: Ui<'_>) -> Html {
        let ((a, b), (from, to), lost) = (self.stores, self.ends, self.lost);
        let open = cx.send.reform(move |event: MouseEvent| {
            event.stop_propagation();
            let at = measure::pointer_position(&event);
            Msg::Open(Overlay::LinkMenu(Links::Both(a, b), at.x, at.y))
        });
        let path = format!("M{} {}L{} {}", px(from.x), px(from.y), px(to.x), px(to.y));
        html! {
            <>
                if self.can_change {
                    <path class="link-hit" data-testid="link-hit" data-from={a.get().to_string()}
                        data-to={b.get().to_string()} d={path.clone()} onclick={open} />
                }
                <path class={self.class} data-testid="link" data-from={a.get().to_string()}
                    data-to={b.get().to_string()} data-cut={bool_attr(self.is_cut)}
                    data-lost={lost} d={path} />
                if lost == "there" { { render_arrow(to, from) } }
                if lost == "back" { { render_arrow(from, to) } }
            </>
        }
    }
}

/// Renders an arrow in the middle of a one-way link, pointing in the direction that still works.
fn render_arrow(from: Point, to: Point) -> Html {
    let middle = from.lerp(to, 0.5);
    let angle = (to.y - from.y).atan2(to.x - from.x).to_degrees();
    html! {
        <path class="one-way" d="M-5 -5L6 0L-5 5z"
            transform={format!("translate({} {}) rotate({})",
                px(middle.x), px(middle.y), px(angle))} />
    }
}
