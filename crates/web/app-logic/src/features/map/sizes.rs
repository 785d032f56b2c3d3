//! How wide the columns are, and how much a cell can show.

use super::MapColumn;

/// The widths in pixels from which a cell has room for each level of detail.
const KEYS_WIDTH: f64 = 96.0;
const COUNT_WIDTH: f64 = 52.0;
const ICON_WIDTH: f64 = 24.0;
const BAR_WIDTH: f64 = 4.0;

const MAX_COLUMN_WIDTH: f64 = 360.0;
/// A narrower map is on a phone, or in a small figure.
const NARROW_WIDTH: f64 = 480.0;

/// What a cell shows, from the least to the most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum CellDetail {
    /// A bar whose height is the role.
    Bar,
    /// The role's icon.
    Icon,
    /// The icon and the number of keys.
    Count,
    /// The role's name, and the keys with their values.
    Keys,
}

impl CellDetail {
    /// What one cell can show that covers all of `columns`.
    pub(super) fn across(columns: &[MapColumn]) -> Self {
        let min_width = |column: &MapColumn| match column.detail {
            Self::Bar => BAR_WIDTH,
            Self::Icon => ICON_WIDTH,
            Self::Count => COUNT_WIDTH,
            Self::Keys => KEYS_WIDTH,
        };
        Self::for_width(columns.iter().map(min_width).sum())
    }

    fn for_width(width: f64) -> Self {
        match width {
            KEYS_WIDTH.. => Self::Keys,
            COUNT_WIDTH.. => Self::Count,
            ICON_WIDTH.. => Self::Icon,
            _ => Self::Bar,
        }
    }
}

/// Widths in pixels. They include the gaps between the cells.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ColumnSizes {
    pub stores: f64,
    /// The column of the displayed region, which always has room for keys.
    pub shown: f64,
    pub others: f64,
}

impl ColumnSizes {
    /// Fits the regions into `width`. If the columns would be too narrow to hit, the map scrolls.
    #[must_use]
    pub fn new(width: f64, regions: usize, is_touch: bool) -> Self {
        let is_narrow = width < NARROW_WIDTH;
        let stores = if is_narrow { 62.0 } else { 88.0 };
        let room = width - stores;
        let count = regions.max(1) as f64;
        let even = (room / count).floor().min(MAX_COLUMN_WIDTH);
        if even >= KEYS_WIDTH {
            return Self { stores, shown: even, others: even };
        }
        let shown = (room / 7.0).floor().max(KEYS_WIDTH + 8.0);
        let minimum = if is_touch || is_narrow { ICON_WIDTH } else { BAR_WIDTH };
        let others = ((room - shown) / (count - 1.0).max(1.0)).floor().max(minimum);
        Self { stores, shown, others }
    }

    /// What the cells outside the displayed region show.
    #[must_use]
    pub fn detail(&self) -> CellDetail {
        CellDetail::for_width(self.others)
    }
}
