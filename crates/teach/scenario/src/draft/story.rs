//! Divides a run into chapters. One begins with each action, and with each change of leader that
//! no action has asked for.

use std::collections::BTreeMap;

use cluster::{
    Recording, RuleRegistries,
    replay::{Goal, Playback},
};
use frames::{Frame, OperationState, action::Action, permission::Permission};
use teach_types::script::{MAX_DRAFT_ACTIONS, MAX_SCRIPT_EVENTS, MAX_SCRIPT_US, NoScript};
use types::{
    id::{RegionId, StoreId},
    raft::Term,
    settings::Settings,
    sorted::SortedMap,
    time::{US_PER_MS, VirtualTime},
};

use super::picture::{Uncertain, differences};
use crate::{Line, action_to_line};

/// The time between two frames that are searched for elections, unless the run is very long.
const SAMPLE_US: u64 = 20 * US_PER_MS;
const MAX_SAMPLES: u64 = 10_000;
const MAX_SHORT_CHAPTERS: usize = 30;
/// How long a picture must stay the same before an election to be a stage of its own.
const PAUSE_US: u64 = 200 * US_PER_MS;

pub(super) struct Story {
    pub(super) settings: Settings,
    pub(super) chapters: Vec<Chapter>,
    /// Whether there is time to run its script several times over.
    pub(super) is_short: bool,
    pub(super) has_workload: bool,
}

/// The way to one stage.
pub(super) struct Chapter {
    pub(super) start: VirtualTime,
    /// What the user did at `start`, and the line for it.
    pub(super) actions: Vec<(Action, String)>,
    pub(super) elections: Vec<Election>,
    /// The time since which the picture has been that of `end`.
    pub(super) settled: VirtualTime,
    pub(super) end: Frame,
    pub(super) uncertain: Uncertain,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Election {
    pub(super) region: RegionId,
    pub(super) winner: StoreId,
    pub(super) term: Term,
}

struct Reader {
    playback: Playback,
    sample_us: u64,
    /// The latest election of each region.
    elected: SortedMap<RegionId, Election>,
    chapters: Vec<Chapter>,
}

impl Story {
    pub(super) fn read(recording: Recording, registries: RuleRegistries) -> Result<Self, NoScript> {
        let (settings, events) = match &recording.segments[..] {
            [only] if only.segment == 1 && only.saved.now == VirtualTime::ZERO => {
                (only.saved.settings, only.end.seq)
            }
            _ => return Err(NoScript::SavedData),
        };
        let playback = Playback::new(recording, registries);
        let (_, end) = playback.span();
        let actions = playback.actions();
        if end.get() > MAX_SCRIPT_US
            || events > MAX_SCRIPT_EVENTS
            || actions.len() > MAX_DRAFT_ACTIONS
        {
            return Err(NoScript::TooLong);
        }
        let mut moments = BTreeMap::from([(VirtualTime::ZERO, Vec::new())]);
        for timed in actions {
            moments.entry(timed.at).or_default().push(timed.action);
        }
        // A stage ends just before the next action, so it shows the result that the user saw.
        let ends: Vec<_> = moments.keys().skip(1).map(|at| at.prev()).chain([end]).collect();
        let sample_us = SAMPLE_US.max(end.get() / MAX_SAMPLES);
        let mut reader =
            Reader { playback, sample_us, elected: SortedMap::new(), chapters: Vec::new() };
        for ((start, actions), end) in moments.into_iter().zip(ends) {
            reader.read(start, actions, end)?;
        }
        let has_workload = reader
            .chapters
            .iter()
            .flat_map(|chapter| &chapter.actions)
            .any(|(action, _)| matches!(action, Action::Workload(_)));
        let is_short = reader.chapters.len() <= MAX_SHORT_CHAPTERS;
        Ok(Self { settings, chapters: reader.chapters, is_short, has_workload })
    }
}

impl Reader {
    /// Adds the chapters from the `actions` at `start` until `end`.
    fn read(
        &mut self,
        start: VirtualTime,
        actions: Vec<Action>,
        end: VirtualTime,
    ) -> Result<(), NoScript> {
        let first = self.frame_at(start)?;
        let before = self.chapters.last().map_or(&first, |previous| &previous.end);
        let actions: Vec<_> = actions
            .into_iter()
            .map(|action| with_line(action, before))
            .collect::<Result<_, _>>()?;
        let asks_for_leader = |(action, _): &(Action, String)| {
            matches!(action.permission(), Permission::Campaign | Permission::Transfer)
        };
        let mut expects_leader = self.chapters.is_empty() || actions.iter().any(asks_for_leader);
        let earlier = self.chapters.last().map(|previous| previous.uncertain);
        let caused = actions.iter().map(|(action, _)| uncertain_after(action, before));
        let uncertain = caused.chain(earlier).max().unwrap_or(Uncertain::Nothing);
        let mut chapter = Chapter {
            start,
            actions,
            elections: Vec::new(),
            settled: start,
            end: first,
            uncertain,
        };
        // The last moment before the terms began to rise.
        let mut calm = (chapter.end.clone(), start);
        while chapter.end.now < end {
            let frame = self.frame_at(chapter.end.now.plus(self.sample_us).min(end))?;
            let won = self.new_elections(&frame);
            let has_new_leader = won.iter().any(|election| election.region == frame.region.id);
            // An election that follows the action without a pause is a part of its result.
            let has_paused = calm.0.now.since(calm.1) >= PAUSE_US;
            if has_new_leader && !std::mem::take(&mut expects_leader) && has_paused {
                let (end, settled) = calm.clone();
                let next = Chapter {
                    start: end.now,
                    actions: Vec::new(),
                    elections: Vec::new(),
                    settled: end.now,
                    end: chapter.end.clone(),
                    uncertain,
                };
                self.chapters.push(Chapter {
                    settled,
                    end,
                    ..std::mem::replace(&mut chapter, next)
                });
            }
            chapter.elections.extend(won);
            if !differences(&frame, &chapter.end).is_empty() {
                chapter.settled = frame.now;
            }
            if has_new_leader || highest_term(&frame) == highest_term(&calm.0) {
                calm = (frame.clone(), chapter.settled);
            }
            chapter.end = frame;
        }
        self.chapters.push(chapter);
        Ok(())
    }

