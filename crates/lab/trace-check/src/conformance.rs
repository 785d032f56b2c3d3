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
            let steps_back = self.previous.and_then(|it| it.checked_sub(message.previous?));
            self.backoff_steps = match steps_back {
                // Skipping a whole term also moves back by one entry if that term has only one.
                Some(1) => self.backoff_steps + u64::from(self.previous_term == term),
                _ => 0,
            };
            (self.previous, self.count, self.since_us) = (message.previous, 0, us);
        }
        (self.previous_term, self.count, self.last_us) = (term, self.count + 1, us);
        (self.call, self.code) = (message.call.clone(), message.code.clone());
        let (index, count) = (self.previous?.try_into().ok()?, self.backoff_steps);
        let is_slow = (count >= SLOW_BACKOFF_STEPS).then_some(Deviation::SlowBackoff { count });
        is_slow.or((self.count > MIN_STREAK).then_some(Deviation::RepeatsRejected { index }))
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
    /// For each server, a needless election: its term, the deviation, the leader and the start. It
    /// counts only once votes are requested, because a server may just have kept its old vote.
    campaigns: BTreeMap<usize, (u64, Deviation, usize, Moment)>,
}

impl Conformance {
    /// Returns the rejections of each follower of the leader of `term`.
    pub(crate) fn rejections(
        &self,
        term: u64,
    ) -> impl Iterator<Item = (usize, &Rejections)> + Clone {
        let current = self.replication.iter().filter(move |(_, it)| it.term == term);
        current.map(|(follower, it)| (*follower, &it.rejections))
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
        let (us, code) = (message.sent_us, message.code.clone());
        let moment = Moment::proof(us, message.from as u32, code, event);
        self.record_deviation(deviation, message.to, moment, &message.call);
    }

    /// Records a deviation at `moment`. `call` is the RPC method if `moment` is the sending of a
    /// faulty request, and empty otherwise.
    fn record_deviation(&mut self, deviation: Deviation, other: usize, moment: Moment, call: &str) {
        let streaks = &mut self.conformance.streaks;
        // Unrelated races on different servers must not add up. For damage to a log, only the first
        // occurrence matters.
        let is_shared = deviation.is_needless_election() || deviation.corrupts_logs();
        let (kind, server) = (discriminant(&deviation), (!is_shared).then_some(moment.server));
        let is_same = |it: &Streak| discriminant(&it.deviation) == kind && it.server == server;
        let is_over = |it: &Streak| self.now.saturating_sub(it.last_us) > STREAK_GAP_US;
        streaks.retain(|it| it.deviation.corrupts_logs() || !is_over(it));
        if let Some(streak) = streaks.iter_mut().find(|it| is_same(it)) {
            (streak.count, streak.last_us) = (streak.count.saturating_add(1), self.now);
        } else if self.shard_group.is_none() {
            let kind = ViolationKind::Deviation(deviation, (moment.server, other as u32));
            let mut first = TraceViolation::new(kind, vec![moment]);
            (first.blamed, first.call) = (Some(0), call.to_owned());
            streaks.push(Streak { deviation, server, first, count: 1, last_us: self.now });
        }
    }

