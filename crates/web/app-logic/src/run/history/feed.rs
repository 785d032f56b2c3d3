//! The list of recent events.

use std::{
    collections::{HashMap, VecDeque},
    mem::{Discriminant, discriminant},
};

use frames::{FactFrame, Frame, action::Action};
use i18n::{Key, key};
use types::{
    id::{OperationId, PeerId, RegionId, StoreId},
    raft::{CommitEvidence, MessageKind, RaftFact, Role, VoteVerdict},
    refusal::DropReason,
    store::{PeerMeta, Region, ReplyError},
    time::VirtualTime,
    view::FactBody,
};

use crate::cluster::links::DirectedLink;

/// Maximum number of lines kept.
pub const MAX_LINES: usize = 4_000;
/// Maximum number of the user's actions that are listed again after a reload.
const MAX_SAVED_ACTIONS: usize = 100;
/// Number of recent lines searched for a repeated event.
const GROUP_WINDOW: usize = 12;
/// Number of disk activity samples kept per store.
pub const DISK_SAMPLES: usize = 11;
/// Virtual microseconds between two samples.
const SAMPLE_INTERVAL_US: u64 = 250_000;

/// One line of the event feed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// A stable number for the line. Newer lines have higher numbers.
    pub number: u64,
    /// The virtual time of the event. For a repeated event, that of the latest occurrence.
    pub at: VirtualTime,
    /// The event. For a repeated event, the latest occurrence.
    pub what: What,
    /// The repetitions of this event since the last unrelated event, or `None` if it occurred only
    /// once.
    pub repeats: Option<Repeats>,
}

/// A line that survives a reload.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(crate) struct SavedAction {
    at: VirtualTime,
    what: What,
}

/// Repetitions of an event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Repeats {
    /// The total number of occurrences.
    pub count: u64,
    /// The first occurrence.
    pub first: Box<FactFrame>,
}

/// An event category.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Kind {
    /// Actions of the user.
    #[strum(serialize = "yours")]
    User,
    /// Campaigns, votes and leaders.
    Elections,
    /// Entries, commits and snapshots.
    Log,
    /// Store starts, membership changes and region changes.
    Members,
    /// Refused requests and dropped messages.
    Refusals,
}

impl Kind {
    pub const ALL: [Self; 5] =
        [Self::User, Self::Elections, Self::Log, Self::Members, Self::Refusals];

    /// The identifier used in HTML attributes.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// The locale key of the category's name.
    #[must_use]
    pub const fn label(self) -> Key {
        match self {
            Self::User => key!("feed-kind-yours"),
            Self::Elections => key!("feed-kind-elections"),
            Self::Log => key!("feed-kind-log"),
            Self::Members => key!("feed-kind-members"),
            Self::Refusals => key!("feed-kind-refusals"),
        }
    }
}

/// A filter for feed lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Filter {
    /// Restricts the list to one store.
    pub store: Option<StoreId>,
    /// Restricts the list to one category.
    pub kind: Option<Kind>,
}

impl Line {
    /// Whether the line passes `filter`.
    #[must_use]
    pub fn matches(&self, filter: Filter) -> bool {
        let store = match &self.what {
            What::Fact(fact) => Some(fact.store),
            What::Late(store) => Some(*store),
            // User actions can affect any store, so they always match.
            What::Action(_) | What::Links { .. } | What::Skipped(_) | What::Reloaded => {
                filter.store
            }
        };
        let is_kind = filter.kind.is_none_or(|kind| self.kind() == kind);
        is_kind && (filter.store.is_none() || store == filter.store)
    }

    fn kind(&self) -> Kind {
        let What::Fact(fact) = &self.what else {
            return match self.what {
                What::Action(_) | What::Links { .. } => Kind::User,
                _ => Kind::Members,
            };
        };
        match &fact.fact.body {
            FactBody::Proposed { .. } => Kind::Log,
            FactBody::Refused { .. } | FactBody::Dropped(_) => Kind::Refusals,
            FactBody::Raft(fact) => match fact {
                RaftFact::RoleChanged { .. }
                | RaftFact::VoteDecided { .. }
                | RaftFact::TransferStarted { .. }
                | RaftFact::TransferEnded { .. } => Kind::Elections,
                RaftFact::ConfChanged { .. } => Kind::Members,
                _ => Kind::Log,
            },
            _ => Kind::Members,
        }
    }
}

