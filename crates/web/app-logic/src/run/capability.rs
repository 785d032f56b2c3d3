//! What the displayed run can do. Views ask this, instead of testing where the run comes from.

use crate::run::Session;

/// Something that not every run supports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Capability {
    /// Crashes, partitions and faults of single messages.
    Faults,
    /// Splits, compaction, leader transfers and changes of one replica.
    Regions,
    /// Everything that needs this project's stores, such as their disks, steps and explanations.
    Internals,
    /// Continuing from the displayed moment in a new cluster.
    Copy,
}

impl Session {
    pub fn can(&self, capability: Capability) -> bool {
        if let Some(trace) = self.trace() {
            return match capability {
                Capability::Faults => trace.can_act,
                Capability::Regions => trace.can_act && self.cluster().scheduler_status().is_some(),
                Capability::Internals | Capability::Copy => false,
            };
        }
        // A copy would have neither the text of a lesson nor the goal of a challenge.
        capability != Capability::Copy
            || self.setup.lesson.is_none() && self.setup.options.goal.is_none()
    }

    /// Whether an action takes effect at the displayed moment.
    pub fn can_act(&self) -> bool {
        match self.trace() {
            Some(trace) => trace.can_act,
            None => self.is_present() || self.shows_state_before_reload(),
        }
    }
}
