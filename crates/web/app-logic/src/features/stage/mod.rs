//! The stage: what it shows, where, what moves on it, and what the user has selected.

mod actors;
mod annotations;
mod cargo;
pub mod commands;
mod description;
mod dot;
mod geometry;
mod inspection;
mod layout;
pub(crate) mod message;
mod motion;
pub(crate) mod network;
#[cfg(test)]
mod parcel_tests;
#[cfg(test)]
mod partition_tests;
mod scene;
mod selection;
mod store;
pub(crate) mod targets;
pub(crate) mod tool;
mod traffic;

use types::{id::StoreId, sorted::SortedSet};

use crate::features::map::StageMode;

pub use self::{
    actors::{Actor, ClientScene, SchedulerScene, Severity},
    annotations::{Annotations, Slot, Subjects, runs},
    cargo::{Parcel, ParcelKind, Span, SpanStyle},
    dot::{Dot, Surroundings},
    geometry::{Point, Rect, Segment, path_data},
    inspection::{CheckedCell, InspectedMessage, MessageField},
    layout::Layout,
    message::{MessageMsg, inspected_message, selected_message},
    motion::{FlowLine, Motion, Picture, TimerRing},
    network::StageMsg,
    scene::{Group, JointScene, LinkScene, Scene},
    selection::Selection,
    store::{Note, ReplicaChip, Shape, StoreScene},
    tool::{Pick, Prompt, Tool},
    traffic::{Fate, Flight, Glyph, Traffic},
};

/// The active stage tool and its current selection.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PartitionTool {
    pub tool: Tool,
    /// The stores that the new partition separates from the others.
    pub far_side: SortedSet<StoreId>,
    /// Whether the new partition replaces the current one instead of splitting its groups.
    pub replaces: bool,
    /// The stores selected as voters.
    pub voters: SortedSet<StoreId>,
    /// The target of [`Tool::Pick`], or `None` for its default.
    pub aimed: Option<StoreId>,
}

/// The state of the stage's tools.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Stage {
    /// The view that the user has chosen, if any. See [`StageMode::shown`].
    pub mode: Option<StageMode>,
    /// The active stage tool and its current selection.
    pub partition: PartitionTool,
}
