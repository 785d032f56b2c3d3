//! The menu of a message in flight.

use types::{
    frame::{MessageDetail, MessageFrame, WhyTopic},
    raft::LogIndex,
};
use yew::prelude::*;

use crate::{
    commands::{self, DELAY, DELAYS_MS, Handling, MessageCommand},
    i18n::{format::format_seconds, variants},
    motion::{MessageKey, progress},
    platform::measure,
    state::{decimals::decimals, geometry::LANE_OFFSET},
    update::{MessageMsg, Msg},
    view::{
        command_buttons,
        context::{ViewContext, term_pill},
        explanation,
        overlay::menu,
        why,
    },
};

/// The distance between the message and its menu, in pixels.
const MENU_OFFSET: f64 = 16.0;

/// Renders the menu for the `picked` message, next to that message.
pub fn render_menu(cx: ViewContext<'_>, picked: MessageKey) -> Html {
    let Some(message) = cx.state.message(picked) else {
        return Html::default();
    };
    let name = cx.t(variants::message_key(message.kind));
    let entry = |definition: &&'static MessageCommand| {
        let command = definition.on(picked);
        match definition.id == DELAY.id && cx.state.availability(command).is_ok() {
            true => render_delay_buttons(cx, picked),
            false => command_buttons::menu_entry(cx, command),
        }
    };
    let content = html! {
        <>
            <div class="mn-head">
                <b>{ explanation::glossary_term(cx, variants::message_key(message.kind)) }</b>
                <span>{ format!("{} → {}", message.from, message.to) }</span>
                <span class="spacer"></span>
                { term_pill(message.term) }
            </div>
            <p class="mn-facts">
                { render_message_detail(cx, message.detail) }
                if matches!(message.detail, MessageDetail::Vote(_) | MessageDetail::Rejected)
                    && let Some(cause) = cx.state.response_cause(message) {
                    { why::render_why_button(cx, WhyTopic::Report(message.from, cause)) }
                }
                { cx.tr("message-times", [
                    ("sent", format_seconds(message.sent.get()).into()),
                    ("due", format_seconds(message.due.get()).into()),
                ]) }
            </p>
            { for commands::MESSAGE_COMMANDS.iter().map(entry) }
        </>
    };
    menu::render_menu_at(menu_position(cx, message), name, content)
}

/// The page position at which the menu for `message` opens.
fn menu_position(cx: ViewContext<'_>, message: &MessageFrame) -> (f64, f64) {
    let now = cx.state.frame.as_ref().map(|frame| frame.now);
    let at = progress(message, now.unwrap_or_default());
    let way = cx.state.geometry().link_ends(message.from, message.to, LANE_OFFSET);
    let point = way.map(|(from, to)| from.lerp(to, at)).unwrap_or_default();
    let stage = measure::area_by_id("stage");
    let edge = stage.map(|stage| stage.corner).unwrap_or_default();
    (edge.x + point.x + MENU_OFFSET, edge.y + point.y + MENU_OFFSET)
}

fn render_message_detail(cx: ViewContext<'_>, detail: MessageDetail) -> Html {
    let at = |key: &str, index: LogIndex| cx.tr(key, [("index", index.to_string().into())]);
    let text = match detail {
        MessageDetail::Plain => return Html::default(),
        MessageDetail::Entries(first, last) if first == last => at("message-entry", first),
        MessageDetail::Entries(first, last) => cx.tr(
            "message-entries",
            [("first", first.to_string().into()), ("last", last.to_string().into())],
        ),
        MessageDetail::Vote(true) => cx.t("message-yes"),
        MessageDetail::Vote(false) => cx.t("message-no"),
        MessageDetail::Matched(index) => at("message-matched", index),
        MessageDetail::Rejected => cx.t("message-rejected"),
        MessageDetail::Commit(index) => at("message-commit", index),
        MessageDetail::Chunk(nth) => cx.tr("message-nth-chunk", [("nth", nth.to_string().into())]),
    };
    html! { <b>{ text }</b> }
}

/// Renders the buttons that delay the message.
fn render_delay_buttons(cx: ViewContext<'_>, picked: MessageKey) -> Html {
    let choice = |ms: u64| {
        let click = cx.on(Msg::Message(MessageMsg::Handle(picked, Handling::Delay(ms))));
        html! {
            <button type="button" data-testid={format!("menu-delay-{ms}")} onclick={click}>
                { format!("{} s", decimals(ms as f64 / 1e3, 3)) }
            </button>
        }
    };
    let seg = html! { <span class="seg">{ for DELAYS_MS.into_iter().map(choice) }</span> };
    menu::menu_item_with_control(DELAY.icon, cx.t(DELAY.label), seg)
}
