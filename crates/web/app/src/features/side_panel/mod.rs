//! The side panel.

use yew::prelude::*;

#[function_component]
pub fn SidePanel() -> Html {
    Html::default()
}
