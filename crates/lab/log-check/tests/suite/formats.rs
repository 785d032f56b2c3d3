//! Tests for the etcd, TiKV and TinyKV log formats, and for the example log.

use log_check::{Grade, LogCheck, MAX_FILES, Verdict};

use super::support::{check_log_bytes, check_log_text, dedent, en, find_violation};

/// A synthetic log of three etcd servers, one of which votes twice.
fn etcd_log_with_double_vote() -> String {
    let vote = |candidate: &str, index: u32| {
        format!(
            "9b2e00000000000d [logterm: 3, index: 90, vote: 0] cast MsgVote for {candidate} \
             [logterm: 3, index: {index}] at term 4"
        )
    };
    let messages = [
        "8a1f00000000000c became candidate at term 4".to_owned(),
        vote("8a1f00000000000c", 91),
        "8a1f00000000000c became leader at term 4".to_owned(),
        vote("7c3d00000000000e", 90),
    ];
    let line = |message| format!("{{\"level\":\"info\",\"ts\":1.1,\"msg\":\"{message}\"}}\n");
    messages.map(line).concat()
}

#[test]
fn detects_vote_violations_in_etcd_log() {
    assert_eq!(find_violation(&etcd_log_with_double_vote()), Some(("R9", vec![2, 4])));
    assert_eq!(
        check_log_text(&etcd_log_with_double_vote()).verdict,
        Verdict::Violation(Grade::Definite)
    );
    // A restart between the two votes is not a violation, because the first vote may never have
    // been persisted.
    let restart = etcd_log_with_double_vote()
        .replace("8a1f00000000000c became leader", "newRaft 9b2e00000000000d [");
    assert_eq!(find_violation(&restart), None);
    let older = etcd_log_with_double_vote().replace("index: 91", "index: 89");
    assert_eq!(find_violation(&older), Some(("R4", vec![2])));
}

#[test]
fn recreated_cluster_is_not_a_violation() {
    let run = |leader: &str| {
        dedent(&format!(
            "raft: newRaft 8a1f00000000000c [peers: [], term: 0, commit: 0, lastindex: 0]
             raft: newRaft 9b2e00000000000d [peers: [], term: 0, commit: 0, lastindex: 0]
             raft: 8a1f00000000000c became follower at term 1
             raft: 9b2e00000000000d became follower at term 1
             raft: {leader} became leader at term 2"
        ))
    };
    let both = run("8a1f00000000000c") + &run("9b2e00000000000d");
    let report = check_log_text(&both);
    assert_eq!((report.verdict, report.proof), (Verdict::NoData, None));
}

#[test]
fn tikv_and_tinykv_regions_are_checked_separately() {
    let tikv = |peer: u32, region: u32| {
        format!(
            "[2024/05/01 10:00:02.100 +00:00] [INFO] [raft.rs:1] [\"became leader at term 7\"] \
             [term=7] [raft_id={peer}] [region_id={region}]\n"
        )
    };
    let tinykv = |peer: u32, region: u32| {
        format!("2024/05/01 peer.go:9: [info] [region {region}] {peer} became leader at term 7\n")
    };
    let formats: [&dyn Fn(u32, u32) -> String; 2] = [&tikv, &tinykv];
    for line in formats {
        let clean = check_log_text(&(line(12, 10) + &line(22, 20)));
        assert_eq!((clean.verdict, clean.proof), (Verdict::Clean, None));
        assert_eq!(
            en(&clean.headline),
            "No violations found. Checked: 2 servers, 2 terms, 2 lines from etcd or TiKV"
        );
        let one = line(12, 10) + &line(13, 10);
        assert_eq!(find_violation(&one), Some(("R1", vec![1, 2])));
    }
}

#[test]
fn checks_etcd_state_trace_events() {
    let event = |name: &str, node: u32, vote: u32, role: &str, last: u32| {
        format!(
            "{{\"event\":{{\"name\":\"{name}\",\"nid\":\"{node}\",\
             \"state\":{{\"term\":2,\"vote\":\"{vote}\",\
             \"commit\":1}},\"role\":\"{role}\",\"log\":{last},\"conf\":[[\"1\",\"2\"],[]]}}}}\n"
        )
    };
    let won = event("BecomeLeader", 1, 1, "StateLeader", 5);
    let voted = event("SendRequestVoteResponse", 2, 1, "StateFollower", 3);
    let clean = won.clone() + &voted + &event("Commit", 1, 1, "StateLeader", 6);
    assert_eq!(check_log_text(&clean).verdict, Verdict::Clean);
    let cut = clean + &event("Commit", 1, 1, "StateLeader", 4);
    assert_eq!(find_violation(&cut), Some(("R2", vec![3, 4])));
    let other = won + &voted + &event("BecomeLeader", 2, 2, "StateLeader", 5);
    assert_eq!(find_violation(&other).expect("expected a violation").0, "R9");
}

#[test]
fn example_log_shows_double_vote() {
    let log = include_str!("../../data/example.log");
    let report = check_log_text(log);
    let proof = report.proof.expect("expected a violation");
    assert_eq!(en(&proof.what), "S3 votes twice in term 1: for S3, then for S4");
    assert!(!proof.demos.is_empty());
    assert_eq!(report.verdict, Verdict::Violation(Grade::Definite));
    let reason = report.reason.expect("expected a failure reason");
    assert_eq!(reason, "test.go:152: term 1 has 2 (>1) leaders");
}

#[test]
fn corrupt_input_does_not_panic() {
    let whole = etcd_log_with_double_vote() + include_str!("../../data/example.log");
    // Dropping bytes merges lines and truncates multibyte characters.
    for step in [7, 13, 29, 61] {
        let parts = whole.as_bytes().chunks(step);
        let damaged: Vec<u8> = parts.flat_map(|part| &part[1..]).copied().collect();
        let report = check_log_bytes(&damaged);
        assert!(!en(&report.headline).is_empty());
    }
}

#[test]
fn reports_files_over_limit_as_skipped() {
    let facts = |count: usize| {
        let mut check = LogCheck::new();
        for nth in 0..count {
            check.start_file(&format!("{nth}.log"));
        }
        let facts = check.report(&mut |_| Vec::new()).facts;
        facts.iter().map(en).collect::<Vec<_>>().join(" · ")
    };
    assert!(!facts(MAX_FILES).contains("not read"));
    let one = facts(MAX_FILES + 1);
    assert!(one.contains("1 file was not read: the limit is 16"), "{one}");
}
