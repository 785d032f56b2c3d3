//! Compares what the page displays with the state of the simulated stores.
//!
//! The page knows only frames, which the conductor derives from facts. These checks read the
//! stores' own Raft state and data instead.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use app_logic::{
    features::{
        checks::{Severity, Status},
        client::OperationView,
        data::{Contents, DataView},
        logs::{LogsView, Standing},
        map::{CellDetail, RegionGrid, ReplicaRole},
        stage::{Group, Scene, Shape},
    },
    text::{data::display_excerpt, format::display_key},
};
use frames::{OperationFrame, OperationState, ProcessStatus, action::Action};
use raftstore::{
    image::MemoryDisk,
    rows::{self, Content, RegionState},
};
use types::{
    codec,
    data::Excerpt,
    disk::RowKey,
    id::{PeerId, StoreId},
    raft::{ConfState, LogIndex, Role},
    store::Command,
    view::{PeerView, SnapshotState},
};

use crate::session::Session;

/// A running store's replica of the displayed region.
struct Replica {
    store: StoreId,
    state: PeerView,
    members: ConfState,
}

pub(super) fn check_display(session: &Session) -> Result<()> {
    let replicas = replicas(session);
    let scene = Scene::new(&session.page);
    check_roles(&scene, &replicas)?;
    for group in &scene.groups {
        check_quorum_label(session, group, &replicas)?;
    }
    check_logs(&LogsView::new(&session.page), &replicas)?;
    check_replicas(session)?;
    check_data_table(session, &replicas)?;
    check_map(session)?;
    check_disk_counts(session, &replicas)?;
    check_status(session)
}

fn is_up(session: &Session, store: StoreId) -> bool {
    let stores = &session.frame().stores;
    stores.iter().any(|shown| shown.id == store && shown.status == ProcessStatus::Up)
}

fn replicas(session: &Session) -> Vec<Replica> {
    let shown = session.frame().region.id;
    let replica_on = |store| {
        let running = session.conductor.sim.server(store)?.store()?;
        let (_, raft) = running.groups().find(|(region, _)| region.id == shown)?;
        let state = running.view().peers.into_iter().find(|peer| peer.region.id == shown)?;
        Some(Replica { store, state, members: raft.conf_state().clone() })
    };
    let stores = session.conductor.sim.conductor().stores();
    stores.filter(|store| is_up(session, *store)).filter_map(replica_on).collect()
}

fn check_roles(scene: &Scene, replicas: &[Replica]) -> Result<()> {
    for shown in scene.stores.iter().filter(|shown| shown.status == ProcessStatus::Up) {
        let state =
            replicas.iter().find(|replica| replica.store == shown.id).map(|replica| &replica.state);
        let leads = state.is_some_and(|state| state.role == Role::Leader);
        ensure!((shown.shape == Shape::Leader) == leads, "wrong role: {shown:?}");
        ensure!(
            state.is_none_or(|state| state.hard_state.term == shown.term),
            "wrong term: {shown:?}"
        );
    }
    Ok(())
}

/// The label of a side must agree with the configuration of an up-to-date leader on that side.
fn check_quorum_label(session: &Session, group: &Group, replicas: &[Replica]) -> Result<()> {
    let side = || replicas.iter().filter(|replica| group.stores.contains(&replica.store));
    let newest = side().max_by_key(|replica| replica.state.applied);
    let Some(leader) = newest.filter(|replica| replica.state.role == Role::Leader) else {
        return Ok(());
    };
    let region = &leader.state.region;
    if region.epoch != session.frame().region.epoch {
        return Ok(());
    }
    let stores = region.peers.iter().map(|peer| peer.store);
    let has_quorum = stores.filter(|store| group.stores.contains(store)).any(|candidate| {
        let can_vote = |peer: &&PeerId| {
            region.peer(**peer).is_some_and(|peer| {
                group.stores.contains(&peer.store) && can_vote_for(session, peer.store, candidate)
            })
        };
        let has_majority = |voters: &[PeerId]| {
            voters.is_empty() || 2 * voters.iter().filter(can_vote).count() > voters.len()
        };
        has_majority(&leader.members.voters) && has_majority(&leader.members.outgoing)
    });
    ensure!(group.quorum.is_reached == has_quorum, "{group:?}, but {:?}", leader.members);
    Ok(())
}

