//! Tests the logging helpers shown in `docs/reference/log-formats.md`.

use std::path::{Path, PathBuf};
use std::process::Command;

use log_check::Verdict;

use super::support::{check_log_text, en, find_violation};

const LOG_FORMATS_DOC: &str = include_str!("../../../../../docs/reference/log-formats.md");

/// Extracts the code block for `language` from the docs.
fn extract_doc_code_block(language: &str) -> &'static str {
    let (_, after) = LOG_FORMATS_DOC
        .split_once(&format!("```{language}\n"))
        .expect("docs should contain the code block");
    after.split_once("```").expect("unterminated code block").0
}

/// A minimal Raft without disks or a network. Messages are delivered immediately or dropped.
mod small_raft {
    #[derive(Clone, Copy, PartialEq, Eq)]
    pub(crate) enum Role {
        Follower,
        Candidate,
        Leader,
    }

    #[derive(Clone, Copy)]
    pub(crate) struct Entry {
        pub(crate) index: u64,
        pub(crate) term: u64,
    }

    pub(crate) struct Raft {
        pub(crate) id: u64,
        pub(crate) term: u64,
        pub(crate) vote: Option<u64>,
        pub(crate) role: Role,
        pub(crate) commit: u64,
        pub(crate) log: Vec<Entry>,
        /// Injected bug: clears the vote when rejecting a candidate.
        pub(crate) clears_vote: bool,
    }

    impl Raft {
        pub(crate) fn new(id: u64, clears_vote: bool) -> Self {
            Self {
                id,
                term: 0,
                vote: None,
                role: Role::Follower,
                commit: 0,
                log: Vec::new(),
                clears_vote,
            }
        }

        fn last_entry(&self) -> (u64, u64) {
            self.log.last().map_or((0, 0), |entry| (entry.term, entry.index))
        }

        fn enter_term(&mut self, term: u64) {
            if term > self.term {
                (self.term, self.vote, self.role) = (term, None, Role::Follower);
            }
        }

        fn campaign(&mut self) {
            self.term += 1;
            (self.vote, self.role) = (Some(self.id), Role::Candidate);
        }

        fn handle_vote_request(&mut self, id: u64, term: u64, last: (u64, u64)) -> bool {
            self.enter_term(term);
            let is_free = self.vote.is_none_or(|vote| vote == id);
            if !is_free && self.clears_vote {
                self.vote = None;
            }
            let grants = term == self.term && is_free && last >= self.last_entry();
            if grants {
                self.vote = Some(id);
            }
            grants
        }

        fn handle_append(&mut self, term: u64, log: &[Entry], commit: u64) -> bool {
            self.enter_term(term);
            if term == self.term {
                (self.role, self.log) = (Role::Follower, log.to_vec());
                self.commit = self.commit.max(commit);
            }
            term == self.term
        }
    }

    /// Runs elections in which each candidate reaches some servers and the winner replicates a few
    /// entries.
    pub(crate) fn simulate_elections(clears_vote: bool, mut on_state: impl FnMut(&Raft, u64)) {
        let mut rafts: Vec<Raft> = (1..=5).map(|id| Raft::new(id, clears_vote)).collect();
        for round in 0..60_u64 {
            let me = usize::try_from(round * 7 % 5).expect("index should fit in usize");
            let reaches = |other: usize| !(round + other as u64 * 3).is_multiple_of(4);
            rafts[me].campaign();
            // Add a rival candidate in the same term.
            let rival = (me + 1) % 5;
            if round.is_multiple_of(3) && rafts[rival].term < rafts[me].term {
                while rafts[rival].term < rafts[me].term {
                    rafts[rival].campaign();
                }
            }
            for candidate in [me, rival] {
                if rafts[candidate].role != Role::Candidate {
                    continue;
                }
                let (id, term, last) =
                    (rafts[candidate].id, rafts[candidate].term, rafts[candidate].last_entry());
                let mut votes = 1;
                for other in (0..5).filter(|other| *other != candidate && reaches(*other)) {
                    votes += usize::from(rafts[other].handle_vote_request(id, term, last));
                    on_state(&rafts[other], round);
                }
                if votes >= 3 {
                    replicate_as_leader(&mut rafts, candidate, reaches);
                }
                rafts.iter().for_each(|raft| on_state(raft, round));
            }
        }
    }

