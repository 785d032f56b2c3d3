//! Animates the messages, timers and clock on the stage and the timeline.
//!
//! Positions are functions of virtual time, computed by [`crate::motion`] and
//! [`crate::state::geometry`]. For each frame from the cluster, the painter starts browser
//! animations that end at that frame's time, so no script runs until the next frame arrives.
//! Nothing is animated while virtual time is paused or the cluster is steady. The painter changes
//! only nodes and attributes that no component renders.

mod flow_lines;
mod message_shape;

use std::collections::HashMap;

use types::{
    frame::{Frame, LOST_RETENTION_US, LossReason, LostMessage},
    id::{RegionId, StoreId},
    time::VirtualTime,
};
use web_sys::Element;

use crate::{
    i18n::{format::format_seconds, variants},
    motion::{Flight, MessageKey, Motion, Play, key, progress, snap_progress},
    platform::{
        animate::{Animation, Span, animate},
        browser,
    },
    state::{
        decimals::{decimals, px},
        geometry::{Geometry, LANE_OFFSET, Point},
        message::name,
    },
    view::context::bool_attr,
};

/// The elapsed fraction above which a timer is drawn as about to expire.
const EXPIRY_WARNING_FRACTION: f64 = 0.78;
/// How long a message's flash takes to fade, in real milliseconds.
const FLASH_FADE_MS: f64 = 200.0;
/// Maximum number of lost messages marked at once.
const MAX_LOST_MARKS: usize = 40;
/// How long a message counts as new, in virtual microseconds.
const NEW_MESSAGE_AGE_US: u64 = 1_000;

/// The straight path of a message between the edges of two stores' circles.
#[derive(Debug, Clone, Copy, PartialEq)]
struct MessagePath {
    from: Point,
    to: Point,
    length: f64,
    angle: f64,
}

impl MessagePath {
    fn new((from, to): (Point, Point)) -> Self {
        let length = from.distance(to).max(1.0);
        let angle = (to.y - from.y).atan2(to.x - from.x);
        Self { from, to, length, angle }
    }

    /// SVG path data for a horizontal line of the path's length, starting at the origin.
    fn svg_path_data(self) -> String {
        format!("M0 0H{}", px(self.length))
    }

    /// The SVG transform that moves the line from `svg_path_data` onto the path.
    fn transform(self) -> String {
        let (Point { x, y }, angle) = (self.from, self.angle.to_degrees());
        format!("translate({} {}) rotate({})", px(x), px(y), decimals(angle, 2))
    }
}

struct DrawnMessage {
    group: Element,
    /// The trail that grows behind the message as it moves.
    trail: Option<Element>,
    pill: Element,
    path: MessagePath,
    /// The margin at each end of the path that the message stays out of, as a fraction of the
    /// path's length.
    clear: f64,
}

/// A line between two stores that flashes when a message is sent along it.
struct Flash {
    line: Element,
    /// When the line last flashed, in real milliseconds.
    lit_ms: f64,
    /// When the line flashes next, in real milliseconds, if a flash is scheduled.
    next_ms: Option<f64>,
}

/// A keyframe: its offset in the animation (0 to 1), the position, and the opacity.
type Keyframe = (f64, f64, f64);

/// The interval of virtual time that is being animated, and the animations started for it.
struct Batch {
    play: Play,
    span: Span,
    playing: Vec<Animation>,
}

impl Batch {
    /// Animates a property of an element. Each stop is an offset (0 to 1) and the value there.
    fn play(
        &mut self,
        element: &Element,
        property: &'static str,
        stops: &[(f64, f64)],
        text: impl Fn(f64) -> String,
    ) {
        // A running animation wakes the compositor 60 times per second, even if nothing changes.
        if let Some(&(_, last)) = stops.last()
            && (self.span.ms <= 0.0 || stops.iter().all(|stop| stop.1 == last))
        {
            return set_attr(element, "style", &format!("{property}:{}", text(last)));
        }
        let (at, values): (Vec<f64>, Vec<f64>) = stops.iter().copied().unzip();
        let values: Vec<String> = values.into_iter().map(text).collect();
        let values = [(property, values.as_slice())];
        self.playing.push(animate(element, &values, &at, self.span));
    }

