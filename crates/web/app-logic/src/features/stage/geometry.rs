//! The positions of everything on the stage, in CSS pixels.
//!
//! The stage is the diagram of the cluster. It draws each store as a round *dial* with a text
//! *card* next to it. Stores have fixed positions on a ring. During a network partition, each group
//! of stores moves to a separate area, called an *island*.

use std::f64::consts::TAU;

use types::id::StoreId;

use crate::features::stage::spots::side_of_line;

/// A point or a direction.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Point {
    /// The horizontal coordinate, increasing to the right.
    pub x: f64,
    /// The vertical coordinate, increasing downward.
    pub y: f64,
}

impl Point {
    #[must_use]
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    /// Linear interpolation: the point at fraction `share` of the way to `other`.
    #[must_use]
    pub fn lerp(self, other: Self, share: f64) -> Self {
        Self::new(self.x + (other.x - self.x) * share, self.y + (other.y - self.y) * share)
    }

    /// The distance to `other`.
    #[must_use]
    pub fn distance(self, other: Self) -> f64 {
        (other.x - self.x).hypot(other.y - self.y)
    }
}

/// On which side of its dial a store card is drawn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Side {
    /// To the right of the dial.
    Right,
    /// To the right of the dial and a little higher.
    TopRight,
    /// To the left of the dial.
    Left,
    /// Below the dial.
    Below,
}

/// The position of one store.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Place {
    pub store: StoreId,
    /// The center of the store's dial.
    pub at: Point,
    /// The side of the dial on which the store's card is drawn.
    pub side: Side,
}

/// The area of one group during a partition.
#[derive(Debug, Clone, PartialEq)]
pub struct Island {
    /// The stores of the group.
    pub stores: Vec<StoreId>,
    /// The x coordinate of the island's left edge.
    pub x: f64,
    /// The y coordinate of the island's top edge.
    pub y: f64,
    pub width: f64,
    pub height: f64,
}

/// The available space on the stage.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Room {
    pub width: f64,
    pub height: f64,
    /// Whether the small layout is used, in which each store card is reduced to a name below the
    /// dial.
    pub small: bool,
    /// Whether space is reserved for the title above the stores and the legend below them.
    pub has_tools: bool,
}

/// The positions of stores, islands and partition lines.
#[derive(Debug, Clone, PartialEq)]
pub struct Geometry {
    /// The available space.
    pub room: Room,
    /// The scale factor of the dials. At scale 1, a dial is 132 pixels wide.
    pub dial: f64,
    /// The center of the ring.
    pub center: Point,
    /// The semi-axes of the ring.
    pub radius: Point,
    /// The positions of the stores, sorted by store id.
    pub places: Vec<Place>,
    /// The islands of a partition, from left to right; empty without a partition.
    pub islands: Vec<Island>,
    /// The x coordinates of the partition lines between islands.
    pub partitions: Vec<f64>,
}

/// The sideways offset of a message from the line between two stores, in pixels. Messages in
/// opposite directions travel on opposite sides.
pub const LANE_OFFSET: f64 = 8.0;
/// Store cards use the compact layout when there are more stores than this.
pub const COMPACT_LAYOUT_THRESHOLD: usize = 5;
/// Maximum number of stores that an island lays out in a single arc.
const MAX_ARC_STORES: usize = 4;
const PARTITION_WIDTH: f64 = 14.0;
const ISLAND_MARGIN: f64 = 14.0;
/// The space for the widest store card beside its dial, in pixels.
const CARD_WIDTH: f64 = 184.0;
/// The maximum width of a store card, in pixels. Cards grow beyond [`CARD_WIDTH`] if there is
/// space.
const MAX_CARD_WIDTH: f64 = 300.0;
/// The typical width of a store card, used to center stores and cards in an island.
const TYPICAL_CARD_WIDTH: f64 = 150.0;
/// The height of a store's name below its dial, in pixels.
const NAME_HEIGHT: f64 = 30.0;
/// The width of a store's name with its role, in pixels.
const NAME_WIDTH: f64 = 120.0;

