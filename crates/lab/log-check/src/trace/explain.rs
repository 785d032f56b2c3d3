//! Expands a violation into a sequence of moments with source locations.

use trace::{Applied, Code, Field, Kind, Line, Request, Response, StateLine};

use crate::finding::Broken;

use super::cluster::{Cluster, Violation};
use super::outcome::{BrokenRule, Cause, Event, Moment};
use super::server::Observation;
use super::steps::{Handled, Step};
use super::stores::StoreViolation;

/// Maximum state lines between an applied index update and the entry's delivery to the service.
const NEAR_STATES: usize = 50;

/// An explanation under construction: its moments and the likely cause.
struct ExplanationBuilder<'a> {
    cluster: &'a Cluster,
    moments: Vec<(u32, Moment)>,
    /// The step that most likely caused the violation.
    blamed: u32,
}

fn id(server: usize) -> u32 {
    u32::try_from(server).unwrap_or(u32::MAX)
}

fn cause(handled: Option<Handled>) -> Option<Cause> {
    handled.map(|handled| Cause {
        from: id(handled.from),
        kind: handled.kind,
        is_empty: handled.is_empty,
    })
}

impl Cluster {
    /// Builds the moment for step `number`, with the source location that changed `field`.
    pub(super) fn moment(&self, number: u32, event: Event, field: Field, is_proof: bool) -> Moment {
        let step = self.steps.get(number);
        let code = step.and_then(|step| match step.line()? {
            Line::State(state) => {
                let causes = state.causes;
                let assignment = match field {
                    Field::Cut => causes.assignment(Field::Cut),
                    _ => None,
                };
                let field = if field == Field::Cut {
                    Field::Log
                } else {
                    field
                };
                let assignment = assignment.or_else(|| causes.assignment(field));
                assignment.or_else(|| Code::of_function(causes.function))
            }
            Line::Store(saved) => saved.causes.place(),
            Line::Request(Request { causes, .. })
            | Line::Response(Response { causes, .. })
            | Line::Counted { causes, .. }
            | Line::Timer { causes, .. } => causes.place(),
            _ => None,
        });
        Moment {
            us: step.map_or(0, |step| step.us),
            server: id(step.map_or(0, |step| step.server)),
            is_proof,
            code,
            event,
        }
    }

    /// Returns the earliest of the consecutive states up to `number` for which `holds` is true.
    fn since(&self, number: u32, holds: impl Fn(&StateLine<'_>) -> bool) -> u32 {
        let states = self.steps.states_before(number);
        let held = states.map_while(|(number, step)| holds(&step.state()?).then_some(number));
        held.last().unwrap_or(number)
    }

    /// Returns a server's latest state before step `end`, including earlier incarnations.
    fn newest_state(&self, server: usize, end: u32) -> u32 {
        let earlier = (0..end).rev();
        let mut earlier = earlier.map_while(|number| Some((number, self.steps.get(number)?)));
        let found = earlier.find(|(_, step)| step.server == server && step.state().is_some());
        found.map_or(0, |(number, _)| number)
    }

    pub(super) fn explain(&self, violation: &Violation) -> BrokenRule {
        let mut story = ExplanationBuilder {
            cluster: self,
            moments: Vec::new(),
            blamed: violation.steps.1,
        };
        story.explain_violation(violation);
        story.moments.sort_by_key(|(number, _)| *number);
        let blamed = story.blamed;
        let blamed = story
            .moments
            .iter()
            .rposition(|(number, _)| *number == blamed);
        let servers = (id(violation.servers.0), id(violation.servers.1));
        let moments = story
            .moments
            .into_iter()
            .map(|(_, moment)| moment)
            .collect();
        // A bad request is attributed to the code that builds it.
        let request = self.steps.get(story.blamed).and_then(Step::line);
        let call = match request {
            Some(Line::Request(request)) => request.call.to_owned(),
            _ => String::new(),
        };
        BrokenRule::new(violation.broken, servers, moments, blamed, call)
    }
}

impl ExplanationBuilder<'_> {
    fn add(&mut self, number: u32, event: Event, field: Field, is_proof: bool) {
        let moment = self.cluster.moment(number, event, field, is_proof);
        self.moments.push((number, moment));
    }

