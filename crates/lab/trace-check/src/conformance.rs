//! Compares RPCs and elections with Figure 2 of the Raft paper, and records each [`Deviation`].

use std::collections::BTreeMap;
use std::mem::discriminant;

use trace::{Code, Field, Fields, Kind};

use crate::cluster::Cluster;
use crate::deviation::Deviation;
use crate::messages::Message;
use crate::outcome::{Event, Moment, TraceViolation, ViolationKind};
use crate::server::Observation;

/// Occurrences of a deviation that are further apart, in microseconds, are unrelated. The latest
/// one must also be this recent to explain a failed test.
const STREAK_GAP_US: u64 = 3_000_000;
/// Number of occurrences needed to explain a failed test. A single one can be a harmless race.
const MIN_STREAK: u64 = 3;
/// Number of consecutive rejections after which decreasing `nextIndex` by one counts as slow.
const SLOW_BACKOFF_STEPS: u64 = 12;
/// The shortest election timeout that the paper suggests, in microseconds. It is also the time that
/// a server gets to act on a higher term.
const MIN_TIMEOUT_US: u64 = 150_000;
/// For this many microseconds after an append, a server may ignore vote requests (paper §6).
const LEASE_US: u64 = 1_000_000;

/// The state of a request's receiver, relative to that request.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Receiver {
    us: u64,
    step: u32,
    pub(crate) incarnation: u64,
    pub(crate) term: u64,
    /// The step at which the receiver entered `term`.
    pub(crate) term_step: u32,
    commit: Option<u64>,
    snapshot: u64,
    /// The term of the entry at the request's `prevLogIndex`.
    previous_term: Option<u64>,
    last: Option<u64>,
    log_end: Option<(u64, u64)>,
    pub(crate) voted: Option<usize>,
    /// Whether the log has the entry before the request's entries, and the last of those entries.
    has_previous: Option<bool>,
    has_last: Option<bool>,
    /// Whether the receiver is the leader, or has recently received an append.
    has_leader: bool,
}

/// The appends that a follower has rejected since it last accepted entries.
#[derive(Debug, Default)]
pub(crate) struct Rejections {
    /// The `prevLogIndex` of the latest one, and the follower's term there.
    pub(crate) previous: Option<i64>,
    previous_term: Option<u64>,
    /// How often in a row `previous` was rejected, and when the first and the last reply arrived.
    pub(crate) count: u64,
    pub(crate) since_us: u64,
    pub(crate) last_us: u64,
    /// How often in a row `prevLogIndex` has decreased by one.
    backoff_steps: u64,
    /// The RPC method of the latest one, and the source location that sent it.
    pub(crate) call: Box<str>,
    pub(crate) code: Option<Code>,
}

impl Rejections {
    /// Records the rejection of `message`. `term` is the follower's term at its `prevLogIndex`.
    fn record(&mut self, message: &Message, term: Option<u64>, us: u64) -> Option<Deviation> {
        // A request that was sent before the last rejection arrived cannot take it into account.
        if message.sent_us <= self.last_us {
            return None;
        }
        if self.count == 0 || self.previous != message.previous {
            let steps_back = self.previous.and_then(|index| index.checked_sub(message.previous?));
            self.backoff_steps = match steps_back {
                // Skipping a whole term also moves back by one entry if that term has only one.
                Some(1) => self.backoff_steps + u64::from(self.previous_term == term),
                _ => 0,
            };
            self.previous = message.previous;
            self.count = 0;
            self.since_us = us;
        }
        self.previous_term = term;
        self.count += 1;
        self.last_us = us;
        self.call.clone_from(&message.call);
        self.code.clone_from(&message.code);
        let index = u64::try_from(self.previous?).ok()?;
        if self.backoff_steps >= SLOW_BACKOFF_STEPS {
            return Some(Deviation::SlowBackoff { count: self.backoff_steps });
        }
        (self.count > MIN_STREAK).then_some(Deviation::RepeatsRejected { index })
    }
}

/// The replication to one follower in one term.
#[derive(Debug, Default)]
struct Replication {
    term: u64,
    leader: usize,
    sent_us: u64,
    delivered_us: Option<u64>,
    rejections: Rejections,
    /// The follower's commit index, if the latest append should have raised it.
    stale_commit: Option<u64>,
    /// The follower's last index, if the latest append was a heartbeat although it lacks entries.
    stale_last: Option<u64>,
    /// When the leader learned that the follower has its snapshot, if it has sent no entries since.
    snapshot_us: Option<u64>,
}

