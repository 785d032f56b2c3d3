//! The panels for the user's TinyKV: the client, and the databases of the selected store.

use lab_protocol::{
    Command,
    view::{Client, Disk, DiskRow, Operation},
};
use types::{action::Action, scheduler::OperatorRequest};
use web_sys::Element;
use yew::prelude::*;

use super::{render_each, text_element, translate, translated_element};
use crate::{
    i18n::{
        Arg,
        format::{abbreviated_hex, display_bytes, hex, truncate},
        variants::command_text,
    },
    state::client::{CommandKind, Field},
    update::LabMsg,
    view::{
        button::button,
        context::ViewContext,
        inspector::list::{ROW_HEIGHT, visible_range},
        select::Select,
    },
};

pub(super) fn render_client_panel(cx: ViewContext<'_>, client: &Client) -> Html {
    html! {
        <section class="own-client" data-testid="own-client">
            if let Some(line) = &client.panic {
                <p class="cl-error" role="alert" data-testid="own-ended">
                    { cx.t("stores-ended") + " " }{ text_element("code", line.clone()) }
                </p>
            }
            { text_element("h2", cx.t("stores-client")) }
            { render_form(cx, client) }
            if !client.operations.is_empty() {
                <ul class="ops" tabindex="0" aria-label={cx.t("stores-operations")}>
                    { render_each(&client.operations, &|one| render_operation(cx, one)) }
                </ul>
            }
        </section>
    }
}

fn render_form(cx: ViewContext<'_>, client: &Client) -> Html {
    let form = &cx.state.lab.form;
    let input = |id: &'static str, key: &str, text: &str, field: Field| {
        html! {
            <input type="text" class="in" data-testid={id} placeholder={cx.t(key)}
                aria-label={cx.t(key)} value={text.to_owned()} spellcheck="false"
                autocapitalize="off" maxlength={client.max_input_len.to_string()}
                oninput={cx.on_input(move |text| LabMsg::Edit(field, text))} />
        }
    };
    let submit = |id, key, kind| button(cx, "btn", id, "", key, LabMsg::Submit(kind));
    let option = |store: &u32| {
        let label = cx.tr("stores-via-store", [("store", format!("S{store}").into())]);
        html! { <option value={store.to_string()}>{ label }</option> }
    };
    html! {
        <form autocomplete="off" onsubmit={cx.on_submit(LabMsg::Submit(CommandKind::Put))}>
            <div class="cl-row">
                { input("own-key", "stores-key", &form.key, Field::Key) }
                { input("own-value", "stores-value", &form.value, Field::Value) }
                <button type="submit" class="btn primary" data-testid="own-put">
                    { cx.t("stores-put") }
                </button>
            </div>
            <div class="cl-row">
                { submit("own-get", "stores-get", CommandKind::Get) }
                { submit("own-delete", "stores-delete", CommandKind::Delete) }
                { submit("own-scan", "stores-scan", CommandKind::Scan) }
                <Select id="own-via" class="in via" label={cx.t("stores-via")}
                    value={form.via.map(|via| via.get().to_string()).unwrap_or_default()}
                    onchange={cx.on_change(|text| LabMsg::Edit(Field::Via, text))}>
                    <option value="">{ cx.t("stores-via-leader") }</option>
                    { render_each(&client.stores, &option) }
                </Select>
            </div>
        </form>
    }
}

fn render_operation(cx: ViewContext<'_>, operation: &Operation) -> Html {
    let request = action_text(&operation.action);
    html! {
        <li class={format!("op is-{}", operation.state)} data-testid="own-operation"
            data-state={operation.state.to_string()}>
            <i class="op-dot" aria-hidden="true"></i>
            <code title={request.clone()}>{ truncate(&request, 64) }</code>
            <span class="op-state">{ translate(cx, &operation.state_label) }</span>
            if let Some(result) = &operation.result {
                <span class={classes!("op-result", operation.has_value.then_some("is-value"))}
                    data-testid="own-answer"
                    title={translate(cx, result)}>{ translate(cx, result) }</span>
            }
            { translated_element(cx, "small", &operation.details) }
        </li>
    }
}