/// The key by which similar events are grouped into one line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum GroupKey {
    Role(Role, Option<PeerId>),
    Vote(PeerId, Discriminant<VoteVerdict>),
    Other(Discriminant<RaftFact>),
    Proposed,
    Refused(OperationId, Option<Discriminant<ReplyError>>),
    Dropped(StoreId, Option<MessageKind>, Discriminant<DropReason>),
}

/// The key for grouping similar facts, or `None` if `fact` always gets its own line.
fn group_key(fact: &FactFrame) -> Option<(StoreId, RegionId, GroupKey)> {
    let key = match &fact.fact.body {
        FactBody::Proposed { .. } => GroupKey::Proposed,
        FactBody::Refused { attempt, .. } => {
            GroupKey::Refused(attempt.operation, attempt.refusal().map(discriminant))
        }
        FactBody::Dropped(dropped) => {
            GroupKey::Dropped(dropped.from, dropped.kind, discriminant(&dropped.reason))
        }
        FactBody::Raft(fact) => match fact {
            RaftFact::RoleChanged { role, leader, .. } if *role != Role::Leader => {
                GroupKey::Role(*role, *leader)
            }
            RaftFact::VoteDecided { candidate, verdict, .. } => {
                GroupKey::Vote(*candidate, discriminant(verdict))
            }
            RaftFact::Committed { .. }
            | RaftFact::ConflictsDeleted { .. }
            | RaftFact::Compacted { .. }
            | RaftFact::SnapshotSent { .. }
            | RaftFact::AppendRefused { .. } => GroupKey::Other(discriminant(fact)),
            _ => return None,
        },
        _ => return None,
    };
    Some((fact.store, fact.fact.region, key))
}

/// The content of a line.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum What {
    /// A fact that the cluster reported.
    Fact(Box<FactFrame>),
    /// An action of the user.
    Action(Action),
    /// The user blocked or unblocked links.
    Links {
        /// The links that are blocked now and were not before.
        blocked: Vec<DirectedLink>,
        /// The links that are no longer blocked.
        unblocked: Vec<DirectedLink>,
    },
    /// The store's worker did not respond in time, and the cluster continued without it.
    Late(StoreId),
    /// The number of facts dropped because there were too many.
    Skipped(u64),
    /// The page was reloaded, which restarted the running stores.
    Reloaded,
}

/// The list of events, and the recent disk activity of the stores.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Feed {
    /// The lines, newest first.
    pub lines: VecDeque<Line>,
    /// Periodic samples of each store's disk writes per second, oldest first.
    pub writes: HashMap<StoreId, VecDeque<u32>>,
    /// Every peer seen in a frame, sorted by id. Old lines can refer to peers that were since
    /// removed.
    pub peers: Vec<PeerMeta>,
    next: u64,
    sampled: Option<VirtualTime>,
}

impl Feed {
    /// Records the facts, disk activity and peers of a frame.
    pub fn record(&mut self, frame: &Frame) {
        self.record_remainder(frame, &frame.facts);
    }

    /// Like [`Feed::record`], where `facts` are those of the frame that are not recorded yet.
    pub(super) fn record_remainder(&mut self, frame: &Frame, facts: &[FactFrame]) {
        if frame.facts_skipped > 0 {
            self.record_skipped(frame.now, frame.facts_skipped);
        }
        self.record_facts(facts);
        self.sample_writes(frame);
        self.record_peers(frame);
    }

    pub(super) fn record_facts(&mut self, facts: &[FactFrame]) {
        for fact in facts.iter().filter(|fact| is_listed(&fact.fact.body)) {
            self.record_fact(fact);
        }
    }

    pub(crate) fn record_reload(&mut self, now: VirtualTime) {
        self.push_line(now, What::Reloaded);
    }

