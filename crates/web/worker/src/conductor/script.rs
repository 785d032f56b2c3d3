//! Runs scenario scripts on a simulated cluster.

use protocol::{FromConductor, Run};
use scenario::{Script, ScriptStep};
use types::time::VirtualTime;

use super::{PAGE, live::Live};

/// The scripts in progress.
#[derive(Debug, Default)]
pub(super) struct Scripts {
    /// The script that sets up the situation that the scenario demonstrates (its key moment), or
    /// `None` once it has finished.
    before: Option<Script>,
    /// The script that runs after the key moment.
    after: Option<Script>,
    /// Whether the scripts run at full speed instead of following the clock.
    pub(super) is_preparing: bool,
    /// The time to pause at, or `None` to pause at the end of `before`.
    at: Option<VirtualTime>,
}

/// The result of advancing a script.
pub(super) enum ScriptProgress {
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
    ) {
        self.apply_run_command(Run::Pause);
        let (first, later) = line_numbers.split_at(lines.len().min(line_numbers.len()));
        // Scripts require simulated stores. With store workers, actions would arrive too late.
        let scripts = match self.is_simulated {
            true => Script::read(lines)
                .and_then(|script| Ok((script, Script::read_continuation(sequel)?)))
                .map_err(|error| error.to_string()),
            false => Err("scenarios need simulated disks".to_owned()),
        };
        let (before, after, result) = match scripts {
            Ok((before, after)) => (
                Some(before.with_line_numbers(first)),
                Some(after.with_line_numbers(later)),
                Ok(false),
            ),
            Err(reason) => (None, None, Err(reason)),
        };
        self.scripts = Scripts { before, after, is_preparing: true, at };
        if result.is_err() {
            self.end_script(result);
        }
    }

    /// Advances the current script.
    pub(super) fn advance_script(&mut self) -> ScriptProgress {
        let (is_preparing, at) = (self.scripts.is_preparing, self.scripts.at);
        let limit = match is_preparing {
            true => at,
            false if self.clock.is_running() => Some(self.clock.target()),
            false => return ScriptProgress::None,
        };
        let is_after = self.scripts.before.is_none();
        let scripts = &mut self.scripts;
        let Some(script) = scripts.before.as_mut().or(scripts.after.as_mut()) else {
            return ScriptProgress::None;
        };
        let mut frame = self.conductor.frame();
        // Keep the events and message arrivals for the next frame that is sent to the page.
        self.facts.append(&mut frame.facts);
        self.arrived.append(&mut frame.arrived);
        let next_at = self.conductor.next_event_time();
        let has_reached = |at| frame.now >= at && next_at.is_none_or(|next| next > at);
        let step = script.next(&frame);
        let prefix = script.error_prefix();
        match step {
            Ok(ScriptStep::Advance(_)) if is_preparing && at.is_some_and(has_reached) => {
                self.end_script(Ok(is_after));
            }
            Ok(ScriptStep::Advance(until)) => {
                return ScriptProgress::Until(limit.map_or(until, |limit| until.min(limit)));
            }
            Ok(ScriptStep::Act(actions)) => {
                for action in actions {
                    if self.execute_action(action).is_err() {
                        // Use a generic message to keep the detailed error strings out of the
                        // WebAssembly binary.
                        self.end_script(Err(format!(
                            "{prefix}this action is not possible at that point"
                        )));
                        break;
                    }
                }
                // Send a frame after each step, because the page detects store starts and crashes
                // only by comparing frames.
                self.send_frame_now();
            }
            Ok(ScriptStep::End) if is_after => match at {
                Some(at) if is_preparing && !has_reached(at) => return ScriptProgress::Until(at),
                _ => self.end_script(Ok(true)),
            },
            Ok(ScriptStep::End) => {
                scripts.before = None;
                match at {
                    None => self.end_script(Ok(false)),
                    Some(_) if is_preparing => {}
                    Some(_) => PAGE.send(&FromConductor::Scripted(Ok(true))),
                }
            }
            Err(error) => self.end_script(Err(format!("{prefix}{error}"))),
        }
        ScriptProgress::Acted
    }

    /// Cancels the remaining script after a user action. A script that is still fast-forwarding to
    /// the scenario's key moment continues.
    pub(super) fn cancel_script(&mut self) {
        self.scripts.after = None;
        if !self.scripts.is_preparing {
            self.scripts.before = None;
        }
    }

    /// Ends the current phase of the script: either the initial fast-forward, or the remainder that
    /// runs at the clock's speed.
    fn end_script(&mut self, result: Result<bool, String>) {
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
    pub(super) fn notify_script_result(&mut self, result: Result<bool, String>) {
        self.apply_run_command(Run::Pause);
        // Send a frame first, so that the page has the final state when it gets the result.
        self.send_frame_now();
        PAGE.send(&FromConductor::Scripted(result));
    }
}
