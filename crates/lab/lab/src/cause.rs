//! Causes of failed runs and their user-facing descriptions.

use i18n::{Arg, Key, Message, key, message};
use serde::{Deserialize, Serialize};
use trace_check::{Code, Moment, Stall, TraceViolation};
use types::codec;

use crate::{
    BrokenRule, TesterCheck, Topic,
    go_output::{AWAITS_VOTES_STATE, Crash, HOLDS_LOCK_STATE, IN_RPC_STATE, Waiting},
};

/// Panics that happen far from their cause, each with the key of its explanation. The first is
/// TinyKV's check of its disk after a restart, and the second is `labrpc` calling a handler.
const EXPLAINED_PANICS: [(&str, Key); 2] = [
    ("unexpected raft log index", key!("failure-short-log-detail")),
    (WRONG_RPC_ARGS_PANIC, key!("failure-rpc-type-detail")),
];
const VERBATIM_KEY: Key = key!("text-verbatim");
/// Precedes the type of the arguments that an RPC handler cannot accept.
const WRONG_RPC_ARGS_PANIC: &str = "reflect: Call using ";
/// Number of words that tell one failure message of a tester from another. Values follow them.
const DISTINCTIVE_WORDS: usize = 4;

/// Why a run failed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cause {
    /// A Raft invariant was violated. The test itself may have passed.
    Rule(Box<TraceViolation>),
    /// A server sends the named RPC in a tight loop, so the run was aborted early.
    Flood(String),
    /// The program crashed, or the test timed out.
    Crash(Crash),
    /// Stack overflow, with the recursive function if it is known.
    StackOverflow(Option<Code>),
    /// The program exceeded its memory limit.
    MemoryLimit,
    /// A goroutine never yields, so the run produced no result.
    Hang,
    /// The worker of a TinyKV store is blocked.
    WorkerBlocked(Box<Stall>),
    /// The test failed without a violation. `wording` is a hash of its message without the values.
    Failed { wording: u64 },
    /// The program's output overflowed the buffer.
    OutputLimit,
    /// A TinyKV peer modifies `storeMeta` without holding its lock. This does no damage in
    /// WebAssembly, so it never causes another failure.
    DataRace(Code),
    /// The run failed after `labgob` had omitted the lowercase field that is declared here.
    UnexportedField(Code),
    /// An assertion failed in one of TinyKV's unit tests.
    UnitTest(Topic),
    /// The servers stopped making progress while these goroutines were blocked. The most likely
    /// cause is first.
    Blocked(Vec<Waiting>),
    /// The run failed a check of the tester, such as a resource limit.
    TesterCheck(TesterCheck),
    /// One of TinyKV's unit tests failed after a call had broken a rule of the course.
    Contract(Box<BrokenRule>),
}

impl From<TraceViolation> for Cause {
    fn from(violation: TraceViolation) -> Self {
        Self::Rule(Box::new(violation))
    }
}

impl Cause {
    /// The cause of a run that shows nothing but the test's failure message, `reason`.
    pub(crate) fn failed(reason: Option<&str>) -> Self {
        Self::Failed { wording: wording(reason.unwrap_or_default()) }
    }

    /// A description shared by all runs of the same bug: `A server votes twice in one term`.
    #[must_use]
    pub fn kind(&self) -> Message {
        let key = match self {
            Self::Rule(broken) => return broken.summary(),
            Self::WorkerBlocked(_) => key!("summary-stall-worker-blocked"),
            Self::Contract(broken) => return broken.summary(),
            Self::UnitTest(topic) => return topic.title(),
            Self::Crash(crash) if crash.is_network_error() => key!("failure-network"),
            Self::Crash(Crash::Panic { code: None, .. }) => key!("failure-panic"),
            Self::Crash(Crash::Panic { .. }) => key!("failure-server-panic"),
            Self::Crash(Crash::OutOfMemory(_)) | Self::MemoryLimit => key!("failure-out-of-memory"),
            Self::Crash(Crash::Timeout(waiting)) if waiting.iter().any(Waiting::waits_for_lock) => {
                key!("failure-deadlock")
            }
            Self::Crash(Crash::Timeout(_)) => key!("failure-timeout"),
            Self::Crash(Crash::EpochRejected) => key!("failure-conf-ver"),
            Self::Crash(Crash::Fatal(_)) => key!("failure-fatal"),
            Self::TesterCheck(check) => check.key(),
            Self::Blocked(_) => key!("failure-blocked"),
            Self::Flood(_) => key!("failure-flood"),
            Self::StackOverflow(_) => key!("failure-recursion"),
            Self::Hang => key!("failure-infinite-loop"),
            Self::Failed { .. } => key!("failure-test"),
            Self::OutputLimit => key!("failure-output"),
            Self::DataRace(_) => key!("failure-race"),
            Self::UnexportedField(_) => key!("failure-unexported"),
        };
        Message::new(key)
    }

