//! A step of the guide, which is also the button that performs it.

use app_logic::{features::guide::StepView, text::Message};
use i18n::{key, message};
use ui::Icon;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_reveal, use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct GuideStepProps {
    pub(super) view: StepView,
    pub(super) number: usize,
    pub(super) is_current: bool,
}

#[component]
pub(super) fn GuideStep(GuideStepProps { view, number, is_current }: &GuideStepProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let item = use_reveal(is_current.then_some(()));

    let hint = match &view.action {
        Ok(_) => t.t(view.hint),
        Err(reason) => t.t(message!("guide-unavailable", reason = Message::new(reason.key()))),
    };
    let class = classes!(
        "guide-step",
        is_current.then_some("guide-step--current"),
        view.is_done.then_some("guide-step--done"),
    );

    html! {
        <li ref={item} aria-current={is_current.then_some("step")}>
            <button
                type="button"
                {class}
                data-testid={view.step.label().as_str()}
                data-done={view.is_done.to_string()}
                aria-disabled={view.action.is_err().to_string()}
                onclick={view.action.clone().ok().map(|msg| dispatch.on(msg))}
            >
                <span class="guide-step__marker">
                    if view.is_done {
                        <Icon name="check" />
                        <span class="visually-hidden">{ t.t(key!("guide-done")) }</span>
                    } else {
                        { number }
                    }
                </span>
                <span class="guide-step__title">{ t.t(view.step.label()) }</span>
                if *is_current || view.action.is_err() {
                    <span class="guide-step__hint">{ hint }</span>
                }
            </button>
        </li>
    }
}
