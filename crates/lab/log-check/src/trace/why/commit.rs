//! Explains a server's commit index and why it has not advanced further.

use trace::{Field, Kind};

use crate::describe::message;
use crate::trace::rpc::{Position, Rpc};

use super::past::{Past, StateRef};
use super::{Explanation, Name, Names, Reason};

pub(super) fn explain_commit(past: &Past<'_>, now: StateRef<'_, '_>) -> Explanation {
    let server = now.name();
    let Some(index) = now.state.commit else {
        let summary = message!("explain-commit-unknown", server);
        let reasons = Vec::new();
        return Explanation { summary, reasons };
    };
    let mut reasons = vec![explain_last_commit(past, now, index)];
    let next = index.saturating_add(1);
    let summary = match now.term_at(next) {
        None => message!("explain-all-committed", server, index),
        Some(_) if !now.state.is_leader() => message!("explain-waits-for-leader", server, index),
        Some(term) => {
            let holders = find_servers_with_entry(past, past.end(), (next, term));
            let states = past.latest_states(past.end()).into_iter();
            let lacking =
                states.filter(|observed| !holders.iter().any(|holder| holder.at == observed.at));
            reasons
                .extend(lacking.filter_map(|observed| explain_missing_entry(past, now, observed)));
            let count = holders.len() as u64;
            let has_own_entry = now.log_end().is_some_and(|(last, _)| last == now.state.term);
            let text = match past.voter_count(now) {
                Some(all) if count <= all / 2 => "explain-no-majority",
                _ if !has_own_entry => "explain-older-term",
                _ => "explain-not-committed-yet",
            };
            message!(text, server, index = next, holders = server_names(&holders), term)
        }
    };
    Explanation { summary, reasons }
}

/// Explains the most recent change of the commit index.
fn explain_last_commit(past: &Past<'_>, now: StateRef<'_, '_>, index: u64) -> Reason {
    let server = now.name();
    let (set, before) = past.find_last_change(now, |state| state.commit);
    if before.is_none() {
        return past.explain_change(
            set,
            Field::Commit,
            message!("explain-starts-with", server, index),
        );
    }
    if let Some(term) = set.term_at(index).filter(|_| set.state.is_leader()) {
        let holders = find_servers_with_entry(past, set.at + 1, (index, term));
        let summary = message!(
            "explain-commits",
            server,
            index,
            of = term,
            term = set.state.term,
            holders = server_names(&holders)
        );
        let code = set.state.causes.assignment(Field::Commit);
        let evidence = holders.iter().map(|observed| observed.at).collect();
        let place = (set.at, set.state.server);
        return past.build_reason(place, summary, code, evidence);
    }
    let sentence = match past.rpc_being_handled(set) {
        Some(rpc) => {
            message!("explain-takes-commit", server, index, leader = Name(rpc.request.from))
        }
        None => message!("explain-sets-commit", server, index),
    };
    past.explain_change(set, Field::Commit, sentence)
}

/// Returns the servers that have the entry `(index, term)`, in their log or in a snapshot.
fn find_servers_with_entry<'p, 'a>(
    past: &'p Past<'a>,
    end: Position,
    entry: (u64, u64),
) -> Vec<StateRef<'p, 'a>> {
    let has = |observed: &StateRef<'_, '_>| match observed.term_at(entry.0) {
        Some(term) => term == entry.1,
        None => observed.state.last >= Some(entry.0),
    };
    past.latest_states(end).into_iter().filter(has).collect()
}

fn server_names(servers: &[StateRef<'_, '_>]) -> Names {
    Names(servers.iter().map(|observed| observed.state.server).collect())
}

/// Explains why `follower` lacks an entry, based on the outcome of the leader's latest request to
/// it.
fn explain_missing_entry(
    past: &Past<'_>,
    leader: StateRef<'_, '_>,
    follower: StateRef<'_, '_>,
) -> Option<Reason> {
    let (from, to) = (leader.state.server, follower.state.server);
    let is_match = |rpc: &&Rpc<'_>| {
        let is_from_leader = matches!(rpc.kind, Kind::Append | Kind::Snapshot);
        is_from_leader && (rpc.request.from, rpc.request.to) == (from, to)
    };
    let rpc = past.rpcs.iter().rfind(is_match)?;
    let Some((at, _)) = rpc.reply else {
        return Some(past.explain_missing_response(rpc));
    };
    let text = match rpc.is_accepted() {
        Some(false) => "explain-rejects-entries",
        _ => "explain-not-sent",
    };
    let code = rpc.request.causes.location();
    let mut evidence = rpc.line_positions();
    evidence.push(follower.at);
    let sentence = message!(text, from = Name(from), to = Name(to));
    Some(past.build_reason((at, from), sentence, code, evidence))
}
