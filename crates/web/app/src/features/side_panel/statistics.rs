//! The numbers that identify a run.

use app_logic::features::side_panel::run_statistics;
use yew::prelude::*;

use crate::{
    features::glossary::Term,
    hooks::{use_selector, use_translation},
};

#[function_component]
pub(super) fn RunStatistics() -> Html {
    let t = use_translation();
    let statistics = use_selector(run_statistics);
    html! {
        <dl class="run-statistics" aria-label={t.t("status-label")}>
            for statistic in statistics.iter() {
                <div data-testid={statistic.id} data-value={statistic.value.clone()}>
                    <dt><Term name={statistic.label} /></dt>
                    <dd class="mono">{ t.format_arg(&statistic.text) }</dd>
                </div>
            }
        </dl>
    }
}
