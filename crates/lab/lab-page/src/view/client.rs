//! The client of a TinyKV: its form, and the user's operations with their answers.

use app::view::select::Select;
use app_logic::i18n::{
    format::{clip, seconds, shown},
    variants::command_text,
};
use lab::{COMMAND_MAX, DiskRow, Operation, OperationEnd, Outcome};
use types::{action::Action, scheduler::OperatorRequest, store::Command};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::{
    rows::shown_value,
    state::{Build, Shown},
    stores::{StoreForm, StoreMsg, Verb},
    view::ViewContext,
};

/// So many operations are listed, and so many characters of each answer.
const OPERATIONS_SHOWN: usize = 50;
const ANSWER_SHOWN: usize = 2_000;
/// Go prints at most so many lines after the message of a panic.
const LAST_LINES: usize = 300;

/// The whole client; nothing unless the stage shows stores that can be driven by hand.
pub(super) fn client(cx: ViewContext<'_>, build: &Build, shown: &Shown) -> Html {
    let stores = shown.stores.history.stores();
    let can_act = build.program.hand && !stores.is_empty();
    let Some(now) = shown.stage_us.filter(|_| can_act) else {
        return Html::default();
    };
    let all = shown.stores.history.operations.iter().rev();
    let begun: Vec<_> = all.filter(|one| one.begun_us <= now).collect();
    let listed = begun.iter().take(OPERATIONS_SHOWN);
    html! {
        <section class="own-client" data-testid="own-client">
            if let Some(line) = last_words(shown, now) {
                <p class="cl-error" role="alert" data-testid="own-ended">
                    { cx.t("stores-ended") }{ " " }<code>{ line.to_owned() }</code>
                </p>
            }
            <h2>{ cx.t("stores-client") }</h2>
            { form(cx, &shown.store_form, &stores) }
            if !begun.is_empty() {
                <ul class="ops" tabindex="0" aria-label={cx.t("stores-operations")}>
                    { for listed.map(|one| operation(cx, one, now)) }
                </ul>
            }
        </section>
    }
}

/// The line with which Go has ended the program, if the user's actions have led there.
fn last_words(shown: &Shown, now: u64) -> Option<&str> {
    let is_end = |line: &str| line.starts_with("panic: ") || line.starts_with("fatal error: ");
    let lines = shown.output.iter().rev().take(LAST_LINES);
    let mut lines = lines.filter(|(us, _)| shown.is_by_hand && *us <= now);
    lines.find_map(|(_, line)| is_end(line).then_some(line.as_str()))
}

fn form(cx: ViewContext<'_>, form: &StoreForm, stores: &[u32]) -> Html {
    let input = |id: &'static str, hint: String, text: &str, msg: fn(String) -> StoreMsg| {
        let typed = cx.stores.reform(move |event: InputEvent| {
            msg(event.target_unchecked_into::<HtmlInputElement>().value())
        });
        html! {
            <input type="text" class="in" data-testid={id} placeholder={hint.clone()}
                aria-label={hint} value={text.to_owned()} spellcheck="false" autocapitalize="off"
                maxlength={COMMAND_MAX.to_string()} oninput={typed} />
        }
    };
    let button = |id: &'static str, words: String, verb| {
        let click = cx.stores.reform(move |_| StoreMsg::Submit(verb));
        html! {
            <button type="button" class="btn" data-testid={id} onclick={click}>{ words }</button>
        }
    };
    let put = cx.stores.reform(|event: SubmitEvent| {
        event.prevent_default();
        StoreMsg::Submit(Verb::Put)
    });
    let via = cx.stores.reform(|event: Event| {
        let list = event.target_unchecked_into::<HtmlSelectElement>();
        StoreMsg::Via(list.value().parse().ok())
    });
    let option = |store: &u32| {
        let words = cx.tr("stores-via-store", [("store", format!("S{store}").into())]);
        html! { <option value={store.to_string()}>{ words }</option> }
    };
    let chosen = form.via.map(|store| store.to_string()).unwrap_or_default();
    html! {
        <form autocomplete="off" onsubmit={put}>
            <div class="cl-row">
                { input("own-key", cx.t("stores-key"), &form.key, StoreMsg::Key) }
                { input("own-value", cx.t("stores-value"), &form.value, StoreMsg::Value) }
                <button type="submit" class="btn primary" data-testid="own-put">
                    { cx.t("stores-put") }
                </button>
            </div>
            <div class="cl-row">
                { button("own-get", cx.t("stores-get"), Verb::Get) }
                { button("own-delete", cx.t("stores-delete"), Verb::Delete) }
                { button("own-scan", cx.t("stores-scan"), Verb::Scan) }
                <Select id="own-via" class="in via" label={cx.t("stores-via")} value={chosen}
                    onchange={via}>
                    <option value="">{ cx.t("stores-via-leader") }</option>
                    { for stores.iter().map(option) }
                </Select>
            </div>
        </form>
    }
}

