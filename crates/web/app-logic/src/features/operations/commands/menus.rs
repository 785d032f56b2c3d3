//! The contents of the toolbar's *More* menu, and the prompt that confirms a command.

use crate::{
    Model,
    commands::{
        ADD_STORE, CHANGE_VOTERS, Command, DETAILS, Definition, MERGE, RECOVER, REGION_MENU, RESET,
        SAVE_DISKS, SAVE_RECORDING, WORKLOAD,
    },
    features::operations::commands::recovery::quorum_warning,
    text::{Message, reset_prompt_key},
};

/// The operations that have no button in the toolbar.
pub static MORE_OPERATIONS: &[&Definition] =
    &[&WORKLOAD, &ADD_STORE, &CHANGE_VOTERS, &MERGE, &REGION_MENU, &RECOVER];

/// The commands for the run as a whole.
pub static RUN_COMMANDS: &[&Definition] = &[&DETAILS, &SAVE_RECORDING, &SAVE_DISKS, &RESET];

/// Describes what confirming `command` destroys.
#[must_use]
pub fn confirmation_prompt(model: &Model, command: Command) -> Message {
    if let Some(warning) = quorum_warning(&model.session, command) {
        return warning;
    }
    let key = if command == RESET.command() {
        reset_prompt_key(&model.session)
    } else {
        command.view(model).question.unwrap_or_default()
    };
    let store = command.store().map(|store| store.to_string());
    Message::new(key).with("store", store.unwrap_or_default())
}
