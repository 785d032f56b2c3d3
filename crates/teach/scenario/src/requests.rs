//! Handles requests from an embed's host page: script lines, and a goal for the reader.
//!
//! The input comes from another site, so lines are validated as strictly as in a file and the
//! number of pending lines is limited.

use protocol::{
    AskId, FromConductor,
    lesson::{FromLesson, GoalResult},
};
use types::{frame::Frame, id::StoreId, time::VirtualTime};

use crate::{Goal, Line, Progress, condition::limit_us};

/// Maximum number of pending lines.
const WAITING_MAX: usize = 20;

/// Pending requests from the host page.
#[derive(Debug, Default)]
pub struct Requests {
    frame: Option<Box<Frame>>,
    /// Lines received before the first frame.
    early: Vec<(AskId, String)>,
    waiting: Vec<Waiting>,
    goal: Option<Goal>,
    /// Whether the goal's stores have been checked against a frame.
    is_goal_checked: bool,
}

/// A line that is waiting for a condition or for time to pass.
#[derive(Debug)]
struct Waiting {
    ask: AskId,
    line: Line,
    since: VirtualTime,
    progress: Progress,
}

impl Requests {
    /// Handles a script line from the host page.
    pub fn line(&mut self, ask: AskId, line: String) -> Vec<FromLesson> {
        if self.frame.is_none() && self.early.len() < WAITING_MAX {
            self.early.push((ask, line));
            return Vec::new();
        }
        let result = match (Line::try_from(line), &self.frame) {
            (Err(error), _) => Err(error.to_string()),
            (Ok(_), None) => Err("the cluster is not responding".to_owned()),
            (Ok(Line::Do(instruction)), Some(frame)) => match instruction.actions(frame) {
                none if none.is_empty() => {
                    Err("the instruction has no target right now".to_owned())
                }
                actions => Ok(actions),
            },
            (Ok(_), _) if self.waiting.len() == WAITING_MAX => {
                Err("too many lines are queued".to_owned())
            }
            (Ok(line), Some(frame)) => {
                if let Some(store) = missing(&line.stores(), frame) {
                    let result = Err(format!("there is no {store}"));
                    return vec![FromLesson::Line { ask, result }];
                }
                self.waiting.push(Waiting {
                    ask,
                    line,
                    since: frame.now,
                    progress: Progress::default(),
                });
                // The condition may already hold.
                return self.look();
            }
        };
        vec![FromLesson::Line { ask, result }]
    }

    /// Sets the goal, replacing any previous one.
    pub fn goal(&mut self, text: &str) -> Vec<FromLesson> {
        match Goal::read(text) {
            Ok(goal) => {
                (self.goal, self.is_goal_checked) = (Some(goal), false);
                self.look()
            }
            Err(reason) => vec![FromLesson::Goal(GoalResult::Unreadable(reason))],
        }
    }