impl Replication {
    /// Handles an append or a snapshot that the leader sends at time `us`.
    fn on_sent(&mut self, message: &Message, us: u64) {
        self.sent_us = us;
        if !message.is_empty || message.kind == Kind::Snapshot {
            self.stale_last = None;
        }
        if !message.is_empty && message.kind == Kind::Append {
            self.snapshot_us = None;
        }
    }
    /// Handles a success reply. `stale_last` is the new value of that field.
    fn on_accepted(&mut self, is_heartbeat: bool, stale_last: Option<u64>) -> Option<Deviation> {
        // Some solutions accept heartbeats without comparing logs.
        if !is_heartbeat {
            self.rejections = Rejections::default();
        }
        let earlier = std::mem::replace(&mut self.stale_last, stale_last);
        let last = stale_last.filter(|_| earlier == stale_last && self.rejections.count == 0)?;
        Some(Deviation::WithholdsEntries { index: last + 1 })
    }
}

/// A series of occurrences of one kind of deviation.
#[derive(Debug)]
struct Streak {
    deviation: Deviation,
    /// The deviating server, or `None` if the occurrences on all servers count together.
    server: Option<u32>,
    first: TraceViolation,
    count: u64,
    last_us: u64,
}

impl Streak {
    fn is_recent(&self, now_us: u64) -> bool {
        now_us.saturating_sub(self.last_us) <= STREAK_GAP_US
    }

    /// Whether this deviation can have caused `damage`, or else a failure at `now_us`.
    fn explains(&self, damage: Option<&TraceViolation>, now_us: u64) -> bool {
        if self.deviation.corrupts_logs() {
            damage.is_none_or(|damage| self.first.explains(damage))
        } else {
            damage.is_none() && self.is_recent(now_us) && self.count >= MIN_STREAK
        }
    }

    /// When the deviation first damaged a log, or `u64::MAX` if it only delays progress.
    fn damage_us(&self) -> u64 {
        if self.deviation.corrupts_logs() { self.first.end_us() } else { u64::MAX }
    }
}

/// An election that a server started without need.
#[derive(Debug)]
struct NeedlessCampaign {
    term: u64,
    deviation: Deviation,
    leader: usize,
    start: Moment,
}

/// The deviations in one Raft group.
#[derive(Debug, Default)]
pub(crate) struct Conformance {
    streaks: Vec<Streak>,
    /// Whether requests number entries from 1, as the trace does. `None` before the first entry.
    has_paper_indexes: Option<bool>,
    /// The leader, the index and the term that `Start` last returned.
    proposal: Option<(usize, u64, u64)>,
    /// Keyed by follower.
    replication: BTreeMap<usize, Replication>,
    /// Keyed by candidate. A campaign counts only once votes are requested, because a server may
    /// just have kept its old vote.
    campaigns: BTreeMap<usize, NeedlessCampaign>,
}

impl Conformance {
    /// Returns the rejections of each follower of the leader of `term`.
    pub(crate) fn rejections(
        &self,
        term: u64,
    ) -> impl Iterator<Item = (usize, &Rejections)> + Clone {
        self.replication
            .iter()
            .filter(move |(_, replication)| replication.term == term)
            .map(|(follower, replication)| (*follower, &replication.rejections))
    }
}

/// A higher term that a server has received but not adopted yet.
#[derive(Debug)]
pub(crate) struct NewerTerm {
    term: u64,
    from: usize,
    arrival: Moment,
}

impl Message {
    /// An event of the receiver at the time of its response.
    fn handler_moment(&self, event: Event) -> Moment {
        let us = self.at_response.map_or(self.sent_us, |after| after.us);
        Moment::proof(us, self.to as u32, Code::from_function(&self.call), event)
    }
}

impl Cluster {
    /// Records a deviation in the request `message`, which is blamed on the code that built it.
    fn blame_sender(&mut self, deviation: Deviation, message: &Message, event: Event) {
        let moment =
            Moment::proof(message.sent_us, message.from as u32, message.code.clone(), event);
        self.record_deviation(deviation, message.to, moment, &message.call);
    }

