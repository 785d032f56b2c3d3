//! A lesson beside its cluster.

use yew::prelude::*;

use super::cluster_area::ClusterArea;
use crate::{
    features::{
        lessons::{LessonControls, LessonPanel},
        top_bar::TopBar,
    },
    hooks::use_is_phone,
};

#[function_component]
pub fn LessonPage() -> Html {
    let is_phone = use_is_phone();
    html! {
        <div class="lesson-page">
            <TopBar />
            <div class="lesson-page__text"><LessonPanel /></div>
            <ClusterArea shows_logs={!is_phone}><LessonControls /></ClusterArea>
        </div>
    }
}
