//! The messages between the page and the finder's worker.

use serde::{Deserialize, Serialize};

/// The language of an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Lang {
    /// English.
    #[default]
    En,
    /// Simplified Chinese.
    Zh,
}

/// A question from the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    /// Grows with each question, so that the page can ignore late answers.
    pub number: u32,
    /// The language of the answer. The text may be in any language.
    pub lang: Lang,
    /// The text that the user pasted or typed, unchanged.
    pub text: String,
}

/// The worker's answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The number of the question. Zero means that the worker is ready for the first one.
    pub number: u32,
    /// The recognised symptoms, most likely first; empty if nothing fits well.
    pub found: Vec<Found>,
    /// Questions that help to choose between the causes.
    pub asks: Vec<Ask>,
}

/// A question about what the user can see.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ask {
    /// The question.
    pub question: String,
    /// The possible replies. The chosen one is added to the text.
    pub replies: Vec<String>,
}

/// A recognised symptom.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Found {
    /// The stable name of the symptom.
    pub id: String,
    /// The pasted line that was recognised, without colour codes. If the symptom was found by
    /// words, this is an example line that a test prints; empty if there is none.
    pub line: Vec<Piece>,
    /// Whether the user pasted this line.
    pub is_pasted: bool,
    /// The file that prints such a line; empty if unknown.
    pub seen_in: String,
    /// What the line means.
    pub meaning: String,
    /// A question that helps to choose between the causes; empty if there is none.
    pub ask: String,
    /// The likely causes, most likely first.
    pub causes: Vec<Cause>,
}

/// A part of a line.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Piece {
    /// Whether the part helps to choose between the causes.
    pub is_marked: bool,
    /// The text.
    pub text: String,
}

/// A possible mistake in a student's code.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    /// Its stable name.
    pub id: String,
    /// What is wrong, as one sentence.
    pub title: String,
    /// The evidence for this cause and against the others; empty if it is the only cause.
    pub sign: String,
    /// Whether the pasted text contains that evidence.
    pub fits: bool,
    /// How to check this in the student's own code.
    pub check: String,
    /// What to change.
    pub fix: String,
    /// The change as code; empty if no code is needed.
    pub code: Vec<CodeLine>,
    /// How to see the effect in a cluster; absent if no steps show it every time.
    pub demo: Option<Demo>,
    /// The injected bug that is this mistake; empty if there is none.
    pub bug: String,
    /// The id of a lesson about it; empty if there is none.
    pub lesson: String,
    /// The id of a scene that shows the situation; empty if there is none.
    pub scene: String,
}

/// A line of code.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CodeLine {
    /// `+` for a line to add, `-` for one to remove, a space for the others.
    pub mark: char,
    /// The line.
    pub text: String,
}

/// A demonstration: an injected bug, and the steps that make its effect visible in a running
/// cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Demo {
    /// The bug's stable name, as in the crate `mutants`.
    pub bug: String,
    /// The store that the steps are about.
    pub target: Target,
    /// Whether every store gets the bug, or only the target.
    pub is_everywhere: bool,
    /// Whether the bug makes a store panic. Only a live cluster survives that, because each of its
    /// stores has a worker of its own.
    pub is_fatal: bool,
    /// The steps, in order.
    pub steps: Vec<Step>,
    /// What the user then sees, as one sentence.
    pub effect: String,
    /// What is so at the end of the run that is shown, as conditions of scenarios. The run ends as
    /// soon as they hold. Empty if an invariant breaks.
    pub sees: Vec<String>,
    /// The number of the store to look at then; 0 if an invariant breaks.
    pub store: u64,
    /// The panel or the tab of the inspector that shows it; empty if the stage does.
    pub panel: String,
    /// The seed of the run that is shown: [`FIRST_SEED`], or another one for another schedule.
    pub seed: u64,
}

/// The usual seed of a demonstration.
pub const FIRST_SEED: u64 = 1;

/// The store that the steps are about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    /// The leader of the region that is shown.
    Leader,
    /// One of its followers.
    Follower,
}

/// A step of a demonstration.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Step {
    /// Crash the store.
    Crash,
    /// Restart the store.
    Restart,
    /// Crash the present leader.
    CrashLeader,
    /// Block all links between the store and the others.
    CutOff,
    /// Remove every partition and unblock every link.
    Heal,
    /// Write a few keys.
    Write,
    /// Write a few keys through this store only.
    WriteHere,
    /// Read a key through this store only.
    ReadHere,
    /// Fill the disk of the store, so that its writes wait.
    FillDisk,
    /// Make room on the disk of the store.
    FreeDisk,
    /// Compact the log.
    Compact,
    /// Transfer leadership to the store.
    Lead,
    /// Start an election on the store.
    Campaign,
    /// Start an election on the store that only the present leader hears, and hold its vote back.
    HoldVote,
    /// Remove the peer on the store.
    Remove,
    /// Remove the peer on the present leader.
    RemoveLeader,
    /// Remove the peers on both followers at the same time.
    RemoveTwo,
    /// Remove the peer on the present leader, and lose its last messages.
    RemoveUnheard,
    /// Add a peer on the store.
    Add,
    /// Split the region in halves.
    Split,
}

impl Step {
    /// Every step with its name. The data files and the page use these names.
    pub const ALL: [(&'static str, Self); 20] = [
        ("crash", Self::Crash),
        ("restart", Self::Restart),
        ("crash-leader", Self::CrashLeader),
        ("cut-off", Self::CutOff),
        ("heal", Self::Heal),
        ("write", Self::Write),
        ("write-here", Self::WriteHere),
        ("read-here", Self::ReadHere),
        ("fill-disk", Self::FillDisk),
        ("free-disk", Self::FreeDisk),
        ("compact", Self::Compact),
        ("lead", Self::Lead),
        ("campaign", Self::Campaign),
        ("hold-vote", Self::HoldVote),
        ("remove", Self::Remove),
        ("remove-leader", Self::RemoveLeader),
        ("remove-two", Self::RemoveTwo),
        ("remove-unheard", Self::RemoveUnheard),
        ("add", Self::Add),
        ("split", Self::Split),
    ];

    /// The step with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        let found = Self::ALL.into_iter().find(|(known, _)| *known == name);
        found.map(|(_, step)| step)
    }

    /// Its name.
    #[must_use]
    pub fn name(self) -> &'static str {
        let found = Self::ALL.into_iter().find(|(_, step)| *step == self);
        found.map_or("", |(name, _)| name)
    }
}
