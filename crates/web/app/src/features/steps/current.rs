//! One step of an operation, for a lesson whose text explains it.

use app_logic::features::steps::{StepDetails, StepsView};
use i18n::{key, message};
use yew::prelude::*;

use super::details::Details;
use crate::{
    features::inspector::ChangedRows,
    hooks::{use_selector, use_translation},
};

#[derive(Properties, PartialEq)]
pub struct CurrentStepProps {
    /// Whether to show what survives a crash after the step, instead of the step's values.
    pub shows_crash: bool,
}

#[component]
pub fn CurrentStep(&CurrentStepProps { shows_crash }: &CurrentStepProps) -> Html {
    let t = use_translation();
    let view = use_selector({
        let t = t.clone();
        move |page| StepsView::new(page, &t)
    });
    let is_open = *use_selector(|page| page.steps.is_open());
    if !is_open {
        return Html::default();
    }
    let waiting = html! { <p class="muted" aria-busy="true">{ t.t(key!("steps-wait")) }</p> };
    let Some(view) = &*view else {
        return waiting;
    };
    let Some(item) = view.current.and_then(|index| view.items.get(index)) else {
        return Html::default();
    };
    let crash = view.crash.as_ref();
    if shows_crash && crash.is_some_and(|crash| crash.is_pending) {
        return waiting;
    }
    let result = crash.and_then(|crash| crash.branch.as_ref());
    html! {
        <section class="current-step" data-testid="current-step">
            if let (true, Some(crash), Some(result)) = (shows_crash, crash, result) {
                <b>{ t.t(message!("steps-crash-disk", store = crash.store.to_string())) }</b>
                if let Some(contents) = &result.contents {
                    <ChangedRows rows={contents.disk.clone()} />
                }
                <p class="crash-here__verdict">
                    for outcome in &result.outcomes {
                        { t.translate(&outcome.verdict) }{ " " }
                    }
                </p>
            } else {
                <b>{ t.translate(&item.title) }</b>
                <Details details={StepDetails { note: None, ..view.details.clone() }} />
            }
        </section>
    }
}
