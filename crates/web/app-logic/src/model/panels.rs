//! A figure as panels for printing. Each panel is a page of its own that displays one stage, so it
//! is drawn by the same components as the figure.

use std::rc::Rc;

use protocol::figure::Panel;

use crate::{Model, Page, features::map::StageMode, run::Player};

/// A panel with a longer log shows only the terms, because paper cannot scroll.
const MAX_LABELED_ENTRIES: usize = 4;

#[derive(Debug, Clone, PartialEq)]
pub struct PrintedPanel {
    pub label: String,
    pub caption: String,
    pub has_logs: bool,
    pub has_long_logs: bool,
    pub has_data: bool,
    pub model: Model,
}

impl PrintedPanel {
    /// One panel for each stage that the displayed figure has reached.
    #[must_use]
    pub fn all(page: &Page) -> Vec<Self> {
        let Some(figure) = page.session.player().and_then(|player| player.recording.as_ref())
        else {
            return Vec::new();
        };
        let mut stores = figure.stage_frames.iter().flat_map(|frame| &frame.stores);
        let has_long_logs = stores.any(|store| store.entries.len() > MAX_LABELED_ENTRIES);
        let stages = figure.stages.all.iter().zip(figure.stage_frames.iter()).enumerate();
        let panels = stages.map(|(index, (stage, frame))| {
            let mut shown = Page { session: page.session.clone(), ..Page::default() };
            shown.appearance = page.appearance.clone();
            shown.stage.mode = page.stage.mode;
            let mut player = Player::new(frame.clone().into(), false);
            player.recording = Some(Rc::clone(figure));
            shown.session.replace_player(Some(player));
            shown.session.selected = None;
            Self {
                label: figure.stages.label(index),
                caption: page.appearance.text(&stage.caption).to_owned(),
                has_logs: StageMode::shown(&shown) == StageMode::Ring,
                has_long_logs,
                has_data: page.session.needs_panel(Panel::Data),
                model: Model { page: shown, ..Model::default() },
            }
        });
        panels.collect()
    }
}
