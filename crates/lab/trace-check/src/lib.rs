//! Checks the trace of a student's Raft implementation. Reports the first violation, the two events
//! that prove it, and the responsible source lines.
//!
//! A trace consists of JSON lines interleaved with test output. [`TraceChecker`] takes them one
//! at a time, and produces an [`TraceOutcome`].

#![deny(clippy::float_arithmetic)]

mod anomaly;
mod answers;
mod applied;
mod blame;
mod catch_up;
mod cluster;
mod conformance;
mod describe;
mod deviation;
mod evidence;
mod explain;
mod lagging;
mod members;
mod messages;
mod outages;
mod outcome;
mod outline;
mod persisted;
mod request;
mod requests;
mod rollback;
mod root_cause;
mod rpc;
mod server;
mod shards;
mod standstill;
mod state_checker;
mod steps;
mod stores;
mod symptom;
mod test_actions;
mod text;

use std::collections::{BTreeMap, BTreeSet};

use trace::{Line, ShardEvent, Timed, store_of};

use self::cluster::Cluster;
use self::outages::Outages;
use self::requests::Requests;
use self::shards::Shards;
use self::stores::{RawLine, StoreViolation, Stores};

// Trace types that appear in verdicts and evidence.
pub use trace::{Applied, Code};

pub use self::evidence::{
    Change, Effect, Evidence, Subject, TermRuns, TracedMessage, extract_evidence,
};
pub use self::outcome::{Moment, Stall, TraceOutcome, TraceViolation};
pub use self::outline::{FileOutline, FunctionOutline, Outline};
pub use self::persisted::SavedDifference;
pub use self::shards::group_name;
pub use self::standstill::TESTER_CLEANUP_US;
pub use self::symptom::Symptom;
pub use self::test_actions::{Fault, TestAction, TestActions};
pub use self::text::locale;

/// Maximum number of Raft groups checked.
const MAX_GROUPS: usize = 64;

/// A streaming checker for one run.
#[derive(Debug, Default)]
pub struct TraceChecker {
    groups: BTreeMap<u32, Cluster>,
    /// The client history of the current test.
    requests: Requests,
    shards: Shards,
    /// TinyKV stores with a blocked worker.
    waiting: BTreeMap<u32, Stall>,
    /// TinyKV regions in which client requests keep failing.
    outages: Outages,
    /// The persisted state of the TinyKV stores.
    stores: Stores,
    /// Regions that are no longer checked because two of their peers have the same ID. See
    /// [`Line::SharedId`].
    ambiguous: BTreeSet<u32>,
    /// A violation stored outside `groups`: either a linearizability violation, or one from a group
    /// that has since been dropped.
    violation: Option<TraceViolation>,
    /// The first stall that was detected when a test failed.
    stall: Option<Stall>,
}

