//! Answers the UI's *Why?* questions: why a store has its role or vote, why it has no replica, why
//! it rejected a message, and why there is no leader.
//!
//! An answer is a causal chain of store facts and user actions. For example, S2 is the leader
//! because the user crashed S1, S2 started an election, and S3 voted for S2.
//!
//! The answer about an entry or an operation is a summary of its steps.
//!
//! In this module, `links` holds indexes into [`Causes::happenings`].

use frames::{
    FactFrame, Frame, ProcessStatus, TimelineItem, WhyTopic,
    action::Action,
    steps::{Step, StepKind, StepMoment},
};
use types::{
    event::EventId,
    id::{RegionId, StoreId},
    link::LinkPlan,
    raft::{AppendRefusal, RaftFact, Role, Term, VoteVerdict},
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, Region},
    time::VirtualTime,
    view::{FactBody, RegionChange},
};

use super::{
    Playback, SeekError,
    playback::{Cursor, Keyframe},
};
use crate::{
    node::Server,
    recording::{ExternalInput, MAX_INSTANT},
};

/// The maximum number of items in a causal chain.
pub const MAX_CHAIN_LENGTH: usize = 6;

impl Playback<Server> {
    /// Returns the chain of causes for `topic` in `region` at the current position, oldest first.
    pub fn explain(
        &self,
        topic: WhyTopic,
        region: RegionId,
    ) -> Result<Vec<TimelineItem>, SeekError> {
        let Some(keyframe) = self.current_keyframe() else {
            return Ok(Vec::new());
        };
        let mut conductor = keyframe.conductor.clone();
        conductor.select_region(region);
        let frame = conductor.frame();
        let Some(subject) = topic.subject(&frame) else {
            return Ok(self.causes(region)?.into_chain(topic, &frame));
        };
        match self.steps(&subject, region) {
            Ok(steps) => Ok(summarize_steps(steps.steps, topic, frame.event)),
            Err(SeekError::NoSuchSubject) => Ok(Vec::new()),
            Err(error) => Err(error),
        }
    }

    /// Collects the possible causes up to the current position.
    fn causes(&self, region: RegionId) -> Result<Causes, SeekError> {
        let mut causes = Causes::new(region);
        let current = self.cursor();
        // A reload restarts every store, so earlier segments contain no causes.
        let segment = &self.recording.segments[current.segment];
        let mut replayer =
            Keyframe::<Server>::at_segment_start(segment).into_replayer(segment, &self.setup);
        let mut cursor = Cursor::beginning(current.segment);
        // Include the last round and its outputs.
        while cursor < current || replayer.conductor.is_round_open() {
            let before = cursor.inputs;
            if !replayer.replay_next(segment, &mut cursor, MAX_INSTANT)? {
                break;
            }
            for fact in replayer.conductor.take_facts() {
                causes.on_fact(fact);
            }
            for input in &segment.inputs[before..cursor.inputs] {
                if let ExternalInput::Act(action) = &input.input {
                    causes.on_action(input.at.now, replayer.event(), action.clone());
                }
            }
            drop(replayer.conductor.take_history());
        }
        Ok(causes)
    }
}

/// Picks the steps up to event `until` that decided the fate of an entry or an operation.
fn summarize_steps(steps: Vec<Step>, topic: WhyTopic, until: EventId) -> Vec<TimelineItem> {
    let asked_about = match topic {
        WhyTopic::Entry(store, _) => Some(store),
        _ => None,
    };
    let mut proposer = None;
    let mut chain = Vec::new();
    for step in steps.into_iter().filter(|step| step.moment.event <= until) {
        let StepMoment { at, event, .. } = step.moment;
        let is_cause = match step.kind {
            StepKind::Requested(action) => {
                chain.push(TimelineItem::Act { at, event, action });
                continue;
            }
            StepKind::Proposed { .. } => {
                proposer = step.store;
                true
            }
            StepKind::Elected { .. } => true,
            StepKind::Appended { .. } => step.store == asked_about,
            StepKind::Committed { quorum, .. } => !quorum.is_empty() || step.store == asked_about,
            StepKind::Overwritten { .. } => step.store == proposer,
            _ => false,
        };
        if is_cause && let Some((store, fact)) = step.store.zip(step.fact) {
            chain.push(TimelineItem::Fact(Box::new(FactFrame { store, at, fact: *fact })));
        }
    }
    // Keep the request, and the latest attempts.
    let surplus = chain.len().saturating_sub(MAX_CHAIN_LENGTH);
    if surplus > 0 {
        chain.drain(1..=surplus);
    }
    chain
}

