//! Plays the actions of a link on an exercise.
//!
//! The link's settings, end and hash only have to agree with what the check finds itself. Its
//! disk images, late answers and failed processes are never used.

use cluster::{ENGINE_VERSION, ExternalInput, Position, RecordedInput, Recording, Segment};
use protocol::{
    lesson::GoalResult,
    link::{LENGTH_MAX, START, run_of},
};
use scenario::{Goal, Script, Todo};
use types::{
    action::Action,
    codec,
    frame::{Frame, Life, StoreFrame},
    id::StoreId,
    permission::Permission,
    raft::Role,
    settings::TABLE,
    time::VirtualTime,
};

use crate::{
    Ending, Exercise, Outcome, Played, Refusal, Submission, Unchecked, exercise::is_by_hand,
    host::Host,
};

/// A longer run is not checked. Five idle stores have so many events in more than an hour.
const EVENTS_MAX: u64 = 2_000_000;
/// The same for actions and single steps.
const INPUTS_MAX: usize = 20_000;
/// A link that unpacks to more bytes is taken as damaged.
const UNPACKED_MAX: usize = 1 << 20;
/// The check asks for the real time once in so many turns.
const TURNS_UNTIMED: u32 = 256;

const OTHER_RUN: Outcome = Outcome::Refused(Refusal::OtherRun);
const TOO_LONG: Outcome = Outcome::Unchecked(Unchecked::TooLong);

impl Exercise {
    /// Checks one submission. The check gives up as soon as `is_overdue` returns true.
    ///
    /// # Panics
    ///
    /// If a store panics, which some injected bugs cause.
    #[must_use]
    pub fn check(&self, submission: &Submission, is_overdue: &dyn Fn() -> bool) -> Outcome {
        let played = read(submission).and_then(|segment| self.play(&segment, is_overdue));
        played.map_or_else(|outcome| outcome, Outcome::Played)
    }

    fn play(&self, segment: &Segment, is_overdue: &dyn Fn() -> bool) -> Result<Played, Outcome> {
        let end = Position {
            seq: segment.end.seq,
            closed: true,
            now: segment.end.now,
        };
        let mut inputs = self.own_inputs(segment, end).map_err(Outcome::Refused)?;
        let mut player = Player {
            allowed: self.allowed.as_deref(),
            host: self.host.clone(),
            goal: self.goal.clone(),
            sequel: self.sequel.clone(),
            actions: Vec::new(),
            decided: None,
            wake: None,
            is_overdue,
            turns: 0,
        };
        player.look();
        while let Some(first) = inputs.first() {
            let count = player.take(first, inputs)?;
            inputs = &inputs[count..];
        }
        player.reach(end)?;
        // Otherwise the link would open another run than the one that was judged.
        if player.host.conductor.run_hash() != segment.end.run_hash {
            return Err(OTHER_RUN);
        }
        Ok(player.finish())
    }

    /// The inputs of a link after the prepared part, which must be that of the exercise.
    fn own_inputs<'a>(
        &self,
        segment: &'a Segment,
        end: Position,
    ) -> Result<&'a [RecordedInput], Refusal> {
        let (found, wanted) = (&segment.saved.settings, &self.saved.settings);
        if let Some(spec) = TABLE.iter().find(|one| one.get(found) != one.get(wanted)) {
            return Err(Refusal::Setting {
                name: spec.name,
                found: spec.text(spec.get(found)),
                wanted: spec.text(spec.get(wanted)),
            });
        }
        let conductor = &self.host.conductor;
        let is_early = |at: Position| {
            (at.seq, at.closed) < (conductor.event().seq, true) || at.now < conductor.now()
        };
        let mut inputs = &segment.inputs[..];
        let mut prepared = self.prepared.iter();
        let mut is_same = segment.saved == self.saved;
        while let (Some(nth), true) = (inputs.iter().position(is_by_hand), is_same) {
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
fn read(submission: &Submission) -> Result<Segment, Outcome> {
    let fragment = match &submission.runs[..] {
        [] => return Err(Outcome::Unchecked(Unchecked::NoLink)),
        [one] if one.len() > LENGTH_MAX => return Err(TOO_LONG),
        [one] => one,
        _ => return Err(Outcome::Unchecked(Unchecked::SeveralLinks)),
    };
    let damaged = |_| Outcome::Unchecked(Unchecked::Damaged(fragment.len() - START.len()));
    let bytes = run_of(fragment).unwrap_or_default();
    let chunks = Recording::unpack(&bytes, UNPACKED_MAX).map_err(damaged)?;
    if let Some(engine) = Recording::engine_of(&chunks).filter(|one| *one != ENGINE_VERSION) {
        return Err(Outcome::Unchecked(Unchecked::OtherEngine(engine)));
    }
    let recording = Recording::decode(&chunks).map_err(damaged)?;
    match <[Segment; 1]>::try_from(recording.segments) {
        Ok([one]) if one.end.seq > EVENTS_MAX || one.inputs.len() > INPUTS_MAX => Err(TOO_LONG),
        Ok([one]) => Ok(one),
        Err(_) => Err(Outcome::Refused(Refusal::OtherStart)),
    }
}

/// A link in the middle of its check.
struct Player<'a> {
    allowed: Option<&'a [Permission]>,
    host: Host,
    goal: Goal,
    /// Absent after the student's first action.
    sequel: Option<Script>,
    /// The student's own actions until the goal is decided, each with its line.
    actions: Vec<(RecordedInput, String)>,
    decided: Option<Played>,
    /// When time alone will change what the goal or the sequel says.
    wake: Option<VirtualTime>,
    is_overdue: &'a dyn Fn() -> bool,
    turns: u32,
}

