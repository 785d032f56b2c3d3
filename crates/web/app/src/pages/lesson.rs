//! A lesson or a challenge beside its cluster.

use app_logic::features::{challenges::shows_challenge, lessons::shows_lesson};
use yew::prelude::*;

use super::cluster_area::ClusterArea;
use crate::{
    features::{
        challenges::ChallengePanel,
        data::PinnedData,
        lessons::{LessonControls, LessonPanel, StepViews},
        logs::Logs,
        side_panel::SidePanel,
        top_bar::TopBar,
    },
    hooks::{use_is_phone, use_selector},
};

#[component]
pub fn LessonPage() -> Html {
    let is_phone = use_is_phone();
    let is_challenge = *use_selector(shows_challenge);
    let is_lesson = *use_selector(shows_lesson);
    let aside = html! {
        if !is_phone {
            <div class="lesson-page__details">
                if is_lesson {
                    <StepViews />
                } else {
                    <div class="lesson-page__logs"><Logs /><PinnedData /></div>
                }
                <SidePanel />
            </div>
        } else if is_lesson {
            <StepViews />
        }
    };
    html! {
        <div class={classes!("lesson-page", is_lesson.then_some("lesson-page--steps"))}>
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
