//! Scenario instructions, such as `crash S4 S5`. Each one maps to actions that are also available
//! to the user.

use serde::{Deserialize, Deserializer};
use types::{
    action::{Action, CrashMoment, MessageAction},
    frame::Frame,
    id::{RegionId, StoreId},
    link::LinkPlan,
    replica_read::Consistency,
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, AdminRequest, Command},
    time::{ClockRate, US_PER_MS},
    workload::{WORKLOAD_PARAMETERS, Workload},
};

use crate::{
    condition::{Condition, is_leading},
    parse::{
        SyntaxError, deserialize_line, parse_any_of, parse_duration_us, parse_groups, parse_link,
        parse_links, parse_number, parse_region, parse_store, parse_stores,
    },
};

/// One line of a script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Line {
    /// Executes an instruction.
    Do(Instruction),
    /// Advances virtual time by this many microseconds: `run 200 ms`.
    Run(u64),
    /// Waits until all conditions hold simultaneously. They are separated by `; ` in the source.
    Wait(Vec<Condition>),
}

/// A parsed instruction.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Instruction {
    /// The source text.
    pub text: String,
    verb: Verb,
}

/// An instruction keyword, paired with a function that builds its action for a given store.
type StoreVerb = (&'static str, fn(StoreId) -> Action);

/// Keywords that apply the same action to each listed store, as in `crash S4 S5`.
pub(crate) const STORE_VERBS: [StoreVerb; 14] = [
    ("crash", |store| Action::Crash { store }),
    ("crash-before-vote", |store| crash_at_action(store, Some(CrashMoment::BeforeVote))),
    ("crash-after-append", |store| crash_at_action(store, Some(CrashMoment::AfterAppend))),
    ("crash-in-snapshot", |store| crash_at_action(store, Some(CrashMoment::InSnapshot))),
    ("cancel-crash", |store| crash_at_action(store, None)),
    ("restart", |store| Action::Start { store }),
    ("pause", |store| Action::Pause { store }),
    ("resume", |store| Action::Resume { store }),
    ("stall", |store| Action::StallDisk { store }),
    ("fill", |store| Action::FillDisk { store, full: true }),
    ("clear", |store| Action::FillDisk { store, full: false }),
    ("slow-clock", |store| clock_drift_action(store, ClockRate::HALF)),
    ("fast-clock", |store| clock_drift_action(store, ClockRate::DOUBLE)),
    ("reset-clock", |store| clock_drift_action(store, ClockRate::NORMAL)),
];

const fn crash_at_action(store: StoreId, moment: Option<CrashMoment>) -> Action {
    Action::CrashAt { store, moment }
}

const fn clock_drift_action(store: StoreId, rate: ClockRate) -> Action {
    Action::Drift { store, rate }
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Verb {
    /// Actions that do not depend on the cluster state.
    Act(Vec<Action>),
    /// Send a command for the displayed region to a store.
    Admin(StoreId, AdminCommand),
    /// Transfer leadership to the first store. The request is sent to the second store if one is
    /// given, and to the first store otherwise.
    Transfer(StoreId, Option<StoreId>),
    /// Submit a client command, optionally via one of these stores (see `pick_target_store`).
    Submit(Command, Vec<StoreId>),
    /// Ask the scheduler to split the displayed region at a key, or in half.
    Split(Option<String>),
    /// Add (`true`) or remove (`false`) a peer on the first store. The request is sent to the
    /// second store, which is the leader or the scheduler.
    Change(bool, StoreId, StoreId),
    /// Replace the voters of a region, via the given store or else the region's leader.
    ChangeJointly(RegionId, Vec<StoreId>, Option<StoreId>),
    /// Drop, hold or release the in-flight messages on a link.
    Messages(MessageAction, StoreId, StoreId),
    /// Override the settings of these network links. Each override is an index into
    /// [`LINK_SETTINGS`] and a value. An empty list restores the cluster-wide settings.
    Link(Vec<(StoreId, StoreId)>, Vec<(usize, u64)>),
    /// Clog (`true`) or unclog (`false`) a link. A clogged link buffers its messages.
    Clog(bool, StoreId, StoreId),
}

impl TryFrom<String> for Line {
    type Error = SyntaxError;

    fn try_from(text: String) -> Result<Self, SyntaxError> {
        let invalid = |problem| SyntaxError::new(&text, problem);
        if let Some(time) = text.strip_prefix("run ") {
            return parse_duration_us(time).map(Self::Run).map_err(invalid);
        }
        if let Some(verb) = parse_verb(&text).map_err(invalid)? {
            return Ok(Self::Do(Instruction { text, verb }));
        }
        let conditions = text.split("; ");
        let conditions = conditions.map(|item| Condition::try_from(item.to_owned()));
        conditions.collect::<Result<_, _>>().map(Self::Wait)
    }
}

impl<'de> Deserialize<'de> for Line {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserialize_line(deserializer)
    }
}

impl Line {
    /// Returns the stores that the line refers to.
    #[must_use]
    pub fn stores(&self) -> Vec<StoreId> {
        match self {
            Self::Do(instruction) => instruction.verb.stores(),
            Self::Run(_) => Vec::new(),
            Self::Wait(conditions) => conditions.iter().flat_map(Condition::stores).collect(),
        }
    }

    /// Formats the line so that it can be parsed again.
    #[must_use]
    pub fn text(&self) -> String {
        match self {
            Self::Do(instruction) => instruction.text.clone(),
            Self::Run(us) => format!("run {}.{:03} ms", us / US_PER_MS, us % US_PER_MS),
            Self::Wait(conditions) => {
                let conditions = conditions.iter().map(|condition| condition.text.as_str());
                conditions.collect::<Vec<_>>().join("; ")
            }
        }
    }
}

impl Verb {
    fn stores(&self) -> Vec<StoreId> {
        match self {
            Self::Act(actions) => actions.iter().flat_map(referenced_stores).collect(),
            Self::Submit(_, on) => on.clone(),
            Self::Admin(on, _) => vec![*on],
            Self::Transfer(to, via) => std::iter::once(*to).chain(*via).collect(),
            Self::ChangeJointly(_, voters, via) => voters.iter().copied().chain(*via).collect(),
            Self::Change(_, first, second)
            | Self::Messages(_, first, second)
            | Self::Clog(_, first, second) => vec![*first, *second],
            Self::Link(ways, _) => ways.iter().flat_map(|(from, to)| [*from, *to]).collect(),
            Self::Split(_) => Vec::new(),
        }
    }
}

fn referenced_stores(action: &Action) -> Vec<StoreId> {
    match action {
        Action::Partition { groups } => groups.concat(),
        Action::Block { ways } => ways.iter().flat_map(|(from, to)| [*from, *to]).collect(),
        action => action.store().into_iter().collect(),
    }
}

/// Parses an instruction. Returns `None` if the line does not start with an instruction keyword.
fn parse_verb(text: &str) -> Result<Option<Verb>, String> {
    let (name, rest) = text.split_once(' ').unwrap_or((text, ""));
    let each = |stores: &str, action: &dyn Fn(StoreId) -> Action| {
        parse_stores(stores).map(|on| Verb::Act(on.into_iter().map(action).collect()))
    };
    let only = |action| Verb::Act(vec![action]);
    let messages = |action| parse_link(rest).map(|(from, to)| Verb::Messages(action, from, to));
    if let Some((_, action)) = STORE_VERBS.iter().find(|(word, _)| *word == name) {
        return each(rest, action).map(Some);
    }
    Ok(Some(match name {
        "campaign" => Verb::Admin(parse_store(rest)?, AdminCommand::Campaign),
        "transfer" => {
            let (to, via) = split_via(rest)?;
            Verb::Transfer(parse_store(to)?, via)
        }
        "partition" => parse_groups(rest).map(|groups| only(Action::Partition { groups }))?,
        "heal" if rest.is_empty() => only(Action::Heal),
        "follower-get" | "stale-get" if !rest.contains(" via ") => {
            return Err("expected via, followed by the replica's store".to_owned());
        }
        "put" | "append" | "get" | "delete" | "follower-get" | "stale-get" => {
            parse_submit(name, rest)?
        }
        "set" => only(parse_set(rest)?),
        "inject" => {
            let (bug, on) = rest.split_once(" into ").ok_or("expected inject BUG into S1")?;
            each(on, &|store| {
                let name = Some(bug.trim().to_owned());
                Action::Rule { store, name }
            })?
        }
        "correct" => each(rest, &|store| Action::Rule { store, name: None })?,
        "compact" => Verb::Admin(parse_store(rest)?, AdminCommand::CompactLog { keep: 0 }),
        "split" => match split_via(rest)? {
            (key, Some(via)) => {
                let key = Some(key.trim().to_owned().into());
                Verb::Admin(via, AdminCommand::Step(OperatorStep::Split { key }))
            }
            (key, None) => Verb::Split((!key.is_empty()).then(|| key.to_owned())),
        },
        "add" | "remove" => {
            let (on, via) = split_via(rest)?;
            let via = via.ok_or("expected via, followed by the leader's store")?;
            Verb::Change(name == "add", parse_store(on)?, via)
        }
        "recover" => parse_region(rest).map(|region| only(Action::Recover { region }))?,
        "change" => parse_joint_change(rest)?,
        "merge" => only(parse_merge(rest)?),
        "drop" => messages(MessageAction::Drop)?,
        "hold" => messages(MessageAction::Hold)?,
        "release" => messages(MessageAction::Release)?,
        "block" => parse_links(rest).map(|ways| only(Action::Block { ways }))?,
        "unblock" if rest.is_empty() => only(Action::Block { ways: Vec::new() }),
        "clear-route-cache" if rest.is_empty() => only(Action::ForgetRoutes),
        "workload" => only(Action::Workload(parse_workload(rest)?)),
        "link" => parse_link_plan(rest)?,
        "clog" | "unclog" => {
            let (from, to) = parse_link(rest)?;
            Verb::Clog(name == "clog", from, to)
        }
        _ => return Ok(None),
    }))
}

/// Splits an optional `via S1` off the end of `text`.
fn split_via(text: &str) -> Result<(&str, Option<StoreId>), String> {
    match text.split_once(" via ") {
        Some((text, via)) => Ok((text, Some(parse_store(via)?))),
        None => Ok((text, None)),
    }
}

/// Parses the arguments of a client command, such as `color = red via S1`.
fn parse_submit(name: &str, text: &str) -> Result<Verb, String> {
    let (text, via) = match text.split_once(" via ") {
        Some((text, via)) => (text, parse_any_of(via)?),
        None => (text, Vec::new()),
    };
    let has_value = matches!(name, "put" | "append");
    let (key, value) = match text.split_once('=') {
        Some((key, value)) if has_value => (key.trim(), value.trim().to_owned()),
        None if !has_value => (text.trim(), String::new()),
        _ => return Err("expected put KEY = VALUE or get KEY".to_owned()),
    };
    if key.is_empty() {
        return Err("the key is missing".to_owned());
    }
    let key = key.to_owned();
    let command = match name {
        "put" => Command::put(key, value),
        "append" => Command::Append { key: key.into(), value: value.into() },
        "delete" => Command::delete(key),
        "follower-get" => Command::get(key).with_consistency(Consistency::Linearizable),
        "stale-get" => Command::get(key).with_consistency(Consistency::Stale),
        _ => Command::get(key),
    };
    Ok(Verb::Submit(command, via))
}

/// Parses `R1 to S3 S4 S5 via S1`.
fn parse_joint_change(text: &str) -> Result<Verb, String> {
    let (id, voters) = text.split_once(" to ").ok_or("expected change R1 to S3 S4")?;
    let (voters, via) = split_via(voters)?;
    let region = parse_region(id)?;
    Ok(Verb::ChangeJointly(region, parse_stores(voters)?, via))
}

/// Parses `S1 -> S2: latency_ms_max = 300, loss_permille = 100`.
fn parse_link_plan(text: &str) -> Result<Verb, String> {
    let (on, settings) = text.split_once(':').unwrap_or((text, ""));
    let settings = settings.split(',').filter(|item| !item.trim().is_empty());
    let read = |item: &str| {
        let (name, value) = item.split_once('=').ok_or("expected NAME = VALUE")?;
        let name = name.trim();
        match LINK_SETTINGS.iter().position(|(known, _)| *known == name) {
            Some(index) => Ok((index, parse_number(value)?)),
            None => Err(format!("unknown link setting {name:?}")),
        }
    };
    let settings = settings.map(read).collect::<Result<_, String>>()?;
    Ok(Verb::Link(parse_links(on)?, settings))
}

/// The name of a per-link setting and an accessor for its `LinkPlan` field.
type LinkSetting = (&'static str, fn(&mut LinkPlan) -> &mut u64);

pub(crate) const LINK_SETTINGS: [LinkSetting; 6] = [
    ("latency_ms_min", |plan| &mut plan.latency_ms_min),
    ("latency_ms_max", |plan| &mut plan.latency_ms_max),
    ("loss_permille", |plan| &mut plan.loss_permille),
    ("duplicate_permille", |plan| &mut plan.duplicate_permille),
    ("reorder_permille", |plan| &mut plan.reorder_permille),
    ("bytes_per_ms", |plan| &mut plan.bytes_per_ms),
];

/// Parses `per_second = 50, keys = 1`, `off`, or an empty string for the default workload.
fn parse_workload(text: &str) -> Result<Option<Workload>, String> {
    if text == "off" {
        return Ok(None);
    }
    let mut workload = Workload::default();
    for item in text.split(',').filter(|item| !item.trim().is_empty()) {
        let (name, value) = item.split_once('=').ok_or("expected workload per_second = 50")?;
        let name = name.trim();
        let parameter = WORKLOAD_PARAMETERS.iter().find(|known| known.name == name);
        let parameter = parameter.ok_or_else(|| format!("unknown workload setting {name:?}"))?;
        *(parameter.place)(&mut workload) = u32::try_from(parse_number(value)?).unwrap_or(u32::MAX);
    }
    match workload.invalid_parameter() {
        Some(parameter) => {
            let (min, max) = parameter.range();
            Err(format!("{} must be {min} to {max}", parameter.name))
        }
        None => Ok(Some(workload)),
    }
}

/// Parses `election_ticks = 10`.
fn parse_set(text: &str) -> Result<Action, String> {
    let (name, value) = text.split_once('=').ok_or("expected set NAME = 10")?;
    let name = name.trim().to_owned();
    parse_number(value).map(|value| Action::Set { name, value })
}

impl Instruction {
    /// Converts the instruction to actions, based on the cluster state in `frame`. The result is
    /// empty if the instruction has no target yet, for example when no matching message is in
    /// flight.
    #[must_use]
    pub fn actions(&self, frame: &Frame) -> Vec<Action> {
        self.resolve(frame).unwrap_or_default()
    }

    fn resolve(&self, frame: &Frame) -> Option<Vec<Action>> {
        let region = frame.region.id;
        let operator = |request| Action::Operator { request };
        let admin = |store, command| admin_action(store, region, command);
        let action = match self.verb {
            Verb::Act(ref actions) => return Some(actions.clone()),
            Verb::Link(ref ways, ref settings) => {
                return Some(build_link_actions(frame, ways, settings));
            }
            Verb::Messages(action, from, to) => {
                return Some(build_message_actions(frame, action, (from, to)));
            }
            Verb::Admin(store, ref command) => admin(store, command.clone()),
            Verb::Transfer(to, Some(StoreId::SCHEDULER)) => {
                operator(OperatorRequest::TransferLeader { region, to })
            }
            Verb::Transfer(store, via) => {
                let to = frame.region.peer_on(store)?.id;
                admin(via.unwrap_or(store), AdminCommand::TransferLeader { to })
            }
            Verb::Submit(ref command, ref via) => {
                Action::Submit { command: command.clone(), via: pick_target_store(frame, via)? }
            }
            Verb::Split(ref key) => {
                let key = key.clone().map(Into::into);
                operator(OperatorRequest::Split { region, key })
            }
            Verb::Change(is_new, store, StoreId::SCHEDULER) => operator(match is_new {
                true => OperatorRequest::AddPeer { region, store },
                false => OperatorRequest::RemovePeer { region, store },
            }),
            Verb::Change(true, store, via) => admin(via, AdminCommand::AddVoter { store }),
            Verb::Change(false, store, via) => {
                let peer = frame.region.peer_on(store)?;
                admin(via, AdminCommand::Step(OperatorStep::RemovePeer { peer }))
            }
            Verb::ChangeJointly(id, ref voters, via) => {
                let known = frame.regions.iter().find(|item| item.region.id == id)?;
                let (store, voters) = (via.or(known.leader)?, voters.clone());
                admin_action(store, id, AdminCommand::ChangeVoters { voters })
            }
            Verb::Clog(clogged, from, to) => {
                let plan = clogged.then(|| LinkPlan {
                    clogged: true,
                    ..LinkPlan::from_settings(&frame.settings)
                });
                Action::Link { from, to, plan }
            }
        };
        Some(vec![action])
    }
}

const fn admin_action(store: StoreId, region: RegionId, command: AdminCommand) -> Action {
    let request = AdminRequest { region, command };
    Action::Admin { store, request }
}

/// Parses `R1 into R2`, which goes to the scheduler, or `R1 into R2 via S1`.
fn parse_merge(text: &str) -> Result<Action, String> {
    let (regions, via) = text.split_once(" via ").unwrap_or((text, "scheduler"));
    let (region, target) =
        regions.split_once(" into ").ok_or("expected two regions, as in R1 into R2")?;
    let (region, target) = (parse_region(region)?, parse_region(target)?);
    Ok(match parse_store(via)? {
        StoreId::SCHEDULER => {
            Action::Operator { request: OperatorRequest::Merge { region, target } }
        }
        store => {
            let command = AdminCommand::Step(OperatorStep::Merge { target });
            admin_action(store, region, command)
        }
    })
}

fn build_link_actions(
    frame: &Frame,
    ways: &[(StoreId, StoreId)],
    settings: &[(usize, u64)],
) -> Vec<Action> {
    let mut plan = LinkPlan::from_settings(&frame.settings);
    for &(index, value) in settings {
        let (_, place) = LINK_SETTINGS[index];
        *place(&mut plan) = value;
    }
    let plan = (!settings.is_empty()).then_some(plan);
    let action = |&(from, to): &(StoreId, StoreId)| Action::Link { from, to, plan };
    ways.iter().map(action).collect()
}

/// Picks the store in `via` to send a request to. If `via` is empty, returns `Some(None)`, which
/// lets the client choose. If it has one store, returns that store. If it has several, returns the
/// leader among them, or `None` if there is none.
fn pick_target_store(frame: &Frame, via: &[StoreId]) -> Option<Option<StoreId>> {
    match via {
        [] => Some(None),
        [only] => Some(Some(*only)),
        several => {
            let stores = frame.stores.iter();
            let leading = stores.filter(|store| is_leading(store) && several.contains(&store.id));
            Some(Some(leading.max_by_key(|store| store.term)?.id))
        }
    }
}

fn build_message_actions(
    frame: &Frame,
    action: MessageAction,
    (from, to): (StoreId, StoreId),
) -> Vec<Action> {
    let is_held = matches!(action, MessageAction::Release);
    let between = frame.messages.iter().filter(|message| {
        let is_on_link = message.from == from && message.to == to;
        is_on_link && message.held.is_some() == is_held
    });
    let handle = |message: &types::frame::MessageFrame| Action::Message {
        id: message.id,
        duplicate: message.duplicate,
        action,
    };
    between.map(handle).collect()
}