    fn replicate_as_leader(rafts: &mut [Raft], me: usize, reaches: impl Fn(usize) -> bool) {
        rafts[me].role = Role::Leader;
        for _ in 0..2 {
            let (term, index) = (rafts[me].term, rafts[me].last_entry().1 + 1);
            rafts[me].log.push(Entry { index, term });
            let (log, commit) = (rafts[me].log.clone(), rafts[me].commit);
            let others = (0..rafts.len()).filter(|other| *other != me && reaches(*other));
            let mut replicas = 1;
            for other in others {
                replicas += usize::from(rafts[other].handle_append(term, &log, commit));
            }
            if replicas >= 3 {
                rafts[me].commit = index;
            }
        }
    }
}

use small_raft::{Raft, Role};

// Must match the listing in `docs/reference/log-formats.md`.
fn state_line(raft: &Raft, us: u64) -> String {
    let mut log: Vec<(u64, u64)> = vec![(0, 0)]; // or the last entry of the snapshot
    for entry in &raft.log {
        if log.last().map(|begin| begin.1) != Some(entry.term) {
            log.push((entry.index, entry.term));
        }
    }
    let last = raft.log.last().map_or(0, |entry| entry.index);
    serde_json::json!({"us": us, "id": raft.id, "life": std::process::id(), "term": raft.term,
        "vote": raft.vote, "leads": raft.role == Role::Leader, "commit": raft.commit,
        "last": last, "log": log})
    .to_string()
}

#[test]
fn documented_rust_helper_logs_checkable_states() {
    assert!(
        include_str!("helpers.rs").contains(extract_doc_code_block("rust")),
        "the helper differs from the listing in the docs"
    );
    let log = |clears_vote| {
        let mut log = String::new();
        small_raft::simulate_elections(clears_vote, |raft, us| {
            log += &format!("{}\n", state_line(raft, us));
        });
        log
    };
    let clean = check_log_text(&log(false));
    assert_eq!(clean.verdict, Verdict::Clean, "{clean:?}");
    let checked = clean.sections.iter().find(|section| en(&section.title) == "Checked");
    assert_eq!(checked.map(|section| section.lines.len()), Some(4), "{clean:?}");
    assert_eq!(find_violation(&log(true)).expect("expected a violation").0, "R9");
}

/// The header prepended to the Go helper from the docs.
const GO_IMPORTS: &str = "package main

import (
\t\"encoding/json\"
\t\"fmt\"
\t\"os\"
\t\"sync\"
\t\"time\"
)

";

/// Builds the minimal Raft in `go/raft.go` with the helper from the docs.
fn build_go_raft(dir: &Path) -> PathBuf {
    let (raft, program) = (dir.join("raft.go"), dir.join("raft"));
    std::fs::write(&raft, include_str!("go/raft.go")).expect("failed to write file");
    let helper = dir.join("helper.go");
    std::fs::write(&helper, format!("{GO_IMPORTS}{}", extract_doc_code_block("go")))
        .expect("failed to write file");
    let mut build = Command::new("go");
    build.args(["build", "-o"]).args([&program, &raft, &helper]);
    // Avoid depending on a C compiler.
    let build = build.env("CGO_ENABLED", "0").output();
    let output = build.expect("failed to run `go` (on Debian: `apt-get install golang-go`)");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{errors}");
    program
}

/// Runs the program and returns its state lines.
fn run_go_raft(program: &Path, seed: u32, bug: &str) -> String {
    let run = Command::new(program).args([&seed.to_string(), bug]).output();
    let output = run.expect("failed to start the Go program");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{errors}");
    String::from_utf8(output.stdout).expect("output should be UTF-8")
}

#[test]
#[ignore = "requires Go"]
fn documented_go_helper_logs_checkable_states() {
    let dir = tempfile::tempdir().expect("failed to create temp dir");
    let program = build_go_raft(dir.path());
    for seed in 1..=10 {
        let clean = check_log_text(&run_go_raft(&program, seed, "none"));
        assert_eq!(clean.verdict, Verdict::Clean, "seed {seed}: {clean:?}");
        let titles: Vec<_> = clean.sections.iter().map(|it| en(&it.title)).collect();
        assert_eq!(titles, ["Last progress", "Checked"], "seed {seed}");
    }
    // Both bugs depend on timing. These seeds trigger them.
    for (bug, seed, rule) in [("old-votes-win", 13, "R9"), ("old-leader-sends", 60, "R7")] {
        let found = find_violation(&run_go_raft(&program, seed, bug));
        assert_eq!(found.map(|(rule, _)| rule), Some(rule), "{bug}");
    }
}
