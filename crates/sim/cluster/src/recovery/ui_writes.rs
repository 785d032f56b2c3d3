//! Tracks which of the UI client's acknowledged writes recoveries have lost.
//!
//! The ledger forgets a write on a reload, and its command under load. These records outlast both,
//! because the page shows each of the operations.

use std::cmp::Ordering;

use bytes::Bytes;
use frames::MAX_FRAME_OPERATIONS;
use serde::{Deserialize, Serialize};
use types::{
    id::OperationId,
    raft::LogPosition,
    recovery::RecoveredState,
    store::{Command, Request},
};

use super::ledger::{Write, is_affected, is_kept};

/// The UI client's newest acknowledged writes, oldest first.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(crate) struct UiWrites(Vec<UiWrite>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct UiWrite {
    operation: OperationId,
    /// The request, with only the first key of its command.
    request: Request,
    at: Option<LogPosition>,
    is_lost: bool,
}

impl UiWrites {
    pub(super) fn push(&mut self, operation: OperationId, write: &Write, is_lost: bool) {
        let command = Command::put(write.request.command.key().clone(), Bytes::new());
        let request = Request { command, ..write.request };
        self.0.push(UiWrite { operation, request, at: write.at, is_lost });
        self.0.drain(..self.0.len().saturating_sub(MAX_FRAME_OPERATIONS));
    }

    pub(super) fn on_recovery(&mut self, state: &RecoveredState) {
        for known in self.0.iter_mut().filter(|known| is_affected(state, &known.request)) {
            let write = Write { request: known.request.clone(), at: known.at, is_late: false };
            known.is_lost =
                match known.request.epoch.generation.cmp(&state.plan.source.epoch.generation) {
                    // An earlier recovery has decided whether the survivor has the write.
                    Ordering::Less => known.is_lost,
                    Ordering::Equal => !is_kept(state, &write),
                    Ordering::Greater => true,
                };
        }
    }

    pub(crate) fn lost_operations(&self) -> Vec<OperationId> {
        self.0.iter().filter(|write| write.is_lost).map(|write| write.operation).collect()
    }
}
