//! Splits a log into runs, one per test. Tests reuse server names and terms, so lines from
//! different runs must never be compared.

use std::collections::BTreeMap;

use trace::hash;

use crate::checker::{Ambiguity, Group, OldIncarnation};
use crate::claim::Claim;
use crate::place::Place;
use crate::tester::TestLine;

/// Maximum number of finished test runs that are kept. Later runs are counted as skipped.
const MAX_RUNS: usize = 500;
/// Maximum number of Raft groups checked per test run.
const MAX_GROUPS: usize = 20_000;

/// The part of a log that one test produced, or the whole file if it has no test markers.
#[derive(Debug, Default)]
pub(crate) struct Run {
    /// The test name, or empty if none was printed.
    pub(crate) name: Box<str>,
    /// The result reported by the tester.
    has_passed: Option<bool>,
    /// The position of the log line that states why the test failed.
    pub(crate) reason: Option<Place>,
    groups: BTreeMap<u64, Group>,
    /// Whether another test ran at the same time.
    is_mixed: bool,
}

impl Run {
    /// Whether any server has logged a line.
    fn has_servers(&self) -> bool {
        !self.groups.is_empty()
    }

    /// Whether the run has no test name, result or server output yet.
    fn is_empty(&self) -> bool {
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

    /// Returns the groups whose lines can be compared with each other.
    pub(crate) fn unambiguous_groups(&self) -> impl Iterator<Item = &Group> {
        self.groups().filter(|group| self.ambiguity(group).is_none())
    }

    /// Returns the group of a run that has exactly one.
    pub(crate) fn only_group(&self) -> Option<&Group> {
        self.groups().next().filter(|_| self.groups.len() == 1)
    }

    /// Returns the reason why a group cannot be checked, if any.
    pub(crate) fn ambiguity(&self, group: &Group) -> Option<Ambiguity> {
        let has_several = group.name.is_empty() && is_multi_group_test(&self.name);
        let ambiguity = match (self.is_mixed, has_several) {
            (true, _) => Some(Ambiguity::SeveralTests),
            (_, true) => Some(Ambiguity::SeveralGroups),
            _ => None,
        };
        ambiguity.or(group.ambiguity)
    }

    /// Whether all servers in the test belong to one Raft group, as in most lab tests.
    pub(crate) fn has_one_group(&self) -> bool {
        self.name.starts_with("Test (") && !is_multi_group_test(&self.name)
    }
}

/// Whether the course test with this `name` runs several Raft groups that share server names.
fn is_multi_group_test(name: &str) -> bool {
    let is_old = name.starts_with("Test: ") && !name.contains('(');
    is_old || name.contains("(5") || name.to_ascii_lowercase().contains("shard")
}

/// All runs in the input.
#[derive(Debug, Default)]
pub(crate) struct Runs {
    done: Vec<Run>,
    current: Run,
    /// Number of unfinished tests. Element 0 is counted from the output of `go test`, and element 1
    /// from the output of the course tester.
    open: [u32; 2],
    /// Whether `go test` reported that the package failed, even if it named no failing test.
    has_package_failed: bool,
    /// Servers from finished runs, which may still be logging.
    retired: BTreeMap<u64, OldIncarnation>,
    /// Number of ignored lines that were logged by servers from finished runs.
    pub(crate) late: u64,
    /// Number of runs dropped because of `MAX_RUNS`, plus lines dropped because of `MAX_GROUPS`.
    pub(crate) skipped: u64,
}

impl Runs {
    /// Passes the server state in `claim` to the checker for its Raft group in the current run.
    pub(crate) fn process_claim(&mut self, claim: &Claim<'_>, place: Place) {
        if self.is_from_earlier_run(claim) {
            self.late += 1;
            return;
        }
        let Some(group) = self.get_or_insert_group(claim) else {
            self.skipped += 1;
            return;
        };
        if !group.record_claim(claim, place) {
            self.finish_run();
            self.get_or_insert_group(claim).map(|group| group.record_claim(claim, place));
        }
    }

    fn get_or_insert_group(&mut self, claim: &Claim<'_>) -> Option<&mut Group> {
        let key = hash(claim.group);
        let groups = &mut self.current.groups;
        let has_room = groups.len() < MAX_GROUPS || groups.contains_key(&key);
        has_room.then(|| groups.entry(key).or_insert_with(|| Group::new(claim.group)))
    }

