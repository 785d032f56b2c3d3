//! What students paste and type, and what they are told.

use std::sync::LazyLock;

use proptest::prelude::*;
use symptoms::{Found, Lang, Library};

fn library() -> &'static Library {
    static LIBRARY: LazyLock<Library> =
        LazyLock::new(|| Library::read().unwrap_or_else(|error| panic!("{error}")));
    &LIBRARY
}

fn first(library: &Library, text: &str) -> String {
    let found = library.search(text, Lang::En);
    found
        .first()
        .map(|found| found.id.clone())
        .unwrap_or_default()
}

fn causes(found: &Found) -> Vec<String> {
    found.causes.iter().map(|cause| cause.id.clone()).collect()
}

#[test]
fn the_data_files_are_complete_in_both_languages() {
    let complaints = library().complaints();
    let lines: Vec<String> = complaints.iter().map(ToString::to_string).collect();
    assert!(lines.is_empty(), "{}", lines.join("\n"));
}

#[test]
fn every_example_leads_to_its_symptom_first() {
    let library = library();
    let mut wrong = Vec::new();
    for (example, symptom) in library.examples() {
        let found = first(library, example);
        if found != symptom {
            wrong.push(format!("{example}: {found} instead of {symptom}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The ten problems with which the finder began: what is typed or pasted, and the cause that must
/// come first.
const TEN: [(&str, &str); 10] = [
    (
        "panic: find no region for 3020303030303030303030",
        "split-leaves-hole",
    ),
    ("request timeout", "result-not-told"),
    ("a snapshot that never arrives", "snapshot-data-missing"),
    ("lastIndex 9 < appliedIndex 26", "snapshot-keeps-log"),
    ("logs were not trimmed", "compaction-not-done"),
    ("removed peer comes back", "created-again"),
    ("two members, and the leader is to go", "last-two"),
    ("heartbeats that carry a commit", "heartbeat-carries-commit"),
    ("an append applied twice", "duplicate-checked-early"),
    ("pendingConfIndex", "change-refused-forever"),
];

#[test]
fn the_ten_problems_lead_to_their_cause() {
    let library = library();
    for (text, cause) in TEN {
        let found = library.search(text, Lang::Zh);
        assert_eq!(found[0].causes[0].id, cause, "{text}");
    }
}

#[test]
fn numbers_in_the_line_choose_the_cause() {
    for (text, cause, is_proven) in [
        (
            "lastIndex 0 < appliedIndex 8",
            "written-after-destroy",
            true,
        ),
        ("lastIndex 5 < appliedIndex 8", "last-index-not-saved", true),
        // Other mistakes lead to such a number, too.
        ("lastIndex 9 < appliedIndex 26", "snapshot-keeps-log", false),
        (
            "logs were not trimmed (547 - 90 > 2*100)",
            "truncated-falls-back",
            false,
        ),
    ] {
        let found = library().search(text, Lang::En);
        let first = &found[0].causes[0];
        assert_eq!(
            (first.id.as_str(), first.fits),
            (cause, is_proven),
            "{text}"
        );
    }
}

#[test]
fn the_name_of_the_failing_test_chooses_the_cause() {
    let library = library();
    let output = |test: &str| {
        format!(
            "=== RUN   TestBasic2B\n--- PASS: TestBasic2B (12.01s)\n=== RUN   {test}\n\
             2024/03/01 10:11:12.345 peer.go:12: [info] [region 1] 2 became leader\n\
             panic: request timeout\n\ngoroutine 7 [running]:\n"
        )
    };
    for (test, cause) in [
        ("TestPersistOneClient2B", "result-not-told"),
        ("TestConfChangeRemoveLeader3B", "last-two"),
        ("TestTransferLeader3B", "transfer-never-ends"),
        ("TestOneSplit3B", "lost-proposal-not-told"),
    ] {
        let found = library.search(&output(test), Lang::En);
        let first = &found[0].causes[0];
        // Other causes make the same test fail, so its name proves nothing.
        assert_eq!((first.id.as_str(), first.fits), (cause, false), "{test}");
    }
}

#[test]
fn the_name_of_a_test_alone_leads_to_its_typical_causes() {
    assert_eq!(first(library(), "TestSnapshotInstallUnreliable3D"), "test");
    for text in ["TestFigure8Unreliable3C", "Figure8Unreliable2C"] {
        let found = library().search(text, Lang::En);
        let causes: Vec<&str> = found[0].causes.iter().map(|one| one.id.as_str()).collect();
        assert_eq!(
            causes[..2],
            ["next-one-by-one", "old-term-counted"],
            "{text}"
        );
        assert!(found[0].meaning.contains(text), "{}", found[0].meaning);
    }
    assert!(library().search("TestLogin", Lang::En).is_empty());
}

#[test]
fn the_part_of_the_course_orders_the_causes_but_is_no_evidence() {
    let library = library();
    let timeout = "panic: request timeout (in TestOneSplit3B)";
    let no_region = "panic: find no region for 30203030303030303030";
    for (text, cause) in [
        (timeout.to_owned(), "lost-proposal-not-told"),
        (format!("TinyKV 3B\n{no_region}"), "split-leaves-hole"),
        (format!("{no_region} (project2b)"), "members-not-from-disk"),
        ("request timeout 3B".to_owned(), "last-two"),
    ] {
        let found = library.search(&text, Lang::En);
        let causes = &found[0].causes;
        assert_eq!(causes[0].id, cause, "{text}");
        assert!(causes.iter().all(|cause| !cause.fits), "{text}");
    }
}

#[test]
fn at_most_five_causes_are_shown_together() {
    let found = library().search("panic: request timeout", Lang::En);
    let counts: Vec<usize> = found.iter().map(|found| found.causes.len()).collect();
    assert_eq!(counts, [5, 5]);
    assert_eq!(found[0].id, found[1].id);
    assert_ne!(found[0].meaning, found[1].meaning);
}

#[test]
fn the_course_decides_between_lines_that_two_courses_print() {
    let library = library();
    let line = "logs were not trimmed (800 > 4*200)";
    assert_eq!(first(library, line), "logs-not-trimmed-mit");
    for text in [format!("TinyKV 2C: {line}"), format!("{line}\nin TinyKV")] {
        let found = library.search(&text, Lang::En);
        assert_eq!(found[0].id, "logs-not-trimmed-tinykv", "{text}");
        assert!(found[0].meaning.contains("CompactLog"));
        assert!(!found[0].meaning.contains('{'));
    }
}

#[test]
fn the_difference_of_two_values_chooses_the_cause() {
    let library = library();
    for (got, cause) in [
        ("x 3 0 yx 3 1 yx 3 1 y", "duplicate-checked-early"),
        ("x 3 0 y", "read-without-log"),
        ("x 3 1 y", "answer-by-index"),
    ] {
        let text = format!("get wrong value, key 3, want x 3 0 yx 3 1 y, got {got}");
        let found = library.search(&text, Lang::En);
        let first = &found[0].causes[0];
        assert_eq!((first.id.as_str(), first.fits), (cause, false), "{got}");
    }
}

#[test]
fn a_whole_output_with_colours_and_times_is_understood() {
    let output = "\u{1b}[32m2024/03/01 10:11:12.345 server.go:99: [info] start store\u{1b}[0m\r\n\
         [region 1] 2 handle raft message error raft: cannot step as peer not found\r\n\
         2024/03/01 10:11:13.001 [error] handle raft message failed storeID 2, tombstone peer \
         [epoch: conf_ver:1 version:1 ] received an invalid message MsgAppend, ignore it\r\n\
         \u{1b}[31mpanic:\u{1b}[0m  find no  region for 6b313030\r\n\
         goroutine 1 [running]:\r\n\tmain.go:12 +0x1d\r\n";
    let found = library().search(output, Lang::En);
    assert_eq!(found[0].id, "no-region");
    assert!(found[0].meaning.contains("k100"), "{}", found[0].meaning);
    let line: String = found[0]
        .line
        .iter()
        .map(|piece| piece.text.as_str())
        .collect();
    assert_eq!(line, "panic: find no region for 6b313030");
    assert!(found.iter().any(|found| found.id == "tombstone"));
}

/// What desperate students write, and the symptom that it is. One of its causes must be among the
/// first three: the one after the slash, if there is one.
const SAID: [(&str, &str); 84] = [
    (
        "my follower is behind and the leader sends a snapshot but the follower never gets it",
        "snapshot-never-arrives",
    ),
    (
        "the same append is applied two times, value is x 1 2 2 y",
        "element-twice",
    ),
    (
        "entries disappear from the log after a new leader is elected",
        "lost-after-election",
    ),
    (
        "TinyKV 3B\nMy region has two members and I remove the leader.\nThen nothing works",
        "two-members",
    ),
    (
        "I don't understand why the vote is refused although my log is up to date",
        "no-leader/equal-log-loses",
    ),
    ("测试跑太久了超过 120 秒", "took-too-long"),
    ("一个客户端收到了别人的响应", "response-type"),
    (
        "My snapshot never arrives: the new peer stays empty for ever.",
        "snapshot-never-arrives/snapshot-data-missing",
    ),
    (
        "My region has two members, and the leader is to be removed; then nothing works any more",
        "two-members",
    ),
    (
        "my leader keeps changing, elections never stop",
        "leader-changes",
    ),
    (
        "A peer that I have removed comes back",
        "removed-peer-returns/created-again",
    ),
    ("what is pendingConfIndex for", "pending-change"),
    (
        "my second conf change is ignored",
        "pending-change/change-still-pending",
    ),
    (
        "My heartbeats carry the commit index and followers commit wrong entries",
        "heartbeat-commit/heartbeat-carries-commit",
    ),
    (
        "please help, after i restart the server all my data is gone",
        "lost-after-restart",
    ),
    (
        "why do all my nodes think they are the leader??",
        "everybody-leads",
    ),
    (
        "the election timeout fires again and again but nobody becomes leader",
        "terms-climb",
    ),
    (
        "after the network was partitioned my client gets an old value",
        "stale-read",
    ),
    (
        "I add a node but the store never creates the peer",
        "new-peer-missing",
    ),
    (
        "my test passes when I run it alone but not together with the others",
        "fails-together",
    ),
    (
        "the leader sends the same snapshot to the follower over and over",
        "snapshots-repeated",
    ),
    (
        "follower is always one log entry behind the leader until the next write",
        "one-behind",
    ),
    ("everything hangs, no output, cpu at zero", "deadlock"),
    (
        "the program eats all my memory and gets slower every second",
        "slower-and-slower",
    ),
    ("fails maybe once in 20 runs, i don't know why", "flaky"),
    (
        "after transferring the leader, all puts time out",
        "no-writes-after-transfer",
    ),
    (
        "the log is never compacted and just grows",
        "logs-not-trimmed-tinykv",
    ),
    ("my append was executed two times", "element-twice"),
    (
        "there are two leaders in the same term, how is that possible",
        "two-leaders",
    ),
    (
        "the region was split, but the scheduler can't find the new region",
        "no-region",
    ),
    (
        "my region never splits although it is far too big",
        "region-not-split",
    ),
    (
        "index out of range when a follower handles an append",
        "index-too-large",
    ),
    (
        "can i commit entries of an older term by counting copies",
        "commit-index-off",
    ),
    (
        "my follower's log is different from the leader's log",
        "log-diff",
    ),
    (
        "the node that i removed keeps starting elections",
        "removed-peer-returns/removed-peer-campaigns",
    ),
    (
        "my deleted key is there again after a snapshot",
        "value-not-gone",
    ),
    (
        "why does my leader step down all the time?",
        "leader-changes",
    ),
    (
        "after restarting one store it panics because lastIndex is smaller than appliedIndex",
        "last-below-applied",
    ),
    (
        "The test TestConfChangeRemoveLeader3B times out sometimes",
        "request-timeout/last-two",
    ),
    (
        "I removed node 3 but the scheduler still lists it",
        "peer-not-removed",
    ),
    (
        "I added a peer but it does not show up in the scheduler",
        "peer-not-added",
    ),
    (
        "some of my writes are lost when the leader crashes",
        "lost-after-election",
    ),
    ("raft deadlocks when I call Snapshot", "deadlock"),
    (
        "porcupine says my history isn't linearizable",
        "not-linearizable",
    ),
    (
        "my store stops with meta corruption when i remove a peer",
        "meta-corruption",
    ),
    (
        "How do I handle \"snapshot is temporarily unavailable\"?",
        "snapshot-unavailable",
    ),
    (
        "cannot remove the last but one peer because it is the leader",
        "two-members",
    ),
    (
        "my kv server executes a put twice when the reply is lost",
        "element-twice",
    ),
    (
        "does a follower have to reset its timer when it gets a vote request",
        "no-leader/timer-reset-by-all",
    ),
    (
        "Why does proposing a conf change return ErrProposalDropped?",
        "pending-change",
    ),
    (
        "we only have 2 replicas left and can't get rid of the leader",
        "two-members",
    ),
    (
        "raft log keeps growing although I call CompactLog",
        "logs-not-trimmed-tinykv",
    ),
    (
        "transferring leadership never finishes",
        "no-writes-after-transfer",
    ),
    (
        "why does the scheduler panic with unmatched conf version",
        "epoch-jumps",
    ),
    (
        "我的快照一直收不到，新节点永远是空的",
        "snapshot-never-arrives",
    ),
    (
        "region 只剩两个副本，移除 leader 之后就卡住了",
        "two-members",
    ),
    ("为什么我的 leader 一直在变，选举停不下来", "leader-changes"),
    (
        "明明删掉了这个 peer，过一会儿它又冒出来了",
        "removed-peer-returns/created-again",
    ),
    ("请问 pendingConfIndex 到底有什么用", "pending-change"),
    (
        "第二次成员变更怎么没有反应",
        "pending-change/change-still-pending",
    ),
    (
        "心跳里带了 commit，结果 follower 提交了错误的日志",
        "heartbeat-commit",
    ),
    ("重启以后数据全没了，求助", "lost-after-restart"),
    ("每个节点都觉得自己是 leader", "everybody-leads"),
    ("选不出主，任期一直往上涨", "terms-climb/votes-not-sent"),
    ("单独跑没问题，整个一起跑就挂", "fails-together"),
    ("程序卡死不动了", "deadlock"),
    ("为什么日志一直没有清理", "logs-not-trimmed-mit"),
    ("同一个 append 被执行了两遍", "element-twice"),
    ("客户端读到的是旧数据", "stale-read"),
    ("加了新节点但是一直没有创建出来", "new-peer-missing"),
    ("region 分裂了，然后就找不到新的 region", "no-region"),
    ("跑二十次会失败一次，偶尔才出现", "flaky"),
    (
        "转移 leader 以后所有写请求都超时",
        "no-writes-after-transfer",
    ),
    ("同一个任期里出现了两个 leader", "two-leaders"),
    ("领导者重复发送快照", "snapshots-repeated"),
    ("磁盘满了怎么办", "disk-full"),
    (
        "TestPersistConcurrent2B is flaky",
        "flaky/entries-not-saved",
    ),
    (
        "two nodes, terms keep increasing and there is no leader",
        "terms-climb/last-two",
    ),
    (
        "删除节点以后它还在投票",
        "removed-peer-returns/removed-peer-campaigns",
    ),
    ("为什么测试有时候能过有时候过不了", "flaky"),
    ("两个节点，删掉 leader 后剩下的那个选不出来", "two-members"),
    ("请求一直超时", "request-timeout"),
    ("成员变更一直被拒绝怎么办", "pending-change"),
    ("两个节点的时候删 leader 会死锁", "two-members"),
];

#[test]
fn whole_sentences_in_both_languages_are_understood() {
    let library = library();
    let mut wrong = Vec::new();
    for (text, expected) in SAID {
        let (symptom, cause) = expected.split_once('/').unwrap_or((expected, ""));
        let example = library.examples().find(|(_, of)| *of == symptom);
        let known = library.search(example.map_or("", |(text, _)| text), Lang::En);
        let known = known.iter().filter(|found| found.id == symptom);
        let known: Vec<String> = known.flat_map(causes).collect();
        assert!(!known.is_empty(), "{symptom}");
        let found = library.search(text, Lang::En);
        let shown: Vec<String> = found.iter().flat_map(causes).take(3).collect();
        let fits = |one: &String| one == cause || (cause.is_empty() && known.contains(one));
        if !shown.iter().any(fits) {
            wrong.push(format!("{text}: {shown:?} instead of {expected}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn small_slips_are_forgiven() {
    let library = library();
    for (text, symptom) in [
        ("reqest timeout", "request-timeout"),
        ("pendingconfindex", "pending-change"),
        ("my snapsot never arrives", "snapshot-never-arrives"),
    ] {
        assert_eq!(first(library, text), symptom, "{text}");
    }
}

#[test]
fn ordinary_output_of_others_finds_nothing() {
    let library = library();
    for text in [
        "",
        "  \n\n ",
        "ok  \tgithub.com/pingcap-incubator/tinykv/raft\t0.531s",
        "PASS\nok  \texample.com/shop/cart\t0.102s",
        "=== RUN   TestLogin\n--- FAIL: TestLogin (0.00s)\n    login_test.go:12: got 401, want 200",
        "error[E0382]: borrow of moved value: `x`\n --> src/main.rs:4:20",
        "Traceback (most recent call last):\n  File \"a.py\", line 1\nKeyError: 'name'",
        "npm ERR! code ELIFECYCLE",
        "connection refused",
        "hello world",
        "GET /index.html HTTP/1.1 200 OK",
        "Test (2A): initial election ...\n  ... Passed --   3.0  3   58   16604    0",
        "2024/03/01 10:11:12.345 raft.go:99: [info] 1 became leader at term 6",
        "你好，今天天气怎么样",
        "我今天晚上吃什么",
        "how to center a div in css",
        "git push rejected non-fast-forward",
        "TypeError: undefined is not a function",
        "panic: runtime error: integer divide by zero",
        "cannot find package \"github.com/foo/bar\"",
    ] {
        let found = library.search(text, Lang::En);
        let ids: Vec<&str> = found.iter().map(|found| found.id.as_str()).collect();
        assert!(ids.is_empty(), "{text}: {ids:?}");
    }
}

#[test]
fn megabytes_of_near_misses_take_one_pass() {
    let library = library();
    for line in [
        "msgs = ",
        "key lastIndex 1 < ",
        "probability of conflicts = 9",
        "Test",
        "{n}[",
    ] {
        for end in ["", "\n"] {
            let text = format!("{line}{end}").repeat(3_000_000 / line.len());
            assert!(library.search(&text, Lang::En).len() <= 6, "{line}");
        }
    }
    let text = format!("{}\npanic: request timeout", "1".repeat(3_000_000));
    assert_eq!(first(library, &text), "request-timeout");
}

#[test]
fn a_line_without_its_key_is_found_among_other_lines() {
    let found = library().search("panic: find no region for\nhsA", Lang::En);
    assert_eq!(found[0].id, "no-region");
    assert!(
        found[0].meaning.ends_with("holds the key."),
        "{}",
        found[0].meaning
    );
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 200,
        failure_persistence: None,
        ..Default::default()
    })]

    #[test]
    fn any_text_has_an_answer(text in any::<String>(), bytes in any::<Vec<u8>>()) {
        let library = library();
        let bytes = String::from_utf8_lossy(&bytes);
        for text in [text.as_str(), &bytes] {
            prop_assert!(library.search(text, Lang::En).len() <= 6);
        }
    }

    #[test]
    fn an_example_is_found_in_any_text(
        nth in any::<prop::sample::Index>(),
        before in "[ -~\u{1b}\u{0}é中]{0,40}",
        after in "[ -~\u{1b}\u{0}é中]{0,40}",
        cut in any::<prop::sample::Index>(),
    ) {
        let library = library();
        let examples: Vec<_> = library.examples().collect();
        let (example, symptom) = examples[nth.index(examples.len())];
        let found = library.search(&format!("{before}\n{example}\n{after}"), Lang::En);
        if example.contains([':', '(', '[']) {
            prop_assert!(found.iter().any(|found| found.id == symptom), "{example}");
        }
        let cut = example.char_indices().nth(cut.index(example.chars().count()));
        let part = &example[..cut.map_or(0, |(at, _)| at)];
        prop_assert!(library.search(part, Lang::Zh).len() <= 6);
    }
}
