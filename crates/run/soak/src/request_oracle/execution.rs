//! Proves that a transfer, a compaction or a snapshot has taken effect, even after it has "failed".
//!
//! These requests leave the layout as it is, and their effects also have other causes. An effect
//! therefore counts only if it belongs to the election or the log entry that the request started.

use frames::AdminGoal;
use types::{
    id::StoreId,
    raft::{LogIndex, LogPosition, Role, Term},
};

use super::{Replica, Start};

/// What the owner of a request started when it accepted the request.
#[derive(Debug, Clone, Copy)]
pub(super) enum Execution {
    Transfer(Transfer),
    /// `entry` is the compaction command, or follows it. `truncated` is the owner's at the start.
    Compaction {
        entry: LogPosition,
        truncated: LogIndex,
    },
    /// `entry` is the no-op at which the snapshot ends.
    Snapshot {
        target: StoreId,
        entry: LogPosition,
    },
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Transfer {
    target: StoreId,
    /// The leader's term at the start.
    term: Term,
    /// The target's term when the request was last open.
    target_term: Term,
    has_won: bool,
}

impl Execution {
    /// Call this right after the delivery. `owner` is the replica that the request was sent to.
    pub(super) fn new(start: &Start, owner: Option<&Replica<'_>>) -> Option<Self> {
        if let AdminGoal::Leader(target) = start.goal {
            let transfer =
                Transfer { target, term: start.term, target_term: Term::ZERO, has_won: false };
            return Some(Self::Transfer(transfer));
        }

        let owner = owner.filter(|owner| owner.raft.role() == Role::Leader)?;
        let before = start.logs.get(&owner.store)?;
        let entry = owner.raft.log().last();
        match start.goal {
            _ if entry.index <= before.last => None,
            AdminGoal::Compacted => {
                // An earlier compaction may have reached other replicas before the owner.
                let truncated = start.logs.values().map(|log| log.truncated).max()?;
                Some(Self::Compaction { entry, truncated })
            }
            AdminGoal::Snapshot(target) => Some(Self::Snapshot { target, entry }),
            _ => None,
        }
    }

    /// Follows the target of a transfer. Call this after every round while the request is open.
    pub(super) fn observe(&mut self, replicas: &[Replica<'_>]) {
        if let Self::Transfer(transfer) = self
            && let Some(target) = replicas.iter().find(|replica| replica.store == transfer.target)
        {
            transfer.target_term = target.raft.term();
            transfer.has_won |= target.leads_after(transfer.term);
        }
    }

    pub(super) fn is_shown_by(&self, start: &Start, replica: &Replica<'_>) -> bool {
        let log = replica.raft.log();
        match *self {
            Self::Transfer(Transfer { target, term, target_term, has_won }) => {
                // Any later election may be one that the target has started by itself.
                let is_same_election =
                    target_term == term.next() && replica.raft.term() == target_term;
                has_won || replica.store == target && is_same_election && replica.leads_after(term)
            }
            Self::Compaction { entry, truncated } => {
                // A new or lagging replica loses its entries to a snapshot instead.
                start.logs.get(&replica.store).is_some_and(|log| log.last >= replica.truncated())
                    && replica.raft.applied_index() >= entry.index
                    && log.term(entry.index) == Some(entry.term)
                    && replica.truncated() > truncated
            }
            // A compaction would have left its own command in the log.
            Self::Snapshot { target, entry } => {
                replica.store == target
                    && replica.raft.term() == entry.term
                    && log.truncated() == entry
                    && log.last() == entry
            }
        }
    }
}
