use linearizability::{Budget, Verdict};
use types::{raft::Term, store::ReplyError};

use super::*;

fn to_bytes(text: &'static str) -> Bytes {
    Bytes::from_static(text.as_bytes())
}

/// Builds a history step by step. Times are in microseconds.
#[derive(Default)]
struct Script {
    history: History,
    operations: u64,
}

impl Script {
    fn invoke(&mut self, at: u64, client: u64, command: Command) -> (ClientId, OperationId) {
        self.operations += 1;
        let (client, operation) = (ClientId::new(client), OperationId::new(self.operations));
        self.history.push(HistoryEvent::Invoked {
            client,
            operation,
            at: VirtualTime::new(at),
            command,
        });
        (client, operation)
    }

    fn finish(&mut self, at: u64, id: (ClientId, OperationId), state: OperationState) {
        let (client, operation) = id;
        let at = VirtualTime::new(at);
        self.history.push(HistoryEvent::Returned { client, operation, at, state });
    }

    fn succeed(&mut self, at: u64, id: (ClientId, OperationId), result: CommandResult) {
        let state = OperationState::Done { at: VirtualTime::new(at), result };
        self.finish(at, id, state);
    }

    fn time_out(&mut self, at: u64, id: (ClientId, OperationId)) {
        let since = VirtualTime::new(at);
        self.finish(at, id, OperationState::Unknown { since });
    }

    fn convert(&self) -> Vec<Operation> {
        self.history.convert().expect("history should be valid")
    }

    fn is_linearizable(&self) -> bool {
        let operations = self.convert();
        let history =
            linearizability::History::new(operations).expect("each client should be sequential");
        match linearizability::check(&history, Budget::default()).verdict {
            Verdict::Linearizable { .. } => true,
            Verdict::NotLinearizable { .. } => false,
            unknown @ Verdict::Unknown { .. } => panic!("{unknown:?}"),
        }
    }
}

fn put(value: &'static str) -> Command {
    Command::put(to_bytes("k"), to_bytes(value))
}

fn get() -> Command {
    Command::get(to_bytes("k"))
}

fn get_result(value: Option<&'static str>) -> CommandResult {
    CommandResult::Get { value: value.map(to_bytes) }
}

fn compare_and_set(expected: Option<&'static str>, new: &'static str) -> Command {
    Command::CompareAndSet {
        key: to_bytes("k"),
        expected: expected.map(to_bytes),
        new: to_bytes(new),
    }
}

fn cas_result(swapped: bool, found: Option<&'static str>) -> CommandResult {
    CommandResult::CompareAndSet { swapped, found: found.map(to_bytes) }
}

#[test]
fn wrong_result_is_detected_for_each_command() {
    let append = Command::Append { key: to_bytes("k"), value: to_bytes("2") };
    let delete = Command::delete(to_bytes("k"));
    let steps = [
        (put("1"), CommandResult::Put, Some(CommandResult::Delete)),
        (append, CommandResult::Append, None),
        (get(), get_result(Some("12")), Some(get_result(Some("1")))),
        (
            compare_and_set(Some("1"), "3"),
            cas_result(false, Some("12")),
            Some(cas_result(false, Some("2"))),
        ),
        (
            compare_and_set(Some("12"), "4"),
            cas_result(true, Some("12")),
            Some(cas_result(false, Some("12"))),
        ),
        (get(), get_result(Some("4")), Some(get_result(Some("12")))),
        (delete, CommandResult::Delete, None),
        (compare_and_set(None, "5"), cas_result(true, None), Some(cas_result(false, None))),
    ];
    let script = |corrupted: Option<usize>| {
        let mut script = Script::default();
        for (nth, (command, right, wrong)) in steps.iter().enumerate() {
            let at = nth as u64 * 10;
            let id = script.invoke(at, 1, command.clone());
            let wrong = wrong.as_ref().filter(|_| corrupted == Some(nth));
            script.succeed(at + 5, id, wrong.unwrap_or(right).clone());
        }
        script
    };
    assert!(script(None).is_linearizable());
    for nth in [2, 3, 4, 5, 7] {
        assert!(!script(Some(nth)).is_linearizable(), "step {nth}");
    }
    let mismatch = script(Some(0)).history.convert();
    assert!(matches!(mismatch, Err(InvalidHistory::Mismatch { .. })));
}