const fn timestamp(happening: &TimelineItem) -> VirtualTime {
    match happening {
        TimelineItem::Fact(fact) => fact.at,
        TimelineItem::Act { at, .. } => *at,
    }
}

#[derive(Debug, Clone, Copy)]
struct RoleChange {
    /// The index of this change in the history.
    nth: usize,
    store: StoreId,
    role: Role,
    term: Term,
}

impl RoleChange {
    fn is_campaign(&self) -> bool {
        matches!(self.role, Role::Candidate | Role::PreCandidate)
    }
}

/// The facts and actions that can appear as causes, oldest first.
struct Causes {
    region: RegionId,
    happenings: Vec<TimelineItem>,
}

impl Causes {
    const fn new(region: RegionId) -> Self {
        Self { region, happenings: Vec::new() }
    }

    fn on_fact(&mut self, fact: FactFrame) {
        let is_reason = matches!(
            fact.fact.body,
            FactBody::PeerRemoved { .. }
                | FactBody::Crashed(_)
                | FactBody::RegionChanged { by: RegionChange::Membership, .. }
                | FactBody::Raft(
                    RaftFact::RoleChanged { .. }
                        | RaftFact::VoteCounted { .. }
                        | RaftFact::VoteDecided { .. }
                        | RaftFact::AppendRefused { .. }
                )
        );
        if is_reason && fact.fact.affected_region().is_none_or(|target| target == self.region) {
            self.happenings.push(TimelineItem::Fact(Box::new(fact)));
        }
    }

    fn on_action(&mut self, at: VirtualTime, event: EventId, action: Action) {
        self.happenings.push(TimelineItem::Act { at, event, action });
    }

    /// Builds the causal chain as of `frame`, oldest first. If the question is about an event, the
    /// chain ends with that event.
    fn into_chain(mut self, topic: WhyTopic, frame: &Frame) -> Vec<TimelineItem> {
        let find_store = |store| frame.stores.iter().find(|item| item.id == store);
        let mut links = Vec::new();
        match topic {
            WhyTopic::Role(store) => {
                let is_down =
                    find_store(store).is_some_and(|store| store.status == ProcessStatus::Crashed);
                let stop = self.find_stop_action(store);
                let planned = self.find_planned_crash(0, self.happenings.len(), store);
                if is_down
                    && planned > stop
                    && let Some(crash) = planned
                {
                    self.add_planned_crash(crash, store, &mut links);
                } else if let Some(stop) = stop {
                    links.push(stop);
                } else if find_store(store).is_some_and(|store| store.peer.is_some()) {
                    self.explain_role(store, &mut links);
                } else {
                    let is_member = frame.region.peer_on(store).is_some();
                    self.explain_missing_replica(store, is_member, &mut links);
                }
            }
            WhyTopic::Vote(store) => {
                let term = find_store(store).map(|store| store.term).unwrap_or_default();
                self.explain_vote(store, term, &frame.region, &mut links);
            }
            WhyTopic::Report(store, event) => {
                if let Some(nth) =
                    self.happenings.iter().rposition(|item| is_explainable_fact(item, store, event))
                {
                    self.happenings.truncate(nth + 1);
                    self.explain_fact(nth, &frame.region, &mut links);
                    let reported_at = timestamp(&self.happenings[nth]);
                    links.retain(|link| timestamp(&self.happenings[*link]) <= reported_at);
                }
            }
            WhyTopic::NoLeader => self.explain_no_leader(&mut links),
            WhyTopic::Cut(store) => links.extend(self.find_partition(store)),
            WhyTopic::Entry(..) | WhyTopic::Operation(_) => {}
        }
        self.build_chain(links)
    }

