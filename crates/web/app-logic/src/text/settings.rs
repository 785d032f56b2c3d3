//! The names of settings and of their values.

use i18n::{Locale, message};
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
        return message!("done-set", setting = name, value);
    };
    let value = format!("{} {}", spec.format(value), spec.unit());
    message!("done-set", setting = setting_name(name), value = value_name(value.trim_end()))
}

fn setting_name(name: &str) -> Message {
    Message::computed(format!("settings-{}", name.replace('_', "-")))
}

fn value_name(value: &str) -> Arg {
    let choice = match value {
        "off" => message!("choice-off"),
        "on" => message!("choice-on"),
        "preset" => message!("choice-preset"),
        "log" => message!("choice-log"),
        "read_index" => message!("choice-read-index"),
        "lease" => message!("choice-lease"),
        "uniform" => message!("choice-uniform"),
        "long-tail" => message!("choice-long-tail"),
        other => return other.into(),
    };
    choice.into()
}
