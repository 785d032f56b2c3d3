//! Group membership. In TinyKV, membership changes, and each server computes quorums from its own
//! view of the configuration.

use trace::Members;

use crate::anomaly::Anomaly;

use crate::cluster::Cluster;
use crate::server::Observation;

impl Cluster {
    /// Returns the smallest group size that a server has seen in its current term. Returns 0 if the
    /// size is unknown, which disables quorum checks.
    pub(crate) fn min_group_size(&self, id: usize) -> usize {
        self.servers[id].min_members.unwrap_or(self.size)
    }

    /// Whether server `id` is a member in the configuration of server `of`. Returns `true` if that
    /// configuration is unknown.
    pub(crate) fn is_member(&self, id: usize, of: usize) -> bool {
        let members = self.servers[of].current().and_then(|now| now.members);
        members.is_none_or(|members| members.contains(id))
    }

    /// Returns the current group size according to server `id`.
    pub(crate) fn group_size(&self, id: usize) -> usize {
        let members = self.servers[id].current().and_then(|now| now.members);
        members.map_or(self.size, |members| members.count)
    }

    /// Checks that a peer created in response to a message does not become leader before it
    /// receives a snapshot. Until then, it has no configuration.
    pub(crate) fn check_uninitialized_leader(&mut self, id: usize, old: Option<&Observation>) {
        let server = &self.servers[id];
        let now = server.current().filter(|now| now.is_leader());
        let empty = old.filter(|old| old.last == Some(0) && !old.is_leader());
        if let Some((now, empty)) = now.zip(empty).filter(|_| server.is_uninitialized) {
            let anomaly = Anomaly::LeadsWithoutRegion { term: now.term };
            self.report_violation(anomaly, (empty.step, now.step), (id, id));
        }
    }

    /// Marks the leader of a single-member group as confirmed. Other leaders are confirmed by the
    /// messages that they send, but this one sends none.
    pub(crate) fn confirm_sole_leader(&mut self, id: usize) {
        let now = self.servers[id].current().filter(|now| now.is_leader());
        let is_alone = |members: Members| members.count == 1 && members.contains(id);
        if let Some(now) = now.filter(|now| now.members.is_some_and(is_alone)) {
            self.confirm_leader(id, now.term);
        }
    }

    /// Records the membership from the server's latest state.
    pub(crate) fn record_members(&mut self, id: usize, is_new_term: bool) {
        let server = &mut self.servers[id];
        let Some(members) = server.current().and_then(|now| now.members) else {
            return;
        };
        // The votes of an untracked member are unknown, so quorums cannot be checked.
        let is_complete = members.known.count_ones() as usize == members.count;
        let size = if is_complete { members.count } else { 0 };
        let before = server.min_members.filter(|_| !is_new_term);
        server.min_members = Some(before.map_or(size, |before| before.min(size)));
    }
}
