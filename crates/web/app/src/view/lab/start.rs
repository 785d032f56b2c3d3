//! The lab's start page: build instructions and an example of a detected bug.

use lab_protocol::{
    Command,
    view::{EXAMPLE_STEPS, ExampleStep, Quote, SourceLine},
};
use yew::prelude::*;

use super::{file_button, render_each, render_file_status, render_source_excerpt, text_element};
use crate::{
    platform::browser,
    state::lab::BUILD_COMMAND,
    update::LabMsg,
    view::{button::button, context::ViewContext, finder::render_code_spans, icons::icon},
};

/// Common build errors: the message on Windows, the message elsewhere, and the locale key of the
/// help text.
const BUILD_ERRORS: [(&str, &str, &str); 4] = [
    ("'go' is not recognized", "go: command not found", "help-no-go"),
    (OLD_GO_ERROR, OLD_GO_ERROR, "help-old-go"),
    (
        r"raft\raft.go:214:5: undefined: rf.resetTimer",
        "raft/raft.go:214:5: undefined: rf.resetTimer",
        "help-compile",
    ),
    (r".\src has no Raft", "./src has no Raft", "help-folder"),
];
const OLD_GO_ERROR: &str = "raftkit needs Go 1.24 or newer, and this is go1.21.6";
const GO_DOWNLOAD_URL: &str = "go.dev/dl";

pub(super) fn render_start_page(cx: ViewContext<'_>) -> Html {
    html! {
        <>
            <header>
                <h1 tabindex="-1">{ cx.t("start-title") }</h1>
                { text_element("p", cx.t("start-intro")) }
            </header>
            <div class="own-start">
                <div>{ render_setup_steps(cx) }{ render_build_errors(cx) }</div>
                { render_example(cx) }
            </div>
        </>
    }
}

fn render_setup_steps(cx: ViewContext<'_>) -> Html {
    let copy = if cx.state.lab.has_copied { "start-copied" } else { "start-copy" };
    let is_bad = cx.state.lab.has_file_error().then_some("is-bad");
    let step = |number: u32, title: &str, content: Html| {
        html! {
            <li>
                <i aria-hidden="true">{ number }</i>
                <div><h2>{ render_code_spans(&cx.t(title)) }</h2>{ content }</div>
            </li>
        }
    };
    let save =
        button(cx, "btn primary", "own-kit", "download", "start-download", Command::DownloadKit);
    let hint = |key: &&str| html! { <p>{ render_code_spans(&cx.t(key)) }</p> };
    let run = html! {
        <>
            <div class="own-command">
                { text_element("code", BUILD_COMMAND.to_owned()) }
                { button(cx, "btn sm", "own-copy", "double", copy, LabMsg::CopyCommand) }
            </div>
            { render_each(&["start-run-more", "start-run-tinykv", "start-run-watch"], &hint) }
        </>
    };
    let bring = html! {
        <>
            <div class={classes!("own-drop", is_bad)}>
                { render_file_status(cx) }
                { file_button(cx, "start-choose") }
                { text_element("span", cx.t("start-drop")) }
            </div>
            { text_element("p", cx.t("start-private")) }
        </>
    };
    html! {
        <ol class="own-steps">
            { step(1, "start-save", save) }
            { step(2, "start-run", run) }
            { step(3, "start-bring", bring) }
        </ol>
    }
}

fn render_build_errors(cx: ViewContext<'_>) -> Html {
    let system = browser::window().navigator().platform();
    let is_windows = system.is_ok_and(|name| name.starts_with("Win"));
    let error = |&(on_windows, elsewhere, key): &(&'static str, &'static str, &str)| {
        let text = if is_windows { on_windows } else { elsewhere };
        html! {
            <div>
                <dt><code>{ text }</code></dt>
                <dd>
                    { text_element("b", cx.t(key)) }{ " " }
                    { render_code_spans(&cx.t(&format!("{key}-more"))) }
                    if key == "help-no-go" {
                        { " " }
                        <a href={format!("https://{GO_DOWNLOAD_URL}/")} target="_blank"
                            rel="noopener">
                            { GO_DOWNLOAD_URL }
                        </a>
                    }
                </dd>
            </div>
        }
    };
    html! {
        <details class="own-help" data-testid="own-help">
            <summary>{ icon("chevron") }{ cx.t("help-title") }</summary>
            <dl>{ render_each(&BUILD_ERRORS, &error) }</dl>
        </details>
    }
}

fn render_example(cx: ViewContext<'_>) -> Html {
    let moment = |(nth, moment): (usize, ExampleStep)| {
        // Highlight the faulty line, which wrongly clears the vote.
        let is_marked = moment.line != EXAMPLE_STEPS[0].line;
        let line = SourceLine { number: moment.line, text: moment.code.to_owned(), is_marked };
        let code = Quote {
            location: Some(format!("raft.go:{}", moment.line)),
            label: moment.function.into(),
            lines: vec![line],
        };
        html! {
            <li class={(!is_marked).then_some("is-proof")}>
                <p class="own-moment">
                    <i>{ nth + 1 }</i>{ text_element("b", cx.t(moment.title)) }
                    <time>{ moment.at }</time>
                </p>
                { render_source_excerpt(cx, &code) }
            </li>
        }
    };
    html! {
        <aside class="own-example" aria-label={cx.t("example-label")}>
            { text_element("p", cx.t("example-label")) }
            { text_element("h2", cx.t("example-title")) }
            <ol class="own-moments">{ for EXAMPLE_STEPS.into_iter().enumerate().map(moment) }</ol>
            { text_element("p", cx.t("run-passes")) }
            { button(cx, "btn", "own-example", "play", "bug-watch", Command::Example) }{ " " }
            { button(cx, "btn", "own-lesson-open", "lesson", "find-label", Command::Lesson) }
        </aside>
    }
}