    /// What happened in this run: `S3 votes twice in term 1`.
    #[must_use]
    pub fn title(&self) -> Message {
        match self {
            Self::Rule(broken) => broken.title(),
            Self::WorkerBlocked(stall) => stall.title(),
            _ => self.kind(),
        }
    }

    /// Additional detail, or an empty message if the title is sufficient.
    #[must_use]
    pub fn detail(&self) -> Message {
        let verbatim = |text: &str| message!(VERBATIM_KEY, text);
        match self {
            Self::Rule(broken) => broken.advice(),
            Self::WorkerBlocked(stall) => stall.detail(),
            Self::Contract(broken) => broken.detail(),
            Self::Crash(crash) if crash.is_network_error() => {
                message!("failure-network-detail")
            }
            Self::Crash(Crash::Panic { message, .. }) => {
                let explanation = EXPLAINED_PANICS.iter().find(|(text, _)| message.contains(text));
                match explanation {
                    Some(&(_, key)) => message!(key, panic = message.as_str()),
                    None => verbatim(message),
                }
            }
            Self::Crash(Crash::Timeout(waiting)) if waiting.is_empty() => {
                message!("failure-timeout-detail")
            }
            Self::Crash(Crash::Timeout(waiting)) | Self::Blocked(waiting) => {
                let goroutine = |blocked: &Waiting| {
                    message!(
                        "goroutine-at",
                        place = blocked.code.place(),
                        goroutine = blocked.title()
                    )
                };
                let goroutines =
                    Arg::join(key!("text-clauses"), waiting.iter().take(3).map(goroutine));
                message!("failure-goroutines", goroutines)
            }
            Self::Crash(Crash::OutOfMemory(_)) | Self::MemoryLimit => {
                message!("failure-out-of-memory-detail")
            }
            Self::StackOverflow(_) => message!("failure-recursion-detail"),
            Self::Hang => message!("failure-infinite-loop-detail"),
            Self::Crash(Crash::EpochRejected) => message!("failure-conf-ver-detail"),
            Self::Crash(Crash::Fatal(_)) => message!("failure-fatal-detail"),
            Self::Flood(call) => message!("failure-flood-detail", call = call.as_str()),
            Self::OutputLimit => message!("failure-output-detail"),
            Self::DataRace(_) => message!("failure-race-detail"),
            Self::UnexportedField(_) => message!("failure-unexported-detail"),
            Self::Failed { .. } => message!("failure-test-detail"),
            Self::TesterCheck(
                TesterCheck::Compaction | TesterCheck::Membership | TesterCheck::Split,
            ) => message!("tester-needs-commits"),
            Self::UnitTest(_) | Self::TesterCheck(_) => verbatim(""),
        }
    }

    /// Whether [`Self::detail`] only repeats Go's panic message.
    #[must_use]
    pub fn is_unexplained_panic(&self) -> bool {
        matches!(self, Self::Crash(Crash::Panic { .. }))
            && self.detail().key == VERBATIM_KEY.as_str()
    }

    /// The line of the student's code that caused the failure, if known.
    #[must_use]
    pub fn code(&self) -> Option<&Code> {
        match self {
            Self::Rule(broken) => broken.location(),
            Self::Contract(broken) => Some(&broken.code),
            Self::WorkerBlocked(stall) => stall.location(),
            Self::Crash(Crash::Panic { code, .. } | Crash::OutOfMemory(code))
            | Self::StackOverflow(code) => code.as_ref(),
            Self::Crash(Crash::Fatal(code))
            | Self::DataRace(code)
            | Self::UnexportedField(code) => Some(code),
            Self::Crash(Crash::Timeout(waiting)) | Self::Blocked(waiting) => {
                waiting.first().map(|blocked| &blocked.code)
            }
            _ => None,
        }
    }

