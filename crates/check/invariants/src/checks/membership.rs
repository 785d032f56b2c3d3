//! R13, membership (paper, section 6; thesis, chapter 4):
//!
//! - A leader has at most one membership change in progress.
//! - Quorums before and after a change share a peer.
//! - All peers have the same members at the same index.
//! - Learners never count for a quorum.
//! - A peer is removed only by a membership change.
//!
//! A change takes effect when a peer applies its entry. The peer then reports its new members, but
//! not the index of the entry. So the checker takes the oldest membership entry in the peer's log
//! that was not used yet. An entry that is applied without such a report has changed nothing.
//!
//! After a reload, the checker has missed the earlier changes, and peers start at different points
//! of the log. Then it knows the memberships only from the highest starting point on.

use std::collections::VecDeque;
use std::ops::Bound;

use types::id::PeerId;
use types::raft::{ConfState, EntryBrief, EntryKind, LogIndex};
use types::sort;
use types::sorted::SortedMap;

use crate::replica::{Replica, Start};
use crate::violation::{CheckResult, FailedCheck, Invariant};

/// The memberships of a group, each with the index at which it took effect.
#[derive(Debug, Clone, Default)]
pub(crate) struct Memberships {
    /// Has no gaps from its first index on. Nothing is known about lower indexes.
    in_force: SortedMap<LogIndex, ConfState>,
    /// Whether the checker has observed the group since its creation.
    is_complete: bool,
}

/// What a peer has done since its last report of members.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// It has started, and may report the members that it found on its disk.
    Started,
    /// It has received a snapshot, and must report the members in it.
    Restored,
    Applying,
}

/// The members of one peer, and the changes that it has yet to apply.
#[derive(Debug, Clone)]
pub(crate) struct AppliedConfig {
    membership: Option<ConfState>,
    phase: Phase,
    /// Membership entries up to this index are already applied.
    done: LogIndex,
    /// Membership entries of its log after `done`.
    entries: VecDeque<LogIndex>,
}

/// What a reported membership means for the group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Change {
    /// No peer has reported this change before.
    pub(crate) is_new: bool,
    /// The change enters a joint configuration.
    pub(crate) enters_joint: bool,
}

impl AppliedConfig {
    /// A peer that has just started. It may have applied entries and crashed before it reported
    /// them. One of them may have changed its members. So entries that no peer has reported yet
    /// count as not applied. If the history is incomplete, the members on its disk are trusted.
    pub(crate) fn new(start: &Start<'_>, memberships: &Memberships) -> Self {
        let is_unreported =
            |entry: &EntryBrief| memberships.is_complete && !memberships.is_known(entry.index);
        let behind = start
            .entries
            .iter()
            .filter(|entry| entry.index > start.applied || is_unreported(entry));
        Self {
            membership: memberships
                .at(start.applied)
                .filter(|_| memberships.is_complete)
                .cloned(),
            phase: Phase::Started,
            done: start.applied,
            entries: behind.filter(is_change).map(|entry| entry.index).collect(),
        }
    }

    /// The members that this peer uses to count quorums.
    pub(crate) fn membership(&self) -> Option<&ConfState> {
        self.membership.as_ref()
    }

    pub(crate) fn appended(&mut self, entries: &[EntryBrief]) {
        let changes = entries.iter().filter(is_change);
        self.entries.extend(changes.map(|entry| entry.index));
    }

    pub(crate) fn truncated(&mut self, from: LogIndex) {
        while self.entries.pop_back_if(|index| *index >= from).is_some() {}
    }

    /// The peer has applied further entries. Those up to `before` were applied earlier, so their
    /// changes are done.
    pub(crate) fn applied(&mut self, before: LogIndex) {
        self.phase = Phase::Applying;
        self.finish(before);
    }

    /// A snapshot up to `last` has replaced the log.
    pub(crate) fn restored(&mut self, last: LogIndex, memberships: &Memberships) {
        self.phase = Phase::Restored;
        self.entries.clear();
        self.done = last;
        self.membership = memberships.at(last).cloned();
    }

    fn finish(&mut self, to: LogIndex) {
        while let Some(index) = self.entries.pop_front_if(|index| *index <= to) {
            self.done = index;
        }
    }
}

impl Memberships {
    /// Sets the first members of a group, if none are known.
    pub(crate) fn bootstrap(&mut self, membership: &ConfState) {
        if self.in_force.is_empty() {
            self.in_force.insert(LogIndex::ZERO, membership.clone());
            self.is_complete = true;
        }
    }

