//! Requests of users and of the scheduler.

use types::{
    id::{PeerId, RegionId},
    io::{Output, Stop},
    raft::Role,
    scheduler::{FromScheduler, OperatorStep},
    store::{AdminCommand, AdminRequest, Region, Split},
};

use super::Store;
use crate::{
    peer::{Peer, PeerContext},
    refused::Refused,
};

impl Store {
    /// Carries out an admin command of the user, if it is possible now.
    pub(super) fn handle_admin(
        &mut self,
        request: &AdminRequest,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let is_known = self.peers.contains_key(&request.region);
        let is_fixed = self.options.dialect.fixed_membership;
        let is_refused = is_fixed && request.command.changes_members()
            || matches!(request.command, AdminCommand::ChangePeers { .. });
        if !is_known || is_refused {
            self.refuse(Refused::AdminCommand);
            return Ok(());
        }
        self.with_peer(request.region, output, |peer, ctx| {
            command(peer, &request.command, ctx);
            peer.drain(ctx)
        })
    }

    /// Carries out a message of the scheduler, if the region still has the same epoch and its
    /// leader is here.
    pub(super) fn handle_scheduler_message(
        &mut self,
        message: &FromScheduler,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let (region, epoch) = match message {
            FromScheduler::Step { region, epoch, .. }
            | FromScheduler::SplitIds { region, epoch, .. } => (*region, *epoch),
            FromScheduler::Removed { region, peer } => {
                return self.ask_later_members(region, *peer, output);
            }
        };
        let is_current = |peer: &&Peer| {
            peer.raft.role() == Role::Leader && peer.region.epoch == epoch && !peer.is_blocked()
        };
        if self.peers.get(&region).filter(is_current).is_none() {
            self.refuse(Refused::StaleOrder);
            return Ok(());
        }
        let is_change =
            matches!(message, FromScheduler::Step { step, .. } if step.changes_members());
        if self.options.dialect.fixed_membership && is_change {
            self.refuse(Refused::AdminCommand);
            return Ok(());
        }
        self.with_peer(region, output, |peer, ctx| {
            match message {
                FromScheduler::Step { step, .. } => do_step(peer, step, ctx),
                FromScheduler::SplitIds {
                    key,
                    new_region,
                    new_peers,
                    ..
                } => {
                    peer.propose_split(Split {
                        epoch,
                        key: key.clone(),
                        new_region: *new_region,
                        new_peers: new_peers.clone(),
                    });
                }
                FromScheduler::Removed { .. } => {}
            }
            peer.drain(ctx)
        })
    }

    /// The scheduler knows a later membership without a peer of this store. TiKV removes such a
    /// peer at once. Here, the peer first asks the later members whether it was removed.
    ///
    /// The reason: a leader can report the change to the scheduler and crash before any other
    /// member learns that the change is committed. Then the others still need the vote of the
    /// removed peer to elect a new leader.
    ///
    /// The message is refused if the peer has heard from a leader since it asked the scheduler, or
    /// if it waits for its first snapshot. Then it may have joined after the membership that the
    /// scheduler knows.
    fn ask_later_members(
        &mut self,
        without: &Region,
        gone: PeerId,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let is_removed = |peer: &&Peer| {
            peer.name.id == gone
                && peer.is_in_doubt()
                && !peer.is_blocked()
                && peer.region.epoch.conf_ver < without.epoch.conf_ver
                && without.peer(gone).is_none()
        };
        if self.peers.get(&without.id).filter(is_removed).is_none() {
            self.refuse(Refused::StaleOrder);
            return Ok(());
        }
        self.with_peer(without.id, output, |peer, ctx| {
            peer.ask_whether_removed(&without.peers, ctx);
            Ok(())
        })
    }

    /// Whether the leader of a region is on this store.
    #[must_use]
    pub fn leads(&self, region: RegionId) -> bool {
        let peer = self.peers.get(&region);
        peer.is_some_and(|peer| peer.raft.role() == Role::Leader)
    }
}

fn command(peer: &mut Peer, command: &AdminCommand, ctx: &mut PeerContext<'_>) {
    match command {
        AdminCommand::TransferLeader { to } => {
            let _ = peer.transfer_leader(*to);
        }
        AdminCommand::ChangePeers { .. } => {}
        AdminCommand::CompactLog { keep } => {
            peer.propose_compaction(*keep);
        }
        AdminCommand::Campaign => peer.raft.campaign(),
        AdminCommand::ForgetLeader => peer.raft.forget_leader(),
        AdminCommand::Step(step) => do_step(peer, step, ctx),
        AdminCommand::ChangeJointly(steps) => {
            peer.propose_change(steps, true, ctx);
        }
        AdminCommand::Split {
            key,
            new_region,
            new_peers,
        } => {
            peer.propose_split(Split {
                epoch: peer.region.epoch,
                key: key.clone(),
                new_region: *new_region,
                new_peers: new_peers.clone(),
            });
        }
        AdminCommand::SendSnapshot { to } => peer.raft.want_snapshot(*to),
    }
}

fn do_step(peer: &mut Peer, step: &OperatorStep, ctx: &mut PeerContext<'_>) {
    match step {
        OperatorStep::AddPeer { .. }
        | OperatorStep::AddLearner { .. }
        | OperatorStep::PromoteLearner { .. }
        | OperatorStep::RemovePeer { .. } => {
            peer.propose_change(std::slice::from_ref(step), false, ctx);
        }
        OperatorStep::TransferLeader { to } => {
            let _ = peer.transfer_leader(to.id);
        }
        OperatorStep::Split { key: Some(key) } => peer.ask_split_at(key.clone(), ctx),
        OperatorStep::Split { key: None } => peer.ask_split_in_halves(ctx),
    }
}
