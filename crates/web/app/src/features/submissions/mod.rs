//! The submissions.

use yew::prelude::*;

#[function_component]
pub fn SubmissionsPage() -> Html {
    Html::default()
}
