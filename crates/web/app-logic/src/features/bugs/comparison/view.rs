//! What the page shows of a comparison.

use std::rc::Rc;

use frames::FactFrame;
use types::{id::StoreId, time::VirtualTime};

use super::{ComparedRun, Comparison};
use crate::{
    features::{
        logs::LogsView,
        stage::Scene,
        timeline::{Diagram, DiagramSource},
    },
    text::{Message, facts},
};

#[derive(Debug, Clone, PartialEq)]
pub struct ComparisonView {
    pub with_bug: RunView,
    pub correct: RunView,
    /// `None` if the runs are identical.
    pub first_difference: Option<VirtualTime>,
    pub start: VirtualTime,
    pub now: VirtualTime,
    pub end: VirtualTime,
}

/// One run at the displayed time.
#[derive(Debug, Clone, PartialEq)]
pub struct RunView {
    pub scene: Rc<Scene>,
    pub logs: Rc<LogsView>,
    pub diagram: Option<Rc<Diagram>>,
    /// What happens in this run at the first difference, if anything.
    pub differing_event: Option<DifferingEvent>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct DifferingEvent {
    pub store: StoreId,
    pub description: Message,
}

impl ComparisonView {
    #[must_use]
    pub fn new(comparison: &Comparison) -> Self {
        let difference = comparison.difference.as_ref();
        let [with_bug, correct] = [0, 1].map(|position| {
            let fact = difference.and_then(|difference| difference.facts[position].as_ref());
            RunView::new(&comparison.runs[position], fact)
        });
        let (start, end) = comparison.span();
        Self {
            with_bug,
            correct,
            first_difference: difference.map(|difference| difference.at),
            start,
            now: comparison.now(),
            end,
        }
    }
}

impl RunView {
    fn new(run: &ComparedRun, fact: Option<&FactFrame>) -> Self {
        let session = &run.page.session;
        Self {
            scene: Rc::new(Scene::new(&run.page)),
            logs: Rc::new(LogsView::new(&run.page)),
            diagram: session.frame().map(Rc::as_ref).map(|frame| {
                Rc::new(Diagram::new(&DiagramSource {
                    end: run.frames.last().map(|last| last.now),
                    ..DiagramSource::new(frame, session.history(), run.page.timeline.viewport)
                }))
            }),
            differing_event: fact.zip(session.frame().map(Rc::as_ref)).map(|(fact, frame)| {
                DifferingEvent {
                    store: fact.store,
                    description: facts::describe(fact, frame, &session.history().feed.peers),
                }
            }),
        }
    }
}
