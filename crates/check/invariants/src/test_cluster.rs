//! A small test group of correct peers that reports its observations to a checker. Tests then
//! inject an observation that no correct peer would produce.

use std::collections::BTreeMap;

use bytes::Bytes;
use types::event::EventId;
use types::id::{Incarnation, PeerId, RegionId, StoreId};
use types::raft::{
    AppendResult, CommitEvidence, ConfState, EntryBrief, EntryKind, HardState, LogIndex,
    LogPosition, Message, MessageBody, RaftFact, Role, RoleReason, Term, VoteVerdict,
};
use types::store::{PeerMessage, PeerMeta, Region, RegionEpoch, StoreMessage};
use types::time::VirtualTime;
use types::view::{Fact, FactBody};

use crate::checker::Checker;
use crate::observation::{DiskChange, LogChange, Moment, Observation};
use crate::violation::{Invariant, Violation};

pub(crate) type ObserveResult = Result<(), Box<Violation>>;

/// The state of one peer, in memory and on disk.
#[derive(Debug, Clone, Default)]
pub(crate) struct TestPeer {
    pub(crate) incarnation: u64,
    pub(crate) hard_state: HardState,
    /// All entries from index 1 on. Compacted entries are kept because they are needed to compute
    /// prefix hashes.
    pub(crate) log: Vec<EntryBrief>,
    pub(crate) truncated: LogPosition,
    pub(crate) applied: u64,
    pub(crate) durable: HardState,
    durable_log: Vec<EntryBrief>,
    durable_truncated: LogPosition,
}

#[derive(Debug, Clone)]
pub(crate) struct TestCluster {
    pub(crate) checker: Checker,
    pub(crate) conf: ConfState,
    pub(crate) peers: BTreeMap<u64, TestPeer>,
    seq: u64,
}

pub(crate) const REGION: RegionId = RegionId::new(1);

pub(crate) fn index(index: u64) -> LogIndex {
    LogIndex::new(index)
}

pub(crate) fn term(term: u64) -> Term {
    Term::new(term)
}

pub(crate) fn peer(peer: u64) -> PeerId {
    PeerId::new(peer)
}

pub(crate) fn log_position(index: u64, term: u64) -> LogPosition {
    LogPosition { index: LogIndex::new(index), term: Term::new(term) }
}

pub(crate) fn conf_with_voters(ids: &[u64]) -> ConfState {
    ConfState::from_voters(ids.iter().copied().map(peer).collect())
}

pub(crate) fn entry_brief(index: u64, term: u64, kind: EntryKind) -> EntryBrief {
    EntryBrief { index: LogIndex::new(index), term: Term::new(term), kind }
}

/// Returns the violated invariant. Panics if there was no violation.
pub(crate) fn expect_violation(outcome: ObserveResult) -> Invariant {
    outcome.expect_err("expected a violation").invariant
}

fn prefix_hash(log: &[EntryBrief], to: u64) -> u64 {
    let prefix = log.iter().take(to as usize);
    prefix.fold(7, |hash: u64, entry| {
        let mixed = hash.wrapping_mul(0x0100_0000_01b3) ^ entry.term.get();
        mixed.rotate_left(5) ^ entry.index.get()
    })
}

// Helpers that report a single observation, which may be invalid.

impl TestCluster {
    /// Creates a cluster of voters with IDs from 1 to `peers`, each on the store with the same ID.
    pub(crate) fn new(peers: u64) -> Self {
        let ids: Vec<u64> = (1..=peers).collect();
        let mut cluster = Self {
            checker: Checker::new(),
            conf: conf_with_voters(&ids),
            peers: BTreeMap::new(),
            seq: 0,
        };
        cluster.checker.bootstrap(REGION, &cluster.conf);
        for id in ids {
            cluster.start(id).expect("unexpected violation");
        }
        cluster
    }

    pub(crate) fn observe(&mut self, store: u64, observation: Observation<'_>) -> ObserveResult {
        self.seq += 1;
        self.checker.observe(self.moment(), StoreId::new(store), observation)
    }

