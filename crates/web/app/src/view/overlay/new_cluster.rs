//! The new cluster form: a preset and a store count, with the other settings collapsed.

use types::{raft::Preset, settings::SettingSpec};
use yew::prelude::*;

use crate::{
    i18n::variants,
    state::Phase,
    update::{ClusterMsg, Msg},
    view::{
        button::button,
        choices::{Choice, render_checkbox, render_radio_group},
        context::{ViewContext, bool_attr},
        icons::icon,
        overlay::{dialog, setting},
    },
};

/// The names of the settings that are always visible, outside the collapsed groups.
const STORES_SETTING: &str = "stores";
const PRESET_SETTING: &str = "preset";

/// Renders the new cluster dialog.
pub fn render_dialog(cx: ViewContext<'_>) -> Html {
    let plain = |spec: &SettingSpec| ![STORES_SETTING, PRESET_SETTING].contains(&spec.name);
    let content = html! {
        <>
            <div class="dg-body">
                { render_presets(cx) }
                { render_store_count(cx) }
                <h2>{ cx.t("dialog-more") }</h2>
                { setting::render_groups(cx, plain) }
                { render_name_field(cx) }
            </div>
            <div class="dg-foot">
                { setting::render_validation_message(cx) }
                { render_keep_cluster_checkbox(cx) }
                { button(cx, "btn", "dialog-cancel", "", "partition-cancel", Msg::Close) }
                { render_start_button(cx) }
            </div>
        </>
    };
    dialog::render_modal(cx, "new-cluster", cx.t("menu-new-cluster"), content)
}

fn render_start_button(cx: ViewContext<'_>) -> Html {
    let keeps = cx.state.dialogs.forms.keeps_cluster;
    let is_open = matches!(cx.state.phase, Phase::Open | Phase::CannotOpen(_));
    let is_possible = match keeps {
        true => cx.state.new_cluster_name().is_some(),
        false => is_open,
    };
    let is_disabled = cx.state.form_settings().is_err() || !is_possible;
    let (class, text) = match keeps {
        true => ("btn primary", cx.t("dialog-start")),
        false => ("btn danger-solid", cx.t("dialog-wipe-and-start")),
    };
    html! {
        <button type="button" {class} data-testid="dialog-apply"
            aria-disabled={bool_attr(is_disabled)}
            onclick={cx.on(ClusterMsg::Start)}>{ icon("play") }{ text }</button>
    }
}

/// The checkbox for keeping the current cluster in this browser.
fn render_keep_cluster_checkbox(cx: ViewContext<'_>) -> Html {
    let key = match cx.state.is_cluster_persisted() {
        true => "dialog-keep",
        false => "dialog-separate",
    };
    let keeps = cx.state.dialogs.forms.keeps_cluster;
    render_checkbox(cx, "keep-cluster", key, keeps, ClusterMsg::KeepCurrent)
}

/// The field for the new cluster's name, which also appears in its URL.
fn render_name_field(cx: ViewContext<'_>) -> Html {
    html! {
        <label class="setting-field is-name">
            <span>{ cx.t("dialog-name") }<small>{ cx.t("dialog-name-help") }</small></span>
            <input type="text" class="in" data-testid="other-cluster" spellcheck="false"
                autocapitalize="off" placeholder="cluster-…"
                disabled={!cx.state.dialogs.forms.keeps_cluster}
                value={cx.state.dialogs.forms.new_name.clone()}
                oninput={cx.on_input(ClusterMsg::Name)} />
        </label>
    }
}

fn render_store_count(cx: ViewContext<'_>) -> Html {
    let now = cx.state.setting_field_text(STORES_SETTING);
    let choice = |count: u64| {
        let text = count.to_string();
        Choice {
            id: format!("stores-{count}"),
            text: text.clone(),
            is_selected: now == text,
            msg: Msg::Cluster(ClusterMsg::EditSetting(STORES_SETTING.to_owned(), text)),
        }
    };
    let all = (3..=9).map(choice).collect();
    let settings = cx.state.form_settings().ok();
    let down =
        settings.map(|settings| settings.replicas.min(settings.stores).saturating_sub(1) / 2);
    html! {
        <>
            <h2>{ cx.t("settings-stores") }</h2>
            <div class="dg-stores">
                { render_radio_group(cx, "big", cx.t("settings-stores"), false, all) }
                if let Some(down) = down {
                    <span>{ cx.tr("dialog-stores-down", [("down", (down as usize).into())]) }</span>
                }
            </div>
        </>
    }
}

/// The presets, each with a description.
fn render_presets(cx: ViewContext<'_>) -> Html {
    let now = cx.state.setting_field_text(PRESET_SETTING);
    let preset = |preset: Preset| {
        let name = preset.name();
        let msg = Msg::Cluster(ClusterMsg::EditSetting(PRESET_SETTING.to_owned(), name.to_owned()));
        html! {
            <label class={classes!((now == name).then_some("on"))}>
                <input type="radio" name={PRESET_SETTING} data-testid={format!("preset-{name}")}
                    checked={now == name} onchange={cx.on(msg)} />
                <span>
                    <b>{ cx.t(variants::preset_name(preset)) }</b>
                    { cx.t(variants::preset_key(preset)) }
                </span>
            </label>
        }
    };
    html! {
        <fieldset class="dg-presets" data-testid="presets" data-value={now.clone()}>
            <legend>{ cx.t("settings-preset") }</legend>
            { for Preset::ALL.into_iter().map(preset) }
        </fieldset>
    }
}
