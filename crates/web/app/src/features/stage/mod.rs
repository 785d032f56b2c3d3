//! The stage: the stores on their ring, the client, the scheduler and the messages between them.

mod actors;
mod backdrop;
mod canvas;
mod chips;
mod count;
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

use app_logic::{
    Msg,
    features::{
        map::StageMode,
        stage::{Scene, Selection},
    },
};
use yew::prelude::*;

pub use self::{
    actors::SCHEDULER_ID,
    description::StageDescription,
    menus::StageDialogs,
    prompt::ToolPrompt,
    store::{element_id as store_element_id, severity_class},
    view::StageView,
};
use crate::{
    features::map::RegionMap,
    hooks::{use_dispatch, use_selector},
};

/// The interactive stage of the displayed run: the ring or the region map.
#[component]
pub fn Stage() -> Html {
    let dispatch = use_dispatch();
    let onaction = use_callback((), move |msg: Msg, ()| dispatch.send(msg));
    match *use_selector(StageMode::shown) {
        StageMode::Ring => html! { <Ring {onaction} /> },
        StageMode::Map => html! { <RegionMap {onaction} /> },
    }
}

/// The stage of the displayed run, without a selection or any controls.
#[component]
pub fn StagePicture() -> Html {
    match *use_selector(StageMode::shown) {
        StageMode::Ring => html! { <Ring /> },
        StageMode::Map => html! { <RegionMap /> },
    }
}

#[derive(Properties, PartialEq)]
struct RingProps {
    #[prop_or_default]
    onaction: Option<Callback<Msg>>,
}

#[component]
fn Ring(RingProps { onaction }: &RingProps) -> Html {
    let scene: Rc<Scene> = use_selector(Scene::new);
    let is_interactive = onaction.is_some();
    let selection =
        use_selector(
            move |page| {
                if is_interactive { Selection::new(page) } else { Selection::default() }
            },
        );
    html! { <StageView id="stage" {scene} {selection} onaction={onaction.clone()} /> }
}
