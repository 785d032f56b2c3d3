//! A run with an injected bug beside the same run without it.

use app_logic::features::bugs::{
    BugMsg,
    comparison::{ComparisonView, RunView},
};
use i18n::{format::format_seconds, key, message};
use types::time::{US_PER_MS, VirtualTime};
use yew::prelude::*;

use crate::{
    features::{logs::LogsTable, stage::StageView, timeline::SpaceTimeDiagram},
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, field_value},
};

/// Both runs at the same time, and a slider that seeks in both.
#[function_component]
pub fn Comparison() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let view = use_selector(|page| page.bugs.comparison.as_deref().map(ComparisonView::new));
    let Some(view) = &*view else {
        return Html::default();
    };
    let milliseconds = |time: VirtualTime| (time.get() / US_PER_MS).to_string();
    let now = format!("{} s", format_seconds(view.now.get()));
    let seek = dispatch.callback(|event: InputEvent| {
        let milliseconds: u64 = field_value(&event).parse().unwrap_or_default();
        BugMsg::CompareAt(VirtualTime::new(milliseconds * US_PER_MS))
    });
    html! {
        <section class="comparison" data-testid="compare" aria-label={t.t(key!("compare-title"))}>
            <header class="comparison__header">
                <h2 class="comparison__title" data-testid="compare-difference">
                    if let Some(time) = view.first_difference {
                        { t.t(message!("compare-first", at = format_seconds(time.get()))) }
                    } else {
                        { t.t(key!("compare-same")) }
                    }
                </h2>
                <Button icon="x" test_id="compare-close" onclick={dispatch.on(BugMsg::EndCompare)}>
                    { t.t(key!("close")) }
                </Button>
            </header>
            <div class="comparison__runs">
                <ComparedRun title={t.t(key!("compare-bug"))} run={view.with_bug.clone()}
                    difference={view.first_difference} />
                <ComparedRun title={t.t(key!("compare-correct"))} run={view.correct.clone()}
                    difference={view.first_difference} />
            </div>
            <div class="comparison__slider">
                <span class="mono">{ &now }</span>
                <input type="range" data-testid="compare-time"
                    aria-label={t.t(key!("compare-time"))}
                    min={milliseconds(view.start)} max={milliseconds(view.end)} step="100"
                    value={milliseconds(view.now)} aria-valuetext={now} oninput={seek} />
            </div>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct ComparedRunProps {
    title: AttrValue,
    run: RunView,
    difference: Option<VirtualTime>,
}

#[function_component]
fn ComparedRun(ComparedRunProps { title, run, difference }: &ComparedRunProps) -> Html {
    let t = use_translation();
    html! {
        <section class="compared-run" data-testid="compared-run" aria-label={title}>
            <h3 class="compared-run__title">{ title }</h3>
            <p class="compared-run__event">
                if let Some(event) = &run.differing_event {
                    <b>{ event.store.to_string() }</b>{ " " }{ t.translate(&event.description) }
                } else if difference.is_some() {
                    { t.t(key!("compare-nothing")) }
                }
            </p>
            <div class="compared-run__stage"><StageView scene={&run.scene} /></div>
            <LogsTable logs={&run.logs} compact=true heading=false />
            if let Some(diagram) = &run.diagram {
                <details class="compared-run__timeline">
                    <summary>{ t.t(key!("compare-timeline")) }</summary>
                    <SpaceTimeDiagram {diagram} highlight={*difference} />
                </details>
            }
        </section>
    }
}
