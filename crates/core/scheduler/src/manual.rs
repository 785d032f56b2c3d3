//! Converts user requests into operator steps.

use types::{
    admin::AdminError,
    id::{PeerId, StoreId},
    scheduler::{OperatorRequest, OperatorStep},
    store::PeerMeta,
};

use crate::{
    region::RegionInfo,
    steps::{self, PlanContext},
};

/// Plans the steps for a request about a region. `new` is the ID for the new peer, if one is
/// needed.
///
/// # Errors
///
/// Returns `AdminError` if the request is invalid for the region's last reported state.
pub fn plan_steps(
    ctx: &PlanContext<'_>,
    info: &RegionInfo,
    request: &OperatorRequest,
    new: Option<PeerId>,
) -> Result<Vec<OperatorStep>, AdminError> {
    info.leader.ok_or(AdminError::Busy)?;
    // Reject unreachable target stores up front. Such an operator would be canceled immediately,
    // but only after its first step had been sent.
    let check_reachable = |store: StoreId| match ctx.unreachable_at(store) {
        Some(at) if ctx.now < at => Ok(()),
        _ => Err(AdminError::PeerDown(store)),
    };
    let peer_on = |store| info.region.peer_on(store).ok_or(AdminError::NoPeer(store));
    let new_peer = |store: StoreId| {
        if peer_on(store).is_ok() {
            return Err(AdminError::HasPeer(store));
        }
        check_reachable(store)?;
        let id = new.ok_or(AdminError::Busy)?;
        Ok(PeerMeta { id, store })
    };
    match *request {
        OperatorRequest::AddPeer { store, .. } => {
            Ok(steps::plan_add_peer(ctx.options, new_peer(store)?))
        }
        OperatorRequest::RemovePeer { store, .. } => {
            let peer = peer_on(store)?;
            let steps =
                steps::plan_remove_peer(ctx, info, store, None).ok_or(AdminError::NoSuccessor)?;
            if info.needs_for_quorum(peer) {
                return Err(AdminError::UnsafeChange);
            }
            Ok(steps)
        }
        OperatorRequest::MovePeer { from, to, .. } => {
            let steps = steps::plan_move_peer(ctx, info, from, to, new_peer(to)?.id);
            steps.ok_or(AdminError::NoPeer(from))
        }
        OperatorRequest::TransferLeader { to, .. } => {
            let to = peer_on(to)?;
            if info.is_learner(to.id) {
                return Err(AdminError::NotVoter);
            }
            if info.leader == Some(to) {
                return Err(AdminError::NoChange);
            }
            check_reachable(to.store)?;
            if info.is_down(to.id) && info.has_quorum() {
                return Err(AdminError::PeerDown(to.store));
            }
            Ok(vec![OperatorStep::TransferLeader { to }])
        }
        OperatorRequest::Split { ref key, .. } => match key {
            Some(key) if !info.region.contains(key) || *key == info.region.start => {
                Err(AdminError::BadSplitKey)
            }
            _ => Ok(vec![OperatorStep::Split { key: key.clone() }]),
        },
        OperatorRequest::Cancel { .. }
        | OperatorRequest::Stop { .. }
        | OperatorRequest::Merge { .. }
        | OperatorRequest::TakeOffline { .. }
        | OperatorRequest::BringOnline { .. } => Err(AdminError::Unsupported),
    }
}

/// Whether `request` adds a peer and therefore needs a new peer ID.
#[must_use]
pub const fn needs_peer_id(request: &OperatorRequest) -> bool {
    matches!(request, OperatorRequest::AddPeer { .. } | OperatorRequest::MovePeer { .. })
}
