//! Tests that the incremental checker agrees with the offline checker.

use super::check_operations;
use super::random::{Random, RandomHistory, inject_error};
use crate::{Action, LiveHistory, LiveVerdict, MAX_PENDING, Operation, Verdict};

/// An operation's position, and whether the event is its return (`true`) or invocation (`false`).
type Event = (usize, bool);

/// Returns the events in time order, with returns first on ties.
fn sorted_events(operations: &[Operation]) -> Vec<Event> {
    let mut events = Vec::new();
    for (number, operation) in operations.iter().enumerate() {
        events.push((operation.invoked, true, (number, false)));
        if let Some(returned) = operation.returned {
            let at_once = returned == operation.invoked;
            events.push((returned, at_once, (number, true)));
        }
    }
    events.sort_by_key(|(at, later, _)| (*at, *later));
    events.into_iter().map(|(_, _, event)| event).collect()
}

/// Returns the same history with a distinct timestamp for each event, in the order of `events`.
fn with_distinct_times(operations: &[Operation], events: &[Event]) -> Vec<Operation> {
    let mut distinct = operations.to_vec();
    for (client, operation) in (0..).zip(&mut distinct) {
        operation.client = client;
    }
    for (at, (number, returns)) in (0..).zip(events) {
        if *returns {
            distinct[*number].returned = Some(at);
        } else {
            distinct[*number].invoked = at;
        }
    }
    distinct
}

fn clear_response_fields(action: &Action) -> Action {
    match action.clone() {
        Action::Get { .. } => Action::Get { value: None },
        Action::CompareAndSet {
            expected, value, ..
        } => Action::CompareAndSet {
            expected,
            value,
            ok: true,
        },
        other => other,
    }
}

/// Returns the index of the first event that cannot be linearized.
fn first_violation(
    operations: &[Operation],
    events: &[Event],
    is_fresh: bool,
    abandons: bool,
) -> Option<usize> {
    let mut live = LiveHistory::new(is_fresh);
    for (at, (number, returns)) in events.iter().enumerate() {
        let (id, operation) = (*number as u64, &operations[*number]);
        if *returns {
            live.complete(id, &operation.action);
        } else {
            live.invoke(id, &operation.key, clear_response_fields(&operation.action));
            // A late response to a put is still checked after the client has abandoned the put.
            let is_late = id % 2 == 0 && matches!(operation.action, Action::Put { .. });
            if abandons && (operation.returned.is_none() || is_late) {
                live.abandon(id);
            }
        }
        match live.verdict() {
            LiveVerdict::Linearizable => {}
            LiveVerdict::Undecided { .. } => panic!("no verdict for a small history"),
            LiveVerdict::Broken(unexplained) => {
                assert_eq!(unexplained.operation, id);
                return Some(at);
            }
        }
    }
    None
}

fn is_linearizable(operations: &[Operation]) -> bool {
    match check_operations(operations).verdict {
        Verdict::Linearizable { .. } => true,
        Verdict::NotLinearizable { .. } => false,
        Verdict::Unknown { .. } => panic!("no verdict for a small history"),
    }
}

#[test]
fn live_verdict_matches_offline_on_small_histories() {
    let mut random = Random::new(7);
    let (mut good, mut bad) = (0, 0);
    for round in 0..10_000 {
        let mut operations = RandomHistory::small(&mut random).generate(&mut random);
        if random.gen_bool_percent(50) {
            inject_error(&mut operations, &mut random);
        }
        let events = sorted_events(&operations);
        let distinct = with_distinct_times(&operations, &events);
        let found = first_violation(&distinct, &events, true, round % 2 == 0);
        assert_eq!(found.is_none(), is_linearizable(&distinct), "{distinct:?}");
        if found.is_none() {
            // Treating the initial value as unknown must never make a linearizable history fail.
            assert_eq!(
                first_violation(&distinct, &events, false, true),
                None,
                "{distinct:?}"
            );
            good += 1;
        } else {
            bad += 1;
        }
    }
    assert!(good > 1_500 && bad > 1_500, "{good} good, {bad} bad");
}