    fn proof(&mut self, number: u32, event: Event, field: Field) {
        self.add(number, event, field, true);
    }

    fn cause(&self, number: u32) -> Option<Cause> {
        cause(self.cluster.steps.get(number)?.handled)
    }

    fn explain_violation(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        match violation.broken {
            Broken::VotedTwice { term, to, then } => self.voted_twice(violation, (term, to, then)),
            Broken::LeadsOnOthersVotes { term, to } => {
                // A candidate that does not record its own vote can grant it to another as leader.
                let state = self.cluster.steps.get(first).and_then(Step::state);
                let (voted, led) = match state.is_some_and(|state| state.is_leader()) {
                    true => (second, first),
                    false => (first, second),
                };
                self.proof(voted, Event::Votes { to: id(to) }, Field::Vote);
                self.leads(led, term);
            }
            Broken::LeadsWithoutRegion { term } => {
                self.proof(first, Event::LogEndsAt { last: 0 }, Field::Log);
                self.leads(second, term);
            }
            Broken::TwoLeaders { term } => {
                self.leads(first, term);
                self.leads(second, term);
            }
            Broken::StaysLeader { from, term } => {
                self.leads(self.before(first), from);
                let by = self.cause(first);
                self.proof(first, Event::StaysLeader { term, by }, Field::Term);
                self.blamed = first;
            }
            Broken::LeadsWithoutVotes { term, .. } => {
                if first != second {
                    self.answer(first, false);
                }
                self.leads(second, term);
                // Point to the caller that decides to become leader, where votes are counted.
                if let Some((_, moment)) = self.moments.last_mut() {
                    moment.code = moment.code.take().map(Code::decided_by);
                }
            }
            Broken::VotedForOlderLog { candidate, .. } => {
                let (of, index) = candidate;
                self.proof(first, Event::LogEnds { term: of, index }, Field::Term);
                let to = id(violation.servers.1);
                self.proof(second, Event::Votes { to }, Field::Vote);
            }
            Broken::SendsWithoutLeading { term } => {
                self.does_not_lead(first, term);
                self.proof(second, Event::Sends { term }, Field::Term);
            }
            Broken::SentNewerEntry { term, of } => {
                let has = |state: &StateLine<'_>| state.log.terms.iter().any(|(_, has)| *has == of);
                // The request can be sent while the lock that added the entry is still held.
                let told = self.cluster.steps.get(first).and_then(Step::state);
                if told.is_some_and(|state| has(&state)) {
                    let had = self.cluster.since(first, has);
                    self.proof(had, Event::HasTerm { term: of }, Field::Log);
                }
                self.proof(second, Event::Sends { term }, Field::Term);
            }
            _ => self.explain_entries(violation),
        }
    }

    /// Adds the moment when the server stepped down, or when it entered the term if it was not
    /// leader before.
    fn does_not_lead(&mut self, number: u32, term: u64) {
        let cluster = self.cluster;
        let deposed = cluster.since(number, |state| state.leads == Some(false));
        let before = cluster
            .steps
            .get(self.before(deposed))
            .and_then(Step::state);
        if before.is_some_and(|state| state.is_leader()) {
            let by = self.cause(deposed);
            self.proof(deposed, Event::StepsDown { by }, Field::Leads);
        } else {
            let entered = cluster.since(number, |state| state.term == term);
            let by = self.cause(entered);
            self.proof(entered, Event::EntersTerm { term, by }, Field::Term);
        }
    }

