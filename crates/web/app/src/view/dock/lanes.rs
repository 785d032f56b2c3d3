//! The timeline: a lane for each store, aligned with the rows of the log beside it.
//!
//! An event is drawn at `x = (time − origin) · scale`. In the live view, the painter scrolls the
//! content so that the current time stays at the right edge. The origin rarely changes, so most
//! elements do not need to be re-rendered.

use protocol::Goal;
use types::{
    frame::{Frame, StoreFrame},
    id::StoreId,
    raft::{MessageKind, Role, Term},
    time::VirtualTime,
};
use yew::prelude::*;

use crate::{
    i18n::format::format_seconds,
    motion::Flight,
    platform::measure,
    state::{
        decimals::{decimals, px},
        message_filter::MessageFilter,
        timeline::{ProcessState, RegionRole, Track},
        viewport::{ViewportChange, tick_interval},
    },
    update::{DockMsg, Msg, PastMsg},
    view::{
        button::icon_button,
        context::{Ui, ViewContext, bool_attr, term_class},
        dock::{load, log, marks},
        memo::PureComponent,
        select::Select,
    },
};

/// How far the drawn area extends to the left of the origin, in pixels.
const DRAWN_WIDTH_LEFT_PX: f64 = 1_800.0;
/// The origin advances in steps of this many pixels as virtual time passes.
const ORIGIN_STEP: f64 = 800.0;
/// How far ongoing states extend to the right of the origin, in pixels. The right edge clips them.
const DRAWN_WIDTH_RIGHT_PX: f64 = ORIGIN_STEP + 160.0;
/// The height of the axis and the row of leaders, in pixels.
const HEADER_HEIGHT: f64 = 36.0;
/// The width of the playhead's time label including its margin, in pixels.
const TIME_LABEL_WIDTH: f64 = 64.0;
/// The minimum distance from a labeled tick to the playhead, in pixels.
const MIN_TICK_LABEL_GAP: f64 = 48.0;
/// Below these scales, in pixels per second, heartbeats and other messages are not drawn.
const MIN_HEARTBEAT_SCALE: f64 = 120.0;
const MIN_MESSAGE_SCALE: f64 = 40.0;

/// The visible part of the timeline and its coordinate mapping.
pub(super) struct View<'a> {
    frame: &'a Frame,
    edge: VirtualTime,
    origin: VirtualTime,
    /// Whether the timeline scrolls to keep the current time at its right edge.
    is_live: bool,
    scale: f64,
    lane: f64,
}

impl<'a> View<'a> {
    fn new(cx: ViewContext<'a>) -> Option<Self> {
        let frame = cx.state.frame.as_deref()?;
        let viewport = cx.state.dock.viewport;
        let scale = viewport.scale(cx.state.speed());
        let stride = (ORIGIN_STEP / scale * 1e6) as u64;
        let live = || VirtualTime::new(frame.now.get() / stride * stride);
        let past = cx.state.past.as_ref().map(|past| past.live.now);
        let end = viewport.end().or(past);
        Some(Self {
            frame,
            edge: end.unwrap_or(frame.now),
            origin: end.unwrap_or_else(live),
            is_live: end.is_none(),
            scale,
            lane: log::row_height(cx),
        })
    }

    /// The x coordinate of an instant, in pixels.
    pub(super) fn x(&self, at: VirtualTime) -> f64 {
        x_coordinate(at, self.origin, self.scale)
    }

    /// The left and right x coordinates of a time span, clipped to the drawn area. If `end` is
    /// `None`, the span is still ongoing.
    fn visible_span(&self, begin: VirtualTime, end: Option<VirtualTime>) -> Option<(f64, f64)> {
        let left = self.x(begin).max(-DRAWN_WIDTH_LEFT_PX);
        let right = end.map_or(DRAWN_WIDTH_RIGHT_PX, |end| self.x(end)).min(DRAWN_WIDTH_RIGHT_PX);
        (right > left).then_some((left, right))
    }

    /// The y coordinate of the center of a store's lane.
    pub(super) fn y(&self, store: StoreId) -> Option<f64> {
        let mut stores = self.frame.stores.iter();
        let at = stores.position(|one| one.id == store)?;
        Some(HEADER_HEIGHT + at as f64 * self.lane + self.lane / 2.0 - 3.0)
    }

