//! Handles requests from a page that embeds the playground: script lines to run, and a goal for the
//! reader.
//!
//! The input comes from another site, so lines are validated as strictly as in a file and the
//! number of pending lines is limited.

use protocol::{
    FromConductor, RequestId,
    lesson::{FromLesson, GoalResult},
};
use types::{frame::Frame, id::StoreId};

use crate::{Goal, Line, Script, ScriptStep};

/// Maximum number of pending lines.
const MAX_PENDING_LINES: usize = 20;

/// Pending requests from the host page.
#[derive(Debug, Default)]
pub struct Requests {
    frame: Option<Box<Frame>>,
    /// Lines received before the first frame.
    early: Vec<(RequestId, String)>,
    /// Lines that are waiting for a condition or for time to pass, each as a one-line script.
    waiting: Vec<(RequestId, Script)>,
    goal: Option<Goal>,
    /// Whether the stores that the goal refers to have been checked for existence.
    is_goal_checked: bool,
}

impl Requests {
    /// Handles a script line from the host page.
    pub fn submit_line(&mut self, id: RequestId, line: String) -> Vec<FromLesson> {
        if self.frame.is_none() && self.early.len() < MAX_PENDING_LINES {
            self.early.push((id, line));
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
            (Ok(_), _) if self.waiting.len() == MAX_PENDING_LINES => {
                Err("too many lines are queued".to_owned())
            }
            (Ok(line), Some(frame)) => {
                if let Some(store) = find_unknown_store(&line.stores(), frame) {
                    let result = Err(format!("there is no {store}"));
                    return vec![FromLesson::Line { id, result }];
                }
                self.waiting.push((id, Script::new([line].into())));
                // The condition may already hold.
                return self.evaluate();
            }
        };
        vec![FromLesson::Line { id, result }]
    }

