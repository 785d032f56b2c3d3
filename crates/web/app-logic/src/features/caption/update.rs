//! Starts and follows the report on the user's latest action, and handles its buttons.

use std::rc::Rc;

use frames::{
    Frame,
    action::{Action, ActionOutcome, Misuse},
    permission::Permission,
    steps::Subject,
};
use protocol::{Query, RequestId, ToConductor};
use types::{id::StoreId, raft::LogIndex};

use crate::{
    Effect,
    features::{
        caption::{
            Reporter,
            report::{Progress, Report},
        },
        inspector::StoreMsg,
        regions::RegionMsg,
    },
    model::intent::Intent,
    session::{Session, notices::PageNotice, requests::Purpose},
};

/// How long a replay continues after the action's last consequence, in virtual microseconds.
const REPLAY_TAIL_US: u64 = 200_000;
/// Above this commit index, the disks may be large, so only one of them is read before an action.
const MAX_COMMIT_TO_READ_ALL_DISKS: LogIndex = LogIndex::new(1_000);

/// A click on a button of the report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReportMsg {
    /// Opens the inspector where the action's changes are.
    ShowChanges,
    /// Replays the action slowly.
    Replay,
    Close,
}

impl Reporter {
    pub(crate) fn update(&mut self, msg: ReportMsg, session: &mut Session) -> Vec<Intent> {
        let Some(report) = self.shown_report(session) else {
            return Vec::new();
        };
        let region = report.region;
        let is_shown = session.cluster().region().is_some_and(|shown| shown.id == region);
        match msg {
            ReportMsg::ShowChanges => {
                let Some((store, tab)) = report.changed_store() else {
                    return Vec::new();
                };
                // A merge removes its source region.
                let exists = session.frame.iter().any(|frame| report.region_in(frame).is_some());
                let mut intents = vec![Intent::Msg(StoreMsg::Inspect(store, tab).into())];
                if exists && !is_shown {
                    intents.push(Intent::Msg(RegionMsg::Show(region).into()));
                }
                intents
            }
            ReportMsg::Replay => {
                let end = report.end.max(report.at.unwrap_or_default()).plus(REPLAY_TAIL_US);
                vec![Intent::ReplaySlowly { region, start: report.start(), end }]
            }
            ReportMsg::Close => {
                self.close(session);
                Vec::new()
            }
        }
    }

    /// What to step through for the reported action, if it has steps.
    #[must_use]
    pub fn subject(&self, session: &Session) -> Option<Subject> {
        let report = self.shown_report(session).filter(|report| report.action.has_steps())?;
        let is_rejected = matches!(report.failure, Some(PageNotice::Misuse(_)));
        let near = report.at.filter(|_| !is_rejected)?;
        Some(Subject::Action { action: report.action.clone(), near, repeats: 0 })
    }

    /// Replaces the report with one for `action`. Returns the queries that read the disks, which
    /// must be sent before the action.
    pub(crate) fn start(
        &mut self,
        session: &mut Session,
        id: RequestId,
        action: &Action,
    ) -> Vec<Effect> {
        use Permission::{Bugs, Client, Disks, Messages, Settings, Stores};
        self.close(session);
        let Some(frame) = session.frame.clone().filter(|_| session.external.is_none()) else {
            return Vec::new();
        };
        let is_large = frame.load.running.is_some()
            || session.cluster().commit_index() > MAX_COMMIT_TO_READ_ALL_DISKS;
        let report = Report::new(id, action.clone(), frame);
        let mut stores = session.cluster().stores();
        match action.permission() {
            // These actions either write no rows themselves, or would race with the read.
            Bugs | Client | Disks | Messages | Settings | Stores => stores.clear(),
            _ => stores.retain(|store| !is_large || Some(*store) == report.subject()),
        }
        self.report = Some(report);
        let read = |store| read_rows(session, store, Purpose::RowsBefore);
        stores.into_iter().map(read).collect()
    }

    /// Removes the report, together with its pending queries and the notice that it stood in for.
    pub(crate) fn close(&mut self, session: &mut Session) {
        let failure = self.report.take().and_then(|report| report.failure);
        session.notices.retain(|notice| Some(&notice.what) != failure.as_ref());
        session
            .requests
            .queries
            .retain(|_, purpose| !matches!(purpose, Purpose::RowsBefore | Purpose::RowsAfter));
    }

    pub(crate) fn on_action_result(
        &mut self,
        id: RequestId,
        result: &Result<ActionOutcome, Misuse>,
    ) {
        match (self.report.as_mut().filter(|report| report.request == id), result) {
            (Some(report), Ok(_)) => report.progress = Progress::Accepted,
            (Some(report), Err(misuse)) => {
                report.failure = Some(PageNotice::Misuse(misuse.clone()));
            }
            (None, _) => {}
        }
    }

    /// Passes a frame of the live run to the report. Once an admin request has taken effect, reads
    /// the disk again to count the changed rows.
    pub(crate) fn follow(&mut self, session: &mut Session, frame: &Rc<Frame>) -> Option<Effect> {
        let report = self.report.as_mut()?;
        let is_final = report.record(frame);
        // The rows that a workload writes would be counted as the action's.
        let is_countable = is_final && report.is_admin() && frame.load.running.is_none();
        let store = report.subject().filter(|_| is_countable)?;
        Some(read_rows(session, store, Purpose::RowsAfter))
    }
}

fn read_rows(session: &mut Session, store: StoreId, purpose: Purpose) -> Effect {
    let id = session.new_request(purpose);
    let query = Query::Rows(store);
    Effect::send(ToConductor::Query { id, query })
}

#[cfg(test)]
mod tests;