    /// Returns the deviation that most likely caused `damage`, or else made the test fail.
    pub(crate) fn suspect_deviation(
        &self,
        damage: Option<&TraceViolation>,
    ) -> Option<&TraceViolation> {
        let explains = |it: &&Streak| {
            let is_recent = self.now.saturating_sub(it.last_us) <= STREAK_GAP_US;
            match it.deviation.corrupts_logs() {
                true => damage.is_none_or(|damage| it.first.explains(damage)),
                false => damage.is_none() && is_recent && it.count >= MIN_STREAK,
            }
        };
        let streaks = self.conformance.streaks.iter().filter(explains);
        // The earliest damage to a log causes the later ones.
        let damage_us = |it: &Streak| it.deviation.corrupts_logs().then(|| it.first.end_us());
        let first = streaks.min_by_key(|it| (damage_us(it).unwrap_or(u64::MAX), it.deviation));
        first.filter(|_| !self.has_late_logs).map(|it| &it.first)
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
        let (from, to, us) = (message.from, message.to, self.now);
        self.check_newer_term(from);
        let now = self.servers[from].current();
        let Some(now) = now.filter(|now| Some(now.term) == message.term) else {
            return;
        };
        let (term, last, end) = (now.term, now.last, now.log_end());
        let all = &mut self.conformance.replication;
        if message.kind != Kind::Vote {
            let replication = all.entry(to).or_default();
            if replication.term < term {
                *replication = Replication::default();
                (replication.term, replication.leader) = (term, from);
            }
            if replication.term == term {
                replication.sent_us = us;
                replication
                    .stale_last
                    .take_if(|_| !message.is_empty || message.kind == Kind::Snapshot);
                replication
                    .snapshot_us
                    .take_if(|_| !message.is_empty && message.kind == Kind::Append);
            }
            if let Some(previous) = message.previous.filter(|_| !message.is_empty) {
                self.conformance.has_paper_indexes.get_or_insert(previous == 0);
            }
            return;
        }
        // The log can change once the election is over, while the request is still waiting.
        let is_over = now.is_leader() || all.get(&from).is_some_and(|it| it.term >= term);
        let campaign = self.conformance.campaigns.remove(&from);
        if let Some((_, deviation, leader, start)) = campaign.filter(|it| it.0 == term) {
            self.record_deviation(deviation, leader, start, "");
        }
        if let (Some(sent), Some(index @ 1..), false) = (message.log_term, last, is_over)
            && end.map_or(sent == 0, |(actual, _)| sent != actual)
            && self.is_confirmed[0]
        {
            let event = Event::LogEndsAt { last: index };
            self.blame_sender(Deviation::WrongLastTerm { term: sent }, message, event);
        }
    }

