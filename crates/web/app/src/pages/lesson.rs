//! A lesson or a challenge beside its cluster.

use app_logic::features::challenges::shows_challenge;
use yew::prelude::*;

use super::cluster_area::ClusterArea;
use crate::{
    features::{
        challenges::ChallengePanel,
        data::PinnedData,
        lessons::{LessonControls, LessonPanel},
        logs::Logs,
        side_panel::SidePanel,
        top_bar::TopBar,
    },
    hooks::{use_is_phone, use_selector},
};

#[function_component]
pub fn LessonPage() -> Html {
    let is_phone = use_is_phone();
    let is_challenge = *use_selector(shows_challenge);
    let aside = html! {
        if !is_phone {
            <div class="lesson-page__details">
                <div class="lesson-page__logs"><Logs /><PinnedData /></div>
                <SidePanel />
            </div>
        }
    };
    html! {
        <div class="lesson-page">
            <TopBar />
            <div class="lesson-page__text">
                if is_challenge {
                    <ChallengePanel />
                } else {
                    <LessonPanel />
                }
            </div>
            <ClusterArea {aside}><LessonControls /></ClusterArea>
            if is_phone {
                <SidePanel />
            }
        </div>
    }
}
