//! The command that writes a value with one click.

use frames::{action::Action, permission::Permission};
use i18n::key;
use types::store::{Command, Region};

use crate::{
    Msg, Page,
    cluster::split_keys::default_split_key,
    commands::{Definition, DisabledReason, StoreCommand},
    features::stage::{Pick, StageMsg, Tool},
};

/// The keys that successive writes use. They are spread over the alphabet, so that a split divides
/// them, and some repeat, so that the data stays smaller than the log.
const KEYS: &str = "xamxtaepmcwhrkz";

pub(crate) static CLIENT_COMMANDS: &[&Definition] = &[&WRITE];

/// Puts `x = 1`, `a = 2` and `m = 3`, overwrites `x`, and so on. With several leaders, asks for one
/// first.
pub static WRITE: Definition = Definition {
    id: "write",
    shortcut: "W",
    allowed_by: Some(Permission::Client),
    icon: "append",
    label: key!("operation-write"),
    ..Definition::new(|page, ()| {
        if page.cluster().leaders().count() > 1 {
            return Ok(StageMsg::SelectTool(Tool::Pick(Pick::Write)).into());
        }
        Ok(Msg::Act(Action::Submit { command: next_write(page, 0)?, via: None }))
    })
};

/// Sends the next write to one of several stores that act as the leader.
pub static WRITE_TO: StoreCommand = StoreCommand {
    id: "write-to",
    allowed_by: Some(Permission::Client),
    icon: "append",
    label: key!("operation-write"),
    ..Definition::new(|page, store| {
        if !page.cluster().leaders().any(|leader| leader.id == store) {
            return Err(DisabledReason::NotLeader);
        }
        Ok(Msg::Act(Action::Submit { command: next_write(page, 0)?, via: Some(store) }))
    })
};

/// The write that follows after `skipped` others.
pub(crate) fn next_write(page: &Page, skipped: usize) -> Result<Command, DisabledReason> {
    let number = next_number(page) + skipped;
    Ok(Command::put(key(page.cluster().shown_region()?, number), number.to_string()))
}

/// The number after the value of the latest put, or 1 if there is no such number.
fn next_number(page: &Page) -> usize {
    let pending = page.cluster().find_pending_action(|action| match action {
        Action::Submit { command, .. } => number_in(command),
        _ => None,
    });
    let submitted = || {
        let operations = &page.session.frame()?.operations;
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

#[cfg(test)]
mod tests {
    use types::raft::Role;

    use super::*;
    use crate::{
        commands::tests::open_page,
        fixtures::frame,
        testing::{dispatch, receive_frame},
    };

    #[test]
    fn choice_of_leader_closes_once_only_one_is_left() {
        let mut two_leaders = frame(1_000);
        two_leaders.stores[1].role = Role::Leader;
        let mut page = open_page(two_leaders.clone());
        dispatch(&mut page, Msg::Run(WRITE.command()));
        receive_frame(&mut page, two_leaders);
        assert_eq!(page.stage.partition.tool, Tool::Pick(Pick::Write));
        receive_frame(&mut page, frame(2_000));
        assert_eq!(page.stage.partition.tool, Tool::Select);
    }

    #[test]
    fn first_writes_spread_out_and_overwrite() {
        let keys = [1, 2, 3, 4].map(|number| key(&frame(0).region, number));
        assert_eq!(keys, ["x", "a", "m", "x"]);
    }

    #[test]
    fn write_stays_in_displayed_region() {
        for (start, end) in [("", "m"), ("m", ""), ("n", "o")] {
            let region = Region { start: start.into(), end: end.into(), ..frame(0).region };
            assert!((1..30).all(|number| region.contains(key(&region, number).as_bytes())));
        }
    }
}
