//! Consistency checks for a single disk.

use std::collections::BTreeMap;

use types::{
    disk::{DiskImage, Row, RowKey},
    id::{RegionId, StoreId, WriteSeq},
    io::Stop,
    raft::{Entry, EntryKind},
};

use super::{Finding, RegionSummary, StoreSummary};
use crate::{
    contents::{self, Contents, Inconsistency, RegionRows},
    data::Data,
    peer::{decode_proposal, snapshot::Installing},
    rows::{self, ApplyState, PeerState, RaftState, RegionState},
    sessions::Sessions,
};

/// The state of one region on one disk.
pub(super) struct Replica {
    pub(super) store: StoreId,
    pub(super) state: RegionState,
    pub(super) raft: RaftState,
    pub(super) apply: ApplyState,
    pub(super) entries: Vec<Entry>,
    pub(super) data: Data,
    pub(super) sessions: Sessions,
}

/// Checks a disk and returns its readable replicas for comparison with other disks.
pub(super) fn check_disk(
    store: StoreId,
    image: &DiskImage,
    findings: &mut Vec<Finding>,
) -> (StoreSummary, Vec<Replica>) {
    let contents = read_contents(store, image, findings);
    let mut summary = StoreSummary {
        store,
        rows: image.rows.len() as u64,
        last_write: contents.last_write.unwrap_or(WriteSeq::ZERO),
        pairs: contents.data.len() as u64,
        regions: Vec::new(),
    };
    let mut region_data = group_data_by_region(store, &contents, findings);
    let mut replicas = Vec::new();
    for (region, rows) in &contents.regions {
        findings.extend(leftover_rows(rows).map(|kind| Finding::Contradiction {
            store,
            region: *region,
            reason: format!("leftover {kind} of a removed peer"),
        }));
    }
    for (id, rows) in &contents.regions {
        if rows.region.as_ref().is_some_and(|row| !row.state.has_range()) {
            continue;
        }
        let data = region_data.remove(id).unwrap_or_default();
        let mut problems = Vec::new();
        let replica = check_region(store, rows, data, &mut problems);
        findings.extend(problems.into_iter().map(|reason| Finding::Contradiction {
            store,
            region: *id,
            reason,
        }));
        if let Some(replica) = replica {
            summary.regions.push(summarize_region(*id, rows, &replica));
            replicas.push(replica);
        }
    }
    (summary, replicas)
}

/// Decodes every valid row. Returns empty contents if the disk has a newer format version.
fn read_contents(store: StoreId, image: &DiskImage, findings: &mut Vec<Finding>) -> Contents {
    let mut contents = Contents::default();
    for pair in image.rows.windows(2) {
        if pair[0].key >= pair[1].key {
            let table = pair[1].key.table();
            findings.push(Finding::Order { store, table });
        }
    }
    let is_ident = |row: &&Row| row.key == RowKey::StoreIdent;
    let ident_first = image.rows.iter().filter(is_ident);
    let others = image.rows.iter().filter(|row| !is_ident(row));
    for row in ident_first.chain(others) {
        if let Err(damage) = contents.add_row(row) {
            let is_newer = matches!(damage, Stop::NewerDisk { .. });
            findings.push(Finding::BadRow { store, damage });
            if is_newer {
                return Contents::default();
            }
        }
    }
    let has = |key: &RowKey| image.rows.iter().any(|row| row.key == *key);
    for (key, row) in [(RowKey::StoreIdent, "store ident"), (RowKey::LastWrite, "last write")] {
        if !image.rows.is_empty() && !has(&key) {
            findings.push(Finding::Missing { store, row: row.to_owned() });
        }
    }
    if let Some(ident) = contents.ident.filter(|ident| ident.store != store) {
        let damage = Stop::ForeignDisk { found: ident.store, expected: store };
        findings.push(Finding::BadRow { store, damage });
    }
    contents
}

