//! The space-time diagram of a run, and the export of pictures.

mod diagram;
mod load_graphs;
mod panel;
pub mod picture;
mod picture_buttons;
mod shapes;

pub use self::{diagram::SpaceTimeDiagram, panel::Timeline, picture_buttons::PictureButtons};
