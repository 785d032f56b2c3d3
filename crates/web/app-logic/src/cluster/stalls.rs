//! Detects replicas that make no progress even though their stores are running and can reach the
//! leader. This violates no invariant, but the replica may wait forever.

use std::collections::HashMap;

use frames::{Frame, ProcessStatus, StoreFrame};
use types::{
    id::{RegionId, StoreId},
    raft::{LogIndex, RaftFact, Role},
    time::VirtualTime,
    view::FactBody,
};

use super::links::are_connected;

/// How long a replica must make no progress before it is reported as stalled, in virtual
/// microseconds.
const STALL_THRESHOLD_US: u64 = 4_000_000;

/// What a replica needs to make progress.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    /// The store is a member of the region, but has no peer yet.
    Peer,
    /// The replica needs a snapshot, because the leader has compacted the entries that it lacks.
    Snapshot,
    /// The replica lacks entries that the leader has committed.
    Entries,
}

/// A lagging replica that is making no progress.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stall {
    /// The region of the replica.
    pub region: RegionId,
    /// The store that has the replica, or should have it.
    pub store: StoreId,
    pub need: Need,
    /// The virtual time at which the replica last made progress.
    pub since: VirtualTime,
    /// The number of snapshots that the leader has sent to the replica during the stall.
    pub snapshots: u32,
    last: LogIndex,
}

/// Tracks the lagging replicas of the shown region.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Stalls {
    waiting: HashMap<StoreId, Stall>,
}

impl Stalls {
    /// Updates the tracker from a frame of the live run.
    pub fn record(&mut self, frame: &Frame) {
        let before = std::mem::take(&mut self.waiting);
        let leaders =
            frame.stores.iter().filter(|store| store.role == Role::Leader && is_up(store));
        let Some(leader) = leaders.max_by_key(|store| store.term) else {
            return;
        };
        let followers = frame
            .region
            .peers
            .iter()
            .map(|peer| peer.store)
            .filter(|id| *id != leader.id && are_connected(frame, leader.id, *id))
            .filter_map(|id| frame.stores.iter().find(|store| store.id == id))
            .filter(|store| is_up(store));
        for store in followers {
            let Some(need) = stall_reason(leader, store) else {
                continue;
            };
            let region = frame.region.id;
            let last = store.last.index;
            let same = before.get(&store.id).filter(|stall| {
                (stall.region, stall.need, stall.last) == (region, need, last)
                    && stall.since <= frame.now
            });
            let mut stall = same.copied().unwrap_or(Stall {
                region,
                store: store.id,
                need,
                since: frame.now,
                snapshots: 0,
                last,
            });
            stall.snapshots += count_snapshots_to(frame, store.id);
            self.waiting.insert(store.id, stall);
        }
    }

    /// The replica that has been stalled longest, if it is past the reporting threshold.
    #[must_use]
    pub fn longest_stall(&self, now: VirtualTime) -> Option<&Stall> {
        let longest = self.waiting.values().min_by_key(|stall| (stall.since, stall.store))?;
        (now.since(longest.since) >= STALL_THRESHOLD_US).then_some(longest)
    }
}

fn is_up(store: &StoreFrame) -> bool {
    matches!(store.status, ProcessStatus::Up | ProcessStatus::Late)
}

fn stall_reason(leader: &StoreFrame, store: &StoreFrame) -> Option<Need> {
    let last = store.last.index;
    match store.peer {
        None => Some(Need::Peer),
        Some(_) if last < leader.truncated.index => Some(Need::Snapshot),
        Some(_) if last < leader.commit => Some(Need::Entries),
        Some(_) => None,
    }
}

fn count_snapshots_to(frame: &Frame, store: StoreId) -> u32 {
    let is_to = |body: &FactBody| match body {
        FactBody::Raft(RaftFact::SnapshotSent { to, .. }) => {
            let peer = frame.region.peer(*to);
            peer.is_some_and(|peer| peer.store == store)
        }
        _ => false,
    };
    let sent = frame.facts.iter().filter(|fact| is_to(&fact.fact.body));
    u32::try_from(sent.count()).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::frame;

    const S4: StoreId = StoreId::new(4);

    /// A frame in which the leader has compacted up to entry 20 and committed entry 30. The log of
    /// store 4 ends at `last`.
    fn frame_with_lagging_replica(now: u64, last: u64) -> Frame {
        let mut frame = frame(now);
        for store in &mut frame.stores {
            store.truncated.index = LogIndex::new(20);
            store.last.index = LogIndex::new(30);
            store.commit = LogIndex::new(30);
        }
        frame.stores[3].last.index = LogIndex::new(last);
        frame
    }

    #[test]
    fn stall_is_reported_after_four_seconds() {
        let mut stalls = Stalls::default();
        for (now, last, is_reported) in [
            (1_000_000, 5, false),
            (4_000_000, 5, false),
            (5_000_000, 5, true),
            (6_000_000, 6, false),
        ] {
            let frame = frame_with_lagging_replica(now, last);
            stalls.record(&frame);
            let longest = stalls.longest_stall(frame.now);
            assert_eq!(longest.is_some(), is_reported, "{now}");
            assert!(longest.is_none_or(|stall| (stall.store, stall.need) == (S4, Need::Snapshot)));
        }
    }

    #[test]
    fn down_partitioned_or_caught_up_replica_is_not_stalled() {
        let reported = |change: &dyn Fn(&mut Frame)| {
            let mut stalls = Stalls::default();
            for now in [1_000_000, 9_000_000] {
                let mut frame = frame_with_lagging_replica(now, 25);
                change(&mut frame);
                stalls.record(&frame);
            }
            stalls.longest_stall(VirtualTime::new(9_000_000)).map(|stall| stall.need)
        };
        assert_eq!(reported(&|_| {}), Some(Need::Entries));
        assert_eq!(reported(&|frame| frame.stores[3].peer = None), Some(Need::Peer));
        assert_eq!(reported(&|frame| frame.stores[3].status = ProcessStatus::Crashed), None);
        assert_eq!(reported(&|frame| frame.blocked = vec![(S4, StoreId::new(1))]), None);
        let catch_up = |frame: &mut Frame| frame.stores[3].last.index = LogIndex::new(30);
        assert_eq!(reported(&catch_up), None);
    }
}
