//! Runs scenario scripts on a simulated cluster.

use std::collections::VecDeque;

use frames::action::Action;
use protocol::{FromConductor, Run, ScriptFailure};
use scenario::{Script, ScriptStep};
use types::time::VirtualTime;

use super::{PAGE, live::Live};

/// The scripts in progress.
#[derive(Debug, Default)]
pub(super) struct Scripts {
    /// The script that leads to the first stage, or `None` once it has finished.
    before: Option<Script>,
    /// The scripts of the later stages.
    after: Option<Script>,
    /// Whether the scripts run at full speed instead of following the clock.
    pub(super) is_preparing: bool,
    /// The time to pause at, or `None` to pause at the end of `before`.
    at: Option<VirtualTime>,
    /// For each stage that is still ahead, the number of lines of `after` that remain there.
    stages: VecDeque<usize>,
}

impl Scripts {
    /// Notifies the page if `after` is at the next stage, and returns whether it is.
    fn report_stage(&mut self, now: VirtualTime) -> bool {
        let remaining = self.after.as_ref().map(Script::remaining_lines);
        let is_reached = self.stages.front().is_some_and(|lines| Some(*lines) == remaining);
        if is_reached {
            self.stages.pop_front();
            PAGE.send(&FromConductor::StageReached(now));
        }
        is_reached
    }
}

/// The result of advancing a script.
pub(super) enum ScriptPoll {
    /// No script is running.
    None,
    /// The script made progress, so the caller should poll again.
    Acted,
    /// Virtual time should advance to this point.
    Until(VirtualTime),
}

impl Live {
    /// Starts a scenario script. The cluster fast-forwards to `at`, or to the end of `lines`, and
    /// pauses there. Once resumed, it runs the remaining lines unless a user action cancels them.
    pub(super) fn begin_script(
        &mut self,
        lines: Vec<String>,
        sequel: Vec<String>,
        line_numbers: &[u32],
        at: Option<VirtualTime>,
        stages: Vec<usize>,
    ) {
        self.apply_run_command(Run::Pause);
        self.scripts =
            Scripts { before: None, after: None, is_preparing: true, at, stages: stages.into() };
        if !self.is_simulated {
            return self.end_script(Err(ScriptFailure::NeedsSimulatedDisks));
        }
        let (before_numbers, after_numbers) =
            line_numbers.split_at(lines.len().min(line_numbers.len()));
        match (Script::read(lines), Script::read_continuation(sequel)) {
            (Ok(before), Ok(after)) => {
                self.scripts.before = Some(before.with_line_numbers(before_numbers));
                self.scripts.after = Some(after.with_line_numbers(after_numbers));
            }
            (Err(error), _) | (_, Err(error)) => {
                self.end_script(Err(ScriptFailure::Line(error.to_string())));
            }
        }
    }

