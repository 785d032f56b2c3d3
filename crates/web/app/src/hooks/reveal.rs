//! Keeps new content of a scrolling panel in view.

use web_sys::Element;
use yew::prelude::*;

/// The space around a revealed element, in pixels.
const MARGIN_PX: f64 = 8.0;

/// Returns a reference to an element that is scrolled into view whenever `content` changes, unless
/// it is `None`. Unlike `scrollIntoView`, this never scrolls the page around an embed.
///
/// The panel has the attribute `data-scrolls`, and its sticky header, if any, has `data-sticks`.
#[hook]
pub fn use_reveal<T>(content: Option<T>) -> NodeRef
where
    T: PartialEq + 'static,
{
    let node = use_node_ref();
    use_effect_with((node.clone(), content), |(node, content)| {
        if content.is_some()
            && let Some(element) = node.cast::<Element>()
        {
            scroll_into_panel(&element);
        }
    });
    node
}

fn scroll_into_panel(element: &Element) {
    let Ok(Some(panel)) = element.closest("[data-scrolls]") else {
        return;
    };
    let header = panel.query_selector("[data-sticks]").ok().flatten();
    let visible = panel.get_bounding_client_rect();
    let top = visible.top() + header.map_or(0.0, |header| f64::from(header.client_height()));
    let target = element.get_bounding_client_rect();
    let hidden_below = (target.bottom() + MARGIN_PX - visible.bottom()).max(0.0);
    // An element that is taller than the panel is aligned at its top.
    let distance = hidden_below.min(target.top() - MARGIN_PX - top);
    panel.set_scroll_top(panel.scroll_top() + distance.round() as i32);
}
