//! The answer to a *Why?* query.

use app_logic::features::why::{Answer, WhyMsg, WhyView};
use i18n::key;
use ui::{IconButton, browser};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::Cause;
use crate::{
    features::steps::StepsButton,
    hooks::{use_dispatch, use_selector, use_translation},
};

/// The dialog is not modal, so that the stage stays visible while the user seeks to each event.
#[function_component]
pub fn WhyDialog() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let why = {
        let t = t.clone();
        use_selector(move |page| WhyView::new(page, &t))
    };
    let node = use_focus_while(why.is_some());
    let Some(why) = &*why else {
        return Html::default();
    };
    html! {
        <div ref={node} class="why" role="dialog" aria-labelledby="why-question" tabindex="-1"
            data-testid="why" data-store={why.store.map(|store| store.get().to_string())}>
            <div class="why__header">
                <h2 id="why-question" class="why__question">{ &why.question }</h2>
                <IconButton icon="x" label={t.t(key!("close"))} test_id="why-close"
                    onclick={dispatch.on(WhyMsg::Close)} />
            </div>
            <div class="why__body" aria-live="polite">
                if let Some(answer) = why.answer.clone() {
                    <Reasons {answer} />
                } else {
                    <p class="muted">{ t.t(key!("why-wait")) }</p>
                }
                if let Some(subject) = why.subject.clone() {
                    <StepsButton {subject} />
                }
            </div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ReasonsProps {
    answer: Answer,
}

#[function_component]
fn Reasons(ReasonsProps { answer }: &ReasonsProps) -> Html {
    let t = use_translation();
    if answer.reasons.is_empty() && answer.conclusion.is_none() {
        return html! { <p class="muted">{ t.t(key!("why-nothing")) }</p> };
    }
    let causes = answer.reasons.iter().cloned().map(|reason| {
        html! {
            <Cause actor={reason.actor} text={reason.text} at={reason.at} goal={reason.goal} />
        }
    });
    html! {
        <div data-testid="why-reasons">
            <ol class="causes">{ for causes }</ol>
            if let Some(conclusion) = &answer.conclusion {
                <p class="why__conclusion">{ conclusion }</p>
            }
            if !answer.reasons.is_empty() {
                <p class="why__note">{ t.t(key!("why-note")) }</p>
            }
        </div>
    }
}

/// Focuses the returned node when it opens, and gives the focus back when it closes.
#[hook]
fn use_focus_while(is_open: bool) -> NodeRef {
    let node = use_node_ref();
    use_effect_with((node.clone(), is_open), |(node, _)| {
        let opener = node.cast::<HtmlElement>().and_then(|dialog| {
            let opener = browser::focused_element();
            let _ = dialog.focus();
            opener
        });
        move || {
            if let Some(opener) = opener.filter(|_| browser::focused_element().is_none()) {
                let _ = opener.focus();
            }
        }
    });
    node
}
