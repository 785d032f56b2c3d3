//! Keyboard focus management. Dialogs and menus trap the focus and restore it on close. Arrow keys
//! move it within menus, tabs and radio groups.

use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent, MouseEvent, NodeList};

use crate::platform::browser;

/// Dialogs and menus.
const OVER: &str = ".dialog, .menu";
/// Elements that the Tab key reaches.
const STOPS: &str = "a[href], button, input, select, textarea, [tabindex]";
/// Groups in which arrow keys move the focus, and their items.
const GROUPS: &str = ".menu, [role=radiogroup], [role=tablist]";
const ITEMS: &str = "button.mi, summary.mi, [role=radio], [role=tab]";

/// The element that had the focus before a dialog or menu opened.
#[derive(Debug, Default)]
pub struct Before(Option<HtmlElement>);

impl Before {
    /// Moves the focus into a dialog or menu that has just opened.
    pub fn enter(&mut self) {
        let Some(over) = first(OVER) else { return };
        if self.0.is_none() {
            self.0 = active().filter(|element| !over.contains(Some(element)));
        }
        let begin = over.query_selector("[data-first]").ok().flatten();
        match begin.and_then(|begin| begin.dyn_into::<HtmlElement>().ok()) {
            Some(begin) => drop(begin.focus()),
            None => focus_whole(&over),
        }
    }

    /// Restores the focus after the last dialog or menu closes.
    pub fn leave(&mut self) {
        if let Some(element) = self.0.take().filter(|element| element.is_connected()) {
            let _ = element.focus();
        }
    }
}

/// Focuses the blocking screen, but none of its buttons: a user who is typing would press it by
/// accident.
pub fn enter_blocking_screen() {
    if let Some(blocking_screen) = first(".blocking-screen") {
        focus_whole(&blocking_screen);
    }
}

/// Focuses the first element that matches `selector`, and returns it.
pub(super) fn focus(selector: &str) -> Option<HtmlElement> {
    first(selector).filter(|element| element.focus().is_ok())
}

fn focus_whole(element: &HtmlElement) {
    element.set_tab_index(-1);
    let _ = element.focus();
}

fn first(selector: &str) -> Option<HtmlElement> {
    let found = browser::document().query_selector(selector).ok().flatten();
    found.and_then(|element| element.dyn_into().ok())
}

fn active() -> Option<HtmlElement> {
    let active = browser::document().active_element()?;
    let element: HtmlElement = active.dyn_into().ok()?;
    (element.tag_name() != "BODY").then_some(element)
}

/// Removes the focus from a button after a click with a pointer. Otherwise Space would press it
/// again.
pub fn release_focus(click: &MouseEvent) {
    // Keyboard-triggered clicks have a `detail` of 0.
    if click.detail() > 0
        && let Some(button) = active().filter(|element| element.tag_name() == "BUTTON")
    {
        let _ = button.blur();
    }
}

/// Handles focus navigation keys. Returns whether the key was handled.
#[must_use]
pub fn walk(event: &KeyboardEvent) -> bool {
    if event.alt_key() || event.ctrl_key() || event.meta_key() {
        return false;
    }
    match event.key().as_str() {
        "Tab" => stay_inside(event.shift_key()),
        "ArrowRight" | "ArrowDown" => step(|at, count| at.map_or(0, |at| (at + 1) % count)),
        "ArrowLeft" | "ArrowUp" => {
            step(|at, count| at.map_or(count - 1, |at| (at + count - 1) % count))
        }
        "Home" => step(|_, _| 0),
        "End" => step(|_, count| count - 1),
        _ => false,
    }
}

/// Keeps the Tab key inside the open dialog or menu.
fn stay_inside(back: bool) -> bool {
    let Some(over) = first(OVER) else {
        return false;
    };
    let is_stop = |element: &HtmlElement| {
        let is_closed = element.matches(":disabled").unwrap_or(false);
        element.tab_index() >= 0 && !is_closed && is_in_sight(element)
    };
    let mut stops = all(over.query_selector_all(STOPS).ok());
    stops.retain(is_stop);
    let (Some(begin), Some(end)) = (stops.first(), stops.last()) else {
        return true;
    };
    let (edge, other) = if back { (begin, end) } else { (end, begin) };
    let now = active().filter(|element| over.contains(Some(element)));
    if now.is_some_and(|now| now != *edge && now != over) {
        return false;
    }
    let _ = other.focus();
    true
}

/// Focuses another item of the group. Tabs and radio buttons take effect at once, as ARIA requires
/// for their roles.
fn step(next: impl Fn(Option<usize>, usize) -> usize) -> bool {
    let Some(now) = active() else { return false };
    if matches!(now.tag_name().as_str(), "INPUT" | "SELECT" | "TEXTAREA") {
        return false;
    }
    let Some(group) = now.closest(GROUPS).ok().flatten() else {
        return false;
    };
    let mut items = all(group.query_selector_all(ITEMS).ok());
    items.retain(is_in_sight);
    if items.is_empty() {
        return false;
    }
    let at = items.iter().position(|item| *item == now);
    let item = &items[next(at, items.len())];
    let _ = item.focus();
    if !group.class_list().contains("menu") {
        item.click();
    }
    true
}

/// Whether an element is rendered, that is, not inside a closed group.
fn is_in_sight(element: &HtmlElement) -> bool {
    let folded = element.closest("details:not([open]) > :not(summary)");
    element.offset_parent().is_some() && folded.ok().flatten().is_none()
}

fn all(found: Option<NodeList>) -> Vec<HtmlElement> {
    let Some(found) = found else {
        return Vec::new();
    };
    let nodes = (0..found.length()).filter_map(|at| found.get(at));
    nodes.filter_map(|node| node.dyn_into().ok()).collect()
}
