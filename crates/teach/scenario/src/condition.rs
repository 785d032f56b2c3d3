//! Conditions on the cluster state, such as `disks(2@1) = S1 S2`.
//!
//! A condition depends only on a [`Frame`], including its virtual time, so native tests and the
//! page evaluate it identically.

use serde::{Deserialize, Deserializer};
use types::{
    frame::{
        Frame, Holder, Life, MessageDetail, MessageFrame, OperationFrame, OperationState,
        StoreFrame,
    },
    id::{RegionId, StoreId},
    raft::{MessageKind, Role},
    sort,
    store::{Command, CommandResult, ReplyError},
    time::{US_PER_MS, VirtualTime},
    verdict::{HistoryVerdict, Invariant},
};

use crate::parse::{
    Bound, Comparison, SyntaxError, compared, duration_ms, groups, link, number, one_of, read_line,
    region, store, stores,
};

/// Timeout for a condition without a `within` clause, in virtual milliseconds.
pub const DEFAULT_TIMEOUT_MS: u64 = 10_000;

/// A predicate that a scenario waits for or asserts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Condition {
    /// The source text.
    pub text: String,
    /// How long the condition must hold continuously, in virtual milliseconds.
    pub lasts_ms: u64,
    /// Timeout, in virtual milliseconds.
    pub limit_ms: u64,
    test: Test,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Test {
    /// One of these stores is a running leader whose term satisfies the optional bound.
    Leads(Vec<StoreId>, Option<Bound>),
    /// The number of running leaders.
    Leaders(Bound),
    /// One of these stores is a candidate or pre-candidate.
    Campaigns(Vec<StoreId>),
    /// All running stores have voted in the latest term, with multiple candidates and no leader.
    SplitVote,
    /// The set of stores that have persisted the entry with this index and term.
    Disks(u64, u64, Comparison, Vec<StoreId>),
    /// The match index that the first store, as leader, tracks for the second.
    Match(StoreId, StoreId, Bound),
    /// A numeric field of a store.
    Number(Field, StoreId, Bound),
    /// The client-visible outcome of the latest write of this value.
    Write(String, OperationOutcome),
    /// The client-visible outcome (`Ok`) or returned value (`Err`) of the latest read of this key.
    Read(String, Result<OperationOutcome, Option<String>>),
    /// The network is partitioned into these groups.
    Partition(Vec<Vec<StoreId>>),
    /// There are no partitions or blocked links.
    Whole,
    /// These stores are down.
    Down(Vec<StoreId>),
    /// These stores are running.
    Up(Vec<StoreId>),
    /// These stores have stopped on their own, as opposed to being crashed.
    Stopped(Vec<StoreId>),
    /// All running stores have identical logs.
    SameLogs,
    /// The members of a region are on these stores.
    Members(RegionId, Vec<StoreId>),
    /// The region is in joint consensus.
    Joint(RegionId),
    /// The set of stores that have a peer of the displayed region.
    Peers(Comparison, Vec<StoreId>),
    /// The number of regions.
    Regions(Bound),
    /// The version of a region's epoch.
    Version(RegionId, Bound),
    /// A snapshot is in flight to this store.
    Fetches(StoreId),
    /// Entries are in flight from the first store to the second.
    Sends(StoreId, StoreId),
    /// The number of messages held by the user.
    Held(Bound),
    /// The store has a pending disk write.
    Writes(StoreId),
    /// One of these invariants was violated.
    Broken(Vec<Invariant>),
    /// A disjunction of conjunctions: `a and b or c`.
    Any(Vec<Vec<Test>>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Field {
    Term,
    Commit,
    Applied,
    Flushed,
    Last,
    Truncated,
}

/// The outcome of an operation as seen by the client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum OperationOutcome {
    Open,
    Done,
    Unknown,
    /// The proposal was overwritten by another entry.
    Stale,
    /// The operation was not executed for any other reason.
    Refused,
}

const OUTCOMES: [(&str, OperationOutcome); 5] = [
    ("open", OperationOutcome::Open),
    ("done", OperationOutcome::Done),
    ("unknown", OperationOutcome::Unknown),
    ("stale", OperationOutcome::Stale),
    ("refused", OperationOutcome::Refused),
];

impl TryFrom<String> for Condition {
    type Error = SyntaxError;

    fn try_from(text: String) -> Result<Self, SyntaxError> {
        match parts(&text) {
            Ok((lasts_ms, limit_ms, test)) => Ok(Self {
                text,
                lasts_ms,
                limit_ms,
                test,
            }),
            Err(problem) => Err(SyntaxError {
                line: text,
                problem,
            }),
        }
    }
}

impl<'de> Deserialize<'de> for Condition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_line(deserializer)
    }
}

