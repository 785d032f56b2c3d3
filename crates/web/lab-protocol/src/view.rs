//! The view model of the *Run your own Raft* page. Times are in virtual microseconds.

use std::borrow::Cow;

use frames::action::Action;
use i18n::{Key, key};
use serde::{Deserialize, Serialize};

use crate::Command;

/// Maximum number of a store's database rows that are rendered at once.
pub const MAX_DISK_ROWS: usize = 48;

/// A message to translate, or verbatim text.
pub type Text = i18n::Arg;
/// A CSS class, a test id or the name of an icon.
pub type Name = Cow<'static, str>;

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct View {
    /// The status of the most recently chosen file, or `None` once it has opened successfully.
    pub file: Option<FileStatus>,
    pub page: Page,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileStatus {
    /// The file with this name is being opened.
    Opening(String),
    /// The file could not be opened. The fields are the error message and a suggested fix.
    Failed(Text, Text),
    /// The page is waiting for a build from the kit.
    Waiting(Text),
}

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Page {
    /// The start page, which explains how to build the program.
    #[default]
    Start,
    /// The kit is running, and its first build is not ready.
    FirstBuild,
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

/// The displayed status of a test, a group of tests, or a bug found in the previous build.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// The CSS state class, without its `is-` prefix.
    pub state: Name,
    pub icon: Name,
    pub name: Text,
    pub summary: Text,
}

/// The test overview page: the progress of the bug search, the bugs found, and all tests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tests {
    pub title: Text,
    /// A note on how long the finished runs would have taken with `go test`.
    pub subtitle: Option<Text>,
    /// The number of finished runs and the number of planned runs.
    pub progress: (u32, u32),
    pub time_left: Text,
    /// The button that stops, resumes or extends the search.
    pub control: Button,
    pub is_memory_full: bool,
    /// What the search has covered, and the violations that have no card.
    pub findings: Vec<Text>,
    pub selection: Selection,
    /// The bugs of earlier builds, followed by the new bugs.
    pub earlier: Vec<Status>,
    pub bugs: Vec<Bug>,
    /// The heading above the test list, which is grouped by lab part (such as 3A).
    pub heading: Text,
    pub notes: Vec<Text>,
    pub parts: Vec<Part>,
    pub can_start_servers: bool,
    /// The name and modification time of the program file.
    pub file: Text,
}

/// The control with which the user chooses the tests to run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Selection {
    pub options: Vec<Text>,
    /// Index into `options`.
    pub selected: usize,
    /// Explains skipped parts and automatic rebuilds.
    pub notes: Vec<Text>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bug {
    /// Identifies the bug. The key stays the same while the search adds and reorders bugs.
    pub key: String,
    pub title: Text,
    /// The test's message, to look up in *My test fails* if the bug has no other explanation.
    pub symptom: Option<String>,
    pub watch: Command,
    pub quotes: Vec<Quote>,
    pub detail: Option<Text>,
    /// The events that prove the violation.
    pub events: Vec<Text>,
    /// The name of the shrunk run, if there is one.
    pub story_title: Option<Text>,
    /// The steps of the shrunk run.
    pub story: Vec<Text>,
    /// Whether `go test` shows the bug.
    pub scope: Text,
    pub tests: Vec<BugTest>,
}

/// How often a test exposes a bug, and in which schedules.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BugTest {
    pub name: String,
    pub summary: Text,
    /// The test's failure message.
    pub reason: Option<Remark>,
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
    /// Whether the icon alone conveys the result, so that the summary text is redundant.
    pub icon_suffices: bool,
    pub passed: u32,
}

/// An explanatory sentence, followed by an excerpt of the program's output.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remark {
    pub text: Option<Text>,
    pub output: Option<String>,
}

/// A location in the student's code.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quote {
    /// The file and line, such as `raft.go:138`, or `None` if only the function is known.
    pub location: Option<String>,
    pub label: Text,
    pub lines: Vec<SourceLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceLine {
    /// The 1-based line number.
    pub number: u32,
    /// The text of the line, without the indentation that all quoted lines share.
    pub text: String,
    pub is_marked: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunKind {
    /// A run of a test, from the search or from a file.
    Test,
    /// An interactive session in which the servers run without a test.
    Servers,
    /// The lesson *Find the line*.
    Lesson,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    pub kind: RunKind,
    /// The time that this view describes, or `None` if the run is not being played back.
    pub now_us: Option<u64>,
    /// The search status that is shown next to the back button.
    pub search: Vec<Text>,
    pub card: Card,
    pub panels: Vec<Panel>,
    /// For each server whose persisted state differs from its in-memory state, the server ID and
    /// the persisted values that differ.
    pub unsaved: Vec<(u32, Vec<Span>)>,
}

/// What went wrong in a run, and the steps that led there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Card {
    /// The CSS class of the header.
    pub tone: Option<Name>,
    pub label: Option<Text>,
    pub title: Text,
    /// The line that caused the failure, or else the one at which it shows.
    pub quote: Option<Quote>,
    pub ending: Option<Remark>,
    pub can_play: bool,
    pub buttons: Vec<Button>,
    /// Whether the user has taken over the servers from the test.
    pub is_taken_over: bool,
    pub advice: Option<Text>,
    pub steps: Vec<Step>,
    pub notes: Vec<Text>,
}

