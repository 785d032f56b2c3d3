//! Tracks the writes that an unsafe recovery could still lose.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use types::{
    id::{ClientId, RegionId},
    raft::LogPosition,
    recovery::{RecoveredState, Writes},
    sorted::SortedMap,
    store::{
        Change, ColumnFamily, Command, CommandResult, RegionEpoch, Reply, ReplyError, Request,
        RequestId,
    },
};

/// The number of acknowledged writes whose commands are kept. Older ones are only counted.
pub(super) const MAX_DETAILED_WRITES: usize = 2_048;
/// The total size of the values in those commands.
const MAX_DETAILED_BYTES: usize = 4 << 20;
/// Limits the unanswered requests and the [`Run`]s. Beyond it, reports may not be exact.
const MAX_RECORDS: usize = 16_384;

/// A client request and the position at which a leader appended it, if known.
#[derive(Debug, Clone)]
pub(super) struct Write {
    pub(super) request: Request,
    pub(super) at: Option<LogPosition>,
}

/// The positions of up to 64 acknowledged writes of one region, epoch and term.
#[derive(Debug, Clone)]
struct Run {
    region: RegionId,
    epoch: RegionEpoch,
    /// The key of the first write.
    key: Bytes,
    first: LogPosition,
    /// Bit `n` is set if the entry `n` after `first` is an acknowledged write.
    bits: u64,
}

impl Run {
    fn positions(&self) -> impl Iterator<Item = LogPosition> {
        let offsets = (0..64).filter(|offset| self.bits >> offset & 1 == 1);
        offsets.map(|offset| LogPosition { index: self.first.index.plus(offset), ..self.first })
    }
}

/// Decides whether the write to a key, at an epoch and position, can no longer be lost.
pub(super) type IsSafe<'a> = &'a dyn Fn(RegionId, RegionEpoch, &[u8], LogPosition) -> bool;

#[derive(Debug, Clone, Default)]
pub(super) struct Ledger {
    /// Requests without a result, including reads.
    unanswered: BTreeMap<RequestId, Write>,
    acknowledged: Vec<Write>,
    runs: Vec<Run>,
    /// The generation and sequence number of each session's last acknowledged write.
    sessions: SortedMap<ClientId, (u64, u64)>,
    /// Keys whose values a recovery may change although none of their writes is tracked.
    untracked_keys: BTreeSet<(ColumnFamily, Bytes)>,
    has_overflowed: bool,
}

/// The effect of a recovery on the tracked writes.
pub(super) struct Damage {
    pub(super) lost: Writes,
    pub(super) committed: Writes,
    pub(super) is_exact: bool,
    /// The keys whose values may differ from what clients have observed.
    pub(super) keys: BTreeSet<(ColumnFamily, Bytes)>,
    /// The last affected write of each session. A retry can execute it again.
    pub(super) repeatable: Vec<Request>,
}

pub(super) fn is_same_operation(a: &Request, b: &Request) -> bool {
    a.id == b.id || a.session.is_some() && (a.id.client, a.session) == (b.id.client, b.session)
}

/// Whether the recovery replaces the region that `request` was sent to.
pub(super) fn is_affected(state: &RecoveredState, request: &Request) -> bool {
    let mut keys = request.command.keys();
    keys.any(|(_, key)| state.plan.regions.iter().any(|it| it.supersedes(request.epoch, key)))
}

/// Whether the survivor had applied the committed write at `at` before the recovery. Overlapping
/// ranges with the same version are the same region, and a lower version precedes it.
fn was_applied(state: &RecoveredState, epoch: RegionEpoch, at: Option<LogPosition>) -> bool {
    let version = state.plan.source.epoch.version;
    epoch.version < version
        || epoch.version == version && at.is_some_and(|at| at.index <= state.applied)
}