/// Parses `for 2 s: TEST within 30 s` into the duration, the timeout and the test.
fn parts(text: &str) -> Result<(u64, u64, Test), String> {
    let (text, limit_ms) = match text.rsplit_once(" within ") {
        Some((text, limit)) => (text, duration_ms(limit)?),
        None => (text, DEFAULT_TIMEOUT_MS),
    };
    let (lasts_ms, text) = match text.strip_prefix("for ") {
        Some(rest) => {
            let (time, text) = rest
                .split_once(':')
                .ok_or("expected a colon after the duration")?;
            (duration_ms(time)?, text)
        }
        None => (0, text),
    };
    Ok((lasts_ms, limit_ms, alternatives(text)?))
}

/// Parses `TEST and TEST or TEST`. `and` has higher precedence than `or`.
fn alternatives(text: &str) -> Result<Test, String> {
    let all = |text| split(text, " and ").into_iter().map(test).collect();
    let groups = split(text, " or ").into_iter().map(all);
    let groups: Vec<Vec<Test>> = groups.collect::<Result<_, String>>()?;
    Ok(match groups.concat().as_slice() {
        [only] => only.clone(),
        _ => Test::Any(groups),
    })
}

/// Splits `text` on `word`, except inside parentheses: `op(tea or milk)` is a single test.
fn split<'a>(text: &'a str, word: &str) -> Vec<&'a str> {
    let (mut parts, mut begin, mut is_inside) = (Vec::new(), 0, false);
    for (at, letter) in text.char_indices() {
        is_inside = letter == '(' || (is_inside && letter != ')');
        if !is_inside && at >= begin && text[at..].starts_with(word) {
            parts.push(text[begin..at].trim());
            begin = at + word.len();
        }
    }
    parts.push(text[begin..].trim());
    parts
}

