//! The operations.

use yew::prelude::*;

#[function_component]
pub fn Toolbar() -> Html {
    Html::default()
}

#[function_component]
pub fn OperationDialogs() -> Html {
    Html::default()
}
