//! The stage.

use yew::prelude::*;

#[function_component]
pub fn Stage() -> Html {
    Html::default()
}

#[function_component]
pub fn StageDialogs() -> Html {
    Html::default()
}
