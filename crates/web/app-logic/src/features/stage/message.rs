//! Handles selecting and manipulating individual in-flight messages.

use frames::{
    MessageFrame,
    until::{Until, UntilEvent},
};
use protocol::Run;

use crate::{
    Overlay,
    cluster::messages::{MessageKey, key},
    commands::Handling,
    features::stage::{InspectedMessage, commands::message_actions},
    model::intent::Intent,
    session::{Session, requests::Purpose},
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
            match delivery_condition(session, message) {
                // The menu stays open, to show what the receiver decides.
                Some(until) if handling == Handling::Deliver && !actions.is_empty() => actions
                    .into_iter()
                    .map(|action| Intent::Send(action, Purpose::Act))
                    .chain([Intent::Run(Run::Until(until))])
                    .collect(),
                _ => actions.into_iter().map(Intent::Act).collect(),
            }
        }
    }
}

/// The event at which a message is delivered, or `None` if time must not run until then: the
/// message would be lost, or the run cannot stop at an event.
fn delivery_condition(session: &Session, message: MessageKey) -> Option<Until> {
    let cluster = session.cluster();
    let MessageFrame { from, to, kind, region, .. } = *cluster.message(message)?;
    let is_cut = cluster.blocked_links().contains(&(from, to))
        || cluster.active_partition().iter().any(|side| side.contains(&from) != side.contains(&to));
    if is_cut || !cluster.is_up(to) || session.external.is_some() || session.is_running() {
        return None;
    }
    Some(Until { event: UntilEvent::Received(kind), store: Some(to), region: Some(region) })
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

/// The message whose menu is open, with its fields and its outcome.
#[must_use]
pub fn inspected_message(session: &Session) -> Option<InspectedMessage> {
    InspectedMessage::new(session.frame.as_deref()?, selected_message(session)?)
}
