//! One peer with its disk, and the invariants that concern only that peer.

use std::collections::VecDeque;

use raft::{Config, RawNode, ReadState, Ready, Restored, Rules, StepError};
use types::codec;
use types::raft::{
    AppendResult, ConfChange, Entry, HardState, LogIndex, LogPosition, Message, MessageBody,
    ReadId, Role, SingleChange, Term,
};

use crate::violation::{Violation, require};

/// A peer whose disk writes take arbitrarily long. Committed entries are applied immediately.
#[derive(Clone)]
pub(crate) struct Host {
    config: Config,
    rules: &'static Rules,
    pub(crate) node: RawNode,
    pub(crate) disk: Restored,
    /// The last hard state that a Ready has returned, which the next write saves.
    hard_state: HardState,
    /// The writes in progress, oldest first.
    writes: VecDeque<Write>,
}

#[derive(Clone)]
struct Write {
    /// The number of the last Ready that waits for this write.
    number: u64,
    /// The contents of the disk after this write.
    disk: Restored,
    /// The messages that wait for this write.
    messages: Vec<Message>,
}

/// What a peer produced in one step.
#[derive(Default)]
pub(crate) struct Output {
    pub(crate) messages: Vec<Message>,
    pub(crate) reads: Vec<ReadState>,
}

impl Host {
    pub(crate) fn start(
        config: Config,
        rules: &'static Rules,
        disk: Restored,
    ) -> Result<Self, Violation> {
        let node = RawNode::with_rules(config.clone(), disk.clone(), rules)
            .map_err(|_| Violation::InvalidDisk)?;
        let has_stored_members = disk.conf_state.iter().all(|stored| stored == node.conf_state());
        require(has_stored_members, Violation::MembershipAgreement)?;
        let hard_state = disk.hard_state;
        Ok(Self { config, rules, node, disk, hard_state, writes: VecDeque::new() })
    }

    /// A hash that is equal for hosts that behave identically.
    pub(crate) fn hash(&self) -> u64 {
        let writes: Vec<_> =
            self.writes.iter().map(|write| (hash_disk(&write.disk), &write.messages)).collect();
        codec::hash_of(&(
            self.node.canonical_hash(),
            hash_disk(&self.disk),
            self.hard_state,
            writes,
        ))
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.node.role() == Role::Leader
    }

    fn leads(&self, term: Term) -> bool {
        self.is_leader() && self.node.term() == term
    }

    pub(crate) fn is_writing(&self) -> bool {
        !self.writes.is_empty()
    }

    pub(crate) fn has_on_disk(&self, position: LogPosition) -> bool {
        self.disk.entries.iter().any(|entry| entry.position() == position)
    }

    pub(crate) fn entries_up_to(&self, last: LogIndex) -> impl Iterator<Item = &Entry> {
        self.node.log().entries(LogIndex::ZERO, last)
    }

    pub(crate) fn receive(&mut self, message: Message) -> Result<(), Violation> {
        match self.node.step(message) {
            // A removed peer may still send responses.
            Ok(()) | Err(StepError::UnknownPeer { .. }) => Ok(()),
            Err(_) => Err(Violation::InvalidMessage),
        }
    }

    /// Fires the heartbeat timer of a leader, or the election timer of another peer.
    pub(crate) fn fire_timer(&mut self) {
        self.node.advance_ticks(self.node.ticks_to_deadline());
    }

    // A request that the peer rejects leaves its state unchanged, so the search skips that step.

    pub(crate) fn propose(&mut self) {
        self.node.propose("command".into()).ok();
    }

    pub(crate) fn propose_change(&mut self, steps: &[SingleChange]) {
        let change = ConfChange { changes: steps.to_vec(), ..ConfChange::default() };
        self.node.propose_conf_change(&change).ok();
    }

    pub(crate) fn read(&mut self, id: ReadId) {
        self.node.read_index(id).ok();
    }

    /// Completes the oldest write, and sends the messages that waited for it.
    pub(crate) fn complete_write(&mut self, output: &mut Output) {
        let write = self.writes.pop_front().expect("a write is in progress");
        self.disk = write.disk;
        self.node.persisted(write.number);
        output.messages.extend(write.messages);
    }

    /// Restarts the peer from its disk. The writes in progress are lost.
    pub(crate) fn crash(&mut self) -> Result<(), Violation> {
        *self = Self::start(self.config.clone(), self.rules, self.disk.clone())?;
        Ok(())
    }

    pub(crate) fn process_readys(&mut self, output: &mut Output) -> Result<(), Violation> {
        while let Some(ready) = self.node.ready() {
            self.process_ready(ready, output)?;
        }
        Ok(())
    }

    fn process_ready(&mut self, mut ready: Ready, output: &mut Output) -> Result<(), Violation> {
        output.messages.append(&mut ready.messages);
        output.reads.append(&mut ready.reads);
        if let Some(hard_state) = ready.hard_state {
            self.hard_state = hard_state;
        }
        if ready.must_persist() {
            self.start_write(&ready);
        }
        if let Some(write) = self.writes.back_mut() {
            write.number = ready.number;
            write.messages.append(&mut ready.messages_after_persist);
        } else {
            output.messages.append(&mut ready.messages_after_persist);
        }
        for entry in &ready.committed {
            self.apply(entry)?;
        }
        Ok(())
    }

