//! The presenter view: one large sentence about the newest event.

use types::{
    action::Action,
    raft::{CommitEvidence, LogIndex, RaftFact, Role, RoleReason},
    store::AdminCommand,
    time::VirtualTime,
    view::FactBody,
};

use super::{
    State,
    feed::{Line, What},
    past::ScenePart,
};

/// What a lecturer can do in the presenter view.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Present {
    /// Enters the view.
    Enter,
    /// Leaves it.
    Leave,
    /// Goes to the next sentence. After the newest one, virtual time passes until there is another.
    Next,
    /// Goes to the previous sentence and its moment. Both go on in the neighbouring chapter of a
    /// playlist.
    Before,
    /// Goes to a chapter of the playlist, counted from 0.
    Chapter(usize),
}

/// The state of the view.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Presenter {
    /// Whether the presenter view is open.
    pub on: bool,
    /// Virtual time pauses when there is a sentence with a higher number than this; absent if it
    /// does not wait for one.
    pub(crate) until: Option<u64>,
}

/// A narrower stage has no room for cards beside the stores, in pixels.
const NARROW: f64 = 560.0;

impl State {
    /// Whether the stage is drawn as on a telephone. The presenter view keeps its layout there.
    #[must_use]
    pub fn is_stage_small(&self) -> bool {
        self.window.small || self.presenter.on && self.window.stage.0 < NARROW
    }

    /// The events that are important enough for a large sentence, newest first.
    pub(crate) fn headlines(&self) -> impl Iterator<Item = &Line> {
        self.feed.lines.iter().filter(|line| match &line.what {
            // The election itself is an event, too.
            What::Action(Action::Admin { request, .. })
                if request.command == AdminCommand::Campaign =>
            {
                false
            }
            What::Action(_) | What::Ways { .. } => true,
            What::Fact(fact) => self.is_headline(&fact.fact.body),
            What::Late(_) | What::Skipped(_) => false,
        })
    }

    /// The moments that a lecturer steps through, in no order: each has a sentence.
    pub(crate) fn lecture_steps(&self) -> impl Iterator<Item = VirtualTime> {
        let past = self.past.as_ref().filter(|past| past.subject.is_some());
        let scene = past
            .into_iter()
            .flat_map(|past| [past.subject, Some(past.live.now)]);
        self.headlines().map(|line| line.at).chain(scene.flatten())
    }

    /// Whether the text of the scene says the most about this moment: the one that it is about, or
    /// its end.
    #[must_use]
    pub fn is_scene_point(&self) -> bool {
        let end = self.past.as_ref().map(|past| past.live.now);
        let is_end = self.frame.as_ref().map(|frame| frame.now) >= end;
        match self.scene_part() {
            Some(ScenePart::Subject) => true,
            Some(ScenePart::After) => is_end,
            Some(ScenePart::Before) | None => false,
        }
    }

    /// The newest important event at the moment that is shown.
    #[must_use]
    pub fn headline(&self) -> Option<&Line> {
        let now = self.frame.as_ref()?.now;
        self.headlines().find(|line| line.at <= now)
    }

    fn is_headline(&self, body: &FactBody) -> bool {
        match body {
            FactBody::RegionChanged { .. }
            | FactBody::RulesChanged { .. }
            | FactBody::Crashed(_) => true,
            FactBody::Raft(fact) => match fact {
                RaftFact::RoleChanged { role, reason, .. } => {
                    *role != Role::Follower || *reason == RoleReason::QuorumLost
                }
                RaftFact::SnapshotRestored { .. } => true,
                RaftFact::Committed {
                    to,
                    evidence: CommitEvidence::Quorum { .. },
                    ..
                } => self.is_command(*to),
                _ => false,
            },
            _ => false,
        }
    }

    /// Whether the entry at this index holds a client's command, as far as the list of events
    /// knows.
    fn is_command(&self, index: LogIndex) -> bool {
        self.feed.lines.iter().any(|line| match &line.what {
            What::Fact(fact) => {
                matches!(&fact.fact.body, FactBody::Proposed { at, .. } if at.index == index)
            }
            _ => false,
        })
    }
}