    /// Adds up consecutive gaps. Under load every frame has one, and they would fill the feed.
    fn record_skipped(&mut self, now: VirtualTime, count: u64) {
        match self.lines.front_mut().map(|line| &mut line.what) {
            Some(What::Skipped(total)) => *total += count,
            _ => self.push_line(now, What::Skipped(count)),
        }
    }

    fn record_peers(&mut self, frame: &Frame) {
        let mut record = |region: &Region| {
            for peer in &region.peers {
                if let Err(at) = self.peers.binary_search_by_key(&peer.id, |known| known.id) {
                    self.peers.insert(at, *peer);
                }
            }
        };
        record(&frame.region);
        frame.regions.iter().for_each(|entry| record(&entry.region));
        // Also scan the facts, because a peer may be added and removed between two frames.
        for fact in &frame.facts {
            if let FactBody::Started { region, .. } | FactBody::RegionChanged { region, .. } =
                &fact.fact.body
            {
                record(region);
            }
        }
    }

    /// Records a user action. `blocked` lists the links that were blocked before the action.
    pub fn record_action(&mut self, at: VirtualTime, action: &Action, blocked: &[DirectedLink]) {
        let only_in = |these: &[DirectedLink], others: &[DirectedLink]| {
            these.iter().filter(|link| !others.contains(link)).copied().collect()
        };
        let what = match action {
            Action::Block { links } => {
                What::Links { blocked: only_in(links, blocked), unblocked: only_in(blocked, links) }
            }
            action => What::Action(action.clone()),
        };
        self.push_line(at, what);
    }

    /// Records that a store's worker has been unresponsive since `at`.
    pub fn record_unresponsive_store(&mut self, at: VirtualTime, store: StoreId) {
        self.push_line(at, What::Late(store));
    }

    /// Clears the feed. Line numbers keep increasing.
    pub fn reset(&mut self) {
        *self = Self { next: self.next, ..Self::default() };
    }

    /// Adds a line for `fact`. It replaces a recent line for the same kind of event, and does not
    /// take that line's place, because it must come after its own cause.
    fn record_fact(&mut self, fact: &FactFrame) {
        let earlier = self.find_repeated(fact).and_then(|position| self.lines.remove(position));
        self.push_line(fact.at, What::Fact(Box::new(fact.clone())));
        if let Some(Line { what: What::Fact(first), repeats, .. }) = earlier {
            let mut repeats = repeats.unwrap_or(Repeats { count: 1, first });
            repeats.count += 1;
            self.lines[0].repeats = Some(repeats);
        }
    }

    /// The position of the recent line that `fact` repeats.
    fn find_repeated(&self, fact: &FactFrame) -> Option<usize> {
        let key = group_key(fact)?;
        for (position, line) in self.lines.iter().enumerate().take(GROUP_WINDOW) {
            match &line.what {
                What::Fact(earlier) if group_key(earlier)? == key => return Some(position),
                What::Action(_) | What::Links { .. } => break,
                What::Fact(_) | What::Late(_) | What::Skipped(_) | What::Reloaded => {}
            }
        }
        None
    }

    /// The user's latest actions, newest first.
    pub(crate) fn saved_actions(&self) -> Vec<SavedAction> {
        self.lines
            .iter()
            .filter(|line| line.kind() == Kind::User)
            .take(MAX_SAVED_ACTIONS)
            .map(|line| SavedAction { at: line.at, what: line.what.clone() })
            .collect()
    }

    /// Lists the result of [`Feed::saved_actions`] before all other lines.
    pub(crate) fn restore_actions(&mut self, actions: Vec<SavedAction>) {
        let later = std::mem::take(&mut self.lines);
        for SavedAction { at, what } in actions.into_iter().rev() {
            self.push_line(at, what);
        }
        for line in later.into_iter().rev().filter(|line| line.kind() != Kind::User) {
            self.push_line(line.at, line.what);
        }
    }

    fn push_line(&mut self, at: VirtualTime, what: What) {
        let number = self.next;
        self.next += 1;
        self.lines.push_front(Line { number, at, what, repeats: None });
        self.lines.truncate(MAX_LINES);
    }

