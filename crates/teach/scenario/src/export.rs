//! Exports a recorded run as a scenario file that an author can edit.
//!
//! The run is replayed while the lines are generated. A line is emitted only if parsing it yields
//! exactly the recorded actions.

use cluster::{ExternalInput, Recording, RuleRegistries, SavedCluster, Segment};
use frames::{
    Frame,
    action::{Action, MessageAction},
    workload::{WORKLOAD_PARAMETERS, Workload},
};
use toml_writer::{ToTomlValue, TomlStringBuilder};
use types::{
    id::StoreId,
    link::LinkPlan,
    scheduler::{OperatorRequest, OperatorStep},
    settings::{Settings, TABLE},
    store::{AdminCommand, AdminRequest, Command, Region},
    time::VirtualTime,
};

use crate::{
    Line, Run,
    instruction::{LINK_SETTINGS, STORE_VERBS},
};

/// The header of every exported file.
const HEADER: &str = r#"# For the format, see docs/reference/scenarios.md.
# To turn this file into a challenge, uncomment and edit these lines:
# title = "Week 5"
# caption = "Make S2 or S3 the leader."
# goal = "leads(S2) or leads(S3)"
# allow = "crash restart partition"
"#;

/// A recorded action, and its time relative to the start of the segment.
struct TimedAction<'a> {
    at: VirtualTime,
    action: &'a Action,
}

/// Exports the recording's last segment as a scenario. Actions that the scenario language cannot
/// express are written as comments.
///
/// # Panics
///
/// Panics if the recording's settings are invalid. Decoded recordings always have valid settings.
#[must_use]
pub fn export_recording(recording: &Recording, rule_registries: RuleRegistries) -> String {
    let mut text = String::from(HEADER);
    let Some(segment) = recording.segments.last() else {
        return text;
    };
    let settings = segment.saved.settings;
    if segment.saved != SavedCluster::fresh(settings, None) {
        text.push_str(
            "# A scenario starts with a new cluster, but this run resumed a saved one.\n\
             # To get the same run, start a new cluster in the page and record again.\n",
        );
    }
    write_settings(&mut text, settings);
    let mut run = Run::new(settings, rule_registries);
    write_script(&mut text, segment, &mut run);
    if run.sim_mut().conductor().run_hash() != segment.end.run_hash {
        text.push_str(
            "# This run differs from the recorded one, for example because a store was late.\n\
             # Replace the fixed delays with conditions such as leads(S1).\n",
        );
    }
    text
}

/// Writes the `before` script, and performs the recorded actions on `run`.
fn write_script(text: &mut String, segment: &Segment, run: &mut Run) {
    let since_start = |now: VirtualTime| VirtualTime::new(now.since(segment.saved.now));
    let actions: Vec<TimedAction<'_>> = segment
        .inputs
        .iter()
        .filter_map(|recorded| match &recorded.input {
            ExternalInput::Act(action) => {
                Some(TimedAction { at: since_start(recorded.at.now), action })
            }
            _ => None,
        })
        .collect();
    text.push_str("before = [\n");
    let mut remaining = &actions[..];
    while let Some(first) = remaining.first() {
        emit_run_until(text, run, first.at);
        let count = if let Some((line, count)) = find_reproducing_line(remaining, &run.frame()) {
            push_line(text, &line);
            count
        } else {
            let description = describe_unsupported(first.action);
            text.push_str(&format!("  # Not supported in scenarios: {description}\n"));
            1
        };
        let (written, rest) = remaining.split_at(count);
        for timed in written {
            // The action may be rejected if this run has diverged from the recording.
            drop(run.sim_mut().act(timed.action.clone()));
        }
        remaining = rest;
    }
    emit_run_until(text, run, since_start(segment.end.now));
    text.push_str("]\n");
}

/// Writes the settings that differ from the defaults.
fn write_settings(text: &mut String, settings: Settings) {
    for spec in TABLE {
        let value = spec.get(&settings);
        if value != spec.get(&Settings::default()) {
            let value = match spec.option_names() {
                [] => value.to_string(),
                _ => toml_string(&spec.format(value)),
            };
            text.push_str(&format!("settings.{} = {value}\n", spec.name));
        }
    }
}

