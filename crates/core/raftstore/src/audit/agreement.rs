//! Compares the replicas of a region with each other.

use std::collections::{BTreeMap, BTreeSet};

use types::{
    id::RegionId,
    raft::{Entry, LogIndex},
    store::{Change, ColumnFamily, Command, Proposal},
};

use super::{Acknowledged, Finding, disk::Replica};
use crate::{
    apply,
    data::Data,
    peer::{decode_proposal, decode_request},
    rows::escape_bytes,
    rules::CORRECT,
};

/// Compares every pair of replicas of each region.
pub(super) fn check_replicas_agree(replicas: &[Replica], findings: &mut Vec<Finding>) {
    for group in group_by_region(replicas).values() {
        for (at, left) in group.iter().enumerate() {
            for right in &group[at + 1..] {
                compare_replicas(left, right, findings);
            }
        }
    }
}

fn group_by_region(replicas: &[Replica]) -> BTreeMap<RegionId, Vec<&Replica>> {
    let mut groups: BTreeMap<RegionId, Vec<&Replica>> = BTreeMap::new();
    for replica in replicas {
        groups.entry(replica.state.region.id).or_default().push(replica);
    }
    groups
}

fn compare_replicas(left: &Replica, right: &Replica, findings: &mut Vec<Finding>) {
    let left_region = &left.state.region;
    let right_region = &right.state.region;
    if left_region.epoch == right_region.epoch && left_region != right_region {
        findings.push(Finding::ShapesDiffer {
            region: left_region.id,
            one: left.store,
            other: right.store,
        });
    }
    compare_logs(left, right, findings);
    compare_data(left, right, findings);
}

/// Zips the entries at the indexes that both logs contain, in index order.
fn shared_entries<'a>(
    left: &'a Replica,
    right: &'a Replica,
) -> impl DoubleEndedIterator<Item = (&'a Entry, &'a Entry)> {
    let first = left.apply.truncated.index.max(right.apply.truncated.index);
    let entries = |replica: &'a Replica| {
        let skip = first.since(replica.apply.truncated.index);
        replica.entries.iter().skip(usize::try_from(skip).unwrap_or(usize::MAX))
    };
    entries(left).zip(entries(right))
}

fn compare_logs(left: &Replica, right: &Replica, findings: &mut Vec<Finding>) {
    let region = left.state.region.id;
    let one = left.store;
    let other = right.store;
    let committed = left.raft.hard_state.commit.min(right.raft.hard_state.commit);
    let pairs: Vec<(&Entry, &Entry)> = shared_entries(left, right).collect();
    let agree =
        pairs.iter().rfind(|(a, b)| a.term == b.term).map_or(LogIndex::ZERO, |(a, _)| a.index);
    for (a, b) in pairs.into_iter().filter(|(a, b)| a != b) {
        let index = a.index;
        if a.term == b.term {
            findings.push(Finding::EntriesDiffer { region, one, other, index, term: a.term });
        } else if index < agree {
            findings.push(Finding::PrefixesDiffer { region, one, other, index, agree });
        }
        if index <= committed {
            findings.push(Finding::CommittedDiffer { region, one, other, index });
        }
    }
}

/// Compares the data at the higher of the two applied indexes. The lagging replica first replays
/// its own log up to that index, provided that those entries are known to be committed.
fn compare_data(left: &Replica, right: &Replica, findings: &mut Vec<Finding>) {
    let (behind, ahead) =
        if left.apply.applied <= right.apply.applied { (left, right) } else { (right, left) };
    let applied = ahead.apply.applied;
    if behind.raft.hard_state.commit < applied || behind.raft.last.index < applied {
        return;
    }
    let (data, to) = replay_log(behind, applied);
    // Replay stopped at a split or merge, so the replicas have different epochs.
    if to < applied {
        return;
    }
    if data.hash() == ahead.data.hash() {
        return;
    }
    let Some(key) = first_difference(&data, &ahead.data) else {
        return;
    };
    findings.push(Finding::DataDiffer {
        region: left.state.region.id,
        one: left.store,
        other: right.store,
        applied,
        key,
    });
}

