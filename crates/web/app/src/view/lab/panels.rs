//! The detail panels shown next to a run's summary card.

use lab_protocol::{
    Command,
    view::{Field, Fields, Guess, Listing, Output, Panel, SourceLine, Step, Story},
};
use yew::prelude::*;

use super::{
    command_button, file_button, render_busy_indicator, render_each, render_paragraph,
    render_source_excerpt, render_source_line, run::seek_button, stores, text_element, translate,
    translated_element,
};
use crate::{
    i18n::format::{format_seconds, truncate},
    update::{LabMsg, PastMsg},
    view::{button::button, context::ViewContext, finder::render_code_spans, icons::icon},
};

/// Maximum number of characters displayed for a log entry's command.
const MAX_COMMAND_CHARS: usize = 7;

/// Renders a detail panel. A Yew key preserves its focus and scroll position when other panels
/// appear.
pub(super) fn render_panel(cx: ViewContext<'_>, panel: &Panel, now_us: Option<u64>) -> Html {
    let (key, content) = match panel {
        Panel::Client(client) => ("client", stores::render_client_panel(cx, client)),
        Panel::Disk(disk) => ("disk", stores::render_disk_panel(cx, disk)),
        Panel::Fields(one) => ("fields", render_fields(cx, one, now_us)),
        Panel::Listing(one) => ("listing", render_code_listing(cx, one)),
        Panel::Faults(steps) => ("faults", render_faults(cx, steps)),
        Panel::Output(one) => ("output", render_program_output(cx, one)),
        Panel::Reload => ("reload", render_reload_prompt(cx)),
        Panel::Save => ("save", render_save_panel(cx)),
        Panel::Story(story) => ("story", render_story(cx, story)),
    };
    html! { <key={key}>{ content }</> }
}

fn render_faults(cx: ViewContext<'_>, faults: &[Step]) -> Html {
    html! {
        <section class="own-answer own-faults" data-testid="own-faults">
            { text_element("h2", cx.t("faults-title")) }{ render_events(cx, None, faults) }
        </section>
    }
}

fn render_story(cx: ViewContext<'_>, story: &Story) -> Html {
    let mut text = String::new();
    for line in &story.text {
        text += &translate(cx, line);
        text.push('\n');
    }
    let (icon, label) = match cx.state.dialogs.share.copied.as_ref() == Some(&text) {
        true => ("check", "story-copied"),
        false => ("double", "story-copy"),
    };
    html! {
        <section class="own-answer own-faults" data-testid="own-story">
            { translated_element(cx, "h2", &story.title) }
            { render_events(cx, Some("own-story-step"), &story.steps) }
            { button(cx, "btn sm", "own-story-copy", icon, label, PastMsg::Copy(text)) }
        </section>
    }
}

fn render_events(cx: ViewContext<'_>, id: Option<&'static str>, steps: &[Step]) -> Html {
    let event = |step: &Step| {
        html! {
            <li class={step.is_selected.then_some("is-now")}>
                { seek_button(cx, (None, id), step, false,
                    translated_element(cx, "span", &step.title)) }
                { step.quote.as_ref().map(|one| render_source_excerpt(cx, one)) }
            </li>
        }
    };
    html! { <ol>{ render_each(steps, &event) }</ol> }
}

fn render_fields(cx: ViewContext<'_>, fields: &Fields, now_us: Option<u64>) -> Html {
    let row = |field: &Field| {
        html! {
            <tr class={(Some(field.since_us) == now_us).then_some("is-now")}>
                <th scope="row">{ field.name.clone() }</th>
                <td>{ text_element("b", field.value.clone()) }</td>
                { text_element("td", field.location.clone().unwrap_or_default()) }
                <td>{ text_element("time", format_seconds(field.since_us)) }</td>
            </tr>
        }
    };
    let entry = |(position, command): &(String, String)| {
        html! {
            <li title={command.clone()}>
                { text_element("small", position.clone()) }
                { text_element("b", truncate(command, MAX_COMMAND_CHARS)) }
            </li>
        }
    };
    let columns = ["fields-name", "fields-value", "fields-line", "fields-since"];
    let server = fields.server;
    html! {
        <section class="own-fields" data-testid="own-fields" data-server={server.to_string()}>
            { text_element("h2", cx.tr("fields-title", [("server", format!("S{server}").into())])) }
            <table>
                <thead class="heard">
                    <tr>{ render_each(&columns, &|key| text_element("th", cx.t(key))) }</tr>
                </thead>
                <tbody>{ render_each(&fields.fields, &row) }</tbody>
            </table>
            if !fields.entries.is_empty() {
                <ol class="own-entries" data-testid="own-entries"
                    aria-label={cx.t("fields-entries")}>
                    { render_each(&fields.entries, &entry) }
                </ol>
            }
        </section>
    }
}

