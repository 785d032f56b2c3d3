//! Conditions on the cluster state, such as `disks(2@1) = S1 S2`.
//!
//! A condition depends only on a [`Frame`], including its virtual time, so native tests and the web
//! UI evaluate it identically.

use serde::{Deserialize, Deserializer};
use strum::EnumString;
use types::{
    frame::{
        Frame, HoldReason, MessageDetail, MessageFrame, OperationFrame, OperationState,
        ProcessStatus, StoreFrame,
    },
    id::{RegionId, StoreId},
    raft::{MessageKind, Role},
    sort,
    store::{Command, CommandResult, ReplyError},
    time::{US_PER_MS, VirtualTime},
    verdict::{HistoryVerdict, Invariant},
};

use crate::parse::{
    Bound, Comparison, SyntaxError, deserialize_line, parse_any_of, parse_duration_ms,
    parse_groups, parse_link, parse_number, parse_region, parse_store, parse_stores,
    split_comparison,
};

/// Timeout for a condition without a `within` clause, in virtual milliseconds.
pub const DEFAULT_TIMEOUT_MS: u64 = 10_000;

/// A predicate that a scenario waits for or asserts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Condition {
    /// The source text.
    pub text: String,
    /// How long the condition must hold continuously, in virtual milliseconds.
    pub hold_ms: u64,
    /// Timeout, in virtual milliseconds.
    pub timeout_ms: u64,
    /// The operands of `or`, each with its operands of `and`.
    alternatives: Vec<Vec<Predicate>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Predicate {
    /// One of these stores is a running leader whose term satisfies the optional bound.
    Leads(Vec<StoreId>, Option<Bound>),
    /// Compares the number of running leaders with a bound.
    Leaders(Bound),
    /// One of these stores is a candidate or pre-candidate.
    Campaigns(Vec<StoreId>),
    /// All running stores have voted in the latest term, with multiple candidates and no leader.
    SplitVote,
    /// The set of stores that have persisted the entry with this index and term.
    Disks(u64, u64, Comparison, Vec<StoreId>),
    /// Compares the match index that a leader (the first store) tracks for a follower (the second
    /// store) with a bound.
    Match(StoreId, StoreId, Bound),
    /// Compares a numeric field of a store with a bound.
    Number(Field, StoreId, Bound),
    /// The client-visible outcome of the latest write of this value.
    Write(String, OperationOutcome),
    /// The latest read of this key has the expected result. `Ok` holds an expected outcome, and
    /// `Err` holds an expected value.
    Read(String, Result<OperationOutcome, Option<String>>),
    /// The network is partitioned into these groups.
    Partition(Vec<Vec<StoreId>>),
    /// There are no partitions or blocked links.
    Connected,
    /// These stores are down.
    Down(Vec<StoreId>),
    /// These stores are running.
    Up(Vec<StoreId>),
    /// These stores have stopped because of an error such as a panic, rather than an injected
    /// crash.
    Stopped(Vec<StoreId>),
    /// All running stores have identical logs.
    SameLogs,
    /// The members of a region are on these stores.
    Members(RegionId, Vec<StoreId>),
    /// The region is in joint consensus.
    Joint(RegionId),
    /// The set of stores that have a peer of the displayed region.
    Peers(Comparison, Vec<StoreId>),
    /// Compares the number of regions with a bound.
    Regions(Bound),
    /// Compares the version of a region's epoch with a bound.
    Version(RegionId, Bound),
    /// A snapshot is in flight to this store.
    Fetches(StoreId),
    /// Entries are in flight from the first store to the second.
    Sends(StoreId, StoreId),
    /// Compares the number of messages that the user is holding back with a bound.
    Held(Bound),
    /// The store has a pending disk write.
    Writes(StoreId),
    /// One of these invariants was violated.
    Broken(Vec<Invariant>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, EnumString)]
#[strum(serialize_all = "lowercase")]
enum Field {
    Term,
    Commit,
    Applied,
    Flushed,
    Last,
    Truncated,
}

