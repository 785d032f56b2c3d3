//! The client's form, with which the user reads and writes keys.

use types::{permission::Permission, replica_read::Consistency, store::ColumnFamily};
use yew::prelude::*;

use crate::{
    i18n::variants,
    state::{
        Phase,
        client::{CommandKind, Field, replica_option},
    },
    update::ClientMsg,
    view::{
        context::{ViewContext, bool_attr, store_id_attr},
        select::Select,
    },
};

/// Renders the client form.
pub fn render_client_form(cx: ViewContext<'_>) -> Html {
    // Hide the form on small screens during a recording, which accepts no commands anyway.
    if cx.state.window.small && cx.state.shows_recording() {
        return Html::default();
    }
    let draft = &cx.state.client;
    html! {
        <form class="client" autocomplete="off"
            onsubmit={cx.on_submit(ClientMsg::Submit(CommandKind::Put))}>
            <div class="cl-row">
                { render_text_field(cx, Field::Key, "client-key", &draft.key, "client-key-hint") }
                { render_store_select(cx) }
            </div>
            <div class="cl-row">
                { render_text_field(cx, Field::Value, "client-value", &draft.value,
                    "client-value-hint") }
                <button type="submit" class="btn primary" data-testid="client-put"
                    disabled={is_form_disabled(cx)}>{ cx.t("client-put") }</button>
            </div>
            <div class="cl-row">
                { render_text_field(cx, Field::Expected, "client-expected", &draft.expected,
                    "client-expected-hint") }
                { render_command_button(cx, CommandKind::CompareAndSet, "client-compare-and-set") }
            </div>
            <div class="cl-row cl-verbs">
                { render_command_button(cx, CommandKind::Append, "client-append") }
                { render_command_button(cx, CommandKind::Get, "client-get") }
                { render_command_button(cx, CommandKind::Delete, "client-delete") }
                { render_cf_select(cx) }
                { render_replica_select(cx) }
            </div>
            <div class="cl-row">
                { render_text_field(cx, Field::End, "client-end", &draft.end, "client-end-hint") }
                { render_text_field(cx, Field::Limit, "client-limit", &draft.limit,
                    "client-limit-hint") }
                { render_command_button(cx, CommandKind::Scan, "client-scan") }
            </div>
            if let Some(misuse) = &draft.error {
                <p class="cl-error" role="alert" data-testid="client-error">
                    { cx.format(&variants::describe_misuse(misuse)) }
                </p>
            }
        </form>
    }
}

fn is_form_disabled(cx: ViewContext<'_>) -> bool {
    cx.state.phase != Phase::Open || !cx.state.setup.options.allows(Permission::Client)
}

fn render_text_field(
    cx: ViewContext<'_>,
    field: Field,
    id: &'static str,
    value: &str,
    hint: &str,
) -> Html {
    let label = cx.t(hint);
    html! {
        <input type="text" class={classes!("in", id)} data-testid={id} placeholder={label.clone()}
            title={label.clone()} aria-label={label} value={value.to_owned()} spellcheck="false"
            autocapitalize="off" oninput={cx.on_input(move |text| ClientMsg::Edit(field, text))}
            onkeydown={cx.on_enter(ClientMsg::Submit(field.command_on_enter()))} />
    }
}

fn render_command_button(cx: ViewContext<'_>, kind: CommandKind, key: &'static str) -> Html {
    let offered = cx.state.client.supports(kind);
    let title = (!offered).then(|| cx.t("client-default-family-only"));
    html! {
        <button type="button" class="btn" data-testid={key} {title}
            disabled={is_form_disabled(cx)} aria-disabled={bool_attr(!offered)}
            onclick={cx.on(ClientMsg::Submit(kind))}>{ cx.t(key) }</button>
    }
}

fn render_store_select(cx: ViewContext<'_>) -> Html {
    let option = |store: types::id::StoreId| {
        html! {
            <option value={store.get().to_string()}>
                { cx.tr("client-via-store", [("store", store.to_string().into())]) }
            </option>
        }
    };
    html! {
        <Select id="client-via" class="in via" label={cx.t("client-via")}
            value={store_id_attr(cx.state.client.via)}
            onchange={cx.on_change(|text| ClientMsg::Edit(Field::Via, text))}>
            <option value="">{ cx.t("client-via-leader") }</option>
            { for cx.state.stores().into_iter().map(option) }
        </Select>
    }
}

fn render_replica_select(cx: ViewContext<'_>) -> Html {
    let mut options = Vec::new();
    let keys = ["client-follower-read", "client-stale-read"];
    for (consistency, key) in Consistency::ALL.into_iter().zip(keys) {
        for store in cx.state.stores() {
            options.push(html! {
                <option value={replica_option(Some((store, consistency)))}>
                    { cx.tr(key, [("store", store.to_string().into())]) }
                </option>
            });
        }
    }
    html! {
        <Select id="client-replica" class="in via" label={cx.t("client-replica")}
            value={replica_option(cx.state.client.replica)}
            onchange={cx.on_change(|text| ClientMsg::Edit(Field::Replica, text))}>
            <option value="">{ cx.t("client-leader-read") }</option>
            { for options }
        </Select>
    }
}

fn render_cf_select(cx: ViewContext<'_>) -> Html {
    let option = |cf: ColumnFamily| html! { <option value={cf.name()}>{ cf.name() }</option> };
    html! {
        <Select id="client-family" class="in via" label={cx.t("client-family")}
            value={cx.state.client.cf.name()}
            onchange={cx.on_change(|text| ClientMsg::Edit(Field::Family, text))}>
            { for ColumnFamily::ALL.into_iter().map(option) }
        </Select>
    }
}
