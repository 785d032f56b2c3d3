//! Plays the actions of a link on an exercise.
//!
//! The link's settings, end and hash only have to agree with what the check finds itself. Its
//! disk images, late answers and failed processes are never used.

use cluster::{ENGINE_VERSION, ExternalInput, Position, RecordedInput, Recording, Segment};
use protocol::{
    lesson::GoalResult,
    link::{MAX_LENGTH, PREFIX, decode_fragment},
};
use scenario::{Goal, Script, ScriptStep};
use types::{
    action::Action,
    codec,
    frame::{Frame, ProcessStatus, StoreFrame},
    id::StoreId,
    permission::Permission,
    raft::Role,
    settings::TABLE,
    time::VirtualTime,
};

use crate::{
    Ending, Exercise, Outcome, Played, Refusal, Submission, Unchecked, exercise::is_manual_input,
    host::Host,
};

/// Longer runs are not checked. Five idle stores take over an hour to produce this many events.
const MAX_EVENTS: u64 = 2_000_000;
/// Maximum number of actions and single steps in a run.
const MAX_INPUTS: usize = 20_000;
/// A link that unpacks to more bytes is treated as corrupt.
const MAX_UNPACKED_BYTES: usize = 1 << 20;
/// Number of loop iterations between timeout checks.
const TIMEOUT_CHECK_INTERVAL: u32 = 256;

const OTHER_RUN: Outcome = Outcome::Refused(Refusal::OtherRun);
const TOO_LONG: Outcome = Outcome::Unchecked(Unchecked::TooLong);

impl Exercise {
    /// Checks one submission. The check stops as soon as `is_overdue` returns true.
    ///
    /// # Panics
    ///
    /// Panics if a store panics, which some injected bugs cause.
    #[must_use]
    pub fn check(&self, submission: &Submission, is_overdue: &dyn Fn() -> bool) -> Outcome {
        let played = decode_segment(submission).and_then(|segment| self.play(&segment, is_overdue));
        played.map_or_else(|outcome| outcome, Outcome::Played)
    }

    fn play(&self, segment: &Segment, is_overdue: &dyn Fn() -> bool) -> Result<Played, Outcome> {
        let end = Position {
            seq: segment.end.seq,
            closed: true,
            now: segment.end.now,
        };
        let mut inputs = self
            .student_inputs(segment, end)
            .map_err(Outcome::Refused)?;
        let mut player = Player {
            allowed: self.allowed.as_deref(),
            host: self.host.clone(),
            goal: self.goal.clone(),
            sequel: self.sequel.clone(),
            actions: Vec::new(),
            decided: None,
            next_wakeup: None,
            is_overdue,
            iterations: 0,
        };
        player.evaluate();
        while let Some(first) = inputs.first() {
            let count = player.replay_input(first, inputs)?;
            inputs = &inputs[count..];
        }
        player.run_to(end)?;
        // Otherwise the link would open a different run from the one that was checked.
        if player.host.conductor.run_hash() != segment.end.run_hash {
            return Err(OTHER_RUN);
        }
        Ok(player.finish())
    }

    /// The inputs of a link after the prepared part, which must be that of the exercise.
    fn student_inputs<'a>(
        &self,
        segment: &'a Segment,
        end: Position,
    ) -> Result<&'a [RecordedInput], Refusal> {
        let (found, wanted) = (&segment.saved.settings, &self.saved.settings);
        if let Some(spec) = TABLE
            .iter()
            .find(|item| item.get(found) != item.get(wanted))
        {
            return Err(Refusal::Setting {
                name: spec.name,
                found: spec.format(spec.get(found)),
                wanted: spec.format(spec.get(wanted)),
            });
        }
        let conductor = &self.host.conductor;
        let is_early = |at: Position| {
            (at.seq, at.closed) < (conductor.event().seq, true) || at.now < conductor.now()
        };
        let mut inputs = &segment.inputs[..];
        let mut prepared = self.prepared.iter();
        let mut is_same = segment.saved == self.saved;
        while let (Some(nth), true) = (inputs.iter().position(is_manual_input), is_same) {
            let Some(wanted) = prepared.next() else {
                is_same = !is_early(inputs[nth].at);
                break;
            };
            is_same = inputs[nth] == *wanted;
            inputs = &inputs[nth + 1..];
        }
        match (is_same, is_early(end), prepared.next()) {
            (true, true, _) => Err(Refusal::EndsEarly),
            (true, false, None) => Ok(inputs),
            _ => Err(Refusal::OtherStart),
        }
    }
}

