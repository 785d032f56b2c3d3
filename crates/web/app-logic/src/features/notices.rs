//! The texts of notices, and of errors in the URL.

use protocol::ReplayError;
use types::view::CrashMoment;

use crate::{
    run::{notices::PageNotice, setup::SetupError},
    text::{
        Message, admin,
        variants::{
            describe_misuse, describe_notice, describe_query_error, describe_setting_error,
            store_message, with_reason,
        },
    },
};

/// Describes a notice in one or more sentences.
#[must_use]
pub fn describe_page_notice(notice: &PageNotice) -> Vec<Message> {
    let sentence = match notice {
        PageNotice::Notice(inner) => return describe_notice(inner),
        PageNotice::AdminFailed(_, action, error) => {
            return admin::describe_failure(action, *error);
        }
        PageNotice::NoFile(error) => {
            return vec![Message::new("notice-no-file"), describe_query_error(error)];
        }
        PageNotice::Misuse(error) => describe_misuse(error),
        PageNotice::Waits(why) => Message::new("notice-waits").with("why", Message::new(why.key())),
        PageNotice::Unreadable(reason) => with_reason("notice-unreadable", reason),
        PageNotice::NotAllowed => Message::new("notice-not-allowed"),
        PageNotice::Crashed(store, moment) => store_message(crash_notice_key(*moment), *store),
        PageNotice::TooLong => Message::new("notice-too-long"),
        PageNotice::NoRecording(error) => with_reason("notice-no-recording", &error.to_string()),
        PageNotice::NoMoment(ReplayError::NoSchedule) => Message::new("notice-no-schedule"),
        PageNotice::NoMoment(ReplayError::NoSuchSubject) => Message::new("steps-not-recorded"),
        PageNotice::NoMoment(ReplayError::BranchTooLong) => Message::new("steps-branch-too-long"),
        PageNotice::NoMoment(ReplayError::NotFound { .. }) => Message::new("notice-not-found"),
        PageNotice::NoMoment(ReplayError::Unsaved { reason }) => {
            with_reason("notice-unsaved", reason)
        }
        PageNotice::NoMoment(error) => with_reason("notice-no-moment", &error.to_string()),
        PageNotice::Host(reason) => with_reason("notice-host", reason),
        PageNotice::File(reason) => with_reason("notice-file", reason),
        PageNotice::Value(error) => describe_setup_error(error),
        PageNotice::Ignored(names) => {
            Message::new("notice-ignored").with("names", names.join(", "))
        }
    };
    vec![sentence]
}

/// Describes an invalid URL parameter.
#[must_use]
pub fn describe_setup_error(error: &SetupError) -> Message {
    match error {
        SetupError::Cluster(text) => Message::new("setup-bad-cluster").with("text", text.clone()),
        SetupError::Setting(error) => describe_setting_error(error),
        SetupError::Misspelled { name, meant } => {
            Message::new("setup-misspelt").with("name", name.clone()).with("meant", *meant)
        }
        SetupError::Choice { name, text, choices } => Message::new("setup-bad-choice")
            .with("name", name.clone())
            .with("text", text.clone())
            .with("choices", choices.clone()),
        SetupError::Duplicate(name) => Message::new("setup-twice").with("name", name.clone()),
        SetupError::Requires(name, needed) => {
            Message::new("setup-without").with("name", *name).with("needed", *needed)
        }
        SetupError::NotEmbedded(name) => Message::new("setup-not-embedded").with("name", *name),
    }
}

const fn crash_notice_key(moment: CrashMoment) -> &'static str {
    match moment {
        CrashMoment::BeforeVote => "notice-crashed-vote",
        CrashMoment::AfterAppend => "notice-crashed-append",
        CrashMoment::InSnapshot => "notice-crashed-snapshot",
    }
}
