//! Answers the UI's *Why?* questions: why a store has its role or vote, why it has no replica, why
//! it rejected a message, and why there is no leader.
//!
//! An answer is a causal chain of store facts and user actions. For example, S2 is the leader
//! because the user crashed S1, S2 started an election, and S3 voted for S2.
//!
//! In this module, `links` holds indexes into [`Causes::happenings`].

use types::{
    action::Action,
    event::EventId,
    frame::{FactFrame, Frame, Happening, Life, WhyTopic},
    id::{RegionId, StoreId},
    link::LinkPlan,
    raft::{AppendRefusal, RaftFact, Role, Term, VoteVerdict},
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, Region},
    time::VirtualTime,
    view::{FactBody, RegionChange},
};

/// The maximum length of a chain.
pub const LINKS_MAX: usize = 6;

const fn instant(happening: &Happening) -> VirtualTime {
    match happening {
        Happening::Fact(fact) => fact.at,
        Happening::Act { at, .. } => *at,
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
pub(super) struct Causes {
    region: RegionId,
    happenings: Vec<Happening>,
}

impl Causes {
    pub(super) const fn new(region: RegionId) -> Self {
        Self {
            region,
            happenings: Vec::new(),
        }
    }

    pub(super) fn fact(&mut self, fact: FactFrame) {
        let is_reason = matches!(
            fact.fact.body,
            FactBody::PeerRemoved { .. }
                | FactBody::Crashed(_)
                | FactBody::RegionChanged {
                    by: RegionChange::Membership,
                    ..
                }
                | FactBody::Raft(
                    RaftFact::RoleChanged { .. }
                        | RaftFact::VoteCounted { .. }
                        | RaftFact::VoteDecided { .. }
                        | RaftFact::AppendRefused { .. }
                )
        );
        if is_reason && fact.fact.of_region().is_none_or(|of| of == self.region) {
            self.happenings.push(Happening::Fact(Box::new(fact)));
        }
    }

    pub(super) fn act(&mut self, at: VirtualTime, event: EventId, action: Action) {
        self.happenings.push(Happening::Act { at, event, action });
    }

    /// Builds the causal chain as of `frame`, oldest first. If the question is about an event, that
    /// event is the last link.
    pub(super) fn answer(mut self, topic: WhyTopic, frame: &Frame) -> Vec<Happening> {
        let of = |store| frame.stores.iter().find(|one| one.id == store);
        let mut links = Vec::new();
        match topic {
            WhyTopic::Role(store) => {
                let is_down = of(store).is_some_and(|store| store.life == Life::Crashed);
                let planned = self.planned_crash_in(0, self.happenings.len(), store);
                let (stop, planned) = (self.stop_of(store), planned.filter(|_| is_down));
                if let Some(crash) = planned.filter(|_| planned > stop) {
                    self.add_planned_crash(crash, store, &mut links);
                } else if let Some(stop) = stop {
                    links.push(stop);
                } else if of(store).is_some_and(|store| store.peer.is_some()) {
                    self.role_of(store, &mut links);
                } else {
                    let is_member = frame.region.peer_on(store).is_some();
                    self.absence_of(store, is_member, &mut links);
                }
            }
            WhyTopic::Vote(store) => {
                let term = of(store).map(|store| store.term).unwrap_or_default();
                self.vote_of(store, term, &frame.region, &mut links);
            }
            WhyTopic::Report(store, event) => {
                let all = &self.happenings;
                if let Some(nth) = all.iter().rposition(|one| is_report(one, store, event)) {
                    self.happenings.truncate(nth + 1);
                    self.explain(nth, &frame.region, &mut links);
                    let asked = instant(&self.happenings[nth]);
                    links.retain(|link| instant(&self.happenings[*link]) <= asked);
                }
            }
            WhyTopic::NoLeader => self.no_leader(&mut links),
            WhyTopic::Cut(store) => links.extend(self.cut_of(store)),
            WhyTopic::Entry(..) | WhyTopic::Operation(_) => {}
        }
        self.chain(links)
    }

    /// Returns the newest links in chronological order.
    fn chain(&self, mut links: Vec<usize>) -> Vec<Happening> {
        links.sort_unstable();
        links.dedup();
        let links = links.split_off(links.len().saturating_sub(LINKS_MAX));
        let mut chain: Vec<Happening> = links
            .into_iter()
            .map(|nth| self.happenings[nth].clone())
            .collect();
        chain.sort_by_key(instant);
        chain
    }

    fn role_changes(&self) -> impl DoubleEndedIterator<Item = RoleChange> {
        let all = self.happenings.iter().enumerate();
        all.filter_map(|(nth, happening)| match happening {
            Happening::Fact(fact) => match fact.fact.body {
                FactBody::Raft(RaftFact::RoleChanged { role, term, .. }) => Some(RoleChange {
                    nth,
                    store: fact.store,
                    role,
                    term,
                }),
                _ => None,
            },
            Happening::Act { .. } => None,
        })
    }

    /// Finds the last action in `from..to` that satisfies `is_it`.
    fn act_in(&self, from: usize, to: usize, is_it: impl Fn(&Action) -> bool) -> Option<usize> {
        let mut part = self.happenings.iter().enumerate().take(to).skip(from);
        let is_it = |happening: &Happening| match happening {
            Happening::Act { action, .. } => is_it(action),
            Happening::Fact(_) => false,
        };
        part.rfind(|(_, happening)| is_it(happening))
            .map(|(nth, _)| nth)
    }

    /// Finds the action that stopped or paused a store, if the store is still not running.
    fn stop_of(&self, store: StoreId) -> Option<usize> {
        let last = self.role_changes().rfind(|change| change.store == store);
        let from = last.map_or(0, |change| change.nth);
        let stops = |action: &Action| match action {
            Action::Crash { store: of } | Action::Pause { store: of } => *of == store,
            Action::Wipe { store: of, .. } => *of == store,
            _ => false,
        };
        let starts = |action: &Action| match action {
            Action::Start { store: of } | Action::Resume { store: of } => *of == store,
            _ => false,
        };
        let end = self.happenings.len();
        let stop = self.act_in(from, end, stops);
        stop.filter(|stop| self.act_in(*stop, end, starts).is_none())
    }

    /// Finds the store's last planned crash in `from..to`.
    fn planned_crash_in(&self, from: usize, to: usize, store: StoreId) -> Option<usize> {
        (from..to).rfind(|nth| {
            matches!(&self.happenings[*nth], Happening::Fact(fact)
                if fact.store == store && matches!(fact.fact.body, FactBody::Crashed(_)))
        })
    }

    /// Adds the planned crash at index `crash` and the action that scheduled it.
    fn add_planned_crash(&self, crash: usize, store: StoreId, links: &mut Vec<usize>) {
        let plans =
            |action: &Action| matches!(action, Action::CrashAt { store: of, .. } if *of == store);
        links.extend(self.act_in(0, crash, plans));
        links.push(crash);
    }

    /// Finds the last action or crash before index `to` that may have made `leader` unreachable.
    fn disruption_of(&self, leader: RoleChange, to: usize) -> Option<usize> {
        let cuts = |action: &Action| may_cut_off(action, leader.store);
        let crash = self.planned_crash_in(leader.nth, to, leader.store);
        self.act_in(leader.nth, to, cuts).max(crash)
    }

    fn role_of(&self, store: StoreId, links: &mut Vec<usize>) {
        let Some(now) = self.role_changes().rfind(|change| change.store == store) else {
            return;
        };
        links.push(now.nth);
        match now.role {
            Role::Leader => self.votes_of(now, links),
            Role::Candidate | Role::PreCandidate => {
                self.rejections_of(now, links);
                self.campaign_of(now, links);
            }
            Role::Follower => self.leader_of(now.term, links),
        }
    }

    /// Explains a follower's role by adding the term's leader and its campaign.
    fn leader_of(&self, term: Term, links: &mut Vec<usize>) {
        let leads = |change: &RoleChange| change.role == Role::Leader && change.term == term;
        if let Some(leader) = self.role_changes().rfind(leads) {
            links.push(leader.nth);
            self.campaign_of(leader, links);
        }
    }

    /// Adds the votes that elected a leader and the cause of its campaign.
    fn votes_of(&self, leader: RoleChange, links: &mut Vec<usize>) {
        let begin = self.campaign_of(leader, links);
        for nth in (begin..leader.nth).rev() {
            let Happening::Fact(fact) = &self.happenings[nth] else {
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
    fn rejections_of(&self, candidate: RoleChange, links: &mut Vec<usize>) {
        self.rejections(candidate.nth, candidate.term, None, links);
    }

    /// Adds the last two vote rejections in a term, optionally only those from the store `by`.
    fn rejections(&self, from: usize, term: Term, by: Option<StoreId>, links: &mut Vec<usize>) {
        let after = self.happenings.iter().enumerate().skip(from);
        let refusals = after.filter(|(_, happening)| match happening {
            Happening::Fact(fact) => {
                matches!(
                    fact.fact.body,
                    FactBody::Raft(RaftFact::VoteDecided { term: of, verdict, .. })
                        if of == term && verdict != VoteVerdict::Granted
                ) && by.is_none_or(|by| by == fact.store)
            }
            Happening::Act { .. } => false,
        });
        links.extend(refusals.map(|(nth, _)| nth).rev().take(2));
    }

    /// Adds the campaign that led to a role, and the action or crash that made the previous leader
    /// unreachable. Returns the index of the campaign.
    fn campaign_of(&self, now: RoleChange, links: &mut Vec<usize>) -> usize {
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
            links.extend(self.disruption_of(leader, campaign.nth));
        }
        campaign.nth
    }

    /// Adds the last leader, the user action that disrupted it, and why no later election
    /// succeeded.
    fn no_leader(&self, links: &mut Vec<usize>) {
        let leads = |change: &RoleChange| change.role == Role::Leader;
        let mut from = 0;
        if let Some(leader) = self.role_changes().rfind(leads) {
            from = leader.nth;
            let steps_down =
                |change: &RoleChange| change.nth > from && change.store == leader.store;
            links.push(from);
            links.extend(self.disruption_of(leader, self.happenings.len()));
            links.extend(
                self.role_changes()
                    .find(steps_down)
                    .map(|change| change.nth),
            );
        }
        let campaigns = |change: &RoleChange| change.nth > from && change.is_campaign();
        if let Some(campaign) = self.role_changes().rfind(campaigns) {
            links.push(campaign.nth);
            self.rejections_of(campaign, links);
        }
    }

    /// Explains a store's vote in `term`. If it has not voted, adds how it entered the term and
    /// which candidates it rejected.
    fn vote_of(&self, store: StoreId, term: Term, region: &Region, links: &mut Vec<usize>) {
        if let Some(vote) = self.vote_in(store, term) {
            return self.explain(vote, region, links);
        }
        let comes = |change: &RoleChange| change.store == store && change.term == term;
        links.extend(self.role_changes().find(comes).map(|change| change.nth));
        self.leader_of(term, links);
        self.rejections(0, term, Some(store), links);
    }

    /// Finds the fact that records a store's vote in a term. A candidate votes for itself.
    fn vote_in(&self, store: StoreId, term: Term) -> Option<usize> {
        self.happenings.iter().rposition(|happening| {
            let Happening::Fact(fact) = happening else {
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
                    | RaftFact::RoleChanged {
                        role: Role::Candidate,
                        term,
                        ..
                    },
                ) => Some(term),
                _ => None,
            };
            fact.store == store && in_term == Some(term)
        })
    }

    /// Adds the fact at index `nth` and its causes.
    fn explain(&self, nth: usize, region: &Region, links: &mut Vec<usize>) {
        links.push(nth);
        let Happening::Fact(fact) = &self.happenings[nth] else {
            return;
        };
        let last = |is_it: &dyn Fn(&RoleChange) -> bool| {
            let mut changes = self.role_changes();
            changes.rfind(|change| change.nth <= nth && is_it(change))
        };
        let own = || last(&|change| change.store == fact.store);
        let leader = || last(&|change| change.role == Role::Leader);
        let reason = match &fact.fact.body {
            FactBody::PeerRemoved { .. } => return self.absence_of(fact.store, false, links),
            FactBody::Raft(RaftFact::AppendRefused { reason, .. }) => match reason {
                AppendRefusal::StaleTerm { .. } => own(),
                AppendRefusal::Mismatch { .. } => leader(),
            },
            FactBody::Raft(RaftFact::VoteDecided {
                candidate,
                term,
                verdict,
                ..
            }) => match verdict {
                VoteVerdict::AlreadyVoted { .. } => {
                    return links.extend(self.vote_in(fact.store, *term));
                }
                VoteVerdict::HasLeader { .. } | VoteVerdict::LeaderLives { leader: Some(_) } => {
                    leader()
                }
                VoteVerdict::StaleTerm { .. } | VoteVerdict::LeaderLives { leader: None } => own(),
                VoteVerdict::Granted | VoteVerdict::LogBehind => {
                    let store = region.peer(*candidate).map(|peer| peer.store);
                    let campaign = last(&|one| one.is_campaign() && Some(one.store) == store);
                    campaign.inspect(|campaign| _ = self.campaign_of(*campaign, links))
                }
            },
            _ => own().inspect(|now| match now.role {
                Role::Leader => self.votes_of(*now, links),
                _ => _ = self.campaign_of(*now, links),
            }),
        };
        links.extend(reason.map(|change| change.nth));
    }

    /// Explains why a store has no replica of the region by adding the membership change and the
    /// user action that requested it. If the store is a member, the leader may be unable to reach
    /// it, so this also looks for a partition.
    fn absence_of(&self, store: StoreId, is_member: bool, links: &mut Vec<usize>) {
        let end = self.happenings.len();
        let facts = self.happenings.iter().enumerate();
        let shapes = facts.filter_map(|(nth, happening)| match happening {
            Happening::Fact(fact) => match &fact.fact.body {
                FactBody::RegionChanged { region, .. } => Some((nth, region)),
                _ => None,
            },
            Happening::Act { .. } => None,
        });
        let is_so = |region: &Region| region.peer_on(store).is_some() == is_member;
        // Stores report the same change at different times. Only the epoch shows which is newer.
        let before = shapes.clone().filter(|(_, region)| !is_so(region));
        let before = before.map(|(_, region)| region.epoch.conf_ver).max();
        let mut shapes = shapes.filter(|(_, region)| Some(region.epoch.conf_ver) > before);
        let change = shapes.next().map(|(nth, _)| nth);
        links.extend(change);
        let asks = |action: &Action| changes_members(action, self.region, store, is_member);
        links.extend(self.act_in(0, change.unwrap_or(end), asks));
        let is_removal = |happening: &Happening| match happening {
            Happening::Fact(fact) => {
                fact.store == store && matches!(fact.fact.body, FactBody::PeerRemoved { .. })
            }
            Happening::Act { .. } => false,
        };
        links.extend(self.happenings.iter().rposition(is_removal));
        if is_member {
            links.extend(self.cut_of(store));
        }
    }

    /// The action that partitioned a store from others, if the network was not healed since.
    fn cut_of(&self, store: StoreId) -> Option<usize> {
        let end = self.happenings.len();
        let heal = self.act_in(0, end, |action| matches!(action, Action::Heal));
        let opened = |way: (StoreId, StoreId)| {
            self.act_in(0, end, |action| match action {
                Action::Link { from, to, plan } => (*from, *to) == way && !is_closed(plan.as_ref()),
                _ => false,
            })
        };
        let cuts = |(nth, happening): &(usize, &Happening)| match happening {
            Happening::Act { action, .. } => match action {
                Action::Partition { groups } => groups.len() > 1,
                Action::Block { ways } => ways.iter().any(|way| way.0 == store || way.1 == store),
                Action::Link { from, to, plan } => {
                    (*from == store || *to == store)
                        && is_closed(plan.as_ref())
                        && Some(*nth) > opened((*from, *to))
                }
                _ => false,
            },
            Happening::Fact(_) => false,
        };
        let mut after_heal = self.happenings.iter().enumerate().skip(heal.unwrap_or(0));
        after_heal.rfind(cuts).map(|(nth, _)| nth)
    }
}

/// Whether `happening` is a fact of `store` that can be explained. The fact must be caused by
/// `event`, or have waited for it.
fn is_report(happening: &Happening, store: StoreId, event: EventId) -> bool {
    let Happening::Fact(fact) = happening else {
        return false;
    };
    let is_it = fact.fact.cause == event || fact.fact.waited_for == Some(event);
    is_it && fact.store == store && fact.fact.body.has_reasons()
}

/// Whether the action adds or removes a replica on the store. `has_peer` indicates whether the
/// store currently has one.
fn changes_members(action: &Action, region: RegionId, store: StoreId, has_peer: bool) -> bool {
    match action {
        Action::Operator { request } => match request {
            OperatorRequest::AddPeer {
                region: of,
                store: on,
            }
            | OperatorRequest::RemovePeer {
                region: of,
                store: on,
            } => (*of, *on) == (region, store),
            OperatorRequest::MovePeer {
                region: of,
                from,
                to,
            } => *of == region && [from, to].contains(&&store),
            OperatorRequest::TakeOffline { store: on } => *on == store,
            _ => false,
        },
        Action::Admin { request, .. } if request.region == region => match &request.command {
            AdminCommand::Step(OperatorStep::RemovePeer { peer }) => peer.store == store,
            AdminCommand::AddVoter { store: on } => *on == store,
            AdminCommand::ChangeVoters { voters } => voters.contains(&store) == has_peer,
            _ => false,
        },
        _ => false,
    }
}

/// Whether a link's own settings prevent it from delivering anything.
fn is_closed(plan: Option<&LinkPlan>) -> bool {
    plan.is_some_and(LinkPlan::is_closed)
}

/// Whether the action may have prevented the store's messages from being delivered.
fn may_cut_off(action: &Action, store: StoreId) -> bool {
    match action {
        Action::Link { from, plan, .. } => *from == store && is_closed(plan.as_ref()),
        Action::Partition { groups } => groups.len() > 1,
        Action::Block { ways } => ways.iter().any(|(from, _)| *from == store),
        _ => action.stalled_store() == Some(store),
    }
}
