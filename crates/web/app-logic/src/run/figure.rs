//! The stages of an embedded figure. Its cluster runs each stage once, so that the reader can act
//! on it at any time, and the player replays the stages that the cluster has already reached.

use crate::run::{Session, Source, StagePosition};
use protocol::{Goal, OtherRun, ToConductor, figure::FigureStages, shared_figure::LinkPayload};
use std::ops::Range;
use types::time::VirtualTime;

impl Session {
    /// `None` unless the cluster follows a figure's script. An action of the user cancels that.
    pub(crate) fn figure_stages(&self) -> Option<&FigureStages> {
        let stages = &self.startup.stages;
        let is_figure = self.startup.follows_script && !stages.all.is_empty();
        (is_figure && !self.shows_recording()).then_some(stages)
    }

    /// Whether the displayed run is a figure with captions, where only its author speaks.
    pub(crate) fn is_captioned_figure(&self) -> bool {
        match self.figure_stages() {
            Some(stages) => stages.all.iter().any(|stage| !stage.caption.is_empty()),
            None => {
                matches!(self.source(), Some(Source::Scenario(_))) && self.has_authored_stages()
            }
        }
    }

    /// The stages of the figure in the embed's link. A challenge starts after them.
    pub(crate) fn linked_stages(&self) -> Option<FigureStages> {
        match &self.setup.run {
            Some(OtherRun::Recording(run))
                if self.setup.continues_recording() && !self.is_challenge() =>
            {
                Some(LinkPayload::decode(run).figure?.to_stages())
            }
            _ => None,
        }
    }

    pub(super) fn figure_position(&self) -> Option<StagePosition> {
        let stages = self.figure_stages()?;
        let now = self.frame()?.now;
        Some(StagePosition {
            current: stages.index_at(now),
            count: stages.all.len(),
            has_previous: stages.time_before(now).is_some(),
            has_next: stages.has_stage_after(now),
        })
    }

    pub(super) fn show_previous_figure_stage(&mut self) {
        if let (Some(stages), Some(frame)) = (self.figure_stages(), self.frame())
            && let Some(time) = stages.time_before(frame.now)
        {
            self.stop_playing();
            self.seek(Goal::Time(time), None);
        }
    }

    pub(super) fn show_next_figure_stage(&mut self) {
        let (Some(stages), Some(frame)) = (self.figure_stages(), self.frame()) else {
            return;
        };
        if let Some(time) = stages.time_after(frame.now) {
            self.stop_playing();
            self.seek(Goal::Time(time), None);
        } else if stages.has_stage_after(frame.now) {
            self.set_resumes(false);
            self.go_live();
            self.send(ToConductor::SkipToStage);
        }
    }

    /// The period up to the next stage, starting over after the last one. Returns `None` if the
    /// cluster has yet to reach that stage.
    pub(super) fn figure_period_to_replay(&self) -> Option<Range<VirtualTime>> {
        let stages = self.figure_stages().filter(|_| !self.is_running())?;
        let now = self.frame()?.now;
        let start = if stages.has_stage_after(now) { now } else { *stages.times.first()? };
        Some(start..stages.time_after(start)?)
    }
}
