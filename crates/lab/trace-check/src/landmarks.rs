//! Finds the parts of a student's Raft in its source code. A trace has no location for code that is
//! missing or never runs, such as the line that should have restored the vote.

use trace::Code;
use types::verdict::Invariant;

use crate::anomaly::Anomaly;

use crate::deviation::Deviation;
use crate::outcome::{Stall, StallKind, TraceViolation, ViolationKind};
use crate::shards::ShardViolation;
use crate::sources::{self, SourceFiles, contains_any};

/// Number of lines, up to a crash, that are searched for a use of the applied index.
const APPLY_CONTEXT_LINES: usize = 8;

/// A part of the state that must be intact after a restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Part {
    Term,
    Vote,
    Log,
    Applied,
}

impl Part {
    /// Whether a line of code uses a field with a typical name for this part.
    fn is_used_in(self, line: &str) -> bool {
        let line = line.to_lowercase();
        let mut names = line.split(|ch: char| !ch.is_alphanumeric() && ch != '_');
        names.any(|name| match self {
            Self::Term => name.contains("term") && !contains_any(name, &["last", "snap", "base"]),
            Self::Vote => name.contains("vote"),
            Self::Log => name.starts_with("log") || contains_any(name, &["entries", "raftlog"]),
            Self::Applied => name.contains("applied"),
        })
    }
}

/// Whether `line` contains the words of `pattern` in order. `pattern` must be in lowercase.
fn matches_pattern(line: &str, pattern: &str) -> bool {
    let line = line.to_lowercase();
    pattern
        .split(' ')
        .try_fold(line.as_str(), |rest, word| Some(rest.split_once(word)?.1))
        .is_some()
}

fn is_logging(line: &str) -> bool {
    let words = ["print", "debug", "info", "fatal", "panic"];
    contains_any(&line.to_lowercase(), &words)
}

/// Returns the first line of the student's code that matches the first of `patterns` that any line
/// matches. A pattern is a list of lowercase words that must appear in order.
#[must_use]
pub fn find_line(files: &SourceFiles, patterns: &[&str]) -> Option<Code> {
    patterns.iter().find_map(|pattern| {
        let is_match = |text: &str| matches_pattern(text, pattern) && !is_logging(text);
        sources::find_student_lines(files, is_match).next()
    })
}

/// Returns the declaration of `field` in the struct named `owner`.
#[must_use]
pub fn find_field(files: &SourceFiles, owner: &str, field: &str) -> Option<Code> {
    let header = format!("type {owner} struct");
    let owner = sources::find_student_lines(files, |text| text.starts_with(&header)).next()?;
    let (line, _) = (1..)
        .zip(files[&owner.file].lines())
        .skip(owner.line as usize)
        .find(|(_, text)| text.split([' ', '\t', ',']).any(|word| word == field))?;
    Some(Code::new(&owner.file, line))
}

/// Returns the declaration of the function `name`, preferring a method of `Raft`.
pub(crate) fn find_function(name: &str, files: &SourceFiles) -> Option<Code> {
    let header = format!("*Raft) {name}(");
    let method = sources::find_student_lines(files, |text| text.contains(&header)).next();
    let mut code = method.or_else(|| Code::from_function(name));
    sources::complete_location(code.as_mut(), files);
    code.filter(|code| code.line > 0)
}

/// Returns the code that should have saved or restored the state that `anomaly` is about. Returns
/// `None` for other violations, and if the fix is a missing call to `persist`.
pub(crate) fn locate_lost_state(
    anomaly: Anomaly,
    is_tinykv: bool,
    files: &SourceFiles,
) -> Option<Code> {
    let (part, was_saved) = match anomaly {
        Anomaly::TermNotSaved { .. } => (Part::Term, false),
        Anomaly::VoteNotSaved { .. } | Anomaly::VoteUnsaved { .. } => (Part::Vote, false),
        Anomaly::EntryNotSaved { .. } | Anomaly::EntryUnsaved { .. } => (Part::Log, false),
        Anomaly::TermNotRestored { .. } => (Part::Term, true),
        Anomaly::VoteNotRestored { .. } => (Part::Vote, true),
        Anomaly::EntryNotRestored { .. } => (Part::Log, true),
        Anomaly::AppliedNotRestored { .. } => (Part::Applied, true),
        _ => return None,
    };
    let function = |name| find_function(name, files);
    if is_tinykv {
        return match (part, was_saved) {
            (_, false) => function("SaveReadyState"),
            (Part::Log, true) => function("newLog").or_else(|| function("newRaft")),
            (_, true) => function("newRaft"),
        };
    }
    // The trace shows the fields in memory when `persist` ran, not the fields that it encoded.
    let persist = function("persist").filter(|persist| omits_part(persist, part, files));
    if persist.is_some() || !was_saved {
        return persist;
    }
    let overwrite = function("Make").and_then(|make| find_overwrite(make, part, files));
    overwrite.or_else(|| function("readPersist").or_else(|| function("Make")))
}

