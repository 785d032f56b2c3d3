//! Injects common student mistakes into a solution of our lab. Each must be reported with its
//! source line, except for wrong responses to clients, which have none.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use tests::harness::{root, run_parallel};
use tokio::process::Command;

use crate::own_raft::build_changed;

/// A mistake in a file of our lab.
struct Mistake {
    /// `mutex/raft.go`, or the service above it.
    file: &'static str,
    /// Tests with this in their name must find it: a part of the lab, or one test.
    part: &'static str,
    /// Number of runs needed to find it.
    runs: u32,
    /// Replacements to apply to the solution, as `(old, new)`.
    changes: &'static [(&'static str, &'static str)],
    /// The expected kind of the bug.
    kind: &'static str,
    /// A substring of the reported line, or empty if no line is reported.
    line: &'static str,
}

/// A bug as reported by `check-raft --json`.
#[derive(Debug, Deserialize)]
struct Said {
    kind: String,
    line: Option<String>,
}

#[derive(Deserialize)]
struct Answer {
    bugs: Vec<Said>,
}

const RAFT: &str = "mutex/raft.go";
const SERVICE: &str = "kvraft/server.go";

const VOTE_NOT_SAVED: Mistake = Mistake {
    file: RAFT,
    part: "3C",
    runs: 16,
    changes: &[(
        "\t\trf.votedFor = args.CandidateId\n\t\trf.persist(rf.persister.ReadSnapshot())\n",
        "\t\trf.votedFor = args.CandidateId\n",
    )],
    kind: "A server replies before persisting its vote",
    line: "rf.votedFor = args.CandidateId",
};

const OLD_TERM_COMMITTED: Mistake = Mistake {
    file: RAFT,
    part: "3C",
    runs: 12,
    changes: &[(
        "\t\tif rf.entry(index).Term != rf.currentTerm {\n\t\t\treturn\n\t\t}\n",
        "",
    )],
    kind: "A leader commits an old-term entry by counting replicas",
    line: "rf.commitIndex = index",
};

const LOGS_NOT_COMPARED: Mistake = Mistake {
    file: RAFT,
    part: "3B",
    runs: 14,
    changes: &[("canVote && isUpToDate", "canVote && (isUpToDate || true)")],
    kind: "A server votes for a candidate with an outdated log",
    line: "rf.votedFor = args.CandidateId",
};

const NO_STEP_DOWN: Mistake = Mistake {
    file: RAFT,
    part: "3A",
    runs: 6,
    changes: &[("\trf.state = follower\n\tif term", "\tif term")],
    kind: "A leader does not step down in a newer term",
    line: "rf.currentTerm = term",
};

const OLD_APPEND_CUTS: Mistake = Mistake {
    file: RAFT,
    part: "3B",
    runs: 24,
    changes: &[(
        "if index > rf.lastIndex() || rf.entry(index).Term != entry.Term {",
        "if i == 0 || entry.Term < 0 {",
    )],
    kind: "A server loses a committed entry",
    line: "rf.log = append(rf.log[:kept:kept], args.Entries[i:]...)",
};

const TWO_VOTES: Mistake = Mistake {
    file: RAFT,
    part: "3A",
    runs: 24,
    changes: &[(
        "canVote := rf.votedFor == -1 || rf.votedFor == args.CandidateId",
        "canVote := true",
    )],
    kind: "A server votes twice in one term",
    line: "rf.votedFor = args.CandidateId",
};

const APPLIED_AGAIN: Mistake = Mistake {
    file: RAFT,
    part: "3B",
    runs: 8,
    changes: &[(
        "\trf.state = leader\n",
        "\trf.state = leader\n\trf.lastApplied = rf.lastIncludedIndex\n",
    )],
    kind: "A server applies an entry twice",
    line: "rf.lastApplied = rf.lastIncludedIndex",
};

const SENT_ENTRIES_CHANGE: Mistake = Mistake {
    file: RAFT,
    part: "Figure8Unreliable3C",
    runs: 12,
    changes: &[
        (
            "append([]Entry{}, rf.log[previous+1-rf.lastIncludedIndex:]...)",
            "rf.log[previous+1-rf.lastIncludedIndex:]",
        ),
        ("rf.log[:kept:kept]", "rf.log[:kept]"),
    ],
    kind: "A message contains entries newer than its term",
    line: "entries := rf.log[previous+1-rf.lastIncludedIndex:]",
};

const ENTRIES_NOT_SAVED: Mistake = Mistake {
    file: RAFT,
    part: "3C",
    runs: 4,
    changes: &[(
        "args.Entries[i:]...)\n\t\t\trf.persist(rf.persister.ReadSnapshot())\n",
        "args.Entries[i:]...)\n",
    )],
    kind: "A server replies before persisting new entries",
    line: "rf.log = append(rf.log[:kept:kept], args.Entries[i:]...)",
};

