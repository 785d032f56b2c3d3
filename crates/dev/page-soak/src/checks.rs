//! Checks that must pass once all faults are healed.

use anyhow::{Result, bail, ensure};
use app_logic::run::notices::PageNotice;
use frames::{
    Frame, OperationState, ProcessStatus, RegionFrame,
    action::{Action, ActionOutcome, AdminOperation},
};
use types::{
    admin::AdminError,
    id::{PeerId, RegionId, StoreId},
    raft::Role,
    store::{Command, Region},
};

use super::session::Session;

const POLL_INTERVAL_MS: u64 = 100;
/// How often goals are checked. This is less than a round trip, because the scheduler can change a
/// region again as soon as it learns that a request has reached its goal.
const GOAL_POLL_INTERVAL_MS: u64 = 15;
/// Timeout for each check of a region, in virtual milliseconds.
const RECOVERY_TIMEOUT_MS: u64 = 60_000;

/// The expected effect of an admin request. It is checked against the cluster state that the page
/// displays, regardless of the result reported for the request.
#[derive(Debug)]
pub(super) enum Goal {
    Voters(RegionId, Vec<StoreId>),
    Peer(RegionId, StoreId),
    NoPeer(RegionId, StoreId),
    Leader(RegionId, StoreId),
    /// A region starts at this key.
    Boundary(String),
    /// The region no longer exists.
    Merged(RegionId),
}

impl Goal {
    pub(super) fn is_met(&self, frame: &Frame) -> bool {
        if let Self::Merged(id) = self {
            return frame.regions.iter().all(|region_frame| region_frame.region.id != *id);
        }
        frame.regions.iter().any(|region_frame| {
            let RegionFrame { region, .. } = region_frame;
            let has_peer = |store: &StoreId| region.peer_on(*store).is_some();
            match self {
                Self::Voters(id, voters) => {
                    region.id == *id
                        && region_frame.joint.is_none()
                        && voters.iter().all(has_peer)
                        && region.peers.len() <= voters.len() + region_frame.learners.len()
                }
                Self::Peer(id, store) => region.id == *id && has_peer(store),
                Self::NoPeer(id, store) => region.id == *id && !has_peer(store),
                Self::Leader(id, store) => region.id == *id && region_frame.leader == Some(*store),
                Self::Boundary(key) => region.start == key,
                Self::Merged(_) => false,
            }
        })
    }
}

/// Checks that every pending admin request eventually finishes.
pub(super) fn check_no_pending_requests(session: &mut Session) -> Result<()> {
    let has_ended = run_until(session, RECOVERY_TIMEOUT_MS, |session| {
        session.frame().admin.iter().all(|request| !request.state.is_pending())
    })?;
    ensure!(has_ended, "a request never completed: {:?}", session.frame().admin);
    Ok(())
}

/// Runs for about `ms`, and removes the goals that are met on the way.
pub(super) fn watch_goals(session: &mut Session, goals: &mut Vec<Goal>, ms: u64) -> Result<()> {
    for _ in 0..ms / GOAL_POLL_INTERVAL_MS {
        session.run_ms(GOAL_POLL_INTERVAL_MS)?;
        goals.retain(|goal| !goal.is_met(session.frame()));
    }
    Ok(())
}

/// Checks that each request to a healthy cluster reaches its goal or is rejected with a notice.
pub(super) fn check_requests_complete(session: &mut Session, mut goals: Vec<Goal>) -> Result<()> {
    let is_resolved = poll(session, GOAL_POLL_INTERVAL_MS, RECOVERY_TIMEOUT_MS, |session| {
        goals.retain(|goal| !goal.is_met(session.frame()));
        goals.len() <= session.notices.len()
    })?;
    ensure!(is_resolved, "a request was silently dropped: {goals:?}");
    check_no_pending_requests(session)?;
    for notice in &session.notices {
        if let PageNotice::AdminFailed(AdminOperation { action, state, .. }) = notice
            && matches!(state.error(), Some(AdminError::TimedOut))
        {
            bail!("a request timed out in a healthy cluster: {action:?}");
        }
    }
    Ok(())
}

/// Whether the user has wiped, corrupted or removed a store. If so, regions may have permanently
/// lost their quorum.
pub(super) fn has_lost_data(session: &Session) -> bool {
    use Action::{CorruptRow, RemoveStore, Wipe};
    session.actions.iter().any(|(_, action)| {
        matches!(action, Some(Wipe { .. } | CorruptRow { .. } | RemoveStore { .. }))
    })
}

/// Checks that each region with a quorum accepts a write, and that its voters catch up.
pub(super) fn check_regions_recover(session: &mut Session) -> Result<()> {
    // Give restarted stores time to boot, because they report their regions only after that.
    session.run_ms(POLL_INTERVAL_MS)?;
    for region_frame in session.frame().regions.clone() {
        let id = region_frame.region.id;
        if !write_to_region(session, &region_frame.region)? && has_quorum(session, id) {
            bail!("{id} has a quorum but does not accept a write");
        }
    }
    for RegionFrame { region, .. } in session.frame().regions.clone() {
        let id = region.id;
        let is_done = |session: &Session| {
            is_caught_up(session, id)
                || Goal::Merged(id).is_met(session.frame())
                || !has_quorum(session, id)
                || is_range_blocked(session, &region)
        };
        ensure!(
            run_until(session, RECOVERY_TIMEOUT_MS, is_done)?,
            "a voter of {id} does not catch up, or its joint phase does not end"
        );
    }
    Ok(())
}