impl Geometry {
    /// Lays out `stores` in order. `cut` holds the partition groups and is empty without a
    /// partition.
    #[must_use]
    pub fn new(room: Room, stores: &[StoreId], cut: &[Vec<StoreId>]) -> Self {
        let partitioned = cut.len() > 1;
        let (top, bottom) = vertical_margins(room, partitioned);
        let dial = dial_scale(room, stores.len(), top, bottom);
        let (center, radius) = ring_bounds(room, stores.len(), dial, top, bottom);
        let mut geometry = Self {
            room,
            dial,
            center,
            radius,
            places: Vec::new(),
            islands: Vec::new(),
            partitions: Vec::new(),
        };
        if partitioned {
            geometry.layout_islands(stores, cut, top, bottom);
        } else {
            geometry.places = place_on_ring(room, center, radius, stores);
        }
        geometry.places.sort_by_key(|place| place.store);
        geometry
    }

    /// The position of `store`, if it is on the stage.
    #[must_use]
    pub fn place(&self, store: StoreId) -> Option<Place> {
        self.places.iter().copied().find(|place| place.store == store)
    }

    /// The island of `store`, or `None` without a partition.
    fn island(&self, store: StoreId) -> Option<&Island> {
        let mut islands = self.islands.iter();
        islands.find(|island| island.stores.contains(&store))
    }

    /// The width available to a store card before the edge of its island or the stage, in pixels.
    #[must_use]
    pub fn card_width(&self, place: Place) -> f64 {
        let edges = self.island(place.store).map(|it| (it.x, it.x + it.width));
        let (left, right) = edges.unwrap_or((0.0, self.room.width));
        let gap = 60.0 * self.dial + 6.0;
        let width = match place.side {
            Side::Left => place.at.x - gap - left,
            Side::Right | Side::TopRight => right - gap - place.at.x,
            Side::Below => CARD_WIDTH,
        };
        width.clamp(NAME_WIDTH, MAX_CARD_WIDTH)
    }

    /// Whether the network link to another store passes just above the card at `place`. Such a card
    /// is moved down, so that messages do not cover the store's name.
    #[must_use]
    pub fn is_card_below_link(&self, place: Place) -> bool {
        let outward = match place.side {
            Side::Left => -1.0,
            Side::Right => 1.0,
            Side::TopRight | Side::Below => return false,
        };
        self.places.iter().any(|other| {
            self.island(other.store) == self.island(place.store)
                && other.at.y < place.at.y
                && (other.at.x - place.at.x) * outward > 1.0
        })
    }

    /// The stores on each side of the line through two points.
    #[must_use]
    pub fn split_by_line(&self, from: Point, to: Point) -> (Vec<StoreId>, Vec<StoreId>) {
        let is_left = |place: &&Place| side_of_line((from, to), place.at) < 0.0;
        let (left, right) = self.places.iter().partition(is_left);
        let ids = |places: Vec<&Place>| places.into_iter().map(|place| place.store).collect();
        (ids(left), ids(right))
    }

    /// The start and end point of a message's path between two stores. Both are outside the dials
    /// and offset sideways by `lane` pixels.
    #[must_use]
    pub fn link_ends(&self, from: StoreId, to: StoreId, lane: f64) -> Option<(Point, Point)> {
        let (a, b) = (self.place(from)?.at, self.place(to)?.at);
        let length = a.distance(b).max(1.0);
        let unit = Point::new((b.x - a.x) / length, (b.y - a.y) / length);
        let off = Point::new(-unit.y * lane, unit.x * lane);
        let reach = (54.0 * self.dial).min(length * 0.4);
        let at = |way: f64| Point::new(a.x + unit.x * way + off.x, a.y + unit.y * way + off.y);
        Some((at(reach), at(length - reach)))
    }

    /// The fraction of the path from `a` to `b` before the first partition line, or `None` if it
    /// crosses none.
    #[must_use]
    pub fn partition_crossing(&self, a: Point, b: Point) -> Option<f64> {
        let edge = PARTITION_WIDTH / 2.0 + 24.0;
        self.partitions
            .iter()
            .filter(|partition| (a.x - **partition) * (b.x - **partition) < 0.0)
            .map(|partition| {
                let near = partition + edge * (a.x - partition).signum();
                ((near - a.x) / (b.x - a.x)).clamp(0.0, 1.0)
            })
            .min_by(f64::total_cmp)
    }

