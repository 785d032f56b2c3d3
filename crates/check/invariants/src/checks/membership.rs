//! R13, membership (paper, section 6; thesis, chapter 4):
//!
//! - A leader has at most one membership change in progress.
//! - Quorums before and after a change overlap.
//! - All peers have the same membership at the same index.
//! - Learners never count toward a quorum.
//! - A peer is removed only by a membership change.
//!
//! A change takes effect when a peer applies its entry. The peer reports the new membership but not
//! the entry's index, so the checker attributes the report to the oldest unmatched membership entry
//! in the peer's log. An entry applied without such a report is treated as a no-op.
//!
//! After a reload, the checker has missed earlier changes and peers start at different log indexes.
//! Memberships are then known only from the highest starting index onward.

use std::collections::VecDeque;
use std::ops::Bound;

use types::id::PeerId;
use types::raft::{ConfState, EntryBrief, EntryKind, LogIndex};
use types::sort;
use types::sorted::SortedMap;

use crate::replica::{Replica, Start};
use crate::violation::{CheckResult, FailedCheck, Invariant};

/// The membership history of a group, keyed by the index at which each change took effect.
#[derive(Debug, Clone, Default)]
pub(crate) struct Memberships {
    /// Complete from its first index onward. Memberships at lower indexes are unknown.
    in_force: SortedMap<LogIndex, ConfState>,
    /// Whether the checker has observed the group since its creation.
    is_complete: bool,
}

/// A peer's most recent activity since it last reported its membership.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// The peer has started and may report the membership loaded from disk.
    Started,
    /// The peer has restored a snapshot and must report the snapshot's membership.
    Restored,
    Applying,
}

/// A peer's current membership and its unapplied membership changes.
#[derive(Debug, Clone)]
pub(crate) struct AppliedConfig {
    membership: Option<ConfState>,
    phase: Phase,
    /// Membership entries up to this index are already applied.
    done: LogIndex,
    /// Indexes of the membership entries after `done`.
    entries: VecDeque<LogIndex>,
}

/// The effect of a reported membership on the group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Change {
    /// No peer has reported this change before.
    pub(crate) is_new: bool,
    /// The change enters a joint configuration.
    pub(crate) enters_joint: bool,
}

impl AppliedConfig {
    /// Creates the state of a peer that has just started.
    ///
    /// The peer may have applied a membership change and crashed before reporting it, so entries
    /// that no peer has reported are treated as unapplied. If the history is incomplete, the
    /// membership on disk is trusted.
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

    /// Returns the membership that this peer uses for quorums, if known.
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

    /// Records that the peer applied more entries. `before` is the previous applied index, so the
    /// membership changes up to it are complete.
    pub(crate) fn applied(&mut self, before: LogIndex) {
        self.phase = Phase::Applying;
        self.finish(before);
    }

    /// Records that a snapshot ending at `last` replaced the log.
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
    /// Sets the initial membership, unless one is already known.
    pub(crate) fn bootstrap(&mut self, membership: &ConfState) {
        if self.in_force.is_empty() {
            self.in_force.insert(LogIndex::ZERO, membership.clone());
            self.is_complete = true;
        }
    }

    pub(crate) const fn is_complete(&self) -> bool {
        self.is_complete
    }

    /// Returns the membership in effect at `index`.
    pub(crate) fn at(&self, index: LogIndex) -> Option<&ConfState> {
        let (_, membership) = self.in_force.range(..=index).next_back()?;
        Some(membership)
    }

    /// Iterates over the membership at `index` and all later ones.
    fn since(&self, index: LogIndex) -> impl Iterator<Item = &ConfState> {
        let later = (Bound::Excluded(index), Bound::Unbounded);
        let later = self.in_force.range(later).map(|(_, later)| later);
        self.at(index).into_iter().chain(later)
    }

    /// Returns the latest membership reported by any peer.
    pub(crate) fn newest(&self) -> Option<&ConfState> {
        let (_, membership) = self.in_force.last_key_value()?;
        Some(membership)
    }