    /// Sets the goal, replacing any previous one.
    pub fn set_goal(&mut self, text: &str) -> Vec<FromLesson> {
        match Goal::read(text) {
            Ok(goal) => {
                (self.goal, self.is_goal_checked) = (Some(goal), false);
                self.evaluate()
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
                    early.flat_map(|(id, line)| self.submit_line(id, line)).collect();
                answers.extend(self.evaluate());
                answers
            }
            FromConductor::Opened { .. } => {
                // The cluster was reset. Clear the goal so that the old cluster cannot satisfy it.
                // The page sets it again once the new cluster is prepared.
                (self.frame, self.goal) = (None, None);
                let reject = |(id, _)| {
                    let result = Err("the cluster was reset".to_owned());
                    FromLesson::Line { id, result }
                };
                self.waiting.drain(..).map(reject).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Evaluates the pending lines and the goal against the latest frame.
    fn evaluate(&mut self) -> Vec<FromLesson> {
        let Some(frame) = &self.frame else {
            return Vec::new();
        };
        let mut answers = Vec::new();
        self.waiting.retain_mut(|(id, script)| {
            let result = match script.next(frame) {
                Ok(ScriptStep::Advance(_)) => return true,
                end => end.map(|_| Vec::new()),
            };
            answers.push(FromLesson::Line { id: *id, result });
            false
        });
        let is_new = !std::mem::replace(&mut self.is_goal_checked, true);
        let goal = self.goal.as_ref().filter(|_| is_new);
        if let Some(store) = goal.and_then(|goal| find_unknown_store(&goal.stores(), frame)) {
            // Keep the goal, because the reader may still add the store.
            let reason = format!("the goal names {store}, but there is no {store}");
            answers.push(FromLesson::Goal(GoalResult::Unreadable(reason)));
        }
        if let Some(result) = self.goal.as_mut().and_then(|goal| goal.evaluate(frame)) {
            self.goal = None;
            answers.push(FromLesson::Goal(result));
        }
        answers
    }
}

/// Returns the first of `stores` that is not in the cluster.
fn find_unknown_store(stores: &[StoreId], frame: &Frame) -> Option<StoreId> {
    let exists = |store: &StoreId| {
        *store == StoreId::SCHEDULER || frame.stores.iter().any(|known| known.id == *store)
    };
    stores.iter().copied().find(|store| !exists(store))
}

#[cfg(test)]
mod tests {
    use cluster::RuleRegistries;
    use types::{action::Action, settings::Settings};

    use super::*;
    use crate::Run;

    /// Creates a leaderless three-store cluster and a `Requests` that has seen its first frame.
    fn start_cluster() -> (Run, Requests) {
        let settings = Settings { stores: 3, election_ticks: 1_000, ..Settings::default() };
        let mut run = Run::new(settings, RuleRegistries::default());
        let mut requests = Requests::default();
        assert_eq!(deliver_frame(&mut run, &mut requests), []);
        (run, requests)
    }

    fn deliver_frame(run: &mut Run, requests: &mut Requests) -> Vec<FromLesson> {
        requests.on_message(&FromConductor::Frame(Box::new(run.frame())))
    }

    fn execute(run: &mut Run, line: &str) {
        let line = Line::try_from(line.to_owned()).expect("invalid line");
        run.execute(&line).expect("failed to execute");
    }

    fn expect_error_reason(answers: &[FromLesson]) -> &str {
        match answers {
            [FromLesson::Line { result: Err(reason), .. }] => reason,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn instruction_resolves_to_user_actions() {
        let (_, mut requests) = start_cluster();
        let store = StoreId::new(2);
        let result = Ok(vec![Action::Crash { store }]);
        let answer = requests.submit_line(7, "crash S2".to_owned());
        assert_eq!(answer, [FromLesson::Line { id: 7, result }]);
    }

    #[test]
    fn line_is_queued_until_first_frame() {
        let (mut run, _) = start_cluster();
        let mut requests = Requests::default();
        assert_eq!(requests.submit_line(7, "crash S2".to_owned()), []);
        assert_eq!(deliver_frame(&mut run, &mut requests).len(), 1);
    }

    #[test]
    fn malformed_lines_are_rejected_with_reason() {
        let (_, mut requests) = start_cluster();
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
            assert!(!expect_error_reason(&requests.submit_line(1, line.to_owned())).is_empty());
        }
    }

    #[test]
    fn pending_conditions_are_capped_and_complete_once_satisfied() {
        let (mut run, mut requests) = start_cluster();
        for id in 0..20 {
            assert_eq!(requests.submit_line(id, "leads(S1)".to_owned()), []);
        }
        let more = requests.submit_line(20, "leads(S1)".to_owned());
        assert!(expect_error_reason(&more).contains("too many"));
        execute(&mut run, "campaign S1");
        execute(&mut run, "leads(S1)");
        assert_eq!(deliver_frame(&mut run, &mut requests).len(), 20);
        let (id, result) = (21, Ok(Vec::new()));
        let held = requests.submit_line(id, "leads(S1)".to_owned());
        assert_eq!(held, [FromLesson::Line { id, result }]);
    }

    #[test]
    fn condition_fails_after_timeout() {
        let (mut run, mut requests) = start_cluster();
        let waits = requests.submit_line(1, "leads(S1) within 300 ms".to_owned());
        assert_eq!(waits, []);
        execute(&mut run, "run 301 ms");
        let late = deliver_frame(&mut run, &mut requests);
        assert!(expect_error_reason(&late).contains("timed out waiting"));
    }

    #[test]
    fn unknown_store_is_reported_immediately() {
        for goal in ["leads(S7)", "leads(S1); always up(S1 S7)"] {
            let (mut run, _) = start_cluster();
            let mut requests = Requests::default();
            let mut results = requests.set_goal(goal);
            results.extend(deliver_frame(&mut run, &mut requests));
            results.extend(deliver_frame(&mut run, &mut requests));
            assert!(
                matches!(&results[..], [FromLesson::Goal(GoalResult::Unreadable(why))]
                    if why.contains("S7")),
                "{goal}: {results:?}"
            );
        }
        let (_, mut requests) = start_cluster();
        let waits = requests.submit_line(1, "leads(S7)".to_owned());
        assert!(expect_error_reason(&waits).contains("S7"));
    }

    #[test]
    fn goal_result_is_reported_only_once() {
        const GOAL: &str = "leads(S3); always up(S1 S2 S3)";
        for (line, result) in
            [("campaign S3", GoalResult::Reached), ("crash S1", GoalResult::Missed)]
        {
            let (mut run, mut requests) = start_cluster();
            assert_eq!(requests.set_goal(GOAL), []);
            execute(&mut run, "up(S1 S2 S3)");
            assert_eq!(deliver_frame(&mut run, &mut requests), []);
            execute(&mut run, line);
            execute(&mut run, "run 200 ms");
            assert_eq!(deliver_frame(&mut run, &mut requests), [FromLesson::Goal(result)]);
            assert_eq!(deliver_frame(&mut run, &mut requests), []);
        }
    }

    #[test]
    fn old_cluster_cannot_reach_goal_after_reset() {
        let (mut run, mut requests) = start_cluster();
        execute(&mut run, "campaign S3");
        execute(&mut run, "leads(S3)");
        assert_eq!(deliver_frame(&mut run, &mut requests), []);
        let opened = FromConductor::Opened {
            cluster: "embed".to_owned().try_into().expect("invalid name"),
            resumed: false,
            disks: protocol::DiskKind::Simulated,
        };
        assert_eq!(requests.on_message(&opened), []);
        assert_eq!(requests.set_goal("leads(S3)"), []);
    }

    #[test]
    fn invalid_goal_is_rejected() {
        let many = "leads(S1);".repeat(30);
        for text in ["", "always up(S1)", "crash S1", "leads(S1);;", many.as_str()] {
            let results = Requests::default().set_goal(text);
            let [FromLesson::Goal(GoalResult::Unreadable(reason))] = &results[..] else {
                panic!("{text:?}: {results:?}");
            };
            assert!(!reason.is_empty());
        }
    }
}