/// Lists the kinds of rows that should have been deleted with a removed peer but are still on disk.
fn leftover_rows(rows: &RegionRows) -> impl Iterator<Item = &'static str> {
    let is_removed = rows.region.as_ref().is_some_and(|row| row.state.is_tombstone());
    let kinds = [
        ("log", !rows.runs.is_empty()),
        ("raft state", rows.raft.is_some()),
        ("apply state", rows.apply.is_some()),
        ("sessions", !rows.sessions.is_empty()),
        ("snapshot", rows.snapshot.is_some() || !rows.chunks.is_empty()),
    ];
    kinds.into_iter().filter(move |(_, exists)| is_removed && *exists).map(|(kind, _)| kind)
}

/// Groups the data by region. Keys outside every region are reported as findings.
fn group_data_by_region(
    store: StoreId,
    contents: &Contents,
    findings: &mut Vec<Finding>,
) -> BTreeMap<RegionId, Data> {
    let mut region_data: BTreeMap<RegionId, Data> = BTreeMap::new();
    for ((cf, key), value) in &contents.data {
        let owner = contents.regions.iter().find(|(_, rows)| {
            rows.region
                .as_ref()
                .is_some_and(|row| row.state.has_range() && row.region.contains(key))
        });
        match owner {
            Some((id, _)) => {
                let data = region_data.entry(*id).or_default();
                data.load(*cf, key, value.clone());
            }
            None => findings.push(Finding::StrayKey {
                store,
                key: format!("{}_{}", cf.name(), rows::escape_bytes(key)),
            }),
        }
    }
    region_data
}

fn check_region(
    store: StoreId,
    rows: &RegionRows,
    mut data: Data,
    problems: &mut Vec<String>,
) -> Option<Replica> {
    let mut missing = |name| problems.push(Inconsistency::Missing(name).to_string());
    if rows.region.is_none() {
        missing("region state");
    }
    if rows.raft.is_none() {
        missing("raft state");
    }
    if rows.apply.is_none() {
        missing("apply state");
    }
    let state = rows.region.clone()?;
    let raft = rows.raft?;
    let apply = rows.apply?;
    if state.region.peer_on(store).is_none() {
        problems.push(format!("the region has no peer on {store}"));
    }
    let contradictions = contents::find_state_inconsistencies(&raft, &apply);
    problems.extend(contradictions.iter().map(ToString::to_string));
    let entries = match contents::join_log_runs(&rows.runs, apply.truncated, raft.last) {
        Ok(entries) => entries,
        Err(contradiction) => {
            problems.push(contradiction.to_string());
            return None;
        }
    };
    let mut sessions = Sessions::default();
    for (client, session) in &rows.sessions {
        sessions.load(*client, session.clone());
    }
    if state.state == PeerState::Applying {
        // The data rows may be partially installed; only the snapshot has the complete data.
        match Installing::from_rows(rows) {
            Some(installing) => (data, sessions) = installing.into_parts(),
            None => problems.push("the snapshot being applied is unreadable".to_owned()),
        }
    }
    for entry in &entries {
        let is_valid = match entry.kind {
            EntryKind::NoOp => entry.data.is_empty(),
            EntryKind::Normal => decode_proposal(entry).is_some(),
            EntryKind::ConfChange => raft::decode_conf_change(entry).is_some(),
        };
        if !is_valid {
            problems.push(format!("entry {} has invalid data", entry.index));
        }
    }
    Some(Replica { store, state, raft, apply, entries, data, sessions })
}

fn summarize_region(id: RegionId, rows: &RegionRows, replica: &Replica) -> RegionSummary {
    let peer = replica.state.region.peer_on(replica.store);
    RegionSummary {
        region: id,
        peer: peer.map(|peer| peer.id),
        hard_state: replica.raft.hard_state,
        last: replica.raft.last,
        applied: replica.apply.applied,
        runs: rows.runs.len() as u64,
        entries: replica.entries.len() as u64,
    }
}