const TIMER_ALWAYS_RESTARTS: Mistake = Mistake {
    file: RAFT,
    part: "3B",
    runs: 24,
    changes: &[(
        "\treply.Term = rf.currentTerm\n\tisUpToDate",
        "\trf.resetElectionTime()\n\treply.Term = rf.currentTerm\n\tisUpToDate",
    )],
    kind: "A rejected vote request resets the election timer",
    line: "rf.resetElectionTime()",
};

const OLD_ANSWERS_COUNT: Mistake = Mistake {
    file: RAFT,
    part: "Figure8Unreliable3C",
    runs: 12,
    changes: &[(
        "rf.state != leader || rf.currentTerm != args.Term",
        "rf.state != leader",
    )],
    kind: "A leader counts a reply from an earlier term",
    line: "rf.matchIndex[i] = max(rf.matchIndex[i], args.PrevLogIndex+len(args.Entries))",
};

const REQUESTS_HAPPEN_TWICE: Mistake = Mistake {
    file: SERVICE,
    part: "Unreliable3A",
    runs: 3,
    changes: &[(
        "args.Request > kv.state.Done[args.Client]",
        "args.Request > 0",
    )],
    kind: "A client request is executed twice",
    line: "",
};

const CLIENTS_FORGOTTEN_AT_SNAPSHOT: Mistake = Mistake {
    file: SERVICE,
    part: "Snapshot3B",
    runs: 30,
    changes: &[(
        "Decode(&kv.state); err != nil {\n\t\tpanic(err)\n\t}\n",
        "Decode(&kv.state); err != nil {\n\t\tpanic(err)\n\t}\n\tkv.state.Done = map[int64]int{}\n",
    )],
    kind: "A client request is executed twice",
    line: "",
};

/// Searches for the mistake as a student would, and checks the report.
async fn is_named(folder: &Path, mistake: &Mistake) -> Result<()> {
    let code = std::fs::read_to_string(root().join("tests/lab").join(mistake.file))?;
    let mut source = code.clone();
    for (old, new) in mistake.changes {
        ensure!(source.contains(old), "the solution has no text `{old}`");
        source = source.replacen(old, new, 1);
    }
    let program = build_changed(folder, mistake.file, Some((&code, &source))).await?;
    let tools = std::env::var("E2E_TOOLS").context("E2E_TOOLS names no program")?;
    let page = std::env::var("E2E_DIST").context("E2E_DIST names no page")?;
    let mut command = Command::new(tools);
    command.arg("check-raft").arg(&program);
    command.args(["--json", "--runner", &page, "--test", mistake.part]);
    // Each job compiles the program separately.
    command.args(["--schedules", &mistake.runs.to_string(), "--jobs", "1"]);
    let output = command.output().await.context("the tools do not start")?;
    let answer = serde_json::from_slice::<Answer>(&output.stdout);
    let bugs = answer.with_context(|| String::from_utf8_lossy(&output.stderr).into_owned())?;
    let is_meant = |said: &Said| {
        let line = said.line.as_ref().and_then(|line| {
            let number: usize = line.strip_prefix("raft.go:")?.parse().ok()?;
            source.lines().nth(number.checked_sub(1)?)
        });
        let is_line = line.map_or(mistake.line.is_empty(), |line| line.contains(mistake.line));
        said.kind == mistake.kind && is_line
    };
    let Mistake { kind, line, .. } = mistake;
    ensure!(
        bugs.bugs.iter().any(is_meant),
        "no \"{kind}\" in `{line}`: {:#?}",
        bugs.bugs
    );
    Ok(())
}

async fn are_named(mistakes: &[Mistake]) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let mut missed = Vec::new();
    for (nth, mistake) in mistakes.iter().enumerate() {
        let own = folder.path().join(nth.to_string());
        if let Err(error) = is_named(&own, mistake).await {
            missed.push(format!("{error:#}"));
        }
    }
    ensure!(missed.is_empty(), "{}", missed.join("\n"));
    Ok(())
}

#[tokio::test]
async fn impossible_client_response_is_reported() -> Result<()> {
    run_parallel(|_| async { are_named(&[REQUESTS_HAPPEN_TWICE]).await }).await
}

#[tokio::test]
#[ignore = "further bugs"]
async fn common_mistakes_are_reported_with_source_lines() -> Result<()> {
    run_parallel(|_| async {
        are_named(&[
            OLD_TERM_COMMITTED,
            APPLIED_AGAIN,
            VOTE_NOT_SAVED,
            LOGS_NOT_COMPARED,
            NO_STEP_DOWN,
            OLD_APPEND_CUTS,
            TWO_VOTES,
            SENT_ENTRIES_CHANGE,
            ENTRIES_NOT_SAVED,
            TIMER_ALWAYS_RESTARTS,
            CLIENTS_FORGOTTEN_AT_SNAPSHOT,
            OLD_ANSWERS_COUNT,
        ])
        .await
    })
    .await
}
