//! The observed state of one Raft group. Dispatches each observation to the relevant checks.

use types::raft::{
    CommitEvidence, ConfState, HardState, LogIndex, Message, MessageBody, RaftFact, ReadEvidence,
    Role, Term, TransferEnd, VoteVerdict,
};
use types::view::FactBody;
use types::{
    id::{PeerId, StoreId},
    sorted::SortedMap,
};

use crate::checks::election_safety::Leaders;
use crate::checks::membership::{AppliedConfig, Memberships};
use crate::checks::quorum_commit::Disks;
use crate::checks::reads::Reads;
use crate::checks::state_machine::AppliedHashes;
use crate::checks::{
    append_only, batch_whole, committed_immutable, current_term, election_safety,
    leader_completeness, liveness, log_matching, membership, monotonic, one_vote, order,
    persist_first, progress, quorum_commit, reads,
};
use types::time::VirtualTime;

use crate::counts::Counts;
use crate::ledger::Ledger;
use crate::mirror::LogMirror;
use crate::observation::{DiskChange, Moment, Observation, ProgressReport};
use crate::replica::{Replica, Start};
use crate::trace::{Trace, TraceStep, summarize};
use crate::violation::CheckResult;

/// Maximum number of compacted entries that are kept for a peer that is down or far behind.
const MAX_LAG_ENTRIES: u64 = 4_096;

/// A leadership transfer in progress.
#[derive(Debug, Clone, Copy)]
struct Transfer {
    from_term: Term,
    is_deposed: bool,
    is_won: bool,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Group {
    replicas: SortedMap<StoreId, Replica>,
    store_of_peer: SortedMap<PeerId, StoreId>,
    ledger: Ledger,
    leaders: Leaders,
    memberships: Memberships,
    applied: AppliedHashes,
    reads: Reads,
    /// The time of the last observation.
    now: VirtualTime,
    /// The persisted log of each removed peer at the time of its removal.
    removed: SortedMap<PeerId, LogMirror>,
    /// The persisted term and vote of each store's removed peer, until a new one is on disk.
    tombstones: SortedMap<StoreId, HardState>,
    transfers: SortedMap<PeerId, Transfer>,
    /// Whether a leader was elected in the current joint configuration.
    has_elected_jointly: bool,
    trace: Trace,
    counts: Counts,
}

impl Group {
    pub(crate) fn bootstrap(&mut self, membership: &ConfState) {
        self.memberships.bootstrap(membership);
    }

    pub(crate) fn counts(&self) -> Counts {
        self.counts
    }

    pub(crate) fn trace(&self) -> &Trace {
        &self.trace
    }

    pub(crate) fn commit_index(&self) -> LogIndex {
        self.ledger.commit_index()
    }

    pub(crate) fn replica(&self, store: StoreId) -> Option<&Replica> {
        self.replicas.get(&store)
    }

    /// Checks an observation and records it.
    pub(crate) fn observe(
        &mut self,
        moment: Moment,
        store: StoreId,
        observation: Observation<'_>,
    ) -> CheckResult {
        self.counts.observations += 1;
        self.now = moment.at;
        if let Some(seen) = summarize(&observation) {
            self.trace.push(TraceStep { moment, store, seen });
        }
        match observation {
            Observation::Fact(fact) => self.on_fact(store, &fact.body),
            Observation::Disk(change) => self.on_disk_write(store, change),
            Observation::Sent(message) => match message.body.raft() {
                Some(message) => self.on_sent(store, message),
                None => Ok(()),
            },
            Observation::Progress(report) => self.on_progress(store, &report),
            Observation::Data(_)
            | Observation::Request(_)
            | Observation::Reply(_)
            | Observation::RouteReply(_) => Ok(()),
            Observation::Down => {
                self.on_down(store);
                Ok(())
            }
        }
    }

    /// Checks that the peers on `stores` have recovered after all faults have ended. See
    /// [`crate::Checker::check_converged`].
    pub(crate) fn check_converged(&self, stores: &[StoreId], written: LogIndex) -> CheckResult {
        let mut replicas = Vec::new();
        for store in stores {
            match self.replicas.get(store) {
                Some(replica) => replicas.push(replica),
                None => liveness::fail_on_missing_store(*store, self.replicas.values().next())?,
            }
        }
        liveness::check_converged(&replicas, written, &self.ledger, &self.applied)
    }

