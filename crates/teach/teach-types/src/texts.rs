//! The messages in `www/locales/shared.*.ftl`, which the page and its workers both format.

use frames::action::ActionError;
use i18n::{Arg, Key, Message, key, message};
use types::{event::OutputId, id::StoreId, settings::SettingError};

use crate::lesson::Text;

/// A message that is `en` in English and `zh` in Chinese.
#[must_use]
pub fn by_language(en: impl Into<Arg>, zh: impl Into<Arg>) -> Message {
    message!("by-language", en).with("zh", zh)
}

impl From<&Text> for Arg {
    fn from(text: &Text) -> Self {
        by_language(text.en.as_str(), text.zh.as_str()).into()
    }
}

/// The message `key`, with the name of `store` as `$store`.
#[must_use]
pub fn store_message(key: Key, store: StoreId) -> Message {
    let name = match store {
        StoreId::SCHEDULER => Arg::Message(message!("scheduler-name")),
        store => store.to_string().into(),
    };
    message!(key, store = name)
}

/// Describes why an action was rejected.
#[must_use]
pub fn describe_action_error(error: &ActionError) -> Message {
    match error {
        ActionError::NoSuchStore { store } => store_message(key!("rejected-no-such-store"), *store),
        ActionError::NotRunning { store } => store_message(key!("rejected-not-running"), *store),
        ActionError::AlreadyRunning { store } => {
            store_message(key!("rejected-already-running"), *store)
        }
        ActionError::NotDown { store } => store_message(key!("rejected-not-down"), *store),
        ActionError::AlreadyPaused { store } => {
            store_message(key!("rejected-already-paused"), *store)
        }
        ActionError::NotPaused { store } => store_message(key!("rejected-not-paused"), *store),
        ActionError::BadRate => message!("rejected-bad-rate"),
        ActionError::NoScheduler => message!("rejected-no-scheduler"),
        ActionError::NoIdLeft => message!("rejected-no-id-left"),
        ActionError::TooManyStores { limit } => {
            message!("rejected-too-many-stores", limit = limit.to_string())
        }
        ActionError::LastStore { store } => store_message(key!("rejected-last-store"), *store),
        ActionError::NoSuchRules { name } => {
            message!("rejected-no-such-bug", rule = name.clone())
        }
        ActionError::BadGroups => message!("rejected-bad-groups"),
        ActionError::TooLong { bytes, limit } => {
            message!("rejected-too-long", bytes = bytes.to_string(), limit = limit.to_string())
        }
        ActionError::BadBatch { changes, limit } => {
            message!("rejected-bad-batch", changes = changes.to_string(), limit = limit.to_string())
        }
        ActionError::BatchTooLong { bytes, limit } => {
            message!(
                "rejected-batch-too-long",
                bytes = bytes.to_string(),
                limit = limit.to_string()
            )
        }
        ActionError::EmptyKey => message!("rejected-empty-key"),
        ActionError::NoSuchLink { store } => store_message(key!("rejected-no-such-link"), *store),
        ActionError::NoSuchMessage { id } => {
            describe_message_error(key!("rejected-no-such-message"), *id)
        }
        ActionError::MessageHeld { id } => {
            describe_message_error(key!("rejected-message-held"), *id)
        }
        ActionError::MessageNotHeld { id } => {
            describe_message_error(key!("rejected-message-not-held"), *id)
        }
        ActionError::MessageDoubled { id } => {
            describe_message_error(key!("rejected-message-doubled"), *id)
        }
        ActionError::BadDelay { ms, limit } => {
            message!("rejected-bad-delay", ms = ms.to_string(), limit = limit.to_string())
        }
        ActionError::BadWorkload { name, min, max } => message!(
            "rejected-bad-workload",
            name = name.clone(),
            min = min.to_string(),
            max = max.to_string()
        ),
        ActionError::Setting(error) => describe_setting_error(error),
        ActionError::FixedMembership => message!("rejected-fixed-membership"),
        ActionError::NamesNewIds => message!("rejected-names-new-ids"),
        ActionError::BadVoters => message!("rejected-bad-voters"),
        ActionError::UnderLease { name } => {
            message!("rejected-under-lease", setting = name.clone())
        }
        ActionError::NotLive { name } => message!("rejected-not-live", setting = name.clone()),
    }
}

fn describe_message_error(key: Key, id: OutputId) -> Message {
    message!(key, message = id.to_string())
}

/// Describes an invalid setting.
#[must_use]
pub fn describe_setting_error(error: &SettingError) -> Message {
    match error {
        SettingError::Unknown { name } => {
            message!("setting-error-unknown", setting = name.clone())
        }
        SettingError::NotANumber { name, text } => {
            message!("setting-error-not-a-number", setting = name.clone(), text = text.clone())
        }
        SettingError::NoSuchChoice { name, text, choices } => {
            message!(
                "setting-error-no-such-choice",
                setting = name.clone(),
                text = text.clone(),
                choices = choices.clone()
            )
        }
        SettingError::OutOfRange { name, value, min, max } => {
            message!(
                "setting-error-out-of-range",
                setting = name.clone(),
                value = value.to_string(),
                min = min.to_string(),
                max = max.to_string()
            )
        }
        SettingError::Order { smaller, larger } => {
            message!("setting-error-order", smaller = smaller.clone(), larger = larger.clone())
        }
    }
}
