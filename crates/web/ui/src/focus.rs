//! Moves the keyboard focus.

use wasm_bindgen::JsCast;
use web_sys::{Element, FocusOptions, HtmlElement};
use yew::prelude::*;

use crate::browser;

/// Focuses the first control with this test ID, and returns whether that was possible. It does not
/// scroll, which would also move the page around an embed.
pub fn move_to(test_id: &str) -> bool {
    let found = browser::document().query_selector(&format!("[data-testid='{test_id}']"));
    let Ok(Some(control)) = found else { return false };
    let options = FocusOptions::new();
    options.set_prevent_scroll(true);
    let _ = control.unchecked_ref::<HtmlElement>().focus_with_options(&options);
    browser::document().active_element() == Some(control)
}

/// Handles the arrow keys, Home and End in `group`, whose items match `selector`. Returns the item
/// that has received the focus, or `None` for any other key.
pub fn move_with_arrows(
    event: &KeyboardEvent,
    group: &NodeRef,
    selector: &str,
) -> Option<HtmlElement> {
    let focused = browser::focused_element();
    let is_editing =
        focused.as_ref().is_some_and(|element| matches(element, "input, select, textarea"));
    if is_editing || event.alt_key() || event.ctrl_key() || event.meta_key() {
        return None;
    }
    let items = visible_items(&group.cast()?, selector);
    let last = items.len().checked_sub(1)?;
    let current = items.iter().position(|item| Some(item) == focused.as_ref());
    let next = match event.key().as_str() {
        "ArrowRight" | "ArrowDown" => current.map_or(0, |index| (index + 1) % items.len()),
        "ArrowLeft" | "ArrowUp" => current.and_then(|index| index.checked_sub(1)).unwrap_or(last),
        "Home" => 0,
        "End" => last,
        _ => return None,
    };
    event.prevent_default();
    let _ = items[next].focus();
    Some(items[next].clone())
}

/// Returns a listener that focuses and presses a neighboring button of `group`, as the ARIA
/// patterns for tabs and radio groups require.
pub(super) fn select_with_arrows(group: &NodeRef) -> Callback<KeyboardEvent> {
    let group = group.clone();
    Callback::from(move |event| {
        if let Some(button) = move_with_arrows(&event, &group, "button") {
            button.click();
        }
    })
}

fn visible_items(group: &Element, selector: &str) -> Vec<HtmlElement> {
    let Ok(nodes) = group.query_selector_all(selector) else { return Vec::new() };
    (0..nodes.length())
        .filter_map(|index| nodes.get(index)?.dyn_into::<HtmlElement>().ok())
        .filter(|item| item.offset_parent().is_some())
        .filter(|item| !matches(item, ":disabled, details:not([open]) > :not(summary) *"))
        .collect()
}

fn matches(element: &Element, selector: &str) -> bool {
    element.matches(selector).unwrap_or(false)
}