    fn on_down(&mut self, store: StoreId) {
        self.reads.end_lease(store);
        if let Some(replica) = self.replicas.get_mut(&store) {
            replica.on_down();
        }
    }

    /// Records that the peer on `store` was created while the store was running and is not on disk
    /// yet. Until the write that creates it completes, reported disk writes belong to the previous
    /// peer of this region on the same store.
    pub(crate) fn mark_creation_pending(&mut self, store: StoreId) {
        if let Some(replica) = self.replicas.get_mut(&store) {
            replica.awaits_creation = true;
        }
    }

    pub(crate) fn discard_store(&mut self, store: StoreId) {
        self.on_down(store);
        self.replicas.remove(&store);
        self.tombstones.remove(&store);
    }

    fn disks(&self) -> Disks<'_> {
        Disks {
            replicas: &self.replicas,
            store_of_peer: &self.store_of_peer,
            removed: &self.removed,
        }
    }

    /// Removes a peer but keeps its persisted log. A leader that has not yet applied the removal
    /// may still count the entries that the peer acknowledged.
    pub(crate) fn remove_peer(&mut self, store: StoreId) {
        self.on_down(store);
        if let Some(replica) = self.replicas.remove(&store) {
            self.removed.insert(replica.peer, replica.disk.log);
            // A peer that never reached the disk has only inherited its vote, from memory.
            if !replica.awaits_creation {
                self.tombstones.insert(store, replica.disk.hard_state);
            }
        }
    }
}

// Handlers for disk writes, sent messages and progress reports.

impl Group {
    fn on_disk_write(&mut self, store: StoreId, change: &DiskChange) -> CheckResult {
        let Some(replica) = self.replicas.get_mut(&store) else {
            return Ok(());
        };
        if replica.awaits_creation && !change.creates_peer(replica) {
            return Ok(());
        }
        replica.awaits_creation = false;
        self.tombstones.remove(&store);
        monotonic::check_write(replica, change)?;
        let committed = committed_immutable::last_durable_commit(replica, &self.ledger);
        if let Some(hard_state) = change.hard_state {
            one_vote::check_write(replica, hard_state)?;
            replica.disk.hard_state = hard_state;
        }
        if let Some(truncated) = change.truncated {
            replica.disk.log.compact_to(truncated);
        }
        if let Some(log) = &change.log {
            let disk = &mut replica.disk.log;
            log_matching::check_write(disk, log.from, &log.entries, &mut self.ledger)?;
            disk.truncate_from(log.from);
            for &entry in &log.entries {
                disk.push(entry);
            }
        }
        replica.disk.applied = change.applied.unwrap_or(replica.disk.applied);
        order::check_write(replica)?;
        committed_immutable::check_committed_entry_retained(replica, committed)?;
        replica.on_disk_write();
        if let Some(truncated) = change.truncated {
            committed_immutable::check_entry_is_committed(replica, truncated, &self.ledger)?;
            self.discard_compacted_entries();
        }
        Ok(())
    }

    /// Discards entries that every peer has compacted, both in memory and on disk. A peer that is
    /// down holds back at most [`MAX_LAG_ENTRIES`], or memory would grow until it restarts.
    fn discard_compacted_entries(&mut self) {
        let mut lowest = u64::MAX;
        let mut highest = 0;
        for replica in self.replicas.values() {
            let log = replica.log.truncated().index;
            let compacted = log.min(replica.disk.log.truncated().index).get();
            lowest = lowest.min(compacted);
            highest = highest.max(compacted);
        }
        let floor = LogIndex::new(lowest.max(highest.saturating_sub(MAX_LAG_ENTRIES)));
        self.ledger.discard_below(floor);
        self.applied.discard_below(floor);
    }

