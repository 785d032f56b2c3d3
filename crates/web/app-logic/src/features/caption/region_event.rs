//! Changes to the shown region that the user may not have asked for, such as those by the
//! scheduler.

use frames::{FactFrame, Frame, SchedulerCommandKind, WhyTopic};
use types::{
    scheduler::OperatorStep,
    time::VirtualTime,
    view::{FactBody, RegionChange},
};

use super::{Caption, store_message};
use crate::{
    session::history::feed::{Feed, What},
    text::{Message, format::join_stores},
};

/// How long an event stays in the caption, in virtual microseconds.
pub(super) const EVENT_DURATION_US: u64 = 4_000_000;

/// Describes the newest recent change to the shown region that happened after `since`.
pub(super) fn describe_latest(feed: &Feed, frame: &Frame, since: VirtualTime) -> Option<Caption> {
    feed.lines
        .iter()
        .skip_while(|line| line.at > frame.now)
        .take_while(|line| line.at > since && frame.now.since(line.at) < EVENT_DURATION_US)
        .find_map(|line| match &line.what {
            What::Fact(fact) if fact.fact.region == frame.region.id => describe(fact, frame),
            _ => None,
        })
}

/// Describes the step that the scheduler is taking by itself, if it started after `since`.
pub(super) fn describe_scheduler(frame: &Frame, since: VirtualTime) -> Option<Caption> {
    let command = frame.scheduler_commands.iter().rfind(|command| {
        command.region == frame.region.id
            && command.sent > since
            && frame.now.since(command.last_sent) < EVENT_DURATION_US / 4
    })?;
    let SchedulerCommandKind::Step { step, is_automatic: true } = &command.kind else {
        return None;
    };
    let (key, store) = match step {
        OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer } => {
            ("caption-scheduler-adds", peer.store)
        }
        OperatorStep::RemovePeer { peer } => ("caption-scheduler-removes", peer.store),
        OperatorStep::TransferLeader { to } => ("caption-scheduler-transfers", to.store),
        _ => return None,
    };
    let title = store_message(key, store).with("region", command.region.to_string());
    Some(Caption::new(title).detail(Message::new("caption-scheduler-role")))
}

fn describe(fact: &FactFrame, frame: &Frame) -> Option<Caption> {
    let about = |key| store_message(key, fact.store).with("region", fact.fact.region.to_string());
    let (region, change) = match &fact.fact.body {
        FactBody::PeerRemoved { .. } if frame.region.peer_on(fact.store).is_none() => {
            let was_commanded = frame.scheduler_commands.iter().any(|command| {
                command.kind == SchedulerCommandKind::DestroyReplica
                    && (command.store, command.region) == (fact.store, fact.fact.region)
                    && fact.at.since(command.last_sent) < EVENT_DURATION_US
            });
            let title =
                if was_commanded { "caption-scheduler-destroyed" } else { "caption-destroyed" };
            let caption = Caption::new(about(title))
                .detail(about("caption-not-member"))
                .why(WhyTopic::Report(fact.store, fact.fact.cause));
            return Some(caption);
        }
        // A store that catches up applies changes that are long superseded.
        FactBody::RegionChanged { region, by, .. } if region.epoch == frame.region.epoch => {
            (region, by)
        }
        _ => return None,
    };

    let mut stores: Vec<_> = region.peers.iter().map(|peer| peer.store).collect();
    stores.sort();
    Some(match change {
        RegionChange::Membership => {
            let members = about("caption-members").with("stores", join_stores(&stores, ", "));
            Caption::new(about("caption-members-changed")).detail(members)
        }
        RegionChange::Split => Caption::new(about("caption-was-split"))
            .detail(Message::new("caption-independent-regions")),
        RegionChange::CommitMerge => Caption::new(about("caption-took-over")),
        RegionChange::RollbackMerge => Caption::new(about("caption-rolled-back"))
            .detail(Message::new("caption-rollback-entry")),
        RegionChange::Snapshot | RegionChange::PrepareMerge | RegionChange::Recovery => {
            return None;
        }
    })
}
