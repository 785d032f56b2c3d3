//! Replays the actions from a submitted link on a challenge's cluster.
//!
//! The link is untrusted. Its settings, end position and hash are only compared with those of the
//! replay. Its recorded disk images, late responses and process failures are ignored.

use cluster::{ExternalInput, Position, RecordedInput, Recording, Segment};
use frames::{Frame, ProcessStatus, action::Action, permission::Permission};
use mutants::RULE_REGISTRIES;
use scenario::{Goal, Host, Script, ScriptStep, challenge::Moves};
use teach_types::{
    lesson::GoalResult,
    link::{MAX_LENGTH, PREFIX, decode_fragment},
};
use types::{
    ENGINE_VERSION, codec,
    raft::Role,
    settings::{Settings, TABLE},
    time::VirtualTime,
};

use crate::{
    Ending, Leader, LinkVerdict, Played, PreparedChallenge, Refusal, Submission, Unchecked,
    challenge::is_manual_input,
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

const REPLAY_MISMATCH: LinkVerdict = LinkVerdict::Refused(Refusal::OtherRun);
const RUN_TOO_LONG: LinkVerdict = LinkVerdict::Unchecked(Unchecked::TooLong);

impl PreparedChallenge {
    /// Checks one submission. The check stops as soon as `is_overdue` returns true.
    ///
    /// # Panics
    ///
    /// Panics if a store panics, which some injected bugs cause.
    #[must_use]
    pub fn check(&self, submission: &Submission, is_overdue: &dyn Fn() -> bool) -> LinkVerdict {
        match decode_segment(submission)
            .and_then(|segment| self.replay_segment(&segment, is_overdue))
        {
            Ok(played) => LinkVerdict::Played(Box::new(played)),
            Err(outcome) => outcome,
        }
    }

    /// The moves of a run of this challenge, up to the time `end`.
    #[must_use]
    pub fn moves<'a>(&'a self, segment: &'a Segment, end: VirtualTime) -> Moves<'a> {
        let start = self.host.conductor.now();
        Moves { segment, start, end, goal: &self.goal, rule_registries: RULE_REGISTRIES }
    }

    /// Like [`Self::check`], for a run that is already decoded.
    ///
    /// # Errors
    ///
    /// Fails if `segment` is not a run of this challenge, or if the check is overdue.
    pub fn replay_segment(
        &self,
        segment: &Segment,
        is_overdue: &dyn Fn() -> bool,
    ) -> Result<Played, LinkVerdict> {
        let end = Position { seq: segment.end.seq, closed: true, now: segment.end.now };
        let mut inputs = self.student_inputs(segment, end).map_err(LinkVerdict::Refused)?;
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
        let mut played = player.finish();
        let damage = played.damage.take();
        if self.has_bug && played.ending == Ending::Reached {
            if self.moves(segment, played.at).judge(damage).is_won() {
                played.damage = damage;
            } else {
                played.ending = Ending::NotCausedByBug;
            }
        }
        Ok(played)
    }

    /// Returns the inputs that follow the challenge's setup. Fails if the segment's settings or
    /// setup differ from the challenge's.
    fn student_inputs<'a>(
        &self,
        segment: &'a Segment,
        end: Position,
    ) -> Result<&'a [RecordedInput], Refusal> {
        check_settings(&segment.saved.settings, &self.saved.settings)?;
        if segment.saved != self.saved {
            return Err(Refusal::OtherStart);
        }
        let mut inputs = &segment.inputs[..];
        for expected in &self.prepared {
            let Some(index) = inputs.iter().position(is_manual_input) else {
                let ends_early = self.is_during_setup(end);
                return Err(if ends_early { Refusal::EndsEarly } else { Refusal::OtherStart });
            };
            if inputs[index] != *expected {
                return Err(Refusal::OtherStart);
            }
            inputs = &inputs[index + 1..];
        }
        let first_own_input = inputs.iter().find(|input| is_manual_input(input));
        if first_own_input.is_some_and(|input| self.is_during_setup(input.at)) {
            return Err(Refusal::OtherStart);
        }
        if self.is_during_setup(end) {
            return Err(Refusal::EndsEarly);
        }
        Ok(inputs)
    }

    /// Whether `at` precedes the state that students start from.
    fn is_during_setup(&self, at: Position) -> bool {
        let conductor = &self.host.conductor;
        (at.seq, at.closed) < (conductor.event().seq, true) || at.now < conductor.now()
    }
}

fn check_settings(found: &Settings, wanted: &Settings) -> Result<(), Refusal> {
    match TABLE.iter().find(|spec| spec.get(found) != spec.get(wanted)) {
        None => Ok(()),
        Some(spec) => Err(Refusal::Setting {
            name: spec.name,
            found: spec.format(spec.get(found)),
            wanted: spec.format(spec.get(wanted)),
        }),
    }
}

/// Decodes the recorded run in a submission's link. The recording must have exactly one segment.
fn decode_segment(submission: &Submission) -> Result<Segment, LinkVerdict> {
    let fragment = match &submission.runs[..] {
        [] => return Err(LinkVerdict::Unchecked(Unchecked::NoLink)),
        [only] if only.len() > MAX_LENGTH => return Err(RUN_TOO_LONG),
        [only] => only,
        _ => return Err(LinkVerdict::Unchecked(Unchecked::SeveralLinks)),
    };
    let damaged = |_| LinkVerdict::Unchecked(Unchecked::Damaged(fragment.len() - PREFIX.len()));
    let bytes = decode_fragment(fragment).and_then(Result::ok).unwrap_or_default();
    let chunks = Recording::decompress_link(&bytes, MAX_UNPACKED_BYTES).map_err(damaged)?;
    if let Some(engine) = Recording::engine_version(&chunks)
        && engine != ENGINE_VERSION
    {
        return Err(LinkVerdict::Unchecked(Unchecked::OtherEngine(engine)));
    }
    let recording = Recording::decode(&chunks).map_err(damaged)?;
    let Ok([segment]) = <[Segment; 1]>::try_from(recording.segments) else {
        return Err(LinkVerdict::Refused(Refusal::OtherStart));
    };
    if segment.end.seq > MAX_EVENTS || segment.inputs.len() > MAX_INPUTS {
        return Err(RUN_TOO_LONG);
    }
    Ok(segment)
}