#[expect(clippy::too_many_lines, reason = "a table of all conditions")]
fn test(text: &str) -> Result<Test, String> {
    let end = text
        .find(|letter: char| !letter.is_ascii_lowercase() && letter != '-')
        .unwrap_or(text.len());
    let (name, rest) = text.split_at(end);
    let (inner, rest) = match rest.strip_prefix('(') {
        Some(rest) => rest.split_once(')').ok_or("missing closing parenthesis")?,
        None => ("", rest),
    };
    let rest = rest.trim();
    let sides = || match compared(rest) {
        Some(("", comparison, right)) => Ok((comparison, right)),
        _ => Err(format!("expected =, >= or <= after {name}")),
    };
    let bound = || {
        let (comparison, right) = sides()?;
        let value = number(right)?;
        Ok::<Bound, String>(Bound { comparison, value })
    };
    let field = |field| Ok::<Test, String>(Test::Number(field, store(inner)?, bound()?));
    let test = match name {
        "leads" => return leads(inner, rest),
        "campaigns" => Test::Campaigns(one_of(inner)?),
        "partition" => Test::Partition(sorted_groups(groups(inner)?)),
        "down" => Test::Down(stores(inner)?),
        "up" => Test::Up(stores(inner)?),
        "stopped" => Test::Stopped(stores(inner)?),
        "fetches" => Test::Fetches(store(inner)?),
        "writes" => Test::Writes(store(inner)?),
        "sends" => {
            let (from, to) = link(inner)?;
            Test::Sends(from, to)
        }
        "match" => {
            let (leader, follower) = link(inner)?;
            return Ok(Test::Match(leader, follower, bound()?));
        }
        "broken" => Test::Broken(invariants(inner)?),
        "joint" => Test::Joint(region(inner)?),
        "split-vote" => Test::SplitVote,
        "whole" => Test::Whole,
        "same-logs" => Test::SameLogs,
        "leaders" => return bound().map(Test::Leaders),
        "regions" => return bound().map(Test::Regions),
        "held" => return bound().map(Test::Held),
        "term" => return field(Field::Term),
        "commit" => return field(Field::Commit),
        "applied" => return field(Field::Applied),
        "flushed" => return field(Field::Flushed),
        "last" => return field(Field::Last),
        "truncated" => return field(Field::Truncated),
        "version" => return Ok(Test::Version(region(inner)?, bound()?)),
        "disks" => {
            let (index, term) = inner
                .split_once('@')
                .ok_or("expected an entry such as 2@1")?;
            let (comparison, right) = sides()?;
            let on = some_stores(right)?;
            return Ok(Test::Disks(number(index)?, number(term)?, comparison, on));
        }
        "members" => return Ok(Test::Members(region(inner)?, some_stores(sides()?.1)?)),
        "peers" => {
            let (comparison, right) = sides()?;
            return Ok(Test::Peers(comparison, some_stores(right)?));
        }
        "op" => {
            let right = sides()?.1;
            let known = || format!("{right:?} is not one of open, done, unknown, stale, refused");
            return Ok(Test::Write(
                inner.to_owned(),
                outcome(right).ok_or_else(known)?,
            ));
        }
        "get" => {
            let right = sides()?.1;
            let value = (right != "none").then(|| right.to_owned());
            let wanted = outcome(right).ok_or(value);
            return Ok(Test::Read(inner.to_owned(), wanted));
        }
        _ => {
            return Err(format!(
                "{name:?} is neither an instruction nor a condition"
            ));
        }
    };
    if rest.is_empty() {
        Ok(test)
    } else {
        Err(format!("unexpected {rest:?}"))
    }
}

/// Parses `leads(S1)` or `leads(S3|S4, term >= 2)`.
fn leads(inner: &str, rest: &str) -> Result<Test, String> {
    let (stores, term) = match inner.split_once(',') {
        Some((stores, term)) => (stores, Some(term)),
        None => (inner, None),
    };
    let bound = |text: &str| match compared(text) {
        Some(("term", comparison, value)) => {
            let value = number(value)?;
            Ok(Bound { comparison, value })
        }
        _ => Err(format!("{text:?} is not a term; use the form term >= 2")),
    };
    if !rest.is_empty() {
        return Err(format!("unexpected {rest:?}"));
    }
    Ok(Test::Leads(one_of(stores)?, term.map(bound).transpose()?))
}

/// Parses a list of stores, or `none`, and sorts the result.
fn some_stores(text: &str) -> Result<Vec<StoreId>, String> {
    if text == "none" {
        return Ok(Vec::new());
    }
    let mut stores = stores(text)?;
    sort::ascending(&mut stores);
    Ok(stores)
}

fn sorted_groups(mut groups: Vec<Vec<StoreId>>) -> Vec<Vec<StoreId>> {
    groups.iter_mut().for_each(|group| sort::ascending(group));
    sort::ascending(&mut groups);
    groups
}

fn outcome(text: &str) -> Option<OperationOutcome> {
    let mut all = OUTCOMES.iter();
    all.find(|(name, _)| *name == text)
        .map(|(_, outcome)| *outcome)
}

/// Parses a list of invariants such as `R7|R12`.
fn invariants(text: &str) -> Result<Vec<Invariant>, String> {
    let named = |text: &str| {
        let is_it = |one: &&Invariant| format!("{}{}", one.letter(), one.number()) == text.trim();
        let found = Invariant::ALL.iter().find(is_it).copied();
        found.ok_or_else(|| format!("unknown invariant {text:?}"))
    };
    text.split('|').map(named).collect()
}

impl Condition {
    /// Returns whether the condition tests for an invariant violation.
    #[must_use]
    pub fn tests_violation(&self) -> bool {
        self.tests().any(|test| matches!(test, Test::Broken(_)))
    }

