//! What this page adds to the playground's stage: the facts of the numbered moments above the
//! timeline, and notes at the servers. The playground leaves empty elements for both.

use app::{platform::browser, view::context::term_class};
use app_logic::i18n::format::seconds;
use trace::STORES_MAX;
use types::raft::Term;
use yew::prelude::*;

use crate::{
    state::Shown,
    steps::{self, Step},
    update::Msg,
    view::{ViewContext, evidence},
};

/// All of it; empty if the stage shows no run.
pub(super) fn on_stage(cx: ViewContext<'_>) -> Html {
    let shown = cx.state.shown.as_ref().or(cx.state.servers.as_ref());
    let Some((shown, now)) = shown.and_then(|shown| Some((shown, shown.stage_us?))) else {
        return Html::default();
    };
    let cause = shown.cause.as_ref();
    let steps = cause.map_or_else(Vec::new, steps::steps);
    let has_evidence = |(_, step): &(usize, &Step)| evidence::find(shown, step).is_some();
    let steps: Vec<_> = (1..).zip(&steps).filter(has_evidence).collect();
    let note = |server: u32| {
        let place = format!("#stage [data-store='{server}'] .p-own");
        fill(&place, note(cx, shown, &steps, server, now))
    };
    html! {
        <>
            { fill("#own-evidence", moments(cx, shown, &steps)) }
            { for (0..STORES_MAX).map(note) }
        </>
    }
}

/// Renders into an element of the playground, if it is there.
fn fill(selector: &str, content: Option<Html>) -> Html {
    let place = || browser::document().query_selector(selector).ok().flatten();
    let portal = content.and_then(|content| Some(create_portal(content, place()?)));
    portal.unwrap_or_default()
}

/// The moments from left to right, each with its number.
fn moments(cx: ViewContext<'_>, shown: &Shown, steps: &[(usize, &Step)]) -> Option<Html> {
    let moment = |&(number, step): &(usize, &Step)| {
        let (us, server) = (step.us?, step.server?);
        let role = evidence::find(shown, step)?.role.map(|(term, leads)| {
            let class = classes!(
                "own-term",
                term_class(Term::try_from(term).unwrap_or_default())
            );
            let words = cx.tr("fact-term", [("term", term.to_string().into())]);
            let term = html! { <span {class}>{ words }</span> };
            html! { <><span>{ leads.map(|leads| evidence::role(cx, leads)) }</span>{ term }</> }
        });
        let is_now = shown.stage_us == Some(us);
        let class = classes!(
            step.is_proof.then_some("is-proof"),
            is_now.then_some("is-now")
        );
        Some(html! {
            <li {class}>
                <button type="button" data-testid="own-close-up"
                    aria-current={is_now.then_some("true")}
                    title={cx.tr("moment-label", [("time", seconds(us).into())])}
                    onclick={cx.on(Msg::GoTo(us, Some(server)))}>
                    <i>{ number }</i><b>{ format!("S{server}") }</b>{ role }
                    <time>{ seconds(us) }</time>
                </button>
                { evidence::of_step(cx, shown, step) }
            </li>
        })
    };
    (!steps.is_empty()).then(|| {
        html! {
            <section aria-label={cx.t("facts-label")}>
                <ol class="own-close-ups">{ for steps.iter().filter_map(moment) }</ol>
            </section>
        }
    })
}

/// The numbers of a server's moments with words for the shown one, and what it has saved if that
/// differs from its memory.
fn note(
    cx: ViewContext<'_>,
    shown: &Shown,
    steps: &[(usize, &Step)],
    server: u32,
    now: u64,
) -> Option<Html> {
    let own = || steps.iter().filter(|(_, step)| step.server == Some(server));
    let is_near = steps.iter().any(|(_, step)| step.us == Some(now));
    let line = |&(number, step): &(usize, &Step)| {
        let label = evidence::find(shown, step).and_then(|one| evidence::label(cx, one));
        let class = classes!(
            "own-label",
            step.is_proof.then_some("is-proof"),
            (step.us == Some(now)).then_some("is-now"),
        );
        html! { <span {class}><i>{ number }</i><span>{ label }</span></span> }
    };
    let saved = shown.fields.saved(server, now);
    let has_moments = is_near && own().next().is_some();
    (has_moments || !saved.is_empty()).then(|| {
        html! {
            <>
                if !saved.is_empty() {
                    <span class="own-label" data-testid="own-saved">
                        { cx.t("fact-saved") }{ for saved.iter().map(evidence::saved) }
                    </span>
                }
                if has_moments { { for own().map(line) } }
            </>
        }
    })
}
