//! Unsaved input of the settings form.

use types::settings::{SettingSpec, Settings};

/// The raw input of the settings form, which may not be valid yet.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SettingsForm {
    /// The name and text of each setting that the user changed.
    pub touched: Vec<(String, String)>,
}

impl SettingsForm {
    /// Records the input for a setting.
    pub fn edit(&mut self, name: String, text: String) {
        self.touched.retain(|(other, _)| *other != name);
        self.touched.push((name, text));
    }

    /// Whether the user typed something for a setting.
    #[must_use]
    pub fn is_edited(&self, name: &str) -> bool {
        self.touched.iter().any(|(other, _)| other == name)
    }

    /// Discards what the user typed for a setting.
    pub fn discard(&mut self, name: &str) {
        self.touched.retain(|(other, _)| other != name);
    }

    /// Discards edits that match the current settings.
    pub fn drop_unchanged(&mut self, in_force: Settings) {
        let untouched = Self::default();
        self.touched.retain(|(name, text)| untouched.text(name, in_force) != *text);
    }

    /// The text to show for a setting.
    #[must_use]
    pub fn text(&self, name: &str, settings: Settings) -> String {
        let typed = self.touched.iter().find(|(other, _)| other == name);
        match typed {
            Some((_, text)) => text.clone(),
            None => SettingSpec::by_name(name)
                .ok()
                .zip(settings.get(name))
                .map(|(spec, value)| spec.format(value))
                .unwrap_or_default(),
        }
    }
}
