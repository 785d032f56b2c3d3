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
    peer::{read_proposal, read_request},
    rows::escape_bytes,
    rules::CORRECT,
};

/// Compares every pair of replicas of each region.
pub(super) fn check(replicas: &[Replica], findings: &mut Vec<Finding>) {
    for group in by_region(replicas).values() {
        for (at, one) in group.iter().enumerate() {
            for other in &group[at + 1..] {
                compare(one, other, findings);
            }
        }
    }
}

fn by_region(replicas: &[Replica]) -> BTreeMap<RegionId, Vec<&Replica>> {
    let mut groups: BTreeMap<RegionId, Vec<&Replica>> = BTreeMap::new();
    for replica in replicas {
        let group = groups.entry(replica.state.region.id).or_default();
        group.push(replica);
    }
    groups
}

fn compare(one: &Replica, other: &Replica, findings: &mut Vec<Finding>) {
    let (a, b) = (&one.state.region, &other.state.region);
    if a.epoch == b.epoch && a != b {
        findings.push(Finding::ShapesDiffer {
            region: a.id,
            one: one.store,
            other: other.store,
        });
    }
    compare_logs(one, other, findings);
    compare_data(one, other, findings);
}

/// Zips the entries at the indexes that both logs contain, in index order.
fn shared<'a>(
    one: &'a Replica,
    other: &'a Replica,
) -> impl DoubleEndedIterator<Item = (&'a Entry, &'a Entry)> {
    let first = one.apply.truncated.index.max(other.apply.truncated.index);
    let entries = |replica: &'a Replica| {
        let skip = first.since(replica.apply.truncated.index);
        replica
            .entries
            .iter()
            .skip(usize::try_from(skip).unwrap_or(usize::MAX))
    };
    entries(one).zip(entries(other))
}

fn compare_logs(one: &Replica, other: &Replica, findings: &mut Vec<Finding>) {
    let region = one.state.region.id;
    let (one_store, other_store) = (one.store, other.store);
    let committed = one.raft.hard_state.commit.min(other.raft.hard_state.commit);
    let pairs: Vec<(&Entry, &Entry)> = shared(one, other).collect();
    let agree = pairs.iter().rev().find(|(a, b)| a.term == b.term);
    let agree = agree.map_or(LogIndex::ZERO, |(a, _)| a.index);
    for (a, b) in pairs.into_iter().filter(|(a, b)| a != b) {
        let index = a.index;
        if a.term == b.term {
            findings.push(Finding::EntriesDiffer {
                region,
                one: one_store,
                other: other_store,
                index,
                term: a.term,
            });
        } else if index < agree {
            findings.push(Finding::PrefixesDiffer {
                region,
                one: one_store,
                other: other_store,
                index,
                agree,
            });
        }
        if index <= committed {
            findings.push(Finding::CommittedDiffer {
                region,
                one: one_store,
                other: other_store,
                index,
            });
        }
    }
}

/// Compares the data at the higher of the two applied indexes. The lagging replica first replays
/// its own log up to that index, provided that those entries are known to be committed.
fn compare_data(one: &Replica, other: &Replica, findings: &mut Vec<Finding>) {
    let (behind, ahead) = if one.apply.applied <= other.apply.applied {
        (one, other)
    } else {
        (other, one)
    };
    let applied = ahead.apply.applied;
    if behind.raft.hard_state.commit < applied || behind.raft.last.index < applied {
        return;
    }
    let (data, to) = replay(behind, applied);
    // Replay stopped at a split, so the replicas cover different ranges.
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
        region: one.state.region.id,
        one: one.store,
        other: other.store,
        applied,
        key,
    });
}

/// Applies the log up to `to`, stopping before any split. Returns the data and the index reached.
fn replay(replica: &Replica, to: LogIndex) -> (Data, LogIndex) {
    let (mut data, mut sessions) = (replica.data.clone(), replica.sessions.clone());
    let mut reached = replica.apply.applied;
    for entry in &replica.entries {
        if entry.index <= replica.apply.applied || entry.index > to {
            continue;
        }
        match read_proposal(entry) {
            Some(Proposal::Request(request)) => {
                let region = &replica.state.region;
                // A rejected command has no effect, as on a running store.
                let _ = apply::execute_once(&CORRECT, region, &mut data, &mut sessions, &request);
            }
            Some(Proposal::Split(_)) => break,
            Some(Proposal::CompactLog { .. }) | None => {}
        }
        reached = entry.index;
    }
    (data, reached)
}

fn first_difference(one: &Data, other: &Data) -> Option<String> {
    let (mut ours, mut theirs) = (one.all(), other.all());
    loop {
        let (a, b) = (ours.next(), theirs.next());
        if a == b {
            a?;
            continue;
        }
        let pairs = a.into_iter().chain(b);
        let (_, key) = pairs.map(|(cf, key, _)| (cf, key)).min()?;
        return Some(escape_bytes(key));
    }
}

/// A replica's data with its whole log applied, plus every write in that log. The data alone is not
/// enough, because uncommitted entries at the tail may have overwritten a committed write.
struct Held<'a> {
    replica: &'a Replica,
    data: Data,
    logged: BTreeSet<Acknowledged>,
}

impl<'a> Held<'a> {
    fn new(replica: &'a Replica) -> Self {
        let requests = replica.entries.iter().filter_map(read_request);
        let writes = requests.flat_map(|request| writes(request.command));
        Self {
            replica,
            data: replay(replica, replica.raft.last.index).0,
            logged: writes.collect(),
        }
    }

    fn holds(&self, write: &Acknowledged) -> bool {
        self.data.get(write.cf, &write.key) == write.value.as_ref() || self.logged.contains(write)
    }
}

/// Returns the writes of a command whose new values do not depend on the existing ones.
fn writes(command: Command) -> Vec<Acknowledged> {
    let write = |cf, key, value| Acknowledged { cf, key, value };
    match command {
        Command::Put { cf, key, value } => vec![write(cf, key, Some(value))],
        Command::Delete { cf, key } => vec![write(cf, key, None)],
        Command::CompareAndSet { key, new, .. } => {
            vec![write(ColumnFamily::Default, key, Some(new))]
        }
        Command::Batch { changes } => {
            let changes = changes.into_iter();
            let write = |change: Change| write(change.cf, change.key, change.value);
            changes.map(write).collect()
        }
        Command::Append { .. } | Command::Get { .. } | Command::Scan { .. } => Vec::new(),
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
    let held: Vec<Held<'_>> = replicas.iter().map(Held::new).collect();
    for write in acknowledged {
        let homes = held
            .iter()
            .filter(|held| held.replica.state.region.contains(&write.key));
        let (mut peers, mut holders) = (0, 0);
        for home in homes {
            peers = peers.max(home.replica.state.region.peers.len() as u64);
            holders += u64::from(home.holds(write));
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
