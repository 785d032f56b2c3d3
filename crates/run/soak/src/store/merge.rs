//! The simulated operator's merge command.

use frames::action::Action;
use types::{
    scheduler::{OperatorReason, OperatorRequest, OperatorStep, OperatorView},
    store::{AdminCommand, PeerMeta},
};

use super::{SoakRun, operator::RegionLeader};

/// Whether the scheduler created the operator by itself, and it had no replicas left to move.
pub(super) fn is_automatic_merge(operator: &OperatorView) -> bool {
    operator.reason == OperatorReason::MergeSmall && operator.steps.len() == 1
}

impl SoakRun {
    /// Merges a region into its right neighbor. Often disturbs the merge at the same time, which
    /// would rarely happen by chance.
    pub(super) fn merge_region(&mut self, source: &RegionLeader, leaders: &[RegionLeader]) {
        let Some(right) =
            leaders.iter().find(|other| source.region.is_left_neighbor_of(&other.region))
        else {
            return;
        };
        let region = source.region.id;
        let target = right.region.id;
        if source.region.is_aligned_with(&right.region) && self.operator.rng.chance(700) {
            let step = OperatorStep::Merge { target };
            self.send_admin_command(source.store, region, AdminCommand::Step(step));
        } else {
            self.send_operator_request(OperatorRequest::Merge { region, target });
        }
        let other = if self.operator.rng.chance(700) { right } else { source };
        match self.operator.rng.below(8) {
            0 | 1 => self.split_region(other),
            2 => self.replace_peer_jointly(other),
            3 => self.transfer_leader(other),
            4 => self.merge_region(right, leaders),
            // The store passes the replica check without a write, and then falls behind.
            5 | 6 => {
                if let Some(PeerMeta { store, .. }) = self.random_follower(source) {
                    self.act(Action::StallDisk { store });
                }
            }
            _ => {}
        }
    }
}