    /// Animates the transform and opacity of `element` through the keyframes in `stops`.
    fn animate_position(
        &mut self,
        element: &Element,
        stops: &[Keyframe],
        transform: impl Fn(f64) -> String,
    ) {
        // Nothing moves, so skip the animation, which would give each message its own compositor
        // layer.
        if let [.., (_, at, opacity)] = *stops
            && self.play.from == self.play.to
        {
            let style = format!("transform:{};opacity:{}", transform(at), decimals(opacity, 2));
            return set_attr(element, "style", &style);
        }
        let at: Vec<f64> = stops.iter().map(|stop| stop.0).collect();
        let transforms: Vec<String> = stops.iter().map(|stop| transform(stop.1)).collect();
        let opacities: Vec<String> = stops.iter().map(|stop| decimals(stop.2, 2)).collect();
        let both = [("transform", transforms.as_slice()), ("opacity", opacities.as_slice())];
        let is_solid = stops.iter().all(|stop| stop.2 >= 1.0);
        let values = if is_solid { &both[..1] } else { &both[..] };
        self.playing.push(animate(element, values, &at, self.span));
    }
}

/// Draws and animates messages, timers and the clock.
#[derive(Default)]
pub struct Painter {
    /// Computes the positions of messages and timers between frames.
    pub motion: Motion,
    geometry: Option<Geometry>,
    reduced: bool,
    labels: message_shape::Labels,
    dots: HashMap<MessageKey, DrawnMessage>,
    lost: HashMap<MessageKey, DrawnMessage>,
    flashes: HashMap<(StoreId, StoreId), Flash>,
    /// The virtual time up to which sent messages have already triggered a flash.
    flashed: VirtualTime,
    flow_lines: flow_lines::FlowLines,
    /// Message losses up to this time are hidden, because they happened while a lesson step was
    /// being prepared.
    prepared: VirtualTime,
    playing: Vec<Animation>,
}

impl Painter {
    /// Updates the geometry, the labels and the reduced-motion preference. `texts` are the labels
    /// for a granted vote, a rejected vote and `TimeoutNow`.
    pub fn update_layout(&mut self, geometry: Geometry, texts: [String; 3], reduced: bool) {
        let [yes, no, now] = texts;
        let frame = self.motion.newest_frame();
        let regions = frame.into_iter().flat_map(|frame| &frame.regions);
        let regions: Vec<RegionId> = regions.map(|item| item.region.id).collect();
        let labels = message_shape::Labels {
            yes_no: [yes, no],
            now,
            shown: frame.map(|frame| frame.region.id),
            regions,
            short: geometry.room.small,
        };
        self.reduced = reduced;
        if self.labels != labels || self.geometry.as_ref() != Some(&geometry) {
            self.labels = labels;
            self.geometry = Some(geometry);
            self.clear();
        }
    }

    /// Whether the user prefers reduced motion.
    #[must_use]
    pub const fn prefers_reduced_motion(&self) -> bool {
        self.reduced
    }

    /// Hides message losses up to the latest frame. Called while a lesson step is being prepared.
    pub fn hide_lost_messages(&mut self) {
        self.prepared = self.motion.newest_frame().map_or(VirtualTime::ZERO, |frame| frame.now);
    }

    /// Removes all drawn messages, flashes and flows from the DOM.
    pub fn clear(&mut self) {
        let drawn = std::mem::take(&mut self.dots).into_values();
        let lost = std::mem::take(&mut self.lost).into_values();
        drawn.chain(lost).for_each(|drawn| drawn.group.remove());
        let flashes = std::mem::take(&mut self.flashes).into_values();
        flashes.for_each(|flash| flash.line.remove());
        self.flow_lines.clear();
    }

    /// Starts the animations that lead from the virtual time shown at `real_ms` to the newest
    /// frame.
    pub fn paint(&mut self, real_ms: f64) {
        let mut play = self.motion.remaining_interval(real_ms);
        if self.reduced {
            (play.from, play.ms) = (play.to, 0.0);
        }
        let span = Span { begin_ms: real_ms, ms: play.ms };
        let mut batch = Batch { play, span, playing: Vec::new() };
        // Without animations, separate compositor layers only add to the cost of each frame.
        browser::set_root_attribute("data-steady", bool_attr(self.motion.is_steady()));
        update_clock(play.from);
        animate_timeline(&mut batch);
        if let Some(frame) = self.motion.newest_frame().cloned() {
            self.paint_timers(&mut batch, &frame);
            self.paint_messages(&mut batch, &frame);
        }
        // Cancel the old animations after starting the new ones. Otherwise, elements would briefly
        // jump back to their initial positions.
        let past = std::mem::replace(&mut self.playing, batch.playing);
        past.iter().for_each(Animation::cancel);
    }

