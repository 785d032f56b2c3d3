//! The stage: the stores on their ring, the client, the scheduler and the messages between them.

mod actors;
mod backdrop;
mod canvas;
mod description;
mod joint;
mod legend;
mod link_menu;
mod links;
mod menus;
mod message_menu;
mod messages;
mod painter;
mod partition_line;
mod prompt;
mod store;
mod view;

use std::rc::Rc;

use app_logic::features::stage::{Scene, Selection};
use yew::prelude::*;

pub use self::{description::StageDescription, menus::StageDialogs, view::StageView};
use crate::hooks::{use_dispatch, use_selector};

/// The interactive stage of the displayed run.
#[function_component]
pub fn Stage() -> Html {
    let dispatch = use_dispatch();
    let onaction = use_callback((), move |msg: app_logic::Msg, ()| dispatch.send(msg));
    let scene: Rc<Scene> = use_selector(Scene::new);
    let selection = use_selector(Selection::new);
    html! { <StageView id="stage" {scene} {selection} {onaction} /> }
}

/// The stage of the displayed run, without a selection or any controls.
#[function_component]
pub fn StagePicture() -> Html {
    let scene: Rc<Scene> = use_selector(Scene::new);
    html! { <StageView id="stage" {scene} /> }
}