/// Whether the function `persist` saves nothing, or names other parts of the state but not `part`.
fn omits_part(persist: &Code, part: Part, files: &SourceFiles) -> bool {
    let body = |code: &Code| {
        sources::enclosing_function_lines(code, files).into_iter().skip(1).map(|(_, text)| text)
    };
    let mut lines: Vec<&str> = body(persist).collect();
    let helpers: Vec<Code> = lines
        .iter()
        .flat_map(|line| called_functions(line))
        .filter_map(|name| find_function(name, files))
        .filter(|helper| helper.file == persist.file)
        .collect();
    lines.extend(helpers.iter().flat_map(body));
    let uses = |part: Part| lines.iter().any(|line| part.is_used_in(line) && !is_logging(line));
    let uses_any = [Part::Term, Part::Vote, Part::Log].into_iter().any(uses);
    let saves_nothing = !lines
        .iter()
        .any(|line| contains_any(&line.to_lowercase(), &["save", "encode", "persist"]));
    part != Part::Applied && !uses(part) && (uses_any || saves_nothing)
}

/// The names of the functions that a line of Go calls.
fn called_functions(line: &str) -> impl Iterator<Item = &str> {
    line.split('(').rev().skip(1).filter_map(|before| before.rsplit([' ', '.']).next())
}

/// Finds an assignment in the function `make` that overwrites `part` after it was restored.
fn find_overwrite(make: Code, part: Part, files: &SourceFiles) -> Option<Code> {
    let (line, _) = sources::enclosing_function_lines(&make, files)
        .into_iter()
        .skip_while(|(_, text)| !text.contains("readPersist("))
        .find(|(_, text)| {
            text.split_once(" = ").is_some_and(|(target, _)| part.is_used_in(target))
        })?;
    Some(Code { line, ..make })
}

/// Whether the stack `code` reads the entries that follow the applied index, without first moving
/// that index past the snapshot. `message` is the message of the panic.
pub(crate) fn is_applying_entries(code: &Code, message: &str, files: &SourceFiles) -> bool {
    // An index far below the log shows that the index was not moved, whatever the code can do.
    let is_below_log = message.contains("[-") && !contains_any(message, &["[-1]", "[-1:"]);
    let mut applies = false;
    let mut skips_snapshot = false;
    for frame in sources::call_stack(code, files) {
        let before = sources::enclosing_function_lines(&frame, files)
            .into_iter()
            .filter(|(line, text)| *line <= frame.line && !is_logging(text));
        for (distance, (_, text)) in before.rev().enumerate() {
            let text = text.to_lowercase();
            let is_near = distance < APPLY_CONTEXT_LINES;
            let follows_commit = is_below_log && text.contains("commitindex");
            applies |= is_near
                && (follows_commit || contains_any(&text, &["applied", "committedentries"]));
            skips_snapshot |= text.split_once("applied = ").is_some_and(|(_, value)| {
                contains_any(value, &["max(", "snap", "includ", "first", "base"])
            });
        }
    }
    applies && (is_below_log || !skips_snapshot)
}

/// Whether the service may reject a snapshot that is older than its state.
pub(crate) fn checks_snapshot_index(files: &SourceFiles) -> bool {
    let patterns =
        [".condinstallsnapshot(", "if .snapshotindex", "( .snapshotindex", ":= .snapshotindex"];
    files.is_empty() || find_line(files, &patterns).is_some()
}

/// Patterns for [`find_line`]. Each list covers both courses and ends with a function that every
/// solution has.
const ELECTION_TIMER: &[&str] =
    &["func ticker(", "func tick(", "rand.int", "func election", "func make("];
