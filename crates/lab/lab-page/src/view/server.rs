//! The server that is selected on the stage: its fields, its entries, and *Why?*.

use app::view::icons::icon;
use app_logic::i18n::format::{clip, seconds};
use lab::Program;
use log_check::trace::{
    LogEntry, ServerField,
    why::{Reason, Topic},
};
use yew::prelude::*;

use crate::{
    state::Shown,
    update::Msg,
    view::{ViewContext, place, source},
};

/// So many of the newest entries are shown, with so many characters of each command.
const ENTRIES: u64 = 6;
const COMMAND_MAX: usize = 7;
/// The questions, each with its name for tests and its locale key.
const TOPICS: [(Topic, &str, &str); 3] = [
    (Topic::Role, "role", "ask-role"),
    (Topic::Vote, "vote", "ask-vote"),
    (Topic::Commit, "commit", "ask-commit"),
];

/// The fields, with the lines that set them.
pub(super) fn fields(cx: ViewContext<'_>, shown: &Shown) -> Html {
    let (Some(server), Some(now)) = (shown.server, shown.stage_us) else {
        return Html::default();
    };
    let fields = shown.fields.at(server, now);
    if fields.is_empty() {
        return Html::default();
    }
    let row = |field: &ServerField| {
        let code = field.code.as_ref();
        let line = code.map(|code| format!("{}:{}", code.file, code.line));
        html! {
            <tr class={(field.since_us == now).then_some("is-now")}>
                <th scope="row">{ field.name.clone() }</th>
                <td><b>{ field.value.clone() }</b></td>
                <td>{ line }</td>
                <td><time>{ seconds(field.since_us) }</time></td>
            </tr>
        }
    };
    let title = cx.tr("fields-title", [("server", format!("S{server}").into())]);
    html! {
        <section class="own-fields" data-testid="own-fields" data-server={server.to_string()}>
            <h2>{ title }</h2>
            <table>
                <thead class="heard"><tr>
                    <th>{ cx.t("fields-name") }</th><th>{ cx.t("fields-value") }</th>
                    <th>{ cx.t("fields-line") }</th><th>{ cx.t("fields-since") }</th>
                </tr></thead>
                <tbody>{ for fields.iter().map(row) }</tbody>
            </table>
            { entries(cx, &shown.fields.entries(server, now, ENTRIES)) }
        </section>
    }
}

/// The newest entries with their commands.
fn entries(cx: ViewContext<'_>, entries: &[LogEntry]) -> Html {
    let entry = |entry: &LogEntry| {
        let command = entry.command.as_deref().unwrap_or("–");
        html! {
            <li title={command.to_owned()}>
                <small>{ format!("{} T{}", entry.index, entry.term) }</small>
                <b>{ clip(command, COMMAND_MAX) }</b>
            </li>
        }
    };
    html! {
        if !entries.is_empty() {
            <ol class="own-entries" data-testid="own-entries" aria-label={cx.t("fields-entries")}>
                { for entries.iter().map(entry) }
            </ol>
        }
    }
}

/// The questions about the server. They stay in sight while the rest scrolls.
pub(super) fn questions(cx: ViewContext<'_>, shown: &Shown) -> Html {
    let Some(server) = shown.server.filter(|_| shown.stage_us.is_some()) else {
        return Html::default();
    };
    let question = |(topic, name, key): (Topic, &'static str, &str)| {
        html! {
            <button type="button" class="btn sm" data-testid="own-why" data-topic={name}
                onclick={cx.on(Msg::Why(Some(topic)))}>{ cx.t(key) }</button>
        }
    };
    let title = cx.tr("ask-title", [("server", format!("S{server}").into())]);
    html! {
        <div class="own-ask" role="group" aria-label={title.clone()}>
            <b>{ title }</b>{ for TOPICS.map(question) }
        </div>
    }
}

/// The answer to the newest question. Without a `program`, it quotes no code.
pub(super) fn answer(cx: ViewContext<'_>, shown: &Shown, program: Option<&Program>) -> Html {
    let Some((question, answer)) = &shown.why else {
        return Html::default();
    };
    let reason = |reason: &Reason| {
        let at = seconds(reason.us);
        let code = |code| {
            let quote = program.map(|program| source(program, code, 0));
            html! { <>{ place(code, html! { { code.function.clone() } }) }{ quote }</> }
        };
        let count = [("count", reason.evidence.len().into())];
        html! {
            <li class={(Some(reason.us) == shown.stage_us).then_some("is-now")}>
                <button type="button" data-testid="own-reason"
                    title={cx.tr("moment-label", [("time", at.clone().into())])}
                    onclick={cx.on(Msg::GoTo(reason.us, Some(reason.store)))}>
                    <span>{ cx.words.say(&reason.sentence) }</span><time>{ at }</time>
                </button>
                { for reason.code.as_ref().map(code) }
                <details>
                    <summary data-testid="own-evidence">{ cx.tr("ask-evidence", count) }</summary>
                    <pre>{ reason.evidence.join("\n") }</pre>
                </details>
            </li>
        }
    };
    let close = cx.t("ask-close");
    html! {
        <section class="own-answer" data-testid="own-answer-why" tabindex="-1">
            <header>
                <p>{ cx.tr("ask-at", [("time", seconds(question.us).into())]) }</p>
                <h2>{ cx.words.say(&answer.summary) }</h2>
                <button type="button" class="ib sm" aria-label={close.clone()} title={close}
                    onclick={cx.on(Msg::Why(None))}>{ icon("x") }</button>
            </header>
            <ol>{ for answer.reasons.iter().map(reason) }</ol>
        </section>
    }
}