/// An event shown in a list: a step that led to the bug, or an injected fault.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    pub title: Text,
    pub us: Option<u64>,
    pub server: Option<u32>,
    /// Whether this is one of the events that together prove an invariant violation.
    pub is_proof: bool,
    pub is_selected: bool,
    pub evidence: Option<Evidence>,
    pub quote: Option<Quote>,
}

/// What a server received, changed, persisted and sent in a step.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The server's term, and its role if that is known.
    pub role: Option<(u64, Option<Text>)>,
    pub facts: Vec<Fact>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    pub name: Text,
    /// Whether this is the main fact of the step.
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
    /// A summary of a log. The first field labels the omitted prefix, such as a snapshot. The
    /// second lists the remaining entries as `(index range, term)`.
    Entries(Option<Text>, Vec<(String, u64)>),
}

/// A section of the run page that is shown next to the [`Card`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Panel {
    Client(Client),
    Disk(Disk),
    Fields(Fields),
    Listing(Listing),
    /// The most recent faults that the test injected.
    Faults(Vec<Step>),
    Output(Output),
    /// A prompt to rebuild the program and load the new build.
    Reload,
    Save,
    Story(Story),
}

/// The steps of a generated run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Story {
    pub title: Text,
    pub steps: Vec<Step>,
    /// The lines of text that the user can copy.
    pub text: Vec<Text>,
}

/// The panel in which the user sends client requests to a TinyKV cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Client {
    /// The Go panic that ended the program.
    pub panic: Option<String>,
    pub stores: Vec<u32>,
    /// The maximum length of a key or value.
    pub max_input_len: u32,
    /// The user's operations, newest first.
    pub operations: Vec<Operation>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    pub action: Action,
    /// The state of the operation: `open`, `done`, `unknown` or `failed`.
    pub state: Name,
    pub state_label: Text,
    /// The values that the operation read, or the reason why it failed.
    pub result: Option<Text>,
    pub has_value: bool,
    pub details: Text,
}

/// The databases of a TinyKV store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disk {
    pub store: u32,
    pub title: Text,
    /// The store's Raft, apply and region state records, each as a name and a list of
    /// `(field, value)` pairs.
    pub states: Vec<(String, Vec<(String, String)>)>,
    /// The total number of rows. `rows` holds only those starting at index `first`.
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
    /// The newest log entries as `(label, command)`. The label contains the index and term.
    pub entries: Vec<(String, String)>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Field {
    pub name: String,
    pub value: String,
    /// The source location that last set the field.
    pub location: Option<String>,
    pub since_us: u64,
}

/// The source listing of the lesson *Find the line*, with the user's guess highlighted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    pub functions: Vec<Vec<SourceLine>>,
    pub guess: Option<Guess>,
}

/// The feedback on the source line that the user guessed to be the bug.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Guess {
    pub status: Status,
    /// The corrected line, or `None` until the user has found the buggy one.
    pub correction: Option<String>,
    pub button: Option<Button>,
}

/// The program's output around a point in time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Output {
    /// The point in time, or `None` for the end of the run.
    pub us: Option<u64>,
    /// The output lines as `(time, text)`, or `None` while the run is loading.
    pub lines: Option<Vec<(u64, String)>>,
}

/// A step of the example on the start page.
#[derive(Debug)]
pub struct ExampleStep {
    /// The locale key of the step's description.
    pub title: Key,
    pub at: &'static str,
    pub line: u32,
    pub function: &'static str,
    pub code: &'static str,
}

const FIRST_VOTE_STEP: ExampleStep = ExampleStep {
    title: key!("example-first"),
    at: "0.488",
    line: 138,
    function: "RequestVote",
    code: "rf.votedFor = args.CandidateId",
};
/// The steps of the run that is recorded in `www/lab.example.run`.
pub const EXAMPLE_STEPS: [ExampleStep; 3] = [
    FIRST_VOTE_STEP,
    ExampleStep {
        title: key!("example-clear"),
        at: "0.509",
        line: 111,
        function: "becomeFollower",
        code: "rf.votedFor = -1",
    },
    ExampleStep { title: key!("example-second"), at: "0.523", ..FIRST_VOTE_STEP },
];
