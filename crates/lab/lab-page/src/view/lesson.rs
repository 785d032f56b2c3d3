//! The lesson *Find the line*, beside the stage.

use app::view::{finder::prose, icons::icon};
use lab::Program;
use yew::prelude::*;

use crate::{
    lesson::{self, Guess, Lesson},
    source::SourceLine,
    state::Shown,
    steps::{self, Step},
    update::Msg,
    view::{ViewContext, about_file, button, evidence, faults::faults, run::moment, server},
};

/// After so many wrong lines the page offers the answer.
const TRIES: usize = 2;

/// The whole view.
pub(super) fn lesson(cx: ViewContext<'_>, shown: &Shown, lesson: &Lesson) -> Html {
    let (Some(cause), Some(saved)) = (&shown.cause, &shown.saved) else {
        return Html::default();
    };
    let steps = steps::steps(cause);
    let step = |(nth, step): (usize, &Step)| {
        let is_now = step.us.is_some() && step.us == shown.stage_us;
        let class = classes!(
            step.is_proof.then_some("is-proof"),
            is_now.then_some("is-selected"),
        );
        let facts = evidence::of_step(cx, shown, step);
        html! { <li {class}>{ moment(cx, nth, step, is_now) }{ facts }</li> }
    };
    html! {
        <>
            <nav class="own-back">
                { button(cx, "btn", "own-back", "chevron", cx.t("start-title"), Msg::Back) }
            </nav>
            { about_file(cx) }
            <div class="own-run">
                <section class="own-card" data-testid="own-lesson">
                    <header>
                        <p>{ cx.t("find-label") }</p>
                        <h1 tabindex="-1">{ cx.words.say(&cause.title()) }</h1>
                    </header>
                    <p class="own-advice">{ cx.t("find-task") }</p>
                    <p class="own-next">
                        { button(cx, "btn primary", "own-play", "play", cx.t("bug-watch"),
                            Msg::Play) }
                    </p>
                    <ol class="own-moments">{ for steps.iter().enumerate().map(step) }</ol>
                </section>
                { server::answer(cx, shown, None) }
                { listing(cx, &saved.program, lesson) }
                { faults(cx, shown, &saved.program) }
                { server::questions(cx, shown) }
            </div>
        </>
    }
}

/// The code, in which each line can be chosen.
fn listing(cx: ViewContext<'_>, program: &Program, lesson: &Lesson) -> Html {
    let guess = lesson.guess(program);
    let line = |line: &SourceLine| {
        let chosen = guess.filter(|(number, _)| *number == line.number);
        html! {
            <>
                <button type="button" class={chosen.map(|_| "on")} data-testid="own-line"
                    data-line={line.number.to_string()} onclick={cx.on(Msg::Guess(line.number))}>
                    <i>{ line.number }</i>{ line.text.clone() }
                </button>
                { for chosen.map(|(_, guess)| verdict(cx, program, lesson, guess)) }
            </>
        }
    };
    let function = |lines: &Vec<SourceLine>| {
        let full = lines.iter().filter(|line| !line.text.trim().is_empty());
        html! { <div class="own-source">{ for full.map(line) }</div> }
    };
    html! {
        <section class="own-find">
            <h2>{ cx.t("find-choose") }</h2>
            { for lesson::listing(program).iter().map(function) }
        </section>
    }
}

/// What the chosen line is, right below it.
fn verdict(cx: ViewContext<'_>, program: &Program, lesson: &Lesson, guess: Guess) -> Html {
    let (name, key) = match guess {
        Guess::Found => ("found", "find-found"),
        Guess::Near => ("near", "find-near"),
        Guess::Missed => ("missed", "find-missed"),
    };
    let is_found = guess == Guess::Found;
    let answer = lesson::answer(program).filter(|_| !is_found && lesson.guesses.len() >= TRIES);
    html! {
        <div class={classes!("own-guess", is_found.then_some("is-found"))} role="status"
            data-testid="own-guess" data-guess={name}>
            <p>{ icon(if is_found { "check" } else { "info" }) }<b>{ cx.t(key) }</b></p>
            <p>{ prose(&cx.t(&format!("{key}-more"))) }</p>
            if is_found {
                <pre>{ lesson::CORRECT }</pre>
                { button(cx, "btn", "own-lesson-done", "play", cx.t("start-title"), Msg::Back) }
            }
            if let Some(answer) = answer {
                { button(cx, "btn sm", "own-answer", "help", cx.t("find-answer"),
                    Msg::Guess(answer)) }
            }
        </div>
    }
}
