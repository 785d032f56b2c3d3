//! The presenter.

use yew::prelude::*;

#[function_component]
pub fn PresenterPage() -> Html {
    Html::default()
}
