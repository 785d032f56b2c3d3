//! Applies membership changes.

use types::{
    codec,
    io::Stop,
    raft::{ConfChange, Entry, LogIndex, LogPosition, Role},
    store::ChangeContext,
    view::{FactBody, RegionChange},
};

use super::{Effect, Peer, PeerContext};
use crate::rows::PeerState;

impl Peer {
    /// Applies a committed membership change. It has no effect if it was made for another
    /// membership, or if it would put a second peer on a store. All replicas decide this in the
    /// same way.
    pub(super) fn apply_change(
        &mut self,
        entry: &Entry,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), Stop> {
        let change = raft::conf_change_of(entry).ok_or_else(|| self.no_command(entry))?;
        if !(self.rules.takes_effect)(self.raft.role() == Role::Leader) {
            return Ok(());
        }
        let Some(added) = self.valid_additions(&change) else {
            return Ok(());
        };
        let old = self.raft.conf_state().clone();
        let Ok(conf_state) = self.raft.apply_conf_change(&change) else {
            return Ok(());
        };
        let before = self.region.clone();
        self.region
            .peers
            .retain(|peer| conf_state.contains(peer.id));
        for peer in added {
            if conf_state.contains(peer.id) && self.region.peer(peer.id).is_none() {
                self.region.peers.push(peer);
            }
        }
        self.heard_at.retain(|peer, _| conf_state.contains(*peer));
        if !(self.rules.raises_conf_ver)(conf_state != old) {
            // Report the facts now. After a later barrier, it would be unclear which entry they are
            // about.
            self.report_applied(ctx);
            self.report_raft_facts(ctx);
            return Ok(());
        }
        self.region.epoch.conf_ver += 1;
        self.report_applied(ctx);
        if self.region.peer(self.name.id).is_none() {
            let region = self.region.clone();
            self.region = before;
            self.is_blocked = true;
            ctx.effects.push(Effect::Removed { region });
            return Ok(());
        }
        self.drop_first_entry();
        // The next Ready comes after the barrier, and later entries may be applied before it. So
        // the facts must come now.
        self.report_raft_facts(ctx);
        let mut ops = self.flush_all();
        let state = self.region_state(PeerState::Normal);
        ops.push(self.storage.region_state_op(state));
        self.stage(ops, ctx);
        self.duties.report_now();
        self.report_region_change(RegionChange::Membership, ctx);
        let after = self.region.clone();
        ctx.effects.push(Effect::RegionUpdated { before, after });
        Ok(())
    }

    /// Compacts the first entry, if the log still has it. A new peer knows neither the region's
    /// range nor its members, so it must start with a snapshot. With a complete log, the leader
    /// would send it the entries instead.
    fn drop_first_entry(&mut self) {
        let log = self.raft.log();
        let first = LogIndex::ZERO.next();
        if log.truncated().index < first
            && let Some(term) = log.term(first)
        {
            self.compact_to(LogPosition { index: first, term });
        }
    }

    /// Reports Raft's facts before the next Ready would do it.
    pub(super) fn report_raft_facts(&mut self, ctx: &mut PeerContext<'_>) {
        for fact in self.raft.take_facts() {
            ctx.fact(self.region.id, FactBody::Raft(fact));
        }
    }

    /// The peers that the change adds. `None` if the change must have no effect.
    fn valid_additions(&self, change: &ConfChange) -> Option<Vec<types::store::PeerMeta>> {
        if change.is_leave_joint() {
            return Some(Vec::new());
        }
        let context: ChangeContext = codec::decode(&change.context).ok()?;
        let is_current = (self.rules.is_current)(context.epoch, self.region.epoch);
        let fits = context.added.iter().all(|peer| self.can_add(*peer));
        (is_current && fits).then_some(context.added)
    }

    pub(super) fn report_region_change(&self, by: RegionChange, ctx: &mut PeerContext<'_>) {
        let region = Box::new(self.region.clone());
        let members = Box::new(self.raft.conf_state().clone());
        let body = FactBody::RegionChanged {
            region,
            members,
            by,
        };
        ctx.fact(self.region.id, body);
    }
}
