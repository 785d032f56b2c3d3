//! Checks that no write commits after the caption has called it not written.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use app_logic::features::caption::Caption;
use frames::{EntryOutcome, Frame, OperationFrame, OperationState};
use types::{id::OperationId, store::CommandResult};

#[derive(Debug, Default)]
pub(super) struct NotWritten {
    /// The writes that the caption has called not written, as they were then.
    claimed: BTreeMap<OperationId, OperationFrame>,
}

impl NotWritten {
    pub(super) fn check(&mut self, frame: &Frame) -> Result<()> {
        for write in frame.operations.iter().filter(|operation| operation.command.is_write()) {
            // A reload can use an unsaved ID again.
            let claimed = self.claimed.get(&write.id).filter(|old| old.command == write.command);
            if let Some(claimed) = claimed {
                ensure!(
                    !has_committed(frame, write),
                    "called not written, yet commits: {claimed:?}"
                );
            } else if has_ended_without_success(write) && is_called_not_written(frame, write) {
                self.claimed.insert(write.id, write.clone());
            }
        }
        Ok(())
    }
}

const fn has_ended_without_success(write: &OperationFrame) -> bool {
    !matches!(write.state, OperationState::Open | OperationState::Done { .. })
}

/// The caption is only about the latest write, and this user soon sends the next. So this asks
/// what the caption would say to a user who had waited.
fn is_called_not_written(frame: &Frame, write: &OperationFrame) -> bool {
    let mut frame = frame.clone();
    frame.operations.retain(|operation| operation.id <= write.id);
    frame.region_events.clear();
    let Some(report) = &mut frame.latest_action else {
        return false;
    };
    (report.action, report.operation, report.request) = (write.action(), Some(write.id), None);
    let Caption { title, details, .. } = Caption::of_frame(&frame, true);
    details.iter().chain([&title]).any(|sentence| sentence.key == "caption-write-failed")
}

fn has_committed(frame: &Frame, write: &OperationFrame) -> bool {
    match &write.state {
        OperationState::Done { result, .. } => {
            !matches!(result, CommandResult::CompareAndSet { swapped: false, .. })
        }
        OperationState::Unknown { .. } => frame
            .logged
            .iter()
            .any(|entry| entry.operation == write.id && entry.outcome == EntryOutcome::Committed),
        // An entry that its region has refused is committed too, but has no effect.
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use frames::action::Action;
    use types::{settings::Settings, store::Command};

    use super::*;
    use crate::session::Session;

    #[test]
    fn write_that_was_given_up_must_not_commit() -> Result<()> {
        let mut session = Session::open(Settings::default());
        session.run_ms(2_000)?;
        session.act(Action::Submit { command: Command::put("k", "new"), via: None })?;
        session.run_ms(1_000)?;
        let mut given_up = session.frame().clone();
        given_up.operations[0].state = OperationState::NeverSent { at: given_up.now };
        let mut rule = NotWritten::default();
        rule.check(&given_up)?;
        assert!(rule.check(session.frame()).is_err());
        Ok(())
    }
}
