//! Explains a server's role and its votes.

use std::collections::BTreeMap;

use i18n::Message;
use trace::{Field, Kind};

use crate::describe::message;
use crate::trace::rpc::{Position, Rpc};

use super::past::{Past, StateRef};
use super::{Explanation, Name, Names, Reason};

pub(super) fn explain_role(past: &Past<'_>, now: StateRef<'_, '_>) -> Explanation {
    let server = now.state.server;
    if let Some(crash) = past.find_crash(server, past.end()) {
        let sentence = message!("explain-crashes", server = now.name());
        return Explanation {
            summary: message!("explain-is-down", server = now.name()),
            reasons: vec![past.build_reason(
                (crash, server),
                sentence,
                past.test_location(crash),
                Vec::new(),
            )],
        };
    }
    let (entered, _) = past.find_last_change(now, |state| state.term);
    let vote_rpcs: Vec<&Rpc<'_>> = vote_requests_sent_by(past, server)
        .filter(|rpc| rpc.term == Some(now.state.term) && rpc.sent > entered.at)
        .collect();
    let last_contact = latest_leader_request(past, server, past.end());
    let last_contact = last_contact.filter(|rpc| rpc.term == Some(now.state.term));
    match () {
        () if now.state.is_leader() => explain_leader(past, now, &vote_rpcs),
        () if !vote_rpcs.is_empty() && last_contact.is_none() => {
            explain_candidate(past, now, &vote_rpcs)
        }
        () => explain_follower(past, now, last_contact),
    }
}

fn vote_requests_sent_by<'p, 'a>(
    past: &'p Past<'a>,
    from: u32,
) -> impl Iterator<Item = &'p Rpc<'a>> {
    let rpcs = past.rpcs.iter();
    rpcs.filter(move |rpc| rpc.kind == Kind::Vote && rpc.request.from == from)
}

/// Returns the latest request from a leader that server `to` answered before `end`.
fn latest_leader_request<'p, 'a>(
    past: &'p Past<'a>,
    to: u32,
    end: Position,
) -> Option<&'p Rpc<'a>> {
    let is_from_leader = |rpc: &&Rpc<'_>| matches!(rpc.kind, Kind::Append | Kind::Snapshot);
    let rpcs = past.rpcs.iter().filter(is_from_leader);
    let responded =
        rpcs.filter(|rpc| rpc.request.to == to && rpc.responded.is_some_and(|at| at < end));
    responded.max_by_key(|rpc| rpc.responded)
}

/// Returns one vote request per voter, preferring one that was granted before line `end` and
/// otherwise using the latest.
fn one_request_per_voter<'p, 'a>(vote_rpcs: &[&'p Rpc<'a>], end: Position) -> Vec<&'p Rpc<'a>> {
    let mut chosen: BTreeMap<u32, &Rpc<'_>> = BTreeMap::new();
    for rpc in vote_rpcs.iter().filter(|rpc| rpc.sent < end) {
        let known = chosen.entry(rpc.request.to).or_insert(rpc);
        if !is_granted_before(known, end) {
            *known = rpc;
        }
    }
    chosen.into_values().collect()
}

fn is_granted_before(rpc: &Rpc<'_>, end: Position) -> bool {
    rpc.is_accepted() == Some(true) && rpc.reply.as_ref().is_some_and(|(at, _)| *at < end)
}