    /// Records a deviation at `moment`. `call` is the RPC method if `moment` is the sending of a
    /// faulty request, and empty otherwise.
    fn record_deviation(&mut self, deviation: Deviation, other: usize, moment: Moment, call: &str) {
        let streaks = &mut self.conformance.streaks;
        // Unrelated races on different servers must not add up. For damage to a log, only the first
        // occurrence matters.
        let is_shared = deviation.is_needless_election() || deviation.corrupts_logs();
        let server = (!is_shared).then_some(moment.server);
        streaks.retain(|streak| streak.deviation.corrupts_logs() || streak.is_recent(self.now));
        let known = streaks.iter_mut().find(|streak| {
            discriminant(&streak.deviation) == discriminant(&deviation) && streak.server == server
        });
        if let Some(streak) = known {
            streak.count = streak.count.saturating_add(1);
            streak.last_us = self.now;
        } else if self.shard_group.is_none() {
            let kind = ViolationKind::Deviation(deviation, (moment.server, other as u32));
            // The follower's election only exposes a silent leader.
            let is_blamed = !matches!(deviation, Deviation::SilentLeader { .. });
            let first = TraceViolation {
                blamed: is_blamed.then_some(0),
                call: call.to_owned(),
                ..TraceViolation::new(kind, vec![moment])
            };
            streaks.push(Streak { deviation, server, first, count: 1, last_us: self.now });
        }
    }

    /// Returns the deviation that most likely caused `damage`, or else made the test fail.
    pub(crate) fn suspect_deviation(
        &self,
        damage: Option<&TraceViolation>,
    ) -> Option<&TraceViolation> {
        if self.has_late_logs {
            return None;
        }
        self.conformance
            .streaks
            .iter()
            .filter(|streak| streak.explains(damage, self.now))
            // The earliest damage to a log causes the later ones.
            .min_by_key(|streak| (streak.damage_us(), streak.deviation))
            .map(|streak| &streak.first)
    }

    /// Whether `state` has an entry that a request names, or `None` if that cannot be determined.
    fn holds(&self, state: &Observation, index: Option<u64>, term: Option<u64>) -> Option<bool> {
        let is_comparable = self.is_confirmed[usize::from(state.log.first() > 0)]
            && (state.members.is_some() || self.conformance.has_paper_indexes == Some(true));
        match (index.filter(|_| is_comparable)?, state.last?) {
            (0, _) => (state.snapshot_index() == 0).then_some(true),
            (index, last) if index > last => Some(false),
            (index, _) => Some(state.log.term(index)? == term?),
        }
    }

    pub(crate) fn check_sent_request(&mut self, message: &Message) {
        self.check_newer_term(message.from);
        let sender = self.servers[message.from].current();
        let Some(term) = message.term.filter(|term| sender.is_some_and(|now| now.term == *term))
        else {
            return;
        };
        if message.kind == Kind::Vote {
            self.check_vote_request(message, term);
        } else {
            self.track_replication(message, term);
        }
    }

    /// Records a request that the leader of `term` sends to a follower.
    fn track_replication(&mut self, message: &Message, term: u64) {
        let replication = self.conformance.replication.entry(message.to).or_default();
        if replication.term < term {
            *replication = Replication { term, leader: message.from, ..Replication::default() };
        }
        if replication.term == term {
            replication.on_sent(message, self.now);
        }
        if let Some(previous) = message.previous.filter(|_| !message.is_empty) {
            self.conformance.has_paper_indexes.get_or_insert(previous == 0);
        }
    }

    /// Checks a vote request from a candidate in `term`.
    fn check_vote_request(&mut self, message: &Message, term: u64) -> Option<()> {
        let campaign = self.conformance.campaigns.remove(&message.from);
        if let Some(campaign) = campaign.filter(|campaign| campaign.term == term) {
            self.record_deviation(campaign.deviation, campaign.leader, campaign.start, "");
        }
        let candidate = self.servers[message.from].current()?;
        let last = candidate.last.filter(|last| *last > 0)?;
        let sent = message.log_term?;
        let is_wrong = candidate.log_end().map_or(sent == 0, |(actual, _)| sent != actual);
        // The log can change once the election is over, while the request is still waiting.
        let replication = self.conformance.replication.get(&message.from);
        let has_leader = replication.is_some_and(|replication| replication.term >= term);
        let is_over = candidate.is_leader() || has_leader;
        if is_wrong && !is_over && self.is_confirmed[0] {
            let deviation = Deviation::WrongLastTerm { term: sent };
            self.blame_sender(deviation, message, Event::LogEndsAt { last });
        }
        Some(())
    }

