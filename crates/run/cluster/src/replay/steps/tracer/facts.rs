//! The steps that stores report as facts.

use frames::{EntrySummary, steps::StepKind};
use types::{
    id::{RegionId, StoreId},
    io::Input,
    raft::{Entry, EntryKind, LogPosition, MessageKind, RaftFact, Role},
    store::{Proposal, RequestId},
    view::{Fact, FactBody, ReadyReport, RegionChange},
};

use super::{Context, Tracer};
use crate::{
    projection::summarize,
    replay::{
        observation::Call,
        steps::{
            entry::TracedEntry,
            request::{AdminKind, Request, added_stores, decode_proposal},
        },
    },
};

impl Tracer {
    pub(super) fn on_facts(&mut self, context: &Context<'_>) {
        for fact in &context.call.output.facts {
            self.on_proposal(context, fact);
            if !self.regions().any(|region| region == fact.region) {
                continue;
            }
            let store = context.call.store;
            let store_of = |peer| context.conductor.projection().store_of(peer);
            let mut steps: Vec<StepKind> = self
                .entries
                .iter_mut()
                .filter(|entry| entry.region == fact.region)
                .filter_map(|entry| entry.on_fact(store, &fact.body, store_of))
                .collect();
            steps.extend(self.step_of_fact(context, fact));
            for kind in steps {
                self.push(context.moment, Some(store), kind, Some(fact));
            }
        }
    }

    /// Starts to trace the entries that a leader appends for the request.
    fn on_proposal(&mut self, context: &Context<'_>, fact: &Fact) {
        let is_in_region = self.regions().any(|region| region == fact.region);
        match &fact.body {
            FactBody::Proposed { request, at } => {
                let is_subject = matches!(self.request, Request::Entry(own) if own == *at);
                if is_subject && is_in_region {
                    self.attempts.insert(*request, context.call.store);
                }
                if self.attempts.contains_key(request) {
                    self.region = fact.region;
                    self.trace_entry(context, fact, *at);
                }
            }
            FactBody::Raft(RaftFact::Appended { entries, .. })
                if is_in_region && leads(context, fact.region) && self.may_propose(context) =>
            {
                for brief in entries {
                    let at = LogPosition { index: brief.index, term: brief.term };
                    let is_new = self
                        .entries
                        .iter()
                        .all(|traced| traced.region != fact.region || traced.at != at);
                    let entry = find_entry(context, fact.region, at);
                    if is_new && entry.is_some_and(|entry| self.request.owns(entry)) {
                        self.trace_entry(context, fact, at);
                    }
                }
            }
            _ => {}
        }
    }

    /// Whether the store can be carrying out the request. Only the scheduler's requests move on to
    /// another leader.
    fn may_propose(&self, context: &Context<'_>) -> bool {
        let accepted = self.steps.iter().find(|step| step.kind == StepKind::Accepted);
        let recipient = accepted.and_then(|step| step.store);
        let spans_regions = self.other_region.is_some();
        spans_regions || recipient.is_none_or(|store| store == context.call.store)
    }

    fn trace_entry(&mut self, context: &Context<'_>, fact: &Fact, at: LogPosition) {
        let store = context.call.store;
        let entry = find_entry(context, fact.region, at);
        let mut request = None;
        if let Some(entry) = entry {
            self.snapshot_receivers.extend(added_stores(entry));
            match decode_proposal(entry) {
                Some(Proposal::Request(proposed)) => request = Some(proposed),
                Some(Proposal::Split(split)) => self.other_region = Some(split.new_region),
                Some(Proposal::PrepareMerge(merge)) => self.other_region = Some(merge.target.id),
                _ => {}
            }
            if entry.kind == EntryKind::NoOp {
                self.add_election(context, fact.region);
            }
        }
        let peers = context.conductor.projection().stores_of_peers();
        let step = StepKind::Proposed {
            at,
            command: entry.and_then(|entry| summarize(entry, peers)),
            has_callback: matches!(fact.body, FactBody::Proposed { .. }),
        };
        self.entries.push(TracedEntry::new(store, fact.region, at, context.moment.at, request));
        self.push(context.moment, Some(store), step, Some(fact));
    }

