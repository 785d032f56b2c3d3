//! The menu that runs until an event occurs, or seeks back to one.

use std::mem::discriminant;

use app_logic::{
    Msg, commands,
    features::playback::{
        PlaybackMsg,
        until::{can_still_occur, selectable_stop_events},
    },
    text::variants::message_key,
};
use frames::until::{Until, UntilEvent};
use i18n::key;
use types::{
    id::StoreId,
    raft::{LogIndex, MessageKind, Term},
};
use ui::{Button, Choice, Menu, MenuGroup, MenuSeparator, Select, field_value};
use yew::prelude::*;

use super::speed::BUTTON_ID;
use crate::{
    features::commands::CommandMenuItem,
    hooks::{use_dispatch, use_selector, use_translation},
};

#[function_component]
pub(super) fn UntilMenu() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <Menu label={t.t(key!("until-menu"))} anchor={BUTTON_ID}
            onclose={dispatch.on(Msg::Close)}>
            for definition in commands::RUN_UNTIL {
                <CommandMenuItem command={definition.command()} />
            }
            <MenuGroup label={t.t(key!("until-back"))} icon="earlier">
                for definition in commands::SEEK_BACK_TO {
                    <CommandMenuItem command={definition.command()} />
                }
            </MenuGroup>
            <MenuSeparator />
            <CustomEvent />
        </Menu>
    }
}

/// A form for any other event: a store, what it does, and a message type or a number.
#[function_component]
fn CustomEvent() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let until = *use_selector(|page| page.playback.chosen_stop_condition(page.cluster()));
    let events = *use_selector(|page| selectable_stop_events(&page.session));
    let stores = use_selector(|page| page.cluster().stores());
    let can_occur = *use_selector(move |page| {
        page.session.player().is_some() || can_still_occur(&page.session, until)
    });

    let any_store = Choice { value: "".into(), label: t.t(key!("until-any")).into() };
    let store_choices: Vec<Choice> = std::iter::once(any_store)
        .chain(stores.iter().map(|store| Choice {
            value: store.get().to_string().into(),
            label: store.to_string().into(),
        }))
        .collect();
    let choose_store = dispatch.callback(move |value: String| {
        PlaybackMsg::ChooseUntil(Until { store: value.parse().ok().map(StoreId::new), ..until })
    });
    let event_choices: Vec<Choice> =
        events.map(|(key, _)| Choice { value: key.as_str().into(), label: t.t(key).into() }).into();
    let event_key = events
        .iter()
        .find(|(_, event)| discriminant(event) == discriminant(&until.event))
        .map_or(events[0].0, |(key, _)| *key);
    let set_event =
        dispatch.callback(move |event| PlaybackMsg::ChooseUntil(Until { event, ..until }));
    let choose_event = set_event.reform(move |value: String| {
        events
            .iter()
            .find(|(key, _)| key.as_str() == value)
            .map_or(until.event, |(_, event)| *event)
    });
    html! {
        <div class="until-form">
            <Select test_id="until-store" label={t.t(key!("until-store"))} options={store_choices}
                value={until.store.map(|store| store.get().to_string()).unwrap_or_default()}
                onchange={choose_store} />
            <Select test_id="until-event" label={t.t(key!("until-event"))} options={event_choices}
                value={event_key.as_str()} onchange={choose_event} />
            <EventArgument label={t.t(event_key)} event={until.event} onchange={set_event} />
            <div class="until-form__actions">
                <Button small=true icon="earlier" test_id="until-last"
                    onclick={dispatch.on(PlaybackMsg::Last(until))}>
                    { t.t(key!("until-last")) }
                </Button>
                <Button small=true icon="play" test_id="until-next"
                    disabled_reason={(!can_occur)
                        .then(|| AttrValue::from(t.t(key!("until-reached"))))}
                    onclick={dispatch.on(PlaybackMsg::Until(until))}>
                    { t.t(key!("until-next")) }
                </Button>
            </div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct EventArgumentProps {
    label: AttrValue,
    event: UntilEvent,
    onchange: Callback<UntilEvent>,
}

/// The field for the event's message type, term or index, if it has one.
#[function_component]
fn EventArgument(EventArgumentProps { label, event, onchange }: &EventArgumentProps) -> Html {
    match *event {
        UntilEvent::Sent(kind) => html! {
            <KindSelect {label} {kind} onchange={onchange.reform(UntilEvent::Sent)} />
        },
        UntilEvent::Received(kind) => html! {
            <KindSelect {label} {kind} onchange={onchange.reform(UntilEvent::Received)} />
        },
        UntilEvent::Term(term) => html! {
            <NumberField {label} number={term.get()}
                onchange={onchange.reform(|term| UntilEvent::Term(Term::new(term)))} />
        },
        UntilEvent::Index(index) => html! {
            <NumberField {label} number={index.get()}
                onchange={onchange.reform(|index| UntilEvent::Index(LogIndex::new(index)))} />
        },
        _ => Html::default(),
    }
}

#[derive(Properties, PartialEq)]
struct KindSelectProps {
    label: AttrValue,
    kind: MessageKind,
    onchange: Callback<MessageKind>,
}

#[function_component]
fn KindSelect(KindSelectProps { label, kind, onchange }: &KindSelectProps) -> Html {
    let t = use_translation();
    let options: Vec<Choice> = MessageKind::ALL
        .map(|kind| Choice { value: kind.name().into(), label: t.t(message_key(kind)).into() })
        .into();
    let current = *kind;
    let onchange = onchange.reform(move |name: String| {
        MessageKind::ALL.into_iter().find(|kind| kind.name() == name).unwrap_or(current)
    });
    html! { <Select test_id="until-message" {label} {options} value={kind.name()} {onchange} /> }
}

#[derive(Properties, PartialEq)]
struct NumberFieldProps {
    label: AttrValue,
    number: u64,
    onchange: Callback<u64>,
}

#[function_component]
fn NumberField(NumberFieldProps { label, number, onchange }: &NumberFieldProps) -> Html {
    let oninput = onchange
        .reform(|event: InputEvent| field_value(&event).parse::<u32>().unwrap_or_default().into());
    // Zero is an empty field, or the 0 would remain in the number that the user types.
    let value = if *number == 0 { String::new() } else { number.to_string() };
    html! {
        <input type="number" class="field" min="1" data-testid="until-number" aria-label={label}
            {value} {oninput} />
    }
}
