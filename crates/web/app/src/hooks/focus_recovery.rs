//! Keeps the keyboard focus on the page when a change of the model removes the focused control.

use gloo_timers::callback::Timeout;
use ui::{browser, focus};
use web_sys::{Element, Node};
use yew::prelude::*;

use crate::hooks::{use_shared_model, use_window_event};

/// The controls that can take the focus, best first. One of them exists in every mode.
const FALLBACKS: [&str; 9] = [
    "challenge-replay",
    "share-submit",
    "share-figure",
    "challenge-text",
    "player-next",
    "lesson-task-ready",
    "lesson-step",
    "transport-play",
    "settings-open",
];

/// Moves the focus to the control that replaces the focused one, or else to the player.
///
/// While the keyboard is in use, the component renders again for each change of the model.
#[hook]
pub fn use_focus_recovery() {
    // The control that the keyboard has focused last.
    let focused = use_mut_ref(|| None::<Element>);
    use_window_event("focusin", {
        let focused = focused.clone();
        move |event| {
            let target = event.target_dyn_into::<Element>();
            focused.replace(target.filter(|target| matches(target, ":focus-visible")));
        }
    });
    use_window_event("pointerdown", {
        let focused = focused.clone();
        move |event| {
            // A screen reader presses the focused control with simulated pointer events.
            let target = event.target_dyn_into::<Node>();
            focused.borrow_mut().take_if(|control| !control.contains(target.as_ref()));
        }
    });

    let shared = use_shared_model();
    let trigger = use_force_update();
    use_memo((), |()| {
        let focused = focused.clone();
        shared.subscribe(move || {
            if focused.borrow().is_some() {
                trigger.force_update();
            }
        })
    });
    use_effect(move || {
        // Wait for the other effects, in which a dialog may return the focus.
        let timeout = Timeout::new(0, move || {
            let last = focused.borrow().clone();
            if let Some(last) = last.filter(has_dropped_focus) {
                let test_id = last.get_attribute("data-testid");
                let _ = test_id.as_deref().into_iter().chain(FALLBACKS).any(focus::move_to);
            }
        });
        move || drop(timeout)
    });
}

/// Whether the focus was lost with `control`. The user may instead have left the page, and an embed
/// must not take the focus from its host.
fn has_dropped_focus(control: &Element) -> bool {
    let is_gone = !control.is_connected() || matches(control, ":disabled, [inert] *");
    is_gone && browser::focused_element().is_none() && browser::document().has_focus() == Ok(true)
}

fn matches(element: &Element, selector: &str) -> bool {
    element.matches(selector).unwrap_or(false)
}
