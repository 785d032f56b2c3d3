//! The embed.

use yew::prelude::*;

#[function_component]
pub fn FigurePage() -> Html {
    Html::default()
}
