//! The client's latest requests, as a lesson shows them.

use frames::{Frame, OperationFrame, OperationState};
use types::store::CommandResult;

use crate::{
    Page,
    features::{
        client::situations::{operation_cost, operation_detail},
        stage::{ClientScene, Severity},
    },
    text::{Message, variants::describe_reply_error},
};

const MAX_ROWS: usize = 3;

#[derive(Debug, Clone, PartialEq)]
pub struct RequestRow {
    pub command: String,
    /// The result, and then the error, the cost of a read or the number of attempts.
    pub status: Vec<Message>,
    pub severity: Severity,
}

impl RequestRow {
    /// The latest requests, oldest first.
    #[must_use]
    pub fn latest(page: &Page) -> Vec<Self> {
        let Some(frame) = page.session.frame() else {
            return Vec::new();
        };
        let first = frame.operations.len().saturating_sub(MAX_ROWS);
        frame.operations[first..]
            .iter()
            .map(|operation| Self::new(page, frame, operation))
            .collect()
    }

    fn new(page: &Page, frame: &Frame, operation: &OperationFrame) -> Self {
        let detail = match &operation.state {
            OperationState::Failed { error, .. } => Some(describe_reply_error(error)),
            OperationState::Done { result: CommandResult::Get { .. }, .. } => {
                operation_cost(&page.session, operation)
            }
            OperationState::Done { .. } if operation.sendings > 1 => {
                operation_detail(&page.session, operation)
            }
            _ => None,
        };
        let client = ClientScene::of_operation(frame, operation);
        Self {
            command: client.operation.unwrap_or_default(),
            status: client.status.into_iter().chain(detail).collect(),
            severity: client.severity,
        }
    }
}
