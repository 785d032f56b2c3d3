//! Executes a [`Plan`] through the kit's manual controls.

use std::collections::BTreeMap;

use trace::{Line, Saved, Timed, store_of};
use types::{
    action::Action,
    id::{RegionId, StoreId},
    scheduler::OperatorRequest,
    time::US_PER_MS,
};
use wasi_host::Settings;

use super::plan::{BASE_LATENCY_MS, DROPPED_KIND, KEYS, LEADER, LOST_SERVER, SNAPSHOT_INTERVAL};
use super::{Part, Plan, Story};
use crate::{Machine, SLICE_US, encode_order, schedule::generated_settings};

/// The time between the last step and the end of all faults. It exceeds an election timeout.
const REST_US: u64 = 1_500_000;
/// The minimum time between two steps, which keeps the kit from reordering them.
const MIN_PAUSE_US: u32 = 1_000;
/// A story dates each step this much later than it was sent, so that seeking shows its effect.
const EFFECT_US: u64 = 200;
/// The planner's settings that only a generated run supports, and the kit's commands for them.
const PLAN_COMMANDS: [(&str, &str); 5] = [
    ("duplicate_permille", "lose-replies"),
    ("reorder_permille", "late-replies"),
    (SNAPSHOT_INTERVAL, "snapshots"),
    (DROPPED_KIND, "drop-kind"),
    (LOST_SERVER, "crash"),
];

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
    /// The newest configuration version of each region, and the stores of its peers.
    members: BTreeMap<RegionId, (u64, Vec<u64>)>,
    /// The crashed servers, in the order in which they crashed.
    down: Vec<StoreId>,
    /// The server that has crashed for the rest of the run.
    lost: Option<StoreId>,
    is_cut: bool,
}

impl Driver {
    pub(crate) const fn new(plan: Plan) -> Self {
        Self {
            story: Story { plan, steps: Vec::new(), recovery_us: None },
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
            Line::State(state) => drop(self.leaders.remove(&(group, state.server))),
            Line::Crash { server, .. } => drop(self.leaders.remove(&(group, *server))),
            Line::Store(line) => {
                if let Saved::Region { conf, stores, .. } = &line.saved {
                    let known = self.members.entry(RegionId::new(group.into())).or_default();
                    if let Some(stores) = stores.as_ref().filter(|_| *conf > known.0) {
                        *known = (*conf, stores.clone());
                    }
                }
            }
            _ => {}
        }
    }

    /// Sends the next step if it is due. Returns for how many microseconds the program should run
    /// before the next call.
    pub(crate) fn act(&mut self, machine: &mut (impl Machine + ?Sized)) -> u32 {
        let now = machine.now_us();
        if self.starts < self.story.plan.servers || self.story.recovery_us.is_some() {
            return SLICE_US;
        }
        let next = self.story.plan.steps.get(self.done);
        let due = *self.last_us.get_or_insert(now) + next.map_or(REST_US, |(pause, _)| *pause);
        if now < due {
            return u32::try_from(due - now).map_or(SLICE_US, |left| left.min(SLICE_US));
        }
        let lines = match next.cloned() {
            Some((_, action)) => {
                (self.done, self.last_us) = (self.done + 1, Some(due));
                self.resolve(action).and_then(|action| {
                    let lines = self.encode(&action)?;
                    self.story.steps.push((now + EFFECT_US, action));
                    Some(lines)
                })
            }
            None => {
                self.story.recovery_us = Some(now + EFFECT_US);
                Some(self.recovery_commands())
            }
        };
        if let Some(lines) = lines {
            // If the program has ended, its next step reports that.
            machine.send_orders(&lines);
        }
        MIN_PAUSE_US
    }

    /// The IDs that the course gives its servers.
    fn servers(&self) -> impl Iterator<Item = StoreId> + use<> {
        let plan = &self.story.plan;
        let first = u64::from(plan.part.is_tinykv());
        (first..).take(plan.servers as usize).map(StoreId::new)
    }

