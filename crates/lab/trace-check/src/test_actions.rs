//! The faults that a test injected, each with its source location.

use std::collections::BTreeSet;

use trace::{Code, Line, Timed, store_of};

/// Changes from the same source line within this many microseconds are merged into one action,
/// because disconnecting a server cuts its links one at a time.
const MERGE_WINDOW_US: u64 = 1_000;

/// A fault that a test injects or heals.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Fault {
    /// Crashes these servers.
    Crash(BTreeSet<u32>),
    /// Restarts these servers.
    Restart(BTreeSet<u32>),
    /// Disconnects these links. Each is a pair of servers with the lower ID first.
    Cut(BTreeSet<(u32, u32)>),
    /// Reconnects these links.
    Heal(BTreeSet<(u32, u32)>),
    /// Turns message loss and delay on or off.
    Unreliable(bool),
}

/// A fault with its time and source location.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TestAction {
    /// Virtual microseconds since the start of the run.
    pub us: u64,
    pub fault: Fault,
    /// The source location in the test, or `None` in a generated run.
    pub code: Option<Code>,
}

/// The test actions of a run, excluding the initial cluster setup.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TestActions {
    all: Vec<TestAction>,
    /// Links that have been connected at some point. The pair `(s, s)` means that all links of
    /// store `s` have been.
    up: BTreeSet<(u32, u32)>,
    cut: BTreeSet<(u32, u32)>,
    down: BTreeSet<u32>,
    is_unreliable: bool,
}

impl TestActions {
    /// Records the fault that a trace event injects or heals, if any.
    pub fn record(&mut self, timed: &Timed<'_>) {
        if let Some(fault) = self.track_fault(&timed.line, timed.group) {
            self.push_or_merge_action(timed.us, fault, timed.line.test_location());
        }
    }

    /// Returns the actions up to time `us`, oldest first.
    #[must_use]
    pub fn actions_until(&self, us: u64) -> &[TestAction] {
        &self.all[..self.all.partition_point(|action| action.us <= us)]
    }

    fn track_fault(&mut self, line: &Line<'_>, group: u32) -> Option<Fault> {
        match *line {
            Line::Crash { server, .. } => {
                let store = store_of(server);
                self.down.insert(store).then(|| Fault::Crash([store].into()))
            }
            Line::Start { server, .. } => {
                let store = store_of(server);
                if group > 0 {
                    // TinyKV stores are connected by default.
                    self.up.insert((store, store));
                }
                self.down.remove(&store).then(|| Fault::Restart([store].into()))
            }
            Line::Link { from, to, is_up, .. } if from != to => {
                self.track_link_change(from, to, is_up)
            }
            Line::Network { setting: "Reliable", is_on, .. } => {
                let was = std::mem::replace(&mut self.is_unreliable, !is_on);
                (was == is_on).then_some(Fault::Unreliable(!is_on))
            }
            _ => None,
        }
    }

    fn track_link_change(&mut self, from: u32, to: u32, is_up: bool) -> Option<Fault> {
        let both = [(from.min(to), from.max(to))].into();
        if is_up {
            self.up.insert((from, to));
            return self.cut.remove(&(from, to)).then_some(Fault::Heal(both));
        }
        let was_up = self.up.contains(&(from, to)) || self.up.contains(&(from, from));
        (was_up && self.cut.insert((from, to))).then_some(Fault::Cut(both))
    }

    fn push_or_merge_action(&mut self, us: u64, fault: Fault, code: Option<Code>) {
        let is_near = |action: &&mut TestAction| us.saturating_sub(action.us) <= MERGE_WINDOW_US;
        let near = self.all.iter_mut().rev().take_while(is_near);
        for action in near.filter(|action| action.code == code) {
            match (&mut action.fault, &fault) {
                (Fault::Crash(all), Fault::Crash(new))
                | (Fault::Restart(all), Fault::Restart(new)) => return all.extend(new),
                (Fault::Cut(all), Fault::Cut(new)) | (Fault::Heal(all), Fault::Heal(new)) => {
                    return all.extend(new);
                }
                _ => {}
            }
        }
        self.all.push(TestAction { us, fault, code });
    }
}

impl Fault {
    /// Whether this injects a fault rather than healing one.
    #[must_use]
    pub const fn is_injection(&self) -> bool {
        matches!(self, Self::Crash(_) | Self::Cut(_) | Self::Unreliable(true))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE_TRACE: &str = r#"{"us":1,"net":"Reliable","on":true,"at":"test_test.go:14"}
{"us":2,"start":0,"incarnation":1,"of":3,"at":"test_test.go:14"}
{"us":2,"link":[0,1],"up":false,"at":"test_test.go:14"}
{"us":3,"link":[0,1],"up":true,"at":"test_test.go:14"}
{"us":3,"link":[1,0],"up":true,"at":"test_test.go:14"}
{"us":3,"link":[2,1],"up":true,"at":"test_test.go:14"}
{"us":5000,"link":[0,1],"up":false,"at":"test_test.go:62"}
{"us":5001,"link":[1,0],"up":false,"at":"test_test.go:62"}
{"us":5001,"kill":1,"incarnation":2,"at":"test_test.go:62"}
{"us":5002,"link":[2,1],"up":false,"at":"test_test.go:62"}
{"us":9000,"start":1,"incarnation":4,"of":3,"at":"test_test.go:70"}
{"us":9000,"link":[0,1],"up":true,"at":"test_test.go:71"}
{"us":9500,"net":"Reliable","on":false}"#;

    #[test]
    fn merges_faults_from_same_source_line_and_skips_setup() {
        let mut actions = TestActions::default();
        trace::events(SAMPLE_TRACE.as_bytes()).for_each(|timed| actions.record(&timed));
        let summarize = |action: &TestAction| {
            let line = action.code.as_ref().map(|code| code.line);
            (action.fault.clone(), line)
        };
        let all: Vec<_> = actions.actions_until(u64::MAX).iter().map(summarize).collect();
        let expected = [
            (Fault::Cut([(0, 1), (1, 2)].into()), Some(62)),
            (Fault::Crash([1].into()), Some(62)),
            (Fault::Restart([1].into()), Some(70)),
            (Fault::Heal([(0, 1)].into()), Some(71)),
            (Fault::Unreliable(true), None),
        ];
        assert_eq!(all, expected);
        assert_eq!(actions.actions_until(4_999), []);
    }
}
