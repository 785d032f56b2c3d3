//! Where the displayed moment lies among the stages of a figure.

use protocol::figure::FigureStage;
use types::time::VirtualTime;

use crate::session::Session;

/// The stages of a figure, and the times of those that its run has reached.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct FigureStages {
    pub(crate) all: Vec<FigureStage>,
    pub(crate) times: Vec<VirtualTime>,
}

impl FigureStages {
    /// The index of the stage that the run is at or is moving toward. `None` before the first stage
    /// and after the last one, where no caption applies.
    pub(crate) fn index_at(&self, now: VirtualTime) -> Option<usize> {
        let has_begun = *self.times.first()? <= now;
        let index = self.times.partition_point(|time| *time < now);
        (has_begun && index < self.all.len()).then_some(index)
    }

    pub(crate) fn time_before(&self, now: VirtualTime) -> Option<VirtualTime> {
        self.times.iter().copied().rfind(|time| *time < now)
    }

    /// The time of the next stage, if the run has already reached it.
    pub(crate) fn time_after(&self, now: VirtualTime) -> Option<VirtualTime> {
        self.times.iter().copied().find(|time| *time > now)
    }

    pub(crate) fn has_stage_after(&self, now: VirtualTime) -> bool {
        self.times.len() < self.all.len() || self.time_after(now).is_some()
    }
}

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