    /// Whether the playhead's time label would overlap the one at the right edge.
    fn is_playhead_near_edge(&self, cx: ViewContext<'_>) -> bool {
        let distance = self.x(self.edge) - self.x(self.frame.now);
        cx.state.past.is_some() && (0.0..TIME_LABEL_WIDTH).contains(&distance)
    }

    /// Whether `at` lies within the drawn area.
    pub(super) fn is_drawn(&self, at: VirtualTime) -> bool {
        (-DRAWN_WIDTH_LEFT_PX..=DRAWN_WIDTH_RIGHT_PX).contains(&self.x(at))
    }
}

fn x_coordinate(at: VirtualTime, origin: VirtualTime, scale: f64) -> f64 {
    (at.get() as f64 - origin.get() as f64) / 1e6 * scale
}

/// Renders the scroll and zoom buttons, the message filter, and a note if some messages are missing
/// from the timeline.
pub fn render_controls(cx: ViewContext<'_>) -> Html {
    let controls = cx.memo(Controls {
        is_incomplete: !cx.state.history.timeline.has_all_messages(),
        live_button: render_live_button(cx),
    });
    html! { <>{ controls }{ render_message_filter(cx) }</> }
}

/// Renders the dropdown that limits the timeline to one type of message.
pub fn render_message_filter(cx: ViewContext<'_>) -> Html {
    let onchange = cx.on_change(|key| {
        DockMsg::MessageFilter(MessageFilter::ALL.into_iter().find(|one| one.key() == key))
    });
    let option =
        |one: MessageFilter| html! { <option value={one.key()}>{ cx.t(one.key()) }</option> };
    html! {
        <Select id="timeline-filter" class="in fd-by" label={cx.t("timeline-filter")}
            value={cx.state.dock.message_filter.map_or("", MessageFilter::key)} {onchange}>
            <option value="">{ cx.t("timeline-all-messages") }</option>
            { for MessageFilter::ALL.into_iter().map(option) }
        </Select>
    }
}

#[derive(PartialEq)]
struct Controls {
    is_incomplete: bool,
    live_button: Html,
}

impl PureComponent for Controls {
    fn render(&self, cx: Ui<'_>) -> Html {
        let button =
            |id: &'static str, icon_name: &'static str, key: &str, change: ViewportChange| {
                let msg = DockMsg::Viewport(change);
                icon_button(cx, "ib sm", id, icon_name, cx.t(key), msg)
            };
        let back = ViewportChange::Back(240.0);
        let zoom = |by| ViewportChange::Zoom(by, 0.0);
        let note = self.is_incomplete.then(|| cx.t("timeline-too-fast"));
        html! {
            <>
                <span class="dk-sub grow" title={note.clone()}>{ note }</span>
                <span class="ln-tools" role="group" aria-label={cx.t("timeline-view")}>
                    { button("timeline-back", "earlier", "timeline-back", back) }
                    { button("timeline-smaller", "minus", "timeline-smaller", zoom(0.5)) }
                    { button("timeline-larger", "plus", "timeline-larger", zoom(2.0)) }
                    { self.live_button.clone() }
                </span>
            </>
        }
    }
}

/// Renders the button that scrolls the timeline back to the current time.
fn render_live_button(cx: ViewContext<'_>) -> Html {
    cx.memo(LiveButton {
        is_pressed: cx.state.dock.viewport.end().is_none(),
        is_disabled: cx.state.dock.viewport.is_default(),
        is_recording: cx.state.shows_recording(),
    })
}

#[derive(PartialEq)]
struct LiveButton {
    is_pressed: bool,
    is_disabled: bool,
    is_recording: bool,
}

impl PureComponent for LiveButton {
    fn render(&self, cx: Ui<'_>) -> Html {
        html! {
            <button type="button" class="btn sm ln-live" data-testid="timeline-live"
                aria-pressed={bool_attr(self.is_pressed)} disabled={self.is_disabled}
                onclick={cx.on(DockMsg::Viewport(ViewportChange::Live))}>
                { cx.t(if self.is_recording { "timeline-end" } else { "timeline-live" }) }
            </button>
        }
    }
}

