//! The client's form, with which the user reads and writes keys.

use types::{permission::Permission, store::ColumnFamily};
use yew::prelude::*;

use crate::{
    i18n::variants,
    state::{
        Phase,
        client::{CommandKind, Field},
    },
    update::ClientMsg,
    view::{
        context::{ViewContext, yes},
        select::Select,
    },
};

/// Renders the client form.
pub fn client(cx: ViewContext<'_>) -> Html {
    // A recording takes no commands, and a phone needs the space for the operations.
    if cx.state.window.small && cx.state.shows_recording() {
        return Html::default();
    }
    let draft = &cx.state.client;
    html! {
        <form class="client" autocomplete="off"
            onsubmit={cx.sent(ClientMsg::Submit(CommandKind::Put))}>
            <div class="cl-row">
                { text(cx, Field::Key, "client-key", &draft.key, "client-key-hint") }
                { via(cx) }
            </div>
            <div class="cl-row">
                { text(cx, Field::Value, "client-value", &draft.value, "client-value-hint") }
                <button type="submit" class="btn primary" data-testid="client-put"
                    disabled={closed(cx)}>{ cx.t("client-put") }</button>
            </div>
            <div class="cl-row">
                { text(cx, Field::Expected, "client-expected", &draft.expected,
                    "client-expected-hint") }
                { button(cx, CommandKind::CompareAndSet, "client-compare-and-set") }
            </div>
            <div class="cl-row cl-verbs">
                { button(cx, CommandKind::Append, "client-append") }
                { button(cx, CommandKind::Get, "client-get") }
                { button(cx, CommandKind::Delete, "client-delete") }
                { family(cx) }
            </div>
            <div class="cl-row">
                { text(cx, Field::End, "client-end", &draft.end, "client-end-hint") }
                { text(cx, Field::Limit, "client-limit", &draft.limit, "client-limit-hint") }
                { button(cx, CommandKind::Scan, "client-scan") }
            </div>
            { error(cx) }
        </form>
    }
}

fn closed(cx: ViewContext<'_>) -> bool {
    cx.state.phase != Phase::Open || !cx.state.setup.options.allows(Permission::Client)
}

fn text(cx: ViewContext<'_>, field: Field, id: &'static str, value: &str, hint: &str) -> Html {
    let words = cx.t(hint);
    html! {
        <input type="text" class={classes!("in", id)} data-testid={id} placeholder={words.clone()}
            title={words.clone()} aria-label={words} value={value.to_owned()} spellcheck="false"
            autocapitalize="off" oninput={cx.typed(move |text| ClientMsg::Edit(field, text))}
            onkeydown={cx.entered(ClientMsg::Submit(field.kind()))} />
    }
}

fn button(cx: ViewContext<'_>, kind: CommandKind, key: &'static str) -> Html {
    let offered = cx.state.client.offers(kind);
    let title = (!offered).then(|| cx.t("client-default-family-only"));
    html! {
        <button type="button" class="btn" data-testid={key} {title}
            disabled={closed(cx)} aria-disabled={yes(!offered)}
            onclick={cx.on(ClientMsg::Submit(kind))}>{ cx.t(key) }</button>
    }
}

fn via(cx: ViewContext<'_>) -> Html {
    let value = cx.state.client.via.map(|store| store.get().to_string());
    let option = |store: types::id::StoreId| {
        html! {
            <option value={store.get().to_string()}>
                { cx.tr("client-via-store", [("store", store.to_string().into())]) }
            </option>
        }
    };
    html! {
        <Select id="client-via" class="in via" label={cx.t("client-via")}
            value={value.unwrap_or_default()}
            onchange={cx.chosen(|text| ClientMsg::Edit(Field::Via, text))}>
            <option value="">{ cx.t("client-via-leader") }</option>
            { for cx.state.stores().into_iter().map(option) }
        </Select>
    }
}

fn family(cx: ViewContext<'_>) -> Html {
    let option = |cf: ColumnFamily| html! { <option value={cf.name()}>{ cf.name() }</option> };
    html! {
        <Select id="client-family" class="in via" label={cx.t("client-family")}
            value={cx.state.client.cf.name()}
            onchange={cx.chosen(|text| ClientMsg::Edit(Field::Family, text))}>
            { for ColumnFamily::ALL.into_iter().map(option) }
        </Select>
    }
}

fn error(cx: ViewContext<'_>) -> Html {
    let Some(misuse) = &cx.state.client.error else {
        return Html::default();
    };
    html! {
        <p class="cl-error" role="alert" data-testid="client-error"
            data-misuse={variants::misuse_name(misuse)}>{ cx.say(&variants::misuse(misuse)) }</p>
    }
}
