//! Injects common student mistakes into the lab's reference solution, and checks that each one is
//! reported with the line that the trace shows, and with no other.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use tests::harness::{repo_root, run_parallel};

use crate::support::{build_patched_lab, check_raft_command};

/// A common student mistake, as a patch to the reference solution in `crates/lab/fixtures/lab`.
struct Mistake {
    /// The file to patch: `RAFT_FILE` or `SERVICE_FILE`.
    file: &'static str,
    /// The one test to run. A search over several tests divides its runs by wall-clock time, so
    /// its result would depend on the load of the machine.
    test: &'static str,
    /// Number of runs needed to expose the mistake.
    runs: u32,
    /// Replacements to apply to the solution, as `(old, new)`.
    changes: &'static [(&'static str, &'static str)],
    /// The expected kind of the bug.
    kind: &'static str,
    location: Location,
}

/// The code that a bug is expected to name.
#[derive(Debug)]
enum Location {
    /// A line that contains this text.
    Line(&'static str),
    /// This function, but no line.
    Function(&'static str),
    Unknown,
}

/// A bug as reported by `check-raft --json`.
#[derive(Debug, Deserialize)]
struct ReportedBug {
    kind: String,
    line: Option<String>,
    function: Option<String>,
}

#[derive(Deserialize)]
struct Report {
    bugs: Vec<ReportedBug>,
    notes: Vec<String>,
}

const RAFT_FILE: &str = "mutex/raft.go";
const SERVICE_FILE: &str = "kvraft/server.go";

const VOTE_NOT_PERSISTED: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestFigure83C",
    runs: 4,
    changes: &[(
        "\t\trf.votedFor = args.CandidateId\n\t\trf.persist(rf.persister.ReadSnapshot())\n",
        "\t\trf.votedFor = args.CandidateId\n",
    )],
    kind: "A server replies before persisting its vote",
    location: Location::Line("rf.votedFor = args.CandidateId"),
};

const OLD_TERM_ENTRY_COMMITTED: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestFigure83C",
    runs: 4,
    changes: &[("\t\tif rf.entry(index).Term != rf.currentTerm {\n\t\t\treturn\n\t\t}\n", "")],
    kind: "A leader commits an old-term entry by counting replicas",
    location: Location::Line("rf.commitIndex = index"),
};

const VOTE_FOR_OUTDATED_LOG: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestRejoin3B",
    runs: 4,
    changes: &[("canVote && isUpToDate", "canVote && (isUpToDate || true)")],
    kind: "A server votes for a candidate with an outdated log",
    location: Location::Line("rf.votedFor = args.CandidateId"),
};

const NO_STEP_DOWN_ON_HIGHER_TERM: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestReElection3A",
    runs: 4,
    changes: &[("\trf.state = follower\n\tif term", "\tif term")],
    kind: "A leader does not step down in a newer term",
    location: Location::Line("rf.currentTerm = term"),
};

const STALE_APPEND_TRUNCATES_LOG: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestConcurrentStarts3B",
    runs: 8,
    changes: &[(
        "if index > rf.lastIndex() || rf.entry(index).Term != entry.Term {",
        "if i == 0 || entry.Term < 0 {",
    )],
    kind: "A leader commits an entry without a majority",
    location: Location::Line("rf.log = append(rf.log[:kept:kept], args.Entries[i:]...)"),
};

const DOUBLE_VOTE: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestInitialElection3A",
    // Only about one schedule in ten has two candidates in a term, and which ones do depends on
    // the version of Go. With this many runs, about one version in a thousand has none.
    runs: 64,
    changes: &[(
        "canVote := rf.votedFor == -1 || rf.votedFor == args.CandidateId",
        "canVote := true",
    )],
    kind: "A server votes twice in one term",
    location: Location::Line("rf.votedFor = args.CandidateId"),
};

const ENTRY_APPLIED_TWICE: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestFailNoAgree3B",
    runs: 4,
    changes: &[(
        "\trf.state = leader\n",
        "\trf.state = leader\n\trf.lastApplied = rf.lastIncludedIndex\n",
    )],
    kind: "A server applies an entry twice",
    location: Location::Line("rf.lastApplied = rf.lastIncludedIndex"),
};

const SENT_ENTRIES_MUTATED: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestFigure8Unreliable3C",
    // Only about one schedule in four overwrites entries while they are being sent.
    runs: 20,
    changes: &[
        (
            "append([]Entry{}, rf.log[previous+1-rf.lastIncludedIndex:]...)",
            "rf.log[previous+1-rf.lastIncludedIndex:]",
        ),
        ("rf.log[:kept:kept]", "rf.log[:kept]"),
    ],
    kind: "A message carries entries from a later term",
    location: Location::Line("Call(\"Raft.AppendEntries\""),
};

const ENTRIES_NOT_PERSISTED: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestPersist3C",
    runs: 4,
    changes: &[(
        "args.Entries[i:]...)\n\t\t\trf.persist(rf.persister.ReadSnapshot())\n",
        "args.Entries[i:]...)\n",
    )],
    kind: "A server replies before persisting new entries",
    location: Location::Line("rf.log = append(rf.log[:kept:kept], args.Entries[i:]...)"),
};