/// Whether the recovered data includes an acknowledged write.
pub(super) fn is_kept(state: &RecoveredState, Write { request, at }: &Write) -> bool {
    // The acknowledged entry can be a retry, whose first attempt the survivor has executed.
    let is_executed = |seq| state.sessions.contains(&(request.id.client, seq));
    was_applied(state, request.epoch, *at)
        || request.session.is_some_and(is_executed)
        || state.forced.iter().any(|(_, it)| is_same_operation(it, request))
}

fn add_keys(keys: &mut BTreeSet<(ColumnFamily, Bytes)>, command: &Command) {
    for (cf, key) in command.keys() {
        keys.insert((cf, key.clone()));
    }
}

fn value_bytes(command: &Command) -> usize {
    match command {
        Command::Put { value, .. } | Command::Append { value, .. } => value.len(),
        Command::CompareAndSet { new, .. } => new.len(),
        Command::Batch { changes } => changes.iter().map(Change::size_bytes).sum(),
        _ => 0,
    }
}

impl Ledger {
    pub(super) fn on_request(&mut self, request: &Request) {
        let (request, at) = (request.clone(), None);
        self.unanswered.insert(request.id, Write { request, at });
    }

    pub(super) fn on_proposed(&mut self, request: RequestId, at: LogPosition) {
        if let Some(write) = self.unanswered.get_mut(&request) {
            write.at = Some(at);
        }
    }

    /// Returns the request that `reply` answers, unless its outcome is still unknown.
    pub(super) fn take_request(&mut self, reply: &Reply) -> Option<Write> {
        if matches!(reply.result, Err(ReplyError::Undetermined { .. })) {
            return None;
        }
        let has_written = reply.result.as_ref().is_ok_and(CommandResult::has_written);
        let write = self.unanswered.remove(&reply.id);
        self.has_overflowed |= has_written && write.is_none();
        let mut write = write?;
        if has_written && write.at.is_none() {
            // The retry of a large command takes over the entry of an earlier attempt.
            let attempts = self.unanswered.values();
            let attempts = attempts.filter(|it| is_same_operation(&it.request, &write.request));
            write.at = attempts.filter_map(|it| it.at).next_back();
        }
        Some(write)
    }

    /// Records an acknowledgment, and returns whether it is the first one for its operation.
    pub(super) fn is_first_acknowledgment(&mut self, request: &Request) -> bool {
        request.session.is_none_or(|seq| {
            let last = (request.epoch.generation(), seq);
            self.sessions.insert(request.id.client, last) != Some(last)
        })
    }

    pub(super) fn add_acknowledged(&mut self, write: Write) {
        self.acknowledged.push(write);
    }

    pub(super) fn add_untracked_keys(&mut self, command: &Command) {
        add_keys(&mut self.untracked_keys, command);
    }

    /// Drops the writes that cannot be lost anymore, and bounds the memory for the rest.
    pub(super) fn prune(&mut self, is_safe: IsSafe<'_>) {
        let is_needed = |Write { request, at }: &Write| {
            !at.is_some_and(|at| is_safe(request.region, request.epoch, request.command.key(), at))
        };
        self.acknowledged.retain(is_needed);
        self.runs.retain(|run| {
            let last = run.positions().last().unwrap_or(run.first);
            !is_safe(run.region, run.epoch, &run.key, last)
        });
        let mut bytes = 0;
        let newest = self.acknowledged.iter().rev().take(MAX_DETAILED_WRITES);
        let newest = newest.take_while(|write| {
            bytes += value_bytes(&write.request.command);
            bytes <= MAX_DETAILED_BYTES
        });
        let surplus = self.acknowledged.len() - newest.count();
        for write in self.acknowledged.drain(..surplus).collect::<Vec<_>>() {
            self.add_to_run(&write);
        }
        if self.runs.len() > MAX_RECORDS {
            self.has_overflowed = true;
            self.runs.clear();
        }
        if self.unanswered.len() > MAX_RECORDS {
            for write in std::mem::take(&mut self.unanswered).values() {
                self.add_untracked_keys(&write.request.command);
            }
        }
    }

