//! The commands for the shown region, and the list of all regions.

use app_logic::{
    Msg, commands,
    features::regions::{RegionMsg, RegionSummary, describe_range},
    text::format::format_size,
};
use i18n::{key, message};
use ui::{Menu, MenuItem, MenuSeparator};
use yew::prelude::*;

use crate::{
    features::commands::CommandMenuItem,
    hooks::{use_dispatch, use_selector, use_translation},
};

#[function_component]
pub fn RegionMenu() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let regions = use_selector(RegionSummary::all);
    let size_limit = use_selector(|page| page.cluster().settings().region_max_bytes);

    let commands = commands::REGION_MENU_COMMANDS
        .iter()
        .map(|definition| html! { <CommandMenuItem command={definition.command()} /> });
    let items = regions.iter().map(|summary| {
        let region = &summary.region;
        html! {
            <MenuItem
                key={region.id.get()}
                checked={Some(summary.is_shown)}
                test_id={format!("menu-region-{}", region.id.get())}
                onclick={dispatch.on(RegionMsg::Show(region.id))}
            >
                <b>{ region.id.to_string() }</b>
                { " " }{ t.translate(&describe_range(region)) }
                <span class="region-menu__facts">
                    { t.translate(&summary.status.describe()) }{ " · " }
                    { t.t(message!("regions-epoch", epoch = region.epoch.to_string())) }
                    if let Some(size) = summary.size {
                        { " · " }{ format_size(size) }
                    }
                </span>
            </MenuItem>
        }
    });

    html! {
        <Menu
            label={t.t(key!("regions-menu"))}
            anchor={if regions.len() > 1 { "region-menu" } else { "tool-more" }}
            onclose={dispatch.on(Msg::Close)}
        >
            { for commands }
            <MenuSeparator />
            { for items }
            if *size_limit > 0 {
                <p class="region-menu__note">
                    { t.t(message!("regions-size-limit", size = format_size(*size_limit))) }
                </p>
            }
        </Menu>
    }
}
