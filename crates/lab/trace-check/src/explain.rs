//! Expands a violation into the sequence of events that led to it, with their source locations.

use trace::{Applied, Code, Field, Kind, Line, Request, Response, StateLine};

use crate::anomaly::Anomaly;

use crate::cluster::{Cluster, Violation};
use crate::outcome::{Cause, Event, Moment, TraceViolation, ViolationKind};
use crate::server::Observation;
use crate::steps::{Step, Steps};
use crate::stores::{RegionText, StoreViolation};

/// Maximum state lines between an applied index update and the entry's delivery to the service.
const MAX_NEARBY_STATES: usize = 50;

/// Collects the events that led to a violation, and tracks which of them is the likely cause.
struct ExplanationBuilder<'a> {
    cluster: &'a Cluster,
    steps: &'a Steps,
    moments: Vec<(u32, Moment)>,
    /// The step that most likely caused the violation.
    blamed: u32,
}

impl Cluster {
    /// Builds a proving [`Moment`] for `event` at step `number`. Its source location is the code
    /// that changed `field`.
    pub(crate) fn build_moment(&self, number: u32, event: Event, field: Field) -> Moment {
        let step = self.steps.get(number);
        let code = step.and_then(|step| match step.line()? {
            Line::State(state) => {
                let causes = state.causes;
                let assignment = match causes.assignment(field) {
                    None if field == Field::Truncate => causes.assignment(Field::Log),
                    assignment => assignment,
                };
                assignment.or_else(|| Code::from_function(causes.function))
            }
            Line::Store(saved) | Line::PeerCreated(saved) => saved.causes.location(),
            Line::Request(Request { causes, .. })
            | Line::Response(Response { causes, .. })
            | Line::StaleMatch { causes, .. }
            | Line::Timer { causes, .. } => causes.location(),
            _ => None,
        });
        let (us, server) = step.map_or((0, 0), |step| (step.us, step.server as u32));
        Moment::proof(us, server, code, event)
    }

    pub(crate) fn explain(&self, violation: &Violation) -> TraceViolation {
        let mut builder = ExplanationBuilder {
            cluster: self,
            steps: &self.steps,
            moments: Vec::new(),
            blamed: violation.steps.1,
        };
        builder.explain_violation(violation);
        let ExplanationBuilder { mut moments, blamed, .. } = builder;
        moments.sort_by_key(|(number, _)| *number);
        let (numbers, moments): (Vec<u32>, _) = moments.into_iter().unzip();
        let servers = (violation.servers.0 as u32, violation.servers.1 as u32);
        // If the blamed step is a request, keep its RPC method so that the wrapper that sends
        // it can be skipped later.
        let request = self.steps.get(blamed).and_then(Step::line);
        let call = match request {
            Some(Line::Request(request)) => request.call.to_owned(),
            _ => String::new(),
        };
        let is_tinykv = self
            .servers
            .iter()
            .filter_map(|server| server.state.as_ref())
            .any(|now| now.members.is_some());
        let is_peers = is_tinykv || matches!(violation.anomaly, Anomaly::Store(_));
        let kind = match self.shard_group {
            Some(group) => ViolationKind::Group(violation.anomaly, servers, group),
            None if is_peers => ViolationKind::Peers(violation.anomaly, servers),
            None => ViolationKind::Servers(violation.anomaly, servers),
        };
        let blamed = numbers.iter().rposition(|number| *number == blamed);
        TraceViolation {
            blamed: blamed.map(|nth| nth as u32),
            call,
            ..TraceViolation::new(kind, moments)
        }
    }
}

