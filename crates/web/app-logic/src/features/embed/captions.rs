//! The captions of an embedded figure's waypoints.

use crate::{
    Page,
    run::{Waypoint, WaypointText},
};

/// The captions of a figure's waypoints, and the position among them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaptionsView {
    pub captions: Vec<FigureCaption>,
    /// The index of the caption that describes the displayed moment.
    pub current: usize,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct FigureCaption {
    pub label: Option<String>,
    pub text: String,
}

impl CaptionsView {
    /// Returns `None` if no waypoint describes the displayed moment.
    #[must_use]
    pub fn new(page: &Page) -> Option<Self> {
        let player = page.session.player()?;
        if !page.session.shows_figure() || player.has_steps() {
            return None;
        }
        let caption = |waypoint: &Waypoint| match &waypoint.text {
            Some(WaypointText::Authored { label, caption }) => FigureCaption {
                label: label.clone(),
                text: page.appearance.text(caption).to_owned(),
            },
            _ => FigureCaption::default(),
        };
        let captions = player.waypoints().iter().map(caption).collect();
        Some(Self { captions, current: player.current_waypoint()? })
    }
}