/// Renders the timeline's lanes.
pub fn render_lanes(cx: ViewContext<'_>) -> Html {
    let Some(view) = View::new(cx) else {
        return html! { <p class="empty">{ cx.t("log-empty") }</p> };
    };
    let bottom = HEADER_HEIGHT + view.frame.stores.len() as f64 * view.lane;
    let height = bottom + load::graphs_height(cx);
    let is_live = view.is_live;
    let origin = is_live.then(|| view.origin.get().to_string());
    let content = html! {
        // The painter translates this group between frames.
        <g id="lanes-ground" data-origin={origin} data-scale={decimals(view.scale, 4)}>
            { render_timeline_layers(cx, &view, height) }
            { load::render_graphs(cx, &view, bottom) }
            { render_playhead(cx, &view, height) }
            { marks::render_key_event_markers(cx, &view) }
        </g>
    };
    html! {
        <div class="lanes"
            style={format!("--lane:{}px;--load:{}px", px(view.lane), px(load::graphs_height(cx)))}>
            <div class="lm-labels">
                { for view.frame.stores.iter().map(|store| log::render_row_label(cx, store)) }
                { load::render_current_values(cx) }
            </div>
            <div id="lanes" class={classes!("ln-body", (!is_live).then_some("is-past"))}
                data-testid="timeline" role="group" aria-label={cx.t("timeline-title")}
                tabindex="0" onwheel={on_wheel(cx)} onkeydown={on_keydown(cx)}
                onpointerdown={cx.on(DockMsg::Viewport(ViewportChange::Grab))}
                onpointermove={on_drag(cx, &view)} onclick={seek_on_click(cx, &view)}>
                <div class="ln-clip">
                    { render_svg_container(cx, height, content) }
                    { load::render_graph_titles(cx, bottom) }
                    { render_current_leader(cx, &view) }
                </div>
                if is_live {
                    // The painter updates this element with the current time between frames.
                    <b id="lanes-now" class="ln-now"></b>
                } else if !view.is_playhead_near_edge(cx) {
                    <span class="ln-now">{ format_seconds(view.edge.get()) }</span>
                }
                if !is_live && cx.state.window.small { { render_live_button(cx) } }
            </div>
        </div>
    }
}

/// An SVG element that fills the timeline, with x = 0 at its right edge.
fn render_svg_container(cx: ViewContext<'_>, height: f64, content: Html) -> Html {
    html! {
        <svg width="100%" height={px(height)} role="img" aria-label={cx.t("timeline-aria")}>
            <g class="ln-origin">{ content }</g>
        </svg>
    }
}

/// Draws the axis, leader bands, lanes, messages and marks.
fn render_timeline_layers(cx: ViewContext<'_>, view: &View<'_>, height: f64) -> Html {
    let axis = Axis {
        origin: view.origin,
        scale: view.scale,
        height,
        labeled: (!view.is_live).then_some([view.frame.now, view.edge]),
    };
    let [below, above] = render_messages(cx, view);
    html! {
        <>
            { cx.memo(axis) }
            { render_leader_bands(cx, view) }
            { below }
            { for view.frame.stores.iter().map(|store| render_lane(cx, view, store)) }
            { above }
            { marks::render_marks(cx, view) }
        </>
    }
}

/// Renders the lanes of one run in the comparison view. Vertical lines mark the playhead and the
/// first difference between the runs.
pub fn render_compared_lanes(cx: ViewContext<'_>, difference: Option<VirtualTime>) -> Html {
    let Some(view) = View::new(cx) else {
        return Html::default();
    };
    let height = HEADER_HEIGHT + view.frame.stores.len() as f64 * view.lane;
    let line = |at: VirtualTime| format!("M{} 0V{}", px(view.x(at)), px(height));
    let content = html! {
        <>
            { render_timeline_layers(cx, &view, height) }
            <path class="cp-now" d={line(view.frame.now)} />
            if let Some(at) = difference { <path class="cp-line" d={line(at)} /> }
        </>
    };
    html! {
        <div class="lanes" style={format!("--lane:{}px;height:{}px", px(view.lane), px(height))}>
            <div class="lm-labels">
                { for view.frame.stores.iter().map(|store| log::render_row_label(cx, store)) }
            </div>
            <div class="ln-body is-past">
                <div class="ln-clip">{ render_svg_container(cx, height, content) }</div>
            </div>
        </div>
    }
}

/// The distance from the pointer to the timeline's right edge, in pixels.
fn distance_to_right_edge(event: &MouseEvent) -> f64 {
    let lanes = measure::area_by_id("lanes");
    let right = lanes.map_or(0.0, |lanes| lanes.corner.x + lanes.size.x);
    (right - measure::pointer_position(event).x).max(0.0)
}

