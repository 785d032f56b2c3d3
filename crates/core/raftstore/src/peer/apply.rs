//! Applies committed entries in order. A split, membership change or snapshot acts as a barrier:
//! later entries are not applied until it is on disk.

use types::{
    io::Stop,
    raft::{Entry, EntryKind, LogIndex, LogPosition},
    store::{CommandResult, Proposal, Reply, ReplyError},
    view::FactBody,
};

use super::{Peer, PeerContext, decode_proposal, housekeeping::MAX_RETAINED_LOG_BYTES};
use crate::{
    Bug, apply,
    rules::{CompactionCheck, ReplyCheck, ReplyVerdict},
};

impl Peer {
    pub(super) fn apply_committed_entries(
        &mut self,
        committed: &[Entry],
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), Stop> {
        assert!(
            self.is_blocked || self.waiting.is_empty(),
            "{}: new entries would overtake {} queued entries after {}",
            self.region.id,
            self.waiting.len(),
            self.applied
        );
        for nth in 0..committed.len() {
            if self.is_blocked {
                self.waiting.extend(committed[nth..].iter().cloned());
                break;
            }
            let mut entry = &committed[nth];
            if self.rules.injects(Bug::AppliesOutOfOrder) {
                entry = committed.get(nth ^ 1).unwrap_or(entry);
            }
            self.apply_entry_and_reply(entry, ctx)?;
        }
        if !committed.is_empty() && !self.is_blocked {
            self.report_applied(ctx);
        }
        Ok(())
    }

    /// Applies the entries that were queued while a split, membership change or snapshot was being
    /// persisted.
    pub(super) fn apply_queued_entries(&mut self, ctx: &mut PeerContext<'_>) -> Result<(), Stop> {
        let before = self.applied;
        while !self.is_blocked
            && let Some(entry) = self.waiting.pop_front()
        {
            self.apply_entry_and_reply(&entry, ctx)?;
        }
        if self.applied > before && !self.is_blocked {
            self.report_applied(ctx);
        }
        Ok(())
    }

    /// Advances Raft's applied index and records it in the trace. The normal apply path skips this
    /// call for a blocked peer, so code that applies a split, membership change or snapshot must
    /// make the call itself.
    pub(super) fn report_applied(&mut self, ctx: &mut PeerContext<'_>) {
        self.raft.applied(self.applied);
        self.report_data_hash(self.applied, ctx);
    }

    /// Records an `Applied` fact in the trace, with the hash of the region's data at log index
    /// `to`.
    pub(crate) fn report_data_hash(&self, to: LogIndex, ctx: &mut PeerContext<'_>) {
        let body = FactBody::Applied { to, data_hash: self.data.hash() };
        ctx.push_fact(self.region.id, body);
    }

    fn apply_entry_and_reply(
        &mut self,
        entry: &Entry,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), Stop> {
        let region = self.region.id;
        let commit = self.raft.commit();
        assert!(!self.is_blocked, "{region}: entry {} is applied during a barrier", entry.index);
        assert!(entry.index <= commit, "{region}: entry {} is above commit {commit}", entry.index);
        let expected = self.applied.next();
        if entry.index != expected {
            return Err(Stop::EntriesSkipped { region, expected, found: entry.index });
        }
        let result = self.apply_entry(entry, ctx)?;
        let is_ineffective = matches!(
            result,
            Some(Err(_) | Ok(CommandResult::CompareAndSet { swapped: false, .. }))
        );
        if ctx.reports_readys && is_ineffective {
            ctx.push_fact(region, FactBody::AppliedWithoutEffect { at: entry.position() });
        }
        self.reply_to_pending_requests(entry.position(), result.as_ref(), ctx);
        Ok(())
    }

    fn apply_entry(
        &mut self,
        entry: &Entry,
        ctx: &mut PeerContext<'_>,
    ) -> Result<Option<Result<CommandResult, ReplyError>>, Stop> {
        // The entry counts as applied regardless of its outcome.
        self.applied = entry.index;
        match entry.kind {
            EntryKind::NoOp => return Ok(None),
            EntryKind::ConfChange => {
                self.apply_conf_change_entry(entry, ctx)?;
                return Ok(None);
            }
            EntryKind::Normal => {}
        }
        match decode_proposal(entry).ok_or_else(|| self.missing_command_error(entry))? {
            Proposal::Request(request) => {
                let result = apply::execute_request_once(
                    self.rules,
                    &self.region,
                    &mut self.data,
                    &mut self.sessions,
                    &request,
                );
                return Ok(Some(result));
            }
            Proposal::CompactLog { to } => self.apply_compaction(to),
            Proposal::Probe => {}
            Proposal::Split(split) => self.apply_split(&split, ctx),
            Proposal::PrepareMerge(merge) => self.apply_prepare_merge(&merge, ctx),
            Proposal::CommitMerge(merge) => self.apply_commit_merge(merge, ctx),
            Proposal::RollbackMerge { prepare } => self.apply_rollback_merge(prepare, ctx),
        }
        Ok(None)
    }

