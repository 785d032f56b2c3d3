//! The presenter view, which describes the latest important event in a large headline.

pub(crate) mod update;

use frames::action::Action;
use types::{
    raft::{CommitEvidence, LogIndex, RaftFact, Role, RoleReason},
    store::AdminCommand,
    time::VirtualTime,
    view::FactBody,
};

use crate::session::{
    Session,
    history::feed::{Line, What},
};

/// A user action in the presenter view.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PresenterMsg {
    /// Enters the presenter view.
    Enter,
    /// Leaves the presenter view.
    Leave,
    /// Goes to the next headline or stage. If there is none yet, runs until a headline appears.
    Next,
    /// Goes to the previous headline. In a playlist, `Next` and `Previous` continue into the
    /// adjacent chapter.
    Previous,
    /// Goes to a chapter of the playlist, counted from 0.
    Chapter(usize),
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Presenter {
    /// Whether the presenter view is open.
    pub on: bool,
    /// If set, the simulation pauses at the first headline whose event feed line number exceeds
    /// this value.
    pub(crate) until: Option<u64>,
}

/// The events that the presenter view shows as headlines, newest first.
pub(crate) fn headlines(session: &Session) -> impl Iterator<Item = &Line> {
    session.history.feed.lines.iter().filter(|line| match &line.what {
        // Skip the campaign request, because the resulting election gets its own headline.
        What::Action(Action::Admin { request, .. })
            if request.command == AdminCommand::Campaign =>
        {
            false
        }
        What::Action(_) | What::Links { .. } => true,
        What::Fact(fact) => is_headline(session, &fact.fact.body),
        What::Late(_) | What::Skipped(_) => false,
    })
}

/// The times that the presenter view steps through, in no particular order. For a figure, these are
/// its stages, which its captions describe. Otherwise they are every headline, and the key moment
/// and the end of a scenario.
pub(crate) fn presenter_step_times(session: &Session) -> Vec<VirtualTime> {
    if let Some(stages) = session.figure_stages().filter(|_| session.shows_recording()) {
        return stages.times.clone();
    }
    let scenario = session
        .past
        .as_ref()
        .filter(|past| past.subject.is_some())
        .into_iter()
        .flat_map(|past| [past.subject, Some(past.live.now)]);
    headlines(session).map(|line| line.at).chain(scenario.flatten()).collect()
}

fn is_headline(session: &Session, body: &FactBody) -> bool {
    match body {
        FactBody::RegionChanged { .. } | FactBody::RulesChanged { .. } | FactBody::Crashed(_) => {
            true
        }
        FactBody::Raft(fact) => match fact {
            RaftFact::RoleChanged { role, reason, .. } => {
                *role != Role::Follower || *reason == RoleReason::QuorumLost
            }
            RaftFact::SnapshotRestored { .. } => true,
            RaftFact::Committed { to, evidence: CommitEvidence::Quorum { .. }, .. } => {
                is_client_entry(session, *to)
            }
            _ => false,
        },
        _ => false,
    }
}

/// Whether the event feed shows that a client command was proposed at this log index.
fn is_client_entry(session: &Session, index: LogIndex) -> bool {
    session.history.feed.lines.iter().any(|line| match &line.what {
        What::Fact(fact) => {
            matches!(&fact.fact.body, FactBody::Proposed { at, .. } if at.index == index)
        }
        _ => false,
    })
}
