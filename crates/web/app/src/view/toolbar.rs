//! The row above the stage: the toolbar with the main operations, and the key space.

use yew::prelude::*;

use crate::{
    commands::{self, Command},
    state::page::{Overlay, Tool},
    view::{command_buttons, context::ViewContext, overlay::region},
};

/// Renders the toolbar with `key_space` beside it, or below it in a narrow window.
pub fn render_toolbar(cx: ViewContext<'_>, key_space: Html) -> Html {
    let tool = cx.state.stage.partition.tool;
    let has_menu = cx.state.overlay == Some(Overlay::MembershipMenu);
    let button = |command: Command| {
        let on = match tool {
            _ if command == commands::MEMBERSHIP.command() => has_menu || tool == Tool::Voters,
            Tool::Partition => command == commands::PARTITION.command(),
            Tool::Select | Tool::Voters => false,
        };
        command_buttons::operation_button(cx, command, on)
    };
    html! {
        <section class="workbar" aria-label={cx.t("tools-label")}>
            <div class="toolbar" data-testid="toolbar">
                { for cx.state.toolbar_commands().into_iter().map(button) }
            </div>
            if has_menu && !cx.state.setup.embed { { region::render_membership_menu(cx) } }
            { key_space }
        </section>
    }
}