    pub(crate) const fn is_complete(&self) -> bool {
        self.is_complete
    }

    /// The members at `index`.
    pub(crate) fn at(&self, index: LogIndex) -> Option<&ConfState> {
        let (_, membership) = self.in_force.range(..=index).next_back()?;
        Some(membership)
    }

    /// The membership at `index`, and all later memberships.
    fn since(&self, index: LogIndex) -> impl Iterator<Item = &ConfState> {
        let later = (Bound::Excluded(index), Bound::Unbounded);
        let later = self.in_force.range(later).map(|(_, later)| later);
        self.at(index).into_iter().chain(later)
    }

    /// The latest members that any peer has reported.
    pub(crate) fn newest(&self) -> Option<&ConfState> {
        let (_, membership) = self.in_force.last_key_value()?;
        Some(membership)
    }

    /// Checks the members that a peer reports. They must come from its next membership entry, or be
    /// the ones that it already has.
    pub(crate) fn apply_config(
        &mut self,
        replica: &mut Replica,
        now: &ConfState,
    ) -> Result<Change, FailedCheck> {
        let applied_config = &replica.applied_config;
        let is_found = applied_config.phase != Phase::Applying;
        let is_known = applied_config.membership.as_ref() == Some(now);
        let next = self.entry_of(replica, now);
        let change = if applied_config.membership.is_none() {
            self.adopt(applied_config.done, now)
        } else if is_known && (is_found || next.is_none()) {
            Change::default()
        } else if applied_config.phase == Phase::Started && replica.commit == LogIndex::ZERO {
            // A peer without any entries only knows the members that its host gave it.
            Change::default()
        } else if applied_config.phase == Phase::Restored {
            let message = format!(
                "a snapshot at {} brought {}",
                applied_config.done,
                format_members(now)
            );
            return Err(replica.failure(Invariant::Membership, applied_config.done, message));
        } else if let Some(index) = next {
            let change = self.applied(replica, index, now)?;
            replica.applied_config.finish(index);
            change
        } else {
            let message = format!("{} without an entry for this change", format_members(now));
            return Err(replica.failure(Invariant::Membership, replica.reached(), message));
        };
        replica.applied_config.phase = Phase::Applying;
        replica.applied_config.membership = Some(now.clone());
        Ok(change)
    }

    /// The entry that led to the members `now`: the oldest committed change that is not applied
    /// yet. Skips changes that are known to lead to other members, unless all of them do.
    fn entry_of(&self, replica: &Replica, now: &ConfState) -> Option<LogIndex> {
        let committed = replica.applied_config.entries.iter().copied();
        let mut committed = committed
            .take_while(|index| *index <= replica.commit)
            .peekable();
        let oldest = committed.peek().copied();
        let fits = |index: &LogIndex| {
            !self.is_known(*index) || self.at(*index).is_none_or(|known| known == now)
        };
        committed.find(fits).or(oldest)
    }

    /// Whether a peer has reported members that took effect at `index` or later.
    fn is_known(&self, index: LogIndex) -> bool {
        self.in_force.range(index..).next().is_some()
    }

    /// Accepts the members that a peer has at `index`. Unobserved changes may have led to them, so
    /// the history before `index` is dropped.
    fn adopt(&mut self, index: LogIndex, now: &ConfState) -> Change {
        let is_too_old = !self.in_force.is_empty() && self.at(index).is_none();
        if !now.voters.is_empty() && !is_too_old {
            self.in_force.retain(|since, _| *since > index);
            self.in_force.insert(index, now.clone());
        }
        Change::default()
    }

    fn applied(
        &mut self,
        replica: &Replica,
        index: LogIndex,
        now: &ConfState,
    ) -> Result<Change, FailedCheck> {
        let wrong = |message| Err(replica.failure(Invariant::Membership, index, message));
        if self.is_known(index) {
            return match self.at(index) {
                Some(first) if first != now => wrong(format!(
                    "the entry at {index} made it {}, elsewhere {}",
                    format_members(now),
                    format_members(first)
                )),
                _ => Ok(Change::default()),
            };
        }
        let before = replica
            .applied_config
            .membership
            .clone()
            .unwrap_or_default();
        if let Some(objection) = objection(&before, now) {
            return wrong(format!(
                "from {} to {}: {objection}",
                format_members(&before),
                format_members(now)
            ));
        }
        self.in_force.insert(index, now.clone());
        Ok(Change {
            is_new: before != *now,
            enters_joint: now.is_joint() && !before.is_joint(),
        })
    }
}

