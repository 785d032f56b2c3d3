//! An in-memory network of peers that delivers messages in order until none are left.
//!
//! Entries are persisted and applied immediately, unless a test slows down a disk or delays
//! applying.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use raft::{CORRECT, Config, RawNode, ReadState, Ready, Restored, Rules, decode_conf_change};
use types::raft::{
    ConfChange, Entry, EntryKind, LogIndex, LogPosition, Message, MessageBody, MessageKind,
    RaftFact, ReadId, Role, Snapshot, Term,
};

mod build;

pub(crate) use build::*;

/// The maximum number of messages to deliver while waiting for the group to become idle. A test
/// that exceeds it fails.
const MAX_MESSAGES: usize = 50_000;

/// Applies entries, including membership changes, and reports them as applied.
pub(crate) fn apply_entries(node: &mut RawNode, entries: &[Entry]) {
    for entry in entries {
        if let Some(change) = decode_conf_change(entry) {
            // Ignore the error: every peer rejects an invalid change in the same way.
            let _ = node.apply_conf_change(&change);
        }
        node.applied(entry.index);
    }
}

pub(crate) struct Member {
    pub(crate) config: Config,
    pub(crate) node: RawNode,
    /// The persisted state, which survives a crash.
    pub(crate) disk: Restored,
    pub(crate) applied: Vec<Entry>,
    pub(crate) reads: Vec<ReadState>,
    pub(crate) facts: Vec<RaftFact>,
    /// The followers whose snapshot requests were left unanswered because `auto_snapshot` is false.
    pub(crate) snapshot_requests: Vec<u64>,
    /// Readys that have not been persisted yet.
    pub(crate) writing: VecDeque<Ready>,
    pub(crate) is_slow: bool,
    pub(crate) to_apply: Vec<Entry>,
    pub(crate) defers_apply: bool,
    /// Whether the host generates a snapshot as soon as the peer requests one.
    pub(crate) auto_snapshot: bool,
}

impl Member {
    fn new(config: Config, restored: Restored, rules: &'static Rules) -> Self {
        let disk = restored.clone();
        Self {
            node: RawNode::with_rules(config.clone(), restored, rules).expect("failed to start"),
            config,
            disk,
            applied: Vec::new(),
            reads: Vec::new(),
            facts: Vec::new(),
            snapshot_requests: Vec::new(),
            writing: VecDeque::new(),
            is_slow: false,
            to_apply: Vec::new(),
            defers_apply: false,
            auto_snapshot: true,
        }
    }

    /// A snapshot of the applied entries.
    pub(crate) fn snapshot(&self) -> Snapshot {
        let at = self.node.applied_index();
        let log = self.node.log();
        Snapshot {
            last: LogPosition { index: at, term: log.term(at).expect("applied entry is missing") },
            conf_state: self.node.conf_state().clone(),
            prefix_hash: log.prefix_hash(at).unwrap_or_default(),
            data: Bytes::new(),
        }
    }

    fn apply_queued_entries(&mut self) {
        let entries = std::mem::take(&mut self.to_apply);
        if entries.is_empty() {
            // Leave the disk unchanged: the peer's membership may come from a snapshot that has not
            // been persisted yet.
            return;
        }
        apply_entries(&mut self.node, &entries);
        self.disk.applied = self.node.applied_index();
        self.disk.conf_state = Some(self.node.conf_state().clone());
        self.applied.extend(entries);
    }

    fn handle_snapshot_requests(&mut self, ready: &Ready) {
        for &to in &ready.snapshots_wanted {
            if self.auto_snapshot {
                let snapshot = self.snapshot();
                self.node.send_snapshot(to, snapshot).expect("send failed");
            } else {
                self.snapshot_requests.push(to.get());
            }
        }
    }
}