    /// Translates a server of the plan into the course's numbering.
    fn server(&self, planned: StoreId) -> Option<StoreId> {
        if planned != LEADER {
            return self.servers().nth(usize::try_from(planned.get() - 1).ok()?);
        }
        let leaders = self.leaders.iter();
        let first = leaders.filter(|((group, _), _)| Some(group) == self.groups.first());
        let ((_, peer), _) = first.max_by_key(|(_, term)| **term)?;
        Some(StoreId::new(store_of(*peer).into()))
    }

    /// A leader that has not yet learned of its successor.
    fn stale_leader(&self) -> Option<StoreId> {
        let leaders = || self.leaders.iter();
        let ((_, peer), _) = leaders().find(|((group, _), term)| {
            leaders().any(|((other, _), newer)| other == group && newer > *term)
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
        let (planned, (_, stores)) = (self.server(planned)?, self.members.get(&region)?);
        let servers = self.servers().filter(|it| stores.contains(&it.get()) == has_peer);
        servers.min_by_key(|it| (*it < planned, *it))
    }

    /// Replaces the placeholders in a step. Returns `None` if the step would have no effect.
    fn resolve(&mut self, mut action: Action) -> Option<Action> {
        match &mut action {
            Action::Crash { store } => {
                let is_up = |it: &StoreId| !self.down.contains(it) && self.lost != Some(*it);
                *store = self.server(*store).filter(is_up)?;
                self.down.push(*store);
            }
            Action::Start { store } => {
                // The matching crash may have hit the leader instead of this server.
                let planned = self.server(*store);
                let nth = self.down.iter().position(|it| Some(*it) == planned);
                *store = *self.down.get(nth.unwrap_or(0))?;
                self.down.retain(|it| it != store);
            }
            Action::Partition { groups } => {
                let mut rest: Vec<StoreId> = self.servers().collect();
                for group in groups.iter_mut() {
                    let servers = group.iter().map(|it| self.server(*it));
                    let servers: Vec<StoreId> = servers.collect::<Option<_>>()?;
                    *group = rest.extract_if(.., |it| servers.contains(it)).collect();
                }
                groups.extend((!rest.is_empty()).then_some(rest));
                self.is_cut = true;
            }
            Action::Block { ways } if !ways.is_empty() => {
                for (from, to) in ways {
                    (*from, *to) = (self.server(*from)?, self.server(*to)?);
                }
                self.is_cut = true;
            }
            Action::Heal | Action::Block { .. } => {
                return std::mem::take(&mut self.is_cut).then_some(Action::Heal);
            }
            Action::Set { name, value } if name == LOST_SERVER => {
                self.lost = Some(self.server(StoreId::new(*value))?);
                self.down.retain(|it| Some(*it) != self.lost);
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

    fn encode(&self, action: &Action) -> Option<String> {
        if let Action::Set { name, value } = action
            && let Some((_, command)) = PLAN_COMMANDS.iter().find(|(it, _)| it == name)
        {
            return Some(format!("{command} {value}"));
        }
        let is_tinykv = self.story.plan.part.is_tinykv();
        let ids = self.story.plan.servers as usize + usize::from(is_tinykv);
        encode_order(action, is_tinykv, ids, None).ok()
    }

    /// Ends all faults, and asks the kit to check that the cluster recovers.
    fn recovery_commands(&self) -> String {
        let restarts = self.down.iter().map(|&store| Action::Start { store });
        let actions = restarts.chain([Action::Heal]);
        let mut lines: Vec<String> = actions.filter_map(|it| self.encode(&it)).collect();
        let (delay, part) = (BASE_LATENCY_MS * US_PER_MS, self.story.plan.part);
        let goal = match part {
            Part::Election => String::new(),
            _ if part.is_tinykv() => KEYS.join(" "),
            _ => "log".to_owned(),
        };
        lines.push("unreliable 0\nlose-replies 0\nlate-replies 0\ndrop-kind 0".to_owned());
        lines.push(format!("delay {delay}\nfinish {goal}"));
        lines.join("\n")
    }
}
