//! Keeps new content of the lesson panel in view.

use web_sys::Element;
use yew::prelude::*;

/// The space around a revealed element, in pixels.
const MARGIN_PX: f64 = 8.0;

/// Returns a reference to an element that is scrolled into view whenever `is_shown` becomes true.
/// Unlike `scrollIntoView`, this never scrolls the page around an embed.
#[hook]
pub(super) fn use_reveal(is_shown: bool) -> NodeRef {
    let node = use_node_ref();
    use_effect_with((node.clone(), is_shown), |(node, is_shown)| {
        if *is_shown && let Some(element) = node.cast::<Element>() {
            scroll_into_panel(&element);
        }
    });
    node
}

fn scroll_into_panel(element: &Element) {
    let Ok(Some(panel)) = element.closest(".lesson__body") else {
        return;
    };
    let visible = panel.get_bounding_client_rect();
    let target = element.get_bounding_client_rect();
    let hidden_below = (target.bottom() + MARGIN_PX - visible.bottom()).max(0.0);
    // An element that is taller than the panel is aligned at its top.
    let distance = hidden_below.min(target.top() - MARGIN_PX - visible.top());
    panel.set_scroll_top(panel.scroll_top() + distance.round() as i32);
}