fn explain_leader(past: &Past<'_>, now: StateRef<'_, '_>, vote_rpcs: &[&Rpc<'_>]) -> Explanation {
    let (server, term) = (now.name(), now.state.term);
    let (won, before) = past.find_last_change(now, |state| (state.term, state.leads));
    if let Some(before) = before.filter(|before| before.state.is_leader()) {
        let sentence = message!("explain-keeps-role", server, term);
        return Explanation {
            summary: message!("explain-leads-unelected", server, term, won = before.state.term),
            reasons: vec![past.explain_change(won, Field::Term, sentence)],
        };
    }
    let vote_rpcs = one_request_per_voter(vote_rpcs, won.at);
    let voted = vote_rpcs.iter().filter(|rpc| is_granted_before(rpc, won.at));
    let voters = Names(voted.clone().map(|rpc| rpc.request.to).collect());
    let mut reasons = explain_campaign(past, now, &vote_rpcs);
    reasons.extend(voted.map(|rpc| explain_vote_response(past, rpc)));
    let is_unclear = |rpc: &&&Rpc<'_>| rpc.reply.is_some() && rpc.is_accepted().is_none();
    let unclear: Vec<_> = vote_rpcs.iter().filter(is_unclear).collect();
    reasons.extend(unclear.iter().map(|rpc| explain_vote_response(past, rpc)));
    reasons.extend(explain_late_votes(past, won));
    reasons.push(past.explain_change(
        won,
        Field::Leads,
        message!("explain-begins-to-lead", server, term),
    ));
    reasons.extend(explain_stale_leader(past, now));
    let votes = voters.0.len() as u64 + 1;
    let summary = match past.voter_count(won) {
        Some(1) => message!("explain-leads-alone", server),
        Some(all) if votes > all / 2 => message!("explain-leads-by-votes", server, voters),
        Some(all) if unclear.is_empty() && !vote_rpcs.is_empty() => {
            message!("explain-leads-without-quorum", server, term, votes, size = all)
        }
        _ => message!("explain-leads-unknown", server, term),
    };
    Explanation { summary, reasons }
}

/// Describes a server's last contact with a leader and the start of its campaign.
fn explain_campaign(past: &Past<'_>, now: StateRef<'_, '_>, vote_rpcs: &[&Rpc<'_>]) -> Vec<Reason> {
    if vote_rpcs.is_empty() {
        return Vec::new();
    }
    let (entered, _) = past.find_last_change(now, |state| state.term);
    let server = now.state.server;
    let last_contact =
        latest_leader_request(past, server, entered.at).map(|rpc| explain_last_contact(past, rpc));
    let sentence = message!("explain-campaigns", server = now.name(), term = now.state.term);
    let code = entered.state.causes.assignment(Field::Term);
    let requests = vote_rpcs.iter().map(|rpc| rpc.sent).collect();
    let campaign = past.build_reason((entered.at, server), sentence, code, requests);
    last_contact.into_iter().chain([campaign]).collect()
}

fn explain_last_contact(past: &Past<'_>, rpc: &Rpc<'_>) -> Reason {
    let (from, to) = (rpc.request.from, rpc.request.to);
    let sentence = message!("explain-last-contact", server = Name(to), leader = Name(from));
    let arrived = rpc.arrived.unwrap_or(rpc.sent);
    past.build_reason((arrived, to), sentence, None, vec![rpc.sent])
}

/// Describes stale votes from earlier terms that arrived during the winning campaign.
fn explain_late_votes(past: &Past<'_>, won: StateRef<'_, '_>) -> Vec<Reason> {
    let (entered, _) = past.find_last_change(won, |state| state.term);
    let late = |rpc: &Rpc<'_>| {
        let term = rpc.term.filter(|term| *term < won.state.term)?;
        let &(at, _) = rpc.reply.as_ref().filter(|(at, _)| *at > entered.at)?;
        let sentence = message!("explain-late-vote", server = Name(rpc.request.to), term);
        let reason =
            past.build_reason((at, rpc.request.from), sentence, None, rpc.line_positions());
        is_granted_before(rpc, won.at).then_some(reason)
    };
    let rpcs = vote_requests_sent_by(past, won.state.server);
    rpcs.filter_map(late).collect()
}

/// Explains why a leader has not stepped down although another server is in a newer term.
fn explain_stale_leader(past: &Past<'_>, now: StateRef<'_, '_>) -> Option<Reason> {
    let (server, term) = (now.state.server, now.state.term);
    let states = past.latest_states(past.end()).into_iter();
    let newest = states.max_by_key(|observed| observed.state.term)?;
    if newest.state.term <= term {
        return None;
    }
    let received = past.rpcs.iter().find_map(|rpc| {
        let (at, newer, by) = match rpc.reply {
            _ if rpc.request.to == server => (rpc.responded?, rpc.term?, rpc.request.from),
            Some((at, ref reply)) if rpc.request.from == server => {
                (at, reply.term()?, rpc.request.to)
            }
            _ => return None,
        };
        (newer > term).then_some((rpc, at, newer, by))
    });
    if let Some((rpc, at, newer, by)) = received {
        let sentence = message!(
            "explain-gets-newer-term",
            server = now.name(),
            term = newer,
            other = Name(by)
        );
        return Some(past.build_reason((at, server), sentence, None, rpc.line_positions()));
    }
    let (entered, _) = past.find_last_change(newest, |state| state.term);
    let sentence = message!(
        "explain-misses-newer-term",
        server = newest.name(),
        term = newest.state.term,
        other = now.name()
    );
    Some(past.explain_change(entered, Field::Term, sentence))
}

