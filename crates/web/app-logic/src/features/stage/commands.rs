//! Commands for a single in-flight message.

use frames::{
    HoldReason,
    action::{Action, MessageAction},
    permission::Permission,
};
use i18n::key;

use crate::{
    Msg,
    cluster::messages::MessageKey,
    commands::{Definition, DisabledReason, Toggled},
    features::stage::MessageMsg,
    run::Session,
};

/// A command that targets an in-flight message.
pub type MessageCommand = Definition<MessageKey>;

/// The commands in the menu of a message.
pub static MESSAGE_COMMANDS: &[&MessageCommand] = &[&DELIVER, &HOLD, &DELAY, &DUPLICATE, &DROP];

/// The delays that the message menu offers, in milliseconds.
pub const DELAYS_MS: [u64; 3] = [100, 500, 2_000];

/// An operation on an in-flight message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Handling {
    /// Delivers the message now, releasing it if it is held.
    Deliver,
    /// Holds the message until the user releases it.
    Hold,
    /// Delays the message by this many milliseconds.
    Delay(u64),
    /// Sends a second copy.
    Duplicate,
    /// Drops the message.
    Drop,
}

/// Delivers a message at once, or releases one that is held.
pub static DELIVER: MessageCommand = MessageCommand {
    id: "deliver",
    allowed_by: Some(Permission::Messages),
    icon: "deliver",
    label: key!("action-deliver"),
    toggled: Some(Toggled {
        when: |page, message| page.cluster().is_held_by_user(message),
        id: "release",
        icon: "play",
        label: key!("action-release"),
    }),
    ..Definition::new(|page, message| {
        msg_for_message_operation(&page.session, message, Handling::Deliver)
    })
};

/// Holds a message until it is released.
pub static HOLD: MessageCommand = MessageCommand {
    id: "hold",
    allowed_by: Some(Permission::Messages),
    icon: "pause",
    label: key!("action-hold"),
    ..Definition::new(|page, message| {
        msg_for_message_operation(&page.session, message, Handling::Hold)
    })
};

/// Delays a message by the shortest delay in [`DELAYS_MS`]. The message menu also offers the longer
/// delays.
pub static DELAY: MessageCommand = MessageCommand {
    id: "delay",
    allowed_by: Some(Permission::Messages),
    icon: "hourglass",
    label: key!("action-delay"),
    ..Definition::new(|page, message| {
        msg_for_message_operation(&page.session, message, Handling::Delay(DELAYS_MS[0]))
    })
};

/// Sends a second copy of a message.
pub static DUPLICATE: MessageCommand = MessageCommand {
    id: "double",
    allowed_by: Some(Permission::Messages),
    icon: "double",
    label: key!("action-double"),
    ..Definition::new(|page, message| {
        msg_for_message_operation(&page.session, message, Handling::Duplicate)
    })
};

/// Drops a message.
pub static DROP: MessageCommand = MessageCommand {
    id: "drop",
    allowed_by: Some(Permission::Messages),
    icon: "x",
    label: key!("action-drop"),
    ..Definition::new(|page, message| {
        msg_for_message_operation(&page.session, message, Handling::Drop)
    })
};

/// Builds the [`Msg`] that applies `handling` to `message`, or returns why that is disabled.
fn msg_for_message_operation(
    session: &Session,
    message: MessageKey,
    handling: Handling,
) -> Result<Msg, DisabledReason> {
    message_actions(session, message, handling)?;
    Ok(Msg::Message(MessageMsg::Handle(message, handling)))
}

/// Returns the actions that apply the operation `handling` to a message, in execution order.
///
/// # Errors
///
/// Returns the reason if the operation is currently disabled.
pub(crate) fn message_actions(
    session: &Session,
    key: MessageKey,
    handling: Handling,
) -> Result<Vec<Action>, DisabledReason> {
    let (id, duplicate) = key;
    let message = session.cluster().message(key).ok_or(DisabledReason::Arrived)?;
    let holder = message.held.map(|held| held.by);
    let actions = match (handling, holder) {
        (Handling::Deliver, Some(HoldReason::Link)) => return Err(DisabledReason::Clogged),
        (Handling::Deliver, Some(HoldReason::User)) => vec![MessageAction::Release],
        (Handling::Deliver, None) => vec![MessageAction::Hold, MessageAction::Release],
        (Handling::Hold | Handling::Delay(_), Some(HoldReason::User)) => {
            return Err(DisabledReason::AlreadyHeld);
        }
        (Handling::Hold, _) => vec![MessageAction::Hold],
        (Handling::Delay(ms), _) => vec![MessageAction::Delay { ms }],
        (Handling::Duplicate, _) if session.cluster().message((id, !duplicate)).is_some() => {
            return Err(DisabledReason::AlreadyDuplicated);
        }
        (Handling::Duplicate, _) => vec![MessageAction::Double],
        (Handling::Drop, _) => vec![MessageAction::Drop],
    };
    let action = |action| Action::Message { id, duplicate, action };
    Ok(actions.into_iter().map(action).collect())
}

#[cfg(test)]
mod tests {
    use frames::{Frame, Held, MessageFrame, action::Action};
    use protocol::{Run, ToConductor};
    use types::{id::RegionId, time::VirtualTime};

    use super::*;
    use crate::{
        Effect, Event, Model, Msg,
        cluster::messages::key,
        commands::{
            DisabledReason, Handling,
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::{dispatch_actions, open_page},
        },
        features::stage::{MessageMsg, message::selected_message},
        fixtures::{frame, message},
    };

