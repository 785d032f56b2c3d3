//! A violated invariant: what happened, what led to it, and the checker's details.

use app_logic::features::{
    checks::{Severity, Step, ViolationView},
    playback::PlayerMsg,
};
use i18n::key;
use protocol::Goal;
use ui::{Button, Variant};
use yew::prelude::*;

use super::cause::Cause;
use super::finding::{Fields, Finding, Rule};
use crate::hooks::{use_dispatch, use_selector, use_translation};

#[component]
pub(super) fn Violation() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let violation = use_selector(ViolationView::new);
    let Some(violation) = &*violation else {
        return Html::default();
    };
    let subtitle = t.translate(&violation.when);
    html! {
        <Finding severity={Severity::Violation} title={t.t(violation.name)} {subtitle}
            test_id="verdict" kind="invariant">
            <p data-testid="verdict-happened">{ t.translate(&violation.summary) }</p>
            <Rule name={violation.name} />
            if let Some(bug) = &violation.injected_bug {
                <p class="finding__highlight">{ t.translate(bug) }</p>
            }
            if let Some(event) = violation.hidden_event {
                <Button variant={Variant::Primary} icon="step" test_id="verdict-show"
                    onclick={dispatch.on(PlayerMsg::GoTo(Goal::Event(event)))}>
                    { t.t(key!("verdict-show")) }
                </Button>
            }
            <h4 class="finding__heading">{ t.t(key!("verdict-steps")) }</h4>
            <Steps steps={violation.causes.clone()} test_id="verdict-steps" />
            if violation.is_live {
                <p class="muted">{ t.t(key!("verdict-stopped")) }</p>
            }
            if violation.is_live && violation.is_paused {
                <Button test_id="verdict-go-on" onclick={dispatch.on(PlayerMsg::PlayOrPause)}>
                    { t.t(key!("verdict-go-on")) }
                </Button>
            }
            <details class="finding__details" data-testid="verdict-details">
                <summary>{ t.t(key!("verdict-details")) }</summary>
                <Fields fields={violation.fields.clone()} />
                <p class="muted">{ t.translate(&violation.trace_note) }</p>
                <Steps steps={violation.trace.clone()} test_id="verdict-trace" />
            </details>
        </Finding>
    }
}

#[derive(Properties, PartialEq)]
struct StepsProps {
    steps: Vec<Step>,
    test_id: AttrValue,
}

#[component]
fn Steps(props: &StepsProps) -> Html {
    let t = use_translation();
    let steps = props.steps.iter().map(|step| {
        html! {
            <Cause actor={t.format_arg(&step.actor)} text={t.translate(&step.text)} at={step.at}
                goal={Goal::Time(step.at)} />
        }
    });
    html! { <ol class="causes" data-testid={&props.test_id}>{ for steps }</ol> }
}
