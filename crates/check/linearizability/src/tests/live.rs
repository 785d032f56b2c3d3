//! Tests that the incremental checker agrees with the offline checker.

use super::check_operations;
use super::random::{Random, RandomHistory, inject_error};
use crate::live::{MAX_ABANDONED_BYTES, WRITE_OVERHEAD_BYTES};
use crate::{Action, LiveHistory, LiveVerdict, Operation, Verdict};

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

pub(super) fn clear_response_fields(action: &Action) -> Action {
    match action.clone() {
        Action::Get { .. } => Action::Get { value: None },
        Action::CompareAndSet { expected, value, .. } => {
            Action::CompareAndSet { expected, value, ok: true }
        }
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
    feed(&mut LiveHistory::new(is_fresh), operations, events, abandons)
}

/// Passes the events to `live`, and returns the index of the first that cannot be linearized.
fn feed(
    live: &mut LiveHistory,
    operations: &[Operation],
    events: &[Event],
    abandons: bool,
) -> Option<usize> {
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
            assert_eq!(first_violation(&distinct, &events, false, true), None, "{distinct:?}");
            good += 1;
        } else {
            bad += 1;
        }
    }
    assert!(good > 1_500 && bad > 1_500, "{good} good, {bad} bad");
}

/// Longer histories exercise pruning and the merging of configurations.
#[test]
fn live_verdict_matches_offline_on_long_histories() {
    let mut random = Random::new(11);
    let (mut bad, mut missed) = (0, 0);
    for round in 0..2_000 {
        let shape = RandomHistory {
            operations: 60,
            clients: [2, 4, 16][round % 3],
            keys: 1,
            values: [4, 30, 1_000_000][round % 3],
            lost: [0, 3][random.gen_below(2)],
            max_pause: 2,
            others: [0, 3, 10][random.gen_below(3)],
        };
        let mut operations = shape.generate(&mut random);
        let events = sorted_events(&operations);
        // Breaking ties between timestamps can make even this history non-linearizable.
        let original = with_distinct_times(&operations, &events);
        if is_linearizable(&original) {
            let found = first_violation(&original, &events, false, true);
            assert_eq!(found, None, "round {round}");
        }
        // Make one get return the value of a nearby get.
        let is_get = |at: &usize| matches!(operations[*at].action, Action::Get { .. });
        let gets: Vec<usize> = (0..operations.len()).filter(is_get).collect();
        let victim = random.gen_below(gets.len());
        let source = victim.saturating_sub(1 + random.gen_below(6));
        operations[gets[victim]].action = operations[gets[source]].action.clone();
        let distinct = with_distinct_times(&operations, &events);
        let mut live = LiveHistory::new(true);
        let found = feed(&mut live, &distinct, &events, round % 2 == 0);
        if found.is_none() != is_linearizable(&distinct) {
            // The only excuse is a response that had too many explanations.
            let returned = events.iter().filter(|(_, returns)| *returns).count() as u64;
            assert!(found.is_none() && live.checked_count() < returned, "round {round}");
            missed += 1;
        }
        bad += usize::from(found.is_some());
    }
    assert!(bad > 300 && missed < 10, "{bad} found, {missed} missed");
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
    Action::Put { value: value.as_bytes().to_vec() }
}

fn get(value: Option<&str>) -> Action {
    Action::Get { value: value.map(|value| value.as_bytes().to_vec()) }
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
    assert_eq!((unexplained.operation, &unexplained.order[..]), (3, &[1, 2][..]));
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
    assert!(matches!(live.verdict(), LiveVerdict::Broken(_)), "7 was already overwritten");
}

#[test]
fn read_of_evicted_put_is_undecided() {
    let mut live = LiveHistory::new(true);
    let limit = MAX_ABANDONED_BYTES / WRITE_OVERHEAD_BYTES;
    for id in 0..2 * limit as u64 {
        live.invoke(id, b"busy", put(&id.to_string()));
        live.abandon(id);
    }
    assert!(live.size() <= limit);
    live.invoke(100_000, b"busy", get(None));
    live.complete(100_000, &get(Some("0")));
    let key = b"busy".to_vec();
    assert_eq!(live.verdict(), &LiveVerdict::Undecided { key });
    live.invoke(100_001, b"other", get(None));
    live.complete(100_001, &get(Some("never written")));
    assert!(matches!(live.verdict(), LiveVerdict::Broken(_)));
}

#[test]
fn abandoned_gets_use_no_memory() {
    let mut live = LiveHistory::new(true);
    for id in 0..100 {
        live.invoke(id, b"k", get(None));
        live.abandon(id);
    }
    assert_eq!(live.size(), 1);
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
fn search_gives_up_on_many_identical_appends() {
    let mut live = LiveHistory::new(true);
    for id in 0..30 {
        let value = b"x".to_vec();
        live.invoke(id, b"k", Action::Append { value });
    }
    live.invoke(50, b"k", get(None));
    live.complete(50, &get(Some(&"x".repeat(31))));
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