fn explain_candidate(
    past: &Past<'_>,
    now: StateRef<'_, '_>,
    vote_rpcs: &[&Rpc<'_>],
) -> Explanation {
    let vote_rpcs = one_request_per_voter(vote_rpcs, past.end());
    let mut reasons = explain_campaign(past, now, &vote_rpcs);
    reasons.extend(vote_rpcs.iter().map(|rpc| match rpc.reply {
        Some(_) => explain_vote_response(past, rpc),
        None => past.explain_missing_response(rpc),
    }));
    let votes =
        vote_rpcs.iter().filter(|rpc| is_granted_before(rpc, past.end())).count() as u64 + 1;
    let summary = message!("explain-has-votes", server = now.name(), term = now.state.term, votes);
    Explanation { summary, reasons }
}

fn explain_follower(
    past: &Past<'_>,
    now: StateRef<'_, '_>,
    append: Option<&Rpc<'_>>,
) -> Explanation {
    let (server, term) = (now.name(), now.state.term);
    let (entered, before) = past.find_last_change(now, |state| state.term);
    let mut reasons = vec![match before {
        Some(before) => explain_term_change(past, before, entered),
        None => {
            past.explain_change(entered, Field::Term, message!("explain-starts-in", server, term))
        }
    }];
    if let (stopped, Some(_)) = past.find_last_change(now, |state| state.leads) {
        reasons.push(past.explain_change(
            stopped,
            Field::Leads,
            message!("explain-steps-down", server),
        ));
    }
    reasons.extend(append.map(|rpc| explain_last_contact(past, rpc)));
    let summary = match append {
        Some(rpc) => message!("explain-follows", server, leader = Name(rpc.request.from), term),
        None => message!("explain-no-leader", server, term),
    };
    Explanation { summary, reasons }
}

/// Describes how a server entered its term, including the message that carried it, if any.
fn explain_term_change(
    past: &Past<'_>,
    before: StateRef<'_, '_>,
    entered: StateRef<'_, '_>,
) -> Reason {
    let (server, term) = (entered.state.server, entered.state.term);
    let request = past.rpc_being_handled(entered).filter(|rpc| rpc.term == Some(term));
    let is_between = |at: Position| (before.at..entered.at).contains(&at);
    let has_term = |rpc: &&Rpc<'_>| {
        let reply = rpc.reply.as_ref().filter(|_| rpc.request.from == server);
        reply.is_some_and(|(at, reply)| is_between(*at) && reply.term() == Some(term))
    };
    let (text, other, rpc) = match (request, past.rpcs.iter().rfind(has_term)) {
        (Some(rpc), _) => ("explain-term-by-request", rpc.request.from, Some(rpc)),
        (None, Some(rpc)) => ("explain-term-by-response", rpc.request.to, Some(rpc)),
        (None, None) => ("explain-enters-term", server, None),
    };
    let sentence = message!(text, server = entered.name(), term, other = Name(other));
    let code = entered.state.causes.assignment(Field::Term);
    let evidence = rpc.map(Rpc::line_positions).unwrap_or_default();
    past.build_reason((entered.at, server), sentence, code, evidence)
}

