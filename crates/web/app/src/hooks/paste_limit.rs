//! Keeps a huge paste out of the page's fields, which would take seconds to lay it out.

use app_logic::{Msg, run::notices::PageNotice};
use yew::prelude::*;

use super::{use_dispatch, use_window_event};
use crate::platform::clipboard::pasted_text;

/// More than the longest value or script.
const MAX_MEGABYTES: u32 = 2;

/// Refuses a paste above the limit, unless its field has taken it, as those for logs and lists do.
#[hook]
pub fn use_paste_limit() {
    let dispatch = use_dispatch();
    use_window_event("paste", move |event| {
        let is_too_long = |text: String| text.len() > MAX_MEGABYTES as usize * 1_000_000;
        if !event.default_prevented() && pasted_text(event).is_some_and(is_too_long) {
            event.prevent_default();
            let notice = PageNotice::PasteTooLarge { max_mb: MAX_MEGABYTES };
            dispatch.send(Msg::Notify(Box::new(notice)));
        }
    });
}
