//! The layouts that arrange several features. A feature that is a page of its own, such as a
//! figure, has its layout in its directory.

mod cluster_area;
mod lesson;
mod playground;

pub use self::{lesson::LessonPage, playground::PlaygroundPage};
