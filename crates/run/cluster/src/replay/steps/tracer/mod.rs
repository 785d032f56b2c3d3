//! Picks the steps of one request from everything that the stores do.

mod facts;
mod writes;

use frames::{
    OperationState,
    action::Action,
    steps::{
        CrashLoss, EntryFate, SentMessage, Step, StepKind, StepMoment, Steps, Subject, WritePurpose,
    },
};
use raftstore::SnapshotSize;
use types::{
    id::{RegionId, StoreId, WriteSeq},
    io::Input,
    raft::{AppendResult, MessageBody, MessageKind},
    scheduler::ToScheduler,
    sorted::{SortedMap, SortedSet},
    store::{PeerMessage, RequestId, RequestKind, StoreMessage},
    time::VirtualTime,
    view::{Fact, FactBody, RegionChange},
};

use super::{
    entry::{TracedEntry, is_in_any_log},
    request::{AdminKind, Request},
    rows::saved_rows,
};
use crate::{
    conductor::Conductor,
    network::message_detail,
    replay::{
        Replayer,
        observation::{Call, Observation},
    },
    server::Machine,
};

/// The maximum number of steps before the last one.
const MAX_STEPS: usize = 500;
/// How long the stores are observed after the result and after each later step, in virtual
/// microseconds. Followers apply an entry only after the next message from the leader.
const SETTLE_US: u64 = 1_500_000;

#[derive(Debug)]
pub(super) struct Tracer {
    request: Request,

    region: RegionId,
    /// The region that a split creates, or the target of a merge.
    other_region: Option<RegionId>,
    /// The client's attempts, each with the store that has yet to respond to it.
    attempts: SortedMap<RequestId, StoreId>,
    entries: Vec<TracedEntry>,
    /// The stores whose snapshots belong to the request.
    snapshot_receivers: SortedSet<StoreId>,
    /// The transactions that are steps and have not completed.
    writes: SortedMap<StoreId, (WriteSeq, WritePurpose)>,
    /// The stores whose crash is a step, until they restart.
    crashed: SortedSet<StoreId>,
    steps: Vec<Step>,
    omitted: usize,
    /// When the request got its result.
    decided: Option<StepMoment>,
    /// When the request timed out, which leaves its result open.
    timed_out: Option<StepMoment>,
    last_step_at: VirtualTime,
    /// Whether a reload or a later action has ended the request, so that no steps can follow.
    is_interrupted: bool,
}

/// A call, and the state of the store and the conductor after it.
struct Context<'a> {
    call: &'a Call,
    moment: StepMoment,
    machine: &'a Machine,
    conductor: &'a Conductor,
}

impl Tracer {
    pub(super) fn new(request: Request, region: RegionId) -> Self {
        let receiver = match request {
            Request::Admin { kind: AdminKind::Snapshot { to }, .. } => to,
            Request::Restart(store) => Some(store),
            _ => None,
        };
        Self {
            request,

            region,
            other_region: None,
            attempts: SortedMap::new(),
            entries: Vec::new(),
            snapshot_receivers: receiver.into_iter().collect(),
            writes: SortedMap::new(),
            crashed: SortedSet::new(),
            steps: Vec::new(),
            omitted: 0,
            decided: None,
            timed_out: None,
            last_step_at: VirtualTime::ZERO,
            is_interrupted: false,
        }
    }

    /// Adds the first step.
    pub(super) fn on_action(&mut self, action: &Action, moment: StepMoment) {
        match action {
            // The crash itself is the step.
            Action::Crash { .. } => return,
            Action::Start { store } => drop(self.crashed.insert(*store)),

            _ => {}
        }
        self.push(moment, None, StepKind::Requested(action.clone()), None);
    }

    /// Handles a later action of the user. Returns whether it ends the steps, because it cancels or
    /// replaces the planned crash that they wait for.
    pub(super) fn on_later_action(&mut self, action: &Action, moment: StepMoment) -> bool {
        let (Request::PlannedCrash(target), Action::CrashAt { store, .. }) =
            (&self.request, action)
        else {
            return false;
        };
        if target == store && self.decided.is_none() {
            self.push(moment, None, StepKind::Requested(action.clone()), None);
            self.is_interrupted = true;
        }
        self.is_interrupted
    }