    fn paint_timers(&self, batch: &mut Batch, frame: &Frame) {
        let document = browser::document();
        for store in &frame.stores {
            let turns = self.motion.timer_keyframes(store, batch.play);
            let find = |name| document.get_element_by_id(&format!("{name}-{}", store.id.get()));
            let parts = ["arc-a", "arc-b", "head"].map(find);
            let ([Some(first), Some(second), Some(head)], [(_, now), ..]) = (parts, &*turns) else {
                continue;
            };
            let hot = if *now > EXPIRY_WARNING_FRACTION { " is-hot" } else { "" };
            let angle = |elapsed: f64| format!("rotate({}deg)", px(elapsed * 360.0));
            let mut halves = insert_halfway_keyframe(&turns);
            set_class(&first, &format!("d-arc{hot}"));
            batch.play(&first, "transform", &halves, |elapsed| angle(elapsed.min(0.5)));
            set_class(&second, &format!("d-arc{hot}"));
            for (_, elapsed) in &mut halves {
                *elapsed = (*elapsed - 0.5).max(0.0);
            }
            batch.play(&second, "transform", &halves, angle);
            set_class(&head, &format!("d-head{hot}"));
            batch.play(&head, "transform", &turns, angle);
        }
    }

    fn paint_messages(&mut self, batch: &mut Batch, frame: &Frame) {
        let layer = browser::document().get_element_by_id("messages");
        let (Some(layer), Some(geometry)) = (layer, self.geometry.clone()) else {
            return;
        };
        if !self.reduced && self.flashed != frame.now {
            self.flow_lines.step();
        }
        self.flow_lines.paint(&layer, &geometry, self.motion.flows());
        self.paint_flashes(batch, &layer, &geometry);
        self.paint_in_flight_messages(batch, &layer, &geometry, frame);
        self.paint_lost_messages(batch, &layer, &geometry, frame);
    }

    fn paint_in_flight_messages(
        &mut self,
        batch: &mut Batch,
        layer: &Element,
        geometry: &Geometry,
        frame: &Frame,
    ) {
        let flights: Vec<Flight> = self.motion.dots(batch.play).cloned().collect();
        let picked = layer.get_attribute("data-picked").unwrap_or_default();
        let is_present = |id: &MessageKey| flights.iter().any(|item| key(&item.message) == *id);
        retain_drawn_messages(&mut self.dots, layer, is_present);
        for Flight { message, end, .. } in &flights {
            let id = key(message);
            if !self.dots.contains_key(&id) {
                let path =
                    geometry.link_ends(message.from, message.to, LANE_OFFSET).map(MessagePath::new);
                let drawn = path.and_then(|path| {
                    message_shape::draw_message(layer, message, path, &self.labels, None)
                });
                self.dots.extend(drawn.map(|drawn| (id, drawn)));
            }
            let Some(drawn) = self.dots.get(&id) else {
                continue;
            };
            let at = |instant| match progress(message, instant) {
                at if self.reduced && frame.pace.running => snap_progress(at),
                at => at,
            };
            let is_picked = !picked.is_empty() && picked == name(id);
            set_attr(&drawn.group, "data-at", &decimals(at(batch.play.from), 4));
            let is_new = frame.now.since(message.sent) < NEW_MESSAGE_AGE_US;
            set_attr(&drawn.group, "data-new", bool_attr(is_new));
            set_attr(&drawn.group, "data-held", variants::hold_reason_name(message.held));
            set_attr(&drawn.group, "data-picked", bool_attr(is_picked));
            let play = batch.play;
            let mut stops = Vec::new();
            if message.sent > play.from {
                let begins = play.fraction_at(message.sent);
                stops.extend([(0.0, 0.0, 0.0), (begins, 0.0, 0.0)]);
            }
            let (begin, end) = (message.sent.max(play.from), end.map(|end| end.min(play.to)));
            stops.push((play.fraction_at(begin), at(begin), 1.0));
            match end {
                Some(end) => {
                    let (share, position) = (play.fraction_at(end), at(end));
                    stops.extend([
                        (share, position, 1.0),
                        (share, position, 0.0),
                        (1.0, position, 0.0),
                    ]);
                }
                None => stops.push((1.0, at(play.to), 1.0)),
            }
            animate_message(batch, drawn, &stops);
        }
    }

