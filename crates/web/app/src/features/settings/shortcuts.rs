//! The list of keyboard shortcuts.

use app_logic::{
    Msg,
    features::settings::{AppearanceMsg, Shortcut},
};
use i18n::key;
use ui::Dialog;
use yew::prelude::*;

use super::checkbox::Checkbox;
use crate::{
    features::stage::StageDescription,
    hooks::{use_dispatch, use_selector, use_translation},
};

#[component]
pub(super) fn Shortcuts() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let shortcuts = use_selector(Shortcut::all);
    let has_letters = *use_selector(|page| page.appearance.letters);
    html! {
        <Dialog wide=true class="settings" test_id="shortcuts" title={t.t(key!("shortcuts-title"))}
            onclose={dispatch.on(Msg::Close)}>
            <Checkbox test_id="letters" label={t.t(key!("key-letters"))} checked={has_letters}
                onchange={dispatch.callback(AppearanceMsg::Letters)} />
            <dl class="shortcuts">
                { for shortcuts.iter().map(|shortcut| html! {
                    <div class="shortcuts__row">
                        <dt><kbd>{ shortcut.keys }</kbd></dt>
                        <dd>{ t.t(shortcut.label) }</dd>
                    </div>
                }) }
            </dl>
            <p class="muted">{ t.t(key!("key-mouse")) }</p>
            <StageDescription />
        </Dialog>
    }
}