    /// Starts the write of a Ready. The commit index, the applied index and the membership have no
    /// write of their own, so a crash can lose their latest values.
    fn start_write(&mut self, ready: &Ready) {
        let mut disk = self.writes.back().map_or(&self.disk, |write| &write.disk).clone();
        disk.write(ready);
        disk.hard_state = self.hard_state;
        disk.applied = self.node.applied_index();
        disk.conf_state = Some(self.node.conf_state().clone());
        self.writes.push_back(Write { number: ready.number, disk, messages: Vec::new() });
    }

    fn apply(&mut self, entry: &Entry) -> Result<(), Violation> {
        require(entry.index == self.node.applied_index().next(), Violation::StateMachineSafety)?;
        require(self.has_on_disk(entry.position()), Violation::IndexOrder)?;
        if let Some(change) = raft::decode_conf_change(entry) {
            // Every peer rejects an invalid change in the same way.
            self.node.apply_conf_change(&change).ok();
        }
        self.node.applied(entry.index);
        Ok(())
    }

    /// Checks a step, other than a crash, that turned `before` into this host. `received` is the
    /// message that caused it, if any.
    pub(crate) fn check_step(
        &self,
        before: &Self,
        received: Option<&Message>,
        output: &Output,
    ) -> Result<(), Violation> {
        let node = &self.node;
        let old = before.node.hard_state();
        let new = node.hard_state();
        if old.term == new.term && old.vote.is_some() {
            require(new.vote == old.vote, Violation::OneVotePerTerm)?;
        }
        if new.term > old.term && new.vote == Some(node.id()) {
            require(before.node.conf_state().is_voter(node.id()), Violation::Membership)?;
        }
        if self.is_leader() {
            require(self.disk.hard_state.term == new.term, Violation::PersistBeforeResponding)?;
        }
        // A commit that another peer reports does not come from counting replicas.
        let is_reported = received.and_then(reported_commit) == Some(new.commit);
        if self.is_leader() && new.commit > old.commit && !is_reported {
            require(node.log().term(new.commit) == Some(new.term), Violation::CurrentTermCommit)?;
        }
        for follower in node.progress() {
            require(follower.matched() < follower.next(), Violation::Progress)?;
        }
        for message in &output.messages {
            require(self.is_backed_by_disk(message), Violation::PersistBeforeResponding)?;
            if matches!(message.body, MessageBody::Append { .. }) {
                let is_from_leader = before.leads(message.term) || self.leads(message.term);
                require(is_from_leader, Violation::ElectionSafety)?;
            }
        }
        Ok(())
    }

    /// Whether the disk has the vote or the entries that `message` promises.
    fn is_backed_by_disk(&self, message: &Message) -> bool {
        let durable = self.disk.hard_state;
        let is_stored = match message.body {
            MessageBody::RequestVote { .. } => durable.vote == Some(message.from),
            MessageBody::RequestVoteResponse { granted: true, .. } => {
                durable.vote == Some(message.to)
            }
            MessageBody::AppendResponse { result: AppendResult::Matched { index } } => {
                index.get() <= self.disk.entries.len() as u64
            }
            _ => return true,
        };
        is_stored && durable.term == message.term
    }
}

fn hash_disk(disk: &Restored) -> u64 {
    codec::hash_of(&(disk.hard_state, &disk.entries, disk.applied, &disk.conf_state))
}

/// The commit index that a vote request or rejection carries.
const fn reported_commit(message: &Message) -> Option<LogIndex> {
    match message.body {
        MessageBody::PreVote { commit, .. }
        | MessageBody::RequestVote { commit, .. }
        | MessageBody::PreVoteResponse { granted: false, commit }
        | MessageBody::RequestVoteResponse { granted: false, commit } => Some(commit.index),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use types::raft::Preset;

    use super::*;
    use crate::model::PEERS;

    /// Lets P1 campaign, with its Ready changed by `tamper`, and checks what it then sends.
    fn campaign(tamper: fn(&mut Ready)) -> Result<(), Violation> {
        let config = Config::from_preset(Preset::TinyKv, PEERS[0], PEERS.to_vec());
        let mut host = Host::start(config, &raft::CORRECT, Restored::default())?;
        let before = host.clone();
        let mut output = Output::default();
        host.fire_timer();
        let mut ready = host.node.ready().expect("the campaign has a Ready");
        tamper(&mut ready);
        host.process_ready(ready, &mut output)?;
        host.complete_write(&mut output);
        host.check_step(&before, None, &output)
    }

    #[test]
    fn disk_has_only_what_ready_returns() {
        assert_eq!(campaign(|_| {}), Ok(()));
        let violation = Err(Violation::PersistBeforeResponding);
        assert_eq!(campaign(|ready| ready.hard_state = None), violation);
        let drop_vote = |ready: &mut Ready| {
            ready.hard_state = ready.hard_state.map(|state| HardState { vote: None, ..state });
        };
        assert_eq!(campaign(drop_vote), violation);
    }
}
