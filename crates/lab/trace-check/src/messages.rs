//! Checks based on messages: vote requests, leader activity, and acknowledged state.

use trace::{Code, Fields, Kind, Request, Step};

use crate::anomaly::Anomaly;

use crate::cluster::Cluster;
use crate::conformance::Receiver;
use crate::server::{
    AcceptedEntry, GrantedVote, Observation, Promises, ReachedTerm, StaleResponse,
};
use crate::steps::HandledRpc;

/// Maximum number of in-flight requests tracked. Most complete within milliseconds.
const MAX_IN_FLIGHT_REQUESTS: usize = 50_000;

/// The function that handles all messages in TinyKV.
const TINYKV_HANDLER: &str = "Step";

/// An in-flight request.
#[derive(Debug, Default)]
pub(crate) struct Message {
    pub(crate) from: usize,
    pub(crate) to: usize,
    pub(crate) kind: Kind,
    pub(crate) call: Box<str>,
    /// The term in the request, if known.
    pub(crate) term: Option<u64>,
    pub(crate) is_empty: bool,
    /// The request's `prevLogIndex`, if known.
    pub(crate) previous: Option<i64>,
    /// The index of the last entry in the request, if known.
    pub(crate) last: Option<u64>,
    /// The request's `prevLogTerm` or `lastLogTerm`.
    pub(crate) log_term: Option<u64>,
    /// The term of the request's last entry.
    pub(crate) entry_term: Option<u64>,
    pub(crate) last_log_index: Option<u64>,
    pub(crate) sent_us: u64,
    /// The sender's state when it sent the request.
    pub(crate) sender_step: u32,
    /// The source location that sent the request.
    pub(crate) code: Option<Code>,
    /// Whether the request has a Boolean field. A vote request with such a field may be a pre-vote.
    pub(crate) has_boolean_field: bool,
    /// The `(term, index)` of the candidate's last entry.
    pub(crate) candidate_log_end: Option<(u64, u64)>,
    /// The step at which the candidate entered its term.
    candidate_step: u32,
    /// The step at which the receiver voted for the sender.
    vote: u32,
    /// The receiver's term when it voted. The term may change before the response is sent.
    vote_term: Option<u64>,
    /// The step at which the receiver reset its election timer while handling the request.
    restart: u32,
    /// The violation to report if the receiver voted for a candidate with a less up-to-date log.
    older: Option<Anomaly>,
    /// The last entry that the receiver accepted.
    pub(crate) accepted: Option<AcceptedEntry>,
    /// Whether the receiver has not yet persisted the vote or entry that it accepted from this
    /// request.
    pub(crate) is_unsaved: bool,
    /// The receiver's state when the request arrived, and when it responded.
    pub(crate) at_arrival: Option<Receiver>,
    pub(crate) at_response: Option<Receiver>,
    /// The step of the response, or 0 if it was not recorded.
    response_step: u32,
}

impl Message {
    /// Describes `request`, which `sender` sends at time `us`. The caller sets `from` and `to`.
    fn new(request: &Request<'_>, sender: &crate::server::Server, us: u64) -> Self {
        let fields = &request.fields;
        let term = fields.term();
        let entries = fields.entries();
        let count = entries.iter().map(|(count, _)| *count).fold(0, u64::saturating_add);
        let previous = fields.prev_log_index();
        // A request can be sent after its sender has entered a newer term and changed its log.
        let is_current = term.is_none() || term == sender.current().map(|now| now.term);
        Self {
            kind: match Kind::from_method(request.call) {
                Kind::Vote if fields.is_pre_vote() => Kind::Other,
                kind => kind,
            },
            call: request.call.into(),
            term,
            is_empty: entries.is_empty(),
            previous,
            last: previous
                .and_then(|previous| u64::try_from(previous).ok())
                .map(|previous| previous.saturating_add(count)),
            log_term: fields.log_term(),
            entry_term: entries.last().map(|(_, term)| *term),
            last_log_index: fields.last_log_index(),
            sent_us: us,
            sender_step: sender.current().map_or(0, |now| now.step),
            code: request.causes.location(),
            has_boolean_field: fields.has_boolean_field(),
            candidate_log_end: sender.log_end.filter(|_| is_current),
            candidate_step: sender.term_step,
            ..Self::default()
        }
    }
    const fn to_handled_rpc(&self) -> HandledRpc {
        HandledRpc { from: self.from, kind: self.kind, is_empty: self.is_empty, term: self.term }
    }
}

