//! Crate-level tests: comparison with brute force, injected errors, and performance.

mod brute;
mod costs;
mod injected;
mod live;
mod live_load;
mod random;
mod recorded;
mod recordings;
mod reports;

use crate::{Action, Budget, History, Operation, Report, Verdict, check};

/// Checks a history with the default budget.
fn check_operations(operations: &[Operation]) -> Report {
    let history = History::new(operations.to_vec()).expect("history should be valid");
    check(&history, Budget::default())
}

fn operation(client: u64, action: Action, invoked: u64, returned: Option<u64>) -> Operation {
    Operation { client, key: b"k".to_vec(), action, invoked, returned }
}

fn get(client: u64, value: Option<&str>, invoked: u64, returned: u64) -> Operation {
    let value = value.map(|value| value.as_bytes().to_vec());
    operation(client, Action::Get { value }, invoked, Some(returned))
}

fn put(client: u64, value: &str, invoked: u64, returned: u64) -> Operation {
    let value = value.as_bytes().to_vec();
    operation(client, Action::Put { value }, invoked, Some(returned))
}

fn append(client: u64, value: &str, invoked: u64, returned: u64) -> Operation {
    let value = value.as_bytes().to_vec();
    operation(client, Action::Append { value }, invoked, Some(returned))
}

fn delete(client: u64, invoked: u64, returned: u64) -> Operation {
    operation(client, Action::Delete, invoked, Some(returned))
}

fn cas(
    client: u64,
    (expected, value): (Option<&str>, &str),
    ok: bool,
    invoked: u64,
    returned: u64,
) -> Operation {
    let action = Action::CompareAndSet {
        expected: expected.map(|value| value.as_bytes().to_vec()),
        value: value.as_bytes().to_vec(),
        ok,
    };
    operation(client, action, invoked, Some(returned))
}

/// Returns `operation` with its response removed, so that its outcome is unknown.
fn without_response(mut operation: Operation) -> Operation {
    operation.returned = None;
    operation
}

/// Returns the position of the operation that cannot be placed in any linearization, and whether
/// the reported linearizable prefix is known to be the longest.
fn unplaceable_operation(report: &Report) -> Option<(usize, bool)> {
    match report.verdict {
        Verdict::NotLinearizable { blocked, longest, .. } => Some((blocked, longest)),
        _ => None,
    }
}