/// Renders the lesson's source code. The user clicks a line to guess that it contains the bug.
fn render_code_listing(cx: ViewContext<'_>, listing: &Listing) -> Html {
    let line = |line: &SourceLine| {
        let chosen = listing.guess.as_ref().filter(|_| line.is_marked);
        html! {
            <>
                <button type="button" class={chosen.map(|_| "on")} data-testid="own-line"
                    data-line={line.number.to_string()}
                    onclick={cx.on(Command::Guess(line.number))}>
                    { render_source_line(line) }
                </button>
                { chosen.map(|one| render_guess_result(cx, one)) }
            </>
        }
    };
    let function = |lines: &Vec<_>| {
        html! {
            <div class="own-source">{ render_each(lines, &line) }</div>
        }
    };
    html! {
        <section class="own-find">
            { text_element("h2", cx.t("find-choose")) }
            { render_each(&listing.functions, &function) }
        </section>
    }
}

fn render_guess_result(cx: ViewContext<'_>, guess: &Guess) -> Html {
    let status = &guess.status;
    let size = match guess.correction {
        Some(_) => "btn",
        None => "btn sm",
    };
    html! {
        <div class={format!("own-guess is-{}", status.state)} role="status" data-testid="own-guess"
            data-guess={status.state.to_string()}>
            <p>{ icon(&status.icon) }{ translated_element(cx, "b", &status.name) }</p>
            { render_paragraph(cx, "", Some(&status.summary)) }
            { guess.correction.clone().map(|code| text_element("pre", code)) }
            { guess.button.as_ref().map(|one| command_button(cx, size, one)) }
        </div>
    }
}

fn render_program_output(cx: ViewContext<'_>, output: &Output) -> Html {
    let title = match output.us {
        Some(us) => cx.tr("output-at", [("time", format_seconds(us).into())]),
        None => cx.t("output-title"),
    };
    let line = |(us, text): &(u64, String)| {
        let class = match output.us {
            Some(now) if *us > now => Some("is-later"),
            now => (now == Some(*us)).then_some("is-now"),
        };
        html! {
            <li {class}>
                { text_element("time", format_seconds(*us)) }{ text_element("span", text.clone()) }
            </li>
        }
    };
    let content = match output.lines.as_deref() {
        None => render_busy_indicator(None, cx.t("run-again")),
        Some([]) => text_element("p", cx.t("output-none")),
        Some(lines) => html! { <ol>{ render_each(lines, &line) }</ol> },
    };
    html! {
        <section class="own-output" data-testid="own-output">
            <h2>{ icon("read") }{ title }</h2>{ content }
        </section>
    }
}

fn render_reload_prompt(cx: ViewContext<'_>) -> Html {
    html! {
        <p class="own-fixed">
            { text_element("b", cx.t("fixed")) }{ " " }{ render_code_spans(&cx.t("fixed-more")) }
            { file_button(cx, "load") }
        </p>
    }
}

fn render_save_panel(cx: ViewContext<'_>) -> Html {
    let with_output = cx.state.lab.saves_output;
    html! {
        <section class="own-fixed own-save">
            { button(cx, "btn", "own-save", "download", "save", Command::Save { with_output }) }
            <label>
                <input type="checkbox" data-testid="own-save-output" checked={with_output}
                    onclick={cx.on(LabMsg::SaveOutput(!with_output))} />
                { cx.t("save-output") }
            </label>
            { text_element("p", cx.t("save-more")) }
        </section>
    }
}
