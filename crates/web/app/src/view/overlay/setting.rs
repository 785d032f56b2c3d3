//! Setting fields in collapsible groups, each with a summary.

use types::settings::{Scope, SettingSpec, Settings};
use yew::prelude::*;

use crate::{
    i18n::{Arg, Message, format::group_digits, variants},
    state::{
        decimals::decimals,
        page::Overlay,
        setting_groups::{GROUPS, Group},
    },
    update::ClusterMsg,
    view::{context::ViewContext, icons::icon, select::Select},
};

/// Renders the settings that pass `filter` in collapsible groups. Empty groups are omitted.
pub fn render_groups(cx: ViewContext<'_>, filter: impl Fn(&SettingSpec) -> bool) -> Html {
    let settings = cx.state.form_settings();
    let settings = settings.unwrap_or_else(|_| cx.state.settings());
    let group = |group: &Group| {
        let specs = group.settings.iter();
        let specs = specs.filter_map(|name| SettingSpec::by_name(name).ok());
        let specs: Vec<_> = specs.filter(|spec| filter(spec)).collect();
        if specs.is_empty() {
            return Html::default();
        }
        html! {
            <details class="grp" data-testid="group" data-group={group.name}>
                <summary>
                    { icon("chevron") }<b>{ cx.t(group.title) }</b>
                    <span>{ cx.format(&group_summary(group.name, settings)) }</span>
                </summary>
                { for specs.into_iter().map(|spec| render_field(cx, spec)) }
            </details>
        }
    };
    html! { <div class="grps">{ for GROUPS.iter().map(group) }</div> }
}

/// A short summary of a group's values.
fn group_summary(group: &str, settings: Settings) -> Message {
    let range = |key, min: u64, max: u64| {
        let sentence = Message::new(key).with("min", group_digits(min));
        sentence.with("max", group_digits(max))
    };
    let count = |count: u64| Arg::Count(count);
    match group {
        "network" => range("group-network-holds", settings.latency_ms_min, settings.latency_ms_max)
            .with("loss", count(settings.loss_permille)),
        "disks" => range("group-disks-holds", settings.disk_ms_min, settings.disk_ms_max),
        "elections" => {
            let least = settings.election_ticks * settings.tick_ms;
            range("group-elections-holds", least, 2 * least)
        }
        "log" if settings.dialect().own_compaction => Message::new("group-log-holds-own")
            .with("bytes", group_digits(settings.max_raft_state_bytes)),
        "log" if settings.log_gc_entries == 0 => Message::new("group-log-never"),
        "log" => {
            Message::new("group-log-holds").with("entries", group_digits(settings.log_gc_entries))
        }
        "regions" if settings.replicas >= settings.stores => {
            Message::new("group-regions-everywhere")
        }
        "regions" => Message::new("group-regions-holds").with("replicas", count(settings.replicas)),
        "clients" => Message::new("group-clients-holds")
            .with("seconds", decimals(settings.client_timeout_ms as f64 / 1e3, 3)),
        _ => Message::new("group-run-holds").with("seed", group_digits(settings.seed)),
    }
}

fn render_field(cx: ViewContext<'_>, spec: &'static SettingSpec) -> Html {
    let name = spec.name;
    let unit = match spec.unit() {
        "" => String::new(),
        "ms" => "ms".to_owned(),
        "ticks" => cx.t("unit-ticks"),
        "bytes" => cx.t("unit-bytes"),
        "entries" => cx.t("unit-entries"),
        "bytes/ms" => cx.t("unit-bytes-per-ms"),
        _ => "‰".to_owned(),
    };
    let apply = move |text| ClusterMsg::ApplySetting(name.to_owned(), text);
    let id = format!("field-{name}");
    let key = format!("settings-{}", name.replace('_', "-"));
    html! {
        <label class="setting-field" data-about={key.clone()}>
            <span>
                { setting_label(cx, name) }{ render_current_value(cx, spec) }
                <small>{ cx.locale.attribute(&key, "help") }</small>
            </span>
            if spec.option_names().is_empty() {
                <input type="text" inputmode="numeric" class="in" data-testid={id}
                    value={cx.state.setting_field_text(name)}
                    oninput={cx.on_input(move |text|
                        ClusterMsg::EditSetting(name.to_owned(), text))}
                    onchange={cx.on_change(apply)} />
                <em>{ unit }</em>
            } else {
                <Select {id} value={cx.state.setting_field_text(name)}
                    onchange={cx.on_change(apply)}>
                    { for spec.option_names().iter().map(|choice| render_option(cx, spec, choice)) }
                </Select>
            }
        </label>
    }
}

