//! The steps that reproduce an injected bug on the live cluster.

use app_logic::{
    Msg, Overlay,
    features::finder::{DemoMsg, demo_step_msgs},
};
use symptoms::Step;
use types::id::StoreId;
use yew::prelude::*;

use crate::{
    features::lessons::RichText,
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, Variant},
};

/// The steps of the active demo, or nothing if there is none.
#[function_component]
pub fn BugGuide() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let guide = use_selector(|model| model.finder.guide.clone());
    let Some(guide) = &*guide else {
        return Html::default();
    };
    let location = if guide.demo.is_everywhere {
        t.t("guide-everywhere")
    } else {
        t.tr("guide-place", [("store", guide.store.to_string().into())])
    };
    html! {
        <section class="bug-demo" data-testid="bug-guide" data-bug={guide.demo.bug.clone()}
            aria-label={t.t("guide-label")}>
            <p class="bug-demo__text">
                <b class="bug-demo__title"><RichText text={guide.title.clone()} /></b>
                { location }{ " · " }<RichText text={guide.demo.effect.clone()} />
            </p>
            <div class="bug-demo__actions">
                { for guide.demo.steps.iter().enumerate().map(|(position, step)| html! {
                    <StepButton step={*step} {position} store={guide.store} done={guide.done} />
                }) }
                <Button small=true variant={Variant::Quiet} test_id="bug-back"
                    onclick={dispatch.on(Msg::Open(Overlay::Finder))}>
                    { t.t("guess-back") }
                </Button>
                <Button small=true variant={Variant::Quiet} test_id="guide-remove"
                    onclick={dispatch.on(DemoMsg::Remove)}>
                    { t.t("guide-remove") }
                </Button>
            </div>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct StepButtonProps {
    step: Step,
    position: usize,
    store: StoreId,
    /// The number of completed steps.
    done: usize,
}

#[function_component]
fn StepButton(props: &StepButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let position = props.position;
    let reason = use_selector(move |model| demo_step_msgs(model, position)?.err());
    html! {
        <Button small=true test_id={format!("guide-step-{}", props.step.name())}
            variant={if position == props.done { Variant::Primary } else { Variant::Default }}
            icon={(position < props.done).then_some("check")}
            disabled_reason={reason.map(|reason| AttrValue::from(t.t(reason.key())))}
            onclick={dispatch.on(DemoMsg::RunStep(position))}>
            { format!("{}. ", position + 1) }
            { t.tr(label_key(props.step), [("store", props.store.to_string().into())]) }
        </Button>
    }
}

const fn label_key(step: Step) -> &'static str {
    match step {
        Step::Crash => "step-crash",
        Step::Restart => "step-restart",
        Step::CrashLeader => "step-crash-leader",
        Step::Isolate => "step-isolate",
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
        Step::RemoveAndIsolateLeader => "step-remove-and-isolate-leader",
        Step::Add => "step-add",
        Step::Split => "step-split",
    }
}
