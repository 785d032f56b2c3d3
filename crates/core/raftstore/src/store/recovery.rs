//! Unsafe recovery: replaces a surviving peer with the first peer of a new generation, and keeps
//! the generations of a region from exchanging Raft messages.

use std::{cmp::Ordering, collections::BTreeSet};

use types::{
    admin::{AdminError, AdminState},
    id::RegionId,
    io::{Output, Stop},
    raft::{EntryKind, HardState, LogPosition},
    recovery::{RecoveredState, RecoveryPlan},
    store::{Change, PeerMessage, PeerMeta, Proposal, Region, RegionEpoch, StoreMessage},
    view::FactBody,
};

use super::{Store, lifecycle::Removal, route::send_superseded_notice};
use crate::{
    apply, boot,
    data::Data,
    peer::{InitialState, Peer, decode_proposal},
    refused::Refused,
    rows::PeerState,
    rules::CopyReason,
    sessions::{SessionLookup, Sessions},
    storage::PeerStorage,
};

impl Store {
    /// Carries out `plan`. The old peers are deleted and the new ones are created in one
    /// transaction, so after a crash the store has either the former or the latter.
    pub(super) fn recover(
        &mut self,
        plan: &RecoveryPlan,
        output: &mut Output,
    ) -> Result<AdminState, Stop> {
        let Some(parts) = self.divide_plan(plan) else {
            return Ok(AdminState::Failed(AdminError::SurvivorChanged(self.id)));
        };
        for part in &parts {
            self.recover_peer(part, output)?;
        }
        self.defers_write = true;
        Ok(AdminState::Pending)
    }

    /// Returns one plan for each local peer that `plan` replaces, or `None` if one is not ready. A
    /// region outside the source's range, such as the other side of a merge, has its own peer.
    fn divide_plan(&self, plan: &RecoveryPlan) -> Option<Vec<RecoveryPlan>> {
        let ready = |id| {
            let peer = self.peers.get(&id).filter(|peer| !peer.is_blocked());
            peer.and_then(Peer::owned_region).cloned()
        };
        let source = ready(plan.source.id).filter(|local| *local == plan.source)?;
        let mut parts = vec![RecoveryPlan { source, regions: Vec::new() }];
        for region in &plan.regions {
            if plan.source.covers(region) {
                parts[0].regions.push(region.clone());
            } else {
                let mut locals = self.peers.keys().filter_map(|id| ready(*id));
                let source = locals.find(|local| local.covers(region))?;
                parts.push(RecoveryPlan { source, regions: vec![region.clone()] });
            }
        }
        Some(parts)
    }

    fn recover_peer(&mut self, plan: &RecoveryPlan, output: &mut Output) -> Result<(), Stop> {
        let id = plan.source.id;
        let Some(survivor) = self.peers.get(&id) else {
            return Ok(());
        };
        let (state, mut sessions) = commit_whole_log(survivor, plan);
        if !(self.rules.should_copy_sessions)(CopyReason::Recovery) {
            sessions = Sessions::default();
        }
        // As in a new region, the log starts out compacted, so other voters need a snapshot.
        let start = LogPosition {
            index: survivor.raft.log().last_index().next(),
            term: survivor.raft.term().next(),
        };
        let fact = FactBody::Recovering(Box::new(state.clone()));
        self.peer_context(output).push_fact(id, fact);
        self.destroy_superseded_peer(id, output);
        for region in &plan.regions {
            self.destroy_superseded_peer(region.id, output);
            self.create_recovered_peer(region, start, &state.data, sessions.clone(), output)?;
        }
        Ok(())
    }

    fn create_recovered_peer(
        &mut self,
        region: &Region,
        start: LogPosition,
        pairs: &[Change],
        sessions: Sessions,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let id = region.id;
        let meta = region.peer_on(self.id);
        let meta = meta.ok_or_else(|| boot::missing_peer_error(id, self.id))?;
        let mut storage = PeerStorage::uninitialized(id, HardState::default());
        storage.reset(start, 0);
        storage.set_commit(HardState { term: start.term, vote: None, commit: start.index });
        let mut data = Data::default();
        for Change { cf, key, value } in pairs {
            if let Some(value) = value.clone().filter(|_| region.contains(key)) {
                data.put(*cf, key, value);
            }
        }
        let region = region.clone();
        let state = InitialState { region, storage, data, sessions };
        let mut peer = boot::make_peer(self, meta, state, Vec::new(), None)?;
        let mut ops = peer.storage.bootstrap_ops(peer.region_state(PeerState::Normal));
        ops.extend(peer.data.flush());
        ops.extend(peer.sessions.flush_all(id));
        peer.stage_barrier(ops, &self.peer_context(output));
        peer.is_recovering = true;
        self.ranges.insert(&peer.region);
        self.tombstones.remove(&id);
        self.peers.insert(id, peer);
        self.report_peer_started(id, output);
        self.refresh_peer_bookkeeping(id);
        Ok(())
    }

