//! Support for raftkit traces, in which lines are chronological, indexes are validated, and
//! incarnation IDs are unique.

use crate::finding::{Anomaly, Finding};
use crate::place::Place;

use super::{Group, MAX_SERVERS, Vote};

impl Group {
    /// Creates a group of `size` servers, each named after its index.
    pub(crate) fn for_trace(size: usize) -> Self {
        let mut group = Self { is_single_group: true, is_traced: true, ..Self::default() };
        group.grow_to(size);
        group
    }

    /// Grows the group to `size` servers.
    pub(crate) fn grow_to(&mut self, size: usize) {
        for id in self.servers.len()..size.min(MAX_SERVERS) {
            self.find_or_add_server(id.to_string().as_bytes());
            self.servers[id].is_known = true;
        }
    }

    /// Records that `server` granted its vote to `to` in `term`, as observed in a raftkit trace.
    pub(crate) fn record_grant(&mut self, server: usize, term: u64, to: usize, place: Place) {
        let line = self.line_of(server, place);
        match self.vote_in_term(term, line) {
            None => self.record_first_vote(Vote { term, to, is_leftover: false, line }),
            Some(before) if before.to != to => {
                // Votes are recorded when the response arrives, and responses can be reordered.
                let (to, then) = match before.line.place <= place {
                    true => (before.to, to),
                    false => (to, before.to),
                };
                let anomaly = Anomaly::VotedTwice { term, to, then };
                self.report_line_pair(anomaly, before.line, line);
            }
            Some(_) => {}
        }
    }

    /// Removes and returns the findings, in detection order.
    pub(crate) fn take_findings(&mut self) -> Vec<Finding> {
        std::mem::take(&mut self.findings)
    }

    /// Discards all state that depends on log indexes. Called when the traced indexes prove to be
    /// wrong.
    pub(crate) fn reset_indexes(&mut self) {
        self.term_starts.clear();
        (self.committed, self.leader_commits) = (Vec::new(), Vec::new());
        for server in &mut self.servers {
            server.clear_state();
        }
    }
}
