//! The choice of an injected bug for a store.

use types::frame::StoreFrame;
use yew::prelude::*;

use crate::{
    i18n::{
        Message,
        injected_bugs::{self, CHAPTERS},
    },
    state::is_alive,
    update::StoreMsg,
    view::{context::ViewContext, icons::icon, select::Select},
};

/// A list of all injected bugs, with the symptom of the chosen one below.
pub fn choice(cx: ViewContext<'_>, store: &StoreFrame, id: &'static str) -> Html {
    if cx.state.is_guessing() {
        return Html::default();
    }
    let chosen = cx.state.injected_bug(store);
    let words = cx.t("bugs-label");
    let what = match chosen {
        None => cx.t("bugs-explained"),
        Some(name) => injected_bugs::symptom(cx.words, name),
    };
    html! {
        <div class="rules">
            <label>
                <span>{ words }</span>
                <Select {id} value={chosen.unwrap_or_default().to_owned()}
                    onchange={cx.chosen(|name| {
                        StoreMsg::InjectBugHere(Some(name).filter(|name| !name.is_empty()))
                    })}>
                    <option value="">{ cx.t("bugs-correct") }</option>
                    { for CHAPTERS.iter().map(|chapter| group(cx, *chapter)) }
                </Select>
            </label>
            <small>
                { what }
                if is_waiting(store, chosen) { { " " }<b>{ cx.t("bugs-waiting") }</b> }
            </small>
        </div>
    }
}

fn group(cx: ViewContext<'_>, (heading, names): (&str, &[&'static str])) -> Html {
    let option = |name: &&'static str| {
        html! {
            <option value={*name} title={injected_bugs::symptom(cx.words, name)}>
                { cx.words.say(&injected_bugs::title(name)) }
            </option>
        }
    };
    html! { <optgroup label={cx.t(heading)}>{ for names.iter().map(option) }</optgroup> }
}

/// Whether a running store has not received the choice yet.
fn is_waiting(store: &StoreFrame, chosen: Option<&str>) -> bool {
    is_alive(&store.life) && chosen != store.rules_in_force.as_deref()
}

/// A mark for a store with an injected bug.
pub fn mark(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let Some(name) = store
        .rules_in_force
        .as_ref()
        .filter(|_| is_alive(&store.life) && !cx.state.is_guessing())
    else {
        return Html::default();
    };
    let sentence = Message::new("bugs-broken").with("rule", injected_bugs::title(name));
    let words = cx.say(&sentence);
    html! {
        <span class="p-rule" data-testid="bug-mark" data-rule={name.clone()}
            title={format!("{words}. {}", injected_bugs::symptom(cx.words, name))}>
            { icon("bolt") }<span>{ cx.words.say(&injected_bugs::title(name)) }</span>
        </span>
    }
}
