//! Replays the actions from a submitted link on an exercise's cluster.
//!
//! The link is untrusted. Its settings, end position and hash are only compared with those of the
//! replay. Its recorded disk images, late responses and process failures are ignored.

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

/// Maximum number of events in a run. Longer runs are not checked. Five idle stores take over an
/// hour to produce this many events.
const MAX_EVENTS: u64 = 2_000_000;
/// Maximum number of recorded inputs, such as actions and single-step commands, in a run.
const MAX_INPUTS: usize = 20_000;
/// Maximum decompressed size of a link's recording. A larger recording is treated as corrupt.
const MAX_UNPACKED_BYTES: usize = 1 << 20;
/// Number of loop iterations between timeout checks.
const TIMEOUT_CHECK_INTERVAL: u32 = 256;

const REPLAY_MISMATCH: Outcome = Outcome::Refused(Refusal::OtherRun);
const RUN_TOO_LONG: Outcome = Outcome::Unchecked(Unchecked::TooLong);

impl Exercise {
    /// Checks one submission. The check stops as soon as `is_overdue` returns true.
    ///
    /// # Panics
    ///
    /// Panics if a store panics, which some injected bugs cause.
    #[must_use]
    pub fn check(&self, submission: &Submission, is_overdue: &dyn Fn() -> bool) -> Outcome {
        let played = decode_segment(submission)
            .and_then(|segment| self.replay_segment(&segment, is_overdue));
        played.map_or_else(|outcome| outcome, Outcome::Played)
    }

    fn replay_segment(
        &self,
        segment: &Segment,
        is_overdue: &dyn Fn() -> bool,
    ) -> Result<Played, Outcome> {
        let end = Position { seq: segment.end.seq, closed: true, now: segment.end.now };
        let mut inputs = self.student_inputs(segment, end).map_err(Outcome::Refused)?;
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
        player.evaluate_goal_and_script();
        while let Some(first) = inputs.first() {
            let count = player.replay_input(first, inputs)?;
            inputs = &inputs[count..];
        }
        player.run_to(end)?;
        // If the hashes differ, opening the link would show a different run from the one that was
        // just checked.
        if player.host.conductor.run_hash() != segment.end.run_hash {
            return Err(REPLAY_MISMATCH);
        }
        Ok(player.finish())
    }

    /// Returns the inputs that follow the exercise's setup. Fails if the segment's settings or
    /// setup differ from the exercise's.
    fn student_inputs<'a>(
        &self,
        segment: &'a Segment,
        end: Position,
    ) -> Result<&'a [RecordedInput], Refusal> {
        let (found, wanted) = (&segment.saved.settings, &self.saved.settings);
        if let Some(spec) = TABLE.iter().find(|item| item.get(found) != item.get(wanted)) {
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

/// Decodes the recorded run in a submission's link. The recording must have exactly one segment.
fn decode_segment(submission: &Submission) -> Result<Segment, Outcome> {
    let fragment = match &submission.runs[..] {
        [] => return Err(Outcome::Unchecked(Unchecked::NoLink)),
        [only] if only.len() > MAX_LENGTH => return Err(RUN_TOO_LONG),
        [only] => only,
        _ => return Err(Outcome::Unchecked(Unchecked::SeveralLinks)),
    };
    let damaged = |_| Outcome::Unchecked(Unchecked::Damaged(fragment.len() - PREFIX.len()));
    let bytes = decode_fragment(fragment).unwrap_or_default();
    let chunks = Recording::decompress_link(&bytes, MAX_UNPACKED_BYTES).map_err(damaged)?;
    if let Some(engine) = Recording::engine_version(&chunks).filter(|only| *only != ENGINE_VERSION)
    {
        return Err(Outcome::Unchecked(Unchecked::OtherEngine(engine)));
    }
    let recording = Recording::decode(&chunks).map_err(damaged)?;
    match <[Segment; 1]>::try_from(recording.segments) {
        Ok([only]) if only.end.seq > MAX_EVENTS || only.inputs.len() > MAX_INPUTS => {
            Err(RUN_TOO_LONG)
        }
        Ok([only]) => Ok(only),
        Err(_) => Err(Outcome::Refused(Refusal::OtherStart)),
    }
}

/// The state of a submitted run while it is being replayed.
struct Player<'a> {
    allowed: Option<&'a [Permission]>,
    host: Host,
    goal: Goal,
    /// The rest of the exercise's script, or `None` once the student has acted.
    sequel: Option<Script>,
    /// The actions that the student performed before the goal was reached or violated, each with
    /// its scenario line.
    actions: Vec<(RecordedInput, String)>,
    decided: Option<Played>,
    /// The next time at which a duration in the goal or the remaining script elapses. Both must be
    /// evaluated at that time, even if no event occurs.
    next_wakeup: Option<VirtualTime>,
    is_overdue: &'a dyn Fn() -> bool,
    iterations: u32,
}

