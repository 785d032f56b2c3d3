//! Matches delivered messages with the facts and the replies that they cause.

use std::collections::VecDeque;

use frames::{Decision, DeliveredMessage, MAX_FRAME_DELIVERIES, MessageDetail, MessageFrame};
use types::{
    event::{EventId, OutputId},
    id::{PeerId, RegionId, StoreId},
    raft::{AppendRefusal, AppendResult, Message, MessageBody, MessageKind, RaftFact, VoteVerdict},
    sorted::SortedMap,
    store::StoreMessage,
    view::{Fact, FactBody},
};

/// The number of deliveries retained over all regions.
const MAX_DELIVERIES: usize = 64;

/// The most recent deliveries, oldest first.
#[derive(Debug, Clone, Default)]
pub(crate) struct Deliveries(VecDeque<Arrival>);

#[derive(Debug, Clone)]
struct Arrival {
    event: EventId,
    delivered: DeliveredMessage,
}

impl Deliveries {
    pub(crate) fn on_arrived(&mut self, message: &MessageFrame, event: EventId) {
        if self.0.len() == MAX_DELIVERIES {
            self.0.pop_front();
        }
        let delivered = DeliveredMessage { message: message.clone(), decision: None, reply: None };
        self.0.push_back(Arrival { event, delivered });
    }

    /// Links a reply to its request. An accepted heartbeat or empty append causes no fact, so the
    /// reply is the only evidence of the decision.
    pub(crate) fn on_sent(&mut self, sent: &StoreMessage, id: OutputId) {
        let Some(reply) = sent.body.raft().filter(|message| is_reply(&message.body)) else {
            return;
        };
        let request = self.newest_first().find(|delivered| {
            let request = &delivered.message;
            request.to == sent.from.store
                && request.from == sent.to.store
                && request.region == sent.region
                && delivered.reply.is_none()
                && answers(reply, request)
        });
        if let Some(request) = request {
            request.reply = Some(id);
            request.decision = request.decision.or(decision_in_reply(reply, &request.message));
        }
    }

    pub(crate) fn on_fact(
        &mut self,
        store: StoreId,
        fact: &Fact,
        store_of: &SortedMap<PeerId, StoreId>,
    ) {
        let FactBody::Raft(raft_fact) = &fact.body else {
            return;
        };
        let Some(decision) = decision_in_fact(raft_fact, store_of) else {
            return;
        };
        let request = if let RaftFact::SnapshotRestored { last, .. } = raft_fact {
            // The cause of this fact is the snapshot's last chunk.
            self.newest_first().find(|DeliveredMessage { message, .. }| {
                message.kind == MessageKind::Snapshot
                    && message.fields.log_index == Some(last.index)
                    && message.region == fact.region
                    && message.to == store
            })
        } else {
            let cause = self.0.iter_mut().rfind(|arrival| arrival.event <= fact.cause);
            cause
                .filter(|arrival| arrival.event == fact.cause)
                .map(|arrival| &mut arrival.delivered)
        };
        let Some(request) = request else {
            return;
        };
        // `Appended` also follows `ConflictsDeleted`, and the reply that wins an election.
        let adds_nothing = decision == Decision::Accepted
            && (request.decision.is_some() || request.message.kind != MessageKind::Append);
        if !adds_nothing {
            request.decision = Some(decision);
        }
    }

    /// The most recent deliveries in `region`, oldest first.
    pub(crate) fn in_region(&self, region: RegionId) -> Vec<DeliveredMessage> {
        let mut newest: Vec<DeliveredMessage> = self
            .0
            .iter()
            .rev()
            .filter(|arrival| arrival.delivered.message.region == region)
            .take(MAX_FRAME_DELIVERIES)
            .map(|arrival| arrival.delivered.clone())
            .collect();
        newest.reverse();
        newest
    }

    fn newest_first(&mut self) -> impl Iterator<Item = &mut DeliveredMessage> {
        self.0.iter_mut().rev().map(|arrival| &mut arrival.delivered)
    }
}

const fn is_reply(body: &MessageBody) -> bool {
    matches!(
        body,
        MessageBody::AppendResponse { .. }
            | MessageBody::HeartbeatResponse { .. }
            | MessageBody::RequestVoteResponse { .. }
            | MessageBody::PreVoteResponse { .. }
    )
}

/// Whether `reply` can be the reply to `request`. Raft's messages have no request IDs.
fn answers(reply: &Message, request: &MessageFrame) -> bool {
    let is_replication = matches!(request.kind, MessageKind::Append | MessageKind::Snapshot);
    let is_same_term = request.term == reply.term;
    match reply.body {
        MessageBody::AppendResponse { result: AppendResult::Matched { index } } => {
            let end = match request.detail {
                MessageDetail::Entries(_, last) => Some(last),
                _ => request.fields.log_index,
            };
            is_replication && is_same_term && end == Some(index)
        }
        MessageBody::AppendResponse { result: AppendResult::Rejected { refused, .. } } => {
            is_replication && is_same_term && request.fields.log_index == Some(refused)
        }
        MessageBody::AppendResponse { result: AppendResult::Stale } => {
            is_replication && request.term < reply.term
        }
        MessageBody::HeartbeatResponse { .. } => request.kind == MessageKind::Heartbeat,
        MessageBody::RequestVoteResponse { granted, .. } => {
            request.kind == MessageKind::RequestVote && (is_same_term || !granted)
        }
        MessageBody::PreVoteResponse { .. } => request.kind == MessageKind::PreVote,
        _ => false,
    }
}

fn decision_in_reply(reply: &Message, request: &MessageFrame) -> Option<Decision> {
    if request.term < reply.term {
        return Some(Decision::StaleTerm { own: reply.term });
    }
    match reply.body {
        MessageBody::HeartbeatResponse { .. } => Some(Decision::Accepted),
        MessageBody::AppendResponse { result: AppendResult::Matched { .. } }
            if request.kind == MessageKind::Append =>
        {
            Some(Decision::Accepted)
        }
        _ => None,
    }
}

fn decision_in_fact(fact: &RaftFact, store_of: &SortedMap<PeerId, StoreId>) -> Option<Decision> {
    Some(match *fact {
        RaftFact::Appended { .. } => Decision::Accepted,
        RaftFact::ConflictsDeleted { from } => Decision::Overwrote { from },
        RaftFact::SnapshotRestored { .. } => Decision::SnapshotInstalled,
        RaftFact::AppendRefused { reason, .. } => match reason {
            AppendRefusal::StaleTerm { own, .. } => Decision::StaleTerm { own },
            AppendRefusal::Mismatch { own, .. } => Decision::Mismatch { own },
        },
        RaftFact::VoteDecided { verdict, own_last, .. } => match verdict {
            VoteVerdict::Granted => Decision::VoteGranted { own_last },
            VoteVerdict::AlreadyVoted { vote } => {
                Decision::AlreadyVoted { vote: store_of.get(&vote).copied() }
            }
            VoteVerdict::LogBehind => Decision::LogBehind { own_last },
            VoteVerdict::StaleTerm { own } => Decision::StaleTerm { own },
            VoteVerdict::HasLeader { .. } | VoteVerdict::LeaderActive { .. } => {
                Decision::LeaderActive
            }
        },
        _ => return None,
    })
}