/// A wheel listener that zooms around the pointer or scrolls the timeline.
fn on_wheel(cx: ViewContext<'_>) -> Callback<WheelEvent> {
    cx.send.reform(|event: WheelEvent| {
        let (across, down) = (event.delta_x(), event.delta_y());
        if event.shift_key() || across.abs() > down.abs() {
            return Msg::Dock(DockMsg::Viewport(ViewportChange::Back(-(across + down))));
        }
        let part = down.clamp(-150.0, 150.0);
        let by = (900.0 - part) / (900.0 + part);
        DockMsg::Viewport(ViewportChange::Zoom(by, distance_to_right_edge(&event))).into()
    })
}

/// A key listener: the arrow keys scroll the timeline, and plus and minus zoom.
fn on_keydown(cx: ViewContext<'_>) -> Callback<KeyboardEvent> {
    let send = cx.send.clone();
    Callback::from(move |event: KeyboardEvent| {
        let change = match event.key().as_str() {
            "ArrowLeft" => ViewportChange::Back(80.0),
            "ArrowRight" => ViewportChange::Back(-80.0),
            "+" => ViewportChange::Zoom(2.0, 0.0),
            "-" => ViewportChange::Zoom(0.5, 0.0),
            "End" => ViewportChange::Live,
            _ => return,
        };
        event.prevent_default();
        send.emit(Msg::Dock(DockMsg::Viewport(change)));
    })
}

/// Returns a function that maps a mouse event to the virtual time under the pointer.
fn time_at_pointer(view: &View<'_>) -> impl Fn(&MouseEvent) -> VirtualTime + use<> {
    let (edge, scale) = (view.edge, view.scale);
    move |event| {
        VirtualTime::new(
            edge.get().saturating_sub((distance_to_right_edge(event) / scale * 1e6) as u64),
        )
    }
}

/// A pointer listener for dragging. Dragging the lanes scrolls the timeline, and dragging the axis
/// moves the playhead.
fn on_drag(cx: ViewContext<'_>, view: &View<'_>) -> Callback<PointerEvent> {
    let send = cx.send.clone();
    let instant = time_at_pointer(view);
    Callback::from(move |event: PointerEvent| {
        if event.buttons() & 1 == 0 || event.movement_x() == 0 {
            return;
        }
        let lanes = measure::area_by_id("lanes");
        let top = lanes.map_or(0.0, |lanes| lanes.corner.y);
        if measure::pointer_position(&event).y - top < HEADER_HEIGHT {
            send.emit(PastMsg::GoTo(Goal::Time(instant(&event))).into());
        } else {
            let change = ViewportChange::Back(f64::from(event.movement_x()));
            send.emit(DockMsg::Viewport(change).into());
        }
    })
}

/// A click listener that seeks to the time under the pointer, unless the click ends a drag.
fn seek_on_click(cx: ViewContext<'_>, view: &View<'_>) -> Callback<MouseEvent> {
    let instant = time_at_pointer(view);
    cx.send.reform(move |event: MouseEvent| Msg::Past(PastMsg::Click(instant(&event))))
}

/// Renders the playhead at the displayed time, and shades everything after it.
fn render_playhead(cx: ViewContext<'_>, view: &View<'_>, height: f64) -> Html {
    if cx.state.past.is_none() {
        return Html::default();
    }
    let x = view.x(view.frame.now);
    // Shift the time label left so that the right edge does not clip it.
    let tag = if view.is_playhead_near_edge(cx) { x.min(view.x(view.edge) - 28.0) } else { x };
    html! {
        <g class="ln-playhead" data-testid="playhead">
            <rect class="ln-future" x={px(x)} y="16"
                width={px((DRAWN_WIDTH_RIGHT_PX - x).max(0.0))}
                height={px(height - 16.0)} />
            <path d={format!("M{} 0V{}", px(x), px(height))} />
            <rect class="ln-tag" x={px(tag - 27.0)} width="54" height="16" rx="3" />
            <text x={px(tag)} y="12">{ format_seconds(view.frame.now.get()) }</text>
        </g>
    }
}

