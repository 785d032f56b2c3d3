//! The panels next to the card of a run.

use lab_protocol::{
    Command, Topic,
    view::{Answer, Field, Fields, Guess, Listing, Output, Panel, SourceLine, Step},
};
use yew::prelude::*;

use super::{
    busy, command_button, each, element, file_button, paragraph, quote, run::seek_button,
    source_line, stores, translated,
};
use crate::{
    i18n::format::{clip, seconds},
    update::LabMsg,
    view::{
        button::{button, icon_button},
        context::ViewContext,
        finder::prose,
        icons::icon,
    },
};

/// Characters shown of the command of a log entry.
const COMMAND_MAX: usize = 7;
/// Each question with its name in tests and its locale key.
const TOPICS: [(Topic, &str, &str); 3] = [
    (Topic::Role, "role", "ask-role"),
    (Topic::Vote, "vote", "ask-vote"),
    (Topic::Commit, "commit", "ask-commit"),
];

/// The key keeps the focus and the scroll position of a panel when others appear.
pub(super) fn panel(cx: ViewContext<'_>, panel: &Panel, now_us: Option<u64>) -> Html {
    let (key, content) = match panel {
        Panel::Answer(one) => ("answer", answer(cx, one)),
        Panel::Client(client) => ("client", stores::client(cx, client)),
        Panel::Disk(disk) => ("disk", stores::disk(cx, disk)),
        Panel::Fields(one) => ("fields", fields(cx, one, now_us)),
        Panel::Listing(one) => ("listing", listing(cx, one)),
        Panel::Faults(steps) => ("faults", faults(cx, steps)),
        Panel::Output(one) => ("output", output(cx, one)),
        Panel::Reload => ("reload", reload(cx)),
        Panel::Save => ("save", save(cx)),
    };
    html! { <key={key}>{ content }</> }
}

/// The *Why?* buttons. They stay visible while the panels scroll.
pub(super) fn questions(cx: ViewContext<'_>, server: u32) -> Html {
    let question = |&(topic, name, key): &(Topic, &'static str, &str)| {
        html! {
            <button type="button" class="btn sm" data-testid="own-why" data-topic={name}
                onclick={cx.on(Command::Why(Some(topic)))}>{ cx.t(key) }</button>
        }
    };
    let title = cx.tr("ask-title", [("server", format!("S{server}").into())]);
    html! {
        <div class="own-ask" role="group" aria-label={title.clone()}>
            { element("b", title) }{ each(&TOPICS, &question) }
        </div>
    }
}

fn answer(cx: ViewContext<'_>, answer: &Answer) -> Html {
    let close = cx.t("ask-close");
    html! {
        <section class="own-answer" data-testid="own-answer-why" tabindex="-1">
            <header>
                { element("p", cx.tr("ask-at", [("time", seconds(answer.us).into())])) }
                { translated(cx, "h2", &answer.summary) }
                { icon_button(cx, "ib sm", "own-why-close", "x", close, Command::Why(None)) }
            </header>
            { events(cx, Some("own-reason"), &answer.reasons) }
        </section>
    }
}

fn faults(cx: ViewContext<'_>, faults: &[Step]) -> Html {
    html! {
        <section class="own-answer own-faults" data-testid="own-faults">
            { element("h2", cx.t("faults-title")) }{ events(cx, None, faults) }
        </section>
    }
}

fn events(cx: ViewContext<'_>, id: Option<&'static str>, steps: &[Step]) -> Html {
    let event = |step: &Step| {
        html! {
            <li class={step.is_selected.then_some("is-now")}>
                { seek_button(cx, (None, id), step, false, translated(cx, "span", &step.title)) }
                { step.quote.as_ref().map(|one| quote(cx, one)) }
                if !step.lines.is_empty() {
                    <details>
                        <summary data-testid="own-evidence">
                            { cx.tr("ask-evidence", [("count", step.lines.len().into())]) }
                        </summary>
                        { element("pre", step.lines.join("\n")) }
                    </details>
                }
            </li>
        }
    };
    html! { <ol>{ each(steps, &event) }</ol> }
}

