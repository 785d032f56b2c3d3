//! Whether the goal has been reached, and the way back if not.

use app_logic::features::challenges::ChallengeMsg;
use i18n::key;
use protocol::challenge::ChallengeVerdict;
use ui::{Announcement, Button, Icon, Variant};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

/// The outcome of a challenge, and the button that submits it.
#[component]
pub fn Goal() -> Html {
    let t = use_translation();
    let outcome =
        *use_selector(|page| page.session.challenge.verdict.map(ChallengeVerdict::is_won));
    let Some(is_reached) = outcome else {
        return Html::default();
    };
    let label = t.t(if is_reached { key!("goal-reached") } else { key!("goal-missed") });
    html! {
        <>
            <Announcement text={label.clone()} />
            <b class={classes!("goal", is_reached.then_some("goal--reached"))}
                data-testid="goal" data-reached={is_reached.to_string()}>
                <Icon name={if is_reached { "check" } else { "x" }} />
                { label }
            </b>
            if is_reached {
                <Submit />
            }
        </>
    }
}

#[component]
pub(super) fn Submit() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <Button small=true variant={Variant::Primary} test_id="share-submit"
            onclick={dispatch.on(ChallengeMsg::Submit)}>
            { t.t(key!("goal-submit")) }
        </Button>
    }
}

/// Takes back the last move of a challenge.
#[component]
pub fn UndoButton() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_offered = *use_selector(|page| {
        let session = &page.session;
        session.is_challenge() && session.can_restore_moves() && !session.can_submit()
    });
    let can_undo = *use_selector(|page| page.session.can_undo());
    let reason = (!can_undo).then(|| AttrValue::from(t.t(key!("challenge-no-move"))));
    html! {
        if is_offered {
            <Button test_id="challenge-undo" disabled_reason={reason}
                onclick={dispatch.on(ChallengeMsg::Undo)}>
                { t.t(key!("challenge-undo")) }
            </Button>
        }
    }
}
