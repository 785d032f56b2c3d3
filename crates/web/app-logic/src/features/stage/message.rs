//! Handles selecting and manipulating individual in-flight messages.

use protocol::Run;

use crate::{
    Overlay,
    cluster::messages::{MessageKey, key},
    commands::Handling,
    features::stage::commands::message_actions,
    model::intent::Intent,
    session::Session,
};

/// A user action on in-flight messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageMsg {
    /// Selects a message.
    Select(MessageKey),
    /// Selects the next or previous message in delivery order.
    SelectAdjacent {
        /// `true` selects the next message, and `false` the previous one.
        next: bool,
    },
    /// Applies an action, such as drop or delay, to an in-flight message.
    Handle(MessageKey, Handling),
}

pub(crate) fn update_message(msg: MessageMsg, session: &mut Session) -> Vec<Intent> {
    match msg {
        MessageMsg::Select(message) => select_message(session, Some(message)),
        MessageMsg::SelectAdjacent { next } => {
            let adjacent = adjacent_message(session, next);
            select_message(session, adjacent)
        }
        MessageMsg::Handle(message, handling) => {
            let actions = message_actions(session, message, handling).unwrap_or_default();
            actions.into_iter().map(Intent::Act).collect()
        }
    }
}

/// Opens the menu of a message, and pauses virtual time so that the message is not delivered
/// while the menu is open.
fn select_message(session: &mut Session, message: Option<MessageKey>) -> Vec<Intent> {
    session.overlay = message.map(Overlay::MessageMenu);
    if session.is_running() { vec![Intent::Run(Run::Pause)] } else { Vec::new() }
}

/// The message of the shown region that is due directly after or before the selected one. Wraps
/// around at either end.
fn adjacent_message(session: &Session, next: bool) -> Option<MessageKey> {
    let frame = session.frame.as_ref()?;
    let all = || {
        frame
            .messages
            .iter()
            .filter(|message| message.region == frame.region.id)
            .map(|message| (message.due, key(message)))
    };
    let selected = all().find(|(_, key)| Some(*key) == selected_message(session));
    let later = all().filter(|other| Some(*other) > selected);
    let earlier = all().filter(|other| Some(*other) < selected);
    let adjacent = if next {
        later.min().or_else(|| all().min())
    } else {
        earlier.max().or_else(|| all().max())
    };
    adjacent.map(|(_, key)| key)
}

/// The message whose menu is open.
#[must_use]
pub fn selected_message(session: &Session) -> Option<MessageKey> {
    match session.overlay {
        Some(Overlay::MessageMenu(message_key)) => Some(message_key),
        _ => None,
    }
}