/// The outcome of an operation as seen by the client.
#[derive(Debug, Clone, Copy, PartialEq, Eq, EnumString)]
#[strum(serialize_all = "lowercase")]
enum OperationOutcome {
    Open,
    Done,
    Unknown,
    /// The proposal was overwritten by another entry.
    Stale,
    /// The operation was never sent, or failed with an error other than a stale command.
    Refused,
}

impl TryFrom<String> for Condition {
    type Error = SyntaxError;

    fn try_from(text: String) -> Result<Self, SyntaxError> {
        parse_condition(&text).map_err(|problem| SyntaxError::new(&text, problem))
    }
}

impl<'de> Deserialize<'de> for Condition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserialize_line(deserializer)
    }
}

/// Parses `for 2 s: TEST and TEST or TEST within 30 s`. `and` has higher precedence than `or`.
fn parse_condition(source: &str) -> Result<Condition, String> {
    let (text, timeout_ms) = match source.rsplit_once(" within ") {
        Some((text, limit)) => (text, parse_duration_ms(limit)?),
        None => (source, DEFAULT_TIMEOUT_MS),
    };
    let (hold_ms, text) = match text.strip_prefix("for ") {
        Some(rest) => {
            let (time, text) = rest.split_once(':').ok_or("expected a colon after the duration")?;
            (parse_duration_ms(time)?, text)
        }
        None => (0, text),
    };
    let alternatives = split_top_level(text, " or ").into_iter().map(|text| {
        let operands = split_top_level(text, " and ");
        operands.into_iter().map(parse_predicate).collect()
    });
    Ok(Condition {
        text: source.to_owned(),
        hold_ms,
        timeout_ms,
        alternatives: alternatives.collect::<Result<_, String>>()?,
    })
}

/// Splits `text` on `word`, except inside parentheses: `op(tea or milk)` is a single predicate.
fn split_top_level<'a>(text: &'a str, word: &str) -> Vec<&'a str> {
    let (mut parts, mut begin, mut is_inside) = (Vec::new(), 0, false);
    for (at, ch) in text.char_indices() {
        is_inside = ch == '(' || (is_inside && ch != ')');
        if !is_inside && at >= begin && text[at..].starts_with(word) {
            parts.push(text[begin..at].trim());
            begin = at + word.len();
        }
    }
    parts.push(text[begin..].trim());
    parts
}

fn parse_predicate(text: &str) -> Result<Predicate, String> {
    let end = text.find(|ch: char| !ch.is_ascii_lowercase() && ch != '-').unwrap_or(text.len());
    let (name, rest) = text.split_at(end);
    let (inner, rest) = match rest.strip_prefix('(') {
        Some(rest) => rest.split_once(')').ok_or("missing closing parenthesis")?,
        None => ("", rest),
    };
    let rest = rest.trim();
    let test = match name {
        "leads" => parse_leads(inner)?,
        "campaigns" => Predicate::Campaigns(parse_any_of(inner)?),
        "partition" => Predicate::Partition(sort_partition_groups(parse_groups(inner)?)),
        "down" => Predicate::Down(parse_stores(inner)?),
        "up" => Predicate::Up(parse_stores(inner)?),
        "stopped" => Predicate::Stopped(parse_stores(inner)?),
        "fetches" => Predicate::Fetches(parse_store(inner)?),
        "writes" => Predicate::Writes(parse_store(inner)?),
        "sends" => {
            let (from, to) = parse_link(inner)?;
            Predicate::Sends(from, to)
        }
        "violated" => Predicate::Broken(parse_invariants(inner)?),
        "joint" => Predicate::Joint(parse_region(inner)?),
        "split-vote" => Predicate::SplitVote,
        "connected" => Predicate::Connected,
        "same-logs" => Predicate::SameLogs,
        _ => return parse_comparison(name, inner, rest),
    };
    if rest.is_empty() { Ok(test) } else { Err(format!("unexpected {rest:?}")) }
}

