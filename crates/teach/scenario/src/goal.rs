//! What the reader of an exercise should reach: `leads(S3) or leads(S4); always up(S1 S2)`.

use protocol::lesson::GoalResult;
use types::{frame::Frame, id::StoreId, time::VirtualTime};

use crate::{Condition, Progress};

/// A goal has at most this many conditions.
const CONDITIONS_MAX: usize = 20;
/// Before a condition that must always hold.
const ALWAYS: &str = "always ";

/// A goal, and how far one run has come.
#[derive(Debug, Clone, Default)]
pub struct Goal {
    /// These must hold together at the end.
    reached: Vec<Condition>,
    progress: Progress,
    /// These must hold all the time, from their first time on.
    always: Vec<Always>,
}

/// A condition that must not break.
#[derive(Debug, Clone)]
struct Always {
    condition: Condition,
    /// Whether it has held. While a cluster starts, no store is up yet.
    has_held: bool,
}

impl Goal {
    /// Reads conditions with semicolons between them.
    ///
    /// # Errors
    ///
    /// What is wrong with the first unreadable condition.
    pub fn read(text: &str) -> Result<Self, String> {
        let mut goal = Self::default();
        let parts: Vec<&str> = text.split(';').collect();
        if parts.len() > CONDITIONS_MAX {
            return Err(format!("a goal has at most {CONDITIONS_MAX} conditions"));
        }
        for part in parts {
            let part = part.trim();
            let read = |text: &str| {
                let condition = Condition::try_from(text.trim().to_owned());
                condition.map_err(|error| error.to_string())
            };
            match part.strip_prefix(ALWAYS) {
                Some(rest) => goal.always.push(Always {
                    condition: read(rest)?,
                    has_held: false,
                }),
                None => goal.reached.push(read(part)?),
            }
        }
        if goal.reached.is_empty() {
            return Err("a goal needs a condition without `always`".to_owned());
        }
        Ok(goal)
    }

    /// The stores that it names.
    #[must_use]
    pub fn stores(&self) -> Vec<StoreId> {
        let always = self.always.iter().map(|always| &always.condition);
        let all = self.reached.iter().chain(always);
        all.flat_map(Condition::stores).collect()
    }

    /// Looks at the next frame of a run. Returns nothing while the goal is open.
    pub fn look(&mut self, frame: &Frame) -> Option<GoalResult> {
        for one in &mut self.always {
            let holds = one.condition.holds(frame);
            if one.has_held && !holds {
                return Some(GoalResult::Missed);
            }
            one.has_held |= holds;
        }
        let is_reached = self.progress.have_held(&self.reached, frame);
        let is_kept = self.always.iter().all(|always| always.has_held);
        (is_reached && is_kept).then_some(GoalResult::Reached)
    }

    /// The next instant after `now` at which time alone can bring the goal nearer.
    #[must_use]
    pub fn due_after(&self, now: VirtualTime) -> Option<VirtualTime> {
        self.progress.due_after(&self.reached, now)
    }

    /// The conditions with `always` that have held, and do not hold in this frame.
    #[must_use]
    pub fn broken(&self, frame: &Frame) -> Vec<String> {
        let always = self.always.iter();
        let broken = always.filter(|one| one.has_held && !one.condition.holds(frame));
        broken.map(|one| one.condition.text.clone()).collect()
    }

    /// The conditions that keep the goal open in this frame, which must be the newest one.
    pub fn missing(&mut self, frame: &Frame) -> Vec<String> {
        let holds = self.progress.observe(&self.reached, frame);
        let reached = self.reached.iter().zip(holds);
        let always = self.always.iter().map(|one| (&one.condition, one.has_held));
        let missing = reached.chain(always).filter(|(_, holds)| !holds);
        missing.map(|(one, _)| one.text.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use cluster::RuleRegistries;
    use types::settings::Settings;

    use super::*;
    use crate::{Line, Run};

    /// The first result of a goal, in three stores that elect nobody by themselves.
    fn result(goal: &str, lines: &[&str]) -> Option<GoalResult> {
        let settings = Settings {
            stores: 3,
            election_ticks: 1_000,
            ..Settings::default()
        };
        let mut run = Run::new(settings, RuleRegistries::default());
        let mut goal = Goal::read(goal).expect("a goal");
        lines.iter().find_map(|line| {
            let line = Line::try_from((*line).to_owned()).expect("a line");
            run.carry_out(&line).expect("it is possible");
            goal.look(&run.frame())
        })
    }

    #[test]
    fn one_of_several_conditions_is_enough() {
        let lines = ["run 100 ms", "campaign S2", "leads(S2)"];
        for (goal, is_reached) in [
            ("leads(S1) or leads(S2)", true),
            ("leads(S1) or down(S2)", false),
            ("down(S1) or leads(S2) and up(S3)", true),
            ("leads(S2) or down(S1) and down(S3)", true),
            ("leads(S2) or down(S1); down(S3)", false),
            ("op(tea or milk) = done or leads(S2)", true),
        ] {
            let wanted = is_reached.then_some(GoalResult::Reached);
            assert_eq!(result(goal, &lines), wanted, "{goal}");
        }
    }

    #[test]
    fn one_of_several_conditions_must_always_hold() {
        const GOAL: &str = "leads(S3); always up(S1) or up(S2)";
        let one = ["run 100 ms", "crash S1", "campaign S3", "leads(S3)"];
        assert_eq!(result(GOAL, &one), Some(GoalResult::Reached));
        let both = ["run 100 ms", "crash S1", "crash S2"];
        assert_eq!(result(GOAL, &both), Some(GoalResult::Missed));
    }

    #[test]
    fn a_condition_that_never_held_has_not_always_held() {
        let lines = ["run 100 ms", "campaign S3", "leads(S3)"];
        assert_eq!(result("leads(S3); always down(S1)", &lines), None);
    }

    #[test]
    fn a_word_without_a_condition_is_refused() {
        for text in ["leads(S1) or", "or leads(S1)", "whole or or whole"] {
            assert!(Goal::read(text).is_err(), "{text}");
        }
    }
}
