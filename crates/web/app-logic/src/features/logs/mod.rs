//! The logs of a region's peers, side by side.

mod columns;
pub(crate) mod labels;
#[cfg(test)]
mod tests;
mod view;

pub use self::{
    columns::{Columns, Direction, EntryId, Space},
    view::{Cell, LogEntry, LogRow, LogsView, Prefix, PrefixText, Progress, Standing},
};
