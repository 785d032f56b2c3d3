//! The commands that the *Store* tab offers.

use i18n::message;
use types::id::StoreId;

use super::selected_store;
use crate::{
    Page,
    commands::{self, Command},
    text::Message,
};

#[derive(Debug, Clone, PartialEq)]
pub struct StoreCommandGroups {
    pub store: StoreId,
    pub groups: Vec<CommandGroup>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct CommandGroup {
    pub heading: Message,
    pub commands: Vec<Command>,
}

impl StoreCommandGroups {
    /// The commands that make sense for the selected store and its replica of the displayed region.
    #[must_use]
    pub fn new(page: &Page) -> Option<Self> {
        let store = selected_store(page)?.id;
        let region = page.cluster().region()?;

        let power = if page.cluster().is_down(store) { &commands::START } else { &commands::CRASH };
        let mut faults = vec![
            power.on(store),
            commands::PAUSE.on(store),
            commands::ISOLATE.on(store),
            commands::PARTITION.command(),
            commands::HEAL.command(),
        ];
        let rare_faults = commands::STORE_GROUPS.iter().flat_map(|group| group.commands);
        faults.extend(rare_faults.map(|command| command.on(store)));

        let peer_commands = if page.cluster().is_member(store) {
            commands::PEER_COMMANDS
        } else {
            commands::NO_PEER_COMMANDS
        };
        let operations = peer_commands
            .iter()
            .map(|command| command.on(store))
            .chain(commands::REGION_COMMANDS.iter().map(|command| command.command()))
            .collect();

        let mut groups = vec![
            CommandGroup {
                heading: message!("inspector-store", store = store.to_string()),
                commands: faults,
            },
            CommandGroup {
                heading: message!("inspector-region", region = region.id.to_string()),
                commands: operations,
            },
        ];
        for group in &mut groups {
            group.commands.retain(|command| command.is_applicable(page));
        }
        Some(Self { store, groups })
    }
}