/// Parses a predicate of the form `name(inner) = VALUE`. `rest` starts at the operator.
fn parse_comparison(name: &str, inner: &str, rest: &str) -> Result<Predicate, String> {
    let sides = || match split_comparison(rest) {
        Some(("", comparison, right)) => Ok((comparison, right)),
        _ => Err(format!("expected =, >= or <= after {name}")),
    };
    let bound = || {
        let (comparison, right) = sides()?;
        parse_number(right).map(|value| Bound { comparison, value })
    };
    Ok(match name {
        "match" => {
            let (leader, follower) = parse_link(inner)?;
            Predicate::Match(leader, follower, bound()?)
        }
        "leaders" => Predicate::Leaders(bound()?),
        "regions" => Predicate::Regions(bound()?),
        "held" => Predicate::Held(bound()?),
        "version" => Predicate::Version(parse_region(inner)?, bound()?),
        "disks" => {
            let (index, term) = inner.split_once('@').ok_or("expected an entry such as 2@1")?;
            let (comparison, right) = sides()?;
            let on = parse_store_set(right)?;
            Predicate::Disks(parse_number(index)?, parse_number(term)?, comparison, on)
        }
        "members" => Predicate::Members(parse_region(inner)?, parse_store_set(sides()?.1)?),
        "peers" => {
            let (comparison, right) = sides()?;
            Predicate::Peers(comparison, parse_store_set(right)?)
        }
        "op" => {
            let right = sides()?.1;
            let known = |_| format!("{right:?} is not one of open, done, unknown, stale, refused");
            Predicate::Write(inner.to_owned(), right.parse().map_err(known)?)
        }
        "get" => {
            let right = sides()?.1;
            let value = (right != "none").then(|| right.to_owned());
            Predicate::Read(inner.to_owned(), right.parse().or(Err(value)))
        }
        _ => {
            let unknown = |_| format!("{name:?} is neither an instruction nor a condition");
            let field: Field = name.parse().map_err(unknown)?;
            Predicate::Number(field, parse_store(inner)?, bound()?)
        }
    })
}

/// Parses the arguments of `leads(S1)` or `leads(S3|S4, term >= 2)`.
fn parse_leads(inner: &str) -> Result<Predicate, String> {
    let (stores, term) = match inner.split_once(',') {
        Some((stores, term)) => (stores, Some(term)),
        None => (inner, None),
    };
    let bound = |text: &str| match split_comparison(text) {
        Some(("term", comparison, value)) => {
            let value = parse_number(value)?;
            Ok(Bound { comparison, value })
        }
        _ => Err(format!("{text:?} is not a term; use the form term >= 2")),
    };
    Ok(Predicate::Leads(parse_any_of(stores)?, term.map(bound).transpose()?))
}

/// Parses a list of stores, or `none`, and sorts the result.
fn parse_store_set(text: &str) -> Result<Vec<StoreId>, String> {
    if text == "none" {
        return Ok(Vec::new());
    }
    let mut stores = parse_stores(text)?;
    sort::ascending(&mut stores);
    Ok(stores)
}

fn sort_partition_groups(mut groups: Vec<Vec<StoreId>>) -> Vec<Vec<StoreId>> {
    groups.iter_mut().for_each(|group| sort::ascending(group));
    sort::ascending(&mut groups);
    groups
}

/// Parses a list of invariants such as `R7|R12`.
fn parse_invariants(text: &str) -> Result<Vec<Invariant>, String> {
    let named = |text: &str| {
        let has_name =
            |item: &&Invariant| format!("{}{}", item.label_prefix(), item.number()) == text.trim();
        let found = Invariant::ALL.iter().find(has_name).copied();
        found.ok_or_else(|| format!("unknown invariant {text:?}"))
    };
    text.split('|').map(named).collect()
}

impl Condition {
    /// Returns whether the condition tests for an invariant violation.
    #[must_use]
    pub fn is_violation_check(&self) -> bool {
        self.predicates().any(|test| matches!(test, Predicate::Broken(_)))
    }

    /// Returns whether the condition depends on the linearizability checker.
    pub(crate) fn is_linearizability_check(&self) -> bool {
        let mut tests = self.predicates();
        tests.any(
            |test| matches!(test, Predicate::Broken(all) if all.contains(&Invariant::Linearizable)),
        )
    }

    /// Returns the stores that the condition refers to.
    pub(crate) fn stores(&self) -> Vec<StoreId> {
        self.predicates().flat_map(Predicate::stores).collect()
    }

