//! Executes a [`Plan`] by sending commands to the kit.

use std::collections::BTreeMap;

use frames::action::Action;
use trace::{Line, Saved, Timed, store_of};
use types::{
    id::{RegionId, StoreId},
    scheduler::OperatorRequest,
    time::US_PER_MS,
};
use wasi_host::Settings;

use super::{
    Part, Plan, Story, commands,
    plan::{BASE_LATENCY_MS, KEYS, LEADER, LOST_SERVER},
};
use crate::{Machine, SLICE_US, schedule::generated_settings};

/// The time between the last step and the end of all faults. It exceeds an election timeout.
const REST_US: u64 = 1_500_000;
/// The minimum time between two steps, which keeps the kit from reordering them.
const MIN_PAUSE_US: u32 = 1_000;
/// A story dates each step this much later than it was sent, so that a report shows its effect.
const EFFECT_US: u64 = 200;

/// Sends the steps of a plan when they are due, and records what they did as a [`Story`].
#[derive(Debug)]
pub(crate) struct Driver {
    story: Story,
    /// The number of server starts so far. The plan begins once all servers have started.
    starts: u32,
    /// The number of steps that have run.
    done: usize,
    /// When the previous step was due, or `None` before the plan begins.
    last_us: Option<u64>,
    /// The term of each peer that acts as a leader, by group and peer.
    leaders: BTreeMap<(u32, u32), u64>,
    /// The Raft groups in order of creation.
    groups: Vec<u32>,
    /// The newest configuration of each region.
    members: BTreeMap<RegionId, Members>,
    /// The crashed servers, in the order in which they crashed.
    down: Vec<StoreId>,
    /// The server that has crashed for the rest of the run.
    lost: Option<StoreId>,
    is_cut: bool,
}

/// A configuration of a region.
#[derive(Debug, Default)]
struct Members {
    conf_version: u64,
    /// The stores of the region's peers.
    stores: Vec<u64>,
}

impl Driver {
    pub(crate) const fn new(plan: Plan) -> Self {
        Self {
            story: Story { plan, steps: Vec::new(), events: Vec::new(), recovery_us: None },
            starts: 0,
            done: 0,
            last_us: None,
            leaders: BTreeMap::new(),
            groups: Vec::new(),
            members: BTreeMap::new(),
            down: Vec::new(),
            lost: None,
            is_cut: false,
        }
    }

    /// The sandbox settings.
    pub(crate) fn settings(&self) -> Settings {
        let Plan { seed, servers, .. } = self.story.plan;
        generated_settings(seed, servers, (BASE_LATENCY_MS * US_PER_MS) as u32)
    }

    /// Returns the story, and the number of steps that suffice to repeat the run. That includes the
    /// next step, because without it the faults might end earlier.
    pub(crate) fn finish(self) -> (Story, usize) {
        (self.story, self.done + 1)
    }

    /// Tracks the servers and their roles.
    pub(crate) fn observe(&mut self, timed: &Timed<'_>) {
        let group = timed.group;
        match &timed.line {
            Line::StoreStatus { is_up: true, .. } => self.starts += 1,
            Line::Start { .. } => {
                self.starts += u32::from(group == 0);
                if !self.groups.contains(&group) {
                    self.groups.push(group);
                }
            }
            Line::State(state) if state.is_leader() => {
                self.leaders.insert((group, state.server), state.term);
            }
            Line::State(state) => {
                self.leaders.remove(&(group, state.server));
            }
            Line::Crash { server, .. } => {
                self.leaders.remove(&(group, *server));
            }
            Line::Store(line) => {
                if let Saved::Region { conf, stores, .. } = &line.saved {
                    let known = self.members.entry(RegionId::new(group.into())).or_default();
                    if let Some(stores) = stores
                        && *conf > known.conf_version
                    {
                        *known = Members { conf_version: *conf, stores: stores.clone() };
                    }
                }
            }
            _ => {}
        }
    }

    /// Sends the next step if it is due. Returns for how many microseconds the program should run
    /// before the next call.
    pub(crate) fn act(&mut self, machine: &mut impl Machine) -> u32 {
        let now = machine.now_us();
        if self.starts < self.story.plan.servers || self.story.recovery_us.is_some() {
            return SLICE_US;
        }
        let next = self.story.plan.steps.get(self.done);
        let pause_us = next.map_or(REST_US, |(pause_us, _)| *pause_us);
        let due = *self.last_us.get_or_insert(now) + pause_us;
        if now < due {
            return u32::try_from(due - now).map_or(SLICE_US, |left| left.min(SLICE_US));
        }
        // If the program has ended, it ignores the orders, and its next step reports the end.
        if let Some((_, action)) = next.cloned() {
            self.done += 1;
            self.last_us = Some(due);
            if let Some(action) = self.resolve(action)
                && let Some(orders) = commands::encode(&action, &self.story.plan)
            {
                self.story.steps.push((now + EFFECT_US, action));
                machine.send_orders(&orders);
            }
        } else {
            self.story.recovery_us = Some(now + EFFECT_US);
            machine.send_orders(&self.recovery_commands());
        }
        MIN_PAUSE_US
    }

