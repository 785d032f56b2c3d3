//! The global keyboard shortcuts.

use app_logic::commands::shortcuts::{self, Focus, KeyPress};
use ui::browser;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::{use_dispatch, use_shared_model, use_window_event};

/// Runs the shortcut for each key press that no control has handled.
#[hook]
pub fn use_shortcuts() {
    let shared = use_shared_model();
    let dispatch = use_dispatch();
    use_window_event("keydown", move |event| {
        let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
        if event.default_prevented() || browser::is_composing(event) {
            return;
        }
        if let Some(msg) = shared.read(|model| shortcuts::msg_for_key(&key_press(event), model)) {
            event.prevent_default();
            dispatch.send(msg);
        }
    });
    use_window_event("click", release_clicked_button);
}

fn key_press(event: &KeyboardEvent) -> KeyPress {
    let has_command_key = event.ctrl_key() || event.meta_key();
    KeyPress {
        key: event.key(),
        modified: has_command_key || event.alt_key(),
        alt: event.alt_key() && !has_command_key,
        held: event.repeat(),
        focus: event.target_dyn_into().map_or(Focus::Page, |element| focus_of(&element)),
    }
}

fn focus_of(element: &HtmlElement) -> Focus {
    match element.tag_name().as_str() {
        "INPUT" | "TEXTAREA" | "SELECT" => Focus::Text,
        _ if element.class_list().contains("store") => Focus::Page,
        "BUTTON" | "A" | "SUMMARY" => Focus::Button,
        _ => Focus::Page,
    }
}

/// Takes the focus from a button that a pointer has clicked, so that Space plays or pauses instead
/// of pressing the button again.
fn release_clicked_button(event: &Event) {
    // A click that comes from the keyboard has a click count of 0.
    let is_pointer = event.dyn_ref::<MouseEvent>().is_some_and(|click| click.detail() > 0);
    if let Some(focused) = browser::focused_element()
        && is_pointer
        && focused.tag_name() == "BUTTON"
    {
        let _ = focused.blur();
    }
}