    fn on_sent(&mut self, store: StoreId, message: &Message) -> CheckResult {
        if message.body == MessageBody::TimeoutNow {
            self.reads.end_lease(store);
        }
        let Some(replica) = self.replicas.get(&store) else {
            return Ok(());
        };
        if replica.peer != message.from {
            return Ok(());
        }
        let leader = self
            .leaders
            .leader_of(message.term)
            .and_then(|store| self.replicas.get(&store))
            .filter(|leader| leader.is_leader_in(message.term));
        persist_first::check_message(replica, message, leader)?;
        if let MessageBody::Snapshot { snapshot } = &message.body {
            let last = snapshot.last;
            order::check_snapshot_sent(replica, last.index)?;
            committed_immutable::check_entry_is_committed(replica, last, &self.ledger)?;
            membership::check_snapshot(
                replica,
                last.index,
                &snapshot.conf_state,
                &self.memberships,
            )?;
            log_matching::check_prefix_hash(last, snapshot.prefix_hash, &mut self.ledger)?;
        }
        if let Some(replica) = self.replicas.get_mut(&store) {
            progress::on_sent(replica, message);
        }
        Ok(())
    }

    fn on_progress(&mut self, store: StoreId, report: &ProgressReport<'_>) -> CheckResult {
        match self.replicas.get_mut(&store) {
            Some(replica) => progress::check_progress(replica, report),
            None => Ok(()),
        }
    }
}

impl Group {
    fn on_fact(&mut self, store: StoreId, body: &FactBody) -> CheckResult {
        match body {
            FactBody::Started {
                incarnation,
                peer,
                hard_state,
                truncated,
                entries,
                applied,
                region: _,
            } => self.on_start(
                store,
                &Start {
                    incarnation: *incarnation,
                    peer: *peer,
                    hard_state: *hard_state,
                    truncated: *truncated,
                    entries,
                    applied: *applied,
                },
            ),
            // Ignore facts from a store until it has reported `Started` for this group.
            _ if !self.replicas.contains_key(&store) => Ok(()),
            FactBody::Raft(fact) => self.on_raft_fact(store, fact),
            FactBody::Applied { to, data_hash } => self.on_apply(store, *to, *data_hash),
            FactBody::Flushed { to } => order::check_flush(&self.replicas[&store], *to),
            // M11 justifies this removal, so the `PeerRemoved` that follows is ignored.
            FactBody::Merged { .. } => {
                self.remove_peer(store);
                Ok(())
            }
            FactBody::PeerRemoved { .. } => {
                membership::check_removal(&self.replicas[&store], &self.memberships)?;
                self.remove_peer(store);
                Ok(())
            }
            FactBody::RegionChanged { .. }
            | FactBody::Proposed { .. }
            | FactBody::TimerReset { .. }
            | FactBody::TimerStopped
            | FactBody::RulesChanged { .. }
            | FactBody::Ready(_)
            | FactBody::Data(_)
            | FactBody::RepairChecked { .. }
            | FactBody::Recorded(_)
            | FactBody::Refused { .. }
            | FactBody::Dropped(_)
            | FactBody::AppliedWithoutEffect { .. }
            | FactBody::Crashed(_) => Ok(()),
        }
    }

    fn on_start(&mut self, store: StoreId, start: &Start<'_>) -> CheckResult {
        let before = self.replicas.get(&store);
        let is_same = |before: &&Replica| before.peer == start.peer && !before.awaits_creation;
        match before.filter(is_same) {
            // This is not a restart. The peer was created uninitialized in response to a Raft
            // message, and a split has now initialized it.
            Some(before)
                if before.incarnation == start.incarnation && before.is_uninitialized() =>
            {
                monotonic::check_replacement(before, start)?;
            }
            Some(before) => {
                monotonic::check_restart(before, start)?;
                batch_whole::check_restart(before, start)?;
                self.counts.restarts += 1;
            }
            None => {}
        }
        if let Some(&tombstone) = self.tombstones.get(&store) {
            one_vote::check_inherited(tombstone, start.hard_state)?;
        }
        order::check_start(start)?;
        log_matching::check_start(start, &mut self.ledger)?;
        let applied_config = AppliedConfig::new(start, &self.memberships);
        let replica = Replica::from_start(store, start, applied_config);
        let commit = start.hard_state.commit;
        let known = self.ledger.commit_index();
        self.store_of_peer.insert(start.peer, store);
        self.replicas.insert(store, replica);
        let replica = &self.replicas[&store];
        let disks = self.disks();
        quorum_commit::check_restart(replica, commit, &self.memberships, &self.ledger, disks)?;
        committed_immutable::check_start(replica, &mut self.ledger)?;
        if commit > known
            && let Some(at) = replica.log.position(commit)
        {
            self.ledger.record_leader_commit(start.hard_state.term, at);
        }
        Ok(())
    }

