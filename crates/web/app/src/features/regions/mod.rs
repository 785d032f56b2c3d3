//! The key space: the bar of regions, the region menu, and the split dialog.

mod bar;
mod menu;
mod segment;
mod split;

pub use self::{bar::RegionBar, menu::RegionMenu, split::SplitDialog};

/// The CSS class that sets `--region-color` to the color with this number.
#[must_use]
pub fn region_class(color: usize) -> String {
    format!("region-color-{color}")
}