const REJECTED_VOTE_RESETS_TIMER: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestFailAgree3B",
    // Only about one schedule in four rejects a vote within a term.
    runs: 20,
    changes: &[(
        "\treply.Term = rf.currentTerm\n\tisUpToDate",
        "\trf.resetElectionTime()\n\treply.Term = rf.currentTerm\n\tisUpToDate",
    )],
    kind: "A rejected vote request resets the election timer",
    location: Location::Line("rf.resetElectionTime()"),
};

const STALE_REPLY_COUNTED: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestFigure8Unreliable3C",
    runs: 6,
    changes: &[("rf.state != leader || rf.currentTerm != args.Term", "rf.state != leader")],
    kind: "A leader counts a reply from an earlier term",
    location: Location::Line(
        "rf.matchIndex[i] = max(rf.matchIndex[i], args.PrevLogIndex+len(args.Entries))",
    ),
};

const LOG_NOT_ENCODED: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestPersist3C",
    runs: 2,
    changes: &[
        ("rf.lastIncludedIndex, rf.log} {", "rf.lastIncludedIndex} {"),
        ("&rf.lastIncludedIndex, &rf.log}", "&rf.lastIncludedIndex}"),
    ],
    kind: "A server does not restore its persisted log",
    location: Location::Unknown,
};

const APPLIED_INDEX_NOT_RESTORED: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestSnapshotInstallCrash3D",
    runs: 2,
    changes: &[
        (
            "rf.commitIndex, rf.lastApplied = rf.lastIncludedIndex, rf.lastIncludedIndex",
            "rf.commitIndex = rf.lastIncludedIndex",
        ),
        (
            "case rf.lastApplied < rf.lastIncludedIndex:",
            "case rf.hasReceived && rf.lastApplied < rf.lastIncludedIndex:",
        ),
        ("\tdead ", "\thasReceived bool\n\tdead "),
        ("rf.persist(args.Data)", "rf.persist(args.Data); rf.hasReceived = true"),
    ],
    kind: "A server panics",
    location: Location::Line("rf.entry(rf.lastApplied)"),
};

const SNAPSHOT_NOT_PERSISTED: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestSnapshotInstallCrash3D",
    runs: 2,
    changes: &[
        ("\tdead ", "\tsnapshot []byte\n\tdead "),
        (
            "rf.persister.Save(buffer.Bytes(), snapshot)",
            "if len(snapshot) > 0 { rf.snapshot = snapshot }\n\
            rf.persister.Save(buffer.Bytes(), nil)",
        ),
        ("Snapshot: rf.persister.ReadSnapshot(),", "Snapshot: rf.snapshot,"),
        ("Term, rf.persister.ReadSnapshot()}", "Term, rf.snapshot}"),
        // Deliver the snapshot after a restart, as many solutions do.
        (
            "rf.commitIndex, rf.lastApplied = rf.lastIncludedIndex, rf.lastIncludedIndex",
            "rf.commitIndex = rf.lastIncludedIndex",
        ),
    ],
    kind: "A server does not persist its snapshot",
    location: Location::Function("Snapshot"),
};

const APPLIER_BLOCKED: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestBasicAgree3B",
    runs: 1,
    changes: &[("rf.applyCh <- message", "make(chan ApplyMsg) <- message")],
    kind: "A blocked goroutine stalls the cluster",
    location: Location::Line("<- message"),
};

/// The slow heartbeats cause needless elections, but the test fails because of `Start`.
const EMPTY_START_AND_SLOW_HEARTBEATS: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestBasicAgree3B",
    runs: 1,
    changes: &[
        ("if rf.state != leader || rf.killed() {\n\t\treturn -1", "if true {\n\t\treturn -1"),
        ("wait = heartbeatTime", "wait = 7 * heartbeatTime"),
    ],
    kind: "A test fails",
    location: Location::Unknown,
};

const SNAPSHOT_SENT_FROM_GOROUTINE: Mistake = Mistake {
    file: RAFT_FILE,
    test: "TestSnapshotInstallCrash3D",
    runs: 12,
    changes: &[(
        "rf.persist(args.Data)\n",
        "rf.persist(args.Data)\nrf.lastApplied = index\n\
        go func() { rf.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: args.Data, \
        SnapshotTerm: term, SnapshotIndex: index} }()\n",
    )],
    kind: "A snapshot reaches the service out of order",
    location: Location::Line("rf.lastApplied = index"),
};

const DUPLICATE_REQUEST_APPLIED: Mistake = Mistake {
    file: SERVICE_FILE,
    test: "TestUnreliable3A",
    runs: 3,
    changes: &[("args.Request > kv.state.Done[args.Client]", "args.Request > 0")],
    kind: "A client request is executed twice",
    location: Location::Unknown,
};

const SNAPSHOT_DROPS_SESSIONS: Mistake = Mistake {
    file: SERVICE_FILE,
    test: "TestSnapshot3B",
    // Only about one schedule in six retries a request across a snapshot.
    runs: 24,
    changes: &[(
        "Decode(&kv.state); err != nil {\n\t\tpanic(err)\n\t}\n",
        "Decode(&kv.state); err != nil {\n\t\tpanic(err)\n\t}\n\tkv.state.Done = map[int64]int{}\n",
    )],
    kind: "A client request is executed twice",
    location: Location::Unknown,
};

