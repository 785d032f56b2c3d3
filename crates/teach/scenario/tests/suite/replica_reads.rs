//! Tests follower reads and stale reads in a whole cluster, with its client and its checks.

use cluster::{Recording, replay::replay_with_registries};
use frames::{
    Frame, OperationState,
    action::{Action, ActionError},
};
use mutants::RULE_REGISTRIES;
use scenario::{Line, Run};
use types::{
    id::StoreId,
    raft::MessageKind,
    replica_read::{Consistency, ServedBy},
    settings::Settings,
    store::{Command, CommandResult, ReadMode, ReplyError},
    verdict::{Cause, HistoryVerdict},
};

/// Runs the lines, which are separated by `, `, and returns the last frame.
pub(crate) fn execute(run: &mut Run, script: &str) -> Frame {
    for text in script.split(", ") {
        let line = Line::try_from(text.to_owned()).expect("invalid line");
        let result = run.execute(&line);
        result.unwrap_or_else(|error| panic!("{text}: {error:?}"));
    }
    run.frame()
}

/// Creates five stores that have applied x = old. S1 is the leader.
fn cluster(read_mode: ReadMode) -> Run {
    let settings = Settings {
        read_mode,
        scheduler: false,
        election_ticks: 1_000,
        client_timeout_ms: 60_000,
        ..Settings::default()
    };
    let mut run = Run::new(settings, RULE_REGISTRIES);
    // With leases, a store does not vote until one election timeout after it starts.
    let wait = if read_mode == ReadMode::Lease { 50 } else { 0 };
    execute(&mut run, &format!("run {wait}.1 s, campaign S1, leads(S1), put x = old, run 2 s"));
    run
}

fn submit(run: &mut Run, command: Command, store: u64) -> OperationState {
    let via = Some(StoreId::new(store));
    let result = run.sim_mut().act(Action::Submit { command, via });
    result.expect("the read should be valid");
    let mut frame = execute(run, "run 2 s");
    frame.operations.pop().expect("no operation").state
}

#[test]
fn costs_count_messages_that_read_waited_for() {
    for (mode, line, expected) in [
        (ReadMode::Log, "get x", Some((ServedBy::Log, 4))),
        (ReadMode::ReadIndex, "get x", Some((ServedBy::ReadIndex, 4))),
        (ReadMode::Lease, "get x", Some((ServedBy::Lease, 0))),
        (ReadMode::Log, "follower-get x via S2", Some((ServedBy::FollowerRead, 6))),
        (ReadMode::Lease, "follower-get x via S2", Some((ServedBy::FollowerRead, 2))),
        (ReadMode::Log, "stale-get x via S2", None),
    ] {
        let frame = execute(&mut cluster(mode), &format!("{line}, get(x) = old"));
        let read = frame.operations.last().expect("no operation").id;
        let cost = frame.costs.iter().find(|cost| cost.operation == read);
        let cost = cost.map(|cost| (cost.served_by, cost.messages));
        assert_eq!(cost, expected, "{mode:?}: {line}");
    }
}

#[test]
fn lost_read_index_request_is_resent() {
    let script = "block S3 -> S1, follower-get x via S3, for 1 s: get(x) = open, unblock, \
        get(x) = old";
    execute(&mut cluster(ReadMode::Log), script);
}

#[test]
fn response_from_before_restart_does_not_confirm_read() {
    let mut run = cluster(ReadMode::Log);
    let mut frame = execute(&mut run, "follower-get x via S3");
    while frame.messages.iter().all(|message| message.kind != MessageKind::ReadIndexResponse) {
        frame = execute(&mut run, "run 1 ms");
    }
    let script = "hold S1 -> S3, crash S3, restart S3, run 1 s, fill S3, put x = new, \
        op(new) = done, block S3 -> S1, follower-get x via S3, run 100 ms, release S1 -> S3, \
        for 1 s: get(x) = open, unblock, clear S3, get(x) = new";
    assert_eq!(execute(&mut run, script).checks.broken, None);
}

#[test]
fn bug_after_stale_read_is_detected_and_replayed() {
    let mut run = cluster(ReadMode::Log);
    let script = "fill S3, put x = new, op(new) = done, stale-get x via S3, get(x) = old";
    let checks = execute(&mut run, script).checks;
    let cause = checks.history.witness().map(|(_, cause)| cause);
    assert_eq!(cause, Some(Some(Cause::StaleRead)));
    assert_eq!((checks.broken, checks.history.verdict), (None, HistoryVerdict::Linearizable));

    let script = "inject follower_read_skips_apply_wait into S3, follower-get x via S3, \
        violated(R14), violated(R16)";
    execute(&mut run, script);

    let recording = run.recording().expect("failed to record");
    let shared = Recording::decode_any(&recording.encode_link()).expect("invalid link");
    let replayed = replay_with_registries(&shared, &RULE_REGISTRIES).expect("replay diverged");
    assert_eq!(replayed.segments.last(), Some(&run.sim_mut().segment_end()));
}

#[test]
fn scan_stays_on_replica_across_regions() {
    let mut run = cluster(ReadMode::Log);
    execute(&mut run, "put a = 1, op(1) = done, split m via S1, regions = 2, run 2 s");
    for consistency in Consistency::ALL {
        let scan = Command::scan("", "", 9).with_consistency(consistency);
        let OperationState::Done { result, .. } = submit(&mut run, scan, 4) else {
            panic!("the {consistency:?} scan failed");
        };
        let pairs = vec![("a".into(), "1".into()), ("x".into(), "old".into())];
        assert_eq!(result, CommandResult::Scan { pairs });
    }
}

#[test]
fn read_from_unavailable_replica_reports_reason() {
    let mut run = cluster(ReadMode::Log);
    let command = Command::get("x").with_consistency(Consistency::Stale);
    run.sim_mut().act(Action::AddStore).expect("failed to add a store");
    execute(&mut run, "crash S2, run 1 s");
    let state = submit(&mut run, command.clone(), 6);
    let OperationState::Failed { error: ReplyError::RegionNotFound { .. }, .. } = state else {
        panic!("{state:?}");
    };
    let store = StoreId::new(2);
    let result = run.sim_mut().act(Action::Submit { command, via: Some(store) });
    assert_eq!(result, Err(ActionError::NotRunning { store }));
    assert!(Line::try_from("stale-get x".to_owned()).is_err());
    assert!(Line::try_from("stale-get x = 1 via S1".to_owned()).is_err());
}
