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
    /// Opens a demo of a bug that violates the same invariant as the user's log.
    Watch,
}

impl State {
    pub(crate) fn update_own_log(&mut self, msg: OwnLogMsg) -> Vec<Effect> {
        match msg {
            OwnLogMsg::Read(_) if self.setup.embed => Vec::new(),
            // On the *Run your own Raft* page, let the lab worker report the unsupported file type.
            OwnLogMsg::Read(files) if self.setup.own_raft && self.overlay.is_none() => {
                self.open_lab_file(files)
            }
            OwnLogMsg::Read(files) => {
                self.dialogs.own_log = OwnLog { is_reading: true, ..OwnLog::default() };
                self.overlay = Some(Overlay::OwnLog);
                vec![Effect::ReadLog(files)]
            }
            OwnLogMsg::Cancel => {
                self.dialogs.own_log = OwnLog::default();
                vec![Effect::EndLog]
            }
            OwnLogMsg::Watch => self.open_violation_demo(),
        }
    }

    /// Handles the worker's response, or its failure to start.
    pub(crate) fn on_own_log_response(&mut self, answer: Result<Box<Answer>, String>) {
        match answer {
            Ok(answer) => {
                self.dialogs.own_log.is_reading = answer.percent < 100;
                self.dialogs.own_log.answer = Some(answer);
            }
            Err(reason) => {
                self.dialogs.own_log.is_reading = false;
                self.dialogs.own_log.failure = Some(reason);
            }
        }
    }

    fn open_violation_demo(&mut self) -> Vec<Effect> {
        let answer = self.dialogs.own_log.answer.as_ref();
        let proof = answer.and_then(|answer| answer.report.proof.clone());
        let demo = proof.as_ref().and_then(|proof| proof.demos.first());
        let Some(demo) = demo.cloned().map(Box::new) else {
            return Vec::new();
        };
        let has_bug = true;
        let effects = self.open_run(OtherRun::Bug { demo: demo.clone(), has_bug });
        if !effects.is_empty() {
            self.demo.shown_bug = Some(ShownBug {
                title: String::new(),
                effect: String::new(),
                demo,
                has_bug,
                guesses: Vec::new(),
                is_guessed: false,
                is_linked: false,
                proof: proof.map(Box::new),
            });
        }
        effects
    }
}

#[cfg(test)]
mod tests {
    use i18n::{Lang, Locale, Message};
    use log_check::{Grade, Proof, Report, Verdict};
    use types::verdict::Invariant;

    use super::*;
    use crate::{
        commands::tests::open_page,
        state::tests::frame,
        update::{Event, Msg},
    };

    fn analysis_result(percent: u8) -> Box<Answer> {
        let demo = |lang| symptoms::demo("vote_cleared_in_same_term", lang);
        let proof = Proof {
            what: Message::new("title"),
            invariant: Invariant::OneVotePerTerm,
            quotes: Vec::new(),
            cause: Message::new("cause"),
            demos: Lang::ALL.into_iter().filter_map(demo).collect(),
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
        let watch = || Event::Msg(Msg::OwnLog(OwnLogMsg::Watch));
        assert_eq!(state.update(watch(), 0.0), []);
        state.dialogs.own_log.is_reading = true;
        state.update(Event::OwnLog(Ok(analysis_result(50))), 0.0);
        assert!(state.dialogs.own_log.is_reading);
        state.update(Event::OwnLog(Ok(analysis_result(100))), 0.0);
        assert!(!state.dialogs.own_log.is_reading);
        assert!(!state.update(watch(), 0.0).is_empty());
        assert!(state.demo.shown_bug.is_some());
    }

    #[test]
    fn demo_heading_follows_language() {
        let mut state = open_page(frame(1_000));
        state.update(Event::OwnLog(Ok(analysis_result(100))), 0.0);
        state.update(Event::Msg(Msg::OwnLog(OwnLogMsg::Watch)), 0.0);
        assert!(state.needs_checker_texts());
        let bug = state.demo.shown_bug.expect("the demo is open");
        for (lang, title, rest) in [
            (Lang::En, "The vote is cleared.", " Or it is not."),
            (Lang::Zh, "投票被清除。", "或者没有。"),
        ] {
            let locale = Locale::parse(lang, &format!("cause = {title}{rest}\n"));
            let demo = symptoms::demo(&bug.demo.bug, lang).expect("the bug has a demo");
            assert_eq!(bug.texts(&locale), (title.to_owned(), demo.effect.as_str()));
        }
    }
}
