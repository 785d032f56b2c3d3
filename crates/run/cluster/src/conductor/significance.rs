//! Tells routine heartbeats from the messages that change something.
//!
//! A message is judged once, when it is sent, so that it keeps its look for its whole flight. The
//! result affects only the picture and the automatic speed, and never the run.

use frames::{Significance, StoreFrame};
use types::{
    raft::{AppendResult, MessageBody},
    store::{ReadMode, StoreMessage},
};

use super::Conductor;

impl Conductor {
    pub(super) fn significance(&self, message: &StoreMessage) -> Significance {
        let Some(raft) = message.body.raft() else {
            return Significance::Notable;
        };
        let receiver = || self.projection.replica_on(message.region, message.to.store);
        let is_routine = match &raft.body {
            // With leases, every round has a number. Otherwise, only those that reads wait for.
            MessageBody::Heartbeat { round, .. } | MessageBody::HeartbeatResponse { round, .. }
                if *round > 0 && self.settings.read_mode != ReadMode::Lease =>
            {
                false
            }
            MessageBody::Heartbeat { .. } => !self.announces_leader(message),
            MessageBody::Append { entries, .. } => {
                entries.is_empty() && !self.announces_leader(message)
            }
            MessageBody::HeartbeatResponse { .. } => {
                if receiver().is_some_and(|leader| leader.term < raft.term) {
                    return Significance::Deposing;
                }
                true
            }
            MessageBody::AppendResponse { result: AppendResult::Matched { index } } => {
                receiver().is_some_and(|leader| *index <= leader.match_index(message.from.store))
            }
            _ => false,
        };
        if is_routine { Significance::Routine } else { Significance::Notable }
    }

    /// Whether a heartbeat will reach a store that does not follow its sender in its term. A new
    /// member creates its peer for such a message.
    fn announces_leader(&self, heartbeat: &StoreMessage) -> bool {
        let (from, to) = (heartbeat.from.store, heartbeat.to.store);
        let follows =
            |peer: &StoreFrame| peer.leader == Some(from) && peer.term == heartbeat.body.term();
        let receiver = self.projection.replica_on(heartbeat.region, to);
        !receiver.is_some_and(follows) && self.reaches(from, to)
    }
}