/// The run in the link of a submission.
fn decode_segment(submission: &Submission) -> Result<Segment, Outcome> {
    let fragment = match &submission.runs[..] {
        [] => return Err(Outcome::Unchecked(Unchecked::NoLink)),
        [only] if only.len() > MAX_LENGTH => return Err(TOO_LONG),
        [only] => only,
        _ => return Err(Outcome::Unchecked(Unchecked::SeveralLinks)),
    };
    let damaged = |_| Outcome::Unchecked(Unchecked::Damaged(fragment.len() - PREFIX.len()));
    let bytes = decode_fragment(fragment).unwrap_or_default();
    let chunks = Recording::unpack(&bytes, MAX_UNPACKED_BYTES).map_err(damaged)?;
    if let Some(engine) = Recording::engine_version(&chunks).filter(|only| *only != ENGINE_VERSION)
    {
        return Err(Outcome::Unchecked(Unchecked::OtherEngine(engine)));
    }
    let recording = Recording::decode(&chunks).map_err(damaged)?;
    match <[Segment; 1]>::try_from(recording.segments) {
        Ok([only]) if only.end.seq > MAX_EVENTS || only.inputs.len() > MAX_INPUTS => Err(TOO_LONG),
        Ok([only]) => Ok(only),
        Err(_) => Err(Outcome::Refused(Refusal::OtherStart)),
    }
}

/// The state of a link being replayed.
struct Player<'a> {
    allowed: Option<&'a [Permission]>,
    host: Host,
    goal: Goal,
    /// `None` after the student's first action.
    sequel: Option<Script>,
    /// The student's own actions until the goal is decided, each with its line.
    actions: Vec<(RecordedInput, String)>,
    decided: Option<Played>,
    /// The next time at which a duration in the goal or the sequel elapses.
    next_wakeup: Option<VirtualTime>,
    is_overdue: &'a dyn Fn() -> bool,
    iterations: u32,
}

