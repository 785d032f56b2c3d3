//! Support for raftkit traces, in which lines are chronological, indexes are validated, and
//! incarnation IDs are unique.

use crate::finding::{Broken, Finding, Grade};
use crate::place::Place;

use super::{Group, LogLine, SERVERS_MAX, Vote};

impl Group {
    /// Creates a group of `size` servers, each named after its index.
    pub(crate) fn traced(size: usize) -> Self {
        let mut group = Self {
            is_one: true,
            is_traced: true,
            ..Self::default()
        };
        group.introduce(size);
        group
    }

    /// Grows the group to `size` servers.
    pub(crate) fn introduce(&mut self, size: usize) {
        for id in self.servers.len()..size.min(SERVERS_MAX) {
            self.find(id.to_string().as_bytes());
            self.servers[id].is_known = true;
        }
    }

    /// Records a vote for `to` that was observed in messages.
    pub(crate) fn grant(&mut self, server: usize, term: u64, to: usize, place: Place) {
        let seen = LogLine {
            server,
            incarnation: self.servers[server].starts,
            place,
            grade: Grade::Broken,
        };
        match self.vote(term, seen) {
            None => self.first_vote(Vote {
                term,
                to,
                is_kept: false,
                seen,
            }),
            Some(before) if before.to != to => {
                // Votes are recorded when the response arrives, and responses can be reordered.
                let (to, then) = match before.seen.place <= place {
                    true => (before.to, to),
                    false => (to, before.to),
                };
                let broken = Broken::VotedTwice { term, to, then };
                self.report_pair(broken, before.seen, seen);
            }
            Some(_) => {}
        }
    }

    /// Returns all findings in detection order.
    pub(crate) fn found(&self) -> &[Finding] {
        &self.findings
    }

    /// Discards all index-based state after the indexes turned out to be wrong.
    pub(crate) fn forget_indexes(&mut self) {
        self.begins.clear();
        (self.committed, self.leader_commits) = (Vec::new(), Vec::new());
        for server in &mut self.servers {
            server.forget_state();
        }
    }
}
