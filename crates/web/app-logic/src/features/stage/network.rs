//! Handles changes to network partitions and links. To create a partition, the user either selects
//! the stores to cut off (the far side) or draws a line between the stores.

use std::collections::BTreeSet;

use types::{action::Action, id::StoreId};

use crate::{
    Effect, Model,
    cluster::links::{LinkChange, Links},
    features::stage::{Tool, geometry::Point, partition::is_drag},
    session::requests::Purpose,
};

/// A user action on the network.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum NetworkMsg {
    /// Blocks all links between a store and all others.
    Isolate(StoreId),
    /// Removes every partition and unblocks every link.
    Heal,
    /// Switches the pointer tool that is used on the cluster diagram.
    SelectTool(Tool),
    /// Partitions the stores selected as the far side from the rest. If none are selected,
    /// isolates the default store.
    Partition {
        /// Whether only messages from the far side are lost.
        one_way: bool,
    },
    /// Starts a partition line at this point.
    StartLine(Point),
    /// Moves the end of the partition line to this point.
    MoveLine(Point),
    /// Finishes the partition line, and partitions the stores on one side from those on the other.
    EndLine {
        /// Whether only messages from the far side are lost.
        one_way: bool,
    },
    /// Discards the partition line that the user is drawing.
    CancelLine,
    /// Toggles an override, such as latency or loss, on the given links. `None` removes all their
    /// overrides, so that the cluster settings apply.
    ChangeLinks(Links, Option<LinkChange>),
}

impl Model {
    pub(crate) fn update_network(&mut self, msg: NetworkMsg) -> Vec<Effect> {
        match msg {
            NetworkMsg::Isolate(store) => {
                if let Some(groups) = self.cluster().split_partition_groups(|other| *other == store)
                {
                    return self.act(Action::Partition { groups });
                }
            }
            NetworkMsg::Heal if self.cluster().is_partitioned() => return self.act(Action::Heal),
            NetworkMsg::Heal => {}
            NetworkMsg::SelectTool(tool) => {
                self.overlay = None;
                self.select_tool(tool);
            }
            NetworkMsg::Partition { one_way } => {
                if self.stage.partition.far_side.is_empty()
                    && let Some(store) = self.default_isolated_store()
                {
                    self.stage.partition.far_side.insert(store);
                }
                return self.apply_partition(one_way);
            }
            NetworkMsg::StartLine(at) => {
                self.stage.partition.line =
                    (self.stage.partition.tool == Tool::Partition).then_some((at, at));
            }
            NetworkMsg::MoveLine(at) => self.move_partition_line(at),
            NetworkMsg::ChangeLinks(links, change) => {
                let actions = self.cluster().link_change_actions(links, change).into_iter();
                return actions.flat_map(|action| self.send_action(action, Purpose::Act)).collect();
            }
            // A line that separates no stores has no effect.
            NetworkMsg::EndLine { one_way } => match self.stage.partition.line.take() {
                Some(line) if is_drag(&line) => return self.apply_partition(one_way),
                _ => {}
            },
            NetworkMsg::CancelLine => {
                if self.stage.partition.line.take().as_ref().is_some_and(is_drag) {
                    self.stage.partition.far_side.clear();
                }
            }
        }
        Vec::new()
    }

    /// Selects `tool` and discards the previous tool's state.
    pub(crate) fn select_tool(&mut self, tool: Tool) {
        self.stage.partition.tool = tool;
        self.stage.partition.far_side.clear();
        self.stage.partition.line = None;
        self.stage.partition.voters = match tool {
            Tool::Voters => self.cluster().voting_stores().into_iter().collect(),
            Tool::Select | Tool::Partition => BTreeSet::new(),
        };
    }

    fn apply_partition(&mut self, one_way: bool) -> Vec<Effect> {
        let Some(groups) = self.partition_groups() else {
            return Vec::new();
        };
        let far = std::mem::take(&mut self.stage.partition.far_side);
        self.select_tool(Tool::Select);
        let action = match one_way {
            true => self.block_links_action(|from, to| far.contains(&from) && !far.contains(&to)),
            false => Action::Partition { groups },
        };
        self.act(action)
    }

    /// Moves the end of the partition line and recomputes the far side. The far side is the one
    /// with fewer stores or, on a tie, the one without the leader.
    fn move_partition_line(&mut self, to: Point) {
        let Some((from, _)) = self.stage.partition.line else {
            return;
        };
        self.stage.partition.line = Some((from, to));
        if self.drawn_line().is_none() {
            return;
        }
        let (left, right) = self.geometry().split_by_line(from, to);
        let leader = self.cluster().leader().map(|leader| leader.id);
        let has_leader = |side: &Vec<_>| leader.is_some_and(|leader| side.contains(&leader));
        let is_left_far = (left.len(), has_leader(&left)) <= (right.len(), has_leader(&right));
        let far = if is_left_far { left } else { right };
        self.stage.partition.far_side = far.into_iter().collect();
    }
}