    /// Records the receiver's state when request `rpc` arrives, or when it is answered.
    pub(crate) fn observe_receiver(&mut self, rpc: u64, is_response: bool) -> Option<()> {
        let message = self.messages.get(&rpc)?;
        let to = message.to;
        let now = self.servers[to].current()?;
        let delivered_us =
            self.conformance.replication.get(&to).and_then(|replication| replication.delivered_us);
        let previous = message.previous.and_then(|index| index.try_into().ok());
        let state = Receiver {
            us: self.now,
            step: now.step,
            incarnation: self.servers[to].incarnation,
            term: now.term,
            term_step: self.servers[to].term_step,
            commit: now.commit.filter(|_| self.has_commits && self.has_commit_field),
            snapshot: now.snapshot_index(),
            previous_term: previous.and_then(|index| now.log.term(index)),
            last: now.last,
            log_end: now.log_end(),
            voted: self.current_vote(to),
            has_previous: self.holds(now, previous, message.log_term),
            has_last: self.holds(now, message.last, message.entry_term),
            has_leader: now.is_leader() || delivered_us.is_some_and(|us| self.now - us < LEASE_US),
        };
        let is_from_leader = matches!(message.kind, Kind::Append | Kind::Snapshot);
        let is_vote = message.kind == Kind::Vote && !message.has_boolean_field;
        if let Some(replication) = self.conformance.replication.get_mut(&to)
            && is_from_leader
            && Some(replication.term) == message.term
        {
            replication.delivered_us = Some(self.now);
        }
        let message = self.messages.get_mut(&rpc)?;
        if is_response {
            message.at_response = Some(state);
        } else {
            message.at_arrival = Some(state);
        }
        let must_adopt = is_response && (is_from_leader || is_vote && !state.has_leader);
        let term = message.term.filter(|term| must_adopt && *term > state.term)?;
        let arrival = message.handler_moment(Event::HasOwnTerm { term: state.term });
        let from = message.from;
        self.check_newer_term(to);
        self.servers[to].newer_term.get_or_insert(NewerTerm { term, from, arrival });
        Some(())
    }

    /// Checks that server `id`, which is sending a message, has adopted every term it received.
    fn check_newer_term(&mut self, id: usize) {
        let server = &mut self.servers[id];
        let own = server.current().map_or(u64::MAX, |now| now.term);
        let is_due = |newer: &mut NewerTerm| self.now - newer.arrival.us > MIN_TIMEOUT_US;
        let newer = server.newer_term.take_if(is_due);
        if let Some(NewerTerm { term, from, arrival }) = newer.filter(|newer| newer.term > own) {
            self.record_deviation(Deviation::IgnoresTerm { term, own }, from, arrival, "");
        }
    }

    /// Checks a request and its `reply`, which has just arrived.
    pub(crate) fn check_exchange(&mut self, message: &Message, reply: &Fields<'_>) -> Option<()> {
        let term = message.term?;
        let before = message.at_arrival?;
        let after = message.at_response?;
        let is_current = self.servers[message.from].current()?.term == term;
        if is_current && let Some(newer) = reply.term().filter(|replied| *replied > term) {
            self.on_newer_term_in_reply(message, newer);
        }
        let is_same_term = is_current && after.term == term;
        if message.kind == Kind::Snapshot && is_same_term {
            return self.check_snapshot(message, after);
        }
        let is_success = reply.is_success(message.kind)?;
        let from = message.from as u32;
        let (deviation, event) = match message.kind {
            Kind::Vote if !is_success && self.deserves_vote(message, term, before, after) => {
                (Deviation::RejectsVote { term }, Event::RefusesVote { to: from })
            }
            Kind::Append => {
                if is_same_term {
                    self.check_leader(message, is_success, after);
                }
                let event = if is_success {
                    Event::Accepts { to: from }
                } else {
                    Event::Refuses { from, previous: message.previous }
                };
                (self.check_follower(message, is_success, before, after)?, event)
            }
            _ => return None,
        };
        self.record_deviation(deviation, message.from, message.handler_moment(event), "");
        Some(())
    }

    /// Records that the sender of `message` has received the higher `term` in the reply.
    fn on_newer_term_in_reply(&mut self, message: &Message, term: u64) {
        let event = Event::HasAnswer { from: message.to as u32, term: message.term };
        let code = message.code.clone().map(Code::into_caller);
        let arrival = Moment::proof(self.now, message.from as u32, code, event);
        let newer = NewerTerm { term, from: message.to, arrival };
        self.servers[message.from].newer_term.get_or_insert(newer);
    }

