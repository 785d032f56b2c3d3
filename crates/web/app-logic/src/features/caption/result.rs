//! The sentences that state what the user's latest action has changed.

use frames::{Frame, RegionFrame, action::Action};
use types::{
    id::{RegionId, StoreId},
    scheduler::{OperatorRequest, OperatorStep},
    store::AdminCommand,
};

use super::{Caption, leadership::find_store, report::Report, store_message};
use crate::{
    cluster::is_alive,
    features::regions::describe_range,
    text::{Message, format::join_stores, variants::describe_action},
};

impl Report {
    /// The result in one short sentence, or else the request itself.
    pub(super) fn describe_title(&self) -> Message {
        match self.describe_result() {
            Some(result) => result.title,
            None => Message::new("caption-action").with("what", describe_action(&self.action)),
        }
    }

    /// The sentences that follow [`Report::describe_title`].
    pub(super) fn describe_consequences(&self) -> Vec<Message> {
        let mut sentences = self.describe_result().map(|result| result.details).unwrap_or_default();
        sentences
            .extend(self.deposed_leader().map(|store| store_message("caption-deposed", store)));

        if let Some((store, index)) = self.overwritten {
            sentences.push(store_message("caption-overwritten", store).with("index", index.get()));
        }

        if let Some((store, index)) = self.snapshot {
            if !self.is_snapshot_request() {
                let installed = store_message("caption-installed", store);
                sentences.push(installed.with("index", index.get()));
            }
        } else if let Some((store, from, to)) = self.caught_up() {
            let caught_up = store_message("caption-caught-up", store);
            sentences.push(caught_up.with("from", from.get()).with("to", to.get()));
        }

        if let Some((rows, store)) = self.rows.zip(self.subject())
            && rows.all != [0; 3]
        {
            let counts = describe_row_counts(rows.all);
            sentences.push(store_message("caption-rows", store).with("counts", counts));
        }
        sentences
    }

    /// Explains why a restarted store shows fewer committed entries in `frame` than before.
    pub(super) fn describe_lost_commit(&self, frame: &Frame) -> Option<Message> {
        let Action::Start { store } = self.action else {
            return None;
        };
        let before = self.peer_in(&self.before, store)?;
        let now = self.peer_in(frame, store)?;
        let has_dashed_entries = now.commit < before.commit.min(now.last.index);
        has_dashed_entries.then(|| store_message("caption-commit-lost", store))
    }

    /// Whether the result matters more than an election that happens at the same time.
    pub(super) fn changes_regions(&self) -> bool {
        self.is_admin() && self.describe_result().is_some()
    }

    const fn is_snapshot_request(&self) -> bool {
        matches!(&self.action, Action::Admin { request, .. }
            if matches!(request.command, AdminCommand::SendSnapshot { .. }))
    }

    fn describe_result(&self) -> Option<Caption> {
        let after = self.after.as_deref()?;
        let is_running = |id| find_store(after, id).is_some_and(|store| is_alive(&store.status));
        match &self.action {
            Action::Crash { store } if *store != StoreId::SCHEDULER => Some(
                Caption::new(store_message("caption-crashed", *store))
                    .detail(store_message("caption-lost-memory", *store)),
            ),
            Action::Start { store } if is_running(*store) => {
                Some(Caption::new(store_message("caption-restarted", *store)))
            }
            Action::Partition { groups } => {
                let groups: Vec<String> =
                    groups.iter().map(|group| join_stores(group, " ")).collect();
                let title = Message::new("caption-partitioned").with("groups", groups.join(" | "));
                Some(Caption::new(title))
            }
            Action::Heal => Some(Caption::new(Message::new("caption-healed"))),
            Action::AddStore => Some(
                Caption::new(Message::new("caption-store-added"))
                    .detail(Message::new("caption-store-not-member")),
            ),
            Action::Admin { store, request } => match &request.command {
                AdminCommand::CompactLog { .. } => self.describe_compaction(*store, after),
                AdminCommand::SendSnapshot { .. } => self.describe_snapshot(),
                AdminCommand::Step(OperatorStep::Split { .. }) => self.describe_split(after),
                AdminCommand::Step(OperatorStep::Merge { target }) => {
                    self.describe_merge(*target, after)
                }
                command if command.is_membership_change() => self.describe_voters(after),
                _ => None,
            },
            Action::Operator { request } => match request {
                OperatorRequest::Split { .. } => self.describe_split(after),
                OperatorRequest::Merge { target, .. } => self.describe_merge(*target, after),
                request if request.is_membership_change() => self.describe_voters(after),
                _ => None,
            },
            Action::Recover { .. } => {
                let voters = self.describe_voters(after)?;
                let caption = Caption::new(self.message("caption-recovered"))
                    .detail(Message::new("caption-recovery-report"));
                Some(caption.details(voters.details))
            }
            _ => None,
        }
    }

