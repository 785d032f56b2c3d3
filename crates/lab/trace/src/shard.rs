//! The events of 6.824's sharding labs, and traces with several independent Raft groups.

use std::collections::BTreeSet;

use memchr::memmem;

use crate::json::{Object, Raw};
use crate::{Line, Timed, lines_inclusive};

/// The group number of the first shard controller. Further controllers get the next numbers. The
/// number of a replica group is its ID, which is lower.
pub const CONTROLLER_GROUP: u32 = 1_000_000;

/// An event of `shardctrler` or `shardkv`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ShardEvent {
    /// The line's group starts. Unlike a TinyKV region, it has its own servers, numbered from 0.
    /// If the group has started before, its servers are replaced by new ones with empty disks.
    GroupStarted,
    /// `Query` returned a configuration.
    Config {
        number: u64,
        /// The ID of the group that owns each shard.
        owners: Vec<i64>,
    },
    /// A client request that was sent to only one group is about to complete.
    Served {
        /// The ID of the client request.
        request: u64,
        shard: u32,
        /// The ID of the group.
        gid: u32,
        /// The highest configuration number that the controller has revealed so far.
        newest: u64,
    },
}

impl ShardEvent {
    pub(crate) fn parse(key: &str, tag: Raw<'_>, fields: &Object<'_>) -> Option<Self> {
        Some(match key {
            "sharded" => Self::GroupStarted,
            "config" => Self::Config { number: tag.scalar()?, owners: fields.decode("owners")? },
            "shard" => Self::Served {
                request: fields.get("request")?,
                shard: tag.scalar()?,
                gid: fields.get("gid")?,
                newest: fields.get("newest")?,
            },
            _ => return None,
        })
    }
}

/// The groups of a `shardkv` trace, in the order of their first start. Other traces have none.
pub fn shard_groups(text: &[u8]) -> impl Iterator<Item = u32> {
    let finder = memmem::Finder::new(b"\"sharded\"");
    let mut seen = BTreeSet::new();
    lines_inclusive(text)
        .filter(move |line| finder.find(line).is_some())
        .filter_map(Timed::parse)
        .filter_map(|event| {
            matches!(event.line, Line::Shard(ShardEvent::GroupStarted)).then_some(event.group)
        })
        .filter(move |group| seen.insert(*group))
}

/// Returns the trace that `group` would have written as the only Raft group. Program output and the
/// events of no group, such as client requests, are kept.
#[must_use]
pub fn isolate_group(text: &[u8], group: u32) -> Vec<u8> {
    const GROUP_KEY: &[u8] = b"\"group\"";
    const IGNORED_KEY: &[u8] = b"\"was\"";
    let mut kept = Vec::new();
    for line in lines_inclusive(text) {
        let owner = Timed::parse(line).map_or(0, |timed| timed.group);
        if owner == 0 {
            kept.extend(line);
        } else if let Some(at) = memmem::find(line, GROUP_KEY).filter(|_| owner == group) {
            for part in [&line[..at], IGNORED_KEY, &line[at + GROUP_KEY.len()..]] {
                kept.extend(part);
            }
        }
    }
    kept
}
