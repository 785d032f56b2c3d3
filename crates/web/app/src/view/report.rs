//! The headline above the stage, which reports the result of the user's latest action.

use yew::prelude::*;

use crate::{
    update::ReportMsg,
    view::{
        button::{button, icon_button},
        context::ViewContext,
    },
};

/// Renders the headline with its buttons.
pub fn render_report(cx: ViewContext<'_>) -> Html {
    let Some(report) = cx.state.shown_report() else {
        return Html::default();
    };
    let headline = cx.state.describe_report(report);
    let mut sentences = headline.sentences.iter().map(|one| cx.format(one));
    let title = sentences.next().unwrap_or_default();
    let details: Vec<String> = sentences.collect();
    html! {
        <section class={classes!("report", headline.is_warning.then_some("warn"))}
            data-testid="report" aria-label={cx.t("headline-label")}>
            <b data-testid="report-title">{ title }</b>
            <p data-testid="report-details">{ details.join(" ") }</p>
            <div>
                if cx.state.can_show_changes() {
                    { button(cx, "btn sm", "report-changes", "search", "headline-changes",
                        ReportMsg::ShowChanges) }
                }
                if report.failure.is_none() {
                    { button(cx, "btn sm", "report-replay", "earlier", "headline-replay-slowly",
                        ReportMsg::Replay) }
                }
            </div>
            { icon_button(cx, "ib sm", "report-close", "x", cx.t("close"), ReportMsg::Close) }
        </section>
    }
}

/// The headline as plain text. Screen readers announce only changes within a live region that
/// already exists, so the page keeps this text in a permanent one.
#[must_use]
pub fn announcement(cx: ViewContext<'_>) -> String {
    let report = cx.state.shown_report();
    let headline = report.map(|report| cx.state.describe_report(report));
    let sentences = headline.unwrap_or_default().sentences;
    let sentences: Vec<String> = sentences.iter().map(|one| cx.format(one)).collect();
    sentences.join(" ")
}