    fn layout_islands(&mut self, stores: &[StoreId], cut: &[Vec<StoreId>], top: f64, bottom: f64) {
        let place = |store: &StoreId| stores.iter().position(|id| id == store);
        let mut groups: Vec<Vec<StoreId>> = cut.to_vec();
        for group in &mut groups {
            group.sort_by_key(place);
        }
        groups.sort_by_key(|group| (group.len(), group.first().and_then(place)));
        let gap = PARTITION_WIDTH + 2.0 * 11.0;
        let count = groups.len() as f64;
        // Clamp to zero, because the stage has no width until the page is first laid out.
        let free = (self.room.width - 2.0 * ISLAND_MARGIN - gap * (count - 1.0)).max(0.0);
        let weight = |group: &Vec<StoreId>| group.len() as f64 + 0.8;
        let total: f64 = groups.iter().map(weight).sum();
        let height = (self.room.height - top - bottom).max(0.0);
        let small = self.room.small;
        let tall = |group: &Vec<StoreId>| match group.len() {
            stores if is_arc(self.room, stores) => stores as f64 * 116.0,
            stores => outer_column_len(stores) as f64 * if small { 160.0 } else { 128.0 },
        };
        let by_edge = height / groups.iter().map(tall).fold(1.0, f64::max);
        // Dials in the inner columns need extra height for the names below them.
        let in_columns = groups.iter().filter(|group| !is_arc(self.room, group.len()));
        let inner = in_columns.map(|group| group.len() - outer_column_len(group.len()));
        let inner = inner.max().unwrap_or(0).max(1) as f64;
        let by_partition = (height - 40.0 - inner * NAME_HEIGHT) / (inner * 108.0);
        // On a small stage, the outer column also needs space for names between its dials.
        let gaps = groups.iter().map(|group| outer_column_len(group.len())).max();
        let gaps = gaps.unwrap_or(0).saturating_sub(1) as f64;
        if small {
            let by_names = (height - 102.0 - 20.0 * gaps) / (108.0 + 96.0 * gaps);
            self.dial = self.dial.min(by_names.max(0.5));
        }
        self.dial = self.dial.min(by_edge).min(by_partition).max(0.4);
        // Give each island enough width for a dial and its card, if the stage allows it.
        let min_width = match small {
            true => 0.0,
            false => (CARD_WIDTH + 2.5 * 58.0 * self.dial).min(free / count),
        };
        let mut x = ISLAND_MARGIN;
        for (at, group) in groups.iter().enumerate() {
            let island = Island {
                stores: group.clone(),
                x,
                y: top,
                width: min_width + (free - min_width * count) * weight(group) / total,
                height,
            };
            x += island.width;
            if at + 1 < groups.len() {
                self.partitions.push(x + gap / 2.0);
                x += gap;
            }
            self.islands.push(island);
        }
        // The dials of an arc are offset horizontally, so the island's width also limits their
        // size.
        let arcs = self.islands.iter();
        let arcs = arcs.filter(|island| is_arc(self.room, island.stores.len()));
        let by_width = arcs.map(|island| {
            (island.width - TYPICAL_CARD_WIDTH) / (116.0 + arc_bulge(island.stores.len()))
        });
        self.dial = by_width.fold(self.dial, f64::min).max(0.4);
        for (at, island) in self.islands.iter().enumerate() {
            let places = place_on_island(self.room, self.dial, island, at == 0);
            self.places.extend(places);
        }
    }
}

fn vertical_margins(room: Room, cut: bool) -> (f64, f64) {
    match (room.small, cut) {
        (true, true) => (34.0, 12.0),
        (true, false) => (10.0, 8.0),
        (false, true) if !room.has_tools => (20.0, 8.0),
        (false, false) if !room.has_tools => (16.0, 16.0),
        // The style sheet hides the legend on a stage this short, so reserve no space for it.
        (false, true) if room.height <= 260.0 => (66.0, 12.0),
        (false, true) => (76.0, 52.0),
        (false, false) => (22.0, 46.0),
    }
}

