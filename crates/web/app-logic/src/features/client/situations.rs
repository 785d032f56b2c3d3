//! Selects UI strings whose wording depends on the current state.

use frames::{OperationFrame, OperationState};
use types::replica_read::{Consistency, ServedBy};

use crate::{
    run::Session,
    text::{Arg, Message},
};

/// Describes where an operation was sent or what it is waiting for. Returns `None` if neither
/// is known.
#[must_use]
pub fn operation_detail(session: &Session, operation: &OperationFrame) -> Option<Message> {
    let is_open = |other: &OperationFrame| other.state == OperationState::Open;
    if is_open(operation) && !session.is_running() {
        return Some(Message::new("operation-paused"));
    }
    if let Some(store) = operation.asked {
        let key = match operation.sendings {
            0 | 1 => "operation-asked",
            _ => "operation-asked-often",
        };
        let sentence = Message::new(key).with("store", store.to_string());
        return Some(sentence.with("times", operation.sendings.to_string()));
    }
    let mut all = session.frame().into_iter().flat_map(|frame| &frame.operations);
    let is_queued = session.cluster().settings().has_sessions()
        && all.any(|other| other.id < operation.id && is_open(other));
    match operation.state {
        OperationState::Open if is_queued => Some(Message::new("operation-queued")),
        OperationState::Open => Some(Message::new("operation-looks-for-leader")),
        _ => None,
    }
}

/// Describes how a completed operation was served and how many Raft messages it waited for.
/// Returns `None` if that is unknown, for example after a reload.
#[must_use]
pub fn operation_cost(session: &Session, operation: &OperationFrame) -> Option<Message> {
    if !matches!(operation.state, OperationState::Done { .. }) {
        return None;
    }
    let is_stale = operation.command.consistency() == Some(Consistency::Stale);
    let mut key = is_stale.then_some("served-by-stale-read");
    let mut messages = 0;
    let costs = session.frame()?.costs.iter();
    for cost in costs.filter(|cost| cost.operation == operation.id) {
        messages += u64::from(cost.messages);
        key = Some(match cost.served_by {
            ServedBy::Log => "served-by-log",
            ServedBy::ReadIndex => "served-by-read-index",
            ServedBy::Lease => "served-by-lease",
            ServedBy::FollowerRead => "served-by-follower-read",
        });
    }
    let cost = Message::new("operation-cost").with("how", Message::new(key?));
    Some(cost.with("count", Arg::Count(messages)))
}

/// The locale key of the reset confirmation prompt. The wording depends on the state that the
/// cluster would be reset to.
#[must_use]
pub fn reset_prompt_key(session: &Session) -> &'static str {
    if session.setup.lesson.is_some() {
        "confirm-reset-step"
    } else if session.startup.script.is_some() || session.setup.continues_recording() {
        "confirm-reset-scenario"
    } else {
        "confirm-reset"
    }
}

#[cfg(test)]
mod tests {
    use types::{
        id::{OperationId, StoreId},
        store::Command,
        time::VirtualTime,
    };

    use super::*;
    use crate::{commands::tests::open_page, fixtures::frame};

    fn make_operation(id: u64, state: OperationState, sendings: u32) -> OperationFrame {
        OperationFrame {
            id: OperationId::new(id),
            command: Command::get("key".to_owned()),
            via: None,
            asked: (sendings > 0).then_some(StoreId::new(2)),
            sendings,
            submitted: VirtualTime::ZERO,
            state,
        }
    }

    #[test]
    fn operation_that_ended_unsent_has_no_detail_text() {
        let (model, at) = (open_page(frame(1_000)), VirtualTime::ZERO);
        for end in [OperationState::NeverSent { at }, OperationState::Unknown { since: at }] {
            assert!(operation_detail(&model.session, &make_operation(1, end, 0)).is_none());
        }
    }

    #[test]
    fn second_operation_in_session_is_shown_as_queued() {
        let mut frame = frame(1_000);
        frame.settings.set("sessions", "on").expect("a setting");
        let queued = make_operation(2, OperationState::Open, 0);
        frame.operations = vec![make_operation(1, OperationState::Open, 1), queued.clone()];
        let detail = operation_detail(&open_page(frame).session, &queued);
        assert_eq!(detail, Some(Message::new("operation-queued")));
    }

    #[test]
    fn cost_sums_requests_of_one_operation() {
        let (at, result) = (VirtualTime::ZERO, types::store::CommandResult::Get { value: None });
        let mut read = make_operation(1, OperationState::Done { at, result }, 1);
        let mut frame = frame(1_000);
        frame.costs = Vec::from([1, 2, 1].map(|id| types::replica_read::RequestCost {
            operation: OperationId::new(id),
            served_by: ServedBy::FollowerRead,
            messages: 6,
        }));
        let model = open_page(frame);
        let text = |read: &OperationFrame| {
            Some(crate::text::english().translate(&operation_cost(&model.session, read)?))
        };
        assert_eq!(text(&read).as_deref(), Some("follower read, 12 Raft messages"));
        read.id = OperationId::new(3);
        assert_eq!(text(&read), None);
        read.command = read.command.with_consistency(Consistency::Stale);
        assert_eq!(text(&read).as_deref(), Some("stale read, 0 Raft messages"));
    }

    #[test]
    fn reset_prompt_mentions_scenario_in_exercise() {
        let mut model = open_page(frame(1_000));
        assert_eq!(reset_prompt_key(&model.session), "confirm-reset");
        model.session.startup.script =
            protocol::scenario::ScenarioScript::parse("before = ['campaign S1']");
        assert_eq!(reset_prompt_key(&model.session), "confirm-reset-scenario");
    }
}