/// A leader may append a membership change only if all earlier ones are applied.
pub(crate) fn appended(replica: &Replica, entries: &[EntryBrief]) -> CheckResult {
    if !replica.leads() {
        return Ok(());
    }
    let applied = replica.reached().max(replica.applied_config.done);
    let mut waiting = replica
        .applied_config
        .entries
        .back()
        .copied()
        .filter(|index| *index > applied);
    for entry in entries.iter().filter(is_change) {
        if let Some(earlier) = waiting {
            let message = format!(
                "{} appended a membership change at {}; the one at {earlier} is not applied",
                replica.peer, entry.index
            );
            return Err(replica.failure(Invariant::Membership, entry.index, message));
        }
        waiting = Some(entry.index);
    }
    Ok(())
}

/// A candidate must be a voter. It must also have applied all membership changes that it knows to
/// be committed. Otherwise it would count the votes of an old quorum.
pub(crate) fn check_candidate(replica: &Replica) -> CheckResult {
    let applied_config = &replica.applied_config;
    if let Some(membership) = applied_config.membership()
        && !membership.is_voter(replica.peer)
    {
        let (peer, shown) = (replica.peer, format_members(membership));
        let message = format!("{peer} stood for election, its membership is {shown}");
        return Err(replica.failure(Invariant::Membership, LogIndex::ZERO, message));
    }
    let is_open = |index: &&LogIndex| **index > replica.reached() && **index <= replica.commit;
    match applied_config.entries.iter().find(is_open) {
        Some(&index) => {
            let peer = replica.peer;
            let message = format!("{peer} stood for election before it applied the change {index}");
            Err(replica.failure(Invariant::Membership, index, message))
        }
        None => Ok(()),
    }
}

/// A peer may be removed only if its last applied membership, or a later one, excludes it.
/// Exceptions: the peer is empty, the history is incomplete, or the peer's log has a change that no
/// peer has reported yet, which may be its removal.
pub(crate) fn removed(replica: &Replica, memberships: &Memberships) -> CheckResult {
    let (peer, applied) = (
        replica.peer,
        replica.reached().max(replica.applied_config.done),
    );
    let is_unreported = |index: &LogIndex| !memberships.is_known(*index);
    if !memberships.is_complete
        || replica.is_blank()
        || replica.applied_config.entries.iter().any(is_unreported)
    {
        return Ok(());
    }
    let mut known = memberships.since(applied);
    if known.all(|membership| membership.contains(peer)) {
        let message = format!("{peer} left, and no membership from {applied} on is without it");
        return Err(replica.failure(Invariant::Membership, applied, message));
    }
    Ok(())
}

/// A leader may count only voters for a commit.
pub(crate) fn counted(
    replica: &Replica,
    to: LogIndex,
    matched: &[(PeerId, LogIndex)],
) -> CheckResult {
    let Some(membership) = replica.applied_config.membership() else {
        return Ok(());
    };
    match matched.iter().find(|(peer, _)| !membership.is_voter(*peer)) {
        None => Ok(()),
        Some((peer, _)) => {
            let message = format!("{peer}, which is no voter, was counted for the commit of {to}");
            Err(replica.failure(Invariant::Membership, to, message))
        }
    }
}

/// A snapshot must have the members that were valid at its last entry.
pub(crate) fn snapshot(
    replica: &Replica,
    last: LogIndex,
    carried: &ConfState,
    memberships: &Memberships,
) -> CheckResult {
    match memberships.at(last) {
        Some(in_force) if in_force != carried => {
            let (carried, in_force) = (format_members(carried), format_members(in_force));
            let message = format!("a snapshot at {last} carries {carried}, in force is {in_force}");
            Err(replica.failure(Invariant::Membership, last, message))
        }
        _ => Ok(()),
    }
}