    /// Explains violations that involve log entries.
    fn explain_entries(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        match violation.broken {
            Broken::CommittedLost { index }
            | Broken::OthersCommittedLost { index, .. }
            | Broken::CommittedReplaced { index, .. } => {
                self.commits(first, index);
                let by = self.cause(second);
                self.proof(second, Event::Loses { index, by }, Field::Cut);
            }
            Broken::LeaderChangedLog { index, term } => {
                self.leads(first, term);
                let by = self.cause(second);
                self.proof(second, Event::Loses { index, by }, Field::Cut);
            }
            Broken::CommittedTwice { index, .. } => {
                self.commits(first, index);
                self.commits(second, index);
                self.blamed = self.moments.last().map_or(second, |(number, _)| *number);
            }
            Broken::LeaderLacksCommitted { term, index, .. } => {
                self.commits(first, index);
                self.leads(second, term);
            }
            Broken::OldTermCommitted { term, index, .. } => {
                self.leads(first, term);
                self.commits(second, index);
                self.blamed = self.moments.last().map_or(second, |(number, _)| *number);
            }
            Broken::CommittedByFew { index, .. } => {
                self.lost_since(violation, index);
                self.proof(second, Event::Commits { index }, Field::Commit);
            }
            Broken::TermBeginsTwice { term, at } => {
                self.blamed = 0;
                for (number, index) in [(first, at.0), (second, at.1)] {
                    let has = |state: &StateLine<'_>| state.log.terms.contains(&(index, term));
                    let number = self.cluster.since(number, has);
                    self.proof(number, Event::HasEntry { index, term }, Field::Log);
                    self.blamed = self.blamed.max(number);
                }
            }
            Broken::CommitBeyondLog { commit, last } => {
                let ends = |state: &StateLine<'_>| state.last == Some(last);
                let ended = self.cluster.since(second, ends);
                self.proof(ended, Event::LogEndsAt { last }, Field::Log);
                let index = commit;
                self.proof(second, Event::Commits { index }, Field::Commit);
            }
            Broken::TermFell { from, to } => {
                self.proof(first, Event::HasOwnTerm { term: from }, Field::Term);
                let fell = self.cluster.since(second, |state| state.term == to);
                let by = self.cause(fell);
                self.proof(fell, Event::EntersTerm { term: to, by }, Field::Term);
                self.blamed = fell;
            }
            Broken::OldSnapshot { index, commit } if !self.is_state(second) => {
                self.applied(first, Event::Applies { index: commit });
                self.delivers_old((first, second), index);
            }
            Broken::CommitFell { from, to }
            | Broken::OldSnapshot {
                commit: from,
                index: to,
            } => {
                self.commits(first, from);
                self.proof(second, Event::CommitFalls { to }, Field::Commit);
            }
            _ => self.explain_responses(violation),
        }
    }

    /// Explains violations that involve responses.
    fn explain_responses(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        match violation.broken {
            Broken::CommittedAfterOldAnswer { index, .. } => {
                self.answer(first, true);
                self.proof(second, Event::Commits { index }, Field::Commit);
                // Point to the caller that decides to advance the commit index.
                if let Some((_, moment)) = self.moments.last_mut() {
                    moment.code = moment.code.take().map(Code::decided_by);
                }
            }
            Broken::OutdatedAnswer { .. } => {
                if first != second {
                    self.answer(first, true);
                }
                let counted = self.cluster.steps.get(second).and_then(Step::line);
                if let Some(Line::Counted {
                    follower: of,
                    index,
                    ..
                }) = counted
                {
                    self.proof(second, Event::Believes { of, index }, Field::Log);
                }
            }
            Broken::TimerRestarted { .. } => {
                self.proof(first, Event::RestartsTimer, Field::Term);
                let to = id(violation.servers.1);
                self.proof(second, Event::RefusesVote { to }, Field::Term);
                self.blamed = first;
            }
            _ => self.explain_restart(violation),
        }
    }

