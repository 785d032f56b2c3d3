//! The contents of the menus of operations, and the prompt that confirms a command.

use i18n::message;

use crate::{
    Page,
    commands::{
        ADD_STORE, CANCEL_OPERATOR, CHANGE_VOTERS, Command, Definition, MERGE, RESET, WORKLOAD,
    },
    features::{
        client::situations::reset_prompt_key, operations::commands::quorum_warning::quorum_warning,
    },
    text::Message,
};

/// The operations that have no button in the toolbar.
pub static MORE_OPERATIONS: &[&Definition] = &[&WORKLOAD, &MERGE, &CANCEL_OPERATOR];

/// The commands below the list of stores in the membership menu.
pub static MEMBERSHIP_MENU_COMMANDS: &[&Definition] = &[&CHANGE_VOTERS, &ADD_STORE];

/// Describes what confirming `command` destroys.
#[must_use]
pub fn confirmation_prompt(page: &Page, command: Command) -> Message {
    if let Some(warning) = quorum_warning(&page.session, command) {
        return warning;
    }
    let key = if command == RESET.command() {
        reset_prompt_key(&page.session)
    } else {
        let view = command.view(page);
        view.question.unwrap_or(view.label)
    };
    let store = command.store().map(|store| store.to_string());
    message!(key, store = store.unwrap_or_default())
}