    /// Records the receiver's state when request `rpc` arrives, or when it is answered.
    pub(crate) fn observe_receiver(&mut self, rpc: u64, is_response: bool) -> Option<()> {
        let message = self.messages.get(&rpc)?;
        let (to, now) = (message.to, self.servers[message.to].current()?);
        let replication = self.conformance.replication.get(&to);
        let delivered_us = replication.and_then(|it| it.delivered_us);
        let previous = message.previous.and_then(|it| it.try_into().ok());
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
        let replication = self.conformance.replication.get_mut(&to);
        if let Some(replication) = replication.filter(|it| Some(it.term) == message.term) {
            replication.delivered_us = is_from_leader.then_some(self.now).or(delivered_us);
        }
        let message = self.messages.get_mut(&rpc)?;
        match is_response {
            true => message.at_response = Some(state),
            false => message.at_arrival = Some(state),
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
        let is_due = |it: &mut NewerTerm| self.now - it.arrival.us > MIN_TIMEOUT_US;
        let newer = server.newer_term.take_if(is_due);
        if let Some(NewerTerm { term, from, arrival }) = newer.filter(|it| it.term > own) {
            self.record_deviation(Deviation::IgnoresTerm { term, own }, from, arrival, "");
        }
    }

    /// Checks a request and its `reply`, which has just arrived.
    pub(crate) fn check_exchange(&mut self, message: &Message, reply: &Fields<'_>) -> Option<()> {
        let (from, to, term) = (message.from, message.to, message.term?);
        let (before, after) = message.at_arrival.zip(message.at_response)?;
        let is_current = self.servers[from].current()?.term == term;
        if let Some(newer) = reply.term().filter(|it| *it > term && is_current) {
            let event = Event::HasAnswer { from: to as u32, term: Some(term) };
            let code = message.code.clone().map(Code::into_caller);
            let arrival = Moment::proof(self.now, from as u32, code, event);
            let newer = NewerTerm { term: newer, from: to, arrival };
            self.servers[from].newer_term.get_or_insert(newer);
        }
        if message.kind == Kind::Snapshot && is_current && after.term == term {
            return self.check_snapshot(message, after);
        }
        let is_success = reply.is_success(message.kind)?;
        let (deviation, event) = match message.kind {
            Kind::Vote if !is_success && !message.has_boolean_field => {
                // Another candidate's request, or its own campaign, may have come in between.
                let is_contested =
                    after.voted.is_some_and(|it| it != from) && after.voted != before.voted;
                // A server that ignores a request because it has a leader also keeps its term.
                let has_lease = before.has_leader && after.term < term;
                let is_free = before.term < term && after.term <= term && !is_contested;
                let sent = message.log_term.zip(message.last_log_index);
                let is_up_to_date = match message.candidate.0.zip(after.log_end) {
                    Some((end, own)) => (end.1 == 0 || sent == Some(end)) && end >= own,
                    // A solution to the first part of the lab has no log yet.
                    None => self.conformance.proposal.is_none() && after.last.is_none(),
                };
                (is_free && !has_lease && is_up_to_date).then_some(())?;
                (Deviation::RejectsVote { term }, Event::RefusesVote { to: from as u32 })
            }
            Kind::Append => {
                if is_current && after.term == term {
                    self.check_leader(message, is_success, after);
                }
                let (from, previous) = (from as u32, message.previous);
                let event = match is_success {
                    true => Event::Accepts { to: from },
                    false => Event::Refuses { from, previous },
                };
                (self.check_follower(message, is_success, (before, after))?, event)
            }
            _ => return None,
        };
        self.record_deviation(deviation, from, message.handler_moment(event), "");
        Some(())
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
        (index, saved): (u64, u64),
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
        let (index, term) = (leader.snapshot_index(), leader.term);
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
        (before, after): (Receiver, Receiver),
    ) -> Option<Deviation> {
        let term = message.term?;
        // If the state changed more than once, another request may have been handled in between.
        let is_alone =
            after.step == before.step || self.steps.get(after.step)?.before == before.step;
        let has_stored = message.accepted.is_some() && is_alone;
        if has_stored && term < before.term {
            return Some(Deviation::AcceptsStaleTerm { term, own: before.term });
        }
        let (index, last) = (u64::try_from(message.previous?).ok()?, message.last?);
        // etcd answers an append below the commit index without looking at its entries.
        if after.term != term || Some(index) < before.commit {
            return None;
        }
        let is_new = !message.is_empty && after.has_last == Some(false);
        if !is_success {
            let is_match = [before, after].iter().all(|it| it.has_previous == Some(true));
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
        let index = message.previous.and_then(|it| u64::try_from(it).ok());
        let leader = self.servers[message.from].current().filter(|now| now.is_leader())?;
        // The state line can lag behind the request, and the log can change before the reply.
        let earlier =
            || self.steps.state(message.sender_step).map(|it| Observation::new(&it, 0, 0));
        let lacks = |index, term: Option<u64>| {
            let lacks = |state: &Observation| self.holds(state, index, term) == Some(false);
            term.filter(|_| lacks(leader) && earlier().is_some_and(|it| lacks(&it)))
        };
        let wrong_previous = lacks(index, message.log_term).filter(|_| !is_success);
        let wrong_entry = lacks(message.last, message.entry_term);
        let missing = after.last.filter(|_| message.is_empty && after.last < leader.last);
        let missing = missing.filter(|_| earlier().is_some_and(|it| after.last < it.last));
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
            let rejections = &mut replication.rejections;
            // The leader is not at fault if the follower rejects a matching append.
            (rejections.record(message, after.previous_term, self.now)).filter(|_| !is_match)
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
        let (deviation, leader) = match old.is_leader() {
            true => (Deviation::LeaderCampaigns { term: old.term }, id),
            false => self.find_needless_timeout(id, old.term)?,
        };
        let term = now.term;
        let event = Event::EntersTerm { term, by: None };
        let moment = self.build_moment(now.step, event, Field::Term);
        let campaign = (term, deviation, leader, moment);
        self.conformance.campaigns.insert(id, campaign);
        Some(())
    }

    /// Returns the reason why follower `id` should not have timed out in `term`, and its leader.
    fn find_needless_timeout(&self, id: usize, term: u64) -> Option<(Deviation, usize)> {
        let replication = self.conformance.replication.get(&id);
        let replication = replication.filter(|it| it.term == term)?;
        let (leader, silence_us) = (replication.leader, self.now - replication.sent_us);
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