    /// Returns whether the condition depends on the linearizability checker.
    pub(crate) fn tests_linearizability(&self) -> bool {
        let mut tests = self.tests();
        tests
            .any(|test| matches!(test, Test::Broken(all) if all.contains(&Invariant::Linearizable)))
    }

    /// Returns the stores that the condition refers to.
    pub(crate) fn stores(&self) -> Vec<StoreId> {
        self.test.stores()
    }

    /// Returns whether the condition holds in `frame`, ignoring any `for` duration.
    #[must_use]
    pub fn holds(&self, frame: &Frame) -> bool {
        self.test.holds(frame)
    }

    /// Iterates over the top-level test and its `and`/`or` operands.
    fn tests(&self) -> impl Iterator<Item = &Test> {
        let groups = match &self.test {
            Test::Any(groups) => groups.as_slice(),
            _ => &[],
        };
        std::iter::once(&self.test).chain(groups.iter().flatten())
    }
}

impl Test {
    fn stores(&self) -> Vec<StoreId> {
        match self {
            Self::Any(groups) => groups.iter().flatten().flat_map(Self::stores).collect(),
            Self::Leads(on, _)
            | Self::Campaigns(on)
            | Self::Disks(.., on)
            | Self::Down(on)
            | Self::Up(on)
            | Self::Stopped(on)
            | Self::Members(_, on)
            | Self::Peers(_, on) => on.clone(),
            Self::Partition(groups) => groups.concat(),
            Self::Match(one, other, _) | Self::Sends(one, other) => vec![*one, *other],
            Self::Number(_, on, _) | Self::Fetches(on) | Self::Writes(on) => vec![*on],
            Self::Leaders(_)
            | Self::SplitVote
            | Self::Write(..)
            | Self::Read(..)
            | Self::Whole
            | Self::SameLogs
            | Self::Regions(_)
            | Self::Joint(_)
            | Self::Version(..)
            | Self::Held(_)
            | Self::Broken(_) => Vec::new(),
        }
    }

