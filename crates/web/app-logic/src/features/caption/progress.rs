//! The steady text of an administrative request that is in progress.

use frames::{AdminGoal, action::Action};
use i18n::{key, message};
use types::{
    id::StoreId,
    scheduler::{OperatorRequest, OperatorStep},
    store::AdminCommand,
};

use super::{Caption, report::Report, snapshot, store_message};
use crate::text::{Message, format::join_stores};

impl Report<'_> {
    /// The title says what the request does, and the details say how. The picture shows how far
    /// it has come.
    pub(super) fn describe_progress(self) -> Caption {
        if self.is_waiting() {
            return self.describe_goal().detail(message!("caption-request-waiting"));
        }
        self.describe_goal().details(self.describe_probe()).details(self.method().map(Message::new))
    }

    /// Explains the probe entry that precedes a change of the voters, or the scheduler's transfer.
    fn describe_probe(self) -> Option<Message> {
        let before = self.before();
        let region = before.region.as_ref()?;
        let mut voters = region.peers.iter().filter(|peer| !before.learners.contains(&peer.id));
        let probes = match AdminGoal::of(self.action(), region)? {
            AdminGoal::Voter(learner) => region.peer_on(learner).is_some(),
            AdminGoal::NoPeer(store) => voters.any(|voter| voter.store == store),
            AdminGoal::Voters(new) => voters.any(|voter| !new.contains(&voter.store)),
            AdminGoal::Leader(_) => matches!(self.action(), Action::Operator { .. }),
            _ => false,
        };
        probes.then(|| message!("caption-probe"))
    }

    fn describe_goal(self) -> Caption {
        let on = |key, store: StoreId| message!(self.message(key), store = store.to_string());
        let merging = |target: String| message!(self.message(key!("caption-merging")), target);
        let title = match self.action() {
            Action::Admin { store, request } => match &request.command {
                AdminCommand::CompactLog { .. } => {
                    store_message(key!("caption-compacting"), *store)
                }
                AdminCommand::SendSnapshot { .. } => {
                    let receiver = self.snapshot_receiver().unwrap_or_default();
                    snapshot::describe_sending(*store, receiver)
                }
                AdminCommand::AddVoter { store } => on(key!("caption-joining"), *store),
                AdminCommand::ChangeVoters { voters } => {
                    message!(
                        self.message(key!("caption-changing-voters")),
                        new = join_stores(voters, " ")
                    )
                }
                AdminCommand::Step(OperatorStep::RemovePeer { peer }) => {
                    on(key!("caption-leaving"), peer.store)
                }
                AdminCommand::Step(OperatorStep::Split { .. }) => {
                    self.message(key!("caption-splitting"))
                }
                AdminCommand::Step(OperatorStep::Merge { target }) => merging(target.to_string()),
                _ => return self.describe_request(),
            },
            Action::Operator { request } => match request {
                OperatorRequest::AddPeer { store, .. } => on(key!("caption-joining"), *store),
                OperatorRequest::RemovePeer { store, .. } => on(key!("caption-leaving"), *store),
                OperatorRequest::MovePeer { from, to, .. } => {
                    message!(on(key!("caption-scheduler-moving"), *to), from = from.to_string())
                }
                OperatorRequest::TransferLeader { to, .. } => {
                    on(key!("caption-scheduler-transferring"), *to)
                }
                OperatorRequest::Split { .. } => self.message(key!("caption-splitting")),
                OperatorRequest::Merge { target, .. } => merging(target.to_string()),
                _ => return self.describe_request(),
            },
            _ => return self.describe_request(),
        };
        Caption::new(title)
    }

    /// What the request is waiting for while it has no entry in the log.
    fn method(self) -> Option<i18n::Key> {
        Some(match AdminGoal::of(self.action(), self.before().region.as_ref()?)? {
            AdminGoal::Member(_) | AdminGoal::Voter(_) => key!("caption-how-add"),
            AdminGoal::NoPeer(_) => key!("caption-how-remove"),
            AdminGoal::Moved { .. } => key!("caption-how-move"),
            AdminGoal::Voters(_) => key!("caption-how-change"),
            AdminGoal::Leader(_) => key!("caption-transfer-rule"),
            AdminGoal::Split(_) => key!("caption-how-split"),
            AdminGoal::MergedInto(_) => key!("caption-how-merge"),
            AdminGoal::Compacted if self.frame.settings.dialect().own_compaction => {
                key!("caption-compact-alone")
            }
            AdminGoal::Compacted => key!("caption-how-compact"),
            AdminGoal::Snapshot(_) => key!("caption-how-snapshot"),
        })
    }
}
