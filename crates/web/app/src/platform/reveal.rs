//! Scrolls a panel to reveal new content. An element opts in with the `data-reveal` attribute, and
//! is scrolled into view once each time the attribute's value changes.

use web_sys::Element;

use crate::platform::{browser, focus, measure};

/// Matches the scrollable part of a panel.
const PANEL_SELECTOR: &str = ".ls-body, .in-body";
/// The space around a revealed element, in pixels.
const MARGIN_PX: f64 = 8.0;

/// The `data-reveal` values of the elements that have already been scrolled into view.
#[derive(Debug, Default)]
pub struct Revealed(Vec<String>);

impl Revealed {
    /// Scrolls to each element whose `data-reveal` value is new since the last render.
    pub fn update(&mut self) {
        let found = browser::document().query_selector_all("[data-reveal]");
        let mut now = Vec::new();
        for element in focus::to_html_elements(found.ok()) {
            let name = element.get_attribute("data-reveal").unwrap_or_default();
            if !self.0.contains(&name) {
                scroll_into_panel(&element);
            }
            now.push(name);
        }
        self.0 = now;
    }
}

/// Scrolls the enclosing panel to show `element`. `scrollIntoView` would also scroll the page.
fn scroll_into_panel(element: &Element) {
    let Some(panel) = element.closest(PANEL_SELECTOR).ok().flatten() else {
        return;
    };
    let edges = |element: &Element| {
        let area = measure::area_of(element);
        (area.corner.y, area.corner.y + area.size.y)
    };
    let by = scroll_distance(edges(&panel), edges(element));
    panel.set_scroll_top(panel.scroll_top() + by.round() as i32);
}

/// How many pixels to scroll `panel` down to make `element` visible. Both are `(top, bottom)`
/// coordinates. An element that is taller than the panel is aligned at its top.
fn scroll_distance(panel: (f64, f64), element: (f64, f64)) -> f64 {
    let (above, below) = (element.0 - MARGIN_PX - panel.0, element.1 + MARGIN_PX - panel.1);
    below.max(0.0).min(above)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panel_scrolls_only_as_far_as_needed() {
        let panel = (100.0, 300.0);
        assert_eq!(scroll_distance(panel, (120.0, 160.0)), 0.0, "already visible");
        assert_eq!(scroll_distance(panel, (320.0, 360.0)), 68.0, "below the panel");
        assert_eq!(scroll_distance(panel, (40.0, 80.0)), -68.0, "above the panel");
        assert_eq!(scroll_distance(panel, (150.0, 900.0)), 42.0, "taller than the panel");
    }
}
