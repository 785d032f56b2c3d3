//! Handles changes to network partitions and links. To create a partition, the user either selects
//! the stores to cut off (the far side) or draws a line between the stores.

use frames::{
    action::Action,
    until::{Until, UntilEvent},
};
use protocol::Run;
use types::id::StoreId;

use crate::{
    Msg,
    cluster::links::{LinkChange, Links},
    features::{
        operations::commands::{network::block_links_action, voters::change_voters_action},
        request::{Context, Request, Requests},
        stage::{PartitionTool, Pick, Stage, Tool, targets::default_isolated_store},
    },
    run::{Session, queries::Purpose},
};

/// A user action on the network.
#[derive(Debug, Clone, PartialEq)]
pub enum StageMsg {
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
    /// A click on a store while a tool is active.
    UseTool(StoreId),
    /// Makes the chosen stores the voters, and pauses in the joint configuration.
    ChangeVoters,
    /// A store may have left the cluster, or stepped down.
    StoresChanged,
    /// Another run is displayed.
    Reset,
}

impl Stage {
    pub(crate) fn update(&mut self, msg: StageMsg, context: &Context, requests: &mut Requests) {
        let session = context.session;
        let cluster = session.cluster();
        match msg {
            StageMsg::Isolate(store) => {
                if let Some(groups) = cluster.split_partition_groups(|other| *other == store) {
                    requests.push(Request::Act(Action::Partition { groups }));
                }
            }
            StageMsg::Heal if cluster.is_partitioned() => {
                requests.push(Request::Act(Action::Heal));
            }
            StageMsg::Heal => {}
            StageMsg::SelectTool(tool) => {
                requests.close_overlay();
                // In a challenge, healing in between would let a heartbeat spoil the plan.
                self.partition = PartitionTool {
                    tool,
                    replaces: session.is_challenge(),
                    ..PartitionTool::default()
                };
                if tool == Tool::Voters {
                    self.partition.voters = cluster.voting_stores().into_iter().collect();
                }
            }
            StageMsg::Partition { one_way } => self.apply_partition(session, one_way, requests),
            StageMsg::ChooseSide(stores) => {
                self.partition.far_side = stores.into_iter().collect();
            }
            StageMsg::Aim(store) => self.partition.aimed = Some(store),
            StageMsg::ChangeLinks(links, change) => {
                for action in cluster.link_change_actions(links, change) {
                    requests.push(Request::Send(action, Purpose::Act));
                }
            }
            StageMsg::UseTool(store) => self.use_tool_on(store, requests),
            StageMsg::ChangeVoters => self.change_voters(session, requests),
            StageMsg::StoresChanged => {
                for chosen in [&mut self.partition.far_side, &mut self.partition.voters] {
                    chosen.retain(|store| cluster.store(*store).is_some());
                }
                let asks_for_leader = self.partition.tool == Tool::Pick(Pick::Write);
                if asks_for_leader && cluster.leaders().count() < 2 {
                    self.partition = PartitionTool::default();
                }
            }
            StageMsg::Reset => self.partition = PartitionTool::default(),
        }
    }

    fn use_tool_on(&mut self, store: StoreId, requests: &mut Requests) {
        let state = &mut self.partition;
        let chosen = match state.tool {
            Tool::Partition => &mut state.far_side,
            Tool::Voters => &mut state.voters,
            Tool::Select | Tool::Pick(_) => {
                state.aimed = Some(store);
                return requests.push(Msg::ApplyTool);
            }
        };
        if !chosen.remove(&store) {
            chosen.insert(store);
        }
    }

    fn apply_partition(&mut self, session: &Session, one_way: bool, requests: &mut Requests) {
        if self.partition.far_side.is_empty() {
            self.partition.far_side.extend(default_isolated_store(session));
        }
        let cluster = session.cluster();
        let Some(groups) = self.partition_groups(cluster) else {
            return;
        };
        let far = std::mem::take(&mut self.partition).far_side;
        requests.push(Request::Act(if one_way {
            block_links_action(cluster, |from, to| far.contains(&from) && !far.contains(&to))
        } else {
            Action::Partition { groups }
        }));
    }

    fn change_voters(&mut self, session: &Session, requests: &mut Requests) {
        let Ok(action) = change_voters_action(session, self) else {
            return;
        };
        self.partition = PartitionTool::default();
        // The joint configuration lasts only until the next entry commits, which is too short to
        // see. Request the pause first, because time can pass between the two messages.
        let region = session.cluster().region().map(|region| region.id);
        requests.push(Request::Run(Run::Until(Until { region, ..UntilEvent::Members.anywhere() })));
        requests.push(Request::Act(action));
    }
}