/// Whether a store still has some keys of `region` in a peer of another region that has no quorum.
/// That peer may never apply its split, and its store then rejects the snapshots of `region`.
fn is_range_blocked(session: &Session, region: &Region) -> bool {
    running_stores(session)
        .flat_map(raftstore::Store::groups)
        .map(|(other, _)| other)
        .filter(|other| other.id != region.id && !other.peers.is_empty() && other.overlaps(region))
        .any(|other| !has_quorum(session, other.id))
}

/// Writes to the first key of `region`, retrying until the write succeeds. Returns `false` on
/// timeout, or if the region has no quorum.
pub(super) fn write_to_region(session: &mut Session, region: &Region) -> Result<bool> {
    let key = if region.start.is_empty() { vec![0] } else { region.start.to_vec() };
    let deadline = session.conductor.sim.conductor().now().plus(RECOVERY_TIMEOUT_MS * 1_000);
    while session.conductor.sim.conductor().now() < deadline && has_quorum(session, region.id) {
        let command = Command::put(key.clone(), "check");
        let ActionOutcome::Submitted(id) =
            session.conductor.sim.act(Action::Submit { command, via: None })?
        else {
            unreachable!("Submit always returns an operation ID");
        };
        let mut state = OperationState::Open;
        run_until(session, RECOVERY_TIMEOUT_MS, |session| {
            if let Some(operation) =
                session.frame().operations.iter().find(|operation| operation.id == id)
            {
                state = operation.state.clone();
            }
            state != OperationState::Open
        })?;
        if matches!(state, OperationState::Done { .. }) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether the region is guaranteed to have a quorum. After data loss, each surviving peer's
/// configuration is checked: a majority of its voters must still have their data.
fn has_quorum(session: &Session, id: RegionId) -> bool {
    if !has_lost_data(session) {
        return true;
    }
    let peers: Vec<_> = running_stores(session)
        .flat_map(raftstore::Store::groups)
        .filter(|(region, _)| region.id == id)
        .filter(|(region, _)| !region.peers.is_empty())
        .map(|(_, raft)| (raft.id(), raft.conf_state()))
        .collect();
    let survives = |voter: &&PeerId| peers.iter().any(|(peer, _)| peer == *voter);
    let has_majority = |voters: &[PeerId]| {
        voters.is_empty() || 2 * voters.iter().filter(survives).count() > voters.len()
    };
    !peers.is_empty()
        && peers
            .iter()
            .all(|(_, members)| has_majority(&members.voters) && has_majority(&members.outgoing))
}

/// Whether the region is not in joint consensus, and its running voters have applied all entries
/// that its leader has committed.
fn is_caught_up(session: &Session, id: RegionId) -> bool {
    let groups = || {
        running_stores(session)
            .flat_map(raftstore::Store::groups)
            .filter(|(region, _)| region.id == id)
    };
    let leaders = groups().filter(|(_, raft)| raft.role() == Role::Leader);
    let Some((region, leader)) = leaders.max_by_key(|(_, raft)| raft.term()) else {
        return false;
    };
    let members = leader.conf_state();
    let is_running = |store| session.page.cluster().process_state(store) == Some(ProcessStatus::Up);
    let has_caught_up = |voter: PeerId| {
        groups().any(|(_, raft)| raft.id() == voter && raft.applied_index() >= leader.commit())
    };
    let mut voters =
        region.peers.iter().filter(|peer| members.is_voter(peer.id) && is_running(peer.store));
    !members.is_joint() && voters.all(|voter| has_caught_up(voter.id))
}

fn running_stores(session: &Session) -> impl Iterator<Item = &raftstore::Store> {
    session
        .conductor
        .sim
        .conductor()
        .stores()
        .filter_map(|store| session.conductor.sim.server(store)?.store())
}

/// Runs the cluster until `is_done` returns true. Returns false if that takes more than
/// `timeout_ms` of virtual time.
pub(super) fn run_until(
    session: &mut Session,
    timeout_ms: u64,
    is_done: impl FnMut(&Session) -> bool,
) -> Result<bool> {
    poll(session, POLL_INTERVAL_MS, timeout_ms, is_done)
}

fn poll(
    session: &mut Session,
    interval_ms: u64,
    timeout_ms: u64,
    mut is_done: impl FnMut(&Session) -> bool,
) -> Result<bool> {
    for _ in 0..timeout_ms / interval_ms {
        session.run_ms(interval_ms)?;
        if is_done(session) {
            return Ok(true);
        }
    }
    Ok(false)
}
