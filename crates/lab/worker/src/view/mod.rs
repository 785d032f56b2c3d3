//! Derives the [`View`] that the page draws from the [`State`].

mod bug;
mod report;
pub(crate) mod search;
mod selection;

use i18n::{Arg, Message, format::truncate, key, message};
use lab::{Cause, FailureContext, Program, ReadRunError, Refusal};
use lab_protocol::{
    Command,
    view::{Button, FileStatus, Page, Quote, Status, Text, View},
};
use trace::Code;
use types::release::OtherRelease;

use crate::{
    source,
    state::{Failure, Kit, State},
    update::MAX_FILE_MEGABYTES,
};

const MAX_BUILD_OUTPUT_CHARS: usize = 4_000;

/// What the page draws for `state`.
#[must_use]
pub fn view(state: &State) -> View {
    let has_kit = state.kit.as_ref().is_some_and(|kit| *kit != Kit::Disconnected);
    let page = match (&state.build, &state.shown) {
        (_, Some(shown)) => Page::Report(Box::new(report::report_view(state, shown))),
        (Some(build), None) => Page::Tests(Box::new(search::tests_view(state, build))),
        (None, None) if has_kit && state.failure.is_none() => Page::FirstBuild,
        (None, None) => Page::Start,
    };
    let file = match &state.opening {
        Some(file) => Some(FileStatus::Opening(file.name.clone())),
        None => state.failure.as_ref().map(failure_status),
    };
    let file = file.or_else(|| kit_status(state.kit.as_ref()?));
    View { file, page }
}

fn kit_status(kit: &Kit) -> Option<FileStatus> {
    Some(match kit {
        Kit::Connecting => FileStatus::Waiting(t(key!("kit-connecting"))),
        Kit::Building => FileStatus::Waiting(t(key!("kit-building"))),
        Kit::Disconnected => {
            FileStatus::Failed(t(key!("kit-offline")), t(key!("kit-offline-more")))
        }
        Kit::Failed(output) => {
            // The page formats the text between backquotes as code.
            let output = truncate(output, MAX_BUILD_OUTPUT_CHARS).replace('`', "'");
            FileStatus::Failed(t(key!("kit-failed")), format!("`{output}`").into())
        }
        Kit::Ready => return None,
    })
}

fn failure_status(failure: &Failure) -> FileStatus {
    let with_file = |key, file: &String| t(message!(key, file = file.as_str()));
    let (title, advice) = match failure {
        Failure::Refused(file, refusal) => match refusal {
            Refusal::NoModule => {
                (with_file(key!("refused-no-module"), file), t(key!("refused-steps")))
            }
            Refusal::TooLarge => {
                let limit = count_arg(MAX_FILE_MEGABYTES);
                (
                    t(message!("refused-too-large", file = file.as_str(), limit)),
                    t(key!("refused-steps")),
                )
            }
            Refusal::NoKit => (with_file(key!("refused-no-kit"), file), t(key!("refused-steps"))),
            Refusal::OtherKit => {
                (with_file(key!("refused-other-kit"), file), t(key!("refused-again")))
            }
            Refusal::Forbidden(name) => (
                with_file(key!("refused-forbidden"), file),
                t(message!("refused-import", name = name.as_str())),
            ),
        },
        Failure::BadRun(file, unreadable) => {
            let advice = match unreadable {
                ReadRunError::OtherRelease(OtherRelease::Older) => key!("bad-run-older"),
                ReadRunError::OtherRelease(OtherRelease::Newer) => key!("bad-run-newer"),
                ReadRunError::Corrupt => key!("bad-run-damaged"),
            };
            (with_file(key!("bad-run"), file), t(advice))
        }
        Failure::NoKit => (t(key!("kit-missing")), t(key!("kit-missing-more"))),
        Failure::NoWorker(reason) => {
            (t(key!("no-worker")), t(message!("no-worker-more", reason = reason.as_str())))
        }
    };
    FileStatus::Failed(title, advice)
}

/// Converts a key or a message to translatable text.
pub(crate) fn t(message: impl Into<Message>) -> Text {
    message.into().into()
}

fn count_arg(count: u32) -> Arg {
    Arg::Count(count.into())
}

pub(crate) fn server_name(server: u32) -> String {
    format!("S{server}")
}

fn new_button(id: &'static str, icon: &'static str, label: Text, command: Command) -> Button {
    Button { id: id.into(), icon: icon.into(), label, command }
}

fn new_status((state, icon): (&'static str, &'static str), name: Text, summary: Text) -> Status {
    Status { state: state.into(), icon: icon.into(), name, summary }
}

/// Quotes the source line at `code`, with `around` lines of context on each side.
pub(crate) fn quote_source(
    program: &Program,
    code: &Code,
    label: impl Into<Text>,
    around: u32,
) -> Quote {
    Quote {
        location: code.known_place(),
        label: label.into(),
        lines: source::source_excerpt(program, code, around),
    }
}

/// Quotes the line that caused a failure, or else the one at which it shows.
pub(crate) fn quote_failure(
    program: &Program,
    cause: &Cause,
    context: &FailureContext,
    around: u32,
) -> Option<Quote> {
    match context.fallback_location(cause) {
        Some((code, label)) => Some(quote_source(program, code, label, around)),
        None => cause.code().map(|code| quote_source(program, code, function_label(code), around)),
    }
}

/// Names the function of `code`, and its callers.
pub(crate) fn function_label(code: &Code) -> Text {
    let name = Text::from(code.function.as_str());
    if code.callers.is_empty() {
        return name;
    }
    let callers = t(message!("report-callers", lines = code.callers.join(", ")));
    Arg::join(key!("pair-comma"), [name, callers])
}
