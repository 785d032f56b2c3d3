//! What the route shows, ready to be drawn. Times are virtual microseconds.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};
use types::action::Action;

use crate::Command;

/// Rows of a store's databases that are rendered at once.
pub const DISK_ROWS: usize = 48;

/// A message to translate, or verbatim text.
pub type Text = i18n::Arg;
/// A CSS class, a test id or the name of an icon.
pub type Name = Cow<'static, str>;

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct View {
    /// The state of the most recently chosen file, unless it has opened.
    pub file: Option<FileStatus>,
    pub page: Page,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileStatus {
    /// The file with this name is being opened.
    Opening(String),
    /// What went wrong, and what to do about it.
    Failed(Text, Text),
}

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Page {
    /// How to build the program.
    #[default]
    Start,
    Tests(Box<Tests>),
    Run(Box<Run>),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Button {
    pub id: Name,
    pub icon: Name,
    pub label: Text,
    pub command: Command,
}

/// A result with an icon: a test, a group of tests, or a bug of the previous build.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// The CSS class without `is-`.
    pub state: Name,
    pub icon: Name,
    pub name: Text,
    pub summary: Text,
}

/// The progress of the search, its bugs, and all tests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tests {
    pub title: Text,
    /// How long `go test` would have taken.
    pub subtitle: Option<Text>,
    /// Finished and planned runs.
    pub progress: (u32, u32),
    pub time_left: Text,
    /// Stops, resumes or extends the search.
    pub control: Button,
    pub is_memory_full: bool,
    /// The bugs of the previous build.
    pub earlier: Vec<Status>,
    pub bugs: Vec<Bug>,
    /// The heading and the notes above the parts.
    pub heading: Text,
    pub notes: Vec<Text>,
    pub parts: Vec<Part>,
    pub can_start_servers: bool,
    /// The name and build time of the file.
    pub file: Text,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bug {
    /// Stable while the search adds and reorders bugs.
    pub key: String,
    pub title: Text,
    pub watch: Command,
    pub quotes: Vec<Quote>,
    pub detail: Option<Text>,
    /// The test's own message.
    pub reason: Option<Remark>,
    pub tests: Vec<BugTest>,
    pub more: Option<Button>,
}

/// How often a test shows a bug, and in which schedules.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BugTest {
    pub test: u16,
    pub name: String,
    pub summary: Text,
    pub schedules: Vec<u32>,
    pub more: Option<Button>,
}

/// The tests of one part of the lab.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    pub status: Status,
    pub title: Option<Text>,
    pub needs_attention: bool,
    pub tests: Vec<Test>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Test {
    pub status: Status,
    /// Whether the summary only repeats the icon.
    pub icon_suffices: bool,
    pub passed: u32,
}

/// A sentence, followed by output of the program.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remark {
    pub text: Option<Text>,
    pub output: Option<String>,
}

/// A location in the student's code.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quote {
    /// For example `raft.go:138`, or `None` if only the function is known.
    pub location: Option<String>,
    pub label: Text,
    pub lines: Vec<SourceLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceLine {
    /// Counts from 1.
    pub number: u32,
    /// Without the indentation that all quoted lines share.
    pub text: String,
    pub is_marked: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunKind {
    /// A run of a test, from the search or from a file.
    Test,
    /// Servers without a test.
    Servers,
    /// A run that was reconstructed from a log.
    Log,
    /// The lesson *Find the line*.
    Lesson,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    pub kind: RunKind,
    /// The moment that this view describes, or `None` if the run is not on the stage.
    pub now_us: Option<u64>,
    /// The state of the search, next to the back button.
    pub search: Vec<Text>,
    pub card: Card,
    pub panels: Vec<Panel>,
    /// The server that *Why?* asks about.
    pub why_server: Option<u32>,
    /// For each server, the persisted values that differ from those in memory.
    pub unsaved: Vec<(u32, Vec<Span>)>,
}

/// What went wrong in a run, and the steps that led there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Card {
    /// The CSS class of the header.
    pub tone: Option<Name>,
    pub label: Option<Text>,
    pub title: Text,
    pub ending: Option<Remark>,
    pub can_play: bool,
    pub buttons: Vec<Button>,
    /// Whether the user has taken over the servers from the test.
    pub is_taken_over: bool,
    pub advice: Option<Text>,
    pub steps: Vec<Step>,
    pub notes: Vec<Text>,
}

