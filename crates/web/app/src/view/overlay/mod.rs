//! Everything above the page: banners, menus, dialogs and the blocking screen.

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
    view::{context::ViewContext, finder, lesson, own_log, search},
};

/// The dialog or menu that is open. The cluster's menu is not rendered here, but at its button.
pub fn overlay(cx: ViewContext<'_>) -> Html {
    let content = match &cx.state.overlay {
        // An embed has no key space to which these menus could be attached.
        Some(Overlay::RegionMenu) if cx.state.setup.embed => region::menu(cx),
        Some(Overlay::SchedulerMenu) if cx.state.setup.embed => menu::scheduler(cx),
        None
        | Some(
            Overlay::ClusterMenu
            | Overlay::RegionMenu
            | Overlay::SchedulerMenu
            | Overlay::UntilMenu,
        ) => {
            return render_backdrop(cx);
        }
        Some(Overlay::Confirm(command)) => confirm::confirm(cx, *command),
        Some(Overlay::StoreMenu(store, x, y)) => menu::store(cx, *store, *x, *y),
        Some(Overlay::LinkMenu(links, x, y)) => link::menu(cx, *links, (*x, *y)),
        Some(Overlay::MessageMenu(picked)) => message::menu(cx, *picked),
        Some(Overlay::Split) => region::split(cx),
        Some(Overlay::Workload) => workload::workload(cx),
        Some(Overlay::NewCluster) => new_cluster::new_cluster(cx),
        Some(Overlay::Settings) => settings::settings(cx),
        Some(Overlay::Share) => share::share(cx),
        Some(Overlay::Shortcuts) => shortcuts::shortcuts(cx),
        Some(Overlay::Finder) => finder::finder(cx),
        Some(Overlay::OwnLog) => own_log::own_log(cx),
        Some(Overlay::Lessons) => lesson::list(cx),
        Some(Overlay::Search) => search::search(cx),
    };
    html! { <>{ render_backdrop(cx) }{ content }</> }
}

/// Closes the dialog or menu when the user clicks outside it.
fn render_backdrop(cx: ViewContext<'_>) -> Html {
    let class = match &cx.state.overlay {
        None => return Html::default(),
        Some(
            Overlay::ClusterMenu
            | Overlay::RegionMenu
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