fn fields(cx: ViewContext<'_>, fields: &Fields, now_us: Option<u64>) -> Html {
    let row = |field: &Field| {
        html! {
            <tr class={(Some(field.since_us) == now_us).then_some("is-now")}>
                <th scope="row">{ field.name.clone() }</th>
                <td>{ element("b", field.value.clone()) }</td>
                { element("td", field.location.clone().unwrap_or_default()) }
                <td>{ element("time", seconds(field.since_us)) }</td>
            </tr>
        }
    };
    let entry = |(position, command): &(String, String)| {
        html! {
            <li title={command.clone()}>
                { element("small", position.clone()) }{ element("b", clip(command, COMMAND_MAX)) }
            </li>
        }
    };
    let columns = ["fields-name", "fields-value", "fields-line", "fields-since"];
    let server = fields.server;
    html! {
        <section class="own-fields" data-testid="own-fields" data-server={server.to_string()}>
            { element("h2", cx.tr("fields-title", [("server", format!("S{server}").into())])) }
            <table>
                <thead class="heard">
                    <tr>{ each(&columns, &|key| element("th", cx.t(key))) }</tr>
                </thead>
                <tbody>{ each(&fields.fields, &row) }</tbody>
            </table>
            if !fields.entries.is_empty() {
                <ol class="own-entries" data-testid="own-entries"
                    aria-label={cx.t("fields-entries")}>{ each(&fields.entries, &entry) }</ol>
            }
        </section>
    }
}

/// The code of the lesson, in which each line is a button.
fn listing(cx: ViewContext<'_>, listing: &Listing) -> Html {
    let line = |line: &SourceLine| {
        let chosen = listing.guess.as_ref().filter(|_| line.is_marked);
        html! {
            <>
                <button type="button" class={chosen.map(|_| "on")} data-testid="own-line"
                    data-line={line.number.to_string()}
                    onclick={cx.on(Command::Guess(line.number))}>{ source_line(line) }</button>
                { chosen.map(|one| guess(cx, one)) }
            </>
        }
    };
    let function = |lines: &Vec<_>| html! { <div class="own-source">{ each(lines, &line) }</div> };
    html! {
        <section class="own-find">
            { element("h2", cx.t("find-choose")) }{ each(&listing.functions, &function) }
        </section>
    }
}

fn guess(cx: ViewContext<'_>, guess: &Guess) -> Html {
    let status = &guess.status;
    let size = match guess.correction {
        Some(_) => "btn",
        None => "btn sm",
    };
    html! {
        <div class={format!("own-guess is-{}", status.state)} role="status" data-testid="own-guess"
            data-guess={status.state.to_string()}>
            <p>{ icon(&status.icon) }{ translated(cx, "b", &status.name) }</p>
            { paragraph(cx, "", Some(&status.summary)) }
            { guess.correction.clone().map(|code| element("pre", code)) }
            { guess.button.as_ref().map(|one| command_button(cx, size, one)) }
        </div>
    }
}

fn output(cx: ViewContext<'_>, output: &Output) -> Html {
    let title = match output.us {
        Some(us) => cx.tr("output-at", [("time", seconds(us).into())]),
        None => cx.t("output-title"),
    };
    let line = |(us, text): &(u64, String)| {
        let class = match output.us {
            Some(now) if *us > now => Some("is-later"),
            now => (now == Some(*us)).then_some("is-now"),
        };
        html! {
            <li {class}>{ element("time", seconds(*us)) }{ element("span", text.clone()) }</li>
        }
    };
    let content = match output.lines.as_deref() {
        None => busy(None, cx.t("run-again")),
        Some([]) => element("p", cx.t("output-none")),
        Some(lines) => html! { <ol>{ each(lines, &line) }</ol> },
    };
    html! {
        <section class="own-output" data-testid="own-output">
            <h2>{ icon("read") }{ title }</h2>{ content }
        </section>
    }
}

fn reload(cx: ViewContext<'_>) -> Html {
    html! {
        <p class="own-fixed">
            { element("b", cx.t("fixed")) }{ " " }{ prose(&cx.t("fixed-more")) }
            { file_button(cx, "load") }
        </p>
    }
}

fn save(cx: ViewContext<'_>) -> Html {
    let with_output = cx.state.lab.saves_output;
    html! {
        <section class="own-fixed own-save">
            { button(cx, "btn", "own-save", "download", "save", Command::Save { with_output }) }
            <label>
                <input type="checkbox" data-testid="own-save-output" checked={with_output}
                    onclick={cx.on(LabMsg::SaveOutput(!with_output))} />
                { cx.t("save-output") }
            </label>
            { element("p", cx.t("save-more")) }
        </section>
    }
}