    /// Looks up the facts and actions at the indexes in `links`, and returns the newest
    /// [`MAX_CHAIN_LENGTH`] of them in chronological order.
    fn build_chain(&self, mut links: Vec<usize>) -> Vec<TimelineItem> {
        links.sort_unstable();
        links.dedup();
        let skipped = links.len().saturating_sub(MAX_CHAIN_LENGTH);
        let mut chain: Vec<TimelineItem> =
            links[skipped..].iter().map(|nth| self.happenings[*nth].clone()).collect();
        chain.sort_by_key(timestamp);
        chain
    }

    fn role_changes(&self) -> impl DoubleEndedIterator<Item = RoleChange> {
        self.happenings.iter().enumerate().filter_map(|(nth, happening)| match happening {
            TimelineItem::Fact(fact) => match fact.fact.body {
                FactBody::Raft(RaftFact::RoleChanged { role, term, .. }) => {
                    Some(RoleChange { nth, store: fact.store, role, term })
                }
                _ => None,
            },
            TimelineItem::Act { .. } => None,
        })
    }

    /// Finds the last action in `from..to` that satisfies `predicate`.
    fn find_action(
        &self,
        from: usize,
        to: usize,
        predicate: impl Fn(&Action) -> bool,
    ) -> Option<usize> {
        self.happenings
            .iter()
            .enumerate()
            .take(to)
            .skip(from)
            .rfind(|(_, happening)| match happening {
                TimelineItem::Act { action, .. } => predicate(action),
                TimelineItem::Fact(_) => false,
            })
            .map(|(nth, _)| nth)
    }

    /// Finds the action that stopped or paused a store, if the store is still not running.
    fn find_stop_action(&self, store: StoreId) -> Option<usize> {
        let last = self.role_changes().rfind(|change| change.store == store);
        let from = last.map_or(0, |change| change.nth);
        let stops = |action: &Action| match action {
            Action::Crash { store: target } | Action::Pause { store: target } => *target == store,
            Action::Wipe { store: target, .. } => *target == store,
            _ => false,
        };
        let starts = |action: &Action| match action {
            Action::Start { store: target } | Action::Resume { store: target } => *target == store,
            _ => false,
        };
        let end = self.happenings.len();
        self.find_action(from, end, stops)
            .filter(|stop| self.find_action(*stop, end, starts).is_none())
    }

    /// Finds the store's last planned crash in `from..to`.
    fn find_planned_crash(&self, from: usize, to: usize, store: StoreId) -> Option<usize> {
        (from..to).rfind(|nth| {
            matches!(&self.happenings[*nth], TimelineItem::Fact(fact)
                if fact.store == store && matches!(fact.fact.body, FactBody::Crashed(_)))
        })
    }

    /// Adds the planned crash at index `crash` and the action that scheduled it.
    fn add_planned_crash(&self, crash: usize, store: StoreId, links: &mut Vec<usize>) {
        let plans = |action: &Action| match action {
            Action::CrashAt { store: target, .. } => *target == store,
            _ => false,
        };
        links.extend(self.find_action(0, crash, plans));
        links.push(crash);
    }

    /// Finds the last action or crash before index `to` that may have made `leader` unreachable.
    fn find_disruption(&self, leader: RoleChange, to: usize) -> Option<usize> {
        let cuts = |action: &Action| may_isolate_store(action, leader.store);
        let crash = self.find_planned_crash(leader.nth, to, leader.store);
        self.find_action(leader.nth, to, cuts).max(crash)
    }

    fn explain_role(&self, store: StoreId, links: &mut Vec<usize>) {
        let Some(now) = self.role_changes().rfind(|change| change.store == store) else {
            return;
        };
        links.push(now.nth);
        match now.role {
            Role::Leader => self.add_winning_votes(now, links),
            Role::Candidate | Role::PreCandidate => {
                self.add_candidate_rejections(now, links);
                self.add_campaign(now, links);
            }
            Role::Follower => self.add_leader_of_term(now.term, links),
        }
    }