    fn paused_frame(messages: Vec<MessageFrame>) -> Frame {
        let mut frame = frame(1_000);
        frame.pace.running = false;
        frame.messages = messages;
        frame
    }

    fn held_message(by: HoldReason) -> MessageFrame {
        let since = VirtualTime::new(500);
        MessageFrame { held: Some(Held { since, by }), ..message(1, 100, 2_000) }
    }

    fn resolve_actions(
        model: &Model,
        handling: Handling,
    ) -> Result<Vec<MessageAction>, DisabledReason> {
        let message_key = key(&message(1, 0, 0));
        let action = |action| match action {
            Action::Message { action, .. } => action,
            other => panic!("unexpected action: {other:?}"),
        };
        let actions = message_actions(&model.session, message_key, handling)?;
        Ok(actions.into_iter().map(action).collect())
    }

    #[test]
    fn message_actions_depend_on_hold_state() {
        let free = open_page(paused_frame(vec![message(1, 100, 2_000)]));
        let deliver = Ok(vec![MessageAction::Hold, MessageAction::Release]);
        assert_eq!(resolve_actions(&free, Handling::Deliver), deliver);
        assert_eq!(resolve_actions(&free, Handling::Drop), Ok(vec![MessageAction::Drop]));
        let held_by_user = open_page(paused_frame(vec![held_message(HoldReason::User)]));
        let release = Ok(vec![MessageAction::Release]);
        assert_eq!(resolve_actions(&held_by_user, Handling::Deliver), release);
        assert_eq!(
            resolve_actions(&held_by_user, Handling::Hold),
            Err(DisabledReason::AlreadyHeld)
        );
        assert_eq!(
            resolve_actions(&held_by_user, Handling::Delay(5)),
            Err(DisabledReason::AlreadyHeld)
        );
        let clogged = open_page(paused_frame(vec![held_message(HoldReason::Link)]));
        assert_eq!(resolve_actions(&clogged, Handling::Deliver), Err(DisabledReason::Clogged));
        let mut copy = message(1, 100, 2_000);
        copy.duplicate = true;
        let doubled = open_page(paused_frame(vec![message(1, 100, 2_000), copy]));
        assert_eq!(
            resolve_actions(&doubled, Handling::Duplicate),
            Err(DisabledReason::AlreadyDuplicated)
        );
        let empty = open_page(paused_frame(Vec::new()));
        assert_eq!(resolve_actions(&empty, Handling::Drop), Err(DisabledReason::Arrived));
    }

    fn press_key(model: &mut Model, name: &str) -> Vec<Action> {
        let press = KeyPress {
            key: name.to_owned(),
            modified: false,
            alt: false,
            held: false,
            focus: Focus::Page,
        };
        let msg = msg_for_key(&press, model);
        msg.map_or_else(Vec::new, |msg| dispatch_actions(model, msg))
    }

    #[test]
    fn shortcuts_select_in_flight_messages() {
        let mut other = message(7, 0, 1_500);
        other.region = RegionId::new(2);
        let all = vec![message(1, 0, 3_000), message(2, 0, 2_000), other];
        let mut model = open_page(paused_frame(all));
        let nth = |model: &Model| selected_message(model.overlay.as_ref()).map(|(id, _)| id.nth);
        for (name, expected) in [("n", 2), ("n", 1), ("n", 2), ("N", 1)] {
            assert_eq!(press_key(&mut model, name), []);
            assert_eq!(nth(&model), Some(expected), "{name}");
        }
    }

    #[test]
    fn deliver_keeps_menu_open_and_runs_until_arrival() {
        let mut model = open_page(paused_frame(vec![message(1, 100, 2_000)]));
        let selected = key(&message(1, 0, 0));
        dispatch_actions(&mut model, MessageMsg::Select(selected).into());
        let effects = model.update(Event::Msg(Msg::Run(DELIVER.on(selected))), 0.0);
        let until = frames::until::Until {
            event: frames::until::UntilEvent::Received(types::raft::MessageKind::Heartbeat),
            store: Some(types::id::StoreId::new(2)),
            region: Some(RegionId::new(1)),
        };
        assert!(effects.contains(&Effect::send(ToConductor::Run(Run::Until(until)))));
        let mut next = paused_frame(Vec::new());
        let message = message(1, 100, 2_000);
        next.delivered.push(frames::DeliveredMessage { message, decision: None, reply: None });
        let next = protocol::FromConductor::Frame(Box::new(next));
        model.update(Event::Conductor(Box::new(next)), 1.0);
        assert_eq!(selected_message(model.overlay.as_ref()), Some(selected));
    }

    #[test]
    fn selected_message_pauses_cluster_and_is_deselected_when_gone() {
        let mut running = paused_frame(vec![message(1, 100, 2_000)]);
        running.pace.running = true;
        let mut model = open_page(running);
        let selected = key(&message(1, 0, 0));
        let effects = model.update(Event::Msg(Msg::Message(MessageMsg::Select(selected))), 0.0);
        assert!(effects.contains(&Effect::send(ToConductor::Run(Run::Pause))));
        assert!(model.session.is_paused_automatically());
        assert!(HOLD.on(selected).availability(&model).is_ok());
        let next = protocol::FromConductor::Frame(Box::new(paused_frame(Vec::new())));
        model.update(Event::Conductor(Box::new(next)), 1.0);
        assert_eq!(model.overlay, None);
    }
}
