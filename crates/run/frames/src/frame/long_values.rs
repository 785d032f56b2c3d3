//! Keeps frames small. Each lists the newest operations, and a value can have a megabyte.

use bytes::Bytes;
use types::store::{Command, CommandResult};

use super::{Frame, OperationState};
use crate::action::Action;

/// The length of a value in a frame for the page, which shows much less of it.
pub const MAX_FRAME_VALUE_BYTES: usize = 4_096;

impl Frame {
    /// Keeps only the beginning of each long value. Call this before sending a frame to the page.
    #[must_use]
    pub fn with_short_values(mut self) -> Self {
        for operation in &mut self.operations {
            shorten_command(&mut operation.command);
            if let OperationState::Done { result, .. } = &mut operation.state {
                shorten_result(result);
            }
        }
        if let Some(Action::Submit { command, .. }) =
            self.latest_action.as_mut().map(|latest| &mut latest.action)
        {
            shorten_command(command);
        }
        self
    }
}

/// Turns `command` into what [`Frame::with_short_values`] shows of it.
pub fn shorten_command(command: &mut Command) {
    match command {
        Command::Put { value, .. } | Command::Append { value, .. } => shorten(value),
        Command::CompareAndSet { expected, new, .. } => {
            expected.iter_mut().chain([new]).for_each(shorten);
        }
        Command::Batch { changes } => {
            changes.iter_mut().filter_map(|change| change.value.as_mut()).for_each(shorten);
        }
        Command::Get { .. }
        | Command::Delete { .. }
        | Command::Scan { .. }
        | Command::ReplicaRead { .. } => {}
    }
}

fn shorten_result(result: &mut CommandResult) {
    match result {
        CommandResult::Get { value } | CommandResult::CompareAndSet { found: value, .. } => {
            value.iter_mut().for_each(shorten);
        }
        CommandResult::Scan { pairs } => pairs.iter_mut().for_each(|(_, value)| shorten(value)),
        CommandResult::Put
        | CommandResult::Delete
        | CommandResult::Append
        | CommandResult::Batch => {}
    }
}

fn shorten(value: &mut Bytes) {
    value.truncate(MAX_FRAME_VALUE_BYTES);
}
