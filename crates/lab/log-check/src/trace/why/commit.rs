//! Explains a server's commit index and why it has not advanced further.

use trace::{Field, Kind};

use crate::describe::message;

use super::past::{Past, Position, Rpc, Seen};
use super::{Explanation, Name, Names, Reason};

pub(super) fn commit(past: &Past<'_>, now: Seen<'_, '_>) -> Explanation {
    let server = now.name();
    let Some(index) = now.state.commit else {
        let summary = message!("explain-commit-unknown", server);
        let reasons = Vec::new();
        return Explanation { summary, reasons };
    };
    let mut reasons = vec![last_commit(past, now, index)];
    let next = index.saturating_add(1);
    let summary = match now.term_at(next) {
        None => message!("explain-all-committed", server, index),
        Some(_) if !now.state.is_leader() => message!("explain-waits-for-leader", server, index),
        Some(term) => {
            let holders = holders(past, past.end(), (next, term));
            let states = past.all_states(past.end()).into_iter();
            let lacking = states.filter(|seen| !holders.iter().any(|one| one.at == seen.at));
            reasons.extend(lacking.filter_map(|seen| lacks(past, now, seen)));
            let count = holders.len() as u64;
            let has_own_entry = now
                .log_end()
                .is_some_and(|(last, _)| last == now.state.term);
            let text = match past.voters(now) {
                Some(all) if count <= all / 2 => "explain-no-majority",
                _ if !has_own_entry => "explain-older-term",
                _ => "explain-not-committed-yet",
            };
            message!(text, server, index = next, holders = names(&holders), term)
        }
    };
    Explanation { summary, reasons }
}

/// Explains the most recent change of the commit index.
fn last_commit(past: &Past<'_>, now: Seen<'_, '_>, index: u64) -> Reason {
    let server = now.name();
    let (set, before) = past.change(now, |state| state.commit);
    if before.is_none() {
        return past.changed(
            set,
            Field::Commit,
            message!("explain-starts-with", server, index),
        );
    }
    if let Some(term) = set.term_at(index).filter(|_| set.state.is_leader()) {
        let holders = holders(past, set.at + 1, (index, term));
        let summary = message!(
            "explain-commits",
            server,
            index,
            of = term,
            term = set.state.term,
            holders = names(&holders)
        );
        let code = set.state.causes.assignment(Field::Commit);
        let evidence = holders.iter().map(|seen| seen.at).collect();
        let place = (set.at, set.state.server);
        return past.reason(place, summary, code, evidence);
    }
    let sentence = match past.handled(set) {
        Some(rpc) => message!(
            "explain-takes-commit",
            server,
            index,
            leader = Name(rpc.request.from)
        ),
        None => message!("explain-sets-commit", server, index),
    };
    past.changed(set, Field::Commit, sentence)
}

/// Returns the servers that have the entry `(index, term)`, in their log or in a snapshot.
fn holders<'p, 'a>(past: &'p Past<'a>, end: Position, entry: (u64, u64)) -> Vec<Seen<'p, 'a>> {
    let has = |seen: &Seen<'_, '_>| match seen.term_at(entry.0) {
        Some(term) => term == entry.1,
        None => seen.state.last >= Some(entry.0),
    };
    past.all_states(end).into_iter().filter(has).collect()
}

fn names(servers: &[Seen<'_, '_>]) -> Names {
    Names(servers.iter().map(|seen| seen.state.server).collect())
}

/// Explains what happened to the leader's latest message to a follower that lacks an entry.
fn lacks(past: &Past<'_>, leader: Seen<'_, '_>, follower: Seen<'_, '_>) -> Option<Reason> {
    let (from, to) = (leader.state.server, follower.state.server);
    let is_it = |rpc: &&Rpc<'_>| {
        let is_of_leader = matches!(rpc.kind, Kind::Append | Kind::Snapshot);
        is_of_leader && (rpc.request.from, rpc.request.to) == (from, to)
    };
    let rpc = past.rpcs.iter().rfind(is_it)?;
    let Some((at, _)) = rpc.reply else {
        return Some(past.unanswered(rpc));
    };
    let text = match rpc.is_granted() {
        Some(false) => "explain-rejects-entries",
        _ => "explain-not-sent",
    };
    let code = rpc.request.causes.place();
    let mut evidence = rpc.evidence();
    evidence.push(follower.at);
    let sentence = message!(text, from = Name(from), to = Name(to));
    Some(past.reason((at, from), sentence, code, evidence))
}