fn dial_scale(room: Room, stores: usize, top: f64, bottom: f64) -> f64 {
    let max_scale: f64 = match stores {
        0..=5 => 1.12,
        6 | 7 => 0.86,
        _ => 0.78,
    };
    // On a small stage with many stores, leave extra space for the names between the dials.
    let has_names = room.small && stores > COMPACT_LAYOUT_THRESHOLD;
    let height = (room.height - top - bottom) / if has_names { 520.0 } else { 440.0 };
    let width = room.width / if room.small { 540.0 } else { 860.0 };
    max_scale.min(height.min(width) * 1.12).max(0.46)
}

/// The center and semi-axes of the ring, sized to fill the available space. With an odd number of
/// stores, none is at the bottom of the ellipse, so the ring can be taller.
fn ring_bounds(room: Room, stores: usize, dial: f64, top: f64, bottom: f64) -> (Point, Point) {
    let count = stores.max(1) as f64;
    let reach = 54.0 * dial;
    // The name below a small dial is wider than the dial.
    let name = (48.0 - reach).max(10.0);
    let card = if room.small { name } else { CARD_WIDTH };
    let below = if room.small { 20.0 } else { 0.0 };
    let angles = || (0..stores).map(|at| TAU * (at as f64 / count - 0.25));
    let lowest = angles().map(f64::sin).fold(0.2, f64::max);
    let widest = angles().map(f64::cos).fold(0.2, f64::max);
    let tall = (room.height - top - bottom - below - 2.0 * reach) / (1.0 + lowest);
    let wide = (room.width / 2.0 - reach - card) / widest;
    let radius = Point::new(wide.clamp(60.0, 440.0), tall.clamp(50.0, 280.0));
    let spare = room.height - top - bottom - below - 2.0 * reach - radius.y * (1.0 + lowest);
    let center = Point::new(room.width / 2.0, top + spare.max(0.0) / 2.0 + reach + radius.y);
    (center, radius)
}

fn place_on_ring(room: Room, center: Point, radius: Point, stores: &[StoreId]) -> Vec<Place> {
    let count = stores.len().max(1) as f64;
    let place = |(at, store): (usize, &StoreId)| {
        let angle = TAU * (at as f64 / count - 0.25);
        let side = match (room.small, angle.cos(), angle.sin()) {
            (true, ..) => Side::Below,
            (_, cos, sin) if cos.abs() < 0.05 && sin < 0.0 => Side::TopRight,
            (_, cos, _) if cos < -0.05 => Side::Left,
            _ => Side::Right,
        };
        Place {
            store: *store,
            at: Point::new(center.x + radius.x * angle.cos(), center.y + radius.y * angle.sin()),
            side,
        }
    };
    stores.iter().enumerate().map(place).collect()
}

/// The number of stores in an island's outer column.
const fn outer_column_len(stores: usize) -> usize {
    match stores {
        0..=2 => stores,
        _ => stores.div_ceil(2),
    }
}

/// Whether an island with this many stores is laid out as a single arc.
const fn is_arc(room: Room, stores: usize) -> bool {
    !room.small && stores <= MAX_ARC_STORES
}

/// How far an arc of this many stores bulges, in pixels at the full size of the dials.
const fn arc_bulge(stores: usize) -> f64 {
    match stores {
        0..=2 => 0.0,
        3 => 75.0,
        _ => 116.0,
    }
}