    pub(super) fn on_round(
        &mut self,
        observations: &[Observation],
        moment: StepMoment,
        replayer: &Replayer<'_>,
    ) {
        let conductor = &replayer.conductor;
        if let Request::Admin { id, status, .. } = &mut self.request
            && let Some(current) = conductor.admin_requests().status(*id)
        {
            // A request may get its result in this round, which must not hide the round's steps.
            status.delivery = current.delivery;
        }
        for observation in observations {
            match observation {
                Observation::Call(call) => {
                    if let Some(machine) = replayer.machines.get(&call.store) {
                        self.on_call(&Context { call, moment, machine, conductor });
                    }
                }
                Observation::Crash(store) => self.on_crash(*store, moment, replayer),
            }
        }
        self.request.refresh(conductor);
        if self.decided.is_none() && self.is_decided() {
            self.decided = Some(moment);
        }
        if self.timed_out.is_none() && self.request.has_timed_out() {
            self.timed_out = Some(moment);
        }
    }

    fn on_call(&mut self, context: &Context<'_>) {
        let call = context.call;
        let first_step = self.steps.len();
        if call.is_boot && self.crashed.remove(&call.store) {
            let rows = saved_rows(context.machine.disk(), self.region);
            let loaded = call.output.facts.iter().find(|fact| {
                fact.region == self.region && matches!(fact.body, FactBody::Started { .. })
            });
            self.push(context.moment, Some(call.store), StepKind::Started(rows), loaded);
        }
        let is_durable = self.on_durable(context);
        for delivered in &call.inputs {
            self.on_input(context, &delivered.input);
        }
        self.on_admin_replies(context);
        self.on_facts(context);
        self.on_messages(context, is_durable);
        for reply in &call.output.replies {
            let reroutes = match self.request {
                Request::Operation { id, .. } => {
                    context.conductor.ui_client().is_rerouted_by(id, reply)
                }
                _ => false,
            };
            if self.attempts.remove(&reply.id).is_some() || reroutes {
                self.add(context, StepKind::Responded(reply.result.clone()));
            }
        }
        self.on_write(context);

        let taken = &mut self.steps[first_step..];
        let before_sending = taken.iter().position(|step| step.kind.sends()).unwrap_or(0);
        for step in &mut taken[..before_sending] {
            step.moment.unsent_by = step.store;
        }
    }

    fn on_input(&mut self, context: &Context<'_>, input: &Input) {
        match (input, &self.request) {
            (Input::Request(request), Request::Operation { id, .. }) => {
                let operation = context.conductor.ui_operation_for_request(request.id);
                if operation != Some(*id) || request.kind() == RequestKind::LeaderLookup {
                    return;
                }
                self.attempts.insert(request.id, context.call.store);
                if self.entries.is_empty() {
                    self.region = request.region;
                }
                if !facts::proposes(context.call, request.id)
                    && context.call.output.replies.iter().all(|reply| reply.id != request.id)
                {
                    self.add(context, StepKind::Accepted);
                }
            }
            (Input::Message(message), _) => {
                let step = self.entries.iter_mut().find_map(|entry| entry.on_received(message));
                if let Some(step) = step {
                    self.add(context, step);
                }
            }
            _ => {}
        }
    }

    fn on_admin_replies(&mut self, context: &Context<'_>) {
        let Request::Admin { status, .. } = self.request else {
            return;
        };
        let output = &context.call.output;
        let is_accepted = output
            .admin_replies
            .iter()
            .any(|reply| Some(reply.request) == status.delivery && reply.state.error().is_none());
        let is_first = self.steps.iter().all(|step| step.kind != StepKind::Accepted);
        if is_accepted && is_first {
            self.add(context, StepKind::Accepted);
        }
        let is_split = matches!(self.request.admin_kind(), Some(AdminKind::Split { .. }));
        let asks_for_ids = output.to_scheduler.iter().any(|message| match message {
            ToScheduler::AskSplit { region, .. } => is_split && region.id == self.region,
            ToScheduler::AskPeerIds(change) => Some(change.request) == status.delivery,
            _ => false,
        });
        // The scheduler repeats its request until the entry is applied, which is not a new step.
        let is_repeated = self.entries.iter().any(|entry| entry.fate() == EntryFate::Undecided);
        if asks_for_ids && !is_repeated && status.delivery.is_some() && !status.state.is_final() {
            self.add(context, StepKind::AskedForIds);
        }
    }

