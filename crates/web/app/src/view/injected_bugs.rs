//! Controls for injecting a bug into a store.

use types::frame::StoreFrame;
use yew::prelude::*;

use crate::{
    i18n::{
        Message,
        injected_bugs::{self, CHAPTERS},
    },
    state::is_alive,
    update::StoreMsg,
    view::{
        context::{Ui, ViewContext},
        icons::icon,
        select::Select,
    },
};

/// Renders a dropdown of all injectable bugs, with the selected bug's symptom below it.
pub fn render_bug_dropdown(cx: ViewContext<'_>, store: &StoreFrame, id: &'static str) -> Html {
    if cx.state.is_guessing_bug() {
        return Html::default();
    }
    let chosen = cx.state.injected_bug(store);
    let text = cx.t("bugs-label");
    let what = match chosen {
        None => cx.t("bugs-explained"),
        Some(name) => injected_bugs::symptom(cx.locale, name),
    };
    html! {
        <div class="rules">
            <label>
                <span>{ text }</span>
                <Select {id} value={chosen.unwrap_or_default().to_owned()}
                    onchange={cx.on_change(|name| {
                        StoreMsg::InjectBugHere(Some(name).filter(|name| !name.is_empty()))
                    })}>
                    <option value="">{ cx.t("bugs-correct") }</option>
                    { for CHAPTERS.iter().map(|chapter| render_bug_group(cx, *chapter)) }
                </Select>
            </label>
            <small>
                { what }
                if is_bug_change_pending(store, chosen) { { " " }<b>{ cx.t("bugs-waiting") }</b> }
            </small>
        </div>
    }
}

fn render_bug_group(cx: ViewContext<'_>, (heading, names): (&str, &[&'static str])) -> Html {
    let option = |name: &&'static str| {
        html! {
            <option value={*name} title={injected_bugs::symptom(cx.locale, name)}>
                { cx.format(&injected_bugs::title(name)) }
            </option>
        }
    };
    html! { <optgroup label={cx.t(heading)}>{ for names.iter().map(option) }</optgroup> }
}

/// Whether the store is running but has not applied the `chosen` bug yet.
fn is_bug_change_pending(store: &StoreFrame, chosen: Option<&str>) -> bool {
    is_alive(&store.status) && chosen != store.rules_in_force.as_deref()
}

/// Renders the badge that marks a store with an injected bug.
pub fn render_bug_badge(cx: Ui<'_>, store: &StoreFrame) -> Html {
    let Some(name) = store.rules_in_force.as_ref().filter(|_| is_alive(&store.status)) else {
        return Html::default();
    };
    let sentence = Message::new("bugs-broken").with("rule", injected_bugs::title(name));
    let text = cx.format(&sentence);
    html! {
        <span class="p-rule" data-testid="bug-mark" data-rule={name.clone()}
            title={format!("{text}. {}", injected_bugs::symptom(cx.locale, name))}>
            { icon("bolt") }<span>{ cx.format(&injected_bugs::title(name)) }</span>
        </span>
    }
}
