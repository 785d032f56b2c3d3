//! The important events of a run that has no author to choose its waypoints.

use crate::run::history::{
    History,
    feed::{Line, What},
};
use frames::action::Action;
use types::{
    raft::{CommitEvidence, LogIndex, RaftFact, Role, RoleReason},
    store::AdminCommand,
    view::FactBody,
};

impl History {
    /// The events that are worth stopping for, newest first.
    pub(crate) fn headlines(&self) -> impl Iterator<Item = &Line> {
        self.feed.lines.iter().filter(|line| match &line.what {
            // Skip the campaign request, because the resulting election gets its own headline.
            What::Action(Action::Admin { request, .. })
                if request.command == AdminCommand::Campaign =>
            {
                false
            }
            // So does the commit of a write.
            What::Action(Action::Submit { .. }) => false,
            What::Action(_) | What::Links { .. } => true,
            What::Fact(fact) => self.is_headline(&fact.fact.body),
            What::Late(_) | What::Skipped(_) | What::Reloaded => false,
        })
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
                RaftFact::Committed { to, evidence: CommitEvidence::Quorum { .. }, .. } => {
                    self.is_client_entry(*to)
                }
                _ => false,
            },
            _ => false,
        }
    }

    /// Whether the event feed shows that a client command was proposed at this log index.
    fn is_client_entry(&self, index: LogIndex) -> bool {
        self.feed.lines.iter().any(|line| match &line.what {
            What::Fact(fact) => {
                matches!(&fact.fact.body, FactBody::Proposed { at, .. } if at.index == index)
            }
            _ => false,
        })
    }
}
