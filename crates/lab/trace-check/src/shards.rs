//! Checks that a configuration never changes, and that no two groups serve a shard at once.
//!
//! A trace shows only that a group served a request at some time between the request's start and
//! its end. Each request is therefore assigned the oldest configuration that can explain it: one
//! in which its group owns the shard, and that is at least as new as those of all requests that
//! had ended before it started. The rule is violated only if there is no such configuration.

use std::collections::BTreeMap;

use i18n::{Key, Message, key, message};
use serde::{Deserialize, Serialize};
use trace::{CONTROLLER_GROUP, Code, Line, ShardEvent};
use types::verdict::Invariant;

use crate::outcome::{Event, Moment, TraceViolation, ViolationKind};

/// Returns the display name of a Raft group in `shardkv`.
#[must_use]
pub fn group_name(group: u32) -> Message {
    match group {
        ..CONTROLLER_GROUP => message!("group-replicas", gid = group.to_string()),
        CONTROLLER_GROUP => message!("group-controller"),
        _ => {
            let number = group - CONTROLLER_GROUP + 1;
            message!("group-other-controller", number = number.to_string())
        }
    }
}

/// A violation in the sharding labs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ShardViolation {
    /// Two queries disagree about the owner of a shard in the same configuration.
    ConfigsDiffer { config: u64, shard: u32 },
    /// Group `gid` serves a shard after group `owner` has taken it over.
    TwoOwners { shard: u32, gid: u32, owner: u32 },
}

/// An event that explains a [`ShardViolation`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ShardStep {
    Assigns { config: u64, shard: u32, gid: i64 },
    Serves { shard: u32, gid: u32 },
}

impl ShardViolation {
    pub(crate) fn title(self) -> Message {
        match self {
            Self::ConfigsDiffer { config, shard } => {
                message!("rule-configs-differ", config, shard = u64::from(shard))
            }
            Self::TwoOwners { shard, gid, owner } => message!(
                "rule-two-owners",
                shard = u64::from(shard),
                gid = gid.to_string(),
                owner = owner.to_string()
            ),
        }
    }

    pub(crate) const fn summary_key(self) -> Key {
        match self {
            Self::ConfigsDiffer { .. } => key!("summary-configs-differ"),
            Self::TwoOwners { .. } => key!("summary-two-owners"),
        }
    }

    pub(crate) const fn group(self) -> u32 {
        match self {
            Self::ConfigsDiffer { .. } => CONTROLLER_GROUP,
            Self::TwoOwners { gid, .. } => gid,
        }
    }

    pub(crate) const fn invariant(self) -> Invariant {
        match self {
            Self::ConfigsDiffer { .. } => Invariant::StateMachineSafety,
            Self::TwoOwners { .. } => Invariant::ServedInRange,
        }
    }
}

impl ShardStep {
    pub(crate) fn title(self, client: u32) -> Message {
        match self {
            Self::Assigns { config, shard, gid } => message!(
                "event-assigns-shard",
                config,
                shard = u64::from(shard),
                gid = gid.to_string()
            ),
            Self::Serves { shard, gid } => message!(
                "event-serves-shard",
                shard = u64::from(shard),
                gid = gid.to_string(),
                client = u64::from(client)
            ),
        }
    }

    const fn at(self, us: u64, client: u32, code: Option<Code>) -> Moment {
        Moment::proof(us, client, code, Event::Shard(self))
    }
}

/// A client request in progress.
#[derive(Debug)]
struct Pending {
    /// The value of [`Shards::served`] when the request started.
    served_before: u64,
    client: u32,
    code: Option<Code>,
}

/// The first request that proves that a shard has reached a configuration.
#[derive(Debug)]
struct Handover {
    /// The value of [`Shards::served`] when the request ended.
    served: u64,
    config: u64,
    gid: u32,
    response: Moment,
}

