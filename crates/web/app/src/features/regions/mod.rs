//! The key space: the bar of regions, and the split dialog.

mod bar;
mod segment;
mod split;

pub use self::{bar::RegionBar, split::SplitDialog};

const COLOR_CLASSES: [&str; 8] = [
    "region-color-0",
    "region-color-1",
    "region-color-2",
    "region-color-3",
    "region-color-4",
    "region-color-5",
    "region-color-6",
    "region-color-7",
];

/// The CSS class that sets `--region-color` to the color with this number.
#[must_use]
pub fn region_class(color: usize) -> String {
    COLOR_CLASSES[color % COLOR_CLASSES.len()].to_owned()
}
