//! The lessons.

use yew::prelude::*;

#[function_component]
pub fn LessonPanel() -> Html {
    Html::default()
}

#[function_component]
pub fn LessonControls() -> Html {
    Html::default()
}

#[function_component]
pub fn LessonDialogs() -> Html {
    Html::default()
}
