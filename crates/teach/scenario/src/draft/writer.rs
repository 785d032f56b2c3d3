//! Searches for the lines that lead from each stage to the next.

use frames::{Frame, OperationState, ProcessStatus, action::Action};
use teach_types::script::{DraftStage, NoScript};
use types::{
    id::StoreId,
    raft::{Role, Term},
    time::US_PER_MS,
};

use super::{
    picture::{Uncertain, condition, differences, new_results},
    story::{Chapter, Election},
    trial::Trial,
    ways::{self, REST_MS},
};
use crate::Line;

/// How much longer than in the user's run a trial waits for a condition.
const PATIENCE_MS: u64 = 1_000;
/// Bounds the backtracking, which is otherwise exponential in the number of hasty actions.
const VISITS_PER_CHAPTER: usize = 6;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    /// The script starts every election, and waits for conditions.
    Decided,
    /// Likewise, but stores also time out by themselves, which is how they notice a silent peer.
    Guided,
    /// The script repeats the times of the user's run, and only asserts conditions.
    Timed,
}

#[derive(Clone)]
pub(super) struct Writer {
    trial: Trial,
    style: Style,
    /// The latest stage.
    previous: Box<Frame>,
    /// What the user has done since then.
    actions: Vec<Action>,
}

impl Writer {
    pub(super) fn new(mut trial: Trial, style: Style) -> Self {
        Self { previous: Box::new(trial.frame()), trial, style, actions: Vec::new() }
    }

    /// Returns the stages, and whether the rehearsals have reached them too.
    pub(super) fn write(
        mut self,
        chapters: &[Chapter],
    ) -> Result<(Vec<DraftStage>, bool), NoScript> {
        let mut stages = Vec::new();
        // What precedes a stage at rest has no bearing on the way to the next one.
        for group in chapters.split_inclusive(ways::is_at_rest) {
            if self.style != Style::Timed && self.reach(group, &mut stages) {
                continue;
            }
            for chapter in group {
                let alone = std::slice::from_ref(chapter);
                if self.style == Style::Timed || !self.reach(alone, &mut stages) {
                    stages.push(self.let_time_pass(chapter)?);
                }
            }
        }
        Ok((stages, self.trial.is_rehearsed()))
    }

    /// Adds the stages of `chapters`, if conditions can reproduce them.
    fn reach(&mut self, chapters: &[Chapter], stages: &mut Vec<DraftStage>) -> bool {
        let search =
            |writer: &Self| writer.search(chapters, &mut (VISITS_PER_CHAPTER * chapters.len()));
        let mut found = search(self);
        while found.is_none() && self.trial.is_rehearsed() {
            self.trial.rehearse_less();
            found = search(self);
        }
        let Some((writer, reached)) = found else {
            return false;
        };
        *self = writer;
        stages.extend(reached);
        true
    }

    fn search(&self, chapters: &[Chapter], visits: &mut usize) -> Option<(Self, Vec<DraftStage>)> {
        let Some((chapter, rest)) = chapters.split_first() else {
            return Some((self.clone(), Vec::new()));
        };
        *visits = visits.checked_sub(1).filter(|_| !self.trial.is_exhausted())?;
        let mut starts = Vec::new();
        for actions in ways::to_act(chapter) {
            let Ok(mut start) = self.act(chapter, actions) else { continue };
            start.hold_elections(chapter);
            let wait = start.condition(chapter, &chapter.end);
            for lines in ways::to_stage(chapter, &wait) {
                let Some(trial) = start.try_stage(lines, &wait, &chapter.end) else { continue };
                let mut next = start.with(trial);
                let stage = next.end_stage(chapter);
                if let Some((end, mut stages)) = next.search(rest, visits) {
                    stages.insert(0, stage);
                    return Some((end, stages));
                }
                if *visits == 0 || self.trial.is_exhausted() {
                    return None;
                }
            }
            starts.push(start);
        }
        if rest.is_empty() || chapter.actions.is_empty() {
            return None;
        }
        // The next action has interrupted this one, so the two can share a stage.
        let start = starts.first()?;
        ways::past_stage(chapter)
            .iter()
            .find_map(|lines| start.with(start.trial.then(lines, None)?).search(rest, visits))
    }

    /// Continues with `lines`, if they lead to the picture `seen`, whose condition is `wait`.
    fn try_stage(&self, mut lines: Vec<String>, wait: &str, seen: &Frame) -> Option<Trial> {
        let mut trial = self.trial.then(&lines, Some(seen))?;
        // A request that the user saw open may have ended, and the caption then says so.
        let results = new_results(seen, &trial.frame());
        if results.is_empty() {
            return Some(trial);
        }
        *lines.iter_mut().rfind(|line| line.ends_with(wait))? +=
            &format!(" and {}", results.join(" and "));
        self.trial.then(&lines, Some(seen))
    }