pub(crate) struct Network {
    pub(crate) members: BTreeMap<u64, Member>,
    pub(crate) in_transit: VecDeque<Message>,
    /// Every message sent so far, including lost ones.
    pub(crate) sent: Vec<Message>,
    cuts: BTreeSet<(u64, u64)>,
    ignored: BTreeSet<MessageKind>,
    leaders: BTreeMap<Term, BTreeSet<u64>>,
    rules: &'static Rules,
}

impl Network {
    pub(crate) fn new(count: u64) -> Self {
        Self::with_config(count, |config| config)
    }

    /// Creates a group of `count` peers. `configure` adjusts each peer's TinyKV preset.
    pub(crate) fn with_config(count: u64, configure: impl Fn(Config) -> Config) -> Self {
        let starts = (1..=count).map(|id| (configure(config(id, count)), Restored::default()));
        Self::from_initial_states(starts.collect())
    }

    pub(crate) fn from_initial_states(starts: Vec<(Config, Restored)>) -> Self {
        Self::with_rules(starts, &CORRECT)
    }

    pub(crate) fn with_rules(starts: Vec<(Config, Restored)>, rules: &'static Rules) -> Self {
        let members = starts.into_iter().map(|(config, restored)| {
            let id = config.id.get();
            (id, Member::new(config, restored, rules))
        });
        Self {
            members: members.collect(),
            in_transit: VecDeque::new(),
            sent: Vec::new(),
            cuts: BTreeSet::new(),
            ignored: BTreeSet::new(),
            leaders: BTreeMap::new(),
            rules,
        }
    }

    /// Adds a non-member peer with an empty disk. It is configured with the group's initial voters,
    /// because it will replay all membership changes.
    pub(crate) fn add_empty_peer(&mut self, id: u64) {
        let any = self.members.values().next().expect("unknown peer");
        let config = Config { id: peer(id), seed: id, ..any.config.clone() };
        self.members.insert(id, Member::new(config, Restored::default(), self.rules));
    }

    pub(crate) fn node(&self, id: u64) -> &RawNode {
        &self.members[&id].node
    }

    pub(crate) fn node_mut(&mut self, id: u64) -> &mut RawNode {
        &mut self.member(id).node
    }

    pub(crate) fn member(&mut self, id: u64) -> &mut Member {
        self.members.get_mut(&id).expect("unknown peer")
    }

    // Fault injection.

    /// Permanently removes a peer from the network.
    pub(crate) fn remove_peer(&mut self, id: u64) {
        self.members.remove(&id);
    }

    pub(crate) fn cut_link(&mut self, a: u64, b: u64) {
        self.cuts.extend([(a, b), (b, a)]);
    }

    /// Drops messages from `from` to `to`, but not in the other direction.
    pub(crate) fn cut_link_one_way(&mut self, from: u64, to: u64) {
        self.cuts.insert((from, to));
    }

    pub(crate) fn isolate(&mut self, id: u64) {
        let others: Vec<u64> = self.members.keys().copied().filter(|&o| o != id).collect();
        for other in others {
            self.cut_link(id, other);
        }
    }

    pub(crate) fn drop_messages_of_kind(&mut self, kind: MessageKind) {
        self.ignored.insert(kind);
    }

    pub(crate) fn heal(&mut self) {
        self.cuts.clear();
        self.ignored.clear();
    }

    /// Crashes a peer, so that its unfinished writes are lost, and starts it again from its disk.
    pub(crate) fn crash_and_restart(&mut self, id: u64) {
        let mut member = self.members.remove(&id).expect("unknown peer");
        // A host writes the applied index and the commit index together.
        let hard_state = &mut member.disk.hard_state;
        hard_state.commit = hard_state.commit.max(member.disk.applied);
        let mut next = Member::new(member.config, member.disk, self.rules);
        next.is_slow = member.is_slow;
        next.defers_apply = member.defers_apply;
        next.auto_snapshot = member.auto_snapshot;
        next.applied = member.applied;
        next.applied.retain(|entry| entry.index <= next.disk.applied);
        self.members.insert(id, next);
    }