/// Places an island's stores on an arc that bulges toward the edge of the stage. The store cards go
/// outside the arc, where no link crosses them.
fn place_on_arc(dial: f64, island: &Island, first: bool) -> Vec<Place> {
    let reach = 58.0 * dial;
    let count = island.stores.len();
    let bulge = arc_bulge(count) * dial;
    let spare = (island.width - TYPICAL_CARD_WIDTH - 2.0 * reach - bulge).max(0.0);
    let side = if first { Side::Left } else { Side::Right };
    let middle = (count as f64 - 1.0) / 2.0;
    let mut places = place_in_column(island, dial, (0.0, 0.0), side, &island.stores);
    for (at, place) in places.iter_mut().enumerate() {
        let share = (at as f64 - middle) / middle.max(1.0);
        let inset = TYPICAL_CARD_WIDTH + reach + spare / 2.0 + bulge * share * share;
        place.at.x = match first {
            true => island.x + inset,
            false => island.x + island.width - inset,
        };
    }
    places
}

/// Places an island's stores on an arc if they fit, and otherwise in up to two columns. The outer
/// column has its cards at the edge of the stage, and the inner one has them below the dials.
fn place_on_island(room: Room, dial: f64, island: &Island, first: bool) -> Vec<Place> {
    let reach = 58.0 * dial;
    let count = island.stores.len();
    let narrow = room.small || island.width < CARD_WIDTH + 2.4 * reach;
    if is_arc(room, count) && !narrow {
        return place_on_arc(dial, island, first);
    }
    let two_columns = count > outer_column_len(count) && island.width > 3.6 * reach;
    let (outer_side, edge) = match (narrow, first) {
        (true, _) => (Side::Below, reach + if two_columns { 8.0 } else { 0.0 }),
        (false, true) => (Side::Left, CARD_WIDTH + reach),
        (false, false) => (Side::Right, CARD_WIDTH + reach),
    };
    let from_edge = |inset: f64| {
        if first { island.x + inset } else { island.x + island.width - inset }
    };
    let middle = island.x + island.width / 2.0;
    let outer_x = match (two_columns, narrow) {
        (true, _) => from_edge(edge),
        (false, true) => middle,
        (false, false) => from_edge(edge.max(island.width * 0.62)),
    };
    let inner_x = from_edge(island.width - reach - if room.small { 2.0 } else { 34.0 });
    // On a small stage both columns have names below their dials, which must not overlap.
    let is_close = two_columns && (inner_x - outer_x).abs() < NAME_WIDTH;
    let shift = if room.small && is_close { 20.0 } else { 0.0 };
    let (mut at_edge, mut at_partition) = (Vec::new(), Vec::new());
    for (at, store) in island.stores.iter().enumerate() {
        if two_columns && at % 2 == 1 {
            at_partition.push(*store);
        } else {
            at_edge.push(*store);
        }
    }
    let mut places = place_in_column(island, dial, (outer_x, -shift), outer_side, &at_edge);
    places.extend(place_in_column(island, dial, (inner_x, shift), Side::Below, &at_partition));
    places
}