    fn add_to_run(&mut self, Write { request, at }: &Write) {
        self.add_untracked_keys(&request.command);
        let (region, epoch, at) = (request.region, request.epoch, at.unwrap_or_default());
        let is_adjacent = |run: &&mut Run| {
            (run.region, run.epoch, run.first.term) == (region, epoch, at.term)
                && (run.first.index..run.first.index.plus(64)).contains(&at.index)
        };
        match self.runs.iter_mut().rev().take(64).find(is_adjacent) {
            Some(run) => run.bits |= 1 << at.index.since(run.first.index),
            None => self.runs.push(Run {
                region,
                epoch,
                key: request.command.key().clone(),
                first: at,
                bits: 1,
            }),
        }
    }

    /// Removes the runs of the recovered regions, and returns how many of their writes are lost.
    /// Their other writes are removed from `forced`, because they were acknowledged.
    fn take_lost_runs(
        &mut self,
        state: &RecoveredState,
        forced: &mut Vec<&(LogPosition, Request)>,
    ) -> u64 {
        let mut lost = 0;
        let is_replaced =
            |run: &Run| state.plan.regions.iter().any(|it| it.supersedes(run.epoch, &run.key));
        for run in self.runs.extract_if(.., |run| is_replaced(run)) {
            for at in run.positions().filter(|at| !was_applied(state, run.epoch, Some(*at))) {
                let found = forced.iter().position(|(it, _)| *it == at);
                match found.filter(|_| run.epoch.version == state.plan.source.epoch.version) {
                    Some(found) => drop(forced.remove(found)),
                    None => lost += 1,
                }
            }
        }
        lost
    }

    /// Compares the tracked writes with the recovered state, and removes the lost ones.
    pub(super) fn assess(&mut self, state: &RecoveredState) -> Damage {
        let source = &state.plan.source;
        let is_recovered = |key: &[u8]| state.plan.regions.iter().any(|it| it.contains(key));
        let mut forced: Vec<_> = state.forced.iter().collect();
        let mut lost =
            Writes { count: self.take_lost_runs(state, &mut forced), listed: Vec::new() };
        // A run has no keys, so it cannot be divided between the halves of a missed split.
        let is_whole = state
            .plan
            .regions
            .iter()
            .any(|it| (&it.start, &it.end) == (&source.start, &source.end));
        let is_exact = !self.has_overflowed && (lost.count == 0 || is_whole);

        let mut keys = self.untracked_keys.clone();
        let mut repeatable: Vec<Request> = Vec::new();
        let tracked = self.acknowledged.iter().chain(self.unanswered.values());
        let tracked = tracked.filter(|it| !was_applied(state, it.request.epoch, it.at));
        let changed = tracked.map(|it| &it.request).chain(state.forced.iter().map(|(_, it)| it));
        for request in changed.filter(|it| it.command.is_write() && is_affected(state, it)) {
            add_keys(&mut keys, &request.command);
            let is_later =
                |it: &Request| it.id.client == request.id.client && it.session >= request.session;
            if request.session.is_some() && !repeatable.iter().any(is_later) {
                repeatable.retain(|it| it.id.client != request.id.client);
                repeatable.push(request.clone());
            }
        }
        // A concurrent recovery from another survivor can change the same keys again.
        self.untracked_keys.clone_from(&keys);
        keys.retain(|(_, key)| is_recovered(key));

        let is_acknowledged = |request: &Request| {
            self.acknowledged.iter().any(|it| is_same_operation(&it.request, request))
        };
        let forced = forced.into_iter().map(|(_, request)| request);
        let listed: Vec<Request> =
            forced.filter(|it| is_affected(state, it) && !is_acknowledged(it)).cloned().collect();
        let committed = Writes { count: listed.len() as u64, listed };
        let is_lost = |it: &mut Write| is_affected(state, &it.request) && !is_kept(state, it);
        lost.listed = self.acknowledged.extract_if(.., is_lost).map(|it| it.request).collect();
        lost.count += lost.listed.len() as u64;
        Damage { lost, committed, is_exact, keys, repeatable }
    }
}