impl Cluster {
    pub(crate) fn on_request(
        &mut self,
        from: usize,
        to: usize,
        request: &Request<'_>,
        text: &[u8],
    ) {
        let message = Message { from, to, ..Message::new(request, &self.servers[from], self.now) };
        let Message { kind, term, .. } = message;
        if kind == Kind::Vote {
            self.confirm_last_index(from, message.last_log_index);
        }
        self.check_sent_request(&message);
        if self.messages.len() >= MAX_IN_FLIGHT_REQUESTS {
            self.messages.pop_first();
        }
        self.messages.insert(request.rpc, message);
        let Some(sender) = self.servers[from].current() else {
            return;
        };
        let own_term = sender.term;
        let state_step = sender.step;
        if kind == Kind::Vote {
            let is_candidate =
                term.is_none_or(|term| term == own_term) && sender.leads == Some(false);
            self.progress.on_campaign(from, own_term, self.now);
            if is_candidate {
                self.on_campaign(from, own_term);
            }
        } else if let Some(term) = term {
            self.on_leader_request(from, kind, term, text);
            let newest = request.fields.entries().iter().map(|(_, term)| *term).max();
            if let Some(of) = newest.filter(|of| *of > term && self.knows_terms) {
                let step = self.record_step(from, None, text);
                let anomaly = Anomaly::SentNewerEntry { term, of };
                self.report_violation(anomaly, (state_step, step), (from, from));
            }
        }
    }

    /// Handles a non-vote request, which implies that the sender acts as leader of `term`.
    fn on_leader_request(&mut self, from: usize, kind: Kind, term: u64, text: &[u8]) {
        let server = &self.servers[from];
        let Some(now) = server.current() else {
            return;
        };
        if term != now.term {
            return;
        }
        let needs_leader = matches!(kind, Kind::Append | Kind::Snapshot);
        if now.is_leader() {
            self.knows_terms |= kind != Kind::Other;
            self.confirm_leader(from, term);
        } else if needs_leader && server.may_have_led != Some(term) && server.suspect_send.is_none()
        {
            let step = self.record_step(from, None, text);
            self.servers[from].suspect_send = Some((term, step));
        }
    }

    /// Records the implicit self-vote of a candidate that requests votes.
    fn on_campaign(&mut self, id: usize, term: u64) {
        self.learn_vote_encoding(id);
        self.servers[id].add_voter(term, id);
        if self.current_vote(id) == Some(id) {
            let step = self.servers[id].vote_step;
            self.record_granted_vote(id, term, id, step);
        }
    }

    /// Handles an event in the life cycle of request `rpc`, such as its delivery, response or loss.
    pub(crate) fn on_rpc_progress(&mut self, rpc: u64, step: &Step<'_>, text: &[u8]) {
        match step {
            Step::Delivered => {
                self.observe_receiver(rpc, false);
                if let Some(message) = self.messages.get(&rpc) {
                    let server = &mut self.servers[message.to];
                    server.open.push(rpc);
                    if let Some(term) = message.term.filter(|_| message.kind == Kind::Vote) {
                        server.add_vote_request(term, message.from);
                    }
                    if message.kind == Kind::Snapshot {
                        server.has_received_snapshot = true;
                    }
                }
            }
            Step::Responded => self.on_response_sent(rpc, text),
            Step::Unsaved => {
                if let Some(message) = self.messages.get_mut(&rpc) {
                    message.is_unsaved = true;
                }
            }
            Step::Returned(reply) => {
                if let Some(message) = self.messages.remove(&rpc) {
                    self.servers[message.to].open.retain(|open| *open != rpc);
                    self.check_exchange(&message, reply);
                    self.on_response(&message, reply, text);
                }
            }
            Step::Lost => self.on_message_lost(rpc),
        }
    }

    fn on_response_sent(&mut self, rpc: u64, text: &[u8]) {
        self.observe_receiver(rpc, true);
        let Some(message) = self.messages.get(&rpc) else {
            return;
        };
        let to = message.to;
        let handled = Some(message.to_handled_rpc());
        // Store the line now, because explanations need the time at which the response was sent.
        // Its contents are only traced when it arrives.
        let step = if message.kind == Kind::Vote || message.is_unsaved {
            self.record_step(to, handled, text)
        } else {
            0
        };
        self.servers[to].open.retain(|open| *open != rpc);
        if let Some(message) = self.messages.get_mut(&rpc) {
            message.response_step = step;
        }
    }

    /// Returns the step at which the response to `message` was sent. If that step was not recorded,
    /// stores the current line (the arrival of the response) and returns its step instead.
    fn get_or_record_response_step(&mut self, message: &Message, text: &[u8]) -> u32 {
        if message.response_step > 0 {
            return message.response_step;
        }
        let handled = Some(message.to_handled_rpc());
        self.steps.push(self.now, message.to, 0, handled, text)
    }

