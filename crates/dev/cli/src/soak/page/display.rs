//! Compares what the page displays with the state of the simulated stores.
//!
//! The page knows only frames, which the conductor derives from facts. These checks read the
//! stores' own Raft state and data instead.

use anyhow::{Result, ensure};
use app_logic::features::{
    checks::{Severity, Status},
    client::OperationView,
    logs::LogsView,
    stage::{Group, Scene, Shape},
};
use frames::{OperationFrame, OperationState, ProcessStatus, action::Action};
use types::{
    id::{PeerId, StoreId},
    raft::{ConfState, LogIndex, Role},
    store::Command,
    view::PeerView,
};

use super::session::Session;

/// A running store's replica of the displayed region.
struct Replica {
    store: StoreId,
    state: PeerView,
    members: ConfState,
}

impl Replica {
    const fn generation(&self) -> u64 {
        self.state.region.epoch.generation
    }
}

pub(super) fn check_display(session: &Session) -> Result<()> {
    let replicas = replicas(session);
    let scene = Scene::new(&session.page);
    check_roles(&scene, &replicas)?;
    for group in &scene.groups {
        check_quorum_label(session, group, &replicas)?;
    }
    check_logs(&LogsView::new(&session.page), &replicas)?;
    check_disk_counts(session, &replicas)?;
    check_status(session, &replicas)
}

fn is_up(session: &Session, store: StoreId) -> bool {
    let stores = &session.frame().stores;
    stores.iter().any(|shown| shown.id == store && shown.status == ProcessStatus::Up)
}

fn replicas(session: &Session) -> Vec<Replica> {
    let shown = session.frame().region.id;
    let replica_on = |store| {
        let node = session.sim.node(store)?.store()?;
        let (_, raft) = node.groups().find(|(region, _)| region.id == shown)?;
        let state = node.view().peers.into_iter().find(|peer| peer.region.id == shown)?;
        Some(Replica { store, state, members: raft.conf_state().clone() })
    };
    let stores = session.sim.conductor().stores();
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
    let newest = side().max_by_key(|replica| (replica.generation(), replica.state.applied));
    let Some(leader) = newest.filter(|replica| replica.state.role == Role::Leader) else {
        return Ok(());
    };
    let region = &leader.state.region;
    let shown_epoch = session.frame().region.epoch;
    let is_superseded = leader.generation() < shown_epoch.generation;
    if !is_superseded && region.epoch != shown_epoch {
        return Ok(());
    }
    let can_vote = |peer: &&PeerId| {
        region.peer(**peer).is_some_and(|peer| {
            let has_replica = side().any(|replica| replica.store == peer.store);
            group.stores.contains(&peer.store)
                && is_up(session, peer.store)
                && (has_replica || !is_superseded)
        })
    };
    let has_majority = |voters: &[PeerId]| {
        voters.is_empty() || 2 * voters.iter().filter(can_vote).count() > voters.len()
    };
    let has_quorum = has_majority(&leader.members.voters) && has_majority(&leader.members.outgoing);
    ensure!(group.quorum.is_reached() == has_quorum, "{group:?}, but {:?}", leader.members);
    Ok(())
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
        for replica in replicas.iter().filter(|other| other.generation() == leader.generation()) {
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

fn check_status(session: &Session, replicas: &[Replica]) -> Result<()> {
    let has_wiped =
        session.actions.iter().any(|(_, action)| matches!(action, Some(Action::Wipe { .. })));
    let has_recovered = replicas
        .iter()
        .any(|replica| replica.generation() > 0 && replica.state.role == Role::Leader);
    let status = Status::new(&session.page).map(|status| status.severity);
    ensure!(status != Some(Severity::Violation), "a violation is shown");
    ensure!(status != Some(Severity::Pass) || !(has_wiped || has_recovered), "damage is hidden");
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
        let leader = region.and_then(|region| session.sim.node(region.leader?)?.store());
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
