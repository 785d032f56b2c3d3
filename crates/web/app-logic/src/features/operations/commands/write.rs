//! The command that writes a value with one click.

use frames::{action::Action, permission::Permission};
use types::store::{Command, Region};

use crate::{
    Model, Msg,
    cluster::split_keys::default_split_key,
    commands::{Definition, DisabledReason, StoreCommand},
    features::stage::{NetworkMsg, Pick, Tool},
};

/// The keys that successive writes use.
const KEYS: &str = "xyzabcdefghijklmnopqrstuvw";

pub(crate) static CLIENT_COMMANDS: &[&Definition] = &[&WRITE];

/// Puts `x = 1`, then `y = 2`, and so on. With several leaders, asks for one first.
pub static WRITE: Definition = Definition {
    id: "write",
    allowed_by: Some(Permission::Client),
    icon: "append",
    label: "operation-write",
    ..Definition::new(|model, ()| {
        if model.cluster().leaders().count() > 1 {
            return Ok(NetworkMsg::SelectTool(Tool::Pick(Pick::Write)).into());
        }
        Ok(Msg::Act(Action::Submit { command: next_write(model)?, via: None }))
    })
};

/// Sends the next write to one of several stores that act as the leader.
pub static WRITE_TO: StoreCommand = StoreCommand {
    id: "write-to",
    allowed_by: Some(Permission::Client),
    icon: "append",
    label: "operation-write",
    ..Definition::new(|model, store| {
        if !model.cluster().leaders().any(|leader| leader.id == store) {
            return Err(DisabledReason::NotLeader);
        }
        Ok(Msg::Act(Action::Submit { command: next_write(model)?, via: Some(store) }))
    })
};

fn next_write(model: &Model) -> Result<Command, DisabledReason> {
    let number = next_number(model);
    Ok(Command::put(key(model.cluster().shown_region()?, number), number.to_string()))
}

/// The number after the value of the latest put, or 1 if there is no such number.
fn next_number(model: &Model) -> usize {
    let pending = model.cluster().find_pending_action(|action| match action {
        Action::Submit { command, .. } => number_in(command),
        _ => None,
    });
    let submitted = || {
        let operations = &model.session.frame.as_ref()?.operations;
        operations.iter().rev().find_map(|operation| number_in(&operation.command))
    };
    pending.or_else(submitted).map_or(1, |number| usize::from(number) + 1)
}

fn number_in(command: &Command) -> Option<u16> {
    match command {
        Command::Put { value, .. } => str::from_utf8(value).ok()?.parse().ok(),
        _ => None,
    }
}

/// A key in `region`, so that the write appears in the logs that the user is looking at.
fn key(region: &Region, number: usize) -> String {
    let keys: Vec<String> =
        KEYS.chars().map(String::from).filter(|key| region.contains(key.as_bytes())).collect();
    if keys.is_empty() {
        return Some(default_split_key(region))
            .filter(|key| !key.is_empty())
            .unwrap_or_else(|| "x".to_owned());
    }
    keys[(number - 1) % keys.len()].clone()
}