impl Player<'_> {
    /// Replays the next recorded input, `first`, which must be `inputs[0]`. Returns the number of
    /// inputs consumed, which can exceed one if a scripted instruction has several actions.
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
                    self.deliver_response_before_disk_fill(store, inputs);
                }
                match self.match_scripted_actions(inputs) {
                    Some((actions, used)) => {
                        count = used;
                        actions.into_iter().try_for_each(|item| self.apply_action(item))?;
                    }
                    None => self.apply_student_action(first, action)?,
                }
            }
            ExternalInput::Step => {
                self.run_to(first.at)?;
                if !first.at.closed || !self.host.open_single_event_round() {
                    return Err(REPLAY_MISMATCH);
                }
            }
            // Older versions of the embed could crash a store in the middle of a round, so preserve
            // the recorded order of this response and the crash.
            ExternalInput::OutputReceived(store) if !self.has_advanced_past(first.at) => {
                self.run_to(first.at)?;
                self.host.deliver_response(*store);
            }
            _ => return Ok(1),
        }
        self.evaluate_goal_and_script();
        Ok(count)
    }

    /// Delivers the store's pending response before its disk is filled, if the recording requires
    /// that order. Older versions of the embed could fill a disk in the middle of a round without
    /// recording whether the store's write in that round was already persisted. Both orders are
    /// valid, and they differ only in what the store loads at its next start, so the order is
    /// inferred from the recorded load.
    fn deliver_response_before_disk_fill(&mut self, store: StoreId, inputs: &[RecordedInput]) {
        // If this is the only pending response, it cannot have preceded the disk fill, because
        // delivering it would have ended the round.
        if self.host.conductor.pending_outputs().len() < 2 {
            return;
        }
        let loaded = inputs.iter().find_map(|recorded| match recorded.input {
            ExternalInput::Loaded { store: id, cycle, .. } if id == store => Some(cycle),
            _ => None,
        });
        if loaded > Some(self.host.last_persisted_cycle(store)) {
            self.host.deliver_response(store);
        }
    }

    /// Checks whether `inputs` starts with the actions that the remaining script is due to perform
    /// next. If so, returns those actions and the number of inputs consumed. The actions may have
    /// been recorded later than they were due, because the script pauses while the student
    /// single-steps.
    fn match_scripted_actions(&mut self, inputs: &[RecordedInput]) -> Option<(Vec<Action>, usize)> {
        let mut sequel = self.sequel.take().filter(Script::is_at_instruction)?;
        let Ok(ScriptStep::Act(actions)) = sequel.next(&self.host.frame()) else {
            return None;
        };
        let at = inputs.first()?.at;
        let mut manual = inputs.iter().enumerate().filter(|(_, item)| is_manual_input(item));
        let mut used = 0;
        for action in &actions {
            let (nth, found) = manual.next()?;
            let is_same = matches!(&found.input, ExternalInput::Act(found) if found == action);
            used = (is_same && at.closed && found.at == at).then_some(nth + 1)?;
        }
        self.sequel = Some(sequel);
        Some((actions, used))
    }

    fn apply_student_action(
        &mut self,
        input: &RecordedInput,
        action: &Action,
    ) -> Result<(), Outcome> {
        let permission = action.permission();
        if self.allowed.is_some_and(|all| !all.contains(&permission)) {
            return Err(Outcome::Refused(Refusal::Forbidden {
                at: input.at.now,
                action: scenario::action_to_line(action, &self.host.frame()),
                permission,
            }));
        }
        if self.decided.is_none() {
            let line = scenario::action_to_line(action, &self.host.frame());
            self.actions.push((input.clone(), line));
        }
        self.apply_action(action.clone())
    }

    fn apply_action(&mut self, action: Action) -> Result<(), Outcome> {
        self.host.act(action).map_err(|_| REPLAY_MISMATCH)
    }

    fn has_advanced_past(&self, at: Position) -> bool {
        let conductor = &self.host.conductor;
        (conductor.event().seq, !conductor.is_round_open()) > (at.seq, at.closed)
    }

    /// Runs the cluster up to position `at`, without skipping any event that is due.
    fn run_to(&mut self, at: Position) -> Result<(), Outcome> {
        loop {
            self.iterations = self.iterations.wrapping_add(1);
            if self.iterations.is_multiple_of(TIMEOUT_CHECK_INTERVAL) && (self.is_overdue)() {
                return Err(RUN_TOO_LONG);
            }
            let conductor = &self.host.conductor;
            let (now, is_open) = (conductor.now(), conductor.is_round_open());
            if self.has_advanced_past(at) || now > at.now {
                return Err(REPLAY_MISMATCH);
            }
            if (conductor.event().seq, !is_open, now) == (at.seq, at.closed, at.now) {
                return Ok(());
            }
            let until = self.next_wakeup.map_or(at.now, |next_wakeup| next_wakeup.min(at.now));
            if is_open {
                self.host.close_round();
            } else if !self.host.open_round(until) && now == at.now {
                return Err(REPLAY_MISMATCH);
            }
            self.evaluate_goal_and_script();
        }
    }

    /// Evaluates the goal and the remaining script against the current frame, unless a round of
    /// events is still in progress.
    fn evaluate_goal_and_script(&mut self) {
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
            self.summarize_run(ending, &frame)
        });
        let wakes = [self.next_wakeup, self.goal.next_deadline(frame.now)];
        self.next_wakeup = wakes.into_iter().flatten().min();
    }

    fn finish(mut self) -> Played {
        self.decided.take().unwrap_or_else(|| {
            let frame = self.host.frame();
            let missing = self.goal.unmet_conditions(&frame);
            self.summarize_run(Ending::Unmet(missing), &frame)
        })
    }

    fn summarize_run(&self, ending: Ending, frame: &Frame) -> Played {
        let is_leader =
            |store: &&StoreFrame| store.role == Role::Leader && store.life == ProcessStatus::Up;
        let leaders = frame.stores.iter().filter(is_leader);
        let (inputs, actions): (Vec<RecordedInput>, _) = self.actions.iter().cloned().unzip();
        let injects = |item: &RecordedInput| {
            matches!(item.input, ExternalInput::Act(Action::Rule { name: Some(_), .. }))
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
