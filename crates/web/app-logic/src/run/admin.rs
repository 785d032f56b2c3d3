//! Reports administrative requests that failed.

use frames::{
    Frame,
    action::{Action, AdminOperation},
};
use types::store::AdminCommand;

use crate::run::{Session, notices::PageNotice};

/// Maximum age of a failure that is reported from the first frame of a run, in virtual
/// microseconds. Older failures happened before the user opened the scenario or copy.
const MAX_FAILURE_AGE_US: u64 = 1_000_000;

impl Session {
    /// Shows a notice for each failure that is new in `frame`. Corrects or removes the notice of an
    /// interrupted request once its outcome is known.
    pub(crate) fn report_admin_results(&mut self, frame: &Frame) {
        let newest = self.live.newest.clone();
        let previous = newest.as_deref().filter(|last| last.event.segment == frame.event.segment);
        let is_new = |operation: &&AdminOperation| match previous {
            Some(previous) => !previous.admin.contains(operation),
            None => frame.now.since(operation.updated_at) <= MAX_FAILURE_AGE_US,
        };
        for operation in frame.admin.iter().filter(is_new) {
            // A correction must not bring back a notice that the user has closed.
            let is_correction = previous.is_some_and(|previous| {
                let mut ended = previous.admin.iter().filter(|old| old.state.error().is_some());
                ended.any(|old| old.id == operation.id)
            });
            let is_shown = self.notices.iter().any(|shown| shown.what.is_failure_of(operation.id));
            self.notices.retain(|notice| !notice.what.is_failure_of(operation.id));
            if operation.state.error().is_some() && (is_shown || !is_correction) {
                self.notify(PageNotice::AdminFailed(operation.clone()));
                // The pause in the joint configuration would otherwise hit a later change.
                if let Action::Admin { request, .. } = &operation.action
                    && matches!(request.command, AdminCommand::ChangeVoters { .. })
                {
                    self.stop_awaiting();
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::{FromConductor, Notice};
    use types::{
        admin::{AdminError, AdminId, AdminState},
        id::RegionId,
        scheduler::OperatorRequest,
        time::VirtualTime,
    };

    use super::*;
    use crate::{Event, Model, Msg, commands::tests::open_page, fixtures::frame};

    fn frame_with_admin_request(now_us: u64, state: AdminState) -> Frame {
        let (region, key) = (RegionId::new(1), None);
        let request = OperatorRequest::Split { region, key };
        let mut frame = frame(0);
        frame.now = VirtualTime::new(now_us);
        frame.admin.push(AdminOperation {
            region: None,
            id: AdminId::new(1),
            action: Action::Operator { request },
            state,
            updated_at: VirtualTime::ZERO,
        });
        frame
    }

    #[test]
    fn next_action_clears_failures_but_not_storage_errors() {
        let mut page = open_page(frame(0));
        let storage = PageNotice::Notice(Notice::StorageFailed { reason: String::new() });
        page.session.notify(storage.clone());
        assert_eq!(notice_count_after(&mut page, AdminState::Failed(AdminError::TimedOut)), 2);
        page.update(Event::Msg(Msg::Act(Action::AddStore)), 0.0);
        let notices: Vec<_> = page.session.notices.iter().map(|shown| &shown.what).collect();
        assert_eq!(notices, [&storage]);
    }

    fn notice_count_after(page: &mut Model, state: AdminState) -> usize {
        let frame = FromConductor::Frame(Box::new(frame_with_admin_request(0, state)));
        page.update(Event::Conductor(Box::new(frame)), 0.0);
        page.session.notices.len()
    }

    const TIMED_OUT: AdminState = AdminState::Interrupted(AdminError::TimedOut);

    #[test]
    fn failure_is_reported_once() {
        let mut page = open_page(frame_with_admin_request(0, AdminState::Pending));
        assert_eq!(notice_count_after(&mut page, TIMED_OUT), 1);
        page.session.notices.clear();
        assert_eq!(notice_count_after(&mut page, TIMED_OUT), 0);
    }

    #[test]
    fn completion_after_timeout_removes_failure_notice() {
        let mut page = open_page(frame_with_admin_request(0, TIMED_OUT));
        assert_eq!(page.session.notices.len(), 1);
        assert_eq!(notice_count_after(&mut page, AdminState::Done), 0);
    }

    #[test]
    fn first_frame_ignores_old_failures() {
        let page = open_page(frame_with_admin_request(2 * MAX_FAILURE_AGE_US, TIMED_OUT));
        assert_eq!(page.session.notices.len(), 0);
    }
}