/// Considers every fault except the partition.
fn can_vote_for(session: &Session, voter: StoreId, candidate: StoreId) -> bool {
    let frame = session.frame();
    let is_working = |id| {
        let store = frame.stores.iter().find(|store| store.id == id);
        is_up(session, id) || store.is_some_and(|store| store.status == ProcessStatus::Starting)
    };
    let clogged = frame.links.iter().filter(|link| link.plan.clogged);
    let mut broken = clogged.map(|link| (link.from, link.to)).chain(frame.blocked.iter().copied());
    is_working(voter)
        && is_working(candidate)
        && !session.conductor.sim.conductor().is_disk_full(voter)
        && !broken.any(|link| link == (voter, candidate) || link == (candidate, voter))
}

fn check_logs(logs: &LogsView, replicas: &[Replica]) -> Result<()> {
    for Replica { store, state, .. } in replicas {
        let rows = logs.rows.iter().filter(|row| row.store == *store);
        for cell in rows.flat_map(|row| &row.entries) {
            let index = LogIndex::new(cell.index);
            let entry = state.log.iter().find(|known| known.entry.index == index);
            ensure!(entry.is_some_and(|known| known.entry.term == cell.term), "no such {cell:?}");
            ensure!(cell.is_committed == (index <= state.hard_state.commit), "commit: {cell:?}");
            ensure!(!cell.is_durable || index <= state.persisted, "not on disk: {cell:?}");
        }
    }
    Ok(())
}

/// Skips a disk that the user has corrupted. A second corruption can undo the first, but the page
/// learns that only when the store starts.
fn check_replicas(session: &Session) -> Result<()> {
    let mut frame = session.frame().clone();
    frame.stores.retain(|store| is_up(session, store.id) || !session.has_corrupted(store.id));
    soak::check_frame_data(&session.conductor.sim, &frame).map_err(anyhow::Error::msg)
}

/// Each cell has the value in its store's state machine.
fn check_data_table(session: &Session, replicas: &[Replica]) -> Result<()> {
    let view = DataView::new(session.frame()).context("the data is unknown")?;
    // A store lists only its first pairs.
    let is_listed = |replica: &&Replica| replica.state.data.len() as u64 == replica.state.data_len;
    for Replica { store, state, .. } in replicas.iter().filter(is_listed) {
        let row = view.rows.iter().find(|row| row.store == *store).context("no row")?;
        ensure!(row.applied == Some(state.applied.get()), "wrong applied index: {row:?}");
        let Contents::Cells(cells) = &row.contents else {
            let shown = &session.frame().region;
            let has_keys = state.data.iter().any(|(_, key, _)| shown.contains(key));
            // An installation starts by deleting the old keys, although they stay in memory.
            let is_installing = matches!(state.snapshot, SnapshotState::Applying { .. });
            ensure!(!has_keys || is_installing, "no data: {row:?}");
            continue;
        };
        // [`soak::check_frame_data`] has compared the keys of its other replicas.
        if !state.region.covers(&session.frame().region) {
            continue;
        }
        for (column, cell) in view.columns.iter().zip(cells) {
            let name = format!("{}{}", column.prefix, column.key);
            let stored = state.data.iter().find(|(cf, key, _)| display_key(*cf, key) == name);
            let value = stored.map(|(.., value)| display_excerpt(&Excerpt::new(value)));
            ensure!(cell.value == value, "{name} on {store} is {value:?}, not {cell:?}");
        }
    }
    Ok(())
}

