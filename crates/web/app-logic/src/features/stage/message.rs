//! Handles selecting and manipulating individual in-flight messages.

use protocol::Run;

use crate::{
    Effect, Model, Overlay,
    cluster::messages::{MessageKey, key},
    commands::Handling,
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

impl Model {
    pub(crate) fn update_message(&mut self, msg: MessageMsg) -> Vec<Effect> {
        match msg {
            MessageMsg::Select(message) => self.select_message(Some(message)),
            MessageMsg::SelectAdjacent { next } => {
                let adjacent = self.adjacent_message(next);
                self.select_message(adjacent)
            }
            MessageMsg::Handle(message, handling) => {
                let actions = self.message_actions(message, handling).unwrap_or_default();
                let effects = actions.into_iter().map(|action| self.act(action));
                effects.flatten().collect()
            }
        }
    }

    /// Opens the menu of a message, and pauses virtual time so that the message is not delivered
    /// while the menu is open.
    fn select_message(&mut self, message: Option<MessageKey>) -> Vec<Effect> {
        self.overlay = message.map(Overlay::MessageMenu);
        match self.session.is_running() {
            true => self.session.run(Run::Pause),
            false => Vec::new(),
        }
    }

    /// The message of the shown region that is due directly after or before the selected one. Wraps
    /// around at either end.
    fn adjacent_message(&self, next: bool) -> Option<MessageKey> {
        let frame = self.session.frame.as_ref()?;
        let all = || {
            let messages = frame.messages.iter();
            let shown = messages.filter(|message| message.region == frame.region.id);
            shown.map(|message| (message.due, key(message)))
        };
        let selected = all().find(|(_, key)| Some(*key) == self.selected_message());
        let later = all().filter(|other| Some(*other) > selected);
        let earlier = all().filter(|other| Some(*other) < selected);
        let adjacent = match next {
            true => later.min().or_else(|| all().min()),
            false => earlier.max().or_else(|| all().max()),
        };
        adjacent.map(|(_, key)| key)
    }
}
