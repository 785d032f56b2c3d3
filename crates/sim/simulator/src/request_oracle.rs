//! Checks the reported results of administrative requests against the stores themselves.
//!
//! A request ends exactly once, and is reported as done if and only if it took effect. The
//! conductor derives results from the stores' facts, so this reads their memory instead.

use std::collections::BTreeMap;

use cluster::{Server, sim::Simulation};
use frames::{
    AdminGoal,
    action::{Action, AdminOperation},
};
use scheduler::operator::Operator;
use types::{
    admin::{AdminId, AdminState},
    id::{RegionId, StoreId},
    raft::{LogIndex, Role},
    store::{AdminCommand, Region},
    time::{US_PER_MS, VirtualTime},
};

/// A reported result that is wrong or late.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{action:?} is {state:?}, but {problem}")]
pub struct WrongResult {
    action: Box<Action>,
    state: AdminState,
    problem: String,
}

/// Runs a cluster, and checks its requests after every round.
#[derive(Debug, Clone, Default)]
pub struct RequestOracle {
    /// How long a request may run without a result, or `None` if faults may delay it.
    max_running_ms: Option<u64>,
    /// Request IDs start over at a reload.
    segment: u32,
    requests: BTreeMap<AdminId, Watched>,
    /// The goals of the interrupted requests that a reload has unlisted.
    unlisted: Vec<AdminGoal>,
}

#[derive(Debug, Clone)]
struct Watched {
    action: Action,
    state: AdminState,
    started_at: VirtualTime,
    /// `None` if there is no effect to look for.
    start: Option<Start>,
    has_had_effect: bool,
    /// Whether anything else could have had the same effect since the request started.
    has_rival: bool,
}

/// The state of a request's region when the request started.
#[derive(Debug, Clone)]
struct Start {
    goal: AdminGoal,
    region: Region,
    truncated: BTreeMap<StoreId, LogIndex>,
}

/// One running replica.
struct Replica<'a> {
    store: StoreId,
    region: &'a Region,
    raft: &'a raft::RawNode<raft::Instrumented>,
}

impl RequestOracle {
    /// An oracle that also requires each request to end within `ms` of its start.
    #[must_use]
    pub fn with_deadline(ms: u64) -> Self {
        Self { max_running_ms: Some(ms), ..Self::default() }
    }

    /// Advances virtual time by `ms`.
    ///
    /// # Errors
    ///
    /// Returns the first result that is wrong or late.
    pub fn run_ms(&mut self, sim: &mut Simulation<Server>, ms: u64) -> Result<(), WrongResult> {
        let end = sim.conductor().now().plus(ms * US_PER_MS);
        self.observe(sim)?;
        while sim.advance(end) {
            if self.requests.values().any(|request| !request.state.is_final()) {
                self.observe(sim)?;
            }
        }
        self.check_failures(sim)
    }

    fn observe(&mut self, sim: &Simulation<Server>) -> Result<(), WrongResult> {
        let conductor = sim.conductor();
        let mut before_reload = Vec::new();
        if std::mem::replace(&mut self.segment, conductor.event().segment) != self.segment {
            before_reload.extend(std::mem::take(&mut self.requests).into_values());
        }
        for old in &before_reload {
            if let (AdminState::Interrupted(_), Some(start)) = (old.state, &old.start) {
                self.unlisted.push(start.goal.clone());
            }
        }
        let mut listed = BTreeMap::new();
        for operation in conductor.admin_operations() {
            let is_same =
                |old: &&Watched| old.action == operation.action && old.state == AdminState::Pending;
            let known = self.requests.remove(&operation.id);
            let mut request = known
                .or_else(|| before_reload.iter().find(is_same).cloned())
                .unwrap_or_else(|| Watched::new(sim, &operation.action));
            request.update(sim, &operation, self.max_running_ms)?;
            listed.insert(operation.id, request);
        }
        self.requests = listed;
        Ok(())
    }

    /// Checks that no failed request has taken effect, unless something else could have had it.
    fn check_failures(&mut self, sim: &Simulation<Server>) -> Result<(), WrongResult> {
        let goals: BTreeMap<AdminId, AdminGoal> = self
            .requests
            .iter()
            .filter_map(|(id, request)| Some((*id, request.start.as_ref()?.goal.clone())))
            .collect();
        let has_unknown_cause =
            is_scheduling_by_itself(sim) || self.requests.values().any(Watched::has_unknown_goal);
        for (id, request) in &mut self.requests {
            let Some(start) = &request.start else {
                continue;
            };
            let is_rival = |goal| can_coincide(goal, &start.goal);
            request.has_rival |= has_unknown_cause
                || self.unlisted.iter().any(is_rival)
                || goals.iter().any(|(other, goal)| other != id && is_rival(goal));
            let has_failed = matches!(request.state, AdminState::Failed(_));
            if has_failed
                && !request.has_rival
                && is_deliberate(&start.goal)
                && start.is_in_effect(sim)
            {
                return Err(request.error("it took effect"));
            }
        }
        Ok(())
    }
}

/// Whether the scheduler may move replicas without a request. Its operators outlast the settings.
fn is_scheduling_by_itself(sim: &Simulation<Server>) -> bool {
    let settings = sim.conductor().settings();
    let scheduler = sim.node(StoreId::SCHEDULER).and_then(Server::scheduler);
    let mut operators = scheduler.into_iter().flat_map(|at| at.operators().running());
    settings.repair || settings.balance_region || operators.any(Operator::is_automatic)
}

