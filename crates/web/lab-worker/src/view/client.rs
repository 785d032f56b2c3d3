//! The TinyKV client panel, which lists the user's operations and their results.

use frames::action::Action;
use i18n::{
    Arg,
    format::{display_bytes, format_seconds, truncate},
    key, message,
};
use lab::{DiskRow, MAX_COMMAND_LEN, Operation, OperationEnd, OperationOutcome, Program};
use lab_protocol::view::{self, Client, Panel, Text};
use types::store::Command;

use super::{server_name, t};
use crate::{rows::format_value, state::ShownRun};

/// Maximum operations listed, and maximum characters shown per result.
const MAX_OPERATIONS_SHOWN: usize = 50;
const MAX_RESULT_CHARS: usize = 2_000;
/// Number of trailing output lines that are searched for a panic message.
const PANIC_SEARCH_LINES: usize = 300;

/// Builds the client panel. Returns `None` unless the run has stores that the user can control.
pub(super) fn client_panel(program: &Program, shown: &ShownRun) -> Option<Panel> {
    let stores = shown.stores.stores();
    if !program.is_interactive || stores.is_empty() {
        return None;
    }
    let now = shown.stage_us?;
    let operations = shown
        .stores
        .operations
        .iter()
        .rev()
        .filter(|operation| operation.started_us <= now)
        .take(MAX_OPERATIONS_SHOWN)
        .map(|operation| operation_view(operation, now))
        .collect();
    Some(Panel::Client(Client {
        panic: panic_line(shown, now),
        stores,
        max_input_len: MAX_COMMAND_LEN as u32,
        operations,
    }))
}

/// The panic or fatal error line, if the program crashed after the user's actions.
fn panic_line(shown: &ShownRun, now: u64) -> Option<String> {
    if !shown.is_taken_over {
        return None;
    }
    shown
        .output
        .iter()
        .rev()
        .take(PANIC_SEARCH_LINES)
        .filter(|(us, _)| *us <= now)
        .find(|(_, line)| line.starts_with("panic: ") || line.starts_with("fatal error: "))
        .map(|(_, line)| line.clone())
}

/// Builds the view of an operation as of time `now`.
fn operation_view(operation: &Operation, now: u64) -> view::Operation {
    let end = operation.end.as_ref().filter(|end| end.us <= now);
    let (state, key) = match end.map(|end| end.outcome) {
        None => ("open", key!("stores-open")),
        Some(OperationOutcome::Done) => ("done", key!("stores-done")),
        Some(OperationOutcome::Unknown) => ("unknown", key!("stores-unknown")),
        Some(_) => ("failed", key!("stores-failed")),
    };
    let mut details: Vec<Text> = vec![format!("{} s", format_seconds(operation.started_us)).into()];
    let sent = operation.attempts.partition_point(|(us, _)| *us <= now);
    if let Some((_, store)) = operation.attempts[..sent].last() {
        let store = server_name(*store);
        details.push(t(message!("stores-sent", store, count = sent)));
    }
    details.push(match end {
        Some(end) => format!("{} ms", end.us.saturating_sub(operation.started_us) / 1_000).into(),
        None => t(key!("stores-needs-time")),
    });
    view::Operation {
        action: operation.action.clone(),
        state: state.into(),
        state_label: t(key),
        result: end.and_then(|end| format_result(&operation.action, end)),
        has_value: end.is_some_and(|end| !end.rows.is_empty()),
        details: Arg::join(key!("pair-dot"), details),
    }
}

/// Formats the values that an operation read, or the reason why it failed. Returns `None` if the
/// operation succeeded and was not a read.
fn format_result(action: &Action, end: &OperationEnd) -> Option<Text> {
    let command = match action {
        Action::Submit { command, .. } => Some(command),
        _ => None,
    };
    let clipped = |text: &str| Text::from(truncate(text, MAX_RESULT_CHARS));
    let rows = |show: fn(&DiskRow) -> String| {
        if end.rows.is_empty() {
            t(key!("stores-no-value"))
        } else {
            clipped(&end.rows.iter().map(show).collect::<Vec<_>>().join(", "))
        }
    };
    Some(match (end.outcome, command) {
        (OperationOutcome::Done, Some(Command::Get { .. })) => rows(format_value),
        (OperationOutcome::Done, Some(Command::Scan { .. })) => {
            rows(|row| format!("{} = {}", display_bytes(&row.key), format_value(row)))
        }
        (OperationOutcome::Done, _) => return None,
        (OperationOutcome::Refused, _) => {
            t(message!("stores-refused", error = clipped(&end.error)))
        }
        (OperationOutcome::Unknown, Some(_)) => t(key!("stores-no-reply")),
        (OperationOutcome::Unknown, None) => t(key!("stores-no-effect")),
        (OperationOutcome::Malformed, _) => t(key!("stores-malformed")),
        (OperationOutcome::NoPeer, _) => t(key!("stores-no-peer")),
        (OperationOutcome::Down, _) => t(key!("stores-down")),
        (OperationOutcome::NoLeader, _) => t(key!("stores-no-leader")),
        (OperationOutcome::NoKeys, _) => t(key!("stores-no-keys")),
        (OperationOutcome::NoEntries, _) => t(key!("stores-no-entries")),
    })
}
