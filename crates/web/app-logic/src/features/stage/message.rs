//! Handles selecting and manipulating individual in-flight messages.

use frames::{
    MessageFrame,
    until::{Until, UntilEvent},
};
use protocol::Run;

use crate::{
    Overlay, Page,
    cluster::messages::{MessageKey, key},
    commands::Handling,
    features::{
        request::{Context, Request, Requests},
        stage::{InspectedMessage, commands::message_actions},
    },
    run::{Session, queries::Purpose},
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

/// The selected message is the open menu, so this feature has no state of its own.
pub(crate) fn update_message(msg: MessageMsg, context: &Context, requests: &mut Requests) {
    match msg {
        MessageMsg::Select(message) => select_message(Some(message), requests),
        MessageMsg::SelectAdjacent { next } => {
            select_message(adjacent_message(context, next), requests);
        }
        MessageMsg::Handle(message, handling) => {
            let actions = message_actions(context.session, message, handling).unwrap_or_default();
            match delivery_condition(context.session, message) {
                // The menu stays open, to show what the receiver decides.
                Some(until) if handling == Handling::Deliver && !actions.is_empty() => {
                    for action in actions {
                        requests.push(Request::Send(action, Purpose::Act));
                    }
                    requests.push(Request::Run(Run::Until(until)));
                }
                _ => actions.into_iter().for_each(|action| requests.push(Request::Act(action))),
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
    if is_cut || !cluster.is_up(to) || session.is_running() || !session.is_present() {
        return None;
    }
    Some(Until { event: UntilEvent::Received(kind), store: Some(to), region: Some(region) })
}

/// Opens the menu of a message, and pauses so that the message is not delivered meanwhile.
fn select_message(message: Option<MessageKey>, requests: &mut Requests) {
    requests.push(Request::Overlay(message.map(Overlay::MessageMenu)));
    requests.push(Request::Pause);
}

/// The message of the shown region that is due directly after or before the selected one. Wraps
/// around at either end.
fn adjacent_message(context: &Context, next: bool) -> Option<MessageKey> {
    let frame = context.session.frame()?;
    let all = || {
        frame
            .messages
            .iter()
            .filter(|message| message.region == frame.region.id)
            .map(|message| (message.due, key(message)))
    };
    let selected = all().find(|(_, key)| Some(*key) == selected_message(context.overlay));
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
pub const fn selected_message(overlay: Option<&Overlay>) -> Option<MessageKey> {
    match overlay {
        Some(Overlay::MessageMenu(message_key)) => Some(*message_key),
        _ => None,
    }
}

/// The message whose menu is open, with its fields and its outcome.
#[must_use]
pub fn inspected_message(page: &Page) -> Option<InspectedMessage> {
    InspectedMessage::new(page.session.frame()?, selected_message(page.overlay.as_ref())?)
}
