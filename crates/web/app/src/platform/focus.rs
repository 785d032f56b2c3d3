//! Keyboard focus management. Dialogs and menus trap the focus and restore it on close. Arrow keys
//! move it within menus, tabs and radio groups.

use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent, MouseEvent, NodeList};

use crate::platform::browser;

/// Matches dialogs and menus.
const OVERLAY_SELECTOR: &str = ".dialog, .menu";
/// Matches the elements that the Tab key can focus.
const TAB_STOP_SELECTOR: &str = "a[href], button, input, select, textarea, [tabindex]";
/// Matches the groups in which the arrow keys move the focus. `ITEM_SELECTOR` matches their items.
const GROUP_SELECTOR: &str = ".menu, [role=radiogroup], [role=tablist]";
const ITEM_SELECTOR: &str = "button.mi, summary.mi, [role=radio], [role=tab]";

/// The element that had the focus before a dialog or menu opened.
#[derive(Debug, Default)]
pub struct SavedFocus(Option<HtmlElement>);

impl SavedFocus {
    /// Moves the focus into a dialog or menu that has just opened.
    pub fn enter_overlay(&mut self) {
        let Some(overlay) = find_first_element(OVERLAY_SELECTOR) else {
            return;
        };
        if self.0.is_none() {
            self.0 = active_element().filter(|element| !overlay.contains(Some(element)));
        }
        let begin = overlay.query_selector("[data-first]").ok().flatten();
        match begin.and_then(|begin| begin.dyn_into::<HtmlElement>().ok()) {
            Some(begin) => drop(begin.focus()),
            None => focus_container(&overlay),
        }
    }

    /// Restores the focus after the last dialog or menu closes.
    pub fn leave_overlay(&mut self) {
        if let Some(element) = self.0.take().filter(|element| element.is_connected()) {
            let _ = element.focus();
        }
    }
}

/// Focuses the blocking screen rather than one of its buttons, which a user who is typing could
/// press by accident.
pub fn focus_blocking_screen() {
    if let Some(blocking_screen) = find_first_element(".blocking-screen") {
        focus_container(&blocking_screen);
    }
}

/// Focuses the first element that matches `selector`, and returns it.
pub(super) fn focus_first_match(selector: &str) -> Option<HtmlElement> {
    find_first_element(selector).filter(|element| element.focus().is_ok())
}

fn focus_container(element: &HtmlElement) {
    element.set_tab_index(-1);
    let _ = element.focus();
}

fn find_first_element(selector: &str) -> Option<HtmlElement> {
    let found = browser::document().query_selector(selector).ok().flatten();
    found.and_then(|element| element.dyn_into().ok())
}

fn active_element() -> Option<HtmlElement> {
    let active = browser::document().active_element()?;
    let element: HtmlElement = active.dyn_into().ok()?;
    (element.tag_name() != "BODY").then_some(element)
}

/// Removes the focus from a button after a pointer click, so that Space does not press the button
/// again.
pub fn blur_clicked_button(click: &MouseEvent) {
    // Keyboard-triggered clicks have a `detail` of 0.
    if click.detail() > 0
        && let Some(button) = active_element().filter(|element| element.tag_name() == "BUTTON")
    {
        let _ = button.blur();
    }
}

/// Handles focus navigation keys. Returns whether the key was handled.
#[must_use]
pub fn handle_navigation_key(event: &KeyboardEvent) -> bool {
    if event.alt_key() || event.ctrl_key() || event.meta_key() {
        return false;
    }
    match event.key().as_str() {
        "Tab" => trap_tab_focus(event.shift_key()),
        "ArrowRight" | "ArrowDown" => {
            move_focus_in_group(|at, count| at.map_or(0, |at| (at + 1) % count))
        }
        "ArrowLeft" | "ArrowUp" => {
            move_focus_in_group(|at, count| at.map_or(count - 1, |at| (at + count - 1) % count))
        }
        "Home" => move_focus_in_group(|_, _| 0),
        "End" => move_focus_in_group(|_, count| count - 1),
        _ => false,
    }
}

/// Wraps the focus around when Tab would move it out of the open dialog or menu. Returns whether
/// the key press was handled.
fn trap_tab_focus(back: bool) -> bool {
    let Some(overlay) = find_first_element(OVERLAY_SELECTOR) else {
        return false;
    };
    let is_stop = |element: &HtmlElement| {
        let is_disabled = element.matches(":disabled").unwrap_or(false);
        element.tab_index() >= 0 && !is_disabled && is_visible(element)
    };
    let mut stops = to_html_elements(overlay.query_selector_all(TAB_STOP_SELECTOR).ok());
    stops.retain(is_stop);
    let (Some(begin), Some(end)) = (stops.first(), stops.last()) else {
        return true;
    };
    let (edge, other) = if back { (begin, end) } else { (end, begin) };
    let focused = active_element().filter(|element| overlay.contains(Some(element)));
    if focused.is_some_and(|focused| focused != *edge && focused != overlay) {
        return false;
    }
    let _ = other.focus();
    true
}

/// Focuses the item of the current group whose index `next` computes. Tabs and radio buttons are
/// also activated, following the ARIA patterns. Returns whether an item was focused.
fn move_focus_in_group(next: impl Fn(Option<usize>, usize) -> usize) -> bool {
    let Some(focused) = active_element() else {
        return false;
    };
    if matches!(focused.tag_name().as_str(), "INPUT" | "SELECT" | "TEXTAREA") {
        return false;
    }
    let Some(group) = focused.closest(GROUP_SELECTOR).ok().flatten() else {
        return false;
    };
    let mut items = to_html_elements(group.query_selector_all(ITEM_SELECTOR).ok());
    items.retain(is_visible);
    if items.is_empty() {
        return false;
    }
    let at = items.iter().position(|item| *item == focused);
    let item = &items[next(at, items.len())];
    let _ = item.focus();
    if !group.class_list().contains("menu") {
        item.click();
    }
    true
}

/// Whether an element is rendered and not inside a collapsed `<details>` element.
fn is_visible(element: &HtmlElement) -> bool {
    let folded = element.closest("details:not([open]) > :not(summary)");
    element.offset_parent().is_some() && folded.ok().flatten().is_none()
}

pub(super) fn to_html_elements(found: Option<NodeList>) -> Vec<HtmlElement> {
    let Some(found) = found else {
        return Vec::new();
    };
    let nodes = (0..found.length()).filter_map(|at| found.get(at));
    nodes.filter_map(|node| node.dyn_into().ok()).collect()
}