    /// Handles a lost request or response. A vote that appears in the voter's state is still
    /// recorded.
    fn on_message_lost(&mut self, rpc: u64) {
        if let Some(message) = self.messages.remove(&rpc) {
            self.servers[message.to].open.retain(|open| *open != rpc);
            if message.vote > 0 {
                self.record_vote(&message, message.vote);
            }
        }
    }

    fn record_vote(&mut self, message: &Message, step: u32) {
        let Some(response) = message.at_response else {
            return;
        };
        let voter = message.to;
        let term = message.term.or(message.vote_term).unwrap_or(response.term);
        if response.incarnation == self.servers[voter].incarnation && response.term == term {
            self.record_granted_vote(voter, term, message.from, step);
        }
    }

    /// Handles the arrival of a response at the request's sender.
    fn on_response(&mut self, message: &Message, reply: &Fields<'_>, text: &[u8]) {
        let success = reply.is_success(message.kind);
        self.progress.on_response(message, success, self.now);
        let sender_term = self.servers[message.from].current().map_or(0, |now| now.term);
        let term = message.term.unwrap_or(sender_term);
        if message.kind == Kind::Vote {
            self.on_vote_reply(message, term, success, text);
        } else if success == Some(true) {
            if term < sender_term && message.kind != Kind::Snapshot {
                let step = self.record_response_arrival(message, text);
                let response =
                    StaleResponse { from: message.to, of: term, last: message.last, step };
                self.servers[message.from].stale_responses.push(response);
            } else {
                self.servers[message.from].stale_responses.retain(|stale| stale.from != message.to);
            }
        }
        if success == Some(true) && message.is_unsaved {
            self.report_unpersisted_ack(message, text);
        }
        self.record_acknowledged_state(message, success, reply);
    }

    /// Stores a response as a message that the original sender receives from the responder.
    fn record_response_arrival(&mut self, message: &Message, text: &[u8]) -> u32 {
        let handled = HandledRpc { from: message.to, ..message.to_handled_rpc() };
        self.record_step(message.from, Some(handled), text)
    }

    /// Handles the arrival of the response to a vote request for `term`.
    fn on_vote_reply(&mut self, message: &Message, term: u64, success: Option<bool>, text: &[u8]) {
        let step = self.record_response_arrival(message, text);
        let candidate = &mut self.servers[message.from];
        // Ignore votes that arrive after the election is won. TinyKV may handle them before it
        // sends its first message as leader.
        if !candidate.current().is_some_and(|now| now.is_leader()) {
            candidate.vote_response = step;
        }
        if success == Some(false) {
            self.servers[message.to].remove_vote_request(message.from, term);
            if message.restart > 0 {
                self.check_timer_reset(message, text);
            }
        } else {
            candidate.add_voter(term, message.to);
            self.on_possible_vote(message, success);
        }
    }

    /// Checks that a server does not reset its election timer when it rejects a candidate
    /// (invariant R17). A reset on entering a new term is allowed, because it is common and mostly
    /// harmless.
    fn check_timer_reset(&mut self, message: &Message, text: &[u8]) {
        let voted = message.at_response.and_then(|response| response.voted);
        let is_newer = message.at_arrival.is_none_or(|receiver| message.term > Some(receiver.term));
        let may_reset = is_newer || voted == Some(message.from);
        if let Some(term) = message.term.filter(|_| !may_reset) {
            let step = self.get_or_record_response_step(message, text);
            let anomaly = Anomaly::TimerRestarted { term };
            self.report_violation(anomaly, (message.restart, step), (message.to, message.from));
        }
    }

    /// Records an election timer reset inside a vote request handler.
    pub(crate) fn on_timer_reset(&mut self, id: usize, function: &str, text: &[u8]) {
        let mut open =
            self.servers[id].open.iter().copied().filter(|rpc| {
                self.messages.get(rpc).is_some_and(|message| *message.call == *function)
            });
        if let (Some(rpc), None) = (open.next(), open.next()) {
            let step = self.record_step(id, None, text);
            if let Some(message) = self.messages.get_mut(&rpc) {
                message.restart = step;
            }
        }
    }

