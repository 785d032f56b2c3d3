//! Turns a run into a figure, with one stage per action and captions that the author edits.

use std::collections::BTreeMap;

use frames::{Frame, TimedAction};
use i18n::message;
use protocol::{
    FigureDraft,
    figure::Panel,
    shared_figure::{SharedFigure, SharedStage},
};
use types::time::VirtualTime;

use super::{SharedMoment, update::encode_link};
use crate::{
    Page,
    features::{caption::Caption, map::StageMode},
    run::WaypointText,
    text::{Locale, Message, variants::describe_action},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Draft {
    recording: Vec<u8>,
    has_operations: bool,
    pub(super) stages: Vec<DraftStage>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct DraftStage {
    /// The time of the previous stage. Unlike `at`, it stays the same as the run continues.
    pub(super) after: Option<VirtualTime>,
    at: VirtualTime,
    /// The sentences of the caption until the author edits it.
    suggestion: Vec<Message>,
}

/// What the author has typed. It outlives the dialog, so that they can add actions to the run.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Edits {
    pub(super) title: Option<String>,
    /// The keys are values of [`DraftStage::after`].
    pub(super) captions: BTreeMap<Option<VirtualTime>, String>,
}

impl Draft {
    pub(super) fn new(draft: FigureDraft) -> Self {
        let mut stages: Vec<DraftStage> = Vec::new();
        for frame in &draft.frames {
            let after = stages.last().map(|previous| previous.at);
            stages.push(DraftStage::new(after, frame, &draft.actions));
        }
        let has_operations = draft.frames.iter().any(|frame| !frame.operations.is_empty());
        Self { recording: draft.link, has_operations, stages }
    }
}

impl DraftStage {
    fn new(after: Option<VirtualTime>, frame: &Frame, actions: &[TimedAction]) -> Self {
        let mut suggestion = Vec::new();
        for TimedAction { at, action, .. } in actions {
            if after.is_some_and(|after| after < *at && *at <= frame.now) {
                suggestion.push(message!("share-figure-action", action = describe_action(action)));
            }
        }
        suggestion.push(Caption::of_frame(frame, true).title);
        Self { after, at: frame.now, suggestion }
    }

    fn caption(&self, page: &Page, locale: &Locale) -> String {
        if let Some(text) = page.share.edits.captions.get(&self.after) {
            return text.clone();
        }
        // A figure that was opened from its link keeps its captions.
        let mut waypoints = page.session.recording().into_iter().flat_map(|shown| &shown.waypoints);
        if let Some(waypoint) = waypoints.find(|waypoint| waypoint.at == self.at)
            && let Some(WaypointText::Authored { caption, .. }) = &waypoint.text
        {
            return page.appearance.text(caption).to_owned();
        }
        let sentences: Vec<_> = self.suggestion.iter().map(|text| locale.translate(text)).collect();
        sentences.join(" ").replace("。 ", "。")
    }
}

/// The fields of the figure in the *Share* dialog, and the link that they result in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FigureForm {
    pub title: String,
    pub captions: Vec<String>,
    /// The link, or why there is none.
    pub link: Result<SharedMoment, Message>,
}

impl FigureForm {
    /// Returns `None` until the user has asked for a figure.
    pub fn new(page: &Page, locale: &Locale) -> Option<Self> {
        let draft = page.share.draft.as_ref()?;
        let shown_title = page.session.recording().and_then(|shown| shown.title.as_ref());
        let shown_title = shown_title.map_or("", |title| page.appearance.text(title));
        let title = page.share.edits.title.as_deref().unwrap_or(shown_title).to_owned();
        let captions: Vec<_> =
            draft.stages.iter().map(|stage| stage.caption(page, locale)).collect();
        let stages = draft
            .stages
            .iter()
            .zip(&captions)
            .map(|(stage, caption)| SharedStage { at: stage.at, caption: caption.trim().into() })
            .filter(|stage| !stage.caption.is_empty())
            .collect();
        let panel = match StageMode::shown(page) {
            StageMode::Map => Panel::Map,
            StageMode::Ring if draft.has_operations => Panel::Data,
            StageMode::Ring => Panel::Logs,
        };
        let figure = SharedFigure { title: title.trim().to_owned(), panel, stages };
        let link = match encode_link(&figure.encode(&draft.recording)) {
            _ if figure.stages.is_empty() => Err(message!("share-figure-empty")),
            Some(fragment) => Ok(SharedMoment::Recording(fragment + &super::view_suffix(page))),
            None => Err(message!("share-figure-too-long")),
        };
        Some(Self { title, captions, link })
    }
}