/// Each cell of the region map has the role and the number of keys of its store's replica.
/// [`soak::check_frame_data`] has compared the data of crashed stores with their disks.
fn check_map(session: &Session) -> Result<()> {
    let grid = RegionGrid::new(session.frame(), CellDetail::Keys);
    check_records(session, &grid)?;
    for row in &grid.rows {
        let span: usize = row.cells.iter().map(|cell| cell.span).sum();
        ensure!(span == grid.columns.len(), "wrong width: {row:?}");
        if row.status == ProcessStatus::Crashed {
            let is_idle = |role| {
                matches!(role, ReplicaRole::OnDisk | ReplicaRole::Missing | ReplicaRole::Unsplit)
            };
            let mut replicas = row.cells.iter().flat_map(|cell| &cell.replica);
            ensure!(replicas.all(|replica| is_idle(replica.role)), "it is down: {row:?}");
        }
        let store = session.conductor.sim.server(row.store).and_then(|server| server.store());
        let (ProcessStatus::Up, Some(store), Some(disk)) =
            (&row.status, store, session.conductor.sim.disk(row.store))
        else {
            continue;
        };
        let peers: Vec<_> = store.view().peers.into_iter().zip(store.groups()).collect();
        let is_merged = |peer: &PeerView| {
            let has_column = grid.columns.iter().any(|column| column.region == peer.region.id);
            !has_column && !peer.region.peers.is_empty() && !is_split_unsaved(peer, disk)
        };
        let merged = peers.iter().filter(|(peer, _)| is_merged(peer)).count();
        let shown: usize = row.cells.iter().map(|cell| cell.unmerged.len()).sum();
        ensure!(shown == merged, "{merged} replicas have missed a merge: {row:?}");
        for cell in &row.cells {
            let role = cell.replica.as_ref().map(|replica| replica.role);
            let found = peers.iter().find(|(peer, _)| peer.region.id == cell.region);
            let Some((peer, (_, raft))) = found else {
                let is_absent =
                    matches!(role, None | Some(ReplicaRole::Pending | ReplicaRole::Unsplit));
                ensure!(is_absent, "{} has no {cell:?}", row.store);
                continue;
            };
            let expected = map_role(peer, raft.conf_state());
            let is_unreported = role == Some(ReplicaRole::Follower) && is_split_unsaved(peer, disk);
            ensure!(
                role == Some(expected) || is_unreported,
                "{} is {expected:?}, not {cell:?}",
                row.store
            );
            let keys = cell.replica.as_ref().and_then(|replica| Some(replica.data.as_ref()?.keys));
            ensure!(keys == Some(peer.data_len), "{} has other keys than {cell:?}", row.store);
        }
    }
    Ok(())
}

/// The rows of the client and the scheduler cover all columns, and the scheduler has a row exactly
/// while its own records differ.
fn check_records(session: &Session, grid: &RegionGrid) -> Result<()> {
    let frame = session.frame();
    for cells in grid.scheduler.iter().filter(|cells| !cells.is_empty()).chain([&grid.client]) {
        let span: usize = cells.iter().map(|cell| cell.span).sum();
        ensure!(span == grid.columns.len(), "wrong width: {cells:?}");
    }
    let server = session.conductor.sim.server(StoreId::SCHEDULER);
    let (Some(ProcessStatus::Up), Some(scheduler)) =
        (&frame.scheduler, server.and_then(|server| server.scheduler()))
    else {
        return Ok(());
    };
    let recorded: Vec<_> =
        scheduler.cluster().map().iter_in_key_order().map(|info| &info.region).collect();
    let shown: Vec<_> = match &frame.scheduler_records[..] {
        [] => frame.regions.iter().map(|entry| &entry.region).collect(),
        records => records.iter().collect(),
    };
    ensure!(shown == recorded, "the scheduler has {recorded:?}, not {shown:?}");
    Ok(())
}

/// A peer that a split creates may campaign at once, but reports that only after it is on disk.
fn is_split_unsaved(peer: &PeerView, disk: &MemoryDisk) -> bool {
    let row = disk.rows().get(&RowKey::RegionState { region: peer.region.id });
    let saved = row.and_then(|value| codec::decode::<RegionState>(&value.bytes).ok());
    saved.is_none_or(|saved| saved.region.peers.is_empty())
}

fn map_role(peer: &PeerView, members: &ConfState) -> ReplicaRole {
    match peer.role {
        _ if !members.contains(peer.peer) => ReplicaRole::Pending,
        Role::Leader => ReplicaRole::Leader,
        Role::Candidate | Role::PreCandidate => ReplicaRole::Candidate,
        Role::Follower if members.learners.contains(&peer.peer) => ReplicaRole::Learner,
        Role::Follower => ReplicaRole::Follower,
    }
}

