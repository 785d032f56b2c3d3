//! Invisible buttons over the messages that stand still, for the keyboard and screen readers.

use std::rc::Rc;

use app_logic::{
    Msg,
    cluster::messages::{self, MessageKey},
    features::stage::{Annotations, Dot, Layout, MessageMsg, ParcelKind, Surroundings, Traffic},
    text::variants,
};
use i18n::key;
use ui::focus::move_with_arrows;
use yew::prelude::*;

use crate::hooks::use_translation;

/// The ID of a message's button, to which its menu is anchored.
pub(super) fn element_id(key: MessageKey) -> String {
    format!("message-{}", messages::name(key).replace(['.', '#', '\''], "-"))
}

#[derive(Properties, PartialEq)]
pub(super) struct RestingMessagesProps {
    pub layout: Rc<Layout>,
    pub annotations: Rc<Annotations>,
    pub traffic: Rc<Traffic>,
    pub selected: Option<MessageKey>,
    pub onaction: Callback<Msg>,
}

#[component]
pub(super) fn RestingMessages(props: &RestingMessagesProps) -> Html {
    let RestingMessagesProps { layout, annotations, traffic, .. } = props;
    let t = use_translation();
    let group = use_node_ref();
    if traffic.resting().next().is_none() {
        return Html::default();
    }
    let around = Surroundings { layout, annotations, locale: &t };
    let buttons = traffic.resting().enumerate().filter_map(|(index, flight)| {
        let message = &flight.message;
        let key = messages::key(message);
        let dot = Dot::at(traffic.now, flight, around)?;
        let kind = t.t(variants::message_key(message.kind));
        let mut label = format!("{kind}, {} → {}", message.from, message.to);
        if let Some(parcel) = &dot.parcel {
            label = format!("{label}: {}", parcel.text());
        }
        let is_selected = props.selected == Some(key);
        let is_cell = dot.body().is_some_and(|parcel| matches!(parcel.kind, ParcelKind::Cell(_)));
        let class = classes!(
            "message",
            is_cell.then_some("message--cell"),
            is_selected.then_some("message--selected"),
            message.held.map(|_| "message--held"),
        );
        Some(html! {
            <button key={element_id(key)} id={element_id(key)} type="button" {class}
                style={dot.target(layout).style()}
                tabindex={if index == 0 { "0" } else { "-1" }}
                aria-label={label.clone()} title={label} aria-haspopup="dialog"
                data-testid="message" data-name={messages::name(key)}
                data-kind={message.kind.name()} data-from={message.from.get().to_string()}
                data-to={message.to.get().to_string()} data-sent={message.sent.get().to_string()}
                data-due={message.due.get().to_string()} data-picked={is_selected.to_string()}
                data-held={variants::hold_reason_name(message.held)}
                data-message-id={message.id.to_string()} data-term={message.term.get().to_string()}
                data-duplicate={message.duplicate.to_string()}
                onclick={props.onaction.reform(move |_| MessageMsg::Select(key).into())} />
        })
    });
    let node = group.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if move_with_arrows(&event, &node, "button").is_some() {
            event.stop_propagation();
        }
    };
    html! {
        <div ref={group} role="toolbar" aria-label={t.t(key!("stage-messages"))} {onkeydown}>
            { for buttons }
        </div>
    }
}
