//! The command that merges two adjacent regions.

use frames::{action::Action, permission::Permission};
use i18n::key;
use types::{
    scheduler::{OperatorRequest, OperatorStep},
    store::AdminCommand,
};

use crate::{
    Msg,
    commands::{Definition, DisabledReason, admin_action},
    run::Session,
};

/// Merges the displayed region with its right neighbor, or with its left one if it is the last.
pub static MERGE: Definition = Definition {
    id: "merge",
    allowed_by: Some(Permission::Regions),
    icon: "merge",
    label: key!("region-merge"),
    ..Definition::new(|page, ()| {
        let region = page.cluster().shown_region()?;
        let boundary = if region.end.is_empty() { &region.start } else { &region.end };
        merge_action(&page.session, boundary).map(Msg::Act)
    })
};

/// Returns the action that merges the two regions that meet at `boundary`.
///
/// The request goes directly to the leader if the regions are on the same stores, because the
/// leader reports failures more precisely. Otherwise the scheduler has to move replicas first.
///
/// # Errors
///
/// Returns the reason if the merge is not possible now.
pub fn merge_action(session: &Session, boundary: &[u8]) -> Result<Action, DisabledReason> {
    let frame = session.frame().ok_or(DisabledReason::NotOpen)?;
    let mut pairs = frame.regions.iter().zip(frame.regions.iter().skip(1));
    let (left, right) = pairs
        .find(|(_, right)| right.region.start == boundary)
        .ok_or(DisabledReason::OnlyRegion)?;
    let region = left.region.id;
    let target = right.region.id;
    if left.region.is_aligned_with(&right.region) {
        let leader = left.leader.ok_or(DisabledReason::NoLeader)?;
        let command = AdminCommand::Step(OperatorStep::Merge { target });
        return Ok(admin_action(leader, region, command));
    }
    session.cluster().ensure_scheduler_up()?;
    let request = OperatorRequest::Merge { region, target };
    Ok(Action::Operator { request })
}