    fn on_messages(&mut self, context: &Context<'_>, is_durable: bool) {
        let mut messages = Vec::new();
        for message in &context.call.output.messages {
            if self.snapshot_offer(message).is_some() && self.has_installed(message.to.store) {
                // Another request has caused this snapshot.
                self.snapshot_receivers.remove(&message.to.store);
            }
            if let Some(step) = self.snapshot_offer(message) {
                self.add(context, step);
                continue;
            }
            let mut is_step = self.is_snapshot_transfer(context, message, is_durable);
            for entry in &mut self.entries {
                is_step |= entry.on_sent(message);
            }
            if is_step {
                let StoreMessage { to, body, .. } = message;
                let detail = message_detail(body);
                messages.push(SentMessage { to: to.store, kind: body.kind(), detail });
            }
        }
        // Only acknowledgments wait. Other messages may merely leave at the same time.
        let acknowledges = messages.iter().any(|sent| sent.kind == MessageKind::AppendResponse);
        let waited_for_disk = is_durable && acknowledges;
        if !messages.is_empty() {
            self.add(context, StepKind::Sent { messages, waited_for_disk });
        }
    }

    /// Whether `store` is waiting for one of the request's snapshots, or is installing it.
    fn awaits_snapshot(&self, store: StoreId) -> bool {
        let is_offered = |step: &Step| match step.kind {
            StepKind::SnapshotGenerated { to, .. } => to == store,
            _ => false,
        };
        // A restarted store usually catches up from the log, whose entries are other operations.
        let is_needed =
            !matches!(self.request, Request::Restart(_)) || self.steps.iter().any(is_offered);
        self.snapshot_receivers.contains(&store) && is_needed && !self.has_installed(store)
    }

    fn has_installed(&self, store: StoreId) -> bool {
        self.steps.iter().filter(|step| step.store == Some(store)).any(|step| {
            matches!(step.kind, StepKind::RegionChanged { by: RegionChange::Snapshot, .. })
        })
    }

    fn snapshot_offer(&self, message: &StoreMessage) -> Option<StepKind> {
        let raft = message.body.raft()?;
        let MessageBody::Snapshot { snapshot } = &raft.body else {
            return None;
        };
        let to = message.to.store;
        let SnapshotSize { chunks, bytes } = SnapshotSize::of(raft)?;
        let voters = snapshot.conf_state.voters.clone();
        (message.region == self.region && self.snapshot_receivers.contains(&to)).then_some(
            StepKind::SnapshotGenerated { to, last: snapshot.last, voters, chunks, bytes },
        )
    }

    /// Whether `message` requests or carries a chunk, or acknowledges an installed snapshot.
    fn is_snapshot_transfer(
        &self,
        context: &Context<'_>,
        message: &StoreMessage,
        is_durable: bool,
    ) -> bool {
        let is_receiver = |store| self.snapshot_receivers.contains(&store);
        match &message.body {
            _ if message.region != self.region => false,
            PeerMessage::Transfer { .. } => {
                is_receiver(message.from.store) || is_receiver(message.to.store)
            }
            PeerMessage::Raft(raft) => {
                let acknowledges = matches!(
                    raft.body,
                    MessageBody::AppendResponse { result: AppendResult::Matched { .. } }
                );
                acknowledges && is_durable && is_receiver(context.call.store)
            }
            _ => false,
        }
    }

    fn on_crash(&mut self, store: StoreId, moment: StepMoment, replayer: &Replayer<'_>) {
        let is_subject = match self.request {
            Request::Crash(target) => target == store,
            // Any other crash leaves the plan in place.
            Request::PlannedCrash(target) => {
                target == store && !replayer.conductor.has_planned_crash(store)
            }
            _ => false,
        };
        let is_involved = is_subject || self.is_busy(store);
        self.writes.remove(&store);
        self.attempts.retain(|_, asked| *asked != store);
        let Some(machine) = replayer.machines.get(&store).filter(|_| is_involved) else {
            return;
        };
        let loss = CrashLoss {
            memory: machine.server().and_then(|server| server.store()?.peer_memory(self.region)),
            saved: saved_rows(machine.disk(), self.region),
            was_writing: machine.next_write().is_some(),
        };
        // Show the user's action, which comes after the round.
        let moment = StepMoment { shown_at: Some(moment.at), ..moment };
        self.crashed.insert(store);
        self.push(moment, Some(store), StepKind::Crashed(Box::new(loss)), None);
    }

    /// The regions in which the request takes steps.
    fn regions(&self) -> impl Iterator<Item = RegionId> + use<> {
        std::iter::once(self.region).chain(self.other_region)
    }

    /// The stores whose crash is a step, and which have not restarted.
    pub(super) fn crashed_stores(&self) -> impl Iterator<Item = StoreId> {
        self.crashed.iter().copied()
    }

    /// Whether `store` has work left for the request.
    fn is_busy(&self, store: StoreId) -> bool {
        let last_write = self
            .steps
            .iter()
            .filter(|step| step.store == Some(store))
            .rev()
            .find_map(|step| step.kind.write_purpose());
        let has_partial_snapshot =
            matches!(last_write, Some(WritePurpose::Chunks | WritePurpose::Clear));
        has_partial_snapshot
            || self.writes.contains_key(&store)
            || self.attempts.values().any(|asked| *asked == store)
            || self.entries.iter().any(|entry| entry.is_in_progress(store))
    }