    /// Advances the current script.
    pub(super) fn advance_script(&mut self) -> ScriptPoll {
        let Scripts { is_preparing, at, .. } = self.scripts;
        let limit = if is_preparing {
            at
        } else if self.clock.is_running() {
            Some(self.clock.target())
        } else {
            return ScriptPoll::None;
        };
        let is_after = self.scripts.before.is_none();
        let scripts = &mut self.scripts;
        let Some(script) = scripts.before.as_mut().or(scripts.after.as_mut()) else {
            return ScriptPoll::None;
        };
        let mut frame = self.conductor.frame();
        // Keep the events and message arrivals for the next frame that is sent to the page.
        self.facts.append(&mut frame.facts);
        self.arrived.append(&mut frame.arrived);
        let next_at = self.conductor.next_event_time();
        let has_reached = |at| frame.now >= at && next_at.is_none_or(|next| next > at);
        let step = script.next(&frame);
        let prefix = script.error_prefix();
        let is_between_lines = matches!(step, Ok(ScriptStep::Advance(_) | ScriptStep::End));
        if is_after && is_between_lines && scripts.report_stage(frame.now) {
            self.pause_at_stage();
            return ScriptPoll::Acted;
        }
        match step {
            Ok(ScriptStep::Advance(_)) if is_preparing && at.is_some_and(has_reached) => {
                self.end_script(Ok(is_after));
            }
            Ok(ScriptStep::Advance(until)) => {
                return ScriptPoll::Until(limit.map_or(until, |limit| until.min(limit)));
            }
            Ok(ScriptStep::Act(actions)) => self.execute_script_actions(actions, &prefix),
            Ok(ScriptStep::End) if is_after => match at {
                Some(at) if is_preparing && !has_reached(at) => return ScriptPoll::Until(at),
                _ => self.end_script(Ok(true)),
            },
            Ok(ScriptStep::End) => {
                scripts.before = None;
                match at {
                    None => {
                        scripts.report_stage(frame.now);
                        self.end_script(Ok(false));
                    }
                    Some(_) if is_preparing => {}
                    Some(_) => PAGE.send(&FromConductor::Scripted(Ok(true))),
                }
            }
            Err(error) => self.end_script(Err(ScriptFailure::Line(format!("{prefix}{error}")))),
        }
        ScriptPoll::Acted
    }

    /// Fast-forwards to the next stage.
    pub(super) fn skip_to_stage(&mut self) {
        if !self.scripts.is_preparing && !self.scripts.stages.is_empty() {
            self.apply_run_command(Run::Pause);
            self.scripts.is_preparing = true;
            self.scripts.at = None;
        }
    }

    /// Gives up a script that is fast-forwarding. The cluster stays where the script has got to.
    pub(super) fn cancel_fast_forward(&mut self) {
        if self.scripts.is_preparing {
            self.end_script(Err(ScriptFailure::Canceled));
        }
    }

    /// Pauses the cluster, unless it is fast-forwarding to a time.
    fn pause_at_stage(&mut self) {
        if !self.scripts.is_preparing || self.scripts.at.is_none() {
            self.scripts.is_preparing = false;
            self.apply_run_command(Run::Pause);
            self.send_frame_now();
        }
    }

    /// Executes the actions of one step, and ends the script if the cluster rejects one.
    fn execute_script_actions(&mut self, actions: Vec<Action>, error_prefix: &str) {
        for action in actions {
            if let Err(misuse) = self.execute_action(action) {
                self.end_script(Err(ScriptFailure::Line(format!("{error_prefix}{misuse}"))));
                break;
            }
        }
        // Send a frame after each step, because the page detects store starts and crashes only by
        // comparing frames.
        self.send_frame_now();
    }

    /// Cancels the remaining script after a user action. A script that is still fast-forwarding to
    /// the first stage continues.
    pub(super) fn cancel_script(&mut self) {
        self.scripts.after = None;
        self.scripts.stages.clear();
        if self.scripts.before.is_none() && self.scripts.at.is_none() {
            // Stop skipping to a stage.
            self.scripts.is_preparing = false;
        }
        if !self.scripts.is_preparing {
            self.scripts.before = None;
        }
    }

    /// Ends the current phase of the script: either the initial fast-forward, or the remainder that
    /// runs at the clock's speed.
    fn end_script(&mut self, result: Result<bool, ScriptFailure>) {
        let was_preparing = std::mem::take(&mut self.scripts.is_preparing);
        if result.is_err() || !was_preparing {
            self.scripts = Scripts::default();
        }
        if was_preparing {
            self.notify_script_result(result);
        } else if result.is_err() {
            PAGE.send(&FromConductor::Scripted(result));
        }
    }

    /// Pauses the cluster and reports the script's result to the page.
    pub(super) fn notify_script_result(&mut self, result: Result<bool, ScriptFailure>) {
        self.apply_run_command(Run::Pause);
        // Send a frame first, so that the page has the final state when it gets the result.
        self.send_frame_now();
        PAGE.send(&FromConductor::Scripted(result));
    }
}
