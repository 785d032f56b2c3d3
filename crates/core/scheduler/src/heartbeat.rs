//! Validation of region heartbeats.

use types::{
    id::{MAX_SAFE, PeerId, StoreId},
    scheduler::RegionHeartbeat,
    sorted::SortedSet,
    store::Region,
};

use crate::refused::Refused;

/// The maximum number of peers per region.
pub const MAX_PEERS: usize = 64;

/// Checks that a region heartbeat is well formed. `max_id` is the largest valid ID.
///
/// # Errors
///
/// Returns the first problem found: malformed region metadata, a leader that is not a voter on
/// store `from`, or a listed peer that is not a member.
pub fn validate_heartbeat(
    heartbeat: &RegionHeartbeat,
    from: StoreId,
    max_id: u64,
) -> Result<(), Refused> {
    let RegionHeartbeat { region, leader, pending, down, learners, .. } = heartbeat;
    validate_region(region, max_id)?;
    if leader.store != from || region.peer(leader.id) != Some(*leader) {
        return Err(Refused::BadLeader);
    }
    if learners.contains(&leader.id) {
        return Err(Refused::BadLeader);
    }
    let is_unknown = |id: &PeerId| region.peer(*id).is_none();
    if pending.iter().chain(learners).chain(down.iter().map(|peer| &peer.id)).any(is_unknown) {
        return Err(Refused::UnknownMember);
    }
    Ok(())
}

/// Rejects malformed region metadata. `max_id` is the largest valid ID.
pub(crate) fn validate_region(region: &Region, max_id: u64) -> Result<(), Refused> {
    if region.peers.is_empty() {
        return Err(Refused::NoPeers);
    }
    if region.peers.len() > MAX_PEERS {
        return Err(Refused::TooManyPeers);
    }
    if !region.end.is_empty() && region.start >= region.end {
        return Err(Refused::EmptyRange);
    }
    let is_valid_id = |id: u64| (1..=max_id).contains(&id);
    let has_valid_peers =
        region.peers.iter().all(|peer| is_valid_id(peer.id.get()) && is_valid_id(peer.store.get()));
    let epoch = region.epoch;
    if !is_valid_id(region.id.get()) || !has_valid_peers {
        return Err(Refused::OutOfRange);
    }
    if epoch.conf_ver.max(epoch.version) > MAX_SAFE {
        return Err(Refused::OutOfRange);
    }
    let peers: SortedSet<_> = region.peers.iter().map(|peer| peer.id).collect();
    let stores: SortedSet<_> = region.peers.iter().map(|peer| peer.store).collect();
    if peers.len() < region.peers.len() || stores.len() < region.peers.len() {
        return Err(Refused::DuplicatePeer);
    }
    Ok(())
}