    /// Reports that a leader updated a follower's match index based on the response to a request
    /// from an earlier term (invariant R6).
    pub(crate) fn on_stale_match(
        &mut self,
        leader: usize,
        follower: usize,
        term: u64,
        of: u64,
        text: &[u8],
    ) {
        let step = self.record_step(leader, None, text);
        let stale = self.servers[leader]
            .stale_responses
            .iter()
            .rfind(|response| response.from == follower && response.of == of);
        // If no stale response was recorded, the leader handled a snapshot response. That is
        // harmless, because snapshots only contain committed entries.
        if let Some(response) = stale.map(|response| response.step) {
            let anomaly = Anomaly::OutdatedAnswer { term, of };
            self.report_violation(anomaly, (response, step), (leader, follower));
        }
    }

    /// Reports a vote or entry that was acknowledged before it was persisted (invariant R12).
    fn report_unpersisted_ack(&mut self, message: &Message, text: &[u8]) {
        let is_vote = message.kind == Kind::Vote && message.vote > 0;
        let (anomaly, first) = match (message.kind, message.accepted, message.term) {
            (Kind::Vote, _, Some(term)) if is_vote => {
                (Anomaly::VoteUnsaved { term, to: message.from }, message.vote)
            }
            (Kind::Append, Some(AcceptedEntry { index, term, step }), _) => {
                (Anomaly::EntryUnsaved { index, term }, step)
            }
            _ => return,
        };
        let step = self.get_or_record_response_step(message, text);
        self.report_violation(anomaly, (first, step), (message.to, message.to));
    }

    /// Handles a vote response that is not a rejection.
    fn on_possible_vote(&mut self, message: &Message, success: Option<bool>) {
        self.knows_grants |= success == Some(true);
        if message.vote > 0 {
            self.record_vote(message, message.vote);
            if let Some(older) = message.older.filter(|_| success == Some(true)) {
                let steps = (message.candidate_step, message.vote);
                self.report_violation(older, steps, (message.to, message.from));
            }
            return;
        }
        let is_granted = success == Some(true) && !message.has_boolean_field;
        let is_unrecorded = message.at_response.is_some_and(|voter| {
            voter.voted != Some(message.from) && message.term == Some(voter.term)
        });
        if is_granted && is_unrecorded {
            self.record_vote(message, message.response_step);
        }
    }

    /// Records the state that a response acknowledges, which must survive a restart.
    fn record_acknowledged_state(
        &mut self,
        message: &Message,
        success: Option<bool>,
        reply: &Fields<'_>,
    ) {
        let Some(response) = message.at_response else {
            return;
        };
        let server = &mut self.servers[message.to];
        if server.incarnation != response.incarnation {
            return;
        }
        // The server may have cleared its vote while the response was in flight.
        let still_votes = server.vote_step <= message.vote;
        let promises = &mut server.promises;
        if reply.term() == Some(response.term)
            && promises.term.is_none_or(|promised| promised.term < response.term)
        {
            promises.term = Some(ReachedTerm { term: response.term, step: response.term_step });
        }
        if success != Some(true) {
            return;
        }
        if message.kind == Kind::Vote {
            if message.vote > 0 && still_votes && message.term == Some(response.term) {
                promises.vote =
                    Some(GrantedVote { term: response.term, to: message.from, step: message.vote });
            }
        } else if let Some(entry) = message.accepted
            && server.state.as_ref().is_some_and(|now| now.has_entry(entry.index, entry.term))
        {
            promises.entry = Some(entry);
        }
    }

    /// Returns the request that server `id` is handling in `function`, or `None` unless exactly one
    /// request matches.
    pub(crate) fn request_being_handled(&self, id: usize, function: &str) -> Option<HandledRpc> {
        let mut open = self.servers[id]
            .open
            .iter()
            .filter_map(|rpc| self.messages.get(rpc))
            .filter(|message| *message.call == *function || function == TINYKV_HANDLER);
        match (open.next(), open.next()) {
            (Some(message), None) => Some(message.to_handled_rpc()),
            _ => None,
        }
    }

    /// Drops the in-flight requests of a stopped server.
    pub(crate) fn drop_in_flight_requests(&mut self, id: usize) {
        self.servers[id].open.clear();
        let sent: Vec<u64> = self
            .messages
            .iter()
            .filter(|(_, message)| message.from == id)
            .map(|(rpc, _)| *rpc)
            .collect();
        for rpc in sent {
            self.on_message_lost(rpc);
        }
    }