    #[expect(clippy::too_many_lines, reason = "a table of all conditions")]
    fn holds(&self, frame: &Frame) -> bool {
        let running = || frame.stores.iter().filter(|store| runs(store));
        let of = |id: &StoreId| frame.stores.iter().find(|store| store.id == *id);
        let leading = || running().filter(|store| store.role == Role::Leader);
        let count = |count: usize| u64::try_from(count).unwrap_or(u64::MAX);
        match self {
            Self::Any(groups) => {
                let mut groups = groups.iter();
                groups.any(|all| all.iter().all(|test| test.holds(frame)))
            }
            Self::Leads(stores, term) => leading().any(|store| {
                let is_term = term.is_none_or(|term| term.is_satisfied_by(store.term.get()));
                is_term && stores.contains(&store.id)
            }),
            Self::Leaders(wanted) => wanted.is_satisfied_by(count(leading().count())),
            Self::Campaigns(stores) => running().any(|store| {
                let asks = matches!(store.role, Role::Candidate | Role::PreCandidate);
                asks && stores.contains(&store.id)
            }),
            Self::SplitVote => is_split_vote(frame),
            Self::Disks(index, term, comparison, on) => {
                let holding = frame
                    .stores
                    .iter()
                    .filter(|store| holds(store, *index, *term));
                is_set(holding.map(|store| store.id), *comparison, on)
            }
            Self::Match(leader, follower, wanted) => of(leader).is_some_and(|leader| {
                let mut progress = leader.progress.iter();
                let of_follower = progress.find(|(store, ..)| store == follower);
                of_follower.is_some_and(|(_, matched, _)| wanted.is_satisfied_by(matched.get()))
            }),
            Self::Number(field, store, wanted) => {
                of(store).is_some_and(|store| wanted.is_satisfied_by(field.of(store)))
            }
            Self::Write(value, wanted) => {
                let wrote = write(frame, value);
                wrote.is_some_and(|one| outcome_of(&one.state) == *wanted)
            }
            Self::Read(key, wanted) => read(frame, key).is_some_and(|one| match wanted {
                Ok(wanted) => outcome_of(&one.state) == *wanted,
                Err(value) => is_answer(&one.state, value.as_deref()),
            }),
            Self::Partition(groups) => sorted_groups(frame.cut.clone()) == *groups,
            Self::Whole => frame.cut.is_empty() && frame.blocked.is_empty(),
            Self::Down(stores) => stores
                .iter()
                .all(|id| of(id).is_some_and(|store| is_down(&store.life))),
            Self::Up(stores) => stores.iter().all(|id| of(id).is_some_and(runs)),
            Self::Stopped(stores) => stores
                .iter()
                .all(|id| of(id).is_some_and(|store| matches!(store.life, Life::Stopped(_)))),
            Self::SameLogs => {
                let mut logs = running().filter(|store| store.peer.is_some());
                let first = logs.next();
                first.is_some_and(|first| logs.all(|store| is_same_log(first, store)))
            }
            Self::Members(region, stores) => {
                let mut regions = frame.regions.iter().map(|one| &one.region);
                let region = regions.find(|one| one.id == *region);
                region.is_some_and(|region| {
                    let on = region.peers.iter().map(|peer| peer.store);
                    is_set(on, Comparison::Equal, stores)
                })
            }
            Self::Joint(region) => {
                let mut regions = frame.regions.iter();
                regions.any(|one| one.region.id == *region && one.joint.is_some())
            }
            Self::Peers(comparison, stores) => {
                let with_peer = frame.stores.iter().filter(|store| store.peer.is_some());
                is_set(with_peer.map(|store| store.id), *comparison, stores)
            }
            Self::Regions(wanted) => wanted.is_satisfied_by(count(frame.regions.len())),
            Self::Version(region, wanted) => {
                let mut regions = frame.regions.iter().map(|one| &one.region);
                let region = regions.find(|one| one.id == *region);
                region.is_some_and(|region| wanted.is_satisfied_by(region.epoch.version))
            }
            Self::Fetches(store) => frame.messages.iter().any(|message| {
                let is_snapshot =
                    matches!(message.kind, MessageKind::Snapshot | MessageKind::Chunk);
                is_snapshot && message.to == *store
            }),
            Self::Sends(from, to) => frame.messages.iter().any(|message| {
                let is_right = message.from == *from && message.to == *to;
                is_right && matches!(message.detail, MessageDetail::Entries(..))
            }),
            Self::Held(wanted) => {
                let held = frame.messages.iter().filter(|message| is_held(message));
                wanted.is_satisfied_by(count(held.count()))
            }
            Self::Writes(store) => of(store).is_some_and(|store| store.writing.is_some()),
            Self::Broken(invariants) => invariants.iter().any(|one| is_broken(frame, *one)),
        }
    }
}

impl Field {
    const fn of(self, store: &StoreFrame) -> u64 {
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

const fn runs(store: &StoreFrame) -> bool {
    matches!(store.life, Life::Up | Life::Late)
}

const fn is_down(life: &Life) -> bool {
    matches!(life, Life::Crashed | Life::Stopped(_))
}

fn is_held(message: &MessageFrame) -> bool {
    message.held.is_some_and(|held| held.by == Holder::Hand)
}

/// Returns whether the store has persisted the entry with this index and term.
fn holds(store: &StoreFrame, index: u64, term: u64) -> bool {
    let mut entries = store.entries.iter();
    store.durable.get() >= index
        && entries.any(|entry| entry.index.get() == index && entry.term.get() == term)
}

/// Compares `found` with `wanted` as sets. `wanted` must be sorted.
fn is_set(
    found: impl Iterator<Item = StoreId>,
    comparison: Comparison,
    wanted: &[StoreId],
) -> bool {
    let mut found: Vec<StoreId> = found.collect();
    sort::ascending(&mut found);
    match comparison {
        Comparison::Equal => found == wanted,
        Comparison::AtLeast => wanted.iter().all(|store| found.contains(store)),
        Comparison::AtMost => found.iter().all(|store| wanted.contains(store)),
    }
}

fn is_split_vote(frame: &Frame) -> bool {
    let running = || frame.stores.iter().filter(|store| runs(store));
    let newest = running().map(|store| store.term).max();
    let candidates = running().filter(|store| store.role == Role::Candidate);
    let has_voted = running().all(|store| Some(store.term) == newest && store.vote.is_some());
    has_voted && candidates.count() > 1 && running().all(|store| store.role != Role::Leader)
}

/// Returns whether both logs have the same last entry and agree on the entries in the frame.
fn is_same_log(one: &StoreFrame, other: &StoreFrame) -> bool {
    let pairs = one.entries.iter().rev().zip(other.entries.iter().rev());
    one.last == other.last && { pairs }.all(|(one, other)| one == other)
}

/// Returns the latest write of `value`.
fn write<'a>(frame: &'a Frame, value: &str) -> Option<&'a OperationFrame> {
    let mut newest = frame.operations.iter().rev();
    newest.find(|one| match &one.command {
        Command::Put { value: put, .. } => put == value,
        Command::Append { value: added, .. } => added == value,
        _ => false,
    })
}

