//! The new cluster form: a preset and a store count, with the other settings collapsed.

use types::{raft::Preset, settings::SettingSpec};
use yew::prelude::*;

use crate::{
    i18n::variants,
    state::Phase,
    update::{ClusterMsg, Msg},
    view::{
        button::button,
        choices::{Choice, choices},
        context::{ViewContext, yes},
        icons::icon,
        overlay::{dialog, setting},
    },
};

/// The settings that have a row of their own.
const STORES: &str = "stores";
const PRESET: &str = "preset";

/// Renders the new cluster dialog.
pub fn new_cluster(cx: ViewContext<'_>) -> Html {
    let plain = |spec: &SettingSpec| ![STORES, PRESET].contains(&spec.name);
    let content = html! {
        <>
            <div class="dg-body">
                { presets(cx) }
                { stores(cx) }
                <h2>{ cx.t("dialog-more") }</h2>
                { setting::groups(cx, plain) }
                { name(cx) }
            </div>
            <div class="dg-foot">
                { setting::advice(cx) }
                { keep(cx) }
                { button(cx, "btn", "dialog-cancel", "", "partition-cancel", Msg::Close) }
                { start(cx) }
            </div>
        </>
    };
    dialog::frame(cx, "new-cluster", cx.t("menu-new-cluster"), content)
}

fn start(cx: ViewContext<'_>) -> Html {
    let keeps = cx.state.forms.keeps_cluster;
    let is_open = matches!(cx.state.phase, Phase::Open | Phase::CannotOpen(_));
    let is_possible = match keeps {
        true => cx.state.new_cluster().is_some(),
        false => is_open,
    };
    let is_closed = cx.state.form_settings().is_err() || !is_possible;
    let (class, words) = match keeps {
        true => ("btn primary", cx.t("dialog-start")),
        false => ("btn danger-solid", cx.t("dialog-wipe-and-start")),
    };
    html! {
        <button type="button" {class} data-testid="dialog-apply" aria-disabled={yes(is_closed)}
            onclick={cx.on(ClusterMsg::Start)}>{ icon("play") }{ words }</button>
    }
}

/// The checkbox for keeping the current cluster in this browser.
fn keep(cx: ViewContext<'_>) -> Html {
    let key = match cx.state.is_saved() {
        true => "dialog-keep",
        false => "dialog-separate",
    };
    html! {
        <label class="tick">
            <input type="checkbox" data-testid="keep-cluster" checked={cx.state.forms.keeps_cluster}
                onchange={cx.ticked(ClusterMsg::KeepCurrent)} />
            { cx.t(key) }
        </label>
    }
}

/// The field for the new cluster's name, which also appears in its URL.
fn name(cx: ViewContext<'_>) -> Html {
    html! {
        <label class="setting-field is-name">
            <span>{ cx.t("dialog-name") }<small>{ cx.t("dialog-name-help") }</small></span>
            <input type="text" class="in" data-testid="other-cluster" spellcheck="false"
                autocapitalize="off" placeholder="cluster-…"
                disabled={!cx.state.forms.keeps_cluster}
                value={cx.state.forms.new_name.clone()} oninput={cx.typed(ClusterMsg::Name)} />
        </label>
    }
}

fn stores(cx: ViewContext<'_>) -> Html {
    let now = cx.state.form_text(STORES);
    let choice = |count: u64| {
        let text = count.to_string();
        Choice {
            id: format!("stores-{count}"),
            words: text.clone(),
            holds: now == text,
            msg: Msg::Cluster(ClusterMsg::EditSetting(STORES.to_owned(), text)),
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
                { choices(cx, "big", cx.t("settings-stores"), false, all) }
                if let Some(down) = down {
                    <span>{ cx.tr("dialog-stores-down", [("down", (down as usize).into())]) }</span>
                }
            </div>
        </>
    }
}

/// The presets, each with a description.
fn presets(cx: ViewContext<'_>) -> Html {
    let now = cx.state.form_text(PRESET);
    let preset = |preset: Preset| {
        let name = preset.name();
        let msg = Msg::Cluster(ClusterMsg::EditSetting(PRESET.to_owned(), name.to_owned()));
        html! {
            <label class={classes!((now == name).then_some("on"))}>
                <input type="radio" name={PRESET} data-testid={format!("preset-{name}")}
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
