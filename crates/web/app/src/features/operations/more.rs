//! The menu with every operation that has no button in the toolbar.

use app_logic::{
    Msg,
    commands::{self, Definition},
    features::operations::Operation,
};
use i18n::key;
use ui::{Menu, MenuGroup, MenuItem};
use yew::prelude::*;

use super::toolbar::MORE_ID;
use crate::{
    features::commands::CommandMenuItem,
    hooks::{use_dispatch, use_selector, use_translation},
};

#[derive(Properties, PartialEq)]
pub(super) struct MoreMenuProps {
    /// The operations that do not fit into the toolbar.
    pub(super) overflow: Vec<Operation>,
}

#[component]
pub(super) fn MoreMenu(MoreMenuProps { overflow }: &MoreMenuProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_partitioned = use_selector(|page| page.cluster().is_partitioned());
    let has_scheduler = use_selector(|page| page.cluster().scheduler_status().is_some());

    let overflow = overflow.iter().map(|operation| {
        let reason = operation.action.as_ref().err();
        html! {
            <MenuItem
                icon={operation.icon}
                disabled_reason={reason.map(|reason| AttrValue::from(t.t(reason.key())))}
                test_id={format!("menu-{}", operation.id)}
                onclick={operation.action.clone().map(|msg| dispatch.on(msg)).unwrap_or_default()}
            >
                { t.t(operation.label) }
            </MenuItem>
        }
    });

    html! {
        <Menu label={t.t(key!("operations-more"))} anchor={MORE_ID}
            onclose={dispatch.on(Msg::Close)}>
            { for overflow }
            if *is_partitioned {
                <CommandMenuItem command={commands::PARTITION.command()} />
            }
            <CommandItems commands={commands::MORE_OPERATIONS} />
            if *has_scheduler {
                <MenuGroup icon="balance" label={t.t(key!("scheduler-title"))}>
                    <CommandItems commands={commands::SCHEDULER_COMMANDS} />
                </MenuGroup>
            }
        </Menu>
    }
}

#[derive(Properties)]
struct CommandItemsProps {
    commands: &'static [&'static Definition],
}

impl PartialEq for CommandItemsProps {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.commands, other.commands)
    }
}

/// A menu item for each command.
#[component]
fn CommandItems(props: &CommandItemsProps) -> Html {
    props
        .commands
        .iter()
        .map(|definition| html! { <CommandMenuItem command={definition.command()} /> })
        .collect()
}
