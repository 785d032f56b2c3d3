//! The menu for running until an event occurs, or seeking back to such an event.

use types::{
    id::StoreId,
    raft::{LogIndex, MessageKind, Term},
    until::{Until, UntilEvent},
};
use yew::prelude::*;

use crate::{
    commands,
    i18n::variants,
    update::TimeMsg,
    view::{command_buttons, context::ViewContext, icons::icon, select::Select},
};

/// Renders the menu: common events, and a row for a custom one.
pub fn render_menu(cx: ViewContext<'_>) -> Html {
    html! {
        <div class="menu hang" role="dialog" data-testid="menu" aria-label={cx.t("until-menu")}>
            { command_buttons::global_menu_entries(cx, commands::RUN_UNTIL) }
            <hr />
            { command_buttons::global_menu_entries(cx, commands::SEEK_BACK_TO) }
            <hr />
            { render_custom_event(cx) }
        </div>
    }
}

/// The row for a custom event: a store, an event type, and a message kind or number.
fn render_custom_event(cx: ViewContext<'_>) -> Html {
    let until = cx.state.custom_until();
    let events = cx.state.selectable_stop_events();
    let is_chosen = |(_, event): &&(&str, UntilEvent)| {
        std::mem::discriminant(event) == std::mem::discriminant(&until.event)
    };
    let chosen = events.iter().find(is_chosen).map_or("", |(key, _)| *key);
    let stores = cx.state.stores().into_iter();
    let stores = stores.map(|store| (store.get().to_string(), store.to_string()));
    let stores = std::iter::once((String::new(), cx.t("until-any"))).chain(stores);
    let store = until.store.map(|store| store.get().to_string());
    let choose_store =
        move |text: String| Until { store: text.parse().ok().map(StoreId::new), ..until };
    let names = events.map(|(key, _)| (key.to_owned(), cx.t(key)));
    let choose_event = move |text: String| {
        let event = events.iter().find(|(key, _)| *key == text);
        let event = event.map_or(until.event, |(_, event)| *event);
        Until { event, ..until }
    };
    let wanted = cx.state.chosen_stop_condition();
    let go = |id: &'static str, icon_name, msg, is_disabled| {
        let label = cx.t(id);
        html! {
            <button type="button" class="ib sm" data-testid={id} title={label.clone()}
                aria-label={label} disabled={is_disabled}
                onclick={cx.on(msg)}>{ icon(icon_name) }</button>
        }
    };
    let is_over = cx.state.past.is_none() && !cx.state.can_still_occur(wanted);
    html! {
        <div class="mn-until">
            { render_select(cx, "until-store", "heading-store", store.unwrap_or_default(), stores,
                choose_store) }
            { render_select(cx, "until-event", "until-menu", chosen.to_owned(), names,
                choose_event) }
            { render_event_argument(cx, chosen, until) }
            { go("until-last", "earlier", TimeMsg::Last(wanted), false) }
            { go("until-next", "play", TimeMsg::Until(wanted), is_over) }
        </div>
    }
}

/// Renders the input for the event's argument: a message kind, a term or an index. `label` is the
/// event's locale key.
fn render_event_argument(cx: ViewContext<'_>, label: &str, until: Until) -> Html {
    let message = |kind: MessageKind, event: fn(MessageKind) -> UntilEvent| {
        let names = MessageKind::ALL.map(|kind| {
            let name = cx.t(variants::message_key(kind));
            (kind.name().to_owned(), name)
        });
        let choose = move |text: String| {
            let chosen = MessageKind::ALL.into_iter().find(|kind| kind.name() == text);
            let event = event(chosen.unwrap_or(kind));
            Until { event, ..until }
        };
        render_select(cx, "until-message", label, kind.name().to_owned(), names, choose)
    };
    let number = |number: u64, event: fn(u64) -> UntilEvent| {
        let choose = move |text: String| {
            let event = event(text.parse::<u32>().unwrap_or_default().into());
            TimeMsg::ChooseUntil(Until { event, ..until })
        };
        // Show 0 as an empty field. Otherwise, the 0 would remain in the number that the user
        // types.
        let shown = (number > 0).then(|| number.to_string());
        html! {
            <input type="number" class="in" min="1" data-testid="until-number"
                aria-label={cx.t(label)} value={shown.unwrap_or_default()}
                oninput={cx.on_input(choose)} />
        }
    };
    match until.event {
        UntilEvent::Sent(kind) => message(kind, UntilEvent::Sent),
        UntilEvent::Received(kind) => message(kind, UntilEvent::Received),
        UntilEvent::Term(term) => number(term.get(), |term| UntilEvent::Term(Term::new(term))),
        UntilEvent::Index(index) => {
            number(index.get(), |index| UntilEvent::Index(LogIndex::new(index)))
        }
        _ => Html::default(),
    }
}

fn render_select(
    cx: ViewContext<'_>,
    id: &'static str,
    label: &str,
    value: String,
    options: impl IntoIterator<Item = (String, String)>,
    choose: impl Fn(String) -> Until + 'static,
) -> Html {
    let option = |(value, text): (String, String)| html! { <option {value}>{ text }</option> };
    html! {
        <Select {id} {value} label={cx.t(label)}
            onchange={cx.on_change(move |text| TimeMsg::ChooseUntil(choose(text)))}>
            { for options.into_iter().map(option) }
        </Select>
    }
}