    /// Translates a server of the plan into the course's numbering.
    fn server(&self, planned: StoreId) -> Option<StoreId> {
        if planned != LEADER {
            return self.story.plan.server_ids().nth(usize::try_from(planned.get() - 1).ok()?);
        }
        let first_group = self.groups.first()?;
        let ((_, peer), _) = self
            .leaders
            .iter()
            .filter(|((group, _), _)| group == first_group)
            .max_by_key(|(_, term)| **term)?;
        Some(StoreId::new(store_of(*peer).into()))
    }

    /// A leader that has not yet learned of its successor.
    fn stale_leader(&self) -> Option<StoreId> {
        let ((_, peer), _) = self.leaders.iter().find(|((group, _), term)| {
            self.leaders.iter().any(|((other, _), other_term)| other == group && other_term > *term)
        })?;
        Some(StoreId::new(store_of(*peer).into()))
    }

    fn region(&self, planned: RegionId) -> Option<RegionId> {
        let nth = usize::try_from(planned.get()).ok()?;
        let group = self.groups.get(nth).or(self.groups.last())?;
        Some(RegionId::new((*group).into()))
    }

    /// The planned server if it has a peer of `region`, or else the next one that does. With
    /// `has_peer` unset, it looks for a server without a peer instead.
    fn nearest(&self, planned: StoreId, region: RegionId, has_peer: bool) -> Option<StoreId> {
        let planned = self.server(planned)?;
        let stores = &self.members.get(&region)?.stores;
        self.story
            .plan
            .server_ids()
            .filter(|server| stores.contains(&server.get()) == has_peer)
            .min_by_key(|server| (*server < planned, *server))
    }

    /// Replaces the placeholders in a step. Returns `None` if the step would have no effect.
    fn resolve(&mut self, mut action: Action) -> Option<Action> {
        match &mut action {
            Action::Crash { store } => {
                *store = self.server(*store)?;
                if self.down.contains(store) || self.lost == Some(*store) {
                    return None;
                }
                self.down.push(*store);
            }
            Action::Start { store } => {
                // The matching crash may have hit the leader instead of this server.
                let planned = self.server(*store);
                let nth = self.down.iter().position(|server| Some(*server) == planned);
                *store = *self.down.get(nth.unwrap_or(0))?;
                self.down.retain(|server| server != store);
            }
            Action::Partition { groups } => {
                let mut rest: Vec<StoreId> = self.story.plan.server_ids().collect();
                for group in groups.iter_mut() {
                    let servers: Vec<StoreId> =
                        group.iter().map(|planned| self.server(*planned)).collect::<Option<_>>()?;
                    *group = rest.extract_if(.., |server| servers.contains(server)).collect();
                }
                if !rest.is_empty() {
                    groups.push(rest);
                }
                self.is_cut = true;
            }
            Action::Block { links } if !links.is_empty() => {
                for (from, to) in links {
                    *from = self.server(*from)?;
                    *to = self.server(*to)?;
                }
                self.is_cut = true;
            }
            Action::Heal | Action::Block { .. } => {
                return std::mem::take(&mut self.is_cut).then_some(Action::Heal);
            }
            Action::Set { name, value } if name == LOST_SERVER => {
                self.lost = Some(self.server(StoreId::new(*value))?);
                self.down.retain(|server| Some(*server) != self.lost);
            }
            Action::Operator {
                request: OperatorRequest::AddPeer { .. } | OperatorRequest::RemovePeer { .. },
            } if self.lost.is_some() => return None,
            Action::Submit { via, .. } => *via = via.and_then(|_| self.stale_leader()),
            Action::Admin { request, .. } => request.region = self.region(request.region)?,
            Action::Operator { request } => {
                let has_peer = !matches!(request, OperatorRequest::AddPeer { .. });
                if let OperatorRequest::AddPeer { region, store }
                | OperatorRequest::RemovePeer { region, store }
                | OperatorRequest::TransferLeader { region, to: store } = request
                {
                    *region = self.region(*region)?;
                    *store = self.nearest(*store, *region, has_peer)?;
                }
            }
            _ => {}
        }
        Some(action)
    }

    /// Ends all faults, and asks the kit to check that the cluster recovers.
    fn recovery_commands(&self) -> String {
        let mut lines: Vec<String> = self
            .down
            .iter()
            .map(|&store| Action::Start { store })
            .chain([Action::Heal])
            .filter_map(|action| commands::encode(&action, &self.story.plan))
            .collect();
        let delay = BASE_LATENCY_MS * US_PER_MS;
        let goal = match self.story.plan.part {
            Part::Election => String::new(),
            Part::Log | Part::Persistence | Part::Snapshots => "log".to_owned(),
            Part::TinykvStore | Part::TinykvSnapshots | Part::TinykvRegions => KEYS.join(" "),
        };
        lines.push("unreliable 0\nlose-replies 0\nlate-replies 0\ndrop-kind 0".to_owned());
        lines.push(format!("delay {delay}\nfinish {goal}"));
        lines.join("\n")
    }
}
