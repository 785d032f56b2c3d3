//! Computes the layout around a partition line: the shaded area on its far side, and the position
//! of the label on each side.

use types::id::StoreId;

use crate::features::stage::geometry::{Geometry, Point, Side};

/// The width and height of a label, in pixels.
const LABEL_SIZE: Point = Point::new(222.0, 48.0);
/// The spacing of the grid of candidate label positions, in pixels.
const LABEL_GRID_STEP: f64 = 14.0;
/// The top and bottom margins of the stage that are reserved for other elements, in pixels.
const VERTICAL_MARGINS: (f64, f64) = (62.0, 52.0);

/// A line through two points.
pub type PartitionLine = (Point, Point);

/// The cross product of the line's direction and the vector from its start to `at`. The sign
/// indicates which side of the line `at` is on.
pub(crate) fn side_of_line((from, to): PartitionLine, at: Point) -> f64 {
    (to.x - from.x) * (at.y - from.y) - (to.y - from.y) * (at.x - from.x)
}

/// A rectangle: its center and its size.
#[derive(Debug, Clone, Copy)]
struct Rect(Point, Point);

impl Rect {
    fn intersects(self, other: Self) -> bool {
        let Self(at, size) = self;
        let Self(there, other) = other;
        (at.x - there.x).abs() * 2.0 < size.x + other.x
            && (at.y - there.y).abs() * 2.0 < size.y + other.y
    }

    fn corners(self) -> [Point; 4] {
        let Self(at, size) = self;
        [(-0.5, -0.5), (0.5, -0.5), (0.5, 0.5), (-0.5, 0.5)]
            .map(|(x, y)| Point::new(at.x + x * size.x, at.y + y * size.y))
    }
}

impl Geometry {
    /// The part of the stage on the same side of a line as `stores`, as a polygon.
    #[must_use]
    pub fn side_polygon(&self, line: PartitionLine, stores: &[StoreId]) -> Vec<Point> {
        let sign = self.side_of_stores(line, stores);
        let size = Point::new(self.room.width, self.room.height);
        let middle = Point::new(size.x / 2.0, size.y / 2.0);
        let corners = Rect(middle, size).corners();
        let mut polygon = Vec::new();
        for (at, corner) in corners.into_iter().enumerate() {
            let next = corners[(at + 1) % corners.len()];
            let (here, there) =
                (side_of_line(line, corner) * sign, side_of_line(line, next) * sign);
            if here >= 0.0 {
                polygon.push(corner);
            }
            if here * there < 0.0 {
                polygon.push(corner.lerp(next, here / (here - there)));
            }
        }
        polygon
    }

    /// The center of a label for `stores`: near them, on their side of the line, and not covering
    /// any store. Returns `None` if there is no space.
    #[must_use]
    pub fn label_position(&self, line: PartitionLine, stores: &[StoreId]) -> Option<Point> {
        let sign = self.side_of_stores(line, stores);
        let occupied: Vec<Rect> = self.occupied_rects().collect();
        let is_free = |at: &Point| {
            let label = Rect(*at, LABEL_SIZE);
            let is_beside = |corner: &Point| side_of_line(line, *corner) * sign > 0.0;
            label.corners().iter().all(is_beside)
                && !occupied.iter().any(|rect| rect.intersects(label))
        };
        let target = self.centroid(stores)?;
        let steps = |from: f64, to: f64| {
            let count = ((to - from) / LABEL_GRID_STEP).max(0.0) as usize;
            (0..=count).map(move |nth| from + nth as f64 * LABEL_GRID_STEP)
        };
        let (left, right) = (LABEL_SIZE.x / 2.0 + 8.0, self.room.width - LABEL_SIZE.x / 2.0 - 8.0);
        let (top, bottom) =
            (VERTICAL_MARGINS.0 + LABEL_SIZE.y / 2.0, self.room.height - VERTICAL_MARGINS.1);
        let places = steps(top, bottom - LABEL_SIZE.y / 2.0)
            .flat_map(|y| steps(left, right).map(move |x| Point::new(x, y)));
        places.filter(is_free).min_by(|a, b| a.distance(target).total_cmp(&b.distance(target)))
    }

    fn side_of_stores(&self, line: PartitionLine, stores: &[StoreId]) -> f64 {
        self.centroid(stores).map_or(1.0, |middle| side_of_line(line, middle).signum())
    }

    fn centroid(&self, stores: &[StoreId]) -> Option<Point> {
        let places = || self.places.iter().filter(|place| stores.contains(&place.store));
        let count = places().count() as f64;
        let sum =
            |axis: fn(Point) -> f64| places().map(|place| axis(place.at)).sum::<f64>() / count;
        (count > 0.0).then(|| Point::new(sum(|at| at.x), sum(|at| at.y)))
    }

    /// The bounding boxes of each store's circle and card.
    fn occupied_rects(&self) -> impl Iterator<Item = Rect> {
        let reach = 54.0 * self.dial;
        self.places.iter().flat_map(move |place| {
            let (x, y) = match place.side {
                Side::Right => (reach + 88.0, 0.0),
                Side::TopRight => (reach + 88.0, -22.0),
                Side::Left => (-reach - 88.0, 0.0),
                Side::Below => (0.0, reach + 38.0),
            };
            let y = if self.is_card_below_link(*place) { 24.0 } else { y };
            let card = Point::new(place.at.x + x, place.at.y + y);
            [
                Rect(place.at, Point::new(2.0 * reach, 2.0 * reach)),
                Rect(card, Point::new(176.0, 84.0)),
            ]
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::features::stage::geometry;

    fn stage_geometry(stores: u64) -> Geometry {
        let room = geometry::Room { width: 1084.0, height: 482.0, small: false, has_tools: true };
        let stores: Vec<StoreId> = (1..=stores).map(StoreId::new).collect();
        Geometry::new(room, &stores, &[])
    }

    #[test]
    fn label_is_on_its_side_and_covers_no_store() {
        let geometry = stage_geometry(5);
        let line = (Point::new(380.0, 30.0), Point::new(540.0, 470.0));
        let (a, b) = geometry.split_by_line(line.0, line.1);
        for stores in [a, b] {
            let spot = geometry.label_position(line, &stores).expect("label should fit");
            let at = geometry.place(stores[0]).expect("store is placed").at;
            assert!(side_of_line(line, spot) * side_of_line(line, at) > 0.0, "{stores:?}");
            let label = Rect(spot, LABEL_SIZE);
            assert!(!geometry.occupied_rects().any(|rect| rect.intersects(label)), "{spot:?}");
        }
    }

    #[test]
    fn side_polygons_together_cover_whole_stage() {
        let geometry = stage_geometry(5);
        let line = (Point::new(300.0, 0.0), Point::new(300.0, 100.0));
        let (a, b) = geometry.split_by_line(line.0, line.1);
        let area = |points: &[Point]| {
            let next = |at: usize| points[(at + 1) % points.len()];
            let cross = |(at, a): (usize, &Point)| a.x * next(at).y - next(at).x * a.y;
            (points.iter().enumerate().map(cross).sum::<f64>() / 2.0).abs()
        };
        let (a, b) = (geometry.side_polygon(line, &a), geometry.side_polygon(line, &b));
        let (a, b) = (area(&a), area(&b));
        assert!((a.min(b) - 300.0 * 482.0).abs() < 1.0, "{a} {b}");
        assert!((a + b - 1084.0 * 482.0).abs() < 1.0, "{a} {b}");
    }
}
