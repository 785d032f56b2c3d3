//! Applies membership changes.

use types::{
    codec,
    io::Stop,
    raft::{ConfChange, Entry, LogIndex, LogPosition, Role},
    store::ChangeContext,
    view::{FactBody, RegionChange},
};

use super::{Effect, Peer, PeerContext};
use crate::{Bug, rows::PeerState};

impl Peer {
    /// Applies a committed membership change. The change is ignored if it was proposed for a
    /// different configuration or would place a second peer on a store. The decision is the same on
    /// every replica.
    pub(super) fn apply_conf_change_entry(
        &mut self,
        entry: &Entry,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), Stop> {
        let change =
            raft::decode_conf_change(entry).ok_or_else(|| self.missing_command_error(entry))?;
        if self.rules.injects(Bug::ConfChangeAppliedOnlyOnLeader)
            && self.raft.role() != Role::Leader
        {
            return Ok(());
        }
        let Some(added) = self.validated_new_peers(&change) else {
            return Ok(());
        };
        let old = self.raft.conf_state().clone();
        let Ok(conf_state) = self.raft.apply_conf_change(&change) else {
            return Ok(());
        };
        let before = self.region.clone();
        self.region.peers.retain(|peer| conf_state.contains(peer.id));
        for peer in added {
            if conf_state.contains(peer.id) && self.region.peer(peer.id).is_none() {
                self.region.peers.push(peer);
            }
        }
        self.forget_removed_members();
        if conf_state == old && !self.rules.injects(Bug::ConfVerAlwaysIncremented) {
            // Emit the trace facts for this entry now. If they were emitted after a later split or
            // membership change, it would be unclear which entry produced them.
            self.report_applied(ctx);
            self.report_raft_facts(ctx);
            return Ok(());
        }
        self.region.epoch.conf_ver += 1;
        self.report_applied(ctx);
        if self.region.peer(self.meta.id).is_none() {
            let region = self.region.clone();
            self.region = before;
            self.is_blocked = true;
            ctx.effects.push(Effect::Removed { region });
            return Ok(());
        }
        self.compact_first_entry();
        // Emit Raft's trace facts now. The next Ready is not processed until this change is
        // durable, and later entries may be applied before then.
        self.report_raft_facts(ctx);
        let mut ops = self.flush_all();
        let state = self.region_state(PeerState::Normal);
        ops.push(self.storage.region_state_op(state));
        self.stage_barrier(ops, ctx);
        self.tasks.schedule_heartbeat_now();
        self.report_region_change(RegionChange::Membership, ctx);
        let after = self.region.clone();
        ctx.effects.push(Effect::RegionUpdated { before, after });
        Ok(())
    }

    /// Compacts the entry at index 1 if it is still in the log, which forces new peers to start
    /// from a snapshot. Log entries alone would not give them the region's range and members.
    fn compact_first_entry(&mut self) {
        let log = self.raft.log();
        let first = LogIndex::ZERO.next();
        if log.truncated().index < first
            && let Some(term) = log.term(first)
        {
            self.compact_to(LogPosition { index: first, term });
        }
    }

    /// Emits Raft's buffered trace facts without waiting for the next Ready.
    pub(super) fn report_raft_facts(&mut self, ctx: &mut PeerContext<'_>) {
        for fact in self.raft.take_facts() {
            ctx.push_fact(self.region.id, FactBody::Raft(fact));
        }
    }

    /// Returns the peers that the change adds, or `None` if the change must be ignored.
    fn validated_new_peers(&self, change: &ConfChange) -> Option<Vec<types::store::PeerMeta>> {
        if change.is_leave_joint() {
            return Some(Vec::new());
        }
        // A change that follows `PrepareMerge` would misalign the source and the target.
        self.check_not_merging().ok()?;
        let context: ChangeContext = codec::decode(&change.context).ok()?;
        let is_current = (self.rules.is_conf_change_current)(context.epoch, self.region.epoch);
        let fits = context.added.iter().all(|peer| self.can_add_peer(*peer));
        (is_current && fits).then_some(context.added)
    }

    pub(super) fn report_region_change(&self, by: RegionChange, ctx: &mut PeerContext<'_>) {
        let region = Box::new(self.region.clone());
        let members = Box::new(self.raft.conf_state().clone());
        let body = FactBody::RegionChanged { region, members, by };
        ctx.push_fact(self.region.id, body);
    }
}
