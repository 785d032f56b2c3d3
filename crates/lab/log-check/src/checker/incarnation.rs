//! Tracks server incarnations. A restarted server keeps only its persisted state, which the log
//! file does not show, so most checks do not compare lines from different incarnations.

use trace::ServerState;

use crate::claim::{Claim, Source};

use super::{Ambiguity, Group, Server};

/// A previous incarnation of a server, which may keep logging for a while.
#[derive(Debug)]
pub(crate) struct OldIncarnation {
    name: Box<[u8]>,
    last: Option<u64>,
    commit: Option<u64>,
    /// The latest term in which this incarnation was leader.
    led: Option<u64>,
    /// The vote that this incarnation reported most recently.
    vote: Option<Box<[u8]>>,
}

impl OldIncarnation {
    pub(crate) fn name(&self) -> &[u8] {
        &self.name
    }

    /// Records a log line from this old incarnation. Returns `true` if the line shows that the
    /// incarnation still receives messages. Tests disconnect stopped servers, so in that case the
    /// line really comes from a server with the same name in another group.
    ///
    /// `is_other` is true if the line reports a vote for another server.
    pub(crate) fn record_line_and_detect_activity(
        &mut self,
        claim: &Claim<'_>,
        is_other: bool,
    ) -> bool {
        let is_more = |new: Option<u64>, old| new.zip(old).is_some_and(|(new, old)| new > old);
        let grows = is_more(claim.last, self.last) && claim.leads == Some(false);
        let leads = claim.term.filter(|_| claim.leads == Some(true));
        let votes = is_other && self.vote.as_deref() != claim.vote;
        let receives = grows || votes || leads > self.led || is_more(claim.commit, self.commit);
        self.last = self.last.max(claim.last);
        self.commit = self.commit.max(claim.commit);
        self.led = self.led.max(leads);
        if let Some(vote) = claim.vote.filter(|vote| self.vote.as_deref() != Some(vote)) {
            self.vote = Some(vote.into());
        }
        receives
    }
}

impl Server {
    /// Starts a new incarnation and discards the previous state.
    pub(super) fn restart(&mut self) {
        self.starts += 1;
        self.term = 0;
        self.clear_state();
    }

    pub(super) fn clear_state(&mut self) {
        (self.state, self.state_line) = (None, None);
    }
}

impl Group {
    /// Updates the current incarnation of server `id` if `claim` shows a start or restart. Returns
    /// `false` if the line must not be checked, because it comes from an old incarnation or from
    /// one that has lost its state.
    pub(super) fn enter_incarnation(&mut self, id: usize, claim: &Claim<'_>) -> bool {
        let is_traced = self.is_traced;
        let server = &mut self.servers[id];
        let is_same =
            claim.incarnation.is_none() || server.incarnation.as_deref() == claim.incarnation;
        let before = server.state.as_ref().filter(|_| is_same);
        let has_restarted = |state| !is_traced && has_restarted(state, claim);
        let term = server.term;
        if claim.starts || before.is_some_and(has_restarted) {
            server.restart();
        }
        if let Some(to) = claim.term.filter(|to| claim.starts && *to < term) {
            self.on_term_decrease(id, term, to);
        }
        let Some(incarnation) = claim.incarnation else {
            return true;
        };
        let server = &mut self.servers[id];
        if server.incarnation.as_deref() == Some(incarnation) {
            return !server.is_blank;
        }
        if let Some(nth) = server.old.iter().position(|old| *old.name == *incarnation) {
            let is_other = self.is_vote_for_another(id, claim);
            if self.servers[id].old[nth].record_line_and_detect_activity(claim, is_other) {
                self.ambiguity.get_or_insert(Ambiguity::SameName { server: id });
            }
            return false;
        }
        if let Some(name) = server.incarnation.replace(incarnation.into()) {
            let old = self.capture_incarnation(id, name);
            let server = &mut self.servers[id];
            server.old.push(old);
            server.is_blank = claim.term < Some(server.term) && is_initial_state(claim);
            server.restart();
        }
        !self.servers[id].is_blank
    }

    /// Captures the final state of a server's current incarnation.
    pub(super) fn capture_incarnation(&self, id: usize, name: Box<[u8]>) -> OldIncarnation {
        let server = &self.servers[id];
        let state = server.state.as_ref();
        let vote = server.votes.last_key_value();
        OldIncarnation {
            name,
            last: state.and_then(|state| state.last),
            commit: state.and_then(|state| state.commit),
            led: state.filter(|it| it.is_leader()).map(|it| it.term),
            vote: vote.map(|(_, vote)| self.servers[vote.to].name.clone()),
        }
    }

    /// Whether the line reports a vote for a different, known server.
    fn is_vote_for_another(&self, id: usize, claim: &Claim<'_>) -> bool {
        let mut others = self.servers.iter().enumerate();
        others.any(|(other, server)| {
            other != id && server.is_known && claim.vote == Some(&*server.name)
        })
    }

    /// Whether every server has restarted with empty state, as in a new test.
    pub(super) fn are_all_servers_reset(&self) -> bool {
        let mut known = self.servers.iter().filter(|server| server.is_known);
        known.all(|server| server.is_blank)
    }
}

/// Whether the server has no entries yet. The initial term and index are not always 0.
fn is_initial_state(claim: &Claim<'_>) -> bool {
    let first = claim.log.first();
    let is_empty = claim.log.is_known() && claim.last == Some(first);
    claim.term == Some(0) || is_empty && claim.commit <= Some(first)
}

/// Detects a restart that kept the same incarnation ID, which happens when Go reuses the address of
/// a freed object.
fn has_restarted(state: &ServerState, claim: &Claim<'_>) -> bool {
    let decreased = |new: Option<u64>, old| new.zip(old).is_some_and(|(new, old)| new < old);
    let has_decreased =
        decreased(claim.commit, state.commit) || decreased(claim.term, Some(state.term));
    let is_new = claim.commit.unwrap_or(0) <= claim.log.first();
    claim.source == Source::State && has_decreased && is_new && claim.leads != Some(true)
}