    pub(crate) fn moment(&self) -> Moment {
        Moment { at: VirtualTime::new(self.seq * 10), event: EventId { segment: 1, seq: self.seq } }
    }

    pub(crate) fn report_fact(&mut self, store: u64, body: FactBody) -> ObserveResult {
        let fact = Fact { cause: EventId::default(), waited_for: None, region: REGION, body };
        self.observe(store, Observation::Fact(&fact))
    }

    pub(crate) fn report_raft_fact(&mut self, store: u64, fact: RaftFact) -> ObserveResult {
        self.report_fact(store, FactBody::Raft(fact))
    }

    pub(crate) fn report_disk_write(&mut self, store: u64, change: DiskChange) -> ObserveResult {
        let change = DiskChange { region: REGION, ..change };
        self.observe(store, Observation::Disk(&change))
    }

    pub(crate) fn send(
        &mut self,
        from: u64,
        to: u64,
        in_term: u64,
        body: MessageBody,
    ) -> ObserveResult {
        let address = |id| PeerMeta { id: peer(id), store: StoreId::new(id) };
        let message = StoreMessage {
            region: REGION,
            epoch: RegionEpoch::default(),
            from: address(from),
            to: address(to),
            range: None,
            body: PeerMessage::Raft(Message {
                from: peer(from),
                to: peer(to),
                term: term(in_term),
                body,
            }),
        };
        self.observe(from, Observation::Sent(&message))
    }

    pub(crate) fn report_role(&mut self, store: u64, role: Role, in_term: u64) -> ObserveResult {
        self.report_raft_fact(
            store,
            RaftFact::RoleChanged {
                role,
                leader: (role == Role::Leader).then(|| peer(store)),
                term: term(in_term),
                reason: RoleReason::Won,
            },
        )
    }

    pub(crate) fn report_append(
        &mut self,
        store: u64,
        entries: &[EntryBrief],
        hash: u64,
    ) -> ObserveResult {
        self.report_raft_fact(
            store,
            RaftFact::Appended { entries: entries.into(), prefix_hash: hash },
        )
    }

    pub(crate) fn send_append_ack(
        &mut self,
        from: u64,
        to: u64,
        in_term: u64,
        upto: u64,
    ) -> ObserveResult {
        let result = AppendResult::Matched { index: index(upto) };
        self.send(from, to, in_term, MessageBody::AppendResponse { result })
    }

    pub(crate) fn send_vote(&mut self, from: u64, to: u64, in_term: u64) -> ObserveResult {
        let body =
            MessageBody::RequestVoteResponse { granted: true, commit: LogPosition::default() };
        self.send(from, to, in_term, body)
    }
}

// Actions of correct peers. The checker must accept all of them.

impl TestCluster {
    pub(crate) fn peer_mut(&mut self, id: u64) -> &mut TestPeer {
        self.peers.entry(id).or_default()
    }

    pub(crate) fn last_index(&self, id: u64) -> u64 {
        self.peers[&id].log.last().map_or(0, |entry| entry.index.get())
    }

    pub(crate) fn commit_index(&self, id: u64) -> u64 {
        self.peers[&id].hard_state.commit.get()
    }

    pub(crate) fn prefix_hash(&self, id: u64, to: u64) -> u64 {
        prefix_hash(&self.peers[&id].log, to)
    }

    /// Builds the `Started` fact for a peer from its persisted state.
    pub(crate) fn started_fact(&mut self, id: u64) -> FactBody {
        let peer_state = self.peer_mut(id);
        peer_state.incarnation += 1;
        let truncated = peer_state.durable_truncated;
        FactBody::Started {
            incarnation: Incarnation::new(peer_state.incarnation),
            peer: peer(id),
            region: Box::new(Region {
                id: REGION,
                start: Bytes::new(),
                end: Bytes::new(),
                epoch: RegionEpoch::default(),
                peers: Vec::new(),
            }),
            hard_state: peer_state.durable,
            truncated,
            entries: peer_state.durable_log[truncated.index.get() as usize..].to_vec(),
            applied: truncated.index,
        }
    }