    /// Handles a change to the vote field of server `id`. The change only counts as a vote if the
    /// candidate requested it in this term. `old` is the previous state.
    pub(crate) fn on_vote_change(
        &mut self,
        id: usize,
        voted: Option<usize>,
        old: Option<&Observation>,
    ) {
        let server = &self.servers[id];
        let (Some(now), Some(to)) = (server.current(), voted) else {
            return;
        };
        let term = now.term;
        let step = now.step;
        let handled = self.steps.handled(step);
        let is_from_leader = |by: HandledRpc| matches!(by.kind, Kind::Append | Kind::Snapshot);
        if handled.is_some_and(|by| by.from == to && is_from_leader(by)) {
            // Some implementations store the leader in their vote field, and later grant that
            // leader's delayed vote request.
            self.servers[to].add_voter(term, id);
            return;
        }
        let had_term = old.is_some_and(|old| old.term == term);
        let own_end = now.log_end().min(old.and_then(Observation::log_end));
        // TinyKV reports its persisted state only when a store stops.
        let is_unsaved = now.members.is_none()
            && server.disk.is_some_and(|disk| disk.term != term || disk.vote != now.vote);
        let mut is_open = false;
        for rpc in &server.open {
            let Some(message) = self.messages.get_mut(rpc) else {
                continue;
            };
            let is_requested = message.kind == Kind::Vote && message.from == to;
            if !is_requested || message.term.is_some_and(|requested| requested != term) {
                continue;
            }
            is_open = true;
            message.vote = step;
            message.vote_term = Some(term);
            message.is_unsaved = is_unsaved;
            message.older = own_end
                .zip(message.candidate_log_end)
                .filter(|(own, candidate)| candidate < own)
                .map(|(own, candidate)| Anomaly::VotedForOlderLog { own, candidate });
        }
        let was_requested = server.has_vote_request_from(to, term);
        let candidate = &mut self.servers[to];
        candidate.add_voter(term, id);
        // Some implementations send the vote in a separate RPC after the handler returns, so record
        // the vote below even if no request is open. Skip it if the candidate is already leader,
        // because its heartbeats may have set the vote field.
        self.votes_in_known_terms |= is_open && had_term;
        if !is_open && was_requested && candidate.last_led_term < term {
            self.record_granted_vote(id, term, to, step);
        }
    }

    /// Records that a server has acted as leader of `term` by sending a message or accepting a
    /// command, and checks that it won a majority.
    pub(crate) fn confirm_leader(&mut self, id: usize, term: u64) {
        if self.servers[id].leads == Some(term) {
            return;
        }
        let server = &mut self.servers[id];
        server.leads = Some(term);
        server.last_led_term = server.last_led_term.max(term);
        let others = server.voters(term);
        let voters = u64::from((others | 1 << id).count_ones());
        let enter = server.term_step;
        let response = server.vote_response;
        let led_before = server.led_before.take();
        let state = server.current().map_or(enter, |now| now.step);
        let size = self.min_group_size(id) as u64;
        if size > 0 && self.knows_grants && voters * 2 <= size {
            if let Some(from) = led_before {
                let anomaly = Anomaly::StaysLeader { from, term };
                self.report_violation(anomaly, (enter, state), (id, id));
            } else {
                let anomaly = Anomaly::LeadsWithoutVotes { term, votes: voters, size };
                let first = if response > 0 { response } else { state };
                self.report_violation(anomaly, (first, state), (id, id));
            }
        }
        self.check_state(id);
        self.progress.on_leader(id, term, self.now);
    }

    /// Runs the checks that were deferred until the server's next state.
    pub(crate) fn run_deferred_checks(&mut self, id: usize) {
        let server = &mut self.servers[id];
        let Some(now) = &server.state else {
            return;
        };
        let trace::ServerState { term: own, commit, .. } = now.state;
        let step = now.step;
        let early = server.early.take();
        if let Some((term, sent)) = server.suspect_send.take()
            && (own != term || server.may_have_led != Some(term))
            && self.knows_terms
        {
            let state = self.steps.get(sent).map_or(step, |sent| sent.before);
            let anomaly = Anomaly::SendsWithoutLeading { term };
            self.report_violation(anomaly, (state, sent), (id, id));
        }
        if let Some((applied, sent)) = early
            && let Some(commit) = commit.filter(|commit| *commit < applied)
        {
            self.check_early_apply(id, applied, commit, (sent, step));
        }
    }

    /// Checks that a restarted server still has the term, vote and entry that it acknowledged
    /// before the restart.
    pub(crate) fn check_state_after_restart(&mut self, id: usize) {
        let server = &mut self.servers[id];
        if !server.has_reported || server.unverified.is_empty() {
            return;
        }
        let unverified = std::mem::take(&mut server.unverified);
        server.promises = Promises::default();
        if let Some(now) = &server.state
            && let Some((anomaly, first)) = unverified.describe_loss(now.term)
        {
            let steps = (first, now.step);
            self.report_violation(anomaly, steps, (id, id));
        }
    }
}
