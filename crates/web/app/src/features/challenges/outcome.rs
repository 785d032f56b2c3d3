//! The end of a challenge: the win, and the same moves on correct Raft.

use app_logic::{
    features::challenges::{ChallengeMsg, ChallengeState},
    text::localize,
};
use i18n::{key, message};
use ui::{Button, RichText, Variant};
use yew::prelude::*;

use super::{Milestones, ViewProps};
use crate::{
    features::lessons::PageLink,
    hooks::{use_dispatch, use_reveal, use_translation},
};

#[component]
pub(super) fn Outcome(ViewProps { view }: &ViewProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let result = use_reveal(Some(view.state));
    let explanation = view.explanation.as_ref().map(|text| {
        html! { <p><RichText text={localize(&t, text)} /></p> }
    });
    let ChallengeState::Replaying { is_harmless, skipped_moves } = view.state else {
        return html! {
            <>
                <Milestones {view} />
                { explanation }
                // Without an injected bug, the cluster already is correct Raft.
                if view.can_replay {
                    <div ref={result}>
                        <Button class="lesson__task" variant={Variant::Primary} icon="play"
                            test_id="challenge-replay" onclick={dispatch.on(ChallengeMsg::Replay)}>
                            { t.t(key!("challenge-replay")) }
                        </Button>
                    </div>
                }
                if let Some(url) = view.next_url.clone() {
                    <p><PageLink {url}>{ t.t(key!("challenge-next")) }</PageLink></p>
                }
            </>
        };
    };
    html! {
        <>
            <p ref={result} role="status" data-testid="challenge-verdict"
                data-harmless={is_harmless.to_string()}>
                <b>{ t.t(key!("challenge-correct")) }</b>{ " " }
                { t.t(if is_harmless {
                    key!("challenge-harmless")
                } else {
                    key!("challenge-harmful")
                }) }
            </p>
            <Milestones {view} />
            if skipped_moves > 0 {
                <p class="muted">
                    { t.t(message!("challenge-skipped", count = skipped_moves)) }
                </p>
            }
            { explanation }
        </>
    }
}
