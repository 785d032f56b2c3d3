//! A long list that renders only its visible rows.

use std::ops::Range;

use web_sys::Element;
use yew::prelude::*;

use crate::{
    state::decimals::px,
    update::{Msg, StoreMsg},
    view::{context::ViewContext, explanation},
};

/// The height of a row in pixels.
pub const ROW_HEIGHT: f64 = 24.0;
/// How many rows are rendered at once.
const RENDERED_ROWS: usize = 48;

/// Which of `count` rows to render when the list is scrolled down by `scroll` pixels.
#[must_use]
pub fn visible_range(count: usize, scroll: f64) -> Range<usize> {
    let above = (scroll / ROW_HEIGHT) as usize;
    let first = above.saturating_sub(8).min(count.saturating_sub(RENDERED_ROWS));
    first..(first + RENDERED_ROWS).min(count)
}

/// Renders a virtualized list of `count` rows of equal height. `row` renders the row at an index.
pub fn render_virtual_list(
    cx: ViewContext<'_>,
    id: &'static str,
    count: usize,
    head: Html,
    row: impl Fn(usize) -> Html,
) -> Html {
    let range = visible_range(count, cx.state.inspector.scroll);
    let scrolled = cx.send.reform(|event: Event| {
        let pixels = event.target_unchecked_into::<Element>().scroll_top();
        Msg::Store(StoreMsg::Scroll(pixels.into()))
    });
    // Give each list its own Yew key, so that switching lists recreates the element and resets its
    // scroll position.
    let region = cx.state.region().map(|region| region.id);
    let key = format!("{id} {:?} {region:?}", cx.state.stage.selected);
    let above = range.start as f64 * ROW_HEIGHT;
    let below = (count - range.end) as f64 * ROW_HEIGHT;
    html! {
        <div {key} class={classes!("vlist", id)} data-testid={id} data-count={count.to_string()}
            data-first={range.start.to_string()} data-last={range.end.to_string()}
            onscroll={scrolled} role="table" aria-rowcount={count.to_string()} tabindex="0">
            { head }
            <div style={format!("height:{}px", px(above))}></div>
            { for range.map(row) }
            <div style={format!("height:{}px", px(below))}></div>
        </div>
    }
}

/// The header of a column.
pub fn column_header(cx: ViewContext<'_>, key: &'static str, class: &'static str) -> Html {
    html! { <span role="columnheader" {class}>{ explanation::glossary_term(cx, key) }</span> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn visible_range_covers_only_rows_near_viewport() {
        assert_eq!(visible_range(10, 0.0), 0..10);
        assert_eq!(visible_range(1_000, 0.0), 0..48);
        let far = visible_range(1_000, 500.0 * ROW_HEIGHT);
        assert!(far.contains(&500) && far.contains(&530) && far.len() == 48);
        assert_eq!(visible_range(1_000, 1e9).end, 1_000);
    }
}
