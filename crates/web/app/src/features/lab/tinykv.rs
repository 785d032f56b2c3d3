//! The panels for a student's TinyKV: its client, and the databases of the selected store.

use app_logic::{
    features::{
        client::{CommandKind, Field},
        lab::LabMsg,
    },
    text::{
        format::{abbreviated_hex, display_bytes, hex, truncate},
        variants::command_text,
    },
};
use frames::action::Action;
use i18n::{Arg, key, message};
use lab_protocol::{
    Command,
    view::{Client, Disk, DiskRow, MAX_DISK_ROWS, Operation},
};
use types::scheduler::OperatorRequest;
use web_sys::Element;
use yew::prelude::*;

use crate::{
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, Choice, Select, Variant, field_value},
};

/// The height of a disk row in pixels, as in the stylesheet.
const ROW_HEIGHT: usize = 24;

/// How many rows above the visible ones to load.
const ROWS_ABOVE: usize = 8;

#[derive(Properties, PartialEq)]
pub(super) struct ClientPanelProps {
    pub(super) client: Client,
}

#[function_component]
pub(super) fn ClientPanel(props: &ClientPanelProps) -> Html {
    let t = use_translation();
    let client = &props.client;
    html! {
        <section class="lab-panel" data-testid="lab-client">
            if let Some(line) = &client.panic {
                <p class="lab__note lab__note--error" role="alert" data-testid="lab-ended">
                    <span>{ t.t(key!("stores-ended")) }{ " " }<code>{ line }</code></span>
                </p>
            }
            <h2 class="lab__subheading">{ t.t(key!("stores-client")) }</h2>
            <ClientForm stores={client.stores.clone()} max_length={client.max_input_len} />
            if !client.operations.is_empty() {
                <ul class="lab-panel__list" tabindex="0"
                    aria-label={t.t(key!("stores-operations"))}>
                    for operation in &client.operations {
                        <OperationRow operation={operation.clone()} />
                    }
                </ul>
            }
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct ClientFormProps {
    stores: Vec<u32>,
    max_length: u32,
}

#[function_component]
fn ClientForm(props: &ClientFormProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let form = use_selector(|page| page.lab.form.clone());
    let edit = |field| {
        dispatch.callback(move |event: InputEvent| LabMsg::Edit(field, field_value(&event)))
    };
    let onsubmit = dispatch.callback(|event: SubmitEvent| {
        event.prevent_default();
        LabMsg::Submit(CommandKind::Put)
    });
    let leader = Choice { value: "".into(), label: t.t(key!("stores-via-leader")).into() };
    let stores = props.stores.iter().map(|store| Choice {
        value: store.to_string().into(),
        label: t.t(message!("stores-via-store", store = format!("S{store}"))).into(),
    });
    let options: Vec<Choice> = [leader].into_iter().chain(stores).collect();
    html! {
        <form class="lab__actions" autocomplete="off" {onsubmit}>
            <input type="text" class="field lab-panel__input" data-testid="lab-key"
                placeholder={t.t(key!("stores-key"))} aria-label={t.t(key!("stores-key"))}
                spellcheck="false" autocapitalize="off" maxlength={props.max_length.to_string()}
                value={form.key.clone()} oninput={edit(Field::Key)} />
            <input type="text" class="field lab-panel__input" data-testid="lab-value"
                placeholder={t.t(key!("stores-value"))} aria-label={t.t(key!("stores-value"))}
                spellcheck="false" autocapitalize="off" maxlength={props.max_length.to_string()}
                value={form.value.clone()} oninput={edit(Field::Value)} />
            <Button variant={Variant::Primary} submit=true test_id="lab-put">
                { t.t(key!("stores-put")) }
            </Button>
            <Button test_id="lab-get" onclick={dispatch.on(LabMsg::Submit(CommandKind::Get))}>
                { t.t(key!("stores-get")) }
            </Button>
            <Button test_id="lab-delete" onclick={dispatch.on(LabMsg::Submit(CommandKind::Delete))}>
                { t.t(key!("stores-delete")) }
            </Button>
            <Button test_id="lab-scan" onclick={dispatch.on(LabMsg::Submit(CommandKind::Scan))}>
                { t.t(key!("stores-scan")) }
            </Button>
            <Select label={t.t(key!("stores-via"))} test_id="lab-via" {options}
                value={form.via.map(|store| store.get().to_string()).unwrap_or_default()}
                onchange={dispatch.callback(|store| LabMsg::Edit(Field::Via, store))} />
        </form>
    }
}

#[derive(Properties, PartialEq)]
struct OperationRowProps {
    operation: Operation,
}

#[function_component]
fn OperationRow(props: &OperationRowProps) -> Html {
    let t = use_translation();
    let operation = &props.operation;
    let request = action_text(&operation.action);
    html! {
        <li class="verdict" data-testid="lab-operation" data-state={operation.state.to_string()}>
            <code class="verdict__name" title={request.clone()}>{ truncate(&request, 64) }</code>
            <span class="verdict__summary">{ t.format_arg(&operation.state_label) }</span>
            if let Some(result) = &operation.result {
                <span class={operation.has_value.then_some("mono")} data-testid="lab-answer">
                    { t.format_arg(result) }
                </span>
            }
            <span class="lab__remark verdict__details">{ t.format_arg(&operation.details) }</span>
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
                format!("split {region} {}", key.as_deref().map(display_bytes).unwrap_or_default())
            }
            _ => String::new(),
        },
        _ => String::new(),
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct DiskPanelProps {
    pub(super) disk: Disk,
}

/// The state records and the rows of a store. The worker sends only the rows that are in view.
#[function_component]
pub(super) fn DiskPanel(props: &DiskPanelProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let disk = &props.disk;
    let count = disk.count as usize;
    let above = disk.first as usize;
    let below = count.saturating_sub(above + disk.rows.len());
    let onscroll = dispatch.callback(move |event: Event| {
        let top_row = event.target_unchecked_into::<Element>().scroll_top() as usize / ROW_HEIGHT;
        let first = top_row.saturating_sub(ROWS_ABOVE).min(count.saturating_sub(MAX_DISK_ROWS));
        Command::Scroll(first as u32)
    });
    html! {
        <section class="lab-panel" data-testid="lab-disk" data-store={disk.store.to_string()}>
            <h2 class="lab__subheading">{ t.format_arg(&disk.title) }</h2>
            for (record, fields) in &disk.states {
                <h3 class="lab__remark mono">{ record }</h3>
                <dl class="lab-panel__record">
                    for (name, value) in fields {
                        <div data-testid="lab-state-field" data-field={name.clone()}
                            data-value={value.clone()}>
                            <dt>{ name }</dt><dd class="mono">{ value }</dd>
                        </div>
                    }
                </dl>
            }
            <h3 class="lab__remark">
                { t.t(key!("stores-rows")) }{ " · " }
                { t.t(message!("stores-rows-count", count = Arg::Count(disk.count.into()))) }
            </h3>
            <div class="lab-panel__list" data-testid="lab-rows" role="table" tabindex="0" {onscroll}
                aria-label={t.t(key!("stores-rows"))} aria-rowcount={count.to_string()}>
                <div class="lab-panel__row muted" role="row">
                    for column in [key!("stores-key"), key!("stores-bytes"),
                        key!("stores-meaning")] {
                        <span role="columnheader">{ t.t(column) }</span>
                    }
                </div>
                <div style={format!("height: {}px", above * ROW_HEIGHT)} />
                for row in &disk.rows {
                    <Row row={row.clone()} />
                }
                <div style={format!("height: {}px", below * ROW_HEIGHT)} />
            </div>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    row: DiskRow,
}

#[function_component]
fn Row(props: &RowProps) -> Html {
    let row = &props.row;
    let database = if row.is_raft { "raftdb" } else { "kvdb" };
    html! {
        <div class="lab-panel__row" role="row" data-testid="lab-row"
            title={format!("{database}\n{}\n{}", hex(&row.key), row.values)}>
            <code role="cell">{ abbreviated_hex(&row.key) }</code>
            <span role="cell">{ row.size }</span>
            <span role="cell"><b>{ &row.meaning }</b>{ " " }{ truncate(&row.values, 60) }</span>
        </div>
    }
}