    /// Returns whether the condition holds in `frame`, ignoring any `for` duration.
    #[must_use]
    pub fn holds(&self, frame: &Frame) -> bool {
        let mut alternatives = self.alternatives.iter();
        alternatives.any(|all| all.iter().all(|test| test.holds(frame)))
    }

    fn predicates(&self) -> impl Iterator<Item = &Predicate> {
        self.alternatives.iter().flatten()
    }
}

impl Predicate {
    fn stores(&self) -> Vec<StoreId> {
        match self {
            Self::Leads(on, _)
            | Self::Campaigns(on)
            | Self::Disks(.., on)
            | Self::Down(on)
            | Self::Up(on)
            | Self::Stopped(on)
            | Self::Members(_, on)
            | Self::Peers(_, on) => on.clone(),
            Self::Partition(groups) => groups.concat(),
            Self::Match(first, second, _) | Self::Sends(first, second) => vec![*first, *second],
            Self::Number(_, on, _) | Self::Fetches(on) | Self::Writes(on) => vec![*on],
            Self::Leaders(_)
            | Self::SplitVote
            | Self::Write(..)
            | Self::Read(..)
            | Self::Connected
            | Self::SameLogs
            | Self::Regions(_)
            | Self::Joint(_)
            | Self::Version(..)
            | Self::Held(_)
            | Self::Broken(_) => Vec::new(),
        }
    }

    #[expect(clippy::too_many_lines, reason = "one match arm per condition")]
    fn holds(&self, frame: &Frame) -> bool {
        let running = || frame.stores.iter().filter(|store| is_running(store));
        let find_store = |id: &StoreId| frame.stores.iter().find(|store| store.id == *id);
        let find_region = |id: &RegionId| frame.regions.iter().find(|item| item.region.id == *id);
        let all_stores = |ids: &[StoreId], test: fn(&StoreFrame) -> bool| {
            ids.iter().all(|id| find_store(id).is_some_and(test))
        };
        let leading = || frame.stores.iter().filter(|store| is_leading(store));
        let count = |count: usize| u64::try_from(count).unwrap_or(u64::MAX);
        match self {
            Self::Leads(stores, term) => leading().any(|store| {
                let is_term = term.is_none_or(|term| term.is_satisfied_by(store.term.get()));
                is_term && stores.contains(&store.id)
            }),
            Self::Leaders(expected) => expected.is_satisfied_by(count(leading().count())),
            Self::Campaigns(stores) => running().any(|store| {
                let is_candidate = matches!(store.role, Role::Candidate | Role::PreCandidate);
                is_candidate && stores.contains(&store.id)
            }),
            Self::SplitVote => is_split_vote(frame),
            Self::Disks(index, term, comparison, on) => {
                let holding =
                    frame.stores.iter().filter(|store| has_persisted_entry(store, *index, *term));
                satisfies_set_comparison(holding.map(|store| store.id), *comparison, on)
            }
            Self::Match(leader, follower, expected) => find_store(leader).is_some_and(|leader| {
                let mut progress = leader.progress.iter();
                let of_follower = progress.find(|(store, ..)| store == follower);
                of_follower.is_some_and(|(_, matched, _)| expected.is_satisfied_by(matched.get()))
            }),
            Self::Number(field, store, expected) => find_store(store)
                .is_some_and(|store| expected.is_satisfied_by(field.value_in(store))),
            Self::Write(value, expected) => {
                let wrote = latest_write(frame, value);
                wrote.is_some_and(|item| operation_outcome(&item.state) == *expected)
            }
            Self::Read(key, expected) => {
                latest_read(frame, key).is_some_and(|item| match expected {
                    Ok(expected) => operation_outcome(&item.state) == *expected,
                    Err(value) => has_returned_value(&item.state, value.as_deref()),
                })
            }
            Self::Partition(groups) => sort_partition_groups(frame.cut.clone()) == *groups,
            Self::Connected => frame.cut.is_empty() && frame.blocked.is_empty(),
            Self::Down(stores) => all_stores(stores, is_down),
            Self::Up(stores) => all_stores(stores, is_running),
            Self::Stopped(stores) => all_stores(stores, is_stopped),
            Self::SameLogs => {
                let mut logs = running().filter(|store| store.peer.is_some());
                let first = logs.next();
                first.is_some_and(|first| logs.all(|store| is_same_log(first, store)))
            }
            Self::Members(region, stores) => find_region(region).is_some_and(|item| {
                let on = item.region.peers.iter().map(|peer| peer.store);
                satisfies_set_comparison(on, Comparison::Equal, stores)
            }),
            Self::Joint(region) => find_region(region).is_some_and(|item| item.joint.is_some()),
            Self::Peers(comparison, stores) => {
                let with_peer = frame.stores.iter().filter(|store| store.peer.is_some());
                satisfies_set_comparison(with_peer.map(|store| store.id), *comparison, stores)
            }
            Self::Regions(expected) => expected.is_satisfied_by(count(frame.regions.len())),
            Self::Version(region, expected) => find_region(region)
                .is_some_and(|item| expected.is_satisfied_by(item.region.epoch.version)),
            Self::Fetches(store) => frame.messages.iter().any(|message| {
                let is_snapshot =
                    matches!(message.kind, MessageKind::Snapshot | MessageKind::Chunk);
                is_snapshot && message.to == *store
            }),
            Self::Sends(from, to) => frame.messages.iter().any(|message| {
                let is_on_link = message.from == *from && message.to == *to;
                is_on_link && matches!(message.detail, MessageDetail::Entries(..))
            }),
            Self::Held(expected) => {
                let held = frame.messages.iter().filter(|message| is_held(message));
                expected.is_satisfied_by(count(held.count()))
            }
            Self::Writes(store) => find_store(store).is_some_and(|store| store.writing.is_some()),
            Self::Broken(invariants) => invariants.iter().any(|item| is_violated(frame, *item)),
        }
    }
}