/// Whether only a request can have this effect. Elections, snapshots and compactions also happen by
/// themselves.
const fn is_deliberate(goal: &AdminGoal) -> bool {
    goal.changes_members() || matches!(goal, AdminGoal::Split(Some(_)))
}

fn can_coincide(first: &AdminGoal, second: &AdminGoal) -> bool {
    let moves_replicas =
        |goal: &AdminGoal| goal.changes_members() || matches!(goal, AdminGoal::MergedInto(_));
    first == second || moves_replicas(first) && moves_replicas(second)
}

impl Watched {
    fn new(sim: &Simulation<Server>, action: &Action) -> Self {
        Self {
            action: action.clone(),
            state: AdminState::Pending,
            started_at: sim.conductor().now(),
            start: Start::new(sim, action),
            has_had_effect: false,
            has_rival: false,
        }
    }

    fn update(
        &mut self,
        sim: &Simulation<Server>,
        reported: &AdminOperation,
        max_running_ms: Option<u64>,
    ) -> Result<(), WrongResult> {
        if reported.is_waiting {
            *self = Self::new(sim, &reported.action);
        }
        let before = std::mem::replace(&mut self.state, reported.state);
        if before.is_final() && before == self.state {
            return Ok(());
        }
        let is_correction = matches!(before, AdminState::Interrupted(_)) && self.state.is_final();
        if before != AdminState::Pending && before != self.state && !is_correction {
            return Err(self.error(format!("it had already ended as {before:?}")));
        }
        self.has_had_effect |= self.start.as_ref().is_none_or(|start| start.is_in_effect(sim));
        if self.state == AdminState::Done && !self.has_had_effect {
            return Err(self.error("no store shows its effect"));
        }
        let running_ms = sim.conductor().now().since(self.started_at) / US_PER_MS;
        if before == AdminState::Pending && max_running_ms.is_some_and(|max| running_ms > max) {
            return Err(self.error(format!("it had no result for {running_ms} ms")));
        }
        Ok(())
    }

    /// Whether the request may change a region in a way that the oracle does not follow.
    fn has_unknown_goal(&self) -> bool {
        let is_election = matches!(&self.action, Action::Admin { request, .. }
            if request.command == AdminCommand::Campaign);
        self.start.is_none() && !is_election
    }

    fn error(&self, problem: impl Into<String>) -> WrongResult {
        let action = Box::new(self.action.clone());
        WrongResult { action, state: self.state, problem: problem.into() }
    }
}

impl Start {
    fn new(sim: &Simulation<Server>, action: &Action) -> Option<Self> {
        let replicas = replicas(sim, action.region()?);
        let region = replicas.iter().map(|replica| replica.region).max_by_key(|at| at.epoch)?;
        Some(Self {
            goal: AdminGoal::of(action, region)?,
            region: region.clone(),
            truncated: replicas.iter().map(|at| (at.store, at.truncated())).collect(),
        })
    }

    fn is_in_effect(&self, sim: &Simulation<Server>) -> bool {
        let id = match self.goal {
            AdminGoal::MergedInto(target) => target,
            _ => self.region.id,
        };
        let mut replicas = replicas(sim, id);
        if self.goal.changes_members() {
            let newest = replicas.iter().map(|replica| replica.region.epoch.conf_ver).max();
            replicas.retain(|replica| Some(replica.region.epoch.conf_ver) == newest);
        }
        replicas.iter().any(|replica| self.is_shown_by(replica))
    }

    fn is_shown_by(&self, replica: &Replica<'_>) -> bool {
        let region = replica.region;
        let members = replica.raft.conf_state();
        let has_peer = |store: &StoreId| region.peer_on(*store).is_some();
        let votes =
            |store: &StoreId| region.peer_on(*store).is_some_and(|at| members.is_voter(at.id));
        let has_changed = region.epoch.conf_ver > self.region.epoch.conf_ver && !members.is_joint();
        let is_truncated = Some(&replica.truncated()) > self.truncated.get(&replica.store);
        match &self.goal {
            AdminGoal::Member(store) => has_changed && has_peer(store),
            AdminGoal::Voter(store) => has_changed && votes(store),
            AdminGoal::NoPeer(store) => has_changed && !has_peer(store),
            AdminGoal::Moved { from, to } => has_changed && votes(to) && !has_peer(from),
            AdminGoal::Voters(voters) => {
                has_changed && voters.len() == members.voters.len() && voters.iter().all(votes)
            }
            AdminGoal::Leader(store) => {
                replica.store == *store && replica.raft.role() == Role::Leader
            }
            AdminGoal::Split(key) => {
                region.epoch.version > self.region.epoch.version
                    && key.as_ref().is_none_or(|key| region.end == *key)
            }
            AdminGoal::MergedInto(_) => {
                !region.peers.is_empty() && region.contains(&self.region.start)
            }
            AdminGoal::Compacted => is_truncated,
            AdminGoal::Snapshot(store) => replica.store == *store && is_truncated,
        }
    }
}

impl Replica<'_> {
    fn truncated(&self) -> LogIndex {
        self.raft.log().truncated().index
    }
}

fn replicas(sim: &Simulation<Server>, id: RegionId) -> Vec<Replica<'_>> {
    let mut replicas = Vec::new();
    for store in sim.conductor().stores() {
        let running = sim.node(store).and_then(Server::store);
        let groups = running.into_iter().flat_map(raftstore::Store::groups);
        replicas.extend(
            groups.filter(|(region, _)| region.id == id).map(|(region, raft)| Replica {
                store,
                region,
                raft,
            }),
        );
    }
    replicas
}
