//! The settings dialog: the page's appearance, and the settings of the running cluster.

use types::settings::{Scope, SettingSpec};
use yew::prelude::*;

use crate::{
    commands,
    state::appearance::{Lang, Theme},
    update::{Msg, PageMsg},
    view::{
        choices::{Choice, render_checkbox, render_radio_group},
        command_buttons,
        context::ViewContext,
        overlay::{dialog, setting},
    },
};

/// Renders the settings dialog.
pub fn render_dialog(cx: ViewContext<'_>) -> Html {
    let live = |spec: &SettingSpec| spec.scope == Scope::Live;
    let content = html! {
        <>
            <div class="dg-body">
                { render_appearance(cx) }
                <h2>{ cx.t("settings-live") }</h2>
                <p class="mut">{ cx.t("settings-live-explained") }</p>
                { setting::render_groups(cx, live) }
                { setting::render_validation_message(cx) }
            </div>
            <div class="dg-foot">
                { command_buttons::button(cx, commands::SHORTCUTS.command()) }
                <span class="spacer"></span>
                { command_buttons::button(cx, commands::RESET.command()) }
                { command_buttons::button(cx, commands::NEW_CLUSTER.command()) }
            </div>
        </>
    };
    dialog::render_modal(cx, "settings", cx.t("settings-title"), content)
}

/// Renders the display preferences, such as the language, the theme and projector mode.
fn render_appearance(cx: ViewContext<'_>) -> Html {
    let lang = |lang: Lang| Choice {
        id: format!("lang-{}", lang.code()),
        text: lang.native_name().to_owned(),
        is_selected: cx.state.appearance.lang == lang,
        msg: Msg::Page(PageMsg::Lang(lang)),
    };
    let theme = |theme: Theme, key: &str| Choice {
        id: format!("theme-{}", theme.name()),
        text: cx.t(key),
        is_selected: cx.state.appearance.theme == theme,
        msg: Msg::Page(PageMsg::Theme(theme)),
    };
    let langs = Lang::ALL.into_iter().map(lang).collect();
    let themes = vec![
        theme(Theme::Auto, "theme-auto"),
        theme(Theme::Light, "theme-light"),
        theme(Theme::Dark, "theme-dark"),
    ];
    html! {
        <div class="dg-looks">
            <span>{ cx.t("language-label") }</span>
            { render_radio_group(cx, "lang", cx.t("language-label"), false, langs) }
            <span>{ cx.t("theme-label") }</span>
            { render_radio_group(cx, "theme", cx.t("theme-label"), false, themes) }
            { render_checkbox(cx, "details", "command-details", cx.state.details,
                PageMsg::Details) }
            { render_checkbox(cx, "projector", "settings-projector", cx.state.appearance.projector,
                PageMsg::Projector) }
            { render_checkbox(cx, "letters", "key-letters", cx.state.appearance.letters,
                PageMsg::Letters) }
        </div>
    }
}