/// Says why `after` must not follow `before`, or `None`. A change is valid if it changes at most
/// one voter, or goes through a joint configuration. Then all quorums share a peer.
fn objection(before: &ConfState, after: &ConfState) -> Option<&'static str> {
    if after.learners.iter().any(|peer| after.is_voter(*peer)) {
        return Some("a learner votes");
    }
    match (before.is_joint(), after.is_joint()) {
        (false, false) => {
            let differing = differing(&before.voters, &after.voters);
            (differing > 1).then_some("more than one voter changed without a joint phase")
        }
        (false, true) if after.outgoing != before.voters => {
            Some("the outgoing half is not the membership before")
        }
        (false, true) if after.voters.is_empty() => Some("the incoming half is empty"),
        (false, true) => None,
        (true, false) if after.voters != before.voters => {
            Some("the joint phase ended with other voters than it had")
        }
        (true, false) => {
            let mut learners = [&before.learners[..], &before.learners_next].concat();
            sort::ascending(&mut learners);
            learners.dedup();
            (learners != after.learners).then_some("the joint phase ended with other learners")
        }
        (true, true) => (before != after).then_some("a joint phase changed"),
    }
}

fn differing(one: &[PeerId], other: &[PeerId]) -> usize {
    let only = |of: &[PeerId], not: &[PeerId]| of.iter().filter(|peer| !not.contains(peer)).count();
    only(one, other) + only(other, one)
}

fn is_change(entry: &&EntryBrief) -> bool {
    entry.kind == EntryKind::ConfChange
}

