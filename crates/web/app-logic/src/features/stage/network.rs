//! Handles changes to network partitions and links. To create a partition, the user either selects
//! the stores to cut off (the far side) or draws a line between the stores.

use frames::action::Action;
use types::id::StoreId;

use crate::{
    cluster::{
        Cluster,
        links::{LinkChange, Links},
    },
    features::{
        challenges::open_challenge,
        operations::commands::network::block_links_action,
        stage::{PartitionTool, Stage, Tool},
    },
    model::intent::Intent,
    session::{Session, requests::Purpose},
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
    /// Toggles an override, such as latency or loss, on the given links. `None` removes all their
    /// overrides, so that the cluster settings apply.
    ChangeLinks(Links, Option<LinkChange>),
}

impl Stage {
    pub(crate) fn update(&mut self, msg: NetworkMsg, session: &mut Session) -> Vec<Intent> {
        match msg {
            NetworkMsg::Isolate(store) => {
                if let Some(groups) =
                    session.cluster().split_partition_groups(|other| *other == store)
                {
                    return vec![Intent::Act(Action::Partition { groups })];
                }
            }
            NetworkMsg::Heal if session.cluster().is_partitioned() => {
                return vec![Intent::Act(Action::Heal)];
            }
            NetworkMsg::Heal => {}
            NetworkMsg::SelectTool(tool) => {
                session.overlay = None;
                self.select_tool(session.cluster(), tool);
                // In a challenge, healing in between would let a heartbeat spoil the plan.
                self.partition.replaces = open_challenge(session).is_some();
            }
            NetworkMsg::Partition { one_way } => {
                if self.partition.far_side.is_empty()
                    && let Some(store) = self.default_isolated_store(session.cluster())
                {
                    self.partition.far_side.insert(store);
                }
                return self.apply_partition(session.cluster(), one_way);
            }
            NetworkMsg::ChooseSide(stores) => {
                self.partition.far_side = stores.into_iter().collect();
            }
            NetworkMsg::Aim(store) => self.partition.aimed = Some(store),

            NetworkMsg::ChangeLinks(links, change) => {
                let actions = session.cluster().link_change_actions(links, change);
                return actions
                    .into_iter()
                    .map(|action| Intent::Send(action, Purpose::Act))
                    .collect();
            }
        }
        Vec::new()
    }

    /// Selects `tool` and discards the previous tool's state.
    pub(crate) fn select_tool(&mut self, cluster: Cluster<'_>, tool: Tool) {
        self.partition = PartitionTool { tool, ..PartitionTool::default() };
        if tool == Tool::Voters {
            self.partition.voters = cluster.voting_stores().into_iter().collect();
        }
    }

    fn apply_partition(&mut self, cluster: Cluster<'_>, one_way: bool) -> Vec<Intent> {
        let Some(groups) = self.partition_groups(cluster) else {
            return Vec::new();
        };
        let far = std::mem::take(&mut self.partition.far_side);
        self.select_tool(cluster, Tool::Select);
        let action = if one_way {
            block_links_action(cluster, |from, to| far.contains(&from) && !far.contains(&to))
        } else {
            Action::Partition { groups }
        };
        vec![Intent::Act(action)]
    }
}