/// The configurations of a test, and the groups that served each shard.
#[derive(Debug, Default)]
pub(crate) struct Shards {
    /// Whether the test has several Raft groups, each with its own servers.
    pub(crate) has_groups: bool,
    pub(crate) violation: Option<TraceViolation>,
    /// When each configuration was first returned, in microseconds, and the owner of each shard.
    configs: BTreeMap<u64, (u64, Vec<i64>)>,
    pending: BTreeMap<u64, Pending>,
    /// Number of requests served so far. It orders events that have the same timestamp.
    served: u64,
    /// The handovers of each shard, oldest first.
    handovers: BTreeMap<u32, Vec<Handover>>,
}

impl Shards {
    /// Processes an event at time `us`, in microseconds.
    pub(crate) fn record(&mut self, us: u64, line: &Line<'_>) {
        match *line {
            Line::Shard(ShardEvent::GroupStarted) => self.has_groups = true,
            _ if self.violation.is_some() => {}
            Line::Invocation(ref invocation) if self.has_groups => {
                let pending = Pending {
                    served_before: self.served,
                    client: invocation.client,
                    code: invocation.causes.location(),
                };
                self.pending.insert(invocation.id, pending);
            }
            Line::Completion(ref completion) => {
                self.pending.remove(&completion.id);
            }
            Line::Shard(ShardEvent::Config { number, ref owners }) => {
                self.violation = self.check_config(us, number, owners);
            }
            Line::Shard(ShardEvent::Served { request, shard, gid, newest }) => {
                self.served += 1;
                let pending = self.pending.remove(&request);
                self.violation =
                    pending.and_then(|pending| self.check_owner(us, pending, shard, gid, newest));
            }
            _ => {}
        }
    }

    fn check_config(&mut self, us: u64, config: u64, owners: &[i64]) -> Option<TraceViolation> {
        let (first_us, first) = self.configs.entry(config).or_insert((us, owners.to_vec()));
        let (shard, (old, new)) =
            (0..).zip(first.iter().zip(owners)).find(|(_, (old, new))| old != new)?;
        let assigns = |us, gid| ShardStep::Assigns { config, shard, gid }.at(us, 0, None);
        let moments = vec![assigns(*first_us, *old), assigns(us, *new)];
        let kind = ViolationKind::Shard(ShardViolation::ConfigsDiffer { config, shard });
        Some(TraceViolation::new(kind, moments))
    }

    fn check_owner(
        &mut self,
        us: u64,
        request: Pending,
        shard: u32,
        gid: u32,
        newest: u64,
    ) -> Option<TraceViolation> {
        let owner_in = |config: u64| {
            let (us, owners) = self.configs.get(&config)?;
            Some((*us, *owners.get(usize::try_from(shard).ok()?)?))
        };
        let handovers = self.handovers.entry(shard).or_default();
        let before = handovers.iter().rfind(|handover| handover.served <= request.served_before);
        let response = ShardStep::Serves { shard, gid }.at(us, request.client, request.code);
        // A configuration that no query has returned may assign the shard to any group.
        let may_own =
            |config: &u64| owner_in(*config).is_none_or(|(_, owner)| owner == i64::from(gid));
        if let Some(config) = (before.map_or(1, |handover| handover.config)..=newest).find(may_own)
        {
            if handovers.last().is_none_or(|last| last.config < config) {
                handovers.push(Handover { served: self.served, config, gid, response });
            }
            return None;
        }
        let &Handover { config, gid: owner, response: ref taken, .. } =
            before.filter(|handover| handover.gid != gid)?;
        let assigned = owner_in(config).map(|(us, gid)| {
            let step = ShardStep::Assigns { config, shard, gid };
            step.at(us, 0, None).into_context()
        });
        let mut moments: Vec<_> = assigned.into_iter().chain([taken.clone(), response]).collect();
        moments.sort_by_key(|moment| moment.us);
        let kind = ViolationKind::Shard(ShardViolation::TwoOwners { shard, gid, owner });
        Some(TraceViolation::new(kind, moments))
    }
}
