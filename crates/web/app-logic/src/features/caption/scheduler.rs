//! The replicas and leaders that the scheduler moves by itself.

use frames::{Frame, RegionFrame, SchedulerCommand, SchedulerCommandKind, action::Action};
use i18n::{key, message};
use types::{id::StoreId, scheduler::OperatorStep, time::VirtualTime};

use super::{
    Caption, NEWS_US,
    leadership::{find_store, is_running},
    report::Report,
    result::voters,
    store_message,
};
use crate::text::Message;

/// The scheduler has finished once it has sent no step for this long, in virtual microseconds.
const QUIET_US: u64 = 1_000_000;

/// Describes the scheduler's own work since the latest action as a whole. Single moves follow each
/// other too quickly to be read.
pub(super) fn describe(frame: &Frame, report: Option<Report<'_>>) -> Option<Caption> {
    let since = report.and_then(Report::end).unwrap_or_default();
    let latest = latest_automatic_step(frame, since)?;
    let quiet_us = frame.now.since(latest.last_sent);
    if quiet_us >= QUIET_US + 2 * NEWS_US {
        return None;
    }
    let is_working = quiet_us < QUIET_US;
    let settings = &frame.settings;
    let is_balancing = settings.balance_region || settings.balance_leader;
    let damaged = frame.regions.iter().filter(|region| needs_repair(frame, region)).count();
    // A store that is still down does not mean that the current work is its repair.
    let is_crash = report.is_some_and(|report| matches!(report.action(), Action::Crash { .. }));
    let is_repair = !frame.stores.iter().all(is_running) && (is_crash || !is_balancing);
    if settings.repair && (damaged > 0 || is_repair) {
        Some(describe_repair(frame, damaged, is_working))
    } else if is_balancing {
        let title = if is_working { key!("caption-balancing") } else { key!("caption-balanced") };
        Some(Caption::new(Message::new(title)).detail(describe_spread(frame)))
    } else {
        let title = if is_working { key!("caption-adjusting") } else { key!("caption-adjusted") };
        Some(Caption::new(Message::new(title)).detail(describe_spread(frame)))
    }
}

/// The newest of the steps that the scheduler has chosen by itself after `since`.
pub(super) fn latest_automatic_step(
    frame: &Frame,
    since: VirtualTime,
) -> Option<&SchedulerCommand> {
    frame
        .scheduler_commands
        .iter()
        .filter(|command| command.sent > since && automatic_step(command).is_some())
        .max_by_key(|command| command.last_sent)
}

/// Whether the scheduler has just asked the leader of the shown region to hand over.
pub(super) fn is_moving_leader(frame: &Frame) -> bool {
    frame.scheduler_commands.iter().any(|command| {
        matches!(automatic_step(command), Some(OperatorStep::TransferLeader { .. }))
            && command.region == frame.region.id
            && frame.now.since(command.last_sent) < QUIET_US
    })
}

/// Whether the region has fewer running voters than it should have, or a voter that is down.
fn needs_repair(frame: &Frame, region: &RegionFrame) -> bool {
    let voters = voters(&region.region, &region.learners);
    let is_lost = |store: &StoreId| !find_store(frame, *store).is_some_and(is_running);
    (voters.len() as u64) < frame.settings.scheduler_options().max_replicas
        || voters.iter().any(is_lost)
}

fn describe_repair(frame: &Frame, damaged: usize, is_working: bool) -> Caption {
    if damaged == 0 {
        let count = frame.settings.scheduler_options().max_replicas;
        return Caption::new(message!("caption-repaired"))
            .detail(message!("caption-repaired-replicas", count));
    }
    let title = if is_working { key!("caption-repairing") } else { key!("caption-repair-waits") };
    Caption::new(Message::new(title)).detail(message!("caption-repair-left", count = damaged))
}

/// Says how many replicas and leaders the running stores have.
fn describe_spread(frame: &Frame) -> Message {
    let spread = |counts: &dyn Fn(&RegionFrame, StoreId) -> bool| {
        let stores = frame.stores.iter().filter(|store| is_running(store));
        let totals = stores
            .map(|store| frame.regions.iter().filter(|region| counts(region, store.id)).count());
        let (min, max) = (totals.clone().min().unwrap_or(0), totals.max().unwrap_or(0));
        if min == max { min.to_string() } else { format!("{min}–{max}") }
    };
    message!(
        "caption-spread",
        replicas = spread(&|region, store| region.region.peer_on(store).is_some()),
        leaders = spread(&|region, store| region.leader == Some(store))
    )
}

/// Says what the scheduler has asked `leader` to do for a request of the user.
pub(super) fn describe_step(step: &OperatorStep, leader: StoreId) -> Message {
    let about = |key, store| message!(store_message(key, store), leader = leader.to_string());
    match step {
        OperatorStep::AddPeer { peer } => about(key!("caption-step-add"), peer.store),
        OperatorStep::AddLearner { peer } => {
            store_message(key!("caption-step-learner"), peer.store)
        }
        OperatorStep::PromoteLearner { peer } => {
            store_message(key!("caption-step-promote"), peer.store)
        }
        OperatorStep::RemovePeer { peer } => about(key!("caption-step-remove"), peer.store),
        OperatorStep::TransferLeader { to } => about(key!("caption-step-transfer"), to.store),
        OperatorStep::Split { .. } => store_message(key!("caption-step-split"), leader),
        OperatorStep::Merge { .. } => store_message(key!("caption-step-merge"), leader),
    }
}

const fn automatic_step(command: &SchedulerCommand) -> Option<&OperatorStep> {
    match &command.kind {
        SchedulerCommandKind::Step { step, is_automatic: true } => Some(step),
        _ => None,
    }
}