pub(super) fn explain_vote(past: &Past<'_>, now: StateRef<'_, '_>) -> Explanation {
    let (server, term) = (now.state.server, now.state.term);
    let is_in_term = |rpc: &&Rpc<'_>| rpc.kind == Kind::Vote && rpc.term == Some(term);
    let rpcs = || past.rpcs.iter().filter(is_in_term);
    let own: Vec<_> = rpcs().filter(|rpc| rpc.request.from == server).collect();
    let mut responses: BTreeMap<(u32, Option<bool>), &Rpc<'_>> = BTreeMap::new();
    for rpc in rpcs().filter(|rpc| rpc.request.to == server && rpc.responded.is_some()) {
        let response = (rpc.request.from, rpc.is_accepted());
        responses.entry(response).or_insert(rpc);
    }
    let granted = responses.keys().filter(|(_, success)| *success == Some(true));
    let mut chosen: Vec<u32> = granted.map(|(candidate, _)| *candidate).collect();
    chosen.extend(own.first().map(|_| server));
    let mut reasons = explain_campaign(past, now, &own);
    reasons.extend(responses.values().map(|rpc| explain_vote_response(past, rpc)));
    let text = match () {
        () if !chosen.is_empty() => "explain-voted-for",
        () if responses.is_empty() => "explain-no-vote-request",
        () if responses.keys().any(|(_, success)| success.is_none()) => "explain-vote-unknown",
        () => "explain-rejected-all",
    };
    let summary = message!(text, server = now.name(), term, candidates = Names(chosen));
    Explanation { summary, reasons }
}

/// Describes the response to a vote request, including any reason that the voter had to reject the
/// candidate.
fn explain_vote_response(past: &Past<'_>, rpc: &Rpc<'_>) -> Reason {
    let (voter, candidate) = (rpc.request.to, rpc.request.from);
    let arrived = rpc.arrived.unwrap_or(rpc.sent);
    let responded = rpc.responded.unwrap_or(arrived);
    let meanwhile = past.states_before(voter, responded);
    let mut meanwhile = meanwhile.take_while(|observed| observed.at > arrived);
    let voted = meanwhile
        .find_map(|observed| Some((observed, observed.state.causes.assignment(Field::Vote)?)));
    let voted = voted.filter(|_| rpc.is_accepted() == Some(true));
    let mut evidence = rpc.line_positions();
    evidence.extend(voted.as_ref().map(|(observed, _)| observed.at));
    let sentence = match (rpc.is_accepted(), find_rejection_reason(past, rpc, &mut evidence)) {
        (None, _) => message!("explain-response-unknown"),
        (Some(true), None) => message!("explain-votes"),
        (Some(true), Some(reason)) => message!("explain-votes-although", reason),
        (Some(false), None) => message!("explain-rejects-unknown"),
        (Some(false), Some(reason)) => message!("explain-rejects", reason),
    };
    let sentence = sentence.with("voter", Name(voter)).with("candidate", Name(candidate));
    let code = voted.map(|(_, code)| code);
    past.build_reason((responded, voter), sentence, code, evidence)
}

/// Finds a reason to reject a vote (Figure 2 of the paper): a newer term, an earlier vote, or a
/// more up-to-date log.
fn find_rejection_reason(
    past: &Past<'_>,
    rpc: &Rpc<'_>,
    evidence: &mut Vec<Position>,
) -> Option<Message> {
    let (voter, candidate, arrived) = (rpc.request.to, rpc.request.from, rpc.arrived?);
    let own = past.states_before(voter, arrived).next()?;
    if own.state.term > rpc.term? {
        evidence.push(own.at);
        return Some(message!("explain-has-newer-term", term = own.state.term));
    }
    let earlier_vote = past.rpcs.iter().find(|other| {
        let is_own = other.request.from == voter && other.sent < arrived;
        let is_granted = other.request.to == voter
            && other.request.from != candidate
            && other.is_accepted() == Some(true)
            && other.responded.is_some_and(|responded| responded < arrived);
        other.kind == Kind::Vote && other.term == rpc.term && (is_own || is_granted)
    });
    if let Some(other) = earlier_vote {
        evidence.extend(other.line_positions());
        return Some(message!("explain-has-voted", candidate = Name(other.request.from)));
    }
    let theirs = past.states_before(candidate, rpc.sent).next()?;
    let (own_end, their_end) = (own.log_end()?, theirs.log_end()?);
    (own_end > their_end).then(|| {
        evidence.extend([own.at, theirs.at]);
        message!(
            "explain-has-newer-log",
            own_index = own_end.1,
            own_term = own_end.0,
            candidate = Name(candidate),
            index = their_end.1,
            term = their_end.0
        )
    })
}
