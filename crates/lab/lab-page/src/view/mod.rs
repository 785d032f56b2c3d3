//! Functions from the state to HTML.

mod client;
mod disk;
mod evidence;
mod faults;
mod lesson;
mod log;
mod on_stage;
mod run;
mod server;
mod start;
mod tests;

#[cfg(test)]
pub(crate) use self::tests::{time, title};

use std::rc::Rc;

use app::{
    platform::browser,
    view::{finder::prose, icons::icon},
};
use app_logic::i18n::{Arg, Locale};
use js_sys::Array;
use lab::{Program, Refusal, UnreadableRun};
use log_check::trace::Code;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::{
    source::{SourceLine, quote},
    state::{Build, Failure, Shown, State, View},
    stores::StoreMsg,
    update::Msg,
};

/// What every view gets.
#[derive(Clone, Copy)]
pub struct ViewContext<'a> {
    /// The state to show.
    pub state: &'a State,
    /// The texts in the current language.
    pub words: &'a Locale,
    /// Receives what the user does.
    pub send: &'a Callback<Msg>,
    /// Receives what the user does with the stores of a TinyKV.
    pub stores: &'a Callback<StoreMsg>,
    /// Receives the files that the user chose.
    pub files: &'a Callback<Array>,
}

impl ViewContext<'_> {
    fn t(self, key: &str) -> String {
        self.words.t(key)
    }

    fn tr<const N: usize>(self, key: &str, args: [(&'static str, Arg); N]) -> String {
        self.words.tr(key, args)
    }

    /// A listener that sends `msg`.
    fn on(self, msg: Msg) -> Callback<MouseEvent> {
        self.send.reform(move |_| msg)
    }
}

/// The whole page below the top bar.
pub fn page(cx: ViewContext<'_>) -> Html {
    let content = match (&cx.state.build, &cx.state.shown) {
        (None, None) => start::start(cx),
        (Some(build), None) => match &cx.state.servers {
            Some(servers) => run::servers(cx, build, servers),
            None => tests::tests(cx, build),
        },
        (_, Some(shown @ Shown { log: Some(log), .. })) => log::log(cx, shown, log),
        (
            _,
            Some(
                shown @ Shown {
                    lesson: Some(lesson),
                    ..
                },
            ),
        ) => lesson::lesson(cx, shown, lesson),
        (build, Some(shown)) => match (build, &shown.saved) {
            (Some(build), None) => run::run(cx, build, shown),
            (_, saved) => {
                let program = saved.as_ref().map(|saved| Rc::clone(&saved.program));
                let build = Build {
                    program: program.unwrap_or_default(),
                    ..Build::default()
                };
                run::run(cx, &build, shown)
            }
        },
    };
    let name = match cx.state.view() {
        View::Start => "start",
        View::Tests => "tests",
        View::Run => "run",
        View::Servers => "servers",
    };
    html! {
        // Headers in a section are none of the whole page.
        <section class="own-page" data-testid="own-page" data-page={name} key={name}>
            { content }
            { on_stage::on_stage(cx) }
        </section>
    }
}

/// A button with an icon and a label.
fn button(
    cx: ViewContext<'_>,
    class: &'static str,
    id: &'static str,
    sign: &'static str,
    words: String,
    msg: Msg,
) -> Html {
    html! {
        <button type="button" {class} data-testid={id} onclick={cx.on(msg)}>
            { icon(sign) }{ words }
        </button>
    }
}

/// The button that chooses a file.
fn choose(cx: ViewContext<'_>, words: String) -> Html {
    let files = cx.files.clone();
    let chosen = Callback::from(move |event: Event| {
        // The list changes with the field.
        let chosen = browser::chosen_files(&event).map(|chosen| Array::from(&chosen));
        if let Some(chosen) = chosen {
            files.emit(chosen);
        }
        // Otherwise the next build with the same name would be no change.
        if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
            field.set_value("");
        }
    });
    html! {
        <label class="btn wl-file own-choose">
            { icon("file") }{ words }
            <input type="file" data-testid="own-file" onchange={chosen} />
        </label>
    }
}

/// Why the newest file does not run; empty if it does. The file that is being opened, too.
fn about_file(cx: ViewContext<'_>) -> Html {
    if let Some(file) = &cx.state.opening {
        let words = cx.tr("start-opening", [("file", file.name.clone().into())]);
        return html! {
            <p class="own-opening" role="status">
                { words }<progress aria-hidden="true"></progress>
            </p>
        };
    }
    let Some(failure) = &cx.state.failure else {
        return Html::default();
    };
    let (title, more) = match failure {
        Failure::Refused(file, refusal) => {
            let (title, more) = match refusal {
                Refusal::NoModule => ("refused-no-module", cx.t("refused-steps")),
                Refusal::NoKit => ("refused-no-kit", cx.t("refused-steps")),
                Refusal::OtherKit => ("refused-other-kit", cx.t("refused-again")),
                Refusal::Forbidden(name) => {
                    let name = name.clone().into();
                    (
                        "refused-forbidden",
                        cx.tr("refused-import", [("name", name)]),
                    )
                }
            };
            (cx.tr(title, [("file", file.clone().into())]), more)
        }
        Failure::BadRun(file, unreadable) => {
            let more = match unreadable {
                UnreadableRun::OtherVersion => "bad-run-version",
                UnreadableRun::Damaged => "bad-run-damaged",
            };
            (
                cx.tr("bad-run", [("file", file.clone().into())]),
                cx.t(more),
            )
        }
        Failure::NoWorker(reason) => {
            let more = cx.tr("no-worker-more", [("reason", reason.clone().into())]);
            (cx.t("no-worker"), more)
        }
    };
    html! {
        <p class="own-refused" role="alert" data-testid="own-refused">
            { icon("warn") }<span><b>{ title }</b>{ prose(&more) }</span>
        </p>
    }
}

/// The user's file and line, and what is said about it.
fn place(code: &Code, words: Html) -> Html {
    html! {
        <p class="own-where">
            // Sometimes only the function is known.
            if code.line > 0 { <b>{ format!("{}:{}", code.file, code.line) }</b>{ " " } }
            { words }
        </p>
    }
}

/// The line of `code`, with so many lines around it.
fn source(program: &Program, code: &Code, around: u32) -> Html {
    let lines = quote(program, code, around);
    if lines.is_empty() {
        return Html::default();
    }
    quoted(&lines)
}

fn quoted(lines: &[SourceLine]) -> Html {
    let line = |line: &SourceLine| {
        html! {
            <span class={line.is_marked.then_some("on")}>
                <i>{ line.number }</i>{ line.text.clone() }
            </span>
        }
    };
    html! { <pre class="own-source">{ for lines.iter().map(line) }</pre> }
}