    fn paint_lost_messages(
        &mut self,
        batch: &mut Batch,
        layer: &Element,
        geometry: &Geometry,
        frame: &Frame,
    ) {
        // A frame older than `self.prepared` belongs to another run, so none of its losses are
        // hidden.
        let is_other_run = frame.now < self.prepared;
        let is_shown = |lost: &&LostMessage| is_other_run || lost.at > self.prepared;
        let lost = frame.lost.iter().rev().filter(is_shown).take(MAX_LOST_MARKS);
        let lost: Vec<&LostMessage> = lost.collect();
        let is_present = |id: &MessageKey| lost.iter().any(|lost| key(&lost.message) == *id);
        retain_drawn_messages(&mut self.lost, layer, is_present);
        for lost in lost {
            let (message, id) = (&lost.message, key(&lost.message));
            let Some(ends) = geometry.link_ends(message.from, message.to, LANE_OFFSET) else {
                continue;
            };
            if !self.lost.contains_key(&id) {
                let reason = Some(variants::loss_reason_name(lost.reason));
                let path = MessagePath::new(ends);
                let drawn = message_shape::draw_message(layer, message, path, &self.labels, reason);
                self.lost.extend(drawn.map(|drawn| (id, drawn)));
            }
            let Some(drawn) = self.lost.get(&id) else {
                continue;
            };
            let (play, position) = (batch.play, loss_position(geometry, ends, lost.reason));
            let fades = |at: VirtualTime| {
                let age = at.since(lost.at) as f64 / LOST_RETENTION_US as f64;
                (play.fraction_at(at), position, (1.0 - age * age).max(0.0))
            };
            let begins = play.fraction_at(lost.at);
            let before = [(0.0, position, 0.0), (begins, position, 0.0)];
            let before = if lost.at > play.from { &before[..] } else { &[] };
            let after = [fades(lost.at.max(play.from)), (1.0, position, fades(play.to).2)];
            animate_message(batch, drawn, &[before, &after].concat());
        }
    }

    /// Flashes the paths of the messages that were sent since the last call.
    fn paint_flashes(&mut self, batch: &mut Batch, layer: &Element, geometry: &Geometry) {
        let since = self.flashed.min(batch.play.to);
        self.flashed = batch.play.to;
        let Span { begin_ms, ms } = batch.span;
        for message in self.motion.flashes(since) {
            let way = (message.from, message.to);
            let Some(ends) = geometry.link_ends(way.0, way.1, LANE_OFFSET).map(MessagePath::new)
            else {
                continue;
            };
            if !self.flashes.contains_key(&way)
                && let Some(line) = message_shape::append_element(layer, "path")
            {
                set_attr(&line, "d", &ends.svg_path_data());
                set_attr(&line, "transform", &ends.transform());
                let (lit_ms, next_ms) = (f64::NEG_INFINITY, None);
                self.flashes.insert(way, Flash { line, lit_ms, next_ms });
            }
            let at = begin_ms + batch.play.fraction_at(message.sent) * ms;
            if let Some(flash) = self.flashes.get_mut(&way).filter(|flash| flash.is_dim(at)) {
                flash.next_ms = Some(at);
                set_class(
                    &flash.line,
                    &message_shape::css_classes("flash", message, &self.labels, false),
                );
            }
        }
        for flash in self.flashes.values_mut() {
            flash.play(batch);
        }
    }
}

impl Flash {
    /// The brightness at real time `at_ms`, from 0 to 1.
    fn brightness(&self, at_ms: f64) -> f64 {
        (1.0 - (at_ms - self.lit_ms) / FLASH_FADE_MS).clamp(0.0, 1.0)
    }

    /// Whether the line has faded enough at `at_ms` for a new flash to be visible.
    fn is_dim(&self, at_ms: f64) -> bool {
        self.next_ms.is_none() && self.brightness(at_ms) < 0.75
    }

    fn play(&mut self, batch: &mut Batch) {
        let Span { begin_ms, ms } = batch.span;
        let mut stops = vec![(0.0, self.brightness(begin_ms))];
        if let Some(next_ms) = self.next_ms.take() {
            let share = ((next_ms - begin_ms) / ms.max(1.0)).clamp(0.0, 1.0);
            stops.push((share, self.brightness(next_ms)));
            self.lit_ms = next_ms;
            stops.push((share, 1.0));
        }
        stops.push((1.0, self.brightness(begin_ms + ms)));
        batch.play(&self.line, "opacity", &stops, |light| decimals(light, 2));
    }
}