    pub(crate) fn start(&mut self, id: u64) -> ObserveResult {
        let started = self.started_fact(id);
        let peer_state = self.peer_mut(id);
        peer_state.hard_state = peer_state.durable;
        peer_state.log = peer_state.durable_log.clone();
        peer_state.truncated = peer_state.durable_truncated;
        peer_state.applied = peer_state.truncated.index.get();
        self.report_fact(id, started)
    }

    pub(crate) fn restart(&mut self, id: u64) {
        self.observe(id, Observation::Down).expect("unexpected violation");
        self.start(id).expect("unexpected violation");
    }

    /// Restarts a peer with its entire in-memory log, including unpersisted entries.
    pub(crate) fn restart_with_unpersisted_log(&mut self, id: u64) -> ObserveResult {
        self.observe(id, Observation::Down).expect("unexpected violation");
        let peer_state = self.peer_mut(id);
        peer_state.durable_log = peer_state.log.clone();
        self.start(id)
    }

    pub(crate) fn enter_term(&mut self, id: u64, to: u64) {
        let from = self.peer_mut(id).hard_state.term;
        if from < term(to) {
            let peer_state = self.peer_mut(id);
            peer_state.hard_state.term = term(to);
            peer_state.hard_state.vote = None;
            let to = term(to);
            self.report_raft_fact(id, RaftFact::TermChanged { from, to })
                .expect("unexpected violation");
        }
    }

    /// Persists the peer's hard state and log, and reports the write to the checker.
    pub(crate) fn persist(&mut self, id: u64) {
        let peer_state = self.peer_mut(id);
        let common = peer_state.log.iter().zip(&peer_state.durable_log);
        let same = common.take_while(|(a, other)| a == other).count();
        peer_state.durable = peer_state.hard_state;
        peer_state.durable_log = peer_state.log.clone();
        let change = DiskChange {
            hard_state: Some(peer_state.hard_state),
            log: Some(LogChange {
                from: index(same as u64 + 1),
                entries: peer_state.log[same..].to_vec(),
            }),
            ..DiskChange::default()
        };
        let to = index(self.last_index(id));
        self.report_disk_write(id, change).expect("unexpected violation");
        self.report_raft_fact(id, RaftFact::Durable { to }).expect("unexpected violation");
    }

    /// Starts an election and persists the candidate's own vote.
    pub(crate) fn campaign(&mut self, id: u64, in_term: u64) {
        self.enter_term(id, in_term);
        self.peer_mut(id).hard_state.vote = Some(peer(id));
        self.report_role(id, Role::Candidate, in_term).expect("unexpected violation");
        self.persist(id);
        self.report_vote_counted(id, id).expect("unexpected violation");
        let last = self.last_position(id);
        let others: Vec<u64> = self.peers.keys().copied().filter(|other| *other != id).collect();
        for other in others {
            let body =
                MessageBody::RequestVote { last, transfer: false, commit: LogPosition::default() };
            self.send(id, other, in_term, body).expect("unexpected violation");
        }
    }

    pub(crate) fn last_position(&self, id: u64) -> LogPosition {
        self.peers[&id].log.last().map_or(LogPosition::default(), |entry| LogPosition {
            index: entry.index,
            term: entry.term,
        })
    }

    pub(crate) fn report_vote_counted(&mut self, candidate: u64, voter: u64) -> ObserveResult {
        self.report_raft_fact(
            candidate,
            RaftFact::VoteCounted {
                voter: peer(voter),
                granted: true,
                yes: 1,
                no: 0,
                needed: 2,
                joint: None,
                pre_vote: false,
            },
        )
    }

    pub(crate) fn report_vote(&mut self, id: u64, candidate: u64, in_term: u64) -> ObserveResult {
        self.report_raft_fact(
            id,
            RaftFact::VoteDecided {
                candidate: peer(candidate),
                term: term(in_term),
                verdict: VoteVerdict::Granted,
                candidate_last: LogPosition::default(),
                own_last: LogPosition::default(),
                pre_vote: false,
            },
        )
    }