    /// Adds the election that the store has just won, which is the reason for its no-op entry.
    fn add_election(&mut self, context: &Context<'_>, region: RegionId) {
        for fact in context.call.output.facts.iter().filter(|fact| fact.region == region) {
            if let FactBody::Raft(RaftFact::RoleChanged { role: Role::Leader, term, .. }) =
                fact.body
            {
                let step = StepKind::Elected { region, term };
                self.push(context.moment, Some(context.call.store), step, Some(fact));
            }
        }
    }

    /// The step for a fact about one of the request's regions, apart from its entries' progress.
    fn step_of_fact(&self, context: &Context<'_>, fact: &Fact) -> Option<StepKind> {
        let store = context.call.store;
        let region = fact.region;
        let is_receiver = self.snapshot_receivers.contains(&store);
        // Whether the fact results from applying one of the request's entries.
        let is_effect = self.entries.iter().any(|entry| entry.awaits_flush(store));
        match &fact.body {
            FactBody::Ready(ready) => {
                let own = self.own_part_of(context, region, ready)?;
                Some(StepKind::Ready(Box::new(own)))
            }
            FactBody::Raft(RaftFact::ReadConfirmed { id, index, .. }) => {
                let is_own = self.attempts.keys().any(|request| request.read_id() == *id);
                is_own.then_some(StepKind::ReadConfirmed { index: *index })
            }
            FactBody::Raft(RaftFact::Compacted { to }) => (is_effect && self.compacts()
                || self.compacts_alone(context))
            .then_some(StepKind::Compacted { to: *to }),
            FactBody::RegionChanged { region, by, .. } => {
                let is_step = match by {
                    RegionChange::Snapshot => is_receiver,
                    _ => is_effect && self.proposed_commands().any(|command| causes(command, *by)),
                };
                is_step.then(|| StepKind::RegionChanged { region: region.clone(), by: *by })
            }
            FactBody::Started { .. } if !context.call.is_boot => {
                let is_split_off = is_effect && self.other_region == Some(region);
                let by = context.call.inputs.iter().find_map(|delivered| match &delivered.input {
                    Input::Message(message) if message.region == region && !is_split_off => {
                        Some(message.body.kind())
                    }
                    _ => None,
                });
                (is_split_off || is_receiver).then_some(StepKind::PeerCreated { region, by })
            }
            FactBody::PeerRemoved { .. } => {
                self.removes_peer_of(store).then_some(StepKind::PeerDestroyed { region })
            }
            FactBody::Raft(RaftFact::RoleChanged { role: Role::Leader, term, .. }) => {
                let is_own = self.holds_election(context, region);
                is_own.then_some(StepKind::Elected { region, term: *term })
            }
            _ => None,
        }
    }

    /// Leaves out the heartbeats and the entries of other operations. Returns `None` if nothing in
    /// `ready` concerns the request.
    fn own_part_of(
        &self,
        context: &Context<'_>,
        region: RegionId,
        ready: &ReadyReport,
    ) -> Option<ReadyReport> {
        let traced = || self.entries.iter().filter(|entry| entry.region == region);
        let is_own = |at: &LogPosition| traced().any(|entry| entry.at == *at);
        let mut own = ready.clone();
        own.entries.retain(is_own);
        own.committed.retain(is_own);
        if !self.snapshot_receivers.contains(&context.call.store) {
            own.snapshot = None;
        }
        let saves = !own.entries.is_empty() || own.snapshot.is_some();
        if !saves && own.committed.is_empty() {
            return None;
        }

        // The report has only the kinds of the messages. An append can also be a heartbeat.
        let sent = context.call.output.messages.iter();
        let appends = sent.filter(|message| traced().any(|entry| entry.is_carried_by(message)));
        let (appends, acknowledgments) = if saves { (appends.count(), 1) } else { (0, 0) };
        for kinds in [&mut own.messages, &mut own.messages_after_persist] {
            let first = |wanted, count| {
                kinds.iter().copied().filter(move |kind| *kind == wanted).take(count)
            };
            *kinds = first(MessageKind::Append, appends)
                .chain(first(MessageKind::AppendResponse, acknowledgments))
                .collect();
        }
        Some(own)
    }