impl TraceChecker {
    /// Creates an empty checker.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Checks one line of output, given without its line terminator. Returns the parsed trace event
    /// so that the caller can reuse it, or `None` if the line is ordinary program output.
    pub fn check_line<'a>(&mut self, line: &'a [u8]) -> Option<Timed<'a>> {
        let timed = Timed::parse(line);
        match &timed {
            Some(timed) if timed.line.is_auxiliary() => {}
            Some(timed) => self.handle_event(timed, line),
            None => self.handle_output(line),
        }
        timed
    }

    fn handle_event(&mut self, timed: &Timed<'_>, line: &[u8]) {
        // Only lines without a region affect the client history: TinyKV clients are not tied to a
        // region, and a new region must not be mistaken for a new cluster.
        if timed.group == 0 {
            self.requests.record(timed.us, &timed.line);
        }
        self.shards.record(timed.us, &timed.line);
        match &timed.line {
            Line::Invocation(_)
            | Line::Completion(_)
            | Line::Shard(ShardEvent::Config { .. } | ShardEvent::Served { .. }) => {}
            // All groups run the same Raft on the same network.
            _ if self.shards.has_groups && timed.group == 0 => {
                for group in self.groups.values_mut() {
                    group.handle_event(timed, line);
                }
            }
            // A test has reused the ID for a new group, which has not lost the old group's state.
            Line::Shard(ShardEvent::GroupStarted) if self.groups.contains_key(&timed.group) => {
                self.violation = self.first_violation();
                self.groups.remove(&timed.group);
                self.handle_group_event(timed, line);
            }
            Line::WaitingWorker(worker) => {
                let stall = Stall::from_blocked_worker(timed.us, worker);
                self.waiting.insert(store_of(worker.store), stall);
            }
            Line::WorkerResumed(store) => {
                self.waiting.remove(&store_of(*store));
            }
            Line::SharedId if self.groups.contains_key(&timed.group) => {
                self.violation = self.first_violation();
                self.groups.remove(&timed.group);
                self.ambiguous.insert(timed.group);
            }
            _ if self.ambiguous.contains(&timed.group) => {}
            Line::Served => self.outages.end_outage(timed.group),
            // A network fault affects all regions of a store.
            Line::Link { .. } | Line::Network { .. } if self.has_regions() => {
                for region in self.groups.values_mut() {
                    region.handle_event(timed, line);
                }
            }
            _ => self.handle_group_event(timed, line),
        }
    }

    fn has_regions(&self) -> bool {
        self.groups.keys().chain(&self.ambiguous).any(|group| *group > 0)
    }

    /// Processes a line that belongs to one group.
    fn handle_group_event(&mut self, timed: &Timed<'_>, line: &[u8]) {
        let number = timed.group;
        if !self.groups.contains_key(&number) && self.groups.len() < MAX_GROUPS {
            let other = self.groups.values().next();
            let cut = other.map(|other| other.cut.clone()).unwrap_or_default();
            let mut group = Cluster::new(cut);
            if self.shards.has_groups {
                // The kit reports its fields only once, for the first server.
                group.has_commit_field = other.is_none_or(|other| other.has_commit_field);
                group.shard_group = Some(number);
            }
            self.groups.insert(number, group);
        }
        let Some(group) = self.groups.get_mut(&number) else {
            return;
        };
        match &timed.line {
            Line::Store(saved) => self.stores.on_write(number, timed.us, saved, line, group),
            Line::PeerCreated(created) => {
                let raw = RawLine::new(timed.us, created.server, line);
                self.stores.on_peer_created(number, created, raw, group);
            }
            Line::State(state) => self.stores.on_state(number, timed.us, state, line, group),
            Line::Response(response) => self.stores.on_response(timed.us, response, line, group),
            &Line::Skipped { server, index } => {
                let raw = RawLine::new(timed.us, server, line);
                group.report_store_violation(StoreViolation::Skipped { index }, &raw, &raw);
            }
            // This line is also passed to the group below, because an idle region has no other
            // lines that advance its clock.
            Line::Unserved(failure) => self.outages.record(number, timed.us, failure),
            Line::Start { server, .. } => self.stores.on_start(number, *server, group),
            // A store can only shut down once its worker is no longer blocked.
            Line::Crash { server, .. } => {
                self.waiting.remove(&store_of(*server));
                self.stores.on_stop(number, &RawLine::new(timed.us, *server, line), group);
            }
            _ => {}
        }
        group.handle_event(timed, line);
    }

    /// Processes a line of test output.
    fn handle_output(&mut self, line: &[u8]) {
        let text = String::from_utf8_lossy(line);
        if text.starts_with("=== RUN") {
            self.run_final_checks();
            // The next test starts new servers with the same names.
            self.violation = self.first_violation();
            self.groups.clear();
            self.stores = Stores::default();
            self.shards = Shards::default();
            self.waiting.clear();
            self.ambiguous.clear();
            self.outages = Outages::default();
            self.requests = Requests::default();
        } else if text.contains("apply out of order") || text.contains(" applies ") {
            for group in self.groups.values_mut() {
                group.on_out_of_order_apply(&text);
            }
        } else if text.trim_start().starts_with("--- FAIL") && self.stall.is_none() {
            self.stall = self.current_stall();
        }
    }

    /// Whether a violation has been found that no later one can replace as the root cause. Cheap
    /// enough to call after every line.
    #[must_use]
    pub fn has_violation(&self) -> bool {
        self.violation.is_some()
            || self.shards.violation.is_some()
            || self
                .groups
                .values()
                .filter_map(Cluster::root_violation)
                .any(|root| root.anomaly.severity_rank() == 0)
    }

    fn first_violation(&self) -> Option<TraceViolation> {
        self.violation.clone().or_else(|| {
            self.groups
                .values()
                .filter_map(|group| Some(group.explain(group.root_violation()?)))
                .chain(self.shards.violation.clone())
                .min_by_key(|violation| (violation.is_often_harmless(), violation.end_us()))
        })
    }

    fn current_stall(&self) -> Option<Stall> {
        // The `shardkv` tests stop whole groups on purpose, so an idle group explains nothing.
        if self.shards.has_groups {
            return None;
        }
        let waiting = self.waiting.values().min_by_key(|stall| stall.since_us);
        waiting
            .cloned()
            .or_else(|| self.outages.find_stall(&self.groups))
            .or_else(|| self.groups.values().find_map(Cluster::find_stall))
    }

    /// Returns the outcome of the run so far.
    #[must_use]
    pub fn outcome(&self) -> TraceOutcome {
        TraceOutcome {
            broken: self.first_violation(),
            standstill: self.stall.clone().or_else(|| self.current_stall()),
            ..TraceOutcome::default()
        }
    }

    /// Ends the run and returns the final outcome.
    #[must_use]
    pub fn finish(mut self) -> TraceOutcome {
        self.run_final_checks();
        let mut outcome = self.outcome();
        self.add_related_violations(&mut outcome);
        outcome
    }

    /// Runs the checks that are due at the end of the input: first on the server states that are
    /// still unchecked, then on the client history. Raft violations come first because they are the
    /// root cause of incorrect responses.
    fn run_final_checks(&mut self) {
        self.groups.values_mut().for_each(Cluster::finish);
        self.check_history();
    }

    /// Checks the client history for linearizability, unless a violation was already found.
    fn check_history(&mut self) {
        if self.first_violation().is_none() {
            self.violation = self.requests.check_linearizability();
        }
    }
}

#[cfg(test)]
mod stored_schema;
