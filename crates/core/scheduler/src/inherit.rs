//! Handles a region (the parent) that splits while an operator is running. The new region (the
//! child) inherits every replica, including one the operator just added, so it needs its own
//! operator.

use types::{scheduler::OperatorStep, store::PeerMeta};

use crate::{
    region::RegionInfo,
    steps::{self, PlanContext},
};

/// Finds the store to which the parent's `steps` add a replica, and returns the peer of `child` on
/// that store.
#[must_use]
pub fn find_inherited_peer(steps: &[OperatorStep], child: &RegionInfo) -> Option<PeerMeta> {
    steps.iter().find_map(|step| match step {
        OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer } => {
            child.region.peer_on(peer.store)
        }
        _ => None,
    })
}

/// Returns the steps that complete the parent's operator in `child`, or `None` if the parent split
/// before the replica was added or nothing is left to do.
#[must_use]
pub fn plan_child_steps(
    ctx: &PlanContext<'_>,
    steps: &[OperatorStep],
    child: &RegionInfo,
) -> Option<Vec<OperatorStep>> {
    let added_peer = find_inherited_peer(steps, child)?;
    let mut child_steps = Vec::new();
    let mut removes = false;
    for step in steps {
        match step {
            OperatorStep::AddPeer { .. } => {
                child_steps.push(OperatorStep::AddPeer { peer: added_peer });
            }
            OperatorStep::AddLearner { .. } => {
                child_steps.push(OperatorStep::AddLearner { peer: added_peer });
            }
            OperatorStep::PromoteLearner { .. } => {
                child_steps.push(OperatorStep::PromoteLearner { peer: added_peer });
            }
            OperatorStep::RemovePeer { peer } => {
                child_steps.extend(steps::plan_remove_peer(
                    ctx,
                    child,
                    peer.store,
                    Some(added_peer),
                )?);
                removes = true;
            }
            OperatorStep::TransferLeader { .. }
            | OperatorStep::Split { .. }
            | OperatorStep::Merge { .. } => {}
        }
    }
    (removes || child.is_learner(added_peer.id)).then_some(child_steps)
}
