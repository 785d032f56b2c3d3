//! Reports a script that takes long to fast-forward, so that the page can offer to cancel it.

use protocol::FromConductor;
use types::time::VirtualTime;

use super::PAGE;

/// The time before the first report and between reports, in real microseconds.
const INTERVAL_US: u64 = 1_000_000;

#[derive(Debug, Default)]
pub(super) struct ScriptProgress {
    /// When the next report is due, or `None` while no script fast-forwards.
    due_us: Option<u64>,
    has_reported: bool,
}

impl ScriptProgress {
    pub(super) fn report_if_due(&mut self, now: VirtualTime, real_us: u64) {
        let due_us = self.due_us.get_or_insert(real_us + INTERVAL_US);
        if real_us >= *due_us {
            *due_us = real_us + INTERVAL_US;
            self.has_reported = true;
            PAGE.send(&FromConductor::ScriptAt(Some(now)));
        }
    }

    pub(super) fn finish(&mut self) {
        if std::mem::take(self).has_reported {
            PAGE.send(&FromConductor::ScriptAt(None));
        }
    }
}