    /// The events that led to the failure, in order. Empty if unknown.
    #[must_use]
    pub fn moments(&self) -> &[Moment] {
        match self {
            Self::Rule(broken) => &broken.moments,
            _ => &[],
        }
    }

    /// Whether both causes are the same bug: the same violation, or the same failure at one place.
    #[must_use]
    pub fn is_same_bug(&self, other: &Self) -> bool {
        self.is_same_bug_at(self.code(), other)
    }

    /// Like [`Self::is_same_bug`], for a cause whose location has moved to `code`.
    pub(crate) fn is_same_bug_at(&self, code: Option<&Code>, other: &Self) -> bool {
        let places = code.zip(other.code());
        let has_lines = places.is_some_and(|(one, other)| one.line > 0 && other.line > 0);
        let is_same_line = has_lines && code.map(Code::place) == other.code().map(Code::place);
        let is_same_function =
            code.map(|code| &code.function) == other.code().map(|code| &code.function);
        let is_same_kind = self.kind() == other.kind();
        match (self, other) {
            // One missing check often shows in several handlers, or breaks its rule in several
            // ways. Without a line, the same advice does not show that the fix is the same.
            (Self::Rule(one), Self::Rule(other)) => {
                one.advice() == other.advice() && (is_same_kind || has_lines && is_same_function)
            }
            (Self::Failed { .. }, _) => self == other,
            // TinyKV's tester fails by panicking.
            (
                Self::Crash(Crash::Panic { message, code: None }),
                Self::Crash(Crash::Panic { message: other, code: None }),
            ) => wording(message) == wording(other),
            // The time limit can interrupt an endless loop on any of its lines.
            (Self::Crash(Crash::Timeout(_)), _) => {
                let is_same_file = places.is_none_or(|(one, other)| one.file == other.file);
                is_same_kind && is_same_file && is_same_function
            }
            _ if has_lines => is_same_kind && is_same_line,
            _ => is_same_kind && is_same_function,
        }
    }

    /// Whether the run continued after this cause, so that it may have failed for another reason.
    #[must_use]
    pub const fn precedes_failure(&self) -> bool {
        matches!(self, Self::Rule(_) | Self::DataRace(_) | Self::UnexportedField(_))
    }

    /// Whether the sandbox ended the run at one of its limits, which `go test` does not have.
    pub(crate) fn is_sandbox_limit(&self) -> bool {
        match self {
            Self::Crash(crash) => {
                matches!(crash, Crash::OutOfMemory(_)) || crash.is_network_error()
            }
            Self::Flood(_)
            | Self::StackOverflow(_)
            | Self::MemoryLimit
            | Self::Hang
            | Self::OutputLimit => true,
            _ => false,
        }
    }

    /// Whether this failure proves a bug, because message delays cannot cause it in a correct
    /// solution.
    #[must_use]
    pub const fn is_certain(&self) -> bool {
        !matches!(self, Self::Failed { .. } | Self::Blocked(_) | Self::TesterCheck(_))
    }
}

/// Hashes the first words of a failure message, without its values.
fn wording(message: &str) -> u64 {
    message
        .split_whitespace()
        .map(|word| word.trim_end_matches([':', ',', ';']))
        .filter(|word| word.len() > 1 && word.chars().all(char::is_alphabetic))
        .take(DISTINCTIVE_WORDS)
        .fold(0, |hash, word| codec::chain(hash, word.as_bytes()))
}

impl Waiting {
    /// Describes what the goroutine is blocked on: `Snapshot waits for a lock`.
    #[must_use]
    pub fn title(&self) -> Message {
        let key = if self.waits_for_lock() {
            key!("goroutine-lock")
        } else if self.waits_to_send() {
            key!("goroutine-send")
        } else {
            match self.state.as_str() {
                HOLDS_LOCK_STATE => key!("goroutine-holds-lock"),
                AWAITS_VOTES_STATE => key!("goroutine-votes"),
                IN_RPC_STATE => key!("goroutine-rpc"),
                "chan receive" => key!("goroutine-receive"),
                "select" => key!("goroutine-select"),
                "sleep" => key!("goroutine-sleep"),
                "sync.Cond.Wait" => key!("goroutine-cond"),
                "sync.WaitGroup.Wait" => key!("goroutine-wait-group"),
                _ => key!("goroutine-running"),
            }
        };
        message!(key, function = self.code.function.as_str())
    }
}