    /// Explains a follower's role by adding the term's leader and its campaign.
    fn add_leader_of_term(&self, term: Term, links: &mut Vec<usize>) {
        let leads = |change: &RoleChange| change.role == Role::Leader && change.term == term;
        if let Some(leader) = self.role_changes().rfind(leads) {
            links.push(leader.nth);
            self.add_campaign(leader, links);
        }
    }

    /// Adds the votes that elected a leader and the cause of its campaign.
    fn add_winning_votes(&self, leader: RoleChange, links: &mut Vec<usize>) {
        let begin = self.add_campaign(leader, links);
        for nth in (begin..leader.nth).rev() {
            let TimelineItem::Fact(fact) = &self.happenings[nth] else {
                continue;
            };
            let is_vote = matches!(
                fact.fact.body,
                FactBody::Raft(RaftFact::VoteCounted {
                    granted: true,
                    pre_vote: false,
                    yes: 2..,
                    ..
                })
            );
            if is_vote && fact.store == leader.store {
                links.push(nth);
            }
        }
    }

    /// Adds the last two vote rejections that a candidate received.
    fn add_candidate_rejections(&self, candidate: RoleChange, links: &mut Vec<usize>) {
        self.add_rejections(candidate.nth, candidate.term, None, links);
    }

    /// Adds the last two vote rejections in `term` at or after index `from`. If `by` is set, only
    /// rejections by that store count.
    fn add_rejections(&self, from: usize, term: Term, by: Option<StoreId>, links: &mut Vec<usize>) {
        let rejections =
            self.happenings.iter().enumerate().skip(from).filter(
                |(_, happening)| match happening {
                    TimelineItem::Fact(fact) => {
                        matches!(
                            fact.fact.body,
                            FactBody::Raft(RaftFact::VoteDecided { term: target, verdict, .. })
                                if target == term && verdict != VoteVerdict::Granted
                        ) && by.is_none_or(|by| by == fact.store)
                    }
                    TimelineItem::Act { .. } => false,
                },
            );
        links.extend(rejections.map(|(nth, _)| nth).rev().take(2));
    }

    /// Adds two causes of the role change `now`: the campaign that led to it, and the action or
    /// crash that made the previous leader unreachable. Returns the index of the campaign.
    fn add_campaign(&self, now: RoleChange, links: &mut Vec<usize>) -> usize {
        let campaigns = |change: &RoleChange| {
            change.store == now.store
                && change.nth <= now.nth
                && change.is_campaign()
                && change.term.get() + 1 >= now.term.get()
        };
        let Some(campaign) = self.role_changes().rfind(campaigns) else {
            return now.nth;
        };
        links.push(campaign.nth);
        let before = |change: &RoleChange| change.role == Role::Leader && change.nth < campaign.nth;
        if let Some(leader) = self.role_changes().rfind(before) {
            links.extend(self.find_disruption(leader, campaign.nth));
        }
        campaign.nth
    }

    /// Explains why there is no leader by adding the last leader, the user action that disrupted
    /// it, and the reasons that later elections failed.
    fn explain_no_leader(&self, links: &mut Vec<usize>) {
        let leads = |change: &RoleChange| change.role == Role::Leader;
        let mut from = 0;
        if let Some(leader) = self.role_changes().rfind(leads) {
            from = leader.nth;
            let steps_down =
                |change: &RoleChange| change.nth > from && change.store == leader.store;
            links.push(from);
            links.extend(self.find_disruption(leader, self.happenings.len()));
            links.extend(self.role_changes().find(steps_down).map(|change| change.nth));
        }
        let campaigns = |change: &RoleChange| change.nth > from && change.is_campaign();
        if let Some(campaign) = self.role_changes().rfind(campaigns) {
            links.push(campaign.nth);
            self.add_candidate_rejections(campaign, links);
        }
    }

    /// Explains a store's vote in `term`. If it has not voted, adds how it entered the term and
    /// which candidates it rejected.
    fn explain_vote(&self, store: StoreId, term: Term, region: &Region, links: &mut Vec<usize>) {
        if let Some(vote) = self.find_vote(store, term) {
            return self.explain_fact(vote, region, links);
        }
        let enters_term = |change: &RoleChange| change.store == store && change.term == term;
        links.extend(self.role_changes().find(enters_term).map(|change| change.nth));
        self.add_leader_of_term(term, links);
        self.add_rejections(0, term, Some(store), links);
    }