impl Player<'_> {
    /// Plays the `first` of some inputs. Returns how many of them are done.
    fn take(&mut self, first: &RecordedInput, inputs: &[RecordedInput]) -> Result<usize, Outcome> {
        let mut count = 1;
        match &first.input {
            ExternalInput::Act(action) => {
                self.reach(first.at)?;
                if let Action::FillDisk { store, full: true } = *action {
                    self.answer_before_fill(store, inputs);
                }
                match self.of_sequel(inputs) {
                    Some((actions, used)) => {
                        count = used;
                        actions.into_iter().try_for_each(|one| self.act(one))?;
                    }
                    None => self.act_as_student(first, action)?,
                }
            }
            ExternalInput::Step => {
                self.reach(first.at)?;
                if !first.at.closed || !self.host.step() {
                    return Err(OTHER_RUN);
                }
            }
            // Older embeds could take a crash mid-round, before or after this answer.
            ExternalInput::AnswerCame(store) if !self.is_past(first.at) => {
                self.reach(first.at)?;
                self.host.answer(*store);
            }
            _ => return Ok(1),
        }
        self.look();
        Ok(count)
    }

    /// Older embeds could fill a disk mid-round, and did not record whether the store's write of
    /// that round was already persisted. Both orders are honest. They differ only in what the store
    /// loads at its next start, so the recorded load selects the order.
    fn answer_before_fill(&mut self, store: StoreId, inputs: &[RecordedInput]) {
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
            self.host.answer(store);
        }
    }

    /// The next actions of the sequel, if they are due and the inputs begin with them; and how many
    /// inputs that are. They may come late, because the sequel rests during single steps.
    fn of_sequel(&mut self, inputs: &[RecordedInput]) -> Option<(Vec<Action>, usize)> {
        let mut sequel = self.sequel.take().filter(Script::is_at_action)?;
        let Ok(Todo::Act(actions)) = sequel.next(&self.host.frame()) else {
            return None;
        };
        let at = inputs.first()?.at;
        let mut by_hand = inputs.iter().enumerate().filter(|(_, one)| is_by_hand(one));
        let mut used = 0;
        for action in &actions {
            let (nth, found) = by_hand.next()?;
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
    fn reach(&mut self, at: Position) -> Result<(), Outcome> {
        loop {
            self.turns = self.turns.wrapping_add(1);
            if self.turns.is_multiple_of(TURNS_UNTIMED) && (self.is_overdue)() {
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
            let until = self.wake.map_or(at.now, |wake| wake.min(at.now));
            if is_open {
                self.host.close_round();
            } else if !self.host.open_round(until) && now == at.now {
                return Err(OTHER_RUN);
            }
            self.look();
        }
    }

    /// Shows the cluster to the goal and to the sequel, unless a round is open.
    fn look(&mut self) {
        if self.host.conductor.is_round_open() {
            return;
        }
        self.wake = None;
        let sequel = self.sequel.as_mut().filter(|sequel| sequel.waits());
        if self.decided.is_some() && sequel.is_none() {
            drop(self.host.conductor.take_history());
            return;
        }
        let frame = self.host.frame();
        self.wake = sequel.and_then(|sequel| sequel.pass_waits(&frame));
        if self.decided.is_some() {
            return;
        }
        self.decided = self.goal.look(&frame).map(|result| {
            let ending = match result {
                GoalResult::Reached => Ending::Reached,
                _ => Ending::Broke(self.goal.broken(&frame)),
            };
            self.played(ending, &frame)
        });
        let wakes = [self.wake, self.goal.due_after(frame.now)];
        self.wake = wakes.into_iter().flatten().min();
    }

    fn finish(mut self) -> Played {
        self.decided.take().unwrap_or_else(|| {
            let frame = self.host.frame();
            let missing = self.goal.missing(&frame);
            self.played(Ending::Lacks(missing), &frame)
        })
    }

    fn played(&self, ending: Ending, frame: &Frame) -> Played {
        let leads = |store: &&StoreFrame| store.role == Role::Leader && store.life == Life::Up;
        let leaders = frame.stores.iter().filter(leads);
        let (inputs, actions): (Vec<RecordedInput>, _) = self.actions.iter().cloned().unzip();
        let injects = |one: &RecordedInput| {
            matches!(
                one.input,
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
