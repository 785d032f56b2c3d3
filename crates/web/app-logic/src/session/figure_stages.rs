//! Where the displayed moment lies among the stages of a figure.

use protocol::figure::{FigureStage, FigureStages};

use crate::session::Session;

impl Session {
    /// The stages of the displayed run. `None` if it has none, or if an action of the user has
    /// canceled its script.
    pub(crate) fn figure_stages(&self) -> Option<&FigureStages> {
        let stages = if self.shows_recording() {
            &self.scenario.stages
        } else {
            self.startup.part.and(Some(&self.startup.stages))?
        };
        (!stages.all.is_empty()).then_some(stages)
    }

    /// The stage whose caption describes the displayed moment.
    pub(crate) fn shown_figure_stage(&self) -> Option<&FigureStage> {
        let stages = self.figure_stages()?;
        stages.all.get(stages.index_at(self.frame.as_ref()?.now)?)
    }
}
