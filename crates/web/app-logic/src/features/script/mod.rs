//! The script beside a figure or a challenge, and the drafts of its author.
//!
//! A script is identified by its link. *Run* opens the edited text like a dropped file, so the
//! result is another run with another link, and the draft moves there.

mod compose;
mod view;

use protocol::{
    lesson::FileError,
    scenario::ScenarioFile,
    script::{ScriptSource, ScriptStop},
};
use serde::{Deserialize, Serialize};

pub use self::{
    compose::ScriptDraft,
    view::{EditorView, StopView, describe_stop},
};
use crate::{
    Effect, Page,
    features::{
        playback::PlayerMsg,
        request::{Context, Request, Requests},
        side_panel::{SidePanelMsg, Tab},
    },
    run::{
        Session,
        memory::{Memory, draft_key},
        notices::PageNotice,
    },
};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Editor {
    /// The link of the displayed script.
    shown: Option<String>,
    /// Set while the lesson worker parses a text from the editor.
    request: Option<Requested>,
    /// The user's script that is valid, but not displayed yet.
    opening: Option<Opening>,
    /// Why the text in the editor cannot be run.
    error: Option<Box<FileError>>,
    had_stop: bool,
    /// Whether the page shows the figure as panels for printing.
    pub shows_panels: bool,
}

