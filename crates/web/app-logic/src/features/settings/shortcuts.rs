//! The rows of the list of keyboard shortcuts.

use i18n::{Key, key};

use crate::{Page, commands::all_commands};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shortcut {
    pub keys: &'static str,
    /// The key of the description.
    pub label: Key,
}

/// The keys that do not run a command.
const OTHER_KEYS: [Shortcut; 7] = [
    Shortcut { keys: "← →", label: key!("key-present-steps") },
    Shortcut { keys: "1 … 9", label: key!("key-pick") },
    Shortcut { keys: "Alt ← →", label: key!("key-region") },
    Shortcut { keys: "Enter", label: key!("key-partition") },
    Shortcut { keys: "N", label: key!("key-message") },
    Shortcut { keys: "End", label: key!("key-live") },
    Shortcut { keys: "Esc", label: key!("key-close") },
];

impl Shortcut {
    #[must_use]
    pub fn all(page: &Page) -> Vec<Self> {
        // The shortcuts of a store's commands are listed even if no store is selected.
        let store = page.session.selected().or_else(|| page.cluster().stores().first().copied());
        all_commands(store.as_slice())
            .into_iter()
            .map(|command| command.view(page))
            .filter(|view| !view.shortcut.is_empty())
            .map(|view| Self { keys: view.shortcut, label: view.label })
            .chain(OTHER_KEYS)
            .collect()
    }
}