    /// Persists and sends a vote, which the candidate then counts.
    pub(crate) fn grant_vote(&mut self, id: u64, candidate: u64, in_term: u64) {
        self.enter_term(id, in_term);
        self.report_vote(id, candidate, in_term).expect("unexpected violation");
        self.peer_mut(id).hard_state.vote = Some(peer(candidate));
        self.persist(id);
        self.send_vote(id, candidate, in_term).expect("unexpected violation");
        self.report_vote_counted(candidate, id).expect("unexpected violation");
    }

    pub(crate) fn become_leader(&mut self, id: u64, in_term: u64) {
        self.report_role(id, Role::Leader, in_term).expect("unexpected violation");
    }

    pub(crate) fn follow_leader(&mut self, id: u64, leader: u64, in_term: u64) {
        self.enter_term(id, in_term);
        let fact = RaftFact::RoleChanged {
            role: Role::Follower,
            leader: Some(peer(leader)),
            term: term(in_term),
            reason: RoleReason::LeaderContact,
        };
        self.report_raft_fact(id, fact).expect("unexpected violation");
    }

    /// Elects peer `id` as the leader of `in_term` with the votes of `others`.
    pub(crate) fn elect(&mut self, id: u64, in_term: u64, others: &[u64]) {
        self.campaign(id, in_term);
        for &other in others {
            self.grant_vote(other, id, in_term);
        }
        self.become_leader(id, in_term);
        for &other in others {
            self.follow_leader(other, id, in_term);
        }
    }

    /// Appends an entry to a leader's in-memory log and returns its index.
    pub(crate) fn append(&mut self, id: u64, kind: EntryKind) -> u64 {
        let entry =
            entry_brief(self.last_index(id) + 1, self.peers[&id].hard_state.term.get(), kind);
        self.peer_mut(id).log.push(entry);
        let hash = self.prefix_hash(id, entry.index.get());
        self.report_append(id, &[entry], hash).expect("unexpected violation");
        entry.index.get()
    }

    /// Copies the leader's log to a follower, in memory.
    pub(crate) fn copy_log(&mut self, leader: u64, id: u64) {
        let leader_log = self.peers[&leader].log.clone();
        let own = &self.peers[&id].log;
        let same = own.iter().zip(&leader_log).take_while(|(a, other)| a == other).count();
        if same < own.len() {
            let from = index(same as u64 + 1);
            self.report_raft_fact(id, RaftFact::ConflictsDeleted { from })
                .expect("unexpected violation");
        }
        self.peer_mut(id).log = leader_log.clone();
        if same < leader_log.len() {
            let hash = self.prefix_hash(id, leader_log.len() as u64);
            self.report_append(id, &leader_log[same..], hash).expect("unexpected violation");
        }
    }

    /// Copies the leader's log to a follower's memory and disk. The follower acknowledges it.
    pub(crate) fn replicate(&mut self, leader: u64, id: u64) {
        self.copy_log(leader, id);
        self.persist(id);
        let (in_term, last) = (self.peers[&leader].hard_state.term.get(), self.last_index(id));
        self.send_append_ack(id, leader, in_term, last).expect("unexpected violation");
    }

    pub(crate) fn report_commit(
        &mut self,
        id: u64,
        to: u64,
        evidence: CommitEvidence,
    ) -> ObserveResult {
        let fact =
            RaftFact::Committed { to: index(to), prefix_hash: self.prefix_hash(id, to), evidence };
        self.report_raft_fact(id, fact)
    }

    /// Reports a quorum commit up to `to`, using the voters' persisted logs as match indexes.
    pub(crate) fn report_quorum_commit(&mut self, id: u64, to: u64) -> ObserveResult {
        let both = self.conf.voters.iter().chain(&self.conf.outgoing);
        let mut matched: Vec<(PeerId, LogIndex)> = both
            .map(|peer| (*peer, index(self.peers[&peer.get()].durable_log.len() as u64)))
            .collect();
        matched.sort_unstable();
        matched.dedup();
        let entry = self.peers[&id].log.get(to as usize - 1);
        let term = entry.map_or(Term::ZERO, |entry| entry.term);
        let joint = None;
        self.report_commit(id, to, CommitEvidence::Quorum { matched, term, joint })
    }