/// A stored format.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Draft {
    /// The displayed script as its author wrote it. Unlike its link, this has the solution.
    ran: String,
    text: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Requested {
    /// An edited version of this script.
    Edit(ScriptSource),
    NewFigure,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Opening {
    link: String,
    text: String,
    /// `None` for a dropped file.
    request: Option<Requested>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ScriptMsg {
    Edit(String),
    /// Returns to the text of the displayed run.
    Discard,
    Run,
    Download,
    ShowPanels(bool),
    /// *Make a figure* has produced this script.
    Written(String),
    /// A script of the user is valid, and about to be opened.
    Accepted {
        link: String,
        text: String,
    },
    /// A file is invalid for this reason.
    Refused(Box<FileError>),
    /// Follows the displayed run.
    Sync,
}

impl Editor {
    pub(crate) fn update(
        &mut self,
        msg: ScriptMsg,
        memory: &Memory,
        context: &Context,
        requests: &mut Requests,
    ) {
        let session = context.session;
        if msg == ScriptMsg::Sync {
            return self.sync(session, memory, requests);
        }
        let shown = editable(session).and_then(|source| Some((source, Draft::of(source, memory)?)));
        match (msg, shown) {
            (ScriptMsg::Edit(text), Some((source, draft))) => {
                requests.push(Draft { text, ..draft }.save(source));
            }
            (ScriptMsg::Discard, Some((source, Draft { ran, .. }))) => {
                self.error = None;
                requests.push(Draft { text: ran.clone(), ran }.save(source));
            }
            (ScriptMsg::Run, Some((source, draft))) => {
                self.error = None;
                self.request = Some(Requested::Edit(source.clone()));
                requests.push(PlayerMsg::OpenFile(draft.text));
            }
            (ScriptMsg::Download, Some((_, draft))) => {
                requests.push(Effect::Save { name: file_name(session), bytes: draft.text.into() });
            }
            (ScriptMsg::ShowPanels(is_shown), _) => {
                self.shows_panels = is_shown;
                requests.close_overlay();
                requests.push(Request::StopPlaying);
            }
            (ScriptMsg::Written(text), _) => {
                self.request = Some(Requested::NewFigure);
                requests.push(PlayerMsg::OpenFile(text));
            }
            (ScriptMsg::Accepted { link, text }, _) => {
                self.opening = Some(Opening { link, text, request: self.request.take() });
            }
            (ScriptMsg::Refused(reason), _) => match self.request.take() {
                Some(Requested::Edit(_)) => self.error = Some(reason),
                _ => requests.push(Request::Notify(PageNotice::File(reason.text))),
            },
            // The message is about a script that is no longer displayed.
            _ => {}
        }
    }

    fn sync(&mut self, session: &Session, memory: &Memory, requests: &mut Requests) {
        let source = editable(session);
        let link = source.map(|source| &source.link);
        if self.shown.as_ref() != link {
            self.shown = link.cloned();
            self.error = None;
            self.had_stop = false;
        }
        self.shows_panels &= is_printable(session);
        let Some(source) = source else {
            return;
        };
        if let Some(opened) = self.opening.take_if(|opening| opening.link == source.link) {
            opened.move_draft(source, memory, requests);
        }
        let has_stop = stop(session).is_some();
        if has_stop && !self.had_stop {
            requests.push(SidePanelMsg::Reveal(Tab::Script));
        }
        self.had_stop = has_stop;
    }

    /// Whether the run that is being opened is the user's new script, which has its own position.
    pub(crate) const fn is_opening(&self) -> bool {
        self.opening.is_some()
    }
}

impl Opening {
    /// Makes the text the draft of `source`, which is now displayed.
    fn move_draft(self, source: &ScriptSource, memory: &Memory, requests: &mut Requests) {
        let mut draft = Draft { text: self.text.clone(), ran: self.text };
        if let Some(Requested::Edit(edited)) = &self.request
            && let Some(Draft { ran, text }) = Draft::of(edited, memory)
        {
            // The author may have kept typing.
            draft.text = text;
            requests.push(Draft { text: ran.clone(), ran }.save(edited));
        }
        requests.push(draft.save(source));
        if self.request.is_some() {
            requests.push(SidePanelMsg::Reveal(Tab::Script));
        }
    }
}

impl Draft {
    fn of(source: &ScriptSource, memory: &Memory) -> Option<Self> {
        let unedited = || source.text.clone().map(|text| Self { ran: text.clone(), text });
        memory.get(&draft_key(&source.link)).or_else(unedited)
    }

    /// The browser keeps a draft only while it has something that the link does not show.
    fn save(self, source: &ScriptSource) -> Request {
        let is_in_link = source.text.as_ref() == Some(&self.text) && self.ran == self.text;
        Request::SaveDraft(draft_key(&source.link), (!is_in_link).then_some(self))
    }
}

/// The name of the file that the script came from, or else one for a new file.
fn file_name(session: &Session) -> String {
    let file = session.file.as_ref().filter(|_| !session.shows_recording());
    match (session.built_in_scenario(), file) {
        (Some(id), _) => format!("{id}.toml"),
        (_, Some(file)) if file.name.to_lowercase().ends_with(".toml") => file.name.clone(),
        (_, Some(file)) if file.goal.is_some() => "challenge.toml".to_owned(),
        _ => "figure.toml".to_owned(),
    }
}

/// The source of the displayed figure or challenge.
pub(crate) fn source(session: &Session) -> Option<&ScriptSource> {
    match session.recording() {
        Some(recording) => recording.script.as_ref(),
        None => session.file.as_ref()?.source.as_ref(),
    }
}

/// Like [`source`], if it has a text and the page has an editor.
pub(crate) fn editable(session: &Session) -> Option<&ScriptSource> {
    source(session).filter(|source| source.text.is_some() && !session.setup.embed)
}

/// The line at which the script of the displayed run has failed.
fn stop(session: &Session) -> Option<&ScriptStop> {
    session.recording().map_or(session.stop.as_ref(), |recording| recording.stop.as_ref())
}

/// Whether the displayed run can be printed as panels. An embed prints as a part of its host page.
#[must_use]
pub fn is_printable(session: &Session) -> bool {
    let has_stages = session.recording().is_some_and(|figure| !figure.stage_frames.is_empty());
    has_stages && source(session).is_some() && !session.setup.embed
}

/// The number of the stage of `file` that corresponds to the displayed one, if the user has edited
/// the displayed figure into `file`.
pub(crate) fn stage_to_keep(page: &Page, file: &ScenarioFile) -> Option<String> {
    let is_edit = matches!(page.script.request, Some(Requested::Edit(_))) && file.goal.is_none();
    let current = page.session.waypoint_position().filter(|_| is_edit)?.current?;
    Some(file.script.as_ref()?.stages.len().min(current + 1).to_string())
}
