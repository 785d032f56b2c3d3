//! The dialog that checks the user's own log and shows the first two contradicting lines.

use js_sys::Array;
use log_check::{Answer, Proof, Quote, Report, Section, Verdict};
use protocol::OtherRun;
use yew::prelude::*;

use crate::{
    commands,
    i18n::verdicts,
    platform::browser::{self, Chosen},
    state::{Phase, page::Overlay},
    update::{LabMsg, Msg, OwnLogMsg, PastMsg, SearchMsg},
    view::{
        button::{button, button_with_disabled, row_button},
        context::{Ui, ViewContext},
        finder::render_code_spans,
        icons::icon,
        overlay::dialog,
    },
};

/// Renders the button that opens the log dialog.
pub fn open_button<'a>(cx: impl Into<Ui<'a>>) -> Html {
    let keys = ("own-log-title", "own-log-more");
    row_button(cx, "own-log-open", "file", keys, Msg::Open(Overlay::OwnLog))
}

/// The handler for files that the user selected or dropped.
pub fn chosen_files_handler(send: &Callback<Msg>) -> impl Fn(Chosen) + Clone + 'static {
    let send = send.clone();
    move |chosen| {
        send.emit(match chosen {
            Chosen::Recording(bytes) => Msg::Past(PastMsg::Open(OtherRun::Recording(bytes))),
            Chosen::Scenario(text) => Msg::Past(PastMsg::OpenScenario(text)),
            Chosen::Program(files) => Msg::Lab(LabMsg::Open(Some(files))),
            Chosen::Logs(files) => Msg::OwnLog(OwnLogMsg::Read(files)),
        });
    }
}

/// Renders the log dialog.
pub fn render_dialog(cx: ViewContext<'_>) -> Html {
    let open = chosen_files_handler(cx.send);
    let chosen =
        Callback::from(move |event: Event| browser::read_chosen_files(&event, open.clone()));
    let log = &cx.state.dialogs.own_log;
    let percent = log.answer.as_ref().map_or(0, |answer| answer.percent);
    let content = html! {
        <div class="dg-body ol">
            <p>{ cx.t("own-log-explained") }</p>
            <p class="ol-open">
                <label class="btn primary wl-file">
                    { icon("file") }{ cx.t("own-log-choose") }
                    <input type="file" multiple=true data-first="" data-testid="own-log-file"
                        onchange={chosen} />
                </label>
                { button(cx, "btn", "own-log-example", "", "own-log-example",
                    Msg::OwnLog(OwnLogMsg::Read(Array::new()))) }
            </p>
            if let Some(reason) = &log.failure {
                <p class="cl-error" role="alert">
                    { cx.tr("own-log-failed", [("reason", reason.clone().into())]) }
                </p>
            }
            if log.is_reading {
                <p class="ol-open">
                    <progress max="100" value={percent.to_string()}
                        aria-label={cx.t("own-log-reading")}></progress>
                    { button(cx, "btn sm", "own-log-cancel", "", "partition-cancel",
                        Msg::OwnLog(OwnLogMsg::Cancel)) }
                </p>
            }
            if let Some(answer) = log.answer.as_ref().filter(|answer| is_verdict_final(answer)) {
                { render_report(cx, &answer.report) }
            }
        </div>
    };
    dialog::render_modal(cx, "own-log", cx.t("own-log-title"), content)
}

/// Whether the verdict is final, because the whole log has been read or a violation was found.
fn is_verdict_final(answer: &Answer) -> bool {
    answer.percent == 100 || matches!(answer.report.verdict, Verdict::Violation(_))
}

fn render_report(cx: ViewContext<'_>, report: &Report) -> Html {
    let verdict = match report.verdict {
        Verdict::Violation(_) => "broken",
        Verdict::Clean => "sound",
        Verdict::Inconclusive => "unclear",
        Verdict::NoData => "nothing",
    };
    let mut facts = report.files.clone();
    facts.extend(report.facts.iter().map(|fact| cx.format(fact)));
    html! {
        <article data-testid="own-log-report" data-verdict={verdict}>
            <div role="status"><h2>{ cx.format(&report.headline) }</h2></div>
            <p class="mut">{ facts.join(" · ") }</p>
            if let Some(kit) = &report.kit {
                <p class="ol-open">
                    { cx.format(kit) }
                    { button(cx, "btn primary", "own-log-own-raft", "play", "own-raft-title",
                        Msg::Run(commands::OWN_RAFT.command())) }
                </p>
            }
            if let Some(found) = &report.proof { { render_violation_evidence(cx, found, report) } }
            else { <p class="ol-open">{ render_run_button(cx, report) }</p> }
            if let Some(reason) = &report.reason {
                <p class="ol-open">
                    { button(cx, "btn", "own-log-finder", "warn", "own-log-finder",
                        Msg::Search(SearchMsg::Lookup(reason.clone()))) }
                </p>
            }
            { report.sections.iter().map(|one| render_section(cx, one)).collect::<Html>() }
        </article>
    }
}

/// Renders the button that replays the logged run on the stage, or nothing if the log has no run.
fn render_run_button(cx: ViewContext<'_>, report: &Report) -> Html {
    let Some(run) = report.run.clone() else {
        return Html::default();
    };
    let class = match report.kit {
        Some(_) => "btn",
        None => "btn primary",
    };
    let open = LabMsg::OpenLog(run);
    button(cx, class, "own-log-run", "play", "own-log-run", open)
}

fn render_violation_evidence(cx: ViewContext<'_>, proof: &Proof, report: &Report) -> Html {
    let rule = verdicts::invariant_key(proof.invariant);
    let number = proof.invariant.number();
    let cause = cx.format(&proof.cause);
    html! {
        <section class="ol-proof" data-testid="own-log-proof" data-rule={format!("R{number}")}>
            <h3>{ cx.format(&proof.what) }</h3>
            <p>{ format!("R{number} {}", cx.t(rule)) }</p>
            { for (1..).zip(&proof.quotes).map(render_quote) }
            <p>{ render_code_spans(&cause) }</p>
            <p class="ol-open">
                { render_run_button(cx, report) }
                if !proof.demos.is_empty() {
                    { button_with_disabled(cx, cx.state.phase != Phase::Open, "btn",
                        "own-log-watch",
                        "shieldx", "own-log-watch", Msg::OwnLog(OwnLogMsg::Watch)) }
                }
            </p>
        </section>
    }
}

fn render_quote((nth, quote): (u8, &Quote)) -> Html {
    html! {
        <p class="ol-line">
            <span class="ol-nth">{ nth }</span>
            <b>{ quote.file.clone() }{ " " }{ quote.line }</b>
            <code>{ quote.text.clone() }</code>
        </p>
    }
}

fn render_section(cx: ViewContext<'_>, section: &Section) -> Html {
    let line = |line| html! { <li>{ render_code_spans(&cx.format(line)) }</li> };
    html! {
        <section>
            <h3>{ cx.format(&section.title) }</h3>
            <ul>{ for section.lines.iter().map(line) }</ul>
        </section>
    }
}
