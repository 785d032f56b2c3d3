//! Varies and compares the run that demonstrates an injected bug.

use protocol::{Compared, OtherRun, ReplayJob};
use types::time::VirtualTime;

use crate::{
    features::{
        bugs::{Bugs, Quiz, comparison::Comparison},
        playback::PlayerMsg,
        request::{Context, Request, Requests},
    },
    run::{Source, queries::Purpose},
};

/// A user action on the run that demonstrates an injected bug.
#[derive(Debug, Clone, PartialEq)]
pub enum BugMsg {
    /// Runs the shown demo again with its bug toggled on or off.
    Switch,
    /// Compares the run of an injected bug with the same run without it.
    Compare,
    /// Seeks both compared runs to this time.
    CompareAt(VirtualTime),
    /// Closes the comparison and returns to the run with the bug.
    EndCompare,
    /// Searches for another schedule on which the bug violates the same invariant.
    OtherSchedule,
    /// Answers the quiz about which bug the shown run has, using the option at this index.
    Guess(usize),
    /// Makes the demo that is being opened a quiz, or an ordinary demo for `None`.
    SetQuiz(Option<Quiz>),
    /// The replay worker has compared the two runs.
    Compared(Box<Compared>),
    /// Another run is displayed.
    RunChanged,
}

impl Bugs {
    pub(crate) fn update(&mut self, msg: BugMsg, context: &Context, requests: &mut Requests) {
        let session = context.session;
        match (msg, session.source()) {
            (BugMsg::SetQuiz(quiz), _) => self.quiz = quiz,
            (BugMsg::EndCompare, _) => self.comparison = None,
            (BugMsg::RunChanged, _) => {
                self.comparison = None;
                if self.quiz(session).is_none() && !session.is_opening_run() {
                    self.quiz = None;
                }
            }
            (BugMsg::CompareAt(at), _) => {
                if let Some(comparison) = &mut self.comparison {
                    comparison.seek_to(at);
                }
            }
            (BugMsg::Guess(index), _) => self.guess(index),
            (BugMsg::Switch, Some(Source::Bug { demo, has_bug })) => {
                requests
                    .push(PlayerMsg::Open(OtherRun::Bug { demo: demo.clone(), has_bug: !has_bug }));
            }
            (BugMsg::Compare, Some(Source::Bug { demo, .. })) => {
                requests.push(Request::StopPlaying);
                requests.push(Request::Job(
                    Purpose::Compare,
                    ReplayJob::Compare { demo: demo.clone() },
                ));
            }
            (BugMsg::Compared(runs), Some(Source::Bug { .. })) => {
                self.comparison = Some(Box::new(Comparison::new(*runs)));
            }
            (BugMsg::OtherSchedule, Some(Source::Bug { demo, .. })) => {
                if let Some(violation) = session.violation()
                    && !session.queries.is_pending(&Purpose::Schedule)
                {
                    let job = ReplayJob::OtherSchedule {
                        demo: demo.clone(),
                        invariant: violation.invariant,
                    };
                    requests.push(Request::StopPlaying);
                    requests.push(Request::Job(Purpose::Schedule, job));
                }
            }
            // The user has closed the demo in the meantime.
            (BugMsg::Switch | BugMsg::Compare | BugMsg::Compared(_) | BugMsg::OtherSchedule, _) => {
            }
        }
    }