const VOTE_HANDLER: &[&str] = &["func ) handle vote(", "func ) requestvote(", "func step("];
const ELECTION_WIN: &[&str] = &["func becomeleader(", "if .votegranted", "func make("];
const HEARTBEAT: &[&str] = &["func sendheartbeat(", "appendentriesargs{", "func make("];
const APPEND_HANDLER: &[&str] =
    &["func ) appendentries(", "func ) handleappend", "func step(", "func make("];
const COMMIT: &[&str] =
    &["func commit (", "matchindex[ >=", ".match >", "func start(", "func step("];
const APPLY: &[&str] = &["func handleraftready(", "func handleready(", "applych <-", "func make("];
const REBALANCE: &[&str] = &["func balance (", "range .groups", "func ) join("];
const SERVICE: &[&str] =
    &["func handleraftready(", "func handleready(", "range applych", "<- applych", "func get("];

impl TraceViolation {
    /// Returns the code to read first if the trace shows no responsible line.
    #[must_use]
    pub fn find_hint(&self, files: &SourceFiles) -> Option<Code> {
        let patterns = match self.kind {
            ViolationKind::Shard(ShardViolation::ConfigsDiffer { .. }) => REBALANCE,
            ViolationKind::Answer(_) | ViolationKind::Shard(_) => SERVICE,
            _ => match self.rule {
                Invariant::OneVotePerTerm | Invariant::LeaderCompleteness => VOTE_HANDLER,
                Invariant::ElectionSafety => ELECTION_WIN,
                Invariant::LogMatching | Invariant::CommittedImmutable => APPEND_HANDLER,
                Invariant::CommittedOnQuorum | Invariant::CurrentTermCommit => COMMIT,
                _ => APPLY,
            },
        };
        find_line(files, patterns)
    }
}

/// Patterns for the line that lowers `nextIndex` after a rejection.
const BACKOFF: &[&str] =
    &["nextindex[ ] = conflict", "nextindex[ ] = .xindex", "nextindex[ ]--", "nextindex[ ] -= "];

impl Deviation {
    /// Returns the line that needs the fix. `code` is the line or the handler that was running.
    pub(crate) fn locate(self, code: Option<Code>, files: &SourceFiles) -> Option<Code> {
        let find = |patterns| find_line(files, patterns);
        match self {
            Self::SlowBackoff { .. } => find(&["nextindex[ ]--", "nextindex[ ] -= 1"]).or(code),
            Self::UnsavedSnapshot { saved, .. } => {
                let erases = find(&[".save( nil)", ".savestateandsnapshot( nil)"]);
                let erases = erases.filter(|_| saved == 0);
                erases.or(code).or_else(|| find(&["func installsnap", "func snapshot("]))
            }
            Self::RepeatsRejected { .. } => find(BACKOFF).or(code),
            Self::ReusesIndex { .. } => find_function("Start", files),
            Self::SilentLeader { .. } => find(HEARTBEAT),
            Self::RejectsVote { .. } => code.or_else(|| find(VOTE_HANDLER)),
            Self::IgnoresTerm { .. } => code.or_else(|| find(&["func step("])),
            _ => code.or_else(|| find(APPEND_HANDLER)),
        }
    }
}

impl Stall {
    /// Returns the code that should have made progress.
    #[must_use]
    pub fn find_hint(&self, files: &SourceFiles) -> Option<Code> {
        let patterns: &[&str] = match self.kind {
            StallKind::NoCandidate => ELECTION_TIMER,
            StallKind::VotersNeverCampaign { .. } | StallKind::NoWinner { .. } => VOTE_HANDLER,
            StallKind::WinnerInactive { .. } => ELECTION_WIN,
            StallKind::LeadersChange { .. } => HEARTBEAT,
            StallKind::LeaderRefused { .. } | StallKind::NoResponses { .. } => APPEND_HANDLER,
            StallKind::NothingCommitted { .. } => COMMIT,
            StallKind::Lagging(_) => &["func sendappend(", "func step("],
            StallKind::NeedsRemoved { .. } => &[".proposeconfchange(", "func step("],
            StallKind::NotApplied { .. }
            | StallKind::WorkerWaits { .. }
            | StallKind::Unserved(_) => APPLY,
        };
        find_line(files, patterns)
    }
}