/// An action that the student performed.
struct StudentAction {
    input: RecordedInput,
    /// The action as a scenario line.
    line: String,
}

/// The actions of one instruction of the challenge's script, as found in a recording.
struct ScriptedActions {
    actions: Vec<Action>,
    /// The number of recorded inputs up to and including the last action.
    input_count: usize,
}

/// The state of a submitted run while it is being replayed.
struct Player<'a> {
    allowed: Option<&'a [Permission]>,
    host: Host,
    goal: Goal,
    /// The rest of the challenge's script, or `None` once the student has acted.
    sequel: Option<Script>,
    /// The actions that the student performed before the goal was reached or violated.
    actions: Vec<StudentAction>,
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
    ) -> Result<usize, LinkVerdict> {
        let mut count = 1;
        match &first.input {
            ExternalInput::Act(action) => {
                self.run_to(first.at)?;
                if let Some(scripted) = self.match_scripted_actions(inputs) {
                    count = scripted.input_count;
                    for action in scripted.actions {
                        self.apply_action(action)?;
                    }
                } else {
                    self.apply_student_action(first, action)?;
                }
            }
            ExternalInput::Step => {
                self.run_to(first.at)?;
                if !first.at.closed || !self.host.open_single_event_round() {
                    return Err(REPLAY_MISMATCH);
                }
            }
            _ => return Ok(1),
        }
        self.evaluate_goal_and_script();
        Ok(count)
    }

    /// Checks whether `inputs` starts with the actions that the remaining script is due to perform
    /// next. If so, returns those actions. The actions may have
    /// been recorded later than they were due, because the script pauses while the student
    /// single-steps.
    fn match_scripted_actions(&mut self, inputs: &[RecordedInput]) -> Option<ScriptedActions> {
        let mut sequel = self.sequel.take().filter(Script::is_at_instruction)?;
        let Ok(ScriptStep::Act(actions)) = sequel.next(&self.host.frame()) else {
            return None;
        };
        let at = inputs.first()?.at;
        let mut manual = inputs.iter().enumerate().filter(|(_, input)| is_manual_input(input));
        let mut input_count = 0;
        for action in &actions {
            let (index, recorded) = manual.next()?;
            let is_same_action =
                matches!(&recorded.input, ExternalInput::Act(found) if found == action);
            let is_same_position = at.closed && recorded.at == at;
            if !is_same_action || !is_same_position {
                return None;
            }
            input_count = index + 1;
        }
        self.sequel = Some(sequel);
        Some(ScriptedActions { actions, input_count })
    }

    fn apply_student_action(
        &mut self,
        input: &RecordedInput,
        action: &Action,
    ) -> Result<(), LinkVerdict> {
        let permission = action.permission();
        if self.allowed.is_some_and(|allowed| !allowed.contains(&permission)) {
            return Err(LinkVerdict::Refused(Refusal::Forbidden {
                at: input.at.now,
                action: scenario::action_to_line(action, &self.host.frame()),
                permission,
            }));
        }
        if self.decided.is_none() {
            let line = scenario::action_to_line(action, &self.host.frame());
            self.actions.push(StudentAction { input: input.clone(), line });
        }
        self.apply_action(action.clone())
    }

    fn apply_action(&mut self, action: Action) -> Result<(), LinkVerdict> {
        self.host.act(action).map_err(|_| REPLAY_MISMATCH)
    }

    fn has_advanced_past(&self, at: Position) -> bool {
        let conductor = &self.host.conductor;
        (conductor.event().seq, !conductor.is_round_open()) > (at.seq, at.closed)
    }

    /// Runs the cluster up to position `at`, without skipping any event that is due.
    fn run_to(&mut self, at: Position) -> Result<(), LinkVerdict> {
        loop {
            self.iterations = self.iterations.wrapping_add(1);
            if self.iterations.is_multiple_of(TIMEOUT_CHECK_INTERVAL) && (self.is_overdue)() {
                return Err(RUN_TOO_LONG);
            }
            let conductor = &self.host.conductor;
            let now = conductor.now();
            let is_open = conductor.is_round_open();
            if self.has_advanced_past(at) || now > at.now {
                return Err(REPLAY_MISMATCH);
            }
            let current = Position { seq: conductor.event().seq, closed: !is_open, now };
            if current == at {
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

    fn summarize_run(&mut self, ending: Ending, frame: &Frame) -> Played {
        let leaders = frame
            .stores
            .iter()
            .filter(|store| store.role == Role::Leader && store.status == ProcessStatus::Up)
            .map(|store| Leader { store: store.id, term: store.term })
            .collect();
        let inputs: Vec<&RecordedInput> = self.actions.iter().map(|action| &action.input).collect();
        let injects_bug = inputs.iter().any(|recorded| {
            matches!(recorded.input, ExternalInput::Act(Action::Rule { name: Some(_), .. }))
        });
        Played {
            ending,
            at: frame.now,
            actions: self.actions.iter().map(|action| action.line.clone()).collect(),
            fingerprint: codec::hash_of(&inputs),
            injects_bug,
            leaders,
            damage: self.goal.damage(frame),
            met_conditions: self.goal.met_conditions(frame),
        }
    }
}
