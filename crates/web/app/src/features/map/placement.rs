//! The menu of an empty cell.

use app_logic::{Msg, commands, features::map::ReplicaMove};
use i18n::message;
use types::id::{RegionId, StoreId};
use ui::{Menu, MenuItem};
use yew::prelude::*;

use super::cell::element_id;
use crate::{
    features::commands::CommandMenuItem,
    hooks::{use_dispatch, use_selector, use_translation},
};

#[derive(Properties, PartialEq)]
pub struct PlacementMenuProps {
    pub region: RegionId,
    pub store: StoreId,
}

/// Adds a replica on a store, or moves one there.
#[component]
pub fn PlacementMenu(&PlacementMenuProps { region, store }: &PlacementMenuProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let shown = use_selector(|page| page.cluster().region().map(|shown| shown.id));
    let moves = use_selector(move |page| ReplicaMove::all_to(page, store));
    // The commands act on the displayed region, which follows the click with the next frame.
    if *shown != Some(region) {
        return Html::default();
    }
    let title =
        t.t(message!("map-no-replica", region = region.to_string(), store = store.to_string()));
    let items = moves.iter().map(|ReplicaMove { from, action }| {
        let onclick = action.clone().map(|action| dispatch.on(Msg::Act(action)));
        html! {
            <MenuItem icon="move" test_id={format!("menu-move-from-{}", from.get())}
                disabled_reason={action.as_ref().err().map(|reason| t.t(reason.key()))}
                onclick={onclick.unwrap_or_default()}>
                { t.t(message!("map-move-here", store = from.to_string())) }
            </MenuItem>
        }
    });
    html! {
        <Menu label={title.clone()} anchor={element_id(store)} onclose={dispatch.on(Msg::Close)}>
            <p class="stage-menu__heading"><b>{ title }</b></p>
            { for items }
            <CommandMenuItem command={commands::ADD_PEER.on(store)} />
        </Menu>
    }
}