    /// Explains violations that involve restarts and applied entries.
    fn explain_restart(&mut self, violation: &Violation) {
        let (first, second) = violation.steps;
        match violation.broken {
            Broken::VoteNotSaved { term, to } | Broken::VoteNotRestored { term, to } => {
                self.proof(first, Event::Votes { to: id(to) }, Field::Vote);
                self.restart(second);
                self.proof(second, Event::ForgotVote { term }, Field::Vote);
                if matches!(violation.broken, Broken::VoteNotSaved { .. }) {
                    self.blamed = first;
                }
            }
            Broken::VoteUnsaved { to, .. } => {
                self.proof(first, Event::Votes { to: id(to) }, Field::Vote);
                self.add_success_response(second);
                self.blamed = first;
            }
            Broken::EntryUnsaved { index, term } => {
                self.proof(first, Event::HasEntry { index, term }, Field::Log);
                self.add_success_response(second);
                self.blamed = first;
            }
            Broken::TermNotSaved { from, to } | Broken::TermNotRestored { from, to } => {
                let by = self.cause(first);
                self.proof(first, Event::EntersTerm { term: from, by }, Field::Term);
                self.restart(second);
                self.proof(second, Event::ComesBack { term: to }, Field::Term);
                if matches!(violation.broken, Broken::TermNotSaved { .. }) {
                    self.blamed = first;
                }
            }
            Broken::EntryNotSaved { index, term } => {
                self.proof(first, Event::HasEntry { index, term }, Field::Log);
                self.restart(second);
                self.proof(second, Event::Loses { index, by: None }, Field::Log);
                self.blamed = first;
            }
            Broken::AppliedBeyondCommit { applied, .. } => {
                self.applied(second, Event::Applies { index: applied });
            }
            Broken::AppliedAfterSnapshot { index, snapshot } => {
                self.applied(first, Event::AppliesSnapshot { index: snapshot });
                self.blamed = first;
                self.applied(second, Event::Applies { index });
            }
            Broken::AppliedBeforeSnapshot { index, snapshot } => {
                self.overtakes(second, index, snapshot);
            }
            Broken::AppliedAgain { index, last: one }
            | Broken::AppliedGap {
                next: index,
                index: one,
            } => {
                let earlier = match violation.broken {
                    Broken::AppliedGap { .. } => one.saturating_sub(1),
                    _ => one,
                };
                if first != second {
                    self.applied(first, Event::Applies { index: earlier });
                }
                self.applied(second, Event::Applies { index });
                self.goes_back(violation);
            }
            Broken::CommandsDiffer { index } => {
                self.applied(first, Event::Applies { index });
                self.applied(second, Event::Applies { index });
            }
            Broken::Store(store) => self.explain_store(store, (first, second)),
            _ => {}
        }
    }

    /// Explains store violations.
    fn explain_store(&mut self, violation: StoreViolation, (first, second): (u32, u32)) {
        if first != second {
            let is_first = true;
            self.proof(
                first,
                Event::Saves {
                    violation,
                    is_first,
                },
                Field::Log,
            );
        }
        if matches!(violation, StoreViolation::AppliedAgain { .. }) {
            self.blamed = self.restart(second).unwrap_or(second);
        }
        let is_first = false;
        self.proof(
            second,
            Event::Saves {
                violation,
                is_first,
            },
            Field::Log,
        );
        // For these violations, the second line only exposes an omission in an earlier function.
        if let StoreViolation::MembersDiffer { .. } | StoreViolation::LogBeforeSnapshot { .. } =
            violation
            && let Some((_, moment)) = self.moments.last_mut()
        {
            moment.code = Code::of_function(violation.function());
            self.blamed = if moment.code.is_some() { second } else { first };
        }
    }

    /// Explains an entry that is applied after the server installed a newer snapshot.
    fn overtakes(&mut self, second: u32, index: u64, snapshot: u64) {
        let taken = self.took_snapshot(second, snapshot);
        let event = Event::TakesSnapshot { index: snapshot };
        let state = self.cluster.steps.get(taken).and_then(Step::state);
        let sets = |field| state?.causes.assignment(field);
        let field = match sets(Field::Applied) {
            Some(_) => Field::Applied,
            None => Field::Log,
        };
        self.proof(taken, event, field);
        self.applied(second, Event::Applies { index });
        self.blamed = taken;
    }

    fn is_state(&self, number: u32) -> bool {
        self.cluster
            .steps
            .get(number)
            .and_then(Step::state)
            .is_some()
    }