    /// Reveals the bug if the guess is right, and marks the guess as wrong otherwise.
    fn guess(&mut self, index: usize) {
        let Some(quiz) = &mut self.quiz else {
            return;
        };
        match quiz.guesses.get_mut(index) {
            Some(guess) if guess.bug == quiz.bug => quiz.guesses.clear(),
            Some(guess) => guess.is_wrong = true,
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::{BUG_DEMOS, Demo, FromConductor, ReplayError, ReplayResult, Run, ToConductor};
    use types::{
        id::{RegionId, StoreId},
        raft::{LogIndex, Term},
        verdict::{Invariant, Moment, Violation},
    };

    use super::*;
    use crate::{
        Event, Model, Overlay,
        features::bugs::DemoView,
        fixtures::frame,
        testing::{
            answer, dispatch, open_page_at_url, page_at_url, receive, receive_frame,
            receive_opened, recorded_run, request_id, sent, shown_time,
        },
    };

    /// A run that violates an invariant.
    fn bug_run(demo: Demo) -> ReplayResult {
        let violation = Violation {
            invariant: Invariant::LogMatching,
            store: StoreId::new(1),
            region: RegionId::new(1),
            term: Term::new(6),
            index: LogIndex::new(7),
            moment: Moment::default(),
            message: String::new(),
            trace: Vec::new(),
        };
        ReplayResult {
            violation: Some(Box::new(violation)),
            demo: Some(Box::new(demo)),
            ..recorded_run()
        }
    }

    /// A page that shows the demo which its URL names.
    fn page_with_demo() -> Model {
        let demo = Demo::new(BUG_DEMOS[0]);
        let mut model = page_at_url(&format!("bug={}", demo.bug));
        receive_opened(&mut model);
        let effects = receive_frame(&mut model, frame(9_000));
        let expected = OtherRun::Bug { demo: Box::new(demo.clone()), has_bug: true };
        assert!(
            matches!(&sent(&effects)[..], [ToConductor::Watch { run, .. }] if *run == expected)
        );
        answer(&mut model, &effects, bug_run(demo));
        model
    }

    fn view(model: &Model) -> DemoView {
        DemoView::new(model).expect("a demo is shown")
    }

    #[test]
    fn bug_link_opens_its_demo_paused() {
        let model = page_with_demo();
        assert!(view(&model).has_bug && !model.session.is_playing());
    }

    #[test]
    fn link_to_bug_without_demo_opens_the_finder() {
        let model = open_page_at_url("bug=no_such_bug", frame(9_000));
        assert_eq!(model.overlay, Some(Overlay::Finder));
        assert!(!model.session.is_opening_run());
    }

    #[test]
    fn found_schedule_replaces_shown_bug_run() {
        let mut model = page_with_demo();
        let search = dispatch(&mut model, BugMsg::OtherSchedule);
        assert_eq!(dispatch(&mut model, BugMsg::OtherSchedule), [], "one search at a time");
        let found = Demo { seed: Some(7), ..Demo::new(BUG_DEMOS[0]) };
        let effects = answer(&mut model, &search, bug_run(found));
        assert!(!sent(&effects).contains(&ToConductor::EndWatch), "{effects:?}");
        assert_eq!(view(&model).demo.seed, Some(7));
        assert!(!model.session.is_running());
        let closed = sent(&dispatch(&mut model, PlayerMsg::GoHome));
        assert_eq!(closed, [ToConductor::EndWatch, ToConductor::Run(Run::Play)]);
        assert_eq!(shown_time(&model), 9_000);
        assert_eq!(dispatch(&mut model, BugMsg::OtherSchedule), [], "no run is open");
    }

    #[test]
    fn failed_schedule_search_keeps_run_and_notifies() {
        let mut model = page_with_demo();
        let id = request_id(&dispatch(&mut model, BugMsg::OtherSchedule));
        receive(&mut model, FromConductor::Replay { id, result: Err(ReplayError::NoSchedule) });
        assert!(model.session.shows_recording());
        assert_eq!(model.session.notices.len(), 1);
    }

    #[test]
    fn playback_does_not_close_comparison() {
        let mut model = page_with_demo();
        dispatch(&mut model, PlayerMsg::PlayOrPause);
        let effects = dispatch(&mut model, BugMsg::Compare);
        let compared =
            Compared { runs: [vec![frame(1_000)], vec![frame(1_000)]], difference: None };
        answer(
            &mut model,
            &effects,
            ReplayResult { compared: Some(compared.into()), ..ReplayResult::default() },
        );
        model.update(Event::AdvancePlayback, 100.0);
        assert!(model.bugs.comparison.is_some());
    }
}
