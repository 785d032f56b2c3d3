//! The page for a single run: a card that lists the steps leading to the bug, and detail panels.

use lab_protocol::{
    Command,
    view::{Card, Run, RunKind, Step},
};
use yew::prelude::*;

use super::{
    command_button, evidence, panels, render_each, render_file_status, render_paragraph,
    render_remark, render_source_excerpt, text_element, translate, translated_element,
};
use crate::{
    i18n::format::format_seconds,
    update::LabMsg,
    view::{button::button, context::ViewContext, icons::icon},
};

pub(super) fn render_run_page(cx: ViewContext<'_>, run: &Run) -> Html {
    let (id, back) = match run.kind {
        RunKind::Test => ("own-run", "run-back"),
        RunKind::Servers => ("own-live", "run-back"),
        RunKind::Lesson => ("own-lesson", "start-title"),
    };
    let label = (run.kind == RunKind::Test).then(|| cx.t("run-label"));
    html! {
        <>
            <nav class="own-back">
                { button(cx, "btn", "own-back", "chevron", back, Command::Back) }
                { render_each(&run.search, &|text| translated_element(cx, "span", text)) }
            </nav>
            { render_file_status(cx) }
            <div class="own-run">
                <section class="own-card" aria-label={label} data-testid={id}>
                    { render_card(cx, &run.card) }
                </section>
                <div>
                    { render_each(&run.panels, &|panel|
                        panels::render_panel(cx, panel, run.now_us)) }
                </div>
            </div>
        </>
    }
}

fn render_card(cx: ViewContext<'_>, card: &Card) -> Html {
    let note = |text: &_| html! { <p class="own-note">{ icon("info") }{ translate(cx, text) }</p> };
    html! {
        <>
            <header class={card.tone.as_ref().map(ToString::to_string)}>
                { card.label.as_ref().map(|label| translated_element(cx, "p", label)) }
                <h1 tabindex="-1">{ translate(cx, &card.title) }</h1>
                { render_remark(cx, None, card.ending.as_ref()) }
            </header>
            if card.can_play || !card.buttons.is_empty() {
                <p class="own-next">
                    if card.can_play {
                        { button(cx, "btn primary", "own-play", "play", "bug-watch", LabMsg::Play) }
                    }
                    { render_each(&card.buttons, &|one| command_button(cx, "btn", one)) }
                </p>
            }
            if card.is_taken_over {
                <p class="own-note" role="status" data-testid="own-by-hand">
                    { icon("info") }{ cx.t("hand-since") }
                </p>
            }
            { render_paragraph(cx, "own-advice", card.advice.as_ref()) }
            { render_steps(cx, &card.steps) }
            { render_each(&card.notes, &note) }
        </>
    }
}

fn render_steps(cx: ViewContext<'_>, steps: &[Step]) -> Html {
    let step = |(number, step): (usize, &Step)| {
        let head = html! {
            <>
                { text_element("i", number.to_string()) }
                { translated_element(cx, "b", &step.title) }
            </>
        };
        let names = (Some("own-moment"), Some("own-moment"));
        html! {
            <li class={step_css_classes(step, step.is_selected.then_some("is-selected"))}>
                { seek_button(cx, names, step, step.is_selected, head) }
                { evidence::render_step_evidence(cx, step) }
                { step.quote.as_ref().map(|one| render_source_excerpt(cx, one)) }
            </li>
        }
    };
    html! {
        if !steps.is_empty() { <ol class="own-moments">{ for (1..).zip(steps).map(step) }</ol> }
    }
}

pub(super) fn step_css_classes(step: &Step, other: Option<&'static str>) -> Classes {
    classes!(step.is_proof.then_some("is-proof"), other)
}

/// A button that seeks to a step and shows its time. A step without a time is plain text.
pub(super) fn seek_button(
    cx: ViewContext<'_>,
    (class, id): (Option<&'static str>, Option<&'static str>),
    step: &Step,
    is_current: bool,
    content: Html,
) -> Html {
    let Some(us) = step.us else {
        return html! { <p {class}>{ content }</p> };
    };
    html! {
        <button type="button" {class} data-testid={id} aria-current={is_current.then_some("true")}
            title={cx.tr("moment-label", [("time", format_seconds(us).into())])}
            onclick={cx.on(LabMsg::Seek(us, step.server))}>
            { content }{ text_element("time", format_seconds(us)) }
        </button>
    }
}