    /// Checks a reported membership. It must either be unchanged or result from the peer's next
    /// membership entry.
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
            // An empty peer has only the membership supplied by its host.
            Change::default()
        } else if applied_config.phase == Phase::Restored {
            let message = format!(
                "a snapshot at {} changed the membership to {}",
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

    /// Finds the entry that produced `now`: the oldest committed, unapplied change. Skips changes
    /// known to produce a different membership, unless all of them do.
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

    /// Whether any peer has reported a membership that took effect at or after `index`.
    fn is_known(&self, index: LogIndex) -> bool {
        self.in_force.range(index..).next().is_some()
    }

    /// Accepts a peer's membership at `index` unchecked. It may result from unobserved changes, so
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
                    "the entry at {index} changed the membership to {}, but elsewhere to {}",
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
        if let Some(objection) = invalid_change_reason(&before, now) {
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

/// Checks that a candidate is a voter and has applied every membership change up to its commit
/// index. Otherwise it would count votes against a stale configuration.
pub(crate) fn check_candidate(replica: &Replica) -> CheckResult {
    let applied_config = &replica.applied_config;
    if let Some(membership) = applied_config.membership()
        && !membership.is_voter(replica.peer)
    {
        let (peer, shown) = (replica.peer, format_members(membership));
        let message = format!("{peer} started an election, but its membership is {shown}");
        return Err(replica.failure(Invariant::Membership, LogIndex::ZERO, message));
    }
    let is_open = |index: &&LogIndex| **index > replica.reached() && **index <= replica.commit;
    match applied_config.entries.iter().find(is_open) {
        Some(&index) => {
            let peer = replica.peer;
            let message =
                format!("{peer} started an election before applying the change at {index}");
            Err(replica.failure(Invariant::Membership, index, message))
        }
        None => Ok(()),
    }
}

/// Checks that a removed peer is excluded from its last applied membership or a later one. The
/// check is skipped if the peer is empty, the history is incomplete, or the peer's log contains an
/// unreported change, which may be its removal.
pub(crate) fn removed(replica: &Replica, memberships: &Memberships) -> CheckResult {
    let (peer, applied) = (
        replica.peer,
        replica.reached().max(replica.applied_config.done),
    );
    let is_unreported = |index: &LogIndex| !memberships.is_known(*index);
    if !memberships.is_complete
        || replica.is_uninitialized()
        || replica.applied_config.entries.iter().any(is_unreported)
    {
        return Ok(());
    }
    let mut known = memberships.since(applied);
    if known.all(|membership| membership.contains(peer)) {
        let message = format!("{peer} left, but it is in every membership since {applied}");
        return Err(replica.failure(Invariant::Membership, applied, message));
    }
    Ok(())
}

/// Checks that a leader counts only voters toward a commit.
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
            let message = format!("{peer} is not a voter but was counted toward committing {to}");
            Err(replica.failure(Invariant::Membership, to, message))
        }
    }
}

/// Checks that a snapshot carries the membership in effect at its last entry.
pub(crate) fn snapshot(
    replica: &Replica,
    last: LogIndex,
    carried: &ConfState,
    memberships: &Memberships,
) -> CheckResult {
    match memberships.at(last) {
        Some(in_force) if in_force != carried => {
            let (carried, in_force) = (format_members(carried), format_members(in_force));
            let message =
                format!("a snapshot at {last} has membership {carried}, expected {in_force}");
            Err(replica.failure(Invariant::Membership, last, message))
        }
        _ => Ok(()),
    }
}

/// Returns the reason why `after` cannot follow `before`, or `None` if the change is valid. A valid
/// change adds or removes at most one voter, or goes through a joint configuration, so that quorums
/// always overlap.
fn invalid_change_reason(before: &ConfState, after: &ConfState) -> Option<&'static str> {
    if after.learners.iter().any(|peer| after.is_voter(*peer)) {
        return Some("a learner votes");
    }
    match (before.is_joint(), after.is_joint()) {
        (false, false) => {
            let differing = differing(&before.voters, &after.voters);
            (differing > 1).then_some("more than one voter changed without a joint phase")
        }
        (false, true) if after.outgoing != before.voters => {
            Some("the outgoing voters differ from the previous membership")
        }
        (false, true) if after.voters.is_empty() => Some("the incoming configuration is empty"),
        (false, true) => None,
        (true, false) if after.voters != before.voters => {
            Some("the voters changed when the joint phase ended")
        }
        (true, false) => {
            let mut learners = [&before.learners[..], &before.learners_next].concat();
            sort::ascending(&mut learners);
            learners.dedup();
            (learners != after.learners).then_some("the joint phase ended with unexpected learners")
        }
        (true, true) => (before != after).then_some("the membership changed during a joint phase"),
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

    /// Returns [`TestCluster::settled`] plus the empty peers 4 and 5.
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

    /// Restores a snapshot at index 3 on peer 4.
    fn snapshot_for_4(cluster: &mut TestCluster) {
        let restored = RaftFact::SnapshotRestored {
            last: at(3, 1),
            prefix_hash: cluster.hash(1, 3),
        };
        cluster.raft(4, restored).expect("it is committed");
    }

    #[test]
    fn single_voter_and_joint_changes_are_allowed() {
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
    fn restarted_peer_reports_membership_at_applied_index() {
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
    fn canceled_change_is_skipped() {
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
    fn first_reporter_may_skip_canceled_change() {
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
    fn detects_removal_without_conf_change() {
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
        // A peer may be the first to apply its own removal.
        cluster.append(1, EntryKind::ConfChange);
        cluster.replicate(1, 2);
        leave(&cluster, 2).expect("the change may be its end");
    }

    #[test]
    fn detects_two_voters_changed_at_once() {
        let mut cluster = with_new_peers();
        cluster.write(1, &[2, 3], EntryKind::ConfChange);
        let planted = voters(&[1, 2, 4]);
        assert_eq!(
            broken(cluster.conf_changed(1, &planted)),
            Invariant::Membership
        );
    }

    #[test]
    fn detects_invalid_joint_transitions() {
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
    fn detects_learner_that_is_also_voter() {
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
    fn detects_different_memberships_at_same_index() {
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
    fn detects_membership_change_without_entry() {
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
    fn snapshot_must_carry_membership_at_its_index() {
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
    fn detects_second_pending_change() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::ConfChange);
        let planted = crate::test_cluster::brief(5, 1, EntryKind::ConfChange);
        assert_eq!(
            broken(cluster.appended(1, &[planted], 0)),
            Invariant::Membership
        );
    }

    #[test]
    fn new_leader_must_apply_inherited_change_first() {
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
    fn detects_non_voter_candidate() {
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
    fn detects_candidate_with_unapplied_change() {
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
    fn detects_learner_counted_toward_commit() {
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