/// An operation, as far as it has come at a moment.
fn operation(cx: ViewContext<'_>, one: &Operation, now: u64) -> Html {
    let end = one.end.as_ref().filter(|end| end.us <= now);
    let (state, words) = match end.map(|end| end.outcome) {
        None => ("open", "stores-open"),
        Some(Outcome::Done) => ("done", "stores-done"),
        Some(Outcome::Unknown) => ("unknown", "stores-unknown"),
        Some(_) => ("failed", "stores-failed"),
    };
    let mut details = vec![format!("{} s", seconds(one.begun_us))];
    let sent = one.sendings.partition_point(|(us, _)| *us <= now);
    if let Some((_, store)) = one.sendings[..sent].last() {
        let store = format!("S{store}").into();
        details.push(cx.tr("stores-sent", [("store", store), ("count", sent.into())]));
    }
    details.push(match end {
        Some(end) => format!("{} ms", end.us.saturating_sub(one.begun_us) / 1_000),
        None => cx.t("stores-needs-time"),
    });
    let asked = action_text(&one.action);
    html! {
        <li class={classes!("op", format!("is-{state}"))} data-testid="own-operation"
            data-state={state}>
            <i class="op-dot" aria-hidden="true"></i>
            <code title={asked.clone()}>{ clip(&asked, 64) }</code>
            <span class="op-state">{ cx.t(words) }</span>
            { for end.and_then(|end| answer(cx, &one.action, end)) }
            <small>{ details.join(" · ") }</small>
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
                let key = key.as_deref().map(shown).unwrap_or_default();
                format!("split {region} {key}")
            }
            _ => String::new(),
        },
        _ => String::new(),
    }
}

/// What was read, or why the operation failed; absent if there is nothing to say.
fn answer(cx: ViewContext<'_>, action: &Action, end: &OperationEnd) -> Option<Html> {
    let command = match action {
        Action::Submit { command, .. } => Some(command),
        _ => None,
    };
    let pair = |row: &DiskRow| format!("{} = {}", shown(&row.key), shown_value(row));
    let text = match (end.outcome, command) {
        (Outcome::Done, Some(Command::Get { .. } | Command::Scan { .. }))
            if end.rows.is_empty() =>
        {
            cx.t("stores-no-value")
        }
        (Outcome::Done, Some(Command::Get { .. })) => end.rows.iter().map(shown_value).collect(),
        (Outcome::Done, Some(Command::Scan { .. })) => {
            end.rows.iter().map(pair).collect::<Vec<_>>().join(", ")
        }
        (Outcome::Done, _) => return None,
        (Outcome::Refused, _) => cx.tr("stores-refused", [("error", end.error.clone().into())]),
        (Outcome::Unknown, Some(_)) => cx.t("stores-no-reply"),
        (Outcome::Unknown, None) => cx.t("stores-no-effect"),
        (Outcome::Malformed, _) => cx.t("stores-malformed"),
        (Outcome::NoPeer, _) => cx.t("stores-no-peer"),
        (Outcome::Down, _) => cx.t("stores-down"),
        (Outcome::NoLeader, _) => cx.t("stores-no-leader"),
        (Outcome::NoKeys, _) => cx.t("stores-no-keys"),
        (Outcome::NoEntries, _) => cx.t("stores-no-entries"),
    };
    let text = clip(&text, ANSWER_SHOWN);
    let class = classes!("op-result", (!end.rows.is_empty()).then_some("is-value"));
    Some(html! { <span {class} data-testid="own-answer" title={text.clone()}>{ text }</span> })
}