    fn frame_at(&mut self, at: VirtualTime) -> Result<Frame, NoScript> {
        let unreadable = || NoScript::Fails(Line::Run(at.get()).text());
        self.playback.seek(Goal::Time(at)).map_err(|_| unreadable())?;
        self.playback.frame(None).filter(|frame| frame.now == at).ok_or_else(unreadable)
    }

    fn new_elections(&mut self, frame: &Frame) -> Vec<Election> {
        let current = frame.regions.iter().filter_map(|found| {
            Some(Election { region: found.region.id, winner: found.leader?, term: found.term })
        });
        current
            .filter(|election| {
                let latest = self.elected.get(&election.region);
                let is_new = latest.is_none_or(|latest| latest.term < election.term);
                if is_new {
                    self.elected.insert(election.region, *election);
                }
                is_new
            })
            .collect()
    }
}

fn uncertain_after(action: &Action, before: &Frame) -> Uncertain {
    let is_busy = before.operations.iter().any(|open| open.state == OperationState::Open);
    match action.permission() {
        Permission::Regions | Permission::Settings | Permission::Stores => Uncertain::Regions,
        // Regions also split by themselves.
        _ if before.regions.len() > 1 => Uncertain::Regions,
        Permission::Client if is_busy => Uncertain::Data,
        _ => Uncertain::Nothing,
    }
}

fn highest_term(frame: &Frame) -> Option<Term> {
    frame.stores.iter().map(|store| store.term).max()
}

/// Finds the line that performs exactly `action` in `frame`.
fn with_line(action: Action, frame: &Frame) -> Result<(Action, String), NoScript> {
    let text = action_to_line(&action, frame);
    match Line::try_from(text.clone()) {
        Ok(Line::Do(line)) if line.actions(frame) == std::slice::from_ref(&action) => {
            Ok((action, text))
        }
        _ => Err(NoScript::NoInstruction(action)),
    }
}