    fn message(&self, key: &'static str) -> Message {
        Message::new(key).with("region", self.region.to_string())
    }

    fn describe_compaction(&self, store: StoreId, after: &Frame) -> Option<Caption> {
        let index = self.peer_in(after, store)?.truncated.index;
        // Rows that were both written and deleted since the action are missing from the count.
        let is_exact = index <= self.peer_in(&self.before, store)?.durable;
        let rows = self.rows.filter(|_| is_exact).map_or(0, |rows| rows.deleted_from_log);
        let title = store_message("caption-compacted", store).with("index", index.get());
        let caption = Caption::new(title)
            .detail(Message::new("caption-discarded").with("rows", rows))
            .detail(Message::new("caption-compact-entry"));
        Some(caption)
    }

    fn describe_snapshot(&self) -> Option<Caption> {
        let (store, index) = self.snapshot?;
        let title = store_message("caption-installed", store).with("index", index.get());
        let caption = Caption::new(title)
            .detail(Message::new("caption-snapshot-replaced"))
            .detail(Message::new("caption-snapshot-usual"));
        Some(caption)
    }

    fn describe_split(&self, after: &Frame) -> Option<Caption> {
        let left = &self.region_in(after)?.region;
        let right =
            &after.regions.iter().find(|entry| left.is_left_neighbor_of(&entry.region))?.region;
        let about = |key| self.message(key).with("new", right.id.to_string());
        let ranges = about("caption-split-ranges")
            .with("left", describe_range(left))
            .with("right", describe_range(right));
        let caption = Caption::new(about("caption-split"))
            .detail(ranges)
            .detail(Message::new("caption-independent-regions"));
        Some(caption)
    }

    fn describe_merge(&self, target: RegionId, after: &Frame) -> Option<Caption> {
        let merged = &after.regions.iter().find(|entry| entry.region.id == target)?.region;
        let about = |key| self.message(key).with("target", target.to_string());
        let range = about("caption-merged-range").with("range", describe_range(merged));
        Some(Caption::new(about("caption-merged")).detail(range))
    }

    fn describe_voters(&self, after: &Frame) -> Option<Caption> {
        let old = voters(self.region_in(&self.before)?);
        let new = voters(self.region_in(after)?);
        let added: Vec<_> = new.iter().filter(|store| !old.contains(store)).collect();
        let removed: Vec<_> = old.iter().filter(|store| !new.contains(store)).collect();
        let title = match (&added[..], &removed[..]) {
            ([], []) => return None,
            ([store], []) => store_message("caption-voter-added", **store),
            ([], [store]) => store_message("caption-voter-removed", **store),
            _ => self.message("caption-members-changed"),
        };
        let change = self
            .message("caption-voters")
            .with("old", join_stores(&old, " "))
            .with("new", join_stores(&new, " "))
            .with("quorum", new.len() / 2 + 1);
        Some(Caption::new(title).detail(change))
    }
}

fn voters(entry: &RegionFrame) -> Vec<StoreId> {
    let mut stores: Vec<StoreId> = entry
        .region
        .peers
        .iter()
        .filter(|peer| !entry.learners.contains(&peer.id))
        .map(|peer| peer.store)
        .collect();
    stores.sort();
    stores
}

/// Describes the numbers of deleted, added and changed rows.
#[must_use]
pub fn describe_row_counts([deleted, added, changed]: [usize; 3]) -> Message {
    Message::new("rows-counts")
        .with("deleted", deleted)
        .with("added", added)
        .with("changed", changed)
}