fn place_in_column(
    island: &Island,
    dial: f64,
    (x, shift): (f64, f64),
    side: Side,
    stores: &[StoreId],
) -> Vec<Place> {
    let reach = 54.0 * dial;
    let below = if side == Side::Below { 26.0 } else { 0.0 };
    let free = island.height - 2.0 * (reach + shift.abs()) - 36.0 - below;
    let step = match stores.len() {
        0 | 1 => 0.0,
        count => (free / (count - 1) as f64).min(4.4 * reach),
    };
    let top = island.y + island.height / 2.0 - below / 2.0 + shift
        - step * stores.len().saturating_sub(1) as f64 / 2.0;
    let place = |(at, store): (usize, &StoreId)| Place {
        store: *store,
        at: Point::new(x, top + step * at as f64),
        side,
    };
    stores.iter().enumerate().map(place).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const LARGE: Room = room(1084.0, 582.0);
    /// The stage in a window of 1440 by 900 pixels with all panels.
    const DESKTOP: Room = room(1084.0, 430.0);
    /// The stage in a laptop's window.
    const LAPTOP: Room = room(1084.0, 357.0);
    /// The stage in an embed of 720 by 420 pixels.
    const EMBED: Room = room(720.0, 332.0);
    const SMALL_EMBED: Room = room(480.0, 232.0);
    const PHONE: Room = room(390.0, 340.0);

    /// Creates a stage of the given size. Narrow stages use the small layout.
    const fn room(width: f64, height: f64) -> Room {
        Room { width, height, small: width < 1_000.0, has_tools: true }
    }

    fn store_ids(count: u64) -> Vec<StoreId> {
        (1..=count).map(StoreId::new).collect()
    }

    #[test]
    fn dials_fit_stage_without_overlap() {
        for room in [LARGE, LAPTOP, PHONE] {
            for count in 3..=9 {
                let geometry = Geometry::new(room, &store_ids(count), &[]);
                let reach = 48.0 * geometry.dial;
                for a in &geometry.places {
                    assert!(a.at.x - reach >= 0.0 && a.at.x + reach <= room.width);
                    assert!(a.at.y - reach >= 0.0 && a.at.y + reach <= room.height);
                    for b in &geometry.places {
                        let apart = a.store == b.store || a.at.distance(b.at) > 1.7 * reach;
                        assert!(apart, "{count} stores: {} overlaps {}", a.store, b.store);
                    }
                }
            }
        }
    }

    #[test]
    fn dials_do_not_overlap_in_two_way_partition() {
        for room in [LARGE, LAPTOP, PHONE] {
            for count in 3..=9_u64 {
                for split in 1..count {
                    let all = store_ids(count);
                    let (a, b) = all.split_at(usize::try_from(split).expect("fits in usize"));
                    let geometry = Geometry::new(room, &all, &[a.to_vec(), b.to_vec()]);
                    let reach = 48.0 * geometry.dial;
                    for a in &geometry.places {
                        assert!(a.at.x - reach >= 0.0 && a.at.x + reach <= room.width);
                        for b in &geometry.places {
                            let apart = a.store == b.store || a.at.distance(b.at) > 1.6 * reach;
                            assert!(apart, "{split} of {count}: {} and {}", a.store, b.store);
                        }
                    }
                }
            }
        }
    }

    #[test]
    fn dials_do_not_cover_names_near_partition() {
        for (room, max_stores) in [(DESKTOP, 9), (LAPTOP, 5), (EMBED, 5), (SMALL_EMBED, 5)] {
            for count in 3..=max_stores {
                let all = store_ids(count);
                let geometry = Geometry::new(room, &all, &[all[..1].to_vec(), all[1..].to_vec()]);
                let reach = 48.0 * geometry.dial;
                let below = |place: &&Place| place.side == Side::Below;
                for named in geometry.places.iter().filter(below) {
                    let (x, bottom) = (named.at.x, named.at.y + reach);
                    let covers = |other: &&Place| {
                        let is_below =
                            other.at.y > named.at.y && other.at.y - reach < bottom + 18.0;
                        other.store != named.store && is_below && (other.at.x - x).abs() < reach
                    };
                    let covering = geometry.places.iter().find(covers);
                    assert_eq!(covering, None, "{count} stores in {room:?}: {named:?}");
                }
            }
        }
    }

    #[test]
    fn island_links_avoid_cards_and_dials() {
        for room in [LARGE, DESKTOP, LAPTOP] {
            for split in 1..=4_usize {
                let all = store_ids(5);
                let cut = [all[..split].to_vec(), all[split..].to_vec()];
                let geometry = Geometry::new(room, &all, &cut);
                let reach = 48.0 * geometry.dial;
                let links = cut.iter().flat_map(|island| {
                    let pairs = island.iter().flat_map(|a| island.iter().map(move |b| (*a, *b)));
                    pairs.filter(|(a, b)| a < b)
                });
                for (a, b) in links {
                    let (from, to) = geometry.link_ends(a, b, 0.0).expect("both stores are placed");
                    for place in geometry.places.iter().filter(|it| ![a, b].contains(&it.store)) {
                        let near =
                            |step: i32| from.lerp(to, f64::from(step) / 50.0).distance(place.at);
                        let nearest = (0..=50).map(near).fold(f64::MAX, f64::min);
                        assert!(nearest > 0.6 * reach, "{a}–{b} behind {place:?} in {room:?}");
                    }
                    for place in &geometry.places {
                        let beyond = |step: i32| {
                            let at = from.lerp(to, f64::from(step) / 50.0);
                            let out = match place.side {
                                Side::Left => place.at.x - at.x,
                                _ => at.x - place.at.x,
                            };
                            out > reach + 8.0 && (at.y - place.at.y).abs() < 16.0
                        };
                        assert!(!(0..=50).any(beyond), "{a}–{b} crosses {place:?} in {room:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn groups_stay_on_their_side_of_partition() {
        let all = store_ids(5);
        let cut = vec![all[2..].to_vec(), all[..2].to_vec()];
        let geometry = Geometry::new(LARGE, &all, &cut);
        assert_eq!(geometry.partitions.len(), 1);
        let partition = geometry.partitions[0];
        for place in &geometry.places {
            assert_eq!(place.at.x < partition, place.store <= all[1]);
        }
        let (a, b) = geometry.link_ends(all[0], all[4], 0.0).expect("both stores are placed");
        let share = geometry.partition_crossing(a, b).expect("link crosses the partition");
        assert!(a.lerp(b, share).x < partition);
    }

    #[test]
    fn dials_fit_islands_when_lesson_panel_is_open() {
        let room = Room { width: 737.0, height: 572.0, small: false, has_tools: true };
        let all = store_ids(5);
        for split in 1..=4_usize {
            let geometry =
                Geometry::new(room, &all, &[all[..split].to_vec(), all[split..].to_vec()]);
            let reach = 48.0 * geometry.dial;
            for island in &geometry.islands {
                for store in &island.stores {
                    let x = geometry.place(*store).expect("store is placed").at.x;
                    let is_inside = x - reach > island.x && x + reach < island.x + island.width;
                    assert!(is_inside, "{split} cut off: {store} at {x} in {island:?}");
                }
            }
        }
    }

    #[test]
    fn card_moves_down_only_if_link_passes_above_it() {
        let moved = |count, cut: &[Vec<StoreId>]| {
            let geometry = Geometry::new(DESKTOP, &store_ids(count), cut);
            let places = geometry.places.iter();
            let moved = places.filter(|place| geometry.is_card_below_link(**place));
            moved.map(|place| place.store.get()).collect::<Vec<_>>()
        };
        assert!(moved(3, &[]).is_empty());
        assert_eq!(moved(5, &[]), [3, 4]);
        let all = store_ids(5);
        assert_eq!(moved(5, &[all[..2].to_vec(), all[2..].to_vec()]), [5]);
    }

    #[test]
    fn healing_partition_restores_store_positions() {
        let all = store_ids(5);
        let whole = Geometry::new(LARGE, &all, &[]);
        let partitioned = Geometry::new(LARGE, &all, &[all[..1].to_vec(), all[1..].to_vec()]);
        assert_ne!(whole.places, partitioned.places);
        assert_eq!(whole, Geometry::new(LARGE, &all, &[]));
    }

    #[test]
    fn replacing_store_id_keeps_positions() {
        let all = store_ids(5);
        let mut again = all.clone();
        again[2] = StoreId::new(6);
        for split in [0, 1, 2] {
            let cut = |stores: &[StoreId]| match stores.split_at(split) {
                ([], _) => Vec::new(),
                (left, right) => vec![left.to_vec(), right.to_vec()],
            };
            let before = Geometry::new(LARGE, &all, &cut(&all));
            let after = Geometry::new(LARGE, &again, &cut(&again));
            for (old, new) in all.iter().zip(&again) {
                let place = |geometry: &Geometry, store| geometry.place(store).map(|it| it.at);
                assert_eq!(place(&before, *old), place(&after, *new), "{old}, {split} cut off");
            }
        }
    }

    #[test]
    fn opposite_directions_use_different_lanes() {
        let geometry = Geometry::new(LARGE, &store_ids(3), &[]);
        let (there, _) = geometry
            .link_ends(StoreId::new(1), StoreId::new(2), 8.0)
            .expect("both stores are placed");
        let (_, back) = geometry
            .link_ends(StoreId::new(2), StoreId::new(1), 8.0)
            .expect("both stores are placed");
        assert!((there.distance(back) - 16.0).abs() < 1e-6);
    }
}
