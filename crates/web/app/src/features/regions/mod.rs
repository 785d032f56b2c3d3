//! The regions.

use yew::prelude::*;

#[function_component]
pub fn RegionBar() -> Html {
    Html::default()
}
