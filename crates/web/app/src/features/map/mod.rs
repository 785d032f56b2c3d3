//! The region map: stores by regions, with each replica's role and data.

mod bar;
mod cell;
mod footer;
mod grid;
mod parties;
mod placement;
mod rows;

pub use self::{
    bar::{MapBar, StageSwitch},
    grid::RegionMap,
    placement::PlacementMenu,
};