    fn on_apply(&mut self, store: StoreId, to: LogIndex, data_hash: u64) -> CheckResult {
        let Some(replica) = self.replicas.get_mut(&store) else {
            return Ok(());
        };
        monotonic::check_apply(replica, to)?;
        order::check_apply(replica, to)?;
        self.applied.check_apply(replica, to, data_hash)?;
        replica.applied_config.on_apply(replica.applied);
        replica.applied = to;
        Ok(())
    }

    fn on_raft_fact(&mut self, store: StoreId, fact: &RaftFact) -> CheckResult {
        let Some(replica) = self.replicas.get_mut(&store) else {
            return Ok(());
        };
        match fact {
            RaftFact::TermChanged { from, to } => {
                monotonic::check_term_change(replica, *from, *to)?;
                self.reads.end_lease(store);
                replica.reset_term_state();
                replica.term = *to;
                replica.vote = None;
            }
            RaftFact::RoleChanged { role, leader, term, .. } => {
                self.on_role_change(store, *role, *leader, *term)?;
            }
            RaftFact::VoteDecided {
                candidate,
                verdict: VoteVerdict::Granted,
                pre_vote: false,
                ..
            } => {
                one_vote::check_vote(replica, *candidate)?;
                replica.vote = Some(*candidate);
            }
            RaftFact::VoteCounted { voter, granted, pre_vote: false, .. } => {
                if *granted && *voter == replica.peer {
                    persist_first::check_own_vote(replica)?;
                }
                replica.votes.push((*voter, *granted));
            }
            RaftFact::VoteDecided { .. }
            | RaftFact::VoteCounted { .. }
            | RaftFact::AppendRefused { .. } => {}
            RaftFact::ReadAsked { .. } | RaftFact::ReadConfirmed { .. } => {
                self.on_read_fact(store, fact)?;
            }
            RaftFact::TransferStarted { .. } | RaftFact::TransferEnded { .. } => {
                self.on_transfer_fact(store, fact);
            }
            RaftFact::Committed { to, prefix_hash, evidence } => {
                self.on_commit(store, *to, *prefix_hash, evidence)?;
            }
            RaftFact::Progressed { peer, matched, next, .. } => {
                progress::on_progress(replica, *peer, *matched, *next)?;
            }
            RaftFact::ConfChanged { conf_state } => self.on_conf_change(store, conf_state)?,
            RaftFact::Appended { .. }
            | RaftFact::ConflictsDeleted { .. }
            | RaftFact::Durable { .. }
            | RaftFact::SnapshotSent { .. }
            | RaftFact::SnapshotRestored { .. }
            | RaftFact::Compacted { .. } => self.on_log_fact(store, fact)?,
        }
        Ok(())
    }
}

impl Group {
    fn on_role_change(
        &mut self,
        store: StoreId,
        role: Role,
        leader: Option<PeerId>,
        term: Term,
    ) -> CheckResult {
        let Some(replica) = self.replicas.get_mut(&store) else {
            return Ok(());
        };
        monotonic::check_role_change(replica, term)?;
        if term > replica.term {
            replica.term = term;
            replica.vote = None;
        }
        let is_elected = role == Role::Leader && !replica.is_leader();
        if matches!(role, Role::PreCandidate | Role::Candidate) && role != replica.role {
            membership::check_candidate(replica)?;
        }
        match role {
            Role::Candidate if replica.role != Role::Candidate => {
                one_vote::check_vote(replica, replica.peer)?;
                replica.vote = Some(replica.peer);
                replica.votes.clear();
                self.counts.elections += 1;
            }
            Role::Leader if is_elected => {
                let is_change = self.leaders.record_election(store, term)?;
                self.counts.leader_changes += u64::from(is_change);
                persist_first::check_election(replica, term)?;
                election_safety::check_vote_quorum(replica, term)?;
                leader_completeness::check_election(replica, term, &self.ledger)?;
                self.reads.check_election(replica, term, self.now)?;
            }
            _ => {}
        }
        replica.role = role;
        replica.leader = leader;
        if role != Role::Leader {
            self.reads.end_lease(store);
            replica.follower_views.clear();
        }
        let peer = replica.peer;
        if is_elected {
            self.on_elected(peer, term);
        }
        Ok(())
    }

