//! The confirmation dialog for destructive commands.

use yew::prelude::*;

use super::dialog;
use crate::{
    commands::{self, Command},
    update::Msg,
    view::context::ViewContext,
};

/// Renders the dialog that asks the user to confirm `command`.
pub fn render_confirmation(cx: ViewContext<'_>, command: Command) -> Html {
    let view = cx.state.command(command);
    let store = command.store().map(|store| store.to_string());
    let question = match command == commands::RESET.command() {
        true => cx.state.reset_prompt_key(),
        false => view.question.unwrap_or_default(),
    };
    let text = match cx.state.quorum_warning(command) {
        Some(warning) => cx.format(&warning),
        None => cx.tr(question, [("store", store.unwrap_or_default().into())]),
    };
    // Strip the trailing ellipsis, which marks a command that opens a dialog.
    let label = cx.t(view.label).trim_end_matches('…').to_owned();
    let class = match command {
        Command::Global(definition) if std::ptr::eq(definition, &commands::USE_REAL_DISKS) => {
            "btn primary"
        }
        _ => "btn danger-solid",
    };
    let content = html! {
        <div class="dg-body">
            <p>{ text }</p>
            <div class="dg-act">
                <button type="button" {class} data-testid="confirm-yes"
                    onclick={cx.on(Msg::Confirm(command))}>{ label.clone() }</button>
                <button type="button" class="btn" data-testid="confirm-no" data-first=""
                    onclick={cx.on(Msg::Close)}>{ cx.t("partition-cancel") }</button>
            </div>
        </div>
    };
    dialog::render_modal(cx, "sure", label, content)
}
