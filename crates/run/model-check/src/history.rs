//! What has happened in a run so far, and the invariants that concern several peers.

use raft::ReadState;
use types::id::PeerId;
use types::raft::{ConfState, LogIndex, LogPosition, ReadId, Term};

use crate::host::Host;
use crate::violation::{Violation, require};

/// The facts that the invariants need, but that the peers may have lost or overwritten.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct History {
    /// Sorted, so that the order of the elections does not distinguish two states.
    leaders: Vec<Leader>,
    /// The committed log, starting at index 1.
    committed: Vec<Committed>,
    /// For each read, the number of entries that were committed when it was issued.
    committed_before_read: Vec<usize>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Leader {
    term: Term,
    peer: PeerId,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Committed {
    position: LogPosition,
    /// The term in which the entry was committed.
    term: Term,
}

impl History {
    pub(crate) fn next_read_id(&self) -> ReadId {
        ReadId(self.committed_before_read.len() as u64)
    }

    pub(crate) fn record_read(&mut self) {
        self.committed_before_read.push(self.committed.len());
    }

    pub(crate) fn check_read(&self, read: ReadState) -> Result<(), Violation> {
        let committed = self.committed_before_read[read.id.0 as usize];
        require(read.index.get() >= committed as u64, Violation::ReadSafety)
    }

    /// Records a step that turned `before` into `host`, which is one of `group`.
    pub(crate) fn record_step(
        &mut self,
        before: &Host,
        host: &Host,
        group: &[&Host],
    ) -> Result<(), Violation> {
        let node = &host.node;
        let old_members = before.node.conf_state();
        if host.is_leader() && !before.is_leader() {
            let leader = Leader { term: node.term(), peer: node.id() };
            self.record_leader(leader)?;
            let is_elected = has_quorum(old_members, group, |voter| may_have_voted(voter, leader));
            require(is_elected, Violation::ElectionQuorum)?;
        }
        for index in self.committed.len() as u64 + 1..=node.commit().get() {
            let index = LogIndex::new(index);
            let term = node.log().term(index).ok_or(Violation::CommittedImmutable)?;
            let position = LogPosition { index, term };
            // The step may have applied a membership change before or after this commit.
            let is_durable = [old_members, node.conf_state()]
                .iter()
                .any(|members| has_quorum(members, group, |voter| voter.has_on_disk(position)));
            require(is_durable, Violation::CommittedOnQuorum)?;
            self.committed.push(Committed { position, term: node.term() });
        }
        Ok(())
    }

    fn record_leader(&mut self, leader: Leader) -> Result<(), Violation> {
        match self.leaders.binary_search_by_key(&leader.term, |known| known.term) {
            Ok(at) => require(self.leaders[at] == leader, Violation::ElectionSafety),
            Err(at) => {
                self.leaders.insert(at, leader);
                Ok(())
            }
        }
    }

    /// Checks the peers' logs against each other and against the committed log.
    pub(crate) fn check_logs(&self, group: &[&Host]) -> Result<(), Violation> {
        for (nth, host) in group.iter().enumerate() {
            self.check_committed_entries(host)?;
            for other in &group[..nth] {
                require(logs_match(host, other), Violation::LogMatching)?;
            }
        }
        Ok(())
    }

    fn check_committed_entries(&self, host: &Host) -> Result<(), Violation> {
        let node = &host.node;
        for Committed { position, term } in &self.committed {
            let has_entry = node.log().term(position.index) == Some(position.term);
            if position.index <= node.commit() {
                require(has_entry, Violation::CommittedImmutable)?;
            }
            if host.is_leader() && node.term() >= *term {
                require(has_entry, Violation::LeaderCompleteness)?;
            }
        }
        Ok(())
    }
}

/// Whether a majority of each voter set agrees. Does not use `raft::quorum`, which is under test.
fn has_quorum(members: &ConfState, group: &[&Host], agrees: impl Fn(&Host) -> bool) -> bool {
    let has_majority = |voters: &[PeerId]| {
        let agreeing = group.iter().filter(|host| voters.contains(&host.node.id()) && agrees(host));
        2 * agreeing.count() > voters.len()
    };
    has_majority(&members.voters) && (!members.is_joint() || has_majority(&members.outgoing))
}

/// Whether a peer's disk has a vote for `leader`, or a later term that may have replaced the vote.
fn may_have_voted(host: &Host, leader: Leader) -> bool {
    let durable = host.disk.hard_state;
    durable.term > leader.term || (durable.term == leader.term && durable.vote == Some(leader.peer))
}

/// Whether two logs are identical up to the last index at which they have the same term.
fn logs_match(one: &Host, other: &Host) -> bool {
    let last = one.node.log().last_index();
    let mut has_diverged = false;
    for (own, theirs) in one.entries_up_to(last).zip(other.entries_up_to(last)) {
        has_diverged |= own != theirs;
        if has_diverged && own.term == theirs.term {
            return false;
        }
    }
    true
}