/// The time axis with its tick labels and vertical grid lines.
#[derive(PartialEq)]
struct Axis {
    origin: VirtualTime,
    scale: f64,
    height: f64,
    /// The times of the playhead and the right edge, or `None` while the timeline scrolls.
    labeled: Option<[VirtualTime; 2]>,
}

impl PureComponent for Axis {
    fn render(&self, _: Ui<'_>) -> Html {
        let x = |at| x_coordinate(at, self.origin, self.scale);
        let step = tick_interval(self.scale, 76.0);
        let digits = (6_usize).saturating_sub(step.ilog10() as usize).min(3);
        let first = (self.origin.get() as f64 - DRAWN_WIDTH_LEFT_PX / self.scale * 1e6).max(0.0)
            as u64
            / step;
        let count =
            ((DRAWN_WIDTH_LEFT_PX + DRAWN_WIDTH_RIGHT_PX) / self.scale * 1e6) as u64 / step + 2;
        let ticks = (first..=first + count).map(|nth| VirtualTime::new(nth * step));
        let ticks: Vec<VirtualTime> = ticks.filter(|at| x(*at) < DRAWN_WIDTH_RIGHT_PX).collect();
        let line = |at: &VirtualTime| format!("M{} 16V{}", px(x(*at)), px(self.height));
        let lines: String = ticks.iter().map(line).collect();
        let label = |at: &VirtualTime| {
            let text = format_seconds(at.get());
            let text = text[..text.len() - (3 - digits)].trim_end_matches('.').to_owned();
            html! { <text class="ln-tick" x={px(x(*at))} y="12">{ text }</text> }
        };
        // Omit tick labels that would overlap the time label of the playhead or the right edge.
        let is_free = |at: &&VirtualTime| {
            let is_near = |other| (x(**at) - x(other)).abs() < MIN_TICK_LABEL_GAP;
            self.labeled.is_none_or(|[now, edge]| !(is_near(now) || is_near(edge)))
        };
        html! {
            <>
                <path class="ln-grid" d={lines} />
                { for ticks.iter().filter(is_free).map(label) }
            </>
        }
    }
}

/// Renders a band above the lanes for each term's leader. Where bands overlap, the later term is
/// drawn on top.
fn render_leader_bands(cx: ViewContext<'_>, view: &View<'_>) -> Html {
    let bands = leader_bands(cx, view);
    let band = |(nth, leader): (usize, &LeaderBand)| {
        let (left, right) = leader.span;
        // A band that reaches the right edge is labeled by `render_current_leader` instead, so that
        // the label does not scroll.
        let room = leader.visible_width(&bands[nth + 1..]);
        let text = (!leader.reaches_edge).then(|| leader.band_label(cx, room));
        let text = text.flatten();
        html! {
            <g class={classes!("ln-term", term_class(leader.term))} data-testid="timeline-term"
                data-term={leader.term.get().to_string()}
                data-store={leader.store.get().to_string()}>
                <rect x={px(left)} y="18" width={px(right - left)}
                    height="14" />
                <text x={px(right - 6.0)} y="29">{ text }</text>
            </g>
        }
    };
    bands.iter().enumerate().map(band).collect()
}

/// Renders a fixed label for the leader band that reaches the right edge of the timeline.
fn render_current_leader(cx: ViewContext<'_>, view: &View<'_>) -> Html {
    let bands = leader_bands(cx, view);
    let newest = bands.last().filter(|band| band.reaches_edge);
    let width = |band: &LeaderBand| view.x(view.edge) - band.span.0;
    let named = newest.and_then(|band| Some((band, band.band_label(cx, width(band))?)));
    let Some((band, text)) = named else {
        return Html::default();
    };
    html! { <span class={classes!("ln-reign", term_class(band.term))}>{ text }</span> }
}

/// The period during which a store was the leader in one term.
struct LeaderBand {
    term: Term,
    store: StoreId,
    span: (f64, f64),
    /// Whether the band reaches the timeline's right edge.
    reaches_edge: bool,
}

impl LeaderBand {
    /// The uncovered width at the right end of this band, in pixels. The bands in `later` are drawn
    /// on top of it.
    fn visible_width(&self, later: &[Self]) -> f64 {
        let (left, right) = self.span;
        let over = later.iter().map(|one| one.span);
        over.filter(|(from, to)| *from < right && *to > left)
            .fold(right - left, |room, (_, to)| room.min((right - to).max(0.0)))
    }

