//! The command that merges two adjacent regions.

use types::{
    action::Action,
    permission::Permission,
    scheduler::{OperatorRequest, OperatorStep},
    store::AdminCommand,
};

use crate::{
    Model, Msg,
    commands::{Definition, DisabledReason, admin_action},
};

/// Merges the displayed region with its right neighbor, or with its left one if it is the last.
pub static MERGE: Definition = Definition {
    id: "merge",
    allowed_by: Some(Permission::Regions),
    icon: "merge",
    label: "region-merge",
    ..Definition::new(|state, ()| {
        let region = state.cluster().shown_region()?;
        let boundary = if region.end.is_empty() { &region.start } else { &region.end };
        state.merge_action(boundary).map(Msg::Act)
    })
};

impl Model {
    /// Returns the action that merges the two regions that meet at `boundary`.
    ///
    /// The request goes directly to the leader if the regions are on the same stores, because the
    /// leader reports failures more precisely. Otherwise the scheduler has to move replicas first.
    ///
    /// # Errors
    ///
    /// Returns the reason if the merge is not possible now.
    pub fn merge_action(&self, boundary: &[u8]) -> Result<Action, DisabledReason> {
        let frame = self.session.frame.as_ref().ok_or(DisabledReason::NotOpen)?;
        let mut pairs = frame.regions.iter().zip(frame.regions.iter().skip(1));
        let (left, right) = pairs
            .find(|(_, right)| right.region.start == boundary)
            .ok_or(DisabledReason::OnlyRegion)?;
        let (region, target) = (left.region.id, right.region.id);
        if left.region.is_aligned_with(&right.region) {
            let leader = left.leader.ok_or(DisabledReason::NoLeader)?;
            let command = AdminCommand::Step(OperatorStep::Merge { target });
            return Ok(admin_action(leader, region, command));
        }
        self.cluster().ensure_scheduler_up()?;
        let request = OperatorRequest::Merge { region, target };
        Ok(Action::Operator { request })
    }
}
