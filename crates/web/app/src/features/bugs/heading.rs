//! The heading of a recorded run that demonstrates a bug.

use std::rc::Rc;

use app_logic::{
    Msg,
    features::bugs::{BugMsg, ShownBug, affected_store, is_searching_schedule},
};
use yew::prelude::*;

use crate::{
    features::lessons::RichText,
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, Variant},
};

/// Describes the bug of the displayed run, or asks the user to guess it.
#[function_component]
pub fn BugHeading() -> Html {
    let bug = use_selector(|model| {
        model.bugs.shown_bug.clone().filter(|_| model.session.past.is_some()).map(Rc::new)
    });
    match &*bug {
        None => Html::default(),
        Some(bug) if bug.guesses.is_empty() => html! { <Description {bug} /> },
        Some(bug) => html! { <Quiz {bug} /> },
    }
}

#[derive(Properties, PartialEq)]
struct BugProps {
    bug: Rc<ShownBug>,
}

#[function_component]
fn Description(BugProps { bug }: &BugProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let store =
        use_selector(|model| affected_store(&model.session, model.bugs.shown_bug.as_ref()?));
    let has_violation = *use_selector(|model| model.session.violation.is_some());
    let is_searching = *use_selector(|model| is_searching_schedule(&model.session));
    html! {
        <div class="bug-demo" data-testid="shown-bug" data-has-bug={bug.has_bug.to_string()}
            data-seed={bug.demo.seed.to_string()}>
            <p class="bug-demo__text">
                <b class="bug-demo__title">
                    if bug.is_guessed {
                        <span role="status">{ t.t("guess-right") }{ " " }</span>
                    }
                    <RichText text={bug.title.clone()} />
                </b>
                if bug.has_bug {
                    if let Some(store) = *store {
                        { t.tr("shown-bug-look", [("store", store.to_string().into())]) }{ " " }
                    }
                    <RichText text={bug.effect.clone()} />
                } else {
                    { t.t("shown-bug-is-off") }
                }
            </p>
            <div class="bug-demo__actions">
                <Button small=true test_id="bug-switch" onclick={dispatch.on(BugMsg::Switch)}>
                    { t.t(if bug.has_bug { "shown-bug-off" } else { "shown-bug-on" }) }
                </Button>
                <Button small=true test_id="bug-compare" onclick={dispatch.on(BugMsg::Compare)}>
                    { t.t("compare-open") }
                </Button>
                if bug.has_bug && has_violation {
                    <Button small=true test_id="bug-schedule" disabled={is_searching}
                        onclick={dispatch.on(BugMsg::OtherSchedule)}>
                        { t.t("shown-bug-schedule") }
                    </Button>
                }
                <BackToCauses />
            </div>
        </div>
    }
}

/// A wrong guess shows the symptom that the guessed bug would have had.
#[function_component]
fn Quiz(BugProps { bug }: &BugProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let guesses = bug.guesses.iter().enumerate().map(|(position, guess)| {
        html! {
            <li>
                <button type="button" class="button button--small bug-demo__guess"
                    data-testid="bug-guess" data-right={(guess.title == bug.title).to_string()}
                    aria-disabled={guess.is_wrong.to_string()}
                    onclick={dispatch.on(BugMsg::Guess(position))}>
                    <span><RichText text={guess.title.clone()} /></span>
                </button>
                <span class="bug-demo__verdict" role="status">
                    if guess.is_wrong {
                        { t.tr("guess-wrong", [("effect", guess.effect.clone().into())]) }
                    }
                </span>
            </li>
        }
    });
    html! {
        <div class="bug-demo" data-testid="guesses">
            <p class="bug-demo__text">
                <b class="bug-demo__title">{ t.t("guess-title") }</b>{ t.t("guess-more") }
            </p>
            <BackToCauses />
            <ul class="bug-demo__actions">{ for guesses }</ul>
        </div>
    }
}

/// Reopens *My test fails*, if the displayed run was opened from there.
#[function_component]
pub fn BackToCauses() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let origin = use_selector(|model| model.bugs.opened_from.clone());
    html! {
        if let Some(dialog) = &*origin {
            <Button small=true variant={Variant::Quiet} test_id="bug-back"
                onclick={dispatch.on(Msg::Open(dialog.clone()))}>
                { t.t("guess-back") }
            </Button>
        }
    }
}