    /// The band's label, shortened to fit `width` pixels, or `None` if no label fits.
    fn band_label(&self, cx: ViewContext<'_>, width: f64) -> Option<String> {
        let term = self.term.get().to_string();
        match width {
            width if width > 130.0 => Some(cx.tr(
                "timeline-leads",
                [("term", term.into()), ("store", self.store.to_string().into())],
            )),
            width if width > 32.0 => Some(format!("T{term}")),
            _ => None,
        }
    }
}

/// The visible leader bands, ordered by term.
fn leader_bands(cx: ViewContext<'_>, view: &View<'_>) -> Vec<LeaderBand> {
    let mut bands = Vec::new();
    for store in view.frame.stores.iter().map(|store| store.id) {
        let timeline = &cx.state.history.timeline;
        let track = timeline.role(view.frame.region.id, store);
        for (begin, end, role) in track.into_iter().flat_map(Track::spans) {
            // End the band early if the leader's store crashed or stopped.
            let died = timeline.first_down_time_since(store, begin);
            let end = end.into_iter().chain(died).min();
            if let RegionRole::Peer { role, term, .. } = *role
                && role == Role::Leader
                && let Some(span) = view.visible_span(begin, end)
            {
                let reaches_edge = end.is_none_or(|end| end > view.edge);
                bands.push(LeaderBand { term, store, span, reaches_edge });
            }
        }
    }
    bands.sort_by_key(|band| (band.term, band.store, band.reaches_edge));
    bands
}

/// Renders the lane that shows one store's history.
fn render_lane(cx: ViewContext<'_>, view: &View<'_>, store: &StoreFrame) -> Html {
    let timeline = &cx.state.history.timeline;
    let Some(y) = view.y(store.id) else {
        return Html::default();
    };
    let roles = timeline.role(view.frame.region.id, store.id);
    let roles = roles.into_iter().flat_map(Track::spans);
    let role = |(begin, end, role): (VirtualTime, Option<VirtualTime>, &RegionRole)| {
        let died = timeline.first_down_time_since(store.id, begin);
        let span = view.visible_span(begin, end.into_iter().chain(died).min())?;
        let (class, thickness) = role_style(role, view.lane);
        Some(render_lane_bar(class, thickness, y, span))
    };
    let states = timeline.process_history(store.id);
    let states = states.into_iter().flat_map(Track::spans);
    let process = |(begin, end, state): (VirtualTime, Option<VirtualTime>, &ProcessState)| {
        let class = match state {
            ProcessState::Running => return None,
            ProcessState::Paused => "ln-paused",
            ProcessState::Starting => "ln-starts",
            ProcessState::Down => "ln-down",
        };
        let (left, right) = view.visible_span(begin, end)?;
        let dots = (*state == ProcessState::Down).then(|| {
            let path = format!("M{} {}H{}", px(left + 4.0), px(y), px(right));
            html! { <path class="ln-dots" d={path} /> }
        });
        let bar = render_lane_bar(classes!(class), view.lane / 2.0, y, (left, right));
        Some(html! { <>{ bar }{ dots }</> })
    };
    html! {
        <g data-testid="lane" data-store={store.id.get().to_string()}>
            { for roles.filter_map(role) }
            { for states.filter_map(process) }
        </g>
    }
}

/// The CSS classes and the thickness of the bar that represents `role`.
fn role_style(role: &RegionRole, lane: f64) -> (Classes, f64) {
    match role {
        RegionRole::Unknown => (classes!("ln-gap"), lane / 2.0),
        RegionRole::None => (classes!("ln-none"), 1.0),
        RegionRole::Peer { term, is_learner, role } => {
            let (class, thickness) = match role {
                _ if *is_learner => ("ln-learner", 8.0),
                Role::Leader => ("ln-leader", lane / 2.0),
                Role::Candidate => ("ln-candidate", lane / 2.0),
                Role::PreCandidate => ("ln-pre", lane / 2.0 - 4.0),
                Role::Follower => ("ln-follower", 5.0),
            };
            (classes!(class, term_class(*term)), thickness)
        }
    }
}

fn render_lane_bar(class: Classes, thickness: f64, y: f64, (left, right): (f64, f64)) -> Html {
    html! {
        <rect {class} x={px(left)} y={px(y - thickness / 2.0)}
            width={px((right - left).max(1.0))} height={px(thickness)} />
    }
}

