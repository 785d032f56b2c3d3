//! The rows of the list of keyboard shortcuts.

use crate::{Page, commands::all_commands};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shortcut {
    pub keys: &'static str,
    /// The key of the description.
    pub label: &'static str,
}

/// The keys that do not run a command.
const OTHER_KEYS: [Shortcut; 10] = [
    Shortcut { keys: "← →", label: "key-present-steps" },
    Shortcut { keys: "1 … 9", label: "key-pick" },
    Shortcut { keys: "Alt ← →", label: "key-region" },
    Shortcut { keys: "Enter", label: "key-partition" },
    Shortcut { keys: "N", label: "key-message" },
    Shortcut { keys: "Enter", label: "key-message-deliver" },
    Shortcut { keys: "D", label: "key-message-double" },
    Shortcut { keys: "Del", label: "key-message-drop" },
    Shortcut { keys: "End", label: "key-live" },
    Shortcut { keys: "Esc", label: "key-close" },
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
