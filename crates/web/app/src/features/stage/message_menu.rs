use app_logic::{
    Msg,
    cluster::messages::MessageKey,
    commands::{self, DELAY, DELAYS_MS, Handling},
    features::{stage::MessageMsg, why::response_cause},
    text::{Message, format::format_seconds, variants},
};
use frames::{MessageDetail, WhyTopic};
use yew::prelude::*;

use super::messages::element_id;
use crate::{
    features::{commands::CommandMenuItem, why::WhyButton},
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, Icon, Menu},
};

#[derive(Properties, PartialEq)]
pub(super) struct MessageMenuProps {
    pub message: MessageKey,
}

#[function_component]
pub(super) fn MessageMenu(&MessageMenuProps { message: key }: &MessageMenuProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let message = use_selector(move |model| model.cluster().message(key).cloned());
    let can_delay = *use_selector(move |model| DELAY.on(key).availability(model).is_ok());
    let why = use_selector(move |model| {
        let message = model.cluster().message(key)?;
        let is_decision =
            matches!(message.detail, MessageDetail::Vote(_) | MessageDetail::Rejected);
        let cause = response_cause(&model.session, message).filter(|_| is_decision)?;
        Some(WhyTopic::Report(message.from, cause))
    });
    let onclose = dispatch.on(Msg::Close);

    // The animation lags behind the cluster, so a message can arrive just before it is clicked.
    let Some(message) = &*message else {
        return html! {
            <Menu label={t.t("stage-messages")} anchor="stage" {onclose}>
                <p class="stage-menu__text">{ t.t("why-arrived") }</p>
            </Menu>
        };
    };
    let name = t.t(variants::message_key(message.kind));
    let times = [
        ("sent", format_seconds(message.sent.get()).into()),
        ("due", format_seconds(message.due.get()).into()),
    ];
    html! {
        <Menu label={name.clone()} anchor={element_id(key)} {onclose}>
            <p class="stage-menu__heading">
                <b data-about={variants::message_key(message.kind)}>{ name }</b>
                <span>{ format!("{} → {}", message.from, message.to) }</span>
                <span class="muted">
                    { t.tr("store-term", [("term", message.term.get().to_string().into())]) }
                </span>
            </p>
            <p class="stage-menu__text">
                if let Some(detail) = describe_detail(message.detail) {
                    <b>{ t.translate(&detail) }</b>
                }
                { t.tr("message-times", times) }
                if let Some(topic) = *why { <WhyButton {topic} /> }
            </p>
            { for commands::MESSAGE_COMMANDS.iter().map(|command| html! {
                if command.id == DELAY.id && can_delay {
                    <DelayButtons message={key} />
                } else {
                    <CommandMenuItem command={command.on(key)} />
                }
            }) }
        </Menu>
    }
}

#[function_component]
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

fn describe_detail(detail: MessageDetail) -> Option<Message> {
    let at = |key, index: types::raft::LogIndex| Message::new(key).with("index", index.to_string());
    Some(match detail {
        MessageDetail::Plain => return None,
        MessageDetail::Entries(first, last) if first == last => at("message-entry", first),
        MessageDetail::Entries(first, last) => Message::new("message-entries")
            .with("first", first.to_string())
            .with("last", last.to_string()),
        MessageDetail::Vote(true) => Message::new("message-yes"),
        MessageDetail::Vote(false) => Message::new("message-no"),
        MessageDetail::Matched(index) => at("message-matched", index),
        MessageDetail::Rejected => Message::new("message-rejected"),
        MessageDetail::Commit(index) => at("message-commit", index),
        MessageDetail::Chunk(nth) => Message::new("message-nth-chunk").with("nth", nth.to_string()),
    })
}