    /// Whether the receiver of a vote request for `term` had no reason to reject it.
    fn deserves_vote(
        &self,
        request: &Message,
        term: u64,
        before: Receiver,
        after: Receiver,
    ) -> bool {
        // Another candidate's request, or its own campaign, may have come in between.
        let is_contested =
            after.voted.is_some_and(|voted| voted != request.from) && after.voted != before.voted;
        // A server that ignores a request because it has a leader also keeps its term.
        let has_lease = before.has_leader && after.term < term;
        let is_free = before.term < term && after.term <= term && !is_contested;
        let sent = request.log_term.zip(request.last_log_index);
        let is_up_to_date = match request.candidate_log_end.zip(after.log_end) {
            Some((end @ (_, index), own)) => (index == 0 || sent == Some(end)) && end >= own,
            // A solution to the first part of the lab has no log yet.
            None => self.conformance.proposal.is_none() && after.last.is_none(),
        };
        is_free && is_up_to_date && !has_lease && !request.has_boolean_field
    }

    /// Checks that leader `id` has given its latest command an index of its own. TinyKV's traces
    /// repeat an index if a proposal is dropped.
    pub(crate) fn check_proposal(&mut self, id: usize, index: u64, term: u64) {
        let proposal = (id, index, term);
        let is_tinykv = self.servers[id].current().is_some_and(|now| now.members.is_some());
        if self.conformance.proposal.replace(proposal) == Some(proposal) && !is_tinykv {
            let code = Code::from_function("Start");
            let moment = Moment::proof(self.now, id as u32, code, Event::Leads { term });
            self.record_deviation(Deviation::ReusesIndex { index }, id, moment, "");
        }
    }

    /// Records that `server` has restarted without the snapshot that replaced its entries up to
    /// `index`, which `function` should have persisted. Some solutions save it elsewhere.
    pub(crate) fn on_unsaved_snapshot(
        &mut self,
        server: u32,
        index: u64,
        saved: u64,
        function: &str,
    ) {
        let code = Code::from_function(function);
        let moment = Moment::proof(self.now, server, code, Event::Restarts);
        let deviation = Deviation::UnsavedSnapshot { index, saved };
        if self.is_confirmed[1] {
            self.record_deviation(deviation, server as usize, moment, "");
        }
    }

    /// Checks that a leader does not resend a snapshot that the follower has acknowledged.
    fn check_snapshot(&mut self, message: &Message, after: Receiver) -> Option<()> {
        let leader = self.servers[message.from].current()?;
        let index = leader.snapshot_index();
        let term = leader.term;
        let replication = self.conformance.replication.get_mut(&message.to)?;
        let acknowledged_us = replication.snapshot_us.unwrap_or(self.now);
        replication.snapshot_us = (index > 0 && after.snapshot == index).then_some(acknowledged_us);
        replication.snapshot_us.filter(|us| *us < message.sent_us)?;
        let deviation = Deviation::RepeatsSnapshot { index };
        self.blame_sender(deviation, message, Event::Sends { term });
        Some(())
    }

    /// Checks the receiver of an append.
    fn check_follower(
        &mut self,
        message: &Message,
        is_success: bool,
        before: Receiver,
        after: Receiver,
    ) -> Option<Deviation> {
        let term = message.term?;
        // If the state changed more than once, another request may have been handled in between.
        let is_alone =
            after.step == before.step || self.steps.get(after.step)?.before == before.step;
        let has_stored = message.accepted.is_some() && is_alone;
        if has_stored && term < before.term {
            return Some(Deviation::AcceptsStaleTerm { term, own: before.term });
        }
        let index = u64::try_from(message.previous?).ok()?;
        let last = message.last?;
        // etcd answers an append below the commit index without looking at its entries.
        if after.term != term || Some(index) < before.commit {
            return None;
        }
        let is_new = !message.is_empty && after.has_last == Some(false);
        if !is_success {
            let is_match = before.has_previous == Some(true) && after.has_previous == Some(true);
            return (is_new && is_match && before.term == term)
                .then_some(Deviation::RejectsMatch { index });
        }
        if has_stored && before.has_previous == Some(false) {
            return Some(Deviation::AcceptsMismatch { index, term: message.log_term? });
        }
        if let (Some(old), Some(new)) = (before.last, after.last)
            && has_stored
            && before.has_previous.is_some()
            && new > old.max(last)
        {
            return Some(Deviation::MisplacesEntries { index: last, last: new });
        }
        // Removing an entry is left to the invariants, which know the line that truncated the log.
        if is_new && is_alone && before.has_last == Some(false) {
            return Some(Deviation::OmitsEntry { index: last, term: message.entry_term? });
        }
        let commit = message.leader_commit?.min(last);
        let own = after.commit.filter(|own| *own < commit && after.has_previous == Some(true));
        // Some followers commit in another goroutine, so give them until the next append.
        let stale = &mut self.conformance.replication.get_mut(&message.to)?.stale_commit;
        let own = std::mem::replace(stale, own).filter(|earlier| Some(*earlier) == own)?;
        Some(Deviation::IgnoresCommit { commit, own })
    }