/// Builds the lab with `mistake` and runs `check-raft` on it. Returns the patched source too.
async fn check_mistake(dir: &Path, mistake: &Mistake) -> Result<(Report, String)> {
    let code =
        std::fs::read_to_string(repo_root().join("crates/lab/fixtures/lab").join(mistake.file))?;
    let mut source = code.clone();
    for (old, new) in mistake.changes {
        ensure!(source.contains(old), "`{old}` not found in the solution");
        source = source.replacen(old, new, 1);
    }
    let program = build_patched_lab(dir, mistake.file, Some((&code, &source))).await?;
    let mut command = check_raft_command()?;
    command.arg(&program);
    command.args(["--json", "--test", mistake.test]);
    // Use a single job, because each job would compile the program separately.
    command.args(["--schedules", &mistake.runs.to_string(), "--jobs", "1"]);
    let output = command.output().await.context("failed to run check-raft")?;
    let report = serde_json::from_slice::<Report>(&output.stdout);
    let report = report.with_context(|| String::from_utf8_lossy(&output.stderr).into_owned())?;
    Ok((report, source))
}

/// Checks that the expected bug and source line are reported for `mistake`.
async fn assert_mistake_reported(dir: &Path, mistake: &Mistake) -> Result<()> {
    let (report, source) = check_mistake(dir, mistake).await?;
    let is_expected = |bug: &ReportedBug| {
        let line = bug.line.as_ref().and_then(|line| {
            let (file, number) = line.split_once(':')?;
            let number: usize = number.parse().ok().filter(|_| mistake.file.ends_with(file))?;
            source.lines().nth(number.checked_sub(1)?)
        });
        let is_located = match mistake.location {
            Location::Line(text) => line.is_some_and(|line| line.contains(text)),
            Location::Function(name) => bug.line.is_none() && bug.function.as_deref() == Some(name),
            Location::Unknown => bug.function.is_none(),
        };
        bug.kind == mistake.kind && is_located
    };
    let Mistake { kind, location, .. } = mistake;
    ensure!(
        report.bugs.iter().any(is_expected),
        "expected \"{kind}\" at {location:?}, got: {:#?}",
        report.bugs
    );
    Ok(())
}

async fn assert_mistakes_reported(mistakes: &[Mistake]) -> Result<()> {
    let dir = tempfile::tempdir()?;
    let mut failures = Vec::new();
    for (index, mistake) in mistakes.iter().enumerate() {
        let mistake_dir = dir.path().join(index.to_string());
        if let Err(error) = assert_mistake_reported(&mistake_dir, mistake).await {
            failures.push(format!("{error:#}"));
        }
    }
    ensure!(failures.is_empty(), "{}", failures.join("\n"));
    Ok(())
}

#[tokio::test]
async fn request_applied_twice_is_reported() -> Result<()> {
    run_parallel(|_| async { assert_mistakes_reported(&[DUPLICATE_REQUEST_APPLIED]).await }).await
}

#[tokio::test]
async fn failed_test_is_not_blamed_on_slow_heartbeats() -> Result<()> {
    run_parallel(|_| async { assert_mistakes_reported(&[EMPTY_START_AND_SLOW_HEARTBEATS]).await })
        .await
}

#[tokio::test]
async fn timer_reset_that_fails_no_test_is_a_note() -> Result<()> {
    run_parallel(|_| async {
        let dir = tempfile::tempdir()?;
        let (Report { bugs, notes }, _) =
            check_mistake(dir.path(), &REJECTED_VOTE_RESETS_TIMER).await?;
        ensure!(bugs.is_empty(), "{bugs:?}");
        ensure!(notes.iter().any(|note| note.contains("resets its election timer")), "{notes:?}");
        Ok(())
    })
    .await
}

mod nightly {
    use super::*;

    #[tokio::test]
    #[ignore = "slow: more bugs"]
    async fn common_mistakes_are_reported_with_source_lines() -> Result<()> {
        run_parallel(|_| async {
            assert_mistakes_reported(&[
                OLD_TERM_ENTRY_COMMITTED,
                ENTRY_APPLIED_TWICE,
                VOTE_NOT_PERSISTED,
                VOTE_FOR_OUTDATED_LOG,
                NO_STEP_DOWN_ON_HIGHER_TERM,
                STALE_APPEND_TRUNCATES_LOG,
                DOUBLE_VOTE,
                SENT_ENTRIES_MUTATED,
                ENTRIES_NOT_PERSISTED,
                SNAPSHOT_SENT_FROM_GOROUTINE,
                SNAPSHOT_DROPS_SESSIONS,
                STALE_REPLY_COUNTED,
                LOG_NOT_ENCODED,
                APPLIED_INDEX_NOT_RESTORED,
                APPLIER_BLOCKED,
                SNAPSHOT_NOT_PERSISTED,
            ])
            .await
        })
        .await
    }
}
