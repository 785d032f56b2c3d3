//! Views for custom scenario files: the title and task, the goal, and the chapters.

use protocol::scenario::ScenarioFile;
use yew::prelude::*;

use super::{
    button::button,
    command_buttons,
    context::{ViewContext, bool_attr},
    icons::icon,
    run_heading,
};
use crate::{
    commands,
    state::{files::Chapter, presenter::Present},
    update::{Msg, PastMsg},
};

/// The heading of a scenario or an exercise from a file.
pub fn render_heading(cx: ViewContext<'_>, file: &ScenarioFile) -> Html {
    let leave = cx.t("exercise-leave");
    html! {
        <section class="guide is-run" data-testid="file" aria-label={cx.t("run-label")}>
            <p>
                <b>{ cx.state.text(&file.title) }</b>
                <span>{ run_heading::scenario_caption(cx) }</span>
            </p>
            if cx.state.shows_recording() {
                { render_chapters(cx) }
            } else {
                <div class="gd-act is-exercise">
                    { render_goal(cx) }
                    { command_buttons::tool_button(cx, commands::RESET.command(), false) }
                    <a class="ib" data-testid="exercise-leave" title={leave.clone()}
                        href={cx.state.setup.lesson_url(None)} aria-label={leave}>
                        { icon("x") }
                    </a>
                </div>
            }
        </section>
    }
}

/// The goal's status and, once it is reached, the button that creates a submission link.
pub fn render_goal(cx: ViewContext<'_>) -> Html {
    let Some(is_reached) = cx.state.host.is_reached else {
        return Html::default();
    };
    let (icon_name, key) = match is_reached {
        true => ("check", "embed-goal-reached"),
        false => ("x", "embed-goal-missed"),
    };
    html! {
        <>
            <b class="em-goal" role="status" data-testid="goal"
                data-reached={bool_attr(is_reached)}>
                { icon(icon_name) }{ cx.t(key) }
            </b>
            if cx.state.can_submit() {
                { button(cx, "btn sm primary", "hand-in", "", "hand-in", PastMsg::Share) }
            }
        </>
    }
}

/// Renders the playlist's chapters, or nothing if no playlist is open.
pub fn render_chapters(cx: ViewContext<'_>) -> Html {
    let files = &cx.state.files;
    if files.chapters.is_empty() {
        return Html::default();
    }
    let chapter = |(nth, chapter): (usize, &Chapter)| {
        let title = match &chapter.file {
            Some(file) => cx.state.text(&file.title).to_owned(),
            None => cx.t(&format!("scenario-{}", chapter.name)),
        };
        html! {
            <button type="button" data-testid="chapter" title={title.clone()}
                aria-current={bool_attr(nth == files.chapter)}
                onclick={cx.on(Msg::Presenter(Present::Chapter(nth)))}>
                <i>{ nth + 1 }</i>{ title }
            </button>
        }
    };
    html! {
        <nav class="chapters" aria-label={cx.t("chapters-label")}>
            { for files.chapters.iter().enumerate().map(chapter) }
        </nav>
    }
}