/// Returns the latest read of `key`.
fn read<'a>(frame: &'a Frame, key: &str) -> Option<&'a OperationFrame> {
    let mut newest = frame.operations.iter().rev();
    newest.find(|one| matches!(&one.command, Command::Get { key: asked, .. } if asked == key))
}

const fn outcome_of(state: &OperationState) -> OperationOutcome {
    match state {
        OperationState::Open => OperationOutcome::Open,
        OperationState::Done { .. } => OperationOutcome::Done,
        OperationState::Unknown { .. } => OperationOutcome::Unknown,
        OperationState::Failed {
            error: ReplyError::StaleCommand { .. },
            ..
        } => OperationOutcome::Stale,
        OperationState::Failed { .. } | OperationState::NeverSent { .. } => {
            OperationOutcome::Refused
        }
    }
}

fn is_answer(state: &OperationState, wanted: Option<&str>) -> bool {
    match state {
        OperationState::Done {
            result: CommandResult::Get { value },
            ..
        } => value.as_deref() == wanted.map(str::as_bytes),
        _ => false,
    }
}

fn is_broken(frame: &Frame, invariant: Invariant) -> bool {
    if invariant == Invariant::Linearizable {
        return matches!(frame.checks.history.verdict, HistoryVerdict::Broken(_));
    }
    let broken = frame.checks.broken;
    broken.is_some_and(|broken| broken.invariant == invariant)
}

/// Returns the longest timeout among `conditions`, in virtual microseconds.
pub(crate) fn limit_us(conditions: &[Condition]) -> u64 {
    let limits = conditions.iter().map(|condition| condition.limit_ms);
    limits.max().unwrap_or_default() * US_PER_MS
}

/// Tracks how long each condition in a fixed list has held. Frames must be passed in order.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Progress {
    since: Vec<Option<VirtualTime>>,
}

impl Progress {
    /// Processes the next frame and returns, for each condition, whether it has held long enough.
    pub fn observe(&mut self, conditions: &[Condition], frame: &Frame) -> Vec<bool> {
        self.since.resize(conditions.len(), None);
        let each = conditions.iter().zip(&mut self.since);
        let look = |(condition, since): (&Condition, &mut Option<VirtualTime>)| {
            if !condition.holds(frame) {
                *since = None;
                return false;
            }
            let since = since.get_or_insert(frame.now);
            frame.now.since(*since) >= condition.lasts_ms * US_PER_MS
        };
        each.map(look).collect()
    }

    /// Returns the earliest time after `now` at which a `for` duration elapses.
    pub(crate) fn due_after(&self, all: &[Condition], now: VirtualTime) -> Option<VirtualTime> {
        let each = all.iter().zip(&self.since);
        let due = each.filter_map(|(one, since)| Some((*since)?.plus(one.lasts_ms * US_PER_MS)));
        due.filter(|due| *due > now).min()
    }

    /// Processes the next frame and returns whether all conditions have held long enough.
    pub fn have_held(&mut self, conditions: &[Condition], frame: &Frame) -> bool {
        self.observe(conditions, frame).iter().all(|holds| *holds)
    }
}