/// Applies the log up to `to`, stopping before any split or merge. Returns the data and the index
/// reached.
fn replay_log(replica: &Replica, to: LogIndex) -> (Data, LogIndex) {
    let mut data = replica.data.clone();
    let mut sessions = replica.sessions.clone();
    let mut reached = replica.apply.applied;
    for entry in &replica.entries {
        if entry.index <= replica.apply.applied || entry.index > to {
            continue;
        }
        match decode_proposal(entry) {
            Some(Proposal::Request(request)) => {
                let region = &replica.state.region;
                // A rejected command has no effect, as on a running store.
                let _ = apply::execute_request_once(
                    &CORRECT,
                    region,
                    &mut data,
                    &mut sessions,
                    &request,
                );
            }
            Some(
                Proposal::Split(_)
                | Proposal::PrepareMerge(_)
                | Proposal::CommitMerge(_)
                | Proposal::RollbackMerge { .. },
            ) => break,
            Some(Proposal::CompactLog { .. } | Proposal::Probe) | None => {}
        }
        reached = entry.index;
    }
    (data, reached)
}

fn first_difference(left: &Data, right: &Data) -> Option<String> {
    let mut left_pairs = left.iter();
    let mut right_pairs = right.iter();
    loop {
        let left_pair = left_pairs.next();
        let right_pair = right_pairs.next();
        if left_pair.is_none() || left_pair != right_pair {
            let (_, key, _) = left_pair.into_iter().chain(right_pair).min()?;
            return Some(escape_bytes(key));
        }
    }
}

/// A replica's data after applying its whole log, together with every write in that log. The data
/// alone is not enough, because uncommitted entries at the tail may have overwritten a committed
/// write.
struct ReplicaWrites<'a> {
    replica: &'a Replica,
    data: Data,
    logged: BTreeSet<Acknowledged>,
}

impl<'a> ReplicaWrites<'a> {
    fn new(replica: &'a Replica) -> Self {
        let requests = replica.entries.iter().filter_map(decode_request);
        let writes = requests.flat_map(|request| explicit_writes(request.command));
        let (data, _) = replay_log(replica, replica.raft.last.index);
        Self { replica, data, logged: writes.collect() }
    }

    fn contains(&self, write: &Acknowledged) -> bool {
        self.data.get(write.cf, &write.key) == write.value.as_ref() || self.logged.contains(write)
    }
}

/// Returns the writes whose values are specified in `command` itself. Appends are omitted because
/// their results depend on the existing value.
fn explicit_writes(command: Command) -> Vec<Acknowledged> {
    let write = |cf, key, value| Acknowledged { cf, key, value };
    match command {
        Command::Put { cf, key, value } => vec![write(cf, key, Some(value))],
        Command::Delete { cf, key } => vec![write(cf, key, None)],
        Command::CompareAndSet { key, new, .. } => {
            vec![write(ColumnFamily::Default, key, Some(new))]
        }
        Command::Batch { changes } => {
            changes.into_iter().map(|Change { cf, key, value }| write(cf, key, value)).collect()
        }
        Command::Append { .. }
        | Command::Get { .. }
        | Command::Scan { .. }
        | Command::ReplicaRead { .. } => Vec::new(),
    }
}

/// Checks that every acknowledged write is on a majority of its region's peers.
pub(super) fn check_acknowledged(
    replicas: &[Replica],
    acknowledged: &[Acknowledged],
    findings: &mut Vec<Finding>,
) {
    if acknowledged.is_empty() {
        return;
    }
    let states: Vec<ReplicaWrites<'_>> = replicas.iter().map(ReplicaWrites::new).collect();
    for write in acknowledged {
        let candidates =
            states.iter().filter(|state| state.replica.state.region.contains(&write.key));
        let mut peers = 0;
        let mut holders = 0;
        for candidate in candidates {
            peers = peers.max(candidate.replica.state.region.peers.len() as u64);
            holders += u64::from(candidate.contains(write));
        }
        if holders <= peers / 2 {
            findings.push(Finding::AcknowledgedLost {
                key: escape_bytes(&write.key),
                holders,
                peers,
            });
        }
    }
}
