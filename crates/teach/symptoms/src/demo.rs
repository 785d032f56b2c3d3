//! Demos: an injected bug and the steps that make its effect visible. See `data/demos.toml`.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use i18n::Lang;

use crate::data::DemoEntry;

/// An injected bug and the steps that make its effect visible in a running cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Demo {
    /// The bug's stable name, as in the crate `mutants`.
    pub bug: String,
    /// The store that the steps act on.
    pub target: Target,
    /// Whether the bug is injected into every store rather than only the target.
    pub is_everywhere: bool,
    /// Whether the bug makes a store panic. Such a demo requires a live cluster, where each store
    /// runs in a separate worker and a panic stops only that store.
    pub is_fatal: bool,
    /// The steps, in order.
    pub steps: Vec<Step>,
    /// The visible effect, in one sentence.
    pub effect: String,
    /// Scenario conditions that end the demo as soon as they hold. Empty if the demo ends with an
    /// invariant violation.
    pub sees: Vec<String>,
    /// The ID of the store to inspect at the end, or 0 if the demo ends with an invariant
    /// violation.
    pub store: u64,
    /// The panel or inspector tab that shows the effect, or empty if the effect is visible in the
    /// cluster diagram.
    pub panel: String,
    /// The seed of the run. Defaults to [`DEFAULT_SEED`]. Other seeds give different schedules.
    pub seed: u64,
}

/// The random seed for a demo that does not specify one.
pub const DEFAULT_SEED: u64 = 1;

/// The store that a demo's steps act on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Target {
    /// The leader of the displayed region.
    Leader,
    /// A follower of the displayed region.
    Follower,
}

/// A step of a demo.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum Step {
    /// Crash the store.
    Crash,
    /// Restart the store.
    Restart,
    /// Crash the current leader.
    CrashLeader,
    /// Block all links between the store and the others.
    Isolate,
    /// Remove every partition and unblock every link.
    Heal,
    /// Write a few keys.
    Write,
    /// Write a few keys through this store only.
    WriteHere,
    /// Read a key through this store only.
    ReadHere,
    /// Fill the store's disk so that its writes block.
    FillDisk,
    /// Free up space on the store's disk.
    FreeDisk,
    /// Compact the log.
    Compact,
    /// Transfer leadership to the store.
    Lead,
    /// Start an election on the store.
    Campaign,
    /// Start an election on the store. Its vote requests reach only the current leader, whose
    /// response is held back.
    HoldVote,
    /// Remove the peer on the store.
    Remove,
    /// Remove the peer on the current leader.
    RemoveLeader,
    /// Remove the peers on both followers at the same time.
    RemoveTwo,
    /// Remove the peer on the current leader, then isolate that store so that its in-flight
    /// messages are lost.
    RemoveAndIsolateLeader,
    /// Add a peer on the store.
    Add,
    /// Split the region in half.
    Split,
}

impl Step {
    /// Returns the step's name, which the data files and the page use.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl Demo {
    pub(crate) fn new(bug: &str, entry: &DemoEntry, lang: Lang) -> Self {
        Self {
            bug: bug.to_owned(),
            target: entry.target,
            is_everywhere: entry.all_stores,
            is_fatal: entry.panics,
            steps: entry.steps.clone(),
            effect: entry.effect.get(lang).to_owned(),
            sees: entry.until.clone(),
            store: entry.inspect.store,
            panel: entry.inspect.panel.clone(),
            seed: DEFAULT_SEED,
        }
    }
}