    fn on_elected(&mut self, peer: PeerId, term: Term) {
        self.counts.leaders += 1;
        let is_joint = self.memberships.newest_membership().is_some_and(ConfState::is_joint);
        if is_joint && !self.has_elected_jointly {
            self.has_elected_jointly = true;
            self.counts.joint_leader_changes += 1;
        }
        if let Some(transfer) = self.transfers.get_mut(&peer)
            && term > transfer.from_term
        {
            transfer.is_won = true;
        }
        self.maybe_complete_transfer(peer);
    }

    fn on_conf_change(&mut self, store: StoreId, conf_state: &ConfState) -> CheckResult {
        self.reads.end_lease(store);
        let Some(replica) = self.replicas.get_mut(&store) else {
            return Ok(());
        };
        let change = self.memberships.check_reported_membership(replica, conf_state)?;
        self.counts.conf_changes += u64::from(change.is_new);
        if change.enters_joint {
            self.counts.joint_phases += 1;
            self.has_elected_jointly = false;
        }
        Ok(())
    }
}

impl Group {
    fn on_log_fact(&mut self, store: StoreId, fact: &RaftFact) -> CheckResult {
        let Some(replica) = self.replicas.get_mut(&store) else {
            return Ok(());
        };
        match fact {
            RaftFact::Appended { entries, prefix_hash } if !entries.is_empty() => {
                append_only::check_append(replica, entries[0].index)?;
                membership::check_append(replica, entries)?;
                log_matching::check_append(replica, entries, &mut self.ledger)?;
                for &entry in entries {
                    replica.log.push(entry);
                }
                replica.applied_config.on_append(entries);
                let last = replica.log.last();
                log_matching::check_prefix_hash(last, *prefix_hash, &mut self.ledger)?;
            }
            RaftFact::ConflictsDeleted { from } => {
                append_only::check_truncate(replica, *from)?;
                committed_immutable::check_truncate(replica, *from, &self.ledger)?;
                replica.truncate(*from);
                replica.applied_config.on_truncate(*from);
                self.counts.truncations += 1;
            }
            RaftFact::Durable { to } => persist_first::check_reported_durable_index(replica, *to)?,
            RaftFact::SnapshotSent { last, .. } => {
                committed_immutable::check_entry_is_committed(replica, *last, &self.ledger)?;
            }
            RaftFact::SnapshotRestored { last, prefix_hash } => {
                append_only::check_restore(replica, last.index)?;
                monotonic::check_restore(replica, last.index)?;
                committed_immutable::check_entry_is_committed(replica, *last, &self.ledger)?;
                log_matching::check_prefix_hash(*last, *prefix_hash, &mut self.ledger)?;
                replica.log = LogMirror::new(*last);
                replica.commit = last.index;
                replica.restored = last.index;
                replica.applied_config.on_restore(last.index, &self.memberships);
                self.counts.snapshots += 1;
            }
            RaftFact::Compacted { to } => {
                monotonic::check_compaction(replica, to.index)?;
                order::check_compaction(replica, *to)?;
                replica.log.compact_to(*to);
                self.counts.compactions += 1;
            }
            _ => {}
        }
        Ok(())
    }