    /// Explains a snapshot delivered at step `number`, after a newer entry at step `entry`. Blames
    /// the code that installed the snapshot, between the two steps or under a lock still held.
    fn delivers_old(&mut self, (entry, number): (u32, u32), snapshot: u64) {
        let steps = &self.cluster.steps;
        let has = |step: &Step| {
            let state = step.state();
            state.is_some_and(|state| Observation::of(&state, 0, 0).snapshot() >= snapshot)
        };
        let taken = match steps.get(self.before(number)).is_some_and(has) {
            true => Some(self.took_snapshot(number, snapshot)),
            false => steps
                .state_after(number)
                .filter(|(_, step)| has(step))
                .map(|(after, _)| after),
        };
        if let Some(taken) = taken.filter(|taken| *taken > entry) {
            self.add(
                taken,
                Event::TakesSnapshot { index: snapshot },
                Field::Log,
                false,
            );
            self.blamed = taken;
        }
        self.proof(
            number,
            Event::AppliesSnapshot { index: snapshot },
            Field::Applied,
        );
        // If the snapshot changed no field, its handler is missing a check.
        if let Some((_, moment)) = self.moments.last_mut().filter(|_| self.blamed == number) {
            let server = self.cluster.servers.get(moment.server as usize);
            moment.code = server.and_then(|server| Code::of_function(&server.snapshot_handler));
        }
    }

    /// Returns the same server's previous state line, or `number` if there is none.
    fn before(&self, number: u32) -> u32 {
        let step = self.cluster.steps.get(number);
        step.map_or(
            number,
            |step| if step.before > 0 { step.before } else { number },
        )
    }

    fn leads(&mut self, number: u32, term: u64) {
        let leads = |state: &StateLine<'_>| state.is_leader() && state.term == term;
        let began = self.cluster.since(number, leads);
        if self.blamed == number {
            self.blamed = began;
        }
        self.proof(began, Event::Leads { term }, Field::Leads);
    }

    fn commits(&mut self, number: u32, index: u64) {
        let has = |state: &StateLine<'_>| state.commit >= Some(index);
        let began = self.cluster.since(number, has);
        self.proof(began, Event::Commits { index }, Field::Commit);
    }

    /// Adds the arrival of the response recorded at step `number`.
    fn answer(&mut self, number: u32, is_proof: bool) {
        let handled = self.cluster.steps.get(number).and_then(|step| step.handled);
        if let Some(handled) = handled {
            let event = Event::HasAnswer {
                from: id(handled.from),
                term: handled.term,
            };
            self.add(number, event, Field::Leads, is_proof);
        }
    }

    /// Finds the state line in which a server installed a snapshot.
    fn took_snapshot(&self, number: u32, snapshot: u64) -> u32 {
        let has = |state: &StateLine<'_>| Observation::of(state, 0, 0).snapshot() >= snapshot;
        self.cluster.since(self.before(number), has)
    }

    fn voted_twice(&mut self, violation: &Violation, (term, to, then): (u64, usize, usize)) {
        let (first, second) = violation.steps;
        self.proof(first, Event::Votes { to: id(to) }, Field::Vote);
        // Look for a state between the two votes in which the vote was cleared or overwritten.
        let voted = self.cluster.steps.get(first).and_then(Step::state);
        let vote = voted.and_then(|state| state.vote);
        let is_kept = |state: &StateLine<'_>| state.vote != vote && state.term == term;
        let between = self.cluster.steps.states_before(second);
        let cleared = between.take_while(|(number, _)| *number > first);
        let cleared =
            cleared.take_while(|(_, step)| step.state().is_some_and(|state| is_kept(&state)));
        if let Some((number, _)) = cleared.last().filter(|(_, step)| self.clears_vote(step)) {
            let by = self.cause(number);
            self.add(number, Event::ClearsVote { by }, Field::Vote, false);
            self.blamed = number;
        } else if let Some((number, code)) = self.cleared_at_once(first, second) {
            let by = self.cause(number);
            self.add(first, Event::ClearsVote { by }, Field::Vote, false);
            if let Some((_, moment)) = self.moments.last_mut() {
                moment.code = Some(code);
            }
            self.blamed = first;
        } else if self.names_clear(second) {
            let by = self.cause(second);
            let event = Event::ClearsVote { by };
            let moment = self.cluster.moment(second, event, Field::Clear, false);
            // Sort this moment between the two votes.
            self.moments.push((first, moment));
            self.blamed = first;
        }
        self.proof(second, Event::Votes { to: id(then) }, Field::Vote);
    }