impl Field {
    const fn value_in(self, store: &StoreFrame) -> u64 {
        match self {
            Self::Term => store.term.get(),
            Self::Commit => store.commit.get(),
            Self::Applied => store.applied.get(),
            Self::Flushed => store.flushed.get(),
            Self::Last => store.last.index.get(),
            Self::Truncated => store.truncated.index.get(),
        }
    }
}

const fn is_running(store: &StoreFrame) -> bool {
    matches!(store.life, ProcessStatus::Up | ProcessStatus::Late)
}

/// Returns whether the store is running and in the leader role.
pub(crate) fn is_leading(store: &StoreFrame) -> bool {
    is_running(store) && store.role == Role::Leader
}

const fn is_stopped(store: &StoreFrame) -> bool {
    matches!(store.life, ProcessStatus::Stopped(_))
}

fn is_down(store: &StoreFrame) -> bool {
    store.life == ProcessStatus::Crashed || is_stopped(store)
}

fn is_held(message: &MessageFrame) -> bool {
    message.held.is_some_and(|held| held.by == HoldReason::User)
}

/// Returns whether the store has persisted the entry with this index and term.
fn has_persisted_entry(store: &StoreFrame, index: u64, term: u64) -> bool {
    let mut entries = store.entries.iter();
    store.durable.get() >= index
        && entries.any(|entry| entry.index.get() == index && entry.term.get() == term)
}

/// Returns whether the set `found` is equal to, a superset of or a subset of `expected`, depending
/// on `comparison`. `expected` must be sorted.
fn satisfies_set_comparison(
    found: impl Iterator<Item = StoreId>,
    comparison: Comparison,
    expected: &[StoreId],
) -> bool {
    let mut found: Vec<StoreId> = found.collect();
    sort::ascending(&mut found);
    match comparison {
        Comparison::Equal => found == expected,
        Comparison::AtLeast => expected.iter().all(|store| found.contains(store)),
        Comparison::AtMost => found.iter().all(|store| expected.contains(store)),
    }
}

fn is_split_vote(frame: &Frame) -> bool {
    let running = || frame.stores.iter().filter(|store| is_running(store));
    let newest = running().map(|store| store.term).max();
    let candidates = running().filter(|store| store.role == Role::Candidate);
    let has_voted = running().all(|store| Some(store.term) == newest && store.vote.is_some());
    has_voted && candidates.count() > 1 && running().all(|store| store.role != Role::Leader)
}