    pub(super) fn missing_command_error(&self, entry: &Entry) -> Stop {
        let reason = format!("committed entry {} of {} has no command", entry.index, entry.term);
        Stop::InconsistentDisk { region: self.region.id, reason }
    }

    /// Replies to the client whose command was proposed at `at.index`. If a different entry was
    /// committed there, the reply is a stale command error.
    fn reply_to_pending_requests(
        &mut self,
        at: LogPosition,
        result: Option<&Result<CommandResult, ReplyError>>,
        ctx: &mut PeerContext<'_>,
    ) {
        while let Some((proposed_at, id)) = self.pop_pending_request(at.index) {
            let stale = || Err(ReplyError::StaleCommand { term: at.term });
            let result = match (self.rules.decide_reply)(&ReplyCheck { proposed_at, at }) {
                ReplyVerdict::Result if self.rules.injects(Bug::ResultsNotSent) => continue,
                ReplyVerdict::Result => result.cloned().unwrap_or_else(stale),
                ReplyVerdict::Stale if self.rules.injects(Bug::StaleCommandNotReported) => continue,
                ReplyVerdict::Stale => stale(),
                ReplyVerdict::Pending => continue,
            };
            ctx.output.replies.push(Reply { id, result });
        }
        self.reject_overwritten_requests(at, ctx);
    }

    /// Rejects pending requests from terms before that of the committed entry `at`. They can no
    /// longer commit, because terms never decrease along a log.
    pub(super) fn reject_overwritten_requests(
        &mut self,
        at: LogPosition,
        ctx: &mut PeerContext<'_>,
    ) {
        let term = at.term;
        if term <= self.replied_term {
            return;
        }
        self.replied_term = term;
        let rules = self.rules;
        self.pending.retain(|proposed_at, id| {
            let verdict = (rules.decide_reply)(&ReplyCheck { proposed_at: *proposed_at, at });
            if verdict == ReplyVerdict::Stale && !rules.injects(Bug::StaleCommandNotReported) {
                ctx.reject_request(*id, ReplyError::StaleCommand { term });
            }
            verdict == ReplyVerdict::Pending
        });
    }

    /// Applies a committed compaction up to `to`. Does nothing if that prefix is already compacted.
    /// A leader only proposes an index that it has applied.
    fn apply_compaction(&mut self, to: LogPosition) {
        let log = self.raft.log();
        let check = CompactionCheck {
            to,
            truncated: log.truncated().index,
            applied: self.applied,
            own_term: log.term(to.index),
        };
        if !(self.rules.can_compact_log)(&check) {
            return;
        }
        self.compact_index = self.compact_index.max(to.index);
        // Raft only compacts entries that have been reported as applied.
        self.raft.applied(self.applied.prev());
        self.run_pending_compaction();
    }

    /// Compacts the log up to `compact_index`. Entries that a follower needs after a snapshot may
    /// be retained until it catches up or stops responding.
    pub(super) fn run_pending_compaction(&mut self) {
        let index = self.max_compactable_index(self.compact_index, MAX_RETAINED_LOG_BYTES);
        let log = self.raft.log();
        if index > log.truncated().index
            && let Some(term) = log.term(index)
        {
            self.compact_to(LogPosition { index, term });
        }
    }

    /// Compacts the log up to `to` in memory. Its rows are deleted with the next flush.
    pub(super) fn compact_to(&mut self, to: LogPosition) {
        let own_term = self.raft.log().term(to.index);
        assert_eq!(own_term, Some(to.term), "{}: compaction up to {to}", self.region.id);
        let hash = self.raft.log().prefix_hash(to.index).unwrap_or_default();
        if self.raft.compact(to.index).is_ok() {
            self.storage.compact(to, hash);
        }
    }
}
