//! The menu of the settings button.

use app_logic::{
    Msg, commands,
    features::settings::{
        AppearanceMsg,
        appearance::{Lang, Theme},
    },
    text::variants,
};
use i18n::key;
use protocol::DiskKind;
use ui::{Choice, Icon, Menu, MenuSeparator, Segmented};
use yew::prelude::*;

use super::open_file::OpenFile;
use crate::{
    features::{commands::CommandMenuItem, notices::DownloadWarning},
    hooks::{use_dispatch, use_selector, use_translation},
};

#[component]
pub(super) fn SettingsMenu() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let name = use_selector(|page| page.session.address.cluster.as_str().to_owned());
    let preset = *use_selector(|page| page.cluster().settings().preset);
    let is_simulated =
        *use_selector(|page| page.session.storage.disks == Some(DiskKind::Simulated));
    let [cluster, files, help] = commands::SETTINGS_MENU_SECTIONS.map(|section| {
        section
            .iter()
            .filter(|definition| is_simulated || definition.id != commands::USE_REAL_DISKS.id)
            .map(|definition| html! { <CommandMenuItem command={definition.command()} /> })
            .collect::<Html>()
    });
    html! {
        <Menu class="settings-menu" anchor="settings-button" label={t.t(key!("settings-title"))}
            onclose={dispatch.on(Msg::Close)}>
            <Appearance />
            // The menu covers the notices, and choosing a language may start a download.
            <DownloadWarning />
            <MenuSeparator />
            <p class="settings-menu__cluster">
                { t.t(key!("settings-cluster")) }
                <span class="mono" data-testid="cluster-name">{ name.as_str() }</span>
                <span class="badge" data-testid="preset" data-value={preset.name()}
                    title={t.t(variants::preset_key(preset))}>
                    { t.t(variants::preset_name(preset)) }
                </span>
            </p>
            { cluster }
            <MenuSeparator />
            <OpenFile class="menu__item" />
            { files }
            <MenuSeparator />
            { help }
            <a class="menu__item needs-docs" href="docs/" target="_blank" data-testid="docs">
                <Icon name="lesson" />{ t.t(key!("docs-link")) }
            </a>
        </Menu>
    }
}

#[component]
fn Appearance() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let appearance = use_selector(|page| page.appearance.clone());
    let languages: Vec<_> = Lang::ALL
        .into_iter()
        .map(|lang| Choice { value: lang.code().into(), label: lang.native_name().into() })
        .collect();
    let themes: Vec<_> = Theme::ALL
        .into_iter()
        .map(|theme| Choice { value: theme.name().into(), label: t.t(theme.label_key()).into() })
        .collect();
    let set_language = dispatch.callback(|code: String| {
        AppearanceMsg::Lang(
            Lang::ALL.into_iter().find(|lang| lang.code() == code).unwrap_or_default(),
        )
    });
    let set_theme = dispatch
        .callback(|name: String| AppearanceMsg::Theme(Theme::from_name(&name).unwrap_or_default()));
    html! {
        <div class="settings-menu__appearance">
            <span>{ t.t(key!("language-label")) }</span>
            <Segmented test_id="lang" label={t.t(key!("language-label"))} options={languages}
                value={appearance.lang.code()} onchange={set_language} />
            <span>{ t.t(key!("theme-label")) }</span>
            <Segmented test_id="theme" label={t.t(key!("theme-label"))} options={themes}
                value={appearance.theme.name()} onchange={set_theme} />
        </div>
    }
}
