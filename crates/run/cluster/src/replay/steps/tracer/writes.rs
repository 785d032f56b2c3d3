//! The transactions that are steps.

use frames::steps::{StepKind, WritePurpose};
use types::{
    id::{RegionId, StoreId},
    io::Input,
    raft::{Entry, EntryKind},
};

use super::{Context, Tracer};
use crate::replay::steps::rows::{RegionWrite, Share, describe_write};

impl Tracer {
    /// Adds a step if one of the request's transactions has completed, and returns whether it has.
    pub(super) fn on_durable(&mut self, context: &Context<'_>) -> bool {
        let store = context.call.store;
        let Some(&(seq, purpose)) = self.writes.get(&store) else {
            return false;
        };
        let inputs = &context.call.inputs;
        let is_durable = inputs.iter().any(|delivered| delivered.input == Input::Durable(seq));
        if is_durable {
            self.writes.remove(&store);
            self.add(context, StepKind::Durable { purpose });
        }
        is_durable
    }

    /// Adds a step if the store begins a transaction for the request.
    pub(super) fn on_write(&mut self, context: &Context<'_>) {
        let Some(write) = &context.call.output.write else {
            return;
        };
        let disk = context.machine.disk();
        let shares: Vec<Share> = self
            .regions()
            .filter_map(|region| {
                self.share_of(context, region, &RegionWrite::new(write, disk, region))
            })
            .collect();
        if let Some(&Share { purpose, .. }) = shares.first() {
            self.writes.insert(context.call.store, (write.seq, purpose));
            let batch = describe_write(write, disk, purpose, &shares);
            self.add(context, StepKind::Write(Box::new(batch)));
        }
    }

    /// What a transaction does for the request in `region`, if anything.
    fn share_of(
        &mut self,
        context: &Context<'_>,
        region: RegionId,
        write: &RegionWrite,
    ) -> Option<Share> {
        let store = context.call.store;
        let mut logged = Vec::new();
        let mut requests = Vec::new();
        let mut flushes_entry = false;
        for entry in self.entries.iter_mut().filter(|entry| entry.region == region) {
            if write.entries.iter().any(|written| written.position() == entry.at) {
                entry.on_log_write(store);
                logged.push(entry.at);
            }
            if write.applied.is_some_and(|applied| entry.on_flush(store, applied)) {
                flushes_entry = true;
                requests.extend(entry.request.clone());
            }
        }

        let purpose = write.purpose()?;
        let is_election = self.holds_election(context, region)
            && write.entries.iter().all(|entry| entry.kind == EntryKind::NoOp);
        let is_own = match purpose {
            WritePurpose::Chunks | WritePurpose::Clear | WritePurpose::Install => {
                self.snapshot_receivers.contains(&store)
            }
            WritePurpose::Region => {
                self.awaits_snapshot(store)
                    || is_election
                    || (flushes_entry && self.changes_region(store))
            }
            WritePurpose::Destroy => self.removes_peer_of(store),
            WritePurpose::Compaction => {
                flushes_entry && self.compacts() || self.compacts_alone(context)
            }
            WritePurpose::Vote => self.awaits_snapshot(store) || is_election,
            WritePurpose::Log => is_election,
            WritePurpose::Apply => is_election && !write.has_data,
        };
        let purpose = if is_own {
            purpose
        } else if !logged.is_empty() {
            WritePurpose::Log
        } else if flushes_entry {
            WritePurpose::Apply
        } else {
            return None;
        };
        if is_election {
            logged.extend(write.entries.iter().map(Entry::position));
        }
        Some(Share {
            region,
            purpose,
            has_apply_state: is_own || flushes_entry,
            has_other_entries: write.entries.len() > logged.len(),
            logged,
            requests,
        })
    }

    /// Whether one of the request's entries has changed a region on `store`.
    fn changes_region(&self, store: StoreId) -> bool {
        self.steps.iter().any(|step| {
            step.store == Some(store) && matches!(step.kind, StepKind::RegionChanged { .. })
        })
    }
}