#[test]
fn batch_is_checked_per_key_and_column_family() {
    let change = |cf, value: Option<&'static str>| Change {
        cf,
        key: to_bytes("k"),
        value: value.map(to_bytes),
    };
    let (raw, lock) = (ColumnFamily::Default, ColumnFamily::Lock);
    let changes = vec![change(lock, Some("1")), change(raw, Some("2")), change(lock, None)];
    let reads = |raw_value, lock_value| {
        let mut script = Script::default();
        let changes = changes.clone();
        let batch = script.invoke(0, 1, Command::Batch { changes });
        script.succeed(5, batch, CommandResult::Batch);
        for (at, cf, value) in [(10, raw, raw_value), (20, lock, lock_value)] {
            let read = script.invoke(at, 1, Command::Get { cf, key: to_bytes("k") });
            script.succeed(at + 5, read, get_result(value));
        }
        assert_eq!(script.convert().len(), 4);
        script.is_linearizable()
    };
    assert!(reads(Some("2"), None));
    assert!(!reads(Some("2"), Some("1")) && !reads(None, None));
}

#[test]
fn failed_operations_are_omitted() {
    let mut script = Script::default();
    let failed = script.invoke(0, 1, put("1"));
    let term = Term::new(7);
    let (at, error) = (VirtualTime::new(1), ReplyError::StaleCommand { term });
    script.time_out(0, failed);
    script.finish(1, failed, OperationState::Failed { at, error });
    let never = script.invoke(2, 1, put("2"));
    script.finish(3, never, OperationState::NeverSent { at });
    let converted = script.convert();
    assert_eq!(converted, []);
}

#[test]
fn unanswered_operation_has_no_return_time() {
    let mut script = Script::default();
    let lost = script.invoke(0, 1, put("1"));
    script.time_out(10, lost);
    for (at, value) in [(20, None), (30, Some("1"))] {
        let read = script.invoke(at, 1, get());
        script.succeed(at + 5, read, get_result(value));
    }
    let converted = script.convert();
    assert_eq!(converted[0].returned, None);
    assert!(script.is_linearizable());
    let read = script.invoke(40, 1, get());
    script.succeed(45, read, get_result(None));
    assert!(!script.is_linearizable(), "a write cannot be undone");
}

#[test]
fn timed_out_operation_returns_when_late_reply_arrives() {
    let mut script = Script::default();
    let late = script.invoke(0, 1, put("1"));
    script.time_out(10, late);
    let read = script.invoke(20, 1, get());
    script.succeed(25, read, get_result(None));
    script.succeed(30, late, CommandResult::Put);
    assert_eq!(script.convert()[0].returned, Some(30));
    assert!(script.is_linearizable());
    let read = script.invoke(40, 1, get());
    script.succeed(45, read, get_result(None));
    assert!(!script.is_linearizable(), "the put returned at 30");
}

#[test]
fn concurrent_operations_use_separate_clients() {
    let mut script = Script::default();
    let first = script.invoke(0, 1, put("1"));
    let second = script.invoke(5, 1, get());
    script.succeed(10, second, get_result(None));
    // The second operation returns and the third one starts at the same time. Their order is
    // unknown, so they count as concurrent.
    let third = script.invoke(10, 1, get());
    script.succeed(15, third, get_result(Some("1")));
    script.succeed(20, first, CommandResult::Put);
    let fourth = script.invoke(30, 1, get());
    script.succeed(40, fourth, get_result(Some("1")));
    let clients = |script: &Script| {
        let operations = script.convert();
        operations.iter().map(|operation| operation.client).collect::<Vec<_>>()
    };
    assert_eq!(clients(&script), [1, 2, 3, 1]);
    assert!(script.is_linearizable());
}

#[test]
fn incomplete_or_inconsistent_history_is_rejected() {
    let mut script = Script::default();
    let id = script.invoke(0, 1, put("1"));
    script.succeed(1, id, CommandResult::Put);
    let whole = script.history.clone();
    let mut gap = whole.clone();
    gap.skipped = 1;
    assert_eq!(gap.convert(), Err(InvalidHistory::Incomplete { events: 1 }));
    let mut headless = whole.clone();
    headless.events.remove(0);
    assert!(matches!(headless.convert(), Err(InvalidHistory::NeverInvoked { .. })));
    let mut doubled = whole.clone();
    doubled.extend(whole);
    assert!(matches!(doubled.convert(), Err(InvalidHistory::InvokedTwice { .. })));
}