    /// Ends the chapter wherever the time takes it, which may differ from what the user saw.
    fn let_time_pass(&mut self, chapter: &Chapter) -> Result<DraftStage, NoScript> {
        *self = self.act(chapter, ways::as_performed(chapter))?;
        let pause_us = if self.style == Style::Timed {
            chapter.end.now.since(self.trial.frame().now)
        } else {
            self.hold_elections(chapter);
            chapter.settled.since(chapter.start) + REST_MS * US_PER_MS
        };
        if pause_us > 0 {
            self.require(Line::Run(pause_us).text())?;
        }
        let frame = self.trial.frame();
        self.require(self.condition(chapter, &frame))?;
        Ok(self.end_stage(chapter))
    }

    fn act(&self, chapter: &Chapter, lines: Vec<String>) -> Result<Self, NoScript> {
        let mut next = self.clone();
        next.trial.timeout_ms = chapter.settled.since(chapter.start) / US_PER_MS + PATIENCE_MS;
        // The script skips the user's pauses, so a request may still have to time out.
        let is_lost =
            |state: &_| !matches!(state, OperationState::Open | OperationState::Done { .. });
        if chapter.end.operations.iter().any(|operation| is_lost(&operation.state)) {
            next.trial.timeout_ms += chapter.end.settings.client_timeout_ms;
        }
        next.actions.extend(chapter.actions.iter().map(|(action, _)| action.clone()));
        lines.into_iter().try_for_each(|line| next.require(line))?;
        Ok(next)
    }

    fn condition(&self, chapter: &Chapter, frame: &Frame) -> String {
        let is_orderly = self.style == Style::Decided && self.actions.len() <= 1;
        let uncertain = if is_orderly { Uncertain::Nothing } else { Uncertain::Data };
        // That the replicas of a new cluster have started is not worth stating.
        let is_start = self.previous.now.get() == 0 && self.actions.is_empty();
        let previous = if is_start { frame } else { &self.previous };
        condition(previous, frame, uncertain.max(chapter.uncertain))
    }

    fn end_stage(&mut self, chapter: &Chapter) -> DraftStage {
        let (lines, frame) = self.trial.end_stage();
        let differences = differences(&chapter.end, &frame);
        // The condition describes what the user saw, in which a request may still be open.
        self.previous.as_mut().clone_from(if differences.is_empty() {
            &chapter.end
        } else {
            &frame
        });
        let actions = std::mem::take(&mut self.actions);
        DraftStage { at: chapter.end.now, actions, lines, frame, differences }
    }

    fn hold_elections(&mut self, chapter: &Chapter) {
        for election in &chapter.elections {
            self.elect(*election, chapter.actions.is_empty());
        }
        let candidates = chapter.end.stores.iter().filter(|store| store.role == Role::Candidate);
        let is_decided = self.style == Style::Decided;
        for store in candidates.filter(|store| is_decided && store.status == ProcessStatus::Up) {
            if let Some(line) = self.campaign(store.id, store.term) {
                self.attempt(&[line]);
            }
        }
    }

    /// An election may follow from an action, such as a transfer. Otherwise the script starts it.
    fn elect(&mut self, Election { region, winner, term }: Election, is_spontaneous: bool) {
        let (wait, campaign, later) = if region == self.trial.frame().region.id {
            let later = format!("campaign {winner} for term {}", term.get());
            (format!("leads({winner}, term = {})", term.get()), self.campaign(winner, term), later)
        } else {
            let campaign = format!("campaign {winner} in {region}");
            (format!("leader({region}) = {winner}"), Some(campaign.clone()), campaign)
        };
        let mut ways = Vec::new();
        if let Some(campaign) = campaign {
            ways.push(vec![campaign, wait.clone()]);
            // The winner may first have to start, to step down, or to learn of its region.
            ways.push(vec![format!("run {REST_MS} ms"), later, wait.clone()]);
        }
        // A store that wins by its own timeout might lose with another engine.
        let is_by_chance = self.style == Style::Guided && is_spontaneous;
        ways.insert(if is_by_chance { ways.len() } else { 0 }, vec![wait]);
        let _ = ways.iter().any(|lines| self.attempt(lines));
    }

    /// The line that makes `store` a candidate in `term`, unless it has reached that term.
    fn campaign(&mut self, store: StoreId, term: Term) -> Option<String> {
        let current = self.trial.frame().stores.into_iter().find(|own| own.id == store)?;
        match term.get().checked_sub(current.term.get())? {
            0 => None,
            // The first term is known only once the store has started.
            _ if current.status == ProcessStatus::Starting => Some(format!("campaign {store}")),
            1 => Some(format!("campaign {store}")),
            _ => Some(format!("campaign {store} for term {}", term.get())),
        }
    }

    /// Adds `lines` if they succeed.
    fn attempt(&mut self, lines: &[String]) -> bool {
        self.trial.then(lines, None).map(|trial| self.trial = trial).is_some()
    }

    fn require(&mut self, line: String) -> Result<(), NoScript> {
        if self.attempt(std::slice::from_ref(&line)) { Ok(()) } else { Err(NoScript::Fails(line)) }
    }

    fn with(&self, trial: Trial) -> Self {
        Self {
            trial,
            style: self.style,
            previous: self.previous.clone(),
            actions: self.actions.clone(),
        }
    }
}
