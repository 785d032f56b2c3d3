//! One-line failure reports that state what was violated, where and when.

use std::fmt::{self, Display};

use types::{
    id::{RegionId, StoreId},
    io::Stop,
    raft::{LogIndex, Term},
};

use super::Profile;

/// A failed run. Its `Display` output is a single line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    pub seed: u64,
    /// The kind of run that failed. It is [`Profile::All`] only if the simulator itself panicked.
    pub profile: Profile,
    /// A one-line description with the invariant, store, region, term, index, event and details.
    pub what: String,
    /// The steps leading up to the failure, oldest first.
    pub trace: Vec<String>,
}

impl Failure {
    /// Returns the command that reproduces the failure and prints its trace.
    #[must_use]
    pub fn repro_command(&self, rule: Option<&str>) -> String {
        let Self { seed, profile, .. } = self;
        let next = seed.saturating_add(1);
        let mut command =
            format!("cargo xtask soak --seeds {seed}..{next} --profile {profile} --trace");
        if let Some(rule) = rule {
            command += &format!(" --rule {rule}");
        }
        command
    }
}

impl Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "seed {}, {}: {}", self.seed, self.profile, self.what)
    }
}

/// The location of a failure. Unknown parts are `None`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Location {
    pub(crate) store: Option<StoreId>,
    pub(crate) region: Option<RegionId>,
    pub(crate) term: Option<Term>,
    pub(crate) index: Option<LogIndex>,
}

impl Location {
    pub(crate) fn in_region(region: Option<RegionId>) -> Self {
        Self { region, ..Self::default() }
    }

    /// Adds the location details from a store's stop reason.
    pub(crate) const fn with_stop(self, store: StoreId, stop: &Stop) -> Self {
        let mut location = self;
        location.store = Some(store);
        match stop {
            Stop::InconsistentDisk { region, .. } => location.region = Some(*region),
            Stop::CommittedOverwritten { region, index, term } => {
                location.region = Some(*region);
                location.index = Some(*index);
                location.term = Some(*term);
            }
            Stop::EntriesSkipped { region, found, .. } => {
                location.region = Some(*region);
                location.index = Some(*found);
            }
            Stop::CorruptRow { .. }
            | Stop::NewerDisk { .. }
            | Stop::ForeignDisk { .. }
            | Stop::Panic { .. } => {}
        }
        location
    }

    /// Formats a failure in the same one-line layout as an invariant violation, with a dash for
    /// each unknown part of the location.
    pub(crate) fn format_line(
        &self,
        what: impl Display,
        when: impl Display,
        detail: impl Display,
    ) -> String {
        let store = format_or_dash("S", self.store);
        let region = format_or_dash("R", self.region);
        let term = format_or_dash("T", self.term);
        let index = format_or_dash("", self.index);
        format!("{what}: {store} in {region}, {term}, index {index}, {when}: {detail}")
    }
}

fn format_or_dash<T: Display>(prefix: &str, known: Option<T>) -> String {
    known.map_or_else(|| format!("{prefix}-"), |known| known.to_string())
}

/// Returns the first line of the stop reason, since a panic message may span several.
pub(crate) fn first_line(stop: &Stop) -> String {
    stop.to_string().lines().next().unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failure_line_shows_dash_for_unknown_location_parts() {
        let location = Location { region: Some(RegionId::new(7)), ..Location::default() };
        let line = location.format_line("R16", "event 1.5", "no order");
        assert_eq!(line, "R16: S- in R7, T-, index -, event 1.5: no order");
        let stop = Stop::CommittedOverwritten {
            region: RegionId::new(3),
            index: LogIndex::new(9),
            term: Term::new(4),
        };
        let line = location.with_stop(StoreId::new(2), &stop).format_line(
            "stopped",
            "event 1.5",
            "details",
        );
        assert_eq!(line, "stopped: S2 in R3, T4, index 9, event 1.5: details");
    }
}