/// Each log has the newest entries on its store's disk, and no others that it calls durable. Skips
/// a store that is still loading its disk, or would reject it.
pub(super) fn check_logs_equal_disks(session: &Session) -> Result<()> {
    let region = session.frame().region.id;
    for row in &LogsView::new(&session.page).rows {
        let Some(disk) = session.conductor.sim.disk(row.store) else { continue };
        let image = disk.image();
        let is_corrupt = image.rows.iter().any(|row| rows::decode(row).is_err());
        if is_corrupt || row.standing == Standing::Starting {
            continue;
        }
        let mut stored = BTreeMap::new();
        let (mut compacted, mut last) = (0, 0);
        for row in &image.rows {
            match (&row.key, rows::decode(row)?) {
                (RowKey::RaftLog { region: id, .. }, Content::RaftLog(run)) if *id == region => {
                    stored.extend(run.entries.iter().map(|entry| (entry.index.get(), entry.term)));
                }
                (RowKey::RaftState { region: id }, Content::RaftState(state)) if *id == region => {
                    last = state.last.index.get();
                }
                (RowKey::ApplyState { region: id }, Content::ApplyState(state))
                    if *id == region =>
                {
                    compacted = state.truncated.index.get();
                }
                _ => {}
            }
        }
        let omitted = row.last.saturating_sub(frames::MAX_FRAME_ENTRIES as u64);
        stored.retain(|index, _| *index > compacted.max(omitted) && *index <= last);
        let durable = row.entries.iter().filter(|entry| entry.is_durable);
        let shown: BTreeMap<_, _> = durable.map(|entry| (entry.index, entry.term)).collect();
        ensure!(shown == stored, "{} shows {shown:?}, but its disk has {stored:?}", row.store);
    }
    Ok(())
}

/// A store counts toward "on n disks" exactly if it has persisted the leader's committed entry.
fn check_disk_counts(session: &Session, replicas: &[Replica]) -> Result<()> {
    let shown = |replica: &Replica| {
        session.frame().stores.iter().find(|store| store.id == replica.store).expect("it is up")
    };
    let term_at = |replica: &Replica, index| {
        let entry = replica.state.log.iter().find(|known| known.entry.index == index);
        entry.map(|known| known.entry.term)
    };
    for leader in replicas.iter().filter(|replica| replica.state.role == Role::Leader) {
        let index = leader.state.hard_state.commit;
        for replica in replicas {
            // Neither log has a term for an entry that it has compacted.
            let Some((own, wanted)) = term_at(replica, index).zip(term_at(leader, index)) else {
                continue;
            };
            let has_entry = own == wanted && index <= replica.state.persisted;
            ensure!(
                shown(replica).has_persisted(shown(leader), index) == has_entry,
                "the page is wrong about entry {index} on {}",
                replica.store
            );
        }
    }
    Ok(())
}

fn check_status(session: &Session) -> Result<()> {
    let has_wiped =
        session.actions.iter().any(|(_, action)| matches!(action, Some(Action::Wipe { .. })));
    let status = Status::new(&session.page).map(|status| status.severity);
    ensure!(status != Some(Severity::Violation), "a violation is shown");
    ensure!(status != Some(Severity::Pass) || !has_wiped, "damage is hidden");
    Ok(())
}

/// Checks that each key has the value of its last put, if the page shows that put as done. The
/// cluster must be healed.
pub(super) fn check_results(session: &Session) -> Result<()> {
    // A workload writes the same keys as the user.
    if session.actions.iter().any(|(_, action)| matches!(action, Some(Action::Workload(Some(_))))) {
        return Ok(());
    }
    let frame = session.frame();
    for shown in OperationView::list(&session.page).iter().filter(|shown| shown.state == "done") {
        let operation = frame.operations.iter().find(|operation| operation.id == shown.id);
        let Some(put @ OperationFrame { command: Command::Put { cf, key, value }, .. }) = operation
        else {
            continue;
        };
        let region = frame.regions.iter().find(|shown| shown.region.contains(key));
        let leader =
            region.and_then(|region| session.conductor.sim.server(region.leader?)?.store());
        let Some(leader) = leader.filter(|_| is_last_write(put, &frame.operations)) else {
            continue;
        };
        let mut data = leader.view().peers.into_iter().flat_map(|peer| peer.data);
        let found = data.find(|(family, stored, _)| family == cf && stored == key);
        ensure!(found.is_some_and(|(.., found)| found == value), "{put:?} is shown as done");
    }
    Ok(())
}

/// Whether every other write to the key of `put` ended before `put` began.
fn is_last_write(put: &OperationFrame, operations: &[OperationFrame]) -> bool {
    let writes_key = |other: &&OperationFrame| {
        other.command.is_write() && other.command.keys().any(|(_, key)| key == put.command.key())
    };
    operations.iter().filter(|other| other.id != put.id).filter(writes_key).all(|other| match other
        .state
    {
        OperationState::Done { at, .. } => at < put.submitted,
        OperationState::Failed { .. } | OperationState::NeverSent { .. } => true,
        OperationState::Open | OperationState::Unknown { .. } => false,
    })
}
