//! The names of settings and of their values.

use i18n::Locale;

/// The label of the setting `name`.
#[must_use]
pub fn setting_label(t: &Locale, name: &str) -> String {
    t.t(&format!("settings-{}", name.replace('_', "-")))
}

/// The label of a setting's value, which is given as in a URL.
#[must_use]
pub fn value_label(t: &Locale, value: &str) -> String {
    match value {
        "off" => t.t("choice-off"),
        "on" => t.t("choice-on"),
        "preset" => t.t("choice-preset"),
        "log" => t.t("choice-log"),
        "read_index" => t.t("choice-read-index"),
        "lease" => t.t("choice-lease"),
        "uniform" => t.t("choice-uniform"),
        "long-tail" => t.t("choice-long-tail"),
        other => other.to_owned(),
    }
}
