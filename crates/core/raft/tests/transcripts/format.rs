//! The notation of the transcripts. `3@T2` is the entry at index 3, from term 2.

use raft::progress::Progress;
use raft::{RawNode, decode_conf_change};
use types::id::PeerId;
use types::raft::{
    AppendResult, ConfState, Entry, EntryKind, Message, MessageBody, RaftFact, Role, RoleReason,
    VoteVerdict,
};

pub(super) fn list(items: impl IntoIterator<Item = impl ToString>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    format!("[{}]", items.join(", "))
}

pub(super) fn entry(entry: &Entry) -> String {
    let contents = match decode_conf_change(entry) {
        Some(change) if change.is_leave_joint() => "leave-joint".to_owned(),
        Some(_) => "change".to_owned(),
        None if entry.kind == EntryKind::NoOp => "no-op".to_owned(),
        None => format!("{:?}", String::from_utf8_lossy(&entry.data)),
    };
    format!("{} {contents}", entry.position())
}

pub(super) fn message(message: &Message) -> String {
    let Message { from, to, term, body } = message;
    let fields = match body {
        MessageBody::PreVote { last, .. } | MessageBody::RequestVote { last, .. } => {
            format!(" last={last}")
        }
        MessageBody::PreVoteResponse { granted, .. }
        | MessageBody::RequestVoteResponse { granted, .. } => format!(" granted={granted}"),
        MessageBody::Append { prev, entries, commit } => {
            format!(" prev={prev} commit={commit} {}", list(entries.iter().map(entry)))
        }
        MessageBody::AppendResponse { result } => match result {
            AppendResult::Matched { index } => format!(" matched={index}"),
            AppendResult::Rejected { refused, hint } => format!(" rejected={refused} hint={hint}"),
            AppendResult::Stale => " stale".to_owned(),
        },
        MessageBody::Heartbeat { commit, round: 0 }
        | MessageBody::HeartbeatResponse { commit, round: 0, .. } => format!(" commit={commit}"),
        MessageBody::Heartbeat { commit, round }
        | MessageBody::HeartbeatResponse { commit, round, .. } => {
            format!(" commit={commit} round={round}")
        }
        MessageBody::Snapshot { snapshot } => {
            format!(" last={} {}", snapshot.last, members(&snapshot.conf_state))
        }
        MessageBody::TimeoutNow => String::new(),
        MessageBody::TransferLeader { transferee } => format!(" transferee={transferee}"),
        MessageBody::ReadIndex { id } => format!(" read={}", id.0),
        MessageBody::ReadIndexResponse { id, index } => format!(" read={} index={index}", id.0),
    };
    format!("{from} -> {to} {term} {:?}{fields}", body.kind())
}

fn members(members: &ConfState) -> String {
    let mut text = format!("voters={}", list(&members.voters));
    if members.is_joint() {
        text += &format!(" outgoing={}", list(&members.outgoing));
    }
    if !members.learners.is_empty() {
        text += &format!(" learners={}", list(&members.learners));
    }
    text
}

fn role(role: Role, leader: Option<PeerId>) -> String {
    match (role, leader) {
        (Role::Follower, Some(leader)) => format!("follower of {leader}"),
        (Role::Follower, None) => "follower".to_owned(),
        (Role::PreCandidate, _) => "pre-candidate".to_owned(),
        (Role::Candidate, _) => "candidate".to_owned(),
        (Role::Leader, _) => "leader".to_owned(),
    }
}

/// Describes a decision, or returns `None` if the messages already show it.
pub(super) fn fact(fact: &RaftFact) -> Option<String> {
    Some(match fact {
        RaftFact::RoleChanged { reason: RoleReason::Started, .. } => return None,
        RaftFact::RoleChanged { role: new, leader, term, .. } => {
            format!("becomes {} in {term}", role(*new, *leader))
        }
        RaftFact::VoteDecided { candidate, verdict, own_last, .. } => {
            let reason = match verdict {
                VoteVerdict::Granted => return None,
                VoteVerdict::AlreadyVoted { vote } => format!("it has voted for {vote}"),
                VoteVerdict::HasLeader { leader } => format!("{leader} leads this term"),
                VoteVerdict::LogBehind => format!("its own log ends at {own_last}"),
                VoteVerdict::StaleTerm { own } => format!("it is already in {own}"),
                VoteVerdict::LeaderActive { .. } => "the leader is active".to_owned(),
            };
            format!("does not vote for {candidate}: {reason}")
        }
        RaftFact::ConflictsDeleted { from } => format!("deletes its entries from {from}"),
        RaftFact::Committed { to, .. } => format!("commits {to}"),
        RaftFact::ConfChanged { conf_state } => format!("switches to {}", members(conf_state)),
        RaftFact::SnapshotRestored { last, .. } => format!("restores the snapshot at {last}"),
        RaftFact::Compacted { to } => format!("compacts its log up to {to}"),
        _ => return None,
    })
}

pub(super) fn status(node: &RawNode) -> String {
    format!(
        "{} {} in {}: last={} commit={} applied={} {}",
        node.id(),
        role(node.role(), node.leader()),
        node.term(),
        node.log().last(),
        node.commit(),
        node.applied_index(),
        members(node.conf_state())
    )
}

pub(super) fn log(node: &RawNode) -> String {
    let log = node.log();
    let entries = list(log.entries(log.first_index(), log.last_index()).map(entry));
    if log.truncated().index.get() == 0 {
        format!("{} {entries}", node.id())
    } else {
        format!("{} snapshot at {}, then {entries}", node.id(), log.truncated())
    }
}

pub(super) fn progress(follower: &Progress) -> String {
    let (matched, next) = (follower.matched(), follower.next());
    format!("{} {:?} matched={matched} next={next}", follower.id(), follower.kind())
}
