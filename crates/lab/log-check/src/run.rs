//! Runs: what one test wrote. The servers of the next test have the same names and begin with the
//! same terms, so nothing may be compared across the end of a run.

use trace::hash;
use types::sorted::SortedMap;

use crate::claim::Claim;
use crate::judge::{Doubt, Group, OldLife};
use crate::place::Place;
use crate::tester::TestLine;

/// So many finished runs are remembered.
const RUNS_MAX: usize = 500;
/// So many groups of a run are judged.
const GROUPS_MAX: usize = 20_000;

/// The lines of one test, or of a file without tests.
#[derive(Debug, Default)]
pub(crate) struct Run {
    /// The tester's name for it; empty if it printed none.
    pub(crate) name: Box<str>,
    /// The tester's own result.
    has_passed: Option<bool>,
    /// The line that says why the test failed.
    pub(crate) reason: Option<Place>,
    groups: SortedMap<u64, Group>,
    /// Whether another test ran at the same time.
    is_mixed: bool,
}

impl Run {
    /// Whether a server wrote anything.
    fn has_servers(&self) -> bool {
        !self.groups.is_empty()
    }

    /// Whether no line belongs to it yet.
    fn is_new(&self) -> bool {
        let is_silent = self.has_passed.is_none() && self.reason.is_none();
        is_silent && self.name.is_empty() && !self.has_servers()
    }

    /// The result of the test; absent if no line tells it.
    pub(crate) fn has_passed(&self) -> Option<bool> {
        self.has_passed.or(self.reason.map(|_| false))
    }

    pub(crate) fn groups(&self) -> impl Iterator<Item = &Group> {
        self.groups.values()
    }

    /// Why nothing of a group is judged.
    pub(crate) fn doubt(&self, group: &Group) -> Option<Doubt> {
        let has_several = group.name.is_empty() && has_several_groups(&self.name);
        let doubt = match (self.is_mixed, has_several) {
            (true, _) => Some(Doubt::SeveralTests),
            (_, true) => Some(Doubt::SeveralGroups),
            _ => None,
        };
        doubt.or(group.doubt)
    }

    /// Whether all servers of the test belong to one Raft group, as in most tests of the labs.
    pub(crate) fn has_one_group(&self) -> bool {
        self.name.starts_with("Test (") && !has_several_groups(&self.name)
    }
}

/// Whether a test of the courses runs several groups, whose servers have the same names.
fn has_several_groups(name: &str) -> bool {
    let is_old = name.starts_with("Test: ") && !name.contains('(');
    is_old || name.contains("(5") || name.to_ascii_lowercase().contains("shard")
}

/// All runs of what was read.
#[derive(Debug, Default)]
pub(crate) struct Runs {
    done: Vec<Run>,
    now: Run,
    /// Tests that have begun and not ended: by the lines of Go, and by those of the tester.
    open: [u32; 2],
    /// Whether all tests of a package failed together, perhaps without the name of one.
    has_package_failed: bool,
    /// Servers that belong to a finished run. Some still write.
    retired: SortedMap<u64, OldLife>,
    /// Lines of such servers.
    pub(crate) late: u64,
    /// Runs and groups that were too many.
    pub(crate) left_out: u64,
}

impl Runs {
    /// Takes in what a line says about a server.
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

    /// Whether the line is one of a server of an earlier run.
    fn is_late(&mut self, claim: &Claim<'_>) -> bool {
        let Some(life) = claim.life else {
            return false;
        };
        let life = name_of(claim.server, life);
        // A new server may have the address of an old one.
        if claim.term == Some(0) && claim.commit.unwrap_or(0) == 0 {
            self.retired.remove(&life);
        }
        let Some(old) = self.retired.get_mut(&life) else {
            return false;
        };
        // The earlier test still goes on.
        self.now.is_mixed |= old.hears(claim, false) && self.now.has_servers();
        true
    }

    /// Takes in a line of a tester.
    pub(crate) fn test(&mut self, line: TestLine<'_>, place: Place) {
        match line {
            TestLine::Begins(name) => {
                self.cut();
                // The parts of a test have its name and a slash.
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

    /// The run that a line about a test belongs to. It may come after the end of the test.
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

    /// Ends the run, if it has begun.
    pub(crate) fn cut(&mut self) {
        if self.now.is_new() {
            return;
        }
        let mut run = std::mem::take(&mut self.now);
        for group in run.groups.values_mut() {
            let lives = group.take_lives().into_iter();
            let named = lives.map(|(server, life)| (name_of(&server, life.name()), life));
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

    /// The first line that says why a test failed.
    pub(crate) fn reason(&self) -> Option<Place> {
        self.every().find_map(|run| run.reason)
    }

    fn every(&self) -> impl Iterator<Item = &Run> {
        self.done.iter().chain([&self.now])
    }

    /// All runs in which servers wrote something, in their order.
    pub(crate) fn all(&self) -> impl Iterator<Item = &Run> {
        self.every().filter(|run| run.has_servers())
    }
}

fn name_of(server: &[u8], life: &[u8]) -> u64 {
    hash(server).rotate_left(17) ^ hash(life)
}
