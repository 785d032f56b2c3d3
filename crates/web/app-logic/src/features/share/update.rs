//! Creates share links to a moment of a run. A link contains everything that the replay needs, so
//! nothing is uploaded.

use protocol::{
    FigureDraft, ReplayError, ReplayJob,
    link::{MAX_LENGTH, encode_fragment},
};

use crate::{
    Effect, Overlay,
    features::{
        request::{Context, Request, Requests},
        share::{Draft, Edits, Share},
    },
    run::{effect::Picture, notices::PageNotice, queries::Purpose},
};

/// The URL fragment that encodes a run, or `None` if it is too long.
pub(crate) fn encode_link(run: &[u8]) -> Option<String> {
    Some(encode_fragment(run)).filter(|link| link.len() <= MAX_LENGTH)
}

/// A request to share or export the displayed run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ShareMsg {
    /// Creates a share link that opens the run at the displayed time.
    CreateLink,
    /// Makes a figure of the run, up to the displayed time.
    CreateFigure,
    /// The replay worker has divided the run into stages.
    Drafted(FigureDraft),
    SetTitle(String),
    SetCaption {
        stage: usize,
        text: String,
    },
    /// Another run is displayed, to which the captions do not apply.
    RunChanged,
    /// Exports a part of the page as an image.
    Picture(Picture),
    /// The replay worker has encoded the run.
    Encoded(Result<Vec<u8>, ReplayError>),
    /// The replay worker will not answer.
    JobsCanceled,
}

impl Share {
    pub(crate) fn update(&mut self, msg: ShareMsg, context: &Context, requests: &mut Requests) {
        let is_live = context.session.is_present();
        let is_waiting = context.overlay == Some(&Overlay::Share) && self.link.is_none();
        match msg {
            ShareMsg::CreateLink => {
                self.link = None;
                self.draft = None;
                requests.push(Request::Discard(Purpose::Figure));
                requests.push(Request::Overlay(Some(Overlay::Share)));
                // A link to a built-in scenario needs only its ID and the time.
                if context.session.built_in_scenario().is_none() {
                    requests.push(Request::Job(Purpose::Share, ReplayJob::Share { is_live }));
                }
            }
            ShareMsg::CreateFigure => {
                requests.push(Request::Job(Purpose::Figure, ReplayJob::Figure { is_live }));
            }
            ShareMsg::Drafted(draft) => self.draft = Some(Draft::new(draft)),
            ShareMsg::SetTitle(text) => self.edits.title = Some(text),
            ShareMsg::SetCaption { stage, text } => {
                if let Some(stage) = self.draft.as_ref().and_then(|draft| draft.stages.get(stage)) {
                    self.edits.captions.insert(stage.after, text);
                }
            }
            ShareMsg::RunChanged => self.edits = Edits::default(),
            ShareMsg::Picture(picture) => requests.push(Effect::Picture(picture)),
            // The user may have closed the dialog, or opened another one.
            ShareMsg::Encoded(_) | ShareMsg::JobsCanceled if !is_waiting => {}
            ShareMsg::Encoded(result) => match result.map(|run| encode_link(&run)) {
                Ok(Some(link)) => self.link = Some(link),
                failure => {
                    requests.close_overlay();
                    requests.push(Request::Notify(
                        failure.map_or_else(PageNotice::NoMoment, |_| PageNotice::TooLong),
                    ));
                }
            },
            ShareMsg::JobsCanceled => requests.close_overlay(),
        }
    }
}
