//! Lessons, course tests, and the lists from which the user opens them and the scenarios.

mod controls;
mod course_test;
mod lesson_list;
mod panel;
mod question;
mod rich_text;
mod scenario_list;
mod tasks;

use app_logic::Overlay;
use yew::prelude::*;

pub use self::{controls::LessonControls, panel::LessonPanel, rich_text::RichText};
use self::{lesson_list::LessonList, scenario_list::ScenarioList};
use crate::hooks::use_selector;

/// The list of lessons or of scenarios, while one of them is open.
#[function_component]
pub fn LessonDialogs() -> Html {
    match *use_selector(|model| model.session.overlay.clone()) {
        Some(Overlay::Lessons) => html! { <LessonList /> },
        Some(Overlay::Scenarios) => html! { <ScenarioList /> },
        _ => Html::default(),
    }
}