    pub(crate) fn commit_all(&mut self, id: u64) {
        let to = self.last_index(id);
        self.report_quorum_commit(id, to).expect("unexpected violation");
        self.peer_mut(id).hard_state.commit = index(to);
    }

    /// Reports that a follower learned the commit index `to` from its leader.
    pub(crate) fn report_follower_commit(&mut self, id: u64, to: u64) -> ObserveResult {
        let evidence = CommitEvidence::Leader { leader_commit: index(to), matched: index(to) };
        self.report_commit(id, to, evidence)
    }

    pub(crate) fn advance_follower_commit(&mut self, id: u64, to: u64) {
        self.report_follower_commit(id, to).expect("unexpected violation");
        self.peer_mut(id).hard_state.commit = index(to);
    }

    pub(crate) fn report_apply(&mut self, id: u64, to: u64, data_hash: u64) -> ObserveResult {
        let to = index(to);
        self.report_fact(id, FactBody::Applied { to, data_hash })
    }

    /// Applies all committed entries.
    pub(crate) fn apply(&mut self, id: u64) {
        let to = self.commit_index(id);
        let data_hash = self.prefix_hash(id, to) + 1;
        self.report_apply(id, to, data_hash).expect("unexpected violation");
        self.peer_mut(id).applied = to;
    }

    /// Appends an entry on leader `id`, replicates it to `others`, and commits and applies it on
    /// all of them. Returns the index of the entry.
    pub(crate) fn write_entry(&mut self, id: u64, others: &[u64], kind: EntryKind) -> u64 {
        let to = self.append(id, kind);
        self.persist(id);
        for &other in others {
            self.replicate(id, other);
        }
        self.commit_all(id);
        self.apply(id);
        for &other in others {
            self.advance_follower_commit(other, to);
            self.apply(other);
        }
        to
    }

    pub(crate) fn report_conf_change(&mut self, id: u64, conf_state: &ConfState) -> ObserveResult {
        let conf_state = conf_state.clone();
        self.report_raft_fact(id, RaftFact::ConfChanged { conf_state })
    }

    /// Commits a change to the membership `conf`, and applies it on leader `id` and on `others`.
    /// Returns the index of its entry.
    pub(crate) fn change_membership(&mut self, id: u64, others: &[u64], conf: &ConfState) -> u64 {
        let to = self.write_entry(id, others, EntryKind::ConfChange);
        for each in [&[id], others].concat() {
            self.report_conf_change(each, conf).expect("unexpected violation");
        }
        self.conf = conf.clone();
        to
    }

    /// Compacts the log up to the applied index, in memory and on disk.
    pub(crate) fn compact(&mut self, id: u64) {
        let to = self.peers[&id].applied;
        let to = log_position(to, self.peers[&id].log[to as usize - 1].term.get());
        self.report_raft_fact(id, RaftFact::Compacted { to }).expect("unexpected violation");
        let peer_state = self.peer_mut(id);
        (peer_state.truncated, peer_state.durable_truncated) = (to, to);
        let hard_state = peer_state.hard_state;
        peer_state.durable = hard_state;
        let change = DiskChange {
            hard_state: Some(hard_state),
            truncated: Some(to),
            applied: Some(to.index),
            ..DiskChange::default()
        };
        self.report_disk_write(id, change).expect("unexpected violation");
    }

    /// Returns a three-peer group in which peer 1 leads term 1 and every peer has applied three
    /// entries.
    pub(crate) fn settled() -> Self {
        let mut cluster = Self::new(3);
        cluster.elect(1, 1, &[2, 3]);
        cluster.write_entry(1, &[2, 3], EntryKind::NoOp);
        cluster.write_entry(1, &[2, 3], EntryKind::Normal);
        cluster.write_entry(1, &[2, 3], EntryKind::Normal);
        cluster
    }
}
