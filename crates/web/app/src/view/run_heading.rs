//! The heading above the stage that describes the current scenario, injected bug or course test
//! step.

use types::id::StoreId;
use yew::prelude::*;

use super::{
    button::{button, button_with_disabled},
    context::{ViewContext, bool_attr},
    course,
    finder::{self, render_code_spans},
    lecture,
};
use crate::{
    state::{Guess, ShownBug, page::Overlay, past::ScenarioPart},
    update::{Msg, PastMsg},
};

/// Renders the run's heading. For the live cluster, renders the steps of the active bug demo, if
/// any.
pub fn render_heading(cx: ViewContext<'_>) -> Html {
    if let Some(file) = cx.state.shown_file() {
        return lecture::render_heading(cx, file);
    }
    if !cx.state.has_run_heading() {
        return finder::render_demo_guide(cx);
    }
    match (cx.state.demo.scenario, &cx.state.demo.shown_bug) {
        (Some(scenario), _) => html! {
            <section class="guide is-run" data-testid="scenario"
                aria-label={cx.t("run-label")}>
                <p>
                    <b>{ cx.t(&format!("scenario-{scenario}")) }</b>
                    <span>
                        { scenario_caption(cx).unwrap_or_default() }
                        if cx.state.scenario_part() == Some(ScenarioPart::Subject) {
                            { " " }{ cx.t(&format!("scenario-{scenario}-next")) }
                        }
                    </span>
                </p>
                { back_to_dialog_button(cx) }
                { lecture::render_chapters(cx) }
            </section>
        },
        (None, Some(bug)) if bug.guesses.is_empty() => render_bug_heading(cx, bug),
        (None, Some(bug)) => render_quiz(cx, bug),
        (None, None) => course::render_step_caption(cx).unwrap_or_default(),
    }
}

/// The caption for the current part of the scenario. Returns `None` if no scenario is open or the
/// scenario has not reached its key event yet.
pub fn scenario_caption(cx: ViewContext<'_>) -> Option<String> {
    if let Some(file) = cx.state.shown_file() {
        let caption = file.caption.as_ref().map(|text| cx.state.text(text).to_owned());
        let goal = cx.state.setup.options.goal.clone();
        let task = |goal: String| cx.tr("exercise-goal", [("goal", goal.into())]);
        return caption.or_else(|| goal.map(task));
    }
    // An embed runs its scenario on the live cluster, so the scenario's name comes from the URL
    // options.
    let scenario = cx.state.demo.scenario.or(cx.state.setup.options.scenario)?;
    let end = match cx.state.scenario_part()? {
        ScenarioPart::Before => return None,
        ScenarioPart::Subject => "text",
        ScenarioPart::After => "after",
    };
    Some(cx.t(&format!("scenario-{scenario}-{end}")))
}

/// The heading of a run with an injected bug, with a button to toggle the bug.
fn render_bug_heading(cx: ViewContext<'_>, bug: &ShownBug) -> Html {
    let (text, other) = match bug.has_bug {
        true => (
            html! { <>{ bug_store_hint(cx, bug) }{ " " }{ render_code_spans(&bug.effect) }</> },
            "shown-bug-off",
        ),
        false => (cx.t("shown-bug-is-off").into(), "shown-bug-on"),
    };
    html! {
        <section class="guide is-run" data-testid="shown-bug" data-has-bug={bool_attr(bug.has_bug)}
            data-seed={bug.demo.seed.to_string()} aria-label={cx.t("run-label")}>
            <p>
                if bug.is_guessed { <b role="status">{ cx.t("guess-right") }</b> }
                <b>{ render_code_spans(&bug.title) }</b><span>{ text }</span>
            </p>
            <div class="gd-act">
                { back_to_dialog_button(cx) }
                { button(cx, "btn sm", "bug-switch", "", other, PastMsg::SwitchBug) }
                if !cx.state.window.small {
                    { button(cx, "btn sm", "bug-compare", "", "compare-open", PastMsg::Compare) }
                }
                if bug.has_bug && cx.state.findings.violation.is_some() {
                    { button_with_disabled(cx, cx.state.is_searching_schedule(), "btn sm",
                        "bug-schedule", "", "shown-bug-schedule", PastMsg::OtherSchedule) }
                }
            </div>
        </section>
    }
}

/// A hint that names the store on which the bug's effect is visible.
fn bug_store_hint(cx: ViewContext<'_>, bug: &ShownBug) -> String {
    let store = cx.state.affected_store(bug);
    let say = |store: StoreId| cx.tr("shown-bug-look", [("store", store.to_string().into())]);
    store.map(say).unwrap_or_default()
}

/// Renders the quiz in which the user guesses the injected bug. A wrong guess shows the effect of
/// the guessed bug.
fn render_quiz(cx: ViewContext<'_>, bug: &ShownBug) -> Html {
    let guess = |(nth, guess): (usize, &Guess)| {
        html! {
            <li>
                <button type="button" class="btn sm" data-testid="bug-guess"
                    data-right={bool_attr(guess.title == bug.title)} disabled={guess.is_wrong}
                    onclick={cx.on(PastMsg::Guess(nth))}>
                    { render_code_spans(&guess.title) }
                </button>
                if guess.is_wrong {
                    <span role="status">
                        { cx.tr("guess-wrong", [("effect", guess.effect.clone().into())]) }
                    </span>
                }
            </li>
        }
    };
    html! {
        <section class="guide is-run" data-testid="guesses" aria-label={cx.t("run-label")}>
            <p><b>{ cx.t("guess-title") }</b><span>{ cx.t("guess-more") }</span></p>
            <ul class="gd-act">{ for bug.guesses.iter().enumerate().map(guess) }</ul>
            { back_to_dialog_button(cx) }
        </section>
    }
}

/// Renders a button that returns to the dialog from which the current run was opened, if any.
pub fn back_to_dialog_button(cx: ViewContext<'_>) -> Html {
    let from = cx.state.demo.opened_from.as_ref();
    from.map_or_else(Html::default, |from| back_button(cx, from))
}

/// Renders a button that reopens the symptom finder with its previous content.
pub fn back_button(cx: ViewContext<'_>, to: &Overlay) -> Html {
    button(cx, "btn sm", "bug-back", "", "guess-back", Msg::Open(to.clone()))
}
