//! Handles the dialog that analyzes log files from the user's own Raft implementation.

use js_sys::Array;
use log_check::Answer;
use protocol::OtherRun;

use super::Effect;
use crate::state::{ShownBug, State, own_log::OwnLog, page::Overlay};

/// A user action in the log dialog.
#[derive(Debug, Clone, PartialEq)]
pub enum OwnLogMsg {
    /// Analyzes these log files, or the example log if the array is empty.
    Read(Array),
    /// Stops reading and discards the partial result.
    Cancel,
    /// Opens a demo of a bug that violates the same invariant as the user's log. Carries the
    /// localized description of the likely cause.
    Watch(String),
}

impl State {
    pub(crate) fn update_own_log(&mut self, msg: OwnLogMsg) -> Vec<Effect> {
        match msg {
            OwnLogMsg::Read(_) if self.setup.embed => Vec::new(),
            // On the *Run your own Raft* page, let the lab worker report the unsupported file type.
            OwnLogMsg::Read(files) if self.setup.own_raft && self.overlay.is_none() => {
                self.open_lab_page(Some(Effect::LabFile(files)))
            }
            OwnLogMsg::Read(files) => {
                self.own_log = OwnLog {
                    is_reading: true,
                    ..OwnLog::default()
                };
                self.overlay = Some(Overlay::OwnLog);
                vec![Effect::ReadLog(files)]
            }
            OwnLogMsg::Cancel => {
                self.own_log = OwnLog::default();
                vec![Effect::EndLog]
            }
            OwnLogMsg::Watch(cause) => self.open_violation_demo(&cause),
        }
    }

    /// Handles the worker's response, or its failure to start.
    pub(crate) fn on_own_log_response(&mut self, answer: Result<Box<Answer>, String>) {
        match answer {
            Ok(answer) => {
                self.own_log.is_reading = answer.percent < 100;
                self.own_log.answer = Some(answer);
            }
            Err(reason) => (self.own_log.is_reading, self.own_log.failure) = (false, Some(reason)),
        }
    }

    fn open_violation_demo(&mut self, cause: &str) -> Vec<Effect> {
        let answer = self.own_log.answer.as_ref();
        let proof = answer.and_then(|answer| answer.report.proof.as_ref());
        let demo = proof.and_then(|proof| proof.demos.get(self.appearance.lang as usize));
        let Some(demo) = demo.cloned().map(Box::new) else {
            return Vec::new();
        };
        let has_bug = true;
        let effects = self.open_run(OtherRun::Bug {
            demo: demo.clone(),
            has_bug,
        });
        if !effects.is_empty() {
            self.shown_bug = Some(ShownBug {
                title: first_sentence(cause).to_owned(),
                effect: demo.effect.clone(),
                demo,
                has_bug,
                guesses: Vec::new(),
                is_guessed: false,
                is_linked: false,
            });
        }
        effects
    }
}

/// The first sentence of a cause's description. Later sentences are omitted because they may
/// mention a different cause.
fn first_sentence(text: &str) -> &str {
    let ends = [". ", "。"].into_iter();
    let end = ends.filter_map(|end| Some(text.find(end)? + end.trim_end().len()));
    &text[..end.min().unwrap_or(text.len())]
}

#[cfg(test)]
mod tests {
    use i18n::{Lang, Message};
    use log_check::{Grade, Proof, Report, Verdict};
    use types::verdict::Invariant;

    use super::*;
    use crate::{
        commands::tests::open_page,
        state::tests::frame,
        update::{Event, Msg},
    };

    fn analysis_result(percent: u8) -> Box<Answer> {
        let bug = "vote_cleared_in_the_same_term";
        let proof = Proof {
            what: Message::new("title"),
            invariant: Invariant::OneVotePerTerm,
            quotes: Vec::new(),
            cause: Message::new("cause"),
            demos: Vec::from_iter(symptoms::demo(bug, Lang::En)),
        };
        let report = Report {
            verdict: Verdict::Violation(Grade::Definite),
            headline: Message::new("headline"),
            kit: None,
            files: Vec::new(),
            facts: Vec::new(),
            proof: Some(proof),
            run: None,
            reason: None,
            sections: Vec::new(),
        };
        Box::new(Answer { percent, report })
    }

    #[test]
    fn watch_button_opens_demo_for_violated_invariant() {
        let mut state = open_page(frame(1_000));
        let cause = "The vote is cleared. Or it is not.";
        let watch = || Event::Msg(Msg::OwnLog(OwnLogMsg::Watch(cause.to_owned())));
        assert_eq!(state.update(watch(), 0.0), []);
        state.own_log.is_reading = true;
        state.update(Event::OwnLog(Ok(analysis_result(50))), 0.0);
        assert!(state.own_log.is_reading);
        state.update(Event::OwnLog(Ok(analysis_result(100))), 0.0);
        assert!(!state.own_log.is_reading);
        assert!(!state.update(watch(), 0.0).is_empty());
        let title = state.shown_bug.map(|bug| bug.title);
        assert_eq!(title.as_deref(), Some("The vote is cleared."));
        assert_eq!(first_sentence("投票被清除。或者没有。"), "投票被清除。");
    }
}
