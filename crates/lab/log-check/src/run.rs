//! Splits a log into runs, one per test. Tests reuse server names and terms, so lines from
//! different runs must never be compared.

use trace::hash;
use types::sorted::SortedMap;

use crate::checker::{Ambiguity, Group, OldIncarnation};
use crate::claim::Claim;
use crate::place::Place;
use crate::tester::TestLine;

/// Maximum number of finished runs kept.
const RUNS_MAX: usize = 500;
/// Maximum number of groups checked per run.
const GROUPS_MAX: usize = 20_000;

/// The lines of one test, or of a file without tests.
#[derive(Debug, Default)]
pub(crate) struct Run {
    /// The test name, or empty if none was printed.
    pub(crate) name: Box<str>,
    /// The result reported by the tester.
    has_passed: Option<bool>,
    /// The line with the reason for the test failure.
    pub(crate) reason: Option<Place>,
    groups: SortedMap<u64, Group>,
    /// Whether another test ran at the same time.
    is_mixed: bool,
}

impl Run {
    /// Whether any server has logged a line.
    fn has_servers(&self) -> bool {
        !self.groups.is_empty()
    }

    /// Whether the run is still empty.
    fn is_new(&self) -> bool {
        let is_silent = self.has_passed.is_none() && self.reason.is_none();
        is_silent && self.name.is_empty() && !self.has_servers()
    }

    /// Returns the test result, or `None` if the log does not include it.
    pub(crate) fn has_passed(&self) -> Option<bool> {
        self.has_passed.or(self.reason.map(|_| false))
    }

    pub(crate) fn groups(&self) -> impl Iterator<Item = &Group> {
        self.groups.values()
    }

    /// Returns the reason why a group cannot be checked, if any.
    pub(crate) fn doubt(&self, group: &Group) -> Option<Ambiguity> {
        let has_several = group.name.is_empty() && has_several_groups(&self.name);
        let doubt = match (self.is_mixed, has_several) {
            (true, _) => Some(Ambiguity::SeveralTests),
            (_, true) => Some(Ambiguity::SeveralGroups),
            _ => None,
        };
        doubt.or(group.doubt)
    }

    /// Whether all servers in the test belong to one Raft group, as in most lab tests.
    pub(crate) fn has_one_group(&self) -> bool {
        self.name.starts_with("Test (") && !has_several_groups(&self.name)
    }
}

/// Whether a course test runs several groups that share server names.
fn has_several_groups(name: &str) -> bool {
    let is_old = name.starts_with("Test: ") && !name.contains('(');
    is_old || name.contains("(5") || name.to_ascii_lowercase().contains("shard")
}

/// All runs in the input.
#[derive(Debug, Default)]
pub(crate) struct Runs {
    done: Vec<Run>,
    now: Run,
    /// Number of unfinished tests, according to `go test` and to the course tester.
    open: [u32; 2],
    /// Whether the package failed, possibly without naming a test.
    has_package_failed: bool,
    /// Servers from finished runs, which may still be logging.
    retired: SortedMap<u64, OldIncarnation>,
    /// Number of lines from retired servers.
    pub(crate) late: u64,
    /// Number of runs and lines dropped because of `RUNS_MAX` and `GROUPS_MAX`.
    pub(crate) left_out: u64,
}

impl Runs {
    /// Routes a claim to its group in the current run.
    pub(crate) fn take(&mut self, claim: &Claim<'_>, place: Place) {
        if self.is_late(claim) {
            self.late += 1;
            return;
        }
        let Some(group) = self.group(claim) else {
            self.left_out += 1;
            return;
        };
        if !group.take(claim, place) {
            self.cut();
            self.group(claim).map(|group| group.take(claim, place));
        }
    }

    fn group(&mut self, claim: &Claim<'_>) -> Option<&mut Group> {
        let key = hash(claim.group);
        let groups = &mut self.now.groups;
        let has_room = groups.len() < GROUPS_MAX || groups.contains_key(&key);
        has_room.then(|| groups.entry(key).or_insert_with(|| Group::new(claim.group)))
    }

