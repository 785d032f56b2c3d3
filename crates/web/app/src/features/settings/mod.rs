//! The settings.

use yew::prelude::*;

#[function_component]
pub fn SettingsDialogs() -> Html {
    Html::default()
}