/// Returns whether both logs have the same last entry and agree on the entries that both
/// `StoreFrame`s include.
fn is_same_log(left: &StoreFrame, right: &StoreFrame) -> bool {
    let pairs = left.entries.iter().rev().zip(right.entries.iter().rev());
    left.last == right.last && { pairs }.all(|(left, right)| left == right)
}

/// Returns the latest write of `value`.
fn latest_write<'a>(frame: &'a Frame, value: &str) -> Option<&'a OperationFrame> {
    let mut newest = frame.operations.iter().rev();
    newest.find(|op| match &op.command {
        Command::Put { value: put, .. } => put == value,
        Command::Append { value: added, .. } => added == value,
        _ => false,
    })
}

/// Returns the latest read of `key`.
fn latest_read<'a>(frame: &'a Frame, key: &str) -> Option<&'a OperationFrame> {
    let mut newest = frame.operations.iter().rev();
    newest.find(|op| matches!(&*op.command.plain(), Command::Get { key: read, .. } if read == key))
}

const fn operation_outcome(state: &OperationState) -> OperationOutcome {
    match state {
        OperationState::Open => OperationOutcome::Open,
        OperationState::Done { .. } => OperationOutcome::Done,
        OperationState::Unknown { .. } => OperationOutcome::Unknown,
        OperationState::Failed { error: ReplyError::StaleCommand { .. }, .. } => {
            OperationOutcome::Stale
        }
        OperationState::Failed { .. } | OperationState::NeverSent { .. } => {
            OperationOutcome::Refused
        }
    }
}

fn has_returned_value(state: &OperationState, expected: Option<&str>) -> bool {
    match state {
        OperationState::Done { result: CommandResult::Get { value }, .. } => {
            value.as_deref() == expected.map(str::as_bytes)
        }
        _ => false,
    }
}

fn is_violated(frame: &Frame, invariant: Invariant) -> bool {
    if invariant == Invariant::Linearizable {
        return matches!(frame.checks.history.verdict, HistoryVerdict::Broken(_));
    }
    let broken = frame.checks.broken;
    broken.is_some_and(|broken| broken.invariant == invariant)
}

/// Returns the longest timeout among `conditions`, in virtual microseconds.
pub(crate) fn max_timeout_us(conditions: &[Condition]) -> u64 {
    let limits = conditions.iter().map(|condition| condition.timeout_ms);
    limits.max().unwrap_or_default() * US_PER_MS
}

/// Tracks how long each condition in a fixed list has held. Frames must be passed in order.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Progress {
    since: Vec<Option<VirtualTime>>,
}

impl Progress {
    /// Processes the next cluster state and returns, for each condition, whether it has held for as
    /// long as its `for` clause requires.
    pub fn observe(&mut self, conditions: &[Condition], frame: &Frame) -> Vec<bool> {
        self.since.resize(conditions.len(), None);
        let each = conditions.iter().zip(&mut self.since);
        let update = |(condition, since): (&Condition, &mut Option<VirtualTime>)| {
            if !condition.holds(frame) {
                *since = None;
                return false;
            }
            let since = since.get_or_insert(frame.now);
            frame.now.since(*since) >= condition.hold_ms * US_PER_MS
        };
        each.map(update).collect()
    }

    /// Returns the earliest time after `now` at which a condition will have held for as long as its
    /// `for` clause requires.
    pub(crate) fn next_deadline(&self, all: &[Condition], now: VirtualTime) -> Option<VirtualTime> {
        let each = all.iter().zip(&self.since);
        let due = each
            .filter_map(|(condition, since)| Some((*since)?.plus(condition.hold_ms * US_PER_MS)));
        due.filter(|due| *due > now).min()
    }

    /// Processes the next cluster state and returns whether every condition has held for as long as
    /// its `for` clause requires.
    pub fn all_satisfied(&mut self, conditions: &[Condition], frame: &Frame) -> bool {
        self.observe(conditions, frame).iter().all(|holds| *holds)
    }
}