    /// The commands of the entries that have been proposed for the request.
    fn proposed_commands(&self) -> impl Iterator<Item = &EntrySummary> {
        self.steps.iter().filter_map(|step| match &step.kind {
            StepKind::Proposed { command, .. } => command.as_ref(),
            _ => None,
        })
    }

    pub(super) fn compacts(&self) -> bool {
        self.proposed_commands().any(|command| matches!(command, EntrySummary::Compact { .. }))
    }

    /// Whether the store was asked to take its own snapshot, as in 6.824, and has not saved it yet.
    pub(super) fn compacts_alone(&self, context: &Context<'_>) -> bool {
        let last = self.steps.iter().rfind(|step| step.store == Some(context.call.store));
        context.conductor.settings().dialect().own_compaction
            && matches!(self.request.admin_kind(), Some(AdminKind::Compaction))
            && last.is_some_and(|step| {
                matches!(step.kind, StepKind::Accepted | StepKind::Compacted { .. })
            })
    }

    pub(super) fn removes_peer_of(&self, store: StoreId) -> bool {
        self.proposed_commands().any(|command| match command {
            EntrySummary::Remove(removed) => *removed == store,
            EntrySummary::LeaveJoint | EntrySummary::CommitMerge { .. } => true,
            _ => false,
        })
    }

    /// Whether the request causes an election in `region`, and the store is not in a later term.
    pub(super) fn holds_election(&self, context: &Context<'_>, region: RegionId) -> bool {
        let raft = context.machine.server().and_then(|server| server.store()?.raft(region));
        let is_over = self.steps.iter().any(|step| match step.kind {
            StepKind::Elected { region: elected_in, term } if elected_in == region => {
                raft.is_some_and(|raft| raft.term() > term)
            }
            _ => false,
        });
        if is_over {
            return false;
        }
        match &self.request {
            Request::Admin { kind: AdminKind::Election, .. } => {
                self.steps.iter().any(|step| step.kind == StepKind::Accepted)
            }
            _ => self.proposed_commands().any(|command| {
                matches!(command, EntrySummary::Split { new_region, .. } if *new_region == region)
            }),
        }
    }
}

/// Whether applying `command` can change a region in this way.
const fn causes(command: &EntrySummary, change: RegionChange) -> bool {
    match command {
        EntrySummary::Split { .. } => matches!(change, RegionChange::Split),
        EntrySummary::PrepareMerge { .. } => matches!(change, RegionChange::PrepareMerge),
        EntrySummary::CommitMerge { .. } => matches!(change, RegionChange::CommitMerge),
        EntrySummary::RollbackMerge => matches!(change, RegionChange::RollbackMerge),
        EntrySummary::AddVoter(_)
        | EntrySummary::AddLearner(_)
        | EntrySummary::Remove(_)
        | EntrySummary::EnterJoint
        | EntrySummary::LeaveJoint
        | EntrySummary::ConfChange => matches!(change, RegionChange::Membership),
        _ => false,
    }
}

/// Whether the store appends the client's `request` to its log in this call.
pub(super) fn proposes(call: &Call, request: RequestId) -> bool {
    call.output.facts.iter().any(|fact| match fact.body {
        FactBody::Proposed { request: proposed, .. } => proposed == request,
        _ => false,
    })
}

fn leads(context: &Context<'_>, region: RegionId) -> bool {
    let store = context.machine.server().and_then(|server| server.store());
    store.is_some_and(|store| store.is_leader_of(region))
}

fn find_entry<'a>(context: &Context<'a>, region: RegionId, at: LogPosition) -> Option<&'a Entry> {
    let raft = context.machine.server()?.store()?.raft(region)?;
    raft.log().entry(at.index).filter(|entry| entry.term == at.term)
}
