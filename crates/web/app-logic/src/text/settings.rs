//! The names of settings and of their values.

use i18n::Locale;
use types::settings::SettingSpec;

use crate::text::{Arg, Message};

/// The label of the setting `name`.
#[must_use]
pub fn setting_label(t: &Locale, name: &str) -> String {
    t.translate(&setting_name(name))
}

/// The label of a setting's value, which is given as in a URL.
#[must_use]
pub fn value_label(t: &Locale, value: &str) -> String {
    t.format_arg(&value_name(value))
}

/// Says that the user has changed a setting, in the words of the settings dialog.
pub(crate) fn describe_change(name: &str, value: u64) -> Message {
    let Ok(spec) = SettingSpec::by_name(name) else {
        return Message::new("done-set").with("setting", name).with("value", value);
    };
    let value = format!("{} {}", spec.format(value), spec.unit());
    Message::new("done-set")
        .with("setting", setting_name(name))
        .with("value", value_name(value.trim_end()))
}

fn setting_name(name: &str) -> Message {
    Message::new(format!("settings-{}", name.replace('_', "-")))
}

fn value_name(value: &str) -> Arg {
    let choice = match value {
        "off" => Message::new("choice-off"),
        "on" => Message::new("choice-on"),
        "preset" => Message::new("choice-preset"),
        "log" => Message::new("choice-log"),
        "read_index" => Message::new("choice-read-index"),
        "lease" => Message::new("choice-lease"),
        "uniform" => Message::new("choice-uniform"),
        "long-tail" => Message::new("choice-long-tail"),
        other => return other.into(),
    };
    choice.into()
}
