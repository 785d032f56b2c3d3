//! Tracks the writes that an unsafe recovery could still lose.

use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet, VecDeque},
};

use bytes::Bytes;
use frames::recovery::Writes;
use types::{
    id::{ClientId, RegionId},
    raft::LogPosition,
    recovery::RecoveredState,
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
/// The number of acknowledgments that are remembered for each session. A region or generation can
/// answer a retry after another one has answered the client's later operations.
const MAX_SESSION_WRITES: usize = 64;

/// A client request and the position at which a leader appended it, if known.
#[derive(Debug, Clone)]
pub(super) struct Write {
    pub(super) request: Request,
    pub(super) at: Option<LogPosition>,
    /// Whether a recovery had already replaced the request's region when the request arrived.
    pub(super) is_late: bool,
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

/// Where an acknowledged write is in the log.
pub(super) struct LoggedWrite<'a> {
    pub(super) region: RegionId,
    pub(super) epoch: RegionEpoch,
    pub(super) key: &'a [u8],
    pub(super) at: LogPosition,
}

/// Decides whether a write can no longer be lost.
pub(super) type IsSafe<'a> = &'a dyn Fn(LoggedWrite<'_>) -> bool;

/// A set of keys with their column families.
#[derive(Debug, Clone, Default)]
pub(super) struct KeySet(BTreeSet<(ColumnFamily, Bytes)>);

impl KeySet {
    pub(super) fn add_command(&mut self, command: &Command) {
        self.extend(command.keys().map(|(cf, key)| (cf, key.clone())));
    }

    pub(super) fn extend(&mut self, keys: impl Iterator<Item = (ColumnFamily, Bytes)>) {
        self.0.extend(keys);
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &(ColumnFamily, Bytes)> {
        self.0.iter()
    }
}

/// An operation of a session, and the generation that has acknowledged it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct SessionWrite {
    generation: u64,
    seq: u64,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Ledger {
    /// Requests without a result, including reads.
    unanswered: BTreeMap<RequestId, Write>,
    acknowledged: Vec<Write>,
    runs: Vec<Run>,
    /// The last acknowledged writes of each session, oldest first.
    sessions: SortedMap<ClientId, VecDeque<SessionWrite>>,
    /// Keys whose values a recovery may change although none of their writes is tracked.
    untracked_keys: KeySet,
    has_overflowed: bool,
}

/// The effect of a recovery on the tracked writes.
pub(super) struct Damage {
    pub(super) lost: Writes,
    pub(super) committed: Writes,
    pub(super) is_exact: bool,
    /// The keys whose values may differ from what clients have observed.
    pub(super) keys: KeySet,
    /// The last write of each session that the recovered data lacks. A retry can execute it again.
    pub(super) repeatable: Vec<Request>,
    /// The attempts of session writes that the recovered data includes. A retry has no effect.
    pub(super) executed: Vec<Request>,
}

pub(super) fn is_same_operation(a: &Request, b: &Request) -> bool {
    let is_retry = a.session.is_some() && a.id.client == b.id.client && a.session == b.session;
    a.id == b.id || is_retry
}

/// Whether the recovery replaces the region that `request` was sent to.
pub(super) fn is_affected(state: &RecoveredState, request: &Request) -> bool {
    request.command.keys().any(|(_, key)| state.plan.supersedes(request.epoch, key))
}

/// Whether the survivor had applied the committed write at `at` before the recovery. Overlapping
/// ranges with the same version are the same region, and a lower version precedes it.
fn was_applied(state: &RecoveredState, epoch: RegionEpoch, at: Option<LogPosition>) -> bool {
    match epoch.range_version().cmp(&state.plan.source.epoch.range_version()) {
        Ordering::Less => true,
        Ordering::Equal => at.is_some_and(|at| at.index <= state.applied),
        Ordering::Greater => false,
    }
}

/// Whether the recovery or the survivor's session table shows that the operation of `request` was
/// executed, possibly by another attempt.
fn was_executed(state: &RecoveredState, request: &Request) -> bool {
    request.session.is_some_and(|seq| state.sessions.contains(&(request.id.client, seq)))
        || state.forced.iter().any(|(_, forced)| is_same_operation(forced, request))
}

/// Whether the recovered data includes an acknowledged write.
pub(super) fn is_kept(state: &RecoveredState, write: &Write) -> bool {
    was_applied(state, write.request.epoch, write.at) || was_executed(state, &write.request)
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
    pub(super) fn on_request(&mut self, request: &Request, is_late: bool) {
        self.unanswered.insert(request.id, Write { request: request.clone(), at: None, is_late });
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
            write.at = self
                .unanswered
                .values()
                .filter(|attempt| is_same_operation(&attempt.request, &write.request))
                .filter_map(|attempt| attempt.at)
                .next_back();
        }
        Some(write)
    }

    /// Records an acknowledgment, and returns whether it is the first one for its operation.
    pub(super) fn is_first_acknowledgment(&mut self, request: &Request) -> bool {
        let Some(seq) = request.session else {
            return true;
        };
        let write = SessionWrite { generation: request.epoch.generation, seq };
        let recent = self.sessions.entry(request.id.client).or_default();
        if recent.contains(&write) {
            return false;
        }
        if recent.len() == MAX_SESSION_WRITES {
            recent.pop_front();
        }
        recent.push_back(write);
        true
    }

    pub(super) fn add_acknowledged(&mut self, write: Write) {
        self.acknowledged.push(write);
    }

    pub(super) fn add_untracked_keys(&mut self, command: &Command) {
        self.untracked_keys.add_command(command);
    }

    /// Counts the keys of all tracked writes as damaged by the next recovery. Log positions do not
    /// show what a survivor from an earlier generation has.
    pub(super) fn stop_tracking_keys(&mut self) {
        for write in self.acknowledged.iter().chain(self.unanswered.values()) {
            self.untracked_keys.add_command(&write.request.command);
        }
    }

    /// Drops the writes that cannot be lost anymore, and bounds the memory for the rest.
    pub(super) fn prune(&mut self, is_safe: IsSafe<'_>) {
        self.acknowledged.retain(|write| {
            let Request { region, epoch, ref command, .. } = write.request;
            !write
                .at
                .is_some_and(|at| is_safe(LoggedWrite { region, epoch, key: command.key(), at }))
        });
        self.runs.retain(|run| {
            let at = run.positions().last().unwrap_or(run.first);
            !is_safe(LoggedWrite { region: run.region, epoch: run.epoch, key: &run.key, at })
        });
        let mut bytes = 0;
        let newest = self.acknowledged.iter().rev().take(MAX_DETAILED_WRITES).take_while(|write| {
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

    fn add_to_run(&mut self, write: &Write) {
        let request = &write.request;
        self.add_untracked_keys(&request.command);
        let Request { region, epoch, .. } = *request;
        let at = write.at.unwrap_or_default();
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
        for run in self.runs.extract_if(.., |run| state.plan.supersedes(run.epoch, &run.key)) {
            let is_same_log = run.epoch.range_version() == state.plan.source.epoch.range_version();
            for at in run.positions().filter(|at| !was_applied(state, run.epoch, Some(*at))) {
                match forced.iter().position(|(position, _)| *position == at) {
                    Some(found) if is_same_log => drop(forced.remove(found)),
                    _ => lost += 1,
                }
            }
        }
        lost
    }

    /// The attempts of the writes to the recovered regions, whether or not they were acknowledged.
    fn affected_writes(&self, state: &RecoveredState) -> impl Iterator<Item = &Write> {
        self.acknowledged
            .iter()
            .chain(self.unanswered.values())
            .filter(|write| write.request.command.is_write() && is_affected(state, &write.request))
    }

    /// The keys that the recovery can change: those of writes that the survivor had not applied.
    fn damaged_keys(&self, state: &RecoveredState) -> KeySet {
        let mut keys = self.untracked_keys.clone();
        for write in self.affected_writes(state) {
            if !was_applied(state, write.request.epoch, write.at) {
                keys.add_command(&write.request.command);
            }
        }
        for (_, request) in &state.forced {
            keys.add_command(&request.command);
        }
        keys
    }

    /// See [`Damage::repeatable`].
    fn repeatable_writes(&self, state: &RecoveredState) -> Vec<Request> {
        let mut last_writes: BTreeMap<ClientId, &Request> = BTreeMap::new();
        for write in self.affected_writes(state) {
            let request = &write.request;
            if request.session.is_some() && !is_kept(state, write) {
                let last = last_writes.entry(request.id.client).or_insert(request);
                if last.session < request.session {
                    *last = request;
                }
            }
        }
        last_writes.into_values().cloned().collect()
    }

    /// See [`Damage::executed`].
    fn executed_writes(&self, state: &RecoveredState) -> Vec<Request> {
        self.affected_writes(state)
            .map(|write| &write.request)
            .filter(|request| request.session.is_some() && was_executed(state, request))
            .filter(|request| request.command.keys().all(|(_, key)| state.plan.contains(key)))
            .cloned()
            .collect()
    }

    fn is_acknowledged(&self, request: &Request) -> bool {
        self.acknowledged.iter().any(|write| is_same_operation(&write.request, request))
    }

    /// Compares the tracked writes with the recovered state, and removes the lost ones.
    pub(super) fn assess(&mut self, state: &RecoveredState) -> Damage {
        let mut forced: Vec<_> = state.forced.iter().collect();
        let lost_in_runs = self.take_lost_runs(state, &mut forced);
        // A run has no keys, so it cannot be divided between the halves of a missed split.
        let is_whole = state.plan.regions.iter().any(|region| region.covers(&state.plan.source));
        let is_exact = !self.has_overflowed && (lost_in_runs == 0 || is_whole);

        let keys = self.damaged_keys(state);
        // A concurrent recovery from another survivor can change the same keys again.
        self.untracked_keys.clone_from(&keys);
        let repeatable = self.repeatable_writes(state);
        let executed = self.executed_writes(state);

        let committed: Vec<Request> = forced
            .into_iter()
            .map(|(_, request)| request)
            .filter(|request| is_affected(state, request) && !self.is_acknowledged(request))
            .cloned()
            .collect();
        let lost: Vec<Request> = self
            .acknowledged
            .extract_if(.., |write| is_affected(state, &write.request) && !is_kept(state, write))
            .map(|write| write.request)
            .collect();
        Damage {
            lost: Writes { count: lost_in_runs + lost.len() as u64, listed: lost },
            committed: Writes { count: committed.len() as u64, listed: committed },
            is_exact,
            keys,
            repeatable,
            executed,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn late_reply_to_a_retry_is_not_a_new_acknowledgment() {
        let attempt = |generation, seq| Request {
            id: RequestId { client: ClientId::new(1), seq },
            region: RegionId::new(1),
            epoch: RegionEpoch::start_of_generation(generation),
            command: Command::put("a", "1"),
            session: Some(seq),
        };
        let mut ledger = Ledger::default();
        assert!(ledger.is_first_acknowledgment(&attempt(0, 1)));
        assert!(ledger.is_first_acknowledgment(&attempt(1, 1)));
        assert!(ledger.is_first_acknowledgment(&attempt(1, 2)));
        assert!(!ledger.is_first_acknowledgment(&attempt(0, 1)));
        assert!(!ledger.is_first_acknowledgment(&attempt(1, 1)));
    }
}
