//! Observes CSS media queries.

use gloo_events::EventListener;
use yew::prelude::*;

use crate::browser;

/// The windows that get the phone layout. The stylesheets use the same query.
const PHONE_QUERY: &str = "(max-width: 760px)";
/// Matches if the user has asked their system for less motion.
pub const REDUCED_MOTION_QUERY: &str = "(prefers-reduced-motion: reduce)";

/// Returns whether `query` matches, and renders the component again when that changes.
#[hook]
pub fn use_media_query(query: &str) -> bool {
    let trigger = use_force_update();
    let list =
        use_memo(query.to_owned(), |query| browser::window().match_media(query).ok().flatten());
    use_effect_with(Option::clone(&list), move |list| {
        let listener = list
            .as_ref()
            .map(|list| EventListener::new(list, "change", move |_| trigger.force_update()));
        move || drop(listener)
    });
    Option::as_ref(&list).is_some_and(web_sys::MediaQueryList::matches)
}

/// Returns whether the page uses the phone layout.
#[hook]
pub fn use_is_phone() -> bool {
    use_media_query(PHONE_QUERY)
}

/// Returns whether the user has asked their system for less motion.
#[hook]
pub fn use_reduced_motion() -> bool {
    use_media_query(REDUCED_MOTION_QUERY)
}

/// Returns the device pixel ratio, which changes when the window moves to another screen.
#[hook]
pub fn use_pixel_ratio() -> f64 {
    let ratio = browser::window().device_pixel_ratio();
    use_media_query(&format!("(resolution: {ratio}dppx)"));
    ratio
}
