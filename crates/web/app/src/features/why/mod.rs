//! The why.

use yew::prelude::*;

#[function_component]
pub fn WhyDialog() -> Html {
    Html::default()
}

#[derive(Properties, PartialEq)]
pub struct WhyButtonProps {
    pub topic: types::frame::WhyTopic,
}

#[function_component]
pub fn WhyButton(_: &WhyButtonProps) -> Html {
    Html::default()
}