    // Ready processing and message delivery.

    /// Handles all Readys of one peer: sends messages, persists state and applies entries.
    pub(crate) fn process_readys(&mut self, id: u64) {
        while let Some(mut ready) = self.member(id).node.ready() {
            self.send(std::mem::take(&mut ready.messages));
            let member = self.member(id);
            member.facts.append(&mut ready.facts);
            member.reads.append(&mut ready.reads);
            member.handle_snapshot_requests(&ready);
            if ready.snapshot.is_some() {
                // The snapshot already contains the entries that were not applied yet.
                member.to_apply.clear();
            }
            let committed = std::mem::take(&mut ready.committed);
            member.to_apply.extend(committed);
            if !member.defers_apply {
                member.apply_queued_entries();
            }
            member.writing.push_back(ready);
            if !member.is_slow {
                self.persist_oldest_ready(id);
            }
        }
        let node = &self.members[&id].node;
        if node.role() == Role::Leader {
            self.leaders.entry(node.term()).or_default().insert(id);
        }
    }

    fn send(&mut self, messages: Vec<Message>) {
        self.sent.extend(messages.iter().cloned());
        self.in_transit.extend(messages);
    }

    fn persist_oldest_ready(&mut self, id: u64) {
        let member = self.member(id);
        if let Some(ready) = member.writing.pop_front() {
            member.disk.write(&ready);
            member.node.persisted(ready.number);
            if let Some(snapshot) = &ready.snapshot {
                member.node.applied(snapshot.last.index);
            }
            self.send(ready.messages_after_persist);
        }
    }

    /// Completes the oldest pending write of a slow disk, and sends the messages that waited for
    /// it.
    pub(crate) fn finish_write(&mut self, id: u64) {
        self.persist_oldest_ready(id);
        self.process_readys(id);
    }

    /// Applies the queued entries of a peer with `defers_apply` set.
    pub(crate) fn apply_deferred_entries(&mut self, id: u64) {
        self.member(id).apply_queued_entries();
    }

    /// Handles the Readys of all peers, but delivers no message.
    pub(crate) fn process_all_readys(&mut self) {
        let ids: Vec<u64> = self.members.keys().copied().collect();
        for id in ids {
            self.process_readys(id);
        }
    }

    /// Delivers messages in order until none are left.
    pub(crate) fn settle(&mut self) {
        self.process_all_readys();
        for _ in 0..MAX_MESSAGES {
            let Some(message) = self.in_transit.pop_front() else {
                self.assert_raft_safety();
                return;
            };
            self.deliver(message);
        }
        panic!("too many messages; the next one is {:?}", self.in_transit[0]);
    }

    /// Whether the test has cut the link of a message, or is dropping messages of its kind.
    pub(crate) fn is_lost(&self, message: &Message) -> bool {
        let link = (message.from.get(), message.to.get());
        self.cuts.contains(&link) || self.ignored.contains(&message.body.kind())
    }

    /// Delivers one message, unless it is lost.
    pub(crate) fn deliver(&mut self, message: Message) {
        let to = message.to.get();
        if !self.is_lost(&message)
            && let Some(member) = self.members.get_mut(&to)
        {
            match member.node.step(message) {
                // `UnknownPeer` is not a failure, because a removed peer may still send responses.
                Ok(()) | Err(raft::StepError::UnknownPeer { .. }) => {}
                Err(error) => panic!("{error}"),
            }
            self.process_readys(to);
        }
    }

    /// Injects a message, then runs the network until it is idle.
    pub(crate) fn inject_message(&mut self, from: u64, to: u64, term_num: u64, body: MessageBody) {
        self.send(vec![message(from, to, term_num, body)]);
        self.settle();
    }

    // Host API calls. Each also runs the network until it is idle.

    pub(crate) fn campaign(&mut self, id: u64) {
        self.node_mut(id).campaign();
        self.settle();
    }

