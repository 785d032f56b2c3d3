//! Writes the lines of a script while running them.

use cluster::RuleRegistries;
use frames::{Frame, ProcessStatus};
use teach_types::script::{DraftStage, MAX_SCRIPT_US, NoScript};
use types::{
    id::StoreId,
    raft::{Role, Term},
    settings::Settings,
    time::{US_PER_MS, VirtualTime},
};

use super::{
    picture::{condition, differences},
    story::{Chapter, Election},
};
use crate::{Line, Run};

/// How long a stage must hold if it was at rest for the user. Heartbeats and acknowledgments arrive
/// meanwhile, so that the next action does not race with them.
const REST_MS: u64 = 300;
/// How much longer than in the user's run a trial waits for a condition.
const PATIENCE_MS: u64 = 1_500;
/// A wait that takes longer than this gets a timeout of its own.
const LONG_WAIT_US: u64 = 5_000 * US_PER_MS;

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
    run: Run,
    style: Style,
    /// The lines of the current stage.
    lines: Vec<String>,
    /// How long a wait of the current stage is tried.
    timeout_ms: u64,
}

impl Writer {
    pub(super) fn new(settings: Settings, style: Style, registries: RuleRegistries) -> Self {
        let mut run = Run::new(settings, registries);
        run.limit();
        Self { run, style, lines: Vec::new(), timeout_ms: 0 }
    }

    pub(super) fn write(mut self, chapters: &[Chapter]) -> Result<Vec<DraftStage>, NoScript> {
        let mut stages = Vec::new();
        for chapter in chapters {
            self.write_chapter(chapter)?;
            let frame = self.run.frame();
            stages.push(DraftStage {
                at: chapter.end.now,
                actions: chapter.actions.iter().map(|(action, _)| action.clone()).collect(),
                lines: std::mem::take(&mut self.lines),
                differences: differences(&chapter.end, &frame),
                frame,
            });
            self.run.separate_stages();
        }
        Ok(stages)
    }

    fn write_chapter(&mut self, chapter: &Chapter) -> Result<(), NoScript> {
        let previous = self.run.frame();
        let busy_us = chapter.settled.since(chapter.start);
        self.timeout_ms = busy_us / US_PER_MS + PATIENCE_MS;
        for (_, line) in &chapter.actions {
            self.require(line)?;
        }
        if self.style != Style::Timed && self.reach(chapter, &previous) {
            return Ok(());
        }
        let pause_us = match self.style {
            Style::Decided | Style::Guided => busy_us + REST_MS * US_PER_MS,
            Style::Timed => chapter.end.now.since(previous.now),
        };
        if pause_us > 0 {
            self.require(&Line::Run(pause_us).text())?;
        }
        let frame = self.run.frame();
        self.require(&condition(None, &frame))
    }

    /// Adds the elections and the wait that lead to the chapter's stage, if there is such a wait.
    fn reach(&mut self, chapter: &Chapter, previous: &Frame) -> bool {
        for election in &chapter.elections {
            self.elect(*election, chapter.actions.is_empty());
        }
        let candidates = chapter.end.stores.iter().filter(|store| store.role == Role::Candidate);
        let is_decided = self.style == Style::Decided;
        for store in candidates.filter(|store| is_decided && store.status == ProcessStatus::Up) {
            if let Some(line) = self.campaign(store.id, store.term) {
                self.attempt(&[line], |_| true);
            }
        }
        // That the replicas of a new cluster have started is not worth stating.
        let is_start = chapter.start == VirtualTime::ZERO && chapter.actions.is_empty();
        let previous = if is_start { &chapter.end } else { previous };
        let at_rest = format!("for {REST_MS} ms: {}", condition(Some(previous), &chapter.end));
        // While messages are in flight, anything may happen a little earlier or later.
        let reached = condition(None, &chapter.end);
        // The script skips the user's pauses, so a request may still have to time out.
        self.timeout_ms += chapter.end.settings.client_timeout_ms;
        let was_at_rest = chapter.end.now.since(chapter.settled) >= REST_MS * US_PER_MS;
        let waits = if was_at_rest { [at_rest, reached] } else { [reached, at_rest] };
        let is_same = |frame: &Frame| differences(&chapter.end, frame).is_empty();
        waits.into_iter().any(|wait| self.attempt(&[wait], is_same))
    }

    /// An election may follow from an action, such as a transfer. Otherwise the script starts it.
    fn elect(&mut self, Election { region, winner, term }: Election, is_spontaneous: bool) {
        let (wait, campaign) = if region == self.run.frame().region.id {
            (format!("leads({winner}, term = {})", term.get()), self.campaign(winner, term))
        } else {
            (format!("leader({region}) = {winner}"), Some(format!("campaign {winner} in {region}")))
        };
        // A store that wins by its own timeout might lose with another engine.
        let is_by_chance = self.style == Style::Guided && is_spontaneous;
        let mut ways = vec![vec![wait.clone()]];
        if let Some(campaign) = campaign {
            ways.insert(usize::from(!is_by_chance), vec![campaign.clone(), wait.clone()]);
            // The winner may first have to step down, or to learn of its region.
            ways.push(vec![format!("run {REST_MS} ms"), campaign, wait]);
        }
        let _ = ways.iter().any(|lines| self.attempt(lines, |_| true));
    }

    /// The line that makes `store` a candidate in `term`, unless it has reached that term.
    fn campaign(&mut self, store: StoreId, term: Term) -> Option<String> {
        let current = self.run.frame().stores.into_iter().find(|own| own.id == store)?.term;
        match term.get().checked_sub(current.get())? {
            0 => None,
            1 => Some(format!("campaign {store}")),
            _ => Some(format!("campaign {store} for term {}", term.get())),
        }
    }

    /// Adds `lines` if they succeed and lead to a frame that is `accepted`.
    fn attempt(&mut self, lines: &[String], accepted: impl Fn(&Frame) -> bool) -> bool {
        let mut trial = self.clone();
        let works =
            lines.iter().all(|line| trial.require(line).is_ok()) && accepted(&trial.run.frame());
        if works {
            *self = trial;
        }
        works
    }

    fn require(&mut self, text: &str) -> Result<(), NoScript> {
        let fails = || NoScript::Fails(text.to_owned());
        let mut line = Line::try_from(text.to_owned()).map_err(|_| fails())?;
        let Line::Wait(conditions) = &mut line else {
            self.lines.push(text.to_owned());
            return self.run.execute(&line).map_err(|_| fails());
        };
        for condition in conditions {
            condition.timeout_ms = self.timeout_ms;
        }
        let start = self.run.sim_mut().conductor().now();
        self.run.execute(&line).map_err(|_| fails())?;
        let waited_us = self.run.sim_mut().conductor().now().since(start);
        self.lines.push(if waited_us > LONG_WAIT_US {
            format!("{text} within {} s", (2 * waited_us).min(MAX_SCRIPT_US) / 1_000_000)
        } else {
            text.to_owned()
        });
        Ok(())
    }
}