pub(crate) fn format_members(membership: &ConfState) -> String {
    let names = |peers: &[PeerId]| {
        let names: Vec<String> = peers.iter().map(ToString::to_string).collect();
        names.join(" ")
    };
    let mut shown = format!("voters [{}]", names(&membership.voters));
    let more = [
        ("outgoing", &membership.outgoing),
        ("learners", &membership.learners),
        ("learners next", &membership.learners_next),
    ];
    for (name, peers) in more {
        if !peers.is_empty() {
            shown.push_str(&format!(" {name} [{}]", names(peers)));
        }
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, at, broken, index, peer, voters};
    use types::raft::{CommitEvidence, MessageBody, RaftFact, Role, Snapshot, Term};
    use types::view::FactBody;

    fn joint(incoming: &[u64], outgoing: &[u64]) -> ConfState {
        ConfState {
            outgoing: voters(outgoing).voters,
            ..voters(incoming)
        }
    }

    /// The group after [`TestCluster::settled`], and peers 4 and 5 without any entries.
    fn with_new_peers() -> TestCluster {
        let mut cluster = TestCluster::settled();
        for new_peer in [4, 5] {
            cluster.start(new_peer).expect("it holds nothing");
            cluster
                .conf_changed(new_peer, &ConfState::default())
                .expect("nor knows anything");
            cluster.follow_leader(new_peer, 1, 1);
        }
        cluster
    }

    /// Peer 4 gets a snapshot up to index 3.
    fn snapshot_for_4(cluster: &mut TestCluster) {
        let restored = RaftFact::SnapshotRestored {
            last: at(3, 1),
            prefix_hash: cluster.hash(1, 3),
        };
        cluster.raft(4, restored).expect("it is committed");
    }

    #[test]
    fn one_voter_at_a_time_or_a_joint_phase_changes_a_membership() {
        let mut cluster = with_new_peers();
        cluster.change(1, &[2, 3], &voters(&[1, 2, 3, 4]));
        cluster.replicate(1, 4);
        cluster.change(1, &[2, 3, 4], &voters(&[1, 2, 4]));
        cluster.change(1, &[2, 4], &joint(&[2, 4, 5], &[1, 2, 4]));
        cluster.replicate(1, 5);
        cluster.elect(2, 2, &[1, 4, 5]);
        cluster.change(2, &[1, 4, 5], &voters(&[2, 4, 5]));
        let counts = cluster.checker.counts();
        assert_eq!(counts.conf_changes, 4);
        assert_eq!((counts.joint_phases, counts.joint_leader_changes), (1, 1));
    }

    #[test]
    fn a_restarted_peer_tells_the_membership_of_its_applied_index() {
        let mut cluster = with_new_peers();
        let before = cluster.conf.clone();
        cluster.change(1, &[2, 3], &voters(&[1, 2]));
        cluster.persist(2);
        cluster.restart(2);
        cluster
            .conf_changed(2, &before)
            .expect("it has applied nothing yet");
        cluster.apply(2);
        cluster
            .conf_changed(2, &voters(&[1, 2]))
            .expect("applied again");
        cluster.compact(2);
        cluster.restart(2);
        let mut wrong = cluster.clone();
        assert_eq!(
            broken(wrong.conf_changed(2, &before)),
            Invariant::Membership
        );
        cluster
            .conf_changed(2, &voters(&[1, 2]))
            .expect("it has applied the change");
    }

    #[test]
    fn an_entry_that_was_called_off_is_passed_over() {
        let mut cluster = with_new_peers();
        cluster.write(1, &[2], EntryKind::ConfChange);
        cluster.change(1, &[2], &voters(&[1, 2]));
        // Peer 3 applies both entries at once, and reports one change.
        cluster.replicate(1, 3);
        cluster.follow(3, 5);
        cluster.apply(3);
        cluster
            .conf_changed(3, &voters(&[1, 2]))
            .expect("it came with the second");
        cluster.change(1, &[2, 3], &voters(&[1, 2, 3]));
        assert_eq!(cluster.checker.counts().conf_changes, 2);
    }

    #[test]
    fn the_first_to_tell_may_have_passed_an_entry_that_was_called_off() {
        let mut cluster = with_new_peers();
        let commit = |cluster: &mut TestCluster| {
            cluster.append(1, EntryKind::ConfChange);
            cluster.persist(1);
            cluster.replicate(1, 2);
            cluster.commit(1);
        };
        commit(&mut cluster);
        cluster.apply(1);
        commit(&mut cluster);
        // Peer 2 applies both entries at once and reports first. Peer 1 applies them one at a time.
        cluster.follow(2, 5);
        cluster.apply(2);
        cluster
            .conf_changed(2, &voters(&[1, 2]))
            .expect("nobody knows better");
        cluster.apply(1);
        cluster
            .conf_changed(1, &voters(&[1, 2]))
            .expect("it came with the second");
        cluster.conf = voters(&[1, 2]);
        cluster.change(1, &[2], &voters(&[1]));
    }

    #[test]
    fn a_peer_that_leaves_though_no_change_took_it_out_is_found() {
        let mut cluster = with_new_peers();
        let leave = |cluster: &TestCluster, id: u64| {
            let mut cluster = cluster.clone();
            cluster.fact(id, FactBody::PeerRemoved { peer: peer(id) })
        };
        assert_eq!(broken(leave(&cluster, 3)), Invariant::Membership);
        cluster.change(1, &[2], &voters(&[1, 2]));
        assert_eq!(broken(leave(&cluster, 2)), Invariant::Membership);
        leave(&cluster, 3).expect("it was taken out");
        leave(&cluster, 4).expect("it holds nothing");
        // A peer may be the first one that applies its own removal.
        cluster.append(1, EntryKind::ConfChange);
        cluster.replicate(1, 2);
        leave(&cluster, 2).expect("the change may be its end");
    }

    #[test]
    fn two_voters_changed_at_once_are_found() {
        let mut cluster = with_new_peers();
        cluster.write(1, &[2, 3], EntryKind::ConfChange);
        let planted = voters(&[1, 2, 4]);
        assert_eq!(
            broken(cluster.conf_changed(1, &planted)),
            Invariant::Membership
        );
    }

    #[test]
    fn joint_phases_that_begin_or_end_wrongly_are_found() {
        let mut cluster = with_new_peers();
        let change = |cluster: &TestCluster, planted: &ConfState| {
            let mut cluster = cluster.clone();
            cluster.write(1, &[2, 3], EntryKind::ConfChange);
            broken(cluster.conf_changed(1, planted))
        };
        assert_eq!(
            change(&cluster, &joint(&[1, 4, 5], &[1, 2])),
            Invariant::Membership
        );
        assert_eq!(
            change(&cluster, &joint(&[], &[1, 2, 3])),
            Invariant::Membership
        );
        cluster.change(1, &[2, 3], &joint(&[1, 2], &[1, 2, 3]));
        assert_eq!(change(&cluster, &voters(&[1, 2, 3])), Invariant::Membership);
        assert_eq!(
            change(&cluster, &joint(&[1], &[1, 2, 3])),
            Invariant::Membership
        );
        let with_learner = ConfState {
            learners: vec![peer(3)],
            ..voters(&[1, 2])
        };
        assert_eq!(change(&cluster, &with_learner), Invariant::Membership);
    }

    #[test]
    fn a_learner_that_votes_is_found() {
        let mut cluster = with_new_peers();
        cluster.write(1, &[2, 3], EntryKind::ConfChange);
        let planted = ConfState {
            learners: vec![peer(3)],
            ..voters(&[1, 2, 3])
        };
        assert_eq!(
            broken(cluster.conf_changed(1, &planted)),
            Invariant::Membership
        );
    }

    #[test]
    fn another_membership_at_the_same_entry_is_found() {
        let mut cluster = with_new_peers();
        cluster.write(1, &[2, 3], EntryKind::ConfChange);
        cluster
            .conf_changed(1, &voters(&[1, 2]))
            .expect("the first");
        assert_eq!(
            broken(cluster.conf_changed(2, &voters(&[1, 3]))),
            Invariant::Membership
        );
    }

    #[test]
    fn a_membership_without_an_entry_is_found() {
        let mut cluster = with_new_peers();
        cluster
            .conf_changed(1, &voters(&[1, 2, 3]))
            .expect("the one that it has");
        assert_eq!(
            broken(cluster.conf_changed(1, &voters(&[1, 2]))),
            Invariant::Membership
        );
    }

    #[test]
    fn a_snapshot_brings_the_membership_of_its_index() {
        let mut cluster = with_new_peers();
        let before = cluster.conf.clone();
        let after = voters(&[1, 2, 3, 4]);
        cluster.change(1, &[2, 3], &after);
        snapshot_for_4(&mut cluster);
        let mut wrong = cluster.clone();
        assert_eq!(broken(wrong.conf_changed(4, &after)), Invariant::Membership);
        cluster.conf_changed(4, &before).expect("that of index 3");
        let snapshot = |conf_state: &ConfState| MessageBody::Snapshot {
            snapshot: Box::new(Snapshot {
                last: at(3, 1),
                conf_state: conf_state.clone(),
                ..Snapshot::default()
            }),
        };
        cluster
            .sent(1, 4, 1, snapshot(&before))
            .expect("that of index 3");
        assert_eq!(
            broken(cluster.sent(1, 4, 1, snapshot(&after))),
            Invariant::Membership
        );
    }

    #[test]
    fn a_second_change_while_the_first_waits_is_found() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::ConfChange);
        let planted = crate::test_cluster::brief(5, 1, EntryKind::ConfChange);
        assert_eq!(
            broken(cluster.appended(1, &[planted], 0)),
            Invariant::Membership
        );
    }

    #[test]
    fn a_new_leader_waits_for_the_change_that_it_inherits() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::ConfChange);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.elect(2, 2, &[3]);
        cluster.append(2, EntryKind::NoOp);
        let planted = crate::test_cluster::brief(6, 2, EntryKind::ConfChange);
        assert_eq!(
            broken(cluster.clone().appended(2, &[planted], 0)),
            Invariant::Membership
        );
        cluster.persist(2);
        cluster.replicate(2, 3);
        cluster.commit(2);
        cluster.apply(2);
        cluster.append(2, EntryKind::ConfChange);
    }

    #[test]
    fn a_candidate_that_does_not_vote_is_found() {
        let mut cluster = with_new_peers();
        cluster.change(1, &[2, 3], &voters(&[1, 2]));
        let mut outsider = cluster.clone();
        assert_eq!(
            broken(outsider.role(3, Role::Candidate, 1)),
            Invariant::Membership
        );
        assert_eq!(
            broken(cluster.role(3, Role::PreCandidate, 1)),
            Invariant::Membership
        );
    }

    #[test]
    fn a_candidate_with_a_committed_change_unapplied_is_found() {
        let mut cluster = with_new_peers();
        cluster.append(1, EntryKind::ConfChange);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.commit(1);
        let mut early = cluster.clone();
        early.follow(2, 4);
        assert_eq!(
            broken(early.role(2, Role::PreCandidate, 1)),
            Invariant::Membership
        );
        cluster
            .role(2, Role::PreCandidate, 1)
            .expect("it does not know of the commit");
    }

    #[test]
    fn a_learner_that_is_counted_for_a_commit_is_found() {
        let mut cluster = with_new_peers();
        let with_learner = ConfState {
            learners: vec![peer(4)],
            ..cluster.conf.clone()
        };
        cluster.change(1, &[2, 3], &with_learner);
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        let evidence = CommitEvidence::Quorum {
            matched: [1, 2, 3, 4].map(|id| (peer(id), index(5))).to_vec(),
            term: Term::new(1),
            joint: None,
        };
        assert_eq!(
            broken(cluster.committed(1, 5, evidence)),
            Invariant::Membership
        );
    }
}
