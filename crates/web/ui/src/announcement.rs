//! What a screen reader says without being asked.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

/// How long the text waits, in milliseconds. It often comes with a large change to the page, and
/// Orca drops events that arrive in a flood.
const DELAY_MS: u32 = 400;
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
#[component]
pub fn Announcement(AnnouncementProps { text }: &AnnouncementProps) -> Html {
    let spoken = use_state_eq(String::new);
    let setter = spoken.setter();
    use_effect_with(text.replace('`', ""), move |text| {
        let set_after = |ms, text| {
            let setter = setter.clone();
            Timeout::new(ms, move || setter.set(text))
        };
        setter.set(String::new());
        let show = set_after(DELAY_MS, text.clone());
        let withdraw = set_after(DELAY_MS + DURATION_MS, String::new());
        move || drop((show, withdraw))
    });
    html! {
        <span class="visually-hidden" role="status" translate="no">{ spoken.as_str() }</span>
    }
}
