//! What a screen reader says without being asked.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

/// How long the text stays in the page, in milliseconds. By then, a screen reader has queued it.
const DURATION_MS: u32 = 2_000;

#[derive(Properties, PartialEq)]
pub struct AnnouncementProps {
    /// Backticks, which delimit code in [`RichText`](crate::RichText), are left out.
    pub text: AttrValue,
}

/// Speaks `text` once whenever it changes, and displays nothing.
///
/// A live region around visible content speaks too much: screen readers repeat nested elements,
/// and Chromium repeats everything when a dialog closes. So this one has plain text, and only
/// briefly.
#[function_component]
pub fn Announcement(AnnouncementProps { text }: &AnnouncementProps) -> Html {
    let expired = use_state_eq(|| None);
    let setter = expired.setter();
    use_effect_with(text.clone(), |text| {
        let text = text.clone();
        setter.set(None);
        let timeout = Timeout::new(DURATION_MS, move || setter.set(Some(text)));
        move || drop(timeout)
    });
    html! {
        <span class="visually-hidden" role="status" translate="no">
            if expired.as_ref() != Some(text) {
                { text.replace('`', "") }
            }
        </span>
    }
}