/// Advances the run to `until` and emits the corresponding `run` line.
fn emit_run_until(text: &mut String, run: &mut Run, until: VirtualTime) {
    let us = until.since(run.sim_mut().conductor().now());
    if us == 0 {
        return;
    }
    push_line(text, &Line::Run(us).text());
    run.sim_mut().run_until(until);
}

fn push_line(text: &mut String, line: &str) {
    text.push_str(&format!("  {},\n", toml_string(line)));
}

/// Formats `line` as a TOML string.
fn toml_string(line: &str) -> String {
    TomlStringBuilder::new(line).as_basic().to_toml_value()
}

/// Returns a line that reproduces a prefix of `actions`, and the length of that prefix.
fn find_reproducing_line(actions: &[TimedAction<'_>], frame: &Frame) -> Option<(String, usize)> {
    let first = actions.first()?;
    let Ok(Line::Do(instruction)) = Line::try_from(format_action(first.action, frame)?) else {
        return None;
    };
    let resolved = instruction.actions(frame);
    let recorded = actions
        .iter()
        .take_while(|timed| timed.at == first.at)
        .take(resolved.len())
        .map(|timed| timed.action);
    let is_reproduced = !resolved.is_empty() && recorded.eq(&resolved);
    is_reproduced.then_some((instruction.text, resolved.len()))
}

/// Formats an action as a scenario line. If the scenario language cannot express the action,
/// returns only its name and target store.
#[must_use]
pub fn action_to_line(action: &Action, frame: &Frame) -> String {
    format_action(action, frame).unwrap_or_else(|| {
        let kind: &str = action.into();
        let store = action.store().map(|store| format!(" {}", store_name(store)));
        format!("{kind}{}", store.unwrap_or_default())
    })
}

/// Returns a candidate line for `action`. It may not reproduce the action exactly.
fn format_action(action: &Action, frame: &Frame) -> Option<String> {
    if let Some(store) = action.store()
        && let Some((verb, _)) = STORE_VERBS.iter().find(|(_, make)| make(store) == *action)
    {
        return Some(format!("{verb} {}", store_name(store)));
    }
    Some(match action {
        Action::Partition { groups } => {
            let groups: Vec<String> = groups.iter().map(|group| format_stores(group)).collect();
            format!("partition {}", groups.join(" | "))
        }
        Action::Heal => "heal".to_owned(),
        Action::Submit { command, via } => {
            let via = via.map(|via| format!(" via {}", store_name(via)));
            format!("{}{}", format_command(command)?, via.unwrap_or_default())
        }
        Action::Set { name, value } => format!("set {name} = {value}"),
        Action::Block { ways } if ways.is_empty() => "unblock".to_owned(),
        Action::Block { ways } => {
            let ways: Vec<String> = ways.iter().map(|&(from, to)| format_link(from, to)).collect();
            format!("block {}", ways.join(", "))
        }
        Action::Admin { store, request } => format_admin(request, *store, &frame.region)?,
        Action::Operator { request } => format_operator(request)?,
        Action::Link { from, to, plan } => {
            let link = format_link(*from, *to);
            match plan {
                Some(plan) if plan.clogged => format!("clog {link}"),
                Some(plan) => format!("link {link}: {}", format_link_overrides(*plan, frame)),
                None => format!("link {link}"),
            }
        }
        Action::Message { id, action, .. } => {
            let verb = match action {
                MessageAction::Hold => "hold",
                MessageAction::Release => "release",
                MessageAction::Drop => "drop",
                MessageAction::Delay { .. } | MessageAction::Double => return None,
            };
            let message = frame.messages.iter().find(|message| message.id == *id)?;
            format!("{verb} {}", format_link(message.from, message.to))
        }
        Action::Rule { store, name: None } => format!("correct {}", store_name(*store)),
        Action::Rule { store, name: Some(bug) } => {
            format!("inject {bug} into {}", store_name(*store))
        }
        Action::Workload(workload) => format!("workload {}", format_workload(*workload)),
        Action::Recover { region } => format!("recover {region}"),
        Action::AddStore => "add-store".to_owned(),
        Action::ForgetRoutes => "clear-route-cache".to_owned(),
        _ => return None,
    })
}

fn store_name(store: StoreId) -> String {
    match store {
        StoreId::SCHEDULER => "scheduler".to_owned(),
        store => store.to_string(),
    }
}

fn format_operator(request: &OperatorRequest) -> Option<String> {
    Some(match request {
        OperatorRequest::AddPeer { store, .. } => {
            format!("add {} via scheduler", store_name(*store))
        }
        OperatorRequest::RemovePeer { store, .. } => {
            format!("remove {} via scheduler", store_name(*store))
        }
        OperatorRequest::TransferLeader { to, .. } => {
            format!("transfer {} via scheduler", store_name(*to))
        }
        OperatorRequest::Merge { region, target } => format!("merge {region} into {target}"),
        OperatorRequest::Split { key: None, .. } => "split".to_owned(),
        OperatorRequest::Split { key: Some(key), .. } => format!("split {}", as_utf8(key)?),
        _ => return None,
    })
}

fn format_stores(stores: &[StoreId]) -> String {
    stores.iter().copied().map(store_name).collect::<Vec<_>>().join(" ")
}

fn format_link(from: StoreId, to: StoreId) -> String {
    format!("{} -> {}", store_name(from), store_name(to))
}

/// Formats the link settings that differ from the cluster's.
fn format_link_overrides(mut plan: LinkPlan, frame: &Frame) -> String {
    let mut default = LinkPlan::from_settings(&frame.settings);
    let mut overrides = Vec::new();
    for setting in &LINK_SETTINGS {
        let value = *(setting.field)(&mut plan);
        if value != *(setting.field)(&mut default) {
            overrides.push(format!("{} = {value}", setting.name));
        }
    }
    overrides.join(", ")
}

fn format_workload(workload: Option<Workload>) -> String {
    let Some(workload) = workload else {
        return "off".to_owned();
    };
    WORKLOAD_PARAMETERS
        .map(|parameter| format!("{} = {}", parameter.name, parameter.get(workload)))
        .join(", ")
}

fn as_utf8(bytes: &[u8]) -> Option<&str> {
    std::str::from_utf8(bytes).ok()
}

/// Formats a client command.
fn format_command(command: &Command) -> Option<String> {
    Some(match command {
        Command::Put { key, value, .. } => format!("put {} = {}", as_utf8(key)?, as_utf8(value)?),
        Command::Append { key, value } => format!("append {} = {}", as_utf8(key)?, as_utf8(value)?),
        Command::Delete { key, .. } => format!("delete {}", as_utf8(key)?),
        Command::Get { key, .. } => format!("get {}", as_utf8(key)?),
        Command::ReplicaRead { consistency, .. } => {
            format!("{}-{}", consistency.name(), format_command(&command.plain())?)
        }
        _ => return None,
    })
}

fn format_admin(request: &AdminRequest, store: StoreId, region: &Region) -> Option<String> {
    Some(match &request.command {
        AdminCommand::ChangeVoters { voters } => {
            format!("change {} to {} via {store}", request.region, format_stores(voters))
        }
        AdminCommand::Campaign => format!("campaign {store}"),
        AdminCommand::CompactLog { .. } => format!("compact {store}"),
        AdminCommand::TransferLeader { to } => {
            format!("transfer {} via {store}", region.peer(*to)?.store)
        }
        AdminCommand::AddVoter { store: on } => format!("add {on} via {store}"),
        AdminCommand::Step(OperatorStep::RemovePeer { peer }) => {
            format!("remove {} via {store}", peer.store)
        }
        AdminCommand::Step(OperatorStep::Merge { target }) => {
            format!("merge {} into {target} via {store}", request.region)
        }
        AdminCommand::Step(OperatorStep::Split { key: Some(key) }) => {
            format!("split {} via {store}", as_utf8(key)?)
        }
        _ => return None,
    })
}

/// Describes an action that has no scenario syntax.
const fn describe_unsupported(action: &Action) -> &'static str {
    match action {
        Action::RemoveStore { .. } => "a store was removed",
        Action::Wipe { .. } => "a disk was wiped",
        Action::CorruptRow { .. } => "a row was corrupted on a disk",
        Action::Drift { .. } => "a clock's speed was changed",
        Action::Link { .. } => "a link's settings were changed",
        Action::Message { .. } => "an action on an individual message",
        Action::Submit { .. } => "an unsupported client operation",
        Action::Admin { .. } | Action::Operator { .. } => {
            "an uncommon command, or one for another region"
        }
        _ => "another action",
    }
}