    /// Whether the line comes from a server of an earlier run.
    fn is_from_earlier_run(&mut self, claim: &Claim<'_>) -> bool {
        let Some(incarnation) = claim.incarnation else {
            return false;
        };
        let incarnation = incarnation_key(claim.server, incarnation);
        // The incarnation ID is often a memory address, which a new server may reuse. A line with
        // the initial state therefore belongs to a new server.
        if claim.term == Some(0) && claim.commit.unwrap_or(0) == 0 {
            self.retired.remove(&incarnation);
        }
        let Some(old) = self.retired.get_mut(&incarnation) else {
            return false;
        };
        // If the old server still receives messages, the earlier test is still running.
        self.current.is_mixed |=
            old.record_line_and_detect_activity(claim, false) && self.current.has_servers();
        true
    }

    /// Processes a line of test output.
    pub(crate) fn on_test_line(&mut self, line: TestLine<'_>, place: Place) {
        match line {
            TestLine::Started(name) => {
                self.finish_run();
                // Do not count subtests, whose names contain a slash.
                self.open[0] += u32::from(!name.contains('/'));
                self.current.name = name.into();
            }
            TestLine::Paused => self.open[0] = self.open[0].max(2),
            TestLine::Named(name) => {
                self.open[1] += 1;
                self.current.name = name.into();
            }
            TestLine::Finished { has_passed, name } => {
                let is_open = [name.is_some(), name.is_none() || !has_passed];
                for (open, ends) in self.open.iter_mut().zip(is_open) {
                    *open = open.saturating_sub(u32::from(ends));
                }
                self.finish_test(has_passed, name);
            }
            TestLine::Skipped => {
                self.open = self.open.map(|open| open.saturating_sub(1));
                self.finish_run();
            }
            TestLine::PackageFinished { has_passed } => {
                self.has_package_failed |= !has_passed;
                self.open = [0; 2];
                self.finish_run();
            }
            TestLine::Reason => {
                self.latest_run().reason.get_or_insert(place);
            }
        }
        self.current.is_mixed |= self.open.iter().any(|open| *open > 1);
    }

    /// Returns the run that a line of test output belongs to. That can be the previous run, because
    /// output may be printed after the test ends.
    fn latest_run(&mut self) -> &mut Run {
        match self.done.last_mut() {
            Some(last) if self.current.is_empty() => last,
            _ => &mut self.current,
        }
    }

    fn finish_test(&mut self, has_passed: bool, name: Option<&str>) {
        let run = self.latest_run();
        run.has_passed = Some(has_passed && run.has_passed != Some(false));
        if let Some(name) = name.filter(|_| run.name.is_empty()) {
            run.name = name.into();
        }
        self.finish_run();
    }

    /// Ends the current run unless it is empty.
    pub(crate) fn finish_run(&mut self) {
        if self.current.is_empty() {
            return;
        }
        let mut run = std::mem::take(&mut self.current);
        for group in run.groups.values_mut() {
            let all = group.take_incarnations().into_iter();
            let named = all.map(|(server, old)| (incarnation_key(&server, old.name()), old));
            self.retired.extend(named);
            group.finish();
        }
        if self.done.len() < MAX_RUNS {
            self.done.push(run);
        } else {
            self.skipped += 1;
        }
    }

    /// Whether any test failed.
    pub(crate) fn has_failed(&self) -> bool {
        self.has_package_failed || self.all_runs().any(|run| run.has_passed() == Some(false))
    }

    /// Returns the first line with the reason for a test failure.
    pub(crate) fn failure_reason(&self) -> Option<Place> {
        self.all_runs().find_map(|run| run.reason)
    }

    fn all_runs(&self) -> impl Iterator<Item = &Run> {
        self.done.iter().chain([&self.current])
    }

    /// Returns all runs that contain server output, in order.
    pub(crate) fn runs_with_servers(&self) -> impl Iterator<Item = &Run> {
        self.all_runs().filter(|run| run.has_servers())
    }
}

fn incarnation_key(server: &[u8], incarnation: &[u8]) -> u64 {
    hash(server).rotate_left(17) ^ hash(incarnation)
}