    fn add(&mut self, context: &Context<'_>, kind: StepKind) {
        self.push(context.moment, Some(context.call.store), kind, None);
    }

    fn push(
        &mut self,
        moment: StepMoment,
        store: Option<StoreId>,
        kind: StepKind,
        fact: Option<&Fact>,
    ) {
        self.last_step_at = moment.at;
        if self.steps.len() == MAX_STEPS {
            self.omitted += 1;
            return;
        }
        let store = store.filter(|store| *store != StoreId::SCHEDULER);
        let fact = fact.cloned().map(Box::new);
        self.steps.push(Step { moment, store, region: self.region, kind, fact });
    }

    fn are_entries_decided(&self) -> bool {
        self.entries.iter().all(|entry| entry.fate() != EntryFate::Undecided)
    }

    /// Whether the result can no longer change.
    fn is_decided(&self) -> bool {
        let are_entries_decided = self.are_entries_decided();
        match &self.request {
            Request::Operation { state: OperationState::Open, .. } => false,
            // A late response can still replace a timeout.
            Request::Operation { state: OperationState::Unknown { .. }, .. } => false,
            Request::Operation { .. } => are_entries_decided,
            Request::Admin { status, .. } => status.state.is_final(),
            Request::Entry(_) => {
                !self.entries.is_empty() && are_entries_decided && self.attempts.is_empty()
            }
            Request::Crash(store) | Request::PlannedCrash(store) => self.crashed.contains(store),
            Request::Restart(store) => !self.crashed.contains(store),
        }
    }

    pub(super) fn is_done(&self, replayer: &Replayer<'_>) -> bool {
        match (&self.request, self.decided) {
            // The entry is older than the replay.
            (Request::Entry(at), _) if self.entries.is_empty() => {
                is_in_any_log(&replayer.machines, self.region, *at)
            }
            (Request::Crash(_) | Request::PlannedCrash(_), decided) => decided.is_some(),
            (_, Some(decided)) => {
                let quiet_since = decided.at.max(self.last_step_at);
                replayer.conductor.now().since(quiet_since) > SETTLE_US || self.omitted > 0
            }
            (_, None) => false,
        }
    }

    /// Handles the end of the segment.
    pub(super) fn on_end(&mut self, conductor: &Conductor) {
        self.request.refresh(conductor);
    }

    /// Handles the reload that ends the segment. `resumed` is the conductor after it.
    pub(super) fn on_reload(&mut self, resumed: &Conductor) {
        self.request.interrupt(resumed);
        self.is_interrupted = true;
    }

    /// Adds the result as the last step. Returns `None` if the subject was never seen.
    pub(super) fn finish(mut self, subject: Subject, replayer: &Replayer<'_>) -> Option<Steps> {
        let conductor = &replayer.conductor;
        let is_idle = conductor.running_stores().iter().all(|(store, _)| !self.is_busy(*store));
        let is_abandoned = self.request.has_timed_out() && self.are_entries_decided();
        let has_ended = self.decided.is_some() || is_abandoned;
        let is_complete = self.is_interrupted || self.is_done(replayer) || (has_ended && is_idle);
        let last = self.steps.last()?.moment;
        if let Some(kind) = self.request.ending() {
            let now = conductor.now();
            let end = StepMoment::new(conductor.event(), now, Some(now));
            let timed_out = self.timed_out.filter(|_| is_abandoned);
            let decided = self.decided.or(timed_out).unwrap_or(end);
            let moment =
                if decided.event > last.event || decided.at > last.at { decided } else { last };
            self.steps.push(Step { moment, store: None, region: self.region, kind, fact: None });
        }
        let fate = self.fate_since(VirtualTime::ZERO);
        Some(Steps {
            subject,
            region: self.region,
            steps: self.steps,
            omitted: self.omitted,
            fate,
            is_complete,
        })
    }

    /// The best fate of any entry that was proposed at or after `since`.
    pub(super) fn fate_since(&self, since: VirtualTime) -> Option<EntryFate> {
        let entries = self.entries.iter().filter(|entry| entry.proposed_at >= since);
        entries.map(TracedEntry::fate).min_by_key(|fate| match fate {
            EntryFate::Applied { .. } => 0,
            EntryFate::Undecided => 1,
            EntryFate::AppliedWithoutEffect => 2,
            EntryFate::Lost => 3,
        })
    }
}