    /// Whether a state changes the vote to anything other than the requesting candidate.
    fn clears_vote(&self, step: &Step) -> bool {
        let vote = |step: &Step| step.state()?.vote;
        let before = self.cluster.steps.get(step.before).and_then(vote);
        let asks = step.handled.filter(|by| by.kind == Kind::Vote);
        let is_given = asks.is_some_and(|by| self.cluster.ballot(vote(step)) == Some(by.from));
        before != vote(step) && !is_given
    }

    /// Whether a state line shows that the vote was cleared and granted again under one lock.
    fn names_clear(&self, number: u32) -> bool {
        let state = self.cluster.steps.get(number).and_then(Step::state);
        state.is_some_and(|state| state.causes.assignment(Field::Clear).is_some())
    }

    /// Finds the state and code that cleared a vote under the same lock that granted it. In that
    /// case, only the response at `first` shows the vote, while `second` records a different one.
    fn cleared_at_once(&self, first: u32, second: u32) -> Option<(u32, Code)> {
        let steps = &self.cluster.steps;
        let answer = steps.get(first).filter(|step| step.state().is_none())?;
        let told = steps.get(answer.before)?;
        let is_cause = told.handled.is_some() && told.handled == answer.handled;
        let causes = told.state().filter(|_| is_cause)?.causes;
        let cleared = causes.assignment(Field::Vote)?;
        steps.get(second)?.state()?.causes.assignment(Field::Vote)?;
        // Entering a new term rightly clears the vote. The bug may be not recording the new one.
        let entered = causes.assignment(Field::Term);
        let is_other = entered.is_none_or(|entered| entered.callers != cleared.callers);
        is_other.then_some((answer.before, cleared))
    }

    fn add_success_response(&mut self, number: u32) {
        let handled = self.cluster.steps.get(number).and_then(|step| step.handled);
        let to = id(handled.map_or(0, |handled| handled.from));
        self.proof(number, Event::SaysYes { to }, Field::Term);
    }

    /// Adds the server start that precedes step `number`, and returns its step.
    fn restart(&mut self, number: u32) -> Option<u32> {
        let steps = &self.cluster.steps;
        let server = steps.get(number).map(|step| step.server);
        let is_start = |number: &u32| {
            let step = steps
                .get(*number)
                .filter(|step| Some(step.server) == server);
            step.is_some_and(|step| matches!(step.line(), Some(Line::Start { .. })))
        };
        let before = number.saturating_sub(1_000)..number;
        let start = before.rev().find(is_start)?;
        self.add(start, Event::Restarts, Field::Term, false);
        Some(start)
    }

    /// Adds the followers that had the entry but lost it before the leader committed it.
    fn lost_since(&mut self, violation: &Violation, index: u64) {
        let (commit, leader) = (violation.steps.1, violation.servers.0);
        let leads = self.cluster.steps.get(commit).and_then(Step::state);
        let term = leads.map_or(0, |state| state.term);
        let has = |state: &StateLine<'_>| Observation::of(state, 0, 0).has_entry(index, term);
        for server in (0..self.cluster.servers.len()).filter(|id| *id != leader) {
            let newest = self.cluster.newest_state(server, commit);
            let lacks = |state: &StateLine<'_>| state.last.is_some() && !has(state);
            let cut = self.cluster.since(newest, lacks);
            let state = |number| self.cluster.steps.get(number).and_then(Step::state);
            let had = state(self.before(cut)).is_some_and(|state| has(&state));
            if cut < commit && had && state(newest).is_some_and(|state| lacks(&state)) {
                let by = self.cause(cut);
                self.proof(cut, Event::Loses { index, by }, Field::Cut);
                self.blamed = cut;
            }
        }
    }

