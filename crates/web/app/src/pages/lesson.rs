//! A lesson beside its cluster.

use yew::prelude::*;

use super::cluster_area::ClusterArea;
use crate::{
    features::{
        lessons::{LessonControls, LessonPanel},
        logs::Logs,
        side_panel::SidePanel,
        top_bar::TopBar,
    },
    hooks::use_is_phone,
};

#[function_component]
pub fn LessonPage() -> Html {
    let is_phone = use_is_phone();
    let aside = html! {
        if !is_phone {
            <div class="lesson-page__details">
                <div class="lesson-page__logs"><Logs /></div>
                <SidePanel />
            </div>
        }
    };
    html! {
        <div class="lesson-page">
            <TopBar />
            <div class="lesson-page__text"><LessonPanel /></div>
            <ClusterArea {aside}><LessonControls /></ClusterArea>
            if is_phone {
                <SidePanel />
            }
        </div>
    }
}
