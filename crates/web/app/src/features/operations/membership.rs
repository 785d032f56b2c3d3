//! The menu that adds and removes members of the shown region.

use app_logic::{
    Msg, commands,
    features::operations::{Member, Membership},
};
use i18n::{key, message};
use ui::{Icon, Menu, MenuItem, MenuSeparator};
use yew::prelude::*;

use crate::{
    features::commands::CommandMenuItem,
    hooks::{use_dispatch, use_selector, use_translation},
};

#[component]
pub(super) fn MembershipMenu() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let members = use_selector(Member::all);

    html! {
        <Menu
            label={t.t(commands::MEMBERSHIP.label)}
            anchor="tool-membership"
            onclose={dispatch.on(Msg::Close)}
        >
            <p class="members__intro">{ t.t(key!("members-intro")) }</p>
            { for members.iter().map(|&member| html! { <MemberItem {member} /> }) }
            <MenuSeparator />
            { for commands::MEMBERSHIP_MENU_COMMANDS.iter().map(|definition| html! {
                <CommandMenuItem command={definition.command()} />
            }) }
        </Menu>
    }
}

#[derive(Properties, PartialEq)]
struct MemberItemProps {
    member: Member,
}

#[component]
fn MemberItem(&MemberItemProps { member }: &MemberItemProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();

    let is_member = member.membership != Membership::None;
    let is_leader = member.membership == Membership::Leader;
    let label = if is_member { key!("members-remove") } else { key!("members-add") };

    html! {
        <MenuItem
            icon={if is_member { "minus" } else { "plus" }}
            disabled_reason={member.disabled.map(|reason| AttrValue::from(t.t(reason.key())))}
            test_id={format!("menu-{}-{}", member.command.id(), member.store)}
            onclick={dispatch.on(Msg::Run(member.command))}
        >
            { t.t(message!(label, store = member.store.to_string())) }
            <span class={classes!("members__role", is_leader.then_some("members__role--leader"))}>
                if is_leader {
                    <Icon name="crown" />
                }
                { t.t(member.membership.key()) }
            </span>
        </MenuItem>
    }
}