    /// Explains a repeated apply: the applied index decreased, or two code paths apply entries.
    fn goes_back(&mut self, violation: &Violation) {
        let number = violation.steps.1;
        let first = self.moments.first().map_or(number, |(first, _)| *first);
        let states = self.cluster.steps.states_before(number);
        let fell = states.into_iter().find_map(|(state, step)| {
            let before = self.cluster.steps.get(step.before)?.state()?.applied?;
            let to = step.state()?.applied.filter(|to| *to < before)?;
            // The entry may still have been in flight to the service.
            let is_cause = match violation.broken {
                Broken::AppliedAgain { index, .. } => to < index && index <= before,
                _ => state > first,
            };
            is_cause.then_some((state, to))
        });
        if let Some((state, to)) = fell {
            // If there is no applied index field, it decreases along with the commit index.
            let told = self.cluster.steps.get(state).and_then(Step::state);
            let sets = |field| told.as_ref().and_then(|told| told.causes.assignment(field));
            match (sets(Field::Applied), sets(Field::Commit)) {
                (None, Some(_)) => self.add(state, Event::CommitFalls { to }, Field::Commit, false),
                _ => self.add(state, Event::AppliedFalls { to }, Field::Applied, false),
            }
            self.blamed = state;
        } else if let Broken::AppliedAgain { index, .. } = violation.broken
            && let Some(state) = self.fell_at_once(number)
        {
            let to = index.saturating_sub(1);
            let event = Event::AppliedFalls { to };
            let moment = self.cluster.moment(state, event, Field::Back, false);
            // If the entry was sent under the same lock, the state line follows it.
            self.blamed = state.min(number.saturating_sub(1));
            self.moments.push((self.blamed, moment));
        } else if let Broken::AppliedAgain { last, .. } = violation.broken
            && let Some(code) = self.applied_before_state(violation.steps, last)
            && let Some((_, moment)) = self.moments.last_mut()
        {
            moment.code = Some(code);
        }
    }

    /// Finds a state near step `number` in which the applied index decreased and then increased
    /// again under the same lock.
    fn fell_at_once(&self, number: u32) -> Option<u32> {
        let steps = &self.cluster.steps;
        let before = steps.states_before(number).take(NEAR_STATES);
        let mut near = before.chain(steps.state_after(number));
        let fell = |step: &Step| step.state()?.causes.assignment(Field::Back);
        near.find_map(|(state, step)| fell(step).map(|_| state))
    }

    /// Finds code that applied an entry under a lock, so that its state line came later. `last` is
    /// the index applied at step `first`.
    fn applied_before_state(&self, (first, second): (u32, u32), last: u64) -> Option<Code> {
        let steps = &self.cluster.steps;
        let sets = |step: &Step| step.state()?.causes.assignment(Field::Applied);
        let state = steps.get(self.before(first)).and_then(Step::state);
        let is_told = state.is_some_and(|state| state.applied >= Some(last));
        let told = match is_told {
            true => first,
            false => steps.state_after(first)?.0,
        };
        let between = steps.states_before(second);
        let mut between = between.take_while(|(number, _)| *number > told);
        if between.any(|(_, step)| sets(step).is_some()) {
            return None;
        }
        sets(steps.state_after(second)?.1)
    }

    /// Adds an apply event. These have no source location, so it uses the code that last changed
    /// the applied index.
    fn applied(&mut self, number: u32, event: Event) {
        let event = match self.cluster.steps.get(number).and_then(Step::line) {
            Some(Line::Applied {
                message: Applied::Snapshot { index: Some(index) },
                ..
            }) => Event::AppliesSnapshot { index },
            _ => event,
        };
        let mut moment = self.cluster.moment(number, event, Field::Applied, true);
        let states = self.cluster.steps.states_before(number).take(NEAR_STATES);
        let mut codes =
            states.filter_map(|(_, step)| step.state()?.causes.assignment(Field::Applied));
        moment.code = codes.next();
        self.moments.push((number, moment));
    }
}
