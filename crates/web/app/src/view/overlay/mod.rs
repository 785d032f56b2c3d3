//! Overlays: banners, menus, dialogs and the blocking screen.

pub mod banner;
pub mod blocking_screen;
pub mod confirm;
pub mod dialog;
pub mod link;
pub mod menu;
pub mod message;
pub mod new_cluster;
pub mod region;
pub mod setting;
pub mod settings;
pub mod share;
pub mod shortcuts;
pub mod until;
pub mod workload;

use yew::prelude::*;

use crate::{
    state::page::Overlay,
    update::Msg,
    view::{context::ViewContext, finder, lesson, search},
};

/// Renders the open dialog or menu. The cluster menu is rendered next to its button instead.
pub fn render_overlay(cx: ViewContext<'_>) -> Html {
    let content = match &cx.state.overlay {
        // These menus are normally anchored to the key space header, which embeds do not have.
        Some(Overlay::RegionMenu) if cx.state.setup.embed => region::render_menu(cx),
        Some(Overlay::SchedulerMenu) if cx.state.setup.embed => menu::render_scheduler_menu(cx),
        Some(Overlay::MembershipMenu) if cx.state.setup.embed => region::render_membership_menu(cx),
        None
        | Some(
            Overlay::ClusterMenu
            | Overlay::RegionMenu
            | Overlay::MembershipMenu
            | Overlay::SchedulerMenu
            | Overlay::UntilMenu,
        ) => {
            return render_backdrop(cx);
        }
        Some(Overlay::Confirm(command)) => confirm::render_confirmation(cx, *command),
        Some(Overlay::StoreMenu(store, x, y)) => menu::render_store_menu(cx, *store, *x, *y),
        Some(Overlay::LinkMenu(links, x, y)) => link::render_menu(cx, *links, (*x, *y)),
        Some(Overlay::MessageMenu(picked)) => message::render_menu(cx, *picked),
        Some(Overlay::Split) => region::render_split_form(cx),
        Some(Overlay::Workload) => workload::render_dialog(cx),
        Some(Overlay::NewCluster) => new_cluster::render_dialog(cx),
        Some(Overlay::Settings) => settings::render_dialog(cx),
        Some(Overlay::Share) => share::render_dialog(cx),
        Some(Overlay::Shortcuts) => shortcuts::render_dialog(cx),
        Some(Overlay::Finder) => finder::render_finder(cx),
        Some(Overlay::Lessons) => lesson::render_lesson_list(cx),
        Some(Overlay::Search) => search::render_dialog(cx),
    };
    html! { <>{ render_backdrop(cx) }{ content }</> }
}

/// Renders the backdrop, which closes the dialog or menu when clicked.
fn render_backdrop(cx: ViewContext<'_>) -> Html {
    let class = match &cx.state.overlay {
        None => return Html::default(),
        Some(
            Overlay::ClusterMenu
            | Overlay::RegionMenu
            | Overlay::MembershipMenu
            | Overlay::SchedulerMenu
            | Overlay::UntilMenu
            | Overlay::StoreMenu(..)
            | Overlay::LinkMenu(..)
            | Overlay::MessageMenu(_),
        ) if !cx.state.window.small => "shade",
        Some(_) => "shade is-dark",
    };
    html! { <div class={class} onclick={cx.on(Msg::Close)}></div> }
}
