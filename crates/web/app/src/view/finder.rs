//! The symptom finder, and the steps that demonstrate an injected bug.

use protocol::OtherRun;
use symptoms::{Ask, Cause, CodeLine, Found, Piece, Step};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::{
    i18n::injected_bugs::is_offered,
    state::{Phase, finder::Guide, page::Overlay},
    update::{FinderMsg, Msg, PastMsg, PlayTest},
    view::{
        button::{button, button_unless},
        context::{ViewContext, yes},
        icons::icon,
        overlay::dialog,
        run_heading,
    },
};

/// The whole finder.
pub fn finder(cx: ViewContext<'_>) -> Html {
    let finder = &cx.state.finder;
    let typed = cx.send.reform(|event: InputEvent| {
        let field = event.target_dyn_into::<HtmlTextAreaElement>();
        let text = field.map(|field| field.value()).unwrap_or_default();
        Msg::Finder(FinderMsg::Ask(text))
    });
    // A short text is fully visible; a long one scrolls.
    let width = if cx.state.window.small { 34 } else { 130 };
    let lines = finder.text.lines().take(6);
    let rows: usize = lines
        .map(|line| line.len().min(6 * width) / width + 1)
        .sum();
    let rows = rows.clamp(2, 6);
    let content = html! {
        <div class="dg-body fi">
            <p>{ cx.t("finder-explained") }</p>
            <textarea class="in fi-text" data-first="" data-testid="finder-text"
                rows={rows.to_string()} spellcheck="false" autocapitalize="off"
                aria-label={cx.t("finder-label")} placeholder={cx.t("finder-hint")}
                value={finder.text.clone()} oninput={typed} />
            { answer(cx) }
        </div>
    };
    dialog::frame(cx, "finder", cx.t("finder-title"), content)
}

fn answer(cx: ViewContext<'_>) -> Html {
    let finder = &cx.state.finder;
    if let Some(reason) = &finder.failure {
        let words = cx.tr("finder-failed", [("reason", reason.clone().into())]);
        return html! { <p class="cl-error" role="alert">{ words }</p> };
    }
    let is_empty = finder.text.trim().is_empty();
    match (finder.found(), finder.cause()) {
        (Some(found), Some(cause)) if !is_empty => found_symptom(cx, found, cause),
        _ if is_empty => examples(cx),
        _ if finder.is_waiting() => html! {
            <p class="fi-none mut" role="status">{ cx.t("finder-searching") }</p>
        },
        _ => html! {
            <>
                <p class="fi-none" role="status" data-testid="finder-none">
                    <b>{ cx.t("finder-none") }</b>{ " " }{ cx.t("finder-none-more") }
                </p>
                { asks(cx) }
                { examples(cx) }
            </>
        },
    }
}

/// Example questions.
fn examples(cx: ViewContext<'_>) -> Html {
    let all = cx.t("finder-examples");
    let texts = all.split('|').map(|text| text.trim().to_owned());
    let examples = texts.map(|text| (text.clone(), text));
    offers(
        cx,
        &cx.t("finder-examples-title"),
        "finder-example",
        examples,
    )
}

/// Questions that tell the causes apart. A reply is added to the text.
fn asks(cx: ViewContext<'_>) -> Html {
    let finder = &cx.state.finder;
    let asks = finder.answer.iter().flat_map(|answer| &answer.asks);
    let ask = |ask: &Ask| {
        let replies = ask.replies.iter();
        let replies = replies.map(|reply| (reply.clone(), finder.with_reply(reply)));
        offers(cx, &ask.question, "finder-reply", replies)
    };
    html! { <>{ for asks.map(ask) }</> }
}

/// Buttons that replace the text, each with its label.
fn offers(
    cx: ViewContext<'_>,
    title: &str,
    testid: &'static str,
    texts: impl Iterator<Item = (String, String)>,
) -> Html {
    let button = |(label, text)| {
        html! {
            <li><button type="button" data-testid={testid}
                onclick={cx.on(FinderMsg::Ask(text))}>{ label }</button></li>
        }
    };
    html! {
        <section class="fi-examples">
            <h2>{ title }</h2>
            <ul>{ for texts.map(button) }</ul>
        </section>
    }
}

fn found_symptom(cx: ViewContext<'_>, found: &Found, cause: &Cause) -> Html {
    html! {
        <>
            { line(cx, found) }
            <p class="fi-says" role="status" data-testid="finder-found"
                data-symptom={found.id.clone()}>
                <b>{ prose(&found.meaning) }</b>
                if !found.seen_in.is_empty() { <code>{ found.seen_in.clone() }</code> }
            </p>
            <div class="fi-grid">
                <section class="fi-list">
                    { causes(cx, found) }
                    { others(cx) }
                </section>
                { details(cx, cause) }
            </div>
            { asks(cx) }
        </>
    }
}

/// The line that the finder recognised. It is left out if it is the whole text.
fn line(cx: ViewContext<'_>, found: &Found) -> Html {
    let is_in_sight = found.is_pasted && !cx.state.finder.text.trim().contains('\n');
    if found.line.is_empty() || is_in_sight {
        return Html::default();
    }
    html! {
        <p class="fi-line">
            if !found.is_pasted { <small>{ cx.t("finder-sample") }</small> }
            <code>{ for found.line.iter().map(piece) }</code>
        </p>
    }
}

