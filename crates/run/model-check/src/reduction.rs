//! Recognizes messages that can never have an effect again.
//!
//! Each such message would double the states, although it makes no difference whether it is still
//! in flight. Dropping a message is always a legal step, so a mistake here could hide a violation,
//! but could not cause a false one.

use raft::{Bug, Rules};
use types::raft::{Message, MessageBody, Role, Term};

use crate::host::Host;
use crate::model::position_of;

/// Whether `message` will have no effect, whenever it is delivered. `may_time_out` is false if the
/// bounds allow no more election timeouts.
pub(crate) fn is_obsolete(
    message: &Message,
    group: &[&Host],
    may_time_out: bool,
    rules: &Rules,
) -> bool {
    let recipient = group[position_of(message.to)];
    // A crash can take a peer back to the term on its disk, but no further.
    let durable_term = recipient.disk.hard_state.term;
    if message.term > durable_term {
        return false;
    }
    let is_stale = message.term < durable_term;
    let role = recipient.node.role();
    match message.body {
        MessageBody::RequestVoteResponse { granted: true, .. } => {
            let counts_stale_votes = rules.injects(Bug::StaleVotesCounted);
            !counts_stale_votes && (is_stale || role != Role::Candidate)
        }
        MessageBody::AppendResponse { .. } | MessageBody::HeartbeatResponse { .. } => {
            is_stale || role == Role::Follower
        }
        // The response to a stale append only reports the recipient's term.
        MessageBody::Append { .. } => {
            let sender_term = group[position_of(message.from)].disk.hard_state.term;
            is_stale && !may_time_out && is_final_term(sender_term, group)
        }
        _ => is_stale && message.body.kind().is_response(),
    }
}

/// Whether no peer can get past `term` without an election timeout.
fn is_final_term(term: Term, group: &[&Host]) -> bool {
    group.iter().all(|host| host.node.term() <= term && host.node.role() != Role::PreCandidate)
}