    /// Checks the sender of an append.
    fn check_leader(&mut self, message: &Message, is_success: bool, after: Receiver) -> Option<()> {
        let index = message.previous.and_then(|index| u64::try_from(index).ok());
        let leader = self.servers[message.from].current().filter(|now| now.is_leader())?;
        // The state line can lag behind the request, and the log can change before the reply, so
        // the leader's state must show a fault at both times.
        let at_both_times = |shows_fault: &dyn Fn(&Observation) -> bool| {
            shows_fault(leader)
                && self
                    .steps
                    .state(message.sender_step)
                    .is_some_and(|state| shows_fault(&Observation::new(&state, 0, 0)))
        };
        let lacks =
            |index, term| at_both_times(&|state| self.holds(state, index, term) == Some(false));
        let wrong_previous =
            message.log_term.filter(|_| !is_success && lacks(index, message.log_term));
        let wrong_entry = message.entry_term.filter(|_| lacks(message.last, message.entry_term));
        let is_withholding = message.is_empty && at_both_times(&|state| after.last < state.last);
        let missing = after.last.filter(|_| is_withholding);
        let event = Event::Sends { term: leader.term };
        let replication = self.conformance.replication.get_mut(&message.to)?;
        let is_match = index == Some(0) || after.has_previous == Some(true);
        // Some solutions never report success for a heartbeat, or give it no position in the log.
        let is_plain_heartbeat = message.is_empty && (is_match || index.is_none());
        let no_progress = if is_success {
            replication.on_accepted(message.is_empty, missing)
        } else if is_plain_heartbeat {
            None
        } else {
            // The leader is not at fault if the follower rejects a matching append.
            replication
                .rejections
                .record(message, after.previous_term, self.now)
                .filter(|_| !is_match)
        };
        let deviation = match (index?, wrong_previous, message.last.zip(wrong_entry)) {
            (index, Some(term), _) => Deviation::WrongPrevious { index, term },
            (_, _, Some((index, term))) => Deviation::WrongEntries { index, term },
            _ => no_progress?,
        };
        self.blame_sender(deviation, message, event);
        Some(())
    }

    /// Checks whether server `id`, whose previous state was `old`, needed to start an election.
    /// TinyKV's traces omit heartbeats, and its tests cover the timers directly.
    pub(crate) fn check_campaign(&mut self, id: usize, old: &Observation) -> Option<()> {
        let now = self.servers[id].current().filter(|now| now.members.is_none())?;
        let (deviation, leader) = if old.is_leader() {
            (Deviation::LeaderCampaigns { term: old.term }, id)
        } else {
            self.find_needless_timeout(id, old.term)?
        };
        let term = now.term;
        let event = Event::EntersTerm { term, by: None };
        let start = self.build_moment(now.step, event, Field::Term);
        self.conformance.campaigns.insert(id, NeedlessCampaign { term, deviation, leader, start });
        Some(())
    }

    /// Returns the reason why follower `id` should not have timed out in `term`, and its leader.
    fn find_needless_timeout(&self, id: usize, term: u64) -> Option<(Deviation, usize)> {
        let replication =
            self.conformance.replication.get(&id).filter(|replication| replication.term == term)?;
        let leader = replication.leader;
        let silence_us = self.now - replication.sent_us;
        if let Some(us @ ..MIN_TIMEOUT_US) = replication.delivered_us.map(|us| self.now - us) {
            return Some((Deviation::EarlyElection { ms: us / 1_000 }, leader));
        }
        let server = &self.servers[leader];
        let is_cut = self.cut.contains_key(&(leader, id)) || self.cut.contains_key(&(id, leader));
        let can_send = server.is_up && server.leads == Some(term) && !is_cut;
        let ms = silence_us / 1_000;
        (can_send && silence_us >= MIN_TIMEOUT_US)
            .then_some((Deviation::SilentLeader { ms }, leader))
    }
}
