//! The benchmark cases. Keep the names in sync with the list in `xtask`.

/// A benchmark case: a number of passes of the same workload.
#[derive(Debug, Clone, Copy)]
pub struct Case {
    /// The name by which `cargo xtask bench core` selects the case.
    pub name: &'static str,
    /// Number of Raft groups that share the event loop.
    pub groups: usize,
    /// Number of voters per group.
    pub voters: usize,
    /// The work that each group does per pass.
    pub work: Work,
    /// Number of passes, chosen so that the slower implementation takes about 200 ms.
    pub passes: usize,
}

/// The work that a group does in one pass (benchmark iteration). A pass ends when all peers are
/// idle.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Work {
    /// The leader receives a batch of this many proposals.
    Propose(usize),
    /// Every peer ticks once, so the leader sends heartbeats.
    Tick,
}

/// All benchmark cases.
pub const CASES: [Case; 5] = [
    Case { name: "singles3", groups: 1, voters: 3, work: Work::Propose(1), passes: 64_000 },
    Case { name: "batch3", groups: 1, voters: 3, work: Work::Propose(64), passes: 1_500 },
    Case { name: "batch5", groups: 1, voters: 5, work: Work::Propose(64), passes: 1_000 },
    Case { name: "groups1000", groups: 1_000, voters: 3, work: Work::Propose(1), passes: 40 },
    Case { name: "idle1000", groups: 1_000, voters: 3, work: Work::Tick, passes: 200 },
];

impl Case {
    /// Looks up a case by name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<&'static Self> {
        CASES.iter().find(|case| case.name == name)
    }

    /// Returns the number of operations per pass: committed proposals or group ticks.
    #[must_use]
    pub fn operations_per_pass(&self) -> usize {
        match self.work {
            Work::Propose(batch) => self.groups * batch,
            Work::Tick => self.groups,
        }
    }
}