#[cfg(test)]
mod tests {
    use i18n::Lang;
    use trace_check::locale;

    use super::*;

    /// Every cause other than an invariant violation, with a source line where applicable.
    fn sample_causes() -> Vec<Cause> {
        let code = Code {
            file: "raft.go".to_owned(),
            line: 7,
            function: "applier".to_owned(),
            callers: Vec::new(),
        };
        let blocked_on = |state: &str| {
            Cause::Crash(Crash::Timeout(vec![Waiting {
                state: state.to_owned(),
                code: code.clone(),
                count: 1,
                is_test: false,
            }]))
        };
        vec![
            blocked_on("sync.Mutex.Lock"),
            blocked_on("sleep"),
            Cause::Crash(Crash::Panic {
                message: "index out of range".to_owned(),
                code: Some(code.clone()),
            }),
            Cause::Crash(Crash::OutOfMemory(Some(code.clone()))),
            Cause::Flood("Raft.AppendEntries".to_owned()),
            Cause::StackOverflow(Some(code.clone())),
            Cause::Crash(Crash::EpochRejected),
            Cause::Crash(Crash::Fatal(code.clone())),
            Cause::DataRace(code.clone()),
            Cause::UnexportedField(code.clone()),
            Cause::UnitTest(Topic::Votes),
            Cause::TesterCheck(TesterCheck::Rpcs),
            Cause::TesterCheck(TesterCheck::Bytes),
            Cause::TesterCheck(TesterCheck::LogSize),
            Cause::TesterCheck(TesterCheck::Latency),
            Cause::TesterCheck(TesterCheck::Snapshot),
            Cause::Hang,
            Cause::OutputLimit,
            Cause::failed(None),
        ]
    }

    #[test]
    fn causes_have_distinct_text_in_both_languages() {
        for lang in [Lang::En, Lang::Zh] {
            let mut kinds: Vec<String> =
                sample_causes().iter().map(|cause| locale(lang).translate(&cause.kind())).collect();
            kinds.sort();
            kinds.dedup();
            assert_eq!(kinds.len(), sample_causes().len(), "{kinds:?}");
        }
        for cause in sample_causes() {
            let (en, zh) = (
                locale(Lang::En).translate(&cause.detail()),
                locale(Lang::Zh).translate(&cause.detail()),
            );
            let has_only_test_message = matches!(cause, Cause::UnitTest(_) | Cause::TesterCheck(_));
            assert_eq!(en.is_empty(), has_only_test_message);
            let is_untranslated = has_only_test_message || cause.is_unexplained_panic();
            assert!(is_untranslated || en != zh, "{en}");
        }
        let blocked_on = locale(Lang::En).translate(&sample_causes()[0].detail());
        assert_eq!(blocked_on, "raft.go:7 applier is waiting for a lock.");
    }

    #[test]
    fn timeout_without_goroutine_dump_reports_unknown_location() {
        let detail = locale(Lang::En).translate(&Cause::Crash(Crash::Timeout(Vec::new())).detail());
        assert!(detail.contains("Could not determine"), "{detail}");
    }

    #[test]
    fn short_log_panic_names_the_functions_that_save_the_log() {
        let message = "[region 1] 2 unexpected raft log index: lastIndex 5 < appliedIndex 16";
        let (message, code) = (message.to_owned(), None);
        let cause = Cause::Crash(Crash::Panic { message, code });
        let detail = locale(Lang::En).translate(&cause.detail());
        assert!(detail.contains("appliedIndex 16") && detail.contains("SaveReadyState"));
        assert!(!cause.is_unexplained_panic() && sample_causes()[2].is_unexplained_panic());
    }

    #[test]
    fn socket_error_is_not_attributed_to_server() {
        let cause = Cause::Crash(Crash::Panic {
            message: "listen tcp: lookup localhost: no such host".to_owned(),
            code: Some(Code::default()),
        });
        assert!(locale(Lang::En).translate(&cause.title()).contains("real network"));
        assert!(
            locale(Lang::En).translate(&cause.detail()).contains("not indicate a bug in your Raft")
        );
    }
}
