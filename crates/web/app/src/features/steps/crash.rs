//! *Crash here*, and what survives the crash.

use app_logic::features::steps::{CrashView, StepsMsg};
use yew::prelude::*;

use super::details::Details;
use crate::{
    hooks::{use_dispatch, use_reveal, use_translation},
    ui::Button,
};

#[derive(Properties, PartialEq)]
pub(super) struct CrashHereProps {
    pub(super) crash: CrashView,
}

#[function_component]
pub(super) fn CrashHere(CrashHereProps { crash }: &CrashHereProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let result = use_reveal(crash.branch.is_some().then_some(()));
    let with_verdict = crash.branch.as_ref().filter(|branch| !branch.verdict.is_empty());
    let store = [("store", crash.store.to_string().into())];
    html! {
        <div class="crash-here" ref={result}>
            <Button small=true icon="power" test_id="steps-crash"
                onclick={dispatch.on(StepsMsg::CrashHere)}>
                { t.tr("steps-crash", store.clone()) }
            </Button>
            <div role="status">
                if crash.is_pending {
                    <p>{ t.t("steps-crash-wait") }</p>
                } else if let Some(branch) = with_verdict {
                    <p class="crash-here__verdict" data-testid="steps-verdict">
                        for sentence in &branch.verdict {
                            { t.translate(sentence) }{ " " }
                        }
                    </p>
                }
            </div>
            if let Some(branch) = &crash.branch {
                <p class="step__note">{ t.tr("steps-branch", store) }</p>
                for (title, details) in &branch.steps {
                    <h3 class="crash-here__title">{ t.translate(title) }</h3>
                    <Details details={details.clone()} />
                }
                if branch.can_watch {
                    <Button small=true icon="play" test_id="steps-watch"
                        onclick={dispatch.on(StepsMsg::WatchBranch)}>
                        { t.t("steps-watch") }
                    </Button>
                }
            }
        </div>
    }
}