fn piece(piece: &Piece) -> Html {
    match piece.is_marked {
        true => html! { <mark>{ piece.text.clone() }</mark> },
        false => html! { { piece.text.clone() } },
    }
}

fn causes(cx: ViewContext<'_>, found: &Found) -> Html {
    let title = match (found.causes.len(), found.ask.is_empty()) {
        (1, _) => cx.t("finder-cause"),
        (_, true) => cx.t("finder-order"),
        (_, false) => found.ask.clone(),
    };
    let button = |(nth, cause): (usize, &Cause)| {
        let on = nth == cx.state.finder.cause;
        html! {
            <li><button type="button" class="fi-cause" data-testid="finder-cause"
                data-cause={cause.id.clone()} aria-pressed={yes(on)}
                onclick={cx.on(FinderMsg::Cause(nth))}>
                if !cause.sign.is_empty() { <small>{ cause.sign.clone() }</small> }
                <b>{ prose(&cause.title) }</b>
                if cause.fits { <em>{ cx.t("finder-fits") }</em> }
            </button></li>
        }
    };
    html! {
        <>
            <h2>{ title }</h2>
            <ol>{ for found.causes.iter().enumerate().map(button) }</ol>
            if cx.state.finder.demonstrable().len() > 1 && !cx.state.setup.embed {
                { button_unless(cx, cx.state.phase != Phase::Open, "btn sm fi-guess",
                    "finder-guess", "", "finder-guess", FinderMsg::Guess) }
            }
        </>
    }
}

/// The other symptoms in the answer.
fn others(cx: ViewContext<'_>) -> Html {
    let finder = &cx.state.finder;
    let all = finder
        .answer
        .iter()
        .flat_map(|answer| &answer.found)
        .enumerate();
    let all: Vec<(usize, &Found)> = all.filter(|(nth, _)| *nth != finder.symptom).collect();
    if all.is_empty() {
        return Html::default();
    }
    let button = |(nth, found): (usize, &Found)| {
        html! {
            <li><button type="button" data-testid="finder-other" data-symptom={found.id.clone()}
                onclick={cx.on(FinderMsg::Symptom(nth))}>
                { prose(&found.meaning) }
            </button></li>
        }
    };
    html! {
        <>
            <h2 class="fi-sub">{ cx.t("finder-others") }</h2>
            <ul class="fi-others">{ for all.into_iter().map(button) }</ul>
        </>
    }
}

fn details(cx: ViewContext<'_>, cause: &Cause) -> Html {
    let is_everywhere = cause.demo.as_ref().is_some_and(|demo| demo.is_everywhere);
    let shows = match (&cx.state.finder.waiting, is_everywhere) {
        (Some((_, demo)), _) => match cx.state.store_for(demo.target) {
            Err(why) => cx.tr("finder-waits", [("why", cx.t(why.key()).into())]),
            Ok(_) => String::new(),
        },
        (None, true) => cx.t("finder-shows-all"),
        (None, false) => cx.t("finder-shows"),
    };
    html! {
        <article class="fi-main" data-testid="finder-details" data-cause={cause.id.clone()}>
            <header>
                <h2>{ prose(&cause.title) }</h2>
                { show_button(cx, cause) }
            </header>
            <div class="fi-text-of">
                <h3>{ cx.t("finder-check") }</h3>
                <p>{ prose(&cause.check) }</p>
                <h3>{ cx.t("finder-fix") }</h3>
                <p>{ prose(&cause.fix) }</p>
                if !cause.code.is_empty() {
                    <pre tabindex="0" aria-label={cx.t("finder-code")}><code>
                        { for cause.code.iter().map(code) }
                    </code></pre>
                }
            </div>
            <footer>
                if cause.demo.is_some() {
                    { icon("bolt") }
                    <span role="status">
                        <b>{ cx.t("finder-show") }</b>{ " " }{ shows }
                    </span>
                } else if is_offered(&cause.bug) {
                    { icon("bolt") }
                    <span>
                        { cx.tr("finder-bug", [("bug", cx.words.rule(&cause.bug).into())]) }
                    </span>
                }
                if !cx.state.setup.embed { { more(cx, cause) } }
            </footer>
        </article>
    }
}

/// The scene and the lesson that show the cause.
fn more(cx: ViewContext<'_>, cause: &Cause) -> Html {
    html! {
        <>
            if !cause.scene.is_empty() {
                { button_unless(cx, cx.state.phase != Phase::Open, "btn sm", "finder-scene", "play",
                    &format!("scene-{}", cause.scene),
                    PastMsg::Open(OtherRun::Scene(cause.scene.clone()))) }
            }
            if !cause.lesson.is_empty() {
                <a class="btn sm" data-testid="finder-lesson"
                    href={cx.state.setup.lesson_address(Some(&cause.lesson))}>
                    { icon("lesson") }{ cx.t("lesson-label") }
                </a>
            }
        </>
    }
}

