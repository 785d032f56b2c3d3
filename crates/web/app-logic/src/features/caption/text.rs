//! The headline that reports the result of the user's latest action.

use types::{
    action::Action,
    frame::{Frame, RegionFrame},
    id::{RegionId, StoreId},
    scheduler::{OperatorRequest, OperatorStep},
    store::AdminCommand,
};

use crate::{
    Model,
    cluster::is_alive,
    features::caption::report::{Progress, Report},
    text::{
        Arg, Message,
        format::{format_range, join_stores},
        variants::{describe_action, describe_page_notice, store_message},
    },
};

/// The text of the headline.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Headline {
    /// The title, followed by sentences with details. Empty until a frame shows the action.
    pub sentences: Vec<Message>,
    /// Whether the action failed, or the shown region has no quorum.
    pub is_warning: bool,
}

impl Model {
    /// Describes the result of the reported action, and the state of the shown region.
    #[must_use]
    pub fn describe_report(&self, report: &Report) -> Headline {
        let request = |key| Message::new(key).with("what", describe_action(&report.action));
        let now = self.session.frame.as_ref().map(|frame| frame.now);
        let is_replaying = self.session.past.is_some() && now < Some(report.end).max(report.at);
        let mut sentences = match (&report.failure, &report.after) {
            _ if is_replaying => vec![request("headline-replay")],
            (Some(failure), _) => describe_page_notice(failure),
            (None, None) => return Headline::default(),
            (None, Some(_)) if report.progress == Progress::Accepted => {
                let key = match self.session.is_running() {
                    true => "headline-pending",
                    false => "headline-paused",
                };
                vec![request("headline-action"), Message::new(key)]
            }
            (None, Some(after)) => {
                let title = report.describe_result(after);
                let title = title.unwrap_or_else(|| request("headline-action"));
                report.with_details(title)
            }
        };
        let has_quorum = self.describe_region_status(report, &mut sentences);
        Headline { sentences, is_warning: !has_quorum || report.failure.is_some() }
    }

    /// Appends the shown region's status at the displayed time. Returns whether it has a quorum.
    fn describe_region_status(&self, report: &Report, sentences: &mut Vec<Message>) -> bool {
        let (Some(region), all) = (self.cluster().region(), [self.cluster().stores()]) else {
            return true;
        };
        let about = |key| Message::new(key).with("region", region.id.to_string());
        let (running, voters) =
            (self.cluster().count_running_voters(&all[0]), self.cluster().voter_count());
        if running < voters && !report.is_admin() {
            let sentence = Message::new("headline-running").with("running", running);
            sentences.push(sentence.with("voters", voters));
        }
        let groups = match self.cluster().active_partition() {
            [] => &all,
            groups => groups,
        };
        let Some(majority) = groups.iter().find(|group| self.cluster().has_quorum(group)) else {
            sentences.push(about("headline-no-quorum"));
            return false;
        };
        let leader = self.cluster().leader();
        let leader = leader.filter(|it| majority.contains(&it.id) && self.cluster().is_up(it.id));
        let mut regions = report.before.regions.iter();
        let before = regions.find(|it| it.region.id == region.id);
        let key = match leader {
            None => "headline-no-leader",
            Some(leader) if before.is_none_or(|it| it.term < leader.term) => "headline-new-leader",
            Some(_) if report.is_admin() => return true,
            Some(_) => "headline-same-leader",
        };
        let (store, term) = leader.map(|it| (it.id, it.term)).unwrap_or_default();
        let sentence = about(key).with("store", store.to_string());
        sentences.push(sentence.with("term", term.get()));
        true
    }
}