/// Returns the index into `STROKE_CLASSES` for a message kind, and the minimum scale at which such
/// messages are drawn.
const fn message_line_style(kind: MessageKind) -> (usize, f64) {
    match kind {
        MessageKind::Append => (0, MIN_MESSAGE_SCALE),
        MessageKind::PreVote
        | MessageKind::PreVoteResponse
        | MessageKind::RequestVote
        | MessageKind::RequestVoteResponse => (1, MIN_MESSAGE_SCALE),
        MessageKind::Snapshot | MessageKind::Chunk => (2, MIN_MESSAGE_SCALE),
        _ => (3, MIN_HEARTBEAT_SCALE),
    }
}

const STROKE_CLASSES: [&str; 4] = ["m-append", "m-vote", "m-snapshot", "m-other"];

/// SVG path data for many messages.
#[derive(Default)]
struct Paths {
    lines: [String; 4],
    arrived: String,
    lost: String,
}

/// Renders all messages as a few SVG paths: one per line style, one for arrivals and one for
/// losses. Messages from incomplete frames are faded. Workload messages would hide the roles, so
/// they are returned as a separate first layer, which is drawn behind the lanes.
fn render_messages(cx: ViewContext<'_>, view: &View<'_>) -> [Html; 2] {
    let [mut all, mut some, mut busy]: [Paths; 3] = Default::default();
    let timeline = &cx.state.history.timeline;
    for trace in timeline.traces() {
        let flight = &trace.flight;
        let (line, from) = message_line_style(flight.message.kind);
        // A filter leaves few enough messages to draw them at any scale.
        let is_shown = match cx.state.dock.message_filter {
            Some(filter) => filter.matches(flight.message.kind),
            None => view.scale >= from,
        };
        let span = is_shown.then(|| line_endpoints(view, flight));
        let Some((a, b)) = span.flatten() else {
            continue;
        };
        let is_routine = matches!(line, 0 | 3) && !flight.is_lost;
        let paths = match trace.is_complete {
            _ if is_routine && timeline.has_workload_at(flight.message.sent) => &mut busy,
            true => &mut all,
            false => &mut some,
        };
        push_point(&mut paths.lines[line], 'M', a);
        push_point(&mut paths.lines[line], 'L', b);
        if flight.is_lost {
            push_point(&mut paths.lost, 'M', (b.0 - 3.0, b.1 - 3.0));
            paths.lost.push_str("l6 6m0 -6l-6 6");
        } else if flight.end.is_some() && line < 3 {
            push_point(&mut paths.arrived, 'M', b);
            paths.arrived.push_str("h0");
        }
    }
    let above = html! {
        <>
            <g class="ln-msgs is-some">{ some.render() }</g>
            <g class="ln-msgs" data-testid="timeline-messages">{ all.render() }</g>
        </>
    };
    [html! { <g class="ln-msgs is-load">{ busy.render() }</g> }, above]
}

/// Appends an SVG path command. It runs thousands of times per frame, so it does not allocate.
fn push_point(path: &mut String, command: char, (x, y): (f64, f64)) {
    path.push(command);
    path.push_str(&px(x));
    path.push(' ');
    path.push_str(&px(y));
}

impl Paths {
    fn render(self) -> Html {
        let line = |(class, way): (&'static str, String)| html! { <path {class} d={way} /> };
        html! {
            <>
                { for STROKE_CLASSES.into_iter().zip(self.lines).map(line) }
                <path class="m-arrived" d={self.arrived} />
                <path class="m-lost" d={self.lost} />
            </>
        }
    }
}

/// Where the line of a message starts and ends. The line of a lost message ends halfway.
fn line_endpoints(view: &View<'_>, flight: &Flight) -> Option<((f64, f64), (f64, f64))> {
    let message = &flight.message;
    let held = message.held.map(|held| held.since);
    let end = flight.end.or(held).unwrap_or(message.due);
    let (from, to) = (view.y(message.from)?, view.y(message.to)?);
    let share = if flight.is_lost || held.is_some() { 0.5 } else { 1.0 };
    let is_seen = view.is_drawn(message.sent) || view.is_drawn(end);
    let (a, b) = (view.x(message.sent), view.x(end));
    is_seen.then_some(((a, from), (b, from + (to - from) * share)))
}
