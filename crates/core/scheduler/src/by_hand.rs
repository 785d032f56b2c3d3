//! Turns requests of users into steps.

use types::{
    id::{PeerId, RegionId, StoreId},
    scheduler::{OperatorRequest, OperatorStep},
    store::PeerMeta,
};

use crate::{
    region::RegionInfo,
    steps::{self, PlanContext},
};

/// The region that a request is about. `None` if it is about a store.
#[must_use]
pub const fn region_of(request: &OperatorRequest) -> Option<RegionId> {
    match request {
        OperatorRequest::AddPeer { region, .. }
        | OperatorRequest::RemovePeer { region, .. }
        | OperatorRequest::MovePeer { region, .. }
        | OperatorRequest::TransferLeader { region, .. }
        | OperatorRequest::Split { region, .. }
        | OperatorRequest::Cancel { region } => Some(*region),
        OperatorRequest::TakeOffline { .. } | OperatorRequest::BringOnline { .. } => None,
    }
}

/// The steps for a request about a region. `new` is the id for a new peer. `None` if the request
/// cannot be carried out.
#[must_use]
pub fn steps(
    ctx: &PlanContext<'_>,
    info: &RegionInfo,
    request: &OperatorRequest,
    new: Option<PeerId>,
) -> Option<Vec<OperatorStep>> {
    info.leader?;
    // An operator for an unreachable store would be cancelled at once, but its first step would
    // already be sent.
    let is_within_reach = |store: StoreId| {
        let silent_at = ctx.out_of_reach_at(store);
        silent_at.is_some_and(|at| ctx.now < at)
    };
    match request {
        OperatorRequest::AddPeer { store, .. } => {
            let is_free = is_within_reach(*store) && info.region.peer_on(*store).is_none();
            let peer = PeerMeta {
                id: new.filter(|_| is_free)?,
                store: *store,
            };
            Some(steps::add_peer(ctx.options, peer))
        }
        OperatorRequest::RemovePeer { store, .. } => {
            // The last voter cannot be removed, because no other peer could lead.
            steps::remove_peer(ctx, info, *store, None)
        }
        OperatorRequest::MovePeer { from, to, .. } => {
            let new = new.filter(|_| is_within_reach(*to))?;
            steps::move_peer(ctx, info, *from, *to, new)
        }
        OperatorRequest::TransferLeader { to, .. } => {
            let to = info.voters().find(|peer| peer.store == *to)?;
            let can_take_over = info.leader != Some(to) && is_within_reach(to.store);
            can_take_over.then(|| vec![OperatorStep::TransferLeader { to }])
        }
        OperatorRequest::Split { key, .. } => {
            let cuts = |key: &bytes::Bytes| info.region.contains(key) && *key != info.region.start;
            let key = key.clone();
            let is_sound = key.as_ref().is_none_or(cuts);
            is_sound.then(|| vec![OperatorStep::Split { key }])
        }
        OperatorRequest::Cancel { .. }
        | OperatorRequest::TakeOffline { .. }
        | OperatorRequest::BringOnline { .. } => None,
    }
}

#[must_use]
pub const fn needs_id(request: &OperatorRequest) -> bool {
    matches!(
        request,
        OperatorRequest::AddPeer { .. } | OperatorRequest::MovePeer { .. }
    )
}
