//! Follows a read of the page's client.

use frames::{Frame, OperationFrame, OperationState};
use i18n::{key, message};
use types::{
    replica_read::{Consistency, ServedBy},
    store::{Command, CommandResult},
};

use super::{Caption, store_message};
use crate::text::{
    Message,
    format::{display_key, display_value, elide_middle},
    variants::describe_reply_error,
};

/// The maximum length of a key or a value in a sentence.
const MAX_TEXT_CHARS: usize = 16;

pub(super) fn describe_read(frame: &Frame, operation: &OperationFrame) -> Caption {
    let key = match &*operation.command.plain() {
        Command::Get { cf, key } => Some(elide_middle(&display_key(*cf, key), MAX_TEXT_CHARS)),
        _ => None,
    };
    let about = |text| message!(text, key = key.clone().unwrap_or_default());
    let failed = || Caption::new(message!("caption-read-failed")).warning();
    match &operation.state {
        OperationState::Open => {
            let title = if key.is_some() {
                about(key!("caption-reading"))
            } else {
                message!("caption-scanning")
            };
            let asked =
                operation.asked.map(|store| store_message(key!("caption-read-waiting"), store));
            Caption::new(title).details(asked)
        }
        OperationState::Done { result, .. } => {
            let title = match result {
                CommandResult::Scan { pairs } => {
                    message!("caption-scanned", count = pairs.len())
                }
                CommandResult::Get { value: Some(value) } => message!(
                    about(key!("caption-read")),
                    value = elide_middle(&display_value(value), MAX_TEXT_CHARS)
                ),
                _ => about(key!("caption-read-nothing")),
            };
            Caption::new(title).details(describe_method(frame, operation))
        }
        OperationState::Failed { error, .. } => {
            failed().detail(message!("caption-write-error", reason = describe_reply_error(error)))
        }
        OperationState::Unknown { .. } => failed().detail(message!("caption-read-timed-out")),
        OperationState::NeverSent { .. } => failed().detail(message!("caption-write-gave-up")),
    }
}

/// Says how the store made sure that its data is current.
fn describe_method(frame: &Frame, operation: &OperationFrame) -> Option<Message> {
    if operation.command.consistency() == Some(Consistency::Stale) {
        return Some(message!("caption-read-stale"));
    }
    let cost = frame.costs.iter().rfind(|cost| cost.operation == operation.id)?;
    Some(match cost.served_by {
        ServedBy::Log => message!("caption-read-by-log"),
        ServedBy::ReadIndex => message!("caption-read-by-index"),
        ServedBy::Lease => message!("caption-read-by-lease"),
        ServedBy::FollowerRead => message!("caption-read-by-follower"),
    })
}