    fn sample_writes(&mut self, frame: &Frame) {
        let due = self
            .sampled
            .is_none_or(|last| frame.now < last || frame.now.since(last) >= SAMPLE_INTERVAL_US);
        if !due {
            return;
        }
        self.sampled = Some(frame.now);
        for store in &frame.stores {
            let samples = self.writes.entry(store.id).or_default();
            samples.push_back(store.writes_per_second);
            while samples.len() > DISK_SAMPLES {
                samples.pop_front();
            }
        }
    }
}

/// Whether a fact is shown in the feed. High-frequency facts, such as appends, are omitted.
fn is_listed(body: &FactBody) -> bool {
    match body {
        FactBody::Started { .. }
        | FactBody::Proposed { .. }
        | FactBody::RegionChanged { .. }
        | FactBody::PeerRemoved { .. }
        | FactBody::Merged { .. }
        | FactBody::RulesChanged { .. }
        | FactBody::Refused { .. }
        | FactBody::Dropped(_)
        | FactBody::Crashed(_) => true,
        FactBody::Data(_)
        | FactBody::RepairChecked { .. }
        | FactBody::Recorded(_)
        | FactBody::Ready(_)
        | FactBody::AppliedWithoutEffect { .. } => false,
        FactBody::Raft(fact) => match fact {
            RaftFact::RoleChanged { .. }
            | RaftFact::VoteDecided { .. }
            | RaftFact::ConflictsDeleted { .. }
            | RaftFact::SnapshotSent { .. }
            | RaftFact::SnapshotRestored { .. }
            | RaftFact::Compacted { .. }
            | RaftFact::TransferStarted { .. }
            | RaftFact::TransferEnded { .. }
            | RaftFact::AppendRefused { .. } => true,
            // An uninitialized peer reports an empty configuration when it starts.
            RaftFact::ConfChanged { conf_state } => !conf_state.voters.is_empty(),
            RaftFact::Committed { evidence, .. } => {
                matches!(evidence, CommitEvidence::Quorum { .. })
            }
            RaftFact::TermChanged { .. }
            | RaftFact::VoteCounted { .. }
            | RaftFact::Appended { .. }
            | RaftFact::Durable { .. }
            | RaftFact::Progressed { .. }
            | RaftFact::ReadAsked { .. }
            | RaftFact::ReadConfirmed { .. } => false,
        },
        FactBody::Applied { .. }
        | FactBody::Flushed { .. }
        | FactBody::TimerReset { .. }
        | FactBody::TimerStopped => false,
    }
}

#[cfg(test)]
mod tests {
    use types::{
        event::EventId,
        raft::{ConfState, JointCount, RoleReason, Term},
        view::Fact,
    };

    use super::*;
    use crate::{
        fixtures::frame,
        text::{english, facts},
    };

    fn role_fact(store: u64, term: u64, role: Role) -> FactFrame {
        let body = FactBody::Raft(RaftFact::RoleChanged {
            role,
            leader: None,
            term: Term::new(term),
            reason: RoleReason::ElectionTimeout { ticks: 12 },
        });
        FactFrame {
            at: VirtualTime::new(term),
            store: StoreId::new(store),
            fact: Fact {
                cause: EventId { segment: 1, seq: 1 },
                waited_for: None,
                region: RegionId::new(1),
                body,
            },
        }
    }

    #[test]
    fn repeated_campaigns_share_one_line() {
        let mut feed = Feed::default();
        for term in 14..=204 {
            let mut frame = frame(term);
            frame.facts =
                vec![role_fact(5, term, Role::Candidate), role_fact(4, term, Role::Follower)];
            feed.record(&frame);
        }
        let counts = |feed: &Feed| -> Vec<u64> {
            let counts = feed.lines.iter().map(|line| line.repeats.as_ref());
            counts.map(|repeats| repeats.map_or(1, |entry| entry.count)).collect()
        };
        assert_eq!(counts(&feed), [191, 191]);
        let first = feed.lines[1].repeats.as_ref().map(|entry| entry.first.at);
        assert_eq!(first, Some(VirtualTime::new(14)));
        // A new leader starts a new group of repeated events.
        let mut next = frame(205);
        next.facts = vec![role_fact(5, 205, Role::Leader), role_fact(5, 206, Role::Candidate)];
        feed.record(&next);
        assert_eq!(counts(&feed), [1, 1, 191, 191]);
    }

