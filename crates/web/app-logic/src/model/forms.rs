//! The state of the parts of the page that have no module of their own.

use types::until::Until;

use crate::features::{finder::Finder, search::Search, settings::form::SettingsForm, share::Share};

/// The contents of the dialogs and menus.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Dialogs {
    /// What the user typed into the open dialog.
    pub forms: Forms,
    /// The state of the *Share* dialog.
    pub share: Share,
    /// The event selected in the last row of the *Run until…* menu. See `Model::custom_until`.
    pub(crate) until: Option<Until>,
    /// The symptom finder.
    pub finder: Finder,
}

/// The input that the user entered in the open dialog. It is reset whenever a dialog opens.
#[derive(Debug, Clone, PartialEq)]
pub struct Forms {
    pub settings: SettingsForm,
    /// The name entered for the new cluster.
    pub new_name: String,
    /// Whether to keep the current cluster when starting a new one.
    pub keeps_cluster: bool,
    /// The key at which to split the region.
    pub split_key: String,
    pub search: Search,
}

impl Default for Forms {
    fn default() -> Self {
        Self {
            settings: SettingsForm::default(),
            new_name: String::new(),
            keeps_cluster: true,
            split_key: String::new(),
            search: Search::default(),
        }
    }
}
