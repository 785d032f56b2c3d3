//! Handles changes to network partitions and links. To create a partition, the user either selects
//! the stores to cut off (the far side) or draws a line between the stores.

use types::{action::Action, id::StoreId};

use crate::{
    Effect, Model,
    cluster::links::{LinkChange, Links},
    features::stage::{PartitionTool, Tool},
    session::requests::Purpose,
};

/// A user action on the network.
#[derive(Debug, Clone, PartialEq)]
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
    /// Chooses the far side of the new partition.
    ChooseSide(Vec<StoreId>),
    /// Makes a store the target of [`Tool::Pick`], without running the command.
    Aim(StoreId),
    /// Applies the active tool to the chosen stores.
    ApplyTool,
    /// Toggles an override, such as latency or loss, on the given links. `None` removes all their
    /// overrides, so that the cluster settings apply.
    ChangeLinks(Links, Option<LinkChange>),
}

impl Model {
    pub(crate) fn update_network(&mut self, msg: NetworkMsg, real_ms: f64) -> Vec<Effect> {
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
            NetworkMsg::ChooseSide(stores) => {
                self.stage.partition.far_side = stores.into_iter().collect()
            }
            NetworkMsg::Aim(store) => self.stage.partition.aimed = Some(store),
            NetworkMsg::ApplyTool => return self.apply_tool(real_ms),
            NetworkMsg::ChangeLinks(links, change) => {
                let actions = self.cluster().link_change_actions(links, change).into_iter();
                return actions.flat_map(|action| self.send_action(action, Purpose::Act)).collect();
            }
        }
        Vec::new()
    }

    /// Selects `tool` and discards the previous tool's state.
    pub(crate) fn select_tool(&mut self, tool: Tool) {
        self.stage.partition = PartitionTool { tool, ..PartitionTool::default() };
        if tool == Tool::Voters {
            self.stage.partition.voters = self.cluster().voting_stores().into_iter().collect();
        }
    }

    fn apply_partition(&mut self, one_way: bool) -> Vec<Effect> {
        let Some(groups) = self.partition_groups() else {
            return Vec::new();
        };
        let far = std::mem::take(&mut self.stage.partition.far_side);
        self.select_tool(Tool::Select);
        let action = if one_way {
            self.block_links_action(|from, to| far.contains(&from) && !far.contains(&to))
        } else {
            Action::Partition { groups }
        };
        self.act(action)
    }
}
