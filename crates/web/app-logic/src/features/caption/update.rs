//! Starts and follows the report on the user's latest action, and handles its buttons.

use std::rc::Rc;

use protocol::{Goal, Query, RequestId, ToConductor};
use types::{
    action::{Action, ActionOutcome, Misuse},
    frame::Frame,
    id::StoreId,
    permission::Permission,
    raft::LogIndex,
};

use crate::{
    Effect, Model,
    features::{
        caption::report::{Progress, Report},
        inspector::StoreMsg,
        regions::RegionMsg,
    },
    session::{notices::PageNotice, requests::Purpose, speed::Speed},
};

/// The speed of a slow replay, in thousandths of real time.
const REPLAY_SPEED: u32 = 100;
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

impl Model {
    pub(crate) fn update_report(&mut self, msg: ReportMsg, real_ms: f64) -> Vec<Effect> {
        let Some(report) = self.shown_report() else {
            return Vec::new();
        };
        let region = report.region;
        let is_shown = self.cluster().region().is_some_and(|shown| shown.id == region);
        match msg {
            ReportMsg::ShowChanges => {
                let Some((store, tab)) = report.changed_store() else {
                    return Vec::new();
                };
                // A merge removes its source region.
                let exists = self.session.frame.iter().any(|it| report.region_in(it).is_some());
                let mut effects = self.update_store(StoreMsg::Inspect(store, tab), real_ms);
                if exists && !is_shown {
                    effects.extend(self.update_region(RegionMsg::Show(region)));
                }
                effects
            }
            ReportMsg::Replay => {
                let (start, end) = (report.start(), report.end.max(report.at.unwrap_or_default()));
                let mut effects = self.cancel_view_jobs();
                effects.extend(self.seek_and_show_region(Goal::Time(start), Some(region)));
                if let Some(past) = &mut self.session.past {
                    past.replay_end = Some(end.plus(REPLAY_TAIL_US).min(past.live.now));
                    (past.speed, past.played_ms) =
                        (Some(Speed::Fixed(REPLAY_SPEED)), Some(real_ms));
                }
                effects
            }
            ReportMsg::Close => {
                self.close_report();
                Vec::new()
            }
        }
    }

    /// Replaces the report with one for `action`. Returns the queries that read the disks, which
    /// must be sent before the action.
    pub(crate) fn start_report(&mut self, id: RequestId, action: &Action) -> Vec<Effect> {
        use Permission::{Bugs, Client, Disks, Messages, Settings, Stores};
        self.close_report();
        let Some(frame) = self.session.frame.clone().filter(|_| self.session.external.is_none())
        else {
            return Vec::new();
        };
        let is_large = frame.load.running.is_some()
            || self.cluster().commit_index() > MAX_COMMIT_TO_READ_ALL_DISKS;
        let report = Report::new(id, action.clone(), frame);
        let mut stores = self.cluster().stores();
        match action.permission() {
            // These actions either write no rows themselves, or would race with the read.
            Bugs | Client | Disks | Messages | Settings | Stores => stores.clear(),
            _ => stores.retain(|store| !is_large || Some(*store) == report.subject()),
        }
        self.report = Some(report);
        let read = |store| self.read_rows(store, Purpose::RowsBefore);
        stores.into_iter().map(read).collect()
    }

    fn read_rows(&mut self, store: StoreId, purpose: Purpose) -> Effect {
        let (id, query) = (self.session.new_request(purpose), Query::Rows(store));
        Effect::send(ToConductor::Query { id, query })
    }

    /// Removes the report, together with its pending queries and the notice that it stood in for.
    pub(crate) fn close_report(&mut self) {
        let failure = self.report.take().and_then(|report| report.failure);
        self.session.notices.retain(|notice| Some(&notice.what) != failure.as_ref());
        self.session
            .requests
            .queries
            .retain(|_, purpose| !matches!(purpose, Purpose::RowsBefore | Purpose::RowsAfter));
    }

    pub(crate) fn report_action_result(
        &mut self,
        id: RequestId,
        result: &Result<ActionOutcome, Misuse>,
    ) {
        match (self.report.as_mut().filter(|it| it.request == id), result) {
            (Some(report), Ok(_)) => report.progress = Progress::Accepted,
            (Some(report), Err(misuse)) => {
                report.failure = Some(PageNotice::Misuse(misuse.clone()));
            }
            (None, _) => {}
        }
    }

    /// Passes a frame of the live run to the report. Once an admin request has taken effect, reads
    /// the disk again to count the changed rows.
    pub(crate) fn follow_report(&mut self, frame: &Rc<Frame>) -> Option<Effect> {
        let report = self.report.as_mut()?;
        let is_final = report.record(frame);
        // The rows that a workload writes would be counted as the action's.
        let is_countable = is_final && report.is_admin() && frame.load.running.is_none();
        let store = report.subject().filter(|_| is_countable)?;
        Some(self.read_rows(store, Purpose::RowsAfter))
    }
}

#[cfg(test)]
mod tests;
