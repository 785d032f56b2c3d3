//! The transactions that are steps.

use frames::steps::{StepKind, WritePurpose};
use types::{
    id::{Cycle, RegionId},
    io::Input,
    raft::EntryKind,
};

use super::{Context, Tracer};
use crate::replay::steps::rows::{RegionWrite, describe_write};

impl Tracer {
    /// Adds a step if one of the request's transactions has completed, and returns its number.
    pub(super) fn on_durable(&mut self, context: &Context<'_>) -> Option<Cycle> {
        let store = context.call.store;
        let &(cycle, purpose) = self.writes.get(&store)?;
        context.call.inputs.iter().find(|delivered| delivered.input == Input::Durable(cycle))?;
        self.writes.remove(&store);
        self.add(context, StepKind::Durable { cycle, purpose });
        Some(cycle)
    }

    /// Adds a step if the store begins a transaction for the request.
    pub(super) fn on_write(&mut self, context: &Context<'_>) {
        let Some(write) = &context.call.output.write else {
            return;
        };
        let store = context.call.store;
        let disk = context.machine.disk();
        let mut found = None;
        for region in self.regions() {
            let purpose = self.purpose_of(context, region, &RegionWrite::new(write, disk, region));
            found = found.or(purpose);
        }
        if let Some(purpose) = found {
            self.writes.insert(store, (write.cycle, purpose));
            let batch = describe_write(write, disk, purpose, self.command.as_ref());
            self.add(context, StepKind::Write(Box::new(batch)));
        }
    }

    /// What a transaction does for the request in `region`, if anything.
    fn purpose_of(
        &mut self,
        context: &Context<'_>,
        region: RegionId,
        write: &RegionWrite,
    ) -> Option<WritePurpose> {
        let store = context.call.store;
        let mut logs_entry = false;
        let mut flushes_entry = false;
        for entry in self.entries.iter_mut().filter(|entry| entry.region == region) {
            if write.entries.iter().any(|written| written.position() == entry.at) {
                entry.on_log_write(store);
                logs_entry = true;
            }
            flushes_entry |= write.applied.is_some_and(|applied| entry.on_flush(store, applied));
        }

        let purpose = write.purpose()?;
        let is_receiver = self.snapshot_receivers.contains(&store);
        let is_election = self.holds_election(context, region)
            && write.entries.iter().all(|entry| entry.kind == EntryKind::NoOp);
        let is_own = match purpose {
            WritePurpose::Chunks | WritePurpose::Clear | WritePurpose::Install => is_receiver,
            WritePurpose::Region => {
                is_receiver || is_election || (flushes_entry && self.command.is_none())
            }
            WritePurpose::Destroy => self.removes_peers(),
            WritePurpose::Compaction => flushes_entry && self.compacts(),
            WritePurpose::Vote => is_receiver || is_election,
            WritePurpose::Log => is_election,
            WritePurpose::Apply => is_election && !write.has_data,
        };
        if is_own {
            Some(purpose)
        } else if logs_entry {
            Some(WritePurpose::Log)
        } else {
            flushes_entry.then_some(WritePurpose::Apply)
        }
    }
}
