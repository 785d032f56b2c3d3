//! Creates share links to a moment of a run. A link contains everything that the replay needs, so
//! nothing is uploaded.

use protocol::{
    ReplayError, ReplayJob, ReplayResult,
    link::{MAX_LENGTH, encode_fragment},
};

use crate::{
    Effect, Model, Overlay,
    session::{notices::PageNotice, requests::Purpose},
};

/// The URL fragment that encodes a run, or `None` if it is too long.
pub(crate) fn encode_link(run: &[u8]) -> Option<String> {
    Some(encode_fragment(run)).filter(|link| link.len() <= MAX_LENGTH)
}

impl Model {
    /// Creates a share link that opens the run at the displayed time.
    pub(crate) fn create_share_link(&mut self) -> Vec<Effect> {
        (self.dialogs.share.link, self.dialogs.share.copied) = (None, None);
        self.overlay = Some(Overlay::Share);
        if self.session.scenario_and_time().is_some() {
            // A link to a built-in scenario needs only its id and the time, so no recording is
            // required.
            return Vec::new();
        }
        // Drop any pending link request, because it refers to a different moment.
        self.session.requests.discard(&Purpose::Share);
        let is_live = self.session.past.is_none();
        vec![self.session.request_job(Purpose::Share, ReplayJob::Share { is_live })]
    }

    /// Exports the run, up to the shown moment, as a scenario file.
    pub(crate) fn save_scenario(&mut self) -> Vec<Effect> {
        let is_live = self.session.past.is_none();
        vec![self.session.request_job(Purpose::Scenario, ReplayJob::Write { is_live })]
    }

    pub(crate) fn on_link_created(&mut self, result: Result<ReplayResult, ReplayError>) {
        // The user may have closed the dialog, or opened another one.
        if self.overlay != Some(Overlay::Share) {
            return;
        }
        match result.map(|result| encode_link(&result.link)) {
            Ok(Some(link)) => self.dialogs.share.link = Some(link),
            Ok(None) => {
                self.overlay = None;
                self.session.notify(PageNotice::TooLong);
            }
            Err(error) => {
                self.overlay = None;
                self.session.notify(PageNotice::NoMoment(error));
            }
        }
    }
}
