//! The menus of the things on the stage.

use app_logic::{
    Msg, Overlay,
    commands::{self, DisabledReason},
    features::{
        operations::commands::region::move_peer_action,
        stage::{Scene, StoreScene},
    },
};
use frames::permission::Permission;
use i18n::{key, message};
use types::id::StoreId;
use ui::{Menu, MenuGroup, MenuItem, MenuSeparator};
use yew::prelude::*;

use super::{actors::SCHEDULER_ID, link_menu::LinkMenu, message_menu::MessageMenu, store};
use crate::{
    features::{bugs::BugSelect, commands::CommandMenuItem, map::PlacementMenu},
    hooks::{use_dispatch, use_selector, use_translation},
};

/// The open menu of a store, a message, a link or the scheduler.
#[component]
pub fn StageDialogs() -> Html {
    match *use_selector(|page| page.overlay.clone()) {
        Some(Overlay::StoreMenu(store)) => html! { <StoreMenu {store} /> },
        Some(Overlay::MessageMenu(message)) => html! { <MessageMenu {message} /> },
        Some(Overlay::LinkMenu(links)) => html! { <LinkMenu {links} /> },
        Some(Overlay::PlacementMenu { region, store }) => {
            html! { <PlacementMenu {region} {store} /> }
        }
        Some(Overlay::SchedulerMenu) => html! { <SchedulerMenu /> },
        _ => Html::default(),
    }
}

#[derive(Properties, PartialEq)]
struct StoreProps {
    store: StoreId,
}

#[component]
fn StoreMenu(&StoreProps { store }: &StoreProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let title = use_selector(move |page| {
        Scene::new(page).stores.iter().find(|shown| shown.id == store).map(StoreScene::title_key)
    });
    let region = use_selector(|page| page.cluster().region().map(|region| region.id));
    let is_member = *use_selector(move |page| page.cluster().is_member(store));
    let can_inject_bugs = *use_selector(|page| {
        page.session.address.allows(Permission::Bugs) && !page.bugs.is_guessing(&page.session)
    });
    let groups = use_selector(move |page| {
        let is_offered = |command: &&'static commands::StoreCommand| {
            !command.on(store).availability(page).is_err_and(DisabledReason::hides_command)
        };
        commands::STORE_GROUPS.map(|group| group.commands.iter().any(is_offered))
    });
    let groups = commands::STORE_GROUPS.iter().zip(*groups).filter(|(_, is_offered)| *is_offered);
    let peer_commands =
        if is_member { commands::PEER_COMMANDS } else { commands::NO_PEER_COMMANDS };
    let items = |commands: &[&'static commands::StoreCommand]| -> Html {
        commands
            .iter()
            .map(|one| html! { <CommandMenuItem command={one.on(store)} hide_inapplicable=true /> })
            .collect()
    };

    html! {
        <Menu label={store.to_string()} anchor={store::element_id(store)}
            onclose={dispatch.on(Msg::Close)}>
            <p class="stage-menu__heading">
                <b>{ store.to_string() }</b>
                if let Some(key) = *title { <span class="muted">{ t.t(key) }</span> }
            </p>
            { items(commands::COMMON_COMMANDS) }
            if let Some(region) = *region {
                <MenuSeparator />
                <p class="stage-menu__text">
                    { t.t(message!("region-here", region = region.to_string())) }
                </p>
                { items(peer_commands) }
                if is_member { <MoveReplica {store} /> }
            }
            <MenuSeparator />
            { for groups.map(|(group, _)| html! {
                <MenuGroup label={t.t(group.label)} icon={group.icon}>
                    { items(group.commands) }
                </MenuGroup>
            }) }
            if can_inject_bugs {
                <MenuGroup label={t.t(key!("bugs-label"))} icon="shield">
                    <BugSelect {store} test_id="menu-rules" />
                </MenuGroup>
            }
        </Menu>
    }
}

/// Lists the stores to which this store's replica can move.
#[component]
fn MoveReplica(&StoreProps { store }: &StoreProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let command = commands::MOVE_PEER.on(store);
    let moves = use_selector(move |page| {
        let stores =
            command.availability(page).map(|_| page.cluster().stores()).unwrap_or_default();
        stores
            .into_iter()
            .filter_map(|to| Some((to, move_peer_action(page.cluster(), store, to).ok()?)))
            .collect::<Vec<_>>()
    });
    if moves.is_empty() {
        return html! { <CommandMenuItem {command} /> };
    }
    html! {
        <MenuGroup label={t.t(key!("region-move"))} icon={commands::MOVE_PEER.icon}
            test_id="menu-move-peer">
            { for moves.iter().map(|(to, action)| html! {
                <MenuItem test_id={format!("menu-move-peer-{}", to.get())}
                    onclick={dispatch.on(Msg::Act(action.clone()))}>
                    { to.to_string() }
                </MenuItem>
            }) }
        </MenuGroup>
    }
}

#[component]
fn SchedulerMenu() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <Menu label={t.t(key!("scheduler-title"))} anchor={SCHEDULER_ID}
            onclose={dispatch.on(Msg::Close)}>
            <p class="stage-menu__heading"><b>{ t.t(key!("scheduler-title")) }</b></p>
            { for commands::SCHEDULER_COMMANDS.iter().map(|one| html! {
                <CommandMenuItem command={one.command()} />
            }) }
        </Menu>
    }
}
