//! Who belongs to a group. In TinyKV members come and go, and each server counts by those that it
//! knows.

use trace::Members;

use crate::finding::Broken;

use super::cluster::Cluster;
use super::server::Now;

impl Cluster {
    /// The fewest members that a server has known since it entered its term. 0 if that is unknown:
    /// then nothing is said about majorities.
    pub(super) fn size_for(&self, id: usize) -> usize {
        let fewest = self.servers[id].fewest_members;
        fewest.unwrap_or(self.size)
    }

    /// Whether a server belongs to the group, as another one knows it.
    pub(super) fn is_member(&self, id: usize, of: usize) -> bool {
        let members = self.servers[of].now().and_then(|now| now.members);
        members.is_none_or(|members| members.has(id))
    }

    /// How many members a server knows now.
    pub(super) fn size_now(&self, id: usize) -> usize {
        let members = self.servers[id].now().and_then(|now| now.members);
        members.map_or(self.size, |members| members.count)
    }

    /// A peer that a store made for a message knows no members. It must wait for a snapshot.
    pub(super) fn leads_without_region(&mut self, id: usize, old: Option<&Now>) {
        let server = &self.servers[id];
        let now = server.now().filter(|now| now.is_leader());
        let empty = old.filter(|old| old.last == Some(0) && !old.is_leader());
        if let Some((now, empty)) = now.zip(empty).filter(|_| server.began_outside) {
            let broken = Broken::LeadsWithoutRegion { term: now.term };
            self.violation(broken, (empty.step, now.step), (id, id));
        }
    }

    /// The only member of a group sends nothing that could prove that it leads.
    pub(super) fn leads_alone(&mut self, id: usize) {
        let now = self.servers[id].now().filter(|now| now.is_leader());
        let is_alone = |members: Members| members.count == 1 && members.has(id);
        if let Some(now) = now.filter(|now| now.members.is_some_and(is_alone)) {
            self.prove_leader(id, now.term);
        }
    }

    /// Remembers the members that a new state tells.
    pub(super) fn learn_members(&mut self, id: usize, is_new_term: bool) {
        let server = &mut self.servers[id];
        let Some(members) = server.now().and_then(|now| now.members) else {
            return;
        };
        // The votes of a member without a number are unknown, so no majority can be checked.
        let is_complete = members.known.count_ones() as usize == members.count;
        let size = if is_complete { members.count } else { 0 };
        let before = server.fewest_members.filter(|_| !is_new_term);
        server.fewest_members = Some(before.map_or(size, |before| before.min(size)));
    }
}
