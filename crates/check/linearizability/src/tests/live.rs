//! Tests that the incremental checker agrees with the offline checker.

use super::check_operations;
use super::random::{Random, RandomHistory, plant};
use crate::{Action, LiveHistory, LiveVerdict, OPEN_MAX, Operation, Verdict};

/// An operation's position, and whether the event is its return (`true`) or invocation (`false`).
type Event = (usize, bool);

/// Returns the events in time order, with returns first on ties.
fn events(operations: &[Operation]) -> Vec<Event> {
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
fn apart(operations: &[Operation], events: &[Event]) -> Vec<Operation> {
    let mut apart = operations.to_vec();
    for (client, operation) in (0..).zip(&mut apart) {
        operation.client = client;
    }
    for (at, (number, returns)) in (0..).zip(events) {
        if *returns {
            apart[*number].returned = Some(at);
        } else {
            apart[*number].invoked = at;
        }
    }
    apart
}

fn asked(action: &Action) -> Action {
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
fn first_broken(
    operations: &[Operation],
    events: &[Event],
    is_fresh: bool,
    gives_up: bool,
) -> Option<usize> {
    let mut live = LiveHistory::new(is_fresh);
    for (at, (number, returns)) in events.iter().enumerate() {
        let (name, operation) = (*number as u64, &operations[*number]);
        if *returns {
            live.answer(name, &operation.action);
        } else {
            live.invoke(name, &operation.key, asked(&operation.action));
            // A put's response is still checked after its client has given up.
            let is_late = name % 2 == 0 && matches!(operation.action, Action::Put { .. });
            if gives_up && (operation.returned.is_none() || is_late) {
                live.give_up(name);
            }
        }
        match live.verdict() {
            LiveVerdict::Linearizable => {}
            LiveVerdict::Undecided { .. } => panic!("few operations are decided"),
            LiveVerdict::Broken(unexplained) => {
                assert_eq!(unexplained.operation, name);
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
        Verdict::Unknown { .. } => panic!("a small history is decided"),
    }
}

#[test]
fn matches_offline_verdict_on_small_histories() {
    let mut random = Random::new(7);
    let (mut good, mut bad) = (0, 0);
    for round in 0..10_000 {
        let mut operations = RandomHistory::small(&mut random).tell(&mut random);
        if random.percent(50) {
            plant(&mut operations, &mut random);
        }
        let events = events(&operations);
        let apart = apart(&operations, &events);
        let found = first_broken(&apart, &events, true, round % 2 == 0);
        assert_eq!(found.is_none(), is_linearizable(&apart), "{apart:?}");
        if found.is_none() {
            // An unknown initial value can only allow more responses.
            assert_eq!(
                first_broken(&apart, &events, false, true),
                None,
                "{apart:?}"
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
        let mut operations = RandomHistory::small(&mut random).tell(&mut random);
        plant(&mut operations, &mut random);
        let events = events(&operations);
        let apart = apart(&operations, &events);
        let Some(at) = first_broken(&apart, &events, true, true) else {
            continue;
        };
        broken += 1;
        let blocked = super::blocked(&check_operations(&apart)).expect("it is broken");
        assert_eq!(blocked, (events[at].0, true), "{apart:?}");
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
fn first_read_fixes_unknown_initial_value() {
    let mut live = LiveHistory::new(false);
    for (name, value) in [(1, Some("old")), (2, Some("old")), (3, None)] {
        live.invoke(name, b"k", get(None));
        live.answer(name, &get(value));
    }
    let LiveVerdict::Broken(unexplained) = live.verdict() else {
        panic!("nobody deleted it: {:?}", live.verdict());
    };
    assert_eq!(
        (unexplained.operation, &unexplained.order[..]),
        (3, &[1, 2][..])
    );
    assert_eq!(live.judged(), 3);
}

#[test]
fn abandoned_put_is_retired_once_read() {
    let mut live = LiveHistory::new(true);
    for name in 0..100 {
        let value = name.to_string();
        live.invoke(2 * name, b"k", put(&value));
        live.give_up(2 * name);
        live.invoke(2 * name + 1, b"k", get(None));
        live.answer(2 * name + 1, &get(Some(&value)));
    }
    assert_eq!(live.verdict(), &LiveVerdict::Linearizable);
    live.invoke(1_000, b"k", get(None));
    live.answer(1_000, &get(Some("7")));
    assert!(
        matches!(live.verdict(), LiveVerdict::Broken(_)),
        "7 is over"
    );
}

#[test]
fn overloaded_key_is_undecided_but_others_are_checked() {
    let mut live = LiveHistory::new(true);
    for name in 0..=OPEN_MAX as u64 {
        live.invoke(name, b"busy", put(&name.to_string()));
    }
    let key = b"busy".to_vec();
    assert_eq!(live.verdict(), &LiveVerdict::Undecided { key });
    live.answer(3, &put("3"));
    live.invoke(100, b"other", get(None));
    live.answer(100, &get(Some("never written")));
    assert!(matches!(live.verdict(), LiveVerdict::Broken(_)));
}

#[test]
fn detects_read_of_canceled_put() {
    let mut live = LiveHistory::new(true);
    live.invoke(1, b"k", put("never"));
    live.invoke(2, b"k", get(None));
    live.answer(2, &get(Some("never")));
    live.cancel(1);
    let LiveVerdict::Broken(unexplained) = live.verdict() else {
        panic!("it had an effect");
    };
    assert_eq!(unexplained.operation, 1);
}

#[test]
fn terminates_with_maximum_concurrency() {
    let mut live = LiveHistory::new(true);
    for name in 0..OPEN_MAX as u64 - 1 {
        live.invoke(name, b"k", put(&name.to_string()));
    }
    live.invoke(50, b"k", get(None));
    live.answer(50, &get(Some("nobody wrote this")));
    assert_ne!(live.verdict(), &LiveVerdict::Linearizable);
}

#[test]
fn many_abandoned_puts_keep_key_decidable() {
    let mut live = LiveHistory::new(true);
    for name in 0..300 {
        live.invoke(name, b"k", put(&name.to_string()));
        live.give_up(name);
    }
    let mut names = 1_000..;
    let mut carry_out = |action: Action| {
        let name = names.next().expect("there is no end");
        live.invoke(name, b"k", asked(&action));
        live.answer(name, &action);
        live.verdict() == &LiveVerdict::Linearizable
    };
    assert!(carry_out(put("new")) && carry_out(get(Some("new"))));
    assert!(carry_out(get(Some("7"))) && carry_out(get(Some("250"))));
    assert!(!carry_out(get(Some("7"))), "a put takes effect once");
    assert!(matches!(live.verdict(), LiveVerdict::Broken(_)));
}
