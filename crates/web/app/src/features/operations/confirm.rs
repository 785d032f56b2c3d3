//! The confirmation of a destructive command, such as an unsafe recovery.

use app_logic::{
    Msg,
    commands::{self, Command},
};
use i18n::key;
use yew::prelude::*;

use crate::{
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, Dialog, Variant},
};

#[derive(Properties, PartialEq)]
pub(super) struct ConfirmDialogProps {
    pub(super) command: Command,
}

#[function_component]
pub(super) fn ConfirmDialog(&ConfirmDialogProps { command }: &ConfirmDialogProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let label = use_selector(move |page| command.view(page).label);
    let prompt = use_selector(move |page| commands::confirmation_prompt(page, command));

    // An ellipsis marks a command that opens a dialog, which this one already has.
    let title = t.t(*label).trim_end_matches('…').to_owned();
    let keeps_data = command == commands::USE_REAL_DISKS.command();

    html! {
        <Dialog title={title.clone()} test_id="sure" onclose={dispatch.on(Msg::Close)}>
            <p>{ t.translate(&prompt) }</p>
            <div class="confirm__actions">
                <Button autofocus=true test_id="confirm-no" onclick={dispatch.on(Msg::Close)}>
                    { t.t(key!("confirm-cancel")) }
                </Button>
                <Button
                    variant={if keeps_data { Variant::Primary } else { Variant::Danger }}
                    test_id="confirm-yes"
                    onclick={dispatch.on(Msg::Confirm(command))}
                >
                    { title }
                </Button>
            </div>
        </Dialog>
    }
}
