//! The client of a TinyKV: the user's operations and their results.

use i18n::{
    Arg,
    format::{clip, seconds, shown},
};
use lab::{COMMAND_MAX, DiskRow, Operation, OperationEnd, Outcome, Program};
use lab_protocol::view::{self, Client, Panel, Text};
use types::{action::Action, store::Command};

use super::{server_name, t, tr};
use crate::{rows::shown_value, state::Shown};

/// Maximum operations listed, and maximum characters shown per result.
const OPERATIONS_SHOWN: usize = 50;
const RESULT_SHOWN: usize = 2_000;
/// Go prints at most this many lines after the message of a panic.
const LAST_LINES: usize = 300;

/// `None` unless the stage shows stores that the user can control.
pub(super) fn client(program: &Program, shown: &Shown) -> Option<Panel> {
    let stores = shown.stores.stores();
    let can_act = program.hand && !stores.is_empty();
    let now = shown.stage_us.filter(|_| can_act)?;
    let all = shown.stores.operations.iter().rev();
    let begun = all.filter(|one| one.begun_us <= now).take(OPERATIONS_SHOWN);
    Some(Panel::Client(Client {
        panic: panic_line(shown, now),
        stores,
        input_max: COMMAND_MAX as u32,
        operations: begun.map(|one| operation(one, now)).collect(),
    }))
}

/// The panic or fatal error line, if the program crashed after the user's actions.
fn panic_line(shown: &Shown, now: u64) -> Option<String> {
    let is_end = |line: &str| line.starts_with("panic: ") || line.starts_with("fatal error: ");
    let lines = shown.output.iter().rev().take(LAST_LINES);
    let mut lines = lines.filter(|(us, _)| shown.is_by_hand && *us <= now);
    lines.find_map(|(_, line)| is_end(line).then(|| line.clone()))
}

/// The state of an operation at a moment.
fn operation(one: &Operation, now: u64) -> view::Operation {
    let end = one.end.as_ref().filter(|end| end.us <= now);
    let (state, key) = match end.map(|end| end.outcome) {
        None => ("open", "stores-open"),
        Some(Outcome::Done) => ("done", "stores-done"),
        Some(Outcome::Unknown) => ("unknown", "stores-unknown"),
        Some(_) => ("failed", "stores-failed"),
    };
    let mut details: Vec<Text> = vec![format!("{} s", seconds(one.begun_us)).into()];
    let sent = one.sendings.partition_point(|(us, _)| *us <= now);
    if let Some((_, store)) = one.sendings[..sent].last() {
        let store = server_name(*store).into();
        details.push(tr(
            "stores-sent",
            [("store", store), ("count", sent.into())],
        ));
    }
    details.push(match end {
        Some(end) => format!("{} ms", end.us.saturating_sub(one.begun_us) / 1_000).into(),
        None => t("stores-needs-time"),
    });
    view::Operation {
        action: one.action.clone(),
        state: state.into(),
        state_label: t(key),
        result: end.and_then(|end| result(&one.action, end)),
        has_value: end.is_some_and(|end| !end.rows.is_empty()),
        details: Arg::join("pair-dot", details),
    }
}

/// What was read, or why the operation failed. `None` for a successful write.
fn result(action: &Action, end: &OperationEnd) -> Option<Text> {
    let command = match action {
        Action::Submit { command, .. } => Some(command),
        _ => None,
    };
    let clipped = |text: &str| Text::from(clip(text, RESULT_SHOWN));
    let rows = |show: fn(&DiskRow) -> String| match end.rows.is_empty() {
        true => t("stores-no-value"),
        false => clipped(&end.rows.iter().map(show).collect::<Vec<_>>().join(", ")),
    };
    Some(match (end.outcome, command) {
        (Outcome::Done, Some(Command::Get { .. })) => rows(shown_value),
        (Outcome::Done, Some(Command::Scan { .. })) => {
            rows(|row| format!("{} = {}", shown(&row.key), shown_value(row)))
        }
        (Outcome::Done, _) => return None,
        (Outcome::Refused, _) => tr("stores-refused", [("error", clipped(&end.error))]),
        (Outcome::Unknown, Some(_)) => t("stores-no-reply"),
        (Outcome::Unknown, None) => t("stores-no-effect"),
        (Outcome::Malformed, _) => t("stores-malformed"),
        (Outcome::NoPeer, _) => t("stores-no-peer"),
        (Outcome::Down, _) => t("stores-down"),
        (Outcome::NoLeader, _) => t("stores-no-leader"),
        (Outcome::NoKeys, _) => t("stores-no-keys"),
        (Outcome::NoEntries, _) => t("stores-no-entries"),
    })
}