/// The label of a setting.
pub fn setting_label(cx: ViewContext<'_>, name: &str) -> String {
    cx.t(&format!("settings-{}", name.replace('_', "-")))
}

/// The label of a setting's value.
pub fn value_label(cx: ViewContext<'_>, text: &str) -> String {
    match text {
        "off" => cx.t("choice-off"),
        "on" => cx.t("choice-on"),
        "preset" => cx.t("choice-preset"),
        "log" => cx.t("choice-log"),
        "read_index" => cx.t("choice-read-index"),
        "lease" => cx.t("choice-lease"),
        "uniform" => cx.t("choice-uniform"),
        "long-tail" => cx.t("choice-long-tail"),
        name => name.to_owned(),
    }
}

/// Renders the value in effect for a live setting, if its field holds a different value.
fn render_current_value(cx: ViewContext<'_>, spec: &SettingSpec) -> Html {
    let settings = cx.state.settings();
    let now = settings.get(spec.name).map(|value| spec.format(value));
    let shown = cx.state.dialogs.forms.settings.text(spec.name, settings);
    let is_live = spec.scope == Scope::Live && cx.state.overlay == Some(Overlay::Settings);
    match now.filter(|now| *now != shown && is_live) {
        Some(now) => html! {
            <em data-testid="in-force" data-setting={spec.name}>
                { cx.tr("settings-in-force", [("value", value_label(cx, &now).into())]) }
            </em>
        },
        None => Html::default(),
    }
}

/// Renders one option of an enumerated setting. The *by preset* option also shows the value that
/// the preset selects.
fn render_option(cx: ViewContext<'_>, spec: &SettingSpec, choice: &'static str) -> Html {
    let settings = cx.state.form_settings().ok();
    let chosen = settings.filter(|_| choice == "preset");
    let text = match chosen.map(|settings| is_enabled_by_preset(spec, settings)) {
        Some(is_on) => {
            let key = if is_on { "choice-on" } else { "choice-off" };
            format!("{}: {}", cx.t("choice-preset"), cx.t(key))
        }
        None => value_label(cx, choice),
    };
    html! { <option value={choice}>{ text }</option> }
}

/// Whether the preset enables this setting.
fn is_enabled_by_preset(spec: &SettingSpec, mut settings: Settings) -> bool {
    // The last option is *by preset*, which is always valid, so this cannot fail.
    let _ = spec.set(&mut settings, spec.max());
    let dialect = settings.dialect();
    match spec.name {
        "no_op_on_election" => dialect.no_op_on_election,
        "heartbeat_as_append" => dialect.heartbeat_as_append,
        "pre_vote" => dialect.pre_vote,
        "check_quorum" => dialect.check_quorum,
        "step_down_on_removal" => dialect.step_down_on_removal,
        "fixed_membership" => dialect.fixed_membership,
        "own_compaction" => dialect.own_compaction,
        "empty_log_at_start" => dialect.empty_log_at_start,
        _ => settings.has_sessions(),
    }
}

/// The form's validation error, or a warning about the settings' effect.
pub fn render_validation_message(cx: ViewContext<'_>) -> Html {
    match cx.state.form_settings() {
        Ok(settings) => match settings.election_warning() {
            Some(warning) => html! {
                <p class="cl-warning" role="status" data-testid="dialog-warning">
                    { cx.format(&variants::describe_election_warning(warning)) }
                </p>
            },
            None => Html::default(),
        },
        Err(error) => html! {
            <p class="cl-error" role="alert" data-testid="dialog-error">
                { cx.format(&variants::describe_setting_error(&error)) }
            </p>
        },
    }
}