#[test]
fn reports_same_operation_as_offline_checker() {
    let mut random = Random::new(99);
    let mut broken = 0;
    while broken < 500 {
        let mut operations = RandomHistory::small(&mut random).generate(&mut random);
        inject_error(&mut operations, &mut random);
        let events = sorted_events(&operations);
        let distinct = with_distinct_times(&operations, &events);
        let Some(at) = first_violation(&distinct, &events, true, true) else {
            continue;
        };
        broken += 1;
        let blocked = super::unplaceable_operation(&check_operations(&distinct))
            .expect("history should not be linearizable");
        assert_eq!(blocked, (events[at].0, true), "{distinct:?}");
    }
}

fn put(value: &str) -> Action {
    Action::Put {
        value: value.as_bytes().to_vec(),
    }
}

fn get(value: Option<&str>) -> Action {
    Action::Get {
        value: value.map(|value| value.as_bytes().to_vec()),
    }
}

#[test]
fn first_read_determines_unknown_initial_value() {
    let mut live = LiveHistory::new(false);
    for (id, value) in [(1, Some("old")), (2, Some("old")), (3, None)] {
        live.invoke(id, b"k", get(None));
        live.complete(id, &get(value));
    }
    let LiveVerdict::Broken(unexplained) = live.verdict() else {
        panic!("expected a violation, got {:?}", live.verdict());
    };
    assert_eq!(
        (unexplained.operation, &unexplained.order[..]),
        (3, &[1, 2][..])
    );
    assert_eq!(live.checked_count(), 3);
}

#[test]
fn abandoned_put_is_retired_once_read() {
    let mut live = LiveHistory::new(true);
    for id in 0..100 {
        let value = id.to_string();
        live.invoke(2 * id, b"k", put(&value));
        live.abandon(2 * id);
        live.invoke(2 * id + 1, b"k", get(None));
        live.complete(2 * id + 1, &get(Some(&value)));
    }
    assert_eq!(live.verdict(), &LiveVerdict::Linearizable);
    live.invoke(1_000, b"k", get(None));
    live.complete(1_000, &get(Some("7")));
    assert!(
        matches!(live.verdict(), LiveVerdict::Broken(_)),
        "7 was already overwritten"
    );
}

#[test]
fn key_over_pending_limit_is_undecided_but_others_are_checked() {
    let mut live = LiveHistory::new(true);
    for id in 0..=MAX_PENDING as u64 {
        live.invoke(id, b"busy", put(&id.to_string()));
    }
    let key = b"busy".to_vec();
    assert_eq!(live.verdict(), &LiveVerdict::Undecided { key });
    live.complete(3, &put("3"));
    live.invoke(100, b"other", get(None));
    live.complete(100, &get(Some("never written")));
    assert!(matches!(live.verdict(), LiveVerdict::Broken(_)));
}

#[test]
fn detects_read_of_canceled_put() {
    let mut live = LiveHistory::new(true);
    live.invoke(1, b"k", put("never"));
    live.invoke(2, b"k", get(None));
    live.complete(2, &get(Some("never")));
    live.cancel(1);
    let LiveVerdict::Broken(unexplained) = live.verdict() else {
        panic!("the canceled put should be reported");
    };
    assert_eq!(unexplained.operation, 1);
}

#[test]
fn live_check_terminates_at_maximum_concurrency() {
    let mut live = LiveHistory::new(true);
    for id in 0..MAX_PENDING as u64 - 1 {
        live.invoke(id, b"k", put(&id.to_string()));
    }
    live.invoke(50, b"k", get(None));
    live.complete(50, &get(Some("never written")));
    assert_ne!(live.verdict(), &LiveVerdict::Linearizable);
}

#[test]
fn key_is_still_checked_after_many_abandoned_puts() {
    let mut live = LiveHistory::new(true);
    for id in 0..300 {
        live.invoke(id, b"k", put(&id.to_string()));
        live.abandon(id);
    }
    let mut ids = 1_000..;
    let mut execute = |action: Action| {
        let id = ids.next().expect("the ID range is unbounded");
        live.invoke(id, b"k", clear_response_fields(&action));
        live.complete(id, &action);
        live.verdict() == &LiveVerdict::Linearizable
    };
    assert!(execute(put("new")) && execute(get(Some("new"))));
    assert!(execute(get(Some("7"))) && execute(get(Some("250"))));
    assert!(!execute(get(Some("7"))), "a put takes effect once");
    assert!(matches!(live.verdict(), LiveVerdict::Broken(_)));
}
