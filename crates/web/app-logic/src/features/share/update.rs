//! Creates share links to a moment of a run. A link contains everything that the replay needs, so
//! nothing is uploaded.

use protocol::{
    ReplayError, ReplayJob, ReplayResult,
    link::{MAX_LENGTH, encode_fragment},
};

use crate::{
    Effect, Overlay,
    features::share::Share,
    session::{Session, notices::PageNotice, requests::Purpose},
};

/// The URL fragment that encodes a run, or `None` if it is too long.
pub(crate) fn encode_link(run: &[u8]) -> Option<String> {
    Some(encode_fragment(run)).filter(|link| link.len() <= MAX_LENGTH)
}

/// A request to share or export the displayed run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ShareMsg {
    /// Creates a share link that opens the run at the displayed time.
    CreateLink,
    /// Saves the run as a scenario, up to the displayed time.
    SaveScenario,
    /// Exports a part of the page as an image.
    Picture(Picture),
}

impl Share {
    pub(crate) fn update(&mut self, msg: ShareMsg, session: &mut Session) -> Vec<Effect> {
        match msg {
            ShareMsg::CreateLink => self.create_link(session),
            ShareMsg::SaveScenario => save_scenario(session),
            ShareMsg::Picture(picture) => vec![Effect::Picture(picture)],
        }
    }

    /// Creates a share link that opens the run at the displayed time.
    fn create_link(&mut self, session: &mut Session) -> Vec<Effect> {
        self.link = None;
        session.overlay = Some(Overlay::Share);
        if session.scenario_and_time().is_some() {
            // A link to a built-in scenario needs only its id and the time, so no recording is
            // required.
            return Vec::new();
        }
        // Drop any pending link request, because it refers to a different moment.
        session.requests.discard(&Purpose::Share);
        let is_live = session.past.is_none();
        vec![session.request_job(Purpose::Share, ReplayJob::Share { is_live })]
    }

    pub(crate) fn on_link_created(
        &mut self,
        session: &mut Session,
        result: Result<ReplayResult, ReplayError>,
    ) {
        // The user may have closed the dialog, or opened another one.
        if session.overlay != Some(Overlay::Share) {
            return;
        }
        match result.map(|result| encode_link(&result.link)) {
            Ok(Some(link)) => self.link = Some(link),
            Ok(None) => {
                session.overlay = None;
                session.notify(PageNotice::TooLong);
            }
            Err(error) => {
                session.overlay = None;
                session.notify(PageNotice::NoMoment(error));
            }
        }
    }
}

/// Exports the run, up to the shown moment, as a scenario file.
fn save_scenario(session: &mut Session) -> Vec<Effect> {
    let is_live = session.past.is_none();
    vec![session.request_job(Purpose::Scenario, ReplayJob::Write { is_live })]
}

/// A request to export a part of the page as an image.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Picture {
    /// The id of the DOM element to export.
    pub part: &'static str,
    /// The format: `svg` or `png`.
    pub format: &'static str,
}
