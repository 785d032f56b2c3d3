//! The client's operations and their states.

use types::{
    action::OperationId,
    frame::{OperationFrame, OperationState, WhyTopic},
    store::CommandResult,
};
use yew::prelude::*;

use crate::{
    i18n::{
        format::{display_bytes, find_duplicate_append, format_seconds, truncate},
        variants,
    },
    state::client::command_name,
    update::PastMsg,
    view::{
        button::button,
        context::{Ui, ViewContext, bool_attr},
        memo::PureComponent,
    },
};

/// Maximum number of characters shown of a scan result.
const MAX_SCAN_CHARS: usize = 4_000;

/// Renders the client's operations, newest first.
pub fn render_operations(cx: ViewContext<'_>) -> Html {
    let frame = cx.state.frame.as_ref();
    let operations = frame.map_or(&[][..], |frame| frame.operations.as_slice());
    if operations.is_empty() {
        return html! { <p class="empty ops-empty">{ cx.t("operations-empty") }</p> };
    }
    html! {
        <ul class="ops" aria-label={cx.t("operations-label")}>
            { for operations.iter().rev().map(|op| render_operation(cx, op)) }
        </ul>
    }
}

fn render_operation(cx: ViewContext<'_>, op: &OperationFrame) -> Html {
    let item = OperationItem {
        id: op.id,
        kind: command_name(&op.command),
        command: variants::command_text(&op.command),
        state: variants::operation_state_name(&op.state),
        state_key: variants::operation_state_key(&op.state),
        result: describe_result(cx, op),
        details: describe_operation(cx, op),
    };
    cx.keyed_memo(op.id.get(), item)
}

#[derive(PartialEq)]
struct OperationItem {
    id: OperationId,
    kind: &'static str,
    command: String,
    state: &'static str,
    state_key: &'static str,
    result: Option<(String, bool)>,
    details: String,
}

impl PureComponent for OperationItem {
    fn render(&self, cx: Ui<'_>) -> Html {
        html! {
            <li class={classes!("op", format!("is-{}", self.state))}
                data-testid="operation" data-kind={self.kind} data-state={self.state}>
                <i class="op-dot" aria-hidden="true"></i>
                <code title={self.command.clone()}>{ truncate(&self.command, 64) }</code>
                <span class="op-state">{ cx.t(self.state_key) }</span>
                if let Some((text, found)) = &self.result { { render_result(cx, text, *found) } }
                <small>{ self.details.clone() }</small>
                { button(cx, "why-ask", "why-operation", "", "why-ask",
                    PastMsg::WhyTopic(WhyTopic::Operation(self.id))) }
            </li>
        }
    }
}

/// Describes when the operation started, where and how often it was sent, and what it cost.
fn describe_operation(cx: ViewContext<'_>, op: &OperationFrame) -> String {
    let when = format!("{} s", format_seconds(op.submitted.get()));
    let asked = cx.state.operation_detail(op);
    let asked = asked.map_or_else(String::new, |asked| format!(" · {}", cx.format(&asked)));
    let took = match &op.state {
        OperationState::Done { at, .. } | OperationState::Failed { at, .. } => {
            let ms = at.since(op.submitted) / 1_000;
            format!(" · {ms} ms")
        }
        OperationState::Open
        | OperationState::Unknown { .. }
        | OperationState::NeverSent { .. } => String::new(),
    };
    let cost = cx.state.operation_cost(op);
    let cost = cost.map_or_else(String::new, |cost| format!(" · {}", cx.format(&cost)));
    format!("{when}{asked}{took}{cost}")
}

/// The operation's result, and whether it is data that the operation read.
fn describe_result(cx: ViewContext<'_>, op: &OperationFrame) -> Option<(String, bool)> {
    Some(match &op.state {
        OperationState::Open => return None,
        OperationState::Done { result, .. } => match result {
            CommandResult::Put
            | CommandResult::Delete
            | CommandResult::Append
            | CommandResult::Batch => return None,
            CommandResult::CompareAndSet { swapped: true, .. } => {
                (cx.t("operation-swapped"), false)
            }
            CommandResult::CompareAndSet { found, .. } => {
                let nothing = || cx.t("operation-nothing-there");
                let value = found.as_ref().map_or_else(nothing, |value| display_bytes(value));
                (cx.tr("operation-not-swapped", [("value", value.into())]), false)
            }
            CommandResult::Get { value: None } => (cx.t("operation-nothing-there"), false),
            CommandResult::Get { value: Some(value) } => (display_bytes(value), true),
            CommandResult::Scan { pairs } if pairs.is_empty() => {
                (cx.t("operation-nothing-there"), false)
            }
            CommandResult::Scan { pairs } => {
                let text: Vec<String> = pairs
                    .iter()
                    .map(|(key, value)| {
                        format!("{} = {}", display_bytes(key), display_bytes(value))
                    })
                    .collect();
                (truncate(&text.join(", "), MAX_SCAN_CHARS), true)
            }
        },
        OperationState::Failed { error, .. } => {
            (cx.format(&variants::describe_reply_error(error)), false)
        }
        OperationState::Unknown { .. } => (cx.t("operation-unknown-explained"), false),
        OperationState::NeverSent { .. } => (cx.t("operation-never-sent-explained"), false),
    })
}

fn render_result(cx: Ui<'_>, text: &str, found: bool) -> Html {
    html! {
        <span class={if found { "op-result is-value" } else { "op-result" }}
            data-testid="operation-result" data-found={bool_attr(found)} title={text.to_owned()}>
            if let Some(part) = find_duplicate_append(text).filter(|_| found) {
                <mark>{ cx.tr("operation-twice", [("part", part.to_owned().into())]) }</mark>{ " " }
            }
            { text.to_owned() }
        </span>
    }
}
