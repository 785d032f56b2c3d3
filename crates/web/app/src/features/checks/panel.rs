//! The *Checks* tab.

use app_logic::{
    features::checks::{Coverage, Report, Severity},
    text::injected_bugs,
};
use i18n::{key, message};
use yew::prelude::*;

use super::{finding::Finding, incidents::Incidents, violation::Violation, witness::Witness};
use crate::{
    features::bugs::WatchItFail,
    hooks::{use_selector, use_translation},
};

/// Lists the violations, then the damage that the user asked for, then what has been checked.
#[component]
pub fn ChecksPanel() -> Html {
    let t = use_translation();
    let report = use_selector(Report::new);
    html! {
        <div class="checks" data-testid="checks">
            <Violation />
            if let Some(witness) = report.witness.clone() {
                <Witness {witness} />
            }
            if let Some(stall) = &report.stall {
                <Finding severity={Severity::Exception} title={t.t(key!("checks-stalled"))}>
                    <p data-testid="check-progress" data-state={stall.need}>
                        { t.translate(&stall.text) }
                    </p>
                </Finding>
            }
            for bug in &report.bugs {
                <Finding severity={Severity::Exception} test_id="injected-bug"
                    title={t.t(message!("checks-bug", rule = injected_bugs::title(bug)))}>
                    <p>{ injected_bugs::symptom(&t, bug) }</p>
                    <WatchItFail bug={bug.clone()} />
                </Finding>
            }
            if !report.incidents.is_empty() {
                <Incidents incidents={report.incidents.clone()} />
            }
            <Totals />
        </div>
    }
}

/// What has been checked. The counts change with every frame, unlike the rest of the tab.
#[component]
fn Totals() -> Html {
    let t = use_translation();
    let coverage = use_selector(Coverage::new);
    let Some(coverage) = &*coverage else {
        return html! { <p class="muted">{ t.t(key!("checks-recording")) }</p> };
    };
    html! {
        <dl class="checks__totals">
            <dt>{ t.t(key!("checks-invariants")) }</dt>
            <dd data-testid="invariants-total">{ t.translate(&coverage.invariants) }</dd>
            <dd class="muted">{ t.t(key!("checks-explained")) }</dd>
            <dt>{ t.t(key!("checks-history")) }</dt>
            <dd data-testid="history-total">{ t.translate(&coverage.history) }</dd>
            <dd class="muted">{ t.t(coverage.history_note) }</dd>
        </dl>
    }
}
