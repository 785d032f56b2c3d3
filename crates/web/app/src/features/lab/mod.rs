//! The lab.

use yew::prelude::*;

#[function_component]
pub fn LabPage() -> Html {
    Html::default()
}