    /// Handles a message from the conductor to the page.
    pub fn on_message(&mut self, message: &FromConductor) -> Vec<FromLesson> {
        match message {
            FromConductor::Frame(frame) => {
                self.frame = Some(frame.clone());
                let early = std::mem::take(&mut self.early).into_iter();
                let mut answers: Vec<_> =
                    early.flat_map(|(ask, line)| self.line(ask, line)).collect();
                answers.extend(self.look());
                answers
            }
            FromConductor::Opened { .. } => {
                // The cluster was reset. Clear the goal so that the old cluster cannot satisfy it.
                // The page sets it again once the new cluster is prepared.
                (self.frame, self.goal) = (None, None);
                let waiting = self.waiting.drain(..);
                let refuse = |one: Waiting| one.answer(Err("the cluster was reset".to_owned()));
                waiting.map(refuse).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Evaluates the pending lines and the goal against the latest frame.
    fn look(&mut self) -> Vec<FromLesson> {
        let Some(frame) = &self.frame else {
            return Vec::new();
        };
        let mut answers = Vec::new();
        let mut waiting = std::mem::take(&mut self.waiting);
        waiting.retain_mut(|one| match one.look(frame) {
            Some(result) => {
                answers.push(one.answer(result));
                false
            }
            None => true,
        });
        self.waiting = waiting;
        let is_new = !std::mem::replace(&mut self.is_goal_checked, true);
        let goal = self.goal.as_ref().filter(|_| is_new);
        if let Some(store) = goal.and_then(|goal| missing(&goal.stores(), frame)) {
            // Keep the goal, because the reader may still add the store.
            let reason = format!("the goal names {store}, but there is no {store}");
            answers.push(FromLesson::Goal(GoalResult::Unreadable(reason)));
        }
        if let Some(result) = self.goal.as_mut().and_then(|goal| goal.look(frame)) {
            self.goal = None;
            answers.push(FromLesson::Goal(result));
        }
        answers
    }
}

/// Returns the first of `stores` that is not in the cluster.
fn missing(stores: &[StoreId], frame: &Frame) -> Option<StoreId> {
    let is_there = |store: &StoreId| {
        *store == StoreId::SCHEDULER || frame.stores.iter().any(|one| one.id == *store)
    };
    stores.iter().copied().find(|store| !is_there(store))
}

impl Waiting {
    /// Returns the line's result, or `None` if it is still pending in `frame`.
    fn look(&mut self, frame: &Frame) -> Option<Result<(), String>> {
        let passed = frame.now.since(self.since);
        match &self.line {
            Line::Wait(conditions) => {
                let holds = self.progress.have_held(conditions, frame);
                let is_late = passed > limit_us(conditions);
                let late = || Err(format!("timed out waiting for {:?}", self.line.text()));
                holds.then_some(Ok(())).or_else(|| is_late.then(late))
            }
            Line::Run(us) => (passed >= *us).then_some(Ok(())),
            Line::Do(_) => Some(Ok(())),
        }
    }

    fn answer(&self, result: Result<(), String>) -> FromLesson {
        let result = result.map(|()| Vec::new());
        FromLesson::Line {
            ask: self.ask,
            result,
        }
    }
}

#[cfg(test)]
mod tests {
    use cluster::RuleRegistries;
    use types::{action::Action, settings::Settings};

    use super::*;
    use crate::Run;

    /// Creates a leaderless three-store cluster and a `Requests` that has seen its first frame.
    fn open() -> (Run, Requests) {
        let settings = Settings {
            stores: 3,
            election_ticks: 1_000,
            ..Settings::default()
        };
        let mut run = Run::new(settings, RuleRegistries::default());
        let mut requests = Requests::default();
        assert_eq!(look(&mut run, &mut requests), []);
        (run, requests)
    }

    fn look(run: &mut Run, requests: &mut Requests) -> Vec<FromLesson> {
        requests.on_message(&FromConductor::Frame(Box::new(run.frame())))
    }

    fn carry_out(run: &mut Run, line: &str) {
        let line = Line::try_from(line.to_owned()).expect("a line");
        run.carry_out(&line).expect("it is possible");
    }

    fn refusal(answers: &[FromLesson]) -> &str {
        match answers {
            [
                FromLesson::Line {
                    result: Err(reason),
                    ..
                },
            ] => reason,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn instruction_resolves_to_user_actions() {
        let (_, mut requests) = open();
        let store = StoreId::new(2);
        let result = Ok(vec![Action::Crash { store }]);
        let answer = requests.line(7, "crash S2".to_owned());
        assert_eq!(answer, [FromLesson::Line { ask: 7, result }]);
    }

    #[test]
    fn line_is_queued_until_first_frame() {
        let (mut run, _) = open();
        let mut requests = Requests::default();
        assert_eq!(requests.line(7, "crash S2".to_owned()), []);
        assert_eq!(look(&mut run, &mut requests).len(), 1);
    }

    #[test]
    fn malformed_lines_are_rejected_with_reason() {
        let (_, mut requests) = open();
        for line in [
            "",
            "\0",
            "crash",
            "crash S2; wipe S1",
            "crash S99999999999999999999",
            "<script>alert(1)</script>",
            "run 9007199254740991 s",
            "leads(",
            "put = 1",
            "drop S1 -> S2",
            &"(".repeat(10_000),
        ] {
            assert!(!refusal(&requests.line(1, line.to_owned())).is_empty());
        }
    }

    #[test]
    fn pending_conditions_are_limited_and_resolve_when_true() {
        let (mut run, mut requests) = open();
        for ask in 0..20 {
            assert_eq!(requests.line(ask, "leads(S1)".to_owned()), []);
        }
        let more = requests.line(20, "leads(S1)".to_owned());
        assert!(refusal(&more).contains("too many"));
        carry_out(&mut run, "campaign S1");
        carry_out(&mut run, "leads(S1)");
        assert_eq!(look(&mut run, &mut requests).len(), 20);
        let (ask, result) = (21, Ok(Vec::new()));
        let held = requests.line(ask, "leads(S1)".to_owned());
        assert_eq!(held, [FromLesson::Line { ask, result }]);
    }

    #[test]
    fn condition_fails_after_timeout() {
        let (mut run, mut requests) = open();
        let waits = requests.line(1, "leads(S1) within 300 ms".to_owned());
        assert_eq!(waits, []);
        carry_out(&mut run, "run 301 ms");
        let late = look(&mut run, &mut requests);
        assert!(refusal(&late).contains("timed out waiting"));
    }

    #[test]
    fn unknown_store_is_reported_immediately() {
        for goal in ["leads(S7)", "leads(S1); always up(S1 S7)"] {
            let (mut run, _) = open();
            let mut requests = Requests::default();
            let mut told = requests.goal(goal);
            told.extend(look(&mut run, &mut requests));
            told.extend(look(&mut run, &mut requests));
            assert!(
                matches!(&told[..], [FromLesson::Goal(GoalResult::Unreadable(why))]
                    if why.contains("S7")),
                "{goal}: {told:?}"
            );
        }
        let (_, mut requests) = open();
        let waits = requests.line(1, "leads(S7)".to_owned());
        assert!(refusal(&waits).contains("S7"));
    }

    #[test]
    fn goal_reports_reached_or_missed_once() {
        const GOAL: &str = "leads(S3); always up(S1 S2 S3)";
        for (line, result) in [
            ("campaign S3", GoalResult::Reached),
            ("crash S1", GoalResult::Missed),
        ] {
            let (mut run, mut requests) = open();
            assert_eq!(requests.goal(GOAL), []);
            carry_out(&mut run, "up(S1 S2 S3)");
            assert_eq!(look(&mut run, &mut requests), []);
            carry_out(&mut run, line);
            carry_out(&mut run, "run 200 ms");
            assert_eq!(look(&mut run, &mut requests), [FromLesson::Goal(result)]);
            assert_eq!(look(&mut run, &mut requests), []);
        }
    }

    #[test]
    fn old_cluster_cannot_reach_goal_after_reset() {
        let (mut run, mut requests) = open();
        carry_out(&mut run, "campaign S3");
        carry_out(&mut run, "leads(S3)");
        assert_eq!(look(&mut run, &mut requests), []);
        let opened = FromConductor::Opened {
            cluster: "embed".to_owned().try_into().expect("a name"),
            resumed: false,
            disks: protocol::DiskKind::Simulated,
        };
        assert_eq!(requests.on_message(&opened), []);
        assert_eq!(requests.goal("leads(S3)"), []);
    }

    #[test]
    fn invalid_goal_is_rejected() {
        let many = "leads(S1);".repeat(30);
        for text in [
            "",
            "always up(S1)",
            "crash S1",
            "leads(S1);;",
            many.as_str(),
        ] {
            let results = Requests::default().goal(text);
            let [FromLesson::Goal(GoalResult::Unreadable(reason))] = &results[..] else {
                panic!("{text:?}: {results:?}");
            };
            assert!(!reason.is_empty());
        }
    }
}