fn action_text(action: &Action) -> String {
    match action {
        Action::Submit { command, .. } => command_text(command),
        Action::Admin { request, .. } => format!("compact {}", request.region),
        Action::Operator { request } => match request {
            OperatorRequest::AddPeer { region, store } => format!("add {region} {store}"),
            OperatorRequest::RemovePeer { region, store } => format!("remove {region} {store}"),
            OperatorRequest::MovePeer { region, from, to } => {
                format!("move {region} {from} → {to}")
            }
            OperatorRequest::TransferLeader { region, to } => format!("transfer {region} → {to}"),
            OperatorRequest::Split { region, key } => {
                let key = key.as_deref().map(display_bytes).unwrap_or_default();
                format!("split {region} {key}")
            }
            _ => String::new(),
        },
        _ => String::new(),
    }
}

pub(super) fn render_disk_panel(cx: ViewContext<'_>, disk: &Disk) -> Html {
    let field = |(name, value): &(String, String)| {
        html! {
            <div class={(name == "peers").then_some("is-wide")} data-testid="own-state-field"
                data-field={name.clone()} data-value={value.clone()} title={value.clone()}>
                { text_element("dt", name.clone()) }{ text_element("dd", value.clone()) }
            </div>
        }
    };
    let state = |(name, fields): &(String, Vec<_>)| {
        html! {
            <>
                <h3>{ text_element("code", name.clone()) }</h3>
                <dl class="kv states">{ render_each(fields, &field) }</dl>
            </>
        }
    };
    let count = cx.tr("stores-rows-count", [("count", Arg::Count(disk.count.into()))]);
    html! {
        <section class="own-disk" data-testid="own-disk" data-store={disk.store.to_string()}>
            { translated_element(cx, "h2", &disk.title) }
            <div class="st-states" tabindex="0">{ render_each(&disk.states, &state) }</div>
            <h3>{ cx.t("stores-rows") }<span class="note">{ count }</span></h3>
            { render_rows(cx, disk) }
        </section>
    }
}

/// Renders the disk's rows as a virtualized list. The worker sends only the rows near the viewport.
fn render_rows(cx: ViewContext<'_>, disk: &Disk) -> Html {
    let (store, count, first) = (disk.store, disk.count as usize, disk.first as usize);
    let scroll = cx.send.reform(move |event: Event| {
        let pixels = event.target_unchecked_into::<Element>().scroll_top();
        let first = visible_range(count, pixels.into()).start as u32;
        Command::Scroll(first).into()
    });
    let spacer =
        |rows: usize| html! { <div style={format!("height:{}px", rows * ROW_HEIGHT as usize)} /> };
    let column = |key: &str, class: &'static str| {
        html! { <span role="columnheader" {class}>{ cx.t(key) }</span> }
    };
    html! {
        <div key={store} class="vlist" data-testid="own-rows" onscroll={scroll} role="table"
            aria-label={cx.t("stores-rows")} aria-rowcount={count.to_string()} tabindex="0">
            <div class="vl-head st-row" role="row">
                { column("stores-key", "") }{ column("stores-meaning", "") }
                { column("stores-bytes", "n") }
            </div>
            { spacer(first) }
            { render_each(&disk.rows, &render_row) }
            { spacer(count.saturating_sub(first + disk.rows.len())) }
        </div>
    }
}

fn render_row(row: &DiskRow) -> Html {
    let database = if row.is_raft { "raftdb" } else { "kvdb" };
    html! {
        <div class="vl-row st-row" role="row" data-testid="own-row"
            title={format!("{database}\n{}\n{}", hex(&row.key), row.values)}>
            <code role="cell">{ abbreviated_hex(&row.key) }</code>
            <span class="st-mean" role="cell">
                { text_element("b", row.meaning.clone()) }
                { text_element("small", truncate(&row.values, 60)) }
            </span>
            <span class="n" role="cell">{ row.size }</span>
        </div>
    }
}
