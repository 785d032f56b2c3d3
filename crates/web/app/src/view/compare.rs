//! The comparison view: a run with an injected bug, the same run without the bug, and the first
//! difference between them.

use types::{frame::FactFrame, time::VirtualTime};
use yew::prelude::*;

use crate::{
    i18n::{facts, format::format_seconds},
    state::comparison::{ComparedRun, Comparison},
    update::PastMsg,
    view::{button::button, context::ViewContext, dock::lanes, icons::icon, stage},
};

/// Renders the comparison, if one is open.
pub fn render_comparison(cx: ViewContext<'_>) -> Option<Html> {
    let comparison = cx.state.demo.comparison.as_deref()?;
    let [with_bug, correct] = &comparison.runs;
    let bug = cx.state.demo.shown_bug.as_ref();
    let title = bug.map(|bug| bug.title.clone());
    Some(html! {
        <main class="compare" data-testid="compare">
            <h1 class="heard">{ cx.t("compare-open") }</h1>
            { render_compared_run(cx, comparison, with_bug, cx.t("compare-bug"), title) }
            { render_difference_and_slider(cx, comparison) }
            { render_compared_run(cx, comparison, correct, cx.t("compare-correct"), None) }
        </main>
    })
}

fn render_compared_run(
    cx: ViewContext<'_>,
    comparison: &Comparison,
    run: &ComparedRun,
    title: String,
    more: Option<String>,
) -> Html {
    let cx = ViewContext { state: &run.state, ..cx };
    let difference = comparison.difference.as_ref().map(|one| one.at);
    html! {
        <section class="cp-run" aria-label={title.clone()}>
            <div class="cp-time">
                <h2>{ title }<small>{ more }</small></h2>
                { lanes::render_compared_lanes(cx, difference) }
            </div>
            { stage::render_compared_stage(cx) }
        </section>
    }
}

/// Renders the first difference between the runs, and the slider that seeks in both.
fn render_difference_and_slider(cx: ViewContext<'_>, comparison: &Comparison) -> Html {
    let (begin, end) = comparison.span();
    let ms = |at: VirtualTime| (at.get() / 1_000).to_string();
    let move_to = cx.on_input(|text: String| {
        let ms = text.parse().unwrap_or(0_u64);
        PastMsg::CompareAt(VirtualTime::new(ms * 1_000))
    });
    html! {
        <div class="cp-between">
            { render_difference(cx, comparison) }
            <label class="cp-slider">
                <span>{ format_seconds(comparison.now().get()) }{ " s" }</span>
                <input type="range" data-testid="compare-time" min={ms(begin)} max={ms(end)}
                    step="100" value={ms(comparison.now())} aria-label={cx.t("past-label")}
                    oninput={move_to} />
            </label>
            { button(cx, "btn", "compare-close", "x", "close", PastMsg::EndCompare) }
        </div>
    }
}

fn render_difference(cx: ViewContext<'_>, comparison: &Comparison) -> Html {
    let Some(difference) = &comparison.difference else {
        return html! { <p>{ cx.t("compare-same") }</p> };
    };
    let say = |(run, fact): (&ComparedRun, &Option<FactFrame>)| {
        let frame = run.state.frame.as_deref();
        let description = fact.as_ref().zip(frame).map(|(fact, frame)| {
            let text = cx.format(&facts::describe(fact, frame, &run.state.history.feed.peers));
            html! { <><b>{ fact.store.to_string() }</b>{ " " }{ text }</> }
        });
        description.unwrap_or_else(|| html! { { cx.t("compare-nothing") } })
    };
    let [with_bug, correct] = &difference.facts;
    let at = format_seconds(difference.at.get());
    html! {
        <div class="cp-first" data-testid="compare-difference">
            <b>{ cx.tr("compare-first", [("at", at.into())]) }</b>
            <p>{ icon("chevron") }{ say((&comparison.runs[0], with_bug)) }</p>
            <p>{ icon("chevron") }{ say((&comparison.runs[1], correct)) }</p>
        </div>
    }
}