    /// Starts elections on several peers before any message is delivered.
    pub(crate) fn campaign_simultaneously(&mut self, ids: &[u64]) {
        for &id in ids {
            self.node_mut(id).campaign();
        }
        self.settle();
    }

    pub(crate) fn propose(&mut self, id: u64, data: &'static str) {
        self.node_mut(id).propose(Bytes::from_static(data.as_bytes())).expect("propose failed");
        self.settle();
    }

    pub(crate) fn propose_conf_change(&mut self, id: u64, change: &ConfChange) {
        self.node_mut(id).propose_conf_change(change).expect("propose failed");
        self.settle();
    }

    pub(crate) fn transfer_leader(&mut self, id: u64, to: u64) {
        self.node_mut(id).transfer_leader(peer(to)).expect("transfer failed");
        self.settle();
    }

    pub(crate) fn read_index(&mut self, id: u64, read: u64) {
        self.node_mut(id).read_index(ReadId(read)).expect("read failed");
        self.settle();
    }

    /// Advances a leader's clock by one heartbeat interval, so that it sends heartbeats.
    pub(crate) fn send_heartbeats(&mut self, id: u64) {
        let ticks = self.member(id).config.heartbeat_ticks;
        self.tick(id, ticks);
    }

    pub(crate) fn tick(&mut self, id: u64, ticks: u32) {
        self.node_mut(id).advance_ticks(ticks);
        self.settle();
    }

    /// Advances one peer's time until it starts an election, without delivering its messages.
    pub(crate) fn tick_until_election(&mut self, id: u64) {
        let node = self.node_mut(id);
        let ticks = node.ticks_to_deadline();
        node.advance_ticks(ticks);
        assert!(matches!(node.role(), Role::Candidate | Role::PreCandidate));
    }

    /// Compacts a peer's log up to its applied index.
    pub(crate) fn compact(&mut self, id: u64) {
        let member = self.member(id);
        let applied = member.node.applied_index();
        member.node.compact(applied).expect("compact failed");
        member.disk.compact(applied);
    }

    // Accessors for assertions.

    pub(crate) fn roles(&self) -> Vec<Role> {
        self.members.values().map(|m| m.node.role()).collect()
    }

    pub(crate) fn terms(&self) -> Vec<u64> {
        self.members.values().map(|m| m.node.term().get()).collect()
    }

    pub(crate) fn commit_indexes(&self) -> Vec<u64> {
        let commit = |m: &Member| m.node.commit().get();
        self.members.values().map(commit).collect()
    }

    pub(crate) fn log_terms(&self, id: u64) -> Vec<u64> {
        log_terms(self.node(id))
    }

    /// The commands that a peer applied, excluding no-ops and membership changes.
    pub(crate) fn applied_commands(&self, id: u64) -> Vec<Bytes> {
        let applied = self.members[&id].applied.iter();
        applied
            .filter(|entry| entry.kind == EntryKind::Normal)
            .map(|entry| entry.data.clone())
            .collect()
    }

    pub(crate) fn count_sent_messages(&self, kind: MessageKind) -> usize {
        let is_kind = |message: &&Message| message.body.kind() == kind;
        self.sent.iter().filter(is_kind).count()
    }

    /// Asserts Election Safety and State Machine Safety (Raft paper, figure 3): no two peers were
    /// leader in the same term or applied different entries at the same index.
    pub(crate) fn assert_raft_safety(&self) {
        for (term, leaders) in &self.leaders {
            assert_eq!(leaders.len(), 1, "{leaders:?} led in {term}");
        }
        let mut applied: BTreeMap<LogIndex, &Entry> = BTreeMap::new();
        for entry in self.members.values().flat_map(|member| &member.applied) {
            let first = *applied.entry(entry.index).or_insert(entry);
            assert_eq!(first, entry, "two peers applied different entries");
        }
    }
}
