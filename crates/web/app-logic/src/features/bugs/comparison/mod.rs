//! Side-by-side comparison of a run with an injected bug and the same run without it.

mod view;

use std::rc::Rc;

use frames::{Frame, ProcessStatus};
use protocol::{Compared, Difference};
use types::{
    id::StoreId,
    raft::{LogIndex, LogPosition, Role, Term},
    time::VirtualTime,
};

use crate::run::history::History;

pub use self::view::{ComparisonView, DifferingEvent, RunView};
use crate::{Page, run::Phase};

/// The visible width of a timeline, in pixels.
const TIMELINE_WIDTH: f64 = 480.0;
/// The time span shown before and after the divergence, in microseconds.
const MARGIN_US: u64 = 500_000;

/// A pair of runs to compare. The first has the injected bug.
#[derive(Debug, Clone, PartialEq)]
pub struct Comparison {
    pub runs: [ComparedRun; 2],
    /// The first divergence, or `None` if the runs are identical.
    pub difference: Option<Difference>,
}

/// One of the two runs and its derived state.
#[derive(Debug, Clone, PartialEq)]
pub struct ComparedRun {
    frames: Vec<Rc<Frame>>,
    /// The page state used to render this run.
    pub page: Box<Page>,
}

impl Comparison {
    /// Creates a comparison positioned shortly after the first divergence, or at the end if the
    /// runs are identical.
    pub(crate) fn new(compared: Compared) -> Self {
        let Compared { runs, difference } = compared;
        let mut comparison = Self { runs: runs.map(ComparedRun::new), difference };
        let (begin, end) = comparison.span();
        let (shown, length) = match &comparison.difference {
            Some(first) => (first.at.plus(MARGIN_US).min(end), 2 * MARGIN_US),
            None => (end, end.since(begin)),
        };
        for run in &mut comparison.runs {
            run.page.timeline.viewport.pin_right_edge(shown);
            run.page.timeline.viewport.zoom_in_to_fit(length, TIMELINE_WIDTH);
        }
        comparison.seek_to(shown);
        comparison
    }

    /// The start and end time of the runs.
    #[must_use]
    pub fn span(&self) -> (VirtualTime, VirtualTime) {
        let frames = &self.runs[0].frames;
        let at = |frame: Option<&Rc<Frame>>| frame.map(|frame| frame.now).unwrap_or_default();
        (at(frames.first()), at(frames.last()))
    }

    /// The time at which both runs are shown.
    #[must_use]
    pub fn now(&self) -> VirtualTime {
        let frame = self.runs[0].page.session.frame();
        frame.map(|frame| frame.now).unwrap_or_default()
    }

    /// Seeks both runs to `at`.
    pub(crate) fn seek_to(&mut self, at: VirtualTime) {
        for run in &mut self.runs {
            let next = run.frames.partition_point(|frame| frame.now <= at);
            run.page.session.live.newest = run.frames.get(next.saturating_sub(1)).cloned();
        }
        let [first, second] = &self.runs;
        let mut stores = first.page.cluster().stores();
        stores.retain(|store| {
            first.displayed_store_state(*store) != second.displayed_store_state(*store)
        });
        for run in &mut self.runs {
            run.page.bugs.different_stores.clone_from(&stores);
        }
    }
}

impl ComparedRun {
    /// The parts of a store's state that the stage shows.
    fn displayed_store_state(
        &self,
        store: StoreId,
    ) -> Option<(&ProcessStatus, Role, Term, LogPosition, LogIndex)> {
        let store = self.page.cluster().store(store)?;
        Some((&store.status, store.role, store.term, store.last, store.commit))
    }

    fn new(frames: Vec<Frame>) -> Self {
        let mut page = Box::<Page>::default();
        page.session.phase = Phase::Open;
        page.session.live.history = History::of_frames(&frames, &[]);
        let paused = |mut frame: Frame| {
            frame.pace.running = false;
            Rc::new(frame)
        };
        Self { frames: frames.into_iter().map(paused).collect(), page }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::frame;

    #[test]
    fn differing_stores_are_marked_in_both_runs() {
        let replay_frames = |commit| {
            let mut later = frame(900_000);
            later.stores[1].commit = LogIndex::new(commit);
            vec![frame(1_000), later]
        };
        let compared = Compared { runs: [replay_frames(7), replay_frames(6)], difference: None };
        let mut comparison = Comparison::new(compared);
        let different = |comparison: &Comparison| {
            let runs = comparison.runs.iter();
            runs.map(|run| run.page.bugs.different_stores.clone()).collect::<Vec<_>>()
        };
        assert_eq!(different(&comparison), vec![vec![StoreId::new(2)]; 2]);
        comparison.seek_to(VirtualTime::new(1_000));
        assert_eq!(different(&comparison), [[], []]);
    }
}
