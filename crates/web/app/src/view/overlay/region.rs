//! The menus for the shown region, and the form for splitting that region.

use types::{
    frame::{RegionFrame, StoreFrame},
    id::{RegionId, StoreId},
};
use yew::prelude::*;

use crate::{
    commands,
    state::page::Overlay,
    update::{Msg, RegionMsg},
    view::{
        button::button,
        command_buttons,
        context::{ViewContext, bool_attr},
        overlay::{
            dialog,
            menu::{menu_item, menu_item_with_control},
        },
        ruler::{format_key_range, is_leader_alive},
        select::Select,
    },
};

/// Renders the menu for the shown region, which also lists all regions.
pub fn render_menu(cx: ViewContext<'_>) -> Html {
    let Some(frame) = &cx.state.frame else {
        return Html::default();
    };
    let shown = frame.region.id;
    html! {
        <div class="menu hang" role="dialog" data-testid="menu" aria-label={shown.to_string()}>
            <div class="mn-head">
                <b>{ shown.to_string() }</b>
                <span>{ format_key_range(cx, &frame.region) }</span>
                <span class="spacer"></span>
                <span class="mut">{ frame.region.epoch.to_string() }</span>
            </div>
            <div class="mn-regions">
                { for frame.regions.iter().map(|one| render_region_entry(cx, shown, one)) }
            </div>
            <hr />
            { command_buttons::global_menu_entries(cx, commands::REGION_COMMANDS) }
            if frame.scheduler.is_some()
                && (cx.state.setup.embed || !cx.state.should_show_scheduler()) {
                <hr />
                { menu_item(cx, "scheduler-menu", "settings", cx.t("scheduler-menu"), "",
                    Some(Msg::Open(Overlay::SchedulerMenu)), "") }
            }
        </div>
    }
}

/// Renders the menu that adds or removes the peer on each store, or starts a joint change.
pub fn render_membership_menu(cx: ViewContext<'_>) -> Html {
    let entry = |store: StoreId| {
        let command = match cx.state.is_member(store) {
            true => &commands::REMOVE_PEER,
            false => &commands::ADD_PEER,
        };
        command_buttons::render_menu_entry(cx, command.on(store), Some(store))
    };
    let others = [&commands::CHANGE_VOTERS, &commands::ADD_STORE];
    html! {
        <div class="menu hang" role="dialog" data-testid="menu"
            aria-label={cx.t(commands::MEMBERSHIP.label)}>
            { for cx.state.stores().into_iter().map(entry) }
            <hr />
            { command_buttons::global_menu_entries(cx, &others) }
        </div>
    }
}

fn render_region_entry(cx: ViewContext<'_>, shown: RegionId, item: &RegionFrame) -> Html {
    let id = item.region.id;
    let on = id == shown;
    html! {
        <button type="button" class={classes!("mi", "mi-region", cx.state.region_class(id))}
            aria-pressed={bool_attr(on)} data-first={on.then_some("")}
            data-testid="menu-region" data-region={id.get().to_string()}
            onclick={cx.on(RegionMsg::Show(id))}>
            <i></i>
            <span>
                <b>{ id.to_string() }</b>{ " " }<code>{ format_key_range(cx, &item.region) }</code>
            </span>
            if let Some(leader) = item.leader.filter(|leader| is_leader_alive(cx, *leader)) {
                <span class="mut">{ leader.to_string() }</span>
            }
        </button>
    }
}

/// Renders the entries of a store's menu that act on the shown region.
pub fn store_menu_entries(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let Some(region) = cx.state.region() else {
        return Html::default();
    };
    let id = store.id;
    let is_member = region.peer_on(id).is_some();
    let commands = command_buttons::peer_commands(region, id).into_iter();
    html! {
        <>
            <p class={classes!("mn-part", cx.state.region_class(region.id))}>
                { cx.tr("region-here", [("region", region.id.to_string().into())]) }
            </p>
            { for commands.map(|command| command_buttons::applicable_menu_entry(cx, command)) }
            if is_member { { render_move_peer_dropdown(cx, id) } }
        </>
    }
}

/// Renders a dropdown for moving the peer on store `from` to another store.
fn render_move_peer_dropdown(cx: ViewContext<'_>, from: StoreId) -> Html {
    let command = commands::MOVE_PEER.on(from);
    if cx.state.availability(command).is_err() {
        return command_buttons::menu_entry(cx, command);
    }
    let goal = |to| Some((to, cx.state.move_peer_action(from, to).ok()?));
    let goals: Vec<_> = cx.state.stores().into_iter().filter_map(goal).collect();
    let label = cx.t("region-move");
    let option = |(to, _): &(StoreId, _)| {
        html! { <option value={to.get().to_string()}>{ to.to_string() }</option> }
    };
    let options: Html = goals.iter().map(option).collect();
    let chosen = cx.on_change(move |text| {
        let is_chosen = |(to, _): &&(StoreId, _)| to.get().to_string() == text;
        match goals.iter().find(is_chosen) {
            Some((_, action)) => Msg::Act(action.clone()),
            _ => Msg::Close,
        }
    });
    let list = html! {
        <Select id="menu-move-peer" value="" label={label.clone()} onchange={chosen}>
            <option value="">{ "…" }</option>
            { options }
        </Select>
    };
    menu_item_with_control(commands::MOVE_PEER.icon, label, list)
}

/// Renders the form that asks for the key at which to split the region.
pub fn render_split_form(cx: ViewContext<'_>) -> Html {
    let Some(region) = cx.state.region() else {
        return Html::default();
    };
    let key = cx.state.split_form_key();
    let refused = cx.state.split_action(&key).err();
    let title = cx.tr("split-title", [("region", region.id.to_string().into())]);
    let content = html! {
        <form class="dg-body" onsubmit={cx.on_submit(RegionMsg::Split)} autocomplete="off">
            <p>{ cx.tr("split-explained", [("range", format_key_range(cx, region).into())]) }</p>
            <div class="dg-act">
                <input type="text" class="in" data-testid="split-key" data-first=""
                    spellcheck="false" autocapitalize="off"
                    placeholder={key} aria-label={cx.t("split-key-hint")}
                    value={cx.state.dialogs.forms.split_key.clone()}
                    oninput={cx.on_input(RegionMsg::TypeKey)} />
                <button type="submit" class="btn primary" data-testid="split-apply"
                    aria-disabled={bool_attr(refused.is_some())}>{ cx.t("split-apply") }</button>
                if cx.state.split_action("").is_ok() {
                    { button(cx, "btn", "split-half", "", "split-half",
                        RegionMsg::SplitAt(String::new())) }
                }
            </div>
            if let Some(why) = refused {
                <p class="cl-error" role="alert" data-testid="split-error">
                    { cx.t(why.key()) }
                </p>
            }
        </form>
    };
    dialog::render_modal(cx, "split", title, content)
}