impl Player<'_> {
    /// Replays `first`, the first of `inputs`. Returns the number of inputs consumed.
    fn replay_input(
        &mut self,
        first: &RecordedInput,
        inputs: &[RecordedInput],
    ) -> Result<usize, Outcome> {
        let mut count = 1;
        match &first.input {
            ExternalInput::Act(action) => {
                self.run_to(first.at)?;
                if let Action::FillDisk { store, full: true } = *action {
                    self.deliver_before_fill(store, inputs);
                }
                match self.match_sequel(inputs) {
                    Some((actions, used)) => {
                        count = used;
                        actions.into_iter().try_for_each(|item| self.act(item))?;
                    }
                    None => self.act_as_student(first, action)?,
                }
            }
            ExternalInput::Step => {
                self.run_to(first.at)?;
                if !first.at.closed || !self.host.step() {
                    return Err(OTHER_RUN);
                }
            }
            // Older embeds could take a crash mid-round, before or after this answer.
            ExternalInput::OutputReceived(store) if !self.is_past(first.at) => {
                self.run_to(first.at)?;
                self.host.deliver_response(*store);
            }
            _ => return Ok(1),
        }
        self.evaluate();
        Ok(count)
    }

    /// Older embeds could fill a disk mid-round, and did not record whether the store's write of
    /// that round was already persisted. Both orders are honest. They differ only in what the store
    /// loads at its next start, so the recorded load selects the order.
    fn deliver_before_fill(&mut self, store: StoreId, inputs: &[RecordedInput]) {
        // The last answer would have closed the round.
        if self.host.conductor.pending_outputs().len() < 2 {
            return;
        }
        let loaded = inputs.iter().find_map(|recorded| match recorded.input {
            ExternalInput::Loaded {
                store: id, cycle, ..
            } if id == store => Some(cycle),
            _ => None,
        });
        if loaded > Some(self.host.last_write(store)) {
            self.host.deliver_response(store);
        }
    }

    /// If the sequel's next actions are due and `inputs` starts with them, returns them and the
    /// number of inputs consumed. They may be late, because the sequel pauses during single steps.
    fn match_sequel(&mut self, inputs: &[RecordedInput]) -> Option<(Vec<Action>, usize)> {
        let mut sequel = self.sequel.take().filter(Script::is_at_action)?;
        let Ok(ScriptStep::Act(actions)) = sequel.next(&self.host.frame()) else {
            return None;
        };
        let at = inputs.first()?.at;
        let mut manual = inputs
            .iter()
            .enumerate()
            .filter(|(_, item)| is_manual_input(item));
        let mut used = 0;
        for action in &actions {
            let (nth, found) = manual.next()?;
            let is_same = matches!(&found.input, ExternalInput::Act(found) if found == action);
            used = (is_same && at.closed && found.at == at).then_some(nth + 1)?;
        }
        self.sequel = Some(sequel);
        Some((actions, used))
    }

    fn act_as_student(&mut self, input: &RecordedInput, action: &Action) -> Result<(), Outcome> {
        let permission = action.permission();
        if self.allowed.is_some_and(|all| !all.contains(&permission)) {
            return Err(Outcome::Refused(Refusal::Forbidden {
                at: input.at.now,
                action: scenario::line_of(action, &self.host.frame()),
                permission,
            }));
        }
        if self.decided.is_none() {
            let line = scenario::line_of(action, &self.host.frame());
            self.actions.push((input.clone(), line));
        }
        self.act(action.clone())
    }

    fn act(&mut self, action: Action) -> Result<(), Outcome> {
        self.host.act(action).map_err(|_| OTHER_RUN)
    }

    fn is_past(&self, at: Position) -> bool {
        let conductor = &self.host.conductor;
        (conductor.event().seq, !conductor.is_round_open()) > (at.seq, at.closed)
    }

    /// Runs up to a position. The clock never passes an event that is due.
    fn run_to(&mut self, at: Position) -> Result<(), Outcome> {
        loop {
            self.iterations = self.iterations.wrapping_add(1);
            if self.iterations.is_multiple_of(TIMEOUT_CHECK_INTERVAL) && (self.is_overdue)() {
                return Err(TOO_LONG);
            }
            let conductor = &self.host.conductor;
            let (now, is_open) = (conductor.now(), conductor.is_round_open());
            if self.is_past(at) || now > at.now {
                return Err(OTHER_RUN);
            }
            if (conductor.event().seq, !is_open, now) == (at.seq, at.closed, at.now) {
                return Ok(());
            }
            let until = self
                .next_wakeup
                .map_or(at.now, |next_wakeup| next_wakeup.min(at.now));
            if is_open {
                self.host.close_round();
            } else if !self.host.open_round(until) && now == at.now {
                return Err(OTHER_RUN);
            }
            self.evaluate();
        }
    }

    /// Evaluates the goal and the sequel against the current frame, unless a round is open.
    fn evaluate(&mut self) {
        if self.host.conductor.is_round_open() {
            return;
        }
        self.next_wakeup = None;
        let sequel = self.sequel.as_mut().filter(|sequel| sequel.is_waiting());
        if self.decided.is_some() && sequel.is_none() {
            drop(self.host.conductor.take_history());
            return;
        }
        let frame = self.host.frame();
        self.next_wakeup = sequel.and_then(|sequel| sequel.skip_finished_waits(&frame));
        if self.decided.is_some() {
            return;
        }
        self.decided = self.goal.evaluate(&frame).map(|result| {
            let ending = match result {
                GoalResult::Reached => Ending::Reached,
                _ => Ending::Violated(self.goal.violated_conditions(&frame)),
            };
            self.to_played(ending, &frame)
        });
        let wakes = [self.next_wakeup, self.goal.next_deadline(frame.now)];
        self.next_wakeup = wakes.into_iter().flatten().min();
    }

    fn finish(mut self) -> Played {
        self.decided.take().unwrap_or_else(|| {
            let frame = self.host.frame();
            let missing = self.goal.unmet_conditions(&frame);
            self.to_played(Ending::Unmet(missing), &frame)
        })
    }

    fn to_played(&self, ending: Ending, frame: &Frame) -> Played {
        let is_leader =
            |store: &&StoreFrame| store.role == Role::Leader && store.life == ProcessStatus::Up;
        let leaders = frame.stores.iter().filter(is_leader);
        let (inputs, actions): (Vec<RecordedInput>, _) = self.actions.iter().cloned().unzip();
        let injects = |item: &RecordedInput| {
            matches!(
                item.input,
                ExternalInput::Act(Action::Rule { name: Some(_), .. })
            )
        };
        Played {
            ending,
            at: frame.now,
            actions,
            fingerprint: codec::hash_of(&inputs),
            injects_bug: inputs.iter().any(injects),
            leaders: leaders.map(|store| (store.id, store.term)).collect(),
        }
    }
}