impl ExplanationBuilder<'_> {
    /// Adds `moment` at the position of step `number`, and returns it so that it can be adjusted.
    fn push(&mut self, number: u32, moment: Moment) -> &mut Moment {
        let nth = self.moments.len();
        self.moments.push((number, moment));
        &mut self.moments[nth].1
    }

    fn add_proof(&mut self, number: u32, event: Event, field: Field) -> &mut Moment {
        self.push(number, self.cluster.build_moment(number, event, field))
    }

    /// Adds an event that leads up to the violation but does not prove it.
    fn add_context(&mut self, number: u32, event: Event, field: Field) -> &mut Moment {
        let moment = self.cluster.build_moment(number, event, field);
        self.push(number, moment.into_context())
    }

    fn triggering_message(&self, number: u32) -> Option<Cause> {
        self.steps.handled(number).map(|handled| Cause {
            from: handled.from as u32,
            kind: handled.kind,
            is_empty: handled.is_empty,
        })
    }

    fn explain_violation(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        match violation.anomaly {
            Anomaly::VotedTwice { term, to, then } => {
                self.explain_double_vote(violation, term, to, then);
            }
            Anomaly::LeadsOnOthersVotes { term, to } => {
                // A candidate that does not record its own vote can vote for another server after
                // it becomes leader, so the two steps can be in either order.
                let state = self.steps.state(first);
                let (voted, led) = if state.is_some_and(|state| state.is_leader()) {
                    (second, first)
                } else {
                    (first, second)
                };
                self.add_proof(voted, Event::Votes { to: to as u32 }, Field::Vote);
                self.add_leader_moment(led, term);
            }
            Anomaly::LeadsWithoutRegion { term } => {
                self.add_proof(first, Event::LogEndsAt { last: 0 }, Field::Log);
                self.add_leader_moment(second, term);
            }
            Anomaly::TwoLeaders { term } => {
                self.add_leader_moment(first, term);
                self.add_leader_moment(second, term);
            }
            Anomaly::StaysLeader { from, term } => {
                self.add_leader_moment(self.prev_state_step(first), from);
                let by = self.triggering_message(first);
                self.add_proof(first, Event::StaysLeader { term, by }, Field::Term);
                self.blamed = first;
            }
            Anomaly::LeadsWithoutVotes { term, .. } => {
                if first != second {
                    self.add_response_arrival(first, false);
                }
                let moment = self.add_leader_moment(second, term);
                // Blame the calling function, which counts the votes and decides to become leader.
                moment.code = moment.code.take().map(Code::into_caller);
            }
            Anomaly::VotedForOlderLog { candidate, .. } => {
                let (of, index) = candidate;
                self.add_proof(first, Event::LogEnds { term: of, index }, Field::Term);
                let to = violation.servers.1 as u32;
                self.add_proof(second, Event::Votes { to }, Field::Vote);
            }
            Anomaly::SendsWithoutLeading { term } => {
                self.add_non_leader_moment(first, term);
                self.add_proof(second, Event::Sends { term }, Field::Term);
            }
            Anomaly::SentNewerEntry { term, of } => {
                let has = |state: &StateLine<'_>| state.log.terms.iter().any(|(_, has)| *has == of);
                // The state line may not show the entry yet, because the server can append the
                // entry and send the request without releasing its lock.
                let reported = self.steps.state(first);
                if reported.is_some_and(|state| has(&state)) {
                    let had = self.steps.first_step_where(first, has);
                    self.add_proof(had, Event::HasTerm { term: of }, Field::Log);
                }
                self.add_proof(second, Event::Sends { term }, Field::Term);
            }
            _ => self.explain_log_violation(violation),
        }
    }

    /// Adds the event that shows that the server is not leader. If the server was leader before,
    /// this is the event in which it stepped down. Otherwise it is the event in which it entered
    /// `term`.
    fn add_non_leader_moment(&mut self, number: u32, term: u64) {
        let deposed = self.steps.first_step_where(number, |state| state.leads == Some(false));
        let before = self.steps.state(self.prev_state_step(deposed));
        if before.is_some_and(|state| state.is_leader()) {
            let by = self.triggering_message(deposed);
            self.add_proof(deposed, Event::StepsDown { by }, Field::Leads);
        } else {
            let entered = self.steps.first_step_where(number, |state| state.term == term);
            let by = self.triggering_message(entered);
            self.add_proof(entered, Event::EntersTerm { term, by }, Field::Term);
        }
    }

    /// Explains violations that involve log entries.
    fn explain_log_violation(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        match violation.anomaly {
            Anomaly::CommittedLost { index }
            | Anomaly::OthersCommittedLost { index, .. }
            | Anomaly::CommittedReplaced { index, .. } => {
                self.add_commit_moment(first, index);
                let by = self.triggering_message(second);
                self.add_proof(second, Event::Loses { index, by }, Field::Truncate);
            }
            Anomaly::LeaderChangedLog { index, term } => {
                self.add_leader_moment(first, term);
                let by = self.triggering_message(second);
                self.add_proof(second, Event::Loses { index, by }, Field::Truncate);
            }
            Anomaly::CommittedTwice { index, .. } => {
                self.add_commit_moment(first, index);
                self.blamed = self.add_commit_moment(second, index);
            }
            Anomaly::LeaderLacksCommitted { term, index, .. } => {
                self.add_commit_moment(first, index);
                self.add_leader_moment(second, term);
            }
            Anomaly::OldTermCommitted { term, index, .. } => {
                self.add_leader_moment(first, term);
                self.blamed = self.add_commit_moment(second, index);
            }
            Anomaly::CommittedByFew { index, .. } => {
                self.add_entry_loss_moments(violation, index);
                self.add_proof(second, Event::Commits { index }, Field::Commit);
            }
            Anomaly::TermBeginsTwice { term, at } => {
                for (number, index) in [(first, at.0), (second, at.1)] {
                    let has = |state: &StateLine<'_>| state.log.terms.contains(&(index, term));
                    let number = self.steps.first_step_where(number, has);
                    self.add_proof(number, Event::HasEntry { index, term }, Field::Log);
                }
            }
            Anomaly::CommitBeyondLog { commit, last } => {
                let ends = |state: &StateLine<'_>| state.last == Some(last);
                let ended = self.steps.first_step_where(second, ends);
                self.add_proof(ended, Event::LogEndsAt { last }, Field::Log);
                self.add_proof(second, Event::Commits { index: commit }, Field::Commit);
            }
            _ => self.explain_decrease(violation),
        }
    }

    /// Explains violations in which a term or an index decreases.
    fn explain_decrease(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        let steps = self.steps;
        match violation.anomaly {
            Anomaly::TermDecreased { from, to } => {
                self.add_proof(first, Event::HasOwnTerm { term: from }, Field::Term);
                let decreased = self.steps.first_step_where(second, |state| state.term == to);
                let by = self.triggering_message(decreased);
                self.add_proof(decreased, Event::EntersTerm { term: to, by }, Field::Term);
                self.blamed = decreased;
            }
            Anomaly::OldSnapshot { index, commit }
                if steps.state(second).is_none_or(|state| state.commit != Some(index)) =>
            {
                self.add_apply_moment(first, Event::Applies { index: commit });
                self.explain_stale_snapshot(first, second, index);
            }
            Anomaly::CommitDecreased { from, to }
            | Anomaly::OldSnapshot { commit: from, index: to } => {
                self.add_commit_moment(first, from);
                self.add_proof(second, Event::LowersCommit { to }, Field::Commit);
            }
            _ => self.explain_response_violation(violation),
        }
    }

    /// Explains violations that involve stale responses or rejected votes.
    fn explain_response_violation(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        match violation.anomaly {
            Anomaly::CommittedAfterOldAnswer { index, .. } => {
                self.add_response_arrival(first, true);
                let moment = self.add_proof(second, Event::Commits { index }, Field::Commit);
                // Blame the calling function, which decides to advance the commit index.
                moment.code = moment.code.take().map(Code::into_caller);
            }
            Anomaly::OutdatedAnswer { .. } => {
                if first != second {
                    self.add_response_arrival(first, true);
                }
                let counted = self.steps.get(second).and_then(Step::line);
                if let Some(Line::StaleMatch { follower: of, index, .. }) = counted {
                    self.add_proof(second, Event::SetsMatchIndex { of, index }, Field::Log);
                }
            }
            Anomaly::TimerRestarted { .. } => {
                self.add_proof(first, Event::RestartsTimer, Field::Term);
                let to = violation.servers.1 as u32;
                self.add_proof(second, Event::RefusesVote { to }, Field::Term);
                self.blamed = first;
            }
            _ => self.explain_restart_violation(violation),
        }
    }

    /// Explains violations that involve persistence or restarts.
    fn explain_restart_violation(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        match violation.anomaly {
            Anomaly::VoteNotSaved { term, to } | Anomaly::VoteNotRestored { term, to } => {
                self.add_proof(first, Event::Votes { to: to as u32 }, Field::Vote);
                self.add_restart_moment(second);
                self.add_restored_state(second, Event::LostVote { term });
                if matches!(violation.anomaly, Anomaly::VoteNotSaved { .. }) {
                    self.blamed = first;
                }
            }
            Anomaly::VoteUnsaved { to, .. } => {
                self.add_proof(first, Event::Votes { to: to as u32 }, Field::Vote);
                self.add_success_response(second);
                self.blamed = first;
            }
            Anomaly::EntryUnsaved { index, term } => {
                self.add_proof(first, Event::HasEntry { index, term }, Field::Log);
                self.add_success_response(second);
                self.blamed = first;
            }
            Anomaly::TermNotSaved { from, to } | Anomaly::TermNotRestored { from, to } => {
                let by = self.triggering_message(first);
                self.add_proof(first, Event::EntersTerm { term: from, by }, Field::Term);
                self.add_restart_moment(second);
                self.add_restored_state(second, Event::Rejoins { term: to });
                if matches!(violation.anomaly, Anomaly::TermNotSaved { .. }) {
                    self.blamed = first;
                }
            }
            Anomaly::EntryNotSaved { index, term } | Anomaly::EntryNotRestored { index, term } => {
                self.add_proof(first, Event::HasEntry { index, term }, Field::Log);
                self.add_restart_moment(second);
                self.add_restored_state(second, Event::Loses { index, by: None });
                if matches!(violation.anomaly, Anomaly::EntryNotSaved { .. }) {
                    self.blamed = first;
                }
            }
            Anomaly::AppliedNotRestored { applied, .. } => {
                self.add_restart_moment(second);
                self.add_restored_state(second, Event::ResumesAt { applied });
            }
            _ => self.explain_apply_violation(violation),
        }
    }

    /// Explains violations that involve applied entries.
    fn explain_apply_violation(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        match violation.anomaly {
            Anomaly::AppliedBeyondCommit { applied, .. } => {
                self.add_apply_moment(second, Event::Applies { index: applied });
            }
            Anomaly::AppliedAfterSnapshot { index, snapshot } => {
                self.add_apply_moment(first, Event::AppliesSnapshot { index: snapshot });
                self.blamed = first;
                self.add_apply_moment(second, Event::Applies { index });
            }
            Anomaly::AppliedBeforeSnapshot { index, snapshot } => {
                self.explain_entry_after_snapshot(second, index, snapshot);
            }
            Anomaly::AppliedAgain { index, last: other }
            | Anomaly::AppliedGap { next: index, index: other } => {
                let earlier = match violation.anomaly {
                    Anomaly::AppliedGap { .. } => other.saturating_sub(1),
                    _ => other,
                };
                if first != second {
                    self.add_apply_moment(first, Event::Applies { index: earlier });
                }
                self.add_apply_moment(second, Event::Applies { index });
                self.explain_repeated_apply(violation);
            }
            Anomaly::CommandsDiffer { index } => {
                self.add_apply_moment(first, Event::Applies { index });
                self.add_apply_moment(second, Event::Applies { index });
            }
            Anomaly::Store(store) => self.explain_store_violation(store, first, second),
            _ => {}
        }
    }

    /// Adds the first state after a restart. No line is known to have lost the missing part.
    fn add_restored_state(&mut self, number: u32, event: Event) {
        self.add_proof(number, event, Field::Term).code = None;
    }

    /// Adds the events that prove a violation of a TinyKV store invariant.
    fn explain_store_violation(&mut self, violation: StoreViolation, first: u32, second: u32) {
        let steps = self.steps;
        let saves = |is_first| {
            let step = steps.get(if is_first { first } else { second });
            let region = match step.and_then(Step::line) {
                Some(Line::Store(line) | Line::PeerCreated(line)) => RegionText::new(&line.saved),
                _ => None,
            };
            Event::Saves { violation, is_first, region: region.map(Box::new) }
        };
        if first != second {
            self.add_proof(first, saves(true), Field::Log);
        }
        if matches!(violation, StoreViolation::AppliedAgain { .. }) {
            self.blamed = self.add_restart_moment(second).unwrap_or(second);
        }
        let moment = self.add_proof(second, saves(false), Field::Log);
        // The line that exposes these violations has not caused them.
        if let StoreViolation::MembersDiffer { .. }
        | StoreViolation::Skipped { .. }
        | StoreViolation::DataDiffer { .. }
        | StoreViolation::EpochsDiffer { .. } = violation
        {
            moment.code = None;
        }
    }

    /// Explains an entry that is applied after the server installed a newer snapshot.
    fn explain_entry_after_snapshot(&mut self, second: u32, index: u64, snapshot: u64) {
        let taken = self.find_snapshot_install(second, snapshot);
        let event = Event::TakesSnapshot { index: snapshot };
        let sets_applied = self
            .steps
            .state(taken)
            .is_some_and(|state| state.causes.assignment(Field::Applied).is_some());
        let field = if sets_applied { Field::Applied } else { Field::Log };
        self.add_proof(taken, event, field);
        self.add_apply_moment(second, Event::Applies { index });
        self.blamed = taken;
    }

    /// Explains a stale snapshot that was delivered or installed at step `number`, after a newer
    /// entry was applied at step `entry`.
    ///
    /// Blames the code that installed the snapshot. Its state line comes after the delivery if the
    /// server held its lock throughout.
    fn explain_stale_snapshot(&mut self, entry: u32, number: u32, snapshot: u64) {
        let steps = self.steps;
        let event = Event::TakesSnapshot { index: snapshot };
        if let Some(state) = steps.state(number) {
            let lowered = state.causes.assignment(Field::Applied);
            let field = lowered.map_or(Field::Truncate, |_| Field::Applied);
            self.add_proof(number, event, field);
            return;
        }
        let has = |step: &Step| {
            step.state()
                .is_some_and(|state| Observation::new(&state, 0, 0).snapshot_index() >= snapshot)
        };
        let taken = if steps.get(self.prev_state_step(number)).is_some_and(has) {
            Some(self.find_snapshot_install(number, snapshot))
        } else {
            steps.state_after(number).filter(|(_, step)| has(step)).map(|(after, _)| after)
        };
        if let Some(taken) = taken.filter(|taken| *taken > entry) {
            self.add_context(taken, event, Field::Log);
            self.blamed = taken;
        }
        let event = Event::AppliesSnapshot { index: snapshot };
        self.add_proof(number, event, Field::Applied);
    }

    /// Returns the step number of the state line that precedes step `number` on the same server, or
    /// `number` if there is none.
    fn prev_state_step(&self, number: u32) -> u32 {
        let before = self.steps.get(number).map(|step| step.before);
        before.filter(|before| *before > 0).unwrap_or(number)
    }

    fn add_leader_moment(&mut self, number: u32, term: u64) -> &mut Moment {
        let leads = |state: &StateLine<'_>| state.is_leader() && state.term == term;
        let start = self.steps.first_step_where(number, leads);
        if self.blamed == number {
            self.blamed = start;
        }
        self.add_proof(start, Event::Leads { term }, Field::Leads)
    }

    /// Adds the event in which the server committed entry `index`, and returns its step.
    fn add_commit_moment(&mut self, number: u32, index: u64) -> u32 {
        let has = |state: &StateLine<'_>| state.commit >= Some(index);
        let start = self.steps.first_step_where(number, has);
        self.add_proof(start, Event::Commits { index }, Field::Commit);
        start
    }

    /// Adds the arrival of the response recorded at step `number`.
    fn add_response_arrival(&mut self, number: u32, is_proof: bool) {
        let handled = self.steps.handled(number);
        if let Some(handled) = handled {
            let event = Event::HasAnswer { from: handled.from as u32, term: handled.term };
            self.add_proof(number, event, Field::Leads).is_proof = is_proof;
        }
    }

    /// Finds the state line in which a server installed a snapshot.
    fn find_snapshot_install(&self, number: u32, snapshot: u64) -> u32 {
        let has =
            |state: &StateLine<'_>| Observation::new(state, 0, 0).snapshot_index() >= snapshot;
        self.steps.first_step_where(self.prev_state_step(number), has)
    }

    fn explain_double_vote(&mut self, violation: &Violation, term: u64, to: usize, then: usize) {
        let (first, second) = violation.steps;
        self.add_proof(first, Event::Votes { to: to as u32 }, Field::Vote);
        // Look for a state between the two votes in which the vote was cleared or overwritten.
        let vote = self.steps.state(first).and_then(|state| state.vote);
        let has_other_vote = |state: StateLine<'_>| state.vote != vote && state.term == term;
        let cleared = self
            .steps
            .states_before(second)
            .take_while(|(number, step)| {
                *number > first && step.state().is_some_and(has_other_vote)
            })
            .last()
            .filter(|(_, step)| self.is_vote_cleared(step));
        if let Some((number, _)) = cleared {
            let by = self.triggering_message(number);
            self.add_context(number, Event::ClearsVote { by }, Field::Vote);
            self.blamed = number;
        } else if let Some((number, code)) = self.find_vote_reset_under_lock(first, second) {
            let by = self.triggering_message(number);
            let moment = self.add_context(first, Event::ClearsVote { by }, Field::Vote);
            moment.code = Some(code);
            self.blamed = first;
        } else if self.has_vote_reset_under_lock(second) {
            let by = self.triggering_message(second);
            let event = Event::ClearsVote { by };
            let moment = self.cluster.build_moment(second, event, Field::Clear);
            // Place this event between the two votes in the explanation.
            self.push(first, moment.into_context());
            self.blamed = first;
        }
        self.add_proof(second, Event::Votes { to: then as u32 }, Field::Vote);
    }

    /// Whether the vote field changes at `step` for any reason other than granting a vote request.
    fn is_vote_cleared(&self, step: &Step) -> bool {
        let vote = |step: &Step| step.state()?.vote;
        let before = self.steps.get(step.before).and_then(vote);
        let request = step.handled.filter(|by| by.kind == Kind::Vote);
        let is_granted =
            request.is_some_and(|by| self.cluster.decode_vote(vote(step)) == Some(by.from));
        before != vote(step) && !is_granted
    }

    /// Whether a state line shows that the vote was cleared and granted again within one critical
    /// section.
    fn has_vote_reset_under_lock(&self, number: u32) -> bool {
        let state = self.steps.state(number);
        state.is_some_and(|state| state.causes.assignment(Field::Clear).is_some())
    }

    /// Finds the step and source location at which a server cleared a vote that it had just
    /// granted, without releasing its lock. No state line shows such a vote: it only appears in the
    /// response at step `first`. `second` is the step of the next vote.
    fn find_vote_reset_under_lock(&self, first: u32, second: u32) -> Option<(u32, Code)> {
        let steps = self.steps;
        let response = steps.get(first).filter(|step| step.state().is_none())?;
        let reported = steps.get(response.before)?;
        let is_cause = reported.handled.is_some() && reported.handled == response.handled;
        let causes = reported.state().filter(|_| is_cause)?.causes;
        let cleared = causes.assignment(Field::Vote)?;
        steps.get(second)?.state()?.causes.assignment(Field::Vote)?;
        // Clearing the vote on a term change is correct. In that case, the bug is more likely that
        // the new vote was never recorded.
        let entered = causes.assignment(Field::Term);
        let is_other = entered.is_none_or(|entered| entered.callers != cleared.callers);
        is_other.then_some((response.before, cleared))
    }

    fn add_success_response(&mut self, number: u32) {
        let handled = self.steps.handled(number);
        let to = handled.map_or(0, |handled| handled.from as u32);
        self.add_proof(number, Event::Acknowledges { to }, Field::Term);
    }

    /// Adds the server start that precedes step `number`, and returns its step.
    fn add_restart_moment(&mut self, number: u32) -> Option<u32> {
        let steps = self.steps;
        let server = steps.get(number).map(|step| step.server);
        let is_start = |number: &u32| {
            let step = steps.get(*number).filter(|step| Some(step.server) == server);
            step.is_some_and(|step| matches!(step.line(), Some(Line::Start { .. })))
        };
        let before = number.saturating_sub(1_000)..number;
        let start = before.rev().find(is_start)?;
        self.add_context(start, Event::Restarts, Field::Term);
        Some(start)
    }

    /// Adds an event for each follower that had the entry at `index` but lost it before the leader
    /// committed it.
    fn add_entry_loss_moments(&mut self, violation: &Violation, index: u64) {
        let (_, commit) = violation.steps;
        let (leader, _) = violation.servers;
        let term = self.steps.state(commit).map_or(0, |state| state.term);
        let has = |state: &StateLine<'_>| Observation::new(state, 0, 0).has_entry(index, term);
        for server in (0..self.cluster.servers.len()).filter(|id| *id != leader) {
            let newest = self.steps.latest_state_step(server, commit);
            let lacks = |state: &StateLine<'_>| state.last.is_some() && !has(state);
            let cut = self.steps.first_step_where(newest, lacks);
            let state = |number| self.steps.state(number);
            let had = state(self.prev_state_step(cut)).is_some_and(|state| has(&state));
            if cut < commit && had && state(newest).is_some_and(|state| lacks(&state)) {
                let by = self.triggering_message(cut);
                self.add_proof(cut, Event::Loses { index, by }, Field::Truncate);
                self.blamed = cut;
            }
        }
    }

    /// Adds the likely cause of an entry being applied twice: either the applied index decreased,
    /// or two code paths apply entries.
    fn explain_repeated_apply(&mut self, violation: &Violation) {
        let number = violation.steps.1;
        let first = self.moments.first().map_or(number, |(first, _)| *first);
        let decreased = self.steps.states_before(number).find_map(|(state, step)| {
            let before = self.steps.get(step.before)?.state()?.applied?;
            let to = step.state()?.applied.filter(|to| *to < before)?;
            // The decrease can precede the first delivery if the entry was still in flight to the
            // service, so compare indexes rather than steps.
            let is_cause = match violation.anomaly {
                Anomaly::AppliedAgain { index, .. } => to < index && index <= before,
                _ => state > first,
            };
            is_cause.then_some((state, to))
        });
        if let Some((state, to)) = decreased {
            // If the implementation has no separate applied index, blame the decrease of its commit
            // index.
            let reported = self.steps.state(state);
            let sets = |field| reported.as_ref()?.causes.assignment(field);
            match (sets(Field::Applied), sets(Field::Commit)) {
                (None, Some(_)) => {
                    self.add_context(state, Event::LowersCommit { to }, Field::Commit)
                }
                _ => self.add_context(state, Event::LowersApplied { to }, Field::Applied),
            };
            self.blamed = state;
        } else if let Anomaly::AppliedAgain { index, .. } = violation.anomaly
            && let Some(state) = self.find_applied_index_rewind(number)
        {
            let to = index.saturating_sub(1);
            let event = Event::LowersApplied { to };
            let moment = self.cluster.build_moment(state, event, Field::Rewind);
            // The state line comes after the delivery if the server held its lock throughout, so
            // list this event before the delivery.
            self.blamed = state.min(number.saturating_sub(1));
            self.push(self.blamed, moment.into_context());
        } else if let Anomaly::AppliedAgain { last, .. } = violation.anomaly
            && let Some(code) = self.find_apply_under_lock(violation.steps.0, number, last)
            && let Some((_, moment)) = self.moments.last_mut()
        {
            moment.code = Some(code);
        }
    }

    /// Finds a state near step `number` in which the applied index decreased and then increased
    /// again within one critical section.
    fn find_applied_index_rewind(&self, number: u32) -> Option<u32> {
        let steps = self.steps;
        steps
            .states_before(number)
            .take(MAX_NEARBY_STATES)
            .chain(steps.state_after(number))
            .find_map(|(state, step)| step.state()?.causes.assignment(Field::Rewind).map(|_| state))
    }

    /// Finds the code that applied the entry at step `second`, if the server held its lock at the
    /// time. That location is only reported in the next state line. `last` is the index applied at
    /// step `first`.
    fn find_apply_under_lock(&self, first: u32, second: u32, last: u64) -> Option<Code> {
        let steps = self.steps;
        let sets = |step: &Step| step.state()?.causes.assignment(Field::Applied);
        let is_reported = steps
            .state(self.prev_state_step(first))
            .is_some_and(|state| state.applied >= Some(last));
        let reported = if is_reported { first } else { steps.state_after(first)?.0 };
        let is_set_between = steps
            .states_before(second)
            .take_while(|(number, _)| *number > reported)
            .any(|(_, step)| sets(step).is_some());
        if is_set_between {
            return None;
        }
        sets(steps.state_after(second)?.1)
    }

    /// Adds an apply event. Apply lines have no source location, so the event is attributed to the
    /// code that last changed the applied index.
    fn add_apply_moment(&mut self, number: u32, event: Event) {
        let event = match self.steps.get(number).and_then(Step::line) {
            Some(Line::Applied { message: Applied::Snapshot { index: Some(index) }, .. }) => {
                Event::AppliesSnapshot { index }
            }
            _ => event,
        };
        let code = self
            .steps
            .states_before(number)
            .take(MAX_NEARBY_STATES)
            .find_map(|(_, step)| step.state()?.causes.assignment(Field::Applied));
        self.add_proof(number, event, Field::Applied).code = code;
    }
}
