//! Shows a `shardkv` run one Raft group at a time, so that it looks like any other 6.824 run.

use lab::Cause;
use lab_protocol::Watch;
use trace::{CONTROLLER_GROUP, isolate_group, shard_groups};
use types::time::VirtualTime;

/// Maximum number of groups that the user can choose from, besides the one with the violation. Some
/// tests of `shardkv1` start dozens.
const MAX_GROUPS: usize = 16;

/// A run with several Raft groups, each with its own servers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ShardedRun {
    /// The trace of all groups.
    pub trace: Vec<u8>,
    pub groups: Vec<u32>,
    pub shown: u32,
    /// The group that is shown first. The steps of the explanation refer to its servers.
    pub initial: u32,
    /// The parameters with which the initial group was opened.
    pub watch: Watch,
}

impl ShardedRun {
    /// If `lines` has several groups, replaces it with the lines of the group that `cause` names,
    /// or else of the first replica group.
    pub(crate) fn extract(lines: &mut Vec<u8>, cause: Option<&Cause>) -> Option<Self> {
        let blamed = match cause {
            Some(Cause::Rule(violation)) => violation.group(),
            _ => None,
        };
        let groups: Vec<u32> = shard_groups(lines)
            .enumerate()
            .filter(|(position, group)| *position < MAX_GROUPS || blamed == Some(*group))
            .map(|(_, group)| group)
            .collect();
        let replicas = groups.iter().filter(|group| **group < CONTROLLER_GROUP);
        let initial =
            *blamed.iter().chain(replicas).chain(&groups).find(|group| groups.contains(group))?;
        let isolated = isolate_group(lines, initial);
        Some(Self {
            trace: std::mem::replace(lines, isolated),
            groups,
            shown: initial,
            initial,
            watch: Watch::default(),
        })
    }

    /// Switches to `group` at playback time `us`. Returns how to open it, and its trace.
    pub(crate) fn show(&mut self, group: u32, us: Option<u64>) -> Option<(Watch, Vec<u8>)> {
        if !self.groups.contains(&group) {
            return None;
        }
        self.shown = group;
        let mut watch = self.watch.clone();
        watch.server = None;
        if let Some(now) = us.and_then(|us| VirtualTime::try_from(us).ok()) {
            watch.at = now;
        }
        if group != self.initial {
            watch.entry = 0;
            for moment in &mut watch.moments {
                moment.server = None;
            }
        }
        Some((watch, isolate_group(&self.trace, group)))
    }
}
