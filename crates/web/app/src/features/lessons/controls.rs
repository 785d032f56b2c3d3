//! The playground's controls, for readers who want to leave the lesson's path.

use yew::prelude::*;

#[function_component]
pub fn LessonControls() -> Html {
    Html::default()
}
