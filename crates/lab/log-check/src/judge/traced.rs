//! What the judge does with a trace of the kit: its lines are in the order of time, its indexes are
//! proved, and a life has one name.

use crate::finding::{Broken, Finding, Grade};
use crate::place::Place;

use super::{Group, LogLine, SERVERS_MAX, Vote};

impl Group {
    /// A group of so many servers, whose names are their numbers.
    pub(crate) fn traced(size: usize) -> Self {
        let mut group = Self {
            is_one: true,
            is_traced: true,
            ..Self::default()
        };
        group.introduce(size);
        group
    }

    /// There are so many servers.
    pub(crate) fn introduce(&mut self, size: usize) {
        for id in self.servers.len()..size.min(SERVERS_MAX) {
            self.find(id.to_string().as_bytes());
            self.servers[id].is_known = true;
        }
    }

    /// A server gave its vote to `to`, as messages show.
    pub(crate) fn grant(&mut self, server: usize, term: u64, to: usize, place: Place) {
        let seen = LogLine {
            server,
            life: self.servers[server].starts,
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
                // A vote counts when its answer arrives, and a later answer can be quicker.
                let (to, then) = match before.seen.place <= place {
                    true => (before.to, to),
                    false => (to, before.to),
                };
                let broken = Broken::VotedTwice { term, to, then };
                self.together(broken, before.seen, seen);
            }
            Some(_) => {}
        }
    }

    /// All that was found, in the order in which it was found.
    pub(crate) fn found(&self) -> &[Finding] {
        &self.findings
    }

    /// The indexes of entries were wrong so far.
    pub(crate) fn forget_indexes(&mut self) {
        self.begins.clear();
        (self.committed, self.leader_commits) = (Vec::new(), Vec::new());
        for server in &mut self.servers {
            server.state = None;
        }
    }
}