    #[test]
    fn repeated_event_follows_what_happened_in_between() {
        let mut frame = frame(3);
        frame.facts = vec![
            role_fact(5, 1, Role::Candidate),
            role_fact(4, 2, Role::Follower),
            role_fact(5, 3, Role::Candidate),
        ];
        let mut feed = Feed::default();
        feed.record(&frame);
        let times: Vec<_> = feed.lines.iter().map(|line| line.at.get()).collect();
        assert_eq!(times, [3, 2]);
    }

    #[test]
    fn actions_survive_a_reload() {
        let mut before = Feed::default();
        before.record_action(VirtualTime::new(1), &Action::Heal, &[]);
        let mut after = Feed::default();
        after.push_line(VirtualTime::new(2), What::Reloaded);
        after.restore_actions(before.saved_actions());
        let lines: Vec<_> = after.lines.iter().map(|line| &line.what).collect();
        assert_eq!(lines, [&What::Reloaded, &before.lines[0].what]);
    }

    #[test]
    fn empty_configuration_is_not_listed() {
        let is_shown = |voters| {
            let conf_state = ConfState::from_voters(voters);
            is_listed(&FactBody::Raft(RaftFact::ConfChanged { conf_state }))
        };
        assert!(is_shown(vec![PeerId::new(1)]));
        assert!(!is_shown(Vec::new()));
    }

    #[test]
    fn consecutive_gaps_share_one_line() {
        let mut feed = Feed::default();
        for now in 1..=3 {
            let mut frame = frame(now);
            frame.facts_skipped = 10;
            feed.record(&frame);
        }
        assert_eq!(feed.lines.len(), 1);
        assert_eq!(feed.lines[0].what, What::Skipped(30));
        assert_eq!(feed.lines[0].at, VirtualTime::new(1));
    }

    #[test]
    fn store_filter_keeps_user_actions() {
        let mut feed = Feed::default();
        let mut frame = frame(1);
        frame.facts = vec![role_fact(4, 1, Role::Leader), role_fact(5, 1, Role::Leader)];
        feed.record(&frame);
        feed.record_action(VirtualTime::new(2), &Action::Heal, &[]);
        let count = |store, kind| {
            let filter = Filter { store, kind };
            feed.lines.iter().filter(|line| line.matches(filter)).count()
        };
        assert_eq!(count(None, None), 3);
        assert_eq!(count(Some(StoreId::new(5)), None), 2);
        assert_eq!(count(None, Some(Kind::User)), 1);
        assert_eq!(count(None, Some(Kind::Log)), 0);
    }

    #[test]
    fn vote_line_shows_removed_store_and_joint_counts() {
        let (mut feed, mut frame) = (Feed::default(), frame(1));
        feed.record(&frame);
        let removed = frame.region.peers.remove(1);
        frame.regions.clear();
        feed.record(&frame);
        let mut fact = role_fact(1, 7, Role::Candidate);
        fact.fact.body = FactBody::Raft(RaftFact::VoteCounted {
            voter: removed.id,
            granted: true,
            yes: 2,
            no: 0,
            needed: 2,
            joint: Some(JointCount { old: (2, 3), new: (0, 4) }),
            pre_vote: false,
        });
        assert_eq!(
            english().translate(&facts::describe(&fact, &frame, &feed.peers)),
            "got a vote from S2: 2 of 3 old and 0 of 4 new voters so far"
        );
    }

    #[test]
    fn block_action_lists_only_changed_links() {
        let link = |from, to| (StoreId::new(from), StoreId::new(to));
        let before = [link(1, 2), link(3, 2)];
        let mut feed = Feed::default();
        let links = vec![link(1, 2), link(0, 1)];
        feed.record_action(VirtualTime::new(1), &Action::Block { links }, &before);
        let (blocked, unblocked) = (vec![link(0, 1)], vec![link(3, 2)]);
        assert_eq!(feed.lines[0].what, What::Links { blocked, unblocked });
    }
}
