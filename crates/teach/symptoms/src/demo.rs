//! Demos: an injected bug and the steps that make its effect visible. See `data/demos.txt`.

use serde::{Deserialize, Serialize};

use i18n::Lang;

use crate::data::{DataError, Entry, entries};

pub(crate) const DEMOS: &str = include_str!("../data/demos.txt");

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

impl Demo {
    pub(crate) fn read(entry: &Entry, lang: Lang) -> Result<Self, DataError> {
        let on = entry.get("on");
        let target = match on.trim_start_matches("all ") {
            "leader" => Target::Leader,
            "follower" => Target::Follower,
            _ => return Err(entry.invalid("on", on)),
        };
        let step = |name| Step::named(name).ok_or_else(|| entry.invalid("do", name));
        let sees = entry.get("see").split(';').map(str::trim);
        let sees = sees.filter(|condition| !condition.is_empty());
        let mut look = entry.words("look");
        let store = look
            .next()
            .and_then(|store| store.strip_prefix('S')?.parse().ok());
        Ok(Self {
            bug: entry.name.to_owned(),
            target,
            is_everywhere: on.starts_with("all "),
            is_fatal: entry.get("fatal") == "yes",
            steps: entry.words("do").map(step).collect::<Result<_, _>>()?,
            effect: entry.get(lang.pick("en", "zh")).to_owned(),
            sees: sees.map(str::to_owned).collect(),
            store: store.unwrap_or_default(),
            panel: look.next().unwrap_or_default().to_owned(),
            seed: FIRST_SEED,
        })
    }
}

/// The demo of an injected bug, or `None` if it has none. Unlike [`Library`](crate::Library), this
/// does not link the symptoms and causes into the calling program.
#[must_use]
pub fn demo(bug: &str, lang: Lang) -> Option<Demo> {
    let entries = entries(DEMOS, None).ok()?;
    let entry = entries.iter().find(|entry| entry.name == bug)?;
    Demo::read(entry, lang).ok()
}
