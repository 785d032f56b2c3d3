//! Checks that a reported cause is true when it is reported.

use cluster::{Server, simulator::Simulation};
use frames::{
    Frame, ProcessStatus,
    action::{Action, AdminOperation},
};
use types::{
    admin::AdminError,
    id::StoreId,
    raft::Role,
    scheduler::{OperatorEnd, OperatorReason},
    store::Region,
};

use super::replicas;

const SCHEDULER: StoreId = StoreId::SCHEDULER;

/// Whether `cause` describes the cluster. `region` is the newest version of the request's region.
/// A cause that is an owner's judgment of the past, such as a timeout, cannot be refuted here.
pub(super) fn is_true(
    cause: AdminError,
    request: &AdminOperation,
    region: &Region,
    sim: &Simulation,
) -> bool {
    let frame = sim.conductor().clone().frame();
    let is_full = |store| sim.conductor().is_disk_full(store);
    let is_healthy =
        |store| is_running(&frame, store) && !is_full(store) && !has_broken_link(&frame, store);
    let members = || region.peers.iter().map(|peer| peer.store);
    let replicas = replicas(sim, region.id);
    // A store answers from its own version of the region.
    let own = replicas.iter().find(|replica| Some(replica.store) == request.action.store());
    let known = own.map_or(region, |replica| replica.region);

    match cause {
        AdminError::StoreDown(store) => {
            !is_running(&frame, store) && status(&frame, store) != Some(&ProcessStatus::Paused)
        }
        AdminError::Paused(store) => status(&frame, store) == Some(&ProcessStatus::Paused),
        AdminError::DiskFull(store) => is_full(store),
        AdminError::CutOff(store) => has_broken_link(&frame, store),
        AdminError::SchedulerUnavailable => !is_healthy(SCHEDULER),
        // A replica that is behind counts by its own configuration.
        AdminError::NoQuorum => {
            replicas
                .iter()
                .map(|replica| replica.region)
                .chain([region])
                .flat_map(|region| &region.peers)
                .any(|peer| !is_healthy(peer.store))
                || replicas.len() < region.peers.len()
        }
        AdminError::NoSuccessor => {
            // Learners and outgoing voters cannot take over.
            replicas.iter().any(|replica| replica.raft.conf_state().voters.len() == 1)
                || members().count() < 2
                || !members().all(is_healthy)
                || has_reported_down_peer(region, sim)
        }
        AdminError::HasPeer(store) => known.peer_on(store).is_some(),
        AdminError::NoPeer(store) => {
            known.peer_on(store).is_none() || Some(store) == request.action.store() && own.is_none()
        }
        AdminError::HalfMoved(store) => region.peer_on(store).is_some(),
        AdminError::IsLeader(store) => replicas
            .iter()
            .any(|replica| replica.store == store && replica.raft.role() == Role::Leader),
        AdminError::Replaced => frame.admin.len() > 1,
        _ => true,
    }
}

/// Whether the scheduler has canceled the operator of `action`, and runs a later request instead.
pub(super) fn is_displaced(action: &Action, sim: &Simulation) -> bool {
    let (Action::Operator { request }, Some(scheduler)) =
        (action, sim.server(SCHEDULER).and_then(Server::scheduler))
    else {
        return false;
    };
    let operators = scheduler.operators();
    let ended = operators.ended().filter(|ended| Some(ended.region) == request.region()).last();
    ended.is_some_and(|ended| {
        let is_requested =
            operators.get(ended.region).is_some_and(|next| next.reason() == OperatorReason::Manual);
        ended.reason == OperatorReason::Manual
            && ended.end == Some(OperatorEnd::Canceled)
            && is_requested
    })
}

fn has_reported_down_peer(region: &Region, sim: &Simulation) -> bool {
    let scheduler = sim.server(SCHEDULER).and_then(Server::scheduler);
    scheduler.is_some_and(|scheduler| {
        let ctx = scheduler.plan_context();
        ctx.cluster.map().get(region.id).is_some_and(|info| {
            info.followers().all(|peer| info.is_down(peer.id) || !ctx.can_be_target(peer.store))
        })
    })
}

fn status(frame: &Frame, process: StoreId) -> Option<&ProcessStatus> {
    if process == SCHEDULER {
        return frame.scheduler.as_ref();
    }
    Some(&frame.stores.iter().find(|store| store.id == process)?.status)
}

fn is_running(frame: &Frame, process: StoreId) -> bool {
    matches!(status(frame, process), Some(ProcessStatus::Up | ProcessStatus::Late))
}

fn has_broken_link(frame: &Frame, process: StoreId) -> bool {
    let clogged =
        frame.links.iter().filter(|link| link.plan.clogged).map(|link| (link.from, link.to));
    let mut broken = frame.blocked.iter().copied().chain(clogged);
    process != SCHEDULER && !frame.cut.is_empty()
        || broken.any(|(from, to)| from == process || to == process)
}
