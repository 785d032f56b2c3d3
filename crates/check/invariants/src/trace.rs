//! A compact trace of a group's most recent events.

use std::collections::VecDeque;

use types::raft::{AppendResult, LogIndex, Message, MessageBody, RaftFact, VoteVerdict};
use types::view::FactBody;

pub use types::verdict::{TraceEvent, TraceStep};

use crate::observation::{DiskChange, Observation};
use crate::replica::entry_position;

/// Maximum number of trace steps included in a violation report.
const MAX_TRACE_STEPS: usize = 200;

/// Summarizes an observation, or returns `None` if it would not help to explain a violation.
pub(crate) fn summarize(observation: &Observation<'_>) -> Option<TraceEvent> {
    match observation {
        Observation::Fact(fact) => summarize_fact(&fact.body),
        Observation::Disk(change) => Some(summarize_disk_change(change)),
        Observation::Sent(message) => message.body.raft().map(summarize_message),
        Observation::Progress(_)
        | Observation::Data(_)
        | Observation::Request(_)
        | Observation::Reply(_)
        | Observation::RouteReply(_) => None,
        Observation::Down => Some(TraceEvent::Down),
    }
}

fn summarize_disk_change(change: &DiskChange) -> TraceEvent {
    let written = change.log.as_ref().map(|log| match log.entries.last() {
        Some(entry) => entry.index,
        None => log.from.prev(),
    });
    TraceEvent::Disk(
        change.hard_state.map(|state| state.term),
        change.hard_state.and_then(|state| state.vote),
        written.or(change.truncated.map(|truncated| truncated.index)),
    )
}

fn summarize_message(message: &Message) -> TraceEvent {
    let index = match &message.body {
        MessageBody::PreVote { last, .. } | MessageBody::RequestVote { last, .. } => last.index,
        MessageBody::Append { prev, entries, .. } => prev.index.plus(entries.len() as u64),
        MessageBody::AppendResponse { result } => match result {
            AppendResult::Matched { index } => *index,
            AppendResult::Rejected { refused, .. } => *refused,
            AppendResult::Stale => LogIndex::ZERO,
        },
        MessageBody::Heartbeat { commit, .. } | MessageBody::HeartbeatResponse { commit, .. } => {
            *commit
        }
        MessageBody::Snapshot { snapshot } => snapshot.last.index,
        MessageBody::ReadIndexResponse { index, .. } => *index,
        MessageBody::PreVoteResponse { .. }
        | MessageBody::RequestVoteResponse { .. }
        | MessageBody::TimeoutNow
        | MessageBody::TransferLeader { .. }
        | MessageBody::ReadIndex { .. } => LogIndex::ZERO,
    };
    TraceEvent::Sent(message.body.kind(), message.to, message.term, index)
}

fn summarize_fact(body: &FactBody) -> Option<TraceEvent> {
    let seen = match body {
        FactBody::Started { hard_state, truncated, entries, .. } => {
            let last = entries.last().map_or(*truncated, entry_position);
            TraceEvent::Started(hard_state.term, last)
        }
        FactBody::Raft(fact) => return summarize_raft_fact(fact),
        FactBody::Applied { to, .. } => TraceEvent::Applied(*to),
        FactBody::Flushed { to } => TraceEvent::Flushed(*to),
        _ => return None,
    };
    Some(seen)
}

fn summarize_raft_fact(fact: &RaftFact) -> Option<TraceEvent> {
    Some(match fact {
        RaftFact::TermChanged { to, .. } => TraceEvent::Term(*to),
        RaftFact::RoleChanged { role, term, .. } => TraceEvent::Role(*role, *term),
        RaftFact::VoteDecided { pre_vote: true, .. } | RaftFact::AppendRefused { .. } => {
            return None;
        }
        RaftFact::VoteDecided { candidate, term, verdict, .. } => match verdict {
            VoteVerdict::Granted => TraceEvent::Voted(*candidate, *term),
            _ => TraceEvent::Refused(*candidate, *term),
        },
        RaftFact::VoteCounted { voter, granted, .. } => TraceEvent::Counted(*voter, *granted),
        RaftFact::Appended { entries, .. } => TraceEvent::Appended(entry_position(entries.last()?)),
        RaftFact::ConflictsDeleted { from } => TraceEvent::ConflictsDeleted(*from),
        RaftFact::Durable { to } => TraceEvent::Durable(*to),
        RaftFact::Committed { to, .. } => TraceEvent::Committed(*to),
        RaftFact::Progressed { peer, matched, next, .. } => {
            TraceEvent::Progressed(*peer, *matched, *next)
        }
        RaftFact::ConfChanged { conf_state } => {
            let voters = u32::try_from(conf_state.voters.len()).unwrap_or(u32::MAX);
            TraceEvent::Membership(voters, conf_state.is_joint())
        }
        RaftFact::SnapshotSent { to, last } => TraceEvent::SnapshotMade(*to, *last),
        RaftFact::SnapshotRestored { last, .. } => TraceEvent::SnapshotRestored(*last),
        RaftFact::Compacted { to } => TraceEvent::Compacted(*to),
        RaftFact::TransferStarted { to, .. } => TraceEvent::TransferStarted(*to),
        RaftFact::TransferEnded { to, .. } => TraceEvent::TransferEnded(*to),
        RaftFact::ReadAsked { from, id, .. } => TraceEvent::ReadAsked(*from, *id),
        RaftFact::ReadConfirmed { from, id, index, .. } => {
            TraceEvent::ReadConfirmed(*from, *id, *index)
        }
    })
}

/// A ring buffer of a group's most recent steps.
#[derive(Debug, Clone, Default)]
pub(crate) struct Trace {
    steps: VecDeque<TraceStep>,
}

impl Trace {
    pub(crate) fn push(&mut self, step: TraceStep) {
        if self.steps.len() == MAX_TRACE_STEPS {
            self.steps.pop_front();
        }
        self.steps.push_back(step);
    }

    pub(crate) fn steps(&self) -> Vec<TraceStep> {
        self.steps.iter().copied().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use types::{id::StoreId, verdict::Moment};

    #[test]
    fn trace_keeps_only_latest_steps() {
        let mut trace = Trace::default();
        for index in 0..MAX_TRACE_STEPS as u64 + 5 {
            trace.push(TraceStep {
                moment: Moment::default(),
                store: StoreId::new(1),
                seen: TraceEvent::Applied(LogIndex::new(index)),
            });
        }
        let steps = trace.steps();
        assert_eq!(steps.len(), MAX_TRACE_STEPS);
        assert_eq!(steps[0].seen, TraceEvent::Applied(LogIndex::new(5)));
    }
}