/// Removes the drawn messages that `should_keep` rejects or that are no longer in `layer`.
fn retain_drawn_messages(
    drawn: &mut HashMap<MessageKey, DrawnMessage>,
    layer: &Element,
    should_keep: impl Fn(&MessageKey) -> bool,
) {
    drawn.retain(|id, drawn| {
        let keeps = should_keep(id) && layer.contains(Some(&drawn.group));
        if !keeps {
            drawn.group.remove();
        }
        keeps
    });
}

/// Inserts a keyframe where the timer is 50% elapsed, because its ring is drawn as two half arcs.
fn insert_halfway_keyframe(turns: &[(f64, f64)]) -> Vec<(f64, f64)> {
    let mut all: Vec<(f64, f64)> = Vec::new();
    for &(at, elapsed) in turns {
        if let Some(&(from, before)) = all.last()
            && before < 0.5
            && elapsed > 0.5
        {
            let share = (0.5 - before) / (elapsed - before);
            all.push((from + (at - from) * share, 0.5));
        }
        all.push((at, elapsed));
    }
    all
}

/// The position at which a lost message is drawn, as a fraction of its path from 0 to 1.
fn loss_position(geometry: &Geometry, (a, b): (Point, Point), reason: LossReason) -> f64 {
    match reason {
        LossReason::Cut => geometry.partition_crossing(a, b).unwrap_or(0.5),
        LossReason::Random | LossReason::User => 0.5,
        LossReason::Full => 0.06,
        LossReason::Down => 0.94,
    }
}

/// Moves a message along its path.
fn animate_message(batch: &mut Batch, drawn: &DrawnMessage, stops: &[Keyframe]) {
    let (path, clear) = (drawn.path, drawn.clear);
    let share = |at: f64| clear + at * (1.0 - 2.0 * clear);
    batch.animate_position(&drawn.pill, stops, |at| {
        let point = path.from.lerp(path.to, share(at));
        format!("translate({}px,{}px)", px(point.x), px(point.y))
    });
    if let Some(trail) = &drawn.trail {
        batch.animate_position(trail, stops, |at| format!("scaleX({})", decimals(share(at), 4)));
    }
}

fn update_clock(shown: VirtualTime) {
    let text = format_seconds(shown.get());
    for id in ["clock", "lanes-now"] {
        let Some(clock) = browser::document().get_element_by_id(id) else {
            continue;
        };
        if clock.text_content().as_deref() != Some(&text) {
            clock.set_text_content(Some(&text));
            set_attr(&clock, "data-now", &shown.get().to_string());
        }
    }
}

/// Moves the background of the timeline so that the shown instant stays at its right edge.
fn animate_timeline(batch: &mut Batch) {
    let Some(background) = browser::document().get_element_by_id("lanes-ground") else {
        return;
    };
    let number = |name: &str| background.get_attribute(name)?.parse::<f64>().ok();
    let scale = number("data-scale").unwrap_or_default();
    let Some(origin) = number("data-origin").filter(|origin| origin.is_finite()) else {
        return set_attr(&background, "style", "");
    };
    let x = |shown: VirtualTime| (origin - shown.get() as f64) / 1e6 * scale;
    let (from, to) = (x(batch.play.from), x(batch.play.to));
    // Round to whole pixels, so that the browser can move this large layer without repainting it.
    // The timeline scrolls slowly, so moving it on every other step is enough.
    let step_count = batch.span.step_count();
    let stop = |nth: u32| {
        let share = |nth: u32| f64::from(nth) / step_count;
        let is_last = f64::from(nth) >= step_count;
        let moved = share(if is_last { nth } else { nth - nth % 2 });
        (share(nth), (from + (to - from) * moved).round())
    };
    let stops: Vec<(f64, f64)> = (0..=step_count as u32).map(stop).collect();
    batch.play(&background, "transform", &stops, |x| format!("translateX({}px)", px(x)));
}

fn set_class(element: &Element, classes: &str) {
    set_attr(element, "class", classes);
}

/// Sets an attribute if it changed, because setting it can invalidate style and layout. Ignores the
/// error that only an invalid name can cause.
fn set_attr(element: &Element, name: &str, value: &str) {
    if element.get_attribute(name).as_deref() != Some(value) {
        let _ = element.set_attribute(name, value);
    }
}
