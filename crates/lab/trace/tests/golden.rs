//! Tests the parser against `golden.jsonl`. `raftkit/golden_test.go` checks that the Go kit writes
//! the same file, which keeps the two in sync.

use trace::json::Object;
use trace::{
    Applied, Call, Completion, Disk, Field, Invocation, Line, Members, Response, ResponseFlaw,
    Saved, ShardEvent, Step, StoreLine, Text, Timed, Unserved,
};

const GOLDEN_TRACE: &str = include_str!("golden.jsonl");

fn parse_line(text: &str) -> Line<'_> {
    Timed::parse(text.as_bytes()).expect(text).line
}

/// Asserts that some line of the golden file matches each pattern.
macro_rules! assert_events {
    ($($pattern:pat $(if $guard:expr)?,)*) => {$(
        let found = GOLDEN_TRACE
            .lines()
            .any(|text| matches!(parse_line(text), $pattern $(if $guard)?));
        assert!(found, "no event matches {}", stringify!($pattern));
    )*};
}

#[test]
fn every_golden_event_is_recognized() {
    for text in GOLDEN_TRACE.lines() {
        assert!(!matches!(parse_line(text), Line::Unknown), "{text}");
    }
}

#[test]
fn key_order_is_ignored() {
    for text in GOLDEN_TRACE.lines() {
        let (object, _) = Object::parse_prefix(text).expect(text);
        let field =
            |(key, value): (_, trace::json::Raw<'_>)| format!("\"{key}\": {}", value.source());
        let mut fields: Vec<_> = object.iter().map(field).collect();
        let parsed = |text: &str| format!("{:?}", Timed::parse(text.as_bytes()));
        for _ in 0..fields.len() {
            fields.rotate_left(1);
            assert_eq!(parsed(&format!("{{{}}}", fields.join(", "))), parsed(text));
        }
    }
}

#[test]
fn parses_server_events() {
    assert_events! {
        Line::Start { server: 0, incarnation: 1, size: 2, .. },
        Line::Kit(names) if names.display_name(Field::Term) == "currentTerm",
        Line::State(line) if (line.term, line.vote, line.leads) == (0, Some(-1), Some(false)),
        Line::State(line) if (line.commit, line.applied) == (Some(1), Some(1)),
        Line::State(line) if line.known_log().is_some_and(|log| log.last == 1)
            && line.log.terms == [(1, 3)],
        Line::State(state) if state.causes.location().is_some_and(|code| code.function == "run"),
        Line::Saved { disk: Disk { term: 3, vote: Some(0), last: Some((1, 3)) }, .. },
        Line::Command { server: 0, index: 1, term: 3, command: Some(r#"say \"hi\""#) },
        Line::Applied { server: 0, incarnation: 1, message: Applied::Command { index: 1, .. } },
        Line::Snapshot { server: 0, index: 1 },
        line @ Line::Crash { server: 0, incarnation: 1, .. } if line.test_location().is_some(),
    }
}

#[test]
fn parses_network_and_client_events() {
    assert_events! {
        Line::Network { setting: "Reliable", is_on: false, .. },
        Line::Link { from: 0, to: 1, is_up: true, .. },
        Line::Request(request) if (request.to, request.call) == (1, "RequestVote")
            && request.fields.term() == Some(3),
        Line::Request(request) if request.fields.entries() == [(1, 3)]
            && request.fields.prev_log_index() == Some(0),
        Line::Progress { rpc: 1, step: Step::Returned(reply) } if reply.has_boolean_field(),
        Line::Progress { rpc: 2, step: Step::Lost },
        Line::Invocation(Invocation {
            client: 1, call: Call::Put, key: b"%22k%22", version: Some(4), ..
        }),
        Line::Completion(Completion { id: 1, text: Text::Absent, error: "OK", .. }),
        Line::Completion(Completion { text: Text::Known { after: Some((1, 41)), rest: b"b" }, .. }),
    }
}

#[test]
fn parses_tinykv_events() {
    assert_events! {
        Line::State(line)
            if line.last.is_none() && line.members == Some(Members { count: 1, known: 2 }),
        Line::Store(StoreLine { saved: Saved::Region { version: 2, keys: ("61", "6d"), .. }, .. }),
        Line::Store(StoreLine { saved: Saved::Region { stores: Some(all), .. }, .. }) if all == [1],
        Line::PeerCreated(StoreLine { saved: Saved::Region { version: 2, .. }, .. }),
        Line::Store(StoreLine { saved: Saved::Applied { index: Some(6), rows: 1, .. }, .. }),
        Line::StoreStatus { store: 1, is_up: false },
        Line::Undeliverable { call: "MsgHeartbeat" },
        Line::Response(Response { flaw: None, ago: 9, .. }),
        Line::Response(Response { flaw: Some(ResponseFlaw::Second), .. }),
        Line::Unserved(Unserved { store: 1, since: 9, times: 1, error: "NotLeader" }),
    }
}

#[test]
fn parses_shard_events() {
    assert_events! {
        Line::Shard(ShardEvent::Config { number: 1, owners }) if owners == [100, 101],
        Line::Shard(ShardEvent::Served { shard: 1, gid: 101, newest: 2, .. }),
    }
    assert!(trace::shard_groups(GOLDEN_TRACE.as_bytes()).eq([101]));
}

#[test]
fn invalid_optional_fields_are_ignored() {
    let text =
        r#"{"us":1,"id":0,"incarnation":1,"term":2,"commit":-1,"last":4,"log":[[-1,1]],"new":{}}"#;
    let Line::State(state) = parse_line(text) else {
        panic!("expected a state event");
    };
    assert_eq!((state.term, state.commit, state.known_log()), (2, None, None));
}

#[test]
fn invalid_lines_are_not_parsed_as_known_events() {
    for text in [r#"{"us":1,"id":0,"incarnation":1,"term":-1}"#, r#"{"us":1,"new":2}"#] {
        assert!(matches!(parse_line(text), Line::Unknown), "{text}");
    }
    let deep = [&br#"{"us":1,"rpc":"#[..], &[b'['; 100_000]].concat();
    let invalid: [&[u8]; 5] = [b"{1 2}", b"{\"us\":1,\"id\"", b"{\"us\":-1}", b"{\"\xff", &deep];
    assert!(invalid.into_iter().all(|text| Timed::parse(text).is_none()));
}

#[test]
fn apply_message_with_custom_type_is_not_an_entry() {
    let is_entry = |fields: &str| {
        let text =
            format!(r#"{{"us":1,"apply":0,"incarnation":1,"is":{{"CommandIndex":7,{fields}}}}}"#);
        let Line::Applied { message, .. } = parse_line(&text) else {
            panic!("expected an apply message");
        };
        matches!(message, Applied::Command { .. })
    };
    assert!(!is_entry(r#""Type":2,"Command":1"#));
    assert!(is_entry(r#""CommandValid":true,"Command":null"#));
}
