//! The playback.

use yew::prelude::*;

#[function_component]
pub fn PlaybackBar() -> Html {
    Html::default()
}

#[function_component]
pub fn PlaybackDialogs() -> Html {
    Html::default()
}

#[function_component]
pub fn RunHeading() -> Html {
    Html::default()
}