fn code(line: &CodeLine) -> Html {
    let text = format!("{}\n", line.text);
    match line.mark {
        '+' => html! { <ins>{ text }</ins> },
        '-' => html! { <del>{ text }</del> },
        _ => html! { { text } },
    }
}

/// The buttons that show the bug. An embed has no space for the steps.
fn show_button(cx: ViewContext<'_>, cause: &Cause) -> Html {
    if cx.state.setup.embed {
        return Html::default();
    }
    let Some(demo) = &cause.demo else {
        return failing_test(cx, cause);
    };
    html! {
        <>
            if !demo.is_fatal {
                { button_unless(cx, cx.state.phase != Phase::Open, "btn primary", "finder-watch",
                    "play", "finder-watch", FinderMsg::Watch) }
            }
            <button type="button" class="btn" data-testid="finder-show"
                onclick={cx.on(FinderMsg::Show)}>
                if cx.state.finder.waiting.is_some() { { icon("hourglass") } }
                { cx.t("finder-show") }
            </button>
        </>
    }
}

/// The button for a course test that fails with the bug, for a cause without steps of its own.
fn failing_test(cx: ViewContext<'_>, cause: &Cause) -> Html {
    let has_bug = true;
    let play = |nth| cx.on(Msg::CourseTest(PlayTest { nth, has_bug }));
    let Some(click) = cx.state.test_with(&cause.bug).map(play) else {
        return Html::default();
    };
    html! {
        <button type="button" class="btn primary" data-testid="finder-test"
            disabled={cx.state.phase != Phase::Open} onclick={click}>
            { icon("play") }{ cx.t("finder-watch") }
        </button>
    }
}

/// Text in which backquotes mark code.
pub fn prose(text: &str) -> Html {
    let part = |(nth, part): (usize, &str)| match nth % 2 {
        0 => html! { { part.to_owned() } },
        _ => html! { <code>{ part.to_owned() }</code> },
    };
    html! { <>{ for text.split('`').enumerate().map(part) }</> }
}

/// The steps that demonstrate an injected bug, in their own row while one is active.
pub fn guide(cx: ViewContext<'_>) -> Html {
    let Some(guide) = &cx.state.finder.guide else {
        return Html::default();
    };
    let is_done = guide.done >= guide.demo.steps.len();
    let store = guide.store.to_string();
    let place = match guide.demo.is_everywhere {
        true => cx.t("guide-everywhere"),
        false => cx.tr("guide-place", [("store", store.into())]),
    };
    let steps = guide.demo.steps.iter().enumerate();
    html! {
        <section class="guide" data-testid="guide" data-bug={guide.demo.bug.clone()}
            aria-label={cx.t("guide-label")}>
            { icon("bolt") }
            <p><b>{ prose(&guide.title) }</b><small>{ place }</small></p>
            <ol>{ for steps.map(|(nth, step)| step_button(cx, guide, nth, *step)) }</ol>
            <p class={classes!("gd-effect", is_done.then_some("is-on"))}>
                { prose(&guide.demo.effect) }
            </p>
            { run_heading::back(cx, &Overlay::Finder) }
            { button(cx, "btn sm", "guide-remove", "", "guide-remove", FinderMsg::Remove) }
        </section>
    }
}

fn step_button(cx: ViewContext<'_>, guide: &Guide, nth: usize, step: Step) -> Html {
    let why = match cx.state.step(nth) {
        Some(Err(why)) => Some(cx.t(why.key())),
        _ => None,
    };
    let class = match nth.cmp(&guide.done) {
        std::cmp::Ordering::Less => "btn sm is-done",
        std::cmp::Ordering::Equal => "btn sm primary",
        std::cmp::Ordering::Greater => "btn sm",
    };
    let store = guide.store.to_string();
    let words = cx.tr(step_key(step), [("store", store.into())]);
    html! {
        <li><button type="button" {class} data-testid="guide-step" data-step={step.name()}
            aria-disabled={yes(why.is_some())} title={why}
            onclick={cx.on(FinderMsg::Do(nth))}>
            <i>{ nth + 1 }</i>{ words }
        </button></li>
    }
}

const fn step_key(step: Step) -> &'static str {
    match step {
        Step::Crash => "step-crash",
        Step::Restart => "step-restart",
        Step::CrashLeader => "step-crash-leader",
        Step::CutOff => "step-cut-off",
        Step::Heal => "step-heal",
        Step::Write => "step-write",
        Step::WriteHere => "step-write-here",
        Step::ReadHere => "step-read-here",
        Step::FillDisk => "step-fill-disk",
        Step::FreeDisk => "step-free-disk",
        Step::Compact => "step-compact",
        Step::Lead => "step-lead",
        Step::Campaign => "step-campaign",
        Step::HoldVote => "step-hold-vote",
        Step::Remove => "step-remove",
        Step::RemoveLeader => "step-remove-leader",
        Step::RemoveTwo => "step-remove-two",
        Step::RemoveUnheard => "step-remove-unheard",
        Step::Add => "step-add",
        Step::Split => "step-split",
    }
}
