//! The stage: where the stores are, what moves between them, and what is selected.

pub mod commands;
pub mod flow;
pub mod geometry;
pub(crate) mod message;
pub mod motion;
pub(crate) mod network;
pub mod partition;
pub mod ring;
pub mod spots;

use std::collections::BTreeSet;

use types::id::StoreId;

pub use self::message::MessageMsg;
pub use self::network::NetworkMsg;
use crate::features::stage::{ring::Ring, spots::PartitionLine};

/// The active stage tool and its current selection.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PartitionTool {
    /// The selected tool.
    pub tool: Tool,
    /// The stores that the new partition separates from the others.
    pub far_side: BTreeSet<StoreId>,
    /// The start point and current end point of the partition line being drawn.
    pub line: Option<PartitionLine>,
    /// The stores selected as voters.
    pub voters: BTreeSet<StoreId>,
}

/// A tool that determines what pointer input on the stage does.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Tool {
    /// Selects stores.
    #[default]
    Select,
    /// Draws a partition.
    Partition,
    /// Selects the voters of the shown region.
    Voters,
}

/// The selection and the arrangement of the stores on the stage.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Stage {
    /// The selected store, whose details the panels show.
    pub selected: Option<StoreId>,
    /// The active stage tool and its current selection.
    pub partition: PartitionTool,
    /// The order of the stores in their ring.
    pub ring: Ring,
}
