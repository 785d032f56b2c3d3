//! Follows a read of the page's client.

use frames::{Frame, OperationFrame, OperationState};
use types::{
    replica_read::{Consistency, ServedBy},
    store::{Command, CommandResult},
};

use super::{Caption, store_message};
use crate::text::{
    Message,
    format::{display_bytes, display_key, elide_middle},
    variants::describe_reply_error,
};

/// The maximum length of a key or a value in a sentence.
const MAX_TEXT_CHARS: usize = 16;

pub(super) fn describe_read(frame: &Frame, operation: &OperationFrame) -> Caption {
    let key = match &*operation.command.plain() {
        Command::Get { cf, key } => Some(elide_middle(&display_key(*cf, key), MAX_TEXT_CHARS)),
        _ => None,
    };
    let about = |text| Message::new(text).with("key", key.clone().unwrap_or_default());
    let failed = || Caption::new(Message::new("caption-read-failed")).warning();
    match &operation.state {
        OperationState::Open => {
            let title = if key.is_some() {
                about("caption-reading")
            } else {
                Message::new("caption-scanning")
            };
            let asked = operation.asked.map(|store| store_message("caption-read-waiting", store));
            Caption::new(title).details(asked)
        }
        OperationState::Done { result, .. } => {
            let title = match result {
                CommandResult::Scan { pairs } => {
                    Message::new("caption-scanned").with("count", pairs.len())
                }
                CommandResult::Get { value: Some(value) } => about("caption-read")
                    .with("value", elide_middle(&display_bytes(value), MAX_TEXT_CHARS)),
                _ => about("caption-read-nothing"),
            };
            Caption::new(title).details(describe_method(frame, operation))
        }
        OperationState::Failed { error, .. } => failed().detail(
            Message::new("caption-write-error").with("reason", describe_reply_error(error)),
        ),
        OperationState::Unknown { .. } => failed().detail(Message::new("caption-read-timed-out")),
        OperationState::NeverSent { .. } => failed().detail(Message::new("caption-write-gave-up")),
    }
}

/// Says how the store made sure that its data is current.
fn describe_method(frame: &Frame, operation: &OperationFrame) -> Option<Message> {
    if operation.command.consistency() == Some(Consistency::Stale) {
        return Some(Message::new("caption-read-stale"));
    }
    let cost = frame.costs.iter().rfind(|cost| cost.operation == operation.id)?;
    Some(match cost.served_by {
        ServedBy::Log => Message::new("caption-read-by-log"),
        ServedBy::ReadIndex => Message::new("caption-read-by-index"),
        ServedBy::Lease => Message::new("caption-read-by-lease"),
        ServedBy::FollowerRead => Message::new("caption-read-by-follower"),
    })
}
