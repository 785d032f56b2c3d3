//! *Crash here*, and what survives the crash.

use app_logic::features::steps::{CrashView, StepsMsg};
use i18n::{key, message};
use ui::Button;
use yew::prelude::*;

use super::details::MemoryAndDisk;
use crate::hooks::{use_dispatch, use_reveal, use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct CrashHereProps {
    pub(super) crash: CrashView,
}

#[component]
pub(super) fn CrashHere(CrashHereProps { crash }: &CrashHereProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let result = use_reveal(crash.branch.is_some().then_some(()));

    html! {
        <div class="crash-here" ref={result}>
            <Button small=true icon="power" test_id="steps-crash"
                onclick={dispatch.on(StepsMsg::CrashHere)}>
                { t.t(message!("steps-crash", store = crash.store.to_string())) }
            </Button>
            <div role="status">
                if crash.is_pending {
                    <p>{ t.t(key!("steps-crash-wait")) }</p>
                } else if let Some(branch) = &crash.branch {
                    <div class="crash-here__verdict" data-testid="steps-verdict">
                        for outcome in &branch.outcomes {
                            <p>
                                <b>{ t.translate(&outcome.verdict) }</b>
                                for reason in &outcome.reasons {
                                    { " " }{ t.translate(reason) }
                                }
                            </p>
                        }
                    </div>
                }
            </div>
            if let Some(branch) = &crash.branch {
                if let Some(contents) = &branch.contents {
                    <MemoryAndDisk contents={contents.clone()} />
                }
                <p class="step__note">
                    { t.t(message!("steps-branch", store = crash.store.to_string())) }
                </p>
                <ol class="crash-here__later" data-testid="steps-later">
                    for title in &branch.later {
                        <li>{ t.translate(title) }</li>
                    }
                </ol>
                if crash.can_watch {
                    <Button small=true icon="play" test_id="steps-watch"
                        onclick={dispatch.on(StepsMsg::WatchBranch)}>
                        { t.t(key!("steps-watch")) }
                    </Button>
                }
            }
        </div>
    }
}
