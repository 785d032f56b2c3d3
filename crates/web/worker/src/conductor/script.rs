//! Carries out the script of a scenario in a simulated cluster.

use protocol::{FromConductor, Run};
use scenario::{Script, Todo};
use types::time::VirtualTime;

use super::{PAGE, live::Live};

/// The scripts that are being carried out.
#[derive(Debug, Default)]
pub(super) struct Scripts {
    /// What leads to the moment that the scenario is about; absent once it is done.
    before: Option<Script>,
    /// What follows that moment.
    after: Option<Script>,
    /// Whether they are carried out as fast as possible. Otherwise virtual time passes as usual.
    pub(super) is_preparing: bool,
    /// Where virtual time pauses; absent for the end of `before`.
    at: Option<VirtualTime>,
}

/// What the script wants of the clock.
pub(super) enum Followed {
    /// There is no script.
    None,
    /// Something was done, and may have answers already.
    Acted,
    /// Time passes up to this instant.
    Until(VirtualTime),
}

impl Live {
    /// Begins a script. Virtual time is paused before and after it. Once time passes again, the
    /// cluster carries out the rest, unless the reader does something.
    pub(super) fn begin_script(
        &mut self,
        lines: Vec<String>,
        sequel: Vec<String>,
        line_numbers: &[u32],
        at: Option<VirtualTime>,
    ) {
        self.run(Run::Pause);
        let (first, later) = line_numbers.split_at(lines.len().min(line_numbers.len()));
        // In a live cluster, actions would come too late.
        let scripts = match self.is_simulated {
            true => Script::read(lines).and_then(|script| Ok((script, Script::sequel(sequel)?))),
            false => Err("scenarios need simulated disks".to_owned()),
        };
        let (before, after, result) = match scripts {
            Ok((before, after)) => (
                Some(before.numbered(first)),
                Some(after.numbered(later)),
                Ok(false),
            ),
            Err(reason) => (None, None, Err(reason)),
        };
        self.scripts = Scripts {
            before,
            after,
            is_preparing: true,
            at,
        };
        if result.is_err() {
            self.end_script(result);
        }
    }

    /// Does what the script says next.
    pub(super) fn follow_script(&mut self) -> Followed {
        let (is_preparing, at) = (self.scripts.is_preparing, self.scripts.at);
        let limit = match is_preparing {
            true => at,
            false if self.clock.is_running() => Some(self.clock.target()),
            false => return Followed::None,
        };
        let is_after = self.scripts.before.is_none();
        let scripts = &mut self.scripts;
        let Some(script) = scripts.before.as_mut().or(scripts.after.as_mut()) else {
            return Followed::None;
        };
        let mut frame = self.conductor.frame();
        // The page gets them with the next frame.
        self.facts.append(&mut frame.facts);
        self.arrived.append(&mut frame.arrived);
        let next_at = self.conductor.next_at();
        let is_there = |at| frame.now >= at && next_at.is_none_or(|next| next > at);
        let todo = script.next(&frame);
        let place = script.place();
        match todo {
            Ok(Todo::Pass(_)) if is_preparing && at.is_some_and(is_there) => {
                self.end_script(Ok(is_after));
            }
            Ok(Todo::Pass(until)) => {
                return Followed::Until(limit.map_or(until, |limit| until.min(limit)));
            }
            Ok(Todo::Act(actions)) => {
                for action in actions {
                    if self.carry_out_action(action).is_err() {
                        // The texts of all reasons are not worth their size in every first load.
                        self.end_script(Err(format!("{place}this is impossible at that moment")));
                        break;
                    }
                }
                // Only frames tell the page when a store started or crashed.
                self.show_at_once();
            }
            Ok(Todo::End) if is_after => match at {
                Some(at) if is_preparing && !is_there(at) => return Followed::Until(at),
                _ => self.end_script(Ok(true)),
            },
            Ok(Todo::End) => {
                scripts.before = None;
                match at {
                    None => self.end_script(Ok(false)),
                    Some(_) if is_preparing => {}
                    Some(_) => PAGE.send(&FromConductor::Scripted(Ok(true))),
                }
            }
            Err(reason) => self.end_script(Err(place + &reason)),
        }
        Followed::Acted
    }

    /// An action of the reader ends what would go on by itself.
    pub(super) fn leave_script(&mut self) {
        self.scripts.after = None;
        if !self.scripts.is_preparing {
            self.scripts.before = None;
        }
    }

    /// Ends the fast part of the script, or what went on with the clock.
    fn end_script(&mut self, result: Result<bool, String>) {
        let was_preparing = std::mem::take(&mut self.scripts.is_preparing);
        if result.is_err() || !was_preparing {
            self.scripts = Scripts::default();
        }
        if was_preparing {
            self.tell_scripted(result);
        } else if result.is_err() {
            PAGE.send(&FromConductor::Scripted(result));
        }
    }

    /// Tells the page that the cluster is in its situation. The clock goes on from here.
    pub(super) fn tell_scripted(&mut self, result: Result<bool, String>) {
        self.run(Run::Pause);
        // The page sees the cluster before it hears that it is ready.
        self.show_at_once();
        PAGE.send(&FromConductor::Scripted(result));
    }
}