    fn on_commit(
        &mut self,
        store: StoreId,
        to: LogIndex,
        prefix_hash: u64,
        evidence: &CommitEvidence,
    ) -> CheckResult {
        let replica = &self.replicas[&store];
        monotonic::check_commit(replica, to)?;
        order::check_commit(replica, to)?;
        let at = replica.log.position(to);
        match evidence {
            CommitEvidence::Quorum { matched, term, .. } => {
                current_term::check_quorum_commit(replica, to, *term)?;
                membership::check_quorum_commit(replica, to, matched)?;
                persist_first::check_own_match_index(replica, matched)?;
                quorum_commit::check_quorum_commit(replica, to, self.disks())?;
                if let Some(at) = at {
                    let leaders = self.replicas.values();
                    leader_completeness::check_commit(leaders, replica.term, at)?;
                    self.ledger.record_leader_commit(replica.term, at);
                }
                self.counts.commits += 1;
            }
            CommitEvidence::Leader { .. } => {
                quorum_commit::check_follower_commit(replica, to, &self.ledger)?;
            }
            CommitEvidence::Vote { .. } if self.memberships.is_complete() => {
                quorum_commit::check_follower_commit(replica, to, &self.ledger)?;
            }
            // After a saved cluster is reloaded, the peer that committed the entry may have been
            // removed, so the ledger may lack the commit. Check for a quorum on disk instead.
            CommitEvidence::Vote { .. } | CommitEvidence::Restart => {
                let disks = self.disks();
                quorum_commit::check_restart(replica, to, &self.memberships, &self.ledger, disks)?;
            }
        }
        committed_immutable::check_commit(replica, to, &mut self.ledger)?;
        if let Some(at) = at {
            log_matching::check_prefix_hash(at, prefix_hash, &mut self.ledger)?;
        }
        if let Some(replica) = self.replicas.get_mut(&store) {
            replica.commit = to;
        }
        Ok(())
    }
}

impl Group {
    fn on_read_fact(&mut self, store: StoreId, fact: &RaftFact) -> CheckResult {
        match fact {
            RaftFact::ReadAsked { from, id, .. } => {
                self.reads.on_request(*from, *id, self.ledger.commit_index());
                Ok(())
            }
            RaftFact::ReadConfirmed { from, id, index, evidence } => {
                let leader = &self.replicas[&store];
                self.reads.check_read_index(leader, *from, *id, *index)?;
                reads::check_read_evidence(leader, *index, evidence, self.leaders.newest_leader())?;
                match evidence {
                    ReadEvidence::Round { .. } => self.counts.reads_by_round += 1,
                    ReadEvidence::Lease { now_us, until_us } => {
                        let until = self.now.plus(until_us.saturating_sub(*now_us));
                        self.reads.record_lease(store, leader.term, until);
                        self.counts.reads_by_lease += 1;
                    }
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }

    fn on_transfer_fact(&mut self, store: StoreId, fact: &RaftFact) {
        match fact {
            RaftFact::TransferStarted { to, .. } => {
                self.reads.end_lease(store);
                let transfer = Transfer {
                    from_term: self.replicas[&store].term,
                    is_deposed: false,
                    is_won: false,
                };
                self.transfers.insert(*to, transfer);
            }
            RaftFact::TransferEnded { to, end } => match end {
                TransferEnd::Deposed => {
                    if let Some(transfer) = self.transfers.get_mut(to) {
                        transfer.is_deposed = true;
                    }
                    self.maybe_complete_transfer(*to);
                }
                TransferEnd::TimedOut => {
                    self.transfers.remove(to);
                    self.counts.transfers_aborted += 1;
                }
                TransferEnd::Canceled | TransferEnd::Removed => {
                    self.transfers.remove(to);
                    self.counts.transfers_cancelled += 1;
                }
            },
            _ => {}
        }
    }

    /// Counts the leadership transfer to peer `to` as completed once the old leader has stepped
    /// down and `to` has been elected. The two events can be observed in either order.
    fn maybe_complete_transfer(&mut self, to: PeerId) {
        let is_complete = |transfer: &Transfer| transfer.is_deposed && transfer.is_won;
        if self.transfers.get(&to).is_some_and(is_complete) {
            self.transfers.remove(&to);
            self.counts.transfers_completed += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use types::raft::EntryKind;

    use super::*;
    use crate::test_cluster::{TestCluster, index};

    #[test]
    fn stalled_peer_does_not_hold_back_the_ledger() {
        let mut cluster = TestCluster::settled();
        for _ in 0..MAX_LAG_ENTRIES + 100 {
            cluster.append(1, EntryKind::Normal);
        }
        let last = cluster.write_entry(1, &[2], EntryKind::Normal);
        cluster.compact(1);
        let ledger = &cluster.checker.only_group().ledger;
        assert!(ledger.is_discarded(index(last - MAX_LAG_ENTRIES - 1)));
        assert!(!ledger.is_discarded(index(last - MAX_LAG_ENTRIES)));
        cluster.restart(3);
    }
}