    /// Finds the fact that records a store's vote in a term. A candidate votes for itself.
    fn find_vote(&self, store: StoreId, term: Term) -> Option<usize> {
        self.happenings.iter().rposition(|happening| {
            let TimelineItem::Fact(fact) = happening else {
                return false;
            };
            let in_term = match fact.fact.body {
                FactBody::Raft(
                    RaftFact::VoteDecided {
                        term,
                        verdict: VoteVerdict::Granted,
                        pre_vote: false,
                        ..
                    }
                    | RaftFact::RoleChanged { role: Role::Candidate, term, .. },
                ) => Some(term),
                _ => None,
            };
            fact.store == store && in_term == Some(term)
        })
    }

    /// Adds the fact at index `nth` and its causes.
    fn explain_fact(&self, nth: usize, region: &Region, links: &mut Vec<usize>) {
        links.push(nth);
        let TimelineItem::Fact(fact) = &self.happenings[nth] else {
            return;
        };
        let last = |predicate: &dyn Fn(&RoleChange) -> bool| {
            self.role_changes().rfind(|change| change.nth <= nth && predicate(change))
        };
        let own = || last(&|change| change.store == fact.store);
        let leader = || last(&|change| change.role == Role::Leader);
        let reason = match &fact.fact.body {
            FactBody::PeerRemoved { .. } => {
                return self.explain_missing_replica(fact.store, false, links);
            }
            FactBody::Raft(RaftFact::AppendRefused { reason, .. }) => match reason {
                AppendRefusal::StaleTerm { .. } => own(),
                AppendRefusal::Mismatch { .. } => leader(),
            },
            FactBody::Raft(RaftFact::VoteDecided { candidate, term, verdict, .. }) => match verdict
            {
                VoteVerdict::AlreadyVoted { .. } => {
                    links.extend(self.find_vote(fact.store, *term));
                    return;
                }
                VoteVerdict::HasLeader { .. } | VoteVerdict::LeaderActive { leader: Some(_) } => {
                    leader()
                }
                VoteVerdict::StaleTerm { .. } | VoteVerdict::LeaderActive { leader: None } => own(),
                VoteVerdict::Granted | VoteVerdict::LogBehind => {
                    let store = region.peer(*candidate).map(|peer| peer.store);
                    let campaign = last(&|item| item.is_campaign() && Some(item.store) == store);
                    if let Some(campaign) = campaign {
                        self.add_campaign(campaign, links);
                    }
                    campaign
                }
            },
            _ => {
                let change = own();
                match change {
                    Some(elected) if elected.role == Role::Leader => {
                        self.add_winning_votes(elected, links);
                    }
                    Some(other) => {
                        self.add_campaign(other, links);
                    }
                    None => {}
                }
                change
            }
        };
        links.extend(reason.map(|change| change.nth));
    }

    /// Explains why a store has no replica of the region by adding the membership change and the
    /// user action that requested it. If the store is a member, the leader may be unable to reach
    /// it, so this also looks for a partition.
    fn explain_missing_replica(&self, store: StoreId, is_member: bool, links: &mut Vec<usize>) {
        let end = self.happenings.len();
        let mut versions =
            self.happenings.iter().enumerate().filter_map(|(nth, happening)| match happening {
                TimelineItem::Fact(fact) => match &fact.fact.body {
                    FactBody::RegionChanged { region, .. } => Some((nth, region)),
                    _ => None,
                },
                TimelineItem::Act { .. } => None,
            });
        let matches_now = |region: &Region| region.peer_on(store).is_some() == is_member;
        // Stores report the same change at different times. Only the epoch shows which is newer.
        let before = versions
            .clone()
            .filter(|(_, region)| !matches_now(region))
            .map(|(_, region)| region.epoch.conf_ver)
            .max();
        let change =
            versions.find(|(_, region)| Some(region.epoch.conf_ver) > before).map(|(nth, _)| nth);
        links.extend(change);
        let requests_change =
            |action: &Action| is_membership_change_for(action, self.region, store, is_member);
        links.extend(self.find_action(0, change.unwrap_or(end), requests_change));
        let is_removal = |happening: &TimelineItem| match happening {
            TimelineItem::Fact(fact) => {
                fact.store == store && matches!(fact.fact.body, FactBody::PeerRemoved { .. })
            }
            TimelineItem::Act { .. } => false,
        };
        links.extend(self.happenings.iter().rposition(is_removal));
        if is_member {
            links.extend(self.find_partition(store));
        }
    }

