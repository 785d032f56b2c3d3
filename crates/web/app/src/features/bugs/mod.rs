//! Injected bugs: choosing one for a store, demos of their effects, and the comparison of a run
//! with and without its bug.

mod comparison;

mod heading;
mod select;

pub use self::{
    comparison::Comparison,
    heading::{BackToCauses, BugControls},
    select::BugSelect,
};