    /// Whether this store has replaced or destroyed its peer of `region` because of a recovery.
    pub(super) fn is_superseded(&self, region: &Region) -> bool {
        let generation = region.epoch.generation;
        if let Some(peer) = self.peers.get(&region.id) {
            return peer.region.epoch.generation > generation;
        }
        self.tombstones.get(&region.id).is_some_and(|tombstone| {
            match tombstone.region.epoch.generation.cmp(&generation) {
                Ordering::Less => false,
                Ordering::Equal => tombstone.state == PeerState::Superseded,
                Ordering::Greater => true,
            }
        })
    }

    /// Destroys the region's peer, if any. Its tombstone rejects all messages of its generation.
    pub(super) fn destroy_superseded_peer(&mut self, id: RegionId, output: &mut Output) {
        if let Some(peer) = self.peers.get(&id) {
            let region = Region { peers: Vec::new(), ..peer.region.clone() };
            self.remove_peer(id, region, Removal::Superseded, output);
        }
    }

    /// Destroys a local peer that is from an older generation than `message`, and rejects a message
    /// from an older generation than the local peer. Their logs differ in committed entries.
    pub(super) fn check_generation(
        &mut self,
        message: &StoreMessage,
        output: &mut Output,
    ) -> Result<(), Refused> {
        let Some(peer) = self.peers.get(&message.region) else {
            return Ok(());
        };
        match message.epoch.generation.cmp(&peer.region.epoch.generation) {
            Ordering::Less => {
                if can_supersede(peer) {
                    send_superseded_notice(message, &peer.region, output);
                }
                return Err(Refused::Tombstone);
            }
            Ordering::Equal => {}
            Ordering::Greater if may_have_last_copy(peer, message) => return Err(Refused::Overlap),
            Ordering::Greater => self.destroy_superseded_peer(message.region, output),
        }
        Ok(())
    }

    /// Sends a tombstone message from the local peer of `region` to a peer that it has replaced.
    /// The two may have no store and no region ID in common, and would otherwise never meet.
    pub(super) fn notify_superseded_peer(
        &self,
        region: RegionId,
        old_region: RegionId,
        old_generation: u64,
        old_peer: PeerMeta,
        output: &mut Output,
    ) {
        if let Some(peer) = self.peers.get(&region)
            && can_supersede(peer)
        {
            output.messages.push(StoreMessage {
                region: old_region,
                // This cannot destroy a peer that has replaced the recipient in the meantime.
                epoch: RegionEpoch::start_of_generation(old_generation.saturating_add(1)),
                from: peer.meta,
                to: old_peer,
                range: None,
                body: PeerMessage::Tombstone { committed: LogPosition::default() },
            });
        }
    }
}

/// Whether `peer` has data on disk. Until then, an older replica may have the only copy.
fn can_supersede(peer: &Peer) -> bool {
    peer.is_initialized() && !peer.is_recovering
}

/// Whether `peer` may have keys that the sender of `message`, from a newer generation, lacks. Their
/// other copies may be lost, which only the conductor can rule out. Its notices have no range.
fn may_have_last_copy(peer: &Peer, message: &StoreMessage) -> bool {
    let Some(local) = peer.owned_region() else {
        return false;
    };
    match &message.range {
        Some((start, end)) => {
            !Region { start: start.clone(), end: end.clone(), ..local.clone() }.covers(local)
        }
        None => !matches!(message.body, PeerMessage::Tombstone { .. }),
    }
}

/// Applies the survivor's remaining entries to a copy of its state, whether or not they are
/// committed. Membership changes are skipped. An entry that changes the key range ends the log,
/// because later commands were proposed for other regions.
fn commit_whole_log(peer: &Peer, plan: &RecoveryPlan) -> (RecoveredState, Sessions) {
    let mut data = peer.data.clone();
    let mut sessions = peer.sessions.clone();
    let mut forced = Vec::new();
    let log = peer.raft.log();
    let entries = log.entries(peer.applied.next(), log.last_index());
    for entry in entries.filter(|entry| entry.kind == EntryKind::Normal) {
        let request = match decode_proposal(entry) {
            Some(Proposal::Request(request)) => request,
            Some(Proposal::CompactLog { .. }) => continue,
            _ => break,
        };
        let is_new = request.session.is_none_or(|seq| {
            sessions.lookup(peer.rules, request.id.client, seq) == SessionLookup::New
        });
        let result = apply::execute_request_once(
            peer.rules,
            &peer.region,
            &mut data,
            &mut sessions,
            &request,
        );
        if is_new && result.is_ok_and(|result| result.has_written()) {
            forced.push((entry.position(), request));
        }
    }
    let pairs = data.iter().map(|(cf, key, value)| Change {
        cf,
        key: key.clone(),
        value: Some(value.clone()),
    });
    let forced_keys: BTreeSet<_> =
        forced.iter().flat_map(|(_, request)| request.command.keys()).collect();
    let overwritten = forced_keys.into_iter().map(|(cf, key)| Change {
        cf,
        key: key.clone(),
        value: peer.data.get(cf, key).cloned(),
    });
    let state = RecoveredState {
        plan: plan.clone(),
        applied: peer.applied,
        applied_hash: peer.data.hash(),
        overwritten: overwritten.collect(),
        forced,
        sessions: sessions.iter().map(|(client, last)| (client, last.seq)).collect(),
        data: pairs.collect(),
    };
    (state, sessions)
}