impl Report {
    /// The title for a completed action, or `None` if the request itself is the best description.
    fn describe_result(&self, after: &Frame) -> Option<Message> {
        let is_running =
            |store| after.stores.iter().any(|it| it.id == store && is_alive(&it.status));
        let title = match &self.action {
            Action::Crash { store } if *store != StoreId::SCHEDULER => {
                store_message("headline-crashed", *store)
            }
            Action::Start { store } if is_running(*store) => {
                store_message("headline-restarted", *store)
            }
            Action::Admin { store, request } => match &request.command {
                AdminCommand::CompactLog { .. } => self.describe_compaction(*store, after)?,
                AdminCommand::SendSnapshot { .. } => {
                    let (store, index) = self.snapshot?;
                    store_message("headline-snapshot", store).with("index", index.get())
                }
                AdminCommand::Step(OperatorStep::Split { .. }) => self.describe_split(after)?,
                AdminCommand::Step(OperatorStep::Merge { target }) => {
                    describe_merge(*target, after)?
                }
                command if command.is_membership_change() => self.describe_voters(after)?,
                _ => return None,
            },
            Action::Operator { request } => match request {
                OperatorRequest::Split { .. } => self.describe_split(after)?,
                OperatorRequest::Merge { target, .. } => describe_merge(*target, after)?,
                request if request.is_membership_change() => self.describe_voters(after)?,
                _ => return None,
            },
            // The recovery banner names the survivor and lists the lost writes.
            Action::Recover { .. } => self.describe_voters(after)?,
            _ => return None,
        };
        Some(title.with("region", self.region.to_string()))
    }

    fn describe_compaction(&self, store: StoreId, after: &Frame) -> Option<Message> {
        let index = self.peer_in(after, store)?.truncated.index;
        // Rows that were both written and deleted since the action are missing from the count.
        let is_exact = index <= self.peer_in(&self.before, store)?.durable;
        let rows = self.rows.filter(|_| is_exact);
        let title = store_message("headline-compacted", store).with("index", index.get());
        Some(title.with("rows", rows.map_or(0, |rows| rows.deleted_from_log)))
    }

    fn describe_split(&self, after: &Frame) -> Option<Message> {
        let left = &self.region_in(after)?.region;
        let mut regions = after.regions.iter().map(|it| &it.region);
        let right = regions.find(|it| it.start == left.end && !left.end.is_empty())?;
        let title = Message::new("headline-split").with("left", format_range(left));
        let title = title.with("new", right.id.to_string());
        Some(title.with("right", format_range(right)))
    }

    fn describe_voters(&self, after: &Frame) -> Option<Message> {
        let voters = |entry: &RegionFrame| {
            let peers = entry.region.peers.iter();
            let peers = peers.filter(|peer| !entry.learners.contains(&peer.id));
            let mut stores: Vec<StoreId> = peers.map(|peer| peer.store).collect();
            stores.sort();
            join_stores(&stores, " ")
        };
        let old = voters(self.region_in(&self.before)?);
        let new = voters(self.region_in(after)?);
        (old != new).then(|| Message::new("headline-voters").with("old", old).with("new", new))
    }

    /// Returns `title`, followed by a sentence for each consequence of the action.
    fn with_details(&self, title: Message) -> Vec<Message> {
        let is_in_title = title.key == "headline-snapshot";
        let mut sentences = vec![title];
        if let Some(store) = self.deposed_leader() {
            sentences.push(store_message("headline-deposed", store));
        }
        if let Some((store, index)) = self.snapshot.filter(|_| !is_in_title) {
            sentences.push(store_message("headline-installed", store).with("index", index.get()));
        } else if let Some((store, from, to)) = self.caught_up() {
            let sentence = store_message("headline-caught-up", store).with("from", from.get());
            sentences.push(sentence.with("to", to.get()));
        }
        if let Some((rows, store)) = self.rows.zip(self.subject())
            && rows.all != [0; 3]
        {
            let counts = Arg::Message(describe_row_counts(rows.all));
            sentences.push(store_message("headline-rows", store).with("counts", counts));
        }
        sentences
    }
}

fn describe_merge(target: RegionId, after: &Frame) -> Option<Message> {
    let merged = after.regions.iter().find(|it| it.region.id == target)?;
    let title = Message::new("headline-merged").with("target", target.to_string());
    Some(title.with("range", format_range(&merged.region)))
}

/// Describes the numbers of deleted, added and changed rows.
#[must_use]
pub fn describe_row_counts([deleted, added, changed]: [usize; 3]) -> Message {
    let counts = Message::new("rows-counts").with("deleted", deleted);
    counts.with("added", added).with("changed", changed)
}
