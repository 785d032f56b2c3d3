//! The Raft logs of a region's replicas, side by side.

mod row;
mod table;

use app_logic::features::{logs::LogsView, steps::StepsMsg};
use i18n::key;
use ui::{IconButton, Menu, MenuItem};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

pub use self::table::LogsTable;

const OPTIONS_BUTTON_ID: &str = "logs-options";

#[derive(Debug, Properties, PartialEq)]
pub struct LogsProps {
    /// Shows only the term of each entry, and no heading.
    #[prop_or_default]
    pub compact: bool,
    #[prop_or(true)]
    pub heading: bool,
}

/// The logs of the displayed region.
#[component]
pub fn Logs(&LogsProps { compact, heading }: &LogsProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let logs = use_selector(LogsView::new);
    let is_menu_open = use_state(|| false);
    let terms_only = use_state(|| false);
    let shows_progress = use_state(|| false);
    let onopen = use_callback((), move |entry, ()| {
        dispatch.send(StepsMsg::OpenEntry(entry));
    });

    let toggle = |option: &UseStateHandle<bool>| {
        let option = option.clone();
        let is_menu_open = is_menu_open.clone();
        Callback::from(move |_| {
            is_menu_open.set(false);
            option.set(!*option);
        })
    };
    let onclose = {
        let is_menu_open = is_menu_open.clone();
        move |()| is_menu_open.set(false)
    };
    html! {
        <LogsTable id="logs" {logs} {onopen}
            compact={compact || *terms_only}
            heading={heading && !compact} shows_progress={*shows_progress}>
            <IconButton id={OPTIONS_BUTTON_ID} icon="chevron" label={t.t(key!("log-options"))}
                small=true test_id="logs-options"
                expanded={*is_menu_open} onclick={toggle(&is_menu_open)} />
            if *is_menu_open {
                <Menu label={t.t(key!("log-options"))} anchor={OPTIONS_BUTTON_ID} {onclose}>
                    <MenuItem test_id="logs-terms-only" checked={*terms_only}
                        onclick={toggle(&terms_only)}>
                        { t.t(key!("log-option-terms")) }
                    </MenuItem>
                    <MenuItem test_id="logs-progress" checked={*shows_progress}
                        onclick={toggle(&shows_progress)}>
                        { t.t(key!("log-option-progress")) }
                    </MenuItem>
                </Menu>
            }
        </LogsTable>
    }
}
