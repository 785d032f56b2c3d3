use app_logic::{
    Msg,
    cluster::messages::MessageKey,
    commands::{self, DELAY, DELAYS_MS, Handling},
    features::stage::{MessageMsg, inspected_message},
    text::{format::format_seconds, variants},
};
use i18n::{key, message};
use ui::{Button, Icon, Menu, MenuItem};
use yew::prelude::*;

use super::{messages::element_id, store};
use crate::{
    features::commands::CommandMenuItem,
    hooks::{use_dispatch, use_selector, use_translation},
};

#[derive(Properties, PartialEq)]
pub(super) struct MessageMenuProps {
    pub message: MessageKey,
}

#[component]
pub(super) fn MessageMenu(&MessageMenuProps { message: key }: &MessageMenuProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let inspected = use_selector(inspected_message);
    let can_delay = *use_selector(move |page| DELAY.on(key).availability(page).is_ok());
    let onclose = dispatch.on(Msg::Close);

    // The animation lags behind the cluster, so a message can arrive just before it is clicked.
    let Some(inspected) = &*inspected else {
        return html! {
            <Menu label={t.t(key!("stage-messages"))} anchor="stage" {onclose}>
                <p class="stage-menu__text">{ t.t(key!("why-arrived")) }</p>
            </Menu>
        };
    };
    let message = &inspected.message;
    let name = t.t(variants::message_key(message.kind));
    let anchor =
        if inspected.is_in_flight { element_id(key) } else { store::element_id(message.to) };
    html! {
        <Menu label={name.clone()} {anchor} {onclose}>
            <p class="stage-menu__heading">
                <b data-about={variants::message_key(message.kind).as_str()}>{ name }</b>
                <span>{ format!("{} → {}", message.from, message.to) }</span>
            </p>
            <dl class="message-fields" data-testid="message-fields">
                for field in &inspected.fields {
                    <dt>{ field.name }</dt>
                    <dd data-field={field.name}>{ &field.value }</dd>
                }
            </dl>
            <p class="message-outcome" role="status" data-testid="message-outcome"
                data-accepted={inspected.is_accepted.map(|accepted| accepted.to_string())}>
                { inspected.explanation.as_ref().map(|text| t.translate(text)) }
            </p>
            if inspected.is_in_flight {
                <p class="stage-menu__text">
                    { t.t(message!("message-times", sent = format_seconds(message.sent.get()),
                        due = format_seconds(message.due.get()))) }
                </p>
                { for commands::MESSAGE_COMMANDS.iter().map(|command| html! {
                    if command.id == DELAY.id && can_delay {
                        <DelayButtons message={key} />
                    } else {
                        <CommandMenuItem command={command.on(key)} />
                    }
                }) }
            } else if let Some(reply) = inspected.reply {
                <MenuItem icon="deliver" test_id="menu-reply"
                    onclick={dispatch.on(MessageMsg::Select(reply))}>
                    { t.t(key!("message-show-reply")) }
                </MenuItem>
            }
        </Menu>
    }
}

#[component]
fn DelayButtons(&MessageMenuProps { message }: &MessageMenuProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <div class="stage-menu__row" role="group" aria-label={t.t(DELAY.label)}>
            <Icon name={DELAY.icon} />
            <span class="stage-menu__name">{ t.t(DELAY.label) }</span>
            { for DELAYS_MS.into_iter().map(|ms| html! {
                <Button small=true test_id={format!("menu-delay-{ms}")}
                    onclick={dispatch.on(MessageMsg::Handle(message, Handling::Delay(ms)))}>
                    { format!("{} s", ms as f64 / 1e3) }
                </Button>
            }) }
        </div>
    }
}