/// An event in a list: a step towards the bug, a reason in an answer, or a fault.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    pub title: Text,
    pub us: Option<u64>,
    pub server: Option<u32>,
    /// Whether it is one of the events that together violate a rule.
    pub is_proof: bool,
    pub is_selected: bool,
    pub evidence: Option<Evidence>,
    pub quote: Option<Quote>,
    /// The lines of the trace or log that show the event.
    pub lines: Vec<String>,
}

/// What a server received, changed, persisted and sent in a step.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The server's term, and its role if that is known.
    pub role: Option<(u64, Option<Text>)>,
    /// The main fact in a few words.
    pub label: Option<Text>,
    pub facts: Vec<Fact>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    pub name: Text,
    /// Whether the step is about this fact.
    pub is_subject: bool,
    pub spans: Vec<Span>,
}

/// A part of a [`Fact`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Span {
    Plain(Text),
    Strong(Text),
    /// The old and the new role.
    Role(Text, Text),
    Field {
        name: String,
        old: Option<String>,
        value: String,
        is_persisted: bool,
    },
    /// What precedes the shown entries, and each range of indexes with its term.
    Entries(Option<Text>, Vec<(String, u64)>),
}

/// A section next to the card.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Panel {
    Answer(Answer),
    Client(Client),
    Disk(Disk),
    Fields(Fields),
    Listing(Listing),
    /// The most recent faults that the test injected.
    Faults(Vec<Step>),
    Output(Output),
    /// Invites the user to load a new build.
    Reload,
    Save,
}

/// The answer to a *Why?* question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// Increases with each question, so that the page can focus a new answer.
    pub number: u32,
    pub us: u64,
    pub summary: Text,
    pub reasons: Vec<Step>,
}

/// The client of a TinyKV.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Client {
    /// The Go panic that ended the program.
    pub panic: Option<String>,
    pub stores: Vec<u32>,
    /// The maximum length of a key or value.
    pub max_input_len: u32,
    /// Newest first.
    pub operations: Vec<Operation>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    pub action: Action,
    /// `open`, `done`, `unknown` or `failed`.
    pub state: Name,
    pub state_label: Text,
    /// What was read, or why the operation failed.
    pub result: Option<Text>,
    pub has_value: bool,
    pub details: Text,
}

/// The databases of a TinyKV store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disk {
    pub store: u32,
    pub title: Text,
    /// The name and the fields of each raft, apply and region state.
    pub states: Vec<(String, Vec<(String, String)>)>,
    /// The number of all rows, and the index of the first one in `rows`.
    pub count: u32,
    pub first: u32,
    pub rows: Vec<DiskRow>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskRow {
    /// Whether the row is in `raftdb`, rather than `kvdb`.
    pub is_raft: bool,
    pub key: Vec<u8>,
    pub meaning: String,
    pub values: String,
    pub size: u64,
}

/// The state of the selected server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fields {
    pub server: u32,
    pub fields: Vec<Field>,
    /// The index and term, and the command, of the newest log entries.
    pub entries: Vec<(String, String)>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Field {
    pub name: String,
    pub value: String,
    /// The line that set the field.
    pub location: Option<String>,
    pub since_us: u64,
}

/// The code of the lesson. The chosen line is marked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    pub functions: Vec<Vec<SourceLine>>,
    pub guess: Option<Guess>,
}

/// The feedback on the chosen line.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Guess {
    pub status: Status,
    /// The corrected line, once the wrong one is found.
    pub correction: Option<String>,
    pub button: Option<Button>,
}

/// What the program printed around a moment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Output {
    /// The moment, or `None` for the end of the run.
    pub us: Option<u64>,
    /// Each line with its time, or `None` while the run is loading.
    pub lines: Option<Vec<(u64, String)>>,
}

/// A step of the example on the start page.
#[derive(Debug)]
pub struct ExampleStep {
    /// The locale key of what happens.
    pub title: &'static str,
    pub at: &'static str,
    pub line: u32,
    pub function: &'static str,
    pub code: &'static str,
}

const VOTES: ExampleStep = ExampleStep {
    title: "example-first",
    at: "0.419",
    line: 138,
    function: "RequestVote",
    code: "rf.votedFor = args.CandidateId",
};
/// The run in `www/own-raft.example.run`.
pub const EXAMPLE: [ExampleStep; 3] = [
    VOTES,
    ExampleStep {
        title: "example-clear",
        at: "0.441",
        line: 111,
        function: "becomeFollower",
        code: "rf.votedFor = -1",
    },
    ExampleStep {
        title: "example-second",
        at: "0.641",
        ..VOTES
    },
];
