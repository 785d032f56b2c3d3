//! Who belongs to a group. In TinyKV members come and go, and each server counts by those that it
//! knows.

use crate::finding::Broken;

use super::cluster::Cluster;
use super::server::Now;

/// The members of a group, as one of them knows them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Members {
    /// How many there are.
    pub count: usize,
    /// Their numbers, one bit each. Some have none: those that never started, and those whose
    /// number is too high.
    pub known: u64,
}

impl Members {
    /// Reads `[0,1,3]`, where 0 is a member without a number.
    pub(super) fn read(text: &[u8]) -> Option<Self> {
        let list = text.strip_prefix(b"[")?.strip_suffix(b"]")?;
        let mut members = Self::default();
        for number in list.split(|byte| *byte == b',').filter(|it| !it.is_empty()) {
            let number = crate::json::number(number.trim_ascii())?;
            members.count += 1;
            if (1..64).contains(&number) {
                members.known |= 1 << number;
            }
        }
        Some(members)
    }

    pub(super) const fn has(self, id: usize) -> bool {
        id < 64 && self.known & 1 << id != 0
    }

    /// How many there are. 0 if one has no number, because nothing is known of its votes.
    const fn size(self) -> usize {
        match self.known.count_ones() as usize == self.count {
            true => self.count,
            false => 0,
        }
    }
}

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
        let (size, before) = (members.size(), server.fewest_members);
        let before = before.filter(|_| !is_new_term);
        server.fewest_members = Some(before.map_or(size, |before| before.min(size)));
    }
}