    /// Whether the line comes from a server of an earlier run.
    fn is_late(&mut self, claim: &Claim<'_>) -> bool {
        let Some(incarnation) = claim.incarnation else {
            return false;
        };
        let incarnation = name_of(claim.server, incarnation);
        // A new server may reuse the address of an old one.
        if claim.term == Some(0) && claim.commit.unwrap_or(0) == 0 {
            self.retired.remove(&incarnation);
        }
        let Some(old) = self.retired.get_mut(&incarnation) else {
            return false;
        };
        // If the old server still receives messages, the earlier test is still running.
        self.now.is_mixed |= old.still_receives(claim, false) && self.now.has_servers();
        true
    }

    /// Processes a line of test output.
    pub(crate) fn test(&mut self, line: TestLine<'_>, place: Place) {
        match line {
            TestLine::Begins(name) => {
                self.cut();
                // Subtest names contain a slash.
                self.open[0] += u32::from(!name.contains('/'));
                self.now.name = name.into();
            }
            TestLine::Waits => self.open[0] = self.open[0].max(2),
            TestLine::Named(name) => {
                self.open[1] += 1;
                self.now.name = name.into();
            }
            TestLine::Ends { has_passed, name } => {
                let is_open = [name.is_some(), name.is_none() || !has_passed];
                for (open, ends) in self.open.iter_mut().zip(is_open) {
                    *open = open.saturating_sub(u32::from(ends));
                }
                self.end(has_passed, name);
            }
            TestLine::Skipped => {
                self.open = self.open.map(|open| open.saturating_sub(1));
                self.cut();
            }
            TestLine::AllEnd { has_passed } => {
                self.has_package_failed |= !has_passed;
                self.open = [0; 2];
                self.cut();
            }
            TestLine::Reason => {
                self.newest().reason.get_or_insert(place);
            }
        }
        self.now.is_mixed |= self.open.iter().any(|open| *open > 1);
    }

    /// Returns the run that a line of test output belongs to. It may arrive after the test ends.
    fn newest(&mut self) -> &mut Run {
        match self.done.last_mut() {
            Some(last) if self.now.is_new() => last,
            _ => &mut self.now,
        }
    }

    fn end(&mut self, has_passed: bool, name: Option<&str>) {
        let run = self.newest();
        run.has_passed = Some(has_passed && run.has_passed != Some(false));
        if let Some(name) = name.filter(|_| run.name.is_empty()) {
            run.name = name.into();
        }
        self.cut();
    }

    /// Ends the current run unless it is empty.
    pub(crate) fn cut(&mut self) {
        if self.now.is_new() {
            return;
        }
        let mut run = std::mem::take(&mut self.now);
        for group in run.groups.values_mut() {
            let all = group.take_incarnations().into_iter();
            let named = all.map(|(server, old)| (name_of(&server, old.name()), old));
            self.retired.extend(named);
            group.finish();
        }
        if self.done.len() < RUNS_MAX {
            self.done.push(run);
        } else {
            self.left_out += 1;
        }
    }

    /// Whether any test failed.
    pub(crate) fn has_failed(&self) -> bool {
        self.has_package_failed || self.every().any(|run| run.has_passed() == Some(false))
    }

    /// Returns the first line with the reason for a test failure.
    pub(crate) fn reason(&self) -> Option<Place> {
        self.every().find_map(|run| run.reason)
    }

    fn every(&self) -> impl Iterator<Item = &Run> {
        self.done.iter().chain([&self.now])
    }

    /// Returns all runs that contain server output, in order.
    pub(crate) fn all(&self) -> impl Iterator<Item = &Run> {
        self.every().filter(|run| run.has_servers())
    }
}

fn name_of(server: &[u8], incarnation: &[u8]) -> u64 {
    hash(server).rotate_left(17) ^ hash(incarnation)
}