    /// Finds the last action that partitioned the network or blocked one of the store's links,
    /// unless the network has been healed since.
    fn find_partition(&self, store: StoreId) -> Option<usize> {
        let end = self.happenings.len();
        let heal = self.find_action(0, end, |action| matches!(action, Action::Heal));
        let opened = |way: (StoreId, StoreId)| {
            self.find_action(0, end, |action| match action {
                Action::Link { from, to, plan } => {
                    (*from, *to) == way && !is_link_closed(plan.as_ref())
                }
                _ => false,
            })
        };
        let cuts = |(nth, happening): &(usize, &TimelineItem)| match happening {
            TimelineItem::Act { action, .. } => match action {
                Action::Partition { groups } => groups.len() > 1,
                Action::Block { ways } => {
                    ways.iter().any(|&(from, to)| from == store || to == store)
                }
                Action::Link { from, to, plan } => {
                    (*from == store || *to == store)
                        && is_link_closed(plan.as_ref())
                        && Some(*nth) > opened((*from, *to))
                }
                _ => false,
            },
            TimelineItem::Fact(_) => false,
        };
        let mut after_heal = self.happenings.iter().enumerate().skip(heal.unwrap_or(0));
        after_heal.rfind(cuts).map(|(nth, _)| nth)
    }
}

/// Whether `happening` is a fact from `store` that the user can ask *Why?* about. The fact must
/// have been caused by `event` or delayed until `event`.
fn is_explainable_fact(happening: &TimelineItem, store: StoreId, event: EventId) -> bool {
    let TimelineItem::Fact(fact) = happening else {
        return false;
    };
    let matches_event = fact.fact.cause == event || fact.fact.waited_for == Some(event);
    matches_event && fact.store == store && fact.fact.body.is_explainable()
}

/// Whether the action adds or removes a replica on the store. `has_peer` indicates whether the
/// store currently has one.
fn is_membership_change_for(
    action: &Action,
    region: RegionId,
    store: StoreId,
    has_peer: bool,
) -> bool {
    match action {
        Action::Operator { request } => match request {
            OperatorRequest::AddPeer { region: target, store: peer_store }
            | OperatorRequest::RemovePeer { region: target, store: peer_store } => {
                (*target, *peer_store) == (region, store)
            }
            OperatorRequest::MovePeer { region: target, from, to } => {
                *target == region && [from, to].contains(&&store)
            }
            OperatorRequest::TakeOffline { store: peer_store } => *peer_store == store,
            _ => false,
        },
        Action::Admin { request, .. } if request.region == region => match &request.command {
            AdminCommand::Step(OperatorStep::RemovePeer { peer }) => peer.store == store,
            AdminCommand::AddVoter { store: peer_store } => *peer_store == store,
            AdminCommand::ChangeVoters { voters } => voters.contains(&store) == has_peer,
            _ => false,
        },
        _ => false,
    }
}

/// Whether `plan` overrides a network link's settings so that the link delivers no messages.
fn is_link_closed(plan: Option<&LinkPlan>) -> bool {
    plan.is_some_and(LinkPlan::is_closed)
}

/// Whether the action may have prevented the store's messages from being delivered.
fn may_isolate_store(action: &Action, store: StoreId) -> bool {
    match action {
        Action::Link { from, plan, .. } => *from == store && is_link_closed(plan.as_ref()),
        Action::Partition { groups } => groups.len() > 1,
        Action::Block { ways } => ways.iter().any(|(from, _)| *from == store),
        _ => action.stalled_store() == Some(store),
    }
}
